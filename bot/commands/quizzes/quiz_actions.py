"""What the page of a quiz sends. A field names its kind, so that a save is one write without a read."""

import re
import secrets
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from fractions import Fraction
from string import ascii_lowercase
from typing import Annotated

from bot import arguments
from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, LmsError, NewQuizAnswer, QuizAnswer
from bot.commands.quizzes import changed_questions, quiz_clock, review, router
from bot.commands.quizzes.attempt_steps import hand_in, start_attempt, take_step
from bot.commands.quizzes.quiz_page import NO_CHOICE, FieldAnswer, Kind, deadlines_ms, field_answers, words_of
from bot.commands.quizzes.text_answers import present_answers
from bot.content.quiz_formats.typed_answers import parse_answer_number, parse_text, without_backticks
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import ActionRefused, Nothing
from bot.core.declarations.roles import STUDENTS
from bot.core.i18n import _
from bot.core.memory.known_passwords import MASK
from bot.core.phrases import item_label
from bot.core.turn.passwords import without_passwords
from bot.replies import card
from bot.replies.quiz_rules import own_quiz

LargeInt = Annotated[int, range(2**53)]
_LETTERS = re.compile(r"[a-z-](?: [a-z-])*")
_ENDED = frozenset({"CLOSED", "ATTEMPT_FINISHED", "TIME_UP"})


@dataclass(frozen=True, slots=True)
class ShownAttempt:
    quiz: Annotated[str, arguments.item_id("A")]
    attempt: int
    version: int | None
    """The version of the assignment that the page shows."""

    def asked(self, question: int) -> tuple[int, ...]:
        return question, self.attempt, *(() if self.version is None else (self.version,))


@dataclass(frozen=True, slots=True)
class SaveAnswer:
    shown: ShownAttempt
    question: int
    kind: Kind
    words: str
    """Without words, the answer is cleared."""
    replaces: LargeInt
    checks: bool = False
    """The result has the feedback of a practice quiz."""


@dataclass(frozen=True, slots=True)
class StartQuiz:
    shown: ShownAttempt
    message: LargeInt
    """The card with the button. The questions take its place, or a new card if the quiz has changed."""


@dataclass(frozen=True, slots=True)
class HandInQuiz:
    shown: ShownAttempt
    revisions: tuple[LargeInt, ...]
    message: LargeInt
    """The message with the page. The result takes its place."""


@dataclass(frozen=True, slots=True)
class StoredAttempt:
    """With a refusal, the page takes no more answers."""

    answers: Sequence[FieldAnswer]
    deadlines_ms: Sequence[int]
    is_closed: bool
    ends_at: datetime | None
    lost_time: str


@dataclass(frozen=True, slots=True)
class SavedAnswer:
    """Without a refusal, a majority of the nodes has the answer."""

    answer: FieldAnswer | None = None
    """The stored answer. With a refusal, it is one from elsewhere."""
    note: str = ""
    is_outdated: bool = False
    """The page has to read the attempt again."""
    is_too_late: bool = False
    """The attempt had ended. The refusal says what has become of the answer."""
    held_revision: int = 0
    """If the answer waits for an instructor: the revision that the field's next answer replaces."""


@router.query("quiz_attempt", STUDENTS)
async def read_attempt(chat: Chat, request: ShownAttempt) -> StoredAttempt:
    assignment, quiz = await chat.lms.get(Assignment, request.quiz), await own_quiz(chat, request.quiz)
    timed = quiz.timed_attempt if request.attempt == quiz.attempt and not assignment.withdrawn else None
    is_closed = assignment.closed_since is not None
    stored = StoredAttempt(
        (),
        deadlines_ms(assignment),
        is_closed,
        quiz_clock.end_of(timed, chat.calendar),
        quiz_clock.lost_time(timed),
    )
    if request.attempt != quiz.attempt:
        raise ActionRefused(_("This attempt is handed in."), stored)
    if not timed and (why_not := assignment_rules.refusal(assignment, chat.calendar)):
        raise ActionRefused(why_not, stored)
    if request.version != assignment.version:
        raise ActionRefused(_("The quiz has changed. Your saved answers are kept."), stored)
    return replace(stored, answers=field_answers(quiz))


