"""A live poll as text, and as the data that a page draws."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from string import ascii_lowercase

from bot.client import LivePoll, QuizQuestion
from bot.content.quiz_formats.display import (
    explanation_lines,
    in_a_row,
    lettered_choices,
    question_text,
    right_answer,
)
from bot.content.quiz_formats.markdown import formatted
from bot.content.quiz_formats.pictures import QuestionPicture, for_page
from bot.core.i18n import _, ngettext
from bot.core.richtext import Block, Text, lines, plain
from protos.limits import POLL_SHOWN_MS

BAR_CHARACTERS = 10


@dataclass(frozen=True, slots=True)
class ShownBar:
    answer: Text
    votes: int
    percent: int
    earlier_percent: int | None
    is_right: bool


@dataclass(frozen=True, slots=True)
class PollView:
    """It is the same for all students, in every language."""

    id: str
    revision: int
    question: Text
    pictures: Sequence[QuestionPicture]
    choices: Sequence[Text]
    takes_several: bool
    unit: str
    is_open: bool
    shown_until: datetime
    has_code: bool
    votes: int
    bars: Sequence[ShownBar]
    right_answer: Text
    explanation: Text
    is_graded: bool


@dataclass(frozen=True, slots=True)
class PollPreview(Block):
    """The card that students get, in a place of the staff."""

    poll: PollView

    @property
    def text(self) -> Text:
        return self.poll.question


def poll_view(poll: LivePoll) -> PollView:
    question = poll.question
    return PollView(
        poll.id,
        poll.revision,
        question_text(question),
        for_page(question.pictures),
        [*map(formatted, question.choices)],
        question.choose_all,
        question.unit,
        poll.open,
        shown_until(poll),
        poll.has_code,
        poll.votes,
        shown_bars(poll),
        _typed_key(poll),
        lines(*explanation_lines(question)),
        poll.graded,
    )


def shown_until(poll: LivePoll) -> datetime:
    return poll.closes_at + timedelta(milliseconds=0 if poll.open else POLL_SHOWN_MS)


def shown_bars(poll: LivePoll) -> list[ShownBar]:
    return [
        ShownBar(
            formatted(bar.answer) if poll.question.choices else plain(bar.answer),
            bar.votes,
            _percent(bar.votes, poll.votes),
            _percent(bar.earlier_votes, poll.earlier_votes) if poll.earlier_votes else None,
            bar.right,
        )
        for bar in poll.bars
    ]


def _percent(votes: int, of: int) -> int:
    return (200 * votes + of) // (2 * of) if of else 0


def _typed_key(poll: LivePoll) -> Text:
    """A right number or text may have no bar."""
    return right_answer(poll.question) if poll.question.number or poll.question.texts else Text()


def vote_count(poll: LivePoll) -> str:
    return ngettext("{count} vote", "{count} votes", poll.votes)


def with_choices(question: QuizQuestion) -> Text:
    return lines(question_text(question), *lettered_choices(question))


def poll_text(poll: LivePoll) -> Text:
    """The question, with its choices or its result."""
    question, key = poll.question, _typed_key(poll)
    if poll.open:
        return lines(
            with_choices(question), *([_("A right answer counts for your grade.")] if poll.graded else [])
        )
    bars = [
        lines(
            in_a_row(
                plain(f"{letter})") if question.choices else Text(),
                bar.answer,
                *(["✓"] if bar.is_right else []),
            ),
            _bar_line(bar),
        )
        for letter, bar in zip(ascii_lowercase, shown_bars(poll), strict=False)
    ]
    answer = [in_a_row(_("Answer:"), key)] if key.plain else []
    return lines(question_text(question), *bars, *answer, *explanation_lines(question))


def _bar_line(bar: ShownBar) -> str:
    line = f"{'█' * round(BAR_CHARACTERS * bar.percent / 100):░<{BAR_CHARACTERS}} {bar.percent}%"
    if bar.earlier_percent is None:
        return line
    return f"{line} · " + _("before: {percent}%", percent=bar.earlier_percent)
