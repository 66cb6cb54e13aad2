"""Fills the placeholders of a text of the catalog, and keeps the commands that it names as values.

A command after a word and at the end of a clause is a kind of placeholder, as in "You can search in /users."
A page shows its title instead. Any other command begins a line to type, and is ordinary text. So is whatever
users have written, because it can only be the value of a placeholder.
"""

import re
from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import cache
from string import Formatter
from typing import NamedTuple, Self

from documents.language.name_order import as_spoken

_COMMAND = re.compile(r"(?<=\w )(/[a-z]{2,32})(?=[.,:?](?:\s|$))")


class StoredName(str):
    """A person's name that is stored as "Gupta, Priya". As the value of a placeholder it reads "Priya Gupta".
    Elsewhere, as in a sorted list or an export, it is an ordinary string. The client makes these."""

    __slots__ = ()


class CommandName(str):
    """A command that a sentence names, such as "/users"."""

    __slots__ = ()

    def __str__(self) -> Self:
        return self


class TimeLeft(str):
    """The time until a deadline, such as "in 4 minutes", which a page counts down."""

    __slots__ = ("deadline",)

    deadline: datetime


class Sentence(str):
    """A text with a `CommandName` or a `TimeLeft` among its parts, of which `richtext` makes spans. An
    f-string or a slice of it is ordinary text."""

    __slots__ = ("parts",)

    parts: tuple[str, ...]

    def __str__(self) -> Self:
        """Keeps the parts on the way through a LazyText or an exception."""
        return self


_MORE_THAN_WORDS = frozenset({CommandName, TimeLeft, Sentence})


class _Placeholder(NamedTuple):
    name: str
    format_spec: str
    is_quoted: bool
    """It has "!r", as some messages of the nodes do."""

    def text_of(self, value: object) -> str:
        if isinstance(value, StoredName):
            value = as_spoken(value)
        if self.is_quoted:
            value = repr(value)
        if self.format_spec:
            return format(value, self.format_spec)
        return str(value)


def filled(template: str, values: Mapping[str, object]) -> str:
    """Returns the template with the values in its placeholders. Raises KeyError if one is missing."""
    parts = []
    for part in _parsed(template):
        parts.append(part if isinstance(part, str) else part.text_of(values[part.name]))
    return _sentence(parts)


def joined(texts: Iterable[object], separator: str) -> str:
    """Joins texts like `str.join`, and keeps their commands and times left. Empty ones are left out."""
    parts: list[str] = []
    for text in filter(None, map(str, texts)):
        if parts:
            parts.append(separator)
        parts.append(text)
    return _sentence(parts)


def counting_down(words: str, deadline: datetime) -> str:
    """Returns the words as a text that keeps their deadline."""
    part = TimeLeft(words)
    part.deadline = deadline
    return _sentence([part])


def _sentence(parts: list[str]) -> str:
    """Returns the parts as one text, which is a Sentence if it has a command or a time left."""
    text = "".join(parts)
    if _MORE_THAN_WORDS.isdisjoint(map(type, parts)):
        return text
    flat: list[str] = []
    for part in parts:
        flat += part.parts if isinstance(part, Sentence) else [part]
    sentence = Sentence(text)
    sentence.parts = tuple(flat)
    return sentence


@cache
def _parsed(template: str) -> list[str | _Placeholder]:
    """Splits a template into its words, commands and placeholders."""
    parts: list[str | _Placeholder] = []
    for place, piece in enumerate(_COMMAND.split(template)):
        if place % 2:
            parts.append(CommandName(piece))
            continue
        for words, name, format_spec, conversion in Formatter().parse(piece):
            parts.append(words)
            if name is not None:
                parts.append(_Placeholder(name, format_spec or "", conversion == "r"))
    return parts
