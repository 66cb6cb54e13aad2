"""Lets the registry for scripts replace a function that a command calls."""

from collections.abc import Callable, Mapping
from typing import Any, Concatenate, Protocol


class _Replacements(Protocol):
    @property
    def replacements(self) -> Mapping[object, Callable[..., Any]]: ...


class HasRegistry(Protocol):
    @property
    def registry(self) -> _Replacements: ...


class Replaceable[C: HasRegistry, **P, R]:
    """Decorates a function whose first parameter is the chat. The function is written for people, and
    `bot.commands.for_scripts` has the one that runs for a script."""

    def __init__(self, for_people: Callable[Concatenate[C, P], R]) -> None:
        self.for_people = for_people

    def __call__(self, chat: C, /, *args: P.args, **options: P.kwargs) -> R:
        replacements = chat.registry.replacements
        function: Callable[Concatenate[C, P], R] = replacements.get(self, self.for_people)
        return function(chat, *args, **options)
