"""What students and staff read about test runs."""

from collections import defaultdict
from collections.abc import AsyncIterator
from dataclasses import dataclass, replace
from datetime import timedelta
from uuid import uuid4

import pytest

from bot import client
from bot.client import (
    Assignment,
    AssignmentRules,
    Autograder,
    Event,
    Exercise,
    Grade,
    NewAutograder,
    RubricLine,
)
from bot.commands.assignments.extensions import preview_extension
from bot.commands.autograder.autograder import _settings_question
from bot.commands.grading.release import preview_release
from bot.commands.grading.rubric_input import parse_marks
from bot.content.autograder.exercises import hand_in_lines, setup_lines, unfit_environment
from bot.core.errors import BadArgument
from bot.core.messages import FileRef, Reply
from bot.core.richtext import Style
from bot.notifications.event_messages import AWAITED_SECONDS, is_awaited, notification
from lms_cluster.api import autograder_archives
from protos import lms_pb2 as lms
from protos import runner_pb2
from tests.bot.commands.autograder.lab import add_tests, case
from tests.bot.commands.chatting import Chat, labels
from tests.lms_cluster.course_files import zipped
from tests.solo.runner import PlayedRunner

pytestmark = pytest.mark.slow

RUBRIC = RubricLine(criterion="code", points=6), *(RubricLine(criterion=name, points=2) for name in "ab")


@dataclass
class Lab:
    grace: Chat
    ada: Chat
    runner: PlayedRunner
    cursors: dict[str, str]

    async def hand_in(self, *tests: lms.TestCase, student: Chat | None = None, **report) -> None:
        await (student or self.ada).run("submit", assignment="A1", text="pass")
        await self.report(*tests, **report)

    async def report(self, *tests: lms.TestCase, **report) -> None:
        await self.runner.report(await self.runner.claim(), lms.TestReport(tests=tests, **report))

    async def event(self, chat: Chat, kind: int) -> Event:
        events: AsyncIterator[Event] = chat.lms.watch(self.cursors[chat.username])
        event = await anext(each async for each in events if each.kind == kind)
        self.cursors[chat.username] = event.cursor
        return event

    async def told(self, chat: Chat, kind: int = lms.EVENT_KIND_TEST_RUN_FINISHED) -> Reply:
        return await chat.shown(notification(await self.event(chat, kind), chat.calendar))


@pytest.fixture
async def lab(chat, classroom) -> Lab:
    grace, ada = await chat("grace"), await chat("ada")
    due, rules = grace.calendar.now() + timedelta(7), AssignmentRules(rubric=RUBRIC)
    await grace.lms.add_assignment(str(uuid4()), "Sort", "Sort.", 10, due, rules)
    await add_tests(grace.lms, "A1")
    cursors = {each.username: await each.lms.latest_cursor() for each in (grace, ada)}
    return Lab(grace, ada, await PlayedRunner.of(classroom), cursors)


async def test_a_student_reads_the_first_failure_and_nothing_of_hidden_tests(lab: Lab) -> None:
    hidden = case("zebra", message="zebra", output="zebra", visibility=lms.TEST_VISIBILITY_HIDDEN)
    passing = [case(f"fine{number}", passes=True) for number in range(11)]
    failing = [case(name, message=f"<b>{name}</b>\x1b[2J\u202e", output="x\n" * 900) for name in "XY"]
    skipped = lms.TestCase(name="later", status=lms.TEST_STATUS_SKIPPED)
    await lab.grace.run("tests", assignment="A1", full_score=14_000_000)
    await lab.hand_in(hidden, *passing, *failing, skipped, stdout="zebra")
    told = await lab.told(lab.ada)
    assert told.text.plain.splitlines()[:4] == [
        "🔔 Sort (attempt 1): 11 of 13 tests pass",
        "• X · Failed",
        "<b>X</b>[2J",
        "• Y · Failed",
    ]
    assert [span.text for span in told.text.spans if span.style is Style.CODE] == ["<b>X</b>[2J"]
    assert labels(told) == ["Whole report", "Hand in again"]
    whole = await lab.ada.run("submissions", about="tests")
    (file,) = whole.files
    assert b"<b>Y</b>" in file.content and b"fine10" in file.content
    work = await lab.ada.run("submissions", submission="S1")
    seen = " ".join([told.text.plain, whole.text.plain, file.content.decode(), work.text.plain])
    assert "zebra" not in seen and "Points" not in seen
    of_staff = await lab.grace.run("submissions", submission="S1", about="tests")
    assert "• zebra · Failed · hidden" in of_staff.files[0].content.decode()
    card = (await lab.grace.run("submissions", submission="S1")).text.plain
    assert "Points from the tests: 7.86 / 10" in card and "7.86 / 10, from the tests, draft" in card


