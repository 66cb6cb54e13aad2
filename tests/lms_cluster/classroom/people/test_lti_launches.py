"""What a launch from the university's LMS opens, once a node has verified its signature."""

import json
from contextlib import suppress
from typing import Any

import pytest

from lms_cluster.classroom.invitations.join_requests import join_statuses
from lms_cluster.classroom.lti.members import People
from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.people.sign_in_links import users_without_access
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiMember
from storage.state.models.lti import LtiAccount
from storage.state.models.people import User
from tests.lms_cluster.classroom.privacy.conftest import erase
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow

ISSUER = "https://lms.example.edu"
PLATFORM = {"issuer": ISSUER, "client_id": "tool"} | {
    name: f"{ISSUER}/{name}" for name in ("authorization_url", "token_url", "keys_url")
}
NOOR = {"display_name": "Noor Lee", "email": "noor@example.edu", "sourced_id": "4711"}
STUDENT, INSTRUCTOR = lms.ROLE_STUDENT, lms.ROLE_INSTRUCTOR


def launch(
    course: Course, subject: str, role: int = STUDENT, browser: str = "", at: Any = None, **person: str
) -> str:
    """Returns who is signed in, "offered", or the reason of the refusal. `browser` is signed in before."""
    session = token(f"launch {len(course.log)}")
    place = {"issuer": ISSUER, "client_id": "tool", "deployment_id": "1", "context_id": "c1", "title": "Raft"}
    member = {"subject": subject, "role": role, "display_name": "Some Body", **person}
    data = {
        "member": member,
        "token_sha256": session,
        "session_sha256": token(browser),
        **place,
        **(at or {}),
    }
    if (outcome := course.outcome("", launch_by_lti=data)).HasField("refused"):
        return LmsError.of(outcome).reason
    with course.classroom.reading():
        return join_statuses([session])[0].session.user.username or "offered"


def connection(course: Course, reader: str = "root") -> lms.LtiConnection:
    return course.get(reader, lms.KIND_LTI_CONNECTION).items[0].lti_connection


def connect_course(course: Course, **place: str) -> None:
    assert launch(course, "admin", INSTRUCTOR, "root", place) == "offered"
    course.accepted("root", connect_lti_course={"number": connection(course).offered.number})


@pytest.fixture
def registered(course: Course) -> Course:
    course.accepted("root", connect_lti_platform={"platform": PLATFORM})
    course.accepted("root", import_roster={"rows": [{"username": "noor", "role": STUDENT, **NOOR}]})
    return course


@pytest.fixture
def connected(registered: Course) -> Course:
    connect_course(registered)
    return registered


def test_only_an_administrator_who_comes_from_a_course_can_connect_it(registered: Course) -> None:
    for browser in "", "grace", "ann":
        assert launch(registered, "other", INSTRUCTOR, browser) == "LTI_NO_COURSE"
    assert launch(registered, "admin", STUDENT, "root") == "LTI_NOT_INSTRUCTOR"
    assert not connection(registered).HasField("offered")

    assert launch(registered, "admin", INSTRUCTOR, "root") == "offered"
    first = connection(registered).offered.number
    assert launch(registered, "admin", INSTRUCTOR) == "LTI_NO_COURSE"
    assert launch(registered, "admin", INSTRUCTOR, "root", {"context_id": "c2"}) == "offered"
    assert registered.refused("root", connect_lti_course={"number": first}).reason == "LTI_OFFER_REPLACED"
    connect_course(registered)
    assert launch(registered, "admin", INSTRUCTOR) == "root"


def test_an_offer_that_was_not_confirmed_gives_nobody_the_administrators_account(registered: Course) -> None:
    assert launch(registered, "colleague", INSTRUCTOR, "root") == "offered"
    registered.add("rita", lms.ROLE_ADMINISTRATOR)
    number = connection(registered).offered.number
    assert registered.refused("rita", connect_lti_course={"number": number}).reason == "LTI_OFFER_REPLACED"
    assert launch(registered, "rita", INSTRUCTOR, "rita") == "offered"
    registered.accepted("rita", connect_lti_course={"number": connection(registered, "rita").offered.number})
    assert launch(registered, "colleague", INSTRUCTOR) == "LTI_ACCOUNT_UNPROVED"


