"""Released grades are hidden again, and released anew."""

from collections.abc import Iterator

import pytest

from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.grading.hiding import hide, notifications, read_notifications, undo
from tests.lms_cluster.classroom.grading.marking import DAY_MS, DUE_MS, comment, mark, seen, task
from tests.lms_cluster.classroom.quizzes.draws import change, exported
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, LEADER, TERM, close, like, points, quiz, take
from tests.lms_cluster.course import MINUTE_MS, Course

pytestmark = pytest.mark.slow


@pytest.fixture
def twin(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Course]:
    course = Course(tmp_path_factory.mktemp("twin") / "classroom.db")
    yield course
    course.classroom.close()


@pytest.fixture
def released(course: Course) -> Course:
    """Ann has S1 and bob S2, each with 15 released points."""
    course.accepted("grace", create_assignment=task())
    for student in ("ann", "bob"):
        course.grade(course.submission(student, "A1"))
    course.release("A1")
    return course


def all_that_ann_reads(course: Course) -> list[object]:
    read: list[object] = [exported(course), course.events("ann")]
    for kind in COLLECTIONS:
        words = {"filter": {"words": "vague"}}
        for scope in ({}, {"filter": {"assignment_id": "A1"}}, {"id": "S1"}, {"id": "A1"}, words):
            try:
                read.append(course.get("ann", kind, **scope))
            except LmsError as error:
                read.append(error.reason)
    return read


