"""A zero for missing work counts only while the work is missing, and an upgrade ends none."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from lms_cluster.classroom.rules_versions import MISSING_WORK_VERSION, RULES_VERSION, STANDING_VERSION
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.privacy.traces import exported
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at

pytestmark = pytest.mark.slow

HOUR_MS = 60 * MINUTE_MS
DUE, NOW, LATER = START_MS + HOUR_MS, START_MS + 3 * HOUR_MS, START_MS + 9 * HOUR_MS
TASK: dict[str, Any] = {"title": "Raft", "points": 20, "due": at(DUE)}
OLD = {"version": STANDING_VERSION}
LOOK_AT_EVERYBODY = {"set_course_rules": {"letters": {"letters": [{"name": "pass"}]}}}
"""It makes the state machine compare the grades of every student with the rules."""
Post = tuple[str, dict[str, Any]]


def extension(due_ms: int) -> dict[str, Any]:
    return {"grant_extension": {"assignment_id": "A1", "student": "ann", "due": at(due_ms)}}


WORK = {"submit": {"assignment_id": "A1", "text": "Because."}}
SECTION_DUE = {"set_section_due": {"assignment_id": "A1", "sections": ["B"], "due": at(LATER)}}
ENDINGS: dict[str, list[Post]] = {
    "extension": [("grace", extension(LATER))],
    "new date": [
        ("grace", {"change_assignment": {"assignment_id": "A1", "assignment": TASK | {"due": at(LATER)}}})
    ],
    "date of her section": [
        ("grace", {"set_sections": {"usernames": ["ann"], "sections": ["B"]}}),
        ("grace", SECTION_DUE),
    ],
    "hand-in": [("ann", WORK)],
    "work of her new team": [
        ("bob", WORK),
        ("grace", {"set_teams": {"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]}}),
    ],
}


def give_zero(course: Course, *, release: bool = True, **stamp: Any) -> None:
    """Ann's zero is S1."""
    course.accepted("grace", create_assignment=TASK, **stamp)
    course.now_ms = NOW
    grades = [{"assignment_id": "A1", "student": "ann", "recorded": True}]
    course.accepted("grace", import_grades={"grades": grades}, **stamp)
    if release:
        course.accepted("grace", release={"submission_id": "S1"}, **stamp)


def events(course: Course, username: str, kind: int) -> list[lms.Item]:
    return [event.item for event in course.events(username) if event.kind == kind]


def ended(changes: lms.ScoreChanges) -> list[str]:
    return [each.student for each in changes.changes if each.ends_zero]


@pytest.mark.parametrize("name", ENDINGS)
def test_a_zero_ends_when_the_work_is_no_longer_missing(course: Course, name: str) -> None:
    give_zero(course)
    responses = [course.accepted(author, **data) for author, data in ENDINGS[name]]
    assert ended(responses[-1].score_changes) == ["ann"]
    assert course.ids("ann", lms.KIND_GRADE) == course.ids("grace", lms.KIND_GRADE) == []
    assert course.one("ann", lms.KIND_PROGRESS, "ann").progress.points_max == 0
    assert [item.id for item in events(course, "ann", lms.EVENT_KIND_ZERO_ENDED)] == ["A1"]
    assert course.one("ann", lms.KIND_GRADE, "S1").grade.ended
    assert course.refused("grace", grade={"submission_id": "S1", "version": 1}).reason == "ZERO_ENDED"


def test_a_move_to_a_section_that_has_time_ends_a_zero(course: Course) -> None:
    give_zero(course)
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
    course.accepted("grace", **SECTION_DUE)
    moved = course.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["B"]})
    assert ended(moved.score_changes) == ["ann"]


def test_a_zero_stays_if_the_new_date_has_passed_too(course: Course) -> None:
    give_zero(course)
    assert not course.accepted("grace", **extension(NOW - HOUR_MS)).HasField("score_changes")
    assert course.ids("ann", lms.KIND_GRADE) == ["S1"]


def test_a_draft_ends_unseen_and_missing_work_can_get_a_new_zero(course: Course) -> None:
    give_zero(course, release=False)
    assert course.accepted("grace", **extension(LATER)).score_changes.drafts == 1
    course.release("A1")
    assert course.ids("ann", lms.KIND_GRADE) == events(course, "ann", lms.EVENT_KIND_ZERO_ENDED) == []
    course.now_ms = LATER + MINUTE_MS
    again = [{"assignment_id": "A1", "student": "ann", "recorded": True}]
    course.accepted("grace", import_grades={"grades": again, "missing_work": True})
    course.release("A1")
    assert course.ids("ann", lms.KIND_GRADE) == ["S3"]