@pytest.mark.parametrize(
    ("place", "reason"),
    [
        ({"context_id": "c2"}, "LTI_OTHER_COURSE"),
        ({"deployment_id": "2"}, "LTI_OTHER_COURSE"),
        ({"client_id": "another"}, "LTI_NOT_CONNECTED"),
        ({"issuer": "https://example.org"}, "LTI_NOT_CONNECTED"),
    ],
)
def test_a_launch_from_elsewhere_opens_nothing(connected: Course, place: dict, reason: str) -> None:
    assert launch(connected, "s1", **NOOR) == "noor"
    for subject, role, browser in ("s1", STUDENT, ""), ("new", INSTRUCTOR, ""), ("admin", INSTRUCTOR, "root"):
        assert launch(connected, subject, role, browser, place) == reason
    with connected.classroom.reading():
        assert User.get_or_none(username="some.body") is None


@pytest.mark.parametrize("role", [STUDENT, INSTRUCTOR, lms.ROLE_ASSISTANT])
def test_a_new_member_gets_one_account_with_their_role(connected: Course, role: int) -> None:
    assert (
        launch(connected, "s1", role) == launch(connected, "s1", role, display_name="Renamed") == "some.body"
    )
    assert launch(connected, "s2", role) == "some.body2"
    with connected.classroom.reading():
        assert User.get_by_id("some.body").role == role


def test_a_member_without_a_fitting_role_or_with_a_disabled_account_is_refused(connected: Course) -> None:
    assert launch(connected, "s1", lms.ROLE_UNSPECIFIED) == "LTI_NO_ROLE"
    assert launch(connected, "admin", STUDENT) == "LTI_NOT_STAFF"
    assert launch(connected, "s1", **NOOR) == "noor"
    connected.accepted("root", set_disabled={"username": "noor", "disabled": True})
    assert launch(connected, "s1") == "ACCOUNT_DISABLED"


@pytest.mark.parametrize(
    ("person", "if_unused", "if_used"),
    [
        (NOOR, "noor", "noor"),
        ({"email": "NOOR@example.edu"}, "noor", "LTI_ACCOUNT_UNPROVED"),
        ({"sourced_id": "04711"}, "noor", "LTI_ACCOUNT_UNPROVED"),
        ({"sourced_id": "4711", "email": "eve@example.edu"}, "LTI_ACCOUNT_UNPROVED", "LTI_ACCOUNT_UNPROVED"),
        ({"display_name": "Lee, Noor"}, "LTI_ACCOUNT_UNPROVED", "LTI_ACCOUNT_UNPROVED"),
        (
            {"display_name": "Noor Lee", "email": "nl7@uni.edu"},
            "LTI_ACCOUNT_UNPROVED",
            "LTI_ACCOUNT_UNPROVED",
        ),
        ({"role": INSTRUCTOR, **NOOR}, "noor.lee", "noor.lee"),
    ],
)
@pytest.mark.parametrize("is_used", [False, True])
def test_only_identifiers_link_an_account(
    connected: Course, person: dict, if_unused: str, if_used: str, is_used: bool
) -> None:
    if is_used:
        connected.sign_in("noor")
    assert launch(connected, "s1", **person) == (if_used if is_used else if_unused)


def test_the_identifiers_of_a_linked_account_open_nothing(connected: Course) -> None:
    assert launch(connected, "s1", **NOOR) == "noor"
    connected.sign_in("noor")
    assert launch(connected, "s2", **NOOR) == "LTI_ACCOUNT_UNPROVED"
    assert launch(connected, "s2", browser="noor", **NOOR) == "OTHER_SUBJECT"


@pytest.mark.parametrize(
    ("other", "links", "new"),
    [
        ({"display_name": "Eve"}, {"s1": "noor"}, ["s2"]),
        ({"display_name": "Noor Lee", "sourced_id": "5"}, {"s1": "noor"}, ["s2"]),
        ({"sourced_id": "4711"}, {}, []),
        ({"sourced_id": "4711", "email": "nl7@uni.edu"}, {}, []),
        ({"display_name": "Noor Lee"}, {}, []),
    ],
)
def test_one_identifier_is_enough_if_nobody_else_in_the_course_may_be_the_owner(
    registered: Course, other: dict, links: dict, new: list
) -> None:
    """In Moodle, people can type any student number into their profile."""
    registered.sign_in("noor")
    members = [
        LtiMember(subject="s1", role=STUDENT, sourced_id="4711"),
        LtiMember(subject="s2", role=STUDENT, **other),
    ]
    with registered.classroom.reading():
        matches = People().match(members, is_whole_course=True)
    assert (matches.links, [each.subject for each in matches.new]) == (links, new)


