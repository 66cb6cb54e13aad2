"""Permissions: who may run which command, and who sees which items.

A command's author is the owner of its session token. Commands of the cluster itself have no author: nodes
propose them after checks of their own.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from enum import Enum

from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledStatement
from storage.state.models import Session, User

STUDENT = frozenset({lms.ROLE_STUDENT})
INSTRUCTOR = frozenset({lms.ROLE_INSTRUCTOR})
ADMINISTRATOR = frozenset({lms.ROLE_ADMINISTRATOR})
EVERYONE = STUDENT | INSTRUCTOR | ADMINISTRATOR
GROUP = frozenset({lms.ROLE_GROUP})
READERS = EVERYONE | GROUP
"""A group sees what is published for the whole class, and its own questions."""

_principal = CompiledStatement(
    Session.select(User.username, User.display_name, User.role, User.teaching_since, User.left_term)
    .join(User)
    .where(Session.token_sha256 == PARAMETER)
    .where(~User.disabled)
)


class AuditPolicy(Enum):
    """What the audit log records of a command."""

    NOT = "not"
    BY_NAME = "by name"
    NAMELESS = "nameless"
    """Without the author, which would reveal who asked a question."""
    OPERATOR = "of an operator"
    """By an operator, who shows the cluster's secret and is not signed in."""


@dataclass(frozen=True, slots=True)
class Permission:
    """`roles` are those of the author; None means a command of the cluster itself. With `once`, the outcome
    is stored under the request id, and a repeated command returns it."""

    roles: frozenset[lms.Role.ValueType] | None
    once: bool
    audit: AuditPolicy = AuditPolicy.NOT


def _permission(roles: frozenset[lms.Role.ValueType], audit: AuditPolicy = AuditPolicy.BY_NAME) -> Permission:
    return Permission(roles, once=True, audit=audit)


PERMISSIONS: Mapping[str, Permission] = {
    # Commands of the cluster itself. The node has verified the password or the operator's secret. A session
    # is opened once, so that a delayed duplicate cannot reopen it after the logout.
    "create_session": Permission(None, once=True),
    "reset_administrator": Permission(None, once=True, audit=AuditPolicy.OPERATOR),
    "reset_time": Permission(None, once=True, audit=AuditPolicy.OPERATOR),
    "put_chunk": Permission(None, once=False),
    "delete_uploads": Permission(None, once=False),
    "add_first_administrator": Permission(None, once=True),
    "record_tutor_answer": Permission(None, once=False),
    "report_tutor_delay": Permission(None, once=False),
    "announce_opening": Permission(None, once=False),
    "remind_of_due": Permission(None, once=False),
    "review_totals": Permission(None, once=False),
    "close_quiz": Permission(None, once=False),
    "reextract_material": Permission(None, once=False),
    # Commands of users.
    "end_session": Permission(READERS, once=False),
    "put_file": Permission(EVERYONE, once=False),
    "add_user": _permission(ADMINISTRATOR),
    "import_roster": _permission(ADMINISTRATOR),
    "create_link_codes": _permission(ADMINISTRATOR),
    "reset_password": _permission(ADMINISTRATOR),
    "set_disabled": _permission(ADMINISTRATOR),
    "start_teaching": _permission(ADMINISTRATOR),
    "rename_user": _permission(ADMINISTRATOR),
    "reveal": _permission(ADMINISTRATOR),
    "record_transfer": _permission(ADMINISTRATOR),
    "record_backup": _permission(ADMINISTRATOR),
    "set_password": _permission(EVERYONE),
    "replace_password": _permission(EVERYONE),
    "link_group": _permission(INSTRUCTOR),
    "publish_material": _permission(INSTRUCTOR),
    "withdraw_material": _permission(INSTRUCTOR),
    "replace_material": _permission(INSTRUCTOR),
    "create_assignment": _permission(INSTRUCTOR),
    "change_assignment": _permission(INSTRUCTOR),
    "withdraw_assignment": _permission(INSTRUCTOR),
    "grade": _permission(INSTRUCTOR),
    "grade_team": _permission(INSTRUCTOR),
    "release": _permission(INSTRUCTOR),
    "grant_extension": _permission(INSTRUCTOR),
    "allow_attempt": _permission(INSTRUCTOR),
    "accept_sent_time": _permission(INSTRUCTOR),
    "import_grades": _permission(INSTRUCTOR),
    "set_grade_weights": _permission(INSTRUCTOR),
    "reply_regrade": _permission(INSTRUCTOR),
    "answer": _permission(INSTRUCTOR),
    "withdraw": _permission(INSTRUCTOR),
    "endorse": _permission(INSTRUCTOR),
    "correct": _permission(INSTRUCTOR),
    "set_tutoring": _permission(INSTRUCTOR | ADMINISTRATOR),
    "announce": _permission(INSTRUCTOR),
    "start_term": _permission(INSTRUCTOR | ADMINISTRATOR),
    "edit_announcement": _permission(INSTRUCTOR),
    "edit_answer": _permission(INSTRUCTOR),
    "reword_question": _permission(INSTRUCTOR),
    "submit": _permission(STUDENT),
    # The answer that finishes an attempt is recorded as "submit".
    "answer_quiz": _permission(STUDENT, AuditPolicy.NOT),
    "change_team_membership": _permission(STUDENT),
    "set_teams": _permission(INSTRUCTOR),
    "request_regrade": _permission(STUDENT),
    "ask": _permission(STUDENT | GROUP, AuditPolicy.NAMELESS),
    "follow_up": _permission(STUDENT, AuditPolicy.NAMELESS),
    "rate": _permission(STUDENT, AuditPolicy.NAMELESS),
    "resolve": _permission(STUDENT | INSTRUCTOR, AuditPolicy.NAMELESS),
    "read_material": _permission(EVERYONE, AuditPolicy.NOT),
}


