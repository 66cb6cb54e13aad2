"""What instructors, classmates and administrators read in their chats is the same whoever asked, and no log
says who did."""

import logging
from collections.abc import Sequence
from pathlib import Path

import pytest

from tests.bot.everybody import Conversations, conversations
from tests.world import PEOPLE

pytestmark = pytest.mark.slow

ASKERS = ("ada", "linus")
OBSERVERS = ("grace", "alan", "edsger", "root")
THE_END = "That is all."
TRIED = (
    *("/questions", "/questions Q1", "/questions Q2", "/questions Q3"),
    *("/faq", "/faq Q2", "/faq Q3", "/faq quorum more than half", "/inbox"),
    *("/followup Q1 Mine?", "/rate Q1 wrong", "/resolve Q2", "/endorse Q1", "/correct Q1 No."),
    *("/progress", "/users", "/audit", "/reveal Q1", "/cancel", "/status", "/help"),
    *("/ask instructor Why more than half a quorum?", "/cancel"),
)


async def a_day(everybody: Conversations, askers: Sequence[str]) -> None:
    """`askers`: whose the first, the second and the third thread are."""
    one, two, three = askers
    for username, person in PEOPLE.items():
        await everybody.say(username, f"/login {username}")
        await everybody.say(username, person.password)
    await everybody.say(one, "/ask tutor How long do whales sleep in winter?")
    await everybody.say(two, "/ask instructor Why must a quorum be more than half?")
    await everybody.say(three, "/ask anon instructor May I hand in late?")
    await everybody.hears("grace", "May I hand in late?")
    await everybody.say(one, "/rate Q1 wrong")
    await everybody.say(one, '/followup Q1 ""')
    await everybody.hears("grace", "asks for an instructor")
    await everybody.say("grace", "/inbox")
    await everybody.say("grace", "So that any two overlap.", to="Why must a quorum")
    await everybody.hears(two, "half?” was answered")
    await everybody.say(two, "Overlap in what?", to="half?” was answered")
    await everybody.hears("alan", "has a follow-up to “Why must")
    await everybody.say("alan", "In a member.", to="has a follow-up to “Why must")
    await everybody.say("alan", "/publish Q2")
    await everybody.say("alan", "yes")
    await everybody.say("grace", "/answer Q3 One day.")
    await everybody.say("grace", "/publish Q3")
    await everybody.say(two, "/resolve Q2")
    for username in OBSERVERS:
        for line in TRIED:
            await everybody.say(username, line)
    await everybody.say("grace", f"/announce {THE_END}")
    await everybody.say("grace", "yes")
    await everybody.say("alan", f"/announce {THE_END}")
    await everybody.say("alan", "yes")
    for username, author in (("alan", "Grace"), ("grace", "Alan"), ("edsger", "Alan")):
        await everybody.hears(username, f"Announcement by {author}")


async def everything_read(folder: Path, askers: Sequence[str]) -> dict[str, object]:
    async with conversations(folder) as everybody:
        await a_day(everybody, askers)
        return {username: everybody.read(username) for username in OBSERVERS}


async def test_the_chats_of_others_are_the_same_whoever_asked(tmp_path: Path) -> None:
    read = []
    for number, askers in enumerate(
        (("ada", "linus", "ada"), ("linus", "ada", "ada"), ("ada", "ada", "ada"))
    ):
        folder = tmp_path / str(number)
        folder.mkdir()
        read.append(await everything_read(folder, askers))
    for other in read[1:]:
        for username in OBSERVERS:
            assert other[username] == read[0][username], username


async def test_no_log_ties_a_question_to_a_name(
    tmp_path: Path, caplog: pytest.LogCaptureFixture, capfd: pytest.CaptureFixture[str]
) -> None:
    """Who runs the bot or a node reads of sign-ins, and of questions, and of no name beside a question."""
    caplog.set_level(logging.INFO)
    async with conversations(tmp_path) as everybody:
        await a_day(everybody, ("ada", "linus", "ada"))
    captured = capfd.readouterr()
    lines = [record.getMessage() for record in caplog.records]
    lines += (captured.out + captured.err).splitlines()
    assert any("/ask" in line for line in lines)
    assert any("Q1" in line for line in lines)
    for line in lines:
        named = any(username in line for username in ASKERS)
        about = any(words in line for words in ("/ask", "/followup", "/rate", "/resolve", "Q1", "Q2", "Q3"))
        assert not (named and about), line
