"""Answers that are changed until the student hands in, or the quiz closes."""

from itertools import combinations
from random import Random
from typing import Any

import pytest

from protos import lms_pb2 as lms
from protos.lms_pb2 import (
    KIND_GRADE,
    KIND_SUBMISSION,
    NewAssignmentChange,
    NewAssignmentWithdrawal,
    NewExtension,
    NewQuiz,
)
from tests.lms_cluster.classroom.quizzes.quizzing import (
    CLOSES,
    ESSAY,
    HOUR,
    LEADER,
    PAIRS,
    QUORUM,
    TERM,
    answer,
    like,
    new,
    publish,
    quiz,
    seen,
)
from tests.lms_cluster.classroom.quizzes.saved_answers import (
    ANSWERS,
    QUESTIONS,
    ROLE,
    accept,
    close,
    hand_in,
    held,
    points,
    revisions,
    save,
    send,
    work,
)
from tests.lms_cluster.course import Course, at
from tests.seeds import seeds

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("seed", seeds(60, in_every_run=4))
def test_the_grade_is_that_of_the_last_saved_answers(course: Course, seed: int) -> None:
    """Two screens save, clear and hand in, each with the revisions that it has seen."""
    random = Random(seed)
    course.accepted("grace", create_assignment=quiz(*QUESTIONS))
    stored, earned = [0] * len(QUESTIONS), dict[int, tuple[dict[str, Any], int]]()
    screens = [list(stored), list(stored)]
    for _step in range(40):
        screen, place, chance = random.choice(screens), random.randrange(len(QUESTIONS)), random.random()
        if chance < 0.1:
            screen[:] = revisions(course)
            assert screen == stored
        elif chance < 0.16:
            outcome = hand_in(course, shown=screen)
            reason = "ANSWERS_CHANGED" if screen != stored else "" if earned else "NOTHING_ANSWERED"
            assert outcome.details.reason == reason
            if not reason:
                break
        else:
            given = None if chance < 0.3 else random.choice(ANSWERS[place])
            outcome = save(course, place, replaces=screen[place], **(given[0] if given else {"clear": True}))
            is_allowed = screen[place] == stored[place] or given == earned.get(place)
            assert outcome.details.reason == ("" if is_allowed else "ANSWER_CHANGED")
            if is_allowed:
                assert not outcome.accepted.HasField("item")
                screen[place] = stored[place] = outcome.accepted.index if given else 0
                earned = {key: each for key, each in (earned | {place: given}).items() if each}
            own = seen(course)
            assert not (
                own.right_answers or any(each.HasField("right") or each.right_pairs for each in own.answers)
            )
    else:
        # An attempt that has stopped at a question for a text would wait for staff.
        assert save(course, 4, **ANSWERS[4][1][0]).HasField("accepted")
        earned[4] = ANSWERS[4][1]
        assert close(course).HasField("accepted")
    assert points(course) == sum(each for _given, each in earned.values())
    assert save(course, 0, choices=[0]).details.reason == "ATTEMPT_FINISHED"


def test_a_client_that_names_no_revision_changes_nothing_and_finishes_with_its_last_answer(
    course: Course,
) -> None:
    publish(course)
    save(course, 0, choices=[0])
    assert course.refused("ann", answer_quiz=answer(0, 1)).reason == "QUESTION_ANSWERED"
    course.accepted("ann", answer_quiz=answer(1, 0))
    assert course.accepted("ann", answer_quiz=answer(2, number="1")).item.id == "S1"


def test_the_last_answer_can_leave_the_attempt_open(course: Course) -> None:
    publish(course)
    course.accepted("ann", answer_quiz=answer(0, 0))
    course.accepted("ann", answer_quiz=answer(1, 0))
    assert not seen(course).kept_open
    assert not save(course, 2, number="9.81", replaces=None, keep_open=True).accepted.HasField("item")
    assert seen(course).kept_open
    assert (hand_in(course).accepted.item.id, points(course)) == ("S1", 2)


