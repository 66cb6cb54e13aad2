"""The bot asks once before a command changes scores, and lists each score once."""

from collections.abc import AsyncIterator
from datetime import timedelta
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import LmsClient, team_change
from bot.core.dates import Calendar
from bot.core.messages import Incoming
from bot.core.previews.score_changes import ScoreChanges, describe_score_changes
from bot.core.references import plain_titles
from bot.core.registry import Registry
from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from lms_cluster.node.replication import Proposer
from tests.bot.commands.assignments.assigning import Chats as DirectChats
from tests.bot.commands.conftest import Clock
from tests.bot.commands.submissions.handing_in import DraftChats
from tests.bot.commands.sync.term_folder import confirm, plan, sync
from tests.bot.place import as_shown

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def chats(
    client: LmsClient, registry: Registry, calendar: Calendar, clock: Clock, chat: DirectChats, tmp_path: Path
) -> AsyncIterator[DraftChats]:
    """Ada and Linus have handed in Clocks together, one day late, and have 10 − 1 points."""
    chats = DraftChats(client, registry, calendar, tmp_path)
    await chats.enter("grace")
    await confirmed(chats, "grace", "/newassignment Clocks 10 +1d late=10%/day Why?")
    await (await chat("grace")).lms.set_teams("1" * 32, team_change("A1", [["ada", "linus"]], None))
    clock.pass_by(timedelta(days=2))
    await chats.enter("ada")
    await confirmed(chats, "ada", "/submit A1 Ticks.")
    assert "−1 = 9" in (await chats.say("grace", "/grade S1 10"))[0]
    yield chats
    chats.store.close()


async def confirmed(chats: DraftChats, username: str, command: str) -> str:
    (card,) = await chats.say(username, command)
    assert "[Cancel]" in card
    return (await chats.say(username, "yes"))[-1]


async def test_the_list_after_an_upgrade_is_corrected_with_one_tap(
    chats: DraftChats, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as patched:
        patched.setattr(Proposer, "rules_version", lambda self: THIRD_RULES_VERSION)
        await confirmed(chats, "grace", "/extend A1 ada +1d")
    (card,) = await chats.say("grace", "/correctgrades count=1")
    assert card.startswith("Correct the scores? 2 scores change")
    await chats.say("grace", "/cancel")
    (reply,) = await chats.say("grace", "/correctgrades count=2")
    assert reply.startswith("Corrected the scores 2 scores change")


async def test_a_score_that_several_writes_would_change_is_listed_once(chats: DraftChats) -> None:
    await chats.say("grace", "/sections Dusk add=edsger")
    await confirmed(chats, "grace", "/extend A1 Dusk +3d")
    listed = (
        "2 scores change: Ada, Clocks: 9 / 10 → 10 / 10 (draft) Linus, Clocks: 9 / 10 → 10 / 10 (draft) ["
    )
    for message in ("/sections Dusk move=ada,linus", "yes"):
        (reply,) = await chats.say("grace", message)
        assert listed in reply


async def test_a_message_that_is_delivered_again_is_no_confirmation(chats: DraftChats) -> None:
    await chats.say("ada", "/moretime A1 +2d")
    await chats.say("ada", "yes")
    for _delivery in range(2):
        await chats.engine.handle(Incoming("place", "grace", "twice", "/decide Q1 grant"))
        assert "also changes scores" in as_shown([chats.place.said[-1][1]])[0]
    assert "2 scores change" in (await chats.say("grace", "yes"))[0]


async def test_a_folder_lists_the_scores_that_a_withdrawal_would_change(
    chats: DraftChats, chat: DirectChats, clock: Clock
) -> None:
    grace = await chat("grace")
    logs = '[[assignment]]\ntitle = "Logs"\npoints = 10\ndue = "2026-11-06 12:00"\nlate = "10%/day"\n'
    votes = logs.replace("Logs", "Votes")
    await sync(grace, {"course.toml": f"late_days = 2\n{logs}{votes}"})
    clock.pass_by(timedelta(days=1))
    for title in ("Logs", "Votes"):
        await confirmed(chats, "ada", f'/submit "{title}" Done.')
    assert "−1 = 9" in (await chats.say("grace", "/grade Votes ada 10"))[0]
    _card, basis = await plan(grace, {"course.toml": f"late_days = 2\n{votes}"})
    offer = plain_titles((await confirm(grace, basis)).text.plain)
    assert "Ada, Votes: 9 / 10 → 10 / 10" in offer


async def test_an_extension_to_a_past_date_says_that_it_has_passed(chats: DraftChats, clock: Clock) -> None:
    (card,) = await chats.say("grace", f'/extend A1 ada "{clock() - timedelta(hours=1):%Y-%m-%d %H:%M}"')
    assert card.startswith("Extend Clocks for Ada and Linus? The new date has passed: ")


def test_only_staff_read_that_students_are_notified() -> None:
    found = [ScoreChanges((), released=1, drafts=0)]
    assert "Students are notified" in str(describe_score_changes(found))
    assert "Students are notified" not in str(describe_score_changes(found, for_staff=False))
