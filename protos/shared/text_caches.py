"""Caches whose keys or results have words that people wrote. Nodes, bots and the tutor clear them all after
an erasure."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from threading import Lock
from typing import Any, TypeVar, cast
from weakref import WeakSet

_Function = TypeVar("_Function", bound=Callable[..., Any])

_caches: WeakSet[Any] = WeakSet()
_lock = Lock()


def text_cache(size: int) -> Callable[[_Function], _Function]:
    """An `lru_cache` that `clear_text_caches` clears."""

    def decorate(function: _Function) -> _Function:
        cached = lru_cache(size)(function)
        with _lock:
            _caches.add(cached)
        return cast("_Function", cached)

    return decorate


def clear_text_caches() -> None:
    with _lock:
        for cached in _caches:
            cached.cache_clear()
