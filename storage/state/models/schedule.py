"""What is published later, and materials and announcements that have never been published."""

from collections.abc import Collection

from peewee import (
    AutoField,
    BigIntegerField,
    BlobField,
    BooleanField,
    Expression,
    ForeignKeyField,
    IntegerField,
    ModelSelect,
    TextField,
)

from protos import lms_pb2
from storage.state.columns import since
from storage.state.connection import BaseModel
from storage.state.models.files import StoredFile
from storage.state.models.materials import Material
from storage.state.models.people import User
from storage.state.personal import SHARED, impersonal, verbatim, written
from storage.state.sets import among, tuples

WITH_WEEK_MS = 253_370_764_800_001
"""The time of an unpublished item: in the year 9999, so that it is never due."""


class Scheduled(BaseModel):
    """The row stays, without its content, when it is published or cancelled: no other item gets its id."""

    number = AutoField()
    at_ms = BigIntegerField(null=True, index=True)
    """Null when it is published or cancelled."""
    author = ForeignKeyField(User, column_name="author")
    author_id: str
    content = written(BlobField(), lms_pb2.Scheduled)
    """A serialized lms.Scheduled with only its content, and `awaited_id`."""
    file = ForeignKeyField(StoredFile, column_name="file_sha256", object_id_name="file_id", null=True)
    file_id: str | None
    material = ForeignKeyField(Material, column_name="material", null=True)
    material_id: int | None
    """The material that is withdrawn until this is published."""
    extraction = IntegerField(default=0)
    """The version of the text extraction that has read the file."""
    past_term = IntegerField(default=0)
    """The number of the CourseTerm that ended before it was published. 0 for the current one."""
    stopped = since(9, BooleanField(default=False))
    """It could not be published at its time, and waits for a new time."""
    captions = since(
        13,
        ForeignKeyField(StoredFile, column_name="captions_sha256", object_id_name="captions_id", null=True),
    )
    captions_id: str | None
    item_id = since(14, impersonal(TextField(default="", index=True)))
    """The id of the material, assignment or announcement that it publishes or has published, if known."""

    class Meta:
        since = 8
        personal = SHARED


class ScheduledText(BaseModel):
    """A separate table, because lists do not need the text. A material that returns as it is has no row."""

    scheduled = ForeignKeyField(Scheduled, column_name="scheduled", primary_key=True)
    scheduled_id: int
    sections = verbatim(BlobField())
    """A serialized PublishMaterial with only the sections."""

    class Meta:
        since = 8


def is_waiting() -> Expression:
    """A condition on Scheduled: of the current term, and neither published nor cancelled."""
    return Scheduled.at_ms.is_null(False) & (Scheduled.past_term == 0)


def returning_materials() -> ModelSelect[Scheduled]:
    """Selects the numbers of the materials that are withdrawn only until a scheduled time or a week. One that
    staff have unpublished may never return."""
    is_unpublished = (Scheduled.item_id != "") & (Scheduled.at_ms == WITH_WEEK_MS)
    return Scheduled.select(Scheduled.material).where(
        is_waiting(), Scheduled.material.is_null(False), ~is_unpublished
    )


def times_of_return() -> dict[int, int]:
    """The times of the scheduled materials, and WITH_WEEK_MS for unpublished ones, by their numbers."""
    rows = Scheduled.select(Scheduled.material, Scheduled.at_ms)
    return dict(tuples(rows.where(is_waiting(), Scheduled.material.is_null(False))))


def publication_times(item_ids: Collection[str]) -> dict[str, int]:
    """When those of the assignments and announcements that are scheduled will be published, by id."""
    if not item_ids:
        return {}
    rows = Scheduled.select(Scheduled.item_id, Scheduled.at_ms)
    return dict(tuples(rows.where(is_waiting(), among(Scheduled.item_id, item_ids))))


def clear_publication_time(assignment_id: str) -> None:
    Scheduled.update(at_ms=None, content=b"").where(
        Scheduled.item_id == assignment_id, is_waiting()
    ).execute()
