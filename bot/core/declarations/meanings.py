"""How an argument says what its value means, so that it can be read from a sentence."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any


class Sort(Enum):
    """A sort that several commands share has its reader in `bot.understanding.values`."""

    TEXT = auto()
    WORD = auto()
    """A choice, or another short value that the parser checks."""
    OFFERED = auto()
    """The label of one of its `choices`."""
    LIST = auto()
    SEARCH = auto()
    """A part of a person's name."""
    NUMBER = auto()
    RANGE = auto()
    FACTOR = auto()
    GRADE = auto()
    """A letter or a percentage."""
    SCALE = auto()
    """A range of grades with its step and pass mark. A sentence has only one."""
    MARKS = auto()
    """The points for a piece of work."""
    SIGNED_POINTS = auto()
    SCORE = auto()
    """A supposed one: points, a share or a letter."""
    LIMIT = auto()
    """A score or a total to compare with."""
    WORK_STATE = auto()
    DATE = auto()
    DAYS = auto()
    TIME = auto()
    HOURS = auto()
    ZONE = auto()
    ITEM = auto()
    WEEK = auto()
    TOPIC = auto()
    """A week, or any other words."""
    TERM = auto()
    PEOPLE = auto()
    NEW_NAME = auto()
    SECTION = auto()
    TEAMS = auto()
    PENALTY = auto()
    NAMED_NUMBERS = auto()
    """Rows of a name and a number, such as a rubric."""
    GROUPS = auto()
    RULES = auto()
    COLUMNS = auto()


class Unit(Enum):
    """A unit of time has its seconds as the value."""

    MEGABYTES = 0
    SECONDS = 1
    MINUTES = 60
    DAYS = 24 * 60 * 60


@dataclass(frozen=True, slots=True)
class Reader:
    """Its functions get a `Slot` of `bot.understanding.values`."""

    read: Callable[[Any], Awaitable[list[str]]]
    """Returns a value for each row. May raise BadValue and LmsError."""
    parts: str = ""
    """The parts of tags that it reads, with spaces between them."""
    references: str = ""
    """The fixed values that it resolves. Any other is the argument's word."""
    subtracts: bool = False
    """It reads `except`, even if the argument has no span."""
    add: Callable[[Any, str], Awaitable[list[str]]] | None = None
    """Adds a difference that `read` has noted to the stored value of the slot's target."""


@dataclass(frozen=True, slots=True)
class Meaning:
    """Texts, choices, numbers without a unit, dates, ids and people need none."""

    sort: Sort
    unit: Unit | None = None
    letters: str = ""
    """Those of the ids that it takes besides other words. For a text: of the items whose text it replaces."""
    separator: str = ""
    """It takes several values, with this between them. For a text: old words and their replacement."""
    counts_from: str = ""
    """The argument from whose date a period counts, if this one has no value yet."""
    counts_from_now: bool = False
    """A period says how long something lasts, and not how far its date moves."""
    is_last_question: bool = False
    """A sentence without this value is about the user's last question."""
    takes_withdrawn: bool = False
    """It can also name an item that is withdrawn, or hidden from students."""
    unclear_word: str = ""
    """The value that makes the command ask."""
    reader: Reader | None = None
    """The command's own, in place of that of the sort. Without parts, it reads the same tags."""
