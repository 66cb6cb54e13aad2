"""An assignment with tests, and results as the leader would record them."""

from itertools import count
from typing import Any

from lms_cluster.classroom.autograding.queue import Waiting, run_for_runner, waiting_runs
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from protos.runner_pb2 import Run
from tests.lms_cluster.course import Course, at

HOUR_MS = 3_600_000
DAY_MS = 24 * HOUR_MS
RUBRIC = [{"criterion": "tests", "points": 6}, {"criterion": "style", "points": 4}]
PYTEST = {"is_readable": True, "has_pytest_files": True}


def passing(passed: int, of: int = 10, **fields: Any) -> lms.TestReport:
    report = lms.TestReport(**fields)
    for number in range(of):
        status = lms.TEST_STATUS_PASSED if number < passed else lms.TEST_STATUS_FAILED
        score = SCORE_UNIT * (number < passed)
        report.tests.add(name=f"test_{number}", status=status, score=score, max_score=SCORE_UNIT)
    return report


class Lab:
    """A1 has 10 points, and is due in ten days."""

    def __init__(self, course: Course, **assignment: Any) -> None:
        self.course = course
        self.due_ms = course.now_ms + 10 * DAY_MS
        self.assignment = {"title": "Sort", "points": 10, "due": at(self.due_ms), **assignment}
        self.settings: dict[str, Any] = {}
        self.archive: dict[str, Any] = PYTEST
        self._version = 0
        self._programs = (f"code {number}" for number in count())
        course.accepted("grace", create_assignment=self.assignment)

    def set_tests(self, content: bytes = b"", *, tried: bool = True, **settings: Any) -> lms.Autograder:
        """With `content`, these are other tests, which were `tried` on a solution."""
        self.settings |= settings
        if content or "tests" not in self.settings:
            self.settings["tests"] = self.course.upload("grace", content or b"tests", "tests.zip")
            if tried:
                self.finish(self.trial(settings=self.settings), passing(10))
        request = {"assignment_id": "A1", "settings": self.settings}
        archive = self.archive | {
            "has_run_autograder": self.settings.get("layout") == lms.TEST_LAYOUT_GRADESCOPE
        }
        response = self.course.accepted("grace", set_autograder={"request": request, "archive": archive})
        return response.item.autograder

    def trial(self, **request: Any) -> str:
        request["files"] = [self.course.upload("grace", b"solution", "sort.py")]
        return self.course.accepted("grace", start_trial={"request": request, "archive": PYTEST}).item.id

    def change(self, **fields: Any) -> lms.PostResponse:
        change = {"assignment_id": "A1", "version": self._version, "assignment": self.assignment | fields}
        response = self.course.accepted("grace", change_assignment=change)
        self.assignment, self._version = self.assignment | fields, self._version + 1
        return response

    def hand_in(self, student: str, passed: int | None = None, **work: Any) -> lms.TestRun:
        """Returns the run as the receipt has it. Without `work`, each attempt differs."""
        work = work or {"text": next(self._programs)}
        run = self.course.accepted(student, submit={"assignment_id": "A1", **work}).test_run
        if passed is not None:
            self.finish(run.submission_id, passing(passed))
        return run

    def rerun(self) -> lms.Autograder:
        return self.course.accepted("grace", rerun_tests={"assignment_id": "A1"}).item.autograder

    def waiting(self) -> dict[str, Waiting]:
        with self.course.classroom.reading():
            return {each.id: each for each in waiting_runs(self.course.now_ms)}

    def for_runner(self, id_: str) -> Run:
        waiting = self.waiting()[id_]
        with self.course.classroom.reading():
            return run_for_runner(waiting)

    def finish(self, run: str | Waiting, report: lms.TestReport) -> None:
        waiting = self.waiting()[run] if isinstance(run, str) else run
        self.course.now_ms += 1
        result = {"run_id": waiting.id, "ticket": waiting.ticket, "report": report}
        self.course.accepted("", record_test_result=result)

    def run(self, reader: str, id_: str) -> lms.TestRun:
        return self.course.one(reader, lms.KIND_TEST_RUN, id_).test_run

    def autograder(self) -> lms.Autograder:
        return self.course.one("grace", lms.KIND_AUTOGRADER, "A1").autograder

    def points(self, reader: str = "grace") -> dict[str, int]:
        """Of each graded submission, in hundredths and after the late penalty."""
        grades = [item.grade for item in self.course.get(reader, lms.KIND_GRADE, page_size=100).items]
        return {
            each.submission_id: 100 * each.points + each.hundredths - each.deducted_hundredths
            for each in grades
        }

    def events(self, reader: str, kind: int) -> list[lms.Item]:
        return [event.item for event in self.course.events(reader) if event.kind == kind]
