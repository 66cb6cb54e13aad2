"""Guesses whom a name means that is not spelled as in the account. The user sees the guess first."""

import difflib
import re
from collections.abc import Mapping

from documents.language.name_search import Fit
from documents.language.person_names.typed_names import people_called
from documents.language.person_names.words import TITLES, spellings
from documents.language.words import content_words, is_slip, is_typo


def without_possessive(typed: str) -> str:
    """Returns "Ann" for "Ann's" and "@Ann,"."""
    return re.sub(r"['’`´]s?$", "", typed.strip(' "“”„@,:'), flags=re.IGNORECASE)


def people_like(typed: str, names: Mapping[str, str]) -> list[str]:
    """The usernames that a name in a sentence can mean, with a possessive or a typo. "Ben" is any Ben,
    also if it is somebody's username."""
    name = without_possessive(typed)
    name = name.title() if name.isalpha() else name
    for form, least in (name, Fit.WORDS), (name.removesuffix("s"), Fit.WORDS), (name, Fit.BEGINNING):
        if (match := people_called(form, names)).fit >= least:
            return list(match.usernames)
    words = [word for word in content_words(name) if word not in TITLES]

    def has(full_name: str, word: str) -> bool:
        return any(
            word == own or is_slip(word, own) or is_typo(word, f"{own}s") for own in spellings(full_name)
        )

    return [username for username, each in names.items() if words and all(has(each, word) for word in words)]


def _sound(name: str) -> str:
    return re.sub(r"(.)\1", r"\1", re.sub(r"(?<=[tk])h", "", name.replace("c", "k").replace("ph", "f")))


def people_nicknamed(typed: str, names: Mapping[str, str]) -> list[str]:
    """Those whose first name begins as the nickname does: "Ollie", "Tom", "Mike Smith"."""
    nickname, *rest = content_words(without_possessive(typed)) or [""]
    root = re.sub(r"(?<=...)(?:ie|ey|[eiy])$", "", nickname)
    if len(root) < 3:
        return []
    return [
        username
        for username, name in names.items()
        if _sound("".join(content_words(name)[:1])).startswith(_sound(root))
        and spellings(name).issuperset(rest)
    ]


def closest_person(typed: str, names: Mapping[str, str]) -> str | None:
    """The username of the person whose username or name is most like the words, or is among them."""
    known = {word: username for username, name in names.items() for word in (*spellings(name), username)}
    closest = difflib.get_close_matches(typed, known, n=1) or sorted(spellings(typed) & known.keys())
    return known[closest[0]] if closest else None
