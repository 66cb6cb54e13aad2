"""Finds assignments, materials and people by their names: "hw1", "the essay", "week 3", "the second quiz"."""

from __future__ import annotations

import itertools
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from functools import lru_cache

from bot.understanding.mentions import Kind, Mention
from bot.understanding.vocabulary import Vocabulary
from bot.understanding.word_vectors import word_vectors
from protos.words import Word, folded, is_typo, number, ordinal, split, words_of

TRANSLATION_MIN = 0.8
"""The similarity of a word of a title and its translation."""

WORK = words_of(
    "hw homework assignment assn assig task sheet worksheet exercise pset ps set lab project essay report "
    "paper exam midterm presentation aufgabe hausaufgabe ha blatt uebung uebungsblatt aufgabenblatt abgabe "
    "projekt aufsatz bericht hausarbeit klausur"
)
QUIZZES = words_of("quiz quizz test")
_READINGS = words_of(
    "week wk chapter ch chap lecture lec unit lesson reading material module woche kapitel vorlesung vl "
    "einheit lektion"
)
_NOUNS = {
    **dict.fromkeys(WORK, Kind.ASSIGNMENT),
    **dict.fromkeys(QUIZZES, Kind.QUIZ),
    **dict.fromkeys(_READINGS, Kind.MATERIAL),
    **dict.fromkeys(words_of("question frage"), Kind.QUESTION),
    "submission": Kind.SUBMISSION,
}
_LETTERS = {"a": Kind.ASSIGNMENT, "m": Kind.MATERIAL, "q": Kind.QUESTION, "s": Kind.SUBMISSION}
_BEFORE_NUMBERS = words_of("# - . no nr number nummer")
_LAST = words_of("last latest previous newest letzte letzten letztes letzter neueste neuesten")
_NEXT = words_of("next upcoming current naechste naechsten naechstes naechster aktuelle aktuellen")
_THINGS = WORK | QUIZZES | words_of("one thing")
_FILLERS = words_of(
    "a an the of on in to and or for that with is are what at by from how der die das ein eine und von im zu "
    "mit fuer was ist - : , &"
)


@dataclass(frozen=True, slots=True)
class Item:
    id: str
    title: str
    is_quiz: bool = False
    due_in: float = 0.0
    """In seconds; negative if the date has passed."""


@dataclass(frozen=True, slots=True)
class Names:
    """What the user can see of the course. Items are in the order of their ids."""

    assignments: Sequence[Item] = ()
    materials: Sequence[Item] = ()
    people: Mapping[str, str] = field(default_factory=dict)
    """Full names by user name."""

    def of_kind(self, kind: Kind) -> Sequence[Item]:
        if kind is Kind.MATERIAL:
            return self.materials
        return [each for each in self.assignments if each.is_quiz == (kind is Kind.QUIZ)]


def find_names(text: str, words: Sequence[Word], names: Names, vocabulary: Vocabulary) -> list[Mention]:
    """The mentions can overlap."""
    return [
        *_ids(text, words, names),
        *_numbered(words, names, vocabulary),
        *_titles(words, names.assignments, vocabulary, Kind.TITLE),
        *_titles(words, names.materials, vocabulary, Kind.TOPIC),
        *_people(text, words, names.people, vocabulary),
    ]


def _ids(text: str, words: Sequence[Word], names: Names) -> Iterator[Mention]:
    for at, (letter, digits) in enumerate(itertools.pairwise(words)):
        is_joined = letter.end == digits.start or text[letter.start] == "A"
        if letter.text in _LETTERS and is_joined and re.fullmatch(r"[1-9][0-9]{0,5}", digits.text):
            item_id = f"{letter.text.upper()}{digits.text}"
            is_quiz = any(each.id == item_id and each.is_quiz for each in names.assignments)
            yield Mention(Kind.QUIZ if is_quiz else _LETTERS[letter.text], at, at + 2, item_id, 9)


