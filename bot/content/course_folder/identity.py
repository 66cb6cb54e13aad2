"""Finds the item of the course that each entry of the folder stands for.

An id or unchanged content is certain, and so is a correction in place. Everything else is a guess. A guess
becomes a question if the item is protected, did not come from a folder, or is from before its first week.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from difflib import SequenceMatcher
from typing import Any

from bot.content.course_folder.answers import ABOUT_IDENTITY, Answer, Verb
from bot.content.course_folder.origins import (
    CHOSEN_PREFIX,
    Described,
    Entry,
    Item,
    effective,
    encoded,
    remembered,
)

SIMILAR = 0.6
"""Two texts that share this part of their words may be the same task."""
SMALL_EDIT = 0.7
"""A corrected task shares at least this part of its words with the old one."""
CORRECTIONS_MAX = 3
SIMILAR_SPELLING = 0.8
WORD_LETTERS_MAX = 40
GUESSES_PER_SIGN = 20


def words_of(*texts: str) -> tuple[str, ...]:
    return tuple(word for text in texts for word in re.findall(r"\w+", text.casefold()))


@dataclass(frozen=True)
class _Guess[New, Old]:
    entry: Entry[New]
    item: Item[Old]
    similarity: float

    @property
    def rank(self) -> tuple[float, ...]:
        """The text counts most, because titles and paths change when a week is inserted."""
        entry, item = self.entry, self.item
        return (
            item.origin is not None,
            self.similarity if self.similarity >= SIMILAR else 0,
            entry.title == item.title,
            _is_in_place(entry, item),
            not item.withdrawn,
            entry.hint == item.hint,
            _title_similarity(entry, item),
        )


class Matching[New, Old]:
    """An entry that is in none of `pairs`, `questions` and `waiting` is new."""

    def __init__(
        self,
        entries: Sequence[Entry[New]],
        items: Sequence[Item[Old]],
        answers: Iterable[Answer],
        now: datetime,
    ) -> None:
        self.pairs: dict[Entry[New], Item[Old]] = {}
        self.questions: dict[Entry[New], Item[Old]] = {}
        self.waiting: dict[Entry[New], Item[Old]] = {}
        """Entries that may also be an item of `questions`, and wait for the answer about it."""
        self.in_doubt: set[Item[Old]] = set()
        """The items that an open question concerns."""
        self._free_entries = dict.fromkeys(entries)
        self._free_items = dict.fromkeys(sorted(items, key=lambda item: item.withdrawn))
        self._answers = {(key, item_id): verb for verb, key, item_id in answers if verb in ABOUT_IDENTITY}
        self._displaced: set[Item[Old]] = set()
        self._tasks_per_word = Counter(word for item in items for word in item.words)
        self._first_week = min((entry.week for entry in entries if entry.week is not None), default=0)
        self._pair_certain(now)
        self._pair_guessed()
        self.missing = [item for item in self._free_items if item not in self.in_doubt]
        """The items that the folder lacks."""

    def _pair_certain(self, now: datetime) -> None:
        def state(each: Described[Any]) -> str:
            return encoded(effective(each.settings, now))

        copies = Counter(entry.content for entry in self._free_entries)
        self._pair_by(lambda entry: entry.entry_id, lambda item: item.origin and item.origin.entry_id)
        # The entry has not changed.
        self._pair_by(
            lambda entry: (entry.path, encoded(entry.settings)),
            lambda item: item.origin and (item.origin.path, item.origin.settings),
        )
        # It says exactly what the course has: an export, or a sync that left no origin.
        self._pair_by(state, lambda item: not item.withdrawn and state(item))
        self._displaced = set(filter(self._is_displaced, self._free_items))
        self._pair_by(
            lambda entry: (entry.content, entry.settings.get("title"), entry.path),
            lambda item: item.origin and (item.origin.content, _synced_title(item), item.origin.path),
        )
        self._pair_by(
            lambda entry: (entry.content, entry.settings.get("title")),
            lambda item: item.origin and (item.origin.content, _synced_title(item)),
            unique=True,
        )
        # A text that several entries share, such as "See the book", identifies none of them.
        self._pair_by(
            lambda entry: copies[entry.content] == 1 and entry.content,
            lambda item: item.origin and item.origin.content,
            unique=True,
        )

    def _is_displaced(self, item: Item[Old]) -> bool:
        """Whether one entry has its title, and another its date, with the same content or none. This happens
        when numbered exams are renumbered, but also when they all move by a week."""
        if item.origin is None or not item.protected:
            return False
        title, due = _synced_title(item), remembered(item.origin).get("due")
        alike = [each.settings for each in self._free_entries if each.content == item.origin.content]
        has_other_date = any(each["title"] == title and each["due"] != due for each in alike)
        date_is_taken = any(each["due"] == due for each in alike)
        return has_other_date and (date_is_taken or item.origin.in_doubt)

    def _pair_by(
        self,
        key_of_entry: Callable[[Entry[New]], Hashable],
        key_of_item: Callable[[Item[Old]], Hashable],
        *,
        unique: bool = False,
    ) -> None:
        """Equal keys pair in their order, and empty keys not at all. With `unique`, a key pairs only if one
        entry and one item have it."""
        groups: dict[Hashable, tuple[list[Entry[New]], list[Item[Old]]]] = defaultdict(lambda: ([], []))
        for entry in self._free_entries:
            if key := key_of_entry(entry):
                groups[entry.kind, key][0].append(entry)
        for item in self._free_items:
            groups[item.kind, key_of_item(item)][1].append(item)
        for entries, items in groups.values():
            if not unique or len(entries) == len(items) == 1:
                for entry, item in zip(entries, items, strict=False):
                    if self._may_pair(entry, item) and item not in self._displaced:
                        self._take(entry, item, self.pairs)

    def _may_pair(self, entry: Entry[New], item: Item[Old]) -> bool:
        has_other_id = item.origin and entry.entry_id and item.origin.entry_id not in {"", entry.entry_id}
        is_other = has_other_id and not _may_have_lost_id(entry, item)
        if is_other and item.origin and item.origin.content != entry.content:
            return False
        return entry.kind == item.kind and self._answers.get((entry.key, item.id)) != Verb.NEW

    def _take(self, entry: Entry[New], item: Item[Old], into: dict[Entry[New], Item[Old]]) -> None:
        into[entry] = item
        del self._free_entries[entry], self._free_items[item]

    def _pair_guessed(self) -> None:
        guesses = sorted(
            self._guesses(), key=lambda each: (self._is_confirmed(each), each.rank), reverse=True
        )
        rivals: dict[Described[Any], list[_Guess[New, Old]]] = defaultdict(list)
        for guess in guesses:
            rivals[guess.entry].append(guess)
            rivals[guess.item].append(guess)
        was_renumbered = self._was_renumbered()
        for guess in guesses:
            entry, item = guess.entry, guess.item
            if entry not in self._free_entries or item not in self._free_items:
                continue
            others = [each for each in (*rivals[entry], *rivals[item]) if each is not guess]
            may_have_moved = was_renumbered or item in self._displaced
            is_corrected = _is_small_edit(guess, others) and self._keeps_own_words(guess)
            is_certain = self._is_confirmed(guess) or (is_corrected and not may_have_moved)
            self._take(entry, item, self.pairs if self._is_harmless(guess) or is_certain else self.questions)
        for entry, item in self.questions.items():
            self.in_doubt |= {item, *(each.item for each in rivals[entry] if each.item in self._free_items)}
            self.waiting |= {each.entry: item for each in rivals[item] if each.entry in self._free_entries}

    def _is_harmless(self, guess: _Guess[New, Old]) -> bool:
        """Whether a wrong guess loses nothing. A week that is sent alone must not replace an earlier one."""
        item, origin = guess.item, guess.item.origin
        if item.protected or origin is None:
            return item.withdrawn and not item.protected
        if _may_have_lost_id(guess.entry, item):
            return False
        return origin.week is None or origin.week >= self._first_week or _is_in_place(guess.entry, item)

    def _is_confirmed(self, guess: _Guess[New, Old]) -> bool:
        return self._answers.get((guess.entry.key, guess.item.id)) == Verb.SAME

    def _keeps_own_words(self, guess: _Guess[New, Old]) -> bool:
        """Whether most of the words remain that no other task has. Weekly sheets may differ in one number."""
        own = {word for word in guess.item.words if self._tasks_per_word[word] == 1}
        lost = Counter(guess.item.text) - Counter(guess.entry.text)
        return not lost or 2 * len(own & lost.keys()) < len(own)

    def _was_renumbered(self) -> bool:
        """Whether a file has taken the place of another one. Then a path proves nothing."""
        old_paths = {_synced_path(item) for item in (*self.pairs.values(), *self._free_items)} - {""}
        new_paths = {entry.path for entry in (*self.pairs, *self._free_entries)} - {""}
        return any(
            entry.path in old_paths or _synced_path(item) in new_paths
            for entry, item in self.pairs.items()
            if entry.path != _synced_path(item)
        )

    def _guesses(self) -> Iterator[_Guess[New, Old]]:
        by_sign = defaultdict(list)
        for item in self._free_items:
            for sign in _signs(item, _synced_path(item)):
                by_sign[sign].append(item)
        tasks = [item for item in self._free_items if item.words]
        for entry in self._free_entries:
            items = [item for sign in _signs(entry, entry.path) for item in by_sign[sign][:GUESSES_PER_SIGN]]
            items += [item for item in tasks if _resembles(entry, item)]
            for item in dict.fromkeys(items):
                if self._may_pair(entry, item):
                    yield _Guess(entry, item, _similarity(entry, item))


def _may_have_lost_id(entry: Entry[Any], item: Item[Any]) -> bool:
    """A file has no id of its own. If it is moved and edited at once, an answer gives it another one."""
    ids = entry.entry_id, item.origin.entry_id if item.origin else ""
    return all(each.startswith(CHOSEN_PREFIX) for each in ids)


def _signs(each: Described[Any], path: str) -> list[tuple[str, str]]:
    signs = {"path": path, "title": each.title.casefold(), "content": each.content, "hint": each.hint}
    return [(name, value) for name, value in signs.items() if value]


def _resembles(entry: Entry[Any], item: Item[Any]) -> bool:
    """Whether the entry may be this item. A similar title or the same due date is weak evidence: it counts
    only for a synced item that is protected, and so leads to a question, or has the same path."""
    if _similarity(entry, item) >= SIMILAR:
        return True
    if item.origin is None or item.withdrawn or not (item.protected or entry.path == item.origin.path):
        return False
    has_same_due = entry.settings["due"] == remembered(item.origin).get("due")
    return has_same_due or _title_similarity(entry, item) >= SIMILAR


def _is_small_edit[New, Old](guess: _Guess[New, Old], rivals: Iterable[_Guess[New, Old]]) -> bool:
    """Whether the entry is a correction in place, and every rival differs more than twice as much. An item
    with an open question never counts, even when its rivals have gone."""
    origin = guess.item.origin
    if origin is None or origin.in_doubt or not _is_in_place(guess.entry, guess.item):
        return False
    if not (guess.entry.document or _is_correction(guess.item.text, guess.entry.text)):
        return False
    difference = 1 - guess.similarity
    return guess.similarity >= SMALL_EDIT and all(1 - each.similarity > 2 * difference for each in rivals)


def _is_correction(old: Sequence[str], new: Sequence[str]) -> bool:
    """Whether the new text only adds words, or only corrects a few spellings and at most one number."""
    if len(old) != len(new):
        remaining = iter(new)
        return all(word in remaining for word in old)  # finds them in their order
    changes = [(before, after) for before, after in zip(old, new, strict=True) if before != after]
    words = [(before, after) for before, after in changes if not (before + after).isdecimal()]
    if len(changes) > CORRECTIONS_MAX or len(changes) - len(words) > 1:
        return False
    return all(
        len(before) <= WORD_LETTERS_MAX and SequenceMatcher(None, before, after).ratio() >= SIMILAR_SPELLING
        for before, after in words
    )


def _is_in_place(entry: Entry[Any], item: Item[Any]) -> bool:
    """Whether the entry has the item's synced path or, if it has no file, the item's synced title."""
    has_same_title = entry.settings.get("title") == _synced_title(item)
    return entry.path == _synced_path(item) and (bool(entry.path) or has_same_title)


def _similarity(entry: Entry[Any], item: Item[Any]) -> float:
    if entry.content and entry.content == item.content:
        return 1
    return float(entry.document in item.files) if entry.document else _overlap(entry.words, item.words)


def _title_similarity(entry: Entry[Any], item: Item[Any]) -> float:
    return _overlap(frozenset(words_of(entry.title)), frozenset(words_of(item.title)))


def _overlap(one: frozenset[str], other: frozenset[str]) -> float:
    """The Dice coefficient, from 0 to 1."""
    return 2 * len(one & other) / (len(one) + len(other)) if one and other else 0


def _synced_path(item: Item[Any]) -> str:
    return item.origin.path if item.origin else ""


def _synced_title(item: Item[Any]) -> str | None:
    """The digest of the title that the folder gave the item at the last sync."""
    return remembered(item.origin).get("title", item.settings.get("title"))
