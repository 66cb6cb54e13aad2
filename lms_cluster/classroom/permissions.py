"""Roles, and the signed-in user. Each operation declares the roles that it allows.

A command's author is the owner of its session token. Commands of the cluster itself have no author: nodes
propose them after checks of their own.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache
from typing import Final

from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledStatement
from storage.state.models.people import Session, User

Roles = frozenset[lms.Role.ValueType]
type Permission = lms.Permission.ValueType

CLUSTER: Final = None
"""Instead of roles, for a command of the cluster itself."""
STUDENT = frozenset({lms.ROLE_STUDENT})
INSTRUCTOR = frozenset({lms.ROLE_INSTRUCTOR})
ADMINISTRATOR = frozenset({lms.ROLE_ADMINISTRATOR})
ASSISTANT = frozenset({lms.ROLE_ASSISTANT})
STAFF = INSTRUCTOR | ASSISTANT
EVERYONE = STUDENT | STAFF | ADMINISTRATOR
GROUP = frozenset({lms.ROLE_GROUP})
READERS = EVERYONE | GROUP
"""A group sees what is published for the whole class, and its own questions."""

_principal = CompiledStatement(
    Session.select(
        User.username, User.display_name, User.role, User.teaching_since, User.left_term, User.permissions
    )
    .join(User)
    .where(Session.token_sha256 == PARAMETER)
    .where(~User.disabled)
)


@cache
def roles_of(role: int, teaching_since: int) -> Roles:
    """All roles of a user with these columns."""
    own = frozenset({lms.Role.ValueType(role)})
    return own | ADMINISTRATOR if teaching_since else own


def wrong_role(roles: Iterable[lms.Role.ValueType], action: str) -> LmsError:
    """Does not name assistants: the message is stored, and must stay the same for old entries."""
    people = sorted(set(roles) - GROUP - ASSISTANT)
    return lms_error("WRONG_ROLE", roles=", ".join(map(role_name, people)), action=action)


def role_name(role: int) -> str:
    """Returns "student" for ROLE_STUDENT."""
    return lms.Role.Name(lms.Role.ValueType(role)).removeprefix("ROLE_").lower()


def permission_name(permission: Permission) -> str:
    """Returns "release" for PERMISSION_RELEASE."""
    return lms.Permission.Name(permission).removeprefix("PERMISSION_").lower()


def permissions_in(bits: int) -> list[Permission]:
    """Decodes the column User.permissions."""
    return [each for each in lms.Permission.values() if bits >> each & 1]


@dataclass(frozen=True, slots=True)
class Principal:
    username: str
    display_name: str
    role: lms.Role.ValueType
    teaching_since: int = 0
    left_term: int = 0
    permissions: int = 0
    """A bit for each permission of an assistant."""

    @property
    def roles(self) -> Roles:
        return roles_of(self.role, self.teaching_since)

    @property
    def is_staff(self) -> bool:
        return self.role in STAFF

    def may(self, permission: Permission) -> bool:
        """Instructors have every permission."""
        return self.role in INSTRUCTOR or (
            self.role in ASSISTANT and bool(self.permissions >> permission & 1)
        )

    @property
    def sees_only_open(self) -> bool:
        """Whether the user sees neither assignments that have not opened nor the terms of other classes."""
        return self.role in STUDENT | GROUP


def require_allowed(author: Principal, permission: Permission, action: str) -> None:
    """Raises LmsError NOT_ALLOWED for an assistant without the permission. `action`: a command's name."""
    if author.role in ASSISTANT and not author.may(permission):
        raise lms_error("NOT_ALLOWED", action=action, permission=permission_name(permission))


def principal_of(token_sha256: bytes) -> Principal:
    """Raises LmsError SESSION_ENDED for unknown tokens, after a logout, and for disabled users."""
    row = _principal.first(token_sha256)
    if row is None:
        raise lms_error("SESSION_ENDED")
    return Principal(*row)


def current_rights(user: User) -> Principal:
    """The principal for an action in the user's name without a session, such as a scheduled one. Raises
    LmsError ACCOUNT_DISABLED."""
    if user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    role = lms.Role.ValueType(user.role)
    return Principal(
        user.username, user.display_name, role, user.teaching_since, user.left_term, user.permissions
    )
