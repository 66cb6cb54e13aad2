"""Answers of every kind that arrive after their attempt has ended."""

import pytest

from lms_cluster.classroom.rules_versions import SIXTH_RULES_VERSION
from protos import lms_pb2 as lms
from protos.limits import QUIZ_QUESTIONS_MAX
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    HOUR,
    LEADER,
    QUORUM,
    TERM,
    answer,
    changed,
    extend,
    like,
    notices,
    quiz,
)
from tests.lms_cluster.classroom.quizzes.saved_answers import (
    ANSWERS,
    QUESTIONS,
    accept,
    close,
    hand_in,
    held,
    points,
    save,
    work,
)
from tests.lms_cluster.course import at

pytestmark = pytest.mark.slow

IN_TIME = {"typed_at": at(CLOSES)}


@pytest.mark.parametrize("place", range(4))
def test_a_delayed_answer_is_marked_and_earns_points_only_once_it_is_accepted(course, place) -> None:
    course.accepted("grace", create_assignment=quiz(*QUESTIONS))
    (right, earned), (wrong, _nothing) = ANSWERS[place][0], ANSWERS[place][-1]
    save(course, 4, text="leader")
    save(course, place, **wrong)
    close(course)
    assert save(course, place, **wrong, **IN_TIME).details.reason == "QUESTION_ANSWERED"
    assert save(course, place, **right, typed_at=at(course.now_ms)).HasField("refused")
    assert [save(course, place, **right, **IN_TIME).accepted.item.id for _ in range(2)] == ["S2", "S2"]
    waiting = work(course, "S2")
    assert ["Arrived after" in line for line in waiting.text.splitlines()] == [at == place for at in range(5)]
    assert CLOSES < waiting.disclosed_at.ToMilliseconds() < waiting.submitted_at.ToMilliseconds()
    assert (course.ids("ann", lms.KIND_GRADE), points(course)) == (["S1"], 4)
    assert points(course, accept(course)) == 4 + earned


def test_an_impossible_answer_and_one_of_an_earlier_client_are_refused(course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, QUORUM))
    course.now_ms = CLOSES + HOUR
    for place, given in (
        (0, {"choices": [9]}),
        (1, {"number": "x"}),
        (2, {"number": "1"}),
        (0, {"text": "x"}),
    ):
        request = {"assignment_id": "A1", "attempt": 1, "question": place, "replaces": 0, **given, **IN_TIME}
        assert course.refused("ann", answer_quiz=request).reason == "INVALID_FIELD"
    assert course.outcome("ann", answer_quiz=answer(0, 0), made_ms=CLOSES).details.reason == "CLOSED"


def test_the_longest_quiz_is_held_whole_with_one_notification(course) -> None:
    questions = [like(LEADER, text=f"Who {place}?") for place in range(QUIZ_QUESTIONS_MAX)]
    course.accepted("grace", create_assignment=quiz(*questions))
    course.now_ms = CLOSES + HOUR
    save(course, 0, choices=[1], **IN_TIME)
    for place in range(len(questions)):
        save(course, place, choices=[0], **IN_TIME)
    assert (notices(course), points(course, accept(course))) == (1, len(questions))


def test_three_versions_of_an_essay_have_one_notification(course) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, cutoff=at(CLOSES + HOUR)))
    course.now_ms = CLOSES + 3 * HOUR
    for step in range(3):
        save(course, 0, text=f"Step {step}", typed_at=at(CLOSES + step * HOUR), was_offline=True)
    assert (len(held(course)), notices(course)) == (3, 1)


@pytest.mark.parametrize("order", ["answer close late", "answer late close", "late extend answer close"])
@pytest.mark.parametrize(("first", "given"), [(ESSAY, {"text": "Overlap"}), (QUORUM, {"number": "9.81"})])
def test_an_unfinished_second_attempt_waits_as_one_with_its_delayed_answer(
    course, order, first, given
) -> None:
    course.accepted("grace", create_assignment=quiz(first, LEADER, TERM, attempts_max=2))
    save(course, 2, choices=[0, 2])
    hand_in(course)
    for step in order.split():
        if step == "answer":
            save(course, 1, 2, choices=[0])
        elif step == "late":
            course.now_ms = max(course.now_ms, CLOSES + HOUR)
            save(course, 0, 2, **given, **IN_TIME)
        elif step == "extend":
            extend(course)
        else:
            close(course, CLOSES + 3 * HOUR)
    text = work(course, accept(course)).text
    assert all(each in text for each in (*given.values(), f"2. {LEADER.choices[0]}", "3. –"))
    assert (notices(course), held(course)) == (1, [])


