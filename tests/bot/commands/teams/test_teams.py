"""/setteams, /team and the grade of a team."""

import io
from collections.abc import Awaitable, Callable
from datetime import timedelta

import pytest
from openpyxl import Workbook

from bot.client import LatePolicy, LmsError, NewTeamMembership, Team, team_change
from bot.commands.grading.team_grades import parse_versions
from bot.content.tables.csv_files import BadSheet
from bot.core.bad_values import BadFiles, BadValue
from bot.core.declarations.confirmation import PREPARED, Card
from tests.bot.commands.chatting import Chat, labels
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


async def assign(chat: Chats, clock: Clock) -> str:
    due = clock() + timedelta(hours=1)
    reply = await (await chat("grace")).run("newassignment", title="Clocks", points=10, due=due)
    return reply.buttons[0][0].data.split(":")[1]


async def card(chat: Chat, command: str, **values: object) -> Card:
    confirm = chat.preview(command)
    every = {arg.name: arg.absent for arg in chat.command(command).args}
    shown = await confirm({**every, **values})
    assert isinstance(shown, Card)
    return shown


async def set_teams(chat: Chats, assignment: str, teams: str) -> str:
    grace = await chat("grace")
    shown = await card(grace, "setteams", assignment=assignment, teams=teams)
    await grace.run("setteams", assignment=assignment, **{PREPARED: shown.prepared})
    return shown.reply.text.plain


async def hand_in(chat: Chat, assignment: str) -> str:
    shown = await card(chat, "submit", assignment=assignment, text="Ticks.")
    return (
        await chat.run("submit", assignment=assignment, text="Ticks.", **{PREPARED: shown.prepared})
    ).text.plain


@pytest.mark.parametrize("typed", ["ada linus, edsger", "Ada + Linus; Edsger", "linus ada\nEdsger"])
async def test_teams_are_typed_by_name_or_user_name(chat: Chats, clock: Clock, typed: str) -> None:
    shown = await set_teams(chat, await assign(chat, clock), typed)
    assert "• Ada and Linus\n• Edsger" in shown