def test_a_zero_that_became_points_stays(course: Course) -> None:
    give_zero(course)
    course.accepted("grace", grade={"submission_id": "S1", "version": 1, "points": 7, "release": True})
    course.accepted("grace", **extension(LATER))
    assert course.one("ann", lms.KIND_PROGRESS, "ann").progress.points == 7


@pytest.mark.parametrize("release", [True, False])
@pytest.mark.parametrize("mistake", [{"points": 7}, {"excused": True}])
def test_a_zero_that_replaces_another_grade_ends_too(
    course: Course, mistake: dict[str, Any], release: bool
) -> None:
    give_zero(course)
    course.accepted("grace", grade={"submission_id": "S1", "version": 1, "release": True, **mistake})
    course.accepted("grace", grade={"submission_id": "S1", "version": 2, "release": release})
    course.release("A1")
    assert ended(course.accepted("grace", **extension(LATER)).score_changes) == ["ann"]


def test_a_zero_from_before_the_due_date_is_a_result_and_stays(course: Course) -> None:
    course.accepted("grace", create_assignment=TASK)
    course.accepted("grace", grade={"assignment_id": "A1", "student": "ann"})
    course.now_ms = NOW
    course.release("A1")
    assert not course.accepted("grace", **extension(LATER)).HasField("score_changes")
    assert course.ids("ann", lms.KIND_GRADE) == ["S1"]


@pytest.mark.parametrize("release", [True, False])
@pytest.mark.parametrize("has_ended", [True, False])
def test_a_student_with_a_zero_can_be_exported_and_erased(
    course: Course, release: bool, has_ended: bool
) -> None:
    give_zero(course, release=release)
    if has_ended:
        course.accepted("grace", **extension(LATER))
    assert (b'"S1"' in exported(course, "ann")) == release
    erase(course, "ann")
    course.accepted("grace", **LOOK_AT_EVERYBODY)
    assert not course.accepted("grace", correct_grades={}).HasField("score_changes")


@pytest.mark.parametrize("name", ["extension", "hand-in"])
def test_a_zero_of_an_earlier_release_is_reported_and_stays_until_it_is_corrected(
    course: Course, name: str
) -> None:
    give_zero(course, **OLD)
    for author, data in ENDINGS[name]:
        course.accepted(author, **data, **OLD)
    course.accepted("grace", **LOOK_AT_EVERYBODY)
    assert course.ids("ann", lms.KIND_GRADE) == ["S1"]
    (report,) = events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED)
    assert ended(report.score_changes) == ["ann"]
    assert ended(course.accepted("grace", correct_grades={}).score_changes) == ["ann"]
    assert course.ids("ann", lms.KIND_GRADE) == []


def test_a_zero_of_an_earlier_release_ends_with_a_new_extension(course: Course) -> None:
    give_zero(course, **OLD)
    assert ended(course.accepted("grace", **extension(LATER)).score_changes) == ["ann"]
    assert events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED) == []


@pytest.mark.parametrize("version", range(MISSING_WORK_VERSION, RULES_VERSION + 1))
@pytest.mark.parametrize("name", ["extension", "new date", "hand-in"])
def test_a_zero_that_was_given_as_a_result_stays_after_an_upgrade(
    course: Course, name: str, version: int
) -> None:
    """It is given before the due date, when no work is missing."""
    course.accepted("grace", create_assignment=TASK, version=version)
    grades = [{"assignment_id": "A1", "student": "ann", "recorded": True}]
    course.accepted("grace", import_grades={"grades": grades}, version=version)
    course.accepted("grace", release={"assignment_id": "A1"}, version=version)
    for author, data in [*ENDINGS[name], ("grace", {"correct_grades": {}})]:
        assert ended(course.accepted(author, **data).score_changes) == []
    assert "S1" in course.ids("ann", lms.KIND_GRADE)
    assert events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED) == []


