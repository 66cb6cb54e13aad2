"""Adds a comment to those of the assignment, or changes one in all grades."""

from collections.abc import Sequence
from contextlib import AbstractContextManager
from dataclasses import replace

from bot.chat import Chat
from bot.client import Comment, CommentChange, LmsError
from bot.commands.grading.comments import change_everywhere
from bot.commands.grading_queue.outcomes import GONE, Outcome, PriceQuestion, lost_work, same_work
from bot.commands.grading_queue.piece_cards import offered_comments
from bot.commands.grading_queue.requests import Decision, DeleteComment, RewordComment, Wording, WriteComment
from bot.commands.grading_queue.work import Work, current_piece
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.dialogs.cards import EFFECTS_SHOWN
from bot.core.errors import labelled
from bot.core.i18n import _, ngettext
from bot.core.previews.effects import (
    EffectsChanged,
    Preview,
    collecting_previews,
)
from bot.replies.mark_lines import amounts, price


async def write(chat: Chat, work: Work, new: WriteComment) -> Outcome:
    """Asks first if the words are already saved with other points."""
    lms, request_id, only_here = chat.lms, chat.request_id, new.decision == "here"
    comment = new.wording.comment
    known = await offered_comments(chat, work)
    if new.decision == "all" and int(new.shown) and not _with_same_words(comment, known):
        # A colleague has reworded or deleted the comment whose change the grader confirms.
        raise BadValue(_("Something has changed meanwhile, so nothing was saved."))
    saved = _with_other_points(comment, known)
    if saved is None or only_here:
        with _labelled(new.wording):
            piece = await lms.put_mark(request_id, work.key, "", comment, new.places, only_here=only_here)
        if saved and any(each.id == saved.id for each in piece.marks):
            piece = await lms.claim(f"{request_id}-saved", work.key, remove=saved.id)
        return same_work(piece, work)
    if not new.decision:
        return _ask_for_decision(work, new, saved)
    if new.decision == "all" and (question := await _reprice(chat, work, new, saved)):
        return question
    # A repetition finds the new price, and makes the other write.
    return same_work(await lms.put_mark(f"{request_id}-known", work.key, saved.id, None, new.places), work)


async def reword_comment(chat: Chat, work: Work, request: RewordComment) -> Outcome:
    """A comment with points from several criteria keeps them, unless the request has other points."""
    new = request.wording.comment
    for old in await chat.lms.get_all(Comment, assignment_id=work.assignment.id):
        if old.id == request.id and replace(Wording.of(old), words=new.text) == request.wording:
            new = replace(new, deductions=old.deductions, bonuses=old.bonuses)
    with _labelled(request.wording):
        return await _change(chat, work, CommentChange(request.id, new))


def _labelled(wording: Wording) -> AbstractContextManager[None]:
    points = wording.criterion or _("Points")
    return labelled(text=_("Comment"), deductions=points, bonuses=points)


async def delete_comment(chat: Chat, work: Work, request: DeleteComment) -> Outcome:
    return await _change(chat, work, CommentChange(request.id, merge_into=request.merge_into or ""))


async def _change(chat: Chat, work: Work, change: CommentChange) -> Outcome:
    receipt = await change_everywhere(chat, work.assignment.id, change)
    try:
        return replace(same_work(await current_piece(chat, work), work), receipt=receipt)
    except LmsError as error:
        if error.reason not in GONE:
            raise
        return replace(lost_work(work, error), notes=(), refusal="", receipt=receipt)


def _with_same_words(comment: Comment, known: Sequence[Comment]) -> list[Comment]:
    return [each for each in known if each.text.casefold().split() == comment.text.casefold().split()]


def _with_other_points(comment: Comment, known: Sequence[Comment]) -> Comment | None:
    """Returns the comment that has the same words at another price. Each criterion can have its own."""

    def criteria(each: Comment) -> set[str]:
        return {criterion for criterion, _amount in amounts(each) if criterion}

    same = _with_same_words(comment, known)
    if any(amounts(each) == amounts(comment) for each in same):
        return None
    own = criteria(comment)
    return next((each for each in same if own & criteria(each) or not (own and criteria(each))), None)


def _price(comment: Comment) -> str:
    return price(comment) or _("no points")


def _ask_for_decision(work: Work, new: WriteComment, saved: Comment) -> PriceQuestion:
    question = _(
        "“{comment}” is already saved with {points}.",
        comment=phrases.shorten(saved.text),
        points=_price(saved),
    )
    labels: dict[Decision, str] = {
        "all": _("For everybody: {points}", points=_price(new.wording.comment)),
        "here": _("Only for this work: {points}", points=_price(new.wording.comment)),
        "saved": _("As saved: {points}", points=_price(saved)),
    }
    return PriceQuestion(question, labels, new, work)


async def _reprice(chat: Chat, work: Work, new: WriteComment, saved: Comment) -> PriceQuestion | None:
    """Returns a question instead if the grader has not seen which grades change."""
    change = CommentChange(saved.id, replace(new.wording.comment, text=saved.text))
    with collecting_previews() as previews:
        count = (await chat.lms.previewing.change_comment_everywhere(chat.request_id, change)).item
    preview = Preview.sum_of(previews)
    effects = [str(each.shown(chat.hides_names)) for each in preview.effects if each.listed]
    if int(new.shown) == preview.digest or not (count or effects):
        try:
            lms = chat.lms.agreed_to(preview.digest)
            await lms.change_comment_everywhere(f"{chat.request_id}-all", change)
        except EffectsChanged:
            raise BadValue(_("Something has changed meanwhile, so nothing was saved.")) from None
        return None
    question = [
        _(
            "Change “{comment}” to {points} for everybody?",
            comment=phrases.shorten(saved.text),
            points=_price(new.wording.comment),
        ),
        ngettext("{count} grade gets a new draft.", "{count} grades get a new draft.", count),
        *effects[:EFFECTS_SHOWN],
        *phrases.and_more(len(effects) - EFFECTS_SHOWN),
    ]
    labels: dict[Decision, str] = {
        "all": _("Confirm"),
        "saved": _("As saved: {points}", points=_price(saved)),
    }
    return PriceQuestion("\n".join(question), labels, replace(new, shown=str(preview.digest)), work)