def test_who_has_another_address_in_the_lms_keeps_their_account(connected: Course) -> None:
    connected.sign_in("noor")
    assert launch(connected, "s1", browser="noor", display_name="Noor Lee", email="nl7@uni.edu") == "noor"
    assert launch(connected, "s2", display_name="Noor Lee", email="nl8@uni.edu") == "noor.lee"


def test_an_account_without_identifiers_is_linked_after_a_recent_sign_in(connected: Course) -> None:
    connected.now_ms += HOUR_MS
    assert launch(connected, "s1", browser="bob", display_name="Ann") == "LTI_ACCOUNT_UNPROVED"
    assert launch(connected, "s1", browser="ann", display_name="Ann") == "SIGN_IN_NOT_RECENT"
    connected.accepted("ann", end_session={})
    connected.sign_in("ann")
    assert launch(connected, "s1", browser="ann", display_name="Ann") == launch(connected, "s1") == "ann"
    connected.accepted("ann", end_session={"others": True})
    assert launch(connected, "s1") == "LTI_ACCOUNT_UNPROVED"
    connected.now_ms += HOUR_MS
    assert launch(connected, "s1", browser="ann") == "SIGN_IN_NOT_RECENT"


def test_the_next_person_at_a_computer_does_not_get_the_open_account(connected: Course) -> None:
    assert launch(connected, "s1", browser="ann") == "some.body"
    assert launch(connected, "s2", INSTRUCTOR, "root", display_name="Max Born") == "max.born"


def test_a_reset_of_the_account_ends_the_way_in_until_its_owner_comes(connected: Course) -> None:
    assert launch(connected, "eve", sourced_id="4711") == "noor"
    codes = [{"username": "noor", "code_sha256": token("l")}]
    connected.accepted("root", create_link_codes={"codes": codes, "lifetime_ms": DAY_MS})
    connected.accepted("", create_session={"link_code_sha256": token("l"), "token_sha256": token("noor")})
    assert launch(connected, "eve", sourced_id="4711") == "LTI_ACCOUNT_UNPROVED"
    assert launch(connected, "s1", browser="noor", **NOOR) == launch(connected, "s1") == "noor"


def test_a_linked_member_needs_no_sign_in_link(connected: Course) -> None:
    session = token(f"launch {len(connected.log)}")
    assert launch(connected, "s1", **NOOR) == "noor"
    connected.apply(connected.command("", token_sha256=session, end_session={}))
    with connected.classroom.reading():
        assert users_without_access(connected.now_ms) == []


def test_a_new_term_needs_its_own_course_and_past_students_can_still_read(connected: Course) -> None:
    assert (launch(connected, "s1", **NOOR), launch(connected, "s2")) == ("noor", "some.body")
    connected.accepted("grace", start_term={"name": "Spring", "starts": at(connected.now_ms + DAY_MS)})
    assert not connection(connected).HasField("course")
    assert (launch(connected, "s1"), launch(connected, "new", INSTRUCTOR)) == ("noor", "LTI_NO_COURSE")

    connect_course(connected, context_id="c2")
    assert launch(connected, "s1") == "noor"
    assert launch(connected, "s2", at={"context_id": "c2"}) == "some.body"
    with connected.classroom.reading():
        assert [User.get_by_id(name).left_term for name in ("noor", "some.body")] == [1, 0]


