"""Reads a message with the turns before it: whether it continues them, and as which question.

`training.follow_ups` fits the weights.
"""

import json
import math
import re
from collections.abc import Collection
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path

from documents.language.scripts import word_count
from tutor.conversation import SAME_MATERIAL, Conversation, stands_for
from tutor.index import Index
from tutor.keywords import Bm25, terms
from tutor.moves import (
    Move,
    content_terms,
    has_foreign_terms,
    move_of,
    name_in,
    named_move,
    own_terms,
    without_lead,
)
from tutor.paragraphs import Paragraph
from tutor.question_type import asks_meaning
from tutor.selection import Span, section_of
from tutor.units import under_heading, windows
from tutor.wording import (
    WORDS_MIN,
    Query,
    are_about_rules,
    as_one_query,
    back_reference,
    brings_own_problem,
    is_full_question,
    queries_in,
    refers_back,
    refers_to_two,
)

MOVE_TERMS_MAX = 1
"""A message with more terms of its own is not compared with the examples of moves."""
STATEMENT_WORDS_MAX = 25
"""A question for a reason repeats this many words of the last answer."""
LIKENESS_MIN = 0.35
"""A name replaces a word of the last question if they are this similar. Otherwise it replaces the pronoun."""

POSSIBLE_MIN, POSSIBLE_RULE_MIN, UNKNOWN_WORDS_MIN = 0.2, 0.5, 0.85
"""A message that is less likely to continue the conversation is only answered alone."""
CLEAR_MIN, CLEAR_RULE_MIN = 0.5, 0.98
"""A message clearly continues with this probability. In a question on rules, "it" is often the course."""
REPEATED_SHARE_MIN = 0.5
COUNTED_TERMS_MAX = 8
WEIGHTS_FILE = Path(__file__).with_name("weights") / "follow_ups.json"

_ANOTHER = re.compile(
    r"(?:another(?: one)?|one more|noch ein[es]{1,2})(?:,? (?:please|bitte))?\W*", re.IGNORECASE
)
_GERMAN_REFERENCE = re.compile(
    r"\b(?:ihn|ihm|da(?:bei|für|gegen|mit|ran|von|zu))\b|\b(?:ist|sind|hat|wird|kann|man) (?:er|sie|es)\b"
    r"|\bdas(?: so \w+| [a-zäöüß]+en)?\W*$|^(?i:und|aber)(?: [\w-]+){1,2}\W*$"
)
_WORD = re.compile(r"\w[\w'’-]*")


