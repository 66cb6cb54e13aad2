"""Grades from a spreadsheet: all or none, guarded against graders at work, and drafts until released."""

import pytest

from lms_cluster.api.request_checks import check_request
from lms_cluster.classroom.gradebook.grade_import import VIOLATIONS_MAX
from lms_cluster.errors import LmsError
from protos.limits import GRADES_MAX, REQUEST_BYTES_MAX
from protos.lms_pb2 import (
    KIND_GRADE,
    ImportedGrade,
    LatePolicy,
    NewAssignment,
    NewGrade,
    NewGradeImport,
    PostRequest,
    PostResponse,
    RubricLine,
    RubricScore,
)
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow


@pytest.fixture
def class_of_two(course: Course) -> Course:
    """S1 of ann has 15 points, S2 of bob none yet; both for A1, of 20 points."""
    assignment = course.assignment()
    course.grade(course.submission("ann", assignment), points=15)
    course.submission("bob", assignment)
    return course


def row(
    student: str,
    points: int = 0,
    version: int = 0,
    assignment_id: str = "A1",
    score_hundredths: int | None = None,
    feedback: str = "",
    submission_id: str = "",
) -> ImportedGrade:
    return ImportedGrade(
        assignment_id=assignment_id,
        student=student,
        points=points,
        version=version,
        score_hundredths=score_hundredths,
        feedback=feedback,
        submission_id=submission_id,
    )


def brought(course: Course, *rows: ImportedGrade, dry_run: bool = False) -> PostResponse:
    return course.accepted("alan", import_grades=NewGradeImport(grades=rows, dry_run=dry_run))


def refused(course: Course, *rows: ImportedGrade, dry_run: bool = False) -> LmsError:
    return course.refused("alan", import_grades=NewGradeImport(grades=rows, dry_run=dry_run))


def counts(response: PostResponse) -> tuple[int, int, int]:
    return response.added, response.changed, response.unchanged


def state(course: Course) -> dict[str, tuple[int, int, bool]]:
    grades = course.get("grace", KIND_GRADE).items
    return {each.id: (each.grade.points, each.grade.version, each.grade.released) for each in grades}


def test_new_changed_and_unchanged_grades_are_counted(class_of_two: Course) -> None:
    assert counts(brought(class_of_two, row("ann", 16, version=1), row("bob", 12))) == (1, 1, 0)
    assert state(class_of_two) == {"S1": (16, 2, False), "S2": (12, 1, False)}
    assert counts(brought(class_of_two, row("ann", 16), row("bob", 12))) == (0, 0, 2)
    assert state(class_of_two)["S1"] == (16, 2, False)


def test_a_dry_run_says_the_same_and_changes_nothing(class_of_two: Course) -> None:
    rows = row("ann", 16, version=1), row("bob", 12)
    assert counts(brought(class_of_two, *rows, dry_run=True)) == (1, 1, 0)
    assert state(class_of_two) == {"S1": (15, 1, False)}
    assert refused(class_of_two, row("carol", 3), dry_run=True).reason == "INVALID_FIELD"


def test_no_student_hears_of_an_imported_grade_before_its_release(class_of_two: Course) -> None:
    brought(class_of_two, row("bob", 12))
    assert class_of_two.ids("bob", KIND_GRADE) == []
    assert [event for event in class_of_two.events("bob") if event.item.HasField("grade")] == []
    class_of_two.release("A1")
    assert class_of_two.ids("bob", KIND_GRADE) == ["S2"]


def test_one_wrong_row_keeps_all_of_them_out_and_every_wrong_one_is_named(class_of_two: Course) -> None:
    class_of_two.add("carol", 1)
    refusal = refused(
        class_of_two,
        row("ann", 16, version=1),
        row("bob", 25),
        row("nobody", 3),
        row("carol", 3),
        row("bob", 3, assignment_id="A9"),
        row("ann", 17, version=1),
        row("grace", 3),
    )
    assert {each.field: each.description for each in refusal.violations} == {
        "grades[1].points": "must be 0 to 20, you sent 25",
        "grades[2].student": "there is no student nobody",
        "grades[3]": "carol has not handed in A1",
        "grades[4].assignment_id": "there is no assignment A9",
        "grades[5]": "must be given once for ann in A1",
        "grades[6].student": "there is no student grace",
    }
    assert state(class_of_two) == {"S1": (15, 1, False)}


