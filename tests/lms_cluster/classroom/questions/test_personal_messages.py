"""Personal messages have their student's name, reach few readers, and never leave their thread."""

import json
from typing import Any

import pytest

from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.classroom.questions.questions import ASKED_MAX
from lms_cluster.classroom.questions.tutoring import pending_tutor_queries
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

TEXT = "I am in hospital this week."
DAY_MS = 86_400_000


def write(course: Course, student: str = "ann") -> str:
    return course.accepted(student, start_thread=thread_writes.personal_message(text=TEXT)).item.id


def test_instructors_read_the_name_also_after_a_follow_up_and_a_rename(course: Course) -> None:
    id_ = write(course)
    course.accepted("grace", answer={"query_id": id_, "text": "Get well."})
    course.accepted("ann", reply_in_thread=thread_writes.follow_up(id_, text="Thanks."))
    course.accepted(
        "root", rename_user={"username": "ann", "new_username": "anne", "display_name": "Anne Lee"}
    )
    (waiting,) = course.get("alan", lms.KIND_QUERY, filter={"pending": True}).items
    assert (waiting.query.pseudonym, waiting.query.student, waiting.query.text) == ("Anne Lee", "anne", TEXT)
    assert waiting.query.private
    assert course.refusal("bob", lms.KIND_QUERY, id=id_).reason == "NO_SUCH_ITEM"


@pytest.mark.parametrize(("may_extend", "readable"), [(False, []), (True, ["Q2"])])
def test_an_assistant_reads_only_requests_that_they_may_grant(
    course: Course, may_extend: bool, readable: list[str]
) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    change = {"username": "tom", "allow" if may_extend else "forbid": [lms.PERMISSION_EXTENSIONS]}
    course.outcome("grace", change_staff=change)
    request = {"text": TEXT, "assignment_id": course.assignment(), "due": at(course.now_ms + DAY_MS)}
    both = [
        write(course),
        course.accepted("ann", start_thread=thread_writes.personal_message(**request)).item.id,
    ]
    for id_ in both:
        course.accepted("ann", reply_in_thread=thread_writes.follow_up(id_, text="Please."))
    about_questions = {lms.EVENT_KIND_QUERY_ASKED, lms.EVENT_KIND_QUERY_FOLLOWED_UP}
    for reader, expected in (("tom", readable), ("grace", both)):
        assert course.ids(reader, lms.KIND_QUERY) == expected
        assert course.ids(reader, lms.KIND_QUERY, filter={"pending": True}) == expected
        assert [
            each.item.id for each in course.events(reader) if each.kind in about_questions
        ] == 2 * expected
    for id_ in both:
        refused = course.outcome("tom", answer={"query_id": id_, "text": "Yes."}).refused
        assert refused.reason == ("" if id_ in readable else "NO_SUCH_ITEM")


@pytest.mark.parametrize(
    "attempt",
    [
        {"answer": {"query_id": "Q1", "publish": True}},
        {"answer": {"query_id": "Q1", "text": "Yes.", "publish": True}},
        {"answer": {"query_id": "Q1", "text": "Yes.", "publish": True, "wording": "What if I am ill?"}},
        {"answer": {"query_id": "Q2", "text": "Yes.", "publish": True, "same_query_ids": ["Q1"]}},
        {"reword_question": {"query_id": "Q1", "text": "What if I am ill?", "publish": True}},
        {"reword_question": {"query_id": "Q1", "text": "What if I am ill?"}},
        {"moderate_thread": thread_writes.endorsement("Q1")},
        {"reply_in_thread": thread_writes.correction("Q1", text="No.")},
        {"resolve": {"dismissed_ids": ["Q1"]}},
    ],
)
def test_no_command_puts_a_message_into_the_faq(course: Course, attempt: dict[str, Any]) -> None:
    course.accepted("grace", answer={"query_id": write(course), "text": "Get well."})
    course.question("bob")
    assert course.refused("grace", **attempt).reason in {
        "PERSONAL_MESSAGE",
        "QUESTION_PRIVATE",
        "NO_SUCH_ITEM",
    }
    assert course.ids("bob", lms.KIND_FAQ_ENTRY) == []


def test_no_search_no_tutor_and_no_administrator_gets_a_message(course: Course) -> None:
    id_, anonymous = write(course), course.question("ann", text=TEXT)
    for reader in ("ann", "grace"):
        assert course.ids(reader, lms.KIND_QUERY, filter={"words": TEXT}) == [anonymous]
    with course.classroom.reading():
        assert pending_tutor_queries() == []
    drafted = {"query_id": id_, "answer": {"text": "Rest.", "abstained": True}}
    assert course.refused("", record_tutor_answer=drafted).reason == "NOT_ASKED_OF_TUTOR"
    assert course.ids("grace", lms.KIND_GAP) == []
    assert course.refused("root", reveal={"query_id": id_, "reason": "Who?"}).reason == "PERSONAL_MESSAGE"
    (record,) = course.get("root", lms.KIND_AUDIT, filter={"object": id_}).items
    assert not record.audit.username


def test_the_hourly_limits_of_named_and_anonymous_messages_are_apart(course: Course) -> None:
    """Otherwise a missing personal message could show who has asked many anonymous questions."""
    for _ in range(ASKED_MAX):
        course.question("ann")
    for _ in range(ASKED_MAX - 1):
        write(course, "bob")
    course.accepted("ann", reply_in_thread=thread_writes.follow_up(write(course), text="Please."))
    last = write(course, "bob")
    assert (
        course.refused("bob", start_thread=thread_writes.personal_message(text=TEXT)).reason
        == "TOO_MANY_QUESTIONS"
    )
    assert (
        course.refused("bob", reply_in_thread=thread_writes.follow_up(last, text="Hi")).reason
        == "TOO_MANY_QUESTIONS"
    )
    course.question("bob")


@pytest.mark.parametrize("text", ["", " ", "x" * 10_001, "a\0b"])
def test_a_message_needs_a_valid_text(course: Course, text: str) -> None:
    assert (
        course.refused("ann", start_thread=thread_writes.personal_message(text=text)).reason
        == "INVALID_FIELD"
    )


def test_the_export_has_the_message_and_its_request(course: Course) -> None:
    request = {"text": TEXT, "assignment_id": course.assignment(), "due": at(course.now_ms + DAY_MS)}
    for _ in range(2):
        course.accepted("ann", start_thread=thread_writes.personal_message(**request))
    course.accepted("grace", decide_time_request={"query_id": "Q2"})
    with course.classroom.reading():
        data = json.loads(own_data(principal_of(token("ann")), course.now_ms))
    assert [row["text"] for row in data["post"] if row["kind"] == "first"] == [TEXT, TEXT]
    rows = [(row["thread"], row["state"], row["replaces"], row["decided_by"]) for row in data["time_request"]]
    assert rows == [("Q1", "replaced", None, None), ("Q2", "declined", "Q1", "Grace")]
