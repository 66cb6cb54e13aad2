"""Caches whose keys or results have words that people wrote. Nodes, bots and the tutor clear them all after
an erasure."""

from collections.abc import Callable
from functools import lru_cache
from threading import Lock
from typing import Any, Protocol, cast
from weakref import WeakSet


class _Cache(Protocol):
    def cache_clear(self) -> None: ...


_caches: WeakSet[_Cache] = WeakSet()
_lock = Lock()


def text_cache[Function: Callable[..., Any]](size: int) -> Callable[[Function], Function]:
    """An `lru_cache` that `clear_text_caches` clears."""

    def decorate(function: Function) -> Function:
        cached = lru_cache(size)(function)
        clear_after_erasures(cached)
        return cast("Function", cached)

    return decorate


def clear_after_erasures(cache: _Cache) -> None:
    with _lock:
        _caches.add(cache)


def clear_text_caches() -> None:
    with _lock:
        for cached in _caches:
            cached.cache_clear()
