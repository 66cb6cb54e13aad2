"""What the course remembers of its folder: where each item came from, and which files students may get.

Only clients can read the folder, so they write these records. The nodes keep an origin with its item when
that gets another id.
"""

from collections.abc import Mapping
from typing import Final

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.file_approvals import end_approvals
from lms_cluster.classroom.files import attached
from lms_cluster.classroom.operations import AuditPolicy, collection, command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import follow_folder
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.limits import (
    EMBEDDED_FILES_MAX,
    PATH_CHARACTERS_MAX,
    SYNC_RECORDS_AT_ONCE,
    SYNC_SETTINGS_BYTES_MAX,
    TITLE_CHARACTERS_MAX,
)
from storage.state.models.materials import Material
from storage.state.models.schedule import Scheduled, is_waiting
from storage.state.models.sync import EmbeddedFile, FileDecision, Origin

RECORDS_MAX: Final = 20_000
"""The limit for each of the three tables."""
DIGEST_CHARACTERS_MAX: Final = 64

_ORIGIN: Final = ids.IdKind("", "origin")
_DECISION: Final = ids.IdKind("", "decision")


@command(
    "record_sync",
    posted="sync_records",
    roles=INSTRUCTOR,
    action="sync a folder",
    label="{author} syncs a folder",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def record_sync(data: lms.NewSyncRecords, context: ApplyContext) -> lms.PostResponse:
    """The audit log has the changes themselves, which are ordinary commands."""
    _check(data)
    if data.HasField("embedded_files"):
        _replace_embedded(data.embedded_files, context)
    for origin in data.origins:
        if _was_published_meanwhile(origin.item_id):
            continue
        earlier_week = Origin.select(Origin.week).where(Origin.item_id == origin.item_id).scalar()
        if origin.HasField("week") and origin.week != earlier_week:
            follow_folder(origin.item_id, origin.week)
        Origin.insert(
            item_id=origin.item_id,
            path=origin.path,
            entry_id=origin.entry_id,
            content=origin.content,
            settings=origin.settings,
            in_doubt=origin.in_doubt,
            week=origin.week if origin.HasField("week") else None,
            week_start_ms=origin.week_start.seconds * 1000 or None,
        ).on_conflict_replace().execute()
    for decision in data.decisions:
        FileDecision.delete().where(FileDecision.path == decision.path).execute()
        if decision.content:
            FileDecision.create(path=decision.path, content=decision.content, publish=decision.publish)
    end_approvals(each.content for each in data.decisions if not each.publish)
    for field, table in (("origins", Origin), ("decisions", FileDecision), ("embedded", EmbeddedFile)):
        if (count := table.select().count()) > RECORDS_MAX:
            raise invalid_field(field, "TOO_MANY", max=RECORDS_MAX, sent=count)
    return context.accepted()


def _replace_embedded(new: lms.NewEmbeddedFiles, context: ApplyContext) -> None:
    """Raises LmsError INVALID_FIELD."""
    if len(new.embedded) > EMBEDDED_FILES_MAX:
        raise invalid_field("embedded", "TOO_MANY", max=EMBEDDED_FILES_MAX, sent=len(new.embedded))
    fields = Fields()
    fields.line("item_id", new.item_id, DIGEST_CHARACTERS_MAX)
    fields.sha256("sha256", new.sha256)
    for each in new.embedded:
        fields.text("path", each.path, PATH_CHARACTERS_MAX)
        attached("file", each.file, context, fields)
    fields.done()
    EmbeddedFile.delete().where(EmbeddedFile.item_id == new.item_id).execute()
    for each in new.embedded:
        EmbeddedFile.create(
            item_id=new.item_id,
            text_sha256=new.sha256,
            path=each.path,
            file=each.file.sha256,
            name=each.file.name,
            media_type=each.file.media_type,
        )


def _check(data: lms.NewSyncRecords) -> None:
    """Raises LmsError INVALID_FIELD."""
    for field, count in (("origins", len(data.origins)), ("decisions", len(data.decisions))):
        if count > SYNC_RECORDS_AT_ONCE:
            raise invalid_field(field, "TOO_MANY", max=SYNC_RECORDS_AT_ONCE, sent=count)
    fields = Fields()
    for origin in data.origins:
        fields.line("item_id", origin.item_id, DIGEST_CHARACTERS_MAX)
        fields.text("path", origin.path, PATH_CHARACTERS_MAX, optional=True)
        fields.line("entry_id", origin.entry_id, TITLE_CHARACTERS_MAX, optional=True)
        fields.line("content", origin.content, DIGEST_CHARACTERS_MAX, optional=True)
        if origin.HasField("week_start"):
            fields.moment("week_start", origin.week_start)
        if (size := len(origin.settings.encode())) > SYNC_SETTINGS_BYTES_MAX:
            fields.wrong("settings", "TOO_LONG", max=SYNC_SETTINGS_BYTES_MAX, sent=size)
    for decision in data.decisions:
        fields.text("path", decision.path, PATH_CHARACTERS_MAX)
        fields.line("content", decision.content, DIGEST_CHARACTERS_MAX, optional=True)
    fields.done()


def _was_published_meanwhile(item_id: str) -> bool:
    """An origin for the old id of such an item would make it look cancelled."""
    has_left = Scheduled.select().where((Scheduled.number == ids.SCHEDULED.number(item_id)) & ~is_waiting())
    return bool(has_left.exists()) and not Origin.select().where(Origin.item_id == item_id).exists()


def move_origin(old_id: str, new_id: str) -> None:
    """Moves the origin and the embedded files of an item to its new id. Does nothing if it has no origin."""
    if Origin.select().where(Origin.item_id == old_id).exists():
        Origin.delete().where(Origin.item_id == new_id).execute()
        Origin.update(item_id=new_id).where(Origin.item_id == old_id).execute()
        EmbeddedFile.update(item_id=new_id).where(EmbeddedFile.item_id == old_id).execute()


def carry_into_new_term(copies: Mapping[str, str]) -> None:
    """Materials and the copies of assignments keep their origins. Changes in the chat were meant for the last
    class. So was a decision to publish a file, unless the new class sees the file anyway. `copies` has the
    new ids by the old ones."""
    unpublished = [ids.SCHEDULED.id(row.number) for row in Scheduled.select().where(is_waiting())]
    stays = Origin.item_id.startswith(ids.MATERIAL.letter) | Origin.item_id.in_([*copies, *unpublished])
    Origin.delete().where(~stays).execute()
    Origin.update(settings="", in_doubt=False, week_start_ms=None).execute()
    for old_id, new_id in copies.items():
        embedded = EmbeddedFile.select().where(EmbeddedFile.item_id == old_id).order_by(EmbeddedFile.number)
        for_last_class = list(embedded)
        move_origin(old_id, new_id)
        for row in for_last_class:
            EmbeddedFile.insert({**row.__data__, "number": None}).execute()
    visible = Material.select(Material.file).where(~Material.withdrawn & (Material.only_term == 0))
    FileDecision.delete().where(FileDecision.publish & FileDecision.content.not_in(visible)).execute()


@collection(lms.KIND_ORIGIN, ids=_ORIGIN, see_all=INSTRUCTOR, action="sync a folder")
def find_origins(search: Search) -> list[lms.Item]:
    return [
        lms.Item(
            id=_ORIGIN.id(row.number),
            origin=lms.Origin(
                item_id=row.item_id,
                path=row.path,
                entry_id=row.entry_id,
                content=row.content,
                settings=row.settings,
                in_doubt=row.in_doubt,
                week=row.week,
                week_start=timestamp(row.week_start_ms) if row.week_start_ms else None,
            ),
        )
        for row in search.page(Origin.select(), Origin.number)
    ]


@collection(lms.KIND_FILE_DECISION, ids=_DECISION, see_all=INSTRUCTOR, action="sync a folder")
def find_file_decisions(search: Search) -> list[lms.Item]:
    return [
        lms.Item(
            id=_DECISION.id(row.number),
            file_decision=lms.FileDecision(path=row.path, content=row.content, publish=row.publish),
        )
        for row in search.page(FileDecision.select(), FileDecision.number)
    ]
