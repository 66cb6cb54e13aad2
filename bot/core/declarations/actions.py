"""Actions and queries: requests that a page sends as data. Their results are no messages of the chat."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import cached_property
from inspect import signature
from typing import Annotated, Any, get_type_hints

from bot.core.i18n import AnyText
from bot.core.messages import Reply, Role

SignedInt = Annotated[int, range(-(2**31) + 1, 2**31)]
"""In a request, a plain `int` is never negative."""

Perform = Callable[[Any, Any], Awaitable[object]]
"""Takes the conversation and the request, and returns the result."""
Adapt = Callable[[Any, Reply], Reply]


@dataclass(frozen=True, slots=True)
class Nothing:
    """A request or a result without fields."""


class ActionRefused(Exception):
    """A refusal that also has a result, such as the present state of what the page has shown."""

    def __init__(self, why: AnyText, result: object) -> None:
        super().__init__(why)
        self.result = result


@dataclass(frozen=True)
class Action:
    name: str
    roles: frozenset[Role]
    perform: Perform
    writes: bool
    """False for a query."""
    adapt: Adapt | None = None
    """Changes the result, the refusal or the question before its references become titles."""
    is_field: bool = False
    """A write that a field sends by itself, before a deadline. It neither waits for the chat's turn nor
    changes the chat's state, and gets Delay.entered_at."""

    @cached_property
    def request_type(self) -> Any:
        _chat, request = signature(self.perform).parameters
        return get_type_hints(self.perform)[request]

    @property
    def result_type(self) -> Any:
        return get_type_hints(self.perform)["return"]
