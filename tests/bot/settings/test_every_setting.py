"""Takes the example of each setting through its commands and forms, an export, a sync and a new term.

A new setting needs no change here, unless it can only be set together with others.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.arguments.weeks import Weeks
from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.parser import quote
from bot.core.shown_answers import ShownAnswers
from bot.settings.assignments import SHARED_WITH_QUIZZES
from bot.settings.catalog import CATALOG, Listed
from bot.settings.kinds import DateKind, FileDates
from bot.settings.materials import Publication, content_of
from bot.settings.quizzes import QUIZ_SETTINGS
from bot.settings.setting import Setting
from tests.bot.commands.chatting import Chat, chat_of
from tests.bot.course_folder.syncing import check_export, exported_contents, request_id, synced
from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.room import Room
from tests.bot.web.test_forms import column, form_of
from tests.solo.classroom import seated

pytestmark = pytest.mark.slow

CALENDAR = Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC"))
START, TERM = date(2037, 2, 2), timedelta(weeks=26)
DUE = "2037-02-18 12:00"
REQUIRED = {
    "newassignment": {"title": "Sums", "points": "10", "due": DUE, "instructions": "Add."},
    "newquiz": {"title": "Roles", "closes": DUE, "questions": "Who?\n* a leader\n- nobody"},
    "upload": {"notify": "yes"},
}
"""The commands that create an item, with the arguments that they need."""
TOGETHER_WITH = {("assignment", "latedays"): "late", ("material", "notify"): "at"}
"""Late days need a penalty, and only a scheduled material stores whether it notifies."""
ENDS_WITH_THE_TERM = {("material", "at"), ("material", "notify"), ("material", "tutor")}
"""A new term cancels what is scheduled, and leaves solutions behind."""
OF_QUIZZES = Listed("", SHARED_WITH_QUIZZES, ("newquiz", "changeassignment"), "quiz")


def example_of(setting: Setting) -> object:
    return setting.from_file(setting.example, FileDates(Weeks(CALENDAR.course_zone, START)))


def typed_example(setting: Setting) -> dict[str, str]:
    is_date = isinstance(setting.kind, DateKind)
    return {setting.name: CALENDAR.canonical(example_of(setting)) if is_date else setting.example}


async def instructor(client: LmsClient) -> Chat:
    return await chat_of(client, build_registry(client, CALENDAR, ShownAnswers()), "grace")


async def only_assignment(lms: LmsClient) -> str:
    (item_id,) = (each.id for each in await lms.assignments() if not each.withdrawn)
    return item_id


async def stored(chat: Chat, listed: Listed, setting: Setting) -> object:
    """The value that the nodes have for the course, or for its only item."""
    lms = chat.lms
    if not listed.entry:
        command = chat.command(listed.commands[-1])
        present = await command.present(chat, dict.fromkeys(arg.name for arg in command.args))
        return setting.parse(present.words[setting.name] or "none", CALENDAR)
    if listed.entry == "material":
        found = [Publication(each.material, each.at) for each in await lms.scheduled()]
        found += [Publication(content_of(each)) for each in await lms.materials() if not each.withdrawn]
        return setting.of(*found)
    if listed.table is QUIZ_SETTINGS:
        return setting.of(await lms.quiz(await only_assignment(lms)))
    return setting.of((await lms.assignment(await only_assignment(lms))).content)


@dataclass
class Course:
    """An instructor's page, in a course with at most one item."""

    page: Page
    chat: Chat

    async def send(self, command: str, words: dict[str, str], *, in_form: bool = False) -> Json:
        """Returns the last reply, after confirming any card."""
        files, line = [], f"/{command}"
        if command in REQUIRED:
            await self._remove_item()
            words = REQUIRED[command] | words
        elif self.chat.command(command).arg("assignment"):
            words = {"assignment": await only_assignment(self.chat.lms), **words}
            line += f" {words['assignment']}"
        if command == "upload":
            files = [await self.page.upload("notes.txt", b"A leader sends heartbeats.")]
        if in_form:
            asked = await self.page.say(line)
            assert words.keys() <= {field["name"] for field in form_of(asked)["fields"]}
            await self.page.post(line=f"/{command}", values=words, pressedOn=asked["id"], files=files)
            await self.page.poll()
        else:
            options = " ".join(f"{name}={quote(value)}" for name, value in words.items())
            await self.page.say(f"/{command} {options}", files=files)
        if any(button["label"] == "Confirm" for button in buttons_of(self.page.last)):
            await self.page.press("Confirm")
        if in_form and command not in REQUIRED:
            reply = self.page.last
            assert words.keys() - {"assignment"} <= column(await self.page.say(line), "present").keys()
            await self.page.say("/cancel")
            return reply
        return self.page.last

    async def reset(self, listed: Listed, setting: Setting) -> None:
        """Afterwards the setting is not set, but those that it needs are."""
        needed = needed_for(listed, setting)
        if listed.entry:
            creates = self.chat.command(listed.commands[0])
            later = {name: needed.pop(name) for name in list(needed) if not creates.arg(name)}
            await self.send(creates.name, needed)
            if later:
                await self.send(listed.commands[-1], later)
        else:
            default = setting.default is not None and setting.kind.typed(setting.default)
            await self.send(listed.commands[-1], needed | {setting.name: default or "none"})
        assert await stored(self.chat, listed, setting) != example_of(setting)

    async def _remove_item(self) -> None:
        lms = self.chat.lms
        for assignment in await lms.assignments():
            if not assignment.withdrawn:
                await lms.withdraw_assignment(request_id(), assignment.id)
        for material in await lms.materials():
            if not material.withdrawn:
                await lms.withdraw_material(request_id(), material.id)
        for waiting in await lms.scheduled():
            await lms.change_schedule(request_id(), waiting.id, None)


