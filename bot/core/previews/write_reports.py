"""What the nodes report of each write by staff. The client collects the reports, so a command does nothing to
get them."""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from dataclasses import dataclass

from bot.core.context import using
from bot.core.i18n import LazyText


@dataclass(frozen=True, slots=True)
class WriteReport:
    """protos/lms/effects.proto describes the fields."""

    undo_id: str = ""
    can_undo: bool = False
    restores: tuple[LazyText, ...] = ()
    restores_count: int = 0
    final: LazyText | None = None
    notifies: bool = False
    unchanged: bool = False


_lists: ContextVar[tuple[list[WriteReport], ...]] = ContextVar("saved_writes", default=())


@contextmanager
def collecting_writes() -> Iterator[list[WriteReport]]:
    """The list gets the report of each write that is saved inside."""
    found: list[WriteReport] = []
    with using(_lists, (*_lists.get(), found)):
        yield found


def outside_undo() -> AbstractContextManager[None]:
    """For a side write that may stay when the command's main write is undone."""
    return using(_lists, ())


def collect_write(report: WriteReport) -> None:
    for found in _lists.get():
        found.append(report)
