from typing import Any

import pytest

from lms_cluster.classroom.questions.tutoring import passages_for
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.lms_cluster.course import Course

CLASS, STAFF, INSTRUCTORS = (
    lms.THREAD_AUDIENCE_CLASS,
    lms.THREAD_AUDIENCE_STAFF,
    lms.THREAD_AUDIENCE_INSTRUCTORS,
)
QUESTION = "Why does a quorum need a majority?"


class Forum:
    """Each write happens a second after the one before, and is about Q1 unless it names a thread."""

    def __init__(self, course: Course) -> None:
        self.course = course

    def start(self, who: str, text: str = QUESTION, audience: int = CLASS, **more: Any) -> str:
        self.course.now_ms += 1_000
        return self.course.accepted(who, start_thread={"text": text, "audience": audience, **more}).item.id

    def refusal(self, who: str, command: str, **data: Any) -> str:
        """Empty if the write is accepted."""
        self.course.now_ms += 1_000
        outcome = self.course.outcome(who, None, **{command: {"thread_id": "Q1", **data}})
        return LmsError.of(outcome).reason if outcome.HasField("refused") else ""

    def write(self, who: str, command: str, **data: Any) -> None:
        assert self.refusal(who, command, **data) == ""

    def reply(self, who: str, text: str, **more: Any) -> None:
        self.write(who, "reply_in_thread", text=text, **more)

    def moderate(self, action: str, post: int = 0, **more: Any) -> None:
        self.write("grace", "moderate_thread", action=f"MODERATION_{action}", post=post, **more)

    def read(self, who: str, id_: str = "Q1") -> lms.Thread:
        return self.course.one(who, lms.KIND_THREAD, id_).thread

    def texts(self, who: str, id_: str = "Q1") -> list[str]:
        return [post.text for post in self.read(who, id_).posts]

    def listed(self, who: str, selection: str = "UNSPECIFIED", **more: Any) -> list[str]:
        return self.course.ids(
            who, lms.KIND_THREAD, filter={"threads": f"THREAD_SELECTION_{selection}", **more}
        )

    def notified(self, who: str) -> list[str]:
        kinds = [lms.EventKind.Name(event.kind).rpartition("_")[2] for event in self.course.events(who)]
        return [kind for kind in kinds if kind not in ("STARTED", "CHANGED", "BACK")]

    def quotable(self) -> list[str]:
        with self.course.classroom.reading():
            return [each.text for each in passages_for(QUESTION, self.course.now_ms)]


@pytest.fixture
def forum(course: Course) -> Forum:
    course.add("cem", lms.ROLE_STUDENT)
    return Forum(course)
