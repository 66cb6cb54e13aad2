"""An address that may be somebody else's opens no account, and gets only an invitation by name."""

from __future__ import annotations

from peewee import ModelSelect

from storage.state.models.mail import Mailbox


def with_doubtful_address() -> ModelSelect[Mailbox]:
    """Selects the usernames."""
    return Mailbox.select(Mailbox.user).where(Mailbox.is_unproved | Mailbox.is_restored)


def is_address_doubtful(username: str) -> bool:
    return bool(with_doubtful_address().where(Mailbox.user == username).exists())
