"""Which assignment, quiz or material a phrase names: "A2", "hw2", "the first quiz", "der Aufsatz", "clocks".

The bot and the nodes both read names with these rules. A name has all items that fit it, which may be none
or several. The caller then asks, says that there is none, or answers for all of them.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from itertools import pairwise
from unicodedata import east_asian_width

from documents.language.name_search import Fit, fit, is_letter, plain_words
from documents.language.names_nouns import GENERAL, KINDS, NOUNS, QUIZZES, READINGS, WORK
from documents.language.words import Word, number, ordinal, split, words_of
from protos.shared.text_caches import text_cache

_ID_LETTERS = {"a": "assignment", "m": "material", "q": "question", "s": "submission"}
_BEFORE_NUMBERS = words_of("# - . no nr number nummer")
_UNITS = words_of("day days week weeks hours tag tage woche wochen stunden points pts punkte punkten")
_LAST = words_of("last latest previous newest letzte letzten letztes letzter neueste neuesten")
_NEXT = words_of("next upcoming current naechste naechsten naechstes naechster aktuelle aktuellen")
_ABOUT = words_of("on about of for with ueber zu zum zur von fuer mit")
_ARTICLES = words_of("the der die das")
_INDEFINITE = words_of("a an your ein eine einen")
_FILLERS = (
    _ARTICLES
    | _ABOUT
    | words_of("a an in to and or that is are what at by from how ein eine und im was ist - : , &")
)
_SPECIAL = frozenset(KINDS[noun] for noun in NOUNS) - GENERAL
_TASKS = words_of("task exercise aufgabe")
_THINGS = WORK | QUIZZES | {"one", "thing"}
_SORTS = {
    **dict.fromkeys(WORK, "assignment"),
    **dict.fromkeys(QUIZZES, "quiz"),
    **dict.fromkeys(READINGS, "material"),
    **dict.fromkeys(("question", "frage"), "question"),
    "submission": "submission",
}


@dataclass(frozen=True, slots=True)
class Item:
    """An assignment or a material. Lists of items are in the order of their ids, without withdrawn items and
    those of other terms."""

    id: str
    title: str
    is_quiz: bool = False
    due_in: float = 0.0
    """In seconds; negative if the date has passed."""
    on_paper: bool = False
    instructions: str = ""
    """Empty if the reader may not see them yet."""


@dataclass(frozen=True, slots=True)
class Spelling:
    """What the caller knows about words. All words are folded."""

    is_common: Callable[[str], bool]
    """Whether people use the word to ask for things, so that it is no term of a subject."""
    resembles: Callable[[str, str], bool]
    """Whether a typed word is another form, a typo or a translation of a title's word."""
    corrected: Callable[[str], str] = str


class Form(Enum):
    ID = auto()
    NUMBER = auto()
    """ "hw2", "the second quiz"."""
    NEAREST = auto()
    """ "the next quiz", "my last essay"."""
    TITLE = auto()
    COMMON = auto()
    """Words of a title that are also everyday words: "the check quiz"."""
    TERM = auto()
    """A word of the instructions: "the Lamport homework"."""
    KIND = auto()
    """ "the essay"."""


@dataclass(frozen=True, slots=True)
class Name:
    form: Form
    start: int
    end: int
    """Indexes of words."""
    ids: tuple[str, ...]
    """The ids of all items that fit. The id of a missing item is among them if the name may mean that
    item."""
    sort: str = "assignment"
    """One of "assignment", "quiz", "material", "question" and "submission"."""
    weight: float = 1.0
    """How well words of a title tell it from the other titles."""

    @property
    def places(self) -> frozenset[int]:
        return frozenset(range(self.start, self.end))


