"""The sets of roles that may use a command."""

from bot.core.messages import (
    PERMISSIONS,
    Role,
)

GROUP = frozenset({Role.GROUP})
"""Everybody in a group that is linked to the course."""
EVERYONE = frozenset(Role) - GROUP - PERMISSIONS
SIGNED_IN = EVERYONE - {Role.ANYONE}
STUDENTS = frozenset({Role.STUDENT})
INSTRUCTORS = frozenset({Role.INSTRUCTOR})
ASSISTANTS = frozenset({Role.ASSISTANT})
STAFF = INSTRUCTORS | ASSISTANTS
MAY_ASSIGN = INSTRUCTORS | {Role.MAY_ASSIGN}
"""Instructors, and assistants with the permission. The same is true of the following."""
MAY_EXTEND = INSTRUCTORS | {Role.MAY_EXTEND}
MAY_RELEASE = INSTRUCTORS | {Role.MAY_RELEASE}
MAY_PUBLISH = INSTRUCTORS | {Role.MAY_PUBLISH}
MAY_ANNOUNCE = INSTRUCTORS | {Role.MAY_ANNOUNCE}
MAY_END_TERM = INSTRUCTORS | {Role.MAY_END_TERM}
ADMINISTRATORS = frozenset({Role.ADMINISTRATOR})
NOT_SIGNED_IN = frozenset({Role.ANYONE})
