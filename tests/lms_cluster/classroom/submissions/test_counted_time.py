"""Work counts at the time of the student's press, if that was a moment ago."""

from collections.abc import Callable
from hashlib import sha256
from typing import Any

import pytest

from lms_cluster.classroom.rules_versions import RULES_VERSION
from lms_cluster.classroom.scheduled_work import scheduled_commands
from protos import lms_pb2 as lms
from protos.command_pb2 import Outcome
from protos.limits import ANSWER_DELAY_MAX_MS, SUBMISSION_DELAY_MAX_MS
from tests.lms_cluster.classroom.autograding.lab import Lab, passing
from tests.lms_cluster.classroom.quizzes.quizzing import answer, new, publish, seen
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at

pytestmark = pytest.mark.slow

DUE = START_MS + 3_600_000 + MINUTE_MS - 1
"""The last moment of a minute, so the deadline ends then under all rules."""
WORK = lms.NewSubmission(assignment_id="A1", text="Because.", shown=lms.Lateness(late=False))


def pressed(course: Course, student: str, made_ms: int, version: int = RULES_VERSION, **data: Any) -> Outcome:
    command = course.command(student, **data)
    command.made_ms, command.version = made_ms, version
    return course.apply(command)[0]


def assign(course: Course, **rules: Any) -> None:
    course.accepted(
        "grace", create_assignment=lms.NewAssignment(title="Raft", points=9, due=at(DUE), **rules)
    )


def test_a_press_in_time_counts_for_the_team_also_after_the_cut_off(course: Course) -> None:
    assign(course, cutoff=at(DUE))
    team = lms.NewTeam(members=["ann", "bob"])
    course.accepted("grace", set_teams=lms.NewTeams(assignment_id="A1", teams=[team]))
    course.now_ms = DUE + SUBMISSION_DELAY_MAX_MS - 1
    pressed(course, "ann", DUE - 1, submit=WORK)
    stored = [item.submission for item in course.get("grace", lms.KIND_SUBMISSION).items]
    assert [(each.late, each.submitted_at) for each in stored] == [(False, at(DUE - 1))] * 2


@pytest.mark.parametrize(
    ("made_ms", "arrived_ms", "version"),
    [(DUE + 1, DUE + 2, 9), (DUE, DUE + SUBMISSION_DELAY_MAX_MS + 1, 9), (0, DUE + 1, 9), (DUE, DUE + 1, 8)],
    ids=["pressed late", "too long ago", "unknown", "earlier rules"],
)
def test_other_work_is_late(course: Course, made_ms: int, arrived_ms: int, version: int) -> None:
    assign(course)
    course.now_ms = arrived_ms
    assert pressed(course, "ann", made_ms, version, submit=WORK).refused.reason == "LATER_THAN_SHOWN"


def test_the_time_is_neither_in_the_future_nor_before_the_last_attempt(course: Course) -> None:
    assign(course)
    course.now_ms, work = DUE + 5, lms.NewSubmission(assignment_id="A1", text="Because.")
    for made_ms in (DUE + 9_000, DUE - 1):
        assert pressed(course, "ann", made_ms, submit=work).accepted.item.submission.submitted_at == at(
            DUE + 5
        )


def confirmed(course: Course, arrived_ms: int, shown_ms: int) -> lms.Submission:
    """Ann confirms now."""
    command = course.command("ann", submit=lms.NewSubmission(assignment_id="A1", text="Because."))
    command.made_ms, command.work_arrived_ms, command.work_shown_ms = course.now_ms, arrived_ms, shown_ms
    return course.apply(command)[0].accepted.item.submission


@pytest.mark.parametrize(
    ("shown", "pressed_after", "is_late"),
    [(20_000, MINUTE_MS, False), (20_000, MINUTE_MS + 1, True), (SUBMISSION_DELAY_MAX_MS, 1, True)],
    ids=["within a minute", "after it", "a card after the limit"],
)
def test_work_counts_from_its_arrival_if_it_is_confirmed_promptly(
    course: Course, shown: int, pressed_after: int, is_late: bool
) -> None:
    assign(course)
    course.now_ms = DUE + shown + pressed_after
    work = confirmed(course, DUE - 1, DUE + shown)
    assert (work.late, work.submitted_at == at(DUE - 1)) == (is_late, not is_late)


@pytest.mark.parametrize("has_result", [False, True])
def test_that_minute_does_not_serve_to_see_a_test_result_first(course: Course, has_result: bool) -> None:
    lab = Lab(course, due=at(DUE))
    lab.set_tests()
    run = lab.hand_in("ann")
    course.now_ms = DUE + 10_000
    if has_result:
        lab.finish(run.submission_id, passing(3))
    assert confirmed(course, DUE - 1, DUE).late == has_result


