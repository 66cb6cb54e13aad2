"""The text of the files that are attached to assignments, without their hidden parts."""

from peewee import AutoField, ForeignKeyField, IntegerField, TextField
from playhouse.sqlite_ext import FTS5Model, RowIDField, SearchField

from storage.state.connection import BaseModel, current_database
from storage.state.models.assignments import AssignmentFile
from storage.state.models.files import StoredFile
from storage.state.personal import verbatim, written


class AttachedSheet(BaseModel):
    """A file that the leader has read. All assignments that have it under this name share the row."""

    number = AutoField()
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    name = written(TextField())
    """It decides the format, and so which parts are hidden."""
    extraction = IntegerField()
    """The version of the text extraction that has read it."""
    passages = IntegerField()
    """The number of passages; 0 if the file has no readable text."""

    class Meta:
        since = 13


IS_SHEET_OF_FILE = (AttachedSheet.file == AssignmentFile.file) & (AttachedSheet.name == AssignmentFile.name)
"""Joins AttachedSheet and AssignmentFile."""


class SheetPassage(BaseModel):
    """`offset` is its position in the sheet's text, in characters."""

    number = AutoField()
    sheet = ForeignKeyField(AttachedSheet, column_name="sheet")
    sheet_id: int
    place = verbatim(TextField())
    heading = verbatim(TextField())
    offset = IntegerField()
    text = verbatim(TextField())

    class Meta:
        since = 13


class SheetIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of SheetPassage in every script; `rowid` is the passage's number."""

    rowid = RowIDField()
    heading = SearchField()
    text = SearchField()

    class Meta:
        database = current_database
        table_name = "sheet_index"
