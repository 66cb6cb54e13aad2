"""What the nodes have found in the files of a write."""

from collections.abc import Iterable
from contextlib import AbstractContextManager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Protocol

from bot.core.context import using


class Uploaded(Protocol):
    @property
    def name(self) -> str: ...

    @property
    def sha256(self) -> str: ...


SENT_WITH: ContextVar[tuple[Uploaded, ...]] = ContextVar("sent_with", default=())


@dataclass(frozen=True, slots=True)
class DoubtfulFile:
    name: str
    """Empty for the instructions of an assignment."""
    sha256: str
    line: str
    """Names the file and its findings."""
    on_hold: bool
    """Its week is published without it."""
    is_attachment: bool


def sent_together(files: Iterable[Uploaded]) -> AbstractContextManager[None]:
    """For files that become items of their own, so that the nodes compare each with the others."""
    return using(SENT_WITH, tuple(each for each in files if each.sha256))
