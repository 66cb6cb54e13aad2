"""Takes the example of each setting through its commands and forms, an export, a sync and a new term.

A new setting needs no change here, unless it excludes another one.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from bot.arguments.weeks import Weeks
from bot.client import (
    Assignment,
    GradeGroup,
    LmsClient,
    Material,
    NewAssignmentWithdrawal,
    NewMaterialWithdrawal,
    NewScheduleChange,
    Quiz,
    Scheduled,
    weights_change,
)
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.declarations.inputs import Kind
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.parsing.parser import quote
from bot.settings.assignments import SHARED_WITH_QUIZZES
from bot.settings.catalog import CATALOG, Listed
from bot.settings.kinds import DateKind, FileDates
from bot.settings.materials import Publication, content_of
from bot.settings.quizzes import QUIZ_SETTINGS
from bot.settings.setting import Setting
from tests.bot.commands.chatting import Chat, chat_of
from tests.bot.course_folder.syncing import check_export, exported_contents, request_id, synced
from tests.bot.web.client import Json, Page, buttons_of, text_of
from tests.bot.web.forms import column, form_of
from tests.bot.web.room import Room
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
TOGETHER_WITH = {
    ("newassignment", "latedays"): "late",
    ("newassignment", "rubric"): "points",
    ("upload", "notify"): "at",
}
"""Besides `Setting.needs`. Only a scheduled material stores whether it notifies."""
APART = {
    "newassignment": ("paper", "title"),
    "newquiz": ("practice", "title"),
    "upload": ("at", "notify", "tutor"),
    "letters": ("exact",),
}
"""These are not set together with the others of their table. A sync needs the title to recognise an item."""
ENDS_WITH_THE_TERM = {("material", "at"), ("material", "notify"), ("material", "tutor")}
"""A new term cancels what is scheduled, and leaves solutions behind."""
OF_QUIZZES = Listed("", SHARED_WITH_QUIZZES, ("newquiz", "changeassignment"), "quiz")


def example_of(setting: Setting) -> object:
    return setting.from_file(setting.example, FileDates(Weeks(CALENDAR.course_zone, START)))


def typed_example(setting: Setting) -> str:
    is_date = isinstance(setting.kind, DateKind)
    return CALENDAR.canonical(example_of(setting)) if is_date else setting.example


async def instructor(client: LmsClient) -> Chat:
    return await chat_of(client, build_registry(client, CALENDAR, ShownAnswers()), "grace")


async def only_assignment(lms: LmsClient) -> str:
    (item_id,) = (each.id for each in await lms.get_all(Assignment) if not each.withdrawn)
    return item_id


async def stored(chat: Chat, listed: Listed, settings: Sequence[Setting]) -> dict[str, object]:
    """The values that the nodes have for the course, or for its only item."""
    lms = chat.lms
    if not listed.entry:
        command = chat.command(listed.commands[-1])
        words = (await command.present(chat, dict.fromkeys(arg.name for arg in command.args))).words
        return parsed(words, settings)
    if listed.entry == "material":
        found = [Publication(each.material, each.at) for each in await lms.get_all(Scheduled)]
        found += [Publication(content_of(each)) for each in await lms.get_all(Material) if not each.withdrawn]
        (record,) = found
    elif listed.table is QUIZ_SETTINGS:
        record = await lms.get(Quiz, await only_assignment(lms))
    else:
        record = (await lms.get(Assignment, await only_assignment(lms))).content
    return {setting.name: comparable(setting, setting.of(record)) for setting in settings}


def comparable(setting: Setting, value: object) -> object:
    """The typed value lacks the parts that are settings of their own."""
    return value if value is None or isinstance(setting.kind, DateKind) else setting.kind.typed(value)


def parsed(words: dict[str, str], settings: Sequence[Setting]) -> dict[str, object]:
    return {
        setting.name: comparable(setting, setting.parse(words[setting.name] or "none", CALENDAR))
        for setting in settings
    }


def examples(settings: Sequence[Setting]) -> dict[str, object]:
    return {setting.name: comparable(setting, example_of(setting)) for setting in settings}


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
        return self.page.last

    async def shown_in_form(self, command: str, settings: Sequence[Setting]) -> dict[str, object]:
        item = await only_assignment(self.chat.lms) if self.chat.command(command).arg("assignment") else ""
        words = column(await self.page.say(f"/{command} {item}"), "value")
        await self.page.say("/cancel")
        return parsed(words, settings)

    async def reset(self, listed: Listed, settings: Sequence[Setting]) -> None:
        """Afterwards the settings are not set, but those that they need are."""
        words = needed_for(listed, settings)
        if listed.entry:
            creates = self.chat.command(listed.commands[0])
            if any(setting.name == "group" for setting in settings):
                words["group"] = "none"
            await self.send(
                creates.name, {name: words.pop(name) for name in list(words) if creates.arg(name)}
            )
        else:
            for setting in settings:
                is_choice = setting.kind.input.kind in {Kind.CHOICE, Kind.SWITCH}
                words[setting.name] = setting.kind.typed(setting.default) if is_choice else "none"
        if words:
            await self.send(listed.commands[-1], words)
        assert not (await stored(self.chat, listed, settings)).items() & examples(settings).items()

    async def _remove_item(self) -> None:
        lms = self.chat.lms
        for assignment in await lms.get_all(Assignment):
            if not assignment.withdrawn:
                await lms.post(request_id(), NewAssignmentWithdrawal(assignment_id=assignment.id))
        for material in await lms.get_all(Material):
            if not material.withdrawn:
                await lms.post(request_id(), NewMaterialWithdrawal(material_id=material.id))
        for waiting in await lms.get_all(Scheduled):
            await lms.post(request_id(), NewScheduleChange(scheduled_id=waiting.id))


def needed_for(listed: Listed, settings: Sequence[Setting]) -> dict[str, str]:
    names = {TOGETHER_WITH.get((listed.commands[0], setting.name), setting.needs) for setting in settings}
    return {
        other.name: typed_example(other)
        for other in listed.table
        if other.name in names and other not in settings
    }


def cases() -> Iterator[object]:
    """To save time, only the long tests take each setting alone."""
    for listed in (*CATALOG, OF_QUIZZES):
        apart = [setting for setting in listed.table if setting.name in APART.get(listed.commands[0], ())]
        together = [setting for setting in listed.table if setting not in apart]
        alone = [[setting] for setting in listed.table if [setting] not in (together, apart)]
        for settings in filter(None, (together, apart, *alone)):
            name = "-".join([listed.entry or "course", *(setting.key for setting in settings)])
            yield pytest.param(listed, settings, id=name, marks=pytest.mark.long if settings in alone else ())


async def set_in_every_command(course: Course, listed: Listed, settings: Sequence[Setting]) -> None:
    for command in listed.commands:
        options = [setting for setting in settings if course.chat.command(command).arg(setting.name)]
        if not options:
            continue
        words = {setting.name: typed_example(setting) for setting in options}
        for in_form in (False, True):
            if command in REQUIRED:
                words |= needed_for(listed, options)
            else:
                await course.reset(listed, settings)
            reply = text_of(await course.send(command, words, in_form=in_form))
            assert await stored(course.chat, listed, options) == examples(options), (command, in_form, reply)
        if command not in REQUIRED:
            assert await course.shown_in_form(command, options) == examples(options)


@pytest.mark.parametrize(("listed", "settings"), list(cases()))
async def test_settings_keep_their_values(room: Room, listed: Listed, settings: Sequence[Setting]) -> None:
    chat = await instructor(room.classroom.client)
    course, expected = Course(await room.open("grace"), chat), examples(settings)
    if "group" in expected:
        groups = [GradeGroup(name=name, weight=50) for name in ("Labs", "Exams")]
        await chat.lms.set_grade_weights(request_id(), weights_change(groups))
    await course.reset(listed, settings)
    export_before = await exported_contents(chat)

    await set_in_every_command(course, listed, settings)

    await check_export(chat)
    async with seated() as other_classroom:
        other = await instructor(other_classroom.client)
        await synced(other, export_before)
        assert not (await stored(other, listed, settings)).items() & expected.items()
        plan = await synced(other, await exported_contents(chat))
        assert await stored(other, listed, settings) == expected, plan

    if any((listed.entry, name) in ENDS_WITH_THE_TERM for name in expected):
        return
    reply = await course.send("newterm", {"term": "Next", "starts": f"{START + TERM}", "began": f"{START}"})
    assert "has started" in text_of(reply)
    moved = {name: value + TERM for name, value in expected.items() if isinstance(value, datetime)}
    assert await stored(chat, listed, settings) == expected | moved
