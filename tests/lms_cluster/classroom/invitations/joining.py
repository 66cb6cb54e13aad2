"""Invites people, and lets them join."""

from typing import Any

from lms_cluster.classroom.invitations import join_requests
from lms_cluster.classroom.invitations.introductions import read_introduction
from lms_cluster.classroom.invitations.proofs import confirmation_code
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos.command_pb2 import AskToJoin
from tests.lms_cluster.course import Course, token


def invite(course: Course, author: str = "grace", **settings: Any) -> lms.Invitation:
    return course.accepted(author, set_invitation=lms.NewInvitation(**settings)).item.invitation


def import_roster(course: Course) -> None:
    people = {"cleo": "Cleo Park", "dev": "Dev Rao"}
    numbers = {"cleo": "0047110"}
    rows = [
        lms.RosterRow(username=u, display_name=n, role=lms.ROLE_STUDENT, sourced_id=numbers.get(u))
        for u, n in people.items()
    ]
    course.accepted("root", import_roster=lms.NewRoster(rows=rows))


def ask(course: Course, chat: str, typed: str, code: str = "") -> str:
    """Returns the reason of a refusal. The token of the request is that of `chat`."""
    said = read_introduction(typed)
    request = AskToJoin(
        code=code or course.one("root", lms.KIND_INVITATION, "invitation").invitation.code,
        token_sha256=token(chat),
        introduction=typed,
        display_name=said.display_name,
        username=said.username,
    )
    outcome = course.outcome("", ask_to_join=request)
    return LmsError.of(outcome).reason if outcome.HasField("refused") else ""


def approve(course: Course, author: str, id_: str, username: str = "", **more: Any) -> int:
    decisions = lms.NewJoinDecisions(approvals=[lms.JoinApproval(id=id_, username=username, **more)])
    return course.accepted(author, decide_join_requests=decisions).added


def code_of(chat: str) -> str:
    return confirmation_code(token(chat))


def verdicts(course: Course) -> dict[str, str]:
    items = course.get("grace", lms.KIND_JOIN_REQUEST).items
    return {each.id: lms.JoinMatch.Name(each.join_request.match).rpartition("_")[2] for each in items}


def status(course: Course, chat: str) -> lms.JoinStatus:
    with course.classroom.reading():
        return join_requests.join_statuses([token(chat)])[0]


def signed_in(course: Course, chat: str) -> str:
    return course.ids(chat, lms.KIND_ACCOUNT)[0]
