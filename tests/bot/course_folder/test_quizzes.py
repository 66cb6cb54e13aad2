"""Time limits, groups and pictures on their way through a folder, the chat and an export."""

from dataclasses import replace

import pytest

from bot.client import Assignment, Material, Origin, Quiz, QuizSettings
from bot.content.quiz_formats.quiz_text import source
from bot.core.declarations.confirmation import PREPARED
from tests.bot.course_folder.syncing import check_export, exported_contents, synced
from tests.bot.quiz_formats.exams import BLUE, OWN_FILES, RED

pytestmark = pytest.mark.slow

COURSE = """
[[assignment]]
file = "task.md"
files = ["img/*"]
points = 5
due = "2026-12-01 18:00"
[[quiz]]
file = "quiz.txt"
title = "Colours"
due = "2026-11-30 18:00"
"""
FILES = {**OWN_FILES, "task.md": "# Task\n\nWrite.", "course.toml": COURSE}


async def change(grace, **values) -> str:
    shown = await grace.preview("changequiz")(
        {"assignment": "A1", "only": None, "questions": None, "files": (), **values}
    )
    await grace.run("changequiz", **{PREPARED: shown.prepared})
    return shown.reply.text.plain


async def test_a_quiz_goes_through_whole_and_its_pictures_are_published_nowhere_else(chat) -> None:
    grace = await chat("grace")
    listed = await synced(grace, {**FILES, "course.toml": COURSE + "minutes = 45\nhold = false"})
    assert "Time limit: 45 minutes" in listed
    assert "Each student gets 1 of the 2" in listed
    assert not await grace.lms.get_all(Material)
    assert not (await grace.lms.get(Assignment, "A2")).rules.files
    await check_export(grace)
    assert {RED, BLUE} <= set((await exported_contents(grace)).values())

    quiz = await grace.lms.get(Quiz, "A1")
    await change(grace, questions=source(quiz.questions, quiz.groups), tutor="yes")
    assert (await grace.lms.get(Quiz, "A1")).questions == quiz.questions
    assert "45 minutes → 30 minutes" in await synced(grace, {**FILES, "img/blue.png": RED})
    quiz = await grace.lms.get(Quiz, "A1")
    assert quiz.settings == QuizSettings(limit_minutes=30, shuffle_choices=True, tutor_allowed=True)
    assert (await grace.lms.download("A1", quiz.questions[2].pictures[0].sha256))[1] == RED


async def test_a_limit_from_the_chat_stays_if_an_earlier_release_has_synced(chat) -> None:
    grace, files = await chat("grace"), {**FILES, "quiz.txt": "One?\n= 1"}
    await synced(grace, files)
    (origin,) = (each for each in await grace.lms.get_all(Origin) if each.item_id == "A1")
    earlier = " ".join(each for each in origin.settings.split() if "limit_minutes" not in each)
    assert earlier != origin.settings
    await grace.lms.record_sync([replace(origin, settings=earlier)])
    assert "no limit → 20 minutes" in await change(grace, minutes="20")
    await synced(grace, files)
    assert (await grace.lms.get(Quiz, "A1")).settings.limit_minutes == 20