@router.action("start_quiz", STUDENTS)
async def start_quiz(chat: Chat, request: StartQuiz) -> Nothing:
    shown = request.shown
    reply = await start_attempt(chat, shown.quiz, shown.attempt, shown.version)
    await chat.send_in_place(reply, str(request.message))
    return Nothing()


@router.action("hand_in_quiz", STUDENTS)
async def hand_in_quiz(chat: Chat, request: HandInQuiz) -> Nothing:
    """The receipt is a message, so that it stays in the history."""
    shown, reply = request.shown, None
    assignment, quiz = await chat.lms.get(Assignment, shown.quiz), await own_quiz(chat, shown.quiz)
    if quiz.finished and shown.attempt == quiz.attempt - 1:
        with suppress(LmsError):  # a repetition gets its receipt again
            reply = await hand_in(chat, assignment, shown.attempt, request.revisions)
    reply = reply or await take_step(
        chat, assignment, quiz, shown.asked(0), review.HAND_IN, revisions=request.revisions
    )
    await chat.send_in_place(reply, "" if reply.refused else str(request.message))
    return Nothing()


@router.action("save_answer", STUDENTS, is_field=True)
async def save_answer(chat: Chat, request: SaveAnswer) -> SavedAnswer:
    words = without_passwords(chat, request.words)
    entered_at = chat.incoming.delay.entered_at or chat.options.times.made_at
    try:
        saved = await _save(chat.made_at(entered_at), replace(request, words=words))
    except LmsError as error:
        if error.code not in {"FAILED_PRECONDITION", "ABORTED"}:
            raise
        why = chat.calendar.reread(str(error.message), chat.calendar.absolute)
        raise ActionRefused(why, SavedAnswer(is_outdated=True)) from None
    return saved if words == request.words else with_mask_note(saved)


def with_mask_note(saved: SavedAnswer) -> SavedAnswer:
    note = _("{mask} is stored in place of a password. Put an example between backticks.", mask=MASK)
    return replace(saved, note=note)


async def _save(chat: Chat, request: SaveAnswer) -> SavedAnswer:
    shown, words, typed_at = request.shown, request.words, chat.incoming.delay.typed_at
    is_empty = not (words.replace(NO_CHOICE, "") if request.kind is Kind.PAIRS else words).strip()
    given = QuizAnswer() if is_empty else await _parsed(chat, request)
    try:
        receipt = await chat.lms.post(
            secrets.token_hex(16),  # A repetition has other times. The revision makes it idempotent.
            NewQuizAnswer(
                assignment_id=shown.quiz,
                attempt=shown.attempt,
                question=request.question,
                choices=given.choices,
                number=given.number,
                version=shown.version,
                text=given.text,
                replaces=request.replaces,
                clear=is_empty,
                open_items=given.open_items,
                typed_at=datetime.fromtimestamp(typed_at, UTC) if typed_at else None,
                was_offline=chat.incoming.delay.was_offline,
            ),
        )
    except LmsError as error:
        return await _after_refusal(chat, request, given, error)
    if receipt.item is not None and receipt.item.unmatched:
        summary = _(
            "The quiz was changed before your answers arrived. Your instructors have those that no longer "
            "fit, and decide what they earn."
        )
        raise await _too_late(
            chat, shown, changed_questions.passed_on(request.question), summary, receipt.index
        )
    if receipt.item is not None:
        held = _(
            "This answer arrived after the attempt had ended. Your instructors have it, and decide whether "
            "it counts."
        )
        summary = _(
            "Answers arrived after the attempt had ended. Your instructors have them, and decide whether "
            "they count."
        )
        raise await _too_late(chat, shown, held, summary, receipt.index)
    answer = FieldAnswer(revision=0 if is_empty else receipt.index)
    stored = await _stored_answer(chat, request) if request.checks else answer
    return SavedAnswer(stored or answer, is_outdated=stored is None)