def name_assignments(
    text: str, words: Sequence[Word], items: Sequence[Item], spelling: Spelling, implied: str = ""
) -> list[Name]:
    """The names of assignments and quizzes in a message. Empty if it has none, or only "the homework".
    `implied` is the kind that the caller expects if the message names no kind, such as "quiz"."""
    texts = [spelling.corrected(word.text) for word in words]
    of_any_sort = find_numbered(text, words, items, (), spelling)
    numbered = [each for each in of_any_sort if each.sort in {"assignment", "quiz"}]
    # In "task 2 of A1", the task is a part of the assignment.
    numbered = [each for each in numbered if texts[each.start] not in _TASKS] or numbered
    numbered_at = _by_place(numbered)
    # A title counts if it is more than a noun such as "essay", and more than a name with a number.
    titles = [
        each
        for each in find_titles(words, items, spelling)
        if all(each.places > other for at in each.places for other in numbered_at[at])
        if each.end - each.start > 1 or texts[each.start] not in KINDS
    ]
    # Several words of a title are a sure name, unless a noun of another kind follows them.
    phrases = [
        each
        for each in titles
        if each.form is Form.TITLE and each.end - each.start > 1
        if (kind := KINDS.get("".join(texts[each.end : each.end + 1]), "")) not in _SPECIAL
        or any(item.id in each.ids and is_of_kind(item, kind) for item in items)
    ]
    if numbered or phrases:
        phrases_at = _by_place(phrases)
        whole = [
            each for each in numbered if not any(each.places < other for other in phrases_at[each.start])
        ]
        return whole + _best_titles(phrases, items)
    return _described(texts, titles, items, spelling, implied)


def _by_place(names: Sequence[Name]) -> defaultdict[int, set[frozenset[int]]]:
    """For each word, the places of the names that have it. Comparing all names with each other would take
    seconds for a long message."""
    found: defaultdict[int, set[frozenset[int]]] = defaultdict(set)
    for each in names:
        for at in each.places:
            found[at].add(each.places)
    return found


def _described(
    texts: Sequence[str], titles: Sequence[Name], items: Sequence[Item], spelling: Spelling, implied: str
) -> list[Name]:
    """The items of the kinds that the message names, with its words in their titles or instructions."""
    typed = {at: KINDS[word] for at, word in enumerate(texts) if word in NOUNS}
    # "The essay assignment" is an essay, "the midterm project" a project, "the lab report" may be a lab.
    nouns = {
        at: kind
        for at, kind in typed.items()
        if not (kind in GENERAL and typed.get(at - 1) in _SPECIAL)
        if typed.get(at + 1) not in _SPECIAL - {"report", "paper"}
    }
    kinds = set(nouns.values()) or {implied}
    meant = [each for each in items if any(not kind or is_of_kind(each, kind) for kind in kinds)]
    if fitting := [each for each in titles if each.ids[0] in _ids(meant)]:
        return _best_titles(fitting, items)
    if not nouns:
        return []
    start = min(nouns)
    if terms := {term for at in typed for term in _terms(texts, at, spelling)}:
        found = [each for each in meant if terms <= {word.text for word in split(each.instructions)}]
        return [Name(Form.TERM, start, start + 1, _ids(found))]
    if kinds <= _SPECIAL:
        meant = meant or [each for each in items if any(_asks_for(each, kind) for kind in kinds)]
        found = [each for each in meant if all(is_of_kind(each, kind) for kind in typed.values())] or meant
        return [Name(Form.KIND, start, start + 1, () if titles else _ids(found))]
    found = [each for each in meant if (kinds - {"homework", "assignment"}) & _title_kinds(each.title)]
    return [Name(Form.KIND, start, start + 1, _ids(found))] if found else []  # "the worksheet"


def _terms(texts: Sequence[str], at: int, spelling: Spelling) -> list[str]:
    """The words that describe the noun at this place: "the Raft quiz", "quiz on Raft", "the week 3 quiz"."""
    before = ["", "", *(word for word in texts[:at] if word != "-")]
    if before[-2] in READINGS and number(before[-1]) is not None:
        return [" ".join(before[-2:])]
    after = [word for word in texts[at + 1 : at + 4] if word not in _ARTICLES]
    beside = [before[-1], *(after[1:2] if _ABOUT.intersection(after[:1]) else ())]
    return [word for word in beside if word.isalpha() and word not in KINDS and not spelling.is_common(word)]


