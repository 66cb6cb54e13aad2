"""Claims: a piece or its part belongs to one grader until they have left it alone for CLAIM_LIFETIME.

A piece is known by the number of its submission; for a team, of the member who handed in.
"""

from collections.abc import Iterable, Mapping
from datetime import timedelta

from peewee import fn

from protos.limits import CLAIM_LIFETIME
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.grading_queue import Claim
from storage.state.models.people import User
from storage.state.models.submissions import Submission

PIECE = fn.COALESCE(Submission.team_submission, Submission.number)
"""`piece_of` as a column for queries."""
_LIFETIME_MS = CLAIM_LIFETIME // timedelta(milliseconds=1)

_holders = CompiledSelect(
    Claim.select(Claim, User)
    .join(User)
    .where(Claim.submission.in_(LIST_PARAMETER) & (Claim.renewed_ms > PARAMETER) & ~Claim.skipped)
    .order_by(Claim.renewed_ms, Claim.grader)
)
_claims = CompiledSelect(
    Claim.select()
    .join(Submission)
    .where(Submission.assignment == PARAMETER)
    .order_by(Claim.renewed_ms, Claim.submission, Claim.grader)
)


def piece_of(submission: Submission) -> int:
    return submission.team_submission_id or submission.number


def holders(pieces: Iterable[int], now_ms: int, reader: str) -> Mapping[int, User]:
    """Returns a grader of each piece whose claim has not lapsed. That is the reader if they have a part."""
    rows = _holders.rows(sorted(pieces), now_ms - _LIFETIME_MS)
    return {row.submission_id: row.grader for row in sorted(rows, key=lambda row: row.grader_id == reader)}


def claims_for(assignment: int) -> list[Claim]:
    """Returns the claims of all graders, the oldest first, including lapsed and skipped ones."""
    return list(_claims.rows(assignment))


def is_live(claim: Claim, now_ms: int) -> bool:
    return bool(claim.renewed_ms > now_ms - _LIFETIME_MS)
