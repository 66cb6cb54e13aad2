"""A quiz as one page with fields, for the browser. `page/quiz.js` draws it.

Each field sends `/quiz … field=KIND replaces=REVISION ANSWER`, and gets a result instead of a message. The
kind says how to read the answer, so that saving needs no read.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from enum import Enum
from fractions import Fraction
from string import ascii_lowercase

from bot.arguments import assignment_rules
from bot.chat import Chat
from bot.client import Assignment, LmsError, Quiz, QuizAnswer, QuizQuestion, Receipt, Submission
from bot.commands.quizzes import changed_questions
from bot.commands.quizzes.marks import answer_remark, mark_of
from bot.commands.quizzes.text_answers import answer_call, present_answers
from bot.content.quiz_formats.display import (
    OPINION,
    choices_by_item,
    in_a_row,
    points_of,
    question_excerpt,
    question_text,
)
from bot.content.quiz_formats.markdown import formatted
from bot.content.quiz_formats.typed_answers import parse_answer_number, parse_text, without_backticks
from bot.core.blocks import Facts, Tone
from bot.core.command import BadValue
from bot.core.context import MADE_AT, using
from bot.core.i18n import AnyText, _, decimal
from bot.core.known_passwords import MASK
from bot.core.messages import Button, Reply
from bot.core.phrases import item_label
from bot.core.richtext import Block, Text, lines, plain
from bot.replies import button, card
from protos.limits import QUIZ_TEXT_CHARACTERS_MAX, essay_characters_max

READ = "read"
"""In place of a kind: the page asks for the stored answers."""
NO_CHOICE = "-"
_LETTERS = re.compile(r"[a-z-](?: [a-z-])*")


class Kind(Enum):
    """The answer to the first three is letters, as in "a c". That to PAIRS has one for each item, or
    NO_CHOICE."""

    ONE = "one"
    SEVERAL = "several"
    PAIRS = "pairs"
    NUMBER = "number"
    LINE = "line"
    ESSAY = "essay"


FIELDS = frozenset({READ, *(each.value for each in Kind)})


@dataclass(frozen=True, slots=True)
class Question:
    """It has no field for a key."""

    call: str
    kind: Kind
    content: Text
    points: str
    hint: str
    choices: Sequence[Text]
    items: Sequence[Text]
    unit: str
    characters_max: int
    is_final: bool
    """The answer is sent by a button, and the right one follows."""


@dataclass(frozen=True, slots=True)
class Answer:
    words: str = ""
    """As the field sends it."""
    revision: int = 0
    feedback: Text | None = None
    """Only for an answer that can no longer be changed. The same holds for the next two."""
    tone: Tone | None = None
    solution: Sequence[int] = ()
    """The places of the right choices."""
    is_late: bool = False


@dataclass(frozen=True, slots=True)
class QuizPage(Block):
    quiz: str
    attempt: int
    questions: Sequence[Question]
    answers: Sequence[Answer]
    deadlines_ms: Sequence[int]
    """The first moment that is late, and the first after the close if there is one."""
    again: Button
    """Shows the quiz as it is now. A client without blocks gets it question by question."""
    overview: Text

    @property
    def text(self) -> Text:
        return self.overview


@dataclass(frozen=True, slots=True)
class Stored:
    """The result of READ. With a refusal, the page takes no more answers."""

    answers: Sequence[Answer]
    deadlines_ms: Sequence[int]
    is_closed: bool


@dataclass(frozen=True, slots=True)
class Saved:
    """The result of a field's command. Without a refusal, a majority of the nodes has the answer."""

    answer: Answer | None = None
    """The stored answer. With a refusal, it is one from elsewhere."""
    note: str = ""
    repeats: bool = False
    """The page should send the command again."""
    is_outdated: bool = False
    """The page needs the result of READ."""
    is_too_late: bool = False
    """The attempt had ended. The refusal says what has become of the answer."""
    held_revision: int = 0
    """If the answer waits for an instructor: the revision that the field's next answer replaces."""


def page_card(assignment: Assignment, quiz: Quiz, about: Facts, remarks: Sequence[Text | AnyText]) -> Reply:
    again = button(_("Open the quiz again"), "quiz", assignment.id)
    page = QuizPage(
        assignment.id,
        quiz.attempt,
        [_question(assignment, quiz, place) for place in range(len(quiz.questions))],
        _answers(quiz),
        _deadlines_ms(assignment),
        again,
        lines(
            *(in_a_row(f"{at}.", question_excerpt(each)) for at, each in enumerate(quiz.questions, start=1))
        ),
    )
    # A message in the box answers no question.
    return replace(card(assignment.label, about, *remarks, page, buttons=[again]), next_message="")


