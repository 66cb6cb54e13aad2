"""Reads the claims of a launch, and the members of Names and Roles."""

from collections.abc import Mapping
from typing import Final

from lms_cluster.openid.claims import Claims, line_in, name_in
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiMember
from protos.limits import EMAIL_CHARACTERS_MAX, SOURCED_ID_CHARACTERS_MAX

SPEC: Final = "https://purl.imsglobal.org/spec/"
SUBJECT_CHARACTERS_MAX: Final = 255
_MEMBERSHIP: Final = "http://purl.imsglobal.org/vocab/lis/v2/membership"
_TEST_USER: Final = "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"
_ROLES: Final[Mapping[str, lms.Role.ValueType]] = {
    "/Instructor#TeachingAssistant": lms.ROLE_ASSISTANT,
    "#Instructor": lms.ROLE_INSTRUCTOR,
    "#Administrator": lms.ROLE_INSTRUCTOR,
    "#Learner": lms.ROLE_STUDENT,
}
"""The first one that a member has counts. Canvas gives assistants the role of an instructor too."""


def member_in(claims: Claims, subject: object, roles: object, sourced_id: object) -> LtiMember | None:
    """Reads the name and the address from `claims`. Returns None without a valid subject."""
    if not (
        isinstance(subject, str) and 0 < len(subject) <= SUBJECT_CHARACTERS_MAX and subject.isprintable()
    ):
        return None
    email, number = line_in(claims.get("email")), line_in(sourced_id)
    return LtiMember(
        subject=subject,
        role=_role_in(roles if isinstance(roles, list) else []),
        display_name=name_in(claims),
        email=email if "@" in email and len(email) <= EMAIL_CHARACTERS_MAX else "",
        # Canvas sends the name of the variable if a user has no value for it.
        sourced_id=number if not number.startswith("$") and len(number) <= SOURCED_ID_CHARACTERS_MAX else "",
    )


def _role_in(roles: list[object]) -> lms.Role.ValueType:
    """Only roles in the course count, and not those in the institution. They may have their short names."""
    for name, role in _ROLES.items():
        if (_MEMBERSHIP + name in roles or name.removeprefix("#") in roles) and _TEST_USER not in roles:
            return role
    return lms.ROLE_UNSPECIFIED
