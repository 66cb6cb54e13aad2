"""A text that was sent in time is never lost, and never marked as wrong without a person."""

import pytest

from lms_cluster.errors import LmsError
from protos.limits import QUIZ_DRAFTS_MAX
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    LEADER,
    PACE,
    WORDS,
    changed,
    close,
    like,
    pending,
    points,
    quiz,
    seen,
    take,
)
from tests.lms_cluster.classroom.quizzes.saved_answers import SHORT, accept, send, work
from tests.lms_cluster.course import at

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("following", [(), (PACE,)])
def test_the_messages_of_an_essay_are_the_answer_at_the_close(course, following):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, *following))
    take(course, [0])
    for text in ("Two majorities", "thanks", "overlap."):
        send(course, 1, text)
    send(course, 1, "thanks", remove_draft=True)
    assert [each.question for each in seen(course).answers] == [0]
    assert not seen(course, "bob").drafts
    close(course)
    assert (points(course), pending(course)) == ([], ["S1"])
    assert WORDS in work(course).text
    assert (work(course).late, list(work(course).essay_attempt.unconfirmed)) == (False, [1])


@pytest.mark.parametrize(
    ("final", "stored"),
    [(WORDS, WORDS), ("Two majorities", WORDS), ("So.", f"{WORDS}\n\nSo."), (f"{WORDS} So.", f"{WORDS} So.")],
)
def test_a_final_answer_loses_no_draft_of_an_essay(course, final, stored):
    course.accepted("grace", create_assignment=quiz(ESSAY))
    send(course, 0, "Two majorities")
    send(course, 0, "overlap.")
    take(course, final)
    assert [each.text for each in seen(course).answers] == [stored]


@pytest.mark.parametrize("question", [ESSAY, SHORT])
def test_a_confirmation_after_the_due_date_is_not_late(course, question):
    course.accepted("grace", create_assignment=quiz(question, due=at(CLOSES - 600_000)))
    send(course, 0, "leader")
    course.now_ms = CLOSES
    assert not take(course, "leader").item.submission.late


@pytest.mark.parametrize(
    ("texts", "earned"),
    [
        (["leader"], [2]),
        (["client", "Leader"], [2]),
        (["leader", "thanks"], []),
        (["I think\nthe leader"], []),
    ],
)
def test_an_unconfirmed_short_text_is_right_or_goes_to_staff(course, texts, earned):
    course.accepted("grace", create_assignment=quiz(SHORT))
    for text in texts:
        send(course, 0, text)
    assert not any(each.HasField("right") for each in seen(course).drafts)
    assert not seen(course, "grace").results[0].numbers
    close(course)
    assert (points(course), pending(course)) == (earned, [] if earned else ["S1"])
    assert "leader" in work(course).text.lower()


def test_a_corrected_key_does_not_pay_twice_for_a_text_that_staff_graded(course):
    course.accepted("grace", create_assignment=quiz(SHORT, LEADER))
    send(course, 0, "chief")
    close(course)
    assert (work(course).essay_attempt.essays_max, work(course).essay_attempt.automatic_max) == (200, 100)
    course.grade("S1", 2)
    course.accepted("grace", change_assignment=changed(like(SHORT, texts=["chief"]), LEADER))
    assert points(course, "grace") == [2]


@pytest.mark.parametrize("draft", [True, False])
def test_an_instructor_decides_whether_an_unfinished_essay_replaces_an_attempt(course, draft):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, PACE, attempts_max=2))
    take(course, [1], "First.", [0])
    course.grade("S1", 4)
    course.release("A1")
    take(course, [0], attempt=2)
    send(course, 1, WORDS, attempt=2, draft=draft)
    close(course)
    assert (points(course), pending(course), seen(course).submission_id) == ([4], [], "S1")
    assert work(course, "S2").held_unfinished
    accepted = accept(course)
    assert (pending(course), seen(course).answers[1].text) == ([accepted], WORDS)
    assert work(course, accepted).essay_attempt.automatic == 100


@pytest.mark.parametrize("closes_first", [True, False])
def test_a_delayed_essay_is_held_whole_with_the_other_answers(course, closes_first):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, attempts_max=1))
    take(course, [0])
    send(course, 1, "First.")
    course.now_ms = CLOSES + 600_000
    if closes_first:
        close(course)
    for text in ("Two majorities", "overlap."):
        submission = send(course, 1, text, CLOSES).accepted.item.submission
        assert (submission.held, submission.held_unfinished) == (True, False)
    if not closes_first:
        close(course)
    assert send(course, 1, "Too late.", CLOSES + 60_000).HasField("refused")
    assert seen(course).answers[1].text == "First."
    accepted = accept(course)
    assert (pending(course), seen(course).answers[1].text) == ([accepted], f"First.\n\n{WORDS}")
    assert (work(course, accepted).essay_attempt.automatic, work(course, accepted).late) == (100, False)
    erase(course, "ann")
    assert "majorities" not in str([work(course, f"S{number}") for number in range(1, 5)])


