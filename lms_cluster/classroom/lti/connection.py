"""Connects the platform, and then one of its courses.

A platform signs launches from all its courses. So a course counts only after an administrator has come from
it, in a browser in which they are signed in, and has confirmed it.
"""

import re
from collections.abc import Iterator
from typing import Final

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.operations import AuditPolicy, collection, command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import ADMINISTRATOR, CLUSTER, STAFF
from lms_cluster.classroom.rules_versions import LTI_VERSION
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import RegisterLtiPlatform, StoreLtiKey
from protos.limits import LTI_REGISTRATION_DAYS, NAME_CHARACTERS_MAX
from storage.state.models.lti import LtiAccount, LtiCourse, LtiKey, LtiPlatform, LtiRegistration
from storage.state.models.people import User
from storage.state.sets import values

_PLATFORM_FIELDS: Final = tuple(lms.LtiPlatform.DESCRIPTOR.fields_by_name)
_ENCRYPTED: Final = re.compile(r"https://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[!-~]*)?")
_LOCAL: Final = re.compile(r"http://(127\.0\.0\.1|localhost)(:[0-9]{1,5})?(/[!-~]*)?")


def connected_platform() -> lms.LtiPlatform | None:
    row = LtiPlatform.get_or_none()
    return None if row is None else lms.LtiPlatform(**{name: getattr(row, name) for name in _PLATFORM_FIELDS})


def connected_course() -> LtiCourse | None:
    """Returns the course of the current term."""
    return LtiCourse.get_or_none(LtiCourse.is_connected, LtiCourse.past_term == 0)


def terms_of_course(deployment_id: str, context_id: str) -> list[int]:
    """Returns the past terms that were connected to it."""
    course = (LtiCourse.deployment_id == deployment_id) & (LtiCourse.context_id == context_id)
    is_past = LtiCourse.is_connected & (LtiCourse.past_term != 0)
    return values(LtiCourse.select(LtiCourse.past_term).where(course, is_past))


def _offered_course(username: str) -> LtiCourse | None:
    return LtiCourse.get_or_none(~LtiCourse.is_connected, LtiCourse.past_term == 0, author=username)


@collection(
    lms.KIND_LTI_CONNECTION,
    noun="connection",
    see_all=STAFF | ADMINISTRATOR,
    action="see the connection to the LMS",
)
def find_connection(search: Search) -> list[lms.Item]:
    connection = lms.LtiConnection(platform=connected_platform())
    if row := connected_course():
        connection.course.number, connection.course.title = row.number, row.title
    if row := _offered_course(search.principal.username):
        connection.offered.CopyFrom(_offer(row))
    return [lms.Item(id="lti", lti_connection=connection)] if search.after is None else []


def _offer(course: LtiCourse) -> lms.LtiCourse:
    is_linked = User.username.in_(LtiAccount.select(LtiAccount.user))
    return lms.LtiCourse(
        number=course.number,
        title=course.title,
        of_past_term=bool(terms_of_course(course.deployment_id, course.context_id)),
        unidentified=class_list().where(User.email == "", User.sourced_id == "", ~is_linked).count(),
    )


