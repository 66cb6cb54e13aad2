"""What a step of grading leads to. `screens` shows it in the chat, and `desk` at the desk."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from bot.arguments.sections import describe_sections, with_section_in_buttons
from bot.chat import Chat
from bot.client import Assignment, LmsError, Piece, Submission
from bot.commands.grading.graded_work import next_ungraded
from bot.commands.grading.grading import release_buttons
from bot.commands.grading_queue import piece_cards
from bot.commands.grading_queue.parts import parts_of
from bot.commands.grading_queue.requests import Decision, WriteComment
from bot.commands.grading_queue.work import Work, pile_button
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.i18n import _, ngettext, unless_zero
from bot.core.messages import Button, Reply
from bot.core.richtext import Content

OUTAGES = frozenset({"UNAVAILABLE", "UNKNOWN"})
GONE = frozenset({"PIECE_CLAIMED", "PIECE_GRADED", "EARLIER_ATTEMPT", "WITHDRAWN"})
"""The reasons why the user can no longer grade a piece."""


@dataclass(frozen=True, slots=True)
class ShownPiece:
    piece: Piece
    work: Work
    is_new: bool
    """The grader does not see the work yet."""
    refusal: str = ""
    receipt: Reply | None = None
    """Says which grade the step has saved."""
    begins_check: bool = False


@dataclass(frozen=True, slots=True)
class NoPiece:
    assignment: Assignment
    part: str
    title: str
    notes: Sequence[Content]
    buttons: Sequence[Button]
    refusal: str = ""
    receipt: Reply | None = None
    entry: int = 0
    """The write's position in the log, if the title itself says what was saved."""


@dataclass(frozen=True, slots=True)
class PriceQuestion:
    """The request is sent again with one of the decisions."""

    text: str
    labels: Mapping[Decision, str]
    request: WriteComment
    work: Work


Outcome = ShownPiece | NoPiece | PriceQuestion


def same_work(piece: Piece, work: Work, refusal: str = "") -> ShownPiece:
    return ShownPiece(piece, Work.of(piece, work.submission, work.assignment), is_new=False, refusal=refusal)


async def other_work(chat: Chat, piece: Piece, assignment: Assignment) -> ShownPiece | NoPiece:
    if not piece.submission_id:
        return await _end(chat, piece, assignment)
    submission = await chat.lms.get(Submission, piece.submission_id)
    return ShownPiece(piece, Work.of(piece, submission, assignment), is_new=True)


def lost_work(work: Work, error: LmsError) -> NoPiece:
    why, go_on = str(error.message), pile_button(_("Continue"), work.assignment, work.part).primary
    return NoPiece(work.assignment, work.part, why, [_("Nothing was saved.")], [go_on], refusal=why)


async def _end(chat: Chat, piece: Piece, assignment: Assignment) -> NoPiece:
    """The screen for a grader who has stopped, or has no work left."""
    title, part = piece_cards.with_part(phrases.quoted(assignment.title), piece.part), piece.part
    notes, buttons = describe_sections(piece.sections), []
    if piece.left:
        headline = ngettext(
            "{count} submission for {assignment} is left for you.",
            "{count} submissions for {assignment} are left for you.",
            piece.left,
            assignment=title,
        )
        buttons.append(pile_button(_("Continue"), assignment, part).primary)
    elif piece.left_of_others or piece.claimed:
        headline = _("Your share of {assignment} is graded.", assignment=title)
    else:
        headline = _("Nothing is left to grade for {assignment}.", assignment=title)
        buttons += await release_buttons(chat, [assignment.id])
    if piece.left_of_others and not piece.left:
        notes.append(piece_cards.progress(piece))
        buttons.append(pile_button(_("Help the others"), assignment, part, "others=yes").primary)
    if part and not piece.left and (await next_ungraded(chat, assignment.id))[1]:
        buttons += await part_buttons(chat, assignment, after=part)
    notes += unless_zero(
        "Somebody else is grading {count} now.", "Others are grading {count} now.", piece.claimed
    )
    offered = (*buttons, menu_button("pending"))
    if piece.sections and (piece.left or piece.left_of_others):
        offered = with_section_in_buttons(offered, piece.sections)
    return NoPiece(assignment, part, headline, notes, list(offered))


async def part_buttons(
    chat: Chat, assignment: Assignment, after: str = "", words: Sequence[str] = ()
) -> list[Button]:
    """Returns a button for each part except `after`, beginning with the one that follows it. `words` are
    further arguments for the buttons' command."""
    labels = await parts_of(chat, assignment)
    names = list(labels)
    if after in names:
        names = names[names.index(after) + 1 :] + names[: names.index(after)]
    return [
        pile_button(phrases.shorten(_("Grade {part}", part=labels[name])), assignment, name, *words).as_choice
        for name in names
    ]
