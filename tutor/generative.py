"""Answers from a chat model on another server, checked against the passages.

A sentence of the reply becomes a quote if the passages have the same quotable sentence, up to white space and
the shape of quotation marks. The quote is cut out of the passage. All other sentences are marked as not
quoted.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

import structlog

from tutor.answer import cut_quote, render
from tutor.backends.base import Backend
from tutor.backends.chat_completion import NOT_COVERED
from tutor.cancellation import Stop
from tutor.features import extract_features
from tutor.pipeline import Part, Pipeline, answer_parts
from tutor.ranking import Calibrations, Decision, Span, rank
from tutor.retrieval import find_candidates, quotable_sentences
from tutor.text import sentences, visible
from tutor.types import Answer, Mode, Passage, Policy, Question

UNQUOTED_MARK = "(not from the course's materials)"
MAX_REPLY_CHARS = 2_000
"""The prompt asks for three sentences at most. The rest of a longer reply is ignored."""

_QUOTATION_MARKS = str.maketrans({**dict.fromkeys("“”„‟«»", '"'), **dict.fromkeys("‘’‚‛‹›", "'")})
_PASSAGE_NUMBER = re.compile(r"^\[\d{1,2}\]|\s?\[\d{1,2}\](?=[.!?]?$)")
"""Models often add it to a sentence."""
_LIST_MARKER = re.compile(r"\s*(?:[-*+•]|\d{1,3}[.)])\s*")

log = structlog.get_logger("tutor")


class GenerativePipeline(Pipeline):
    """The answer is QUOTED if all sentences are quotes, otherwise FREE. If the policy allows only hints,
    the quotes become references. The confidence comes from the lexical features, because chat servers
    report none."""

    def __init__(self, backend: Backend, calibrations: Calibrations) -> None:
        super().__init__(backend, calibrations, Mode.FREE)

    def generates(self, question: Question) -> bool:
        """Always, also for hints."""
        return True

    def stream(self, question: Question, stop: Stop, *, quotes_only: bool = False) -> Iterator[Part]:
        """Raises Stopped, and what the backend raises."""
        stop.check()
        best_last = sorted(question.passages, key=lambda passage: passage.score)
        texts = [f"{passage.heading}\n{passage.text}" for passage in best_last]
        try:
            answer = self._checked(question, "".join(self._backend.generate(question.query, texts, stop)))
        except TimeoutError:
            log.warning("the model is too slow: used lexical features; a lower --context-length is faster")
            answer = self.answer_lexically(question)
        yield from answer_parts(answer)

    def _checked(self, question: Question, reply: str) -> Answer:
        found = () if _is_abstention(reply) else match_quotes(reply[:MAX_REPLY_CHARS], question.passages)
        if len(reply) > MAX_REPLY_CHARS and len(found) > 1:
            found = found[:-1]  # the last sentence is incomplete
        spans = tuple(each.span for each in found if each.span is not None)
        if len(spans) < len(found) and question.policy is not Policy.HINT:
            return mark_unquoted(found, question.passages)
        return render(question.passages, self._decision(question, spans), question.policy, question.query)

    def _decision(self, question: Question, spans: Sequence[Span]) -> Decision:
        candidates = find_candidates(question.query, question.passages)
        ranking = rank(candidates, extract_features(question, candidates), self._lexical)
        candidate_spans = [Span(each.passage, each.sentence.start, each.sentence.end) for each in candidates]
        probabilities = dict(zip(candidate_spans, ranking.probabilities, strict=True))
        closest = candidate_spans[ranking.order[0]] if candidate_spans else None
        relevant = spans or ([closest] if closest else [])
        confidence = max((probabilities.get(span, 0.0) for span in relevant), default=0.0)
        return Decision(tuple(spans), confidence, closest.passage if closest else None)


@dataclass(frozen=True, slots=True)
class ReplySentence:
    """A sentence of a model's reply, and the span of the passages that it quotes, if any."""

    text: str
    span: Span | None


def match_quotes(reply: str, passages: Sequence[Passage]) -> tuple[ReplySentence, ...]:
    """The sentences of `reply` in order, without duplicates, white space and list markers."""
    known: dict[str, Span] = {}
    for number, passage in enumerate(passages):
        for sentence, _, _ in quotable_sentences(passage):
            span = Span(number, sentence.start, sentence.end)
            for key in (_key(sentence.text), _bare_key(sentence.text)):
                known.setdefault(key, span)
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


def _is_abstention(reply: str) -> bool:
    """Only the first line counts: some models go on to explain."""
    return reply.strip().partition("\n")[0].strip(" .\"'*").upper() == NOT_COVERED


def _reply_sentences(reply: str) -> Iterator[str]:
    """Each on one line, without invisible characters. Headings, tables and code count as sentences."""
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
    """Without enclosing quotation marks and passage numbers."""
    return _PASSAGE_NUMBER.sub("", _key(text).strip("\"' ")).strip("\"' ")