def test_a_save_never_reaches_a_later_attempt(course: Course) -> None:
    publish(course, attempts_max=2)
    save(course, 0, choices=[0])
    shown = revisions(course)
    hand_in(course)
    assert save(course, 1, choices=[0]).details.reason == "ATTEMPT_FINISHED"
    assert hand_in(course, shown=shown).details.reason == "ATTEMPT_FINISHED"
    assert seen(course).finished


@pytest.mark.parametrize(("choice", "is_late"), [(0, False), (1, True)])
def test_only_a_change_after_the_due_date_makes_the_quiz_late(
    course: Course, choice: int, is_late: bool
) -> None:
    publish(course, cutoff=at(CLOSES + HOUR))
    save(course, 0, choices=[0])
    course.now_ms = CLOSES + HOUR // 2
    save(course, 0, choices=[choice])
    assert hand_in(course).accepted.item.submission.late == is_late


def test_an_extension_keeps_the_attempt_open_and_a_withdrawal_grades_nothing(course: Course) -> None:
    publish(course)
    save(course, 0, choices=[1])
    course.accepted(
        "grace", grant_extension=NewExtension(assignment_id="A1", student="ann", due=at(CLOSES + HOUR))
    )
    assert close(course).details.reason == "NO_UNFINISHED_QUIZ"
    assert save(course, 0, choices=[0]).HasField("accepted")
    shown = revisions(course)
    course.accepted("grace", withdraw_assignment=NewAssignmentWithdrawal(assignment_id="A1"))
    assert hand_in(course, shown=shown).details.reason == "WITHDRAWN"
    assert close(course, CLOSES + 2 * HOUR).details.reason == "NO_UNFINISHED_QUIZ"


@pytest.mark.parametrize("end", [hand_in, close])
def test_an_essay_counts_as_typed_with_what_was_added_in_the_chat(course: Course, end: Any) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, LEADER))
    save(course, 0, text="Two")
    first = revisions(course)[0]
    save(course, 0, text="  Two majorities\n")
    assert save(course, 0, text="Unseen.", draft=True, replaces=first).details.reason == "ANSWER_CHANGED"
    save(course, 0, text="overlap.", draft=True)
    assert end(course).HasField("accepted")
    work = course.one("ann", KIND_SUBMISSION, "S1").submission
    assert "\n  Two majorities\n\n\noverlap.\n" in work.text
    assert not work.graded


@pytest.mark.parametrize(("draft", "text"), [(False, "Two majorities"), (True, "One\n\nTwo majorities")])
def test_a_change_of_a_text_that_is_delayed_past_the_close_is_held(
    course: Course, draft: bool, text: str
) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, LEADER))
    save(course, 0, text="One")
    save(course, 1, choices=[0])
    change = {"draft": draft, "replaces": revisions(course)[0]}
    close(course)
    assert send(course, 0, "Too late", **change).HasField("refused")
    if not draft:
        assert send(course, 0, "One", CLOSES, **change).HasField("refused")
    assert not held(course)
    assert send(course, 0, "Two majorities", CLOSES, **change).accepted.HasField("item")
    assert "Two majorities" not in work(course).text
    accepted = work(course, accept(course))
    assert f"{ESSAY.text}\n{text}\n" in accepted.text
    assert accepted.essay_attempt.automatic == 100


def test_a_practice_quiz_keeps_an_answer_whose_key_was_shown(course: Course) -> None:
    course.accepted(
        "grace", create_assignment=new(quiz=NewQuiz(questions=[LEADER, ESSAY], practice=True), points=6)
    )
    save(course, 0, choices=[1])
    for change in ({"choices": [0]}, {"clear": True}):
        assert save(course, 0, **change).details.reason == "QUESTION_ANSWERED"
    assert all(save(course, 1, text=text).HasField("accepted") for text in ("Two", "Two majorities"))


def test_open_pairs_move_with_their_items(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(PAIRS))
    save(course, 0, choices=[1], open_items=[1, 2])
    moved = like(PAIRS, items=["client", "leader", "follower"], right=[0, 1, 3])
    course.accepted(
        "grace", change_assignment=NewAssignmentChange(assignment_id="A1", assignment=quiz(moved))
    )
    (stored,) = seen(course).answers
    assert (stored.choices, stored.open_items) == ([1], [0, 2])
    assert hand_in(course).accepted.item.submission.text == "1. client → –; leader → leads; follower → –"
    assert points(course) == 1


