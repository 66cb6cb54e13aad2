"""The invitation, requests to join, and their approval."""

from unittest.mock import patch

import pytest

from documents.language.person_names import similar_names
from lms_cluster.classroom.invitations import join_requests
from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS
from lms_cluster.classroom.scheduled_work import scheduled_commands
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import CreateSession, EndSession
from storage.state.models.invitations import JoinRequest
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
from tests.lms_cluster.course import Course, at, token

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("rejected", [False, True])
def test_who_waits_or_was_rejected_can_read_and_write_nothing(course: Course, rejected: bool) -> None:
    import_roster(course)
    invite(course)
    ask(course, "phone", "Cleo Park")
    if rejected:
        course.accepted("grace", decide_join_requests=lms.NewJoinDecisions(rejections=["J1"]))
        assert status(course, "phone").state == lms.JOIN_STATE_REJECTED
        assert approve(course, "grace", "J1", "cleo") == 0
    for kind in COLLECTIONS:
        assert course.refusal("phone", kind).reason == "SESSION_ENDED", kind
    for name, declared in COMMANDS.items():
        if declared.roles is not None:
            assert course.refused("phone", **{name: {}}).reason == "SESSION_ENDED", name
    with pytest.raises(LmsError, match="session ended"):
        course.events("phone")


def test_what_a_stranger_gets_does_not_depend_on_the_roster(course: Course) -> None:
    import_roster(course)
    invite(course)
    for number, typed in enumerate(
        ["Cleo Park", "Cleo Park", "ann", "grace", "Nobody Known", "Cleo Park 47110"], 1
    ):
        assert ask(course, f"chat {number}", typed) == ""
        expected = lms.JoinStatus(
            state=lms.JOIN_STATE_WAITING,
            id=f"J{number}",
            confirmation_code=code_of(f"chat {number}"),
            has_roster=True,
        )
        assert status(course, f"chat {number}") == expected


def test_two_requests_for_one_student_are_shown_and_only_one_gets_the_account(course: Course) -> None:
    invite(course)
    for chat, typed in {
        "real": "park cleo 47110",
        "impostor": "Cleo Park 47110",
        "dev": "D. Rao",
        "x": "Eve X",
    }.items():
        ask(course, chat, typed)
    assert set(verdicts(course).values()) == {"NEW"}
    import_roster(course)
    assert verdicts(course) == {"J1": "CONTESTED", "J2": "CONTESTED", "J3": "UNPROVED", "J4": "UNKNOWN"}
    assert course.one("grace", lms.KIND_JOIN_REQUEST, "J2").join_request.rivals == ["J1"]
    both = [lms.JoinApproval(id=id_, username="cleo") for id_ in ("J1", "J2")]
    response = course.accepted("grace", decide_join_requests=lms.NewJoinDecisions(approvals=both))
    assert (response.added, response.unchanged, signed_in(course, "real")) == (1, 1, "cleo")
    assert course.ids("grace", lms.KIND_USER, filter={"not_arrived": True}) == ["dev"]
    approve(course, "grace", "J3", "dev", code=code_of("dev"))
    course.accepted("real", end_session=EndSession())
    assert verdicts(course) == {"J2": "TAKEN", "J4": "UNKNOWN"}
    assert approve(course, "grace", "J2", "cleo") == 0


def test_only_an_administrator_hands_over_an_account_in_use_and_only_a_students(course: Course) -> None:
    invite(course)
    ask(course, "new phone", "Ann")

    def refusal(author: str, username: str) -> str:
        approval = lms.JoinApproval(id="J1", username=username, take_over=True)
        return course.refused(author, decide_join_requests={"approvals": [approval]}).reason

    assert approve(course, "root", "J1", "ann") == 0
    assert refusal("grace", "ann") == "TAKE_OVER_NOT_ALLOWED"
    assert refusal("root", "grace") == "INVALID_FIELD"
    assert approve(course, "root", "J1", "ann", take_over=True, code=code_of("new phone")) == 1
    assert course.get("new phone", lms.KIND_ACCOUNT).items[0].user.without_password
    assert course.refusal("ann", lms.KIND_ACCOUNT).reason == "SESSION_ENDED"


def test_a_changed_request_is_not_approved_under_its_old_number(course: Course) -> None:
    invite(course)
    for typed in ("Cleo Park", "Cleo Park", "Someone Else"):
        ask(course, "phone", typed)
    assert list(verdicts(course)) == ["J2"]
    assert approve(course, "grace", "J1") == 0


def test_an_open_invitation_makes_new_accounts_until_there_is_a_roster(course: Course) -> None:
    invite(course, admission=lms.ADMISSION_OPEN)
    assert ask(course, "one", "4711") == "NAME_NEEDED"
    for chat, typed in [("one", "Ann"), ("one", "Ann"), ("two", "ann"), ("three", "Students")]:
        assert ask(course, chat, typed) == ""
    assert [signed_in(course, chat) for chat in ("one", "two", "three")] == ["ann2", "ann3", "students2"]
    import_roster(course)
    ask(course, "four", "Cleo Park")
    assert status(course, "four").state == lms.JOIN_STATE_WAITING
    refusal = course.refused("grace", set_invitation={"admission": lms.ADMISSION_OPEN})
    assert refusal.reason == "ROSTER_NEEDS_APPROVAL"


