"""The graded work of an assignment, through which the desk goes by question, grader or comment."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace

from bot.arguments.titles import numbered_label
from bot.chat import Chat
from bot.client import Assignment, Comment, GradedWork, GradedWorkPart, LmsError, PieceKey
from bot.commands.grading_queue import router
from bot.commands.grading_queue.outcomes import Outcome, ShownPiece, other_work
from bot.commands.grading_queue.piece_cards import describe
from bot.commands.grading_queue.requests import Pile, Wording
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.roles import STAFF
from bot.core.i18n import _
from protos.limits import GRADERS_MAX


@dataclass(frozen=True, slots=True)
class CheckedWork:
    submission: str
    label: str
    parts: Sequence[GradedWorkPart]
    comments: Sequence[str]


@dataclass(frozen=True, slots=True)
class CheckedComment:
    id: str
    label: str
    criterion: str


@dataclass(frozen=True, slots=True)
class WorkToCheck:
    pieces: Sequence[CheckedWork]
    """The oldest first."""
    comments: Sequence[CheckedComment]


@router.query("work_to_check", STAFF)
async def work_to_check(chat: Chat, request: Pile) -> WorkToCheck:
    """The members of a team are one piece, unless their grades differ."""
    teams = defaultdict[object, list[GradedWork]](list)
    for work in await chat.lms.get_all(GradedWork, assignment_id=request.assignment):
        teams[work.piece_id, work.parts, work.comment_ids].append(work)
    comments = [
        CheckedComment(each.id, phrases.excerpt(describe(each), 80), Wording.of(each).criterion)
        for each in await chat.lms.get_all(Comment, assignment_id=request.assignment)
    ]
    return WorkToCheck([_piece(chat, members) for members in teams.values()], comments)


def _piece(chat: Chat, members: Sequence[GradedWork]) -> CheckedWork:
    first, names = members[0], [each.student_name for each in members]
    label = numbered_label(first.piece_id) if chat.hides_names else phrases.names_together(names)
    return CheckedWork(first.id, label, first.parts, first.comment_ids)


async def begin_check(chat: Chat, assignment_id: str) -> Outcome:
    """Opens the first graded piece that nobody else has open."""
    assignment = await chat.lms.get(Assignment, assignment_id)
    for work in await chat.lms.get_all(GradedWork, assignment_id=assignment_id, limit=GRADERS_MAX):
        key = PieceKey(work.id, work.parts[0].name if work.parts else "", version=0)
        try:
            piece = await chat.lms.claim(f"{chat.request_id}-{work.id}", key)
        except LmsError as error:
            if error.reason != "PIECE_CLAIMED":
                raise
        else:
            opened = await other_work(chat, piece, assignment)
            return replace(opened, begins_check=True) if isinstance(opened, ShownPiece) else opened
    raise BadValue(_("No graded work is free to check. Try again later."))
