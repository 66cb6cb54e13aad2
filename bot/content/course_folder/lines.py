"""The lines of the list that an instructor confirms."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from enum import Enum, auto

from bot.client import LmsClient

type Run = Callable[[LmsClient, str], Awaitable[object]]
"""Makes a change with this client, which has the consent to it, and with this request id."""


class Section(Enum):
    """The sections of the list, in the order in which they are shown."""

    QUESTION = auto()
    HELD_BACK = auto()
    CHOICE = auto()
    """A question about folders."""
    HIDE = auto()
    """A published material or an open assignment is hidden until its date."""
    UNPUBLISH = auto()
    CHANGE = auto()
    PUBLISH = auto()
    SCHEDULE = auto()
    UNPUBLISHED = auto()
    """A new or restored item that only staff see."""
    REFUSED = auto()
    KEPT = auto()
    """A decision in the chat stays in force."""
    LEFT_OUT = auto()
    WITHDRAW = auto()
    UNSYNCED = auto()
    """The withdrawal of an item that no sync has made."""
    CHOSEN = auto()
    """An earlier answer about folders."""
    OTHER = auto()
    """A file that is unchanged, or goes with an assignment or a text."""


class WorkSoFar(str):
    """A detail that counts an item's submissions and grades. One more does not make it another step."""

    __slots__ = ()


@dataclass(frozen=True)
class Line:
    section: Section
    name: str
    details: Sequence[str] = ()
    key: str = ""
    """Names the line in answers, and in errors. Empty if there is nothing to answer."""
    verbs: Sequence[str] = ()
    """The possible answers."""
    item_id: str = ""
    members: Sequence[str] = ()
    """The keys of the files or groups that an answer is for, if the line stands for several."""
    decides_points: bool = False
    """Whether it is about an assignment, a quiz, tests or grading. Such lines come first."""


@dataclass(frozen=True)
class Step(Line):
    """A line that changes the course."""

    run: Run = field(kw_only=True)
    effects: frozenset[int] = field(default=frozenset(), kw_only=True)
    """The digests of the effects that it had when it was planned."""
    runs_last: bool = field(default=False, kw_only=True)
    """The nodes must first know the other items of this sync, for example before a solution is published."""