def _deadlines_ms(assignment: Assignment) -> list[int]:
    """A deadline includes its minute. The page only keeps texts by these times; the nodes judge them."""
    return [
        60_000 * (int(each.timestamp()) // 60 + 1) for each in (assignment.due, assignment.closes) if each
    ]


def _question(assignment: Assignment, quiz: Quiz, place: int) -> Question:
    question = quiz.questions[place]
    essays = sum(each.essay for each in quiz.questions)
    hints = [
        *([str(OPINION)] if question.opinion else []),
        *([_("Choose all that apply.")] if question.choose_all else []),
        *([_("Capitals matter.")] if question.match_case else []),
    ]
    return Question(
        answer_call(assignment, place, quiz.attempt),
        _kind_of(question),
        question_text(question),
        points_of(question),
        " ".join(hints),
        [*map(formatted, question.choices)],
        [*map(formatted, question.items)],
        question.unit,
        essay_characters_max(essays) if question.essay else QUIZ_TEXT_CHARACTERS_MAX,
        quiz.is_final(place),
    )


def _kind_of(question: QuizQuestion) -> Kind:
    if question.choices:
        return Kind.PAIRS if question.items else Kind.SEVERAL if question.choose_all else Kind.ONE
    return Kind.ESSAY if question.essay else Kind.LINE if question.short_text else Kind.NUMBER


def _answers(quiz: Quiz) -> list[Answer]:
    """One for each question of the unfinished attempt."""
    found = [Answer()] * len(quiz.questions)
    revisions = quiz.revisions
    for place, answer in () if quiz.finished else present_answers(quiz).items():
        stored = Answer(_words_of(answer), revisions[place], is_late=answer.late)
        is_final = quiz.is_final(place) and answer in quiz.answers
        found[place] = _with_feedback(stored, quiz, answer) if is_final else stored
    return found


def _with_feedback(stored: Answer, quiz: Quiz, answer: QuizAnswer) -> Answer:
    question = quiz.questions[answer.question]
    checked = replace(stored, feedback=answer_remark(quiz, answer))
    mark = mark_of(question, answer) if quiz.right_answers else None
    return replace(checked, tone=mark.tone, solution=question.right) if mark else checked


def _words_of(answer: QuizAnswer) -> str:
    letters = (NO_CHOICE if at is None else ascii_lowercase[at] for at in choices_by_item(answer))
    return answer.text or decimal(answer.number) or " ".join(letters)


async def use_field(
    chat: Chat, quiz_id: str, asked: Sequence[int], field: str, replaces: int, words: str, *, checks: bool
) -> Reply:
    """Saves the answer of a field, or clears it if there are no words. `checks`: adds the feedback."""
    try:
        if field == READ:
            return await _stored(chat, quiz_id, asked)
        with using(MADE_AT, chat.incoming.entered_at or MADE_AT.get()):
            return await _save(chat, quiz_id, asked, Kind(field), replaces, words, checks=checks)
    except BadValue as bad:
        return _refusal(str(bad), Saved())
    except LmsError as error:
        if error.code == "UNAUTHENTICATED":
            raise
        if error.code in {"UNAVAILABLE", "UNKNOWN"}:
            return _refusal(_("The course servers do not answer."), Saved(repeats=True))
        why = chat.calendar.reread(str(error.message), chat.calendar.absolute)
        return _refusal(why, Saved(is_outdated=error.code in {"FAILED_PRECONDITION", "ABORTED"}))


def _refusal(why: AnyText, result: Saved | Stored) -> Reply:
    return Reply(plain(why), refused=True, result=result)


async def _stored(chat: Chat, quiz_id: str, asked: Sequence[int]) -> Reply:
    _place, attempt, *version = asked
    assignment, quiz = await chat.lms.assignment(quiz_id), await chat.lms.quiz(quiz_id)
    stored = Stored((), _deadlines_ms(assignment), assignment.closed_since is not None)
    if attempt != quiz.attempt:
        return _refusal(_("This attempt is handed in."), stored)
    if why_not := assignment_rules.refusal(assignment, chat.calendar):
        return _refusal(why_not, stored)
    if version != [assignment.version]:
        return _refusal(_("The quiz has changed. Your saved answers are kept."), stored)
    return Reply(plain(_("Your saved answers are kept.")), result=replace(stored, answers=_answers(quiz)))


async def _save(
    chat: Chat, quiz_id: str, asked: Sequence[int], kind: Kind, replaces: int, words: str, *, checks: bool
) -> Reply:
    """Raises BadValue, LmsError."""
    place, attempt, *version = asked
    is_empty = not (words.replace(NO_CHOICE, "") if kind is Kind.PAIRS else words).strip()
    given = QuizAnswer() if is_empty else await _parsed(chat, quiz_id, asked, kind, words)
    try:
        receipt = await chat.lms.answer_quiz(
            chat.request_id,
            quiz_id,
            attempt,
            place,
            given.choices,
            given.number,
            version[0] if version else None,
            given.text,
            replaces=replaces,
            clear=is_empty,
            open_items=given.open_items,
            typed_at=chat.incoming.typed_at,
            was_offline=chat.incoming.was_offline,
        )
    except LmsError as error:
        if error.reason in {"CLOSED", "ATTEMPT_FINISHED", "QUESTION_ANSWERED"}:
            if await _is_stored(chat, quiz_id, asked, given):  # only the response was lost
                checked = await _stored_answer(chat, quiz_id, asked) if checks else None
                same = checked or Answer(revision=replaces)
                return Reply(plain(_("Saved.")), result=Saved(same, is_outdated=True))
            if error.reason != "QUESTION_ANSWERED":
                lost = _(
                    "This answer did not count: it arrived after the attempt had ended. "
                    "What was saved before stays."
                )
                summary = _("Some answers arrived after the attempt had ended, and did not count.")
                return await _too_late(chat, quiz_id, lost, summary)
        if error.reason != "ANSWER_CHANGED":
            raise
        other = await _stored_answer(chat, quiz_id, asked)
        return _refusal(error.message, Saved(other, is_outdated=other is None))
    return await _after_save(chat, quiz_id, asked, "" if is_empty else words, receipt, checks=checks)


async def _after_save(
    chat: Chat,
    quiz_id: str,
    asked: Sequence[int],
    words: str,
    receipt: Receipt[Submission | None],
    *,
    checks: bool,
) -> Reply:
    if receipt.item is not None and receipt.item.unmatched:
        summary = _(
            "The quiz was changed before your answers arrived. Your instructors have those that no longer "
            "fit, and decide what they earn."
        )
        return await _too_late(chat, quiz_id, changed_questions.passed_on(asked[0]), summary, receipt.index)
    if receipt.item is not None:
        held = _(
            "This answer arrived after the attempt had ended. Your instructors have it, and decide whether "
            "it counts."
        )
        summary = _(
            "Answers arrived after the attempt had ended. Your instructors have them, and decide whether "
            "they count."
        )
        return await _too_late(chat, quiz_id, held, summary, receipt.index)
    answer = Answer(revision=receipt.index if words else 0)
    stored = await _stored_answer(chat, quiz_id, asked) if checks else answer
    result = Saved(stored or answer, is_outdated=stored is None)
    if MASK in words and MASK not in chat.incoming.text:
        note = _("{mask} is stored in place of a password. Put an example between backticks.", mask=MASK)
        result = replace(result, note=note)
    return Reply(plain(_("Saved.")), result=result)


async def _too_late(chat: Chat, quiz_id: str, outcome: str, summary: str, held_revision: int = 0) -> Reply:
    """The field shows the outcome. The chat gets a summary, because a hand-in elsewhere removes the field."""
    await chat.send(replace(card(item_label(quiz_id), summary), is_summary=True))
    return _refusal(outcome, Saved(is_outdated=True, is_too_late=True, held_revision=held_revision))


async def _is_stored(chat: Chat, quiz_id: str, asked: Sequence[int], given: QuizAnswer) -> bool:
    (place, attempt, *_version), quiz = asked, await chat.lms.quiz(quiz_id)
    stored = present_answers(quiz).get(place, QuizAnswer())
    if attempt != quiz.attempt - quiz.finished:
        return False
    if stored.number and given.number:
        return Fraction(stored.number) == Fraction(given.number)
    return _words_of(stored) == _words_of(given)


async def _has_changed(chat: Chat, quiz_id: str, asked: Sequence[int]) -> bool:
    return changed_questions.has_changed(await chat.lms.assignment(quiz_id), asked)


async def _stored_answer(chat: Chat, quiz_id: str, asked: Sequence[int]) -> Answer | None:
    """Returns None if another question may have the field's place by now."""
    quiz = await chat.lms.quiz(quiz_id)
    return None if await _has_changed(chat, quiz_id, asked) else _answers(quiz)[asked[0]]


async def _parsed(chat: Chat, quiz_id: str, asked: Sequence[int], kind: Kind, words: str) -> QuizAnswer:
    """Raises BadValue. The nodes check whether the answer fits the question."""
    if kind is Kind.ESSAY:
        return QuizAnswer(text=words)
    if kind is Kind.LINE:
        return QuizAnswer(text=without_backticks(parse_text(words)))
    if kind is Kind.NUMBER:
        try:
            return QuizAnswer(number=parse_answer_number(words, ""))
        except BadValue:
            quiz = await chat.lms.quiz(quiz_id)
            if await _has_changed(chat, quiz_id, asked):
                return changed_questions.readings(quiz, words)
            units = [each.unit for each in quiz.questions[asked[0] : asked[0] + 1]]
            return QuizAnswer(number=parse_answer_number(words, "".join(units)))
    if not _LETTERS.fullmatch(words):
        raise BadValue(_("Type the letters of your choices, for example: a c"))
    letters = words.split()
    return QuizAnswer(
        choices=tuple(ascii_lowercase.index(each) for each in letters if each != NO_CHOICE),
        open_items=tuple(at for at, each in enumerate(letters) if each == NO_CHOICE),
    )
