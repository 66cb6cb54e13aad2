"""An administrator who becomes an instructor as well."""

import pytest

from protos.command_pb2 import AddUser, ResetPassword
from protos.lms_pb2 import (
    EVENT_KIND_QUERY_ASKED,
    KIND_ACCOUNT,
    KIND_AUDIT,
    KIND_ERASURE,
    KIND_QUERY,
    KIND_TUTOR_TURN,
    KIND_USER,
    ROLE_ADMINISTRATOR,
    ROLE_INSTRUCTOR,
    ROLE_STUDENT,
    Kind,
    NewAssignment,
    NewDisabling,
    NewReveal,
    NewRoster,
    NewTeaching,
    RosterRow,
)
from tests.lms_cluster.classroom.people.accounts import code
from tests.lms_cluster.course import HASH, Course, at

pytestmark = pytest.mark.slow


def teach(course: Course) -> None:
    course.accepted("root", start_teaching=NewTeaching())


def test_an_administrator_who_teaches_is_an_instructor_who_administers(course: Course) -> None:
    user = course.accepted("root", start_teaching=NewTeaching()).item.user
    assert (user.username, user.role, user.administers) == ("root", ROLE_INSTRUCTOR, True)
    assert course.one("root", KIND_ACCOUNT, "root").user == user


def test_the_open_session_has_the_permissions_of_both_roles(course: Course) -> None:
    assignment = NewAssignment(title="Elections", points=20, due=at(course.now_ms + 3_600_000))
    new = AddUser(username="cid", display_name="Cid", role=ROLE_STUDENT, password_hash=HASH)
    assert course.refused("root", create_assignment=assignment).reason == "WRONG_ROLE"
    teach(course)
    assert course.accepted("root", create_assignment=assignment).item.id == "A1"
    assert course.accepted("root", add_user=new).item.id == "cid"


@pytest.mark.parametrize("username", ["grace", "ann"])
def test_nobody_else_gets_another_role(course: Course, username: str) -> None:
    before = course.one("root", KIND_USER, username)
    assert course.refused(username, start_teaching=NewTeaching()).reason == "WRONG_ROLE"
    assert course.one("root", KIND_USER, username) == before


def test_teaching_again_changes_nothing_in_the_account(course: Course) -> None:
    teach(course)
    course.question("ann")
    seen = [event.kind for event in course.events("root")]
    teach(course)
    assert [event.kind for event in course.events("root")] == seen == [EVENT_KIND_QUERY_ASKED]


def test_both_roles_see_what_either_sees_and_nothing_more(course: Course) -> None:
    course.question("ann")
    course.submission("bob", course.assignment())
    of_administrator = course.ids("root", KIND_AUDIT)
    teach(course)
    for kind in (
        kind for kind in Kind.values() if kind not in (0, KIND_ACCOUNT, KIND_AUDIT, KIND_ERASURE, KIND_USER)
    ):
        if kind == KIND_TUTOR_TURN:  # only for students
            assert course.refusal("root", kind).reason == course.refusal("alan", kind).reason == "WRONG_ROLE"
            continue
        seen = str(course.get("root", kind).items).replace('own_name: "Root"', 'own_name: "Alan"')
        assert seen == str(course.get("alan", kind).items), Kind.Name(kind)
    assert set(of_administrator) < set(course.ids("root", KIND_AUDIT))
    assert course.refusal("grace", KIND_AUDIT).reason == "WRONG_ROLE"


def test_who_asked_is_only_shown_for_a_reason_that_is_recorded(course: Course) -> None:
    question = course.question("ann")
    teach(course)
    assert "ann" not in str(course.one("root", KIND_QUERY, question))
    revealed = course.accepted("root", reveal=NewReveal(query_id=question, reason="A threat."))
    assert revealed.item.user.username == "ann"
    record = course.get("root", KIND_AUDIT, filter={"object": question}).items[0].audit
    assert (record.username, record.detail) == ("root", "A threat.")


def test_only_what_happens_from_then_on_is_notified(course: Course) -> None:
    course.question("ann", text="Before?")
    course.announcement()
    teach(course)
    course.question("ann", text="After?")
    assert [event.item.query.text for event in course.events("root")] == ["After?"]


def test_the_account_is_found_by_both_roles(course: Course) -> None:
    teach(course)
    assert course.ids("root", KIND_USER, filter={"words": "administrators"}) == ["root"]
    assert course.ids("root", KIND_USER, filter={"words": "instructors"}) == ["alan", "grace", "root"]


def test_an_operator_can_still_reset_the_password(course: Course) -> None:
    reset = ResetPassword(code=code("root"), lifetime_ms=1_000)
    teach(course)
    assert course.accepted("", reset_administrator=reset).link_codes[0].username == "root"
    reset = ResetPassword(code=code("grace"), lifetime_ms=1_000)
    assert course.refused("", reset_administrator=reset).reason == "NOT_ADMINISTRATOR"


def test_the_last_administrator_cannot_be_disabled(course: Course) -> None:
    teach(course)
    disabling = NewDisabling(username="root", disabled=True)
    assert course.refused("root", set_disabled=disabling).reason == "OWN_ACCOUNT_DISABLED"
    assert course.refused("grace", set_disabled=disabling).reason == "WRONG_ROLE"


@pytest.mark.parametrize("role", [ROLE_INSTRUCTOR, ROLE_ADMINISTRATOR])
def test_a_roster_may_name_either_role(course: Course, role: int) -> None:
    teach(course)
    row = RosterRow(username="root", display_name="Root")
    row.role = role  # type: ignore[assignment]
    assert course.accepted("root", import_roster=NewRoster(rows=[row])).unchanged == 1
    row.role = ROLE_STUDENT
    refusal = course.refused("root", import_roster=NewRoster(rows=[row]))
    assert [violation.field for violation in refusal.violations] == ["rows[0].role"]
    assert course.one("root", KIND_ACCOUNT, "root").user.administers


def test_the_state_hash_covers_both_roles(course: Course) -> None:
    before = course.classroom.state_hash()
    teach(course)
    taught = course.classroom.state_hash()
    assert before != taught
