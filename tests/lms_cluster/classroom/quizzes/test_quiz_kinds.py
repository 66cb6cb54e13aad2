"""Essays, matching questions and opinions."""

import pytest

from protos.command_pb2 import CloseQuiz
from protos.lms_pb2 import (
    EVENT_KIND_GRADE_RELEASED,
    EVENT_KIND_QUIZ_HANDED_IN,
    EVENT_KIND_SUBMISSION_RECEIVED,
    KIND_GRADE,
    KIND_SUBMISSION,
    EssayAttempt,
    NewAssignmentChange,
    NewClaim,
    NewGrade,
    NewQuizAnswer,
)
from tests.lms_cluster.classroom.people.accounts import roster
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    LEADER,
    PACE,
    PAIRS,
    WORDS,
    changed,
    close,
    like,
    new,
    pending,
    points,
    quiz,
    seen,
    take,
)

pytestmark = pytest.mark.slow


def test_an_attempt_with_an_essay_has_no_grade_until_staff_give_one(course):
    course.accepted("grace", create_assignment=quiz(LEADER, PAIRS, ESSAY))
    submission = take(course, [0], [1, 3, 2], WORDS).item.submission
    parts = EssayAttempt(automatic=300, automatic_max=400, essays_max=500)
    assert (submission.graded, submission.essay_attempt) == (False, parts)
    assert f"3. Why a majority?\n{WORDS}" in submission.text
    assert (points(course, "grace"), pending(course)) == ([], ["S1"])
    assert EVENT_KIND_SUBMISSION_RECEIVED in [event.kind for event in course.events("grace")]
    assert not seen(course).answers[2].HasField("right")
    assert not seen(course).questions[2].explanation
    assert course.accepted("grace", claim=NewClaim(assignment_id="A1")).piece.earned == 800
    only_essay = course.refused("grace", grade=NewGrade(submission_id="S1", points=2))
    assert "add the 3 that the other questions have earned" in str(only_essay)
    course.grade("S1", 7)
    assert points(course) == []
    course.release("A1")
    assert (points(course), course.one("ann", KIND_GRADE, "S1").grade.essay_attempt) == ([7], parts)


def test_a_correction_keeps_the_points_of_essays_and_releases_no_draft(course):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY))
    for student in ("ann", "bob"):
        take(course, [1], WORDS, student=student)
    course.accepted("grace", grade=NewGrade(submission_id="S1", points=3, release=True))
    course.grade("S1", 4, version=1)
    both = like(LEADER, right=[0, 1])
    course.accepted("grace", change_assignment=changed(both, ESSAY))
    assert (points(course), points(course, "grace"), pending(course)) == ([4], [5], ["S2"])
    lower = course.refused("grace", change_assignment=changed(both, like(ESSAY, points=2), version=1))
    assert "already has 3 points" in str(lower)
    course.accepted("grace", change_assignment=changed(both, like(ESSAY, points=0), version=1))
    assert (points(course), points(course, "bob"), pending(course)) == ([1], [1], [])
    raised = course.refused("grace", change_assignment=changed(both, ESSAY, version=2))
    assert "kind of question 2" in str(raised)


@pytest.mark.parametrize(("corrected", "expected"), [({"right": [0, 1]}, 6), ({"points": 0}, 5)])
def test_a_correction_gives_no_more_than_the_maximum_if_staff_made_up_for_it(course, corrected, expected):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY))
    take(course, [1], WORDS)
    course.accepted("grace", grade=NewGrade(submission_id="S1", points=6, release=True))
    course.accepted("grace", change_assignment=changed(like(LEADER, **corrected), ESSAY))
    assert points(course) == [expected]


def test_a_quiz_can_be_changed_after_the_author_of_an_essay_and_a_name_in_a_pair_are_erased(course):
    named = like(PAIRS, choices=["Dee Marsh", "Eve", "Fay", "Gus"])
    course.accepted("root", import_roster=roster("dee,Dee Marsh"))
    course.accepted("grace", create_assignment=quiz(LEADER, named, ESSAY))
    take(course, [1], [1, 3, 0], WORDS)
    course.grade("S1", 5)
    for student in ("ann", "dee"):
        erase(course, student)
    later = new(points=9, title="Later")
    later.ClearField("quiz")
    course.accepted("grace", change_assignment=NewAssignmentChange(assignment_id="A1", assignment=later))
    assert seen(course, "grace").questions[1].choices[0] == "[erased]"