async def test_the_first_failure_that_has_a_text_is_explained_once(lab: Lab) -> None:
    await lab.hand_in(case("mute"), case("leap", message="leap(4)\nNot True", output="  leap(4)\nE Not True"))
    assert (await lab.told(lab.ada)).text.plain.endswith(
        "• mute · Failed\n• leap · Failed\nleap(4)\nNot True"
    )
    assert (await lab.ada.run("submissions", about="tests")).text.plain.count("Not True") == 1


async def test_nobody_is_named_as_the_grader_of_points_from_the_tests(lab: Lab) -> None:
    await lab.hand_in(case("easy", passes=True), case("hard"))
    with pytest.raises(BadArgument, match="now 5 / 10, from the tests"):
        await lab.grace.run("grade", submission="S1", points=parse_marks("7"))
    (table,) = (await lab.grace.run("gradebook", form="long")).files
    assert b",draft,1,(tests)," in table.content
    await lab.grace.run("release", item="A1")
    assert "Graded by: the tests" in (await lab.ada.run("grades", assignment="A1")).text.plain


async def test_the_card_says_that_low_scores_of_gradescope_are_not_scaled_up(lab: Lab) -> None:
    tests = lab.grace.attach("tests.zip", zipped({"run_autograder": ""}))
    await lab.grace.run("tests", assignment="A1", files=[tests])
    assert "Scores count as points" in (await lab.grace.run("tests", assignment="A1")).text.plain


async def test_the_card_names_the_imports_that_the_environment_lacks(lab: Lab) -> None:
    await lab.ada.run("submit", assignment="A1", text="pass")
    named = [runner_pb2.Environment(name="default", modules="numpy pytest")]
    await lab.runner.call("ClaimRun", runner_pb2.ClaimRunRequest(environments=named, knows_exercises=True))
    tree = {
        "lab/test_hw.py": "import os, pytest, helper, scipy.stats\nfrom hw import f\ndef test_f(): f()",
        "lab/hw.py": "import numpy, pandas\ntry: import fast\nexcept ImportError: pass\ndef f():\n    ...",
        "lab/helper.py": "",
    }
    files = [lab.grace.attach("tests.zip", zipped(tree))]
    card = await _settings_question(lab.grace, defaultdict(lambda: None, assignment="A1", files=files))
    assert "your tests import pandas, scipy, which the environment does not have" in card.text.plain
    notebook = '{"cells": [{"cell_type": "code", "source": "g = otter.Notebook()"}], "metadata": {}}'
    files = [lab.grace.attach("tests.zip", zipped({"lab.ipynb": notebook, "tests/q1.py": "test = {}"}))]
    card = await _settings_question(lab.grace, defaultdict(lambda: None, assignment="A1", files=files))
    assert "your tests import ipykernel, otter, which" in card.text.plain


async def test_a_report_in_which_all_pass_promises_no_full_points(lab: Lab) -> None:
    await lab.hand_in(case("easy", passes=True), case("zebra", visibility=lms.TEST_VISIBILITY_HIDDEN))
    assert "tests that you do not see" in (await lab.ada.run("submissions", about="tests")).text.plain


