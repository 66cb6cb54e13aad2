"""Whose account a person gets whom the OpenID provider has confirmed."""

import json
from typing import Any

import pytest

from lms_cluster.classroom.invitations.join_requests import join_statuses
from lms_cluster.classroom.people.sign_in_links import users_without_access
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data
from lms_cluster.classroom.times import DAY_MS, HOUR_MS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.limits import RECONNECTION_DAYS
from tests.lms_cluster.classroom.invitations.joining import code_of
from tests.lms_cluster.course import HASH, Course, at, token

pytestmark = pytest.mark.slow

ISSUER = "https://login.example.edu"
LINK = {"username": "tom", "code_sha256": token("link")}


def identity(subject: str, **claim: Any) -> dict[str, Any]:
    return {"issuer": ISSUER, "subject_sha256": token(subject), **claim}


def status(course: Course, session: str) -> str:
    """The user of the session, the id of its request to join, or nothing."""
    with course.classroom.reading():
        (found,) = join_statuses([token(session)])
    return found.session.user.username or found.id


def sign_in(course: Course, subject: str, name: str = "Some Body", **claim: Any) -> str:
    """The status of the session with the name of the subject, or the reason of the refusal."""
    course.outcome(subject, end_session={})
    request = {
        "token_sha256": token(subject),
        "introduction": name,
        "display_name": name,
        "username": "some.body",
    }
    outcome = course.outcome(
        "", sign_in_by_provider={"identity": identity(subject, **claim), "request": request}
    )
    return LmsError.of(outcome).reason if outcome.HasField("refused") else status(course, subject)


def enroll(course: Course, username: str, **row: Any) -> None:
    rows = [{"username": username, "display_name": f"{username} Lee", "role": lms.ROLE_STUDENT, **row}]
    course.accepted("root", import_roster={"rows": rows})


@pytest.mark.parametrize(
    ("claim", "expected"),
    [
        ({"username": "noor"}, "noor"),
        ({"email": "NOOR@example.edu"}, "noor"),
        ({"sourced_id": "4711"}, "noor"),
        ({"username": "nobody"}, "J1"),
        ({"email": "family@example.org"}, "J1"),
        ({"sourced_id": "0"}, "J1"),
        ({}, "J1"),
        ({"has_unverified_email": True}, "EMAIL_NOT_VERIFIED"),
        ({"username": "root"}, "ADMINISTRATOR_NOT_CONNECTED"),
        ({"username": "ida"}, "ACCOUNT_DISABLED"),
    ],
)
def test_a_claim_opens_only_the_one_account_that_it_names(course: Course, claim, expected: str) -> None:
    enroll(course, "noor", email="Noor@example.edu", sourced_id="04711")
    for sibling in ("ida", "max"):
        enroll(course, sibling, email="family@example.org")
    course.accepted("root", set_disabled={"username": "ida", "disabled": True})
    assert sign_in(course, "one", **claim) == expected


def open_link(course: Course) -> None:
    course.accepted("root", create_link_codes={"codes": [LINK], "lifetime_ms": 600_000})
    course.accepted("", create_session={"link_code_sha256": token("link"), "token_sha256": token("tom")})


@pytest.mark.parametrize("role", [lms.ROLE_STUDENT, lms.ROLE_INSTRUCTOR, lms.ROLE_ASSISTANT])
@pytest.mark.parametrize("way", ["link", "provider"])
def test_no_claim_opens_an_account_that_somebody_has_used(course: Course, role: int, way: str) -> None:
    def try_claims(username: str) -> None:
        for claim in {"username": username}, {"email": "tom@example.edu"}, {"sourced_id": "4711"}:
            for issuer in ISSUER, "https://new.example.edu":
                result = sign_in(course, "namesake", issuer=issuer, **claim)
                assert result.startswith("J" if role == lms.ROLE_STUDENT else "STAFF_NOT_CONNECTED")

    enroll(course, "tom", role=role, email="tom@example.edu", sourced_id="4711")
    if way == "link":
        open_link(course)
    else:
        sign_in(course, "tom", username="tom")
    try_claims("tom")
    assert status(course, "tom") == "tom"
    course.accepted("tom", end_session={})
    try_claims("tom")
    course.accepted("root", reset_password={"code": LINK})
    try_claims("tom")
    course.accepted("root", rename_user={"username": "tom", "new_username": "tlee"})
    try_claims("tlee")


