"""Opens a piece: the next one of an assignment, a certain one, or that of a regrade request."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from bot.arguments.piece_scope import Scope, part_name
from bot.chat import Chat
from bot.client import Assignment, LmsError, PieceKey
from bot.commands.grading.graded_work import GRADED_WORK
from bot.commands.grading.grades import regrade_thread
from bot.commands.grading.grading import ungraded_submissions
from bot.commands.grading_queue import desk, marking
from bot.commands.grading_queue.hidden_names import anonymous_label, as_shown
from bot.commands.grading_queue.parts import part_called, parts_of
from bot.commands.grading_queue.piece_cards import request_lines
from bot.commands.grading_queue.screens import part_buttons, show_piece
from bot.commands.grading_queue.work import Work, pile_button
from bot.commands.routing import menu_button
from bot.core.command import Values
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import button, card, file_card

GONE = frozenset({"PIECE_CLAIMED", "PIECE_GRADED", "EARLIER_ATTEMPT", "WITHDRAWN"})
"""The reasons why the user can no longer grade a piece."""


async def begin(chat: Chat, values: Values) -> Reply:
    """Claims a piece. By default, it is from the assignment whose work has waited longest."""
    wanted = [values["assignment"]]
    if not values["assignment"]:
        wanted = list(dict.fromkeys(each.assignment_id for each in await ungraded_submissions(chat)))
    if not wanted:
        return card(_("Nothing to grade."), buttons=[menu_button("pending")])
    for id_ in wanted:
        assignment = await chat.lms.assignment(id_)
        part = part_name((values["of"] or Scope()).part, assignment)
        if values["part"]:
            part = part_called(values["part"], assignment)
            if part not in await parts_of(chat, assignment):
                return await _ask_for_part(chat, assignment)
        piece = await chat.lms.claim_next(
            f"{chat.request_id}-{id_}", id_, part, others=bool(values["others"])
        )
        if piece.submission_id or part:
            break
    if values["forget"] and piece.submission_id:
        work = Work.of(piece, await chat.lms.submission(piece.submission_id), assignment)
        return await marking.change(chat, values, work)
    return await show_piece(chat, piece, assignment, explain=True)


async def _ask_for_part(chat: Chat, assignment: Assignment) -> Reply:
    parts, whole = (
        await part_buttons(chat, assignment),
        pile_button(_("Grade whole submissions"), assignment, ""),
    )
    if parts:
        headline = _("Which part of {assignment} do you grade?", assignment=assignment.label)
    else:
        headline = _(
            "{assignment} has no criteria or essays to grade one by one.", assignment=assignment.label
        )
    return card(headline, buttons=[*parts, whole])


async def open_work(chat: Chat, work: Work, file_number: int | None) -> Reply:
    """Opens it also if it is graded. Where the nodes refuse that, /grade may still work."""
    submission, key = work.submission, work.key
    if file_number:
        files = as_shown(chat, submission).files
        return await file_card(chat, submission.id, files, file_number, work.button(_("Continue")))
    if submission.graded or key.part:
        key = replace(key, version=0)
    try:
        piece = await chat.lms.claim(chat.request_id, key)
    except LmsError as error:
        if desk.is_from_desk(chat) or error.reason not in GONE:
            raise
        go_on = pile_button(_("Continue"), work.assignment, work.part).primary
        buttons = [go_on, button(_("Type the points"), "grade", submission.id)]
        return replace(card(error.message, buttons=buttons), refused=True, next_message="")
    return await show_piece(chat, piece, work.assignment, explain=True)


async def open_request(chat: Chat, values: Values) -> Reply:
    """Shows only the messages if the request is closed, or its work cannot be opened."""
    regrade = await chat.lms.regrade(values["request"])
    thread = regrade_thread(chat, regrade)
    if chat.hides_names:
        label = anonymous_label(await chat.lms.submission(regrade.submission_id))
        thread = card(
            label, request_lines(chat, regrade), buttons=[button(_("Show names"), "regrades", regrade.id)]
        )
    if regrade.resolved:
        return thread
    try:
        piece = await chat.lms.claim(chat.request_id, PieceKey(regrade.submission_id, version=0))
    except LmsError as error:
        if error.reason not in GONE:
            raise
        return thread.with_line(str(error.message))
    return await show_piece(chat, piece, await chat.lms.assignment(regrade.assignment_id), explain=True)


async def name_of_work(chat: Chat, words: Mapping[str, str]) -> str:
    """Returns the label for the question which piece a line is for."""
    if chat.hides_names and "submission" in words:
        return anonymous_label(await chat.lms.submission(words["submission"]))
    return await GRADED_WORK.name(chat, words)
