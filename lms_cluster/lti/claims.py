"""Reads the claims of a launch, and the members of Names and Roles."""

from collections.abc import Mapping
from typing import Final

from lms_cluster.openid.attempt import ProviderError
from lms_cluster.openid.claims import Claims, line_in, name_in
from protos import lms_pb2 as lms
from protos.command_pb2 import LtiLaunch, LtiMember
from protos.limits import EMAIL_CHARACTERS_MAX, SOURCED_ID_CHARACTERS_MAX, TITLE_CHARACTERS_MAX
from protos.shared.web_addresses import is_provider_url

SPEC: Final = "https://purl.imsglobal.org/spec/"
SUBJECT_CHARACTERS_MAX: Final = 255
_CLAIM: Final = f"{SPEC}lti/claim/"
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
    own = [
        role
        for name, role in _ROLES.items()
        if _MEMBERSHIP + name in roles or name.removeprefix("#") in roles
    ]
    if own == [lms.ROLE_ASSISTANT, lms.ROLE_STUDENT]:  # in Open edX, a student who moderates the forum
        own.pop(0)
    return own[0] if own and _TEST_USER not in roles else lms.ROLE_UNSPECIFIED


def launch_in(claims: Claims, platform: lms.LtiPlatform) -> LtiLaunch:
    """Checks the verified claims as LTI Core requires of a resource link. Raises ProviderError."""
    context, link, person = (
        _part(claims, f"lti/claim/{name}") for name in ("context", "resource_link", "lis")
    )
    roles, deployment_id = claims.get(f"{_CLAIM}roles"), line_in(claims.get(f"{_CLAIM}deployment_id"))
    member = member_in(claims, claims["sub"], roles, person.get("person_sourcedid"))
    valid = {
        "sub": member is not None,
        "version": claims.get(f"{_CLAIM}version") == "1.3.0",
        "message_type": claims.get(f"{_CLAIM}message_type") == "LtiResourceLinkRequest",
        "deployment_id": deployment_id,
        "resource_link": link.get("id"),
        "context": line_in(context.get("id")),
    }
    for name, is_valid in valid.items():
        if not is_valid:
            raise ProviderError(f"the claim {name} of the launch is missing or wrong")
    return LtiLaunch(
        issuer=platform.issuer,
        client_id=platform.client_id,
        member=member,
        deployment_id=deployment_id,
        context_id=line_in(context["id"]),
        title=line_in(context.get("title") or context.get("label") or context["id"])[:TITLE_CHARACTERS_MAX],
        members_url=_url(
            _part(claims, "lti-nrps/claim/namesroleservice").get("context_memberships_url"), platform
        ),
        line_items_url=_url(_part(claims, "lti-ags/claim/endpoint").get("lineitems"), platform),
    )


def _part(claims: Claims, name: str) -> Claims:
    part = claims.get(SPEC + name)
    return part if isinstance(part, dict) else {}


def _url(claim: object, platform: lms.LtiPlatform) -> str:
    """Empty unless it is encrypted, or on loopback like the platform."""
    url = line_in(claim)
    return url if is_provider_url(url, allows_local=platform.issuer.startswith("http://")) else ""