def test_a_submission_brings_a_small_file_and_a_refused_one_stores_none(course: Course) -> None:
    assign(course)
    file = lms.File(sha256=sha256(b"Mine").hexdigest(), name="a.txt", size=4)
    work = {"assignment_id": "A1", "files": [file]}
    for refused in ({"new_file": b"Other"}, {"new_file": b"Mine", "members": ["ann", "bob"]}, {}):
        assert pressed(course, "ann", 0, submit=work | refused).HasField("refused")
    stored = course.accepted("ann", submit=work | {"new_file": b"Mine"}).item.submission
    assert [each.sha256 for each in stored.files] == [file.sha256]


def test_a_quiz_waits_for_answers_that_are_on_their_way_and_reveals_nothing_meanwhile(course: Course) -> None:
    publish(course, due=at(DUE), cutoff=at(DUE))
    course.accepted("ann", answer_quiz=answer(0, 1))
    course.now_ms = DUE + ANSWER_DELAY_MAX_MS
    with course.classroom.reading():
        assert not any(each.HasField("close_quiz") for each in scheduled_commands(course.now_ms))
    assert not seen(course).right_answers
    assert pressed(course, "ann", DUE - 1, answer_quiz=answer(1, 0)).HasField("accepted")
    course.now_ms += 1
    assert seen(course).right_answers
    assert pressed(course, "bob", DUE - 1, answer_quiz=answer(0, 0)).refused.reason == "CLOSED"


@pytest.mark.parametrize("version", [9, 10, 11])
def test_staff_see_the_arrival_as_long_as_it_would_make_the_work_late(course: Course, version: int) -> None:
    assign(course)
    team = lms.NewTeam(members=["ann", "bob"])
    course.accepted("grace", set_teams=lms.NewTeams(assignment_id="A1", teams=[team]))
    course.now_ms = DUE + 9_000
    pressed(course, "ann", DUE - 1, version, submit=WORK)
    for id_ in ("S1", "S2"):
        work = course.one("grace", lms.KIND_SUBMISSION, id_).submission
        assert (work.late, work.submitted_at) == (False, at(DUE - 1))
        assert work.arrived_at == at(DUE + 9_000 if version >= 10 else 0)
    course.accepted(
        "grace", grant_extension={"assignment_id": "A1", "student": "ann", "due": at(DUE + 60_000)}
    )
    assert not course.one("grace", lms.KIND_SUBMISSION, "S1").submission.HasField("arrived_at")


def add_solution_to_the_task(course: Course) -> None:
    task = lms.NewAssignment(title="Raft", instructions="It is 42.", points=9, due=at(DUE), cutoff=at(DUE))
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": task})


def write_texts(course: Course) -> None:
    """N1, Q1 in the FAQ, and Q2, which only its asker reads."""
    course.announcement()
    for public in (True, False):
        course.accepted(
            "grace", answer={"query_id": course.question("bob"), "text": "No.", "publish": public}
        )


PUBLICATIONS: dict[str, dict[str, Any]] = {
    "announce": {"text": "It is 42."},
    "edit_announcement": {"announcement_id": "N1", "text": "It is 42."},
    "answer": {"query_id": "Q2", "text": "It is 42.", "publish": True},
    "edit_post": {"thread_id": "Q1", "post": 1, "text": "It is 42."},
    "reword_question": {"query_id": "Q1", "text": "Why is it 42?"},
}
DISCLOSURES: dict[str, Callable[[Course], object]] = {
    "material": lambda course: course.material("Solution", "It is 42."),
    "announcement": lambda course: course.announcement("It is 42."),
    "feedback": lambda course: course.release("A1"),
    "task": add_solution_to_the_task,
}


@pytest.mark.parametrize("kind", DISCLOSURES)
def test_a_press_from_before_a_possible_solution_counts_only_if_accepted(course: Course, kind: str) -> None:
    assign(course, cutoff=at(DUE))
    course.grade(course.submission("bob", "A1"), points=5)
    course.now_ms = DUE + 1_000
    DISCLOSURES[kind](course)
    course.now_ms = DUE + 2_000
    item = pressed(course, "ann", DUE - 1, submit=WORK).accepted.item
    work = course.one("grace", lms.KIND_SUBMISSION, item.id).submission
    assert (work.held, work.sent_at, work.disclosed_at) == (True, at(DUE - 1), at(DUE + 1_000))
    work = course.accepted("grace", accept_sent_time={"submission_id": item.id}).item.submission
    assert (work.held, work.late, work.arrived_at) == (False, False, at(DUE + 2_000))