def test_staff_keep_their_way_in_until_the_new_term_has_a_course(connected: Course) -> None:
    assert launch(connected, "t", INSTRUCTOR) == "some.body"
    connected.accepted("grace", start_term={"name": "Spring", "starts": at(connected.now_ms + DAY_MS)})
    assert (launch(connected, "t", INSTRUCTOR), launch(connected, "admin", INSTRUCTOR)) == (
        "some.body",
        "root",
    )
    assert (
        launch(connected, "t")
        == launch(connected, "t", INSTRUCTOR, at={"context_id": "c2"})
        == "LTI_NO_COURSE"
    )
    for context_id, is_past in ("c1", True), ("c2", False):
        assert launch(connected, "admin", INSTRUCTOR, "root", {"context_id": context_id}) == "offered"
        assert connection(connected).offered.of_past_term == is_past
    connect_course(connected, context_id="c2")
    assert launch(connected, "t", INSTRUCTOR) == "LTI_OTHER_COURSE"


def test_a_confirmation_gives_no_earlier_visitor_the_administrators_account(connected: Course) -> None:
    assert launch(connected, "t", INSTRUCTOR) == "some.body"
    connected.accepted("root", disconnect_lti={})
    assert launch(connected, "visitor", INSTRUCTOR, "root") == "offered"
    assert launch(connected, "t", INSTRUCTOR, "root") == "offered"
    connected.accepted("root", connect_lti_course={"number": connection(connected).offered.number})
    assert launch(connected, "visitor", INSTRUCTOR, display_name="Eve") == "eve"


def test_everybody_has_their_account_again_after_a_mistaken_disconnection(connected: Course) -> None:
    assert launch(connected, "s1") == "some.body"
    for reason in "LTI_NO_COURSE", "LTI_NOT_CONNECTED":
        connected.accepted("root", disconnect_lti={})
        assert launch(connected, "s1") == reason
    connected.accepted("root", connect_lti_platform={"platform": PLATFORM})
    connect_course(connected)
    assert launch(connected, "s1") == "some.body"


def test_the_ids_of_one_platform_open_nothing_at_another(connected: Course) -> None:
    assert launch(connected, "7", **NOOR) == "noor"
    other = {"issuer": "https://moodle.example.edu"}
    for _ in range(2):
        connected.accepted("root", disconnect_lti={})
    connected.accepted("root", connect_lti_platform={"platform": PLATFORM | other})
    connect_course(connected, **other)
    assert launch(connected, "7", at=other) == "some.body"


def test_a_registration_code_works_once_and_expires(course: Course) -> None:
    def register(code: str) -> str:
        outcome = course.outcome("", register_lti_platform={"code_sha256": token(code), "platform": PLATFORM})
        return outcome.details.reason

    course.accepted("root", allow_lti_registration={"code_sha256": token("old").hex()})
    course.now_ms += 7 * DAY_MS
    assert register("old") == "LTI_CODE_USED"
    course.accepted("root", allow_lti_registration={"code_sha256": token("new").hex()})
    assert [register(code) for code in ("wrong", "new", "new")] == ["LTI_CODE_USED", "", "LTI_CODE_USED"]


@pytest.mark.parametrize("url", ["http://lms.example.edu/keys", "http://127.0.0.1/keys", "keys", ""])
def test_a_platforms_addresses_are_encrypted(course: Course, url: str) -> None:
    refused = course.refused("root", connect_lti_platform={"platform": PLATFORM | {"keys_url": url}})
    assert refused.reason == "INVALID_FIELD"


def test_only_staff_read_the_connection_and_nobody_reads_the_ids_of_others(connected: Course) -> None:
    assert launch(connected, "id-at-the-lms", **NOOR) == "noor"
    for reader in "root", "grace", "ann":
        read = ""
        for kind in COLLECTIONS:
            with suppress(LmsError):
                read += str(connected.get(reader, kind))
        assert "id-at-the-lms" not in read
        assert ("Raft" in read) == (ISSUER in read) == (reader != "ann")


def test_the_export_has_the_platforms_id_and_the_erasure_removes_it(connected: Course) -> None:
    assert launch(connected, "id-at-the-lms", **NOOR) == "noor"
    connected.sign_in("noor")
    with connected.classroom.reading():
        (link,) = json.loads(own_data(principal_of(token("noor")), connected.now_ms))["lti_account"]
    assert (link["subject"], link["issuer"]) == ("id-at-the-lms", ISSUER)
    erase(connected, "noor")
    with connected.classroom.reading():
        assert [each.user_id for each in LtiAccount.select()] == ["root"]
        assert "id-at-the-lms" not in "".join(LtiAccount._meta.database.connection().iterdump())
