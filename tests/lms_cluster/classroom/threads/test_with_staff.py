"""What the calls for threads do with questions to the staff and to the tutor."""

import pytest

from lms_cluster.classroom.questions.tutoring import passages_for
from protos import lms_pb2 as lms
from protos.tutor_index import QUERY_CHARS_MAX
from tests.lms_cluster.classroom.threads.conftest import CLASS, INSTRUCTORS, QUESTION, STAFF, Forum
from tests.lms_cluster.course import TUTOR, at
from tests.long_question import PROGRAM

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("version", "limit"), [(13, 2_000), (14, 10_000)])
def test_a_post_has_the_limit_of_its_rules(forum: Forum, version: int, limit: int) -> None:
    forum.start("ann", audience=STAFF, publishable=True)
    forum.start("ann")
    forum.reply("bob", "Me too.", thread_id="Q2")
    for author, command, fields in (
        ("ann", "start_thread", {"audience": CLASS}),
        ("ann", "ask", {"recipient": TUTOR}),
        ("ann", "send_personal_message", {}),
        ("ann", "edit_post", {"thread_id": "Q1"}),
        ("ann", "reply_in_thread", {"thread_id": "Q1"}),
        ("ann", "follow_up", {"query_id": "Q1"}),
        ("bob", "edit_post", {"thread_id": "Q2", "post": 1}),
        ("bob", "reply_in_thread", {"thread_id": "Q2"}),
        ("grace", "reword_question", {"query_id": "Q1"}),
    ):
        for length, reason in ((limit + 1, "INVALID_FIELD"), (limit, "")):
            write = {command: {**fields, "text": author[0] * length}}
            assert forum.course.outcome(author, None, version=version, **write).refused.reason == reason, (
                command
            )


@pytest.mark.parametrize(
    ("purpose", "allowed", "other"),
    [
        ({"handover": {}}, "ann", "grace"),
        ({"corrects_tutor": True}, "grace", "ann"),
        ({"gap": {}}, "grace", "ann"),
    ],
)
def test_a_purpose_is_for_one_side_and_never_for_the_class(
    forum: Forum, purpose, allowed: str, other: str
) -> None:
    forum.start("ann", audience=STAFF)
    assert forum.refusal(other, "reply_in_thread", text="So.", **purpose) == "INVALID_FIELD"
    public = forum.start("ann")
    assert (
        forum.refusal(allowed, "reply_in_thread", thread_id=public, text="So.", **purpose) == "CLASS_THREAD"
    )


def test_a_request_for_time_is_personal_and_listed_until_its_unread_decision(forum: Forum) -> None:
    course = forum.course
    request = {"assignment_id": course.assignment(), "due": at(course.now_ms + 86_400_000)}
    for audience in (CLASS, STAFF):
        new = {"text": "Please.", "audience": audience, "time_request": request}
        assert course.refused("ann", start_thread=new).reason == "INVALID_FIELD"
    forum.start("ann", "", INSTRUCTORS, time_request=request)
    forum.start("ann", audience=INSTRUCTORS)
    assert [forum.listed(reader, "TIME_REQUESTS") for reader in ("ann", "grace", "bob")] == [
        ["Q1"],
        ["Q1"],
        [],
    ]
    course.accepted("grace", decide_time_request={"query_id": "Q1"})
    assert (forum.listed("ann", "TIME_REQUESTS"), forum.listed("ann", "UNREAD")) == ([], ["Q1"])


def test_the_endorsement_of_a_question_that_was_handed_over_is_unread(forum: Forum) -> None:
    forum.course.question("ann", TUTOR)
    forum.course.accepted("", record_tutor_answer={"query_id": "Q1", "answer": {"text": "They overlap."}})
    forum.reply("ann", "", handover={})
    assert (forum.listed("grace", "UNANSWERED"), forum.listed("ann", "UNREAD")) == (["Q1"], [])
    forum.moderate("ENDORSE", 1)
    assert forum.course.ids("bob", lms.KIND_FAQ_ENTRY) == []
    assert (forum.listed("grace", "UNANSWERED"), forum.listed("ann", "UNREAD")) == ([], ["Q1"])


def test_own_threads_and_turns_are_only_those_of_the_caller(forum: Forum) -> None:
    for student in ("ann", "bob"):
        forum.start(student, audience=STAFF)
        forum.start(student)
        forum.course.question(student, TUTOR, QUESTION)
    for search in ({}, {"words": QUESTION, "similar": True}):
        assert [forum.listed(reader, "OWN", **search) for reader in ("ann", "grace")] == [["Q3", "Q1"], []]
    assert forum.course.ids("ann", lms.KIND_TUTOR_TURN) == ["Q3"]
    assert forum.course.refusal("bob", lms.KIND_TUTOR_TURN, id="Q3").reason == "NO_SUCH_ITEM"


def test_the_tutor_cites_a_long_question_and_keeps_it_when_the_thread_changes(forum: Forum) -> None:
    course = forum.course
    forum.start("ann", f"{QUESTION}\n{PROGRAM}")
    forum.reply("grace", "They overlap.", endorse=True)
    with course.classroom.reading():
        (passage,) = passages_for(QUESTION, course.now_ms)
    citation = {"material_id": "Q1", "heading": passage.heading, "quote": passage.text}
    answer = {"text": passage.text, "citations": [citation]}
    course.accepted("", record_tutor_answer={"query_id": course.question("bob", TUTOR), "answer": answer})
    forum.reply("cem", "Off topic.")
    forum.moderate("HIDE", 2)
    assert forum.read("bob", "Q2").posts[1].citations[0].heading == passage.heading
    assert len(passage.heading) <= QUERY_CHARS_MAX