class Visibility(Enum):
    ALL = "all"
    OWN = "own"


VISIBLE: Mapping[lms.Kind.ValueType, Mapping[lms.Role.ValueType, Visibility]] = {
    lms.KIND_MATERIAL: dict.fromkeys(READERS, Visibility.ALL),
    lms.KIND_ASSIGNMENT: dict.fromkeys(READERS, Visibility.ALL),
    lms.KIND_ANNOUNCEMENT: dict.fromkeys(READERS, Visibility.ALL),
    lms.KIND_TUTORING: dict.fromkeys(READERS, Visibility.ALL),
    lms.KIND_GRADE_WEIGHTS: dict.fromkeys(EVERYONE, Visibility.ALL),
    lms.KIND_ACCOUNT: dict.fromkeys(EVERYONE, Visibility.OWN),
    # Students see their own items, and only released grades.
    lms.KIND_SUBMISSION: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_TEAM: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_GRADE: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_QUERY: {
        lms.ROLE_STUDENT: Visibility.OWN,
        lms.ROLE_GROUP: Visibility.OWN,
        lms.ROLE_INSTRUCTOR: Visibility.ALL,
    },
    lms.KIND_PROGRESS: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_USER: {lms.ROLE_INSTRUCTOR: Visibility.ALL, lms.ROLE_ADMINISTRATOR: Visibility.ALL},
    lms.KIND_EXTENSION: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_REGRADE: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_QUIZ: {lms.ROLE_STUDENT: Visibility.OWN, lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_STATISTICS: {lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_GAP: {lms.ROLE_INSTRUCTOR: Visibility.ALL},
    lms.KIND_FAQ: dict.fromkeys(READERS, Visibility.ALL),
    lms.KIND_TERM: {
        lms.ROLE_STUDENT: Visibility.OWN,
        lms.ROLE_INSTRUCTOR: Visibility.ALL,
        lms.ROLE_ADMINISTRATOR: Visibility.ALL,
    },
    lms.KIND_AUDIT: {lms.ROLE_ADMINISTRATOR: Visibility.ALL},
}


def permission_for(command: str | None) -> Permission:
    """The permission for a field of Command. None means an unknown field. Raises LmsError UNKNOWN_COMMAND."""
    if command is None:
        raise lms_error("UNKNOWN_COMMAND")
    return PERMISSIONS[command]


def roles_of(role: int, teaching_since: int) -> frozenset[lms.Role.ValueType]:
    """All roles of a user with these columns."""
    own = frozenset({lms.Role.ValueType(role)})
    return own | ADMINISTRATOR if teaching_since else own


def require_role(command: str, roles: frozenset[lms.Role.ValueType]) -> None:
    """`roles` are those of the author; one of them must be allowed. Raises LmsError WRONG_ROLE."""
    allowed = PERMISSIONS[command].roles
    if allowed is not None and not roles & allowed:
        raise _wrong_role(allowed, command)


def require_in_class(command: str, author: Principal) -> None:
    """Students of past terms can only read, sign in and out, and change their password. Raises LmsError
    LEFT_CLASS."""
    if author.left_term and not (PERMISSIONS[command].roles or EVERYONE) >= EVERYONE:
        raise lms_error("LEFT_CLASS")


def visibility(kind: lms.Kind.ValueType, roles: frozenset[lms.Role.ValueType]) -> Visibility:
    """The widest of the roles. Raises LmsError UNKNOWN_KIND or WRONG_ROLE."""
    if kind not in VISIBLE:
        raise lms_error("UNKNOWN_KIND", kind=kind)
    seen = {VISIBLE[kind][role] for role in roles if role in VISIBLE[kind]}
    if not seen:
        raise _wrong_role(VISIBLE[kind], lms.Kind.Name(kind))
    return Visibility.ALL if Visibility.ALL in seen else Visibility.OWN


def _wrong_role(roles: Iterable[lms.Role.ValueType], action: str) -> LmsError:
    people = sorted(set(roles) - GROUP)
    return lms_error("WRONG_ROLE", roles=", ".join(map(role_name, people)), action=action)


def role_name(role: int) -> str:
    """ "student"."""
    return lms.Role.Name(lms.Role.ValueType(role)).removeprefix("ROLE_").lower()


@dataclass(frozen=True, slots=True)
class Principal:
    username: str
    display_name: str
    role: lms.Role.ValueType
    teaching_since: int = 0
    left_term: int = 0
    """As in the table `user`."""

    @property
    def roles(self) -> frozenset[lms.Role.ValueType]:
        return roles_of(self.role, self.teaching_since)

    @property
    def sees_only_open(self) -> bool:
        """Whether assignments are hidden until they open, and other terms."""
        return self.role in STUDENT | GROUP


def principal_of(token_sha256: bytes) -> Principal:
    """Raises LmsError SESSION_ENDED for unknown tokens, after a logout, and for disabled users."""
    row = _principal.first(token_sha256)
    if row is None:
        raise lms_error("SESSION_ENDED")
    return Principal(*row)