def test_a_correction_leaves_a_worse_attempt_that_was_handed_in_with_gaps(course: Course) -> None:
    publish(course, attempts_max=2)
    save(course, 1, choices=[0, 2])
    hand_in(course)
    save(course, 0, attempt=2, choices=[0])
    hand_in(course, attempt=2)
    corrected = new(quiz=NewQuiz(questions=[LEADER, TERM, like(QUORUM, number="9.8")]), attempts_max=2)
    course.accepted("grace", change_assignment=NewAssignmentChange(assignment_id="A1", assignment=corrected))
    assert (points(course), points(course, "S2")) == (2, 1)


@pytest.mark.parametrize("delay_ms", [61_000, HOUR])
def test_the_time_of_typing_counts_only_if_an_instructor_accepts_it(course: Course, delay_ms: int) -> None:
    course.accepted("grace", create_assignment=quiz(ROLE, LEADER))
    course.now_ms = CLOSES + delay_ms
    assert save(course, 1, choices=[0], typed_at=at(course.now_ms)).details.reason == "CLOSED"
    assert save(course, 0, text="leader", typed_at=at(course.now_ms)).details.reason == "CLOSED"
    first, repeated = (save(course, 0, text="leader", typed_at=at(CLOSES)).accepted.item for _ in range(2))
    assert held(course) == [first.id] == [repeated.id]
    assert first.submission.submitted_at.ToMilliseconds() >= CLOSES + delay_ms
    assert not course.ids("grace", KIND_SUBMISSION)
    assert not work(course, accept(course)).late


def test_an_answer_that_was_typed_before_the_due_date_is_late_until_that_is_accepted(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER, due=at(CLOSES - 600_000)))
    course.now_ms = CLOSES
    save(course, 0, choices=[0], typed_at=at(CLOSES - 600_000))
    assert hand_in(course).accepted.item.submission.late
    assert not work(course, accept(course)).late


def test_held_texts_cost_neither_a_text_of_another_device_nor_an_attempt(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, ROLE, LEADER, attempts_max=2))
    typed = {"typed_at": at(course.now_ms), "replaces": 0}
    course.now_ms += 5_000
    save(course, 0, text="From the phone")
    hand_in(course)
    course.now_ms += 5_000
    save(course, 2, attempt=2, choices=[1])
    save(course, 0, text="From the laptop", **typed)
    save(course, 1, text="leader", **typed)
    for id_, reason in (("S2", "HELD_WORK_REPLACED"), ("S3", "QUIZ_STILL_OPEN")):
        assert course.outcome("grace", accept_sent_time={"submission_id": id_}).details.reason == reason
    close(course)
    text = work(course, course.accepted("grace", accept_sent_time={"submission_id": "S3"}).item.id).text
    assert all(each in text for each in ("From the phone", "From the laptop", "\nleader"))


@pytest.mark.parametrize("typed_ms", [CLOSES, CLOSES + HOUR])
def test_staff_are_warned_if_a_held_text_arrived_after_the_right_answers(course: Course, typed_ms) -> None:
    course.accepted("grace", create_assignment=quiz(ROLE, LEADER))
    course.now_ms = CLOSES + HOUR
    assert course.one("grace", lms.KIND_QUIZ, "A1").quiz.answers_shown
    save(course, 0, text="leader", typed_at=at(typed_ms), was_offline=True)
    assert CLOSES < work(course).disclosed_at.ToMilliseconds() <= CLOSES + 120_000


@pytest.mark.parametrize(("other", "is_warned"), [(ROLE, True), (ESSAY, False)])
def test_a_held_text_keeps_the_other_answers_and_names_a_grade_before_it(course, other, is_warned) -> None:
    course.accepted("grace", create_assignment=quiz(like(ROLE, text="Who?"), LEADER, other))
    save(course, 0, text="leader")
    save(course, 1, choices=[0])
    save(course, 2, text="Something")
    typed_at = at(course.now_ms)
    course.now_ms += 5_000
    hand_in(course)
    save(course, 0, text="leaders", typed_at=typed_at, replaces=0)
    accepted = work(course, accept(course))
    assert (accepted.text.count("leader"), accepted.essay_attempt.automatic) == (
        work(course).text.count("leader") + 1,
        100,
    )
    assert accepted.HasField("disclosed_at") == is_warned


