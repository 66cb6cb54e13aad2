"""Lets a test delay or refuse the client's calls for one kind of item or request."""

from collections.abc import Awaitable, Callable
from functools import partial

import pytest

from bot.client import LmsClient

Proceed = Callable[[], Awaitable[object]]


def intercept(
    patch: pytest.MonkeyPatch, method: str, kind: type, instead: Callable[[Proceed], Awaitable[object]]
) -> None:
    """Runs `instead` for each call of `method` with this kind. Its argument makes the real call."""
    original = getattr(LmsClient, method)

    async def call(lms: LmsClient, *arguments: object, **options: object) -> object:
        proceed = partial(original, lms, *arguments, **options)
        is_meant = any(each is kind or type(each) is kind for each in (*arguments, *options.values()))
        return await (instead(proceed) if is_meant else proceed())

    patch.setattr(LmsClient, method, call)
