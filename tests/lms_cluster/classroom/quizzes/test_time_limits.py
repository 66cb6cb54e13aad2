"""Quizzes with a time limit: Start, the end, extra time, added minutes and outages."""

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    HOUR,
    LEADER,
    TERM,
    answer,
    changed,
    extend,
    like,
    notices,
    scheduled,
    seen,
)
from tests.lms_cluster.classroom.quizzes.saved_answers import accept, hand_in, held, points, save, send, work
from tests.lms_cluster.classroom.quizzes.timed import END, outage, publish, start, tick, wait
from tests.lms_cluster.course import MINUTE_MS, START_MS, Course, at, token

pytestmark = pytest.mark.slow


def left(course: Course, student: str = "ann") -> float:
    return seen(course, student).timed_attempt.left_ms / MINUTE_MS


def add(course: Course, **time) -> int | str:
    outcome = course.outcome("grace", add_time={"assignment_id": "A1", **time})
    return outcome.details.reason or outcome.accepted.changed


def extra(course: Course, percent: int = 150) -> None:
    course.accepted("grace", set_extra_time={"student": "ann", "percent": percent})


def writing(course: Course, reader: str = "grace") -> list[tuple[str, int, int]]:
    rows = [each.timed_attempt for each in course.get(reader, lms.KIND_TIMED_ATTEMPT).items]
    return [(each.student, each.answered, each.lost_seconds) for each in rows]


@pytest.mark.parametrize(("now_ms", "reason"), [(START_MS, "NOT_STARTED"), (CLOSES + HOUR, "CLOSED")])
def test_nobody_reads_or_answers_a_question_before_the_start(course, now_ms, reason) -> None:
    publish(course)
    course.accepted(
        "grace", change_assignment=changed(TERM, LEADER)
    )  # as a released client, without settings
    course.now_ms = now_ms
    delayed = {"replaces": 0, "typed_at": at(START_MS), "was_offline": True}
    for fields in ({}, delayed, {**delayed, "version": 0}, {**delayed, "attempt": 2}):
        request = {"assignment_id": "A1", "attempt": 1, "choices": [0], **fields}
        assert course.refused("ann", answer_quiz=request).reason == reason
    course.refused("ann", answer_quiz={"assignment_id": "A1", "choices": [0], **delayed})
    read = [seen(course), course.get("ann", lms.KIND_QUIZ), course.one("ann", lms.KIND_ASSIGNMENT, "A1")]
    with course.classroom.reading():
        exported = own_data(principal_of(token("ann")), course.now_ms)
    assert LEADER.text not in str([read, exported, course.events("ann")])


def test_the_saved_answers_count_when_the_time_is_up(course) -> None:
    publish(course, LEADER, ESSAY, TERM)
    assert (seen(course).needs_start, seen(course).seconds_if_started) == (True, 600)
    start(course)
    save(course, 0, choices=[0])
    wait(course, 4)
    assert (start(course), left(course), writing(course), writing(course, "bob")) == (
        "",
        6,
        [("ann", 1, 0)],
        [],
    )
    wait(course, 6)
    course.now_ms += 1
    assert save(course, 0, clear=True).details.reason == "TIME_UP"
    wait(course, 1)
    assert (points(course), writing(course), scheduled(course)) == (1, [], [])
    assert (start(course), start(course, attempt=2)) == ("ATTEMPT_FINISHED", "ATTEMPTS_USED")


@pytest.mark.parametrize(("delay_ms", "counts"), [(0, True), (1, False), (2 * MINUTE_MS, False)])
def test_an_answer_after_the_end_is_listed_whatever_its_client_says(course, delay_ms, counts) -> None:
    publish(course)
    start(course)
    wait(course, 10)
    made_ms, course.now_ms = course.now_ms, course.now_ms + delay_ms
    course.accepted("ann", answer_quiz=answer(0, 0), made_ms=made_ms)
    wait(course, 2)
    assert points(course, seen(course).submission_id) == counts
    assert not held(course) if counts else points(course, accept(course)) == 1


