"""Users, their sessions, and linked group chats."""

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel
from storage.state.personal import SHARED, Fate, OnRestore, Owned, impersonal, secret, special, written


class User(BaseModel):
    username = special(TextField(primary_key=True))
    display_name = special(TextField())
    role = IntegerField()
    """lms.v1.Role."""
    password_hash = secret(TextField(), OnRestore.KEPT)
    """Argon2id in PHC format. Empty if the person has only signed in with links. The operator decides
    whether a restore keeps passwords."""
    created_ms = PastTimeField()
    disabled = BooleanField(default=False)
    sourced_id = special(TextField(default=""))
    """The person's id in the school's information system."""
    teaching_since = since(7, BigIntegerField(default=0))
    """For an administrator who became an instructor as well: the log index of that change. The role is then
    that of an instructor. 0 for users with one role."""
    left_term = since(7, IntegerField(default=0))
    """For a student who is no longer in the class: the last term in which they were. 0 for everybody else."""
    permissions = since(8, IntegerField(default=0))
    """For an assistant: a bit for each lms.v1.Permission, at the place of its number."""
    email = since(8, special(TextField(default="")))
    arrived = since(8, BooleanField(default=False))
    """Has signed in. Rules before version 9 did not record it."""
    self_named = since(10, BooleanField(default=False))
    """The username was made from the name in a request to join. At the provider it may be another's."""
    is_restored = since(11, BooleanField(default=False))
    """A restore may have lost the first sign-in, so the account never counts as unused again."""

    class Meta:
        personal = Owned("username", Fate.KEPT)


class FormerUsername(BaseModel):
    """An earlier username. It stays reserved, so that old files and notes never refer to somebody else."""

    name = special(TextField(primary_key=True))
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    names_key = since(11, BooleanField(default=False))
    """The key for the user's unsent texts follows from this name, and not from the current one."""

    class Meta:
        since = 7
        personal = Owned("user", Fate.DELETED)


class FormerName(BaseModel):
    """A replaced display name, student number or e-mail address, which an erasure has to find in texts."""

    number = AutoField()
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    text = written(TextField())
    is_display_name = BooleanField()

    class Meta:
        since = 9
        personal = Owned("user", Fate.DELETED)


class Session(BaseModel):
    """A session is valid as long as its row exists. Logging out deletes it."""

    token_sha256 = secret(BlobField(primary_key=True), OnRestore.ROW_DELETED)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    started_ms = PastTimeField()
    is_added_device = since(11, BooleanField(default=False))
    """Opened with a link from another session of the user, which proves no more than that session."""
    parent_sha256 = since(13, secret(BlobField(default=b""), OnRestore.ROW_DELETED))
    """Of a Mini App: the token digest of its chat's session, with which it ends."""
    launches_after_ms = since(13, PastTimeField(default=0))
    """A launch of the Mini App from this session's chat must be later."""

    class Meta:
        personal = Owned("user", Fate.DELETED)


class ProviderAccount(BaseModel):
    """The account at the OpenID provider with which a user signs in."""

    subject_sha256 = impersonal(BlobField(primary_key=True))
    """The digest of the issuer and the subject."""
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    issuer = impersonal(TextField())
    by_session = BooleanField()
    """A session of the user has connected it, and no claim has matched the roster."""
    profile_sha256 = since(11, impersonal(BlobField(default=b"")))
    """The digest of the claim, the name and the address at the latest sign-in; empty if unknown."""
    authenticated_ms = since(11, PastTimeField(default=0))
    """When the provider last authenticated the person for a sign-in; 0 if it does not tell."""
    signed_out_ms = since(11, PastTimeField(default=0))
    """The latest sign-out, or the approval of the request to join. Earlier authentications open nothing."""
    ended_ms = since(11, PastTimeField(default=0))
    """By the provider's clock: the latest authentication that is known to have ended."""
    is_restored = since(11, BooleanField(default=False))
    """A restore may have lost a sign-out, or the end of the connection. False after the next sign-in."""
    outdated_ms = since(11, PastTimeField(default=0))
    """When an administrator said that the subjects have changed; 0 after the next sign-in."""

    class Meta:
        since = 10
        personal = Owned("user", Fate.DELETED)


class CourseGroup(BaseModel):
    """A group chat that was linked to the course. It is a User without a password, and linked as long as it
    has a Session."""

    number = AutoField()
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    """Who linked it."""

    class Meta:
        since = 7
        personal = SHARED


class LinkCode(BaseModel):
    """A one-time sign-in code, which is deleted when it is used. Each person has at most one that was not
    mailed."""

    code_sha256 = secret(BlobField(primary_key=True), OnRestore.ROW_DELETED)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    expires_ms = BigIntegerField()
    author = since(9, ForeignKeyField(User, column_name="author", null=True))
    author_id: str | None
    """Who made it. None for an operator, and before rules 10."""
    mail = since(10, BigIntegerField(default=0))
    """The number of the OwedMail that it was made for; 0 for none."""
    token_sha256 = since(10, secret(BlobField(default=b""), OnRestore.ROW_DELETED))
    """The session with which the link ends; empty for none."""

    class Meta:
        personal = Owned("user", Fate.DELETED)


class ErasedUser(BaseModel):
    """A User who stands for an erased person: without a name, and disabled."""

    number = AutoField()
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    log_index = BigIntegerField()
    erased_ms = PastTimeField()
    was_in_class = BooleanField()
    """A student of the term in which they were erased. Its statistics still count their work."""

    class Meta:
        since = 8
        personal = SHARED
