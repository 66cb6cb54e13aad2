"""Lists of people: their order, their search, and what their rows open."""

from collections.abc import Awaitable, Callable
from dataclasses import replace
from datetime import timedelta

import pytest

from bot.adapters.web import drawing
from bot.client import RosterRow
from bot.core.blocks import InPanel, Listing, Search
from bot.core.declarations.confirmation import PREPARED
from bot.core.messages import Frontend, Reply, Weight
from bot.core.parsing import parser
from bot.core.phrases import names_together
from bot.core.richtext import Style, Text
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
NAMES = {"ada": "Ada Zorn", "edsger": "Edsger van Dijk Jr.", "linus": "Élan, Linus"}
IN_ORDER = [NAMES[each] for each in ("edsger", "linus", "ada")]


@pytest.fixture
async def grace(chat: Chats, clock: Clock) -> Chat:
    """All have handed in A1, nobody the overdue A2, and each has an extra late day."""
    rows = [
        RosterRow(username=username, display_name=name, role="student", sections=("B",))
        for username, name in NAMES.items()
    ]
    await (await chat("root")).lms.import_roster("the-roster", rows)
    grace = await chat("grace")
    for title in ("Clocks", "Logs"):
        await grace.run("newassignment", title=title, points=10, due=clock() + timedelta(days=1))
    await grace.run("latedays", days="1")
    for username in NAMES:
        await (await chat(username)).lms.submit("the-first-work", "A1", "Ticks.", ())
        await grace.run("latedays", days="1", student=username)
    clock.pass_by(timedelta(days=5))
    return grace


def people_in(text: Text) -> list[str]:
    parts = [
        each for part in text.parts for each in (part.content.parts if isinstance(part, InPanel) else [part])
    ]
    rows = (row for part in parts if isinstance(part, Listing) for row in part.rows)
    return [row.title for row in rows if row.title in IN_ORDER]


async def search(chat: Chat, reply: Reply, words: str) -> Reply:
    """Sends the command that the reply's field writes."""
    (field,) = (part for part in reply.text.parts if isinstance(part, Search))
    command = chat.command(field.call.partition(":")[0])
    call = parser.parse_button(f"{field.call}:{field.option}={words}", [arg.name for arg in command.args])
    given = parser.parse_arguments(call.body, command.args).words
    return await chat.run(
        command.name, **{name: command.arg(name).parse(word) for name, word in given.items()}
    )


async def test_lists_of_people_are_ordered_by_family_name_and_searched(grace: Chat, chat: Chats) -> None:
    grace.incoming = replace(grace.incoming, frontend=Frontend.PAGE)
    lists = {
        "pending": {"assignment": "A1"},
        "progress": {},
        "behind": {},
        "students": {},
        "latedays": {},
        "outstanding": {"assignment": "A2"},
        "sections": {"section": "B"},
    }
    await grace.run("newassignment", title="Talk", points=10, due=grace.calendar.now() + timedelta(days=1))
    for username in NAMES:
        await grace.lms.put_grade(f"a-low-grade-for-{username}", f"A3 {username}", 1, "", 0)
    for command, values in lists.items():
        expected = [*NAMES.values()] if command == "pending" else IN_ORDER  # the oldest work first
        assert people_in((await grace.run(command, **values)).text) == expected, command
        nobody = await grace.run(command, **values, search="nobody")
        assert "Nobody in this list matches “nobody”." in nobody.text.plain, command
        assert people_in((await search(grace, nobody, "linus elan")).text) == [NAMES["linus"]], command
    gradebook = await grace.run("gradebook")
    assert (people_in(gradebook.text), gradebook.files) == (IN_ORDER, ())
    assert people_in((await grace.run("gradebook", search="dijk")).text) == [NAMES["edsger"]]
    assert people_in((await (await chat("root")).run("users", who="student")).text) == IN_ORDER


async def test_those_who_are_most_behind_come_first(grace: Chat, chat: Chats) -> None:
    await (await chat("edsger")).lms.submit("the-second-work", "A2", "Entries.", ())
    assert people_in((await grace.run("behind", quiet=3)).text)[:2] == IN_ORDER[1:]


