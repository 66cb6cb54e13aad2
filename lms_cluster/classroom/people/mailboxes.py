"""An address that may be somebody else's opens no account, and gets only an invitation by name.

An address is in doubt if it comes from a backup, if only a name has matched it with the account, or after a
reset of the password, because the account's earlier holder may read it.
"""

from collections.abc import Collection

from peewee import ModelSelect

from storage.state.models.mail import Mailbox, OwedMail
from storage.state.models.people import LinkCode
from storage.state.sets import among, insert_rows, values


def with_doubtful_address() -> ModelSelect[Mailbox]:
    """Selects the usernames."""
    return Mailbox.select(Mailbox.user).where(Mailbox.is_unproved | Mailbox.is_restored)


def is_address_doubtful(username: str) -> bool:
    return bool(with_doubtful_address().where(Mailbox.user == username).exists())


def add_mailboxes(usernames: Collection[str]) -> None:
    known = set(values(Mailbox.select(Mailbox.user).where(among(Mailbox.user, usernames))))
    insert_rows([Mailbox.user], [(each,) for each in usernames if each not in known])


def doubt_addresses(usernames: Collection[str]) -> None:
    """Also ends the links and the mails that are on their way to these users."""
    if not usernames:
        return
    add_mailboxes(usernames)
    Mailbox.update(is_unproved=True, is_confirmed=False).where(among(Mailbox.user, usernames)).execute()
    LinkCode.delete().where(among(LinkCode.user, usernames), LinkCode.mail != 0).execute()
    OwedMail.delete().where(among(OwedMail.user, usernames)).execute()
