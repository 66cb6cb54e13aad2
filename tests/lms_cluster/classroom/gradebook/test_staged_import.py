"""A staged import, and the zeros for missing work, take effect at once or not at all."""

import pytest

from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course, at

pytestmark = pytest.mark.slow

HOUR = 3_600_000
GRADES = [lms.ImportedGrade(assignment_id="A1", student=each, points=7) for each in ("ann", "bob")]


@pytest.fixture(autouse=True)
def assignment(course: Course) -> None:
    course.assignment()


def staged(course: Course, *feedback: tuple[str, lms.File], author: str = "grace") -> lms.NewGradeImport:
    content = lms.StagedImport(grades=GRADES)
    for submission, file in feedback:
        content.feedback.add(submission_id=submission, files=[file])
    return lms.NewGradeImport(staged_sha256=course.upload(author, content.SerializeToString()).sha256)


def grades(course: Course) -> list[tuple[int, list[str]]]:
    found = course.get("grace", lms.KIND_GRADE).items
    return [(item.grade.points, [file.name for file in item.grade.files]) for item in found]


def test_grades_and_feedback_are_imported_together_or_not_at_all(course: Course) -> None:
    for student in ("ann", "bob"):
        course.submission(student, "A1")
    remarks, unknown = course.upload("grace", b"Good.", "a.txt"), course.upload("bob", b"Private.", "b.txt")
    for wrong in ([("S9", remarks)], [("S1", remarks), ("S1", remarks)], [("S1", remarks), ("S2", unknown)]):
        course.refused("grace", import_grades=staged(course, *wrong))
    tried = staged(course, ("S1", remarks), ("S2", unknown))
    tried.dry_run = True
    assert course.accepted("grace", import_grades=tried).missing_files == [unknown.sha256]
    assert grades(course) == []
    for added in (2, 0):
        assert course.accepted("grace", import_grades=staged(course, ("S2", remarks))).added == added
        assert grades(course) == [(7, []), (7, ["a.txt"])]


def test_only_a_staged_import_of_ones_own_is_applied(course: Course) -> None:
    other_file = lms.NewGradeImport(staged_sha256=course.upload("grace", b"\xff\xff").sha256)
    for new, reason in ((staged(course, author="alan"), "NOT_UPLOADED"), (other_file, "NOT_A_STAGED_IMPORT")):
        assert [each.reason for each in course.refused("grace", import_grades=new).violations] == [reason]


def test_no_zero_is_given_to_a_student_who_still_has_time_or_is_disabled(course: Course) -> None:
    zeros = lms.NewGradeImport(missing_work=True)
    for student in ("ann", "bob"):
        zeros.grades.add(assignment_id="A1", student=student, recorded=True)

    def why_not() -> list[str]:
        return [each.reason for each in course.refused("grace", import_grades=zeros).violations]

    assert why_not() == ["STILL_HAS_TIME", "STILL_HAS_TIME"]
    course.now_ms += 2 * HOUR
    extension = lms.NewExtension(assignment_id="A1", student="bob", due=at(course.now_ms + HOUR))
    course.accepted("grace", grant_extension=extension)
    course.accepted("root", set_disabled=lms.NewDisabling(username="ann", disabled=True))
    assert (why_not(), grades(course)) == (["USER_DISABLED", "STILL_HAS_TIME"], [])
    course.accepted("root", set_disabled=lms.NewDisabling(username="ann"))
    course.now_ms += 2 * HOUR
    assert course.accepted("grace", import_grades=zeros).added == 2


@pytest.mark.parametrize(
    ("content", "field"),
    [
        ({"grades": [{}] * 100_001}, "grades"),
        ({"grades": [{"rubric": [{}] * 21}]}, "grades.rubric"),
        ({"feedback": [{}] * 5_001}, "feedback"),
        ({"feedback": [{"files": [{}] * 11}]}, "feedback.files"),
    ],
)
def test_a_file_is_read_only_up_to_a_list_that_is_too_long(course: Course, content: dict, field: str) -> None:
    broken_end = b"\xff"
    file = course.upload("grace", lms.StagedImport(**content).SerializeToString() + broken_end)
    refused = course.refused("grace", import_grades=lms.NewGradeImport(staged_sha256=file.sha256))
    assert [(each.field, each.reason) for each in refused.violations] == [(field, "TOO_MANY_PARTS")]


@pytest.mark.parametrize("feedback", ["x", "x" * 128, "😀" * 10_000], ids=["short", "longer", "longest"])
def test_an_entry_is_read_whole_and_refused_if_it_is_cut_off(course: Course, feedback: str) -> None:
    course.submission("ann", "A1")
    grade = lms.ImportedGrade(assignment_id="A1", student="ann", points=7, feedback=feedback)
    content = lms.StagedImport(grades=[grade]).SerializeToString()
    for cut_off in (content[:1], content[:2], content[:-1]):
        refused = course.refused(
            "grace", import_grades={"staged_sha256": course.upload("grace", cut_off).sha256}
        )
        assert refused.violations[0].reason == "NOT_A_STAGED_IMPORT"
    course.accepted("grace", import_grades={"staged_sha256": course.upload("grace", content).sha256})
    assert course.get("grace", lms.KIND_GRADE).items[0].grade.feedback == feedback
