"""Live polls, attendance, and its grades."""

import pytest

from lms_cluster.classroom.chats.recipients import Recipient
from lms_cluster.classroom.mail.notifications import unseen_events
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.polls import CLEAR, ask, close, graded, lecture, practice, seen, vote
from tests.lms_cluster.classroom.quizzes.quizzing import ESSAY, HOUR, LEADER, TERM, quiz
from tests.lms_cluster.course import Course, at, token


def test_the_last_vote_counts_once_and_nobody_sees_bars_before_the_close(course: Course) -> None:
    poll = ask(course)
    for student, choice in (("ann", 0), ("ann", 1), ("ann", 1), ("bob", 1)):
        vote(course, student, poll, choice)
    assert vote(course, "bob", poll, 2) == vote(course, "bob", poll) == "INVALID_FIELD"
    assert [(seen(course, each).votes, len(seen(course, each).bars)) for each in ("ann", "grace")] == [
        (2, 0)
    ] * 2
    again = ask(course, poll_id=poll)
    assert vote(course, "ann", poll, 0) == "POLL_CLOSED"
    vote(course, "ann", again, 0)
    assert [(bar.votes, bar.earlier_votes) for bar in close(course, again)] == [(1, 0), (0, 2)]


def test_polls_add_no_assignment_and_no_mail_and_their_events_have_nothing_personal(course: Course) -> None:
    vote(course, "ann", ask(course, **CLEAR, has_code=True), 0)
    close(course, "L1")
    events = [each.item.live_poll for each in course.events("ann")]
    assert [(each.votes, each.code, each.HasField("own")) for each in events] == [(1, "", False)] * 2
    assert course.ids("grace", lms.KIND_ASSIGNMENT) == []
    with course.classroom.reading():
        assert list(unseen_events(principal_of(token("bob")), Recipient(), 0)) == []


def test_a_prepared_question_hides_its_answer_until_staff_show_it(course: Course) -> None:
    practice(course, TERM, ESSAY, lms.QuizQuestion(text="Who?", points=1, short_text=True, texts=["leader"]))
    poll = ask(course, assignment_id="A1", question_number=1)
    for request, choice in (("a", 0), ("b", 1), ("b", 1), ("c", 2), ("d", 0)):
        course.accepted(
            "ann", f"request-{request}", vote={"poll_id": poll, "choices": [choice], "toggle": True}
        )
    assert [(bar.votes, bar.right) for bar in close(course, poll)] == [(0, False), (1, False), (1, False)]
    assert not seen(course, "ann").question.right
    assert not seen(course, "ann").own.answer.HasField("right")
    assert [bar.right for bar in close(course, poll, show_answer=True)] == [True, False, True]
    typed = ask(course, assignment_id="A1", question_number=seen(course, "grace").next_question)
    vote(course, "ann", typed, text="Leader")
    assert "eader" not in f"{seen(course, 'bob', typed)} {seen(course, 'grace', typed)}"
    vote(course, "bob", typed, text="leader")
    assert [(bar.answer, bar.votes) for bar in close(course, typed)] == [("leader", 2)]


def test_a_graded_quiz_is_asked_only_after_its_close(course: Course) -> None:
    course.accepted("grace", create_assignment=quiz(LEADER))
    new = {"assignment_id": "A1", "question_number": 1}
    assert course.outcome("grace", open_poll=new).details.reason == "POLL_SHOWS_QUIZ"
    course.now_ms += 2 * HOUR
    assert ask(course, **new) == "L1"


def test_the_code_is_needed_once_in_a_lecture_and_cannot_be_found_by_trial(course: Course) -> None:
    poll = ask(course, **CLEAR, has_code=True)
    code = seen(course, "grace").code
    assert seen(course, "ann").code == ""
    for _ in range(10):
        assert not vote(course, "bob", poll, 0, code="0000").present
    assert not vote(course, "bob", poll, 0, code=code).present
    assert vote(course, "bob", poll, code=code) == "TOO_MANY_ROOM_CODES"
    assert vote(course, "ann", poll, 0).needs_code
    assert close(course, poll)[0].votes == 2
    assert vote(course, "ann", poll, code=code).present
    assert vote(course, "ann", ask(course), 0).present
    course.now_ms += 24 * HOUR
    assert vote(course, "ann", "L2", 0) == vote(course, "bob", "L2", code=code) == "POLL_CLOSED"
    assert not vote(course, "ann", ask(course), 0, code=code).present


@pytest.mark.parametrize("from_the_start", [True, False])
def test_the_code_of_a_later_poll_leaves_earlier_voters_present(course: Course, from_the_start: bool) -> None:
    assert vote(course, "ann", ask(course), 0).present
    later = ask(course, **CLEAR, has_code=from_the_start)
    vote(course, "bob", later, 0)
    course.accepted("grace", change_poll={"poll_id": later, "has_code": True})
    ask(course, **CLEAR, has_code=True)
    grades = graded(course)
    assert (grades["ann"], grades["bob"]) == (10, 0)


def test_the_poll_of_a_section_concerns_only_its_students(course: Course) -> None:
    course.add("tess", lms.ROLE_ASSISTANT)
    course.accepted("grace", set_sections={"usernames": ["ann", "tess"], "sections": ["Lab"]})
    assert course.outcome("tess", open_poll=CLEAR).details.reason == "NOT_OWN_SECTIONS"
    course.accepted("tess", open_poll={**CLEAR, "sections": ["lab"]})
    assert vote(course, "bob", "L1", 0) == "NO_SUCH_ITEM"
    assert course.events("bob") == course.ids("bob", lms.KIND_LIVE_POLL) == []
    ask(course)
    assert vote(course, "ann", "L1", 0).present
    assert graded(course) == {"ann": 10, "bob": None}


