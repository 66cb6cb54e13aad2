"""/gradenext for scripts."""

from collections.abc import Sequence

from bot.chat import Chat
from bot.client import GivenGrade, GradedPiece, Piece, Receipt
from bot.commands.for_scripts import scripts
from bot.commands.grading_queue.opening import begin, hide_names_as_on_other_devices
from bot.commands.grading_queue.outcomes import Outcome
from bot.commands.grading_queue.piece_cards import digest_for_saving
from bot.commands.grading_queue.saving import send_grade
from bot.commands.grading_queue.work import Work
from bot.core.messages import Reply

WHOLE_SUBMISSIONS = 0


@scripts.instead_of(begin)
async def _whole_submissions_by_default(
    chat: Chat,
    assignment_id: str | None,
    named_part: str | int | None,
    *,
    others: bool,
    sections: Sequence[str] | None,
    hides_names: bool | None,
) -> Outcome | Reply:
    """A person continues with the part that they graded last."""
    part = WHOLE_SUBMISSIONS if named_part is None else named_part
    return await begin.for_people(
        chat, assignment_id, part, others=others, sections=sections, hides_names=hides_names
    )


@scripts.instead_of(hide_names_as_on_other_devices)
def _keep_own_setting(chat: Chat, piece: Piece) -> None:
    """A script reads the names unless it has hidden them itself."""


@scripts.instead_of(digest_for_saving)
def _save_without_card(chat: Chat, piece: Piece) -> int:
    """The button saves at once, also if parts are not graded yet."""
    return piece.effects_digest


@scripts.instead_of(send_grade)
async def _send_without_checking_parts(
    chat: Chat, request_id: str, work: Work, given: GivenGrade | int, *, stops: bool, alone: bool | None
) -> Receipt[GradedPiece]:
    return await chat.lms.grade_piece(request_id, work.key, given, stop=stops, alone=alone)