def test_nothing_that_a_student_reads_depends_on_a_hidden_grade(course: Course, twin: Course) -> None:
    for each, text, amount in ((course, "Vague.", -200), (twin, "Wrong.", -700)):
        each.accepted("grace", create_assignment=task())
        each.grade(each.submission("ann", "A1"), 20 + amount // 100)
        each.release("A1")
        each.submission("ann", "A1")
        mark(each, "S2", comment(text, amount, "proof"))
        each.release("A1")
        file = each.upload("grace", text.encode(), "notes.txt")
        feedback = {"submission_id": "S2", "feedback_only": True, "keep_feedback": True, "files": [file]}
        each.accepted("grace", grade=feedback | {"release": True})
        each.accepted("ann", request_regrade={"assignment_id": "A1", "reason": "Why?", "mark_id": "C1"})
        each.grade("S2", 1, version=2)
    assert all_that_ann_reads(course) != all_that_ann_reads(twin)
    assert [hide(each).hidden_grades.students for each in (course, twin)] == [1, 1]
    assert all_that_ann_reads(course) == all_that_ann_reads(twin)
    assert course.one("grace", lms.KIND_REGRADE, "R1").regrade.messages[0].mark.comment.text == "Vague."

    course.release("A1")
    assert [(each.grade.points, each.grade.version) for each in course.get("ann", lms.KIND_GRADE).items] == [
        (18, 1),
        (1, 3),
    ]


def test_only_the_named_students_or_sections_lose_their_grades(released: Course) -> None:
    assert hide(released, "bob").hidden_grades.students == 1
    assert (points(released), points(released, "bob")) == ([15], [])
    assignment = released.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment
    assert (assignment.released_grades, assignment.drafts) == (1, 1)
    assert released.release("A1").released == 1
    released.accepted("grace", set_sections={"usernames": ["ann"], "sections": ["Red"]})
    hide(released, sections=["Red"])
    assert (points(released), points(released, "bob")) == ([], [15])


def test_a_teams_grades_are_hidden_together(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.grade(course.submission("bob", "A1"), 3)
    course.release("A1")
    course.accepted("grace", set_teams={"assignment_id": "A1", "teams": [{"members": ["ann", "bob"]}]})
    grade = {"submission_id": course.submission("ann", "A1"), "points": 9, "release": True}
    course.accepted("grace", grade_team={"grade": grade})
    assert hide(course, "ann").hidden_grades.students == 2
    assert points(course) == points(course, "bob") == []


def test_an_excuse_is_hidden_only_if_its_student_is_named(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.grade(course.submission("bob", "A1"))
    course.accepted("grace", grade={"assignment_id": "A1", "student": "ann", "excused": True})
    course.release("A1")
    course.now_ms = DUE_MS + 5 * MINUTE_MS
    hide(course)
    assert course.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.duty == lms.DUTY_NONE
    assert course.one("grace", lms.KIND_ASSIGNMENT, "A1").assignment.released_grades == 0
    assert hide(course, "ann").hidden_grades.students == 1
    assert course.one("ann", lms.KIND_ASSIGNMENT, "A1").assignment.duty == lms.DUTY_MISSING


def test_hiding_what_is_not_released_changes_nothing(released: Course) -> None:
    assert not hide(released).report.unchanged
    again = hide(released)
    assert (again.hidden_grades.students, again.report.unchanged, again.report.can_undo) == (0, True, False)


def test_a_request_needs_the_permission_and_known_students(released: Course) -> None:
    released.add("tess", lms.ROLE_ASSISTANT)
    released.accepted("root", change_staff={"username": "tess", "forbid": [lms.PERMISSION_RELEASE]})
    for author, more, reason in (
        ("tess", {}, "NOT_ALLOWED"),
        ("ann", {}, "WRONG_ROLE"),
        ("grace", {"students": ["ann", "zoe"]}, "NO_SUCH_ITEM"),
        ("grace", {"students": ["ann"], "sections": ["Red"]}, "INVALID_FIELD"),
        ("grace", {"sections": ["Red"]}, "INVALID_FIELD"),
    ):
        assert released.refused(author, hide_grades={"assignment_id": "A1", **more}).reason == reason
    assert points(released) == [15]


def test_waiting_notifications_are_dropped_and_an_undo_sends_only_those(released: Course) -> None:
    read_notifications(released, "ann")
    before = released.get("ann", lms.KIND_GRADE).items
    released.now_ms += MINUTE_MS
    hiding = hide(released)
    assert hiding.hidden_grades == lms.HiddenGrades(students=2, seen=1)
    assert notifications(released, "bob") == 0
    undo(released, hiding)
    assert (notifications(released, "ann"), notifications(released, "bob")) == (0, 1)
    assert released.get("ann", lms.KIND_GRADE).items == before


@pytest.mark.parametrize(("is_undone", "days_left"), [(True, 2), (False, 3)])
def test_the_days_for_a_regrade_do_not_pass_while_a_grade_is_hidden(
    released: Course, is_undone: bool, days_left: int
) -> None:
    released.accepted("grace", set_course_rules={"regrade_days": 3})
    request = {"assignment_id": "A1", "reason": "Page 2."}
    released.accepted("bob", request_regrade=request)
    released.now_ms += DAY_MS
    hiding = hide(released)
    released.now_ms += 5 * DAY_MS
    assert released.refused("ann", request_regrade=request).reason == "NO_RELEASED_GRADE"
    assert released.accepted("bob", request_regrade=request).item.id == "R1"
    undo(released, hiding) if is_undone else released.release("A1")
    assert released.ids("grace", lms.KIND_REGRADE, filter={"pending": True}) == ["R1"]

    released.now_ms += days_left * DAY_MS
    assert seen(released, "ann").regrade_until.seconds == released.now_ms // MINUTE_MS * 60
    released.accepted("ann", request_regrade=request)
    released.accepted("ann", withdraw_regrade={"regrade_id": "R2"})
    released.now_ms += MINUTE_MS
    assert released.refused("ann", request_regrade=request).reason == "REGRADES_CLOSED"


def test_a_grade_comes_back_with_the_penalty_of_today(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.now_ms = DUE_MS + 5 * MINUTE_MS
    course.grade(course.submission("ann", "A1"))
    course.release("A1")
    hiding = hide(course)
    extension = {"assignment_id": "A1", "student": "ann", "due": {"seconds": course.now_ms // 1000 + 60}}
    course.accepted("grace", grant_extension=extension)
    assert not points(course)
    undo(course, hiding)
    assert [
        (seen(course, each).deducted_hundredths, seen(course, each).released) for each in ("ann", "grace")
    ] == [(0, True)] * 2


def test_work_does_not_count_from_before_a_release_that_was_hidden(course: Course) -> None:
    course.accepted("grace", create_assignment=task())
    course.grade(course.submission("bob", "A1"))
    course.now_ms = DUE_MS + 2 * MINUTE_MS
    course.release("A1")
    hide(course)
    work = {"assignment_id": "A1", "text": "With what Bob has read."}
    assert course.accepted("ann", submit=work, made_ms=DUE_MS - 1).item.submission.late


@pytest.mark.parametrize(
    ("is_undone", "access"), [(False, lms.ACCESS_ATTEMPTS_USED), (True, lms.ACCESS_OPEN)]
)
def test_who_may_have_read_final_feedback_cannot_hand_in_again(
    course: Course, is_undone: bool, access: lms.Access.ValueType
) -> None:
    course.accepted("grace", create_assignment=task(final_grade=True))
    for student in ("ann", "bob"):
        course.grade(course.submission(student, "A1"))
    release = course.release("A1")
    read_notifications(course, "ann")
    undo(course, release) if is_undone else hide(course)
    assert course.refused("ann", submit={"assignment_id": "A1", "text": "Better."}).reason == "ATTEMPTS_USED"
    assert course.one("bob", lms.KIND_ASSIGNMENT, "A1").assignment.access == access


def test_a_release_brings_back_the_hidden_grades_of_replaced_attempts(released: Course) -> None:
    course = released
    course.grade(course.submission("ann", "A1"), 16)  # never released
    course.grade(course.submission("ann", "A1"), 17)
    course.release("A1")
    assert points(course) == [15, 17]
    hiding = hide(course)
    release = course.release("A1")
    assert (points(course), release.released, notifications(course, "ann")) == ([15, 17], 2, 1)
    undo(course, release)
    assert not points(course)
    undo(course, hiding)
    assert points(course) == [15, 17]


@pytest.mark.parametrize("essay", [True, False])
def test_nothing_that_a_student_reads_depends_on_a_hidden_score(
    course: Course, twin: Course, essay: bool
) -> None:
    """Neither further attempts, nor a corrected question, nor the close releases one."""
    read = []
    for each, right in ((course, 0), (twin, 1)):
        question, second = like(LEADER, right=[right]), ESSAY if essay else TERM
        each.accepted("grace", create_assignment=quiz(question, second, attempts_max=3))
        take(each, [0], "Because." if essay else [0])
        if essay:
            each.grade("S1", 1)
            each.release("A1")
        hide(each, "ann")
        own: list[object] = [
            take(each, [0], "Because." if essay else [0], attempt=2),
            all_that_ann_reads(each),
        ]
        corrected = quiz(like(question, points=4), like(second, points=0), attempts_max=3)
        assert change(each, corrected, 0).HasField("accepted")
        take(each, [0], attempt=3)
        close(each)
        read.append([*own, all_that_ann_reads(each)])
        assert not points(each)
    assert read[0] == read[1]
    course.release("A1")
    assert points(course) == [4, 4]
    assert course.one("ann", lms.KIND_QUIZ, "A1").quiz.right_answers


@pytest.mark.parametrize(("students", "bobs"), [((), []), (("ann",), [1])])
def test_a_quiz_keeps_new_scores_back_while_those_of_the_class_are_hidden(
    course: Course, students: tuple[str, ...], bobs: list[int]
) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, attempts_max=2))
    take(course, [0])
    assert hide(course, *students).hidden_grades.seen == 1
    assert take(course, [0], student="bob").item.submission.graded == bool(bobs)
    assert points(course, "bob") == bobs
    course.release("A1")
    take(course, [1], student="bob", attempt=2)
    assert points(course, "bob") == [1, 0]


@pytest.mark.parametrize(("is_undone", "at_close"), [(True, [1]), (False, [])])
def test_the_close_releases_a_held_score_after_an_undone_release_but_not_a_hidden_one(
    course: Course, is_undone: bool, at_close: list[int]
) -> None:
    new = quiz(LEADER)
    new.quiz.settings.hold_scores = True
    course.accepted("grace", create_assignment=new)
    take(course, [0])
    early = course.release("A1")
    undo(course, early) if is_undone else hide(course)
    assert not points(course)
    close(course)
    assert points(course) == at_close