async def test_teams_are_ordered_by_family_name(grace: Chat, chat: Chats) -> None:
    rows = [
        RosterRow(username=name.lower(), display_name=f"Kim {name}", role="student")
        for name in ("Young", "Xu", "Abel", "Wu")
    ]
    await (await chat("root")).lms.import_roster("more-students", rows)
    shown = await grace.preview("setteams")({"assignment": "A2", "teams": "young xu, wu abel", "file": ()})
    await grace.run("setteams", assignment="A2", **{PREPARED: shown.prepared})
    for values in ({}, {"assignment": "A2"}, {"search": "kim"}):
        text = (await grace.run("teams", **values)).text
        titles = [row.title for part in text.parts if isinstance(part, Listing) for row in part.rows]
        assert titles == ["Kim Abel and Kim Wu", "Kim Xu and Kim Young"]


async def test_teams_with_names_are_ordered_by_them(grace: Chat, chat: Chats) -> None:
    names = ("Abel", "Baker", "Cole", "Diaz", "Eze", "Fox")
    rows = [RosterRow(username=name.lower(), display_name=f"Kim {name}", role="student") for name in names]
    await (await chat("root")).lms.import_roster("more-students", rows)
    table = "team,username\n" + "".join(
        f"Team {number},{name.lower()}\n" for number, name in zip((12, 12, 2, 2, 8, 8), names, strict=True)
    )
    values = {"assignment": "A2", "teams": "", "file": (grace.attach("teams.csv", table.encode()),)}
    shown = await grace.preview("setteams")(values)
    await grace.run("setteams", assignment="A2", **{PREPARED: shown.prepared})
    for values in ({}, {"assignment": "A2"}, {"search": "kim"}):
        text = (await grace.run("teams", **values)).text
        titles = [row.title for part in text.parts if isinstance(part, Listing) for row in part.rows]
        assert titles == ["Team 2", "Team 8", "Team 12"]


async def test_work_with_points_but_no_submission_is_not_missing(grace: Chat, chat: Chats) -> None:
    for student, points in (("ada", 8), ("linus", 0)):
        await grace.lms.put_grade(f"the-grade-of-{student}", f"A2 {student}", points, "", 0, release=True)
    ada, linus = await chat("ada"), await chat("linus")
    answer = await ada.run("submissions", assignment="A2", about="arrived")
    assert answer.text.plain == "Logs was graded without a submission: 8 / 10"
    assert "Logs" not in (await ada.run("submissions", about="arrived", latest="homework")).text.plain
    assert "Handed in 2 of 2" in (await ada.run("submissions", about="arrived")).text.plain
    assert "has not arrived" in (await linus.run("submissions", assignment="A2", about="arrived")).text.plain
    assert " · 0 / 10" in (await linus.run("news")).text.plain.partition("New grades")[0]
    listed = (await grace.run("assignments")).text.plain
    assert "2 graded" in listed
    assert "0 handed in" not in listed


async def test_grading_has_one_next_step_and_formulas_in_feedback_are_typeset(
    grace: Chat, chat: Chats
) -> None:
    def primary(reply: Reply) -> list[str]:
        return [each.label for row in reply.buttons for each in row if each.weight is Weight.PRIMARY]

    assert primary(await grace.run("pending")) == ["Start grading"]
    points = await grace.run("gradenext", submission="S1", text="-1 Why is $x^2$ even?")
    assert primary(points) == ["Save 9 / 10"]
    assert [span.text for span in points.text.spans if span.style is Style.FORMULA] == ["$x^2$"]
    await grace.run("gradenext", submission="S1", save=900)
    await grace.run("release", item="A1")
    ada = await chat("ada")
    for reply in (await ada.run("grades"), await ada.run("grades", assignment="A1")):
        (feedback,) = (span for span in drawing.spans(reply.text) if span["style"] == "quote")
        assert feedback["pieces"][1::2] == ["$x^2$"]


def test_names_with_commas_stay_apart() -> None:
    assert names_together(["Lark, Ivo", "Ada Zorn"]) == "Lark, Ivo; Ada Zorn"
    assert names_together(["Ivo", "Ada", "Bo"]) == "Ivo, Ada and Bo"