def test_a_code_ends_with_its_date_the_switch_a_new_code_and_the_term(course: Course) -> None:
    first = invite(course, expires=at(course.now_ms + DAY_MS)).code
    assert ask(course, "early", "Cleo Park") == ""
    course.now_ms += DAY_MS
    assert ask(course, "late", "Dev Rao") == "INVITATION_CLOSED"
    assert invite(course).code == first
    assert ask(course, "late", "Dev Rao") == ""
    invite(course, off=True)
    assert ask(course, "later", "Eve X") == "INVITATION_CLOSED"
    assert approve(course, "grace", "J1") == 1
    second = invite(course, new_code=True).code
    assert ask(course, "later", "Eve X", first) == "INVITATION_UNKNOWN"
    course.accepted("grace", start_term=lms.NewTerm(name="Spring", starts=at(course.now_ms)))
    assert ask(course, "later", "Eve X", second) == "INVITATION_UNKNOWN"
    assert status(course, "late").state == lms.JOIN_STATE_UNSPECIFIED
    assert invite(course).code not in {first, second}


def test_only_so_many_requests_wait(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(join_requests, "JOIN_REQUESTS_MAX", 2)
    invite(course)
    assert [ask(course, f"chat {n}", "Eve X") for n in range(3)] == ["", "", "TOO_MANY_WAITING"]


def test_staff_are_notified_once_until_they_decide(course: Course) -> None:
    invite(course)
    invite(course, "root")
    for chat in ("one", "two"):
        ask(course, chat, "Eve X")
    approve(course, "grace", "J1")
    ask(course, "three", "Eve X")
    assert [len(course.events(each)) for each in ("root", "grace", "ann")] == [2, 2, 0]


def test_a_student_who_has_signed_out_has_still_arrived(course: Course) -> None:
    import_roster(course)
    course.accepted("", create_session=CreateSession(username="dev", token_sha256=token("dev")))
    course.accepted("dev", end_session=EndSession())
    assert invite(course).not_arrived == 1


@pytest.mark.parametrize("admission", [lms.ADMISSION_APPROVAL, lms.ADMISSION_OPEN])
@pytest.mark.parametrize("disabled", [True, False], ids=["disabled", "past term"])
def test_an_administrator_brings_a_former_student_back(
    course: Course, disabled: bool, admission: int
) -> None:
    if disabled:
        course.accepted("root", set_disabled={"username": "ann", "disabled": True})
    else:
        course.accepted("grace", start_term=lms.NewTerm(name="Spring", starts=at(course.now_ms)))
    course.accepted("root", rename_user={"username": "ann", "new_username": "ann", "display_name": "Ann Ito"})
    invite(course, admission=admission)
    ask(course, "phone", "ito, ann")
    assert verdicts(course) == {"J1": "TAKEN"}
    for author, take_over, bring_back in [
        ("grace", True, True),
        ("grace", False, True),
        ("root", True, False),
    ]:
        approval = lms.JoinApproval(id="J1", username="ann", take_over=take_over, bring_back=bring_back)
        course.refused(author, decide_join_requests={"approvals": [approval]})
    assert approve(course, "root", "J1", "ann", take_over=True, bring_back=True, code=code_of("phone")) == 1
    user = course.get("phone", lms.KIND_ACCOUNT).items[0].user
    assert (user.username, user.disabled, user.left, user.without_password) == ("ann", False, False, True)
    assert course.refusal("ann", lms.KIND_ACCOUNT).reason == "SESSION_ENDED"


def test_a_request_expires_after_30_days_and_loses_its_text(course: Course) -> None:
    invite(course)
    ask(course, "old", "Eve X, in hospital")
    course.now_ms += 1
    ask(course, "new", "Dev Rao")
    course.now_ms += 30 * DAY_MS - 1
    with course.classroom.reading():
        (due,) = scheduled_commands(course.now_ms)
    course.accepted("", expire_join_requests=due.expire_join_requests)
    assert list(verdicts(course)) == ["J2"]
    assert status(course, "old").state == lms.JOIN_STATE_REJECTED
    with course.classroom.reading():
        assert "hospital" not in str(list(JoinRequest.select().tuples())).lower()
        assert scheduled_commands(course.now_ms) == []


def test_a_request_is_compared_once_and_with_few_students(course: Course) -> None:
    rows = [
        lms.RosterRow(username=f"u{n}", display_name=f"Anna Name{n}", role=lms.ROLE_STUDENT)
        for n in range(300)
    ]
    course.accepted("root", import_roster=lms.NewRoster(rows=rows))
    invite(course)
    ask(course, "phone", "Anna with very many more words than usual")
    with patch.object(similar_names, "_rank", wraps=similar_names._rank) as rank:
        for _ in range(3):
            assert verdicts(course) == {"J1": "UNCLEAR"}
    assert 0 < rank.call_count < 10
