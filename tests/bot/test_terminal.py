"""`python -m bot console` in a real terminal, over a classroom with real services."""

import re
from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import NewAnnouncement
from tests.bot.consoles import Pipe
from tests.bot.terminal import TerminalProcess
from tests.bot.web.room import handed_in
from tests.solo.classroom import SoloClassroom, seated
from tests.waiting import eventually
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

COLOUR = re.compile(r"\x1b\[(?:[0-9;]*;)?(?:3[0-7]|9[0-7]|1)(?:;[0-9;]*)?m")


@pytest_asyncio.fixture
async def classroom() -> AsyncIterator[SoloClassroom]:
    async with seated() as classroom:
        yield classroom


class Desk:
    """Where somebody sits: the words to start a console with, and what it remembers."""

    def __init__(self, address: str, state: Path) -> None:
        self.state = state
        self.words = ("console", "--nodes", address, "--state", str(state))

    def terminal(
        self,
        *more: str,
        rows: int = 24,
        columns: int = 80,
        stdout: Path | None = None,
        locale: str = "C.UTF-8",
    ) -> TerminalProcess:
        return TerminalProcess(*self.words, *more, rows=rows, columns=columns, stdout=stdout, locale=locale)


@pytest.fixture
def desk(classroom: SoloClassroom, tmp_path: Path) -> Desk:
    return Desk(classroom.address, tmp_path / "state")


async def log_in(terminal: TerminalProcess, username: str) -> None:
    await terminal.prompts("you>")
    terminal.type(f"/login {username}\r")
    await terminal.prompts("password:")
    terminal.type(f"{PEOPLE[username].password}\r")
    await terminal.shows(f"Welcome, {PEOPLE[username].display_name}")
    await terminal.prompts("you>")


async def test_a_password_is_asked_for_hidden_and_never_shown_or_remembered(desk: Desk) -> None:
    async with desk.terminal() as terminal:
        await log_in(terminal, "ada")
        terminal.type("/whoami\r")
        await terminal.shows("Sign out")
        await terminal.prompts("you>")
        terminal.type("\x04")
        assert await terminal.ends() == 0
        assert terminal.echoes
    assert PEOPLE["ada"].password not in terminal.written
    history = (desk.state / "history").read_text()
    assert "/whoami" in history
    assert "login" not in history
    assert PEOPLE["ada"].password not in history


async def test_a_notice_appears_above_the_line_that_is_being_typed(
    desk: Desk, classroom: SoloClassroom
) -> None:
    async with desk.terminal() as terminal:
        await log_in(terminal, "ada")
        terminal.type("/who")
        await terminal.shows("you> /who")
        grace = await sign_in(classroom.client, "grace")
        await classroom.client.as_user(grace).post(
            "announcement", NewAnnouncement(text="No class on Friday.")
        )
        await terminal.shows("No class on Friday.")
        await terminal.until(lambda lines: _above(lines, "No class on Friday.", "you> /who"))
        terminal.type("ami\r")
        await terminal.shows("you> /whoami")
        await terminal.prompts("you>")
        assert "There is no command" not in terminal.written


def _above(lines: list[str], former: str, latter: str) -> bool:
    former_at = [number for number, line in enumerate(lines) if former in line]
    latter_at = [number for number, line in enumerate(lines) if line == latter]
    return bool(former_at and latter_at) and former_at[-1] < latter_at[-1]


async def test_tab_completes_commands_and_what_their_arguments_may_be(
    desk: Desk, classroom: SoloClassroom
) -> None:
    grace = await sign_in(classroom.client, "grace")
    due = datetime.now(UTC) + timedelta(days=7)
    await classroom.client.as_user(grace).add_assignment("assignment", "Quorums", "", 10, due)
    async with desk.terminal() as terminal:
        await log_in(terminal, "ada")
        terminal.type("/subm")
        await terminal.shows("/submit")
        terminal.type("\t A")
        await terminal.shows("Quorums")
        terminal.type("\t Two quorums meet.\r")
        await terminal.shows("[1] Hand in")
        terminal.type(":press 1\r")
        await terminal.shows("Handed in Quorums")


async def test_a_path_is_sent_at_once_only_if_the_bot_asks_for_a_file(desk: Desk, tmp_path: Path) -> None:
    (path := tmp_path / "raft.md").write_text("A leader is elected.")
    async with desk.terminal() as terminal:
        await log_in(terminal, "grace")
        terminal.type("/upload notify=no\r")
        await terminal.shows("Please send the file")
        terminal.type(f"{path}\r")
        await terminal.shows("Upload another")
        terminal.type(f"{path}\r")
        await terminal.shows("Press Enter to send raft.md")


async def test_ctrl_c_drops_a_line_and_ends_the_wait_for_an_answer(desk: Desk) -> None:
    async with desk.terminal() as terminal:
        await log_in(terminal, "ada")
        terminal.type("/nonsense\x03")
        await terminal.prompts("you>")
        # The tutor is away: whoever asks it waits.
        terminal.type("/ask tutor Why do clocks drift?\r")
        await terminal.shows("Asking the tutor")
        terminal.type("\x03")
        await terminal.shows("Stopped.")
        assert await terminal.ends() == 0
        assert terminal.echoes
        assert "There is no command" not in terminal.written


async def test_a_small_window_that_is_made_smaller_still_takes_a_line(desk: Desk) -> None:
    async with desk.terminal(rows=5, columns=18) as terminal:
        await terminal.prompts("you>")
        terminal.resize(3, 10)
        terminal.type("/help whoami\r")
        await terminal.until(lambda lines: "Usage:/whoami" in "".join(lines).replace(" ", ""))
        await terminal.prompts("you>")
        assert "too small" not in terminal.written