@pytest.mark.parametrize("earlier", range(MISSING_WORK_VERSION, RULES_VERSION))
@pytest.mark.parametrize("is_missing", [False, True])
def test_a_zero_keeps_its_reason_if_a_command_of_the_earlier_rules_arrives_after_the_upgrade(
    course: Course, earlier: int, is_missing: bool
) -> None:
    course.accepted("grace", create_assignment=TASK, version=earlier)
    if is_missing:
        course.now_ms = NOW
    grades = [{"assignment_id": "A1", "student": "ann", "recorded": True}]
    course.accepted("grace", import_grades={"grades": grades}, version=earlier)
    course.accepted("grace", release={"assignment_id": "A1"}, version=earlier)
    for number, version in enumerate((RULES_VERSION, earlier, RULES_VERSION)):
        course.accepted(
            "grace", create_assignment=TASK | {"title": f"Lab {number}", "due": at(LATER)}, version=version
        )
    assert events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED) == []
    assert ended(course.accepted("grace", **extension(LATER)).score_changes) == (
        ["ann"] if is_missing else []
    )


def test_a_penalty_for_the_minute_of_the_due_date_is_reported_and_stays_until_it_is_corrected(
    course: Course,
) -> None:
    late = {"percent": 10, "interval_seconds": 86_400}
    course.accepted("grace", create_assignment=TASK | {"late": late}, **OLD)
    course.now_ms = DUE + 5_000
    course.accepted("ann", **WORK, **OLD)
    course.accepted("grace", grade={"submission_id": "S1", "points": 20, "release": True}, **OLD)
    course.accepted("grace", **LOOK_AT_EVERYBODY)
    assert course.one("ann", lms.KIND_GRADE, "S1").grade.deducted_hundredths == 200
    (report,) = events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED)
    assert [(each.score_before, each.score) for each in report.score_changes.changes] == [(1_800, 2_000)]
    course.accepted("grace", correct_grades={})
    assert course.one("ann", lms.KIND_GRADE, "S1").grade.deducted_hundredths == 0


@pytest.fixture
def old_course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Course]:
    """It has no entry of the current rules yet."""
    with monkeypatch.context() as patch:
        patch.setattr(Course, "_start", None)
        patch.setattr("tests.lms_cluster.course.RULES_VERSION", STANDING_VERSION)
        course = Course(tmp_path / "old.db")
    yield course
    course.classroom.close()


def lateness(course: Course) -> list[tuple[bool, int, int]]:
    work = [item.submission for item in course.get("grace", lms.KIND_SUBMISSION).items]
    return [(each.late, each.late_percent, each.late_days) for each in work]


@pytest.mark.parametrize(
    ("late_ms", "free_days", "before", "after"),
    [
        (5_000, 0, (True, 10, 0), (False, 0, 0)),
        (5_000, 2, (True, 0, 1), (False, 0, 0)),
        (86_405_000, 0, (True, 20, 0), (True, 10, 0)),
    ],
)
def test_ungraded_work_of_an_earlier_release_stays_as_late_as_its_receipt_until_it_is_corrected(
    old_course: Course, late_ms: int, free_days: int, before: tuple, after: tuple
) -> None:
    course, late = old_course, {"percent": 10, "interval_seconds": 86_400}
    course.accepted("grace", create_assignment=TASK | {"late": late}, **OLD)
    if free_days:
        course.accepted("grace", set_course_rules={"late_days": {"days": free_days}}, **OLD)
    course.now_ms = DUE + late_ms
    course.accepted("ann", **WORK, **OLD)
    assert lateness(course) == [before]
    course.now_ms += 1_000
    course.accepted("bob", **WORK)
    assert lateness(course) == [before, after]
    # A node that has not answered yet puts the cluster back on earlier rules for a moment.
    course.accepted("grace", announce={"text": "Hello."}, **OLD)
    course.announcement()
    assert lateness(course) == [before, after]
    (report,) = events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED)
    assert report.score_changes == lms.ScoreChanges(earlier_work=1)
    course.accepted("grace", grade={"submission_id": "S1", "points": 20, "release": True})
    assert course.one("ann", lms.KIND_GRADE, "S1").grade.late_percent == before[1]
    assert course.accepted("grace", correct_grades={}).score_changes.earlier_work == 1
    assert lateness(course) == [after, after]
    assert not course.accepted("grace", correct_grades={}).HasField("score_changes")
    grade = course.one("ann", lms.KIND_GRADE, "S1").grade
    assert (grade.late_percent, grade.late_days) == after[1:]


def test_nobody_is_told_of_earlier_work_that_is_as_late_by_both_rules(old_course: Course) -> None:
    course = old_course
    course.accepted("grace", create_assignment=TASK, **OLD)
    course.now_ms = DUE + 65_000
    course.accepted("ann", **WORK, **OLD)
    course.announcement()
    assert events(course, "grace", lms.EVENT_KIND_GRADES_OUTDATED) == []
