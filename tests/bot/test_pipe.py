"""`python -m bot console` and `script` in a pipe, as processes over a classroom with real services."""

import json
import re
from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import pytest_asyncio

from bot.__main__ import main
from bot.client import AssignmentRules, NewMaterial, QuizQuestion
from bot.replies import charts
from bot.state.store import BotStore
from tests.bot.consoles import Pipe
from tests.solo.classroom import SoloClassroom, seated
from tests.transcripts.plays import FOLDER
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow


@pytest_asyncio.fixture
async def classroom() -> AsyncIterator[SoloClassroom]:
    async with seated() as classroom:
        yield classroom


@pytest.fixture
def pipe(classroom: SoloClassroom, tmp_path: Path) -> Pipe:
    return Pipe(classroom, tmp_path / "state")


LOGIN = f"/login ada\n{PEOPLE['ada'].password}\n"


async def test_a_pipe_gets_replies_alone_and_its_log_apart(pipe: Pipe) -> None:
    ended = await pipe.console(LOGIN + "/whoami\n/assignments\n")
    assert ended.status == 0
    assert ended.replies.startswith("What is your password?\nWelcome, Ada\n")
    assert "There are no assignments yet." in ended.replies
    assert not any(mark in ended.replies for mark in ("\x1b", "> ", "{"))
    assert {json.loads(line)["level"] for line in ended.log.splitlines()} == {"info"}
    assert PEOPLE["ada"].password not in ended.replies + ended.log


async def test_strict_ends_at_the_first_refusal_and_says_nothing_more(pipe: Pipe) -> None:
    ended = await pipe.console(LOGIN + "/grade S1 20\n/whoami\n", "--strict")
    assert ended.status == 1
    assert ended.replies.endswith("Only instructors can use /grade.\n")
    assert (await pipe.console("/whoami\n", "--strict")).status == 0


async def test_whoever_is_named_is_signed_in_beforehand(pipe: Pipe) -> None:
    ended = await pipe.console("/whoami\n", "--user", "ada", HOMEROOM_PASSWORD=PEOPLE["ada"].password)
    assert ended.replies.startswith("Ada\nSigned in as ada, student.")


def with_time_for_charts() -> None:
    """A chart that takes too long is left out, and a busy machine loads matplotlib slowly."""
    charts.SECONDS_MAX = None
    main()


async def test_a_program_is_told_where_a_picture_is_and_what_it_shows(pipe: Pipe) -> None:
    pipe.program = with_time_for_charts
    ended = await pipe.console(LOGIN + "/progress\n", "--json")
    documents: list[dict[str, Any]] = [json.loads(line) for line in ended.replies.splitlines()]
    assert [each["secret_next"] for each in documents] == [True, False, False]
    (picture,) = documents[-1]["files"]
    assert picture["picture"]
    path = pipe.state / "downloads" / picture["name"]
    assert picture["path"] == str(path)
    assert path.read_bytes().startswith(b"\x89PNG")
    assert documents[-1]["text"].strip()
    shown = await pipe.console("/progress\n")
    assert f"(picture: {path.with_stem(path.stem + ' (2)')}, " in shown.replies


async def test_a_transcript_is_played_by_the_script_command(pipe: Pipe) -> None:
    ended = await pipe.script(FOLDER / "by_taps_alone.txt")
    assert (ended.status, ended.log) == (0, "")
    assert "ada > :press Hand in" in ended.replies
    assert PEOPLE["ada"].password not in ended.replies


def with_a_full_disk() -> None:
    """The database may not grow, which SQLite reports as it reports a full disk."""
    prepare = BotStore._prepare

    def without_space(store: BotStore) -> None:
        prepare(store)
        store.database.execute("PRAGMA max_page_count=1")

    BotStore._prepare = without_space
    main()


async def test_a_full_disk_ends_the_console_with_what_to_do(pipe: Pipe) -> None:
    pipe.program = with_a_full_disk
    login = f"/login grace\n{PEOPLE['grace'].password}\n"
    ended = await pipe.console(f"{login}/announce {'word ' * 1500}\n/whoami\n")
    assert ended.status == 2
    assert ended.log.splitlines()[-1] == (
        f"homeroom: {pipe.state / 'bot.db'}: the disk is full. Free some space, then start the bot again."
    )
    assert "Traceback" not in ended.log


async def test_a_confirmation_without_any_node_says_that_the_servers_are_not_available(
    pipe: Pipe, classroom: SoloClassroom
) -> None:
    login = f"/login grace\n{PEOPLE['grace'].password}\n"
    assert "[1] Confirm" in (await pipe.console(f"{login}/announce Tomorrow is free.\n")).replies
    await classroom.stop_serving()
    said = (await pipe.console("yes\n")).replies
    assert said.startswith("The course servers are not available right now. Nothing was saved.")


async def test_a_student_gets_through_a_week_without_a_slash(pipe: Pipe, classroom: SoloClassroom) -> None:
    grace = classroom.client.as_user(await sign_in(classroom.client, "grace"))
    due = datetime.now(UTC) + timedelta(days=5)
    file = await grace.upload("raft.md", "text/markdown", (FOLDER / "files" / "raft.md").read_bytes())
    await grace.post("request-1", NewMaterial(title="Leader election", file=file))
    await grace.add_assignment("request-2", "Counting votes", "Why do majorities meet?", 20, due)
    questions = [QuizQuestion(text="How many of 5 servers can fail?", points=1, number="2")]
    await grace.add_quiz("request-3", "Raft basics", "", due, AssignmentRules(cutoff=due), questions)
    classroom.set_tutor(quoting_tutor)
    week = {
        "sign in as ada": "What is your password?",
        PEOPLE["ada"].password: "Welcome, Ada",
        "whats due": "2 assignments are due\n• Counting votes · due",
        "open week 1": "Leader election",
        "how is a leader elected": "majority",
        "why?": "",
        "hand in hw1": "Send your work",
        "They share a server.": "Hand in Counting votes",
        "yes": "Handed in Counting votes",
        "take the quiz": "Start Raft basics?",
        ":press Start the quiz": "Question 1 of 1",
        "2": "1 / 1",
        "my grades": "1 of 1 points",
        "please regrade raft basics: the question is unclear": "Request a regrade?",
        ":press Confirm": "Requested a regrade of Raft basics",
    }
    ended = await pipe.console("\n".join([*week, ""]), "--strict")
    assert ended.status == 0, ended.replies
    assert re.search(".*".join(map(re.escape, week.values())), ended.replies, re.DOTALL), ended.replies
    assert classroom.kinds["ask"] == 2
