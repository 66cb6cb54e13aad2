"""A classroom in one process, with a course from a folder and the tutor's real server."""

import asyncio
import re
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

from bot.client import AssignmentRules, LmsClient, NewMaterial
from lms_cluster.api.limits import Deadline
from lms_cluster.tutor_client.client import TutorClient
from tests.bot.everybody import NOW, Conversations, bot_of
from tests.bot.place import Place
from tests.solo.classroom import SoloClassroom, seated
from tests.solo.tutor import QUEUE_LIMIT
from tutor.pipeline import Pipeline
from tutor.service.server import listen

MEDIA_TYPE = "application/octet-stream"
SECONDS = 300.0
"""Replaces shorter time limits, so that the replies do not depend on the machine's load."""


@asynccontextmanager
async def course_in_chat(folder: Path, pipeline: Pipeline) -> AsyncIterator[Conversations]:
    async with AsyncExitStack() as stack:
        stack.enter_context(patch("bot.commands.questions.ask.ANSWER_SECONDS", SECONDS))
        stack.enter_context(patch("bot.arguments.spelling.SECONDS_MAX", SECONDS))
        # A chat that cannot edit gets only those short answers that have a word of their own.
        stack.enter_context(patch.object(Place, "capabilities", replace(Place.capabilities, edits=True)))
        after = Deadline.after
        stack.enter_context(patch.object(Deadline, "after", lambda seconds: after(max(seconds, SECONDS))))
        server = await listen("127.0.0.1", 0, QUEUE_LIMIT)
        stack.push_async_callback(server.stop)
        await server.load(lambda: pipeline)
        tutor = TutorClient(f"127.0.0.1:{server.port}")
        stack.push_async_callback(tutor.close)
        with patch("tests.solo.classroom.SoloTutor", return_value=tutor):
            classroom = await stack.enter_async_context(seated(lambda: NOW))
        instructor = classroom.client.as_user(classroom.open_session("grace"))
        await _publish_materials(instructor, _files(folder / "materials"))
        await _attach_sheets(classroom, instructor, _files(folder / "sheets"))
        if pipeline.index:
            await classroom._services._search.complete_index(int(1000 * NOW.timestamp()))
        stack.callback(asyncio.create_task(tutor.watch()).cancel)
        await tutor.wait_reachable(SECONDS)
        yield await stack.enter_async_context(bot_of(classroom, classroom.folder / "bot.db"))


def _files(folder: Path) -> list[Path]:
    return sorted(folder.glob("*.*"))


async def _publish_materials(instructor: LmsClient, materials: list[Path]) -> None:
    for number, path in enumerate(materials, 1):
        week, _, name = path.stem.partition("-")
        file = await instructor.upload(path.name, MEDIA_TYPE, path.read_bytes())
        title = re.sub("[-_]", " ", name).capitalize()
        material = NewMaterial(title=title, topic=f"Week {int(week)}", file=file)
        await instructor.post(f"publish-{number}", material)


async def _attach_sheets(classroom: SoloClassroom, instructor: LmsClient, sheets: list[Path]) -> None:
    for number, path in enumerate(sheets, 1):
        file = await instructor.upload(path.name, MEDIA_TYPE, path.read_bytes())
        await instructor.add_assignment(
            f"homework-{number}",
            f"Homework {path.stem.removeprefix('hw')}",
            "See the attached sheet.",
            10,
            NOW + timedelta(weeks=number),
            rules=AssignmentRules(files=(file,)),
        )
    # For a comparison, this package is copied into release 0.7.0, which indexes no sheets.
    if hasattr(classroom, "start_indexing_sheets"):
        classroom.start_indexing_sheets()
        async with asyncio.timeout(SECONDS):
            while classroom.kinds["index_sheet"] < len(sheets):  # noqa: ASYNC110
                await asyncio.sleep(0.1)