@command(
    "allow_lti_registration",
    posted="lti_registration",
    roles=ADMINISTRATOR,
    action="connect an LMS",
    label="an LMS may register",
    correctable=True,
    has_effects=False,
    since=LTI_VERSION,
)
def allow_registration(data: lms.NewLtiRegistration, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.sha256("code_sha256", data.code_sha256)
    fields.done()
    _require_no_platform()
    LtiRegistration.delete().execute()
    expires_ms = context.now_ms + LTI_REGISTRATION_DAYS * DAY_MS
    LtiRegistration.create(code_sha256=bytes.fromhex(data.code_sha256), expires_ms=expires_ms)
    return context.accepted()


def require_registration_code(code_sha256: bytes, now_ms: int) -> None:
    """Raises LmsError LTI_CODE_USED."""
    if not LtiRegistration.get_or_none(LtiRegistration.expires_ms > now_ms, code_sha256=code_sha256):
        raise lms_error("LTI_CODE_USED")


@command(
    "register_lti_platform",
    roles=CLUSTER,
    action="register an LMS",
    label="an LMS registers",
    audit=AuditPolicy.OPERATOR,
    since=LTI_VERSION,
)
def register_platform(data: RegisterLtiPlatform, context: ApplyContext) -> lms.PostResponse:
    require_registration_code(data.code_sha256, context.now_ms)
    return connect_platform(lms.NewLtiPlatform(platform=data.platform), context)


@command(
    "connect_lti_platform",
    posted="lti_platform",
    roles=ADMINISTRATOR,
    action="connect an LMS",
    label="an LMS is connected",
    correctable=True,
    has_effects=False,
    since=LTI_VERSION,
)
def connect_platform(data: lms.NewLtiPlatform, context: ApplyContext) -> lms.PostResponse:
    """Only a platform on loopback may have addresses without TLS."""
    _require_no_platform()
    columns, fields = {name: getattr(data.platform, name) for name in _PLATFORM_FIELDS}, Fields()
    for name, value in columns.items():
        fields.line(name, value, NAME_CHARACTERS_MAX, optional=name == "audience")
    allowed = _LOCAL if _LOCAL.fullmatch(data.platform.issuer) else _ENCRYPTED
    for name in "issuer", "authorization_url", "token_url", "keys_url":
        if columns[name] and not allowed.fullmatch(columns[name]):
            fields.wrong(name, "NOT_HTTPS")
    fields.done()
    LtiRegistration.delete().execute()
    LtiPlatform.create(**columns)
    context.detail = data.platform.issuer
    return context.accepted()


def _require_no_platform() -> None:
    if platform := connected_platform():
        raise lms_error("LTI_CONNECTED", issuer=platform.issuer)


@command(
    "connect_lti_course",
    posted="lti_course",
    roles=ADMINISTRATOR,
    action="connect a course of the LMS",
    label="a course of the LMS is connected",
    correctable=True,
    has_effects=False,
    since=LTI_VERSION,
)
def connect_course(data: lms.NewLtiCourse, context: ApplyContext) -> lms.PostResponse:
    """From now on, the launch that has offered the course also signs the author in."""
    course = _offered_course(context.author.username)
    if course is None or course.number != data.number:
        raise lms_error("LTI_OFFER_REPLACED")
    course.is_connected = True
    course.save()
    LtiAccount.delete().where(LtiAccount.issuer != LtiPlatform.get().issuer).execute()
    LtiAccount.update(is_revoked=False).where(LtiAccount.user == course.author_id).execute()
    context.detail = course.title
    return context.accepted()


@command(
    "disconnect_lti",
    posted="lti_disconnection",
    roles=ADMINISTRATOR,
    action="disconnect the LMS",
    label="the LMS is disconnected",
    correctable=True,
    since=LTI_VERSION,
)
def disconnect(_: lms.NewLtiDisconnection, context: ApplyContext) -> lms.PostResponse:
    """The links of the accounts stay, so that everybody gets their account back after a mistake."""
    if course := connected_course():
        course.delete_instance()
    else:
        for model in LtiCourse, LtiPlatform, LtiRegistration:
            model.delete().execute()
    return context.accepted()


@effects_of("disconnect_lti")
def _disconnect_effects(_: lms.NewLtiDisconnection, context: ApplyContext) -> Iterator[Effect]:
    if course := connected_course():
        yield Effect("DISCONNECTS_COURSE", text=course.title)
    elif platform := connected_platform():
        yield Effect("DISCONNECTS_PLATFORM", text=platform.issuer)


@command(
    "store_lti_key",
    roles=CLUSTER,
    action="store the key for LTI",
    label="the key for LTI is made",
    once=False,
    since=LTI_VERSION,
)
def store_key(data: StoreLtiKey, context: ApplyContext) -> lms.PostResponse:
    """If several nodes make a key at once, the first one counts."""
    LtiKey.insert(secret_id=data.secret_id, encrypted=data.encrypted).on_conflict_ignore().execute()
    return context.accepted()


def encrypted_key(secret_id: str) -> bytes:
    """Empty if no key was made with this secret."""
    row = LtiKey.get_or_none(secret_id=secret_id)
    return b"" if row is None else bytes(row.encrypted)
