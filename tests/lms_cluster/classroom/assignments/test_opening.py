"""Nothing of an assignment opens after its withdrawal or the end of its term."""

from collections.abc import Callable
from contextlib import suppress

import pytest

from lms_cluster.api.spelling import Vocabulary
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import file_of
from lms_cluster.classroom.times import HOUR_MS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.course import START_MS, Course, at, token

pytestmark = pytest.mark.slow

TASK = {"zqxtask", "zqxrubric", "zqxfile", "zqxquestion"}
ALL = TASK | {"zqxright"}


def dates(opens: int) -> dict[str, object]:
    """Open for two hours."""
    due = at(START_MS + (opens + 2) * HOUR_MS)
    return {"opens": at(START_MS + opens * HOUR_MS), "due": due, "cutoff": due}


@pytest.fixture(autouse=True)
def exam_and_quiz(course: Course) -> None:
    common = {"title": "Exam", "points": 1, "instructions": "zqxtask", **dates(1)}
    file = course.upload("grace", b"Prove it.", "zqxfile.txt")
    rubric = [{"criterion": "zqxrubric", "points": 1}]
    course.accepted("grace", create_assignment={**common, "rubric": rubric, "files": [file]})
    question = {"text": "zqxquestion", "points": 1, "short_text": True, "texts": ["zqxright"]}
    course.accepted("grace", create_assignment={**common, "quiz": {"questions": [question]}})


def withdraw(course: Course) -> None:
    for id_ in ("A1", "A2"):
        course.accepted("grace", withdraw_assignment={"assignment_id": id_})


def end_term(course: Course) -> None:
    copies = [{"assignment_id": id_, **dates(100)} for id_ in ("A1", "A2")]
    course.accepted("grace", start_term={"name": "Next", "starts": at(course.now_ms), "assignments": copies})


def read_by(course: Course, username: str) -> set[str]:
    found: list[object] = [
        course.one(username, lms.KIND_ASSIGNMENT, "A1"),
        course.one(username, lms.KIND_QUIZ, "A2"),
    ]
    with suppress(LmsError), course.classroom.reading():
        found.append(file_of(principal_of(token(username)), "A1", "", course.now_ms))
    return {word for word in ALL if word in str(found)}


@pytest.mark.parametrize("stop", [withdraw, end_term])
@pytest.mark.parametrize(("hours", "readable"), [(0, set()), (1, TASK), (4, ALL)])
def test_students_keep_what_had_opened_and_get_no_more(
    course: Course, stop: Callable[[Course], None], hours: int, readable: set[str]
) -> None:
    if hours:
        course.now_ms += HOUR_MS
        course.accepted("ann", answer_quiz={"assignment_id": "A2", "attempt": 1, "text": "A guess."})
        course.now_ms += (hours - 1) * HOUR_MS
    stop(course)
    course.now_ms += 10 * HOUR_MS
    assert read_by(course, "ann") == readable
    assert read_by(course, "grace") == ALL


def test_a_grade_shows_its_rubric_only_once_the_assignment_has_opened(course: Course) -> None:
    grade = {"points": 1, "rubric": [{"criterion": "zqxrubric", "points": 1}], "release": True}
    course.accepted("grace", grade={"assignment_id": "A1", "student": "ann", **grade})
    assert "zqxrubric" in str(course.one("grace", lms.KIND_GRADE, "S1"))
    assert "zqxrubric" not in str([course.one("ann", lms.KIND_GRADE, "S1"), course.events("ann")])
    course.now_ms += HOUR_MS
    assert "zqxrubric" in str(course.one("ann", lms.KIND_GRADE, "S1"))


def test_a_change_that_opens_an_assignment_does_not_show_its_earlier_rubric(course: Course) -> None:
    new = {"title": "Exam", "points": 1, **dates(0)}
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": new})
    assert read_by(course, "ann") == set()


def test_the_spelling_correction_does_not_give_the_next_class_the_words_of_an_exam(course: Course) -> None:
    vocabulary = Vocabulary()

    def suggested() -> list[str]:
        with course.classroom.reading():
            while vocabulary.catch_up():
                pass
            return [each.word for doubt in vocabulary.doubts("zqxtsak") for each in doubt.candidates]

    assert suggested() == []
    course.now_ms += HOUR_MS
    course.accepted("", announce_opening={"assignment_id": "A1"})
    assert suggested() == ["zqxtask"]
    end_term(course)
    assert suggested() == []
