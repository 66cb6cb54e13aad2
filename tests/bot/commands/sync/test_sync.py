"""A folder becomes the course, in the chat and on the command line."""

import argparse
import io
import zipfile
from datetime import timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.adapters.sync_directory import add_arguments, run_sync
from bot.client import (
    Assignment,
    CourseRules,
    LmsError,
    Material,
    NewMaterial,
    Scheduled,
    failover,
)
from bot.config import Config, ConfigError
from bot.core import long_work
from bot.core.context import PROGRESS_LINE, using
from bot.core.previews.score_changes import collecting_scores
from lms_cluster.api.writes import Writes
from lms_cluster.errors import lms_error
from protos.lms_pb2 import PostRequest
from tests.bot.commands.conftest import Clock
from tests.bot.commands.sync.term_folder import SETTINGS, TERM, Chats, confirm, plan, sync, titles
from tests.bot.course_folder.syncing import zipped
from tests.solo.classroom import SoloClassroom
from tests.world import PEOPLE

pytestmark = pytest.mark.slow


async def test_a_term_is_shown_first_and_survives_an_export(chat: Chats, clock: Clock) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    assert "Make 12 changes?" in (await plan(grace, TERM))[0]
    assert await titles(ada) == []
    await sync(grace, TERM)
    assert await titles(ada) == ["M1 Input"]
    first, quiz, second = [await grace.lms.get(Assignment, id_) for id_ in ("A1", "A2", "A3")]
    assert (first.title, first.instructions, first.points) == ("Greeting", "Print a name.", 10)
    assert (await ada.lms.download("A1"))[1] == b"print()"
    assert (quiz.title, quiz.maximum, quiz.rules.attempts_max) == ("Week 2: quiz", 50, 1)
    assert grace.calendar.absolute(second.closes) == "Sun 22 Nov 2026 18:00 CET"
    assert [each.assignment_ids for each in (await grace.lms.grade_weights()).groups] == [
        ("A4",),
        ("A1", "A3"),
        ("A2",),
    ]

    assert (second.rules.best_attempt, second.rules.late_days_max) == (True, 0)
    assert (first.rules.final_grade, second.rules.final_grade) == (False, True)
    assert (await ada.lms.get_only(CourseRules)).late_days.days == 5

    exported = (await grace.run("sync", export=True)).files[0].content
    shown, basis = await plan(grace, exported)
    assert (shown, (await confirm(grace, basis)).text.plain) == ("", "Nothing to change.")