def test_only_an_administrator_gives_a_used_account_to_the_request_that_claims_it(course: Course) -> None:
    assert sign_in(course, "one", "Other Name (bob)", username="bob") == "J1"
    request = course.one("grace", lms.KIND_JOIN_REQUEST, "J1").join_request
    assert request.match in (lms.JOIN_MATCH_TAKEN, lms.JOIN_MATCH_UNCLEAR)
    approval = {"id": "J1", "username": "bob"}
    assert not course.accepted("root", decide_join_requests={"approvals": [approval]}).added
    decision = {"approvals": [approval | {"take_over": True, "code": code_of("one")}]}
    assert course.refused("grace", decide_join_requests=decision).reason == "TAKE_OVER_NOT_ALLOWED"
    course.accepted("root", decide_join_requests=decision)
    assert (sign_in(course, "one"), status(course, "bob")) == ("bob", "")


def test_a_namesake_connects_an_account_of_their_own(course: Course) -> None:
    course.accepted("ann", connect_provider={"identity": identity("one", username="bob")})
    assert sign_in(course, "one", username="bob") == "ann"


@pytest.mark.parametrize("sign", [{"email": "other@example.edu"}, {"sourced_id": "4711"}])
def test_a_roster_gives_a_used_account_to_no_namesake(course: Course, sign: dict[str, str]) -> None:
    enroll(course, "tom")
    open_link(course)
    row = {"username": "tom", "display_name": "Tom Other", "role": lms.ROLE_STUDENT, **sign}
    assert "belongs to tom Lee" in str(course.refused("root", import_roster={"rows": [row]}))
    enroll(course, "tom", **sign)


def test_after_the_connection_only_the_subject_counts_until_a_reset(course: Course) -> None:
    course.accepted("bob", connect_provider={"identity": identity("one", username="bob")})
    course.accepted("root", rename_user={"username": "bob", "new_username": "robert"})
    assert sign_in(course, "one", username="ann") == "robert"
    assert sign_in(course, "one", has_unverified_email=True) == "robert"
    with course.classroom.reading():
        exported = json.loads(own_data(principal_of(token("one")), course.now_ms))
    assert exported["provider_account"][0]["issuer"] == ISSUER
    course.accepted("one", end_session={})
    with course.classroom.reading():
        assert users_without_access(course.now_ms) == []
    course.accepted("root", reset_password={"code": {"username": "robert", "code_sha256": token("link")}})
    assert sign_in(course, "one", username="bob") == "J1"


def test_a_name_of_a_past_term_may_be_somebody_elses_now(course: Course) -> None:
    enroll(course, "noor", email="noor@example.edu", sourced_id="4711")
    course.accepted("root", start_term={"name": "Next", "starts": at(course.now_ms)})
    assert sign_in(course, "one", username="noor") == "J1"
    assert sign_in(course, "two", email="noor@example.edu") == "J2"
    assert sign_in(course, "three", sourced_id="4711") == "noor"


def test_a_stranger_waits_and_the_approval_connects_a_student(course: Course) -> None:
    assert sign_in(course, "one", username="sbody") == "J1"
    assert sign_in(course, "one", username="sbody") == "J2"
    assert course.ids("grace", lms.KIND_JOIN_REQUEST) == ["J2"]
    assert course.ids("grace", lms.KIND_INVITATION) == []
    for username in ("grace", "root"):
        assert course.events(username)[-1].item.invitation.waiting == 1
    course.accepted("grace", decide_join_requests={"approvals": [{"id": "J2"}]})
    assert status(course, "one") == sign_in(course, "one") == "some.body"
    assert course.one("root", lms.KIND_USER, "some.body").user.role == lms.ROLE_STUDENT


def test_an_open_invitation_admits_no_stranger_and_a_closed_one_takes_no_request(course: Course) -> None:
    code = course.accepted("grace", set_invitation={"admission": lms.ADMISSION_OPEN}).item.invitation.code
    names = {"introduction": "Jo Smith", "display_name": "Jo Smith", "username": "jo.smith"}
    course.accepted("", ask_to_join={"code": code, "token_sha256": token("jo"), **names})
    # At the university, the name that was made for Jo is that of somebody else.
    assert sign_in(course, "one", username="jo.smith") == "J1"
    assert status(course, "jo") == "jo.smith"
    course.accepted("root", rename_user={"username": "jo.smith", "new_username": "jsmith7"})
    assert sign_in(course, "seven", username="jsmith7") == "J2"
    course.accepted("grace", set_invitation={"off": True})
    assert sign_in(course, "two") == "NOT_ON_ROSTER"
    assert sign_in(course, "two", username="bob") == "ACCOUNT_IN_USE"
    enroll(course, "noor")
    assert sign_in(course, "two", username="noor") == "noor"


