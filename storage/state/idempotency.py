"""Makes requests idempotent: their outcomes are stored, and a repeated request gets the stored outcome."""

from collections.abc import Iterable
from dataclasses import dataclass

from protos.command_pb2 import Outcome
from storage.state.connection import PARAMETER, CompiledStatement, insert_of
from storage.state.models.course import Audit
from storage.state.models.log import StoredOutcome

OUTCOME_LIFETIME = 100_000
"""For how many log entries an outcome is kept. Counted in entries, not in time, so that every node deletes it
at the same entry."""


@dataclass(frozen=True, slots=True)
class PastOutcome:
    fingerprint: bytes
    outcome: bytes
    """A serialized Outcome."""
    log_index: int


_select = CompiledStatement(
    StoredOutcome.select(StoredOutcome.fingerprint, StoredOutcome.outcome, StoredOutcome.log_index)
    .where(StoredOutcome.request_id == PARAMETER)
    .where(StoredOutcome.username == PARAMETER)
    .where(StoredOutcome.log_index > PARAMETER)
)
_insert = CompiledStatement(insert_of(StoredOutcome).on_conflict_replace())
_select_last_expired = CompiledStatement(
    Audit.select(Audit.time_ms).where(Audit.log_index <= PARAMETER).order_by(Audit.log_index.desc())
)
_delete_expired = CompiledStatement(StoredOutcome.delete().where(StoredOutcome.log_index <= PARAMETER))


def find_outcome(username: str, request_id: str, at_index: int) -> PastOutcome | None:
    """The stored outcome of a request, as the entry at `at_index` may see it.

    Expired outcomes are deleted only once for each batch. They are excluded here too, so that the result does
    not depend on how the log was divided into batches.
    """
    row = _select.first(request_id, username, at_index - OUTCOME_LIFETIME)
    return None if row is None else PastOutcome(*row)


def later_outcomes(username: str, earlier: PastOutcome) -> list[Outcome]:
    """The outcomes of the user's other requests since."""
    stored = StoredOutcome.select(StoredOutcome.outcome).where(
        StoredOutcome.log_index > earlier.log_index,
        StoredOutcome.username == username,
        StoredOutcome.fingerprint != earlier.fingerprint,
    )
    return [Outcome.FromString(each.outcome) for each in stored]


def refused_entries(indexes: Iterable[int]) -> list[int]:
    """The indexes among `indexes` whose stored outcome is a refusal."""
    stored = StoredOutcome.select().where(StoredOutcome.log_index.in_(list(indexes)))
    return [each.log_index for each in stored if Outcome.FromString(each.outcome).HasField("refused")]


def last_expired_ms(at_index: int) -> int:
    """The time of the newest recorded action whose outcome the entry at `at_index` cannot see any more; 0 if
    there is none. An earlier request may have been executed although it has no outcome."""
    if at_index <= OUTCOME_LIFETIME:
        return 0
    row = _select_last_expired.first(at_index - OUTCOME_LIFETIME)
    return 0 if row is None else int(row[0])


def store_outcome(username: str, request_id: str, fingerprint: bytes, at_index: int, outcome: bytes) -> None:
    _insert.run(request_id, username, fingerprint, at_index, outcome)


def delete_expired_outcomes(applied_index: int) -> None:
    """Delete the outcomes that no entry after `applied_index` may see."""
    _delete_expired.run(applied_index - OUTCOME_LIFETIME)
