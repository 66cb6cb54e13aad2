"""How far the log is applied, and the outcomes and events of its entries."""

from peewee import BigIntegerField, BlobField, CompositeKey, IntegerField, TextField

from storage.state.columns import PastTimeField, UsernameField, since
from storage.state.connection import BaseModel
from storage.state.personal import Fate, Owned, impersonal, special


class Applied(BaseModel):
    """One row: how far the log has been applied."""

    id = IntegerField(primary_key=True)
    log_index = BigIntegerField()
    time_ms = BigIntegerField()
    """The newest time of any applied command. Time never runs backward."""
    chain = impersonal(BlobField())
    """The history hash, over every entry and its response."""
    term = BigIntegerField()
    """The Raft term of the entry at `log_index`."""
    membership = impersonal(BlobField())
    """In force at `log_index`, encoded."""
    rules_version = since(9, IntegerField(default=0))
    """The highest version of the rules of any applied command."""


class ChainCheckpoint(BaseModel):
    """Earlier values of `Applied.chain`."""

    log_index = BigIntegerField(primary_key=True)
    chain = impersonal(BlobField())

    class Meta:
        derived = True


class StoredOutcome(BaseModel):
    """The outcome of a request, for when it is repeated."""

    request_id = impersonal(TextField())
    username = UsernameField()
    """Empty for commands of the cluster itself."""
    fingerprint = impersonal(BlobField())
    """Hash of the request. It distinguishes a repetition from another request with the same id."""
    log_index = BigIntegerField(index=True)
    outcome = special(BlobField())
    """A serialized Outcome."""

    class Meta:
        primary_key = CompositeKey("request_id", "username")
        personal = Owned("username", Fate.DELETED, exported=False)


class Event(BaseModel):
    """A notification. Its recipients are decided when it is created."""

    log_index = BigIntegerField()
    place = IntegerField()
    """From 0 within the log entry."""
    kind = IntegerField()
    """lms.v1.EventKind."""
    item_id = special(TextField())
    audience = IntegerField()
    """storage.state.events.Audience."""
    username = UsernameField()
    """The recipient for Audience.PERSON; otherwise the person who caused the event and is not notified."""
    time_ms = PastTimeField()

    class Meta:
        primary_key = CompositeKey("log_index", "place")
        personal = Owned("username", Fate.DELETED, exported=False)


class Retraction(BaseModel):
    """The last entry that has hidden the item, or has replaced or removed some of its content."""

    item_id = impersonal(TextField(primary_key=True))
    log_index = BigIntegerField()

    class Meta:
        since = 15
