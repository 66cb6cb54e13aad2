"""Answers a question: retrieval, reranking, answer. The parts of the answer are streamed as they are made."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from tutor.answer import (
    complete_names,
    compose_answer,
    passage_reference,
    rank_sections,
    section_of,
    select_spans,
)
from tutor.backends.base import Backend, RerankRequest
from tutor.cancellation import Stop
from tutor.drafting import Evidence, Finder, Span
from tutor.features import Features, extract_features, with_relevance
from tutor.question_type import parse_question
from tutor.ranking import Calibration, Calibrations, Ranking, adjust_best, rank
from tutor.retrieval import Candidate, find_candidates
from tutor.short_answer import ShortAnswers
from tutor.types import Answer, Mode, Policy, Question, QuestionType, Quote
from tutor.wording import main_question

SHORTLIST_SIZE = 30
"""Candidates for the reranker, which scores them in less than half a second."""
FOUND_WEIGHT = 0.3
"""Of the answer finder's log odds that a sentence answers, relative to those that it contradicts."""
AGREEMENT = 3
"""The best sentence for a part of a message is among so many for the whole message."""
REREAD_SENTENCES = 3
REREAD_GAP_MAX = 3.0
"""The answer finder reads at most REREAD_SENTENCES, whose log odds are this close to the best."""
REREAD_WEIGHT = 0.6
"""Of its score, in the order of these sentences. On held-out courses, anything from 0.35 to 0.8 does as
well."""
OTHER_SECTION_PENALTY = 2.0
"""Log odds, for a sentence under another heading than the best. On held-out courses anything up to 3 does as
well; the value was chosen with the demo courses."""
FINDER_PROBABILITY_MIN = 0.02
"""The answer finder does not read sentences that are less likely to answer."""
SECTION_CANDIDATES_MAX = 200
"""Candidates considered where whole sections are ranked, including sentences without a word of the query."""


@dataclass(frozen=True, slots=True)
class Sources:
    """The sources of the answer that follows."""

    quotes: tuple[Quote, ...]


@dataclass(frozen=True, slots=True)
class Text:
    """The next piece of the answer's text."""

    text: str


Part = Sources | Text | Answer
"""A part of a streamed answer. The last one is the complete `Answer`."""


@dataclass(frozen=True, slots=True)
class Shortlist:
    """The candidates for the reranker, best first by their lexical features."""

    question: Question
    candidates: tuple[Candidate, ...]
    features: tuple[Features, ...]

    @property
    def request(self) -> RerankRequest:
        headings = [passage.heading for passage in self.question.passages]
        evidence = ((headings[each.passage], each.in_context) for each in self.candidates)
        return RerankRequest(self.question.query, tuple(evidence))

    def rank_lexically(self, calibration: Calibration) -> Ranking:
        return rank(self.candidates, self.features, calibration)