async def test_plain_shows_no_colours(desk: Desk, monkeypatch: pytest.MonkeyPatch) -> None:
    for more, variable in (("--plain", ""), ("", "1")):
        monkeypatch.setenv("NO_COLOR", variable)
        async with desk.terminal(*more.split()) as terminal:
            await terminal.prompts("you>")
            terminal.type("/help\r")
            await terminal.shows("/login")
            await terminal.prompts("you>")
            assert not COLOUR.search(terminal.written)
    monkeypatch.delenv("NO_COLOR")
    async with desk.terminal() as terminal:
        await terminal.prompts("you>")
        assert COLOUR.search(terminal.written)


async def test_a_person_is_spoken_to_in_the_language_of_their_terminal(desk: Desk) -> None:
    async with desk.terminal(locale="de_DE.UTF-8") as terminal:
        await terminal.shows("Willkommen")
        await terminal.prompts("you>")
        terminal.type(":press 9\r")
        await terminal.shows("9 gibt es nicht")
        terminal.type("/settings language=en\r")
        await terminal.shows("Changed the settings")
        terminal.type(":press 9\r")
        await terminal.shows("There is no button 9")


async def test_a_password_typed_while_replies_go_to_a_file_is_not_shown(desk: Desk, tmp_path: Path) -> None:
    replies = tmp_path / "replies.txt"
    async with desk.terminal(stdout=replies) as terminal:
        terminal.type("/login ada\r")
        await eventually(lambda: not terminal.echoes)
        terminal.type(PEOPLE["ada"].password + "\r")
        await eventually(lambda: "Welcome, Ada" in replies.read_text())
        await eventually(lambda: terminal.echoes)
        terminal.type("\x04")
        assert await terminal.ends() == 0
    assert "/login ada" in terminal.written
    assert PEOPLE["ada"].password not in terminal.written


@pytest.mark.parametrize(
    ("lines", "question", "result"),
    [
        ("/gradebook moodle", "draft", ".csv"),
        ("/pending\n:press Release 1 grade of Essay", "Release 1 grade of Essay?", "Released 1 grade"),
        ("/grade Essay linus 5", "Linus Pauling", "Graded Linus"),
    ],
    ids=["drafts in an export", "scores before a release", "namesakes"],
)
async def test_a_person_gets_the_safety_question_that_a_script_does_not(
    desk: Desk, classroom: SoloClassroom, tmp_path: Path, lines: str, question: str, result: str
) -> None:
    classroom.seat("pauling", "Linus Pauling", "student", "correct horse")
    pipe = Pipe(classroom, tmp_path / "piped")
    await pipe.console(
        "/login grace\ncorrect horse grace\n/newassignment Essay 9 +7d Go.\nyes\n/grade A1 ada 7\n"
    )
    async with desk.terminal(columns=200) as terminal:
        await log_in(terminal, "grace")
        terminal.type(lines.replace("\n", "\r") + "\r")
        await terminal.shows(question)
        await terminal.prompts("you>")
    assert result not in terminal.written
    assert result in (await pipe.console(f"{lines}\n")).replies


GRACE = ":as grace\n/login grace\ncorrect horse grace\n"


async def test_a_person_without_a_password_is_asked_before_signing_out(
    desk: Desk, classroom: SoloClassroom
) -> None:
    pipe = Pipe(classroom, desk.state)
    added = await pipe.console(":as root\n/login root\ncorrect horse root\n/adduser bo student Bo\n-\n")
    (code,) = re.findall(r"start[ =]([\w-]{43})", added.replies)
    await pipe.console(f"/start {code}\n")
    async with desk.terminal() as terminal:
        await terminal.prompts("you>")
        terminal.type("/logout\r")
        await terminal.shows("Sign out without a password?")
        terminal.type("no\r")
        await terminal.shows("Cancelled")
    assert "signed out" in (await pipe.console("/logout\n", "--strict")).replies.lower()


async def test_an_essay_can_have_several_messages(
    desk: Desk, classroom: SoloClassroom, tmp_path: Path
) -> None:
    (tmp_path / "quiz.txt").write_text("Why vote? (5 points)\n[essay]\n\nWho leads?\n* one\n- all\n")
    script = f"{GRACE}:file {tmp_path}/quiz.txt /newquiz Votes +7d\nyes\n"
    await Pipe(classroom, tmp_path / "piped").console(script)
    async with desk.terminal(columns=200) as terminal:
        await log_in(terminal, "linus")
        terminal.type("/quiz A1\r:reply To agree.\r")
        await terminal.shows("Remove “To agree.”")
        terminal.type(":reply And to last.\r")
        await terminal.shows("Remove “And to last.”")
    assert "Who leads?" not in terminal.written


async def test_a_hand_in_takes_a_file_as_it_is_on_the_disk_or_else_as_it_was_attached(
    desk: Desk, classroom: SoloClassroom, tmp_path: Path
) -> None:
    grace = classroom.client.as_user(classroom.open_session("grace"))
    await grace.add_assignment("assignment", "Quorums", "", 10, datetime.now(UTC) + timedelta(days=7))
    async with desk.terminal(rows=100) as terminal:
        await log_in(terminal, "ada")
        terminal.type("/submit Quorums\r")
        await terminal.shows("Send your work")
        for name in ("edited.txt", "unwanted.txt", "deleted.txt"):
            (tmp_path / name).write_text("old")
            terminal.type(f":file {tmp_path / name}\r")
            await terminal.shows(f"Remove {name}")
        terminal.type("remove unwanted.txt\r")
        await terminal.shows("2. deleted.txt")
        (tmp_path / "edited.txt").write_text("new")
        (tmp_path / "deleted.txt").unlink()
        terminal.type(":press Hand in\r")
        await terminal.shows("Receipt")
    assert await handed_in(classroom.client) == [("", [b"new", b"old"])]
