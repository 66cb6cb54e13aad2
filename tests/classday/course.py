"""What all scenes of the simulated course share."""

import asyncio
import re
from collections import Counter
from collections.abc import Callable, Coroutine, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import partial
from typing import Any

from bot.core.messages import Reply, Role
from tests.classday.chat import ZONE, Person, Unexpected, everything_shown
from tests.classday.model import DAY, Model, Notice
from tests.waiting import eventually

AT_ONCE = 8
"""People who type at the same time."""
WAIT_SECONDS = 60.0


@dataclass(frozen=True, slots=True)
class Scene:
    """Something that happens at a time of the course, counted from midnight of the first day."""

    at: timedelta
    name: str
    play: Callable[[], Coroutine[Any, Any, None]]
    with_kill: bool
    """Whether a node can be killed meanwhile."""


def scene(
    day: int,
    clock: str,
    name: str,
    act: Callable[..., Coroutine[Any, Any, None]],
    *arguments: object,
    with_kill: bool = True,
) -> Scene:
    """`clock` is a time of day, for example 16:30."""
    hours, minutes = map(int, clock.split(":"))
    at = day * DAY + timedelta(hours=hours, minutes=minutes)
    return Scene(at, name, partial(act, *arguments), with_kill)


@dataclass(slots=True)
class Course:
    people: Mapping[str, Person]
    """By chat."""
    now: Callable[[], datetime]
    first_day: datetime
    """Its midnight, in the course's zone."""
    sent: Callable[[], Counter[tuple[str, Notice]]]
    """How often each person was notified."""
    wrong: list[str]
    """A sentence for everything that differs from what it should be."""
    model: Model = field(init=False)

    def __post_init__(self) -> None:
        students = {chat for chat, person in self.people.items() if person.role is Role.STUDENT}
        self.model = Model(ZONE, students, {person.chat for person in self.instructors})
        self.model.assistants = {person.chat for person in self.assistants}
        self.model.sections = {chat: person.section for chat, person in self.people.items()}

    @property
    def instructors(self) -> list[Person]:
        return [person for person in self.people.values() if person.role is Role.INSTRUCTOR]

    @property
    def assistants(self) -> list[Person]:
        return [person for person in self.people.values() if person.role is Role.ASSISTANT]

    @property
    def students(self) -> list[Person]:
        return [self.people[chat] for chat in sorted(self.model.students)]

    def moment(self, at: timedelta) -> datetime:
        """By the clocks of the course's zone, also when summer time ends."""
        return self.first_day + at

    def typed(self, at: timedelta) -> str:
        """As somebody types this moment."""
        return f"{self.moment(at):%Y-%m-%d %H:%M}"

    def shown(self, at: timedelta) -> str:
        """As the bot shows this moment."""
        moment = self.moment(at)
        return f"{moment:%a} {moment.day} {moment:%b %Y %H:%M %Z}"

    async def wait_notified(self, kind: str = "") -> None:
        """Until everybody has the notifications of this kind, or all. Raises Unexpected."""

        def missing() -> list[object]:
            return [key for key in self.model.notices - self.sent() if kind in ("", key[1][0])]

        try:
            await eventually(lambda: not missing(), WAIT_SECONDS)
        except TimeoutError:
            raise Unexpected(f"missing notifications after {WAIT_SECONDS:.0f} s: {missing()}") from None

    def expect(self, reply: Reply, *parts: str) -> None:
        """Checks that the reply or its files contain these texts."""
        shown = everything_shown(reply)
        self.wrong += [f"{part!r} is missing in: {shown}" for part in parts if part not in shown]


async def concurrently(acts: Iterable[Coroutine[Any, Any, Any]]) -> None:
    """At most AT_ONCE at a time. Raises the first error after all have ended."""
    limit = asyncio.Semaphore(AT_ONCE)

    async def limited(act: Coroutine[Any, Any, Any]) -> None:
        async with limit:
            await act

    outcomes = await asyncio.gather(*map(limited, acts), return_exceptions=True)
    for outcome in outcomes:
        if isinstance(outcome, BaseException):
            raise outcome


def id_in(reply: Reply, letter: str) -> str:
    """The first id in the reply or its buttons that starts with `letter`, for example A1."""
    data = (button.data for row in reply.buttons for button in row)
    match = re.search(rf"\b{letter}\d+\b", " ".join((reply.text.plain, *data)))
    if match is None:
        raise Unexpected(f"no id {letter}… in: {reply.text.plain}")
    return match[0]