def test_a_grader_at_work_meanwhile_keeps_the_import_out(class_of_two: Course) -> None:
    class_of_two.grade("S1", points=18, version=1)
    refusal = refused(class_of_two, row("ann", 16, version=1), row("bob", 12))
    assert (refusal.code, refusal.reason) == (10, "IMPORTED_GRADE_CHANGED")
    assert refusal.message == "A grade was changed since the file was checked; nothing was imported."
    assert [each.field for each in refusal.violations] == ["grades[0].version"]
    assert state(class_of_two) == {"S1": (18, 2, False)}


def test_feedback_and_its_files_go_on_with_imported_points(class_of_two: Course) -> None:
    file = class_of_two.upload("grace", b"see page 3", "remarks.txt")
    new = NewGrade(submission_id="S1", points=9, feedback="Look again.", files=[file], version=1)
    class_of_two.accepted("grace", grade=new)
    brought(class_of_two, row("ann", 16, version=2))
    grade = class_of_two.one("grace", KIND_GRADE, "S1").grade
    assert (grade.points, grade.version, grade.feedback) == (16, 3, "Look again.")
    assert [each.name for each in grade.files] == ["remarks.txt"]


def test_feedback_is_imported_with_points_or_alone(class_of_two: Course) -> None:
    assert counts(brought(class_of_two, row("bob", 12, feedback="Why?"))) == (1, 0, 0)
    assert class_of_two.one("grace", KIND_GRADE, "S2").grade.feedback == "Why?"
    assert counts(brought(class_of_two, row("ann", 15, version=1, feedback="Finer."))) == (0, 1, 0)
    grade = class_of_two.one("grace", KIND_GRADE, "S1").grade
    assert (grade.points, grade.feedback, grade.grader) == (15, "Finer.", "Grace")
    assert counts(brought(class_of_two, row("ann", 15, version=1, feedback="Finer."))) == (0, 0, 1)
    too_long = refused(class_of_two, row("ann", 15, version=2, feedback="x" * 10_001))
    assert too_long.violations[0].field == "grades[0].feedback"


def test_feedback_imported_alone_leaves_the_scores_of_a_rubric(course: Course) -> None:
    rubric = [RubricLine(criterion="clarity", points=8), RubricLine(criterion="proof", points=12)]
    new = NewAssignment(title="Elections", points=20, due=at(course.now_ms + 1), rubric=rubric)
    course.accepted("grace", create_assignment=new)
    scores = [RubricScore(criterion="clarity", points=8), RubricScore(criterion="proof", points=9)]
    submission = course.submission("ann", "A1")
    course.accepted("grace", grade=NewGrade(submission_id=submission, points=17, rubric=scores))
    brought(course, row("ann", 17, version=1, feedback="Fine."))
    assert list(course.one("grace", KIND_GRADE, submission).grade.rubric) == scores
    brought(course, row("ann", 18, version=2))
    assert list(course.one("grace", KIND_GRADE, submission).grade.rubric) == scores


def test_a_row_as_its_file_was_made_changes_nothing_though_a_grader_was_at_work_since(
    class_of_two: Course,
) -> None:
    class_of_two.grade("S1", points=18, version=1, grader="alan")
    untouched = row("ann", 15, version=1, feedback="Well argued.")
    assert counts(brought(class_of_two, untouched, row("bob", 12))) == (1, 0, 1)
    assert state(class_of_two) == {"S1": (18, 2, False), "S2": (12, 1, False)}
    assert refused(class_of_two, row("ann", 16, version=1)).reason == "IMPORTED_GRADE_CHANGED"
    rewritten = row("ann", 15, version=1, feedback="Finer.")
    brought(class_of_two, rewritten)
    merged = class_of_two.one("grace", KIND_GRADE, "S1").grade
    assert (merged.points, merged.feedback) == (18, "Finer.")
    both = row("ann", 15, version=1, feedback="Finest.")
    assert refused(class_of_two, both).reason == "IMPORTED_GRADE_CHANGED"


def test_a_row_about_an_earlier_attempt_is_passed_over_untouched_and_refused_changed(
    class_of_two: Course,
) -> None:
    class_of_two.grade("S1", points=18, version=1, grader="alan")
    newer = class_of_two.submission("ann", "A1")
    untouched = row("ann", 15, version=1, submission_id="S1")
    assert counts(brought(class_of_two, untouched, row("bob", 12))) == (1, 0, 1)
    for changed in (row("ann", 16, version=2, submission_id="S1"), row("ann", 16, submission_id="S1")):
        (violation,) = refused(class_of_two, changed).violations
        assert violation.description.startswith(f"is about S1; {newer} was handed in since")
    (violation,) = refused(class_of_two, row("ann", 15, version=1, submission_id="S2")).violations
    assert violation.description == "must be an attempt of ann at A1, you sent S2"
    assert counts(brought(class_of_two, row("ann", 16, submission_id=newer))) == (1, 0, 0)


