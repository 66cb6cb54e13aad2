"""What recent writes of the staff have replaced."""

import json

from peewee import (
    BigIntegerField,
    BlobField,
    BooleanField,
    CompositeKey,
    ForeignKeyField,
    IntegerField,
    TextField,
)

from storage.state.columns import PastTimeField, UsernameField
from storage.state.connection import BaseModel
from storage.state.models.files import StoredFile
from storage.state.personal import Fate, Owned, impersonal, special


class Reversal(BaseModel):
    """A write that its author can undo. Any erasure deletes all rows."""

    log_index = BigIntegerField(primary_key=True)
    undo_id = impersonal(TextField(index=True))
    author = UsernameField()
    command = impersonal(TextField())
    """The field of Command."""
    changes = special(TextField())
    """JSON: for each kind of value its name, and a list of [key, earlier value, new value]."""
    time_ms = PastTimeField(index=True)
    is_undone = BooleanField(default=False)

    class Meta:
        since = 14
        personal = Owned("author", Fate.DELETED, exported=False)


class ChangedValue(BaseModel):
    """The keys in Reversal.changes, by which an undo finds the later writes of its values."""

    name = special(TextField())
    """A `value_name`."""
    reversal = ForeignKeyField(Reversal, column_name="reversal", on_delete="CASCADE")

    class Meta:
        since = 15
        derived = True
        primary_key = CompositeKey("name", "reversal")
        personal = Owned("reversal", Fate.DELETED, exported=False)


def value_name(kind: str, key: object) -> str:
    return f"{kind} {json.dumps(key)}"


class ReplacedContent(BaseModel):
    """What a material had before a write. It keeps the files stored, and goes with that write's Reversal."""

    log_index = BigIntegerField(primary_key=True)
    time_ms = PastTimeField(index=True)
    digest = impersonal(TextField(index=True))
    """The value in Reversal.changes."""
    version = special(BlobField())
    """A serialized PublishMaterial."""
    file = ForeignKeyField(StoredFile, column_name="file_sha256")
    captions = ForeignKeyField(StoredFile, column_name="captions_sha256", null=True)
    extraction = IntegerField()
    """The version of the text extraction that has read the file."""
    was_notified = BooleanField()
    """Students were notified of the replacement."""

    class Meta:
        since = 15