def _asks_for(item: Item, kind: str) -> bool:
    """True for "essay" and "Write a short essay", false for "report" and "Report the time"."""
    texts = [word.text for word in split(item.instructions)]
    places = (at for at, word in enumerate(texts) if KINDS.get(word) == kind and word not in QUIZZES)
    return any(_INDEFINITE.intersection(texts[max(0, at - 2) : at]) for at in places)


def _best_titles(titles: Sequence[Name], items: Sequence[Item]) -> list[Name]:
    """Leaves out a title if another one has its typed words and more, or consists of these words alone."""
    places: dict[str, frozenset[int]] = {}
    for each in titles:
        places[each.ids[0]] = places.get(each.ids[0], frozenset()) | each.places
    whole = {each.id for each in items if len(_title_words(each.title)) <= len(places.get(each.id, ()))}
    outdone = {
        one
        for one, own in places.items()
        if any(
            own < more or (own == more and other in whole and one not in whole)
            for other, more in places.items()
        )
    }
    return [each for each in titles if each.ids[0] not in outdone]


def _ids(items: Sequence[Item]) -> tuple[str, ...]:
    return tuple(each.id for each in items)


def is_of_kind(item: Item, kind: str) -> bool:
    own = _title_kinds(item.title)
    is_quiz, is_exam = item.is_quiz or "quiz" in own, item.on_paper or bool(own & {"exam", "midterm"})
    fits = {"quiz": is_quiz, "exam": is_exam, "test": is_quiz or is_exam}
    return kind in own or kind in READINGS or fits.get(kind, kind in GENERAL and not (is_quiz or is_exam))


@text_cache(4096)
def _title_kinds(title: str) -> frozenset[str]:
    """The kinds that a title gives to its item. "Essay on lab safety" is no lab."""
    texts = ["", *(word.text for word in split(title) if word.text not in _ARTICLES)]
    return frozenset(
        KINDS[word] for before, word in pairwise(texts) if word in KINDS and before not in _ABOUT
    )


def ids_meant(item_id: str, assignments: Sequence[Item]) -> tuple[str, ...]:
    """In a sentence, "A3" means the assignments with titles such as "A3 Pandas", whatever their ids are."""
    label = re.compile(rf"{re.escape(item_id)}(?![.,]?\w)", re.IGNORECASE)
    labelled = [each for each in assignments if item_id.startswith("A") and label.match(each.title)]
    return _ids(labelled) or (item_id,)


def find_numbered(
    text: str,
    words: Sequence[Word],
    assignments: Sequence[Item],
    materials: Sequence[Item],
    spelling: Spelling,
) -> Iterator[Name]:
    """Ids, and nouns with a number or a place: "A2", "homework #2", "the 2nd quiz", "die letzte Aufgabe"."""
    texts = [*(word.text for word in words), "", ""]
    for at, word in enumerate(words):
        after = at + 1
        while after < at + 3 and texts[after] in _BEFORE_NUMBERS:
            after += 1
        if word.text in _ID_LETTERS and (digits := re.fullmatch(r"0*([1-9][0-9]{0,14})", texts[after])):
            between = text[word.end : words[after].start]
            is_spaced = text[word.start] == "A" and between == " " and not _is_amount(texts[after + 1 :])
            if is_spaced or between in {"", "-"}:
                ids = ids_meant(word.text.upper() + digits[1], assignments)
                is_quiz = any(each.id in ids and each.is_quiz for each in assignments)
                yield Name(Form.ID, at, after + 1, ids, "quiz" if is_quiz else _ID_LETTERS[word.text])
        noun = spelling.corrected(word.text)
        if (sort := _SORTS.get(noun)) is None:
            continue
        kind, items = KINDS.get(noun, ""), materials if sort == "material" else assignments
        is_amount = noun not in {"hw", "ha", "week", "woche"} and _is_amount(texts[after + 1 : after + 3])
        if (count := number(texts[after])) is not None and not is_amount:
            ids = _with_number(kind, count, items) if kind else (f"{sort[0].upper()}{count}",)
            yield Name(Form.NUMBER, at, after + 1, ids, sort)
        elif kind and (place := ordinal(texts[max(0, at - 2) : at])):
            ids = _with_number(kind, place[0], items, is_ordinal=True)
            yield Name(Form.NUMBER, at - place[1], at + 1, ids, sort)
        elif kind and kind != "week" and texts[at - 1] in _LAST | _NEXT:
            ids = _nearest(kind, texts[:at], items)
            yield Name(Form.NEAREST, at - 1, at + 1, ids, sort)