async def test_the_students_without_a_team_are_named(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    assert "Not in a team: Edsger" in await set_teams(chat, assignment, "ada linus")
    assert "Not in a team: Linus" in await set_teams(chat, assignment, "ada edsger")
    assert (
        "Not in a team: Linus" in (await (await chat("grace")).run("teams", assignment=assignment)).text.plain
    )


async def test_nobody_is_in_two_teams(chat: Chats, clock: Clock) -> None:
    with pytest.raises(LmsError, match="inus must not come twice"):
        await set_teams(chat, await assign(chat, clock), "ada linus, edsger linus")


async def test_a_name_that_nobody_has_comes_with_a_suggestion(chat: Chats, clock: Clock) -> None:
    with pytest.raises(LmsError, match=r"There is no student linis\. Did you mean linus") as refused:
        await set_teams(chat, await assign(chat, clock), "ada linis")
    assert set(refused.value.violations) == {"teams"}


async def test_the_teams_of_another_assignment_can_be_used_again(chat: Chats, clock: Clock) -> None:
    first, second = await assign(chat, clock), await assign(chat, clock)
    with pytest.raises(LmsError, match=f"{first} has no teams"):
        await set_teams(chat, second, first)
    await set_teams(chat, first, "ada linus")
    assert "Ada and Linus" in await set_teams(chat, second, first.lower())


async def test_teams_come_from_a_csv_file(chat: Chats, clock: Clock) -> None:
    assignment, grace = await assign(chat, clock), await chat("grace")
    teams = grace.attach(
        "teams.csv", b"Gruppe;E-Mail;Name\nRed;ada@uni.example;\nblue;;Edsger\nred;linus;\n;barbara;\n"
    )
    shown = await card(grace, "setteams", assignment=assignment, file=(teams,))
    assert "Set 2 teams" in shown.reply.text.plain
    assert "Ada and Linus" in shown.reply.text.plain
    book = Workbook()
    for row in (["team", "username"], ["red", "ada"], ["red", "linus"]):
        book.active.append(row)
    book.active.row_dimensions[3].hidden = True
    book.save(saved := io.BytesIO())
    hidden = grace.attach("teams.xlsx", saved.getvalue())
    shown = await card(grace, "setteams", assignment=assignment, file=(hidden,))
    assert "hidden rows" in shown.reply.text.plain
    wrong = grace.attach("wrong.csv", b"team,username\nred,ada\nred,linis\n")
    with pytest.raises(BadSheet, match="line 3: there is no student linis"):
        await card(grace, "setteams", assignment=assignment, file=(wrong,))
    spoilt = grace.attach("spoilt.csv", b"team,username\n#N/A,ada\n#N/A,linus\n")
    with pytest.raises(BadSheet, match="line 2: a spreadsheet has left #N/A"):
        await card(grace, "setteams", assignment=assignment, file=(spoilt,))
    with pytest.raises(BadFiles, match="columns team and username"):
        await card(grace, "setteams", assignment=assignment, file=(grace.attach("a.csv", b"a,b\n1,2\n"),))


async def test_a_team_keeps_its_name_from_the_file(chat: Chats, clock: Clock) -> None:
    first, second, grace = await assign(chat, clock), await assign(chat, clock), await chat("grace")

    async def names(assignment: str) -> list[tuple[str, int]]:
        found = await grace.lms.get_all(Team, assignment_id=assignment)
        return [(team.name, len(team.members)) for team in found]

    for name in ("Blue", "Red Kites"):
        file = grace.attach("teams.csv", f"team,username\n{name},ada\n{name.lower()},linus\n".encode())
        shown = await card(grace, "setteams", assignment=first, file=(file,))
        await grace.run("setteams", assignment=first, **{PREPARED: shown.prepared})
        assert await names(first) == [(name, 2)]
    assert "Red Kites" in await set_teams(chat, first, "ada linus edsger")
    await set_teams(chat, second, first)
    assert await names(first) == await names(second) == [("Red Kites", 3)]
    await set_teams(chat, first, "edsger")
    assert await names(first) == [("Red Kites", 2)]


async def test_a_repeated_grade_of_a_team_is_saved_once(chat: Chats, clock: Clock) -> None:
    assignment, grace = await assign(chat, clock), await chat("grace")
    await set_teams(chat, assignment, "ada linus")
    await hand_in(await chat("ada"), assignment)
    pending = await grace.run("pending", assignment=assignment)
    submission = pending.buttons[0][0].data.split(":")[1]
    grade = {"submission": submission, "points": grace.command("grade").args[1].parse("8")}
    first = await grace.run("grade", **grade)
    assert "Ada and Linus · Clocks: 8 / 10" in first.text.plain
    assert (await grace.run_again("grade", **grade)).text.plain == first.text.plain


async def test_a_disabled_member_does_not_hinder_the_grade_of_the_team(chat: Chats, clock: Clock) -> None:
    assignment, grace, root = await assign(chat, clock), await chat("grace"), await chat("root")
    await set_teams(chat, assignment, "ada linus")
    await hand_in(await chat("ada"), assignment)
    submission = (await grace.run("pending", assignment=assignment)).buttons[0][0].data.split(":")[1]
    await root.run("disable", username="linus")
    try:
        grade = {"submission": submission, "points": grace.command("grade").args[1].parse("8")}
        assert "Ada and Linus · Clocks: 8 / 10" in (await grace.run("grade", **grade)).text.plain
    finally:
        await root.run("enable", username="linus")


async def test_instructors_see_the_work_of_a_team_once(chat: Chats, clock: Clock) -> None:
    assignment, grace = await assign(chat, clock), await chat("grace")
    await set_teams(chat, assignment, "ada linus")
    await hand_in(await chat("linus"), assignment)
    for command in ("pending", "submissions"):
        reply = await grace.run(command, assignment=assignment)
        assert reply.text.plain.startswith("1 submission")
        assert "Linus and Ada" in reply.text.plain
    assert len(labels(await grace.run("submissions", assignment=assignment, student="ada"))) == 1


def test_versions_of_a_team() -> None:
    assert (parse_versions("v2"), parse_versions("V1.0.-")) == (2, (1, 0, None))
    for wrong in ("v0", "2", "v1.", "v1.x"):
        with pytest.raises(BadValue):
            parse_versions(wrong)


async def test_the_card_of_late_work_warns_that_a_teammate_may_lose_points(chat: Chats, clock: Clock) -> None:
    due, late = clock() + timedelta(hours=1), LatePolicy(10, timedelta(days=1))
    await (await chat("grace")).run("newassignment", title="Clocks", points=10, due=due, late=late)
    await set_teams(chat, "A1", "ada linus, edsger")

    async def warns(student: str) -> bool:
        shown = await card(await chat(student), "submit", assignment="A1", text="Ticks.")
        return "a teammate may lose points" in shown.reply.text.plain

    assert not await warns("ada")
    clock.pass_by(timedelta(hours=2))
    assert await warns("ada")
    assert not await warns("edsger")


async def test_the_card_says_which_work_counts_for_those_who_have_handed_in_alone(
    chat: Chats, clock: Clock
) -> None:
    assignment, ada, linus = await assign(chat, clock), await chat("ada"), await chat("linus")
    await hand_in(ada, assignment)
    await hand_in(linus, assignment)
    shown = await set_teams(chat, assignment, "ada edsger linus")
    assert "Ada · Clocks counts for Ada\nLinus · Clocks counts for Edsger and Linus" in shown
    (team,) = await linus.lms.get_all(Team, assignment_id=assignment)
    assert [member.separate_submission_id for member in team.members] == ["", "", "S2"]
    await hand_in(ada, assignment)
    (team,) = await linus.lms.get_all(Team, assignment_id=assignment)
    assert not any(member.separate_submission_id for member in team.members)


async def test_who_joins_after_handing_in_alone_is_told_that_their_own_work_counts(
    chat: Chats, clock: Clock
) -> None:
    assignment, ada, linus = await assign(chat, clock), await chat("ada"), await chat("linus")
    await set_teams(chat, assignment, "up to 2")
    await hand_in(ada, assignment)
    await hand_in(linus, assignment)
    await ada.run("team", assignment=assignment, partners="linus")
    joined = await linus.run("team", assignment="T1", partners="join")
    assert "Your own submission counts for you" in joined.text.plain


async def test_no_teammate_is_said_to_lose_points_before_the_date_of_a_members_section(
    chat: Chats, clock: Clock
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    due, late = clock() + timedelta(hours=1), LatePolicy(10, timedelta(days=1))
    await grace.run("newassignment", title="Clocks", points=10, due=due, late=late)
    await set_teams(chat, "A1", "ada linus")
    await grace.run("sections", section="B", add=["ada"])
    await grace.run("extend", assignment="A1", student="b", due=due + timedelta(hours=2))

    async def warns() -> bool:
        shown = await card(ada, "submit", assignment="A1", text="Ticks.")
        return "a teammate may lose points" in shown.reply.text.plain

    clock.pass_by(timedelta(hours=2))
    assert not await warns()
    await grace.run("extend", assignment="A1", student="ada", due=due + timedelta(days=1))
    clock.pass_by(timedelta(hours=2))
    assert await warns()


async def test_the_card_names_the_members_of_teams_that_end_with_the_size(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    await set_teams(chat, assignment, "ada linus")
    shown = await card(await chat("grace"), "setteams", assignment=assignment, all=[["edsger"]], size=1)
    assert "Not in a team: Ada, Linus" in shown.reply.text.plain


async def test_nobody_is_said_to_be_notified_of_a_team_that_exists(chat: Chats, clock: Clock) -> None:
    assignment = await assign(chat, clock)
    assert "The students are notified." in await set_teams(chat, assignment, "ada linus")
    assert "Nobody is notified." in await set_teams(chat, assignment, "ada linus")


async def test_an_invited_student_with_own_work_is_not_promised_that_of_the_team(
    chat: Chats, clock: Clock
) -> None:
    assignment = await assign(chat, clock)
    grace, ada, linus = await chat("grace"), await chat("ada"), await chat("linus")
    await grace.lms.set_teams("1" * 32, team_change(assignment, [], 2))
    await hand_in(linus, assignment)
    invited = await ada.lms.post("2" * 32, NewTeamMembership(assignment_id=assignment, invited=["linus"]))
    shown = await card(ada, "submit", assignment=assignment, text="Ticks.")
    assert "after joining your team, unless they have handed in their own work" in shown.reply.text.plain
    await hand_in(ada, assignment)
    joined = await linus.run("team", assignment=invited.item.id, partners="join")
    assert "Your own submission counts for you" in joined.text.plain


async def test_the_card_of_late_work_does_not_tell_that_a_teammate_has_an_extension(
    chat: Chats, clock: Clock
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    due, late = clock() + timedelta(hours=1), LatePolicy(10, timedelta(days=1))
    for assignment in ("A1", "A2"):
        await grace.run("newassignment", title=f"Clocks {assignment}", points=10, due=due, late=late)
    await grace.run("extend", assignment="A2", student="linus", due=due + timedelta(days=3))
    for assignment in ("A1", "A2"):
        await set_teams(chat, assignment, "ada linus")
    clock.pass_by(timedelta(hours=2))
    usual = await ada.lms.effects_of_submission("A1", None)
    extended = await ada.lms.effects_of_submission("A2", None)
    assert usual.planned_attempt is not None
    assert (extended.planned_attempt, extended.effects) == (usual.planned_attempt, usual.effects)
