"""Free late days. Random terms are compared with a model in `standing_model`."""

from zoneinfo import ZoneInfo

import pytest

from lms_cluster.classroom.state_machine import read_effects
from lms_cluster.classroom.times import DAY_MS, HOUR_MS, changes_in
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.assignments.summer_time import SUMMER_ENDS_MS
from tests.lms_cluster.classroom.standing.late_days import publish, set_budget
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


def days_of(course: Course, student: str = "ann") -> lms.LateDays:
    return course.one(student, lms.KIND_LATE_DAYS, student).late_days


def test_an_extension_gives_days_back_to_later_work_whose_student_is_told(course: Course) -> None:
    set_budget(course, 1)
    first, second = publish(course), publish(course)
    course.now_ms += 2 * HOUR_MS
    course.submission("ann", first)
    graded = course.grade(course.submission("ann", second), 90).item
    course.release(second)
    assert graded.grade.deducted_hundredths == 1_000
    extension = lms.NewExtension(assignment_id=first, student="ann", due=at(course.now_ms))
    assert course.accepted("grace", grant_extension=extension).effects.released_grades == 1
    event = course.events("ann")[-1]
    assert event.kind == lms.EVENT_KIND_GRADE_RECALCULATED
    assert (event.item.grade.deducted_hundredths, event.item.grade.late_days) == (0, 1)


def test_a_draft_excuse_does_not_show_in_the_days_left(course: Course) -> None:
    set_budget(course, 2)
    task = publish(course)
    course.now_ms += 2 * HOUR_MS
    course.accepted("grace", grade=lms.NewGrade(submission_id=course.submission("ann", task), excused=True))
    assert days_of(course).left == 1
    course.release(task)
    assert days_of(course).left == 2


def test_accepting_the_time_of_sending_gives_the_day_back(course: Course) -> None:
    set_budget(course, 2)
    task, sent_ms = publish(course), course.now_ms + 1
    course.now_ms += 2 * HOUR_MS
    item = course.accepted(
        "ann", submit=lms.NewSubmission(assignment_id=task, text="A", sent_at=at(sent_ms))
    ).item
    assert (item.submission.HasField("if_accepted"), days_of(course).left) == (True, 1)
    course.accepted("grace", accept_sent_time={"submission_id": item.id})
    assert days_of(course).left == 2


def test_members_of_a_team_get_the_same_work_and_spend_their_own_days(course: Course) -> None:
    set_budget(course, 1)
    alone, together = publish(course), publish(course)
    course.accepted("grace", set_teams={"assignment_id": together, "teams": [{"members": ["ann", "bob"]}]})
    course.submission("ann", together)
    course.now_ms += 2 * HOUR_MS
    course.submission("bob", alone)
    work = course.submission("ann", together)
    grades = course.accepted("grace", grade_team={"grade": {"submission_id": work, "points": 90}}).items
    assert [(each.grade.student, each.grade.late_days, each.grade.late_percent) for each in grades] == [
        ("ann", 1, 0),
        ("bob", 0, 10),
    ]


def test_the_day_on_which_summer_time_ends_is_one_day(course: Course) -> None:
    set_budget(course, 3)
    course.now_ms = SUMMER_ENDS_MS - 2 * HOUR_MS
    new = lms.NewSubmission(assignment_id=publish(course), text="Mine.")
    course.now_ms += 26 * HOUR_MS
    changes = changes_in(ZoneInfo("Europe/Berlin"), course.now_ms)
    assert course.accepted("ann", submit=new, utc_offset_changes=changes).item.submission.late_days == 1


def test_work_is_refused_if_it_takes_more_days_than_were_shown(course: Course) -> None:
    set_budget(course, 3)
    new = lms.NewSubmission(
        assignment_id=publish(course), text="A", shown=lms.Lateness(late=True, late_days=1)
    )
    course.now_ms += 2 * DAY_MS
    assert course.refused("ann", submit=new).reason == "LATER_THAN_SHOWN"