@pytest.mark.parametrize(("minutes", "counts"), [(1 / 3, True), (4 / 3, False)])
def test_an_answer_that_a_node_got_in_time_counts_after_an_election_or_is_listed(
    course, minutes, counts
) -> None:
    publish(course)
    start(course)
    wait(course, 10)
    waiting = course.command("ann", answer_quiz=answer(0, 0))
    wait(course, minutes)
    course.apply(waiting)
    wait(course, 1)
    assert (points(course, seen(course).submission_id), len(held(course))) == (counts, not counts)


def test_a_text_from_just_after_the_end_is_listed_and_says_so(course) -> None:
    publish(course, ESSAY)
    start(course)
    wait(course, 10 + 1 / 3)
    send(course, 0, "Two majorities")
    assert "after the time was up" in work(course, accept(course)).text


@pytest.mark.parametrize("minutes", [0, 3, 48 * 60])
@pytest.mark.parametrize("fields", [{}, {"replaces": 0}])
def test_an_answer_after_the_end_is_listed_with_its_delay(course, minutes, fields) -> None:
    publish(course)
    start(course)
    save(course, 0, choices=[0])
    wait(course, 10)
    outage(course, minutes)
    course.now_ms += 1
    request = {"assignment_id": "A1", "attempt": 1, "question": 1, "choices": [0, 2], **fields}
    course.accepted("ann", answer_quiz=request)
    wait(course, 2)
    assert [work(course, each).overtime_seconds for each in held(course)] == [60 * minutes + 1]
    assert (points(course, seen(course).submission_id), points(course, accept(course))) == (1, 3)


def test_a_plain_message_long_after_the_end_reaches_nobody(course) -> None:
    publish(course, ESSAY)
    start(course)
    wait(course, 16)
    assert (send(course, 0, "That went badly").details.reason, held(course)) == ("ATTEMPT_FINISHED", [])


@pytest.mark.parametrize("has_answer", [False, True])
def test_staff_learn_of_a_message_that_was_undecided_at_the_end(course, has_answer) -> None:
    publish(course, LEADER, ESSAY)
    start(course)
    if has_answer:
        save(course, 0, choices=[0])
    send(course, 1, "", undecided_sha256="a" * 64)
    wait(course, 12)
    assert ("A message was sent" in work(course).text, work(course).graded) == (True, False)


def test_an_attempt_without_answers_is_used_up(course) -> None:
    publish(course, attempts_max=2, best_attempt=True)
    start(course)
    save(course, 0, choices=[0])
    hand_in(course)
    assert save(course, 0, 2, choices=[0]).details.reason == "NOT_STARTED"
    start(course, attempt=2)
    assert (seen(course).finished, seen(course).answers) == (False, [])
    wait(course, 12)
    assert (seen(course).submission_id, points(course, "S2"), start(course, attempt=3)) == (
        "S2",
        0,
        "ATTEMPTS_USED",
    )


def test_the_close_shortens_an_attempt_until_the_student_gets_an_extension(course) -> None:
    publish(course)
    course.now_ms = END - 3 * MINUTE_MS
    assert seen(course).seconds_if_started == 180
    start(course)
    assert left(course) == 3
    extend(course)
    assert left(course) == 10


def test_extra_time_moves_the_close_and_keeps_the_right_answers_from_everybody(course) -> None:
    publish(course)
    extra(course)
    course.now_ms = END - 10 * MINUTE_MS
    assert [(start(course, name), left(course, name)) for name in ("ann", "bob")] == [("", 15), ("", 10)]
    wait(course, 15)
    assert (seen(course, "bob").finished, seen(course, "bob").right_answers) == (True, False)
    save(course, 0, choices=[0])
    wait(course, 2)
    for percent in (100, 300):  # a later change neither makes it late nor opens it again
        extra(course, percent)
        assert (work(course, "S2").late, points(course, "S2"), seen(course, "bob").right_answers) == (
            False,
            1,
            True,
        )


