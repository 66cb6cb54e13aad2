"""Uploaded files, in chunks."""

from peewee import (
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.columns import since
from storage.state.connection import BaseModel
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, impersonal, verbatim


class Chunk(BaseModel):
    sha256 = impersonal(BlobField(primary_key=True))
    data = verbatim(BlobField())
    """Empty, unless the content is inline: in data of 0.6.0 and earlier, and in a single-file backup."""
    size = since(12, IntegerField(default=0))
    """May be 0 while the content is inline."""
    bucket_round = since(12, IntegerField(default=0))
    """The round in which its object was stored in the bucket; 0 if the nodes have the content."""


class BucketUse(BaseModel):
    """One row, or none if the course has never used a bucket."""

    id = IntegerField(primary_key=True)
    prefix = impersonal(TextField())
    """Of the names of all its objects. No other course has it. Empty after a move back."""
    round = IntegerField()
    """Part of the names of new objects. Only objects of earlier rounds are deleted."""
    is_target = BooleanField()
    """Whether files belong in the bucket, not in the nodes' folders."""
    is_shared = BooleanField()
    """Another copy of the course was seen, or a recovery may have made one. Then no object is deleted."""
    marks = impersonal(TextField())
    """Its marks that may be in the bucket, the oldest first, with spaces between them."""

    class Meta:
        since = 12


class StoredFile(BaseModel):
    """Exists only if all chunks of the file are stored."""

    sha256 = impersonal(TextField(primary_key=True))
    size = BigIntegerField()
    has_private_digest = since(10, BooleanField(default=False))
    """Nothing reads it. It is false before rules 11, and part of the state that old logs must reproduce."""


class FileChunk(BaseModel):
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id", backref="chunks")
    file_id: str
    place = IntegerField()
    """Counts from 0."""
    chunk = ForeignKeyField(Chunk, column_name="chunk_sha256", object_id_name="chunk_id")
    chunk_id: bytes

    class Meta:
        primary_key = CompositeKey("file", "place")


class FileOwner(BaseModel):
    """Who uploaded a file. Only they may attach it."""

    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str

    class Meta:
        primary_key = CompositeKey("file", "user")
        personal = Owned("user", Fate.DELETED, exported=False)


class UploadedChunk(BaseModel):
    """What has arrived of an unfinished upload. Only its own user can continue it."""

    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    file_sha256 = impersonal(TextField())
    place = IntegerField()
    chunk = ForeignKeyField(Chunk, column_name="chunk_sha256", object_id_name="chunk_id")
    chunk_id: bytes

    class Meta:
        since = 12
        primary_key = CompositeKey("user", "file_sha256", "place")
        personal = Owned("user", Fate.DELETED, exported=False)
