"""Answers that a language model writes: GPT-2's free text, or a chat model's, checked against the passages.

A sentence of a chat model's reply becomes a quote if the passages have the same one, up to white space and
the shape of quotation marks. The quote is cut out of the passage. All other sentences are marked as not
quoted.
"""

import math
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from documents.model import DOUBTFUL
from protos.shared.logs import Logger
from tutor.answer import cut_quote, passage_reference, render
from tutor.asking import Asking, Result
from tutor.backends.base import Generator
from tutor.backends.chat_completion import NOT_COVERED, after_turns
from tutor.decision import closest, probability
from tutor.follow_ups import FollowUp
from tutor.pipeline import Pipeline, Sources, StreamedPart, Text
from tutor.ranking import Ranking
from tutor.selection import NOTHING, Selection, Span
from tutor.text import sentences, visible
from tutor.types import Answer, Mode, Passage, Policy, Question
from tutor.units import SENTENCE_WORDS_MIN, Kind, units
from tutor.wording import as_one_query

UNQUOTED_MARK = "(not from the course's materials)"
TOO_SLOW = "the model is too slow: used lexical features; a lower --context-length is faster"
MAX_REPLY_CHARS = 2_000
"""The prompt asks for three sentences at most. The rest of a longer reply is ignored."""

_QUOTATION_MARKS = str.maketrans({**dict.fromkeys("“”„‟«»", '"'), **dict.fromkeys("‘’‚‛‹›", "'")})
_PASSAGE_NUMBER = re.compile(r"^\[\d{1,2}\]|\s?\[\d{1,2}\](?=[.!?]?$)")
"""Models often add it to a sentence."""
_LIST_MARKER = re.compile(r"\s*(?:[-*+•]|\d{1,3}[.)])\s*")

log = Logger(__name__)


class FreePipeline(Pipeline):
    """The answer is free text. Its confidence is 0, and its sources have no quotes."""

    mode = Mode.FREE
    mode_name = "free"

    def __init__(self, backend: Generator) -> None:
        super().__init__(None)
        self.model, self.concurrency = backend.name, backend.concurrency
        self._backend = backend

    def generates(self, question: Question) -> bool:
        """Hints are never generated."""
        return question.policy is not Policy.HINT

    def _from_course(self, asking: Asking, question: Question) -> Iterator[StreamedPart]:
        """Raises Stopped."""
        if not self.generates(question):
            yield from super()._from_course(asking, question)
            return
        turn = _as_turn(asking, question)
        passages = question.passages if turn else question.own_passages
        ranking = ranking_of(asking, question, turn)
        if is_best_doubtful(passages, ranking):
            yield from super()._from_course(asking, question)
            return
        sources = tuple(passage_reference(number, each) for number, each in enumerate(passages))
        yield Sources(sources)
        texts = [each.text for each in best_last(passages, ranking)]
        pieces = []
        for piece in self._backend.generate(turn.query.text if turn else question.query, texts, asking.stop):
            pieces.append(piece)
            yield Text(piece)
        yield Answer(Mode.FREE, "".join(pieces).strip(), sources, 0.0, continues=turn is not None)


def _as_turn(asking: Asking, question: Question) -> FollowUp | None:
    """None unless the message continues its conversation, as far as words and meaning show."""
    return asking.results(question)[0].turn if question.turns else None


def ranking_of(asking: Asking, question: Question, turn: FollowUp | None) -> Ranking:
    if turn is None:
        return asking.rank(as_one_query(question.query), question.own_passages)
    return asking.rank(turn.query, question.passages, turn)


def unsure_reply(asking: Asking, question: Question, ranking: Ranking) -> Answer:
    """The related paragraphs, if the model finds no answer."""
    query = as_one_query(question.query)
    return asking.render(question, Result(query, ranking, closest(query, question.passages, ranking)))


def is_best_doubtful(passages: Sequence[Passage], ranking: Ranking) -> bool:
    """Whether the best passage has a doubtful formula. It is then quoted, because a model would repeat the
    formula without the mark."""
    return bool(ranking) and DOUBTFUL in passages[ranking[0].paragraph.passage].text


def best_last(passages: Sequence[Passage], ranking: Ranking) -> list[Passage]:
    """The passages by rank, without those with a doubtful formula. The first ones are dropped from a prompt
    that is too long."""
    order = dict.fromkeys(
        [*(number for each in ranking for number, _ in each.paragraph.units), *range(len(passages))]
    )
    return [passages[number] for number in reversed(order) if DOUBTFUL not in passages[number].text]


