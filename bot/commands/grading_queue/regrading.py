"""Answers the regrade request of the open piece, together with its new grade."""

from contextlib import suppress
from dataclasses import replace

from bot.chat import Chat
from bot.client import (
    GradedPiece,
    ListSlice,
    NewRegradeReply,
    Piece,
    PieceKey,
    Receipt,
    Regrade,
    RegradeAnswer,
)
from bot.commands.grading_queue import unapplied_lines
from bot.commands.grading_queue.hidden_names import piece_label
from bot.commands.grading_queue.outcomes import NoPiece, ShownPiece, same_work
from bot.commands.grading_queue.piece_cards import (
    choices_in_team,
    chosen_lines,
    request_lines,
    who_is_changed,
)
from bot.commands.grading_queue.regrade_previews import preview_of, released_scores
from bot.commands.grading_queue.requests import AnswerRegrade, ReplyToRegrade
from bot.commands.grading_queue.saving import is_as_expected
from bot.commands.grading_queue.work import COMMAND, Work, current_piece, is_graded_team, points_of
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.roles import MAY_RELEASE
from bot.core.dispatch.prompts import SHOWN
from bot.core.errors import ignoring, unless_failed
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.previews.effects import EffectsChanged
from bot.core.richtext import lines, quote
from bot.core.turn import repeatable
from bot.replies import PAGE_ITEMS, button, card, saved_card
from bot.replies.disabled_students import REPLY_NOT_READ
from bot.replies.grade_lines import grade_points
from protos.limits import COMMENT_CHARACTERS_MAX

AS_ANSWER, AS_COMMENT, FOR_ONE, FOR_TEAM = "answer", "comment", "one", "team"
"""The keys of the buttons below a typed answer."""


async def _piece_with_request(chat: Chat, work: Work) -> Piece:
    piece = await current_piece(chat, work, "request")
    if piece.part or not piece.regrade_id:
        raise BadValue(_("This work has no open regrade request."))
    return piece


async def confirmation(chat: Chat, work: Work, text: str) -> Reply:
    """Returns the card that shows the grade with the answer. The desk has both on its screen instead."""
    piece = await _piece_with_request(chat, work)
    work = Work.of(piece, work.submission, work.assignment)
    points = points_of(piece, work.assignment)
    if chat.roles & MAY_RELEASE:
        labels = {AS_ANSWER: _("Release {points} and close", points=points)}
        outcome = await released_scores(chat, piece, work, text) or _("The grade stays as it is.")
    else:
        labels = {AS_ANSWER: _("Save {points} and answer", points=points)}
        outcome = _("If the grade has changed, the request stays open until an instructor releases it.")
    if is_graded_team(piece):
        one, team = choices_in_team(chat, work)
        labels |= {FOR_TEAM: team} if piece.alone else {FOR_ONE: one}
    words = {"save": phrases.plain_points(piece.earned), SHOWN: str(piece.effects_digest), "close": "yes"}
    words["of"] = work.scope.word
    regrade = await chat.lms.get(Regrade, piece.regrade_id)
    words["read"] = str(len(regrade.messages))
    if text:
        words["answer"] = text
    if 0 < len(text) <= COMMENT_CHARACTERS_MAX:
        labels[AS_COMMENT] = _("Comment without a deduction")
    confirm, *others = repeatable.choices(chat, labels, words)
    reply = card(
        f"{await piece_label(chat, work.submission, piece.submission_ids)}: {points}",
        *chosen_lines(chat, piece, work),
        *who_is_changed(chat, piece, work),
        request_lines(chat, regrade),
        *([lines(_("Your answer:"), quote(text))] if text else []),
        outcome,
        *([REPLY_NOT_READ] if regrade.student_disabled else []),
        buttons=[confirm.primary, *others],
    )
    return unapplied_lines.not_applied(chat, reply, work) if text else reply


async def answer_regrade(chat: Chat, work: Work, request: AnswerRegrade) -> ShownPiece | NoPiece:
    """Saves only if the grader has seen these marks and every message of the request."""
    piece = await _piece_with_request(chat, work)
    answer, may_release = RegradeAnswer(piece.regrade_id, request.answer), bool(chat.roles & MAY_RELEASE)
    earned, has_seen_marks = request.earned, request.shown == str(piece.effects_digest)
    if request.expected:
        earned, has_seen_marks = piece.earned, is_as_expected(piece, work, request.expected)
    if has_seen_marks and work.scope.version == piece.version:
        preview = await unless_failed(
            preview_of(chat, work, earned, answer if may_release else None, alone=request.alone)
        )
        has_read = request.messages_read == len((await chat.lms.get(Regrade, piece.regrade_id)).messages)
        # With 0 the nodes refuse the write, unless it is the repetition of one that they have saved.
        digest = preview.digest if preview and has_read and piece.effects_digest in preview.digests else 0
        agreed = chat.agreed_to(digest)
        with suppress(EffectsChanged), ignoring("ABORTED"):
            if may_release:
                saved = await agreed.lms.grade_piece(
                    chat.request_id, work.key, earned, answer, alone=request.alone
                )
            else:
                saved = await _save_draft(agreed, work, earned, answer, alone=request.alone)
            return await _receipt(chat, work, saved, piece.regrade_id)
    why = _("Nothing was saved, because the grade or the request has changed. Please check them again.")
    return same_work(await current_piece(chat, work, "changed"), work, why)


async def reply_to_regrade(chat: Chat, work: Work, request: ReplyToRegrade) -> ShownPiece:
    piece = await _piece_with_request(chat, work)
    reply = NewRegradeReply(regrade_id=piece.regrade_id, text=request.answer, resolve=False)
    sent = await chat.lms.post(chat.request_id, reply)
    return replace(same_work(piece, work), receipt=saved_card(sent, _("Sent. The request stays open.")))


async def _save_draft(
    chat: Chat, work: Work, earned: int, answer: RegradeAnswer, *, alone: bool | None
) -> Receipt[GradedPiece]:
    """Without the permission to release, the request is closed only if the student already has this grade."""
    saved = await chat.lms.grade_piece(chat.request_id, work.key, earned, alone=alone)
    closes = saved.item.grades[0].released
    if answer.text or closes:
        await chat.lms.post(
            f"{chat.request_id}-reply",
            NewRegradeReply(regrade_id=answer.regrade_id, text=answer.text, resolve=closes),
        )
    if following := saved.item.next.submission_id:
        await unless_failed(chat.lms.claim(f"{chat.request_id}-stop", PieceKey(following), stop=True))
    return saved


async def _receipt(chat: Chat, work: Work, saved: Receipt[GradedPiece], regrade_id: str) -> NoPiece:
    grade = saved.item.grades[0]
    label = await piece_label(chat, work.submission, [each.id for each in saved.item.grades])
    if grade.released:
        headline = _("Closed the request about {work}", work=label)
        outcome = _("The student sees {points}.", points=grade_points(grade))
    else:
        headline = _("Saved {work}", work=label)
        outcome = _(
            "{points} is a draft. The request stays open until an instructor releases it.",
            points=grade_points(grade),
        )
    waiting = await unless_failed(chat.lms.get_part(Regrade, ListSlice(0, PAGE_ITEMS), pending=True))
    unanswered = [
        each
        for each in (waiting.items if waiting else ())
        if each.id != regrade_id and each.messages[-1].by_student
    ]
    buttons = [button(_("Next request"), COMMAND, f"request={each.id}").primary for each in unanswered[:1]]
    buttons.append(menu_button("regrades"))
    return NoPiece(work.assignment, "", headline, [outcome], buttons, entry=saved.index)
