"""Reads a message with the turns before it: as which question, what to prefer, and how the evidence for this
reading compares with that for the message alone."""

from __future__ import annotations

import math
import re
from collections.abc import Collection
from dataclasses import dataclass, replace
from functools import cached_property

from protos.shared.scripts import word_count
from tutor.conversation import SAME_MATERIAL, Conversation, stands_for
from tutor.features import Candidate
from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.moves import (
    CHANGE,
    MORE,
    Move,
    content_terms,
    has_foreign_terms,
    is_full_question,
    move_of,
    name_in,
    named_move,
    own_terms,
    without_link,
)
from tutor.question_type import asks_meaning
from tutor.ranking import Ranking
from tutor.selection import Selection, section_of
from tutor.text import is_anaphoric
from tutor.units import under_heading, windows
from tutor.wording import (
    WORDS_MIN,
    Query,
    as_one_query,
    back_reference,
    brings_own_problem,
    queries_in,
    refers_back,
)

MOVE_TERMS_MAX = 1
"""A message with more terms of its own is not compared with the examples of moves."""
PREDICATE_TERMS_MAX = 2
"""A message with a pronoun and more terms of its own may also name its subject."""
STATEMENT_WORDS_MAX = 25
"""A question for a reason repeats this many words of the last answer."""
LIKENESS_MIN = 0.35
"""A name replaces a word of the last question if they are this similar. Otherwise it replaces the pronoun."""

BIAS, PRONOUN, LINK, EACH_TERM = 2.5, 4.0, 2.0, -1.5
WORDS_NEARBY, WORDS_NOWHERE, MEANING_ELSEWHERE, ABOUT_RULES = 2.5, -2.0, -5.0, -3.0
ANSWER_AS_TURN, ANSWER_ALONE, DEFINITION_ALONE = 3.5, -5.0, -8.0
"""The weights in the log odds that a message continues the conversation: for its form, for where the searches
find it, and for the answers that the two readings get."""

CLOSENESS_WEIGHT = 12.0
OWN_TERMS_WEIGHT = 6.0
OWN_MEANING_WEIGHT = 10.0
MARK_WEIGHT = 3.5
HEADING_MARK_WEIGHT = 7.0
ANSWERED_WEIGHT = -7.0
SHOWN_WEIGHT = -1.5
"""Log odds that are added to a candidate's score in each step of the ranking. The last two count less the
more of the message's terms the candidate has: a long reply may already contain the answer."""

_CLAUSE_END = re.compile(r"(?<=[,;:.!?])\s+|\s+[-–—]\s+")
_TO_SUBJECT = re.compile(r" (?:about|to|but) (?=\w)")
_ANOTHER = re.compile(
    r"(?:another(?: one)?|one more|noch ein[es]{1,2})(?:,? (?:please|bitte))?\W*", re.IGNORECASE
)
_GERMAN_REFERENCE = re.compile(
    r"\b(?:ihn|ihm|da(?:bei|für|gegen|mit|ran|von|zu))\b|\b(?:ist|sind|hat|wird|kann|man) (?:er|sie|es)\b"
    r"|\bdas(?: so \w+| [a-zäöüß]+en)?\W*$"
)
_WORD = re.compile(r"\w[\w'’-]*")


