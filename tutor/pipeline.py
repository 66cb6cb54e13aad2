"""Answers a message: finds its questions, ranks the candidates, selects quotes, and adds the short answer."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from documents.language.languages import is_english
from documents.model import DOUBTFUL
from tutor.answer import combine, render, with_short_answers
from tutor.backends.base import LEXICAL_MODEL_NAME, Reranker, usable_threads
from tutor.cancellation import Stop
from tutor.comparisons import Comparison
from tutor.conversation import Conversation
from tutor.drafting import Evidence
from tutor.examples import select_example
from tutor.features import Candidate, find_candidates, states_rules
from tutor.follow_ups import POSSIBLE_RULE_MIN, FollowUp, as_first_question
from tutor.forms import Forms
from tutor.index import Index, Similarities
from tutor.inline_code import ranking_for_code
from tutor.keywords import terms
from tutor.language import wrong_language_reply
from tutor.later_answers import select_later_answer, select_more, with_other_reading, without_repetition
from tutor.long_answers import about_subject, select_long_answer
from tutor.moves import move_of, own_terms
from tutor.opened import refers_to_opened, select_from_opened
from tutor.question_type import (
    asks_how_or_why,
    asks_meaning,
    asks_reason,
    asks_what_if,
    is_yes_no,
    parse_question,
)
from tutor.ranking import (
    FOCUSED,
    GLANCE,
    MARKING,
    QUICK,
    THOROUGH,
    Calibration,
    Ranked,
    Ranker,
    Ranking,
    sigmoid,
)
from tutor.reading import Reading, Weights
from tutor.sections import section_preferences
from tutor.selected_text import without_selected
from tutor.selection import SUGGESTIONS_MAX, Selection, select_answer, select_correction, select_suggestions
from tutor.short_answer import ShortAnswers
from tutor.study.handing_in import without_notes
from tutor.study.paragraphs import is_of_material
from tutor.study.replies import (
    about_selection,
    only_quotes,
    step_meant,
    study_reply,
    with_next_steps,
    within_limits,
)
from tutor.types import Answer, Basis, Mode, Passage, Question, QuestionType, Quote, Slot, Study
from tutor.units import Kind
from tutor.wording import Query, as_one_query, brings_own_problem, queries_in, refers_back, with_hyphens

CONCURRENCY_MIN = 2
"""The least number of questions in progress, so that a slow question does not hold up all others."""
DELICATE_PROBABILITY_MIN = 0.9
"""The probability that a fragment or a rule of the course needs for a short answer."""
STATEMENT_WORDS_MIN = 8
OPENED_PROBABILITY_MIN = 0.8
"""With such an answer in the opened item, the rest of the course is not searched. An answer elsewhere needs
as much, if the message refers to that item."""

_FORMULA_SIGN = re.compile(r"[=\u0391-\u03c9\u2200-\u22ff\U0001d400-\U0001d7ff]")
"""Also Greek letters, and the mathematical operators and letters of Unicode."""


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


@dataclass(frozen=True, slots=True)
class Result:
    """The ranking and the quotes for one question of a message."""

    query: Query
    ranking: Ranking
    selection: Selection
    evidence: Evidence | None = None
    """The best unit, if it answers by itself, so that a short answer can be written from it."""
    turn: FollowUp | None = None
    """The message, if it continues a conversation."""


class Pipeline:
    """Quotes the passages. Thread-safe. With the same models, equal questions get equal answers."""

    mode = Mode.QUOTED
    mode_name = "quoted"
    """The mode as the operator sees it at the start."""
    shares_answers = True
    """Whether an answer may be reused for the same question of another student."""

    def __init__(self, reranker: Reranker | None, calibration: Calibration) -> None:
        self.model = reranker.name if reranker else LEXICAL_MODEL_NAME
        self.concurrency = max(CONCURRENCY_MIN, usable_threads())
        """More questions at once than CPUs would only delay the first ones."""
        self.index: Index | None = None
        self.short_answers: ShortAnswers | None = None
        self.multilingual: Ranker | None = None
        """These are set once their models are loaded; quotes do not wait for them."""
        self.paragraph_weights: Weights | None = None
        """Without them, lecture notes are ranked like other texts."""
        self._english = Ranker(reranker, calibration)

    @property
    def models(self) -> str:
        """The names of the models that answer."""
        writer = self.short_answers
        return self.model if writer is None else f"{self.model}, {writer.name}"

    def generates(self, question: Question) -> bool:
        """Whether the answer is free text."""
        return False

    def stream(self, question: Question, stop: Stop) -> Iterator[StreamedPart]:
        """The answer has slots instead of short answers. Raises Stopped."""
        step, answer = question.step, None
        question = replace(
            question, query=with_hyphens(question.query, (each.text for each in question.passages))
        )
        if explained := about_selection(self, question, stop):
            yield from (Sources(explained.quotes), explained)
            return
        if cut := without_selected(question):
            yield from (_renumbered(part, cut[1]) for part in self.stream(cut[0], stop))
            return
        if step and step.study is Study.HANDING_IN and any(map(is_of_material, question.opened)):
            question = replace(question, opened=())
        if question.opened and not only_quotes(step):
            answer = self._from_opened(question, stop)
        if step and answer:
            answer = within_limits(self, question, step, answer, stop)
        elif step:
            answer = study_reply(self, replace(question, opened=()), step, stop)
        if answer:
            yield Sources(answer.quotes)
            yield answer
        else:
            yield from self._from_course(replace(question, opened=()), stop)

    def _from_opened(self, question: Question, stop: Stop) -> Answer | None:
        """Answers from the opened item; None if the message is about something else. This only quotes, so a
        model server never gets a student's feedback."""
        message, passages = question.query, question.opened
        move = None if own_terms(message) else move_of(message, self.index)
        refers = refers_to_opened(message, move)
        turn = None
        if question.turns:
            turn = FollowUp.read(message, Conversation(question.turns, passages), self.index)
        if turn and turn.is_open and not own_terms(message) and turn.conversation.focus:
            results, refers = [self._later_turn(turn, stop)], True
        elif refers:
            found = self._result(replace(as_one_query(message), is_about_task=True), passages, stop)
            if not found.selection.is_sure and self._is_answered_elsewhere(question, stop):
                return None
            selection = select_from_opened(message, move, passages, found.selection)
            results = [Result(found.query, found.ranking, selection)]
        else:
            results = self._results_alone(message, passages, stop)
            if not self._is_better_than_course(results, question, stop):
                return None
        asked = Question(message, passages, question.policy)
        answer = self.reply(asked, results)
        if not (refers or _is_about_rules(results[0])):
            answer = with_next_steps(self, asked, answer)
        quotes = tuple(replace(each, passage=len(question.passages) + each.passage) for each in answer.quotes)
        return replace(answer, quotes=quotes, refers_to_opened=refers)

    def _is_answered_elsewhere(self, question: Question, stop: Stop) -> bool:
        """Whether the rest of the course has a very likely answer, as the syllabus has for "Can I hand it in
        late?". "How long should it be?" says too little for that."""
        if len(own_terms(question.query)) <= 1:
            return False
        found = self._results_alone(question.query, question.own_passages, stop)[0].selection
        return found.is_sure and found.confidence >= OPENED_PROBABILITY_MIN

    def _is_better_than_course(self, results: Sequence[Result], question: Question, stop: Stop) -> bool:
        here = min((each.selection for each in results), key=_strength)
        if not here.spans:
            return False
        if here.is_sure and here.confidence >= OPENED_PROBABILITY_MIN:
            return True
        elsewhere = self._results_alone(question.query, question.own_passages, stop)
        return _strength(here) > max(_strength(each.selection) for each in elsewhere)

    def _from_course(self, question: Question, stop: Stop) -> Iterator[StreamedPart]:
        first, *_ = results = self.results(question, stop)
        found = [each.selection for each in results]
        trouble = without_notes(self.index, question, found, continues=first.turn is not None)
        answer = trouble or step_meant(self, question, first, stop) or self.reply(question, results)
        if not (trouble or _is_about_rules(first)):
            answer = with_next_steps(self, question, answer)
        yield Sources(answer.quotes)
        yield answer

    def reply(self, question: Question, results: Sequence[Result]) -> Answer:
        """Renders the results, with slots instead of short answers. Quotes with a doubtful formula get
        none, nor does a formula from a page. GPT-2 reads only English."""
        if results[0].turn:  # "Warum?" is understood, so it is not in the wrong language
            question = replace(question, query=results[0].query.text)
        answers = []
        for result in results:
            answer = self.render(question, result.selection, result.turn, result.query)
            asked, best = result.query.core, result.evidence
            if (
                self.short_answers
                and best
                and answer.mode is Mode.QUOTED
                and DOUBTFUL not in best.text + answer.text
                and not _may_be_torn(best, question.passages[result.selection.spans[0].passage])
                and all(map(is_english, (result.query.text, best.text, answer.text)))
            ):
                lead = result.ranking[0].lead
                basis = Basis(asked, best.heading, best.text, best.is_rule, answer.confidence, lead)
                answer = replace(answer, slots=(Slot(basis),))
            if result.turn and (wanted := result.turn.asks_to_see) and not answer.quotes:
                answer = replace(answer, text=wanted.missing)
            answers.append((asked, answer))
        return replace(combine(answers), continues=results[0].turn is not None)

    def render(
        self,
        question: Question,
        selection: Selection,
        turn: FollowUp | None = None,
        query: Query | None = None,
    ) -> Answer:
        """Without the multilingual models, a question in another language than the passages is told so,
        unless it has a sure answer. `query`: the part of the message that the selection answers."""
        is_read = selection.is_sure or self.multilingual is not None
        if not is_read and (reply := wrong_language_reply(question.query, question.passages)):
            return Answer(Mode.ABSTAINED, reply, (), selection.confidence, wrong_language=True)
        conversation = turn.with_all_quotes if turn else None
        return render(question, query or as_one_query(question.query), selection, conversation)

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
        words = Pipeline(None, self._english.calibration)
        words.multilingual = self.multilingual  # it is not used without the index, but no language is refused
        return replace(words.answer(question, Stop()), lexical_only=True)

    def results(self, question: Question, stop: Stop) -> list[Result]:
        """One result for a later turn of the conversation; otherwise one for each question of the message.
        Raises Stopped."""
        if not question.turns:
            return self._results_alone(
                as_first_question(question.query, self.index), question.own_passages, stop
            )
        # The scores of several searches cannot be compared.
        passages = [replace(each, score=1.0) for each in question.passages]
        message = FollowUp.read(question.query, Conversation(question.turns, passages), self.index)
        if message.needs_turns or message.clearly_continues:
            return [self._later_turn(message, stop)]
        alone = self._results_alone(message.alone, question.own_passages, stop)
        first = alone[0]
        if (
            message.was_asked
            and first.selection.is_sure
            and not (message.changes_subject or refers_back(message.text))
        ):
            again = replace(first.selection, paragraphs=())
            return [Result(first.query, first.ranking, again, turn=message)]
        if not message.may_continue or (_is_about_rules(first) and message.probability < POSSIBLE_RULE_MIN):
            return alone
        later = self._later_turn(message, stop)
        as_turn = message.probability * later.selection.confidence
        # An answer that was found without knowing what "it" is proves nothing. In a rule, "it" is the course.
        is_proof = first.selection.is_sure and (_is_about_rules(first) or not refers_back(message.text))
        is_likelier_alone = is_proof and as_turn <= (1 - message.probability) * first.selection.confidence
        has_link = later.selection.spans or message.conversation.focus or refers_back(message.text)
        if is_likelier_alone or not has_link:
            return alone
        both = with_other_reading(message, later.selection, first.selection)
        return [replace(later, selection=without_repetition(message, both))]

    def _later_turn(self, message: FollowUp, stop: Stop) -> Result:
        """A later turn has a short answer only if the student has typed the question that is ranked."""
        conversation, query = message.conversation, message.query
        if message.asks_for_more:
            return Result(query, (), select_more(conversation), turn=message)
        if message.asks_to_see:
            example = select_example(conversation, message.asks_to_see)
            return Result(query, (), without_repetition(message, example), turn=message)
        if not message.is_open and parse_question(query.text).type is not QuestionType.SENTENCE:
            result = self._result(query, conversation.passages, stop, message)
            if result.selection.is_sure and not conversation.repeats(result.selection.spans):
                return Result(
                    query, result.ranking, without_repetition(message, result.selection), turn=message
                )
        ranking = self.rank(query, conversation.passages, stop, turn=message)
        selection = without_repetition(message, select_later_answer(message, ranking))
        is_as_typed = query.text == message.text and parse_question(query.text).type is QuestionType.SENTENCE
        is_best = selection.is_sure and ranking[0].candidate.unit.text in conversation.text(
            selection.spans[0]
        )
        return Result(
            query, ranking, selection, _evidence(ranking[0]) if is_as_typed and is_best else None, message
        )

    def _results_alone(self, message: str, passages: Sequence[Passage], stop: Stop) -> list[Result]:
        """A result for each question of the message, unless an earlier one has the same answer. Those without
        a sure answer share the passages that may help."""
        results = list[Result]()
        for query in queries_in(message):
            result = self._result(query, passages, stop)
            if _may_be_hidden_by_chat(result):
                bare = self._result(Query(query.core, query.core), passages, stop)
                result = bare if _confirms(bare, result) else result
            if (ranking := ranking_for_code(message, passages, result.ranking, result.selection)) is not None:
                result = Result(query, ranking, select_suggestions(query.text, passages, ranking))
            spans = result.selection.spans
            if not spans or all(each.selection.spans != spans for each in results):
                results.append(result)
        unsure = [
            at for at, each in enumerate(results) if not each.selection.is_sure and each.selection.spans
        ]
        for place, at in enumerate(unsure if len(unsure) > 1 else ()):
            count = len(range(place, SUGGESTIONS_MAX, len(unsure)))
            fewer = select_suggestions(results[at].query.text, passages, results[at].ranking, count)
            results[at] = replace(results[at], selection=fewer)
        return results

    def _result(
        self, query: Query, passages: Sequence[Passage], stop: Stop, turn: FollowUp | None = None
    ) -> Result:
        parsed = parse_question(query.text)
        if parsed.type is QuestionType.SENTENCE:
            parsed = parse_question(query.core)
        is_comparison = parsed.type is QuestionType.COMPARISON
        is_long = parsed.type is not QuestionType.SENTENCE and not is_comparison
        asked = about_subject(query, parsed) if is_long else query
        comparison = Comparison(parsed.subjects, passages) if is_comparison else None
        ranking = self.rank(asked, passages, stop, turn=turn, comparison=comparison)
        if not ranking:
            return Result(query, ranking, select_suggestions(query.text, passages, ranking))
        best = ranking[0]
        if best.contradicts and turn is None and not is_yes_no(query.core):
            return Result(query, ranking, select_correction(passages, ranking))
        selection = None
        lacks_reason = asks_reason(query.core) and best.candidate.paragraph and not best.is_sure
        if comparison and comparison.is_covered:
            definitions = [f"What is {name}?" for name in comparison.names]
            sides = [self.rank(Query(each, each), passages, stop, is_quick=True) for each in definitions]
            selection = comparison.select(sides, ranking)
        elif is_long and not (lacks_reason or passages[best.candidate.passage].endorsed):
            read = partial(self._read, asked, stop)
            selection = select_long_answer(asked, parsed.type, passages, ranking, read)
        if selection:
            return Result(query, ranking, selection)
        if not best.is_sure or (comparison and not comparison.is_covered):
            return Result(query, ranking, select_suggestions(query.text, passages, ranking))
        return Result(query, ranking, select_answer(passages, ranking), None if is_long else _evidence(best))

    def _read(self, query: Query, stop: Stop, texts: Sequence[str]) -> list[float]:
        """For each text, the probability that it answers; without a reranker, 0."""
        is_foreign = not all(map(is_english, (query.text, " ".join(texts))))
        if (reranker := self._ranker(is_foreign).reranker) is None:
            return [0.0] * len(texts)
        return [sigmoid(each.answers) for each in reranker.rerank(query.core, texts, stop)]

    def relevance(self, stop: Stop, text: str, paragraphs: Sequence[str]) -> list[float]:
        """For each paragraph, the log odds that it answers the text; 0 without the English reranker."""
        reranker = self._english.reranker
        if reranker is None or not is_english(" ".join(paragraphs)):
            return [0.0] * len(paragraphs)
        return [each.answers for each in reranker.rerank(text, paragraphs, stop)]

    def _ranker(self, is_multilingual: bool) -> Ranker:
        return self.multilingual if is_multilingual and self.multilingual and self.index else self._english

    def rank(
        self,
        query: Query,
        passages: Sequence[Passage],
        stop: Stop,
        *,
        is_quick: bool = False,
        turn: FollowUp | None = None,
        comparison: Comparison | None = None,
    ) -> Ranking:
        """Ranks the units with all models that are loaded. `is_quick`: the reranker reads half as much, and
        the answer finder nothing. `turn`: the message of a conversation that the query stands for. Raises
        Stopped."""
        stop.check()
        similar = self.index.similarities(query.text, passages) if self.index else Similarities({})
        candidates = find_candidates(query, passages, similar.windows)
        finder = self.short_answers.finder if self.short_answers and not is_quick else None
        is_about_rules = 2 * sum(each.is_about_rules for each in candidates) > len(candidates)
        closest = sorted(candidates, key=lambda each: (each.similarity, each.features["words"]))[-1:]
        is_on_subject = not (is_about_rules or similar.is_multilingual)
        forms = Forms(query, passages) if is_on_subject else None
        candidates = [
            replace(each, preference=sum(by.preference(each) for by in (forms, comparison) if by))
            for each in candidates
        ]
        if is_on_subject and closest and not (is_quick or query.is_about_task):
            ranking = self._rank_in_paragraphs(query, passages, candidates, closest[0], turn, stop)
            if ranking:
                return ranking
        wants_rule = not query.is_about_task and (asks_how_or_why(query.core) or asks_meaning(query.core))
        by_section = section_preferences(query.text, passages, similar.windows, wants_rule=wants_rule)

        def preference(candidate: Candidate) -> float:
            """The sections of a syllabus are often pages, with many subjects each."""
            own = 0.0 if is_about_rules else by_section[candidate.passage]
            return candidate.preference + own + (turn.preference(candidate) if turn else 0.0)

        preferred = [replace(each, preference=preference(each)) for each in candidates]
        # The answer on a subject is in one of the best sections. A rule can be anywhere, and the first step
        # finds less in other languages or without the index. A later turn may pass over the best units.
        is_hard = not (is_on_subject and similar.windows) or any(each.is_about_rules for each in closest)
        efforts = [THOROUGH] if turn else [GLANCE, QUICK if is_quick else THOROUGH if is_hard else FOCUSED]
        return self._ranker(similar.is_multilingual).rank(query, preferred, efforts, finder, stop)

    def _rank_in_paragraphs(
        self,
        query: Query,
        passages: Sequence[Passage],
        candidates: Sequence[Candidate],
        closest: Candidate,
        turn: FollowUp | None,
        stop: Stop,
    ) -> Ranking:
        """Ranks the paragraphs, and then their units. Empty without the reranker, in other languages, and
        if the `closest` candidate is in no paragraph of lecture notes."""
        ranker, weights = self._english, self.paragraph_weights
        message = turn.text if turn else query.text
        if not (ranker.reranker and weights and is_english(message) and is_english(closest.window_text)):
            return ()
        if states_rules(closest, candidates, passages):
            return ()
        if not (turn or asks_reason(query.core) or asks_what_if(query.core)):
            ranking = ranker.rank(query, candidates, [GLANCE], None, stop)
            if ranking[0].is_clear:  # one sentence can state a fact
                return ranking
        earlier, conversation = (turn.earlier, turn.conversation) if turn else ("", None)
        reading = Reading(message, passages, self.index, earlier, conversation)
        if reading.number_of(closest) is None:
            return ()
        placed = reading.in_best_paragraphs(candidates, weights, ranker.reranker, stop)
        finder = self.short_answers.finder if self.short_answers else None
        return ranker.rank(query, placed, [GLANCE, MARKING], finder, stop)


