"""A total has no letter while the student's overdue work is undecided."""

from typing import Any

import pytest

from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.selection.reading import selected, usernames
from tests.lms_cluster.classroom.syllabus.grading_rules import record
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

SCALE = {"letters": [{"name": "A", "from_hundredths": 9000}, {"name": "F"}], "pass_mark": "A"}


def begin(course: Course, *, weights: tuple[int, ...] = (50, 50), **project: Any) -> None:
    """Ann has 19 of 20 points for the lab A1. The project A2 is overdue."""
    new = {"title": "Work", "points": 20, "due": at(course.now_ms + DAY_MS)}
    for fields in ({}, project):
        course.accepted("grace", create_assignment=new | fields)
    if weights:
        groups = [
            {"name": id_, "weight": weight, "assignment_ids": [id_]}
            for id_, weight in zip(("A1", "A2"), weights, strict=False)
        ]
        course.accepted("grace", set_grade_weights={"groups": groups})
    course.accepted("grace", set_course_rules={"letters": SCALE})
    record(course, "A1", "ann", points=19, release=True)
    assert letters(course) == ("A", "A") or not weights
    course.now_ms += 2 * DAY_MS


def progress(course: Course, reader: str = "grace") -> lms.Progress:
    return course.one(reader, lms.KIND_PROGRESS, "ann").progress


def letters(course: Course) -> tuple[str, str]:
    """The letter that staff read and export, and that of Ann's total so far."""
    (row,) = selected(course, usernames=["ann"]).rows
    (grid_row,) = (
        course.get("grace", lms.KIND_GRADE_GRID, filter={"people": ["ann"]}).items[0].grade_grid.rows
    )
    assert row.letter == grid_row.total.letter == progress(course).draft_total.letter
    return row.letter, progress(course, "ann").total.letter


@pytest.mark.parametrize("on_paper", [False, True])
def test_missing_work_removes_the_letter_until_it_has_a_zero(course: Course, on_paper: bool) -> None:
    begin(course, on_paper=on_paper)
    total = progress(course).draft_total
    assert (total.undecided, total.lacks_work, letters(course)) == (["A2"], True, ("", ""))
    assert usernames(selected(course, passed=True)) == usernames(selected(course, passed=False)) == []
    record(course, "A2", "bob", points=10)
    course.release("A2")
    assert letters(course) == ("F", "F")
    assert usernames(selected(course, passed=False)) == ["ann"]


def test_ungraded_work_leaves_a_letter_only_in_the_total_so_far(course: Course) -> None:
    begin(course)
    course.submission("ann", "A2")
    total = progress(course).draft_total
    assert (total.undecided, total.lacks_work, letters(course)) == (["A2"], False, ("", "A"))
    before = progress(course, "ann")
    record(course, "A2", "ann", points=1)
    assert (letters(course), progress(course, "ann")) == (("F", "A"), before)


def test_the_final_result_of_a_past_term_has_no_letter_while_work_is_ungraded(course: Course) -> None:
    begin(course)
    course.submission("ann", "A2")
    copies = [{"assignment_id": id_, "due": at(course.now_ms + DAY_MS)} for id_ in ("A1", "A2")]
    term = {"name": "Spring", "ended_name": "Autumn", "starts": at(course.now_ms), "assignments": copies}
    course.accepted("grace", start_term=term)
    total = progress(course, "ann").total
    assert (total.percent_hundredths, total.letter, total.undecided) == (9500, "", ["A2"])


def test_an_extension_an_excuse_or_a_final_grade_decides(course: Course) -> None:
    begin(course)
    later = {"assignment_id": "A2", "student": "ann", "due": at(course.now_ms + DAY_MS)}
    course.accepted("grace", grant_extension=later)
    assert letters(course) == ("A", "A")
    course.now_ms += 2 * DAY_MS
    assert letters(course) == ("", "")
    course.accepted("grace", set_final_grade={"student": "ann", "grade": {"letter": "A", "reason": "Oral."}})
    total = progress(course).draft_total
    assert (total.undecided, total.lacks_work, letters(course)) == ([], True, ("A", "A"))
    course.accepted("grace", set_final_grade={"student": "ann"})
    record(course, "A2", "ann", excused=True, release=True)
    assert letters(course) == ("A", "A")


def test_work_is_awaited_until_staff_choose_that_it_does_not_count(course: Course) -> None:
    begin(course, weights=(100,))
    assert letters(course) == ("", "")
    labs = {"name": "Labs", "weight": 100, "assignment_ids": ["A1"]}
    course.accepted("grace", set_grade_weights={"groups": [labs], "uncounted": {"assignment_ids": ["A2"]}})
    assert letters(course) == ("A", "A")


def test_without_weights_all_work_is_awaited(course: Course) -> None:
    begin(course, weights=())
    (row,) = selected(course, usernames=["ann"]).rows
    assert (row.undecided, row.lacks_work) == (["A2"], True)
    assert usernames(selected(course, passed=True)) == []


@pytest.mark.parametrize("best_attempt", [False, True])
def test_a_newer_attempt_without_a_grade_is_undecided(course: Course, best_attempt: bool) -> None:
    begin(course, best_attempt=best_attempt)
    course.submission("ann", "A2")
    record(course, "A2", "ann", points=1)
    assert letters(course) == ("F", "A")
    course.submission("ann", "A2")
    total = progress(course).draft_total
    assert (total.undecided, total.lacks_work, letters(course)) == (["A2"], False, ("", "A"))
    newest = max(course.ids("grace", lms.KIND_SUBMISSION, filter={"student": "ann"}))
    course.accepted("grace", grade={"submission_id": newest, "points": 20})
    assert letters(course) == ("A", "A")