class Pipeline:
    """Answers questions with one backend. Thread-safe; deterministic: equal questions get equal answers."""

    def __init__(
        self, backend: Backend, calibrations: Calibrations, mode: Mode, verifier: Backend | None = None
    ) -> None:
        """`mode`: QUOTED or FREE. `verifier` rereads the best sentence."""
        self.model = backend.name
        self.concurrency = backend.concurrency
        self.mode = mode
        self.short_answers: ShortAnswers | None = None
        """Set once its models are loaded; quotes do not wait for them."""
        self._backend = backend
        self._verifier = verifier
        self._lexical = calibrations.words
        self._calibration = calibrations.relevance if backend.can_rerank else calibrations.words

    @property
    def models(self) -> str:
        """The names of all models in use."""
        writer = self.short_answers
        return self.model if writer is None else f"{self.model}, {writer.name}"

    def generates(self, question: Question) -> bool:
        """Whether the answer is free text. Hints never are."""
        return self.mode is Mode.FREE and question.policy is not Policy.HINT

    def stream(self, question: Question, stop: Stop, *, quotes_only: bool = False) -> Iterator[Part]:
        """`quotes_only`: without a short answer. Raises Stopped."""
        if self.generates(question):
            yield from self._generate(question, stop)
        else:
            (ranking,) = self.rank([question], stop)
            yield from self.stream_quotes(question, ranking, stop, quotes_only=quotes_only)

    def stream_quotes(
        self, question: Question, ranking: Ranking, stop: Stop, *, quotes_only: bool = False
    ) -> Iterator[Part]:
        """The answer to a ranked question, with the short answer before the quotes. Raises Stopped."""
        question = replace(question, query=ranking.query or question.query)
        answer = compose_answer(question, ranking)
        yield Sources(answer.quotes)
        if self.short_answers and not quotes_only and allows_short_answer(ranking, answer):
            answer = self.short_answers.add_to(answer, question, ranking.lead, stop)
        if answer.short_answer:
            yield Text(f"{answer.short_answer}\n\n")
        yield Text(answer.text)
        yield answer

    def answer(self, question: Question, stop: Stop) -> Answer:
        """Raises Stopped."""
        answers = [part for part in self.stream(question, stop) if isinstance(part, Answer)]
        return answers[-1]

    def answer_lexically(self, question: Question) -> Answer:
        """An answer without any model, for when time is short."""
        rankings = [each.rank_lexically(self._lexical) for each in shortlists(question, self._lexical)]
        return replace(compose_answer(question, combine(question, rankings)), lexical_only=True)

    def rank(self, questions: Sequence[Question], stop: Stop) -> list[Ranking]:
        """Ranks the candidates of all questions. Raises Stopped.

        The words around a question in a message hide it from the models. So if they find no answer, the main
        part of the message is ranked alone. It only counts if it leads to one of the best sentences for the
        whole message, which may say more about the topic.
        """
        rankings = self._rank(questions, stop)
        parts = {
            at: replace(question, query=main_question(question.query))
            for at, (question, ranking) in enumerate(zip(questions, rankings, strict=True))
            if not select_spans(question, ranking).spans
        }
        parts = {at: part for at, part in parts.items() if part.query != questions[at].query}
        if parts:
            for (at, part), ranking in zip(parts.items(), self._rank([*parts.values()], stop), strict=True):
                if ranking.candidates and ranking.best.position in rankings[at].positions(AGREEMENT):
                    rankings[at] = replace(ranking, query=part.query)
        return rankings

    def _rank(self, questions: Sequence[Question], stop: Stop) -> list[Ranking]:
        """With one call of the backend. A reranker without weight in the calibration is not called."""
        by_question = []
        for question in questions:
            stop.check()
            by_question.append(shortlists(question, self._lexical))
        rankings = iter(self._rerank(list(chain.from_iterable(by_question)), stop))
        combined = []
        for question, (own, *sides) in zip(questions, by_question, strict=True):
            ranking = self._verify(own, next(rankings), stop)
            whole = combine(question, [ranking, *(next(rankings) for _ in sides)])
            combined.append(self._confirm(own, whole, stop))
        return combined

    def _rerank(self, shortlists: Sequence[Shortlist], stop: Stop) -> list[Ranking]:
        if self._calibration == self._lexical:
            return [each.rank_lexically(self._lexical) for each in shortlists]
        requests = [each.request for each in shortlists if each.candidates]
        results = iter(self._backend.rerank(requests, stop) if requests else ())
        return [
            rank(each.candidates, with_relevance(each.features, next(results)), self._calibration)
            if each.candidates
            else each.rank_lexically(self._lexical)
            for each in shortlists
        ]

    def _verify(self, shortlist: Shortlist, ranking: Ranking, stop: Stop) -> Ranking:
        """`ranking`, with `contradiction` if its best sentence probably contradicts the question."""
        if self._verifier is None or not ranking.candidates:
            return ranking
        if ranking.best_probability < ranking.threshold:
            return ranking
        log_odds = contradiction(shortlist, ranking, self._verifier, self._finder, stop)
        calibration = self._calibration
        if log_odds < (calibration.contradiction_with_finder if self._finder else calibration.contradiction):
            return ranking
        return replace(ranking, contradiction=1.0 / (1.0 + math.exp(-log_odds)))

    def _confirm(self, shortlist: Shortlist, ranking: Ranking, stop: Stop) -> Ranking:
        """`ranking`, with its best sentence chosen by the answer finder as well, once that is loaded, and
        the probability of that sentence adjusted. Raises Stopped."""
        if self._finder is None or not self._calibration.finder_weight or not ranking.candidates:
            return ranking
        if ranking.question_type is not QuestionType.SENTENCE or ranking.contradiction is not None:
            return ranking
        if ranking.best_probability < FINDER_PROBABILITY_MIN:
            return ranking
        best_before = ranking.best
        ranking = reread(shortlist, ranking, self._finder, stop)
        if ranking.best != best_before:
            ranking = self._verify(shortlist, ranking, stop)
        if ranking.contradiction is not None:
            return ranking
        found = find_in_best(shortlist, ranking, self._finder)
        return adjust_best(ranking, self._calibration.log_odds_of(found.score)) if found else ranking

    @property
    def _finder(self) -> Finder | None:
        return self.short_answers.finder if self.short_answers else None

    def _generate(self, question: Question, stop: Stop) -> Iterator[Part]:
        """Free text. Its confidence is 0, and its sources have no quotes."""
        stop.check()
        best_last = sorted(question.passages, key=lambda passage: passage.score)
        texts = [passage.text for passage in best_last]
        sources = tuple(passage_reference(number, each) for number, each in enumerate(question.passages))
        yield Sources(sources)
        pieces = []
        for piece in self._backend.generate(question.query, texts, stop):
            pieces.append(piece)
            yield Text(piece)
        yield Answer(Mode.FREE, "".join(pieces).strip(), sources, 0.0)


def allows_short_answer(ranking: Ranking, answer: Answer) -> bool:
    """`answer`: composed from `ranking`. Corrections and longer answers get no short answer, nor do
    comparisons with a quote for each side."""
    kind = ranking.question_type
    is_short = kind is QuestionType.SENTENCE or (kind is QuestionType.COMPARISON and len(answer.quotes) == 1)
    return is_short and ranking.contradiction is None and answer.mode is Mode.QUOTED


