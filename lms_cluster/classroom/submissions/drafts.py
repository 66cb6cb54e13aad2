"""Drafts: attempts at hand-ins. Only their student reads them, and they count only once they are handed in.

A removed entry leaves a row without content, so that a late or repeated request cannot bring it back. An
attempt is open while it has a text or a file.

A team's draft belongs to the member who collects it.
"""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.attempts import EntryRow, entries_of, new_attempt, save_attempt
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.files import delete_drafts, store_small_file
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STUDENT
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.limits import DRAFT_ENTRIES_MAX, DRAFTS_BYTES_MAX, OPEN_DRAFTS_MAX
from storage.state.blobs import owned_file_size
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt, Slot
from storage.state.models.quizzes import Quiz

ENDED_KEPT = 50
"""For each student."""
ENDED_LISTED = 3
KEY_CHARACTERS_MAX = 32
_CARD_KEY = ""


class _Attempt(NamedTuple):
    key: str
    number: int
    assignment: int | None
    ended_ms: int


_attempts = CompiledSelect(
    Attempt.select(Attempt.key, Attempt.number, Attempt.assignment, Attempt.ended_ms)
    .where(Attempt.student == PARAMETER, OUTSIDE_LECTURES, Attempt.key != "")
    .order_by(Attempt.ended_ms, Attempt.number)
)
_homework = CompiledSelect(
    Assignment.select(Assignment.number).where(
        Assignment.number == PARAMETER, IS_PUBLISHED, Assignment.number.not_in(Quiz.select(Quiz.assignment))
    )
)


@command(
    "change_draft",
    roles=STUDENT,
    action="change a draft",
    label="a draft is changed",
    audit=AuditPolicy.NOT,
    once=False,
)
def change_draft(data: lms.DraftChange, context: ApplyContext) -> lms.PostResponse:
    if data.new_file:
        store_small_file(data.new_file, context.author.username)
    apply_change(data, context)
    return context.accepted()


def apply_change(data: lms.DraftChange, context: ApplyContext) -> None:
    """Raises LmsError INVALID_FIELD."""
    student, fields = context.author.username, Fields()
    for key in (data.key, *data.removed, *(each.key for each in data.entries)):
        fields.line("key", key, KEY_CHARACTERS_MAX)
    fields.done()
    if data.key not in (attempts := _attempts_of(student)):
        new_attempt(student, context.now_ms, key=data.key)
        delete_drafts([each.number for each in attempts.values() if each.ended_ms][:-ENDED_KEPT])
        attempts = _attempts_of(student)
    attempt = attempts.pop(data.key)
    before = entries_of(attempt.number)
    after = _changed(before, data, context)
    parts = [each for each in after.values() if _is_part(each)]
    if parts or not attempt.ended_ms:  # an ended attempt keeps the card that has handed it in
        card = data.card.SerializeToString(deterministic=True)
        after[_CARD_KEY] = EntryRow(_CARD_KEY, Slot.CARD, context.now_ms, card=card)
    if parts and data.entries:
        fields.at_most("drafts", 1 + sum(not each.ended_ms for each in attempts.values()), OPEN_DRAFTS_MAX)
        fields.at_most("entries", len(parts), DRAFT_ENTRIES_MAX)
        fields.at_most("bytes", sum(len(each.content) for each in parts), DRAFTS_BYTES_MAX)
        fields.done()
    assignment = ids.ASSIGNMENT.number(data.assignment_id)
    # A draft keeps its assignment when that is unpublished.
    if assignment != attempt.assignment and not _homework.first(assignment):
        assignment = None
    ended_ms = 0 if parts else attempt.ended_ms or context.now_ms
    save_attempt(attempt.number, before, after, ended_ms=ended_ms, assignment=assignment)


def _changed(
    before: Mapping[str, EntryRow], data: lms.DraftChange, context: ApplyContext
) -> dict[str, EntryRow]:
    rows = dict(before)
    for entry in data.entries:
        earlier = rows.get(entry.key)
        if earlier is None or earlier.removed_index <= data.seen_index:
            rows[entry.key] = _row(entry, earlier if earlier and _is_part(earlier) else None, context)
    for key in data.removed:
        rows[key] = EntryRow(key, Slot.REMOVED, context.now_ms, removed_index=context.index)
    for place, key in enumerate(data.order):
        if key in rows:
            rows[key] = rows[key]._replace(place=place)
    removed = sorted((each.removed_index, key) for key, each in rows.items() if each.removed_index)
    for _index, key in removed[: -2 * DRAFT_ENTRIES_MAX]:
        del rows[key]
    return rows


def _row(entry: lms.DraftEntry, earlier: EntryRow | None, context: ApplyContext) -> EntryRow:
    """A new entry's place is its time, which is behind every place that the student has chosen."""
    stored = lms.DraftEntry.FromString(entry.SerializeToString())
    if entry.HasField("file"):
        # Otherwise, knowing the digest would be enough to read somebody else's work.
        if (size := owned_file_size(entry.file.sha256, context.author.username)) is not None:
            stored.file.size = size
        elif earlier and earlier.file:
            stored.file.CopyFrom(lms.DraftEntry.FromString(earlier.content).file)
        else:
            stored.file.sha256 = ""
    claimed_ms = min(entry.sent_ms or context.now_ms, context.now_ms)
    return EntryRow(
        entry.key,
        Slot.FILE if entry.HasField("file") else Slot.TEXT,
        context.now_ms,
        earlier.place if earlier else claimed_ms,
        stored.file.sha256 or None,
        stored.SerializeToString(deterministic=True),
    )


def drafts_of(student: str) -> Sequence[lms.Draft]:
    """The open drafts, and those that have ended last."""
    attempts = _attempts_of(student).values()
    ended = [each for each in attempts if each.ended_ms][-ENDED_LISTED:]
    return [_draft(each) for each in attempts if not each.ended_ms or each in ended]


def _draft(attempt: _Attempt) -> lms.Draft:
    rows = entries_of(attempt.number)
    return lms.Draft(
        key=attempt.key,
        assignment_id=ids.ASSIGNMENT.id(attempt.assignment) if attempt.assignment else "",
        entries=[lms.DraftEntry.FromString(each.content) for each in rows.values() if _is_part(each)],
        card=lms.DraftCard.FromString(rows[_CARD_KEY].card),
    )


def _is_part(entry: EntryRow) -> bool:
    return entry.slot in {Slot.FILE, Slot.TEXT}


def _attempts_of(student: str) -> dict[str, _Attempt]:
    return {row[0]: _Attempt._make(row) for row in _attempts.tuples(student)}