def test_a_held_text_is_whole_or_refused(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(*[ESSAY] * 10))
    course.now_ms = CLOSES + HOUR
    texts = [letter * 19_000 for letter in "abcdefg"]
    outcomes = [save(course, 0, text=text, typed_at=at(CLOSES)) for text in texts]
    kept = work(course, accept(course)).text
    assert [text in kept for text in texts] == [True] * 6 + [False]
    assert outcomes[-1].details.reason == "ANSWER_FULL"


def test_accepting_a_held_text_does_not_end_an_attempt_that_is_under_way(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, LEADER, attempts_max=0))
    save(course, 1, choices=[0])
    hand_in(course)
    save(course, 0, text="From the laptop", typed_at=at(course.now_ms))
    save(course, 1, attempt=2, choices=[1])
    refused = course.outcome("grace", accept_sent_time={"submission_id": "S2"})
    assert refused.details.reason == "QUIZ_STILL_OPEN"


def test_a_text_that_is_repeated_after_its_acceptance_is_not_held_again(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, LEADER))
    course.now_ms = CLOSES + HOUR
    save(course, 0, text="Once", typed_at=at(CLOSES))
    accepted = accept(course)
    assert save(course, 0, text="Once", typed_at=at(CLOSES)).accepted.item.id == accepted
    assert not held(course)


@pytest.mark.parametrize("best_attempt", [True, False])
def test_a_later_attempt_replaces_a_held_text_only_if_the_last_one_counts(course, best_attempt) -> None:
    course.accepted("grace", create_assignment=quiz(ROLE, LEADER, attempts_max=2, best_attempt=best_attempt))
    for attempt, text in enumerate(("leader", "client"), start=1):
        course.now_ms += 5_000
        save(course, 1, attempt, choices=[attempt - 1])
        hand_in(course, attempt)
        assert held(course) == (["S2"] if best_attempt and attempt == 2 else [])
        save(course, 0, attempt, text=text, typed_at=at(course.now_ms))
    assert held(course) == (["S2", "S4"] if best_attempt else ["S4"])
    for id_ in reversed(held(course)):
        accepted = course.accepted("grace", accept_sent_time={"submission_id": id_}).item.submission
    assert ("leader" if best_attempt else "client") in accepted.text.splitlines()
    assert accepted.essay_attempt.automatic == (100 if best_attempt else 0)


def test_held_work_does_not_show_its_author_what_the_replaced_answer_has_earned(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(ROLE, LEADER))
    save(course, 0, text="leader")
    save(course, 1, choices=[0])
    hand_in(course)
    receipt = save(course, 0, text="client", typed_at=at(course.now_ms)).accepted.item
    for item in (receipt, course.one("ann", KIND_SUBMISSION, receipt.id)):
        assert not item.submission.HasField("essay_attempt")
    assert work(course, receipt.id).essay_attempt.automatic == 100


