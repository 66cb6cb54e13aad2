"""Autograders, their runs and trials, and runners."""

from typing import Any

from lms_cluster.classroom.autograding.queue import waiting_runs
from protos import lms_pb2 as lms
from tests.lms_cluster.course import token
from tests.secrecy.coursework_moves import running, submit
from tests.secrecy.model import Person, Rule, Task, is_staff, runs_course
from tests.secrecy.story import Story, move

ARCHIVE = {"is_readable": True}


def _settings(story: Story, author: Person | None, rule: Rule, criterion: str = "") -> dict[str, Any]:
    tests = story.file(author, rule)
    return {
        "tests": tests,
        "command": story.mark(rule),
        "environment": story.mark(rule),
        "criterion": criterion,
    }


def _exercise(story: Story, task: Task) -> dict[str, Any]:
    """Students learn only which files to hand in, and only once the assignment has opened."""

    def has_opened(_reader: Person) -> bool:
        """A later term may have a copy, whose changes keep the tests."""
        return task.is_open or any(each.is_open for each in story.tasks if each.term > task.term)

    return {
        "kind": lms.TEST_KIND_PYTEST,
        "student_files": [story.mark(runs_course, has_opened)],
        **{name: story.mark(is_staff) for name in ("root", "command", "unread_file", "readable_solution")},
        **{
            name: [story.mark(is_staff)]
            for name in ("solution_files", "hidden_files", "readable_files", "test_files")
        },
    }


def _set_tests(story: Story, task: Task) -> None:
    author = story.author_for("set_autograder")
    settings = _settings(story, author, is_staff, task.content.criterion if story.chance() else "")
    archive = ARCHIVE
    if story.chance():
        choices = {name: story.mark(is_staff) for name in ("hand_in", "folder")}
        settings |= choices
        archive = {**ARCHIVE, "exercise": _exercise(story, task), **choices}
    story.send(
        "set_autograder", author, request={"assignment_id": task.id, "settings": settings}, archive=archive
    )


@move(2)
def set_autograder(story: Story) -> None:
    _set_tests(story, story.pick(task for task in running(story) if not task.content.is_quiz))


@move()
def rerun_tests(story: Story) -> None:
    set_autograder(story)
    story.send("rerun_tests", assignment_id=story.ids[-1])


def _record(story: Story, run_id: str, report: dict[str, Any]) -> None:
    with story.course.classroom.reading():
        tickets = {each.id: each.ticket for each in waiting_runs(story.course.now_ms)}
    story.send("record_test_result", run_id=run_id, ticket=tickets.get(run_id, 0), report=report)
    story.ids.append(run_id)


@move(3)
def record_test_result(story: Story) -> None:
    """A limit stops the run, so that it writes no grade of which the model would not know."""
    submit(story)
    work = story.work[-1]
    _set_tests(story, work.task)
    rules: dict[int, Rule] = {
        lms.TEST_VISIBILITY_VISIBLE: work.is_of,
        lms.TEST_VISIBILITY_AFTER_DUE_DATE: lambda reader: work.is_of(reader) and work.task.is_closed,
        lms.TEST_VISIBILITY_AFTER_PUBLISHED: lambda reader: work.is_of(reader) and work.released,
        lms.TEST_VISIBILITY_HIDDEN: is_staff,
    }

    def mark(visibility: int) -> str:
        return story.mark(is_staff, rules[visibility], is_erased=work.is_erased)

    default, hidden = story.pick(rules), lms.TEST_VISIBILITY_HIDDEN
    tests = [
        {"visibility": own, **dict.fromkeys(("name", "message", "output"), mark(own or default))}
        for own in (0, *rules)
    ]
    texts = {"output": mark(default), "stdout": mark(hidden), "failure_detail": mark(hidden)}
    findings = [{"kind": lms.RUN_FINDING_KIND_MISSING_FILE, "name": mark(default), "text": mark(default)}]
    report = {"tests": tests, "findings": findings, "visibility": default, "exceeded": lms.RUN_LIMIT_TIME}
    _record(story, work.id, {**report, **texts})


@move()
def start_trial(story: Story) -> None:
    author = story.author_for("start_trial")

    def is_author(reader: Person) -> bool:
        return reader is author

    request = {"settings": _settings(story, author, is_author), "files": [story.file(author, is_author)]}
    id_ = story.send("start_trial", author, request=request, archive=ARCHIVE).item.id
    _record(story, id_, {"tests": [{"name": story.mark(is_author)}]})


@move()
def report_missing_runner(story: Story) -> None:
    story.send("report_missing_runner", environment=story.mark())


@move()
def change_runner(story: Story) -> None:
    story.send("change_runner", name=story.mark(runs_course), token_sha256=token("runner"))


@move()
def record_environments(story: Story) -> None:
    named = {field: story.mark(is_staff) for field in ("name", "description", "modules")}
    story.send("record_environments", token_sha256=token("runner"), environments=[named])