def _is_amount(following: Sequence[str]) -> bool:
    """Whether the number before these words counts days or points: "the essay two days later"."""
    return next((word for word in following if word not in {"more", "extra"}), "") in _UNITS


def _with_number(
    kind: str, count: int, items: Sequence[Item], *, is_ordinal: bool = False
) -> tuple[str, ...]:
    """The items with this number in their titles. If titles have no numbers: the item at this place, for each
    way in which people may count."""
    meant = [each for each in items if is_of_kind(each, kind)]
    labels = {each: _title_numbers(each.title) for each in meant}
    if is_ordinal and kind not in READINGS:  # "Week 3 quiz" may be the first one
        labels = {each: {noun: own[noun] for noun in own.keys() - READINGS} for each, own in labels.items()}
    numbers = {each: {own[kind]} for each, own in labels.items() if kind in own}
    others = {each: set(own.values()) for each, own in labels.items() if own}
    if not numbers and (2 * len(others) > len(meant) or any(GENERAL & own.keys() for own in labels.values())):
        numbers = others
    if numbers:
        from_zero = is_ordinal and any(0 in own for own in numbers.values())
        return tuple(each.id for each, own in numbers.items() if own & {count, count - from_zero})
    titled = [each for each in meant if kind in _title_kinds(each.title)]
    plain = [each for each in meant if not _title_kinds(each.title) & _SPECIAL]
    groups = [titled if titled and kind in READINGS else meant]
    if kind in GENERAL:  # "homework 2" may or may not count the labs and essays
        groups += [titled, plain]
    orders = [
        _ids(order) for group in groups for order in (group, sorted(group, key=lambda each: each.due_in))
    ]
    found = {order[count - 1] for order in orders if 0 < count <= len(order)}
    if found and not is_ordinal and kind not in READINGS:
        # People go on saying "homework 3" after the second one was withdrawn.
        found.add(sorted([*_ids(meant), *_withdrawn_ids(items)], key=lambda each: int(each[1:]))[count - 1])
    found -= {each.id for each, own in others.items() if count not in own}
    if kind == "assignment" and not is_ordinal:
        found |= {f"A{count}"}.intersection(_ids(items))
    return tuple(sorted(found, key=lambda each: int(each[1:])))


def _withdrawn_ids(items: Sequence[Item]) -> list[str]:
    """The ids of withdrawn assignments. Students see only the gap, and a longer gap at the beginning is an
    earlier term."""
    numbers = {int(each.id[1:]) for each in items}
    first = min(numbers, default=0)
    of_term = range(1 if first == 2 else first, max(numbers, default=0))
    return [f"A{each}" for each in of_term if each not in numbers]


@text_cache(4096)
def _title_numbers(title: str) -> dict[str, int]:
    """A title's own numbers by kind: {"lab": 3} for "Lab 3: Sockets", {"": 3} for "03 Sockets"."""
    texts = ["", *(word.text for word in split(title) if word.text not in _BEFORE_NUMBERS)]
    counted = ((before, number(word)) for before, word in pairwise(texts) if before or word.isdecimal())
    return {
        KINDS.get(before, ""): count
        for before, count in counted
        if count is not None and (before in KINDS or not before)
    }


def _nearest(kind: str, before: Sequence[str], items: Sequence[Item]) -> tuple[str, ...]:
    """The items that are due next, or were due last. "When is the last quiz" may mean the final one."""
    is_next = before[-1] in _NEXT
    if kind in READINGS:
        return () if is_next else _ids(items[-1:])
    meant = [each for each in items if is_of_kind(each, kind)]
    side = [each.due_in for each in meant if (each.due_in >= 0) == is_next]
    dates = {min(side, key=abs, default=None)}
    asks_ahead = any(
        one in {"when", "wann"} and other in {"is", "ist", "does", "will"} for one, other in pairwise(before)
    )
    if not is_next and before[-1] != "previous" and (asks_ahead or not side):
        dates.add(max((each.due_in for each in meant), default=None))
    return tuple(each.id for each in meant if each.due_in in dates)


