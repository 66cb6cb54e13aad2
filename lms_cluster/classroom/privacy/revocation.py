"""Revokes the secrets of a classroom that has lost its latest writes, by a restore or a recovery. Any of them
may have been used or revoked in those writes. Each secret column declares what happens to it."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.mail.addresses import mark_addresses_restored
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER
from protos import lms_pb2 as lms
from protos.command_pb2 import RevokeSecrets
from storage.state.models import all_columns
from storage.state.models.autograding import RunnerEnvironment
from storage.state.models.files import BucketUse
from storage.state.models.lti import LtiAccount
from storage.state.models.mail import Mailbox, OwedMail
from storage.state.models.people import ProviderAccount, Session, User
from storage.state.personal import OnRestore, on_restore


@command(
    "revoke_secrets",
    roles=CLUSTER,
    action="end all sessions and links after a recovery",
    label="all sessions and links end",
    audit=AuditPolicy.OPERATOR,
    once=False,
)
def revoke_secrets(data: RevokeSecrets, context: ApplyContext) -> lms.PostResponse:
    revoke_all(resets_passwords=data.resets_passwords)
    BucketUse.update(is_shared=True).where(BucketUse.prefix != "").execute()
    return context.accepted()


def revoke_all(*, resets_passwords: bool) -> None:
    """With `resets_passwords`, passwords and the connections to the OpenID provider and the LMS end too."""
    User.update(is_restored=True).execute()
    # Under early rules, only a session shows that somebody has signed in.
    User.update(arrived=True).where(User.username.in_(Session.select(Session.user))).execute()
    if resets_passwords:
        User.update(arrived=True, password_hash="").where(User.password_hash != "").execute()
        ProviderAccount.delete().execute()
        LtiAccount.update(is_revoked=True).execute()
        Mailbox.update(is_confirmed=False).execute()
    ProviderAccount.update(is_restored=True, outdated_ms=0).execute()
    mark_addresses_restored()
    for column in all_columns():
        if on_restore(column) is OnRestore.ROW_DELETED:
            column.model.delete().execute()
        elif on_restore(column) is OnRestore.EMPTIED:
            column.model.update({column: ""}).execute()
        elif on_restore(column) is OnRestore.REVOKED:
            column.model.update(is_revoked=True).execute()
    RunnerEnvironment.delete().execute()
    _cancel_owed_mail()


def _cancel_owed_mail() -> None:
    """An owed link may have been withdrawn. Notifications are queued again, with a new unsubscribe code."""
    notifications = OwedMail.select().where(OwedMail.until_index > 0)
    start = notifications.select(OwedMail.after_index).where(OwedMail.user == Mailbox.user)
    Mailbox.update(mailed_index=start).where(Mailbox.user.in_(notifications.select(OwedMail.user))).execute()
    OwedMail.delete().execute()