def test_a_delayed_text_earns_nothing_by_itself_and_changes_no_final_answer(course):
    course.accepted("grace", create_assignment=quiz(SHORT, like(SHORT, text="Who else?")))
    take(course, "client")
    close(course)
    assert LmsError.of(send(course, 0, "leader", CLOSES)).reason == "QUESTION_ANSWERED"
    send(course, 1, "leader", CLOSES)
    assert work(course, accept(course)).essay_attempt.automatic == 0


def test_a_draft_follows_its_question_when_that_is_moved_or_reworded(course):
    other = like(ESSAY, text="What is a term?")
    course.accepted("grace", create_assignment=quiz(ESSAY, other))
    course.accepted("grace", change_assignment=changed(other, like(ESSAY, text="Why a majority, again?")))
    send(course, 0, WORDS, version=0)
    assert [each.question for each in seen(course).drafts] == [1]


def test_drafts_have_limits_and_keep_what_fits(course):
    course.accepted("grace", create_assignment=quiz(ESSAY, SHORT, LEADER))
    for place, text in ((2, "a"), (3, "a"), (0, " ")):
        assert send(course, place, text).refused.reason == "INVALID_FIELD"
    outcomes = [send(course, 0, "x" * 15_000) for _ in range(3)]
    assert LmsError.of(outcomes[-1]).reason == "ANSWER_FULL"
    assert [len(each.text) for each in seen(course).drafts] == [15_000, 4_998]
    for _ in range(QUIZ_DRAFTS_MAX):
        send(course, 1, "leader")
    assert len(seen(course).drafts) == QUIZ_DRAFTS_MAX


@pytest.mark.parametrize("question", [ESSAY, SHORT])
def test_an_attempt_that_stopped_at_a_text_gets_no_automatic_grade(course, question):
    course.accepted("grace", create_assignment=quiz(LEADER, question, PACE))
    take(course, [1])
    close(course)
    assert (points(course), pending(course), work(course).late) == ([], ["S1"], False)
    assert (len(seen(course).answers), seen(course, "grace").results[1].answers) == (1, 0)
    send(course, 1, "The leader.", CLOSES)
    accepted = accept(course)
    assert (points(course), pending(course), seen(course).answers[1].text) == ([], [accepted], "The leader.")


@pytest.mark.parametrize("rest", [(PACE, ESSAY), (like(ESSAY, points=0),)])
def test_an_attempt_that_stopped_elsewhere_is_graded_at_the_close(course, rest):
    course.accepted("grace", create_assignment=quiz(LEADER, *rest))
    take(course, [0])
    close(course)
    assert (points(course), pending(course)) == ([1], [])


def test_a_delayed_essay_of_a_second_attempt_keeps_the_other_answers(course):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, attempts_max=2))
    take(course, [1], "First.")
    take(course, [0], attempt=2)
    close(course)
    send(course, 1, WORDS, CLOSES, attempt=2)
    assert work(course, accept(course)).essay_attempt.automatic == 100


def test_a_late_draft_does_not_make_the_essay_before_it_late(course):
    course.accepted("grace", create_assignment=quiz(ESSAY, SHORT, due=at(CLOSES - 600_000)))
    take(course, WORDS)
    course.now_ms = CLOSES - 1_000
    send(course, 1, "leader")
    close(course)
    assert (work(course).late, work(course).essay_attempt.automatic) == (False, 0)
    assert "[Sent after the due date:] leader" in work(course).text


def test_the_close_between_two_delayed_parts_loses_neither(course):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, attempts_max=1))
    take(course, [0])
    course.now_ms = CLOSES + 600_000
    send(course, 1, "Two majorities", CLOSES)
    close(course)
    send(course, 1, "overlap.", CLOSES)
    assert WORDS in work(course, accept(course)).text


@pytest.mark.parametrize("question", [ESSAY, SHORT])
@pytest.mark.parametrize("began_in_time", [True, False])
def test_a_late_draft_does_not_make_a_timely_one_late(course, question, began_in_time):
    course.accepted("grace", create_assignment=quiz(LEADER, question, due=at(CLOSES - 600_000)))
    take(course, [0])
    if began_in_time:
        send(course, 1, "client")
    course.now_ms = CLOSES - 1_000
    send(course, 1, "leader")
    close(course)
    assert work(course).late != began_in_time
    if began_in_time:
        assert "[Sent after the due date:] leader" in work(course).text
        assert pending(course) == ["S1"]
