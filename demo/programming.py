"""The demo's programming assignment. It exists only where the runner's sandbox works."""

import secrets
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Final

from bot.client import (
    Assignment,
    AutograderSettings,
    Exercise,
    LmsClient,
    NewAutograder,
    RunLimits,
    SetupCheck,
)
from bot.content.files.archives import ArchiveWriter

TITLE: Final = "Vector clocks in Python"
TESTS: Final = Path(__file__).parent / "tested" / "test_clocks.py"
ATTEMPT: Final = TESTS.with_name("clocks.py")
_INSTRUCTIONS: Final = (
    "A vector clock is a list with one counter for each process. Write two functions. merge(a, b) returns "
    "a new list with the larger counter of each process. happened_before(a, b) returns whether the event "
    "with clock a happened before the event with clock b.\n\n"
    "Hand in clocks.py, or paste its text. Five tests run at once, and you can hand in again."
)


async def add_assignment(lms: LmsClient) -> str:
    """Returns its id. Raises LmsError."""
    existing = [each for each in await lms.get_all(Assignment, without_counts=True) if each.title == TITLE]
    if existing:
        return existing[0].id
    due = (datetime.now(UTC) + timedelta(days=28)).replace(hour=23, minute=59, second=0, microsecond=0)
    return (await lms.add_assignment(secrets.token_hex(16), TITLE, _INSTRUCTIONS, 10, due)).item.id


async def add_tests(lms: LmsClient, assignment_id: str) -> None:
    """Raises LmsError."""
    archive = ArchiveWriter()
    archive.add(TESTS.name, TESTS.read_bytes(), datetime.now(UTC))
    tests = await lms.upload("tests.zip", "application/zip", archive.finish())
    settings = AutograderSettings(tests=tests, limits=RunLimits(seconds=10), exercise=Exercise())
    saved = (
        await lms.post(secrets.token_hex(16), NewAutograder(assignment_id=assignment_id, settings=settings))
    ).item
    await lms.post(
        secrets.token_hex(16),
        NewAutograder(
            assignment_id=assignment_id, settings=saved.settings, accepted_checks=[SetupCheck.PASSABLE]
        ),
    )
