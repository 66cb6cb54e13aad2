"""Scores that wait for the close, and the tutor during a timed attempt."""

from collections.abc import Iterator

import pytest

from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.marking import comment, mark
from tests.lms_cluster.classroom.quizzes.draws import change, exported
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    LEADER,
    TERM,
    extend,
    like,
    notices,
    points,
    quiz,
    scheduled,
    seen,
    take,
)
from tests.lms_cluster.classroom.quizzes.timed import after_close, begin, start, tick, timed, wait
from tests.lms_cluster.course import MINUTE_MS, Course

pytestmark = pytest.mark.slow


@pytest.fixture
def twin(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Course]:
    course = Course(tmp_path_factory.mktemp("twin") / "classroom.db")
    yield course
    course.classroom.close()


def told(course: Course) -> tuple[int, int]:
    return notices(course, "ann", lms.EVENT_KIND_QUIZ_HANDED_IN), notices(
        course, "ann", lms.EVENT_KIND_GRADE_RELEASED
    )


def all_that_ann_reads(course: Course, right: int, essay: bool, holds: bool) -> list[object]:
    question, second = like(LEADER, right=[right]), ESSAY if essay else TERM
    begin(course, question, second, hold_scores=None if holds else False)
    read: list[object] = []
    for attempt, given in enumerate([(0,), (1,), (0,)], start=1):
        start(course, attempt=attempt)
        rest = ["Because." if essay else [0]] if attempt < 3 else []
        read += [take(course, given, *rest, attempt=attempt), seen(course)]
    wait(course, 3)
    for version in range(2):
        for kind in COLLECTIONS:
            for scope in ({}, {"filter": {"assignment_id": "A1"}}):
                try:
                    read.append(course.get("ann", kind, **scope))
                except LmsError as error:
                    read.append(error.reason)
        corrected = timed(like(question, points=4 + version), like(second, points=0), hold_scores=holds)
        assert change(course, corrected, version).HasField("accepted")
    return [*read, exported(course), course.events("ann")]


@pytest.mark.parametrize("holds", [True, False])
@pytest.mark.parametrize("essay", [True, False])
def test_nothing_that_a_student_reads_depends_on_a_held_score(course, twin, essay: bool, holds: bool) -> None:
    one, other = (all_that_ann_reads(each, right, essay, holds) for right, each in enumerate([course, twin]))
    assert one == other if holds else one != other
    for each in (course, twin):
        after_close(each)
    assert (points(course), points(twin)) == ([5, 0, 5], [0, 5, 0])


def test_scores_come_once_when_the_quiz_has_closed_for_everybody(course: Course) -> None:
    begin(course, limit_minutes=0, hold_scores=True)
    assert take(course, [0], student="bob").item.submission.score_waits
    extend(course)
    after_close(course)
    assert (points(course, "bob"), seen(course, "bob").score_waits) == ([], True)
    take(course, [0])
    after_close(course, 3)
    assert (points(course, "bob"), seen(course, "bob").score_waits) == ([1], False)
    assert (told(course), scheduled(course)) == ((0, 1), [])


@pytest.mark.parametrize(("minutes", "expected"), [(0, (0, 1)), (3, (1, 1))])
def test_who_writes_until_the_close_gets_only_the_score(course: Course, minutes: int, expected) -> None:
    course.now_ms = CLOSES - minutes * MINUTE_MS - 1
    begin(course, limit_minutes=2)
    wait(course, 6)
    assert (points(course), told(course)) == ([0], expected)


def test_scores_come_when_the_instructor_stops_holding_them(course: Course) -> None:
    begin(course)
    take(course, [0])
    change(course, timed(hold_scores=False))
    tick(course)
    assert points(course) == [1]


def test_the_close_releases_no_draft_of_a_grader(course: Course) -> None:
    begin(course)
    take(course, [0])
    course.accepted("grace", grade={"submission_id": "S1", "version": 1, "points": 0})
    after_close(course)
    assert (points(course), scheduled(course)) == ([], [])


@pytest.mark.parametrize("with_file", [False, True])
def test_a_comment_or_a_file_keeps_only_its_own_score_a_draft(course: Course, with_file: bool) -> None:
    begin(course, limit_minutes=0, hold_scores=True)
    for student in ("ann", "bob"):
        take(course, [0], student=student)
    if with_file:
        files = [course.upload("grace", b"See me.")]
        course.accepted("grace", grade={"submission_id": "S1", "feedback_only": True, "files": files})
    else:
        mark(course, "S1", comment("See me."))
    after_close(course)
    assert (points(course), points(course, "bob"), scheduled(course)) == ([], [1], [])


@pytest.mark.parametrize("allowed", [False, True])
def test_the_tutor_and_practice_are_off_while_the_time_runs(course: Course, allowed: bool) -> None:
    def ask(student: str, recipient: int = lms.RECIPIENT_TUTOR) -> str:
        return course.outcome(student, ask={"text": "Who votes?", "recipient": recipient}).details.reason

    begin(course, tutor_allowed=allowed)
    practice = quiz(LEADER)
    practice.quiz.practice = True
    course.accepted("grace", create_assignment=practice)
    answered = course.outcome("ann", answer_quiz={"assignment_id": "A2", "attempt": 1, "choices": [0]})
    assert {ask("ann"), answered.details.reason} == {"" if allowed else "TUTOR_PAUSED"}
    assert ask("bob") == ask("ann", lms.RECIPIENT_INSTRUCTOR) == ""
    course.now_ms += MINUTE_MS + 1
    assert ask("ann") == ""
