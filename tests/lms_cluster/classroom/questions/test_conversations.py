"""What the tutor gets of a student's earlier questions."""

import pytest

from lms_cluster.classroom.questions.conversations import PAUSE_MS_MAX
from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer
from protos.tutor_index import TURNS_MAX
from tests import thread_writes
from tests.lms_cluster.classroom.questions.conversations import before
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

QUOTE = "A quorum is a majority."


def answered(course: Course, text: str, *, continues: bool) -> str:
    query_id = course.question("ann", TUTOR, text)
    answer = lms.Answer(text=QUOTE, citations=[lms.Citation(material_id="M1", quote=QUOTE, end=len(QUOTE))])
    course.accepted(
        "", record_tutor_answer=RecordTutorAnswer(query_id=query_id, answer=answer, continues=continues)
    )
    return query_id


def test_a_long_conversation_keeps_its_first_turn_and_none_of_the_one_before(course: Course) -> None:
    course.material("Raft", QUOTE, "Two of them overlap.")
    answered(course, "old subject", continues=False)
    for number in range(25):
        answered(course, f"turn {number}", continues=number > 0)
    assert before(course, "bob") is None
    found = before(course)
    assert found is not None
    assert [turn.query for turn in found.turns] == [f"turn {n}" for n in (0, *range(26 - TURNS_MAX, 25))]
    assert [each.text for each in found.passages] == [QUOTE, "Two of them overlap."]


def test_a_pause_ends_the_conversation(course: Course) -> None:
    course.material("Raft", QUOTE)
    answered(course, "What is a quorum?", continues=False)
    course.now_ms += PAUSE_MS_MAX + 1
    assert before(course) is None


def test_a_withdrawn_material_does_not_reach_the_tutor_by_an_earlier_quote(course: Course) -> None:
    course.material("Raft", QUOTE)
    answered(course, "What is a quorum?", continues=False)
    course.accepted("grace", withdraw_material=lms.NewMaterialWithdrawal(material_id="M1"))
    assert "majority" not in str(before(course))


def test_an_answer_that_is_rated_wrong_reaches_the_instructors_with_its_conversation(course: Course) -> None:
    course.material("Raft", QUOTE)
    first = answered(course, "What is a quorum?", continues=False)
    later = answered(course, "why?", continues=True)
    course.accepted("ann", rate=lms.NewRating(query_id=later, rating=lms.RATING_HELPFUL))
    assert course.ids("grace", lms.KIND_QUERY) == [first]
    course.accepted("ann", rate=lms.NewRating(query_id=later, rating=lms.RATING_WRONG, with_earlier=True))
    (turn,) = course.one("grace", lms.KIND_QUERY, later).query.earlier
    assert (turn.text, turn.answer.text) == ("What is a quorum?", QUOTE)


def test_earlier_turns_reach_the_staff_only_if_the_client_asks_for_that(course: Course) -> None:
    course.material("Raft", QUOTE)
    for command, id_field, fields in (
        ("reply_in_thread", "thread_id", {"handover": {}}),
        ("rate", "query_id", {"rating": lms.RATING_WRONG}),
    ):
        answered(course, "What is a quorum?", continues=False)
        later = answered(course, "why?", continues=True)
        course.accepted("ann", **{command: {id_field: later, **fields}})
        assert not course.one("grace", lms.KIND_QUERY, later).query.earlier


def test_a_waiting_question_is_passed_on_alone(course: Course) -> None:
    course.material("Raft", QUOTE)
    answered(course, "What is a quorum?", continues=False)
    waiting = course.question("ann", TUTOR, "why?")
    course.accepted("ann", reply_in_thread=thread_writes.follow_up(waiting, with_earlier=True))
    course.accepted(
        "", record_tutor_answer={"query_id": waiting, "answer": {"text": QUOTE}, "continues": True}
    )
    assert not course.one("grace", lms.KIND_QUERY, waiting).query.earlier


def test_staff_read_no_question_that_waits_for_the_tutor_unless_it_is_passed_on(course: Course) -> None:
    """If they read a first question earlier than others, they would learn who has asked before."""
    course.material("Raft", QUOTE)
    first = answered(course, "What is a quorum?", continues=False)
    waiting = [course.question(student, TUTOR, "why?") for student in ("ann", "bob")]
    assert course.ids("grace", lms.KIND_QUERY) == [first]
    for id_ in waiting:
        assert course.refusal("grace", lms.KIND_QUERY, id=id_).reason == "NO_SUCH_ITEM"
        assert course.refused("grace", answer={"query_id": id_, "text": "So."}).reason == "NO_SUCH_ITEM"
    course.accepted("bob", reply_in_thread=thread_writes.follow_up(waiting[1]))
    assert course.ids("grace", lms.KIND_QUERY) == [first, waiting[1]]


def test_an_answer_from_feedback_is_refused_if_the_question_was_passed_on_meanwhile(course: Course) -> None:
    course.accepted("ann", ask=lms.NewQuery(text="What does this mean?", recipient=TUTOR, opened_id="S1"))
    course.accepted("ann", reply_in_thread=thread_writes.follow_up("Q1"))
    late = RecordTutorAnswer(query_id="Q1", answer=lms.Answer(text="Too short, Ann."), about_opened=True)
    assert course.refused("", record_tutor_answer=late).reason == "ANSWER_OUTDATED"


def test_a_later_turn_stays_private_if_its_conversation_has_ended(course: Course) -> None:
    course.material("Raft", QUOTE)
    answered(course, "What is a quorum?", continues=False)
    course.now_ms += PAUSE_MS_MAX + 1
    assert course.one("ann", lms.KIND_QUERY, answered(course, "why?", continues=True)).query.private
