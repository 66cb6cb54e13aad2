"""Changes and resets passwords, and creates sign-in links."""

from collections.abc import Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.people.accounts import (
    existing_user,
    people_among,
    sign_out_elsewhere,
    user_item,
    without_password,
)
from lms_cluster.classroom.people.mailboxes import doubt_addresses
from lms_cluster.classroom.people.sign_in_links import revoke_access, store_links, users_without_access
from lms_cluster.classroom.permissions import ADMINISTRATOR, CLUSTER, EVERYONE, roles_of
from lms_cluster.classroom.rules_versions import ENDED_LINKS_VERSION
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import CreateLinkCodes, LinkCodeDigest, ResetPassword, SetPassword
from protos.limits import LINK_CODES_MAX
from storage.state.models.people import User


@command(
    "set_password",
    posted="password",
    roles=EVERYONE,
    action="change their password",
    label="somebody changes a password",
    correctable=True,
    has_effects=False,
    fingerprint=without_password,
)
def set_password(data: SetPassword, context: ApplyContext) -> lms.PostResponse:
    """Somebody else may know the old password, so the other sessions end."""
    user = existing_user(context.author.username)
    sign_out_elsewhere(context, disconnects=bool(user.password_hash))
    user.password_hash = data.password_hash
    user.save()
    return context.accepted(user_item(user))


def _requested_reset(data: ResetPassword) -> lms.NewPasswordReset:
    return lms.NewPasswordReset(username=data.code.username)


@command(
    "reset_password",
    posted="password_reset",
    roles=ADMINISTRATOR,
    action="reset passwords",
    label="a password is reset",
    final="FINAL_PASSWORD",
    fingerprint=_requested_reset,
)
def reset_password(data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """Users cannot reset their own password: with a lost response, the last administrator would be locked
    out."""
    user = existing_user(data.code.username)
    if user.username == context.author.username:
        raise lms_error("OWN_PASSWORD_RESET")
    if context.version >= ENDED_LINKS_VERSION and user.email and user.arrived:
        # Whoever had the account may read its address, and could request a link.
        doubt_addresses([user.username])
    return _reset_password(user, data, context)


@command(
    "reset_administrator",
    roles=CLUSTER,
    action="reset passwords",
    label="a password is reset",
    audit=AuditPolicy.OPERATOR,
    fingerprint=_requested_reset,
)
def reset_administrator(data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """Operators can reset administrators only; administrators can reset everybody else."""
    user = existing_user(data.code.username)
    if lms.ROLE_ADMINISTRATOR not in roles_of(user.role, user.teaching_since):
        raise lms_error("NOT_ADMINISTRATOR", username=user.username)
    return _reset_password(user, data, context)


@command(
    "replace_password",
    posted="password_replacement",
    roles=EVERYONE,
    action="invalidate their exposed password",
    label="somebody replaces a password",
    correctable=True,
    has_effects=False,
    fingerprint=_requested_reset,
)
def replace_password(data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """After the author's password or sign-in link was visible to others."""
    return _reset_password(existing_user(context.author.username), data, context)


def _reset_password(user: User, data: ResetPassword, context: ApplyContext) -> lms.PostResponse:
    """Raises LmsError ACCOUNT_DISABLED."""
    if user.disabled:
        raise lms_error("ACCOUNT_DISABLED")
    revoke_access([user.username], context.version)
    user.password_hash = ""
    links = store_links([data.code], data.lifetime_ms, context)
    return context.accepted(user_item(user), link_codes=links)


def _requested_links(data: CreateLinkCodes) -> lms.NewLinkCodes:
    usernames = [] if data.newcomers else [code.username for code in data.codes]
    return lms.NewLinkCodes(usernames=usernames, newcomers=data.newcomers)


@command(
    "create_link_codes",
    posted="link_codes",
    roles=ADMINISTRATOR,
    action="make sign-in links",
    label="sign-in links are created",
    correctable=True,
    has_effects=False,
    fingerprint=_requested_links,
)
def create_link_codes(data: CreateLinkCodes, context: ApplyContext) -> lms.PostResponse:
    """The outcome has the usernames and the expiry, never the codes."""
    codes: Sequence[LinkCodeDigest] = data.codes
    if data.newcomers:
        without_access = frozenset(users_without_access(context.now_ms))
        codes = [code for code in codes if code.username in without_access]
        if not codes:
            raise lms_error("NOBODY_WITHOUT_ACCESS")
    people = enabled_users([code.username for code in codes])
    links = store_links(codes, data.lifetime_ms, context)
    if len(people) > 1:
        context.detail = ", ".join(user.username for user in people)
    return context.accepted(user_item(people[0]) if len(people) == 1 else None, link_codes=links)


def enabled_users(usernames: Sequence[str]) -> list[User]:
    """The users who are to get a link, in this order. Raises LmsError INVALID_FIELD."""
    fields = Fields()
    if not 1 <= len(usernames) <= LINK_CODES_MAX:
        raise invalid_field("usernames", "OUT_OF_RANGE", min=1, max=LINK_CODES_MAX, sent=len(usernames))
    people = people_among(usernames)
    seen: set[str] = set()
    for place, username in enumerate(usernames):
        field = f"usernames[{place}]"
        if username in seen:
            fields.wrong(field, "REPEATED_USER", username=username)
        elif username not in people:
            fields.wrong(field, "NO_SUCH_USER", username=username)
        elif people[username].disabled:
            fields.wrong(field, "USER_DISABLED", username=username)
        seen.add(username)
    fields.done()
    return [people[username] for username in usernames]
