"""The kinds of fields in a form. The type of an argument declares its kind, so a command does not."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from typing import Generic, TypeVar

from bot.core.i18n import AnyText

T_co = TypeVar("T_co", covariant=True)


class Kind(Enum):
    LINE = "line"
    TEXT = "text"
    """Several lines."""
    NUMBER = "number"
    DECIMAL = "decimal"
    DATE = "date"
    """With a time, which can be left out."""
    DAY = "day"
    CHOICE = "choice"
    SWITCH = "switch"
    """A check box for "yes", where leaving the argument out means "no"."""
    PERSON = "person"
    FILES = "files"
    FIXED = "fixed"
    """The item that a form changes. It is only shown."""


@dataclass(frozen=True, slots=True)
class Input:
    kind: Kind
    choices: tuple[tuple[str, AnyText], ...] = ()
    """The words with their labels, if they are the same in every course."""
    time: str = ""
    """A form fills in this time, such as "08:00", when the user picks a day."""


@dataclass(frozen=True, slots=True)
class Parser(Generic[T_co]):
    """An Arg.parse that declares the field for its values."""

    read: Callable[[str], T_co]
    input: Input

    def __call__(self, word: str) -> T_co:
        return self.read(word)
