"""A text enters the FAQ only after its author has seen exactly what the class will read."""

from typing import Any

import pytest

from protos import lms_pb2 as lms
from protos.effects import KINDS
from tests import thread_writes
from tests.lms_cluster.classroom.threads.conftest import STAFF, Forum
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

QUESTION = "I use a wheelchair. " * 30 + "Can I take the exam in another room?"
TO_TUTOR, TO_STAFF, TO_CLASS = "Q1", "Q2", "Q3"


def moderation(thread: str, action: str, post: int = 0) -> dict[str, Any]:
    return {"moderate_thread": {"thread_id": thread, "action": f"MODERATION_{action}", "post": post}}


WAYS: dict[str, dict[str, Any]] = {
    "answer": {"answer": {"query_id": TO_STAFF, "text": "Room 12.", "publish": True}},
    "earlier answer": {"answer": {"query_id": TO_STAFF, "publish": True}},
    "reply": {"reply_in_thread": {"thread_id": TO_STAFF, "text": "Room 12.", "endorse": True}},
    "correction": {
        "reply_in_thread": {
            "thread_id": TO_TUTOR,
            "text": "Room 12.",
            "endorse": True,
            "corrects_tutor": True,
        }
    },
    "gap": {
        "reply_in_thread": {
            "thread_id": TO_TUTOR,
            "text": "Yes.",
            "endorse": True,
            "gap": {"wording": "Rooms?"},
        }
    },
    "rewording": {"reword_question": {"query_id": TO_STAFF, "text": "Rooms?", "publish": True}},
    "publishing": moderation(TO_STAFF, "PUBLISH"),
    "publishing the tutor's answer": moderation(TO_TUTOR, "PUBLISH"),
    "endorsing a private answer": moderation(TO_STAFF, "ENDORSE", 1),
    "endorsing in the class": moderation(TO_CLASS, "ENDORSE", 1),
    "reply to the class": {"reply_in_thread": {"thread_id": TO_CLASS, "text": "Yes.", "endorse": True}},
}


@pytest.fixture
def asked(forum: Forum) -> Course:
    course = forum.course
    course.question("ann", TUTOR, QUESTION)
    course.accepted(
        "", record_tutor_answer={"query_id": TO_TUTOR, "answer": {"text": "Exams are in room 1."}}
    )
    course.accepted("grace", moderate_thread=thread_writes.endorsement(TO_TUTOR))
    forum.start("ann", QUESTION, STAFF, publishable=True)
    forum.reply("grace", "Ask me.", thread_id=TO_STAFF)
    forum.start("ann", QUESTION)
    forum.reply("bob", "I think so.", thread_id=TO_CLASS)
    return course


def faq(course: Course) -> list[str]:
    entries = [each.faq_entry for each in course.get("cem", lms.KIND_FAQ_ENTRY).items]
    return [text for each in entries for text in (each.question, each.answer.text)]


def previewed(course: Course, request: dict[str, Any]) -> tuple[list[str], int]:
    """Returns the texts for the class, and the digest."""
    preview = course.classroom.preview(
        course.command("grace", preview_effects=True, **request)
    ).accepted.preview
    shown = [each.text for each in preview.effects if KINDS[each.text.reason].quoted_below]
    return [each.metadata["text"] for each in shown], preview.digest


def refusal(course: Course, request: dict[str, Any], **digest: int) -> str:
    return course.apply(course.command("grace", **request, **digest))[0].details.reason


@pytest.mark.parametrize("way", WAYS)
def test_each_way_needs_the_digest_of_the_texts_that_the_class_gets(asked: Course, way: str) -> None:
    assert refusal(asked, WAYS[way]) == "TEXT_NOT_PREVIEWED"
    assert refusal(asked, WAYS[way], effects_digest=0) == "EFFECTS_CHANGED"
    assert faq(asked) == []
    texts, digest = previewed(asked, WAYS[way])
    assert refusal(asked, WAYS[way], effects_digest=digest) == ""
    assert faq(asked) == texts != []


def test_a_correction_takes_the_wrong_answer_out_of_the_faq_and_adds_none(asked: Course) -> None:
    asked.accepted("grace", **moderation(TO_TUTOR, "PUBLISH"))
    assert refusal(asked, {"reply_in_thread": thread_writes.correction(TO_TUTOR, "Room 12.")}) == ""
    assert faq(asked) == []


def test_a_thread_that_was_edited_in_private_is_shown_first(asked: Course) -> None:
    asked.accepted("grace", **moderation(TO_CLASS, "HIDE"))
    asked.accepted("ann", edit_post={"thread_id": TO_CLASS, "text": "It is about my medication."})
    show = moderation(TO_CLASS, "SHOW")
    assert refusal(asked, show) == "TEXT_NOT_PREVIEWED"
    texts, digest = previewed(asked, show)
    assert texts == ["It is about my medication."]
    assert refusal(asked, show, effects_digest=digest) == ""