async def _after_refusal(chat: Chat, request: SaveAnswer, given: QuizAnswer, error: LmsError) -> SavedAnswer:
    """Returns only if the answer is stored already, because an earlier response was lost."""
    if error.reason in {*_ENDED, "QUESTION_ANSWERED"} and await _is_stored(chat, request, given):
        checked = await _stored_answer(chat, request) if request.checks else None
        return SavedAnswer(checked or FieldAnswer(revision=request.replaces), is_outdated=True)
    if error.reason in _ENDED:
        lost = _(
            "This answer did not count: it arrived after the attempt had ended. What was saved before stays."
        )
        summary = _("Some answers arrived after the attempt had ended, and did not count.")
        raise await _too_late(chat, request.shown, lost, summary)
    if error.reason != "ANSWER_CHANGED":
        raise error
    other = await _stored_answer(chat, request)
    raise ActionRefused(error.message, SavedAnswer(other, is_outdated=other is None))


async def _too_late(
    chat: Chat, shown: ShownAttempt, outcome: str, summary: str, held_revision: int = 0
) -> ActionRefused:
    """The field shows the outcome. The chat gets a summary, because a hand-in elsewhere removes the field."""
    await chat.send(replace(card(item_label(shown.quiz), summary), is_summary=True))
    return ActionRefused(
        outcome, SavedAnswer(is_outdated=True, is_too_late=True, held_revision=held_revision)
    )


async def _is_stored(chat: Chat, request: SaveAnswer, given: QuizAnswer) -> bool:
    quiz = await own_quiz(chat, request.shown.quiz)
    stored = present_answers(quiz).get(request.question, QuizAnswer())
    if request.shown.attempt != quiz.attempt - quiz.finished:
        return False
    if stored.number and given.number:
        return Fraction(stored.number) == Fraction(given.number)
    return words_of(stored) == words_of(given)


async def _has_changed(chat: Chat, shown: ShownAttempt) -> bool:
    return changed_questions.has_changed(await chat.lms.get(Assignment, shown.quiz), shown.asked(0))


async def _stored_answer(chat: Chat, request: SaveAnswer) -> FieldAnswer | None:
    """Returns None if another question may have the field's place by now."""
    answers = field_answers(await own_quiz(chat, request.shown.quiz))
    is_gone = request.question >= len(answers) or await _has_changed(chat, request.shown)
    return None if is_gone else answers[request.question]


async def _parsed(chat: Chat, request: SaveAnswer) -> QuizAnswer:
    """Raises BadValue. The nodes check whether the answer fits the question."""
    kind, words = request.kind, request.words
    if kind is Kind.ESSAY:
        return QuizAnswer(text=words)
    if kind is Kind.LINE:
        return QuizAnswer(text=without_backticks(parse_text(words)))
    if kind is Kind.NUMBER:
        try:
            return QuizAnswer(number=parse_answer_number(words, ""))
        except BadValue:
            quiz = await own_quiz(chat, request.shown.quiz)
            if await _has_changed(chat, request.shown):
                return changed_questions.readings(quiz, words)
            units = [each.unit for each in quiz.questions[request.question : request.question + 1]]
            return QuizAnswer(number=parse_answer_number(words, "".join(units)))
    if not _LETTERS.fullmatch(words):
        raise BadValue(_("Type the letters of your choices, for example: a c"))
    letters = words.split()
    return QuizAnswer(
        choices=tuple(ascii_lowercase.index(each) for each in letters if each != NO_CHOICE),
        open_items=tuple(at for at, each in enumerate(letters) if each == NO_CHOICE),
    )