def reread(shortlist: Shortlist, ranking: Ranking, finder: Finder, stop: Stop) -> Ranking:
    """Orders the best sentences by the answer finder's score as well. Raises Stopped."""
    best = ranking.order[0]
    if ranking.best.is_requested or ranking.best.question:  # the finder was trained on sentences only
        return ranking
    request, totals = shortlist.request, {}
    for at in ranking.order[:REREAD_SENTENCES]:
        stop.check()
        if ranking.scores[best] - ranking.scores[at] < REREAD_GAP_MAX and (
            found := Evidence(*request.evidence[at]).find_answer(finder, request.query)
        ):
            has_other_heading = request.evidence[at][0] != request.evidence[best][0]
            totals[at] = (
                ranking.scores[at] + REREAD_WEIGHT * found.score - OTHER_SECTION_PENALTY * has_other_heading
            )
    # The winner gets the best score so far, so that it stays ahead of the sentences that were not read.
    shift = ranking.scores[best] - max(totals.values(), default=0.0)
    scores = (totals[at] + shift if at in totals else score for at, score in enumerate(ranking.scores))
    return replace(ranking, scores=tuple(scores))


def contradiction(
    shortlist: Shortlist, ranking: Ranking, verifier: Backend, finder: Finder | None, stop: Stop
) -> float:
    """The log odds that the best sentence contradicts a presupposition of the question, according to
    `verifier`; with `finder`, the sum of both models' estimates, and less if it finds an answer. Raises
    Stopped."""
    request = shortlist.request
    best = request.evidence[ranking.order[0]]
    (relevance,) = verifier.rerank([RerankRequest(request.query, (best,))], stop)
    log_odds = max(relevance.contradicts, default=-math.inf)
    found = find_in_best(shortlist, ranking, finder) if finder else None
    return log_odds + found.contradicts - FOUND_WEIGHT * found.score if found else log_odds


def find_in_best(shortlist: Shortlist, ranking: Ranking, finder: Finder) -> Span | None:
    request = shortlist.request
    return Evidence(*request.evidence[ranking.order[0]]).find_answer(finder, request.query)


def answer_parts(answer: Answer) -> Iterator[Part]:
    """The parts of a complete answer."""
    yield Sources(answer.quotes)
    yield Text(answer.text)
    yield answer


def shortlists(question: Question, calibration: Calibration) -> Sequence[Shortlist]:
    """The shortlists of `question`, with SHORTLIST_SIZE candidates together. A comparison has three: for the
    question, and for the definition of each side."""
    parsed = parse_question(question.query)
    if parsed.type is QuestionType.COMPARISON:
        names = complete_names(parsed.subjects, question.passages)
        queries = [question.query, *(f"What is {name}?" for name in names)]
        size = SHORTLIST_SIZE // len(queries)
        return [shortlist(replace(question, query=query), calibration, size) for query in queries]
    about_subject = replace(question, query=parsed.subjects[0])
    if parsed.type in (QuestionType.EXPLANATION, QuestionType.EXAMPLE):
        return [shortlist_by_section(about_subject, calibration, parsed.type)]
    return [shortlist(about_subject, calibration, question_type=parsed.type)]


def combine(question: Question, rankings: Sequence[Ranking]) -> Ranking:
    """The ranking of a question, from those of its shortlists."""
    own, *sides = rankings
    return replace(own, question_type=parse_question(question.query).type, sides=tuple(sides))


def shortlist(
    question: Question,
    calibration: Calibration,
    size: int = SHORTLIST_SIZE,
    question_type: QuestionType = QuestionType.SENTENCE,
) -> Shortlist:
    """The `size` best candidates by their lexical features."""
    candidates = find_candidates(question.query, question.passages, question_type=question_type)
    features = extract_features(question, candidates)
    return _select(question, candidates, features, rank(candidates, features, calibration).order[:size])


def shortlist_by_section(
    question: Question, calibration: Calibration, question_type: QuestionType
) -> Shortlist:
    """The candidates of the best section by lexical features, then those of the next, up to
    SHORTLIST_SIZE."""
    candidates = find_candidates(question.query, question.passages, SECTION_CANDIDATES_MAX, question_type)
    features = extract_features(question, candidates)
    ranking = rank(candidates, features, calibration)
    sections = rank_sections(question.passages, candidates, ranking.scores)
    order = sorted(
        ranking.order,
        key=lambda at: sections.index(section_of(question.passages[candidates[at].passage])),
    )
    return _select(question, candidates, features, order[:SHORTLIST_SIZE])


def _select(
    question: Question,
    candidates: Sequence[Candidate],
    features: Sequence[Features],
    numbers: Sequence[int],
) -> Shortlist:
    return Shortlist(question, tuple(candidates[at] for at in numbers), tuple(features[at] for at in numbers))
