"""E-mail: what is owed, and what was sent."""

from peewee import BigIntegerField, BooleanField, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import Fate, OnRestore, Owned, impersonal, secret


class Mailing(BaseModel):
    """One row, since mail was first turned on."""

    id = IntegerField(primary_key=True)
    since_index = BigIntegerField(default=0)
    """Only events after this log index are mailed. 0 while mail is off."""
    last_number = BigIntegerField(default=0)
    """That of the newest OwedMail. No number is used twice."""

    class Meta:
        since = 10


class Mailbox(BaseModel):
    """What was mailed to a person."""

    user = ForeignKeyField(User, column_name="username", object_id_name="user_id", primary_key=True)
    user_id: str
    mailed_index = BigIntegerField(default=0)
    """The events up to this log index are in a mail that is owed or sent."""
    mailed_ms = PastTimeField(default=0)
    """When the latest mail with notifications became owed."""
    is_unsubscribed = BooleanField(default=False)
    unsubscribe_code = secret(TextField(default=""), OnRestore.EMPTIED)
    links_asked = IntegerField(default=0)
    """How many sign-in links were requested, each less than an hour after the one before."""
    link_asked_ms = PastTimeField(default=0)
    is_confirmed = BooleanField(default=False)
    """The account's owner got it through this address, or through a claim of the OpenID provider."""
    is_unproved = since(11, BooleanField(default=False))
    """The address may be somebody else's: a row of a roster has matched the account in use by names alone,
    an administrator has reset the password, or the provider has taken the address back."""
    is_restored = since(11, BooleanField(default=False))
    """A restore may have undone a correction of the address. False after an import, or an invitation by
    name."""

    class Meta:
        since = 10
        personal = Owned("user", Fate.DELETED)


class OwedMail(BaseModel):
    """A mail that the server has not accepted yet. It has no text: that is written when it is sent."""

    number = BigIntegerField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    kind = impersonal(TextField())
    """A MailKind."""
    created_ms = PastTimeField()
    after_index = BigIntegerField(default=0)
    until_index = BigIntegerField(default=0)
    """Notifications are about the events between these two log indexes."""
    author = ForeignKeyField(User, column_name="author", null=True)
    author_id: str | None
    """Who has sent the invitation."""
    language = impersonal(TextField(default=""))
    """That of the chat that requested a link."""
    refusals = IntegerField(default=0)
    reply_code = impersonal(TextField(default=""))
    """Of the server's latest refusal, such as "550 5.1.1"."""
    refused_ms = PastTimeField(default=0)
    cause = since(11, impersonal(TextField(default="")))
    """The Cause of the latest refusal."""
    shared_refusals = since(11, IntegerField(default=0))
    """How many of the refusals were about the login, the sender or a rate."""
    is_given_up = since(11, BooleanField(default=False))
    """The invitation is not sent any more. It stays for a while, so that administrators learn of it."""

    class Meta:
        since = 10
        personal = Owned("user", Fate.DELETED)