@pytest.mark.parametrize("answers_again", [False, True])
def test_a_held_choice_waits_until_the_student_answers_that_question_again(course, answers_again) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, TERM))
    save(course, 0, choices=[1])
    course.now_ms = CLOSES + HOUR
    save(course, 0, choices=[0], **IN_TIME)
    extend(course)
    save(course, 1, choices=[0, 2])
    if answers_again:
        save(course, 0, choices=[1])
    assert points(course, hand_in(course).accepted.item.id) == 2
    assert not held(course) if answers_again else points(course, accept(course)) == 3


def test_work_that_is_turned_down_waits_no_longer_and_can_still_be_accepted(course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY))
    save(course, 1, text="Overlap")
    close(course)
    save(course, 0, choices=[0], **IN_TIME)
    decline = {"submission_id": "S2", "decline": True}
    assert course.outcome("ann", accept_sent_time=decline).HasField("refused")
    for _repeated in range(2):
        assert course.accepted("grace", accept_sent_time=decline).item.submission.sent_declined
        save(course, 0, choices=[0], **IN_TIME)
    assert (held(course), notices(course, "ann", lms.EVENT_KIND_SENT_TIME_DECLINED)) == ([], 1)
    grade = {"submission_id": "S1", "points": 1, "release": True}
    course.accepted("grace", grade=grade, keep_scores=True, check_held_work=True)
    accepted = course.accepted("grace", accept_sent_time={"submission_id": "S2"}).item.submission
    assert (accepted.essay_attempt.automatic, work(course, "S2").sent_declined) == (100, False)


def test_an_accepted_answer_lowers_no_grade_until_staff_release_it(course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER))
    save(course, 0, choices=[0])
    close(course)
    save(course, 0, choices=[1], **IN_TIME)
    assert course.one("grace", lms.KIND_GRADE, accept(course)).grade.points == 0
    assert course.ids("ann", lms.KIND_GRADE) == ["S1"]


@pytest.mark.parametrize("cutoff", [CLOSES, CLOSES + 2 * HOUR])
def test_a_delayed_answer_follows_its_moved_question(course, cutoff) -> None:
    course.accepted("grace", create_assignment=quiz(*QUESTIONS[:4], cutoff=at(cutoff)))
    questions = [like(each, explanation="New.") for each in QUESTIONS[:4]]
    for version in range(2):
        change = changed(*questions, version=version)
        change.assignment.cutoff.CopyFrom(at(cutoff))
        course.accepted("grace", change_assignment=change)
        questions.reverse()
        for each in questions:
            (each.items or each.choices).reverse()
            last = len(each.choices) - 1
            each.right[:] = [right if each.items else last - right for right in reversed(each.right)]
    assert save(course, 0, choices=[0], version=0).details.reason == "QUESTION_CHANGED"
    course.now_ms = CLOSES + HOUR
    assert save(course, 0, choices=[9], version=0, **IN_TIME).HasField("refused")
    for place, (given, _points) in enumerate([*(each[0] for each in ANSWERS[:3]), ANSWERS[3][1]]):
        assert save(course, place, **given, version=0, replaces=0, **IN_TIME).HasField("accepted")
    assert points(course, accept(course) if cutoff == CLOSES else hand_in(course).accepted.item.id) == 6


@pytest.mark.parametrize("then", ["nothing", "a late answer", "an extension"])
def test_an_open_attempt_and_its_held_answer_continue_after_the_upgrade(course, then) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, TERM, QUORUM), version=SIXTH_RULES_VERSION)
    for place, choices in enumerate(([0], [0, 2])):
        request = {"assignment_id": "A1", "attempt": 1, "question": place, "choices": choices, "replaces": 0}
        course.accepted("ann", answer_quiz=request | IN_TIME, version=SIXTH_RULES_VERSION)
        course.now_ms = CLOSES + HOUR
    if then == "an extension":
        extend(course)
        save(course, 2, number="9.81")
        assert points(course, hand_in(course).accepted.item.id) == 2
    elif then == "a late answer":
        save(course, 2, number="9.81", **IN_TIME)
    assert (points(course, accept(course)), notices(course)) == (3 if then == "nothing" else 4, 1)


@pytest.mark.parametrize(
    "stray", [{"undecided_sha256": "a"}, {"shown": True}, {"number": "x"}, {"version": 9}]
)
def test_a_stray_field_of_a_late_choice_changes_nothing(course, stray) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY))
    course.now_ms = CLOSES + HOUR
    save(course, 0, choices=[0], **IN_TIME, **stray)
    assert points(course, accept(course)) == 1