def needed_for(listed: Listed, setting: Setting) -> dict[str, str]:
    name = TOGETHER_WITH.get((listed.entry, setting.name), setting.needs)
    return typed_example(listed.table[name]) if name else {}


@pytest.mark.parametrize(
    ("listed", "setting"),
    [
        pytest.param(listed, setting, id=f"{listed.entry or 'course'}-{setting.key}")
        for listed in (*CATALOG, OF_QUIZZES)
        for setting in listed.table
    ],
)
async def test_a_setting_keeps_its_value_on_every_way(room: Room, listed: Listed, setting: Setting) -> None:
    chat = await instructor(room.classroom.client)
    course, expected = Course(await room.open("grace"), chat), example_of(setting)
    await course.reset(listed, setting)
    without_it = await exported_contents(chat)

    commands = [name for name in listed.commands if chat.command(name).arg(setting.name)]
    assert commands
    for command in commands:
        for in_form in (False, True):
            words = typed_example(setting)
            if command in REQUIRED:
                words |= needed_for(listed, setting)
            else:
                await course.reset(listed, setting)
            reply = await course.send(command, words, in_form=in_form)
            assert await stored(chat, listed, setting) == expected, (command, in_form, text_of(reply))
            if command == "changeassignment":
                assert "→" in text_of(reply)

    with_it = await exported_contents(chat)
    await check_export(chat)
    async with seated() as other_classroom:
        other = await instructor(other_classroom.client)
        await synced(other, without_it)
        assert await stored(other, listed, setting) != expected
        plan = await synced(other, with_it, withdraw=True)
        assert await stored(other, listed, setting) == expected, plan

    if (listed.entry, setting.name) not in ENDS_WITH_THE_TERM:
        reply = await course.send(
            "newterm", {"term": "Next", "starts": f"{START + TERM}", "began": f"{START}"}
        )
        assert "has started" in text_of(reply)
        moved = expected + TERM if isinstance(expected, datetime) else expected
        assert await stored(chat, listed, setting) == moved