def test_a_name_that_a_stranger_has_chosen_is_no_clear_match(course: Course) -> None:
    enroll(course, "noor")
    assert sign_in(course, "one", "Noor Lee", username="other") == "J1"
    request = course.one("grace", lms.KIND_JOIN_REQUEST, "J1").join_request
    assert (request.match, request.candidates[0].username) == (lms.JOIN_MATCH_UNPROVED, "noor")
    approval = {"id": "J1", "username": "noor"}
    refusal = course.refused("grace", decide_join_requests={"approvals": [approval]})
    assert refusal.reason == "CONFIRMATION_CODE_NEEDED"
    course.accepted("grace", decide_join_requests={"approvals": [approval | {"code": code_of("one")}]})
    assert sign_in(course, "one") == "noor"


def test_without_a_roster_a_student_who_came_in_another_way_is_not_called_new(course: Course) -> None:
    code = course.accepted("grace", set_invitation={"admission": lms.ADMISSION_OPEN}).item.invitation.code
    names = {"introduction": "Liz Wu", "display_name": "Liz Wu", "username": "liz.wu"}
    course.accepted("", ask_to_join={"code": code, "token_sha256": token("liz"), **names})
    course.accepted("grace", decide_join_requests={"approvals": [{"id": sign_in(course, "one", "Jo Smith")}]})
    for name, expected in [
        ("Liz Wu (ew9)", lms.JOIN_MATCH_UNCLEAR),
        ("Mei Wu (ew9)", lms.JOIN_MATCH_UNCLEAR),
        ("Jo Smith (js1)", lms.JOIN_MATCH_UNCLEAR),
        ("Tim Smith (ts2)", lms.JOIN_MATCH_NEW),
    ]:
        request = course.one("grace", lms.KIND_JOIN_REQUEST, sign_in(course, "two", name)).join_request
        assert request.match == expected, name


def test_users_connect_a_free_subject_and_a_new_password_ends_one_without_a_match(course: Course) -> None:
    course.accepted("root", connect_provider={"identity": identity("one")})
    course.accepted("bob", connect_provider={"identity": identity("two", username="bob")})
    enroll(course, "noor")
    for username, other, reason in [
        ("ann", identity("one"), "SUBJECT_OF_ANOTHER"),
        ("ann", identity("three", username="noor"), "SUBJECT_OF_ANOTHER"),
        ("root", identity("three"), "OTHER_SUBJECT"),
    ]:
        assert course.refused(username, connect_provider={"identity": other}).reason == reason
    assert sign_in(course, "one") == status(course, "root") == "root"
    for username in ("root", "bob"):
        course.accepted(username, set_password={"password_hash": HASH})
    assert (sign_in(course, "one"), sign_in(course, "two")) == ("J1", "bob")


def test_an_own_link_adds_a_session_and_ends_nothing(course: Course) -> None:
    link = {"code_sha256": token("link"), "lifetime_ms": 600_000}
    assert course.refused("bob", create_own_link=link).reason == "NOT_CONNECTED"
    course.accepted("bob", connect_provider={"identity": identity("one")})
    sign_in(course, "one")
    course.accepted("one", create_own_link=link)
    course.accepted("", create_session={"link_code_sha256": token("link"), "token_sha256": token("phone")})
    assert status(course, "one") == status(course, "phone") == sign_in(course, "one") == "bob"


@pytest.mark.parametrize(("signs_out", "expected"), [("one", ""), ("bob", "bob")])
def test_an_own_link_ends_with_the_session_that_made_it(
    course: Course, signs_out: str, expected: str
) -> None:
    course.accepted("bob", connect_provider={"identity": identity("one")})
    sign_in(course, "one")
    course.accepted("one", create_own_link={"code_sha256": token("link"), "lifetime_ms": 600_000})
    course.accepted(signs_out, end_session={})
    course.outcome("", create_session={"link_code_sha256": token("link"), "token_sha256": token("phone")})
    assert status(course, "phone") == expected


@pytest.mark.parametrize(("author", "end"), [("bob", "end_session"), ("", "revoke_secrets")])
def test_an_authentication_for_another_service_ends_with_the_sign_out_too(
    course: Course, author: str, end: str
) -> None:
    began = course.now_ms
    old = identity("one", authenticated_ms=began - HOUR_MS)
    assert course.refused("bob", connect_provider={"identity": old}).reason == "NOT_AUTHENTICATED_ANEW"
    course.accepted(
        "bob", connect_provider={"identity": identity("one", authenticated_ms=began, profile_sha256=b"p")}
    )
    course.now_ms += 2 * HOUR_MS
    course.accepted(author, **{end: {}})
    if end == "revoke_secrets":
        course.sign_in("root")
        course.accepted("root", allow_reconnection={})
    assert sign_in(course, "one", authenticated_ms=began + HOUR_MS) == "NOT_AUTHENTICATED_ANEW"
    assert sign_in(course, "one", authenticated_ms=course.now_ms - 60_000) == "bob"


