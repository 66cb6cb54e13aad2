"""Removes the names of the course's people from a text for the FAQ. Staff see the result, and can change it.

The result must not depend on who wrote the text, because that would show who has a pseudonym.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from functools import cache
from typing import Final

from documents.language.stop_words import STOP_WORDS
from lms_cluster.classroom.people.accounts import is_person
from protos.shared import fixed_unicode
from protos.texts import search_words, without_umlauts
from storage.state.models.people import User
from storage.state.search import materials_containing
from storage.state.sets import tuples

REMOVED_NAME: Final = "[…]"
_ID_CHARACTERS_MIN: Final = 4
_CONTEXT_CHARACTERS: Final = 20

_WORD = fixed_unicode.Pattern(r"[^\W_]+")
_ID = re.compile(r"[A-Za-z0-9]+(?:[._@+-][A-Za-z0-9]+)*")
_CODE = re.compile(r"`[^`]+`")
_WITHIN_NAME: Final = (" ", ", ", "-", "_", ".", ". ", "'", "’")
_BEFORE_PERSON = re.compile(
    r"(?<![a-z])(?:(?:hi|hey|hello|dear|thanks|thank you|thx|cheers|regards|hallo|danke)[,!]?[ \n]+"
    r"|@|(?:users|home)[/\\]+)\Z"
)
_BEFORE_SIGNATURE = re.compile(r"(?:[.?!] |\n)[-–—~ ]*\Z")


class TypedNames:
    def __init__(self, past_term: int) -> None:
        """Knows the staff, today's students, and those of `past_term`."""
        self._owners: dict[str, set[str]] = defaultdict(set)
        """The usernames of those whose name has a word."""
        self._ids: set[str] = set()
        self._unspaced: set[str] = set()
        self._is_in_materials = cache(lambda phrase: materials_containing([phrase]).exists())
        people = User.select(User.display_name, User.username, User.email, User.sourced_id)
        for name, username, *ids in tuples(people.where(is_person(), User.left_term.in_([0, past_term]))):
            words = search_words(name)
            for word in (*words, *search_words(without_umlauts(name)), username):
                self._owners[word].add(username)
            self._ids |= {fixed_unicode.lower(each) for each in (username, *ids) if each not in words}
            if len(joined := "".join(_WORD.findall(name))) > 1 and all(map(fixed_unicode.is_wide, joined)):
                self._unspaced |= {name, joined}

    def removed_from(self, text: str) -> str:
        for name in sorted(self._unspaced, reverse=True):
            text = text.replace(name, REMOVED_NAME)
        text = _ID.sub(lambda found: REMOVED_NAME if self._is_id(found[0]) else found[0], text)
        parts, copied = [], 0
        for start, end in self._names_in(text):
            parts += [text[copied:start], REMOVED_NAME]
            copied = end
        return "".join([*parts, text[copied:]])

    def _is_id(self, word: str) -> bool:
        """A username or a student number can be a word of the subject, such as "root" or "1024"."""
        is_known = len(word) >= _ID_CHARACTERS_MIN and fixed_unicode.lower(word) in self._ids
        return is_known and ("@" in word or not self._is_in_materials(word))

    def _names_in(self, text: str) -> Iterator[tuple[int, int]]:
        """Several words of one person's name are always a name."""
        words = list(_WORD.finditer(text))
        owners = [self._owners.get("".join(search_words(word[0])), set()) for word in words]
        in_code = {at for found in _CODE.finditer(text) for at in range(*found.span())}
        first = 0
        while first < len(words):
            end = first + 1
            while (
                end < len(words)
                and owners[first] & owners[end]
                and text[words[end - 1].end() : words[end].start()] in _WITHIN_NAME
            ):
                end += 1
            word, following = words[first], words[end : end + 2]
            if end > first + 1 or (owners[first] and self._is_name(word, following, word.start() in in_code)):
                yield word.start(), words[end - 1].end()
            first = end

    def _is_name(self, word: re.Match[str], following: list[re.Match[str]], is_code: bool) -> bool:
        """One word of a name can mean something else: "Will it", "max", "Taylor series"."""
        before = fixed_unicode.lower(word.string[max(0, word.start() - _CONTEXT_CHARACTERS) : word.start()])
        lower = fixed_unicode.lower(word[0])
        goes_on = bool(following) and word.string[word.end() : following[0].start()] in (" ", "-", "'", "’")
        if len(lower) < 2 or (lower in STOP_WORDS and goes_on):
            return False
        if _BEFORE_PERSON.search(before) or (not (following or is_code) and _BEFORE_SIGNATURE.search(before)):
            return True
        if is_code or word[0][0] != fixed_unicode.upper(word[0][0]):
            return False
        term = [each[0] for each in following[: 2 if following[0][0] == "s" else 1]] if goes_on else []
        return not (term and term[-1] not in STOP_WORDS and self._is_in_materials(" ".join([word[0], *term])))
