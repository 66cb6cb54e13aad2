"""No command releases a draft as a side effect, not even a new one that forgets about drafts."""

import pytest

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import COMMANDS
from protos import lms_pb2 as lms
from storage.state.models.grading import GradeVersion
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


def careless_command(_: object, context: ApplyContext) -> lms.PostResponse:
    GradeVersion.update(released_ms=context.now_ms).where(GradeVersion.released_ms.is_null()).execute()
    return context.accepted()


@pytest.mark.parametrize("change", ["points", "feedback", "files"])
def test_a_command_that_would_show_a_draft_is_refused(
    course: Course, monkeypatch: pytest.MonkeyPatch, change: str
) -> None:
    course.grade(course.submission("ann", course.assignment()), points=15)
    course.release("A1")
    changes = {"points": 3, "feedback": "Copied?", "files": [course.upload("grace", b"Notes")]}
    course.accepted(
        "grace", grade={"submission_id": "S1", "version": 1, "points": 15, change: changes[change]}
    )
    before = course.one("ann", lms.KIND_GRADE, "S1")
    monkeypatch.setattr(COMMANDS["announce"], "handler", careless_command)
    assert course.refused("grace", announce={}).reason == "WOULD_RELEASE_DRAFT"
    assert course.one("ann", lms.KIND_GRADE, "S1") == before