@pytest.mark.parametrize(
    ("meanwhile", "expected"),
    [
        ("nothing", "bob"),
        ("a month", "SUBJECT_CHANGED"),
        ("a recovery", "SUBJECT_CHANGED"),
        ("a term", "J1"),
        ("a reset", "J1"),
        ("a twin", "J1"),
    ],
)
def test_a_reconnection_is_for_one_current_connection(course: Course, meanwhile: str, expected: str) -> None:
    claims = {"username": "bob", "profile_sha256": token("profile")}
    course.accepted("bob", connect_provider={"identity": identity("one", **claims)})
    course.accepted("root", allow_reconnection={})
    match meanwhile:
        case "a month":
            course.now_ms += RECONNECTION_DAYS * DAY_MS
        case "a recovery":
            course.accepted("", revoke_secrets={})
        case "a term":
            course.accepted("root", start_term={"name": "Next", "starts": at(course.now_ms)})
        case "a reset":
            course.accepted("root", reset_password={"code": LINK | {"username": "bob"}})
        case "a twin":
            course.accepted("ann", connect_provider={"identity": identity("twin", **claims)})
    assert sign_in(course, "two", issuer="https://new.example.edu", **claims) == expected


def test_a_connection_without_a_profile_is_given_to_nobody(course: Course) -> None:
    course.accepted("bob", connect_provider={"identity": identity("one", username="bob")})
    assert [each.id for each in course.accepted("root", allow_reconnection={}).items] == ["bob"]
    assert sign_in(course, "two", username="bob") == "J1"


@pytest.mark.parametrize(
    ("address", "claims", "expected"),
    [
        ("lee@mail.org", {}, "J1"),
        ("lee@mail.org", {"display_name": "Tom Lee"}, "J1"),
        ("lee@mail.org", {"display_name": "Gina Lee"}, "J1"),
        ("Lee@mail.org", {"display_name": "Gina Lee", "stated_address": "lee@example.edu"}, "J1"),
        ("gina@mail.org", {"display_name": "Gina Lee", "stated_address": "lee@example.edu"}, "J1"),
        ("g.lee2@example.edu", {"display_name": "Gina Lee", "stated_address": "g.lee@example.edu"}, "J1"),
        ("gina@mail.org", {"display_name": "Tom Lee"}, "J1"),
        ("", {"display_name": "Tom Lee"}, "J1"),
        ("", {"display_name": "Lee, Gina M.", "stated_address": "lee@example.edu"}, "lee"),
        ("lee@ample.edu", {}, "J1"),
        ("Lee@mail.org", {"addresses": ["lee@mail.org"]}, "lee"),
        ("Lee@campus.edu", {"display_name": "Regina Lee", "stated_address": "lee@campus.edu"}, "lee"),
        ("lee@example.edu", {}, "lee"),
        ("gina@mail.org", {}, "lee"),
    ],
)
def test_a_username_opens_no_account_whose_address_or_name_leaves_a_doubt(
    course: Course, address: str, claims: dict[str, Any], expected: str
) -> None:
    enroll(course, "lee", display_name="Gina Lee", email=address)
    assert sign_in(course, "one", username="lee", **claims) == expected


@pytest.mark.parametrize("end", ["sign-out", "elsewhere", "password", "approval"])
@pytest.mark.parametrize("offset_ms", [-90_000, 0, 90_000])
def test_an_authentication_from_just_before_the_end_opens_nothing(
    course: Course, end: str, offset_ms: int
) -> None:
    def aged(seconds: int) -> dict[str, Any]:
        issued_ms = course.now_ms + offset_ms
        return {"authenticated_ms": issued_ms - seconds * 1000, "issued_ms": issued_ms}

    course.accepted("ann", connect_provider={"identity": identity("ann's", **aged(0))})
    if end == "approval":
        approval = {"id": sign_in(course, "one", **aged(5)), "username": "bob", "take_over": True}
        approval["code"] = code_of("one")
        course.accepted("root", decide_join_requests={"approvals": [approval]})
    else:
        course.accepted("bob", connect_provider={"identity": identity("one", username="bob", **aged(100))})
        if end == "password":
            course.accepted("bob", set_password={"password_hash": HASH})
        else:
            course.accepted("bob", end_session={"others": end == "elsewhere"})
    course.now_ms += 20_000
    for claims, reason in (aged(25), "NOT_AUTHENTICATED_ANEW"), ({}, "CLAIM_MISSING"):
        assert (
            course.refused("", sign_in_by_provider={"identity": identity("one", **claims)}).reason == reason
        )
    assert sign_in(course, "one", **aged(0)) == "bob"