def test_an_import_and_a_dry_run_know_the_days(course: Course) -> None:
    set_budget(course, 1)
    task = publish(course)
    course.now_ms += 2 * DAY_MS
    work = course.submission("ann", task)
    row = lms.ImportedGrade(assignment_id=task, student="ann", score_hundredths=7_000)
    course.accepted("grace", import_grades=lms.NewGradeImport(grades=[row]))
    assert set_budget(course, 0, dry_run=True).effects.draft_grades == 1
    grade = course.one("grace", lms.KIND_GRADE, work).grade
    assert (grade.points, grade.late_percent, grade.late_days) == (80, 10, 1)


def test_the_audit_log_does_not_name_a_student_who_gets_extra_days(course: Course) -> None:
    set_budget(course, 2)
    course.accepted("grace", grant_late_days={"student": "ann", "days": 3})
    record = course.get("root", lms.KIND_AUDIT).items[0].audit
    assert record.command == "grant_late_days"
    assert "ann" not in str(record).lower()


def test_a_new_term_keeps_the_rules_but_not_extra_days(course: Course) -> None:
    set_budget(course, 2)
    task = publish(course, late_days_max=1, best_attempt=True)
    course.accepted("grace", grant_late_days={"student": "ann", "days": 3})
    copy = lms.CopiedAssignment(assignment_id=task, due=at(course.now_ms + 100 * DAY_MS))
    course.accepted(
        "grace", start_term=lms.NewTerm(name="Next", starts=at(course.now_ms), assignments=[copy])
    )
    course.add("cleo", lms.ROLE_STUDENT)
    copied = course.one("cleo", lms.KIND_ASSIGNMENT, "A2").assignment
    assert (copied.late_days_usable, copied.best_attempt) == (1, True)
    set_budget(course, 4)
    assert (days_of(course, "ann").days, days_of(course, "cleo").days) == (5, 4)


def test_extensions_of_two_and_of_three_days_leave_the_same_score_and_the_right_days(course: Course) -> None:
    set_budget(course, 2)
    task, due_ms = publish(course), course.now_ms + HOUR_MS
    course.now_ms += 4 * DAY_MS
    for student, days, left in (("ann", 2, 0), ("bob", 3, 1)):
        grade = lms.NewGrade(submission_id=course.submission(student, task), points=100, release=True)
        course.accepted("grace", grade=grade)
        extension = lms.NewExtension(assignment_id=task, student=student, due=at(due_ms + days * DAY_MS))
        (change,) = course.accepted("grace", grant_extension=extension).score_changes.changes
        assert (change.student, change.score_before, change.score) == (student, 8_000, 10_000)
        assert days_of(course, student).left == left


def test_an_attempt_that_no_longer_counts_returns_its_day(course: Course) -> None:
    set_budget(course, 9)
    task = publish(course, 100, late_days_max=1)
    for left in (8, 9):
        course.now_ms += DAY_MS
        course.submission("ann", task)
        assert days_of(course).left == left


def test_a_preview_names_the_attempt_and_the_days_that_the_write_then_has(course: Course) -> None:
    set_budget(course, 5)
    first, second = publish(course), publish(course)
    course.now_ms += 2 * HOUR_MS
    for task, attempt, left in ((first, 1, 4), (second, 1, 2), (first, 2, 0)):
        new = lms.NewSubmission(assignment_id=task, text="Mine.")
        with course.classroom.reading():
            preview = read_effects(course.command("ann", preview_effects=True, submit=new)).preview
        planned = lms.PlannedAttempt(number=attempt, late_days_left=left, late_days_total=5)
        assert preview.planned_attempt == planned
        stored = course.accepted("ann", submit=new, effects_digest=preview.digest).item.submission
        assert (stored.attempt, days_of(course).left) == (attempt, left)
        course.now_ms += DAY_MS
