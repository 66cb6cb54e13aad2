"""What the course remembers of the folder that it is synced with."""

from peewee import AutoField, BigIntegerField, BooleanField, ForeignKeyField, IntegerField, TextField

from storage.state.connection import BaseModel
from storage.state.models.files import StoredFile
from storage.state.personal import impersonal, written


class Origin(BaseModel):
    """The entry of the folder that an item came from. The columns are the fields of lms.Origin."""

    number = AutoField()
    item_id = impersonal(TextField(unique=True))
    path = written(TextField())
    entry_id = written(TextField())
    content = impersonal(TextField())
    settings = impersonal(TextField())
    in_doubt = BooleanField()
    week = IntegerField(null=True)
    week_start_ms = BigIntegerField(null=True)

    class Meta:
        since = 9


class EmbeddedFile(BaseModel):
    """A picture that the text of an item shows, or a file that it includes."""

    number = AutoField()
    item_id = impersonal(TextField(index=True))
    text_sha256 = impersonal(TextField())
    """The version of the text, as in lms.NewEmbeddedFiles."""
    path = written(TextField())
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    media_type = impersonal(TextField())

    class Meta:
        since = 9


class FileDecision(BaseModel):
    """Whether students get a file of the folder. The columns are the fields of lms.FileDecision."""

    number = AutoField()
    path = written(TextField(index=True))
    content = impersonal(TextField())
    publish = BooleanField()

    class Meta:
        since = 9
