"""Published assignments that are changed."""

from typing import Any

import pytest

from lms_cluster.classroom.course.reminders import assignments_to_announce, due_reminders
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.errors import LmsError
from protos.command_pb2 import AnnounceOpening, DeleteUploads, RemindOfDue
from protos.lms_pb2 import (
    EVENT_KIND_ASSIGNMENT_CHANGED,
    EVENT_KIND_ASSIGNMENT_OPENED,
    EVENT_KIND_ASSIGNMENT_PUBLISHED,
    EVENT_KIND_GRADE_RECALCULATED,
    KIND_ASSIGNMENT,
    KIND_AUDIT,
    KIND_GRADE,
    KIND_SUBMISSION,
    Assignment,
    LatePolicy,
    NewAssignment,
    NewAssignmentChange,
    NewExtension,
    NewGrade,
    PostResponse,
    RubricLine,
    RubricScore,
    WatchResponse,
)
from storage.state import blobs
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

HOUR = 3_600_000
DAY = 24 * HOUR
LATE = LatePolicy(percent=10, interval_seconds=24 * 3600)


def content(course: Course, **changed: Any) -> NewAssignment:
    """The current version of A1 with other values; None removes one."""
    now = course.one("grace", KIND_ASSIGNMENT, "A1").assignment
    values = {field.name: value for field, value in now.ListFields()} | changed
    names = NewAssignment.DESCRIPTOR.fields_by_name
    return NewAssignment(**{name: values[name] for name in names if values.get(name) is not None})


def request(course: Course, *, dry_run: bool = False, **changed: Any) -> NewAssignmentChange:
    version = course.one("grace", KIND_ASSIGNMENT, "A1").assignment.version
    return NewAssignmentChange(
        assignment_id="A1", version=version, assignment=content(course, **changed), dry_run=dry_run
    )


def change(course: Course, author: str = "grace", **changed: Any) -> PostResponse:
    return course.accepted(author, change_assignment=request(course, **changed))


def refusal(course: Course, **changed: Any) -> LmsError:
    return course.refused("grace", change_assignment=request(course, **changed))


def new(course: Course, **values: Any) -> None:
    course.accepted(
        "grace",
        create_assignment=NewAssignment(
            **{"title": "Elections", "points": 20, "due": at(course.now_ms + DAY), **values}
        ),
    )


def seen(course: Course, username: str, kind: int) -> list[WatchResponse]:
    return [event for event in course.events(username) if event.kind == kind]


def late_submission(course: Course, student: str = "ann", **values: Any) -> str:
    """One day late, graded with 15 of 20 points."""
    new(course, late=LATE, **values)
    course.now_ms += DAY + HOUR
    submission = course.submission(student, "A1")
    course.grade(submission)
    return submission


def test_everything_that_is_set_can_be_changed(course: Course) -> None:
    new(course)
    file = course.upload("grace", b"Measurements")
    changed = {
        "title": "Clocks",
        "instructions": "Draw.",
        "points": 10,
        "due": at(course.now_ms + 7 * DAY),
        "opens": at(course.now_ms - DAY),
        "cutoff": at(course.now_ms + 9 * DAY),
        "attempts_max": 2,
        "late": LATE,
        "rubric": [RubricLine(criterion="clarity", points=10)],
        "files": [file],
        "reviews": 2,
        "reviews_until": at(course.now_ms + 20 * DAY),
        "review_names": True,
        "ratings_due": at(course.now_ms + 20 * DAY),
        "rating_criteria": "Effort",
        "pass_percent": 60,
    }
    # test_quizzes.py changes the questions of a quiz.
    tested_elsewhere = {"final_grade", "quiz", "hundredths", "on_paper", "best_attempt", "late_days_max"}
    tested_elsewhere.add("awaited_week_id")  # test_weeks.py: a change ignores it
    tested_elsewhere.add("unpublished")  # a change ignores it; publishing is a write of its own
    tested_elsewhere |= {"group", "uncounted", "resit"}  # test_total_groups.py: the weights store them
    fields = set(NewAssignment.DESCRIPTOR.fields_by_name)
    assert {*changed, *tested_elsewhere} == fields, "give the new field a value in `changed`"
    item = change(course, **changed).item
    assert item.assignment.changes[0].fields == list(changed)
    assert content(course) == NewAssignment(**changed)
    read = course.one("grace", KIND_ASSIGNMENT, "A1")
    for of_the_reader in "access", "late_from", "closes", "attempts_left", "reviews_end":
        read.assignment.ClearField(of_the_reader)
    assert read == item


