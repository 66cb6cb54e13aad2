"""The people of a list with pages. Its reply has only one page, and "them" means all."""

import asyncio
from collections.abc import Callable, Coroutine, Iterable, Sequence
from contextvars import ContextVar, copy_context
from dataclasses import dataclass
from typing import Any

ReadAll = Callable[[], Coroutine[Any, Any, Sequence[object]]]


@dataclass(frozen=True, slots=True)
class Listed:
    items: Sequence[object]
    read_all: ReadAll | None = None
    """Set if `items` are only one page."""
    names_people: bool = True
    """False if the reply's buttons may name them instead, because it shows the whole list."""


LISTED: ContextVar[list[Listed] | None] = ContextVar("listed", default=None)
"""The lists that were made since the last reply."""


def note_list(items: Sequence[object], read_all: ReadAll | None = None, *, names_people: bool = True) -> None:
    if (found := LISTED.get()) is not None:
        found.append(Listed(items, _in_this_context(read_all) if read_all else None, names_people))


def _in_this_context(read: ReadAll) -> ReadAll:
    """Keeps what `read` reads out of the notes on a later reply (bot/client/reads.py)."""
    context = copy_context()

    async def read_later() -> Sequence[object]:
        return await asyncio.create_task(read(), context=context)

    return read_later


def people_of(items: Iterable[object], *, hides_names: bool) -> tuple[str, ...]:
    """An item is a person, or the work of a student."""
    fields = ("username",) if hides_names else ("username", "student")
    found = (getattr(item, field, "") for item in items for field in fields)
    return tuple(username for username in found if username and isinstance(username, str))