@text_cache(4096)
def _title_words(title: str) -> tuple[str, ...]:
    words = (word.text for word in split(title) if word.text.isalnum() and word.text not in _FILLERS)
    return tuple(dict.fromkeys(words))


def find_titles(words: Sequence[Word], items: Sequence[Item], spelling: Spelling) -> Iterator[Name]:
    """Runs of words from one title, and its initials. Each name has one id, and names can overlap."""
    shared = Counter(word for each in items for word in _title_words(each.title))
    texts = [word.text for word in words]
    meant = {
        typed: {
            word
            for word in shared
            if _comparison_key(typed) == _comparison_key(word) or spelling.resembles(typed, word)
        }
        for typed in set(texts)
    }
    for item in items:
        title, sort = _title_words(item.title), "quiz" if item.is_quiz else "assignment"
        initials = "".join(word[0] for word in title)
        is_term = len(initials) > 2 and initials not in KINDS and initials in texts  # "rpc"
        if is_term and not spelling.is_common(initials):
            yield Name(Form.TITLE, texts.index(initials), texts.index(initials) + 1, (item.id,), sort)
        in_title = [meant[typed].intersection(title) for typed in texts]
        for start, end in _spelled_otherwise(texts, in_title, item.title, spelling):
            in_title[start:end] = [set()] * (end - start)
            yield Name(Form.TITLE, start, end, (item.id,), sort, 1 + end - start)
        for start, end, found in runs(texts, in_title):
            weight = sum(1 / shared[word] for word in found) + len(found) / len(title)
            run = [spelling.corrected(typed) for typed in texts[start:end]]
            is_whole = len(found) == len(title) and len(run) > 1
            if is_whole or any(word.isalpha() and not spelling.is_common(word) for word in run):
                yield Name(Form.TITLE, start, end, (item.id,), sort, weight)
            # "Check my grade" is not about "Replication check", but "the check quiz" is.
            elif number(run[0]) is None and (run[0] in WORK or not _THINGS.isdisjoint(texts[end : end + 1])):
                yield Name(Form.COMMON, start, end, (item.id,), sort, weight / 2)


def _spelled_otherwise(
    texts: Sequence[str], in_title: Sequence[set[str]], title: str, spelling: Spelling
) -> Iterator[tuple[int, int]]:
    """The start and the end of each phrase of the title that is typed with other accents or spaces."""
    reached = 0
    for start, first in enumerate(texts):
        if start < reached or not first.isalnum() or first in _FILLERS:
            continue
        longest = start
        for end in range(start + 1, min(len(texts), start + len(title)) + 1):
            how = fit(typed := "".join(texts[start:end]), title)
            if not how:
                break
            # Chinese and Japanese have no spaces between their words.
            is_phrase = how >= Fit.PHRASE or (len(typed) > 1 and east_asian_width(typed[0]) == "W")
            if is_phrase and plain_words(texts[end - 1]):
                longest = end
        others = (texts[at] for at in range(start, longest) if not in_title[at] and texts[at] not in _FILLERS)
        if any(
            is_letter(word[0]) and len(word.encode()) > 1 and not spelling.is_common(word) for word in others
        ):
            reached = longest
            yield start, longest


@text_cache(65_536)
def _comparison_key(word: str) -> str | int:
    """The same for a word and its plural, for "3" and "three", and for all nouns of one kind."""
    return number(word) or KINDS.get(word) or word.removesuffix("s")


def runs(texts: Sequence[str], found: Sequence[set[str]]) -> Iterator[tuple[int, int, set[str]]]:
    """The start, the end and the matches of each run of words that have a match in `found`. Words such as
    "of" may stand within a run."""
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