class GenerativePipeline(FreePipeline):
    """The answer is QUOTED if all sentences are quotes, otherwise FREE. If the policy allows only hints,
    the quotes become references. The confidence comes from words and meaning, because chat servers report
    none."""

    def generates(self, question: Question) -> bool:
        """The model is also asked for hints."""
        return True

    def _from_course(self, asking: Asking, question: Question) -> Iterator[StreamedPart]:
        """Raises Stopped, and what the backend raises."""
        turn = _as_turn(asking, question)
        ranking = ranking_of(asking, question, turn)
        asked = question.query
        if turn is None:
            question = Question(question.query, question.own_passages, question.policy)
        else:
            asked = after_turns(question.query, turn.conversation.transcript())
        if DOUBTFUL in asked or is_best_doubtful(question.passages, ranking):
            yield from Pipeline._from_course(self, asking, question)
            return
        texts = [f"{passage.heading}\n{passage.text}" for passage in best_last(question.passages, ranking)]
        try:
            reply = "".join(self._backend.generate(asked, texts, asking.stop))
            answer = replace(
                _verified_answer(asking, question, reply, ranking, turn), continues=turn is not None
            )
        except TimeoutError:
            log.warning(TOO_SLOW)
            answer = self.answer_lexically(question)
        yield Sources(answer.quotes)
        yield Text(answer.text)
        yield answer


def _verified_answer(
    asking: Asking, question: Question, reply: str, ranking: Ranking, turn: FollowUp | None
) -> Answer:
    passages = question.passages
    found = () if is_abstention(reply) else match_quotes(reply[:MAX_REPLY_CHARS], passages)
    if len(reply) > MAX_REPLY_CHARS and len(found) > 1:
        found = found[:-1]  # the last sentence is incomplete
    spans = tuple(each.span for each in found if each.span is not None)
    if len(spans) < len(found) and question.policy is not Policy.HINT:
        return mark_unquoted(found, passages)
    if not spans:
        return unsure_reply(asking, question, ranking)
    if turn and not (spans := tuple(each for each in spans if not turn.repeats(each))):
        return render(question, NOTHING, turn.conversation)
    quoted = [each for each in ranking if any(each.paragraph.has(span) for span in spans)]
    around = () if turn else tuple(span for each in quoted for span in each.paragraph.spans(passages))
    confidence = probability(max((each.odds for each in quoted), default=-math.inf))
    return render(question, Selection(spans, confidence, around=around))


@dataclass(frozen=True, slots=True)
class ReplySentence:
    """A sentence of a model's reply, and the span of the passages that it quotes, if any."""

    text: str
    span: Span | None


def match_quotes(reply: str, passages: Sequence[Passage]) -> tuple[ReplySentence, ...]:
    """The sentences of `reply` in order, without duplicates, white space and list markers."""
    known: dict[str, Span] = {}
    for number, passage in enumerate(passages):
        for unit in (each for each in units(passage.text) if each.kind is not Kind.LEAD):
            # A "Yes." is no evidence for anything.
            parts = [each for each in sentences(unit.text) if len(each.text.split()) >= SENTENCE_WORDS_MIN]
            for start, end in (*((each.start, each.end) for each in parts), (0, len(unit.text))):
                for key in (_key(unit.text[start:end]), _bare_key(unit.text[start:end])):
                    known.setdefault(key, Span(number, unit.start + start, unit.start + end))
    found = (
        ReplySentence(text, known.get(_key(text)) or known.get(_bare_key(text)))
        for text in _reply_sentences(reply)
    )
    return tuple({each.span or each.text: each for each in found}.values())


def mark_unquoted(reply: Sequence[ReplySentence], passages: Sequence[Passage]) -> Answer:
    """A FREE answer: quotes with their sources, and the other sentences with UNQUOTED_MARK."""
    quotes = tuple(cut_quote(passages, each.span) for each in reply if each.span is not None)
    remaining = iter(quotes)
    texts = [f"{each.text} {UNQUOTED_MARK}" if each.span is None else next(remaining).text for each in reply]
    return Answer(Mode.FREE, "\n\n".join(texts), quotes, 0.0)


def is_abstention(reply: str) -> bool:
    """Only the first line counts: some models go on to explain."""
    return reply.strip().partition("\n")[0].strip(" .\"'*").upper() == NOT_COVERED


def _reply_sentences(reply: str) -> Iterator[str]:
    """The sentences, each on one line, without invisible characters. Headings, tables and code count as
    sentences."""
    end = 0
    for sentence in sentences(reply):
        yield from _reply_line(reply[end : sentence.start])
        yield from _reply_line(sentence.text)
        end = sentence.end
    yield from _reply_line(reply[end:])


def _reply_line(text: str) -> Iterator[str]:
    line = " ".join(visible(text).split())
    if line and not _LIST_MARKER.fullmatch(line):
        yield line


def _key(text: str) -> str:
    return " ".join(text.translate(_QUOTATION_MARKS).split())


def _bare_key(text: str) -> str:
    """The key without enclosing quotation marks and passage numbers."""
    return _PASSAGE_NUMBER.sub("", _key(text).strip("\"' ")).strip("\"' ")
