"""Sends an answer or a part of one to the nodes, and explains their refusals."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime, timedelta

from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, LmsError, NewQuizAnswer, Quiz, QuizQuestion, Receipt, Submission
from bot.commands.assignments import sent_earlier
from bot.commands.quizzes import (
    changed_questions,
    text_answers,
    undecided_texts,
)
from bot.commands.quizzes.answer_results import answer_remark, result_card
from bot.commands.quizzes.next_reply import next_reply
from bot.commands.quizzes.question_message import drafts_card
from bot.content.quiz_formats.display import (
    excerpt,
    heading,
)
from bot.content.quiz_formats.matching import parse_matches
from bot.content.quiz_formats.quiz_text import parse_choices
from bot.content.quiz_formats.typed_answers import parse_answer_number, parse_text, without_backticks
from bot.core.bad_values import BadValue
from bot.core.dates import elapsed
from bot.core.declarations.listeners import MayBeAnswer
from bot.core.i18n import _
from bot.core.memory.known_passwords import MASK
from bot.core.messages import Reply
from bot.core.richtext import bold, lines
from bot.core.sentences import joined
from bot.replies import as_saved, button, card
from bot.replies.quiz_rules import own_quiz

LATE_TEXTS = timedelta(days=1)
"""For so long after the close, a message below a question is read as something else only after a tap."""

ANSWERED = frozenset({"QUESTION_ANSWERED", "ANSWER_CHANGED", "ATTEMPT_FINISHED", "QUESTION_CHANGED"})
CLOSED = frozenset({"NOT_OPEN", "CLOSED", "ATTEMPTS_USED", "WITHDRAWN", "NOT_STARTED", "TIME_UP"})


async def save_answer(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    asked: Sequence[int],
    words: str,
    replaces: int | None = None,
) -> Reply:
    """The last answer hands in, unless the student has gone back, or has used the page."""
    send = _answer_as_shown if changed_questions.has_changed(assignment, asked) else _answer_in_place
    return await send(chat, assignment, quiz, asked, words, replaces)


async def _answer_in_place(
    chat: Chat, assignment: Assignment, quiz: Quiz, asked: Sequence[int], words: str, replaces: int | None
) -> Reply:
    place, attempt, *shown = asked
    version = shown[0] if shown else None
    if place >= len(quiz.questions):
        closed = assignment_rules.refusal(assignment, chat.calendar)
        raise BadValue(closed or _("{assignment} has no such question.", assignment=assignment.label))
    choices, number, text = parse_answer(quiz.questions[place], words)
    try:
        receipt = await chat.lms.post(
            chat.request_id if replaces is None else f"{chat.request_id}-change",
            NewQuizAnswer(
                assignment_id=assignment.id,
                attempt=attempt,
                question=place,
                choices=choices,
                number=number,
                version=version,
                text=text,
                replaces=replaces,
                keep_open=quiz.kept_open or chat.incoming.draws_blocks,
            ),
        )
    except LmsError as error:
        if error.reason == "QUESTION_CHANGED":
            return await _refuse_as_changed(chat, assignment, quiz, place, words)
        if error.reason not in ANSWERED | CLOSED:
            raise
        closed = assignment_rules.refusal(assignment, chat.calendar)
        if closed and text and text not in text_answers.possible_answers(quiz, place):
            with suppress(BadValue):  # it may have waited for the bot
                return await keep_text(chat, assignment, quiz, asked, text, replaces)
        is_answered = attempt == quiz.attempt - quiz.finished and place in text_answers.present_answers(quiz)
        if error.reason in {"CLOSED", "ATTEMPT_FINISHED"} and not (text or is_answered) and replaces is None:
            # The nodes hold only an answer that names a revision.
            return await save_answer(chat, assignment, quiz, asked, words, replaces=0)
        remarks = [error.message] if error.reason in ANSWERED or not closed else []
        if error.reason == "QUESTION_ANSWERED" and not quiz.is_final(place):
            remarks = [
                _(
                    "Not saved: question {number} has an answer. To change it, go back to it.",
                    number=place + 1,
                )
            ]
        return replace(await next_reply(chat, assignment, quiz, remarks), refused=True)
    return await _after_answer(chat, assignment, place, receipt)


async def _answer_as_shown(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    asked: Sequence[int],
    words: str,
    replaces: int | None,
    *,
    draft: bool = False,
) -> Reply:
    """Sends the answer to a quiz that has changed since the student saw the question."""
    (place, attempt, version), given = asked, changed_questions.readings(quiz, words)
    try:
        receipt = await chat.lms.post(
            chat.request_id if replaces is None else f"{chat.request_id}-change",
            NewQuizAnswer(
                assignment_id=assignment.id,
                attempt=attempt,
                question=place,
                choices=given.choices,
                number=given.number,
                version=version,
                text=given.text,
                draft=draft,
                salt=undecided_texts.salt_of(chat, given.text),
                replaces=replaces,
                keep_open=quiz.kept_open or chat.incoming.draws_blocks,
            ),
        )
    except LmsError as error:
        is_misfit = error.reason in {"QUESTION_CHANGED", "INVALID_FIELD"}
        if not is_misfit and error.reason not in ANSWERED | CLOSED:
            raise
        is_stored = any(words in text_answers.possible_answers(quiz, each.question) for each in quiz.drafts)
        is_confirmation = is_stored and bool(chat.incoming.press)
        if replaces is None and error.reason != "QUESTION_ANSWERED" and not is_confirmation:
            # The nodes move or hold only an answer that names a revision. As a draft, a text replaces none.
            return await _answer_as_shown(chat, assignment, quiz, asked, words, 0, draft=True)
        if is_misfit and not is_confirmation:
            return await _refuse_as_changed(chat, assignment, quiz, place, words)
        remarks = [error.message] if error.reason in ANSWERED else []
        return replace(await next_reply(chat, assignment, quiz, remarks), refused=True)
    if replaces is None or receipt.item is not None:
        return await _after_answer(chat, assignment, place, receipt)
    kept = [_("The quiz has changed. Your saved answers are kept.")]
    return as_saved(await next_reply(chat, assignment, await own_quiz(chat, assignment.id), kept), receipt)


async def _refuse_as_changed(chat: Chat, assignment: Assignment, quiz: Quiz, place: int, words: str) -> Reply:
    remarks = [changed_questions.not_saved(place, words)]
    return replace(await next_reply(chat, assignment, quiz, remarks, again=True), refused=True)


async def _after_answer(
    chat: Chat, assignment: Assignment, place: int, receipt: Receipt[Submission | None]
) -> Reply:
    if receipt.item is not None and receipt.item.unmatched:
        return as_saved(_passed_on_card(assignment, place), receipt)
    if receipt.item is not None and receipt.item.held:
        return as_saved(_held_card(chat, assignment, receipt.item), receipt)
    quiz = await own_quiz(chat, assignment.id)
    answer = next((each for each in quiz.answers if each.question == place), None)
    stored = [] if answer is None else [answer_remark(quiz, answer)]
    if receipt.item is None:
        after = place if quiz.kept_open else None
        return as_saved(await next_reply(chat, assignment, quiz, stored, after=after), receipt)
    assignment = await chat.lms.get(Assignment, assignment.id)
    return as_saved(await result_card(chat, assignment, quiz, [], receipt.item), receipt)


def _passed_on_card(assignment: Assignment, place: int) -> Reply:
    """A further delayed message can be another part of the answer, so the open question stays."""
    buttons = [button(_("Continue"), "quiz", assignment.id)] if assignment.can_hand_in else []
    return card(assignment.label, changed_questions.passed_on(place), buttons=buttons)


def _held_card(chat: Chat, assignment: Assignment, held: Submission) -> Reply:
    headline = _("{quiz} has closed, and your instructors have what you wrote", quiz=assignment.label)
    if assignment.limit_minutes:
        headline = _("Your time for {quiz} is up", quiz=assignment.label)
    return card(headline, *sent_earlier.details(held, chat.calendar))


def parse_answer(question: QuizQuestion, words: str) -> tuple[tuple[int, ...], str, str]:
    """Returns the choices, the number or the text. Raises BadValue."""
    if question.choices:
        return (parse_matches if question.items else parse_choices)(question, words), "", ""
    if question.essay or question.short_text:
        return (), "", words if question.essay else without_backticks(parse_text(words))
    return (), parse_answer_number(words, question.unit), ""


async def keep_text(
    chat: Chat,
    assignment: Assignment,
    quiz: Quiz,
    asked: Sequence[int],
    words: str,
    replaces: int | None = None,
    *,
    sent_again: bool = False,
) -> Reply:
    """Stores a plain message as a draft. It may be only a part of the answer, or mean something else."""
    place, attempt, *shown = asked
    version = shown[0] if shown else assignment.version
    words = text_answers.as_stored(quiz, place, words)
    try:
        receipt = await chat.lms.post(
            f"{chat.request_id}-draft",
            NewQuizAnswer(
                assignment_id=assignment.id,
                attempt=attempt,
                question=place,
                version=version,
                text=words,
                draft=True,
                salt=undecided_texts.salt_of(chat, words),
                sent_again=sent_again,
                replaces=replaces,
            ),
        )
    except LmsError as error:
        if error.reason == "QUESTION_CHANGED" and may_be_in_time(chat, assignment):
            return await _refuse_as_changed(chat, assignment, quiz, place, words)
        why_not = assignment_rules.refusal(assignment, chat.calendar)
        if error.reason not in ANSWERED | CLOSED:
            raise
        if why_not and _closed_long_before(assignment, chat.calendar.now()):
            raise BadValue(why_not) from None
        if error.reason in {"QUESTION_ANSWERED", "ANSWER_CHANGED"} or (
            error.reason == "ATTEMPT_FINISHED" and assignment.is_open and not assignment.limit_minutes
        ):
            return await undecided_texts.already_saved(chat, assignment, quiz, place, words)
        hint = _("I have not used this message. To see where you are, open /quiz. To leave, use /cancel.")
        raise MayBeAnswer(joined((why_not or error.message, hint), "\n")) from None
    if receipt.item is not None and receipt.item.unmatched:
        return as_saved(_passed_on_card(assignment, place), receipt)
    if receipt.item is not None:
        reply = _held_card(chat, assignment, receipt.item)
        if sent_again:  # tomorrow's question for the tutor must not be added; a reply to the prompt still is
            reply = replace(reply, buttons=((undecided_texts.again_button(quiz),),)).ending_question()
        return as_saved(reply, receipt)
    return as_saved(await _show_kept_text(chat, assignment, words, version), receipt)


async def _show_kept_text(chat: Chat, assignment: Assignment, words: str, version: int) -> Reply:
    quiz = await own_quiz(chat, assignment.id)
    if not quiz.drafts:
        return await next_reply(chat, assignment, quiz)
    # A message that was undecided keeps its position.
    draft = next((each for each in reversed(quiz.drafts) if each.text == words), quiz.drafts[-1])
    if chat.incoming.draws_blocks:
        used = _("Your message is in the field of question {number}.", number=draft.question + 1)
        reply = await next_reply(chat, assignment, quiz, [used])
    else:
        others = {} if chat.incoming.press else await text_answers.other_meanings(chat, quiz.drafts[-1].text)
        reply = drafts_card(assignment, quiz, draft.question, others)
    if version != assignment.version:
        changed = _("The quiz was changed while you wrote. The question is now:")
        reply = replace(reply, text=lines(changed, heading(quiz.questions[draft.question]), "", reply.text))
    if was_masked(chat, words):
        hidden = _(
            "I stored {mask} in place of a password. If that was only an example, remove the text, and send "
            "it again with the example between backticks.",
            mask=MASK,
        )
        reply = replace(reply, text=lines(bold(hidden), reply.text))
    if rest := words[len(draft.text) :].strip():
        cut = _("Your message was too long. It is not saved from here on: “{text}”", text=excerpt(rest))
        reply = replace(reply, text=lines(bold(cut), reply.text))
    return reply


async def press_below_text(
    chat: Chat, assignment: Assignment, quiz: Quiz, asked: Sequence[int], step: str
) -> Reply:
    """Handles a button below the drafts."""
    place, attempt, *_version = asked
    action, _dash, tag = step.partition("-")
    tag, _dash, meaning = tag.partition("-")
    find = text_answers.possible_answers if action == text_answers.SAVE else text_answers.messages
    text = next((each for each in find(quiz, place) if text_answers.tag_of(each) == tag), None)
    if text is None or attempt != quiz.attempt:
        changed = [_("Your answer has changed since that button was shown.")] if find(quiz, place) else []
        return await next_reply(chat, assignment, quiz, changed)
    if action == text_answers.SAVE:
        return await save_answer(chat, assignment, quiz, asked, text)
    receipt = await chat.lms.post(
        chat.request_id,
        NewQuizAnswer(
            assignment_id=assignment.id, attempt=attempt, question=place, text=text, remove_draft=True
        ),
    )
    removed = _("Removed from your answer: “{text}”", text=excerpt(text))
    if action == text_answers.INSTEAD and (other := (await text_answers.meanings(chat, text)).get(meaning)):
        chat.to_follow = other
    quiz = await own_quiz(chat, assignment.id)
    return as_saved(await next_reply(chat, assignment, quiz, [removed], again=True), receipt)


def was_masked(chat: Chat, words: str) -> bool:
    return MASK in words and MASK not in chat.incoming.text


def _closed_long_before(assignment: Assignment, time: datetime) -> bool:
    return elapsed(assignment.closes or assignment.due, time) > LATE_TEXTS


def may_be_in_time(chat: Chat, assignment: Assignment) -> bool:
    sent_at = chat.incoming.sent_at
    sent = datetime.fromtimestamp(sent_at, UTC) if sent_at else chat.calendar.now()
    return assignment.can_hand_in or not _closed_long_before(assignment, sent)
