"""Roles, and the signed-in user. Each operation declares the roles that it allows.

A command's author is the owner of its session token. Commands of the cluster itself have no author: nodes
propose them after checks of their own.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledStatement
from storage.state.models.people import Session, User

Roles = frozenset[lms.Role.ValueType]

CLUSTER: Final = None
"""Instead of roles, for a command of the cluster itself."""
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


def roles_of(role: int, teaching_since: int) -> Roles:
    """All roles of a user with these columns."""
    own = frozenset({lms.Role.ValueType(role)})
    return own | ADMINISTRATOR if teaching_since else own


def wrong_role(roles: Iterable[lms.Role.ValueType], action: str) -> LmsError:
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
    def roles(self) -> Roles:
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
