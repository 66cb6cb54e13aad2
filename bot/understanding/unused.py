"""Finds the names, numbers, dates, negations and further requests that no value has taken.

This checks the tagger, so it uses no model. It decides only what the user is told.
"""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby, pairwise

from bot.core.date_reader import FOLDED_DAY_WORDS
from bot.core.parsing.grader_words import DEDUCTION
from bot.understanding.course_words import CourseWords, Likeness, NameKind
from bot.understanding.intents import Intent
from bot.understanding.tags import EXCEPT, GENERAL_TAGS, NEW, OLD, REFERENCES, UNUSED, Span
from bot.understanding.wording import (
    everyday_words,
    frequent_words,
    is_known,
    polite_words,
    resembles_example,
    resembles_wording,
    wording_of,
    words_before,
)
from documents.language.languages import is_english
from documents.language.words import NEGATIONS, Word, number, split, words_of

IMPLIED_SHARE = 0.06
"""An intent implies what this share of its examples says: "not" in "who has not handed in"."""
COMMON_INTENTS = 3
"""A word in the wording of so many intents is seldom meant as a name: "will", "mark", "lab"."""
WORDS_MAX = 200
"""Further words are shown without a check."""
PEOPLE = frozenset({NameKind.PERSON, NameKind.SECTION})
_WORK = frozenset({NameKind.ASSIGNMENT, NameKind.QUIZ})
_UNITS = words_of("week weeks weekend month months days woche wochen wochenende monat tage tagen")
_DAYS = {word for word in FOLDED_DAY_WORDS if len(word) > 2} - {"may"} | words_of(
    "yesterday gestern later spaeter"
)
_PERIODS = _UNITS | words_of("day tag hour hours stunde stunden")
_LATER = words_of("later longer spaeter laenger")
"""A period counts forward anyway."""
_RELATIVE_TIMES = words_of("after before nach vor")
"""They change the day that they follow: "Friday after the exam"."""
_COMPARISONS = words_of("compare compared comparison versus vs vergleich vergleiche verglichen")
_BEFORE_LIMIT = words_of("by than least most over under exactly als mindestens hoechstens genau")
_SMALL_COUNTS = words_of("one once twice zero ein eine einen einer einem einmal zweimal")
"""They are numbers only in a limit: "more than one", but not "the other one" or "at once"."""
_LINKS = words_of("and then also plus und dann danach ausserdem")
_ORDERS = words_of("tell let send notify inform remind email announce sag schreib schick informiere erinnere")
_ADDITION = re.compile(r"\b(?:too(?! \w)|also|as well|auch|ebenfalls)\b", re.IGNORECASE)
_LEADS_TO_TEXT = words_of("that dass")
_TITLES = words_of("dr prof professor mr ms mrs herr herrn frau")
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
        taken |= {
            word.start
            for unit, word in pairwise(words[:WORDS_MAX])
            if unit.start in taken and unit.text in _PERIODS and word.text in _LATER
        }
        runs = groupby(words[:WORDS_MAX], lambda word: word.start not in taken and word.text not in _MARKS)
        for is_free, group in runs:
            run = list(group)
            if is_free and self._moves_day(run, spans):
                yield range(run[0].start, run[-1].end)
            elif is_free and (first := self._first_to_show(run, spans)):
                yield range(first.start, run[-1].end)
        yield from self._further_requests(words[:WORDS_MAX], spans)
        yield from self._unparsed(words[:WORDS_MAX], spans)
        if unchecked := [
            word for word in words[WORDS_MAX:] if word.start not in taken and word.text.isalnum()
        ]:
            yield range(unchecked[0].start, unchecked[-1].end)

    def _unparsed(self, words: Sequence[Word], spans: Sequence[Span]) -> Iterator[range]:
        """The foreign words within a fixed or a former value, or a week, which no parser reads."""
        is_edit = any(span.tag == NEW for span in spans)
        unread = (
            span for span in spans if span.fixed or span.tag == "week" or (span.tag == OLD and not is_edit)
        )
        places = {at for span in unread for at in range(span.start, span.end)}
        return (
            range(word.start, word.end) for word in words if word.start in places and self._is_foreign(word)
        )

    def _moves_day(self, run: Sequence[Word], spans: Sequence[Span]) -> bool:
        if run[0].text not in _RELATIVE_TIMES or any(0 <= span.start - run[-1].end <= 1 for span in spans):
            return False
        return any(word.text in _DAYS for word in self._words(range(run[0].start))[-1:])

    def _further_requests(self, words: Sequence[Word], spans: Sequence[Span]) -> Iterator[range]:
        """The clauses after the last value that go on with the request. A reason begins otherwise."""
        values = [span for span in spans if self.intent.saves or span.fixed not in REFERENCES]
        end = max((span.end for span in values), default=0)
        rest = (word for word in words if word.start >= end)
        for _is_mark, group in groupby(rest, lambda word: word.text in _MARKS):
            clause = list(group)
            for at, word in enumerate(clause[:-1]):
                if word is words[0] or not (values or at):
                    continue
                before = {each.text for each in clause[:at]}
                is_order = word.text in _ORDERS and before <= {"please", "bitte"}
                goes_on = not before or (not values and self._is_one_wording(before))
                is_linked = word.text in _LINKS and (goes_on or clause[at + 1].text in _ORDERS)
                if (is_order or is_linked) and self._says_more(clause[at:]):
                    yield range(word.start, clause[-1].end)
                    break

    def _says_more(self, clause: Sequence[Word]) -> bool:
        words = {word.text for word in clause if word.text.isalpha()}
        return bool(words - polite_words() or words & _ORDERS) and not self._is_one_wording(words - _LINKS)

    def _is_one_wording(self, words: set[str]) -> bool:
        return any(words <= example for example in wording_of(self.intent.name))

    def only_leads(self, span: Span, spans: Sequence[Span]) -> bool:
        """Whether an `unused` word only introduces the next value, as it does in the examples: "until"."""
        word = self.text[span.start : span.end].lower()
        following = (each for each in spans if each.start == span.end + 1 and each.tag not in GENERAL_TAGS)
        if span.tag != UNUSED or word in NEGATIONS:
            return False
        return any(word in words_before(self.intent.name, each.tag) for each in following)

    def place_of(self, span: Span, spans: Sequence[Span]) -> range:
        """The place of an exception includes the words that make it one: "apart from Ada"."""
        start = span.start
        if span.part == "less":  # "lost 3"
            around = (found for found in DEDUCTION.finditer(self.text) if start in range(*found.span()))
            start = next((found.start() for found in around), start)
        if span.arg == EXCEPT:
            after_value = max((other.end for other in spans if other.end <= start), default=0)
            for word in reversed(self._words(range(after_value, start))[-2:]):
                start = word.start if word.text.isalpha() else start
                if word.text in NEGATIONS | _MARKS:
                    break
        return range(start, span.end)

    def end_of_order(self, order: Span) -> int:
        """An order ends where the text begins, and before a word that must not vanish."""
        words = self._words(range(order.start, order.end))[:WORDS_MAX]
        has_colon = ":" in self.text[order.start : order.end + 1]
        for before, word in pairwise([*words[:1], *words]):
            is_dash = self.text[word.start - 1 : word.end + 1] == " - "
            if word.text == ":" or (not has_colon and (is_dash or word.text in _LEADS_TO_TEXT)):
                return word.end
            is_foreign = self._is_foreign(word) and before.text not in _TITLES
            if word.text.isdecimal() or is_foreign or (word.text in NEGATIONS and not has_colon):
                return max(order.start, self.text.rfind(" ", 0, word.start) + 1)  # "hw2" stays whole
        return order.end

    def _is_foreign(self, word: Word) -> bool:
        """Whether no example has it, and it is neither a name nor a common word."""
        if self.text[word.start].isupper() or resembles_example(word.text):
            return False
        return word.text.isdecimal() or (
            self._is_strange(word.text) and not self.course_words.matches([word])[0]
        )

    def names_people(self, place: range) -> bool:
        words = self._words(place)[:WORDS_MAX]
        matches = self.course_words.matches(words)
        return any(self._is_name(word, found, PEOPLE) for word, found in zip(words, matches, strict=True))

    def _words(self, place: range) -> list[Word]:
        words = split(self.text[place.start : place.stop])
        return [Word(word.text, word.start + place.start, word.end + place.start) for word in words]

    def _first_to_show(self, run: Sequence[Word], spans: Sequence[Span]) -> Word | None:
        following = next((span for span in spans if 0 <= span.start - run[-1].end <= 1), Span("", 0, 0))
        follows_value = any(span.end <= run[0].start for span in spans)
        matches = self.course_words.matches(run)
        for at, word in enumerate(run):
            before = run[max(at - 1, 0)]
            begins_before = before.end == word.start or Likeness.PHRASE in matches[max(at - 1, 0)].values()
            phrase = {each.text for each in run[max(at - 1, 0) : at + 2]} - {word.text}
            if word.text in NEGATIONS:
                is_interjection = word.text == "no" and (word.start == 0 or len(run) == 1)
                if not self.intent.saves:
                    phrase = {each.text for each in run} - {word.text}
                elif follows_value and not at:  # "Ada doesn't have to"
                    phrase = {each.text for each in run[1:3]}
                if not (is_interjection or self._is_negation_used(run[at:], phrase, following)):
                    return word
            elif word.text in _SMALL_COUNTS and before.text in _BEFORE_LIMIT:
                return run[max(at - 2, 0)]
            elif word.text in _UNITS:
                if at and not self._implies({word.text}, phrase):
                    return before
            elif word.text in _DAYS | _COMPARISONS or word.text[0].isdigit() or self._is_count(run[at:]):
                if before.text != "guten" and not self._implies({word.text}, phrase):
                    return before if begins_before else word
            elif self._is_name(word, matches[at], frozenset(NameKind)) or self._is_strange(word.text):
                return before if begins_before else word
        return run[0] if self.takes_text and follows_value and self._may_be_text(run, following) else None

    def _is_count(self, words: Sequence[Word]) -> bool:
        """ "One" is a number only before a noun whose plural the examples have: "one absence"."""
        if words[0].text != "one":
            return (number(words[0].text) or 0) > 1
        nouns = (word.text for word in words[1:2] if word.text not in polite_words())
        return self.intent.saves and any(self._is_wording(f"{noun}s") for noun in nouns)

    def _is_negation_used(self, words: Sequence[Word], neighbours: set[str], following: Span) -> bool:
        """`words` go from the negation to the following value. The "not" of "not Friday" belongs to that."""
        negation = words[0].text
        if following.arg in {EXCEPT, OLD}:
            return True
        if following.slot.endswith("section") and len(words) <= 2:
            return False
        if len(words) == 1 and negation in words_before(self.intent.name, following.tag):
            return True
        return self._implies({negation} if self.intent.saves else NEGATIONS, neighbours)

    def _may_be_text(self, run: Sequence[Word], following: Span) -> bool:
        own = {word.text for word in run if word.text.isalpha()} - polite_words() - _LEADS_TO_TEXT
        if following.part:  # a condition has the wording of a question about the class
            own = own.difference(*wording_of("students"))
        elif own and len(run) > 2 and run[-1].text in _LEADS_TO_TEXT:  # "I doubt that"
            return not self._is_one_wording({word.text for word in run[-3:-1]})
        return not all(map(self._is_wording, own))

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
            if likeness is Likeness.LOOSE and kind in _WORK:
                is_name = not (is_common or is_wording) and self._is_plural(word, kind)
            elif likeness is Likeness.LOOSE:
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

    def _is_plural(self, word: Word, kind: NameKind) -> bool:
        """ "The appraisals" are the work for "Critical Appraisal"."""
        singular = Word(word.text.removesuffix("s"), word.start, word.end)
        return self.course_words.matches([singular])[0].get(kind, Likeness.LOOSE) is not Likeness.LOOSE

    def _is_strange(self, word: str) -> bool:
        """It may be a name that the course does not have. Too few German words are known to tell."""
        if len(word) < 5 or is_known(word) or not (self.intent.saves or is_english(self.text)):
            return False
        return not resembles_wording(word)


def addition_in(text: str) -> tuple[str, ...]:
    """The "too" of "Ben too". It is unused if Ben has replaced somebody."""
    return tuple(_ADDITION.findall(text)[:1])


def quoted(text: str, places: Collection[range]) -> tuple[str, ...]:
    """The words at these places, in their order. Neighbours are joined."""
    joined: list[range] = []
    for place in sorted(places, key=lambda each: each.start):
        if joined and not text[joined[-1].stop : place.start].strip():
            joined[-1] = range(joined[-1].start, max(joined[-1].stop, place.stop))
        else:
            joined.append(place)
    return tuple(text[place.start : place.stop].strip() for place in joined if place)
