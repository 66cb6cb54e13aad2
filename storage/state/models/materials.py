"""Course materials, their passages, and who has read them."""

from peewee import AutoField, BooleanField, CompositeKey, Expression, ForeignKeyField, IntegerField, TextField
from playhouse.sqlite_ext import FTS5Model, RowIDField, SearchField

from storage.state.columns import PastTimeField, since
from storage.state.connection import BaseModel, current_database
from storage.state.models.files import StoredFile
from storage.state.models.people import User
from storage.state.personal import SHARED, Fate, Owned, impersonal, verbatim, written


class Material(BaseModel):
    number = AutoField()
    title = written(TextField())
    topic = written(TextField())
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    file_name = written(TextField())
    media_type = impersonal(TextField())
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    passages = IntegerField()
    """The number of passages."""
    published_ms = PastTimeField()
    unquotable = BooleanField(default=False)
    """The tutor may not use this material, nor any other with the same file."""
    withdrawn = since(7, BooleanField(default=False))
    """Only staff see it. With a waiting row in Scheduled, it is unpublished or scheduled."""
    version = since(7, IntegerField(default=1))
    """Earlier versions are in MaterialVersion."""
    only_term = since(7, IntegerField(default=0))
    """The number of the past CourseTerm to which the material belongs. 0 for those of the whole course."""
    extraction = since(8, IntegerField(default=1))
    """The newest version of the text extraction that has read the file."""
    after_term = since(8, IntegerField(default=0))
    """The number of the last CourseTerm that had ended when this version was published; 0 if none had."""
    captions = since(
        13,
        ForeignKeyField(StoredFile, column_name="captions_sha256", object_id_name="captions_id", null=True),
    )
    captions_id: str | None
    captions_name = since(13, written(TextField(default="")))
    captions_size = since(13, IntegerField(default=0))

    class Meta:
        personal = SHARED

    @property
    def text_file_id(self) -> str:
        """The digest of the file from which the text is read."""
        return self.captions_id or self.file_id

    @property
    def text_file_name(self) -> str:
        return self.captions_name or self.file_name


class MaterialVersion(BaseModel):
    """An earlier version of a material. The current one is in Material and MaterialText."""

    material = ForeignKeyField(Material, column_name="material")
    material_id: int
    version = IntegerField()
    title = written(TextField())
    topic = written(TextField())
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id")
    file_id: str
    file_name = written(TextField())
    media_type = impersonal(TextField())
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    published_ms = PastTimeField()
    unquotable = BooleanField()
    text = verbatim(TextField())
    captions = since(
        13,
        ForeignKeyField(StoredFile, column_name="captions_sha256", object_id_name="captions_id", null=True),
    )
    captions_id: str | None
    captions_name = since(13, written(TextField(default="")))
    captions_size = since(13, IntegerField(default=0))

    class Meta:
        since = 7
        primary_key = CompositeKey("material", "version")
        personal = SHARED


class MaterialText(BaseModel):
    """A separate table, because lists of materials do not need the text."""

    material = ForeignKeyField(Material, column_name="material", primary_key=True)
    material_id: int
    text = verbatim(TextField())


class Passage(BaseModel):
    """`text` is the part of the material's text that starts at `offset`, in characters."""

    number = AutoField()
    material = ForeignKeyField(Material, column_name="material")
    material_id: int
    place = verbatim(TextField())
    heading = verbatim(TextField())
    offset = IntegerField()
    text = verbatim(TextField())


class PassageIndex(FTS5Model):  # type: ignore[misc]
    """Full-text index of Passage; `rowid` is the passage's number."""

    rowid = RowIDField()
    heading = SearchField()
    text = SearchField()

    class Meta:
        database = current_database
        table_name = "passage_index"


class UnspacedIndex(FTS5Model):  # type: ignore[misc]
    """A second index of the passages in scripts without spaces. See `storage.state.unspaced_index`."""

    rowid = RowIDField()
    heading = SearchField()
    text = SearchField()

    class Meta:
        database = current_database
        table_name = "unspaced_index"


class Reading(BaseModel):
    material = ForeignKeyField(Material, column_name="material")
    material_id: int
    user = ForeignKeyField(User, column_name="username", object_id_name="user_id")
    user_id: str
    read_ms = PastTimeField()

    class Meta:
        primary_key = CompositeKey("user", "material")
        personal = Owned("user", Fate.DELETED)


def is_for_current_class() -> Expression:
    """A condition on Material: every student of the current term may read it."""
    readable: Expression = ~Material.withdrawn & (Material.only_term == 0)
    return readable
