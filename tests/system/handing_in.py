"""Work handed in: what students may write as often as they like, and how all of it is found again."""

from collections import Counter
from datetime import UTC, datetime, timedelta

from bot.client import LmsClient, Submission
from tests.world import sign_in

PAUSE_SECONDS = 0.05
"""Between the writes of a client in the background, which would otherwise use all CPUs."""


async def new_assignment(client: LmsClient) -> str:
    """Its id. It takes any number of attempts."""
    due = datetime.now(UTC) + timedelta(days=7)
    token = await sign_in(client, "grace")
    return (await client.as_user(token).add_assignment("the-assignment", "Essays", "", 10, due)).item.id


async def texts_of(client: LmsClient, token: str) -> Counter[str]:
    """How often each text was handed in, by whomever the caller may see."""
    return Counter(submission.text for submission in await client.as_user(token).get_all(Submission))
