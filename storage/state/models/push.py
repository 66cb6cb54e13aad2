"""Subscriptions to Web Push."""

from peewee import BigIntegerField, BlobField, ForeignKeyField, TextField

from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel
from storage.state.models.people import Session
from storage.state.personal import Fate, OnRestore, Owned, impersonal, secret


class PushSubscription(BaseModel):
    """lms.v1.NewPushSubscription describes it. The database deletes it with its session, so no command that
    ends a session has to know it."""

    number = BigIntegerField(primary_key=True)
    """The log index at which it began."""
    session = secret(ForeignKeyField(Session, unique=True, on_delete="CASCADE"), OnRestore.ROW_DELETED)
    endpoint = secret(TextField(unique=True), OnRestore.ROW_DELETED)
    browser_key = secret(BlobField(), OnRestore.ROW_DELETED)
    auth_secret = secret(BlobField(), OnRestore.ROW_DELETED)
    server_key = impersonal(BlobField())
    web_host = impersonal(TextField())
    pushed_index = BigIntegerField()
    """No event up to this log index is left to push."""
    urgent_index = BigIntegerField()
    """The same for the events that do not wait for a digest."""
    pushed_ms = PastTimeField(default=0)

    class Meta:
        since = 13
        personal = Owned("session", Fate.DELETED)
