"""What staff do every day does not read the work of the whole class. The tests count SQLite's steps."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from bench.apply.course import STEPS_AT_ONCE, LocalCourse
from bench.apply.history import INSTRUCTOR, UNGRADED, Size, begin
from lms_cluster.classroom.selection import behind
from protos import lms_pb2 as lms

pytestmark = pytest.mark.slow

SMALL, LARGE = 25, 200
FIRST = Size(SMALL).usernames[0]
DAILY_READS: dict[str, tuple[int, dict[str, Any]]] = {
    "counts": (0, {"kind": lms.KIND_ASSIGNMENT}),
    "zeros": (0, {"kind": lms.KIND_ASSIGNMENT, "filter": {"lacks_zeros": True, "assignment_id": "A1"}}),
    "held work": (0, {"kind": lms.KIND_SUBMISSION, "filter": {"sent_earlier": True}, "window": {}}),
    "to grade": (
        45,
        {"kind": lms.KIND_SUBMISSION, "filter": {"pending": True}, "window": {}, "page_size": 1},
    ),
    "a student": (100, {"kind": lms.KIND_STUDENT_LIST, "filter": {"selection": {"usernames": [FIRST]}}}),
    "behind": (
        220,
        {"kind": lms.KIND_STUDENT_LIST, "filter": {"selection": {"usernames": [FIRST], "behind": {}}}},
    ),
    "a page of an export": (0, {"kind": lms.KIND_GRADE, "page_size": SMALL}),
}
"""With the steps that each further student may add. They are for the class list and for open work."""


@pytest.fixture(scope="module")
def courses(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[LocalCourse, LocalCourse]]:
    folder = tmp_path_factory.mktemp("growth")
    with (
        closing(LocalCourse(folder / "small.db")) as small,
        closing(LocalCourse(folder / "large.db")) as large,
    ):
        begin(small, Size(SMALL))
        begin(large, Size(LARGE))
        yield small, large


def steps_of_read(course: LocalCourse, request: dict[str, Any]) -> int:
    course.costs.clear()
    course.get(INSTRUCTOR, "", lms.GetRequest(**request))
    (cost,) = course.costs.values()
    return cost.steps


def grade(course: LocalCourse, student: str, version: int = 0) -> str:
    """Returns the id for its undo."""
    new = lms.NewGrade(assignment_id=UNGRADED, student=student, points=version + 1, version=version)
    return course.send(INSTRUCTOR, None, grade=new).report.undo_id


@pytest.mark.parametrize("name", DAILY_READS)
def test_a_daily_read_hardly_grows_with_the_class(
    courses: tuple[LocalCourse, LocalCourse], name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(behind, "SAMPLE_SIZE", SMALL)
    allowed, request = DAILY_READS[name]
    for course in courses:
        steps_of_read(course, request)
        course.send(INSTRUCTOR, None, announce=lms.NewAnnouncement(text="The lab is at ten."))
    small, large = (steps_of_read(course, request) for course in courses)
    assert large - small <= allowed * (LARGE - SMALL) + 2 * STEPS_AT_ONCE


def test_after_a_grade_only_its_assignment_is_counted_again(courses: tuple[LocalCourse, LocalCourse]) -> None:
    course, (_, request) = courses[1], DAILY_READS["counts"]
    course.send(
        "root", None, set_disabled=lms.NewDisabling(disabled=True, username=Size(LARGE).usernames[-1])
    )
    all_assignments = steps_of_read(course, request)
    grade(course, FIRST)
    assert steps_of_read(course, request) < all_assignments / 5


def test_an_undo_reads_no_later_changes_of_other_values(courses: tuple[LocalCourse, LocalCourse]) -> None:
    course, students = courses[1], Size(LARGE).usernames[1:-1]

    def steps_of_undo(undo_id: str) -> int:
        course.send(INSTRUCTOR, undo=lms.NewUndo(undo_ids=[undo_id]))
        return course.costs["undo"].steps

    first, *_, last = [grade(course, student) for student in students]
    assert steps_of_undo(first) <= steps_of_undo(last) + 2 * STEPS_AT_ONCE
