"""Caches whose keys or results have words that people wrote. Nodes, bots and the tutor clear them all after
an erasure."""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from threading import Lock
from typing import Any, Protocol, TypeVar, cast
from weakref import WeakSet

_Function = TypeVar("_Function", bound=Callable[..., Any])


class _Cache(Protocol):
    def cache_clear(self) -> None: ...


_caches: WeakSet[_Cache] = WeakSet()
_lock = Lock()


def text_cache(size: int) -> Callable[[_Function], _Function]:
    """An `lru_cache` that `clear_text_caches` clears."""

    def decorate(function: _Function) -> _Function:
        cached = lru_cache(size)(function)
        clear_after_erasures(cached)
        return cast("_Function", cached)

    return decorate


def clear_after_erasures(cache: _Cache) -> None:
    with _lock:
        _caches.add(cache)


def clear_text_caches() -> None:
    with _lock:
        for cached in _caches:
            cached.cache_clear()
