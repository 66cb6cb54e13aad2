"""Checks that only one Telegram bot acts at a time.

Telegram takes no fencing token, so a bot that was paused and replaced may finish the requests that it began
before the pause. It may begin no other until it can have won the lease back.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from bot.state.standby.lease import WAIT_SECONDS

APART_SECONDS_MIN = 1.0
"""Requests of different bots that arrive closer together show that both have acted."""


@dataclass(frozen=True, slots=True)
class Request:
    bot: str
    method: str
    begun_at: float
    arrived_at: float


@dataclass(frozen=True, slots=True)
class Pause:
    """A pause during which the other bot took over."""

    bot: str
    ended_at: float

    def has_delayed(self, request: Request) -> bool:
        return request.bot == self.bot and request.begun_at < self.ended_at <= request.arrived_at

    def forbids(self, request: Request) -> bool:
        return request.bot == self.bot and 0 <= request.begun_at - self.ended_at < WAIT_SECONDS


def violations(requests: Sequence[Request], pauses: Sequence[Pause]) -> Iterator[str]:
    """`requests` are in the order of their arrival."""
    for request in requests:
        if any(pause.forbids(request) for pause in pauses):
            yield f"{request.bot} has begun {request.method} after its pause, without the lease"
    undelayed = [each for each in requests if not any(pause.has_delayed(each) for pause in pauses)]
    for earlier, later in pairwise(undelayed):
        if earlier.bot != later.bot and (apart := later.arrived_at - earlier.arrived_at) < APART_SECONDS_MIN:
            yield f"both bots have called Telegram within {apart:.2f} s"
