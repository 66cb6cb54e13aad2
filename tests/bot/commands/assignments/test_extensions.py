"""What the cards of /extend, /allowattempt and /submit say about dates, attempts and teammates."""

from collections.abc import Awaitable, Callable
from datetime import datetime, timedelta
from uuid import uuid4

import pytest

from bot.client import AssignmentRules, Extension, LmsClient, LmsError, NewName, team_change
from bot.core.previews.effect_values import ShortensExtension
from bot.core.previews.effects import Preview, collecting_previews
from bot.core.references import plain_titles
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]


@pytest.fixture
async def grace(chat: Chats, clock: Clock, client: LmsClient) -> Chat:
    """Ada has handed in A1, which can be done once. It is due in a day, and closes a day later."""
    grace, due = await chat("grace"), clock() + timedelta(days=1)
    rules = AssignmentRules(cutoff=due + timedelta(days=1), attempts_max=1)
    await client.as_user(grace.token).add_assignment("0" * 32, "Clocks", "", 10, due, rules)
    await (await chat("ada")).run("submit", assignment="A1", text="Ticks.")
    return grace


async def question(chat: Chat) -> tuple[str, list[str]]:
    """What the bot asks about the due date, and the labels of its buttons."""
    arg = next(arg for arg in chat.command("allowattempt").args if arg.name == "due")
    assert arg.parts is not None
    assert arg.choices is not None
    values = {"assignment": "A1", "student": "ada", "due": None}
    part = await arg.parts(chat, values)
    if part is None:
        return "", []
    return plain_titles(str(part.prompt)), [choice.label for choice in await arg.choices(chat, values)]


async def test_a_date_is_asked_for_once_the_old_one_has_passed(grace: Chat, clock: Clock) -> None:
    assert await question(grace) == ("", [])
    clock.pass_by(timedelta(days=1, hours=1))
    asked = "Clocks was due Wed 4 Nov 2026 13:00 CET. Until when can Ada hand in? For example +2d."
    assert await question(grace) == (asked, ["No new date: it will be late"])
    card = await grace.card("allowattempt", assignment="A1", student="ada", due="")
    assert "Due 60 minutes ago (Wed 4 Nov 2026 13:00 CET): it will be late" in card.text.plain
    clock.pass_by(timedelta(days=1))
    assert await question(grace) == (asked, [])


async def test_after_the_cut_off_there_is_no_attempt_without_a_date(
    grace: Chat, clock: Clock, chat: Chats
) -> None:
    clock.pass_by(timedelta(days=3))
    with pytest.raises(LmsError) as caught:
        await grace.card("allowattempt", assignment="A1", student="ada", due="")
    assert plain_titles(caught.value.violations["due"]) == "Clocks closed on Thu 5 Nov 2026 13:00 CET."
    due = clock() + timedelta(days=1)
    card = await grace.card("allowattempt", assignment="A1", student="ada", due=due)
    assert "Due in 24 hours" in card.text.plain
    await grace.run("allowattempt", assignment="A1", student="ada", due=due)
    reply = await (await chat("ada")).run("submit", assignment="A1", text="Tocks.")
    assert "Handed in Clocks, attempt 2" in reply.text.plain
    assert "LATE" not in reply.text.plain


async def test_the_card_names_the_team_that_gets_the_attempt(grace: Chat, client: LmsClient) -> None:
    await client.as_user(grace.token).set_teams("1" * 32, team_change("A1", [["ada", "linus"]], None))
    card = await grace.card("allowattempt", assignment="A1", student="ada")
    assert card.text.plain.startswith("Allow Ada and Linus another attempt at Clocks?")


async def join_after_extension(grace: Chat, client: LmsClient, due: datetime) -> None:
    """Linus gets this date, and then joins Ada's team."""
    await grace.run("extend", assignment="A1", student="linus", due=due)
    await client.as_user(grace.token).set_teams("1" * 32, team_change("A1", [["ada", "linus"]], None))


async def test_the_card_names_the_teammate_who_keeps_a_later_date(
    grace: Chat, clock: Clock, client: LmsClient
) -> None:
    await join_after_extension(grace, client, clock() + timedelta(days=5))
    card = await grace.card("extend", assignment="A1", student="ada", due=clock() + timedelta(days=3))
    assert card.text.plain.startswith("Extend Clocks for Ada?")
    assert "Linus keeps a later date: Sun 8 Nov 2026 13:00 CET" in card.text.plain


async def test_a_teammate_who_has_the_date_already_is_not_said_to_be_notified(
    grace: Chat, clock: Clock, client: LmsClient
) -> None:
    due = clock() + timedelta(days=3)
    await join_after_extension(grace, client, due)
    reply = await grace.run("extend", assignment="A1", student="ada", due=due)
    assert "Ada is notified." in reply.text.plain
    reply = await grace.run("extend", assignment="A1", student="ada", due=due + timedelta(days=1))
    assert "So do the others in the team: Linus. The team is notified." in reply.text.plain


async def test_a_name_that_is_part_of_a_teammates_name_does_not_get_the_work(
    grace: Chat, chat: Chats, clock: Clock, client: LmsClient
) -> None:
    administrator = client.as_user((await chat("root")).token)
    for username, name in {"ada": "Al King", "linus": "Al King, Jr."}.items():
        await administrator.post(
            uuid4().hex, NewName(username=username, new_username=username, display_name=name)
        )
    await join_after_extension(grace, client, clock() + timedelta(days=5))
    await grace.run("allowattempt", assignment="A1", student="linus", due=None)
    clock.pass_by(timedelta(days=3))  # past Ada's cut-off
    card = await (await chat("linus")).card("submit", assignment="A1", text="Tocks.", files=())
    assert "Not for Al King, who cannot hand in any more" in card.text.plain


