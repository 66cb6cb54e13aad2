"""Delayed answers to a quiz that was changed meanwhile."""

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.classroom.rules_versions import RULES_VERSION, SIXTH_RULES_VERSION
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from tests import thread_writes
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    HOUR,
    LEADER,
    PAIRS,
    QUORUM,
    changed,
    like,
    notices,
    quiz,
)
from tests.lms_cluster.classroom.quizzes.saved_answers import (
    ANSWERS,
    QUESTIONS,
    SHORT,
    accept,
    hand_in,
    held,
    points,
    send,
    work,
)
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

LONGEST = "x" * TEXT_CHARACTERS_MAX


def change(course: Course, before, after, arrival_ms: int = CLOSES + HOUR) -> None:
    course.accepted("grace", create_assignment=quiz(*before))
    course.accepted("grace", change_assignment=changed(*after))
    course.now_ms = arrival_ms


def delayed(course: Course, place: int = 0, rules: int = RULES_VERSION, **given):
    request = {"assignment_id": "A1", "attempt": 1, "question": place, "version": 0, "replaces": 0}
    return course.outcome(
        "ann", answer_quiz={**request, "typed_at": at(CLOSES - HOUR), **given}, version=rules
    )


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
        (like(QUORUM, unit="km"), [like(QUORUM, unit="m")], {"number": "3"}, "3"),
        (like(QUORUM, unit="km"), [ESSAY, like(QUORUM, unit="km")], {"number": "3", "text": "3 m"}, "3 m"),
        (
            like(QUORUM, text="A majority of 5?"),
            [like(QUORUM, text="A majority of 7?")],
            {"number": "3"},
            "3",
        ),
        (
            LEADER,
            [like(LEADER, text=LEADER.text.replace(" ", " not ", 1))],
            {"choices": [1]},
            "b)",
        ),
        (LEADER, [LEADER, LEADER], {"choices": [0]}, "a)"),
        (
            LEADER,
            [like(LEADER, choices=[f"No {each}" for each in LEADER.choices])],
            {"choices": [1]},
            "b)",
        ),
        (LEADER, [QUORUM], {"text": "A and B."}, "A and B."),
        (like(LEADER, choices=["`len`", "`max`"]), [QUORUM], {"text": "max"}, "b)"),
        (PAIRS, [QUORUM], {"text": "1b 2a 3->c"}, "1b 2a 3->c"),
        (like(QUORUM, unit="m/s²"), [LEADER], {"text": "9,81 m/s^2"}, "9,81 m/s^2"),
        (PAIRS, [LEADER], {"choices": [1, 0], "open_items": [1]}, "b) – a)"),
        pytest.param(ESSAY, [like(ESSAY, text="Explain terms.")], {"text": LONGEST}, LONGEST, id="essay"),
    ],
)
def test_an_answer_that_fits_no_question_is_listed_once(
    course, before, after, given, words, arrival_ms
) -> None:
    change(course, [before], after, arrival_ms)
    assert [delayed(course, **given).accepted.item.id for _ in range(2)] == ["S1", "S1"]
    text, own = work(course).text, course.one("ann", lms.KIND_SUBMISSION, "S1").submission.text
    assert own.endswith(f"Answer: {words}")
    assert all(each in text for each in (own, before.text, before.unit, *before.choices))
    with course.classroom.reading():
        assert before.text not in own + own_data(principal_of(token("ann")), course.now_ms).decode()
    assert work(course).HasField("disclosed_at") == (arrival_ms > CLOSES)
    assert (notices(course), held(course), messages(course)) == (1, ["S1"], [])


@pytest.mark.parametrize(
    ("arrival_ms", "given", "reason"),
    [
        (CLOSES - HOUR // 2, {"choices": [0]}, "QUESTION_CHANGED"),
        (CLOSES + HOUR, {"choices": [0], "typed_at": at(CLOSES + HOUR)}, "CLOSED"),
        (CLOSES + HOUR, {"choices": [9]}, "INVALID_FIELD"),
    ],
)
def test_only_a_timely_answer_that_cannot_be_repeated_is_passed_on(course, arrival_ms, given, reason) -> None:
    change(course, [LEADER], [QUORUM], arrival_ms)
    assert (delayed(course, **given).details.reason, held(course)) == (reason, [])


@pytest.mark.parametrize(("length", "kept"), [(1, 53), (TEXT_CHARACTERS_MAX, 5)])
def test_such_answers_are_limited(course, length, kept) -> None:
    change(course, [ESSAY], [QUORUM])
    reasons = [delayed(course, text="ab"[step % 2] * length).details.reason for step in range(kept + 1)]
    assert reasons == [""] * kept + ["ANSWER_FULL"]


@pytest.mark.parametrize("question", [LEADER, PAIRS, like(QUORUM, unit="km")])
def test_words_that_cannot_answer_the_question_reach_nobody(course, question) -> None:
    change(course, [question], [ESSAY])
    for text in ("correct horse", "Tr0ub4dor&3", "I feel awful", "2 days ill", "我很难过", "1q2w3e4r"):
        assert (delayed(course, text=text).details.reason, held(course)) == ("QUESTION_CHANGED", [])


@pytest.mark.parametrize("draft", [False, True])
def test_a_delayed_text_never_answers_another_question(course, draft) -> None:
    change(course, [SHORT], [like(SHORT, text="Who votes?")], CLOSES - HOUR // 2)
    assert send(
        course, 0, "leader", CLOSES - HOUR, draft=draft, version=0, replaces=0
    ).accepted.item.submission.held


def test_only_instructors_get_the_question_of_a_message_from_an_earlier_release(course) -> None:
    change(course, [SHORT], [QUORUM])
    delayed(course, rules=SIXTH_RULES_VERSION, text="one\n\nAnswer: two")
    shown = messages(course)
    assert shown[0].endswith(f"{SHORT.text}\n\nAnswer: one\n\nAnswer: two")
    followed_up = course.accepted("ann", reply_in_thread=thread_writes.follow_up("Q1", text="And?"))
    course.accepted("grace", answer={"query_id": "Q1", "text": "Fine."})
    resolved = course.accepted("ann", resolve={"query_id": "Q1"})
    with course.classroom.reading():
        exported = own_data(principal_of(token("ann")), course.now_ms)
    assert b"Answer: one" in exported
    assert SHORT.text not in str([followed_up, resolved, exported, course.events("ann")])
    course.accepted("root", rename_user={"username": "ann", "new_username": "anna"})
    course.accepted("grace", withdraw_assignment={"assignment_id": "A1"})
    assert messages(course) == shown
    course.accepted("root", start_term={"name": "Next", "starts": at(course.now_ms)})
    assert [course.one("grace", lms.KIND_QUERY, "Q1").query.text] == shown
    erase(course, past_term=1)
    assert course.ids("grace", lms.KIND_QUERY, filter={"past_term": 1}) == []


@pytest.mark.parametrize("rules", [SIXTH_RULES_VERSION, RULES_VERSION])
def test_accepted_work_gets_a_draft_grade_if_an_answer_fits_no_question(course, rules) -> None:
    change(course, [LEADER, QUORUM], [LEADER])
    delayed(course, 0, choices=[0])
    delayed(course, 1, rules, number="3")
    accept(course)
    assert [len(course.ids(reader, lms.KIND_GRADE)) for reader in ("grace", "ann")] == [1, 0]