@dataclass(frozen=True)
class FollowUp:
    """A message after earlier turns."""

    conversation: Conversation
    index: Index | None
    typed: str
    text: str
    """The message without what leads in, such as "ok, got it.", and with a name for "the latter"."""
    changes_subject: bool = False
    """The student has said so, or the message has code or several questions, or is a foreign question."""

    @classmethod
    def read(cls, message: str, conversation: Conversation, index: Index | None) -> FollowUp:
        if brings_own_problem(message):
            return cls(conversation, index, message, message, changes_subject=True)
        text, changes = without_lead(message, index)
        text, side = conversation.with_side_named(text)
        if side:
            conversation = Conversation(conversation.turns, conversation.passages, side)
        changes = (changes or len(queries_in(text)) > 1) and not (refers_back(text) or named_move(text))
        if has_foreign_terms(text):
            changes |= not _GERMAN_REFERENCE.search(text)
            changes &= not (named_move(text, conversation.subject) or move_of(text, index))
        return cls(conversation, index, message, text, changes)

    @cached_property
    def own_terms(self) -> list[str]:
        """The terms that the message adds to the conversation."""
        return [] if self.is_open else own_terms(self.text)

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
        return self.move if self.is_open and self.move and self.move.missing else None

    @property
    def asks_for_more(self) -> bool:
        return self.is_open and self.move is not None and not self.move.question

    @property
    def needs_turns(self) -> bool:
        """Whether the message has nothing to search for alone. "What do I need for an A" has no terms, but
        a meaning."""
        is_whole = word_count(self.text) > WORDS_MIN and not refers_back(self.text)
        lacks_subject = self.is_open or not (content_terms(self.text) or is_whole)
        return not self.changes_subject and (lacks_subject or self._is_on_compared)

    @property
    def _is_on_compared(self) -> bool:
        conversation = self.conversation
        may_choose = conversation.compared and refers_to_two(self.text) and not self.is_about_rules
        return bool(conversation.side or may_choose)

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
        return self.text if self.changes_subject else self.typed

    @property
    def earlier(self) -> str:
        """The message that began the conversation. The last one follows if this one depends on it too."""
        first, *later = self.conversation.turns
        if self.conversation.side:
            return f"What is {self.conversation.side}?"
        named = [each.query for each in later if own_terms(each.query)][-1:]
        return " ".join([first.query, *(each for each in named if self.is_open or name_in(each))])

    @cached_property
    def probability(self) -> float:
        """The probability that the message continues the conversation."""
        if self.changes_subject or self.needs_turns or has_foreign_terms(self.text):
            return float(not self.changes_subject)
        odds = sum(_weights().get(name, 0.0) * value for name, value in self.signs.items())
        return (1 + math.tanh(odds / 2)) / 2

    @property
    def may_continue(self) -> bool:
        """A question without a link or pronoun seldom continues if the passages lack most of its words."""
        is_whole = is_full_question(" ".join(self.text.split()[:2])) and not refers_back(self.text)
        if is_whole and own_terms(self.text) and self.signs["words_anywhere"] < 1 / 2:
            return self.probability >= UNKNOWN_WORDS_MIN
        return self.probability >= (POSSIBLE_RULE_MIN if self.is_about_rules else POSSIBLE_MIN)

    @property
    def clearly_continues(self) -> bool:
        """Whether it need not be answered alone too. It must be if only other materials have its words."""
        conversation, own = self.conversation, set(own_terms(self.text))
        quoted = {material for material, *_ in conversation.quoted_sections}
        having = {each.material_id for each in conversation.passages if own.intersection(terms(each.text))}
        if (
            self.was_asked
            or not (quoted and self.may_continue)
            or (having and not (having & quoted or conversation.compared))
        ):
            return False
        return self.probability >= (CLEAR_RULE_MIN if self.is_about_rules else CLEAR_MIN)

    @cached_property
    def signs(self) -> dict[str, float]:
        """The message's form, which is its stop words, and where words and meaning find it."""
        conversation, similar, own = self.conversation, self._similarities, set(own_terms(self.text))
        sections = conversation.sections | conversation.next_sections
        nearby = [value for at, value in similar.items() if section_of(conversation.passages[at]) in sections]
        best = max(similar.values(), default=0.0)
        form = ["X" if content_terms(each) else each for each in _WORD.findall(self.text.lower())] or [""]
        headings = (
            set(terms(each.heading)) for each in conversation.passages if section_of(each) not in sections
        )
        return {
            "bias": 1.0,
            "pronoun": refers_back(self.text),
            "name": bool(self._name),
            "terms": min(len(own), COUNTED_TERMS_MAX),
            "asks_meaning": asks_meaning(self.text),
            "chooses": refers_to_two(self.text),
            "after_comparison": bool(conversation.compared),
            "about_rules": self.is_about_rules,
            "words_nearby": self._words_nearby,
            "words_anywhere": self.share_in(set().union(*self._window_terms)),
            "other_heading": max(
                (len(own & each) / len(own | each) for each in headings if each), default=0.0
            ),
            "without_meaning": not similar,
            "meaning": 5 * best,
            "meaning_elsewhere": 5 * (best - max(nearby, default=0.0)),
            f"begins {form[0]}": 1.0,
            f"begins {' '.join(form[:2])}": 1.0,
            f"ends {form[-1]}": 1.0,
            **{f"has {each}": 0.5 for each in form},
        }

    @cached_property
    def is_about_rules(self) -> bool:
        """Whether the last answer says how the course is run, or else most passages do."""
        rules = are_about_rules(self.conversation.passages)
        return any(rules[each.passage] for each in self.conversation.focus) or 2 * sum(rules) > len(rules)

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

    def share_in(self, present: Collection[str]) -> float:
        """The share of the message's terms that are present, weighted by their rarity."""
        weights = self._rarities
        found = (weight for each, weight in weights.items() if any(stands_for(each, to) for to in present))
        return sum(found) / (sum(weights.values()) or 1.0)

    def repeats(self, span: Span) -> bool:
        """Whether the span was a highlight, and has too few of the message's terms to answer again."""
        has_terms = (
            not self.is_open and self.share_in(terms(self.conversation.text(span))) >= REPEATED_SHARE_MIN
        )
        return self.conversation.has_highlighted(span) and not has_terms

    def is_on_subject(self, paragraph: Paragraph) -> bool:
        """Whether the paragraph stands near the last quote, or names the conversation's subject. A message
        such as "and Raft?" brings its own."""
        is_near = self.closeness(paragraph) > SAME_MATERIAL
        return is_near or bool(self._name) or self.conversation.subject_share(paragraph.with_heading) >= 1 / 2

    def closeness(self, paragraph: Paragraph) -> float:
        return max(self.conversation.closeness(*each) for each in paragraph.units)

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
        if not self._name or self.is_open or self.conversation.compared:
            return ""
        full = (turn.query for turn in reversed(self.conversation.turns) if is_full_question(turn.query))
        last = as_one_query(next(full, "")).core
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
    def _rarities(self) -> dict[str, float]:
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


@cache
def _weights() -> dict[str, float]:
    return dict(json.loads(WEIGHTS_FILE.read_text("utf-8")))


def as_first_question(message: str, index: Index | None) -> str:
    """Turns "next topic: sagas" into "What is sagas?". Other messages stay as they are."""
    text, changes = without_lead(message, index)
    return f"What is {name}?" if changes and (name := name_in(text)) else message


def _about(subject: str, question: str) -> str:
    """The question with the subject in place of its pronoun, or else before it."""
    if pronoun := back_reference(question):
        return f"{question[: pronoun.start()]}{subject}{question[pronoun.end() :]}"
    missing = [word for word in subject.split() if not set(terms(word)) <= set(terms(question))]
    return f"{' '.join(missing)}: {question}" if missing else question
