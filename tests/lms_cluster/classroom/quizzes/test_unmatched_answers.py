"""Delayed answers to a quiz that was changed meanwhile."""

from __future__ import annotations

import pytest

from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from tests.lms_cluster.classroom.quizzes.test_changed_answers import ANSWERS, QUESTIONS, hand_in, points
from tests.lms_cluster.classroom.quizzes.test_held_answers import notices
from tests.lms_cluster.classroom.quizzes.test_quiz_drafts import accept, held
from tests.lms_cluster.classroom.quizzes.test_quiz_kinds import ESSAY, PAIRS, changed, like, quiz
from tests.lms_cluster.classroom.quizzes.test_quizzes import CLOSES, HOUR, LEADER, QUORUM
from tests.lms_cluster.course import Course, at

LONGEST = "x" * TEXT_CHARACTERS_MAX


def change(course: Course, before, after, arrival_ms: int = CLOSES + HOUR) -> None:
    course.accepted("grace", create_assignment=quiz(*before))
    course.accepted("grace", change_assignment=changed(*after))
    course.now_ms = arrival_ms


def delayed(course: Course, place: int = 0, **given):
    request = {"assignment_id": "A1", "attempt": 1, "question": place, "version": 0, "replaces": 0}
    return course.outcome("ann", answer_quiz={**request, "typed_at": at(CLOSES - HOUR), **given})


def messages(course: Course, reader: str = "grace") -> list[str]:
    return [each.query.text for each in course.get(reader, lms.KIND_QUERY).items]


@pytest.mark.parametrize("arrival_ms", [CLOSES - HOUR // 2, CLOSES + HOUR])
@pytest.mark.parametrize("after", [(like(LEADER, text="New?"), *QUESTIONS), QUESTIONS[3::-1]])
def test_answers_move_although_other_questions_were_added_or_removed(course, after, arrival_ms) -> None:
    change(course, QUESTIONS, after, arrival_ms)
    for place in range(4):
        delayed(course, place, **ANSWERS[place][0][0])
    assert points(course, accept(course) if arrival_ms > CLOSES else hand_in(course).accepted.item.id) == 7
    assert messages(course) == []


@pytest.mark.parametrize("arrival_ms", [CLOSES - 1, CLOSES + HOUR])
@pytest.mark.parametrize(
    ("before", "after", "given", "words"),
    [
        (like(QUORUM, unit="km"), [like(QUORUM, unit="m")], {"number": "3"}, "Unit: km\n\nAnswer: 3"),
        (like(QUORUM, unit="km"), [ESSAY, like(QUORUM, unit="km")], {"number": "3", "text": "3 m"}, "3 m"),
        (
            like(QUORUM, text="A majority of 5?"),
            [like(QUORUM, text="A majority of 7?")],
            {"number": "3"},
            "3",
        ),
        (LEADER, [like(LEADER, text="Who sends requests?")], {"choices": [1]}, "Answer: The client"),
        (LEADER, [like(LEADER, text=LEADER.text + end) for end in "!?"], {"choices": [0]}, "A majority"),
        (PAIRS, [LEADER], {"choices": [1, 0], "open_items": [1]}, "leads; follower → –; client → asks"),
        pytest.param(ESSAY, [like(ESSAY, text="Explain terms.")], {"text": LONGEST}, LONGEST, id="essay"),
    ],
)
def test_an_answer_that_fits_no_question_reaches_the_instructors_once(
    course, before, after, given, words, arrival_ms
) -> None:
    change(course, [before], after, arrival_ms)
    assert [delayed(course, **given).accepted.item.id for _ in range(2)] == ["Q1", "Q1"]
    (text,), (own,) = messages(course), messages(course, "ann")
    assert text.endswith(words)
    assert (before.text in text, before.text in own, messages(course, "bob")) == (True, False, [])
    assert ("right answers were visible" in text) == (arrival_ms > CLOSES)
    assert (notices(course, kind=lms.EVENT_KIND_QUERY_ASKED), held(course)) == (1, [])


@pytest.mark.parametrize(
    ("arrival_ms", "given", "reason"),
    [
        (CLOSES - HOUR // 2, {"choices": [0]}, "QUESTION_CHANGED"),
        (CLOSES + HOUR, {"choices": [0], "typed_at": at(CLOSES + HOUR)}, "CLOSED"),
        (CLOSES + HOUR, {"choices": [9]}, "INVALID_FIELD"),
        (CLOSES + HOUR, {"text": "Please explain elections to me"}, "QUESTION_CHANGED"),
    ],
)
def test_only_a_timely_answer_that_cannot_be_repeated_is_passed_on(course, arrival_ms, given, reason) -> None:
    change(course, [LEADER], [QUORUM], arrival_ms)
    assert (delayed(course, **given).details.reason, messages(course)) == (reason, [])


@pytest.mark.parametrize(("length", "kept"), [(1, 53), (TEXT_CHARACTERS_MAX, 5)])
def test_the_messages_are_limited_and_leave_room_for_the_students_own(course, length, kept) -> None:
    change(course, [ESSAY], [QUORUM])
    reasons = [delayed(course, text="ab"[step % 2] * length).details.reason for step in range(kept + 1)]
    assert reasons == [""] * kept + ["QUESTION_CHANGED"]
    course.accepted("ann", send_personal_message={"text": "I was offline."})
