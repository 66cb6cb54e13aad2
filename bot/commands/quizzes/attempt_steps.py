"""Starts an attempt, moves between its questions, and hands it in."""

from collections.abc import Sequence
from dataclasses import replace

from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, LmsError, NewQuizAnswer, NewQuizHandIn, NewQuizStart, Quiz
from bot.commands.quizzes import review
from bot.commands.quizzes.answer_results import result_card
from bot.commands.quizzes.next_reply import new_attempt, next_reply
from bot.commands.quizzes.saving import ANSWERED, CLOSED
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import as_saved
from bot.replies.quiz_rules import own_quiz

_NOT_HANDED_IN = frozenset({"ANSWERS_CHANGED", "NOTHING_ANSWERED"})


async def start_attempt(chat: Chat, quiz_id: str, attempt: int, version: int | None = None) -> Reply:
    """A whole class does this at once, so it is one call. After a change of the quiz, the card of `version`
    may name a time that no longer holds, and the student gets a new one."""
    start = NewQuizStart(assignment_id=quiz_id, attempt=attempt, version=version)
    receipt, change = None, ""
    reading = chat.reading_ahead((Assignment, quiz_id), (Quiz, quiz_id))
    try:
        receipt = await reading.lms.post(chat.request_id, start)
    except LmsError as error:
        if error.reason not in ANSWERED | CLOSED | {"QUIZ_CHANGED"}:
            raise
        change = str(error.message) if error.reason == "QUIZ_CHANGED" else ""
    assignment, quiz = await reading.lms.get(Assignment, quiz_id), await own_quiz(reading, quiz_id)
    if receipt is None:
        remarks = [change] if change and quiz.needs_start else []
        return await next_reply(chat, assignment, quiz, remarks, again=bool(change))
    chat.saved_work = assignment
    return as_saved(await next_reply(chat, assignment, quiz), receipt)


async def take_step(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    asked: Sequence[int],
    step: str,
    *,
    replaces: int = 0,
    revisions: Sequence[int] = (),
) -> Reply:
    """Handles a button that goes to a question or to the list of answers, clears an answer, or hands in."""
    (place, attempt, *shown), (step, _dash, tag) = asked, step.partition("-")
    is_closed = bool(assignment_rules.refusal(assignment, chat.calendar))
    if attempt != quiz.attempt or place >= len(quiz.questions):
        return await next_reply(chat, assignment, quiz)
    quiz = new_attempt(quiz) if quiz.finished and not is_closed else quiz
    if step == review.HAND_IN and shown not in ([], [assignment.version]) and not is_closed:
        changed = [_("Not handed in: the quiz has changed meanwhile. Check it, and hand in again.")]
        reply = await next_reply(chat, assignment, quiz, changed, after=len(quiz.questions))
        return replace(reply, refused=True)
    try:
        if step == review.HAND_IN:
            seen = quiz.revisions if tag == review.revisions_tag(quiz.revisions) else revisions
            return await hand_in(chat, assignment, attempt, seen)
        if step == review.CLEAR:
            receipt = await chat.lms.post(
                chat.request_id,
                NewQuizAnswer(
                    assignment_id=assignment.id,
                    attempt=attempt,
                    question=place,
                    version=shown[0] if shown else None,
                    replaces=replaces,
                    clear=True,
                ),
            )
            cleared = [_("Your answer is cleared.")]
            quiz = await own_quiz(chat, assignment.id)
            return as_saved(
                await next_reply(chat, assignment, quiz, cleared, again=True, chosen=place), receipt
            )
    except LmsError as error:
        if error.reason not in ANSWERED | CLOSED | _NOT_HANDED_IN:
            raise
        why = [] if is_closed else [error.message]
        quiz = await own_quiz(chat, assignment.id)
        reply = await next_reply(
            chat, assignment, quiz, why, again=attempt == quiz.attempt, after=len(quiz.questions)
        )
        return replace(reply, refused=True)
    chosen = place if step == review.SHOW else None
    return await next_reply(chat, assignment, quiz, chosen=chosen, after=len(quiz.questions))


async def hand_in(chat: Chat, assignment: Assignment, attempt: int, revisions: Sequence[int]) -> Reply:
    receipt = await chat.lms.post(
        chat.request_id, NewQuizHandIn(assignment_id=assignment.id, attempt=attempt, revisions=revisions)
    )
    assignment, quiz = await chat.lms.get(Assignment, assignment.id), await own_quiz(chat, assignment.id)
    return as_saved(await result_card(chat, assignment, quiz, [], receipt.item), receipt)