@pytest.mark.parametrize(
    ("text", "left"),
    [("Молодец 👍", "??????? ??"), ("Bravo 👍", "Bravo ?"), ("Sehr schön – ☺", "Sehr schön – ?")],
)
def test_feedback_that_a_spreadsheet_could_not_save_stays_as_it_was(
    class_of_two: Course, text: str, left: str
) -> None:
    class_of_two.accepted("grace", grade=NewGrade(submission_id="S1", points=15, feedback=text, version=1))
    assert counts(brought(class_of_two, row("ann", 15, version=2, feedback=left))) == (0, 0, 1)
    (change,) = brought(class_of_two, row("ann", 16, version=2, feedback=left), dry_run=True).changes
    assert not change.new_feedback
    brought(class_of_two, row("ann", 16, version=2, feedback=left))
    assert class_of_two.one("grace", KIND_GRADE, "S1").grade.feedback == text
    # Compared with what the file had, whatever was said since.
    assert counts(brought(class_of_two, row("ann", 15, version=2, feedback=left))) == (0, 0, 1)
    brought(class_of_two, row("ann", 16, version=3, feedback="Why??"))
    assert class_of_two.one("grace", KIND_GRADE, "S1").grade.feedback == "Why??"


def test_the_newest_attempt_is_graded(class_of_two: Course) -> None:
    newer = class_of_two.submission("ann", "A1")
    brought(class_of_two, row("ann", 19))
    assert state(class_of_two) == {"S1": (15, 1, False), newer: (19, 1, False)}


@pytest.fixture
def late(course: Course) -> Course:
    """S1 of ann was 90 minutes late: of 20 points it loses four."""
    policy = LatePolicy(percent=10, interval_seconds=3_600)
    new = NewAssignment(title="Elections", points=20, due=at(course.now_ms + 1), late=policy)
    course.accepted("grace", create_assignment=new)
    course.now_ms += 1 + 90 * 60_000
    course.submission("ann", "A1")
    return course


def test_a_score_after_lateness_comes_of_the_points_that_leave_it(late: Course) -> None:
    brought(late, row("ann", score_hundredths=1_400))
    grade = late.one("grace", KIND_GRADE, "S1").grade
    assert (grade.points, grade.deducted_hundredths) == (18, 400)
    assert counts(brought(late, row("ann", score_hundredths=1_400))) == (0, 0, 1)


def test_a_dry_run_tells_what_each_row_that_changes_something_comes_to(late: Course) -> None:
    late.submission("bob", "A1")
    late.grade("S1", points=18)
    rows = row("ann", 18), row("bob", score_hundredths=1_300)
    (change,) = brought(late, *rows, dry_run=True).changes
    assert (change.row, change.points, change.deducted_hundredths, change.late_percent) == (1, 17, 400, 20)
    assert not brought(late, *rows).changes


def test_a_score_that_late_work_cannot_have_is_refused_and_explained(late: Course) -> None:
    (wrong,) = refused(late, row("ann", score_hundredths=1_700)).violations
    assert wrong.field == "grades[0].points"
    assert "loses 20 % of the points: with at most 20" in wrong.description
    brought(late, row("ann", score_hundredths=1_450))
    assert state(late) == {"S1": (18, 1, False)}


@pytest.mark.parametrize("score", [1_450, 1_700, 2_000])
def test_entries_of_earlier_releases_take_whole_points_only(late: Course, score: int) -> None:
    new = NewGradeImport(grades=[row("ann", score_hundredths=score)])
    (outcome,) = late.apply(late.command("alan", import_grades=new, version=7))
    assert "no whole number of points" in outcome.refused.message


def test_the_largest_import_there_may_be_is_no_request_too_large() -> None:
    rows = [
        ImportedGrade(assignment_id="A123456789", student="x" * 32, points=1_000, version=1_000)
        for _ in range(GRADES_MAX)
    ]
    request = PostRequest(request_id="x" * 64, grade_import=NewGradeImport(grades=rows))
    check_request(request)
    assert request.ByteSize() < REQUEST_BYTES_MAX


def test_an_import_is_bounded_and_so_is_what_is_said_of_it(class_of_two: Course) -> None:
    assert refused(class_of_two).violations[0].field == "grades"
    too_many = refused(class_of_two, *[row("bob", 1)] * (GRADES_MAX + 1))
    assert too_many.violations[0].description == "must be at most 2,000, you sent 2,001"
    wrong = refused(class_of_two, *[row(f"nobody{number}", 1) for number in range(GRADES_MAX)])
    assert len(wrong.violations) == VIOLATIONS_MAX