def test_students_get_one_notification_that_says_what_changed(course: Course) -> None:
    new(course)
    old, due = content(course).due, at(course.now_ms + 7 * DAY)
    change(course, due=due)
    (event,) = seen(course, "ann", EVENT_KIND_ASSIGNMENT_CHANGED)
    (told,) = event.item.assignment.changes
    assert (told.changed_at, told.fields) == (event.time, ["due"])
    assert (told.before, told.after) == (NewAssignment(due=old), NewAssignment(due=due))


def test_students_do_not_see_what_the_instructions_said_before(course: Course) -> None:
    new(course, instructions="The solution is 42.")
    change(course, instructions="Find the solution.")
    for_student = course.one("ann", KIND_ASSIGNMENT, "A1")
    assert for_student.assignment.changes[0].fields == ["instructions"]
    assert "42" not in str(for_student)
    assert "42" in str(course.one("alan", KIND_ASSIGNMENT, "A1"))


def test_a_later_due_date_excuses_late_work_and_raises_released_grades(course: Course) -> None:
    submission = late_submission(course)
    course.release("A1")
    before = course.one("ann", KIND_GRADE, submission).grade
    assert before.deducted_hundredths == 200
    due = at(course.now_ms)
    effects = change(course, due=due).effects
    assert (effects.no_longer_late, effects.newly_late, effects.released_grades) == (1, 0, 1)
    grade = course.one("ann", KIND_GRADE, submission).grade
    assert (grade.points, grade.deducted_hundredths, grade.version) == (15, 0, before.version + 1)
    assert (grade.grader, grade.graded_at, grade.feedback) == (
        before.grader,
        before.graded_at,
        before.feedback,
    )
    assert not course.one("ann", KIND_SUBMISSION, submission).submission.late
    assert len(seen(course, "ann", EVENT_KIND_GRADE_RECALCULATED)) == 1
    assert not seen(course, "bob", EVENT_KIND_GRADE_RECALCULATED)


def test_a_grade_whose_score_stays_the_same_is_not_announced_again(course: Course) -> None:
    """The minimum score leaves nothing to deduct, before and after."""
    submission = late_submission(course)
    change(course, late=LatePolicy(percent=10, interval_seconds=24 * 3600, minimum_percent=90))
    course.release("A1")
    assert course.one("ann", KIND_GRADE, submission).grade.late_percent == 10
    effects = change(course, due=at(course.now_ms)).effects
    assert (effects.no_longer_late, effects.released_grades) == (1, 0)
    assert course.one("ann", KIND_GRADE, submission).grade.late_percent == 0
    assert not seen(course, "ann", EVENT_KIND_GRADE_RECALCULATED)


def test_a_due_date_that_was_changed_by_mistake_can_be_restored(course: Course) -> None:
    submission = late_submission(course)
    due = content(course).due
    before = course.one("grace", KIND_GRADE, submission).grade
    change(course, due=at(course.now_ms + 7 * DAY))
    effects = change(course, due=due).effects
    assert (effects.no_longer_late, effects.newly_late, effects.draft_grades) == (0, 1, 1)
    restored = course.one("grace", KIND_GRADE, submission).grade
    assert restored.deducted_hundredths == before.deducted_hundredths == 200


def test_a_draft_stays_the_newest_version_and_hidden(course: Course) -> None:
    submission = late_submission(course)
    course.release("A1")
    course.grade(submission, points=18, version=1)
    effects = change(course, due=at(course.now_ms)).effects
    assert (effects.released_grades, effects.draft_grades) == (1, 1)
    for_student = course.one("ann", KIND_GRADE, submission).grade
    for_grader = course.one("grace", KIND_GRADE, submission).grade
    assert (for_student.points, for_student.deducted_hundredths) == (15, 0)
    assert (for_grader.points, for_grader.deducted_hundredths, for_grader.released) == (18, 0, False)


