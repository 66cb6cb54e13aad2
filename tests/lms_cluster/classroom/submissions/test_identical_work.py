"""A release names the students who have handed in the same."""

import pytest

from lms_cluster.classroom.submissions.identical_work import identical_work
from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at

pytestmark = pytest.mark.slow

STUDENTS = ("ann", "bob", "cat", "dan", "eve")
ASKS_FIRST = {"keep_scores": True, "check_held_work": True}


def long(word: str) -> bytes:
    return f"{word}\n".encode() * 100


@pytest.fixture(autouse=True)
def assignment(course: Course) -> None:
    known = course.ids("grace", lms.KIND_USER)
    for name in STUDENTS:
        if name not in known:
            course.add(name, lms.ROLE_STUDENT)
    starter = course.upload("grace", long("starter"), "main.py")
    new = lms.NewAssignment(title="Leap", points=20, due=at(START_MS + 3_600_000), files=[starter])
    course.accepted("grace", create_assignment=new)


def hand_in(course: Course, student: str, *contents: bytes, text: str = "") -> str:
    files = [course.upload(student, each, f"{student}{place}.py") for place, each in enumerate(contents)]
    return course.accepted(student, submit={"assignment_id": "A1", "files": files, "text": text}).item.id


def groups(course: Course) -> list[tuple[str, ...]]:
    numbers = [int(id_[1:]) for id_ in course.ids("grace", lms.KIND_SUBMISSION)]
    with course.classroom.reading():
        return identical_work(numbers)


def test_the_same_file_or_text_counts_under_any_name_and_beside_other_files(course: Course) -> None:
    hand_in(course, "ann", long("program"), long("readme"))
    hand_in(course, "bob", long("program"), text="Mine.")
    hand_in(course, "cat", text=long("essay").decode())
    hand_in(course, "dan", text=long("essay").decode())
    hand_in(course, "eve", long("own"))
    assert groups(course) == [("ann", "bob"), ("cat", "dan")]


def test_starter_files_short_answers_and_own_attempts_do_not_count(course: Course) -> None:
    for student in ("ann", "bob"):
        hand_in(course, student, long("starter"), b"42\n", text="A majority elects the leader.")
    for _ in range(2):
        hand_in(course, "cat", long("program"))
    assert groups(course) == []


def test_a_file_that_most_have_beside_their_own_work_does_not_count(course: Course) -> None:
    for student in STUDENTS:
        hand_in(course, student, long("from a zip"), long(student))
    assert groups(course) == []


def test_a_whole_class_with_the_same_work_counts(course: Course) -> None:
    for student in STUDENTS:
        hand_in(course, student, long("program"))
    assert groups(course) == [STUDENTS]


def test_teammates_count_only_together_with_somebody_else(course: Course) -> None:
    hand_in(course, "ann", long("program"))
    hand_in(course, "bob", long("program"))
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    hand_in(course, "ann", long("program"))
    assert groups(course) == []
    hand_in(course, "cat", long("program"))
    assert groups(course) == [("ann", "bob", "cat")]


@pytest.mark.parametrize(
    "release",
    [
        {"release": {"assignment_id": "A1"}},
        {"release": {"submission_id": "S1"}},
        {"grade": {"submission_id": "S1", "points": 9, "version": 1, "release": True}},
    ],
)
def test_every_release_asks_first_but_not_that_of_a_correction(
    course: Course, release: dict[str, object]
) -> None:
    for student in ("ann", "bob"):
        hand_in(course, student, long("program"))
    course.grade("S1")
    assert course.refused("grace", None, **release, **ASKS_FIRST).reason == "SCORES_WOULD_CHANGE"
    course.accepted("grace", None, **release)
    course.grade("S1", 12, version=course.one("grace", lms.KIND_GRADE, "S1").grade.version)
    course.accepted("grace", release={"submission_id": "S1"}, **ASKS_FIRST)
