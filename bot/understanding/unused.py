"""Finds the names, numbers, dates and negations that no value has taken.

This checks the tagger, so it uses no model. It decides only what the user is told.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

from bot.core.date_phrases import FOLDED_DAY_WORDS
from bot.understanding.course_words import CourseWords, Likeness, NameKind
from bot.understanding.intents import Intent
from bot.understanding.tags import EXCEPT, OLD, Span
from bot.understanding.wording import (
    everyday_words,
    frequent_words,
    is_known,
    polite_words,
    resembles_wording,
    wording_of,
)
from protos.shared.languages import is_english
from protos.shared.words import Word, number, split, words_of

IMPLIED_SHARE = 0.06
"""An intent implies what this share of its examples says: "not" in "who has not handed in"."""
COMMON_INTENTS = 3
"""A word in the wording of so many intents is seldom meant as a name: "will", "mark", "lab"."""
WORDS_MAX = 200
"""Further words are shown without a check."""
PEOPLE = frozenset({NameKind.PERSON, NameKind.SECTION, NameKind.TEAM})
_WORK = frozenset({NameKind.ASSIGNMENT, NameKind.QUIZ})
NEGATIONS = words_of("""
    not never dont doesnt didnt isnt arent wasnt werent hasnt havent wont shouldnt no nobody without except
    excluding unless nicht nie kein keine keinen niemand niemandem ohne ausser
""")
_UNITS = words_of("week weeks weekend month months days woche wochen wochenende monat tage tagen")
_DAYS = {word for word in FOLDED_DAY_WORDS if len(word) > 2} - {"may"} | words_of(
    "yesterday gestern later spaeter"
)
_MARKS = words_of(", . ; : ! ? ( )") | {"\n"}


@dataclass(frozen=True, slots=True)
class WordCheck:
    text: str
    course_words: CourseWords
    intent: Intent
    takes_text: bool = False
    """Any word may then have been meant for that text."""

    def overlooked(self, place: range, spans: Sequence[Span]) -> Iterator[range]:
        """Yields the words from each such word to the next value, or to the end of its clause."""
        words = self._words(place)
        taken = {at for span in spans for at in range(span.start, span.end)}
        runs = groupby(words[:WORDS_MAX], lambda word: word.start not in taken and word.text not in _MARKS)
        for is_free, group in runs:
            run = list(group)
            if is_free and (first := self._first_to_show(run, spans)):
                yield range(first.start, run[-1].end)
        if unchecked := [
            word for word in words[WORDS_MAX:] if word.start not in taken and word.text.isalnum()
        ]:
            yield range(unchecked[0].start, unchecked[-1].end)

    def place_of(self, span: Span, spans: Sequence[Span]) -> range:
        """The place of an exception includes the words that make it one: "apart from Ada"."""
        start = span.start
        if span.arg == EXCEPT:
            after_value = max((other.end for other in spans if other.end <= start), default=0)
            for word in reversed(self._words(range(after_value, start))[-2:]):
                start = word.start if word.text.isalpha() else start
                if word.text in NEGATIONS | _MARKS:
                    break
        return range(start, span.end)

    def names_people(self, place: range) -> bool:
        words = self._words(place)[:WORDS_MAX]
        matches = self.course_words.matches(words)
        return any(self._is_name(word, found, PEOPLE) for word, found in zip(words, matches, strict=True))

    def _words(self, place: range) -> list[Word]:
        words = split(self.text[place.start : place.stop])
        return [Word(word.text, word.start + place.start, word.end + place.start) for word in words]

    def _first_to_show(self, run: Sequence[Word], spans: Sequence[Span]) -> Word | None:
        # The "not" of "not Friday" belongs to that value.
        ends_at_exception = any(
            span.arg in {EXCEPT, OLD} and 0 <= span.start - run[-1].end <= 1 for span in spans
        )
        matches = self.course_words.matches(run)
        for at, word in enumerate(run):
            before = run[max(at - 1, 0)]
            begins_before = before.end == word.start or Likeness.PHRASE in matches[max(at - 1, 0)].values()
            phrase = {each.text for each in run[max(at - 1, 0) : at + 2]} - {word.text}
            if word.text in NEGATIONS:
                is_interjection = word.text == "no" and (word.start == 0 or len(run) == 1)
                alike = {word.text} if self.intent.saves else NEGATIONS
                around = phrase if self.intent.saves else {each.text for each in run} - {word.text}
                if not (ends_at_exception or is_interjection or self._implies(alike, around)):
                    return word
            elif word.text in _UNITS:
                if at and not self._implies({word.text}, phrase):
                    return before
            elif word.text in _DAYS or word.text[0].isdigit() or (number(word.text) or 0) > 1:
                if before.text != "guten" and not self._implies({word.text}, phrase):
                    return before if begins_before else word
            elif self._is_name(word, matches[at], frozenset(NameKind)) or self._is_strange(word.text):
                return before if begins_before else word
        may_be_text = self.takes_text and any(span.end <= run[0].start for span in spans)
        own = (word.text for word in run if word.text.isalpha() and word.text not in polite_words())
        return run[0] if may_be_text and not all(map(self._is_wording, own)) else None

    def _is_wording(self, word: str) -> bool:
        return any(word in example for example in wording_of(self.intent.name))

    def _implies(self, words: Collection[str], neighbours: set[str]) -> bool:
        """Whether many examples of the intent have one of the words, or one has it with these neighbours."""
        examples = wording_of(self.intent.name)
        alike = [example for example in examples if not example.isdisjoint(words)]
        least = 2 if self.intent.saves else 1
        is_usual = len(alike) > IMPLIED_SHARE * len(examples)
        return is_usual or (len(neighbours) >= least and any(neighbours <= example for example in alike))

    def _is_name(self, word: Word, matches: Mapping[NameKind, Likeness], kinds: frozenset[NameKind]) -> bool:
        found = {kind: likeness for kind, likeness in matches.items() if kind in kinds}
        before = self.text[: word.start].rstrip(" ")
        has_capital = self.text[word.start].isupper() and before[-1:] not in ".!?:\n"
        is_common = everyday_words()[word.text] >= COMMON_INTENTS
        is_wording = bool(found) and self._is_wording(word.text)
        for kind, likeness in found.items():
            if likeness is Likeness.LOOSE:
                is_name = kind is NameKind.PERSON and not is_known(word.text)
            elif kind is NameKind.PERSON:
                is_name = has_capital or not (is_common or is_wording)
            elif likeness is Likeness.PHRASE:
                is_label = kind in PEOPLE and len(word.text) == 1 and (has_capital or word.text != "a")
                is_name = is_label or not (is_wording or word.text in frequent_words())
            else:
                is_name = kind in PEOPLE | _WORK and not (is_common or is_wording)
            if is_name:
                return True
        return False

    def _is_strange(self, word: str) -> bool:
        """It may be a name that the course does not have. Too few German words are known to tell."""
        if len(word) < 5 or is_known(word) or not (self.intent.saves or is_english(self.text)):
            return False
        return not resembles_wording(word)


def quoted(text: str, places: Collection[range]) -> tuple[str, ...]:
    """The words at these places, in their order. Neighbours are joined."""
    joined: list[range] = []
    for place in sorted(places, key=lambda each: each.start):
        if joined and not text[joined[-1].stop : place.start].strip():
            joined[-1] = range(joined[-1].start, max(joined[-1].stop, place.stop))
        else:
            joined.append(place)
    return tuple(text[place.start : place.stop].strip() for place in joined if place)
