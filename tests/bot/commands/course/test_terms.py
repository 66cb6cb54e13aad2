"""/newterm and /term."""

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime, timedelta

import pytest

from bot.arguments.people import named_users
from bot.client import (
    Forum,
    LmsClient,
    LmsError,
    NewDisabling,
    NewThread,
    NewUser,
    ThreadAudience,
    team_change,
)
from bot.core.bad_values import BadValue
from bot.core.dates import Calendar
from bot.core.declarations.confirmation import Card
from bot.core.i18n import using_time_zone
from tests.bot.commands.chatting import Chat, first_id

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
DUE = datetime(2026, 11, 20, 17, 0, tzinfo=UTC)
"""Friday, 18:00 in Berlin."""


async def assign(chat: Chat, title: str, **rules: object) -> None:
    await chat.run("newassignment", title=title, points=10, due=DUE, **rules)


async def card(chat: Chat, calendar: Calendar, starts: str, began: str = "2026-10-12") -> Card:
    confirm = chat.preview("newterm")
    days = {"starts": calendar.parse_any(starts), "began": calendar.parse_any(began)}
    shown = await confirm({"term": "Summer", **days})
    assert isinstance(shown, Card)
    return shown


async def start(chat: Chat, shown: Card) -> None:
    await chat.run("newterm", term="Summer", basis=shown.prepared)


def dates(shown: Card) -> list[str]:
    return [line for line in shown.reply.text.plain.splitlines() if " · opens " in line]


async def test_weekday_and_time_stay_when_summer_time_begins(chat: Chats, calendar: Calendar) -> None:
    grace = await chat("grace")
    opens = DUE - timedelta(days=4, hours=9)
    await assign(grace, "Clocks", opens=opens, cutoff=DUE + timedelta(days=2))
    shown = await card(grace, calendar, "2027-04-12")
    assert dates(shown) == ["• Clocks · opens Mon 17 May 2027 09:00 CEST · due Fri 21 May 2027 18:00 CEST"]
    await start(grace, shown)
    assert first_id(await grace.run("assignments")) == "A2"


async def test_without_an_opening_date_copies_open_when_the_old_ones_were_created(
    chat: Chats, calendar: Calendar
) -> None:
    grace = await chat("grace")
    await assign(grace, "Clocks")
    assert dates(await card(grace, calendar, "2027-02-15")) == [
        "• Clocks · opens Tue 9 Mar 2027 13:00 CET · due Fri 26 Mar 2027 18:00 CET"
    ]
    # Created long before the term, as if it was prepared in the holidays.
    assert dates(await card(grace, calendar, "2027-02-15", began="2026-11-16")) == [
        "• Clocks · opens Mon 15 Feb 2027 00:00 CET · due Fri 19 Feb 2027 18:00 CET"
    ]


async def test_the_days_are_those_of_the_chat(chat: Chats, calendar: Calendar) -> None:
    grace = await chat("grace")
    await assign(grace, "Clocks")
    for zone in ("America/Los_Angeles", "Pacific/Auckland"):
        with using_time_zone(zone):
            shown = await card(grace, calendar, "2027-02-15")
        with using_time_zone(""):
            assert "moved by 18 weeks" in shown.reply.text.plain


async def test_the_next_term_knows_when_the_last_one_started(chat: Chats, calendar: Calendar) -> None:
    grace = await chat("grace")
    known = next(arg.known for arg in grace.command("newterm").args if arg.name == "began")
    assert known is not None
    assert await known(grace, {}) is None
    await start(grace, await card(grace, calendar, "2027-02-15"))
    with using_time_zone("America/Los_Angeles"):
        assert await known(grace, {}) == "2027-02-15"


async def test_a_term_cannot_start_in_the_same_week(chat: Chats, calendar: Calendar) -> None:
    with pytest.raises(LmsError, match="at least a week"):
        await card(await chat("grace"), calendar, "2026-10-16")


async def test_two_instructors_cannot_end_the_same_term(chat: Chats, calendar: Calendar) -> None:
    grace, alan = await chat("grace"), await chat("alan")
    shown = await card(alan, calendar, "2027-02-15")
    await start(grace, await card(grace, calendar, "2027-02-15"))
    with pytest.raises(LmsError) as refused:
        await start(alan, shown)
    assert refused.value.code == "ABORTED"


async def test_a_term_is_found_by_its_number_or_name(chat: Chats, calendar: Calendar) -> None:
    grace = await chat("grace")
    await start(grace, await card(grace, calendar, "2027-02-15"))
    await start(grace, await card(grace, calendar, "2027-10-11", began="2027-02-15"))
    for words, name in (("1", "2026-10 – 2026-11"), ("summer", "Summer"), ("2026-10", "2026-10 – 2026-11")):
        assert (await grace.run("term", term=words)).text.plain.startswith(name)
    for words in ("3", "winter"):
        with pytest.raises(BadValue, match="no past term"):
            await grace.run("term", term=words)
    assert "current term" in (await grace.run("term", term="current")).text.plain


async def test_a_past_term_lists_its_own_class_but_changes_go_to_the_current_one(
    chat: Chats, client: LmsClient, calendar: Calendar
) -> None:
    grace, root = await chat("grace"), await chat("root")
    await assign(grace, "Clocks")
    await client.as_user(grace.token).set_teams("ada-and-linus", team_change("A1", [["ada", "linus"]], None))
    await start(grace, await card(grace, calendar, "2027-04-12"))
    await client.as_user(root.token).post(
        "new-student", NewUser(username="barbara", display_name="Barbara", role="student", password="")
    )
    await client.as_user(root.token).post("keep-out-ada", NewDisabling(username="ada", disabled=True))
    grace, root = grace.in_term(1), root.in_term(1)
    assert "Not in a team: Edsger" in (await grace.run("teams", assignment="A1")).text.plain
    assert "Ada: " in (await grace.run("progress", student="ada")).text.plain
    with pytest.raises(BadValue, match="There is no student barbara"):
        await grace.run("submissions", student="barbara")
    assert "(students: 1)" in (await grace.card("announce", text="Welcome.")).text.plain
    assert (await named_users(root.lms, ["ada"]))["ada"].disabled


async def test_a_waiting_question_counts_only_in_its_term(chat: Chats, calendar: Calendar) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await assign(grace, "Clocks")
    await ada.lms.post("the-question", NewThread(text="Why?", audience=ThreadAudience.STAFF))
    await start(grace, await card(grace, calendar, "2027-04-12"))
    assert (await grace.lms.get_only(Forum)).unanswered == 0
    assert (await grace.lms.in_term(1).get_only(Forum)).unanswered == 1


async def test_a_past_term_lists_no_assignment_as_opening(chat: Chats, calendar: Calendar) -> None:
    grace = await chat("grace")
    await assign(grace, "Clocks", opens=DUE - timedelta(days=1))
    await start(grace, await card(grace, calendar, "2027-04-12"))
    listed = await (await chat("ada")).run("assignments")
    assert "Clocks · Never opened" in listed.text.plain