def test_extra_time_is_private(course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    extra(course)
    assert [course.ids(name, lms.KIND_EXTRA_TIME) for name in ("grace", "ann", "bob")] == [
        ["ann"],
        ["ann"],
        [],
    ]
    assert course.refusal("bob", lms.KIND_EXTRA_TIME, id="ann").reason == "NO_SUCH_ITEM"
    for kind in (lms.KIND_EXTRA_TIME, lms.KIND_TIMED_ATTEMPT):
        assert [course.refusal(name, kind).reason for name in ("tom", "root")] == [
            "NOT_ALLOWED",
            "WRONG_ROLE",
        ]
    record = course.get("root", lms.KIND_AUDIT).items[0].audit
    assert (record.command, "ann" in str(record)) == ("set_extra_time", False)
    extra(course, 100)
    assert course.ids("grace", lms.KIND_EXTRA_TIME) == []


def test_an_assistant_reads_the_same_with_and_without_extra_time(course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    publish(course)
    extra(course)

    def states(reader: str) -> list[object]:
        users = {
            each.id: each.user
            for each in course.get(reader, lms.KIND_USER, filter={"without_work": "A1"}).items
        }
        return [
            (
                course.get(reader, lms.KIND_ASSIGNMENT, filter={"state_of": name}).items[0],
                users[name].due,
                users[name].has_more_time,
                users[name].has_begun,
            )
            for name in ("ann", "bob")
        ]

    for course.now_ms in (START_MS, END + 2 * MINUTE_MS):
        assert [ann == bob for ann, bob in map(states, ("tom", "grace"))] == [True, False]
    start(course)
    save(course, 0, choices=[0])
    hand_in(course)
    read = [course.one(name, lms.KIND_SUBMISSION, "S1").submission for name in ("tom", "grace", "ann")]
    assert [(each.submitted_at, each.late) for each in read] == [
        (at(ms), False) for ms in (END, course.now_ms, course.now_ms)
    ]


@pytest.mark.parametrize(
    ("before_close", "minutes", "told"), [(30, 15, 0), (30, 25, 1), (5, 2, 1), (30, 600, 1), (-1, 5, 0)]
)
def test_staff_learn_of_an_outage_that_has_kept_students_from_starting(
    course, before_close, minutes, told
) -> None:
    publish(course)
    course.now_ms = END - max(before_close, 10) * MINUTE_MS
    wait(course, 10 - before_close)
    outage(course, minutes)
    wait(course, 1)
    assert notices(course, "grace", lms.EVENT_KIND_TIME_LOST) == told


def test_a_student_with_an_extension_and_extra_time_is_reminded_once(course) -> None:
    publish(course)
    extra(course)
    course.accepted(
        "grace", grant_extension={"assignment_id": "A1", "student": "ann", "due": at(CLOSES + 48 * HOUR)}
    )
    outage(course, 30 * 60)
    assert (notices(course, "ann", lms.EVENT_KIND_DUE_SOON), scheduled(course)) == (1, [])


def test_added_minutes_go_beyond_the_close_and_make_nobody_late(course) -> None:
    publish(course)
    assert (add(course, minutes=5), add(course)) == ("NOBODY_WRITING", "INVALID_FIELD")
    course.now_ms = END - 2 * MINUTE_MS
    for name in ("ann", "bob"):
        start(course, name)
    assert (add(course, minutes=1), add(course, minutes=4, student="ann")) == (2, 1)
    told = [(left(course, name), notices(course, name, lms.EVENT_KIND_TIME_ADDED)) for name in ("ann", "bob")]
    assert told == [(7, 2), (3, 1)]
    wait(course, 7)
    save(course, 0, choices=[0])
    assert not work(course, hand_in(course).accepted.item.id).late


def test_time_that_an_outage_took_is_given_back_also_after_the_end(course) -> None:
    publish(course)
    start(course)
    wait(course, 7)
    start(course, "bob")
    typed_at = at(course.now_ms)
    outage(course, 6)
    assert save(course, 0, choices=[0], typed_at=typed_at).accepted.item.submission.held
    wait(course, 2)
    assert writing(course) == [("ann", 0, 180), ("bob", 0, 360)]
    assert [notices(course, name, lms.EVENT_KIND_TIME_LOST) for name in ("grace", "ann")] == [1, 0]
    assert [add(course, give_back=True) for _ in range(2)] == [2, "NO_TIME_LOST"]
    assert (left(course), left(course, "bob"), held(course)) == (3, 8, [])
    save(course, 1, choices=[0, 2])
    assert points(course, hand_in(course).accepted.item.id) == 3


@pytest.mark.parametrize(
    "end", [hand_in, lambda course: add(course, give_back=False), lambda course: outage(course, 25 * 60)]
)
def test_the_right_answers_wait_while_lost_time_can_be_given_back(course, end) -> None:
    publish(course)
    start(course)
    save(course, 0, choices=[0])
    course.now_ms = CLOSES + HOUR
    assert not seen(course).right_answers
    assert course.refused("", close_quiz={"assignment_id": "A1"}).reason == "NO_UNFINISHED_QUIZ"
    wait(course, 2)
    assert (seen(course).right_answers, writing(course)) == (False, [("ann", 1, 600)])
    end(course)
    tick(course)
    assert (points(course), seen(course).right_answers) == (1, True)


@pytest.mark.parametrize(("minutes", "expected"), [(5, 10), (20, 20)])
def test_a_corrected_limit_takes_no_time_from_an_open_attempt(course, minutes, expected) -> None:
    publish(course)
    start(course)
    change = changed(like(LEADER, text="Who elects?"), TERM)
    change.assignment.quiz.settings.limit_minutes = minutes
    course.accepted("grace", change_assignment=change)
    assert (left(course), seen(course, "bob").limit_seconds) == (expected, 60 * minutes)


def test_after_added_time_no_device_overwrites_the_late_text_of_another(course) -> None:
    publish(course, ESSAY, LEADER)
    start(course)
    outage(course, 11)
    saves = [
        save(course, 0, text=text, replaces=0, typed_at=at(course.now_ms)) for text in ("Phone.", "Laptop.")
    ]
    add(course, minutes=5)
    for each in saves:
        assert save(course, 0, text="More.", replaces=each.accepted.index).details.reason == "ANSWER_CHANGED"
    assert seen(course).drafts[0].text.split() == ["Phone.", "Laptop."]
    assert not save(course, 0, text="Both.").details.reason


def test_added_minutes_and_extra_time_add_up_in_any_order(course) -> None:
    publish(course)
    start(course)
    add(course, minutes=3)
    for percent, minutes in ((150, 18), (100, 13), (150, 18)):
        extra(course, percent)
        assert left(course) == minutes
    add(course, minutes=2)
    assert left(course) == 20


@pytest.mark.parametrize("adds_first", [True, False])
@pytest.mark.parametrize("rules", [{}, {"cutoff": at(CLOSES + HOUR)}])
def test_added_minutes_and_extra_time_add_up_past_the_due_date(course, rules, adds_first) -> None:
    publish(course, **rules)
    course.now_ms = END - 10 * MINUTE_MS
    start(course)
    if not adds_first:
        extra(course)
    add(course, minutes=3)
    if adds_first:
        extra(course)
    assert left(course) == 18
    wait(course, 17.7)
    assert not save(course, 0, choices=[0]).details.reason
    wait(course, 2)
    assert not course.one("grace", lms.KIND_SUBMISSION, "S1").submission.late


def test_extra_time_just_after_the_end_continues_the_attempt_and_is_no_outage(course) -> None:
    publish(course)
    start(course)
    wait(course, 11)
    extra(course)
    wait(course, 1)
    assert (left(course), writing(course)) == (3, [("ann", 0, 0)])


def test_an_outage_of_the_bot_counts_once_and_only_while_the_student_could_not_answer(course) -> None:
    publish(course)
    start(course)
    start(course, "bob")
    wait(course, 2)
    save(course, 0, choices=[0])
    wait(course, 3)
    for student in ("ann", "bob", "bob"):
        course.outcome(student, report_outage={"seconds": 240})
    wait(course, 1)
    assert (writing(course), left(course)) == ([("ann", 1, 180), ("bob", 0, 240)], 4)
    assert notices(course, "grace", lms.EVENT_KIND_TIME_LOST) == 1
    course.now_ms += 120_000  # the nodes are down too
    course.outcome("ann", report_outage={"seconds": 120})
    assert writing(course) == [("ann", 1, 300), ("bob", 0, 360)]
