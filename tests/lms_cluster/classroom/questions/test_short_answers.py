"""Short answers that are recorded after the tutor's quotes."""

from typing import Any

import pytest

from lms_cluster.classroom.questions.short_answers import unwritten_short_answers
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

TEXT = "A leader is elected by a majority."
CITED = {"material_id": "M1", "quote": TEXT, "end": len(TEXT)}
ANSWER = {"text": TEXT, "citations": [CITED], "model": "small"}
WRITTEN = {"query_id": "Q1", "short_answers": ["A majority."], "model": "gpt2"}


def answered(course: Course, answer: dict[str, Any] = ANSWER, *slots: dict[str, Any]) -> None:
    course.material("Raft", TEXT)
    record = {"query_id": course.question("ann", TUTOR), "answer": answer, "slots": slots or [{}]}
    course.accepted("", record_tutor_answer=record)


def answers(course: Course) -> list[lms.Answer]:
    return list(course.one("ann", lms.KIND_QUERY, "Q1").query.answers)


def unwritten(course: Course) -> list[str]:
    with course.classroom.reading():
        return [each.query_id for each in unwritten_short_answers(10)]


def test_a_short_answer_is_added_once(course: Course) -> None:
    answered(course)
    assert (answers(course)[0].short_answer_pending, unwritten(course)) == (True, ["Q1"])
    course.accepted("", record_short_answers=WRITTEN)
    course.accepted("", record_short_answers=WRITTEN | {"short_answers": ["From a former leader."]})
    (answer,) = answers(course)
    assert (answer.text, answer.model) == (f"A majority.\n\n{TEXT}", "small, gpt2")
    assert (answer.short_answer_pending, unwritten(course)) == (False, [])
    assert [event.kind for event in course.events("ann")].count(lms.EVENT_KIND_ANSWER_COMPLETED) == 1


@pytest.mark.parametrize(
    "meanwhile",
    [
        {"answer": {"query_id": "Q1", "text": "Most do."}},
        {"reply_in_thread": thread_writes.correction("Q1", text="Most do.")},
        {"moderate_thread": thread_writes.endorsement("Q1")},
        {"withdraw_material": {"material_id": "M1"}},
        {"set_tutoring": {"policy": lms.TUTOR_POLICY_HINT}},
        {"set_tutoring": {"policy": lms.TUTOR_POLICY_OFF}},
    ],
    ids=str,
)
def test_no_short_answer_is_added_after_staff_have_acted(course: Course, meanwhile: dict[str, Any]) -> None:
    answered(course)
    course.accepted("grace", **meanwhile)
    before = [answer.text for answer in answers(course)]
    course.accepted("", record_short_answers=WRITTEN)
    assert ([answer.text for answer in answers(course)], unwritten(course)) == (before, [])


@pytest.mark.parametrize("written", [[], [""], ["One.", "Too many."], ["x" * 3_000]])
def test_an_unusable_short_answer_leaves_only_the_quotes(course: Course, written: list[str]) -> None:
    answered(course)
    course.accepted("", record_short_answers=WRITTEN | {"short_answers": written})
    assert (answers(course)[0].text, unwritten(course)) == (TEXT, [])


def test_each_short_answer_goes_below_its_own_question_or_nowhere(course: Course) -> None:
    text = f"Who?\n\n{TEXT}\n\nHow?\n\n{TEXT}"
    answer = ANSWER | {"text": text, "parts": [{"question": "Who?"}, {"question": "How?"}]}
    second = text.rindex(TEXT)
    answered(course, answer, {"offset": 6}, {"part": 1, "offset": 9}, {"part": 1, "offset": second})
    course.accepted("", record_short_answers=WRITTEN | {"short_answers": ["He.", "Misplaced.", "So."]})
    (stored,) = answers(course)
    assert stored.text == f"Who?\n\nHe.\n\n{TEXT}\n\nHow?\n\nSo.\n\n{TEXT}"
    assert [part.short_answer for part in stored.parts] == ["He.", "So."]
