"""The documents in which bots of 0.6.0 keep drafts."""

from peewee import BigIntegerField, CompositeKey, ForeignKeyField, TextField

from storage.state.columns import PastTimeField
from storage.state.connection import BaseModel
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import Fate, Owned, verbatim


class SavedDrafts(BaseModel):
    """lms.v1.SavedDrafts describes the columns."""

    user = ForeignKeyField(User, column_name="username", object_id_name="user_id", primary_key=True)
    user_id: str
    version = BigIntegerField()
    document = verbatim(TextField())
    saved_ms = PastTimeField(index=True)

    class Meta:
        since = 11
        personal = Owned("user", Fate.DELETED)


class DraftFile(BaseModel):
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str

    class Meta:
        primary_key = CompositeKey("user", "file")
        since = 11
        personal = Owned("user", Fate.DELETED)
