"""Item ids: a letter for the kind and a number, such as A3.

The kinds here are used by several domains. A new kind can be defined beside its collection.
"""

from dataclasses import dataclass

from peewee import Model

from lms_cluster.errors import LmsError, lms_error
from protos.shared import fixed_unicode
from storage.state.sets import rows_by_key

_DIGITS_MAX = 15
"""More than any id has, and small enough for SQLite."""


@dataclass(frozen=True, slots=True)
class IdKind:
    letter: str
    noun: str
    """As in "There is no team T3." """

    def id(self, number: int) -> str:
        return f"{self.letter}{number}"

    def number(self, id_: str) -> int | None:
        """The number in the id, or None if the id is not of this kind. A lower-case letter is accepted."""
        letter, digits = fixed_unicode.upper(id_[: len(self.letter)]), id_[len(self.letter) :]
        well_formed = letter == self.letter and digits.isascii() and fixed_unicode.isdigit(digits)
        return int(digits) if well_formed and len(digits) <= _DIGITS_MAX else None

    def unknown(self, id_: str) -> LmsError:
        return lms_error("NO_SUCH_ITEM", kind=self.noun, id=id_)

    def existing[Row: Model](self, model: type[Row], id_: str) -> Row:
        """The row with the number in this id. Raises LmsError NO_SUCH_ITEM."""
        number = self.number(id_)
        if number is None or (row := rows_by_key(model, [number]).get(number)) is None:
            raise self.unknown(id_)
        return row


MATERIAL = IdKind("M", "material")
ASSIGNMENT = IdKind("A", "assignment")
SUBMISSION = IdKind("S", "submission")
QUERY = IdKind("Q", "question")
ANNOUNCEMENT = IdKind("N", "announcement")
EXTENSION = IdKind("E", "extension")
COMMENT = IdKind("C", "comment")
REGRADE = IdKind("R", "regrade")
REVIEW = IdKind("B", "review")
TEAM = IdKind("T", "team")
SCHEDULED = IdKind("P", "scheduled item")
WEEK = IdKind("W", "week")
TERM = IdKind("", "term")
AUDIT = IdKind("", "audit")
"""The id is the index of the log entry."""
