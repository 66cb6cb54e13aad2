"""Adds further ways to assess to the demo's fifth week. They are optional, because they change its totals."""

from collections.abc import Awaitable, Callable
from datetime import datetime

from bot.client import LmsClient
from demo.assessment import peer_review, ratings, scales

PARTS = (peer_review.add, ratings.add, scales.add)


async def load_assessment(
    sign_in: Callable[[str], Awaitable[LmsClient]], now: Callable[[], datetime]
) -> None:
    """Idempotent. Raises LmsError."""
    people: dict[str, LmsClient] = {}

    async def signed_in(username: str) -> LmsClient:
        if username not in people:
            people[username] = await sign_in(username)
        return people[username]

    for add in PARTS:
        await add(signed_in, now)
    for lms in people.values():
        await lms.logout()