def test_a_students_own_marks_end_their_time_in_a_quiz_but_those_of_a_classmate_do_not(
    course: Course,
) -> None:
    quiz = lms.NewQuiz(questions=[lms.QuizQuestion(text="Odd?", points=9, choices=["yes", "no"], right=[0])])
    assign(course, cutoff=at(DUE), attempts_max=2, quiz=quiz)
    course.now_ms = DUE + 1_000
    for student in ("ann", "bob"):
        id_ = pressed(course, student, DUE - 1, answer_quiz=answer(0, 1)).accepted.item.id
        assert course.one("grace", lms.KIND_SUBMISSION, id_).submission.arrived_at == at(DUE + 1_000)
    again = lms.NewQuizAnswer(assignment_id="A1", attempt=2, choices=[0])
    assert pressed(course, "ann", DUE - 1, answer_quiz=again).refused.reason == "CLOSED"


def test_what_is_scheduled_for_the_due_date_waits_for_work_that_is_on_its_way(course: Course) -> None:
    assign(course)
    for ms in (DUE - MINUTE_MS, DUE):
        course.accepted("grace", schedule_announcement={"at": at(ms), "announcement": {"text": "It is 42."}})
    with course.classroom.reading():
        due = [len(scheduled_commands(DUE + SUBMISSION_DELAY_MAX_MS + ms)) for ms in (0, 1)]
    assert due == [1, 2]


@pytest.mark.parametrize("name", PUBLICATIONS)
def test_a_first_attempt_that_a_publication_makes_late_is_stored(course: Course, name: str) -> None:
    assign(course)
    write_texts(course)
    course.submission("bob", "A1")
    course.now_ms = DUE + 1_000
    course.accepted("grace", None, **{name: PUBLICATIONS[name]})
    work = pressed(course, "ann", DUE - 1, submit=WORK).accepted.item.submission
    assert (work.late, work.sent_at, work.disclosed_at) == (True, at(DUE - 1), at(DUE + 1_000))
    assert pressed(course, "bob", DUE - 1, submit=WORK).refused.reason == "LATER_THAN_SHOWN"


@pytest.mark.parametrize("name", PUBLICATIONS)
def test_staff_publish_nothing_while_answers_to_a_quiz_are_on_their_way(course: Course, name: str) -> None:
    publish(course, due=at(DUE), cutoff=at(DUE))
    write_texts(course)
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.now_ms = DUE + ANSWER_DELAY_MAX_MS
    assert course.refused("grace", None, **{name: PUBLICATIONS[name]}).reason == "ANSWERS_AWAITED"
    course.accepted("grace", edit_post={"thread_id": "Q2", "post": 1, "text": "Only the asker reads this."})
    assert pressed(course, "ann", DUE, answer_quiz=answer(1, 0)).HasField("accepted")
    course.now_ms += 1
    course.accepted("grace", None, **{name: PUBLICATIONS[name]})


def test_a_quiz_that_awaits_answers_delays_the_schedule_and_can_be_extended(course: Course) -> None:
    publish(course, due=at(DUE), cutoff=at(DUE))
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.now_ms = DUE + 1_000
    course.accepted("grace", schedule_announcement={"at": at(START_MS), "announcement": {"text": "42"}})
    with course.classroom.reading():
        assert scheduled_commands(course.now_ms) == []
    later = new(due=at(DUE + 600_000), cutoff=at(DUE + 600_000))
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": later})


@pytest.mark.parametrize("version", [9, 10, 11])
def test_staff_learn_when_an_item_between_two_due_dates_is_published(course: Course, version: int) -> None:
    assign(course, cutoff=at(DUE + 60_000))
    data = {"at": at(DUE), "announcement": {"text": "It is 42."}}
    saved = course.accepted("grace", version=version, schedule_announcement=data).item.scheduled
    end_ms = DUE + 60_000 + SUBMISSION_DELAY_MAX_MS + 1
    assert saved.delayed_until == at(end_ms if version >= 10 else 0)
    assert course.one("grace", lms.KIND_SCHEDULED, "P1").scheduled.delayed_until == at(end_ms)
    with course.classroom.reading():
        assert [len(scheduled_commands(ms)) for ms in (end_ms - 1, end_ms)] == [0, 1]


@pytest.mark.parametrize("end_ms", [DUE, DUE + 600_000], ids=["class", "extension"])
def test_a_quiz_with_one_question_awaits_everybody_who_has_not_answered(course: Course, end_ms: int) -> None:
    quiz = lms.NewQuiz(questions=[lms.QuizQuestion(text="Odd?", points=9, choices=["yes", "no"], right=[0])])
    assign(course, cutoff=at(DUE), attempts_max=1, quiz=quiz)
    course.accepted("bob", answer_quiz=answer(0, 0))
    if end_ms > DUE:
        course.accepted("grace", grant_extension={"assignment_id": "A1", "student": "ann", "due": at(end_ms)})
    course.now_ms = end_ms + ANSWER_DELAY_MAX_MS
    assert course.refused("grace", announce={"text": "It is odd."}).reason == "ANSWERS_AWAITED"
    assert pressed(course, "ann", end_ms, answer_quiz=answer(0, 0)).HasField("accepted")
    course.accepted("grace", announce={"text": "It is odd."})
