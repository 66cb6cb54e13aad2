"""The actions of the desk. Each takes one step, and returns the whole desk."""

from collections.abc import Awaitable, Callable
from dataclasses import replace

from bot.chat import Chat
from bot.client import Assignment
from bot.commands.grading_queue import marking, new_comments, opening, regrading, requests, router, saving
from bot.commands.grading_queue.desk import desk_of
from bot.commands.grading_queue.desk_block import DeskChoice, DeskResult
from bot.commands.grading_queue.hidden_names import without_names
from bot.commands.grading_queue.outcomes import Outcome, PriceQuestion, other_work, same_work
from bot.commands.grading_queue.work import Work, work_at
from bot.core.declarations.actions import ActionRefused
from bot.core.declarations.roles import STAFF


async def _take[Request: requests.PieceRequest](
    chat: Chat, step: Callable[[Chat, Work, Request], Awaitable[Outcome]], request: Request
) -> DeskResult:
    work = await work_at(chat, request.piece)
    return await _result(chat, await saving.attempt(chat, work, step(chat, work, request)))


async def _result(chat: Chat, outcome: Outcome) -> DeskResult:
    if isinstance(outcome, PriceQuestion):
        choices = [
            DeskChoice(label, replace(outcome.request, decision=key)) for key, label in outcome.labels.items()
        ]
        raise ActionRefused(outcome.text, DeskResult(question=outcome.text, choices=choices))
    result = DeskResult(await desk_of(chat, outcome), outcome.receipt.text.plain if outcome.receipt else "")
    if outcome.refusal:
        raise ActionRefused(outcome.refusal, result)
    return result


@router.action("open_pile", STAFF, adapt=without_names)
async def open_pile(chat: Chat, request: requests.Pile) -> DeskResult:
    assignment = await chat.lms.get(Assignment, request.assignment)
    last_part, sections = await opening.where_to_resume(chat, assignment.id)
    part = last_part if request.resumes else request.part
    piece = await opening.claim_next(chat, assignment.id, part, sections)
    return await _result(chat, await other_work(chat, piece, assignment))


@router.action("open_piece", STAFF, adapt=without_names)
async def open_piece(chat: Chat, request: requests.OpenPiece) -> DeskResult:
    if request.hides_names is not None:
        chat.state = replace(chat.state, hides_names=request.hides_names)
    work = await work_at(chat, request.piece)
    step = opening.open_work(chat, work, hides_names=request.hides_names)
    return await _result(chat, await saving.attempt(chat, work, step))


@router.query("piece_ahead", STAFF, adapt=without_names)
async def piece_ahead(chat: Chat, request: requests.PieceAhead) -> DeskResult:
    """Returns the desk that the next save will lead to. The claim is only previewed."""
    work = await work_at(chat, request.piece)
    piece = await chat.lms.previewing.claim(chat.request_id, work.key)
    done = int(request.follows_ungraded)
    if piece.left:
        piece = replace(piece, left=max(1, piece.left - done))
    else:
        piece = replace(piece, left_of_others=max(1, piece.left_of_others - done))
    return await _result(chat, same_work(replace(piece, next_submission_id=""), work))


@router.action("give_comment", STAFF, adapt=without_names)
async def give_comment(chat: Chat, request: requests.GiveComment) -> DeskResult:
    return await _take(chat, marking.give_comment, request)


@router.action("take_back_comment", STAFF, adapt=without_names)
async def take_back_comment(chat: Chat, request: requests.TakeBackComment) -> DeskResult:
    return await _take(chat, marking.take_back_comment, request)


@router.action("write_comment", STAFF, adapt=without_names)
async def write_comment(chat: Chat, request: requests.WriteComment) -> DeskResult:
    return await _take(chat, marking.write_comment, request)


@router.action("reword_comment", STAFF, adapt=without_names)
async def reword_comment(chat: Chat, request: requests.RewordComment) -> DeskResult:
    return await _take(chat, new_comments.reword_comment, request)


@router.action("delete_comment", STAFF, adapt=without_names)
async def delete_comment(chat: Chat, request: requests.DeleteComment) -> DeskResult:
    return await _take(chat, new_comments.delete_comment, request)


@router.action("adjust_points", STAFF, adapt=without_names)
async def adjust_points(chat: Chat, request: requests.AdjustPoints) -> DeskResult:
    return await _take(chat, marking.adjust_points, request)


@router.action("set_feedback", STAFF, adapt=without_names)
async def set_feedback(chat: Chat, request: requests.SetFeedback) -> DeskResult:
    return await _take(chat, marking.set_feedback, request)


@router.action("discard_changes", STAFF, adapt=without_names)
async def discard_changes(chat: Chat, request: requests.PieceRequest) -> DeskResult:
    return await _take(chat, marking.discard_changes, request)


@router.action("take_over", STAFF, adapt=without_names)
async def take_over(chat: Chat, request: requests.PieceRequest) -> DeskResult:
    return await _take(chat, marking.take_over, request)


@router.action("leave_piece", STAFF, adapt=without_names)
async def leave_piece(chat: Chat, request: requests.LeavePiece) -> DeskResult:
    return await _take(chat, saving.leave_piece, request)


@router.action("save_piece", STAFF, adapt=without_names)
async def save_piece(chat: Chat, request: requests.SavePiece) -> DeskResult:
    return await _take(chat, saving.save_piece, request)


@router.action("reply_to_regrade", STAFF, adapt=without_names)
async def reply_to_regrade(chat: Chat, request: requests.ReplyToRegrade) -> DeskResult:
    return await _take(chat, regrading.reply_to_regrade, request)


@router.action("answer_regrade", STAFF, adapt=without_names)
async def answer_regrade(chat: Chat, request: requests.AnswerRegrade) -> DeskResult:
    return await _take(chat, regrading.answer_regrade, request)
