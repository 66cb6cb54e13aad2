"""Whose account an address opens. Only an administrator's roster sets addresses."""

from collections.abc import Sequence

from lms_cluster.classroom.people.arrivals import may_have_arrived
from lms_cluster.classroom.people.identities import plain_number
from lms_cluster.classroom.people.mailboxes import add_mailboxes
from lms_cluster.classroom.rules_versions import ENDED_LINKS_VERSION, MAIL_VERSION, PROOF_VERSION
from protos import lms_pb2 as lms
from protos.rules.mail_addresses import is_mailable
from protos.shared import fixed_unicode
from storage.state.models.mail import Mailbox, OwedMail
from storage.state.models.people import LinkCode, User
from storage.state.sets import among, grouped, tuples, values


def owners_of_addresses() -> dict[str, str]:
    """Usernames by address, in lower case. An address that siblings share opens neither account."""
    rows = tuples(User.select(User.email, User.username).where(User.email != ""))
    users = grouped((fixed_unicode.lower(address), name) for address, name in rows if is_mailable(address))
    return {address: usernames[0] for address, usernames in users.items() if len(usernames) == 1}


def owner_of_address(typed: str) -> str:
    """The username; empty if there is none."""
    usernames = values(User.select(User.username).where(User.email.collate("NOCASE") == typed))
    return usernames[0] if is_mailable(typed) and len(usernames) == 1 else ""


def has_own_address(user: User) -> bool:
    return bool(owner_of_address(user.email))


def mark_addresses_restored() -> None:
    addressed = User.select(User.username).where(User.email != "")
    add_mailboxes(values(addressed.order_by(User.username)))
    Mailbox.update(is_restored=True).where(Mailbox.user.in_(addressed)).execute()


def accept_restored_addresses(usernames: Sequence[str]) -> list[str]:
    """An administrator has used the addresses of these users again. Returns those that were in doubt."""
    is_restored = among(Mailbox.user, usernames) & Mailbox.is_restored
    accepted: list[str] = values(Mailbox.select(Mailbox.user).where(is_restored).order_by(Mailbox.user))
    Mailbox.update(is_restored=False).where(is_restored).execute()
    return accepted


def note_new_addresses(changes: Sequence[tuple[User, lms.RosterRow]], version: int) -> None:
    """Nothing that was meant for the old address works any more. The first link to the new one ends the
    account's sessions, like any link of an administrator, so nobody can read along unnoticed."""
    if version >= PROOF_VERSION:
        unproved = matched_by_name(changes)
        add_mailboxes(unproved)
        Mailbox.update(is_unproved=True).where(among(Mailbox.user, unproved)).execute()
    changed = [
        user
        for user, row in changes
        if row.email and fixed_unicode.lower(row.email) != fixed_unicode.lower(user.email)
    ]
    if version < MAIL_VERSION or not changed:
        return
    usernames = [user.username for user in changed]
    was_sent = LinkCode.mail != 0
    if version >= ENDED_LINKS_VERSION:
        # Administrators also send links themselves, as with a mail merge.
        was_sent |= among(LinkCode.user, [user.username for user in changed if user.email])
    LinkCode.delete().where(among(LinkCode.user, usernames), was_sent).execute()
    OwedMail.delete().where(among(OwedMail.user, usernames)).execute()
    renewed = {"is_confirmed": False, "unsubscribe_code": "", "links_asked": 0, "mailed_index": 0}
    Mailbox.update(**renewed).where(among(Mailbox.user, usernames)).execute()


def matched_by_name(changes: Sequence[tuple[User, lms.RosterRow]]) -> list[str]:
    """The accounts in use whose row may be a namesake's."""
    doubtful = among(User.username, [user.username for user, row in changes if _adds_by_name(row, user)])
    return values(User.select(User.username).where(doubtful, may_have_arrived()).order_by(User.username))


def _adds_by_name(row: lms.RosterRow, user: User) -> bool:
    """Whether the row has an address or a number, and the account has neither of them. A number counts
    because the next roster could add an address with it. Schools give a past student's address again."""
    if row.sourced_id and user.sourced_id and plain_number(row.sourced_id) == plain_number(user.sourced_id):
        return False
    if user.left_term:
        return True
    if row.email:
        return fixed_unicode.lower(row.email) != fixed_unicode.lower(user.email)
    return bool(row.sourced_id and not user.email)
