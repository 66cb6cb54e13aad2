"""A linked group chat sees what is published for everybody, until the link ends."""

import hashlib

import pytest

from lms_cluster.errors import LmsError
from protos.command_pb2 import RemindOfDue, ResetPassword
from protos.lms_pb2 import (
    EVENT_KIND_ANNOUNCEMENT,
    EVENT_KIND_ASSIGNMENT_PUBLISHED,
    EVENT_KIND_DUE_SOON,
    KIND_ACCOUNT,
    KIND_ANNOUNCEMENT,
    KIND_ASSIGNMENT,
    KIND_QUERY,
    KIND_USER,
    NewAnnouncement,
    NewAssignment,
    NewDisabling,
    NewGroup,
    NewQuery,
    NewSubmission,
    NewTerm,
)
from tests.lms_cluster.course import START_MS, TUTOR, Course, at, token

pytestmark = pytest.mark.slow

DAY = 24 * 60 * 60 * 1000
GROUP = "(group 1)"


@pytest.fixture
def linked(course: Course) -> Course:
    course.accepted("grace", link_group=NewGroup(title="Raft, autumn", token_sha256=token(GROUP)))
    return course


def test_a_group_gets_what_is_for_everybody_and_nothing_about_single_people(linked: Course) -> None:
    late = NewAssignment(title="Logs", instructions="Secret", points=10, due=at(START_MS + 9 * DAY))
    late.opens.CopyFrom(at(START_MS + 5 * DAY))
    linked.accepted("grace", create_assignment=late)
    assignment = linked.assignment(due_ms=START_MS + 7 * DAY)
    linked.accepted("ann", submit=NewSubmission(assignment_id=assignment, text="Done."))
    linked.accepted("ann", ask=NewQuery(text="Why?", recipient=TUTOR))
    linked.accepted("grace", announce=NewAnnouncement(text="No lecture."))
    linked.now_ms = START_MS + 6 * DAY + 1
    linked.accepted("", remind_of_due=RemindOfDue(assignment_id=assignment))
    assert [event.kind for event in linked.events(GROUP)] == [
        EVENT_KIND_ASSIGNMENT_PUBLISHED,
        EVENT_KIND_ANNOUNCEMENT,
        EVENT_KIND_DUE_SOON,
    ]
    assert [each.id for each in linked.get(GROUP, kind=KIND_ANNOUNCEMENT).items] == ["N1"]
    linked.now_ms = START_MS
    unopened, _open = linked.get(GROUP, kind=KIND_ASSIGNMENT).items
    assert (unopened.assignment.instructions, unopened.assignment.submissions) == ("", 0)
    assert not linked.get(GROUP, kind=KIND_QUERY).items
    for _ in range(21):  # more than a student can ask in an hour
        linked.accepted(GROUP, ask=NewQuery(text="When?", recipient=TUTOR))
    with pytest.raises(LmsError, match="instructors"):
        linked.get(GROUP, kind=KIND_USER)
    assert linked.refused(GROUP, announce=NewAnnouncement(text="Hi")).reason == "WRONG_ROLE"


def test_a_group_is_no_user_of_the_classroom(linked: Course) -> None:
    assert GROUP not in [each.id for each in linked.get("root", kind=KIND_USER).items]
    code = {"username": GROUP, "code_sha256": hashlib.sha256(b"").digest()}
    reset = ResetPassword(code=code, lifetime_ms=DAY)  # type: ignore[arg-type]
    assert linked.refused("root", reset_password=reset).reason == "NO_SUCH_ITEM"


def test_a_token_that_is_in_use_links_no_second_group(linked: Course) -> None:
    linked.accepted("grace", link_group=NewGroup(title="Raft, spring", token_sha256=token("ann")))
    assert linked.get("ann", kind=KIND_ACCOUNT).items[0].user.username == "ann"


@pytest.mark.parametrize("end", ["instructor leaves", "new term"])
def test_the_link_ends_with_the_term_and_when_the_instructor_leaves(linked: Course, end: str) -> None:
    if end == "new term":
        linked.accepted("alan", start_term=NewTerm(name="Spring", starts=at(START_MS + DAY)))
    else:
        linked.accepted("root", set_disabled=NewDisabling(username="grace", disabled=True))
    assert linked.refused(GROUP, ask=NewQuery(text="When?", recipient=TUTOR)).reason == "SESSION_ENDED"