async def test_work_without_a_score_waits_and_both_sides_are_told(lab: Lab, chat) -> None:
    await lab.hand_in(failure=lms.RUN_FAILURE_TESTS, failure_detail="No module named zebra")
    told = (await lab.told(lab.ada)).text.plain
    assert "not tested yet" in told and "zebra" not in told
    blocked = await lab.told(lab.grace, lms.EVENT_KIND_TESTS_BLOCKED)
    assert labels(blocked) == ["Report: Ada · Sort", "Tests"]
    assert "zebra" in (await lab.grace.run("submissions", submission="S1", about="tests")).text.plain
    await lab.hand_in(exceeded=lms.RUN_LIMIT_TIME, output="Stopped in test_big.")
    assert "loop that never ends.\nStopped in test_big." in (await lab.told(lab.ada)).text.plain
    await lab.hand_in(case("test_big"), student=await chat("linus"))
    overview = (await lab.grace.run("tests", assignment="A1")).text.plain
    assert "A limit stopped 1 submission" in overview and "1 submission has scored 0" in overview


async def test_a_student_reads_only_a_known_reason_why_there_is_no_score(lab: Lab) -> None:
    await lab.hand_in(failure=lms.RUN_FAILURE_TESTS, output="damaged_notebook")
    assert "Your notebook is damaged" in (await lab.told(lab.ada)).text.plain
    await lab.hand_in(failure=lms.RUN_FAILURE_TESTS, output="zebra")
    assert "zebra" not in repr(await lab.ada.lms.test_run("S2"))


async def test_the_notice_of_skipped_tests_names_the_remedy(lab: Lab) -> None:
    tests = lab.grace.attach("tests.zip", zipped({"test.sh": "python3 hw.py", "solution/hw.py": ""}))
    await lab.grace.run("tests", assignment="A1", files=[tests])
    await lab.report(case("first", passes=True), lms.TestCase(name="later", status=lms.TEST_STATUS_SKIPPED))
    assert "remove marks such as" in (await lab.told(lab.grace, lms.EVENT_KIND_TRIAL_FINISHED)).text.plain


async def test_the_exit_status_is_offered_if_the_solution_gives_no_report(lab: Lab) -> None:
    tests = lab.grace.attach("tests.zip", zipped({"test.sh": "python3 hw.py", "solution/hw.py": ""}))
    await lab.grace.run("tests", assignment="A1", files=[tests])
    await lab.report(failure=lms.RUN_FAILURE_TESTS, output="no_report")
    assert "Count the exit status" in labels(await lab.told(lab.grace, lms.EVENT_KIND_TRIAL_FINISHED))
    await lab.grace.run("tests", assignment="A1", kind=client.TestKind.SCRIPT)
    assert "or else its exit status" in (await lab.grace.run("tests", assignment="A1")).text.plain