def test_the_due_date_of_an_extension_stays_and_so_does_the_grade(course: Course) -> None:
    submission = late_submission(course)
    course.release("A1")
    extension = NewExtension(assignment_id="A1", student="ann", due=at(course.now_ms + 3 * DAY))
    course.accepted("grace", grant_extension=extension)
    before = course.one("ann", KIND_GRADE, submission)
    effects = change(course, due=at(course.now_ms + DAY)).effects
    assert (effects.no_longer_late, effects.released_grades) == (0, 0)
    assert course.one("ann", KIND_GRADE, submission) == before
    assert course.one("ann", KIND_ASSIGNMENT, "A1").assignment.extended_due == extension.due


def test_a_new_late_policy_applies_to_existing_grades(course: Course) -> None:
    submission = late_submission(course)
    change(course, late=LatePolicy(percent=50, interval_seconds=24 * 3600, minimum_percent=50))
    grade = course.one("grace", KIND_GRADE, submission).grade
    assert (grade.late_percent, grade.deducted_hundredths) == (50, 500)
    change(course, late=None)
    assert course.one("grace", KIND_GRADE, submission).grade.deducted_hundredths == 0


def test_a_dry_run_returns_the_effects_and_changes_nothing(course: Course) -> None:
    late_submission(course)
    course.release("A1")
    items = [course.get("grace", kind).items for kind in (KIND_ASSIGNMENT, KIND_GRADE)]
    events = course.events("ann")
    effects = change(course, due=at(course.now_ms), dry_run=True).effects
    assert (effects.no_longer_late, effects.released_grades) == (1, 1)
    assert [course.get("grace", kind).items for kind in (KIND_ASSIGNMENT, KIND_GRADE)] == items
    assert course.events("ann") == events
    assert not course.one("grace", KIND_ASSIGNMENT, "A1").assignment.version


def test_fewer_points_than_somebody_has_are_refused(course: Course) -> None:
    new(course)
    submission = course.submission("ann", "A1")
    course.grade(submission, points=15)
    (violation,) = refusal(course, points=14).violations
    assert (violation.field, violation.reason) == ("points", "POINTS_GIVEN")
    assert "at least 15" in violation.description
    assert submission in violation.description
    course.grade(submission, points=14, version=1)
    assert change(course, points=14).item.assignment.points == 14


def test_criteria_that_were_used_stay(course: Course) -> None:
    clarity, proof = RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12)
    new(course, rubric=[clarity, proof])
    submission = course.submission("ann", "A1")
    scores = [RubricScore(criterion="clarity", points=7), RubricScore(criterion="proof", points=2)]
    course.accepted("grace", grade=NewGrade(submission_id=submission, points=9, rubric=scores))
    renamed = RubricLine(criterion="style", points=8)
    assert refusal(course, rubric=[renamed, proof]).violations[0].reason == "RUBRIC_IN_USE"
    lower = [RubricLine(criterion="clarity", points=6), RubricLine(criterion="proof", points=14)]
    assert refusal(course, rubric=lower).violations[0].reason == "CRITERION_POINTS_GIVEN"
    fitting = [RubricLine(criterion="clarity", points=7), RubricLine(criterion="proof", points=3)]
    change(course, points=10, rubric=fitting)
    assert course.one("ann", KIND_ASSIGNMENT, "A1").assignment.rubric == fitting


def test_only_the_newest_version_can_be_changed(course: Course) -> None:
    new(course)
    outdated = request(course, title="One")
    change(course, author="alan", title="Two")
    assert course.refused("grace", change_assignment=outdated).reason == "ASSIGNMENT_CHANGED"
    assert course.one("ann", KIND_ASSIGNMENT, "A1").assignment.title == "Two"


def test_a_change_that_changes_nothing_is_refused(course: Course) -> None:
    new(course)
    assert refusal(course).reason == "NOTHING_CHANGED"
    assert not seen(course, "ann", EVENT_KIND_ASSIGNMENT_CHANGED)


def test_the_audit_log_shows_who_changed_what_from_which_value_to_which(course: Course) -> None:
    new(course)
    change(course, title="Leaders", points=30)
    change(course, author="alan", title="Terms")
    newest, earlier, *_ = (
        item.audit for item in course.get("root", KIND_AUDIT, filter={"object": "A1"}).items
    )
    assert (earlier.username, earlier.command, earlier.detail) == (
        "grace",
        "change_assignment",
        "title, points",
    )
    assert earlier.change.before == NewAssignment(title="Elections", points=20)
    assert earlier.change.after == NewAssignment(title="Leaders", points=30)
    assert (newest.username, newest.change.before.title, newest.change.after.title) == (
        "alan",
        "Leaders",
        "Terms",
    )


