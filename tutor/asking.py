"""Answers the questions of a message one by one, each alone or as a later turn of its conversation."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

from documents.language.languages import is_english
from documents.model import DOUBTFUL
from tutor.answer import combine, render
from tutor.cancellation import Stop
from tutor.comparisons import select_comparison
from tutor.conversation import Conversation
from tutor.decision import closest, decide, evidence_of, related_in
from tutor.drafting import Evidence, Finder
from tutor.examples import select_example, select_first_example
from tutor.follow_ups import POSSIBLE_RULE_MIN, FollowUp, as_first_question
from tutor.index import Index
from tutor.language import wrong_language_reply
from tutor.paragraphs import Paragraph, paragraphs_in
from tutor.question_type import compared, complete_names, example_asked, subject_to_explain
from tutor.ranking import Ranker, Ranking
from tutor.reading_on import select_more
from tutor.search import search
from tutor.selection import Selection
from tutor.types import Answer, Basis, Mode, Passage, Question, Slot
from tutor.units import Kind
from tutor.wording import Query, is_full_question, queries_in, refers_back

_FORMULA_SIGN = re.compile(r"[=\u0391-\u03c9\u2200-\u22ff\U0001d400-\U0001d7ff]")
"""Also Greek letters, and the mathematical operators and letters of Unicode."""


@dataclass(frozen=True, slots=True)
class Result:
    """The ranking and the quotes for one question of a message."""

    query: Query
    ranking: Ranking
    selection: Selection
    turn: FollowUp | None = None
    """The message, if it continues a conversation."""
    evidence: Evidence | None = None
    """The highlight, if a short answer may be written from it."""

    @property
    def is_about_rules(self) -> bool:
        return any(each.found.is_about_rules for each in self.ranking[:1])

    def doubted(self) -> Result:
        return replace(self, selection=replace(self.selection, is_sure=False), evidence=None)


@dataclass(frozen=True, slots=True)
class Asking:
    """The models that are loaded, for one request. All methods raise Stopped and Postponed."""

    english: Ranker
    multilingual: Ranker | None
    index: Index | None
    finder: Finder | None
    stop: Stop

    def results(self, question: Question) -> list[Result]:
        """One result for a later turn of the conversation; otherwise one for each question of the message."""
        if not question.turns:
            return self.alone(as_first_question(question.query, self.index), question.own_passages)
        message = FollowUp.read(question.query, Conversation(question.turns, question.passages), self.index)
        if message.needs_turns:
            return [self.later_turn(message)]
        if message.clearly_continues and (later := self.later_turn(message)).selection.spans:
            return [later]
        return self._likelier(message, self.alone(message.alone, question.own_passages))

    def _likelier(self, message: FollowUp, alone: list[Result]) -> list[Result]:
        """Chooses between the results of the message alone, and its result as a later turn."""
        first, is_whole = alone[0], not refers_back(message.text)
        if message.was_asked and first.selection.is_sure and is_whole and not message.changes_subject:
            return [replace(first, selection=replace(first.selection, around=()), turn=message)]
        if not message.may_continue or (first.is_about_rules and message.probability < POSSIBLE_RULE_MIN):
            return alone
        later = self.later_turn(message)
        # An answer that was found without knowing what "it" is proves nothing. In a rule, "it" is the course.
        if not (is_whole or first.is_about_rules):
            if later.selection.spans or not first.selection.is_sure:
                return [later]
            return [replace(first.doubted(), turn=message)]
        as_turn = message.probability * later.selection.confidence
        if message.conversation.focus and as_turn >= (1 - message.probability) * first.selection.confidence:
            return [later]
        # If the conversation may lead elsewhere, the answer alone could be about the wrong subject.
        sections = [each.ranking[0].paragraph.section for each in (first, later) if each.ranking]
        is_same = len(sections) == 2 and sections[0] == sections[1] and bool(later.selection.spans)
        is_clear = is_same or max(message.probability, later.selection.confidence) < 1 / 2
        return alone if is_clear else [each.doubted() for each in alone]

    def reply(self, question: Question, results: Sequence[Result]) -> Answer:
        """Renders the results, with slots instead of short answers."""
        answers = []
        for result in results:
            answer = self.render(question, result)
            if self.finder and (evidence := result.evidence) and _may_have_line(question, result, answer):
                basis = Basis(
                    result.query.core, evidence.heading, evidence.text, evidence.is_rule, answer.confidence
                )
                answer = replace(answer, slots=(Slot(basis),))
            answers.append((result.query.core, answer))
        return replace(combine(answers), continues=results[0].turn is not None)

    def render(self, question: Question, result: Result) -> Answer:
        """Without the multilingual models, a question in another language than the passages is told so,
        unless it has a sure answer. "Warum?" is understood, so a later turn counts in its full form."""
        selection, turn = result.selection, result.turn
        asked = result.query.text if turn else question.query
        is_read = selection.is_sure or self.multilingual is not None
        if not is_read and (refusal := wrong_language_reply(asked, question.passages)):
            return Answer(Mode.ABSTAINED, refusal, (), selection.confidence, wrong_language=True)
        if turn and (wanted := turn.asks_to_see) and not selection.spans:
            return Answer(Mode.ABSTAINED, wanted.missing, (), 0.0)
        return render(question, selection, turn.conversation if turn else None)

    def alone(self, message: str, passages: Sequence[Passage]) -> list[Result]:
        """A result for each question of the message, unless an earlier one has the same answer. One of
        several questions gets only one paragraph."""
        results = list[Result]()
        for query in (queries := queries_in(message)):
            result = self.result(query, passages)
            if len(queries) > 1 and not (result.selection.is_sure or result.selection.corrects):
                best = [*result.ranking[:1], *(replace(each, highlight=None) for each in result.ranking[1:])]
                result = replace(result, selection=closest(result.query, passages, best))
            spans = result.selection.spans
            if not spans or all(each.selection.spans != spans for each in results):
                results.append(result)
        return results

    def later_turn(self, message: FollowUp) -> Result:
        conversation, query = message.conversation, message.query
        if message.asks_for_more:
            return Result(query, (), select_more(conversation), message)
        if wanted := message.asks_to_see:
            return Result(query, (), select_example(conversation.skimmed(), wanted), message)
        result = self.result(query, conversation.passages, message)
        # The question for "why?" is the tutor's guess, which the student has not seen.
        return replace(result, evidence=None) if message.is_open else result

    def result(self, query: Query, passages: Sequence[Passage], turn: FollowUp | None = None) -> Result:
        if subject := example_asked(query.core):
            about = self.result(_what_is(subject), passages)
            return Result(
                query, about.ranking, select_first_example(subject, passages, about.selection), turn
            )
        asked = query
        if (subject := subject_to_explain(query.core)) and len(query.text) <= 2 * len(query.core):
            asked = replace(_what_is(subject), is_about_task=query.is_about_task)
        ranking = self.rank(asked, passages, turn)
        finder = None if self._is_foreign(asked, passages) else self.finder
        if sides := compared(query.text) or compared(query.core):
            names = complete_names(sides, passages)
            selection = select_comparison(
                query,
                names,
                passages,
                ranking,
                finder,
                lambda name: self.result(_what_is(name), passages).selection,
            )
            return Result(query, ranking, selection, turn)
        selection = decide(asked, passages, ranking, finder, turn)
        if not selection.spans:
            return Result(query, ranking, selection, turn)
        best, highlight = related_in(asked, ranking)[0]
        has_line = selection.is_sure and highlight.unit.kind is not Kind.CODE and not highlight.siblings
        return Result(asked, ranking, selection, turn, evidence_of(best, highlight) if has_line else None)

    def rank(
        self,
        query: Query,
        passages: Sequence[Passage],
        turn: FollowUp | None = None,
        among: Sequence[Paragraph] | None = None,
    ) -> Ranking:
        """Ranks the paragraphs of the passages, or those `among` them. A later turn keeps to its subject."""
        self.stop.check()
        paragraphs = paragraphs_in(passages, query) if among is None else among
        if turn:
            paragraphs = list(filter(turn.is_on_subject, paragraphs))
        found = search(query, paragraphs, passages, self.index, turn)
        ranker = self.multilingual if self._is_foreign(query, passages) else None
        return (ranker or self.english).rank(query, found, turn, self.stop)

    def _is_foreign(self, query: Query, passages: Sequence[Passage]) -> bool:
        """Whether the English models cannot read the question, or the passage closest to it."""
        if self.index is None or self.multilingual is None:
            return False
        return self.index.similarities(query.text, passages).is_multilingual


def _may_have_line(question: Question, result: Result, answer: Answer) -> bool:
    """GPT-2 reads only English. The extraction can tear a fraction on a page apart without noticing: the
    quote then has its picture, but a short answer would state one half."""
    texts = [text for quote in answer.quotes for text in quote.marked]
    is_on_page = question.passages[result.selection.spans[0].passage].place.startswith(("page", "slide"))
    return (
        answer.mode is Mode.QUOTED
        and DOUBTFUL not in answer.text
        and not (is_on_page and any(map(_FORMULA_SIGN.search, texts)))
        and all(map(is_english, (result.query.text, answer.text, *texts)))
    )


def _what_is(subject: str) -> Query:
    """The models are trained on plain questions, without words such as "can you explain"."""
    question = f"{subject}?" if is_full_question(" ".join(subject.split()[:2])) else f"What is {subject}?"
    return Query(question, question)