def test_the_owner_learns_of_an_added_device_and_a_connection_and_ends_both(course: Course) -> None:
    enroll(course, "tom")
    open_link(course)
    course.accepted("tom", create_own_link={"code_sha256": token("own"), "lifetime_ms": 600_000})
    course.accepted("", create_session={"link_code_sha256": token("own"), "token_sha256": token("phone")})
    assert (
        course.refused("phone", connect_provider={"identity": identity("other")}).reason
        == "SIGN_IN_NOT_RECENT"
    )
    course.accepted("tom", connect_provider={"identity": identity("other")})
    assert [each.kind for each in course.events("tom")[-2:]] == [
        lms.EVENT_KIND_DEVICE_ADDED,
        lms.EVENT_KIND_PROVIDER_CONNECTED,
    ]
    course.accepted("tom", end_session={"others": True})
    assert (status(course, "tom"), status(course, "phone"), sign_in(course, "other")) == ("tom", "", "J1")


def test_those_whom_a_reconnection_cannot_recognise_get_links_as_newcomers(course: Course) -> None:
    for name, profile in ("tom", b""), ("noor", token("profile")):
        enroll(course, name)
        sign_in(course, name, username=name, profile_sha256=profile)
        course.accepted(name, end_session={})
    course.accepted("root", allow_reconnection={})
    with course.classroom.reading():
        assert users_without_access(course.now_ms) == ["tom"]
    open_link(course)
    course.accepted("tom", connect_provider={"identity": identity("new", username="tom")})
    assert sign_in(course, "new") == "tom"


def test_an_unattended_session_connects_only_the_person_of_the_roster(course: Course) -> None:
    enroll(course, "tom", email="t.lee@example.edu")
    open_link(course)
    course.now_ms += 301_000
    for claims in {}, {"username": "bob"}, {"username": "tom", "stated_address": "t.lee2@example.edu"}:
        assert (
            course.refused("tom", connect_provider={"identity": identity("one", **claims)}).reason
            == "SIGN_IN_NOT_RECENT"
        )
    course.accepted(
        "tom", connect_provider={"identity": identity("one", username="tom", addresses=["t.lee@example.edu"])}
    )


@pytest.mark.parametrize("offset_ms", [-90_000, 90_000])
@pytest.mark.parametrize(
    ("begun", "authenticated", "works"), [(20, 15, True), (900, 100, True), (2, 5, False), (900, 130, False)]
)
def test_a_new_connection_needs_an_authentication_of_its_own(
    course: Course, offset_ms: int, begun: int, authenticated: int, works: bool
) -> None:
    def times() -> dict[str, Any]:
        issued_ms = course.now_ms + offset_ms
        return {
            "begun_ms": course.now_ms - begun * 1000,
            "issued_ms": issued_ms,
            "authenticated_ms": issued_ms - authenticated * 1000,
        }

    for name in "tom", "noor":
        enroll(course, name)
    assert sign_in(course, "one", username="tom", **times()) == ("tom" if works else "NOT_AUTHENTICATED_ANEW")
    assert (
        course.outcome("bob", connect_provider={"identity": identity("two", **times())}).HasField("accepted")
        == works
    )
    if works:
        assert sign_in(course, "three", username="noor") == "CLAIM_MISSING"


@pytest.mark.parametrize("was_connected", [False, True])
@pytest.mark.parametrize("address", ["t.lee@example.edu", "corrected@example.edu"])
def test_after_a_restore_the_provider_must_verify_the_address_of_the_current_roster(
    course: Course, was_connected: bool, address: str
) -> None:
    claims: dict[str, Any] = {"username": "tom", "addresses": ["t.lee@example.edu"]}
    refusal = "CONNECTION_RESTORED" if was_connected else "J"
    enroll(course, "tom", email="t.lee@example.edu")
    if was_connected:
        assert sign_in(course, "one", **claims) == "tom"
    course.accepted("", revoke_secrets={})
    assert sign_in(course, "one", **claims).startswith(refusal)
    course.sign_in("root")
    enroll(course, "tom", email=address)
    assert sign_in(course, "one", username="tom", stated_address=address).startswith(refusal)
    assert sign_in(course, "one", **claims).startswith("tom" if address in claims["addresses"] else refusal)
