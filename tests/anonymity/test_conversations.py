"""Nobody learns from a conversation with the tutor which questions have the same asker."""

from collections.abc import Callable, Sequence
from pathlib import Path

import pytest

from protos import lms_pb2 as lms
from protos.command_pb2 import RecordTutorAnswer
from tests import thread_writes
from tests.anonymity.askers import opened
from tests.anonymity.reachable import reached_by, tried_by
from tests.lms_cluster.course import TUTOR, Course

pytestmark = pytest.mark.slow

OPENINGS = ("What is a quorum?", "How is a leader elected?")
LATER = "baffled, say it again"


def converse(course: Course, askers: Sequence[str]) -> None:
    """Q3 continues the question of the same asker, and its answer shows which one that is."""
    for asker, text in zip(askers, (*OPENINGS, LATER), strict=True):
        query_id = course.question(asker, TUTOR, text)
        about = OPENINGS[askers.index(asker)]
        answer = lms.Answer(text=f"On “{about}”", abstained=text == LATER, model="small")
        record = RecordTutorAnswer(query_id=query_id, answer=answer, continues=text == LATER)
        course.accepted("", record_tutor_answer=record)


@pytest.mark.parametrize("look", [reached_by, pytest.param(tried_by, marks=pytest.mark.long)])
def test_others_cannot_tell_which_question_a_later_turn_continues(
    tmp_path: Path, look: Callable[[Course, str], object]
) -> None:
    seen = []
    for askers in (("ann", "bob", "ann"), ("ann", "bob", "bob")):
        with opened(tmp_path, "-".join(askers)) as course:
            converse(course, askers)
            assert course.one(askers[2], lms.KIND_QUERY, "Q3").query.earlier
            for data in (
                {"answer": lms.NewAnswer(query_id="Q3", text="Yes.")},
                {"answer": lms.NewAnswer(query_id="Q1", same_query_ids=["Q3"], text="Yes.")},
                {"reply_in_thread": thread_writes.correction("Q3", text="No.")},
                {"resolve": lms.NewResolution(query_id="Q3")},
            ):
                assert course.refused("grace", None, **data).reason == "NO_SUCH_ITEM"
            seen.append([look(course, name) for name in ("tess", "cid")])
    assert seen[0] == seen[1]
    assert OPENINGS[0] in str(seen[0])
    assert LATER not in str(seen[0])


def test_a_conversation_that_is_passed_on_names_nobody_and_reaches_no_classmate(tmp_path: Path) -> None:
    seen = []
    for askers in (("ann", "bob", "ann"), ("bob", "ann", "bob")):
        with opened(tmp_path, "-".join(askers)) as course:
            converse(course, askers)
            course.accepted(askers[2], reply_in_thread=thread_writes.follow_up("Q3", with_earlier=True))
            passed = course.one("grace", lms.KIND_QUERY, "Q3").query
            assert [turn.text for turn in passed.earlier] == [OPENINGS[0]]
            assert passed.pseudonym != course.one("grace", lms.KIND_QUERY, "Q1").query.pseudonym
            course.accepted("grace", reply_in_thread=thread_writes.correction("Q3", text="More than half."))
            seen.append({name: reached_by(course, name) for name in ("grace", "cid")})
    assert seen[0] == seen[1]
    assert LATER not in str(seen[0]["cid"])
