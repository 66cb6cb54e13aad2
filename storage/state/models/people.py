"""Users, their sessions, and linked group chats."""

from __future__ import annotations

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


class User(BaseModel):
    username = TextField(primary_key=True)
    display_name = TextField()
    role = IntegerField()
    """lms.v1.Role."""
    password_hash = TextField()
    """Argon2id in PHC format. Empty if the person has only signed in with links."""
    created_ms = PastTimeField()
    disabled = BooleanField(default=False)
    sourced_id = TextField(default="")
    """The person's id in the school's information system."""
    teaching_since = since(7, BigIntegerField(default=0))
    """For an administrator who became an instructor as well: the log index of that change. The role is then
    that of an instructor. 0 for users with one role."""
    left_term = since(7, IntegerField(default=0))
    """For a student who is no longer in the class: the last term in which they were. 0 for everybody else."""
    permissions = since(8, IntegerField(default=0))
    """For an assistant: a bit for each lms.v1.Permission, at the place of its number."""


class FormerUsername(BaseModel):
    """An earlier username. It stays reserved, so that old files and notes never refer to somebody else."""

    name = TextField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str

    class Meta:
        since = 7
        table_name = "former_username"


class Session(BaseModel):
    """A session is valid as long as its row exists. Logging out deletes it."""

    token_sha256 = BlobField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    started_ms = PastTimeField()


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
        table_name = "course_group"


class LinkCode(BaseModel):
    """A one-time sign-in code. Each person has at most one; it is deleted when it is used."""

    code_sha256 = BlobField(primary_key=True)
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    expires_ms = BigIntegerField()

    class Meta:
        table_name = "link_code"
