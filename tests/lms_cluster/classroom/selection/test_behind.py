"""Who is falling behind, and what counts as activity."""

from collections.abc import Sequence

import pytest

from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from protos.limits import LOW_TOTAL_PERCENT, MISSING_NAMED_MAX
from tests.lms_cluster.classroom.papers import match, stack
from tests.lms_cluster.classroom.polls import lecture
from tests.lms_cluster.classroom.selection.reading import selected, usernames
from tests.lms_cluster.classroom.syllabus.grading_rules import exam, record
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

CLASS = ("ann", "bob", "cleo", "dan", "eve", "finn")


@pytest.fixture(autouse=True)
def six_students(course: Course) -> None:
    for name in CLASS[2:]:
        course.add(name, lms.ROLE_STUDENT)


def homework(course: Course, done_by: Sequence[str], **points: int) -> str:
    task = course.assignment()
    for student in done_by:
        course.grade(course.submission(student, task), points.get(student, 20))
    course.now_ms += DAY_MS
    return task


def behind(course: Course, **selection: object) -> list[tuple[str, ...]]:
    def kind(concern: lms.Concern) -> str:
        return lms.ConcernKind.Name(concern.kind).removeprefix("CONCERN_KIND_").lower()

    return [(row.username, *map(kind, row.concerns)) for row in selected(course, behind={}, **selection).rows]