@pytest.mark.parametrize(("id_", "is_late"), [("S2", False), ("S4", True)])
def test_the_version_that_was_typed_in_time_waits_beside_a_later_one(course, id_, is_late) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, LEADER))
    save(course, 0, text="Two")
    close(course, CLOSES + HOUR)
    for step, text in enumerate(("Two quorums", "Two quorums always", "Two quorums always meet")):
        save(course, 0, text=text, typed_at=at(CLOSES + step * HOUR // 4), was_offline=True)
    assert held(course) == ["S2", "S4"]
    item = course.accepted("grace", accept_sent_time={"submission_id": id_}).item
    assert "Two quorums" in item.submission.text
    assert (item.submission.late, "always" in item.submission.text) == (is_late, is_late)
    grade = {"submission_id": item.id, "points": 1, "release": True}
    assert held(course) == ([] if is_late else ["S4"])
    checked = course.outcome("grace", grade=grade, keep_scores=True, check_held_work=True)
    assert checked.HasField("accepted") == is_late
    if not is_late:  # a bot of 0.5.0 could not ask, and so could never release it
        course.accepted("grace", grade=grade, keep_scores=True)


@pytest.mark.parametrize("turns", list(combinations(range(1, 6), 3)))
def test_each_version_has_all_fields_in_whichever_order_they_arrive(course, turns) -> None:
    """The second field sends its three versions in these `turns`, and the first one in the others."""
    essays = quiz(ESSAY, like(ESSAY, text="How?"), cutoff=at(CLOSES + HOUR))
    course.accepted("grace", create_assignment=essays)
    course.now_ms = CLOSES + 3 * HOUR
    sent, replaces = [0, 0], [0, 0]
    for turn in range(6):
        place = int(turn in turns)
        typed = {"text": f"@{place}:{sent[place]}", "typed_at": at(CLOSES + sent[place] * HOUR)}
        replaces[place] = save(
            course, place, replaces=replaces[place], was_offline=True, **typed
        ).accepted.index
        sent[place] += 1
    versions = [work(course, each) for each in held(course)]
    assert sorted(
        (each.sent_at.ToMilliseconds(), [word for word in each.text.split() if "@" in word])
        for each in versions
    ) == [(CLOSES + step * HOUR, [f"@0:{step}", f"@1:{step}"]) for step in range(3)]


def test_accepted_work_shows_no_mark_while_another_section_answers(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(ROLE, LEADER))
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["B"]})
    later = {"assignment_id": "A1", "sections": ["B"], "due": at(CLOSES + HOUR)}
    course.accepted("grace", set_section_due=later)
    save(course, 0, text="leader")
    close(course)
    save(course, 0, text="client", typed_at=at(CLOSES))
    id_ = accept(course)
    course.accepted("grace", grade={"submission_id": id_, "points": 1, "release": True})
    for marks_wait in (True, False):
        assert seen(course).marks_wait == marks_wait
        own = course.one("ann", KIND_SUBMISSION, id_).submission, course.one("ann", KIND_GRADE, id_).grade
        assert [each.HasField("essay_attempt") for each in own] == [not marks_wait] * 2
        course.now_ms += HOUR


@pytest.mark.parametrize("is_graded_first", [True, False])
def test_held_work_stays_listed_beside_an_automatic_grade(course: Course, is_graded_first: bool) -> None:
    course.accepted("grace", create_assignment=quiz(ROLE, LEADER))
    save(course, 0, text="lea")
    course.now_ms = CLOSES
    save(course, 1, choices=[0])
    course.now_ms = CLOSES + HOUR // 2
    if is_graded_first:
        close(course)
    waiting = save(course, 0, text="leader", typed_at=at(CLOSES - 60_000)).accepted.item.id
    close(course)
    assert (points(course, "S1" if is_graded_first else "S2"), held(course)) == (1, [waiting])
    assert not work(course, accept(course)).graded


@pytest.mark.parametrize("end", ["hand in", "close", "another held text"])
@pytest.mark.parametrize("later", ["", "From", "From the phone", "From the laptop, and more"])
def test_a_held_text_outlives_later_answers_from_another_device(course: Course, end: str, later: str) -> None:
    course.accepted("grace", create_assignment=quiz(ESSAY, LEADER, like(ESSAY, text="How?")))
    course.now_ms = CLOSES + HOUR
    save(course, 0, text="From the laptop", typed_at=at(CLOSES))
    extension = NewExtension(assignment_id="A1", student="ann", due=at(CLOSES + 2 * HOUR))
    course.accepted("grace", grant_extension=extension)
    save(course, 1, choices=[0])
    if later:
        save(course, 0, text=later)
    if end == "hand in":
        hand_in(course)
    course.now_ms = CLOSES + 3 * HOUR
    if end == "another held text":
        save(course, 2, text="By votes", typed_at=at(CLOSES + 2 * HOUR))
    close(course, course.now_ms)
    assert len(held(course)) == ("laptop" not in later or end == "another held text")
    counted = work(course, accept(course) if held(course) else "S2")
    assert (counted.text.count("From the laptop"), later in counted.text) == (1, True)
    assert ("By votes" in counted.text) == (end == "another held text")
    assert (counted.essay_attempt.automatic, counted.late, held(course)) == (100, False, [])