def _numbered(words: Sequence[Word], names: Names, vocabulary: Vocabulary) -> Iterator[Mention]:
    """ "homework #2", "the 2nd quiz", "die letzte Aufgabe"."""
    texts = [word.text for word in words]
    for at, typed in enumerate(texts):
        noun = vocabulary.corrected(typed)
        kind = _NOUNS.get(noun)
        if kind is None:
            continue
        after = at + 1
        while after < min(len(texts), at + 3) and texts[after] in _BEFORE_NUMBERS:
            after += 1
        count = number(texts[after]) if after < len(texts) else None
        # In "the essay two days later" the number belongs to the days.
        if count is not None and not _is_counted(texts[after + 1 : after + 3], noun):
            yield Mention(kind, at, after + 1, _with_number(kind, noun, count, names), 8)
        elif kind in {Kind.QUESTION, Kind.SUBMISSION} or not at:
            continue
        elif found := ordinal(texts[max(0, at - 2) : at]):
            yield Mention(kind, at - found[1], at + 1, _with_number(kind, noun, found[0], names), 8)
        elif texts[at - 1] in _LAST | _NEXT and noun not in {"week", "woche"}:
            yield Mention(kind, at - 1, at + 1, _nearest(kind, texts[at - 1] in _NEXT, names), 2)


def _is_counted(following: Sequence[str], noun: str) -> bool:
    units = words_of("day days week weeks hours tag tage woche wochen stunden points pts punkte punkten")
    if noun in {"hw", "ha", "week", "woche"} or not following:
        return False
    return following[0] in units or (following[0] in {"more", "extra"} and following[-1] in units)


def _with_number(kind: Kind, noun: str, count: int, names: Names) -> str:
    """The item with this number in its title, or else at this place."""
    if kind in {Kind.QUESTION, Kind.SUBMISSION}:
        return f"{kind.name[0]}{count}"
    items = names.of_kind(kind)
    numbered = [(each, found) for each in items if (found := _own_number(each.title))]
    same = [(each, word) for each, (word, own) in numbered if own == count]
    same = [pair for pair in same if pair[1] == noun] or same
    if same:
        return same[0][0].id if len(same) == 1 else ""
    if 2 * len(numbered) > len(items):
        return ""
    items = [each for each in items if noun in _title_words(each.title)][count - 1 :] or items[count - 1 :]
    return items[0].id if items and count else ""


def _own_number(title: str) -> tuple[str, int] | None:
    """Of "Lab 3: Sockets" and "03 Sockets", with the word before it."""
    texts = ["", *(word.text for word in split(title) if word.text not in _BEFORE_NUMBERS)]
    for before, word in itertools.pairwise(texts):
        if word.isdecimal() and (before in _NOUNS or not before) and (count := number(word)) is not None:
            return before, count
    return None


def _nearest(kind: Kind, is_next: bool, names: Names) -> str:
    items = names.of_kind(kind)
    if kind is Kind.MATERIAL:
        return items[-1].id if items and not is_next else ""
    side = [each for each in items if (each.due_in > 0) == is_next]
    return min(side, key=lambda each: abs(each.due_in)).id if side else ""


@lru_cache(4096)
def _title_words(title: str) -> tuple[str, ...]:
    return tuple(dict.fromkeys(word.text for word in split(title) if word.text.isalnum()))


def _titles(
    words: Sequence[Word], items: Sequence[Item], vocabulary: Vocabulary, weak: Kind
) -> Iterator[Mention]:
    """Runs of words from one title. A word weighs less if other titles have it too."""
    titles = {each: [word for word in _title_words(each.title) if word not in _FILLERS] for each in items}
    shared = Counter(word for title in titles.values() for word in title)
    texts = [word.text for word in words]
    meant = [{each for each in shared if _means(typed, each, vocabulary)} for typed in texts]
    for item, title in titles.items():
        initials = "".join(word[0] for word in title)
        if len(initials) > 2 and initials in texts and not vocabulary.is_word(initials):  # "rpc"
            yield Mention(weak, texts.index(initials), texts.index(initials) + 1, item.id)
        for start, end, found in _runs(texts, [each.intersection(title) for each in meant]):
            weight = sum(1 / shared[word] for word in found) + len(found) / len(title)
            is_plain = all(
                not typed.isalpha() or vocabulary.corrected(typed) in vocabulary for typed in texts[start:end]
            )
            is_whole = len(found) == len(title) and end - start > 1
            if is_plain and not is_whole:
                # "Check my grade" is not about "Replication check", but "the check quiz" is.
                is_named = vocabulary.corrected(texts[start]) in WORK or not _THINGS.isdisjoint(
                    texts[end : end + 1]
                )
                if is_named and weak is Kind.TITLE and number(texts[start]) is None:
                    yield Mention(weak, start, end, item.id, weight / 2, hidden=True)
            elif weak is Kind.TITLE and end - start > 1:
                yield Mention(Kind.QUIZ if item.is_quiz else Kind.ASSIGNMENT, start, end, item.id, weight)
            else:
                yield Mention(weak, start, end, item.id, weight)