def test_a_large_class_has_the_same_limit_in_every_list(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("lms_cluster.classroom.selection.behind.SAMPLE_SIZE", 3)
    monkeypatch.setattr("lms_cluster.classroom.selection.behind.ORDINARY_COUNT", 1)
    homework(course, CLASS, **{name: 2 * place for place, name in enumerate(CLASS)})
    whole = selected(course, behind={})
    assert 0 < whole.behind.below_percent < LOW_TOTAL_PERCENT
    for name in CLASS:
        alone = selected(course, behind={}, usernames=[name])
        assert (alone.behind, bool(alone.rows)) == (whole.behind, name in usernames(whole))


def test_work_that_nearly_nobody_has_done_singles_nobody_out(course: Course) -> None:
    homework(course, CLASS[1:])
    skipped = homework(course, ["bob"])
    assert behind(course) == behind(course, usernames=["ann", "bob"]) == [("ann", "missing_work")]
    assert behind(course, usernames=["bob", "cleo"]) == []
    assert selected(course, behind={}).left_out_ids == [skipped]
    assert len(selected(course, states=[lms.CELL_STATE_MISSING]).rows) == 5


def test_zeros_for_such_work_single_nobody_out_either(course: Course) -> None:
    homework(course, CLASS, ann=5)
    skipped = homework(course, ["bob"])
    course.now_ms += DAY_MS
    for student in ("ann", *CLASS[2:]):
        record(course, skipped, student, points=0)
    assert behind(course) == [("ann", "low_total")]
    assert len(selected(course, total={"below": 6_000}).rows) == 5


@pytest.mark.parametrize("is_released", [False, True])
def test_many_who_wait_for_their_result_have_not_missed_the_exam(course: Course, is_released: bool) -> None:
    others = [f"student-{number}" for number in range(8)]
    for name in others:
        course.add(name, lms.ROLE_STUDENT)
    midterm = course.accepted("grace", create_assignment=exam(course, -DAY_MS)).item.id
    record(course, midterm, others[0], excused=True, release=True)
    for student in others[1:]:
        record(course, midterm, student, points=50)
    assert behind(course) == []
    if is_released:
        course.release(midterm)
    else:
        record(course, midterm, "ann", points=50)
    absent = CLASS if is_released else CLASS[1:]
    assert behind(course) == [(student, "missed_exam") for student in absent]


def test_a_missed_exam_is_a_reason_once_half_of_the_results_are_in(course: Course) -> None:
    homework(course, CLASS)
    midterm = course.accepted("grace", create_assignment=exam(course, -DAY_MS)).item.id
    for student in ("ann", "bob"):
        record(course, midterm, student, points=50)
    assert behind(course) == []
    record(course, midterm, "cleo", excused=True)
    record(course, midterm, "dan", points=15)
    record(course, midterm, "finn", points=0)
    assert behind(course) == [
        ("eve", "missed_exam"),
        ("finn", "zero_in_exam", "low_total"),
        ("dan", "low_total"),
    ]


def test_the_gravest_come_first(course: Course) -> None:
    homework(course, CLASS[:5], bob=11, cleo=2)
    homework(course, CLASS[:5], bob=11, cleo=2)
    homework(course, CLASS[1:5], bob=11, cleo=2)
    assert usernames(selected(course, behind={})) == ["finn", "cleo", "bob", "ann"]


def test_one_slip_or_a_quiet_time_alone_is_no_reason(course: Course) -> None:
    for _ in range(5):
        homework(course, CLASS)
    homework(course, CLASS[1:])
    assert behind(course) == []
    course.now_ms += 20 * DAY_MS
    assert behind(course) == [], "everybody is on holiday"
    lecture(course, *CLASS[2:])
    assert behind(course) == [("ann", "missing_work", "inactive", "often_absent")], "Bob owes nothing"


def test_the_column_for_attendance_is_no_exam(course: Course) -> None:
    homework(course, CLASS)
    lecture(course, *CLASS[1:])
    course.now_ms += DAY_MS
    course.accepted("grace", grade_attendance={"title": "Attendance", "points": 2})
    assert behind(course) == []


def test_what_staff_do_for_a_student_is_no_activity(course: Course) -> None:
    """A scanned paper has the time 0, which was shown as 20819 days without activity."""
    roster = [
        {"username": name, "display_name": name, "role": "ROLE_STUDENT"} for name in ("xia", "yan", "zoe")
    ]
    course.accepted("root", import_roster={"rows": roster})
    course.accepted("grace", create_assignment=exam(course, -DAY_MS))
    course.now_ms += 20 * DAY_MS
    course.accepted("grace", add_papers=stack(course, "a", b"first"))
    match(course, "X1", "xia")
    record(course, "A1", "yan", points=40)
    work = {"assignment_id": course.assignment(), "text": "By mail.", "received_at": at(course.now_ms)}
    course.accepted("grace", submit_for_student={"student": "zoe", **work})
    for name in ("xia", "yan", "zoe"):
        (row,) = selected(course, usernames=[name]).rows
        assert (row.inactive_days, row.was_active) == (20, False)
    assert usernames(selected(course, was_active=True)) == list(CLASS)


def test_a_reader_who_signs_out_stays_active(course: Course) -> None:
    course.now_ms += 20 * DAY_MS
    course.accepted("ann", read_material={"material_id": course.material("Raft", "A majority elects.")})
    course.accepted("ann", end_session={})
    assert usernames(selected(course, was_active=True, inactive_days={"below": 1})) == ["ann"]


def test_absences_count_in_one_register_or_in_all(course: Course) -> None:
    labs = course.accepted("grace", set_register={"name": "Labs"}).item.id
    lecture(course, *CLASS[1:])
    for register, absent in (("", ["ann"]), ("K1", ["ann"]), (labs, [])):
        assert usernames(selected(course, register_id=register, absences={"above": 0})) == absent


def test_a_single_row_names_all_missing_work(course: Course) -> None:
    """A student's page learns from it which exams they have missed."""
    tasks = [homework(course, []) for _ in range(MISSING_NAMED_MAX + 1)]
    assert selected(course, usernames=["ann"]).rows[0].missing_ids == tasks
    assert selected(course).rows[0].missing_ids == tasks[:-1]


def test_a_total_that_is_ordinary_in_the_class_singles_nobody_out(course: Course) -> None:
    homework(course, CLASS, ann=3, bob=9, cleo=10, dan=11, eve=11, finn=11)
    assert behind(course) == behind(course, usernames=["ann", "bob"]) == [("ann", "low_total")]
    assert selected(course, behind={}).behind.below_percent == 36
    assert len(selected(course, behind={"below_percent": 60}).rows) == len(CLASS)
