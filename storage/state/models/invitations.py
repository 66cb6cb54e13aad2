"""The invitation of the class, and the requests to join it."""

from peewee import BigIntegerField, BlobField, BooleanField, ForeignKeyField, IntegerField, TextField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import SHARED, OnRestore, impersonal, secret, written


class Invitation(BaseModel):
    """At most one row."""

    number = IntegerField(primary_key=True)
    code = secret(TextField(), OnRestore.REVOKED)
    """Not hashed, because staff show it again. Empty after the term has ended, and if the
    row only numbers the requests of people from the OpenID provider."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Who changed it last."""
    expires_ms = BigIntegerField()
    off = BooleanField(default=False)
    admission = IntegerField()
    """lms.v1.Admission."""
    requests = IntegerField(default=0)
    """How many there have been, so that no number is used twice."""
    notified_ms = PastTimeField(default=0)
    """When staff were notified of waiting requests; 0 if they have decided on some since."""
    is_revoked = since(11, BooleanField(default=False))
    """The code admits nobody, and the next change replaces it."""

    class Meta:
        since = 8
        personal = SHARED


class JoinRequest(BaseModel):
    """The request of somebody who has no account yet, or is not signed in to it. The approval deletes the
    row."""

    number = IntegerField(primary_key=True)
    token_sha256 = secret(BlobField(unique=True), OnRestore.REVOKED)
    introduction = written(TextField())
    display_name = written(TextField())
    username = written(TextField())
    """A new account would get this username and `display_name`."""
    asked_ms = PastTimeField()
    rejected = BooleanField(default=False)
    """A rejection empties the three texts, and the subject."""
    issuer = since(10, impersonal(TextField(default="")))
    subject_sha256 = since(10, impersonal(BlobField(default=b"")))
    """As in ProviderAccount, if the person has signed in at the OpenID provider."""
    is_revoked = since(11, BooleanField(default=False))
    """It cannot be approved, and its token is unknown."""

    class Meta:
        since = 8
