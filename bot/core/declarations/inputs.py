"""The kinds of fields in a form. The type of an argument declares its kind, so a command does not."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from enum import Enum

from bot.core.declarations.meanings import Meaning
from bot.core.i18n import AnyText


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
    TIME = "time"
    """A time of day. Only for a column."""
    SEVERAL = "several"
    """Any number of choices, whose words have spaces between them. Only for a column."""
    FOR_EACH = "for_each"
    """A number for each choice in the row's first SEVERAL, as words `choice=number`. Only for a column."""


Cells = Sequence[str]
"""A row, with a text for each column."""
ROW_NAME = "@"
"""Begins the word for a row of another field. The row's first cell follows, percent-encoded."""


@dataclass(frozen=True, slots=True)
class Column:
    label: AnyText
    kind: Kind
    parse: Callable[[str], object] = str
    """Raises BadValue."""
    choices: tuple[tuple[str, AnyText], ...] = ()
    people: str = ""
    """The choices are "students" or "everybody", and the page asks for them."""
    preset: str = ""
    """A row is empty if its columns without a preset are."""
    later_preset: str = ""
    """Replaces the preset in a row that is added below another one."""
    required: bool = True
    is_unique: bool = False
    is_summed: bool = False
    leaves_sum: bool = False
    """This switch takes its row out of the sum."""
    only_for: tuple[str, ...] = ()
    """A row has this column only if its first cell is one of these."""
    names_from: str = ""
    """The rows of this argument are choices too, even before they are saved. Rows can share these choices."""

    def is_in(self, row: Cells) -> bool:
        return not self.only_for or row[0] in self.only_for

    def shown(self, cell: str, row: Cells) -> str:
        """What was entered into a column that the row no longer has does not count."""
        return cell if self.is_in(row) else self.preset


@dataclass(frozen=True, slots=True)
class Rows:
    """The fields for a value that has a syntax: a list, or a single row of parts."""

    columns: tuple[Column, ...]
    read: Callable[[str], Sequence[Cells]]
    """From the typed value. Raises BadValue."""
    write: Callable[[Sequence[Cells]], str]
    """The typed value for rows with valid cells. `read` must return the same values for it."""
    add: AnyText = ""
    """The label of the button that adds a row."""
    most: int = 1
    hint: AnyText = ""
    is_ordered: bool = False
    shown_min: int = 0
    """A form adds empty rows until it has so many."""
    is_for: Callable[[str], bool] = lambda word: True
    """Whether a form shows this value as rows. Otherwise it has the plain field."""


@dataclass(frozen=True, slots=True)
class Input:
    kind: Kind
    choices: tuple[tuple[str, AnyText], ...] = ()
    """The words with their labels, if they are the same in every course."""
    time: str = ""
    """A form fills in this time, such as "08:00", when the user gives only a day."""
    rows: Rows | None = None
    """A form shows them instead of the plain field."""
    meaning: Meaning | None = None
    """For all arguments with this field."""
    autocomplete: str = "off"
    """What a browser may fill in, such as "name"."""


@dataclass(frozen=True, slots=True)
class Parser[T_co]:
    """An Arg.parse that declares the field for its values."""

    read: Callable[[str], T_co]
    input: Input

    def __call__(self, word: str) -> T_co:
        return self.read(word)
