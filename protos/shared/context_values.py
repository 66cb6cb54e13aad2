"""Sets a context variable for the duration of a `with` block."""

from contextvars import ContextVar
from typing import Any


class ContextValue[T]:
    """A class, because `contextlib.contextmanager` is slower, and apply enters several for each log entry."""

    __slots__ = ("_token", "_value", "_variable")

    def __init__(self, variable: ContextVar[Any], value: T) -> None:
        self._variable, self._value = variable, value

    def __enter__(self) -> T:
        self._token = self._variable.set(self._value)
        return self._value

    def __exit__(self, *_: object) -> None:
        self._variable.reset(self._token)