def test_the_grade_is_the_share_of_the_lectures_that_count_for_the_student(course: Course) -> None:
    lecture(course, "ann", "bob")
    ask(course)
    lecture(course)
    lecture(course, "ann")
    course.add("cem", lms.ROLE_STUDENT)
    lecture(course, "cem")
    assert graded(course) == {"ann": 6.67, "bob": 3.33, "cem": 10}
    assert course.ids("ann", lms.KIND_GRADE) == []
    assert [each.student for each in course.one("ann", lms.KIND_LECTURE, "D1").lecture.attendees] == ["ann"]
    course.release("A1")
    for student, presence in (("ann", lms.PRESENCE_EXCUSED), ("cem", lms.PRESENCE_ABSENT)):
        course.accepted(
            "grace", correct_attendance={"lecture_id": "D4", "student": student, "presence": presence}
        )
    vote(course, "bob", "L5", 0)
    assert not vote(course, "cem", "L5", 1).present
    assert graded(course) == {"ann": 10, "bob": 6.67, "cem": 0}
    course.accepted("grace", correct_attendance={"lecture_id": "D1", "counts": False})
    assert graded(course) == {"ann": 10, "bob": 5, "cem": 0}
    assert graded(course, free_absences=1) == graded(course) == {"ann": 10, "bob": 10, "cem": 10}
    assert course.ids("grace", lms.KIND_ASSIGNMENT) == ["A1"]


def test_a_grade_that_staff_have_entered_stays(course: Course) -> None:
    lecture(course, "ann")
    assert graded(course) == {"ann": 10, "bob": 0}
    course.accepted(
        "grace",
        import_grades={"grades": [{"assignment_id": "A1", "student": "ann", "points": 7, "version": 1}]},
    )
    lecture(course, "bob")
    assert graded(course) == {"ann": 7, "bob": 5}


def test_a_lecture_earns_credit_from_a_share_of_its_polls_or_by_a_correction(course: Course) -> None:
    lecture(course, "ann", "bob")
    lecture(course, "ann", "bob")
    for voters in (["ann"], ["ann"], ["bob"], []):
        poll = ask(course)
        for student in voters:
            vote(course, student, poll, 0)
    (own,) = course.one("bob", lms.KIND_LECTURE, "D2").lecture.attendees
    assert (own.answered, own.polls) == (2, 4)
    assert graded(course, polls_percent=75) == graded(course) == {"ann": 10, "bob": 5}
    assert graded(course, polls_percent=0) == {"ann": 10, "bob": 10}
    correction = {"lecture_id": "D2", "student": "bob", "presence": lms.PRESENCE_PRESENT}
    course.accepted("grace", correct_attendance=correction)
    assert graded(course, polls_percent=76) == {"ann": 5, "bob": 10}


def test_students_get_nothing_of_a_prepared_poll_until_it_is_opened(course: Course) -> None:
    course.accepted("grace", prepare_poll=CLEAR)
    course.accepted("grace", prepare_poll={"prepared_poll_id": "F1", "text": "Is it new?"})
    assert (
        course.events("ann")
        == course.ids("ann", lms.KIND_LIVE_POLL)
        == course.ids("ann", lms.KIND_LECTURE)
        == []
    )
    with pytest.raises(LmsError):
        course.one("ann", lms.KIND_PREPARED_POLL, "F1")
    assert ask(course, prepared_poll_id="F1") == ask(course, prepared_poll_id="F1") == "L1"
    course.accepted("grace", prepare_poll={"prepared_poll_id": "F1", "removed": True})
    question = seen(course, "ann").question
    assert (question.text, question.choices) == ("Is it new?", ["Yes", "No"])
    assert course.accepted("grace", prepare_poll=CLEAR).item.id == "F2"
    assert course.outcome("grace", open_poll={"prepared_poll_id": "F1"}).details.reason == "NO_SUCH_ITEM"
    assert course.outcome("grace", prepare_poll={"text": "Why?"}).details.reason == "INVALID_FIELD"


def test_a_prepared_poll_stays_ready_for_other_sections_and_the_next_term(course: Course) -> None:
    def ready(*sections: str) -> list[str]:
        return course.ids("grace", lms.KIND_PREPARED_POLL, filter={"sections": sections})

    course.add("tess", lms.ROLE_ASSISTANT)
    course.accepted("grace", set_sections={"usernames": ["ann", "tess"], "sections": ["Lab"]})
    course.accepted("grace", set_sections={"usernames": ["bob"], "sections": ["Hall"]})
    course.accepted("grace", prepare_poll=CLEAR)
    removal = {"prepared_poll_id": "F1", "removed": True}
    assert course.outcome("tess", prepare_poll=removal).details.reason == "NOT_OWN_POLL"
    course.accepted("tess", open_poll={"prepared_poll_id": "F1", "sections": ["Lab"]})
    assert ready("Lab") == []
    assert ready() == ready("Hall") == ready("Hall", "Lab") == ["F1"]
    ask(course, prepared_poll_id="F1")
    assert ready() == ready("Hall") == []
    course.accepted("grace", start_term={"name": "Spring", "starts": at(course.now_ms)})
    assert ready() == ["F1"]
