"""A word that looks like an option becomes text only after a question; ordinary text needs none."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import Announcement, Assignment, LmsClient
from bot.core.chat_state import Dialog
from bot.core.declarations.roles import INSTRUCTORS, STUDENTS
from bot.core.dialogs import unknown_options
from bot.core.engine import Engine
from bot.core.parsing import parser
from bot.core.registry import Registry
from tests.bot.place import Chatting
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

QUESTION = "Did you mean an option?"

DOUBTFUL = {
    '/announce on="mon 9:00" Lab moves.': ['on="mon 9:00"'],
    "/announce Lab moves. on=mon 9:00 Pin=yes": ["on=mon 9:00", "Pin=yes"],
    "/announce --fällig=“Mo 9:00” Lab moves.": ["--fällig=“Mo 9:00”"],
    "/announce Lab moves. pin=yes\nBring a laptop.": ["pin=yes"],
    "/newassignment Essay 10 +7d gracetime=3 Write.": ["gracetime=3"],
    "/newassignment Essay 10 +7d Write. atempts=2 Good luck!": ["atempts=2"],
    "/newassignment Essay 10 +7d Write. attempts=2 Good luck!": ["attempts=2"],
    "/newassignment teams=2 10 +7d": ["teams=2"],
    "/newquiz Q +2d proctor=yes\nWhy?\n* a\n- b": ["proctor=yes"],
    '/announce Lab moves. When="next monday" thanks': ['When="next monday"'],
    "/announce Set timeout=5.": ["timeout=5."],
    "/upload topc=Raft": ["topc=Raft"],
    "/answer Q1 Yes. FAQ=no": ["FAQ=no"],
    "/grade S1 8 Good. release=yes": ["release=yes"],
    "/ask anonymous=yes instructor May I come later?": ["anonymous=yes"],
    "/poll Clear? yes / no anonymous=yes time=30 at=9:00": ["anonymous=yes", "time=30", "at=9:00"],
    "/announce Lab moves. in=2h": ["in=2h"],
}
ORDINARY = (
    "/submit A1 x=5",
    "/poll Which is right? dy=2x / dy=x^2",
    "/preparepoll If dx=0, is area=pi*r^2? yes / no",
    "/changepoll F1 Is dy=2x?",
    "/submit A1 total=0 for i in range(9): total+=i late=3",
    "/ask tutor timeout=5 or timeout=10",
    "/ask instructor Why does anon=true fail in my code?",
    "/regrade A1 I wrote points=3",
    "/announce x=5 is the answer, and y=2",
    "/announce Servers\nStart yours with port=80 as before.",
    "/announce `timeout=5` is the default, not `a late=3 b`",
    "/announce See https://example.org/?page=2 if a==b",
    '/announce "timeout=5 is the default"',
    '/upload "Why timeout=5"',
    "/newassignment Essay 10 +7d attempts=2 Write. opens=fri 18:00",
    "/newquiz Q +2d\nWhat is printed?\n```\nattempts=0\n```\n* 0\n- 1",
)


def test_options_are_told_from_ordinary_text(registry: Registry) -> None:
    def doubtful(line: str) -> list[str]:
        call = parser.parse_call(line)
        assert call is not None
        command = registry.commands[call.name]
        words = parser.parse_arguments(call.body, command.args).words
        given = [arg for arg in command.args if arg.name in words and arg.takes(words[arg.name])]
        roles = STUDENTS if command.roles & STUDENTS else INSTRUCTORS
        return list(unknown_options.find(command, Dialog(call.name, "", "", 0, words), given, line, roles))

    expected = {**DOUBTFUL, **{line: [] for line in ORDINARY}}
    assert {line: doubtful(line) for line in expected} == expected


@pytest_asyncio.fixture
async def grace(registry: Registry, tmp_path: Path) -> AsyncIterator[Chatting]:
    chatting = Chatting(tmp_path)
    chatting.engine = Engine(chatting.place, registry, chatting.store, lambda: chatting.now)
    await chatting.say("/login grace")
    await chatting.say(PEOPLE["grace"].password)
    yield chatting
    chatting.store.close()


async def test_nothing_is_sent_until_the_instructor_has_decided(grace: Chatting, client: LmsClient) -> None:
    (asked,) = await grace.say('/announce on="mon 9:00" Lab moves.')
    assert QUESTION in asked
    assert "The options of /announce are section=, at=." in asked
    assert "Please choose one of the options first." in (await grace.say("yes"))[0]
    await grace.say("/whoami")
    assert 'on="mon 9:00" Lab moves.' in (await grace.press("Keep as text"))[0]
    await grace.press("Confirm")
    await grace.say("/announce pin=yes Never sent.")
    assert await grace.say("cancel") == ["Cancelled /announce. Nothing was saved."]
    sent = await client.as_user(await sign_in(client, "ada")).get_all(Announcement)
    assert [each.text for each in sent] == ['on="mon 9:00" Lab moves.']


@pytest.mark.parametrize("rest", ["gracetime=3 attempts=2 Write it.", "Write it. attempts=2 gracetime=3"])
async def test_options_next_to_one_that_is_left_out_apply(
    grace: Chatting, client: LmsClient, rest: str
) -> None:
    (asked,) = await grace.say(f"/newassignment Essay 10 +7d {rest}")
    assert "The options of /newassignment are group=, opens=, cutoff=" in asked
    await grace.press("Leave it out")
    await grace.press("Confirm")
    published = await client.as_user(await sign_in(client, "ada")).get(Assignment, "A1")
    assert (published.instructions, published.rules.attempts_max) == ("Write it.", 2)


async def test_a_title_cannot_be_left_out_and_files_stay(grace: Chatting) -> None:
    (asked,) = await grace.say("/upload topc=Raft notify=no", "raft.txt")
    assert asked.endswith("[Keep as text] [Cancel]")
    assert "Published topc=Raft" in (await grace.press("Keep as text"))[-1]


async def test_an_answer_to_a_question_for_the_text_is_text(grace: Chatting) -> None:
    await grace.say("/announce")
    assert "Send this announcement" in (await grace.say("timeout=5 is the new default"))[0]
