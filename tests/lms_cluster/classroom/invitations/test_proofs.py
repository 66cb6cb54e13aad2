"""What a classmate knows opens no account."""

import pytest

from lms_cluster.classroom.invitations.guesses import WRONG_GUESSES_MAX
from lms_cluster.classroom.rules_versions import OWNERS_VERSION
from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.invitations.joining import (
    approve,
    ask,
    code_of,
    import_roster,
    invite,
    signed_in,
    verdicts,
)
from tests.lms_cluster.course import Course

pytestmark = pytest.mark.slow


def enrol(course: Course, username: str = "noor", name: str = "Noor Khan", **row: str) -> None:
    new = lms.RosterRow(username=username, display_name=name, role=lms.ROLE_STUDENT, **row)
    course.accepted("root", import_roster=lms.NewRoster(rows=[new]))


def refusal(course: Course, username: str, id_: str = "J1", **more: object) -> str:
    approval = {"id": id_, "username": username, **more}
    return course.refused("root", decide_join_requests={"approvals": [approval]}).reason


@pytest.mark.parametrize(
    ("username", "row", "typed"),
    [
        ("noor", {}, "Noor Khan"),
        ("noor", {"sourced_id": "47110"}, "Noor Khan"),
        ("noor", {"sourced_id": "47110"}, "noor"),
        ("noor", {"sourced_id": "47110", "email": "nk@uni.example"}, "Noor Khan nk@uni.example"),
        ("noor", {"sourced_id": "47110"}, "Noor Khan 47109 47110 47111"),
        ("noor", {"sourced_id": "17"}, "Noor Khan 17"),
        ("noor", {"sourced_id": "47110", "email": "s47110@uni.example"}, "Noor Khan 47110"),
        ("s47110", {"sourced_id": "047110"}, "Noor Khan 47110"),
    ],
)
def test_without_a_secret_number_only_the_code_opens_an_account(
    course: Course, username: str, row: dict[str, str], typed: str
) -> None:
    enrol(course, username, **row)
    invite(course)
    ask(course, "phone", typed)
    assert verdicts(course)["J1"] in {"UNPROVED", "UNCLEAR"}
    assert code_of("phone") not in str(course.get("root", lms.KIND_JOIN_REQUEST))
    assert (
        refusal(course, username) == refusal(course, username, take_over=True) == "CONFIRMATION_CODE_NEEDED"
    )
    assert refusal(course, username, code=code_of("another phone")) == "CONFIRMATION_CODE_WRONG"
    assert approve(course, "grace", "J1", username, code=code_of("phone")) == 1


@pytest.mark.parametrize(
    "typed",
    ["khan, noor 2012345", "Hi, I'm Noor Kahn (no. S20-12345)", "Noor Khan nk7 nk7@uni.example 02012345"],
)
def test_the_name_and_the_number_are_enough_also_beside_an_impostor(course: Course, typed: str) -> None:
    enrol(course, "nk7", sourced_id="s02012345")
    assert invite(course).without_number == 0
    ask(course, "impostor", "Noor Khan")
    ask(course, "phone", typed)
    assert verdicts(course) == {"J1": "UNPROVED", "J2": "EXACT"}
    assert approve(course, "grace", "J2", "nk7") == 1
    assert signed_in(course, "phone") == "nk7"


def test_a_number_needs_the_name_and_opens_no_account_that_was_used(course: Course) -> None:
    import_roster(course)
    assert invite(course).without_number == 1
    assert ask(course, "one", "47110") == "NAME_NEEDED"
    for chat, typed in {"one": "Eve Stranger 47110", "two": "Cleo Park 47110"}.items():
        ask(course, chat, typed)
    assert verdicts(course) == {"J1": "UNCLEAR", "J2": "EXACT"}
    approve(course, "grace", "J2", "cleo")
    assert refusal(course, "cleo", take_over=True) == "CONFIRMATION_CODE_NEEDED"
    course.accepted("root", set_disabled={"username": "cleo", "disabled": True})
    assert refusal(course, "cleo", take_over=True, bring_back=True) == "CONFIRMATION_CODE_NEEDED"


@pytest.mark.parametrize("typed", ["Noor Khan", "Noor Kahn", "Noor Khan noor@private.example"])
def test_a_dropped_student_is_not_new_when_nobody_else_is_expected(course: Course, typed: str) -> None:
    enrol(course, "nk7")
    course.accepted("root", set_disabled={"username": "nk7", "disabled": True})
    invite(course)
    ask(course, "phone", typed)
    assert verdicts(course)["J1"] in {"TAKEN", "UNCLEAR"}


def test_an_invitation_under_earlier_rules_has_the_response_that_earlier_releases_store(
    course: Course,
) -> None:
    enrol(course)
    earlier = course.accepted("root", set_invitation={}, version=OWNERS_VERSION - 1).item.invitation
    assert (earlier.not_arrived, earlier.without_number, invite(course).without_number) == (1, 0, 1)


def test_a_student_has_one_guess_at_a_time_and_the_class_few_wrong_ones(course: Course) -> None:
    enrol(course, sourced_id="47110")
    enrol(course, "cleo", "Cleo Park", sourced_id="47111")
    invite(course)
    for chat, typed in enumerate(["Noor Khan 47110", "Cleo Park 47111", "Noor Khan 47111"]):
        ask(course, str(chat), typed)
    assert verdicts(course) == {"J1": "CONTESTED", "J2": "EXACT", "J3": "UNCLEAR"}
    for guess in range(WRONG_GUESSES_MAX):
        ask(course, f"guess {guess}", f"Noor Khan {50_000 + guess}")
    assert "EXACT" not in verdicts(course).values()