@dataclass(frozen=True)
class FollowUp:
    """A message after earlier turns."""

    conversation: Conversation
    index: Index | None
    typed: str
    text: str
    """The message without what leads in, such as "ok, got it." and "what about"."""
    is_linked: bool = False
    """It begins as "and ..." or "what about ..." does."""
    changes_subject: bool = False
    """The student has said so, or the message has code or several questions, or is a foreign question."""

    @classmethod
    def read(cls, message: str, conversation: Conversation, index: Index | None) -> FollowUp:
        if brings_own_problem(message):
            return cls(conversation, index, message, message, changes_subject=True)
        text, changes = message, False
        while len(clauses := _CLAUSE_END.split(text, maxsplit=1)) > 1 and content_terms(clauses[1]):
            move = None if own_terms(clauses[0]) else move_of(clauses[0], index)
            if content_terms(clauses[0]) and (move is None or move.question):
                break
            text, changes = clauses[1], changes or (move is not None and move.name == CHANGE)
        if (to := _TO_SUBJECT.search(text)) and not own_terms(lead := text[: to.start()]):
            move = move_of(lead, index)
            if move is not None and move.name == CHANGE:
                text, changes = text[to.end() :], True
        linked, text = text, without_link(text)
        changes = (changes or len(queries_in(text)) > 1) and not (refers_back(text) or named_move(text))
        if has_foreign_terms(text):
            is_fragment = text != linked and word_count(text) < WORDS_MIN
            changes |= not (is_fragment or _GERMAN_REFERENCE.search(text))
            changes &= not (named_move(text, conversation.subject) or move_of(text, index))
        read = cls(conversation, index, message, text, text != linked, changes)
        # The answer to a question often stands beside an earlier mark. Only "more" needs text that is new.
        wants_new_text = not changes and read.is_open and read.move is not None and read.move.name == MORE
        return read if wants_new_text else replace(read, conversation=conversation.skimmed())

    @cached_property
    def move(self) -> Move | None:
        if self._named_move:
            return self._named_move
        may_have_move = len(own_terms(self.text)) <= MOVE_TERMS_MAX or has_foreign_terms(self.text)
        return move_of(self.text, self.index) if may_have_move else None

    @cached_property
    def is_open(self) -> bool:
        """Whether the message has a move, and names nothing that the passages have."""
        if self._named_move or (self.move and has_foreign_terms(self.text)):
            return True
        return self.move is not None and not any(map(self._windows.has, own_terms(self.text)))

    @property
    def asks_to_see(self) -> Move | None:
        """The move, if the message asks for an example, code or a formula on the conversation's subject."""
        return self.move if self.is_open and self.move and self.move.names else None

    @property
    def asks_for_more(self) -> bool:
        return self.is_open and self.move is not None and not self.move.question

    @property
    def needs_turns(self) -> bool:
        """Whether the message has nothing to search for alone. "What do I need for an A" has no terms, but
        a meaning."""
        is_whole = word_count(self.text) > WORDS_MIN and not refers_back(self.text)
        return not self.changes_subject and (self.is_open or not (content_terms(self.text) or is_whole))

    @property
    def was_asked(self) -> bool:
        """Whether an earlier message had the same words."""
        earlier = (_WORD.findall(turn.query.lower()) for turn in self.conversation.turns)
        return _WORD.findall(self.typed.lower()) in earlier

    @property
    def alone(self) -> str:
        """The message as a question without the earlier turns. A mere name asks what that is."""
        if self._name:
            return f"What is {self._name}?"
        return self.text if self.changes_subject and not self.is_linked else self.typed

    def odds(self, alone: Selection, ranking: Ranking) -> float:
        """The log odds that the message continues the conversation. `alone` and `ranking` are the result for
        the message alone. A sure answer to `query` adds up to ANSWER_AS_TURN."""
        if self.changes_subject:
            return -math.inf
        conversation, similar = self.conversation, self._similarities
        sections = conversation.sections | conversation.next_sections
        nearby = (value for at, value in similar.items() if section_of(conversation.passages[at]) in sections)
        is_about_rules = any(each.candidate.is_about_rules for each in ranking[:1])
        odds = (
            BIAS
            + PRONOUN * bool(refers_back(self.text) or self._repeated)
            + LINK * self.is_linked
            + EACH_TERM * len(own_terms(self.text))
            + WORDS_NEARBY * self._words_nearby
            + MEANING_ELSEWHERE * (max(similar.values(), default=0.0) - max(nearby, default=0.0))
            + WORDS_NOWHERE * (1 - self.share_in(set().union(*self._window_terms)))
            + ABOUT_RULES * is_about_rules
        )
        # An answer that was found without knowing what "it" is proves nothing. In a rule, "it" is the course.
        is_short = len(own_terms(self.text)) <= PREDICATE_TERMS_MAX
        refers = refers_back(self.text) or any(map(is_anaphoric, terms(self.text)))  # "what instead?"
        lacks_subject = self._repeated or (is_short and refers and not is_about_rules)
        if alone.is_sure and not (lacks_subject or conversation.repeats(alone.spans)):
            odds += (
                ANSWER_ALONE * alone.confidence + DEFINITION_ALONE * ranking[0].candidate.features["defines"]
            )
        return odds

    @cached_property
    def query(self) -> Query:
        """The message as a question that names the subject."""
        conversation = self.conversation
        if self.is_open and self.move and self.move.question:
            answer = conversation.text(conversation.focus[0]) if conversation.focus else conversation.subject
            statement = " ".join(answer.split()[:STATEMENT_WORDS_MAX]).rstrip(".")
            text = self.move.question.format(subject=conversation.subject, statement=statement)
        elif self._name and not self._repeated:
            text = f"What is {self._name} ({conversation.subject})?"
        else:
            text = self._repeated or _about(conversation.subject, self.text)
        return Query(text, text)

    def is_marked(self, text: str) -> bool:
        """Whether it has a word of the kind of answer that the message asks for."""
        marks = self.move.marks if self.move else None
        return marks is not None and marks.search(text) is not None

    def share_in(self, present: Collection[str]) -> float:
        """The share of the message's terms that are present, weighted by their rarity."""
        weights = self._weights
        found = (weight for each, weight in weights.items() if any(stands_for(each, to) for to in present))
        return sum(found) / (sum(weights.values()) or 1.0)

    def preference(self, candidate: Candidate) -> float:
        """The log odds for being close to the last answer, having the new words of the message, being of the
        kind that it asks for, and not having been quoted."""
        conversation, number, unit = self.conversation, candidate.passage, candidate.unit
        share = 0.0 if self.is_open else self.share_in(terms(unit.alone))
        # "And Raft?" asks the last question about something else, which may be anywhere.
        closeness = conversation.closeness(number, unit) * (self._words_nearby if self._repeated else 1.0)
        return (
            CLOSENESS_WEIGHT * closeness / self._independence
            + OWN_TERMS_WEIGHT * share
            + OWN_MEANING_WEIGHT * (0.0 if self.is_open else self._similarities.get(number, 0.0))
            + MARK_WEIGHT * self.is_marked(unit.text)
            + HEADING_MARK_WEIGHT * self.is_marked(candidate.heading) * (closeness > SAME_MATERIAL)
            + ANSWERED_WEIGHT * conversation.was_answer(number, unit) * (1 - share / 2)
            + SHOWN_WEIGHT * conversation.has_shown(number, unit) * (1 - share)
        )

    @cached_property
    def _independence(self) -> float:
        """The more a message says itself, the less it matters where the last answer stood."""
        return 1.0 if self.is_open else math.sqrt(max(1, len(own_terms(self.text))))

    @cached_property
    def _words_nearby(self) -> float:
        return self.share_in(self.conversation.nearby_terms)

    @cached_property
    def _similarities(self) -> dict[int, float]:
        """How close each passage is in meaning to the message alone."""
        found = self.index.similarities(self.text, self.conversation.passages).windows if self.index else {}
        return {number: value for (number, _), value in sorted(found.items(), key=lambda each: each[1])}

    @cached_property
    def _named_move(self) -> Move | None:
        """A message such as "another one" repeats the request before it."""
        texts = (self.text, *(turn.query for turn in reversed(self.conversation.turns)))
        request = next((each for each in texts if not _ANOTHER.fullmatch(each)), "")
        return named_move(request, self.conversation.subject)

    @cached_property
    def _name(self) -> str:
        return "" if brings_own_problem(self.text) else name_in(self.text)

    @cached_property
    def _repeated(self) -> str:
        """The last full question about what this message names: after "who proposed Paxos", "and Raft?" is
        "who proposed Raft". Empty for other messages, and if that question asked for a definition."""
        if not (self.is_linked and self._name) or self.is_open:
            return ""
        full = (
            turn.query
            for turn in reversed(self.conversation.turns)
            if is_full_question(without_link(turn.query))
        )
        last = without_link(as_one_query(next(full, "")).core)
        named = [word for word in _WORD.finditer(last) if content_terms(word[0])]
        if not last or (asks_meaning(last) and not refers_back(last)):
            return ""
        replaced = max(reversed(named), key=lambda word: self._likeness(word[0]), default=None)
        if replaced is None or (refers_back(last) and self._likeness(replaced[0]) < LIKENESS_MIN):
            return _about(self._name, last)
        text = f"{last[: replaced.start()]}{self._name}{last[replaced.end() :]}"
        return _about(self.conversation.subject, text) if refers_back(text) else text

    def _likeness(self, word: str) -> float:
        """The similarity of the word's meaning to that of the name."""
        return float(self.index.question(word) @ self.index.question(self._name)) if self.index else 0.0

    @cached_property
    def _weights(self) -> dict[str, float]:
        return {term: self._windows.idf(term) for term in content_terms(self.text)}

    @cached_property
    def _window_terms(self) -> list[list[str]]:
        return [
            terms(under_heading(passage.heading, each.text))
            for passage in self.conversation.passages
            for each in windows(passage.text)
        ]

    @cached_property
    def _windows(self) -> Bm25:
        return Bm25(self._window_terms)


def _about(subject: str, question: str) -> str:
    """The question with the subject in place of its pronoun, or else before it."""
    if pronoun := back_reference(question):
        return f"{question[: pronoun.start()]}{subject}{question[pronoun.end() :]}"
    missing = [word for word in subject.split() if not set(terms(word)) <= set(terms(question))]
    return f"{' '.join(missing)}: {question}" if missing else question
