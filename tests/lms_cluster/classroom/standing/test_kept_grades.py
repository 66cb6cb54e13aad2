"""Grades that an earlier release stored with an outdated late penalty."""

import pytest

from lms_cluster.classroom.rules_versions import THIRD_RULES_VERSION
from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing.late_days import publish
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow


@pytest.fixture
def upgraded(course: Course) -> Course:
    """Ann and Bob were three days late for A1, and have 90 − 30 although they got an extension of one day."""
    task, _other = publish(course), publish(course)
    due_ms = course.now_ms + HOUR_MS
    course.now_ms += 3 * DAY_MS
    for student in ("ann", "bob"):
        grade = lms.NewGrade(submission_id=course.submission(student, task), points=90, release=True)
        course.accepted("grace", version=THIRD_RULES_VERSION, grade=grade)
    for student in ("ann", "bob"):
        extension = lms.NewExtension(assignment_id=task, student=student, due=at(due_ms + DAY_MS))
        course.accepted("grace", version=THIRD_RULES_VERSION, grant_extension=extension)
    return course


def deductions(course: Course) -> list[int]:
    return [item.grade.deducted_hundredths // 100 for item in course.get("grace", lms.KIND_GRADE).items]


def notices(course: Course, username: str, kind: int) -> list[lms.Item]:
    return [event.item for event in course.events(username) if event.kind == kind]


def test_other_commands_about_the_student_leave_the_grade_as_it_is(upgraded: Course) -> None:
    extension = lms.NewExtension(assignment_id="A2", student="ann", due=at(upgraded.now_ms + DAY_MS))
    assert not upgraded.accepted("grace", grant_extension=extension).HasField("score_changes")
    upgraded.submission("ann", "A2")
    upgraded.accepted("grace", grade=lms.NewGrade(submission_id="S1", feedback="Good.", feedback_only=True))
    upgraded.release("A1")
    assert deductions(upgraded) == [30, 30]
    assert not notices(upgraded, "ann", lms.EVENT_KIND_GRADE_RECALCULATED)


def test_instructors_are_told_once_and_correct_all_grades(upgraded: Course) -> None:
    upgraded.announcement()
    # A node that has not answered yet puts the cluster back on earlier rules for a moment.
    upgraded.accepted("grace", version=THIRD_RULES_VERSION, announce=lms.NewAnnouncement(text="Hello."))
    upgraded.announcement()
    (told,) = notices(upgraded, "alan", lms.EVENT_KIND_GRADES_OUTDATED)
    shown = [(each.student, each.score_before, each.score) for each in told.score_changes.changes]
    assert shown == [("ann", 6_000, 7_000), ("bob", 6_000, 7_000)]
    assert not notices(upgraded, "ann", lms.EVENT_KIND_GRADES_OUTDATED)
    corrected = upgraded.accepted("grace", correct_grades=lms.NewGradeCorrection())
    assert corrected.score_changes == told.score_changes
    assert deductions(upgraded) == [20, 20]
    assert len(notices(upgraded, "ann", lms.EVENT_KIND_GRADE_RECALCULATED)) == 1


def test_a_change_of_its_own_penalty_ends_the_exception_for_good(upgraded: Course) -> None:
    due_ms = upgraded.now_ms - 2 * DAY_MS + HOUR_MS
    for days, expected in ((1, [10, 30]), (0, [20, 30])):
        extension = lms.NewExtension(assignment_id="A1", student="ann", due=at(due_ms + days * DAY_MS))
        upgraded.accepted("grace", grant_extension=extension)
        assert deductions(upgraded) == expected


def test_an_instructor_who_first_signs_in_after_the_upgrade_is_told_once(upgraded: Course) -> None:
    upgraded.now_ms += HOUR_MS
    upgraded.announcement()
    for name, count in (("alan", 1), ("alan", 0), ("ann", 0), ("grace", 0)):
        # Grace has been signed in since before the upgrade.
        key = token(name if name == "grace" else f"{name} {count}")
        cursor = (
            f"{upgraded.accepted('', create_session={'username': name, 'token_sha256': key}).index + 1}.0"
        )
        record = {"service": "web", "cursor": cursor}
        upgraded.accepted("", save_chats={"chats": [{"token_sha256": key, "record": record}]})
        assert [each.kind for each in upgraded.events(name, cursor)] == [
            lms.EVENT_KIND_GRADES_OUTDATED
        ] * count
