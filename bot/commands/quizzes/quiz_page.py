"""A quiz as one page with fields, for the browser. `page/quiz.tsx` draws it, and sends `quiz_actions`."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import Enum
from string import ascii_lowercase

from bot.client import Assignment, Quiz, QuizAnswer, QuizQuestion
from bot.commands.quizzes.answer_results import answer_remark, result_badge
from bot.commands.quizzes.text_answers import present_answers
from bot.content.quiz_formats.display import (
    OPINION,
    choices_by_item,
    in_a_row,
    points_of,
    question_excerpt,
    question_text,
)
from bot.content.quiz_formats.markdown import formatted
from bot.content.quiz_formats.pictures import QuestionPicture, for_page
from bot.core.blocks import Facts, Tone
from bot.core.i18n import AnyText, _, decimal
from bot.core.messages import Button, Reply
from bot.core.richtext import Block, Text, Verbatim, compacted, lines
from bot.replies import button, card
from protos.limits import QUIZ_TEXT_CHARACTERS_MAX, essay_characters_max
from protos.shared.text_caches import text_cache

NO_CHOICE = "-"


class Kind(Enum):
    """The answer to the first three is letters, as in "a c". That to PAIRS has one for each item, or
    NO_CHOICE."""

    ONE = "one"
    SEVERAL = "several"
    PAIRS = "pairs"
    NUMBER = "number"
    LINE = "line"
    ESSAY = "essay"


@dataclass(frozen=True, slots=True)
class Question(Verbatim):
    """It has no field for a key."""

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
    pictures: Sequence[QuestionPicture]


@dataclass(frozen=True, slots=True)
class FieldAnswer(Verbatim):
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
    version: int
    ends_at: datetime | None
    """The end of the time limit."""
    questions: Sequence[Question]
    answers: Sequence[FieldAnswer]
    deadlines_ms: Sequence[int]
    """The first moment that is late, and the first after the close if there is one."""
    again: Button
    """Shows the quiz as it is now. A client without blocks gets it question by question."""
    overview: Text

    @property
    def text(self) -> Text:
        return self.overview


def page_card(
    assignment: Assignment,
    quiz: Quiz,
    ends_at: datetime | None,
    about: Facts,
    remarks: Sequence[Text | AnyText],
) -> Reply:
    again = button(_("Open the quiz again"), "quiz", assignment.id)
    page = QuizPage(
        assignment.id,
        quiz.attempt,
        assignment.version,
        ends_at,
        [_question(quiz, place) for place in range(len(quiz.questions))],
        field_answers(quiz),
        deadlines_ms(assignment),
        again,
        compacted(lines(*(_numbered(at, each) for at, each in enumerate(quiz.questions, start=1)))),
    )
    # A message in the box answers no question.
    return card(assignment.label, about, *remarks, page, buttons=[again]).ending_question()


@text_cache(1_024)
def _numbered(number: int, question: QuizQuestion) -> Text:
    return compacted(in_a_row(f"{number}.", question_excerpt(question)))


def deadlines_ms(assignment: Assignment) -> list[int]:
    """A deadline includes its minute. The page only keeps texts by these times; the nodes judge them."""
    return [
        60_000 * (int(each.timestamp()) // 60 + 1) for each in (assignment.due, assignment.closes) if each
    ]


def _question(quiz: Quiz, place: int) -> Question:
    question = quiz.questions[place]
    hints = [
        *([str(OPINION)] if question.opinion else []),
        *([_("Choose all that apply.")] if question.choose_all else []),
        *([_("Capitals matter.")] if question.match_case else []),
    ]
    return Question(
        _kind_of(question),
        question_text(question),
        points_of(question),
        " ".join(hints),
        [*map(formatted, question.choices)],
        [*map(formatted, question.items)],
        question.unit,
        _essay_characters_max(quiz) if question.essay else QUIZ_TEXT_CHARACTERS_MAX,
        quiz.is_final(place),
        for_page(question.pictures),
    )


def _essay_characters_max(quiz: Quiz) -> int:
    return essay_characters_max(sum(each.essay for each in quiz.questions))


def _kind_of(question: QuizQuestion) -> Kind:
    if question.choices:
        return Kind.PAIRS if question.items else Kind.SEVERAL if question.choose_all else Kind.ONE
    return Kind.ESSAY if question.essay else Kind.LINE if question.short_text else Kind.NUMBER


def field_answers(quiz: Quiz) -> list[FieldAnswer]:
    """One for each question of the unfinished attempt."""
    found = [FieldAnswer()] * len(quiz.questions)
    revisions = quiz.revisions
    for place, answer in () if quiz.finished else present_answers(quiz).items():
        stored = FieldAnswer(words_of(answer), revisions[place], is_late=answer.late)
        is_final = quiz.is_final(place) and answer in quiz.answers
        found[place] = _with_feedback(stored, quiz, answer) if is_final else stored
    return found


def _with_feedback(stored: FieldAnswer, quiz: Quiz, answer: QuizAnswer) -> FieldAnswer:
    question = quiz.questions[answer.question]
    checked = replace(stored, feedback=answer_remark(quiz, answer))
    mark = result_badge(question, answer) if quiz.right_answers else None
    return replace(checked, tone=mark.tone, solution=question.right) if mark else checked


def words_of(answer: QuizAnswer) -> str:
    letters = (NO_CHOICE if at is None else ascii_lowercase[at] for at in choices_by_item(answer))
    return answer.text or decimal(answer.number) or " ".join(letters)
