"""Finds the people whom a text names."""

import re
from collections.abc import Mapping, Sequence

from documents.language.person_names.words import NameWord, name_words, spellings
from documents.language.stop_words import STOP_WORDS

_WORD = re.compile(r"\w+")
_LETTERS_MIN = 3
"""Shorter names, such as Li, are only found as part of the full name."""


def people_named_in(text: str, names: Mapping[str, str]) -> list[str]:
    """Returns those whose full name, first name, last name or username is in the text, as "Ben Lee (ben)".
    `names` are by username. A name that is also a common word, such as Will, counts only in the full name."""
    # Word by word, so that the cache of names keeps no whole texts.
    typed = [word for each in text.split() for word in name_words(each)]
    used = NameWord().union(*typed)
    candidates = {
        username: name for username, name in sorted(names.items()) if used & spellings(f"{username} {name}")
    }
    full_names = {username: _places(name_words(name), typed) for username, name in candidates.items()}
    # "Ben Lee" does not name Ann Lee.
    in_full_names = set[int]().union(*full_names.values())
    rest = [NameWord() if at in in_full_names else word for at, word in enumerate(typed)]
    capitalised = {each for word in _WORD.findall(text) if word[0].isupper() for each in spellings(word)}
    named = []
    for username, name in candidates.items():
        words = name_words(name)
        last_names = ([word] for word in words[1:] if word & capitalised)
        parts = filter(_is_distinctive, (name_words(username), words[:1], *last_names))
        if full_names[username] or any(_places(part, rest) for part in parts):
            named.append(f"{name} ({username})")
    return named


def _places(name: Sequence[NameWord], text: Sequence[NameWord]) -> set[int]:
    """Returns the indexes of the words of the text that spell the name."""
    places: set[int] = set()
    for start in range(len(text) - len(name) + 1):
        if all(word & text[at] for at, word in enumerate(name, start)):
            places.update(range(start, start + len(name)))
    return places


def _is_distinctive(name: Sequence[NameWord]) -> bool:
    written = " ".join(min(word) for word in name)
    return len(written) >= _LETTERS_MIN and not STOP_WORDS.issuperset(_WORD.findall(written))
