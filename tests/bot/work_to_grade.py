"""An assignment with three submissions, for tests of what a grader types."""

from uuid import uuid4

from bot.client import Grade, LmsClient
from tests.world import sign_in


async def hand_in(client: LmsClient) -> None:
    """S1 is Ada's, S2 is Linus's, and S3 is Edsger's, all for A1."""
    for student in ("ada", "linus", "edsger"):
        await client.as_user(await sign_in(client, student)).submit(uuid4().hex, "A1", f"By {student}.", ())


async def points(client: LmsClient) -> dict[str, int]:
    grades = await client.as_user(await sign_in(client, "grace")).get_all(Grade, assignment_id="A1")
    return {each.student: each.points for each in grades}
