"""Saves or leaves the open piece, and goes on to the next one."""

from collections.abc import Awaitable
from dataclasses import replace

from bot.arguments.piece_scope import Scope
from bot.chat import Chat
from bot.client import GivenGrade, GradedPiece, LmsError, Piece, Receipt
from bot.commands.grading.grading import grade_saved
from bot.commands.grading.team_grades import team_grades
from bot.commands.grading_queue.hidden_names import anonymous_label, piece_label
from bot.commands.grading_queue.marking import bare
from bot.commands.grading_queue.outcomes import GONE, Outcome, lost_work, other_work, same_work
from bot.commands.grading_queue.piece_cards import change_label, with_part
from bot.commands.grading_queue.requests import LeavePiece, SavePiece, SeenMarks, Wording
from bot.commands.grading_queue.work import Work, current_piece, note_left, open_part
from bot.core import phrases
from bot.core.blocks import facts
from bot.core.errors import ignoring
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.previews.effect_values import SavesComments
from bot.core.previews.effects import EffectsChanged
from bot.replies import saved_card
from bot.replies.grade_lines import grade_points


async def attempt[T](chat: Chat, work: Work, step: Awaitable[T]) -> T | Outcome:
    """Awaits any step. If the piece has changed or is gone, returns what the grader must see instead."""
    try:
        with ignoring("ABORTED"):
            return await step
        return await changed_piece(chat, work)
    except LmsError as error:
        if error.reason not in GONE:
            raise
        return lost_work(work, error)


def agree_to(chat: Chat, shown: int | None) -> None:
    """The next write is refused unless it has the effects that the piece's card has shown. A card of the
    core that was confirmed since has shown more."""
    if (consent := chat.options.consent) and not consent.digest and shown is not None:
        consent.digest = shown


async def leave_piece(chat: Chat, work: Work, request: LeavePiece) -> Outcome:
    following = await chat.lms.claim(chat.request_id, work.key, **{"skip" if request.skips else "stop": True})
    note_left(chat, work)
    return await other_work(chat, following, work.assignment)


def is_as_expected(piece: Piece, work: Work, expected: SeenMarks) -> bool:
    def compared(marks: SeenMarks) -> tuple[int, int, str, set[Wording], set[str]]:
        comments = {replace(each, words=bare(each.words)) for each in marks.comments}
        return marks.maximum, marks.adjustment, bare(marks.feedback), comments, set(marks.members)

    maximum = (open_part(piece) or work.assignment).maximum
    chosen = tuple(Wording.of(each.comment) for each in piece.marks)
    stored = SeenMarks(maximum, piece.adjustment, piece.own_feedback, chosen, tuple(piece.submission_ids))
    return compared(stored) == compared(expected)


async def save_piece(chat: Chat, work: Work, request: SavePiece) -> Outcome:
    earned, shown = request.earned, int(request.shown) if request.shown else None
    if request.expected:
        # A claim's outcome is stored, so a repetition compares the same piece and reaches its save.
        piece = await current_piece(chat, work, "expected")
        if not is_as_expected(piece, work, request.expected):
            return await changed_piece(chat, work)
        earned, shown = piece.earned, piece.effects_digest
    agree_to(chat, shown)
    try:
        return await save(chat, work, earned, stops=request.stops, alone=request.alone)
    except EffectsChanged as changed:
        saved = changed.preview.effects_of(SavesComments)
        if not saved or not shown or shown == saved[0].digest:
            raise  # The core lists what the piece's card does not show.
    return await changed_piece(chat, work)


async def save(
    chat: Chat,
    work: Work,
    given: GivenGrade | int,
    *,
    stops: bool = False,
    alone: bool | None = None,
) -> Outcome:
    saved = await chat.lms.grade_piece(
        chat.request_id,
        work.key,
        given,
        stop=stops,
        check_parts=not chat.incoming.cannot_be_asked,
        alone=alone,
    )
    note_left(chat, work)
    receipt = await _receipt(chat, work, saved)
    if work.scope.is_regrade:  # The request still needs its answer.
        return replace(same_work(await current_piece(chat, work), work), receipt=receipt)
    return replace(await other_work(chat, saved.item.next, work.assignment), receipt=receipt)


async def _receipt(chat: Chat, work: Work, saved: Receipt[GradedPiece]) -> Reply:
    change = [replace(work, scope=Scope(work.scope.part)).button(change_label(chat, work.submission))]
    if not saved.item.grades:
        headline = _("Saved {work}", work=with_part(await piece_label(chat, work.submission), work.part))
        return saved_card(saved, headline, _("It gets its grade with the last part."), buttons=change)
    first, *partners = saved.item.grades
    if chat.hides_names:
        label = anonymous_label(work.submission)
        return saved_card(
            saved, _("Graded {work}: {points}", work=label, points=grade_points(first)), buttons=change
        )
    others = facts(*((each.student_name, grade_points(each)) for each in partners))
    return saved_card(saved, grade_saved(first, first.student_name), others, buttons=change)


async def changed_piece(chat: Chat, work: Work) -> Outcome:
    """Shows the piece again after the nodes have refused to save what its card showed."""
    piece = await current_piece(chat, work, "changed")
    why = _(
        "Nothing was saved, because the comments or points have changed. Please check them, and save again."
    )
    names_team = work.scope.version is None and not chat.hides_names
    team = await team_grades(chat, work.submission.id) if names_team else []
    if graded := [each.member.display_name for each in team if each.grade]:
        why = _(
            "Nothing was saved. Already graded: {names}. Please check this card, and save again.",
            names=phrases.names_together(graded),
        )
    return same_work(piece, work, why)
