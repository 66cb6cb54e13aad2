"""A student's total names the missing work that it leaves out, and predicts the total with its zeros."""

from random import Random

import pytest

from lms_cluster.classroom.rules_versions import EIGHTH_RULES_VERSION, RULES_VERSION
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.gradebook.totals import ask, give, random_course
from tests.lms_cluster.classroom.selection.reading import selected
from tests.lms_cluster.classroom.syllabus.grading_rules import record
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


def progress(course: Course, reader: str = "ann") -> lms.Progress:
    return course.one(reader, lms.KIND_PROGRESS, "ann").progress


def missing(course: Course, reader: str = "ann") -> list[str]:
    return [part.assignment_id for part in progress(course, reader).missing]


@pytest.mark.parametrize("seed", range(4))
def test_the_predicted_total_is_the_total_after_the_zeros(course: Course, seed: int) -> None:
    random_course(course, Random(seed))
    assert not missing(course)
    course.now_ms += DAY_MS
    predicted = progress(course).total_with_missing
    assert predicted.percent_hundredths < progress(course).total.percent_hundredths
    assert ask(course, letter="A").needed.total == predicted
    for task in missing(course):
        give(course, task, 0)
    assert (progress(course).total, missing(course)) == (predicted, [])


@pytest.mark.parametrize("has_weights", [True, False])
def test_all_views_agree_on_the_missing_work(course: Course, has_weights: bool) -> None:
    due = {"title": "Work", "instructions": "Why?", "points": 10, "due": at(course.now_ms + DAY_MS)}
    tasks = [
        course.accepted("grace", create_assignment=due | fields).item.id
        for fields in ({}, {}, {}, {}, {}, {}, {"on_paper": True})
    ]
    absent, handed_in, extended, excused, recorded, of_team, on_paper = tasks
    course.submission("ann", handed_in)
    later = {"assignment_id": extended, "student": "ann", "due": at(course.now_ms + 9 * DAY_MS)}
    course.accepted("grace", grant_extension=later)
    record(course, excused, "ann", excused=True, release=True)
    give(course, recorded, 500)
    course.accepted("grace", set_teams={"assignment_id": of_team, "teams": [{"members": ["ann", "bob"]}]})
    course.submission("bob", of_team)
    record(course, on_paper, "bob", points=5)
    if has_weights:
        group = {"name": "All", "weight": 100, "assignment_ids": tasks}
        course.accepted("grace", set_grade_weights={"groups": [group]})
    course.now_ms += 2 * DAY_MS
    assert missing(course) == [absent], "Bob's draft must not show"
    (selected_row,) = selected(course, usernames=["ann"]).rows
    assert missing(course, "grace") == selected_row.missing_ids == [absent, on_paper]
    if has_weights:
        assert progress(course).total_with_missing.percent_hundredths == 2500
        assert progress(course, "grace").total_with_missing.percent_hundredths == 1667
    listed = course.get("ann", lms.KIND_ASSIGNMENT).items
    assert [item.id for item in listed if item.assignment.duty == lms.DUTY_MISSING] == [absent]
    (row,) = course.get("grace", lms.KIND_GRADE_GRID, filter={"people": ["ann"]}).items[0].grade_grid.rows
    cells = zip(tasks, row.cells, strict=True)
    assert [task for task, cell in cells if cell.states & lms.CELL_STATE_MISSING] == [absent]


@pytest.mark.parametrize("draft", [{"points": 0}, {"points": 5}, {"excused": True}])
def test_a_draft_changes_nothing_for_the_student(course: Course, draft: dict[str, int]) -> None:
    random_course(course, Random(1))
    course.now_ms += DAY_MS
    before = progress(course)
    record(course, before.missing[0].assignment_id, "ann", **draft)
    assert progress(course) == before


def test_work_is_missing_after_the_date_of_the_section_and_its_zero_can_be_dropped(course: Course) -> None:
    course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["B"]})
    graded, first, second = tasks = [course.assignment(points) for points in (10, 20, 30)]
    later = {"assignment_id": second, "sections": ["B"], "due": at(course.now_ms + 3 * DAY_MS)}
    course.accepted("grace", set_section_due=later)
    give(course, graded, 800)
    group = {"name": "Labs", "weight": 100, "assignment_ids": tasks, "drop_lowest": 1}
    course.accepted("grace", set_grade_weights={"groups": [group]})
    for expected, percent in (([first], 8000), ([first, second], 2667)):
        course.now_ms += 2 * DAY_MS
        assert missing(course) == expected
        assert progress(course).total_with_missing.percent_hundredths == percent
        warned = course.get("grace", lms.KIND_ASSIGNMENT, filter={"lacks_zeros": True, "sections": ["B"]})
        assert [item.id for item in warned.items] == expected


def test_an_upgrade_does_not_change_what_a_late_joiner_owes(course: Course) -> None:
    work = course.assignment()
    course.now_ms += 60 * DAY_MS
    for name, version in ("cy", EIGHTH_RULES_VERSION), ("dee", RULES_VERSION):
        user = {"username": name, "display_name": name.title(), "role": lms.ROLE_STUDENT}
        course.accepted("root", version=version, add_user=user)
    rows = course.one("grace", lms.KIND_STUDENT_LIST, "students").student_list.rows
    owed = {row.username: list(row.missing_ids) for row in rows}
    assert owed == {"ann": [work], "bob": [work], "cy": [work], "dee": []}