async def test_an_extension_before_the_date_of_the_section_names_the_date_that_counts(
    grace: Chat, chat: Chats, clock: Clock
) -> None:
    await grace.run("sections", section="B", add=["linus"])
    await grace.run("extend", assignment="A1", student="b", due=clock() + timedelta(days=5))
    extension = {"assignment": "A1", "student": "linus", "due": clock() + timedelta(days=3)}
    card = await grace.card("extend", **extension)
    assert "Linus keeps a later date: Sun 8 Nov 2026 13:00 CET" in card.text.plain
    reply = await grace.run("extend", **extension)
    assert "Linus has until Sun 8 Nov 2026 13:00 CET for Clocks" in reply.text.plain
    (notified,) = await (await chat("linus")).lms.get_all(Extension)
    assert notified.effective_due == clock() + timedelta(days=5)


async def test_taking_back_the_extensions_of_a_list_names_the_dates_of_sections(
    grace: Chat, clock: Clock
) -> None:
    await grace.run("extend", assignment="A1", student="ada,edsger,linus", due=clock() + timedelta(days=3))
    await grace.run("sections", section="B", add=["edsger", "linus"])
    await grace.run("extend", assignment="A1", student="b", due=clock() + timedelta(days=5))
    of_section = "A section's later date counts for Linus: Sun 8 Nov 2026 13:00 CET"
    taken_back = {"assignment": "A1", "student": "ada,linus", "due": "usual"}
    with collecting_previews() as previews:
        card = await grace.card("extend", **taken_back)
    assert card.text.plain.startswith("Take back the extension of Clocks for 2 students?")
    assert of_section in card.text.plain
    shortened = Preview.sum_of(previews).values_of(ShortensExtension)
    assert [effect.student.username for effect in shortened] == ["ada"]
    reply = await grace.run("extend", **taken_back)
    assert f"1 student has until Wed 4 Nov 2026 13:00 CET for Clocks\n{of_section}" in reply.text.plain
    reply = await grace.run("extend", assignment="A1", student="edsger,linus", due="usual")
    assert "1 student has until Sun 8 Nov 2026 13:00 CET for Clocks\n1 student is" in reply.text.plain


@pytest.mark.parametrize(
    ("command", "student"),
    [("extend", "ada"), ("extend", "ada,linus"), ("extend", "b"), ("allowattempt", "ada")],
)
async def test_a_date_before_that_of_the_class_is_asked_for_again(
    grace: Chat, clock: Clock, command: str, student: str
) -> None:
    await grace.run("sections", section="B", add=["linus"])
    with pytest.raises(LmsError) as caught:
        await grace.card(command, assignment="A1", student=student, due=clock() + timedelta(hours=1))
    assert plain_titles(caught.value.violations["due"]).startswith(
        "Tue 3 Nov 2026 14:00 CET is too early: Clocks is due Wed 4 Nov 2026 13:00 CET for everyone. "
        "Give a later date, for example 2026-11-07 13:00;"
    )


async def test_another_attempt_with_a_date_is_no_way_to_extend(grace: Chat, clock: Clock) -> None:
    with pytest.raises(LmsError) as caught:
        await grace.card("allowattempt", assignment="A1", student="linus", due=clock() + timedelta(days=3))
    assert caught.value.reason == "ATTEMPTS_LEFT"


async def test_the_cut_off_of_a_teammate_is_named_in_local_time(
    grace: Chat, client: LmsClient, clock: Clock
) -> None:
    await grace.run("extend", assignment="A1", student="ada", due=clock() + timedelta(days=5))
    await client.as_user(grace.token).set_teams("1" * 32, team_change("A1", [["ada", "linus"]], None))
    clock.pass_by(timedelta(days=3))
    with pytest.raises(LmsError) as caught:
        await grace.card("allowattempt", assignment="A1", student="ada")
    assert plain_titles(caught.value.violations["due"]) == "Clocks closed on Thu 5 Nov 2026 13:00 CET."


async def test_another_attempt_with_a_date_names_the_later_date_of_the_section(
    grace: Chat, clock: Clock
) -> None:
    await grace.run("sections", section="B", add=["ada"])
    await grace.run("extend", assignment="A1", student="b", due=clock() + timedelta(days=5))
    card = await grace.card("allowattempt", assignment="A1", student="ada", due=clock() + timedelta(days=3))
    assert "Ada keeps a later date: Sun 8 Nov 2026 13:00 CET" in card.text.plain


@pytest.mark.parametrize(
    ("student", "line"),
    [
        ("ada", "(Sun 8 Nov 2026 13:00 CET) for Ada\n"),
        ("linus", "(Wed 4 Nov 2026 13:00 CET) for Linus, for whom it will be late\n"),
    ],
)
async def test_another_attempt_for_a_team_says_whose_date_it_names(
    grace: Chat, client: LmsClient, clock: Clock, student: str, line: str
) -> None:
    await grace.run("extend", assignment="A1", student="ada", due=clock() + timedelta(days=5))
    await client.as_user(grace.token).set_teams("1" * 32, team_change("A1", [["ada", "linus"]], None))
    clock.pass_by(timedelta(days=1, hours=1))
    card = await grace.card("allowattempt", assignment="A1", student=student, due="")
    assert f"{line}Each member's own due date applies." in card.text.plain
