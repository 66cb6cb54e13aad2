"""People read a question as it was typed. Only the tutor gets the corrected spelling."""

import pytest

from lms_cluster.classroom.questions.conversations import conversation_for
from lms_cluster.classroom.questions.logistics_answers import answer_logistics
from lms_cluster.classroom.questions.tutoring import pending_tutor_queries
from protos import lms_pb2 as lms
from storage.state.models.tutor import TutorTurn
from tests import thread_writes
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.course import TUTOR, Course, at

pytestmark = pytest.mark.slow

TYPED, CORRECTED = "Who is Lampotr? What is a term?", "Who is Lamport? What is a term?"


def ask(course: Course, typed: str = TYPED, corrected: str = CORRECTED) -> str:
    return course.accepted("ann", ask={"text": typed, "corrected": corrected, "recipient": TUTOR}).item.id


def test_the_tutor_gets_the_correction_and_people_the_typed_words(course: Course) -> None:
    id_ = ask(course)
    with course.classroom.reading():
        assert [each.text for each in pending_tutor_queries()] == [CORRECTED]
    parts = [{"question": "Who is Lamport?", "abstained": True}, {"question": "What is a term?"}]
    course.accepted(
        "", record_tutor_answer={"query_id": id_, "answer": {"text": "A period.", "parts": parts}}
    )
    later = course.question("ann", TUTOR, "And why?")
    with course.classroom.reading():
        conversation = conversation_for(later, course.now_ms, [])
    assert conversation is not None
    assert [turn.query for turn in conversation.turns] == [CORRECTED]
    assert course.one("grace", lms.KIND_GAP, id_).gap.examples[0].text == TYPED
    course.accepted("ann", reply_in_thread=thread_writes.follow_up(id_))
    assert course.one("grace", lms.KIND_QUERY, id_).query.text == TYPED


def test_an_answer_about_dates_follows_a_change_although_the_question_was_mistyped(course: Course) -> None:
    course.assignment()
    id_ = ask(course, "Whne is teh dealdine of A1?", "When is the deadline of A1?")
    with course.classroom.reading():
        answer = answer_logistics("When is the deadline of A1?", course.now_ms)
    course.accepted("", record_tutor_answer={"query_id": id_, "answer": answer})
    course.accepted("grace", moderate_thread=thread_writes.endorsement(id_))
    course.into_faq(id_)
    later = {"title": "Elections", "points": 20, "due": at(course.now_ms + 365 * 86_400_000)}
    course.accepted("grace", change_assignment={"assignment_id": "A1", "assignment": later})
    query, entry = (
        course.one("ann", lms.KIND_QUERY, id_).query,
        course.one("ann", lms.KIND_FAQ_ENTRY, id_).faq_entry,
    )
    assert query.text == entry.question == "Whne is teh dealdine of A1?"
    assert all("2028-01-15" in each.text for each in (query.answers[0], entry.answer))


def test_an_erasure_leaves_no_correction_of_a_question_that_stays_in_the_faq(course: Course) -> None:
    answer = {"query_id": ask(course), "text": "A person.", "publish": True, "wording": "Who made Paxos?"}
    course.accepted("ann", reply_in_thread=thread_writes.follow_up("Q1"))
    course.accepted("grace", answer=answer)
    erase(course, "ann")
    with course.classroom.reading():
        assert [(row.thread.question.text, row.corrected) for row in TutorTurn.select()] == [
            ("Who made Paxos?", "")
        ]
