"""What bots keep in the cluster, so that another bot can continue: their chats, and which bot acts."""

from peewee import BigIntegerField, BlobField, BooleanField, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import Fate, OnRestore, Owned, impersonal, secret


class Chat(BaseModel):
    """The chat of a session or of a request to join; lms.v1.ChatRecord describes it. After the session has
    ended, the row stays until the user's next sign-in with the same service."""

    number = IntegerField(primary_key=True)
    token_sha256 = secret(BlobField(unique=True), OnRestore.KEPT)
    """Gives no access without its session. The row keeps the settings for the next sign-in."""
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id", null=True)
    user_id: str | None
    """None while the request to join waits."""
    service = impersonal(TextField())
    key_sha256 = secret(BlobField(index=True), OnRestore.EMPTIED)
    sealed = secret(BlobField(), OnRestore.EMPTIED)
    app_language = impersonal(TextField())
    seen_index = BigIntegerField()
    seen_place = IntegerField()
    """With `seen_index`, the cursor."""
    ahead = impersonal(TextField())
    """Cursors, separated by spaces."""
    used_ms = PastTimeField()
    language = impersonal(TextField())
    time_zone = impersonal(TextField())
    muted = impersonal(TextField())
    """Topics, separated by spaces."""
    quiet_from = impersonal(TextField())
    quiet_until = impersonal(TextField())
    digest = impersonal(TextField())
    weekly = BooleanField()
    changed_ms = PastTimeField()
    """When the user last changed the settings, by the bot's clock."""
    browser_zone = since(12, impersonal(TextField(default="")))
    telegram_sha256 = since(13, secret(BlobField(default=b""), OnRestore.EMPTIED))
    """By this, a launch of the Mini App finds a private chat in Telegram. Empty for other chats."""

    class Meta:
        since = 10
        personal = Owned("user", Fate.DELETED)


class Lease(BaseModel):
    """Which of the bots with one key may act; lms.v1.HoldLeaseRequest describes it."""

    key_sha256 = secret(BlobField(primary_key=True), OnRestore.KEPT)
    """Gives access to no data. Without the row, two bots could act at once."""
    holder = impersonal(BlobField())
    place = impersonal(BlobField())
    previous_holder = impersonal(BlobField())
    challenge = BigIntegerField()
    """The log index of the open challenge; 0 if there is none."""
    standby_ms = PastTimeField()
    """When a holder last ended a challenge; 0 if none has."""
    name = since(11, impersonal(TextField(default="")))
    """The bot's user name in Telegram; empty until a holder has reported it."""

    class Meta:
        since = 10
