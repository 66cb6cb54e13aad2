"""Finds the effects of a command by running it up to its first write, which the client only previews.

A rehearsal can read and nothing else. Any other use of the chat or the nodes ends it.
"""

from collections.abc import Awaitable, Callable
from contextlib import suppress
from contextvars import ContextVar

from bot.core.bad_values import BadValue
from bot.core.context import using
from bot.core.errors import BadArgument, LmsError
from bot.core.previews.effects import EffectsChanged, Preview, collecting_previews

REHEARSING: ContextVar[bool] = ContextVar("rehearsing", default=False)


class EndOfRehearsal(BaseException):
    """No handler of a command's errors may catch it."""


async def rehearse(
    run: Callable[[], Awaitable[object]], rejected: list[BadArgument] | None = None
) -> list[Preview]:
    """Returns nothing if `run` reaches no write. `rejected` gets an argument that it would ask for again.
    Other errors are left to the real run. Give `run` a new `Consent`, so that it cannot change the user's."""
    with (
        using(REHEARSING, True),
        collecting_previews() as previews,
        suppress(EndOfRehearsal, LmsError, BadValue),
    ):
        try:
            await run()
        except EffectsChanged as several:
            return [several.preview]
        except BadArgument as bad:
            if rejected is not None:
                rejected.append(bad)
    return previews


async def only_reads(run: Callable[[], Awaitable[object]]) -> bool:
    """Whether `run` gets to its end without a write. Raises its errors, because a write may follow them."""
    with using(REHEARSING, True), collecting_previews():
        try:
            await run()
        except EndOfRehearsal, EffectsChanged:
            return False
    return True
