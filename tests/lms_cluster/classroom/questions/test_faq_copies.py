"""The words of a reworded or erased question are in no answer that others read."""

from typing import Any

import pytest

from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.classroom.rules_versions import RULES_VERSION, SHOWN_FIRST_VERSION, THIRD_RULES_VERSION
from protos import lms_pb2 as lms
from tests import thread_writes
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.classroom.privacy.traces import left_in_files
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

FIRST, SECOND = "What is a quorum, as zqxbrother asks?", "Who votes?"
ASKED, WORDING = f"{FIRST} {SECOND}", "What is a quorum, and who votes?"
SHORT = "A majority, as zqxbrother asks."
QUOTES = ("A quorum is a majority.", "Every node votes.")
CITED = {"material_id": "Q1", "heading": ASKED, "quote": QUOTES[0]}
REPLIES: dict[str, dict[str, Any]] = {
    "short answer": {"answer": {"text": f"{SHORT}\n\n{QUOTES[0]}", "citations": [CITED]}},
    "unsure": {"answer": {"text": f"FAQ, “{ASKED}”\n{QUOTES[0]}", "citations": [CITED], "abstained": True}},
    "parts": {
        "answer": {
            "text": f"Why?\n\n{SHORT}\n\n{QUOTES[0]}",
            "citations": [CITED],
            "parts": [{"question": "Why?", "short_answer": SHORT, "citation_count": 1}],
        }
    },
    "unwritten": {
        "answer": {"text": QUOTES[0], "citations": [CITED]},
        "slots": [{"basis": {"heading": ASKED}}],
    },
}
RATING = {"query_id": "Q2", "rating": lms.RATING_HELPFUL}


def endorsed(course: Course, version: int = RULES_VERSION) -> None:
    """Ann's Q1 is in the FAQ, and Bob's Q2 waits for the tutor."""
    course.accepted("ann", ask={"text": ASKED, "recipient": TUTOR}, version=version)
    answer = {
        "text": "\n\n".join((FIRST, SHORT, QUOTES[0], SECOND, QUOTES[1])),
        "citations": [{"material_id": "M1", "quote": quote} for quote in QUOTES],
        "parts": [{"question": FIRST, "short_answer": SHORT}, {"question": SECOND}],
    }
    course.accepted("", record_tutor_answer={"query_id": "Q1", "answer": answer}, version=version)
    course.accepted("grace", endorse={"query_id": "Q1"}, version=version)
    if version >= SHOWN_FIRST_VERSION:
        course.into_faq("Q1")
    course.accepted("bob", ask={"text": "Why?", "recipient": TUTOR}, version=version)


def reword(course: Course, version: int = RULES_VERSION) -> None:
    course.accepted("grace", reword_question={"query_id": "Q1", "text": WORDING}, version=version)


def read_by_classmate(course: Course) -> str:
    with course.classroom.reading():
        passages = passages_for(WORDING, course.now_ms)
    return str([passages, course.get("bob", lms.KIND_FAQ_ENTRY), course.get("bob", lms.KIND_QUERY)])


@pytest.mark.parametrize("reply", REPLIES)
def test_only_the_thread_keeps_the_old_words_until_the_erasure(course: Course, reply: str) -> None:
    endorsed(course)
    course.accepted("", record_tutor_answer={"query_id": "Q2", **REPLIES[reply]})
    assert "zqx" in str(course.accepted("bob", "rating-1", rate=RATING))
    reword(course)
    course.accepted("", record_short_answers={"query_id": "Q2", "short_answers": [SHORT]})
    assert "zqx" not in read_by_classmate(course) + str(course.accepted("bob", "rating-1", rate=RATING))
    assert course.ids("bob", lms.KIND_FAQ_ENTRY, filter={"words": "zqxbrother"}) == []
    assert SHORT in course.one("ann", lms.KIND_QUERY, "Q1").query.answers[0].text
    erase(course, "ann")
    assert left_in_files(course) == set()
    assert course.one("bob", lms.KIND_FAQ_ENTRY, "Q1").faq_entry.answer.text == "\n\n".join(QUOTES)
    assert QUOTES[0] in course.one("bob", lms.KIND_QUERY, "Q2").query.answers[0].text


@pytest.mark.parametrize("reply", REPLIES)
@pytest.mark.parametrize(
    "write",
    [
        {"endorse": {"query_id": "Q2"}},  # as in stored logs, whose response has the question
        {"reword_question": {"query_id": "Q2", "text": "What for?"}},
    ],
)
def test_rewording_reaches_the_stored_responses_to_staff(course: Course, reply: str, write: dict) -> None:
    endorsed(course)
    answer = REPLIES[reply]["answer"] | {"abstained": False}
    course.accepted("", record_tutor_answer={"query_id": "Q2", **REPLIES[reply], "answer": answer})
    assert "zqx" in str(course.accepted("grace", "staff-write-1", **write))
    reword(course)
    assert "zqx" not in str(course.accepted("grace", "staff-write-1", **write))


def test_an_erased_reply_to_the_class_leaves_the_stored_responses_to_staff(course: Course) -> None:
    course.accepted("bob", start_thread={"text": SECOND, "audience": lms.THREAD_AUDIENCE_CLASS})
    course.accepted("ann", reply_in_thread={"thread_id": "Q1", "text": SHORT})
    course.accepted("grace", moderate_thread={"thread_id": "Q1", "post": 1, "action": "MODERATION_ENDORSE"})
    course.accepted("bob", ask={"text": "Why?", "recipient": TUTOR})
    answer = {"text": SHORT, "citations": [{"material_id": "Q1", "heading": SECOND, "quote": SHORT}]}
    course.accepted("", record_tutor_answer={"query_id": "Q2", "answer": answer})
    assert "zqx" in str(course.accepted("grace", reword_question={"query_id": "Q2", "text": "What for?"}))
    erase(course, "ann")
    assert left_in_files(course) == set()


def test_rewording_also_reaches_the_quotes_of_an_entry_that_has_left_the_faq(course: Course) -> None:
    endorsed(course)
    course.accepted("", record_tutor_answer={"query_id": "Q2", **REPLIES["unsure"]})
    course.accepted("grace", moderate_thread=thread_writes.withdrawal("Q1"))
    reword(course)
    assert "zqx" not in read_by_classmate(course)


@pytest.mark.parametrize("is_erased", [False, True])
def test_an_answer_that_was_on_its_way_does_not_bring_the_words_back(course: Course, is_erased: bool) -> None:
    endorsed(course)
    if is_erased:
        erase(course, "ann")
    else:
        reword(course)
    late = {"query_id": "Q2", **REPLIES["unsure"]}
    assert course.refused("", record_tutor_answer=late).reason == "ANSWER_OUTDATED"


@pytest.mark.parametrize("is_erased", [False, True])
def test_the_upgrade_removes_the_copies_that_an_earlier_release_left(course: Course, is_erased: bool) -> None:
    old = THIRD_RULES_VERSION
    endorsed(course, old)
    answer = {"text": f"FAQ, “{ASKED}”\n{SHORT}", "citations": [CITED | {"quote": SHORT}], "abstained": True}
    course.accepted("", record_tutor_answer={"query_id": "Q2", "answer": answer}, version=old)
    reword(course, old)
    if is_erased:
        (preview,) = course.get("root", lms.KIND_ERASURE, filter={"person": "ann"}).items
        course.accepted("root", erase=preview.erasure.request, version=old)
    assert "zqx" in read_by_classmate(course)
    course.announcement()
    assert "zqx" not in read_by_classmate(course)
    assert bool(left_in_files(course)) is not is_erased