def _renumbered(part: StreamedPart, numbers: Sequence[int]) -> StreamedPart:
    if isinstance(part, Text):
        return part
    return replace(part, quotes=tuple(replace(each, passage=numbers[each.passage]) for each in part.quotes))


def _may_be_hidden_by_chat(result: Result) -> bool:
    """Whether the question is worth ranking without the rest of its message. It is not if the rest is code,
    an error or its subject, or may be a condition of a rule."""
    query = result.query
    if result.selection.is_sure or not result.selection.spans or terms(query.text) == terms(query.core):
        return False
    return not (_is_about_rules(result) or brings_own_problem(query.text) or refers_back(query.core))


def _confirms(bare: Result, whole: Result) -> bool:
    """Whether the question alone has a sure answer in a passage that may also help with the whole message.
    Any other passage answers "how do I get the rest?" about another subject."""
    if not bare.selection.is_sure or _is_about_rules(bare):
        return False
    return bare.selection.spans[0].passage in {each.passage for each in whole.selection.spans}


def _is_about_rules(result: Result) -> bool:
    return any(each.candidate.is_about_rules for each in result.ranking[:1])


def _strength(selection: Selection) -> tuple[bool, float]:
    return selection.is_sure, selection.confidence


def _may_be_torn(evidence: Evidence, passage: Passage) -> bool:
    """Whether it has a formula from a page or slide. The extraction can put the halves of a fraction on
    different lines without noticing. The quote has its picture, but a short answer would state one half."""
    return passage.place.startswith(("page", "slide")) and _FORMULA_SIGN.search(evidence.text) is not None


def _evidence(best: Ranked) -> Evidence | None:
    """None if the unit gets no short answer. That would claim that it answers, which a fragment such as "Lab:
    Thursday 6 pm" may only seem to."""
    candidate = best.candidate
    is_statement = candidate.unit.words >= STATEMENT_WORDS_MIN  # slides leave out the full stop
    is_delicate = candidate.is_about_rules or (candidate.features["fragment"] and not is_statement)
    if candidate.unit.kind is Kind.CODE or (is_delicate and best.probability < DELICATE_PROBABILITY_MIN):
        return None
    return Evidence(candidate.heading, candidate.unit.in_context, candidate.is_about_rules)
