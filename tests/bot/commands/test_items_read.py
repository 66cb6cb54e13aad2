"""Commands about a few students read their data, and not that of the whole class."""

from collections.abc import Awaitable, Callable
from datetime import timedelta
from typing import Any

import pytest

from bot.client import (
    Assignment,
    Grade,
    ImportedGrade,
    LmsClient,
    LmsError,
    NewName,
    NewRegrade,
    RosterRow,
    Team,
    reading,
    team_change,
)
from bot.commands.grading.rubric_input import Marks
from bot.core.declarations.confirmation import PREPARED, Card
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.commands.grading.feedback import packed
from tests.query_client import Queries
from tests.solo.classroom import SoloClassroom

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
OTHERS = [f"s{number:02}" for number in range(40)]
PASSWORD = "correct horse"


@pytest.fixture
async def grace(classroom: SoloClassroom, client: LmsClient, chat: Chats, clock: Clock) -> Chat:
    """A1 is overdue. Ada and Linus have handed it in as a team (S1, S2), and Edsger has not. The OTHERS work
    in pairs, and have a grade and a regrade request."""
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    for name in OTHERS:
        classroom.seat(name, f"Student {name}", "student", PASSWORD)
    pairs = [("ada", "linus"), *zip(OTHERS[::2], OTHERS[1::2], strict=True)]
    await client.as_user(grace.token).set_teams("teams-for-all", team_change("A1", pairs, None))
    tokens = {"ada": (await chat("ada")).token}
    tokens |= {name: (await client.login(name, PASSWORD)).token for name in OTHERS[::2]}
    for name, token in tokens.items():
        await client.as_user(token).submit(f"handed-in-{name}", "A1", f"Ticks of {name}.", ())
    grades = [ImportedGrade("A1", name, version=0, earned=700) for name in ("ada", "linus", *OTHERS)]
    await client.as_user(grace.token).import_grades("grades-for-all", grades)
    await grace.run("release", item="A1")
    for name, token in tokens.items():
        await client.as_user(token).post(
            f"regrade-{name}", NewRegrade(assignment_id="A1", reason="See page 2.")
        )
    clock.pass_by(timedelta(days=2))
    return grace


@pytest.fixture
def read(grace: Chat, client: LmsClient, monkeypatch: pytest.MonkeyPatch) -> set[tuple[int, str]]:
    """The kinds and ids of the items that the bot reads."""
    items: set[tuple[int, str]] = set()
    get = LmsClient._get

    async def recording(lms, request, try_seconds=None):
        response = await get(lms, request, try_seconds)
        items.update((request.kind, item.id) for item in response.items)
        return response

    monkeypatch.setattr(LmsClient, "_get", recording)
    return items


async def confirmed(chat: Chat, command: str, **values: Any) -> str:
    """The text of the card, if the command has one, and of the reply."""
    for key in ("file", "files"):
        if key in values:
            values[key] = (chat.attach(*values[key]),)
    confirm = chat.preview(command)
    shown = await confirm(chat._complete(command, values)) if chat.command(command).confirm else None
    if not isinstance(shown, Card):
        return (await chat.run(command, **values)).text.plain
    reply = await chat.run(command, **values, **{PREPARED: shown.prepared})
    return f"{shown.reply.text.plain}\n{reply.text.plain}"


async def test_commands_read_only_the_students_that_they_show(
    grace: Chat, read: set[tuple[int, str]], chat: Chats
) -> None:
    root = await chat("root")
    feedback = packed({"Ada (ada) S1/remarks.md": "Good."})
    commands = [
        (grace, "importgrades", {"file": ("a.csv", b"username,A1\nada,8\n")}, "Imported 1 grade"),
        (grace, "importgrades", {"file": ("b.csv", b"email,A1\nada@example.org,9\n")}, "Imported 1 grade"),
        (grace, "importgrades", {"file": ("c.csv", b"kennung,aufgabe,punkte\nada,A1,6\n")}, "Imported 1"),
        (grace, "importfeedback", {"files": ("back.zip", feedback)}, "1 feedback file for 2 students"),
        (grace, "grade", {"submission": "S1", "points": Marks(500)}, "The team already has grades"),
        (grace, "grade", {"submission": "A1 linus", "points": Marks(400)}, "This grade is now 7"),
        (grace, "missing", {"assignment": "A1"}, "No submission\n• Edsger\n"),
        (grace, "setteams", {"assignment": "A1", "teams": "ada edsger"}, "Not in a team: Linus\n"),
        (
            grace,
            "setteams",
            {"assignment": "A1", "file": ("t.csv", b"team,user\n1,ada\n1,linus")},
            "Edsger\n",
        ),
        (grace, "setteams", {"assignment": "A1", "teams": "up to 3"}, "Changed the teams"),
        (grace, "progress", {"student": "ada"}, "Ada"),
        (grace, "progress", {}, "43 students"),
        (grace, "regrades", {}, "regrade requests"),
        (root, "importusers", {"file": ("u.csv", b"username,name\nada,Ada Byron\n")}, "Changed 1 user"),
    ]
    for person, command, values, expected in commands:
        read.clear()
        try:
            said = await confirmed(person, command, **values)
        except LmsError as refusal:
            said = refusal.message
        assert expected in said, command
        assert 0 < len(read) <= 12, command


