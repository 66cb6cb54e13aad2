"""Reads how people say who they are: "Hi, I'm José García (4711)", "garcia, jose", "jose@school.example"."""

import re
from dataclasses import dataclass

from protos.limits import DISPLAY_NAME_CHARACTERS_MAX
from protos.texts import search_words, without_umlauts

USERNAME_CHARACTERS_MAX = 26
"""Leaves room for a number."""

_EMAIL = re.compile(r"[\w.+'-]+@[\w-]+(?:\.[\w-]+)*")
_GROUPED_DIGITS = re.compile(r"(?<=\d)[ .-](?=\d)")
_WITH_DIGIT = re.compile(r"\w[\w.-]*\d\w*|\d")
_GREETING = re.compile(
    r"^\W*(?:(?:hi|hello|hey|hallo|moin|servus|guten tag|good morning)\b\W*)?"
    r"(?:(?:i['’]?m|i am|it['’]s|this is|my name is|my name['’]s|ich bin|ich hei(?:ß|ss)e|mein name ist"
    r"|hier ist|name)\b[\s:]+)?",
    re.IGNORECASE,
)
_LABEL = re.compile(
    r"\b(?:(?:and|und) )?(?:(?:my|meine) )?"
    r"(?:student[ -]?(?:number|no|id)|matr(?:ikel)?[. -]*(?:nummer|nr)|e-?mail(?:[ -]?add?resse?)?"
    r"|user ?name|benutzername|number|nummer|nr|id)\b\.?(?: (?:is|ist|lautet)\b)?"
    r"|\b(?:thanks|thank you|please|danke|bitte)\b",
    re.IGNORECASE,
)
_NOT_OF_A_NAME = re.compile(r"""[\s:;()\[\]<>"“”„/|#!?*_=+@]+""")


@dataclass(frozen=True, slots=True)
class Introduction:
    name: str
    """As typed, with the given name first. May be empty."""
    emails: tuple[str, ...]
    ids: tuple[str, ...]
    """Words with a digit: student numbers and usernames."""

    @property
    def display_name(self) -> str:
        name = self.name.title() if self.name.islower() else self.name
        return name[:DISPLAY_NAME_CHARACTERS_MAX].strip()

    @property
    def username(self) -> str:
        return username_for(self.name)


def username_for(name: str) -> str:
    """Returns the username for a new account, such as "ada.lovelace". Apply uses this, so a change needs a
    new version of the rules."""
    words = [word for word in search_words(without_umlauts(name)) if word.isascii()]
    username = ".".join(words)[:USERNAME_CHARACTERS_MAX].strip(".")
    return username if len(username) > 1 else "student"


def read_introduction(typed: str) -> Introduction:
    emails = _EMAIL.findall(typed)
    rest = _LABEL.sub(" ", _GREETING.sub("", _GROUPED_DIGITS.sub("", _EMAIL.sub(" ", typed))))
    ids = _WITH_DIGIT.findall(rest)
    parts = [_name_in(part) for part in _WITH_DIGIT.sub(" ", rest).split(",")]
    parts = [part for part in parts if part]
    name = " ".join(reversed(parts) if len(parts) == 2 else parts)
    return Introduction(name, tuple(map(str.casefold, emails)), tuple(map(str.casefold, ids)))


def _name_in(text: str) -> str:
    """Removes signs and emoji that stand alone, and the full stop of a sentence."""
    words = [word for word in _NOT_OF_A_NAME.split(text) if any(map(str.isalpha, word))]
    return " ".join(word.rstrip(".") if len(word) > 3 else word for word in words)
