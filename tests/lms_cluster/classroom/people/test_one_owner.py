"""Links, approved requests and passwords never leave two people in an account."""

from itertools import product

import pytest

from lms_cluster.classroom.people.groups import linked_groups
from lms_cluster.classroom.people.sign_in_links import users_without_access
from lms_cluster.classroom.times import DAY_MS
from protos import lms_pb2 as lms
from storage.state.models.people import Session, User
from tests.lms_cluster.classroom.invitations.joining import (
    approve,
    ask,
    code_of,
    import_roster,
    invite,
    signed_in,
    status,
    verdicts,
)
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.course import HASH, Course, token

pytestmark = pytest.mark.slow


def make_link(course: Course, username: str = "cleo") -> None:
    code = {"username": username, "code_sha256": token("link")}
    course.accepted("root", create_link_codes={"codes": [code], "lifetime_ms": DAY_MS})


def open_link(course: Course, chat: str, version: int = 10) -> bool:
    session = {"link_code_sha256": token("link"), "token_sha256": token(chat)}
    return course.outcome("", version=version, create_session=session).HasField("accepted")


def enter(course: Course, chat: str, way: str) -> None:
    make_link(course)
    if way == "link":
        assert open_link(course, chat)
    else:
        ask(course, chat, "Cleo Park")
        assert approve(
            course, "root", status(course, chat).id, "cleo", take_over=way == "take-over", code=code_of(chat)
        )


@pytest.mark.parametrize("ways", list(product(["link", "approval"], ["link", "take-over"])), ids=", ".join)
def test_whoever_gets_an_account_is_alone_in_it(course: Course, ways: tuple[str, str]) -> None:
    import_roster(course)
    invite(course)
    for chat, way in zip(("first", "second"), ways, strict=True):
        enter(course, chat, way)
        assert not open_link(course, "somebody else")
        with course.classroom.reading():
            sessions = [bytes(each.token_sha256) for each in Session.select().where(Session.user == "cleo")]
            assert (sessions, User.get_by_id("cleo").password_hash) == ([token(chat)], "")
        course.accepted(chat, set_password={"password_hash": HASH})


def test_under_earlier_rules_a_valid_link_reserves_its_account(course: Course) -> None:
    import_roster(course)
    invite(course)
    ask(course, "phone", "Cleo Park 47110")
    make_link(course)
    decisions = {"approvals": [{"id": "J1", "username": "cleo"}]}
    assert course.refused("grace", version=15, decide_join_requests=decisions).reason == "ACCOUNT_HAS_LINK"


def test_while_a_link_is_valid_the_student_number_is_no_proof(course: Course) -> None:
    import_roster(course)
    invite(course)
    ask(course, "phone", "Cleo Park 47110")
    assert verdicts(course) == {"J1": "EXACT"}
    make_link(course)
    assert verdicts(course) == {"J1": "UNPROVED"}
    decisions = {"approvals": [{"id": "J1", "username": "cleo"}]}
    for staff in ("grace", "root"):
        assert course.refused(staff, decide_join_requests=decisions).reason == "CONFIRMATION_CODE_NEEDED"
    assert approve(course, "grace", "J1", "cleo", code=code_of("phone")) == 1
    assert not open_link(course, "somebody else")


def test_a_repeated_sign_in_keeps_the_password_that_was_chosen_since(course: Course) -> None:
    import_roster(course)
    enter(course, "phone", "link")
    course.accepted("phone", set_password={"password_hash": HASH})
    assert open_link(course, "phone")
    assert not course.one("root", lms.KIND_USER, "cleo").user.without_password


@pytest.mark.parametrize(("username", "version"), [("root", 10), ("ann", 9)], ids=["own", "earlier rules"])
def test_an_own_link_or_one_under_earlier_rules_signs_nobody_out(
    course: Course, username: str, version: int
) -> None:
    make_link(course, username)
    assert open_link(course, "phone", version)
    assert signed_in(course, username) == signed_in(course, "phone") == username


def test_an_assistant_approves_only_new_accounts(course: Course) -> None:
    course.add("tom", lms.ROLE_ASSISTANT)
    import_roster(course)
    invite(course)
    ask(course, "second chat", "Cleo Park")
    ask(course, "guest", "Gus Guest")
    decisions = {"approvals": [{"id": "J1", "username": "cleo"}]}
    assert course.refused("tom", decide_join_requests=decisions).reason == "APPROVAL_NOT_ALLOWED"
    assert approve(course, "tom", "J2", "") == 1
    assert course.accepted("tom", version=9, decide_join_requests=decisions).added == 1


@pytest.mark.parametrize("erased", [False, True], ids=["disabled", "erased"])
@pytest.mark.parametrize("reset", [False, True], ids=["link", "reset"])
def test_a_link_ends_with_the_rights_of_its_author(course: Course, erased: bool, reset: bool) -> None:
    import_roster(course)
    course.add("boss", lms.ROLE_ADMINISTRATOR)
    if reset:
        code = {"username": "cleo", "code_sha256": token("link")}
        course.accepted("root", reset_password={"code": code, "lifetime_ms": DAY_MS})
    else:
        make_link(course)
    course.accepted("boss", rename_user={"username": "root", "new_username": "rita"})
    if erased:
        erase(course, "rita", by="boss")
    else:
        course.accepted("boss", set_disabled={"username": "rita", "disabled": True})
    assert not open_link(course, "phone")
    with course.classroom.reading():
        assert "cleo" in users_without_access(course.now_ms)


def test_a_new_password_ends_a_link_that_was_made_from_inside_the_account(course: Course) -> None:
    make_link(course, "root")
    course.accepted("root", set_password={"password_hash": HASH})
    assert not open_link(course, "somebody who knew the old password")


@pytest.mark.parametrize("version", [9, 10])
def test_a_group_is_unlinked_when_its_instructor_becomes_an_assistant(course: Course, version: int) -> None:
    course.accepted("grace", link_group={"title": "Class", "token_sha256": token("group")})
    course.accepted("root", version=version, change_staff={"username": "grace", "role": lms.ROLE_ASSISTANT})
    with course.classroom.reading():
        assert bool(linked_groups()) == (version == 9)
