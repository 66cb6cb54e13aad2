"""Keeps the time of a hand-in that was refused because the student has to check it again."""

from hashlib import sha256

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.submissions.submissions import plan_attempt
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, Outcome, Refusal
from protos.limits import SECOND_LOOK_MAX_MS
from storage.state.idempotency import find_outcome, later_outcomes

REMOVABLE_PARAGRAPHS_MAX = 200
DIGEST_BYTES = 16
_BREAK = b"\n\n"


def note_press(refusal: Refusal, work: lms.NewSubmission, context: ApplyContext) -> None:
    planned = plan_attempt(work, context)
    refusal.pressed_ms, refusal.pressed_for = planned.time.counted_ms, planned.assignment.number
    refusal.pressed_parts.extend(_parts(work, REMOVABLE_PARAGRAPHS_MAX))
    shorter = lms.NewSubmission(assignment_id=work.assignment_id, files=work.shorter_files)
    refusal.shorter_parts.extend(_parts(shorter, 0))


def refused_press(command: Command, context: ApplyContext) -> tuple[int, bool]:
    """The time of the refused request, or 0 unless that had all of this work. Also whether this is the whole
    work of the author's last refused request. A preview needs no proof, and has none without its files."""
    username = context.author.username
    if (refused := find_outcome(username, command.refused_request_id, context.index)) is None:
        return 0, False
    refusal = Outcome.FromString(refused.outcome).refused
    parts, is_preview = list(refusal.pressed_parts), command.preview_effects
    has_existed = is_preview or set(_parts(command.submit, 0)) <= {*parts, *refusal.shorter_parts}
    if not has_existed or context.now_ms - refusal.pressed_ms > SECOND_LOOK_MAX_MS:
        return 0, False
    is_whole = is_preview or _parts(command.submit, REMOVABLE_PARAGRAPHS_MAX) == parts
    return refusal.pressed_ms, is_whole and all(
        each.refused.pressed_for != refusal.pressed_for or list(each.refused.pressed_parts) == parts
        for each in later_outcomes(username, refused)
    )


def _parts(work: lms.NewSubmission, removable: int) -> list[bytes]:
    """A digest of each file, of the text, and of the text without up to `removable` last paragraphs. Digests
    of single paragraphs would let a student compose a new text from them."""
    item = sha256(work.assignment_id.encode()).digest()
    parts = [sha256(item + f"file {each.sha256} {each.name}".encode()).digest() for each in work.files]
    beginning = sha256(item + b"text")
    for paragraph in work.text.encode().rsplit(_BREAK, removable) if work.text else ():
        beginning.update(paragraph + _BREAK)
        parts.append(beginning.digest())
    return [each[:DIGEST_BYTES] for each in parts]
