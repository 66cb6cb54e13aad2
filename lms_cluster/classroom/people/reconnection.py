"""Moves connections to new subjects, after the OpenID provider has changed them all.

The roster plays no part. A person is recognised by what the provider said about the subject that was proved.
"""

from collections.abc import Mapping
from typing import Final

from peewee import Expression

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import user_items
from lms_cluster.classroom.permissions import ADMINISTRATOR
from lms_cluster.classroom.times import DAY_MS
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import ProviderIdentity
from protos.limits import RECONNECTION_DAYS
from storage.state.models.people import ProviderAccount, User
from storage.state.sets import records, tuples

LEFT_OUT_SHOWN_MAX: Final = 20


def _is_current() -> Expression:
    condition: Expression = ~User.disabled & (User.left_term == 0)
    return condition


def is_recognisable() -> Expression:
    """A condition on User. Administrators always prove both accounts, and universities give the names of
    former students again."""
    known = ProviderAccount.select(ProviderAccount.user).where(ProviderAccount.profile_sha256 != b"")
    administers = (User.role == lms.ROLE_ADMINISTRATOR) | (User.teaching_since != 0)
    condition: Expression = _is_current() & ~administers & User.username.in_(known)
    return condition


@command(
    "allow_reconnection",
    posted="reconnection",
    roles=ADMINISTRATOR,
    action="reconnect university accounts",
    label="university accounts are reconnected",
    final="FINAL_CHANGE",
)
def allow_reconnection(_: lms.NewReconnection, context: ApplyContext) -> lms.PostResponse:
    """Ends nothing: an old subject works until a new one replaces it."""
    if not ProviderAccount.update(outdated_ms=context.now_ms).execute():
        raise lms_error("NOBODY_CONNECTED")
    is_connected = User.username.in_(ProviderAccount.select(ProviderAccount.user))
    left_out = User.select().where(is_connected, _is_current(), ~is_recognisable())
    recognisable = User.select().where(is_recognisable())
    shown = user_items(records(left_out.order_by(User.username).limit(LEFT_OUT_SHOWN_MAX)))
    return context.accepted(changed=recognisable.count(), unchanged=left_out.count(), items=shown)


def earlier_connection(identity: ProviderIdentity, now_ms: int) -> ProviderAccount | None:
    """The connection that this unknown subject replaces. Raises LmsError SUBJECT_CHANGED if no administrator
    has allowed that, so that the person gets no second account."""
    same = ProviderAccount.profile_sha256 == identity.profile_sha256
    accounts: list[ProviderAccount] = list(ProviderAccount.select().join(User).where(same, is_recognisable()))
    if len(accounts) != 1:
        return None
    if not is_reconnecting(accounts[0], now_ms):
        raise lms_error("SUBJECT_CHANGED")
    return accounts[0]


def is_reconnecting(account: ProviderAccount, now_ms: int) -> bool:
    """Whether an administrator's reconnection covers the account."""
    is_open = now_ms < account.outdated_ms + RECONNECTION_DAYS * DAY_MS
    return is_open and User.select().where(User.username == account.user_id, is_recognisable()).exists()


def count_locked_out(subjects: Mapping[bytes, bytes], now_ms: int) -> int:
    """How many of these new subjects, by profile, still need a reconnection."""
    known = ProviderAccount.select(ProviderAccount.profile_sha256, ProviderAccount.subject_sha256)
    waiting = known.where(ProviderAccount.outdated_ms <= now_ms - RECONNECTION_DAYS * DAY_MS)
    return sum(subjects.get(profile, subject) != subject for profile, subject in tuples(waiting))