def _runs(texts: Sequence[str], found: Sequence[set[str]]) -> Iterator[tuple[int, int, set[str]]]:
    """The start, the end and the title's words of each run. Fillers may stand within a run."""
    start, end, words = 0, 0, set[str]()
    for at, matched in enumerate(found):
        if not matched:
            continue
        if words and (at - end > 2 or matched <= words or not _FILLERS.issuperset(texts[end:at])):
            yield start, end, words
            words = set()
        start, end, words = start if words else at, at + 1, words | matched
    if words:
        yield start, end, words


@lru_cache(65_536)
def _means(typed: str, word: str, vocabulary: Vocabulary) -> bool:
    """Whether `typed` is the word of a title, or its plural, typo or translation."""
    is_same = typed.removesuffix("s") == word.removesuffix("s") or {typed, word} == {"aufsatz", "essay"}
    if is_same or number(word) is not None:
        return is_same or number(typed) == number(word)
    if typed in vocabulary or typed in WORK or len(typed) < 4 or not typed.isalpha():
        return False
    if not vocabulary.is_word(typed):
        # German joins words: "Uhrenaufgabe".
        if stem := next((typed.removesuffix(noun) for noun in _NOUNS if typed[3:].endswith(noun)), ""):
            return _means(stem, word, vocabulary)
        if is_typo(typed, word) or (len(typed) == 4 and sorted(typed) == sorted(word)):
            return True
    is_alike = len(word) > 7 and typed[:4] == word[:4] and SequenceMatcher(None, typed, word).ratio() >= 0.8
    return is_alike or float(word_vectors().of(typed) @ word_vectors().of(word)) >= TRANSLATION_MIN


def _people(
    text: str, words: Sequence[Word], people: Mapping[str, str], vocabulary: Vocabulary
) -> Iterator[Mention]:
    """By user name, or by words of the name. "Mark" and "Will" need a capital within the sentence, or the
    last name."""
    owners: dict[str, set[str]] = {}
    for username, name in people.items():
        for part in _title_words(name):
            owners.setdefault(part, set()).add(username)
    found = [_owners(word.text, owners, vocabulary) for word in words]
    texts = [word.text for word in words]
    for username in set().union(*found):
        parts = [{texts[at]} if username in each else set() for at, each in enumerate(found)]
        for start, end, named in _runs(texts, parts):
            is_capital = start > 0 and text[words[start].start].isupper() and texts[start] != "dr"
            if len(named) > 1 or (len(texts[start]) > 1 and (is_capital or texts[start] not in vocabulary)):
                yield Mention(Kind.PERSON, start, end, username, len(named))
    for typed in re.finditer(r"\w[\w.-]*\w", text):
        username = folded(typed[0])
        places = [at for at, word in enumerate(words) if typed.start() <= word.start < typed.end()]
        if places and username in people and username not in vocabulary:
            yield Mention(Kind.PERSON, places[0], places[-1] + 1, username, 0.5 if username in owners else 3)


def _owners(typed: str, owners: Mapping[str, set[str]], vocabulary: Vocabulary) -> set[str]:
    if exact := owners.get(typed) or (typed not in vocabulary and owners.get(typed.removesuffix("s"))):
        return exact
    if not typed.isalpha() or vocabulary.corrected(typed) in vocabulary:
        return set()
    alike = (each for part, each in owners.items() if is_typo(typed, part) or is_typo(typed, f"{part}s"))
    return set().union(*alike) if len(typed) > 5 or not vocabulary.is_word(typed) else set()
