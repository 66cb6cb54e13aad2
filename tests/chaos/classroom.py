"""The classroom for the clients: signed-in users, and assignments to hand in and grade."""

import asyncio
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from bot.client import LmsClient, NewUser
from demo.classroom import add_first_administrator
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.world import PEOPLE, sign_in

STUDENTS = ("ada", "linus", "edsger")
GRADERS = ("grace", "alan")


@dataclass(frozen=True, slots=True)
class Classroom:
    tokens: dict[str, str]
    """By username."""
    submissions: tuple[str, ...]
    """Ids of ungraded submissions."""
    texts_assignment: str
    """Accepts any number of text submissions."""
    files_assignment: str
    """Accepts files."""
    opened_at: datetime


async def furnish(cluster: LocalCluster, client: LmsClient, rounds: int) -> Classroom:
    """Every student hands in one submission for each of `rounds` assignments. Raises LmsError."""
    opened_at = datetime.now(UTC)
    root = PEOPLE["root"]
    await asyncio.to_thread(add_first_administrator, cluster, root)
    token = await sign_in(client, root.username)
    for person in PEOPLE.values():
        if person != root:
            await client.as_user(token).post(
                f"chaos-user-{person.username}",
                NewUser(
                    username=person.username,
                    display_name=person.display_name,
                    role=person.role,
                    password=person.password,
                ),
            )
    tokens = {username: await sign_in(client, username) for username in (*STUDENTS, *GRADERS)}
    tokens[root.username] = token
    assignments = [await add_assignment(client, tokens["grace"], str(number)) for number in range(rounds + 2)]
    submissions = [
        (
            await client.as_user(tokens[student]).submit(
                f"chaos-{assignment}-{student}", assignment, "Done.", ()
            )
        ).item.id
        for assignment in assignments[2:]
        for student in STUDENTS
    ]
    return Classroom(tokens, tuple(submissions), assignments[0], assignments[1], opened_at)


async def hand_in(client: LmsClient, classroom: Classroom, name: str, content: bytes) -> str:
    """The first student hands in a file. Returns the id of the submission. Raises LmsError."""
    token = classroom.tokens[STUDENTS[0]]
    file = await client.as_user(token).upload(f"{name}.bin", "application/octet-stream", content)
    receipt = await client.as_user(token).submit(f"chaos-{name}", classroom.files_assignment, "", (file,))
    return receipt.item.id


async def add_assignment(client: LmsClient, token: str, name: str) -> str:
    due = datetime.now(UTC) + timedelta(days=1)
    receipt = await client.as_user(token).add_assignment(
        f"chaos-assignment-{name}", f"Assignment {name}", "Do it.", 10, due
    )
    return receipt.item.id