@pytest.mark.parametrize("proposed", [lms.TEST_KIND_SCRIPT, lms.TEST_KIND_REPORT], ids=["by 0.6.0", "new"])
async def test_waiting_work_is_tested_once_the_exit_status_counts(
    lab: Lab, proposed: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(
        autograder_archives,
        "propose",
        lambda _tree, settings: lms.Exercise(kind=settings.kind or proposed, student_files=["hw.py"]),
    )
    await lab.grace.run("tests", assignment="A1", files=[lab.grace.attach("t.zip", zipped({"test.sh": ""}))])
    await lab.hand_in(failure=lms.RUN_FAILURE_TESTS, output="no_report")
    assert "Count the exit status" in labels(await lab.told(lab.grace, lms.EVENT_KIND_TESTS_BLOCKED))
    assert "a command that reports" in (await lab.grace.run("tests", assignment="A1")).text.plain
    await lab.grace.run("tests", assignment="A1", kind=client.TestKind.SCRIPT)
    tests = await lab.grace.lms.get(Autograder, "A1")
    assert (tests.waiting, tests.failed, tests.lacks_report) == (1, 0, False)


async def test_counting_the_exit_status_keeps_the_steps_of_github_classroom(lab: Lab) -> None:
    steps = '{"tests": [{"name": "a", "run": "python3 hw.py"}]}'
    tests = lab.grace.attach("t.zip", zipped({".github/classroom/autograding.json": steps}))
    await lab.grace.run("tests", assignment="A1", files=[tests], hand_in="hw.py")
    await lab.hand_in(failure=lms.RUN_FAILURE_TESTS, output="no_report")
    told = await lab.told(lab.grace, lms.EVENT_KIND_TESTS_BLOCKED)
    assert told.buttons[0][0].data == "tests:A1:kind=classroom"
    await lab.grace.run("tests", assignment="A1", kind=client.TestKind.CLASSROOM)
    tests = await lab.grace.lms.get(Autograder, "A1")
    assert (tests.waiting, tests.failed, tests.lacks_report) == (1, 0, False)


async def test_a_failed_run_needs_no_attention_once_a_person_has_graded_the_work(lab: Lab) -> None:
    await lab.hand_in(failure=lms.RUN_FAILURE_TESTS)
    assert "grade it yourself" in (await lab.grace.run("tests", assignment="A1")).text.plain
    assert "waits without points" in (await lab.grace.run("news")).text.plain
    await lab.grace.lms.put_grade(str(uuid4()), "S1", 5, "", 0)
    assert "grade it yourself" not in (await lab.grace.run("tests", assignment="A1")).text.plain
    assert "waits without points" not in (await lab.grace.run("news")).text.plain


async def test_a_rerun_names_whose_points_change_and_the_statistics_the_hardest_test(lab: Lab, chat) -> None:
    for student in (lab.ada, await chat("linus"), await chat("edsger")):
        tests = case("easy", passes=True), case("hard"), case("middle", passes=student is lab.ada)
        await lab.hand_in(*tests, student=student)
    stats = (await lab.grace.run("stats", assignment="A1")).text.plain
    assert stats.endswith("Most failed tests  Students\nhard               3 of 3\nmiddle             2 of 3")
    await lab.grace.lms.put_grade(str(uuid4()), "S2", 5, "", 1)
    await lab.grace.run("release", item="A1")
    await lab.grace.run("tests", assignment="A1", action="rerun")
    for _run in range(3):
        await lab.report(case("easy", passes=True), case("hard"), case("middle", passes=True))
    told = await lab.told(lab.grace, lms.EVENT_KIND_RERUN_FINISHED)
    assert told.text.plain.splitlines()[1:] == [
        "The points of 2 students change:",
        "• Edsger · 3.33 → 6.67 · after you release it again",
        "• Linus · 3.33 → 6.67 · but the grade that a person gave stays",
    ]


async def test_a_release_asks_while_a_rerun_waits_even_with_the_expected_count(lab: Lab) -> None:
    await lab.hand_in(case("easy", passes=True))
    values = {"item": "A1", "count": 1, "section": None, "withoutratings": None}
    assert await preview_release(lab.grace, values) is None
    await lab.grace.run("tests", assignment="A1", action="rerun")
    card = await preview_release(lab.grace, values)
    assert "1 submission still waits for its tests." in card.text.plain
    await lab.report(case("easy", passes=True), lms.TestCase(name="b.py", status=lms.TEST_STATUS_SKIPPED))
    blocked = await lab.told(lab.grace, lms.EVENT_KIND_TESTS_BLOCKED)
    assert "too few or too many tests" in blocked.text.plain and "Try them on a solution" in labels(blocked)
    assert "too few or too many tests" in (await lab.grace.run("release", item="A1")).text.plain


async def test_the_staff_learn_of_a_result_that_would_replace_their_grade(lab: Lab) -> None:
    await lab.hand_in(case("easy", passes=True))
    await lab.grace.lms.put_grade(str(uuid4()), "S1", 0, "", 1)
    await lab.hand_in(case("easy", passes=True))
    blocked = await lab.told(lab.grace, lms.EVENT_KIND_TESTS_BLOCKED)
    assert "1 submission would replace the grade" in blocked.text.plain
    card = await preview_release(
        lab.grace, {"item": "A1", "count": 1, "section": None, "withoutratings": None}
    )
    assert "would replace the grade" in card.text.plain


async def test_a_grader_gives_only_the_criteria_that_the_tests_do_not_fill(lab: Lab) -> None:
    await lab.grace.run("tests", assignment="A1", criterion="code")
    await lab.hand_in(case("easy", passes=True), case("hard"))
    await lab.grace.run("gradenext", assignment="A1")
    assert "Points from the tests: 3 / 6 (code)" in lab.grace.said[0].text.plain
    ask, typed = lab.grace.command("grade").arg("points").parts, None
    for criterion, answer in (("a", "1.5"), ("b", "2")):
        question = await ask(lab.grace, {"submission": "S1", "points": typed and parse_marks(typed)})
        assert question.prompt.startswith(f"{criterion}: how many points, 0 to 2?")
        typed = question.keep(answer)
    assert await ask(lab.grace, {"submission": "S1", "points": parse_marks(typed)}) is None
    await lab.grace.run("gradenext", submission="S1", text=typed)
    grade = await lab.grace.lms.get(Grade, "S1")
    assert ([each.earned for each in grade.rubric], grade.by_tests) == ([300, 150, 200], True)


async def test_the_only_criterion_by_hand_is_saved_with_its_feedback(lab: Lab) -> None:
    due, rules = lab.grace.calendar.now() + timedelta(7), AssignmentRules(rubric=RUBRIC[:2])
    await lab.grace.lms.add_assignment(str(uuid4()), "Find", "Find.", 8, due, rules)
    await add_tests(lab.grace.lms, "A2", criterion="code")
    await lab.ada.run("submit", assignment="A2", text="pass")
    await lab.report(case("easy", passes=True))
    await lab.grace.run("gradenext", submission="S1", text="a:1 Long lines.")
    grade = await lab.grace.lms.get(Grade, "S1")
    assert ([each.earned for each in grade.rubric], grade.feedback) == ([600, 100], "Long lines. (a −1)")


async def test_a_rerun_names_the_attempt_if_the_best_one_counts(lab: Lab) -> None:
    due, rules = lab.grace.calendar.now() + timedelta(7), AssignmentRules(best_attempt=True)
    await lab.grace.lms.add_assignment(str(uuid4()), "Find", "Find.", 8, due, rules)
    await add_tests(lab.grace.lms, "A2")
    await lab.ada.run("submit", assignment="A2", text="pass")
    await lab.report(case("easy", passes=True))
    await lab.grace.run("tests", assignment="A2", action="rerun")
    await lab.report(case("easy"))
    assert "Ada · 8 → 0 · attempt 1" in (await lab.told(lab.grace, lms.EVENT_KIND_RERUN_FINISHED)).text.plain


async def test_a_long_report_lists_and_counts_only_its_failures(lab: Lab) -> None:
    await lab.hand_in(*(case(f"t{number}", passes=number >= 12) for number in range(30)))
    assert (await lab.told(lab.ada)).text.plain.endswith("and 2 more.")


async def test_a_report_shows_a_deduction(lab: Lab) -> None:
    style = lms.TestCase(name="style", status=lms.TEST_STATUS_FAILED, score=-2_000_000)
    await lab.hand_in(case("easy", passes=True, points=10), style)
    report = await lab.ada.run("submissions", submission="S1", about="tests")
    assert "style · Failed · -2 / 0" in report.text.plain


async def test_staff_are_told_if_points_are_missing_without_a_failure(lab: Lab) -> None:
    await lab.grace.run("tests", assignment="A1", full_score=2_000_000)
    await lab.hand_in(case("easy", passes=True))
    report = await lab.grace.run("submissions", submission="S1", about="tests")
    assert "5 / 10\nNo test has failed, but points are missing." in report.text.plain


async def test_a_result_does_not_wait_for_the_end_of_quiet_hours_if_the_user_is_there(lab: Lab) -> None:
    await lab.hand_in(case("easy", passes=True))
    result, now = await lab.event(lab.ada, lms.EVENT_KIND_TEST_RUN_FINISHED), lab.ada.calendar.now()
    assert is_awaited(result, now.timestamp() - 5, now)
    assert not is_awaited(result, now.timestamp() - AWAITED_SECONDS, now)
    assert not is_awaited(
        await lab.event(lab.grace, lms.EVENT_KIND_SUBMISSION_RECEIVED), now.timestamp(), now
    )


async def test_tests_are_tried_before_their_assignment_exists_and_a_copy_keeps_them(lab: Lab) -> None:
    grace = lab.grace
    tests = (await grace.lms.get(Autograder, "A1")).settings.tests
    solution = (grace.attach("sort.py", b"pass"),)
    await grace.run("tests", assignment="none", action="try", archive=tests, files=solution, seconds=7)
    hidden = case("zebra", passes=True, visibility=lms.TEST_VISIBILITY_AFTER_DUE_DATE)
    await lab.report(case("easy", passes=True), hidden)
    told = (await lab.told(grace, lms.EVENT_KIND_TRIAL_FINISHED)).text.plain
    assert told.endswith("not see 1 test.\nA student would see: 1 of 1 test passes\n• easy · Passed")
    await grace.run("tests", assignment="A1", trial="V1")
    copy = {"assignment": "A1", "title": "Again", "due": grace.calendar.now() + timedelta(9)}
    await grace.run("copyassignment", **copy, basis=(await grace.preview("copyassignment")(copy)).prepared)
    settings = (await grace.lms.get(Autograder, "A2")).settings
    assert (settings.tests, settings.limits.seconds) == (tests, 7)
    assert "Score for all points: 2" in (await grace.run("tests", assignment="A2")).text.plain
    await lab.ada.run("submit", assignment="A2", text="pass")
    assert (await lab.runner.claim()).settings.full_score == 2_000_000
    await grace.run("tests", assignment="A2", full_score=1_000_000)
    await grace.run("tests", assignment="A2", files=(grace.attach("test_other.py", b"pass"),))
    settings = (await grace.lms.get(Autograder, "A2")).settings
    assert (settings.limits.seconds, settings.full_score) == (7, 0)


async def set_exercise(lab: Lab) -> None:
    tree = {"test_sort.py": "def test(): pass", "src/sort.py": "", "solution/sort.py": "x"}
    tests = await lab.grace.lms.upload("repository.zip", "application/zip", zipped(tree))
    old = (await lab.grace.lms.get(Autograder, "A1")).settings
    new = replace(old, tests=tests, exercise=Exercise(), hand_in="sort.py, notes.txt")
    await lab.grace.lms.post(str(uuid4()), NewAutograder(assignment_id="A1", settings=new))


async def test_an_exercise_is_checked_before_work_is_tested(lab: Lab) -> None:
    await lab.ada.run("submit", assignment="A1", text="pass")
    await set_exercise(lab)
    warnings = {lms.SETUP_CHECK_STARTER: "should not pass", lms.SETUP_CHECK_SOLUTION: "points are missing"}
    while warnings:
        run = await lab.runner.claim()
        result = case("test", passes=run.setup_check == lms.SETUP_CHECK_STARTER)
        skipped = lms.TestCase(name="later", status=lms.TEST_STATUS_SKIPPED)
        await lab.runner.report(run, lms.TestReport(tests=[result, skipped]))
        told = await lab.told(lab.grace, lms.EVENT_KIND_TRIAL_FINISHED)
        assert warnings.pop(run.setup_check) in told.text.plain
        assert "Should these tests count?" in told.text.plain
    assert (await lab.runner.claim()).text == "pass"
    assert not (await lab.grace.lms.get(Autograder, "A1")).full_score
    overview = await lab.grace.run("tests", assignment="A1")
    assert overview.text.plain.count("until you decide") == 2
    reply = await lab.grace.run("tests", assignment="A1", action="accept")
    assert "as a draft" in reply.text.plain


async def test_stored_tests_stay_as_they_are_and_an_old_client_cannot_drop_an_exercise(lab: Lab) -> None:
    await lab.grace.run("tests", assignment="A1", seconds=5)
    assert (await lab.grace.lms.get(Autograder, "A1")).settings.exercise is None
    await set_exercise(lab)
    settings = replace((await lab.grace.lms.get(Autograder, "A1")).settings, runs_per_day=3)
    saved = await lab.grace.lms.post(
        str(uuid4()), NewAutograder(assignment_id="A1", settings=replace(settings, exercise=None, hand_in=""))
    )
    assert saved.item.settings == settings


async def test_the_card_for_handing_in_names_missing_and_moved_files(lab: Lab, monkeypatch) -> None:
    monkeypatch.setattr("bot.content.autograder.exercises.SECONDS_MAX", 600)
    await set_exercise(lab)
    lab.ada.contents["work"] = content = zipped({"a/b/Sort (2).py": ""})
    file = FileRef(handle="work", name="work.zip", media_type="application/zip", size=len(content))
    assert await hand_in_lines(lab.ada, await lab.ada.lms.get(Assignment, "A1"), [file], "") == [
        "Warning: notes.txt is missing, and the tests need it.",
        "a/b/Sort (2).py is tested as src/sort.py.",
    ]


async def test_notebooks_need_an_environment_with_their_tool(lab: Lab) -> None:
    settings = replace(
        (await lab.grace.lms.get(Autograder, "A1")).settings, exercise=Exercise(kind=client.TestKind.OTTER)
    )
    existing = [client.TestEnvironment(id="notebooks", description="Python, otter")]
    assert unfit_environment(settings, existing) == "The tests need otter, which is installed in: notebooks"
    assert not unfit_environment(replace(settings, environment="notebooks"), existing)


async def test_the_card_says_how_the_steps_of_github_classroom_count(lab: Lab) -> None:
    settings = (await lab.grace.lms.get(Autograder, "A1")).settings
    for kind, words in (
        ("PYTEST", "kind=classroom"),
        ("JUNIT", "part of the points"),
        ("CLASSROOM", "status 0"),
    ):
        exercise = Exercise(kind=client.TestKind[kind], unread_file=".github/workflows/a.yml")
        assert words in " ".join(setup_lines(replace(settings, exercise=exercise)))


async def test_staff_are_asked_while_no_work_has_passed_all_tests(lab: Lab) -> None:
    await add_tests(lab.grace.lms, "A1", hand_in="sort.py", exercise=Exercise())
    await lab.hand_in(case("a", passes=True), case("b"), is_whole=True)
    notice = await lab.told(lab.grace, lms.EVENT_KIND_TESTS_BLOCKED)
    assert {"Let the tests count", "Try them on a solution"} <= set(labels(notice))
    await lab.grace.run("tests", assignment="A1", action="accept")
    assert (await lab.grace.lms.test_run("S1")).earned == 500


async def test_releases_and_extensions_ask_after_shown_tests(lab: Lab, clock) -> None:
    await lab.grace.run("tests", assignment="A1", visibility="after_published")
    await lab.hand_in(case("easy", passes=True))
    await lab.grace.run("release", item="A1")
    clock.pass_by(timedelta(minutes=10))
    await lab.hand_in(case("easy", passes=True))
    for item in ("A1", "S2"):
        card = await preview_release(
            lab.grace, {"item": item, "count": 1, "section": None, "withoutratings": None}
        )
        assert "after a release had shown further tests" in card.text.plain
    due = lab.grace.calendar.now() + timedelta(9)
    card = await preview_extension(lab.grace, {"assignment": "A1", "student": "ada", "due": due})
    assert "may already have seen tests" in card.text.plain
    card = await preview_release(lab.grace, {"item": "S2", "count": None, "section": None})
    assert "after a release had shown further tests" in card.text.plain


async def test_only_tests_of_an_earlier_release_are_said_to_ignore_weights(lab: Lab) -> None:
    old = (await lab.grace.lms.get(Autograder, "A1")).settings
    assert "even with @weight" in (await lab.grace.run("tests", assignment="A1")).text.plain
    assert "even with @weight" in setup_lines(old)[0]
    assert "@weight" not in str(setup_lines(replace(old, exercise=Exercise(kind=client.TestKind.PYTEST))))