async def test_edited_renamed_and_moved_files_stay_the_same_items(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await sync(grace, TERM)
    await ada.lms.submit("the-work", "A1", "Hello", ())
    files = {
        path.replace("week1/notes", "week1/input").replace("week2/handout", "week3/extra"): text
        for path, text in TERM.items()
    }
    files["week1/input.md"] = "# Input\nPrograms read lines."
    files["week1/homework.md"] = "# Hello\n\nPrint a name."
    files["week2/quiz.txt"] = "What repeats?\n* a loop\n- a name\n"
    files["course.toml"] = SETTINGS.replace('due = "fri 18:00"', 'due = "tue 9:00"').replace(
        "week 3 wed", "week 4 wed"
    )
    shown = await sync(grace, files)
    assert "Change (5):" in shown
    assert "1 submission is now late." in shown
    assert await titles(ada) == ["M1 Input"]
    assert (await ada.lms.get(Assignment, "A1")).title == "Hello"
    assert len(await grace.lms.get_all(Scheduled)) == 4


async def test_nothing_is_withdrawn_until_that_is_confirmed_too(chat: Chats) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await sync(grace, TERM)
    reply = await confirm(grace, (await plan(grace, {"welcome.md": "Hello."}))[1])
    assert "not in the folder (9)" in reply.text.plain
    assert await titles(ada) == ["M1 Input", "M2 welcome"]
    await confirm(grace, grace.bases["Withdraw 9 items"])
    assert await titles(ada) == ["M2 welcome"]
    assert await ada.lms.get_all(Assignment) == await grace.lms.get_all(Scheduled) == []


async def test_a_card_that_is_outdated_changes_nothing(chat: Chats) -> None:
    grace = await chat("grace")
    files = {"a.md": "# A\x07", "b.md": "Text."}
    basis = (await plan(grace, files))[1]
    reply = await confirm(grace, basis)
    assert "Made 2 changes." in reply.text.plain
    with pytest.raises(LmsError, match="changed meanwhile"):
        await confirm(grace, basis)
    assert await titles(grace) == ["M1 A", "M2 b"]


async def test_the_next_term_changes_one_line(chat: Chats, clock: Clock) -> None:
    grace = await chat("grace")
    await sync(grace, TERM)
    clock.pass_by(timedelta(weeks=4))
    starts = clock() + timedelta(weeks=9)
    values = {"term": "Spring", "starts": starts, "began": starts - timedelta(weeks=13)}
    shown = await grace.preview("newterm")({"ending": "Autumn", **values})
    await grace.run("newterm", **values, basis=shown.prepared)
    shown = await sync(grace, TERM | {"course.toml": SETTINGS.replace("2026-11-02", "2027-03-22")})
    assert "Hide until their dates" in shown
    assert [each.id for each in await grace.lms.get_all(Assignment)] == ["A5", "A6", "A7", "A8"]
    assert {
        grace.calendar.absolute(each.at) for each in await grace.lms.get_all(Scheduled) if each.material
    } == {
        "Mon 22 Mar 2027 08:00 CET",
        "Mon 29 Mar 2027 08:00 CEST",
    }


async def test_the_command_line_uses_the_course_s_time_zone_and_asks_for_its_flags(
    classroom: SoloClassroom, chat: Chats, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    async def run(folder: str, *flags: str, user: str = "grace") -> tuple[int, str]:
        parser = argparse.ArgumentParser()
        add_arguments(parser)
        arguments = parser.parse_args([str(tmp_path / folder), "--user", user, *flags])
        status = await run_sync(
            Config({"n1": classroom.address}, ZoneInfo("UTC")), arguments, PEOPLE[user].password
        )
        return status, capsys.readouterr().out

    grace = await chat("grace")
    files = {"course.toml": "start = 2090-01-02", "week1/a.md": "Later.", "b.md": "Now."}
    zipfile.ZipFile(io.BytesIO(zipped(files))).extractall(tmp_path / "c")
    assert "week1/a.md: Mon 2 Jan 2090 08:00 CET" in (await run("c", "--dry-run"))[1]
    assert (await run("c"))[0] == 1
    with pytest.raises(ConfigError, match="only instructors"):
        await run("c", "--yes", user="ada")
    assert await titles(grace) == []
    assert "Made 2 changes." in (await run("c", "--yes"))[1]
    await run("copy", "--export")
    assert "Nothing to change." in (await run("copy"))[1]
    (tmp_path / "c" / "b.md").unlink()
    for flag in ("--dry-run", "--yes"):
        _, shown = await run("c", flag)
        assert "without --withdraw" in shown
        assert "Nothing to change." not in shown
    assert not (await grace.lms.get(Material, "M1")).withdrawn
    assert "is not in the folder is withdrawn: 1." in (await run("c", "--yes", "--withdraw"))[1]
    assert (await grace.lms.get(Material, "M1")).withdrawn

    await grace.lms.post(
        "in-the-chat", NewMaterial(title="d", file=await grace.lms.upload("d.md", "text/plain", b"Old."))
    )
    (tmp_path / "c" / "d.md").write_text("New.")
    status, shown = await run("c", "--yes", "--withdraw")
    assert (status, (await grace.lms.download("M2"))[1]) == (1, b"Old.")
    assert "--answer 'same d.md'" in shown
    with pytest.raises(ConfigError, match="numbers differ"):
        await run("c", "--yes", "--answer", "same 1")
    assert (await run("c", "--yes", "--answer", "same d.md"))[0] == 0
    assert (await grace.lms.download("M2"))[1] == b"New."

    await grace.lms.post(
        "also-in-the-chat",
        NewMaterial(title="e", file=await grace.lms.upload("e.md", "text/plain", b"Mine.")),
    )
    _, shown = await run("c", "--yes", "--withdraw")
    assert "is withdrawn: 1, including 1 made in the chat." in shown
    assert "stay" not in shown
    assert (await grace.lms.get(Material, "M3")).withdrawn


async def test_a_changed_score_is_listed_once_before_and_once_after(
    classroom: SoloClassroom, chat: Chats, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    def course(points: int) -> str:
        return f'[[assignment]]\ntitle = "Exam"\npoints = {points}\ndue = "2090-01-02 10:00"\npaper = true\n'

    grace = await chat("grace")
    await sync(grace, {"course.toml": course(10)})
    await grace.lms.put_grade("the-grade", "A1 ada", 8, "", 0)
    (tmp_path / "course.toml").write_text(course(20))
    parser = argparse.ArgumentParser()
    add_arguments(parser)
    arguments = parser.parse_args([str(tmp_path), "--user", "grace", "--yes"])
    await run_sync(Config({"n1": classroom.address}, ZoneInfo("UTC")), arguments, PEOPLE["grace"].password)
    assert capsys.readouterr().out.count("Ada, Exam: 8 / 10 → 8 / 20 (draft)") == 2

    _, basis = await plan(grace, {"course.toml": course(30)})
    with collecting_scores() as found:
        await confirm(grace, basis)
    assert [each.count for each in found] == [1]


async def test_the_regrade_window_is_set_and_removed(chat: Chats) -> None:
    grace = await chat("grace")
    for days in (7, 0):
        files = {"course.toml": f"start = 2026-11-02\nregrade_days = {days}\n"}
        assert "Regrade window" in await sync(grace, files)
        assert (await grace.lms.get_only(CourseRules)).regrade_days == days


async def test_a_sync_is_completed_although_each_write_is_first_unconfirmed(
    chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, post, seen = await chat("grace"), Writes.post, set()

    async def confirm_only_repetitions(writes: Writes, request: PostRequest, *more: object) -> object:
        response = await post(writes, request, *more)
        if request.request_id not in seen:
            seen.add(request.request_id)
            raise lms_error("OUTCOME_UNKNOWN")
        return response

    monkeypatch.setattr(Writes, "post", confirm_only_repetitions)
    monkeypatch.setattr(failover, "RETRY_SECONDS", 1e-6)
    monkeypatch.setattr(long_work, "QUIET_SECONDS", 0.0)
    lines: list[str] = []
    with using(PROGRESS_LINE, lines.append):
        await sync(grace, {"a.md": "# Input\nRead.", "b.md": "# Loops\nRepeat."})
    assert sorted(await titles(grace)) == ["M1 Input", "M2 Loops"]
    assert lines[-2:] == ["The course servers are slow. Still trying… 1 of 2 changes are done…", ""]
