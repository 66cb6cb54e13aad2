"""A cached result is always that of the reading's own snapshot."""

from collections.abc import Iterator
from contextlib import closing
from contextvars import Context
from pathlib import Path

import pytest

from protos import lms_pb2 as lms
from storage.state.cached_selects import CachedSelect
from storage.state.connection import LIST_PARAMETER
from storage.state.models.assignments import Extension
from storage.state.models.submissions import Submission
from tests.lms_cluster.course import Course

STUDENTS = CachedSelect(
    Submission.select(Submission.assignment, Submission.student).where(
        Submission.assignment.in_(LIST_PARAMETER)
    )
)


@pytest.fixture
def course(tmp_path: Path) -> Iterator[Course]:
    course = Course(tmp_path / "classroom.db")
    with closing(course.classroom):
        course.submission("ann", course.assignment())
        yield course


def students(course: Course) -> set[str]:
    with course.classroom.reading():
        return {student for _, student in STUDENTS.of([1])}


def test_an_older_and_a_newer_reading_keep_their_own_results(course: Course) -> None:
    with course.classroom.reading():
        assert STUDENTS.of([1]) == [(1, "ann")]
        Context().run(course.submission, "bob", "A1")
        assert Context().run(students, course) == {"ann", "bob"}
        assert STUDENTS.of([1]) == [(1, "ann")]
    assert students(course) == {"ann", "bob"}


def test_a_preview_leaves_nothing_behind(course: Course) -> None:
    course.classroom.preview(course.command("bob", submit={"assignment_id": "A1", "text": "Mine."}))
    assert students(course) == {"ann"}


def test_a_snapshot_replaces_all_results(course: Course, tmp_path: Path) -> None:
    course.classroom.write_snapshot(tmp_path / "earlier.db")
    course.submission("bob", "A1")
    assert students(course) == {"ann", "bob"}
    course.classroom.install(tmp_path / "earlier.db")
    assert students(course) == {"ann"}


def test_the_counts_follow_the_work_the_grades_and_the_class(course: Course) -> None:
    def counts() -> tuple[int, int, int]:
        item = course.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment
        return item.submissions, item.drafts, item.released_grades

    assert counts() == (1, 0, 0)
    work = course.submission("bob", "A1")
    assert counts() == (2, 0, 0)
    course.grade(work)
    assert counts() == (2, 1, 0)
    course.release("A1")
    assert counts() == (2, 0, 1)
    course.accepted("root", set_disabled={"username": "bob", "disabled": True})
    assert counts() == (1, 0, 0)


def test_a_query_of_a_table_that_is_not_watched_is_refused() -> None:
    extended = Submission.assignment.in_(Extension.select(Extension.assignment))
    with pytest.raises(ValueError, match="extension"):
        CachedSelect(Submission.select(Submission.assignment).where(extended))