def test_another_instructor_keeps_the_files_and_earlier_ones_are_not_deleted(course: Course) -> None:
    file = course.upload("grace", b"Measurements")
    new(course, files=[file])
    change(course, author="alan", title="Clocks")
    change(course, author="alan", files=None)
    course.accepted("", delete_uploads=DeleteUploads(files=[file.sha256]))
    with course.classroom.reading():
        assert blobs.file_exists(file.sha256)
        assert file_of(principal_of(token("grace")), "A1", file.sha256, course.now_ms) == file
        with pytest.raises(LmsError, match="has no such file"):
            file_of(principal_of(token("ann")), "A1", file.sha256, course.now_ms)
    earlier = [course.one(each, KIND_ASSIGNMENT, "A1").assignment.earlier_files for each in ("grace", "ann")]
    assert [[each.file for each in files] for files in earlier] == [[file], []]


def test_reminders_follow_the_new_date(course: Course) -> None:
    new(course, due=at(course.now_ms + 3 * DAY))
    for_ann = NewExtension(assignment_id="A1", student="ann", due=at(course.now_ms + 4 * DAY))
    course.accepted("grace", grant_extension=for_ann)
    due_ms = course.now_ms + 9 * DAY
    change(course, due=at(due_ms))

    def wanted(now_ms: int) -> list[tuple[str, str]]:
        with course.classroom.reading():
            return due_reminders(now_ms)

    assert wanted(course.now_ms + 3 * DAY - HOUR) == []
    assert wanted(course.now_ms + 4 * DAY - HOUR) == []
    course.now_ms = due_ms - HOUR
    # The date has moved beyond the extension.
    assert wanted(course.now_ms) == [("A1", ""), ("A1", "ann")]
    for student in ("", "ann"):
        course.accepted("", remind_of_due=RemindOfDue(assignment_id="A1", student=student))
    assert wanted(course.now_ms) == []


def test_a_date_that_moves_to_today_needs_no_reminder(course: Course) -> None:
    new(course, due=at(course.now_ms + 9 * DAY))
    course.now_ms += 2 * DAY
    change(course, due=at(course.now_ms + 20 * HOUR))
    with course.classroom.reading():
        assert due_reminders(course.now_ms + HOUR) == []


def test_the_opening_is_announced_at_the_new_time(course: Course) -> None:
    new(course, due=at(course.now_ms + 9 * DAY), opens=at(course.now_ms + DAY))
    assert not change(course, opens=at(course.now_ms + 2 * DAY)).effects.notified
    assert not course.notifications("ann")
    with course.classroom.reading():
        assert assignments_to_announce(course.now_ms + DAY) == []
        assert assignments_to_announce(course.now_ms + 2 * DAY) == ["A1"]
    change(course, opens=None)
    assert [event.kind for event in course.notifications("ann")] == [EVENT_KIND_ASSIGNMENT_PUBLISHED]
    with course.classroom.reading():
        assert assignments_to_announce(course.now_ms + 2 * DAY) == []


def test_an_unchanged_assignment_looks_as_in_the_first_release(course: Course) -> None:
    new(course)
    item = course.one("grace", KIND_ASSIGNMENT, "A1").assignment
    added = {"version", "changes", "withdrawn"}
    assert added <= set(Assignment.DESCRIPTOR.fields_by_name)
    assert not added & {field.name for field, _ in item.ListFields()}


def test_an_assignment_that_was_open_is_announced_again_when_it_opens(course: Course) -> None:
    new(course, due=at(course.now_ms + 9 * DAY))
    opens_ms = course.now_ms + 2 * DAY
    assert change(course, opens=at(opens_ms)).effects.notified
    # Students know it, so they are notified of further changes.
    assert change(course, title="Leaders").effects.notified
    assert len(seen(course, "ann", EVENT_KIND_ASSIGNMENT_CHANGED)) == 2
    course.now_ms = opens_ms
    course.accepted("", announce_opening=AnnounceOpening(assignment_id="A1"))
    assert len(seen(course, "ann", EVENT_KIND_ASSIGNMENT_OPENED)) == 1
    refused = course.refused("", announce_opening=AnnounceOpening(assignment_id="A1"))
    assert refused.reason == "NO_OPENING"
