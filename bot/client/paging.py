"""Reads a list that the nodes return in pages."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import TypeVar

from bot.client import FETCHED_PAGES_MAX, Page

T = TypeVar("T")


async def all_pages(fetch: Callable[[str], Awaitable[Page[T]]]) -> list[T]:
    """All items of a paginated list. `fetch` takes a page token."""
    items: list[T] = []
    token = ""
    for _page in range(FETCHED_PAGES_MAX):
        page = await fetch(token)
        items.extend(page.items)
        if not (token := page.next_page):
            break
    return items