@pytest.mark.parametrize(
    "table",
    [b"username,A1\nlovelace,8", b"username,A1\nada,8", b"id,username,A1\n1815,x,8", b"name,A1\nAda,8"],
)
async def test_a_row_finds_its_student_by_any_name(
    chat: Chats, client: LmsClient, clock: Clock, table: bytes
) -> None:
    grace, root = await chat("grace"), await chat("root")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    await client.as_user(root.token).import_roster(
        "with-school-id",
        [RosterRow(username="ada", display_name="Ada", role="student", sourced_id="1815")],
    )
    await client.as_user(root.token).post("new-username", NewName(username="ada", new_username="lovelace"))
    await confirmed(grace, "importgrades", file=("grades.csv", table))
    assert [(each.student, each.earned) for each in await client.as_user(grace.token).get_all(Grade)] == [
        ("lovelace", 800)
    ]


async def test_feedback_finds_a_student_who_was_renamed_after_the_download(
    grace: Chat, client: LmsClient, chat: Chats
) -> None:
    await client.as_user((await chat("root")).token).post(
        "new-username", NewName(username="ada", new_username="lovelace")
    )
    archive = packed({"Ada (ada) S1/remarks.md": "Good."})
    assert "Ada · remarks.md" in await confirmed(grace, "importfeedback", files=("a.zip", archive))


async def test_feedback_reaches_the_new_partner_of_a_renamed_student(
    chat: Chats, client: LmsClient, clock: Clock
) -> None:
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    for team in (("ada", "linus"), ("linus", "edsger")):
        await client.as_user(grace.token).set_teams(f"team-of-{team[0]}", team_change("A1", [team], None))
        last = await client.as_user((await chat(team[0])).token).submit("handed-in", "A1", f"By {team}.", ())
    await confirmed(grace, "importgrades", file=("a.csv", b"username,A1\nada,7\nlinus,7\nedsger,7"))
    await client.as_user((await chat("root")).token).post(
        "new-username", NewName(username="linus", new_username="torvalds")
    )
    archive = packed({"Ada (ada) S1/a.md": "Good.", f"Linus (linus) {last.item.id}/b.md": "Better."})
    assert "Edsger · b.md" in await confirmed(grace, "importfeedback", files=("a.zip", archive))


async def test_more_students_than_fit_into_one_request(
    grace: Chat, client: LmsClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(reading, "FILTER_PEOPLE_MAX", 7)
    monkeypatch.setattr(reading, "PAGE_SIZE", 3)
    assert (
        sorted(
            each.student
            for each in await client.as_user(grace.token).get_for(Grade, OTHERS, assignment_id="A1")
        )
        == OTHERS
    )
    # The members of one team are in two requests.
    assert (
        len(await client.as_user(grace.token).get_for(Team, OTHERS, assignment_id="A1")) == len(OTHERS) // 2
    )


async def test_the_students_without_a_team_are_counted_beyond_those_shown(grace: Chat, clock: Clock) -> None:
    await grace.run("newassignment", title="Logs", points=10, due=clock() + timedelta(days=1))
    await confirmed(grace, "setteams", assignment="A2", teams="ada s39")
    shown = await confirmed(grace, "setteams", assignment="A2", teams="s00 s39, s01 s02")
    names = ", ".join(["Ada", "Edsger", "Linus", *(f"Student {name}" for name in OTHERS[3:20])])
    assert f"Not in a team: {names} … and 19 more" in shown


async def test_only_the_counts_of_the_class_can_be_left_out(
    grace: Chat, client: LmsClient, chat: Chats
) -> None:
    async def counted(person: Chat, counts: bool) -> tuple[int, int]:
        (assignment,) = await client.as_user(person.token).get_all(Assignment, without_counts=not counts)
        return assignment.submissions, assignment.graded

    assert [await counted(grace, True), await counted(grace, False)] == [(42, 42), (0, 0)]
    assert await counted(await chat("ada"), False) == (1, 0)


@pytest.mark.parametrize(
    ("command", "name"), [("grade", "submission"), ("extend", "student"), ("answer", "question")]
)
async def test_choices_are_counted_as_they_are_listed(
    chat: Chats, client: LmsClient, clock: Clock, command: str, name: str
) -> None:
    grace = await chat("grace")
    await grace.run("newassignment", title="Clocks", points=10, due=clock() + timedelta(days=1))
    for student in map(chat, ("ada", "linus", "edsger")):
        person = await student
        await person.run("submit", assignment="A1", text="Ticks.")
        await Queries(client.as_user(person.token)).ask_staff("own-question", "What is a tick?")
    arg = next(each for each in grace.command(command).args if each.name == name)
    values = {name: None}
    assert await arg.choices.count(grace, values) == len(await arg.choices(grace, values)) == 3