def test_the_close_hands_in_a_written_essay_and_grades_an_attempt_that_has_not_reached_it(course):
    course.accepted("grace", create_assignment=quiz(LEADER, PACE, ESSAY, like(PACE, text="And now?")))
    take(course, [0], [0], WORDS)
    take(course, [0], student="bob")
    close(course)
    assert (points(course), points(course, "bob"), pending(course)) == ([], [1], ["S1"])
    for student, kind in (("ann", EVENT_KIND_QUIZ_HANDED_IN), ("bob", EVENT_KIND_GRADE_RELEASED)):
        kinds = {event.kind for event in course.events(student)}
        assert kinds & {EVENT_KIND_QUIZ_HANDED_IN, EVENT_KIND_GRADE_RELEASED} == {kind}


@pytest.mark.parametrize(("best", "waiting"), [(False, ["S1"]), (True, ["S1", "S2"])])
def test_an_unfinished_attempt_does_not_replace_one_that_waits(course, best, waiting):
    course.accepted("grace", create_assignment=quiz(LEADER, ESSAY, PACE, attempts_max=2, best_attempt=best))
    take(course, [1], WORDS, [0])
    take(course, [0], "Less.", attempt=2)
    close(course)
    assert pending(course) == waiting


def test_pairs_earn_their_share_and_every_opinion_its_points(course):
    course.accepted("grace", create_assignment=quiz(PAIRS, PACE, like(ESSAY, points=0)))
    assert list(seen(course).questions[0].items) == list(PAIRS.items)
    assert not seen(course).questions[0].right
    for choices in ([1, 3], [1, 3, 4]):
        course.refused("ann", answer_quiz=NewQuizAnswer(assignment_id="A1", attempt=1, choices=choices))
    take(course, [1, 1, 0])
    assert seen(course).answers[0].right_pairs == 0
    take(course, [1, 3, 0], [1], WORDS, student="bob")
    close(course)
    assert (points(course), points(course, "bob")) == ([2], [4])
    assert seen(course).answers[0].right_pairs == 2
    pairs, pace, essay = seen(course, "grace").results
    assert (pairs.right, list(pairs.matched), list(pace.chosen)) == (1, [2, 1, 2], [0, 1])
    assert (essay.answers, list(essay.numbers)) == (1, [])


def test_the_place_of_a_sorted_choice_does_not_say_which_one_it_was(course):
    before = like(PAIRS, items=["purrs", "barks"], choices=["cat", "dog"], right=[0, 1])
    course.accepted("grace", create_assignment=quiz(before))
    take(course, [0, 1])
    both = like(before, choices=["Hund", "Katze"], right=[1, 0])
    assert "one at a time" in str(course.refused("grace", change_assignment=changed(both)))
    one = like(before, choices=["Hund", "cat"], right=[1, 0])
    assert "must not replace" in str(course.refused("grace", change_assignment=changed(one)))
    course.accepted("grace", change_assignment=changed(one), version=15)
    course.accepted("grace", change_assignment=changed(both, version=1), version=15)
    assert (list(seen(course).answers[0].choices), points(course)) == ([1, 0], [3])


def test_pairs_stay_together_when_items_move_and_a_choice_is_reworded(course):
    course.accepted("grace", create_assignment=quiz(PAIRS))
    take(course, [1, 3, 2])
    items, choices = ["client", "leader", "follower"], ["Votes", "asks", "leads", "sleeps"]
    after = like(PAIRS, items=items, choices=choices, right=[1, 2, 0])
    course.accepted("grace", change_assignment=changed(after))
    assert (list(seen(course).answers[0].choices), points(course)) == ([3, 2, 0], [2])


@pytest.mark.parametrize(
    "questions",
    [
        [like(PAIRS, choices=["leads", "votes", "asks"], right=[0, 1, 2])],
        [like(PAIRS, right=[1, 3])],
        [like(PAIRS, right=[1, 3, 4])],
        [like(PAIRS, choose_all=True)],
        [like(PACE, right=[0])],
        [like(PACE, essay=True)],
        [like(ESSAY, number="1")],
        [ESSAY] * 11,
    ],
)
def test_questions_that_cannot_be_marked_or_give_their_answer_away_are_refused(course, questions):
    assert course.refused("grace", create_assignment=quiz(*questions)).reason == "INVALID_FIELD"


def test_an_essay_in_the_closing_minute_is_in_time_and_the_quiz_closes_after_it(course):
    course.accepted("grace", create_assignment=quiz(ESSAY, PACE))
    course.now_ms = CLOSES + 59_999
    take(course, WORDS, student="bob")
    assert not take(course, WORDS, [0]).item.submission.late
    assert course.refused("", close_quiz=CloseQuiz(assignment_id="A1")).reason == "NO_UNFINISHED_QUIZ"
    close(course)
    assert not course.one("bob", KIND_SUBMISSION, "S2").submission.late
