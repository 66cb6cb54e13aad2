"""Plays a request, and the commands that do the same, each in a fresh copy of the course."""

import sqlite3
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing
from dataclasses import asdict, dataclass, field

from storage.files import STATE_FILE
from tests.solo.classroom import SoloClassroom
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.understanding.course import Clock, Course, Person
from tests.understanding.courses.build import NOW, Json

CARDS_MAX = 5
_BOOKKEEPING_TABLES = frozenset({"applied", "audit", "event", "reversal", "stored_outcome", "thread_mark"})
_BOOKKEEPING_COLUMNS = ("_index",)
"""The ends of their names."""


@dataclass(frozen=True, slots=True)
class Answer:
    """All replies to one message."""

    text: str
    buttons: list[str]
    command: str
    """The one that has run or is open."""
    values: dict[str, str]
    """What the open command has so far. A question does not show it."""
    is_card: bool
    is_question: bool
    is_refusal: bool


@dataclass(slots=True)
class Played:
    replies: list[Answer] = field(default_factory=list)
    """One for each message."""
    saved: list[str] = field(default_factory=list)
    """The kinds of the writes before any tap."""
    after_confirming: list[Answer] = field(default_factory=list)
    changes: list[str] = field(default_factory=list)
    """The rows and settings that differ in the end."""


async def play_request(state: bytes, case: Json) -> Played:
    played = Played()
    async with _fresh_chat(state, case["as"], played) as person:
        settings = person.state.settings
        for message in case["turns"]:
            played.replies.append(await _say(person, message))
        played.saved = list(person.course.saved)
        if person.state.settings != settings:
            played.saved.append("settings")
        await _confirm_cards(person, played)
    return played


async def play_typed(state: bytes, case: Json) -> Played:
    played = Played()
    if case["typed"]:
        async with _fresh_chat(state, case["as"], played) as person:
            for line in case["typed"]:
                played.replies.append(await _say(person, line))
                await _confirm_cards(person, played)
    return played


@asynccontextmanager
async def _fresh_chat(state: bytes, username: str, played: Played) -> AsyncIterator[Person]:
    clock = Clock(NOW)
    async with SoloClassroom(clock, quoting_tutor, state) as classroom:
        course = Course(classroom, clock, classroom.folder)
        with closing(course.store):
            person = await course.sign_in(username)
            course.saved.clear()
            before = _rows(person)
            yield person
            after = _rows(person)
            played.changes = sorted(
                [*(f"+ {row}" for row in after - before), *(f"- {row}" for row in before - after)]
            )


async def _say(person: Person, text: str, press: str = "") -> Answer:
    person.course.begun.clear()
    await person.say(text, press=press)
    replies, dialog = person.replies, person.state.dialog
    begun = dialog or next(iter(person.course.begun), None)
    files = [f"({file.name})" for reply in replies for file in reply.files]
    is_card = bool(_confirmation(person))
    return Answer(
        text="\n".join([*(reply.text.plain for reply in replies), *files]),
        buttons=[button.label for reply in replies for row in reply.buttons for button in row],
        command=begun.command if begun else "",
        values=dialog.words if dialog else {},
        is_card=is_card,
        is_question=dialog is not None and not is_card,
        is_refusal=any(reply.refused for reply in replies),
    )


async def _confirm_cards(person: Person, played: Played) -> None:
    """The card of a second request appears only after the first."""
    for _card in range(CARDS_MAX):
        if data := _confirmation(person):
            played.after_confirming.append(await _say(person, "", data))


def _confirmation(person: Person) -> str:
    buttons = (button for reply in person.replies for row in reply.buttons for button in row)
    return next((button.data for button in buttons if button.data.startswith("confirm:")), "")


def _rows(person: Person) -> set[str]:
    rows = {f"settings {name}={value}" for name, value in asdict(person.state.settings).items()}
    with closing(sqlite3.connect(person.course.classroom.folder / STATE_FILE)) as database:
        tables = {row[1] for row in database.execute("PRAGMA main.table_list") if row[2] == "table"}
        for table in tables - _BOOKKEEPING_TABLES:
            cursor = database.execute(f'SELECT * FROM "{table}"')
            names = [column[0] for column in cursor.description]
            for row in cursor:
                cells = (
                    f"{name}={value}"
                    for name, value in zip(names, row, strict=True)
                    if value and not name.endswith(_BOOKKEEPING_COLUMNS)
                )
                rows.add(" ".join((table, *cells)))
    return rows
