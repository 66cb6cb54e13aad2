"""Answers a message: with the reply to its study request, from the opened item, or from the course."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from tutor.answer import with_short_answers
from tutor.asking import Asking
from tutor.backends.base import LEXICAL_MODEL_NAME, Reranker, usable_threads
from tutor.cancellation import Stop
from tutor.index import Index
from tutor.opened import may_be_about_opened, opened_reply
from tutor.ranking import Ranker
from tutor.selected_text import without_selected
from tutor.short_answer import ShortAnswers
from tutor.study.handing_in import without_notes
from tutor.study.replies import (
    about_selection,
    step_meant,
    step_stated,
    study_reply,
    with_next_steps,
    within_limits,
)
from tutor.types import Answer, Mode, Question, Quote
from tutor.wording import with_hyphens

CONCURRENCY_MIN = 2
"""The least number of questions in progress, so that a slow question does not hold up all others."""


@dataclass(frozen=True, slots=True)
class Sources:
    """The sources of the answer that follows."""

    quotes: tuple[Quote, ...]


@dataclass(frozen=True, slots=True)
class Text:
    """The next piece of a text that is generated."""

    text: str


StreamedPart = Sources | Text | Answer
"""A part of a streamed answer. The last one is the complete `Answer`."""


class Pipeline:
    """Quotes the passages. Thread-safe. With the same models, equal questions get equal answers."""

    mode = Mode.QUOTED
    mode_name = "quoted"
    """The mode as the operator sees it at the start."""
    shares_answers = True
    """Whether an answer may be reused for the same question of another student."""

    def __init__(self, reranker: Reranker | None) -> None:
        self.model = reranker.name if reranker else LEXICAL_MODEL_NAME
        self.concurrency = max(CONCURRENCY_MIN, usable_threads())
        """More questions at once than CPUs would only delay the first ones."""
        self.index: Index | None = None
        self.short_answers: ShortAnswers | None = None
        self.multilingual: Ranker | None = None
        """These are set once their models are loaded; quotes do not wait for them."""
        self._english = Ranker(reranker)

    @property
    def models(self) -> str:
        """The names of the models that answer."""
        writer = self.short_answers
        return self.model if writer is None else f"{self.model}, {writer.name}"

    def asking(self, stop: Stop) -> Asking:
        finder = self.short_answers.finder if self.short_answers else None
        return Asking(self._english, self.multilingual, self.index, finder, stop)

    def generates(self, question: Question) -> bool:
        """Whether the answer is free text."""
        return False

    def stream(self, question: Question, stop: Stop) -> Iterator[StreamedPart]:
        """The answer has slots instead of short answers. Raises Stopped."""
        query = with_hyphens(question.query, (each.text for each in question.passages))
        question = replace(question, query=query, step=question.step or step_stated(query))
        asking, step = self.asking(stop), question.step
        answer = about_selection(asking, question)
        if not answer and (cut := without_selected(question)):
            yield from (_renumbered(part, cut[1]) for part in self.stream(cut[0], stop))
            return
        if not answer and may_be_about_opened(question) and (answer := opened_reply(asking, question)):
            answer = within_limits(asking, question, answer)
        question = replace(question, opened=())
        if not answer and step:
            answer = study_reply(asking, question, step)
        yield from (Sources(answer.quotes), answer) if answer else self._from_course(asking, question)

    def _from_course(self, asking: Asking, question: Question) -> Iterator[StreamedPart]:
        first, *_ = results = asking.results(question)
        found = [each.selection for each in results]
        answer = without_notes(self.index, question, found, continues=first.turn is not None)
        if answer is None:
            answer = step_meant(asking, question, first) or asking.reply(question, results)
            if not first.is_about_rules:
                answer = with_next_steps(asking, question, answer)
        yield from (Sources(answer.quotes), answer)

    def complete(self, answer: Answer, stop: Stop) -> Answer:
        """Fills the slots. Raises Stopped."""
        if not (answer.slots and self.short_answers):
            return answer
        written = [self.short_answers.write(slot.basis, stop) for slot in answer.slots]
        return with_short_answers(answer, written, self.short_answers.name)

    def answer(self, question: Question, stop: Stop) -> Answer:
        """The complete answer, with its short answers. Raises Stopped."""
        answers = [part for part in self.stream(question, stop) if isinstance(part, Answer)]
        return self.complete(answers[-1], stop)

    def answer_lexically(self, question: Question) -> Answer:
        """An answer without any model, for when time is short."""
        words = Pipeline(None)
        words.multilingual = self.multilingual  # it is not used without the index, but no language is refused
        return replace(words.answer(question, Stop()), lexical_only=True)


def _renumbered(part: StreamedPart, numbers: Sequence[int]) -> StreamedPart:
    if isinstance(part, Text):
        return part
    return replace(part, quotes=tuple(replace(each, passage=numbers[each.passage]) for each in part.quotes))
