"""An exam on paper, and its uploaded scans."""

from datetime import UTC, datetime, timedelta
from uuid import uuid4

from bot.client import AssignmentRules
from tests.waiting import eventually


async def with_exam(classroom, days_ago: int = 0):
    """Returns Grace's client."""
    grace = classroom.client.as_user(classroom.open_session("grace"))
    await grace.add_assignment(
        uuid4().hex,
        "Midterm",
        "",
        20,
        datetime.now(UTC) - timedelta(days_ago),
        AssignmentRules(on_paper=True),
    )
    return grace


async def stored_scans(grace, scans: list[bytes]) -> list[list[int]]:
    """For each paper, the indexes of the scans that are anywhere in its file."""
    files = [(await grace.download(each.id))[1] for each in await grace.papers("A1")]
    return [[at for at, scan in enumerate(scans) if scan in file] for file in files]


async def uploaded(page, files: dict[str, bytes], pages: int = 2):
    for name, content in files.items():
        data = {"assignment": "A1", "upload": await page.upload(name, content), "examPages": pages}
        assert await page.act("add_stack", data) == {"result": {}}

    async def read_scans():
        scans = (await page.act("scans", {"assignment": "A1"}))["result"]
        return all(each["failure"] for each in scans["readings"]) and scans

    return await eventually(read_scans, 120)
