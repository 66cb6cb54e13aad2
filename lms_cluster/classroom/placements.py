"""Where an item is in the course: its path, its week, and the files in its text.

An embedded file has no id. It is read through its item, so it opens and is withdrawn with that.
"""

import re
from collections.abc import Sequence
from hashlib import sha256
from urllib.parse import unquote

from documents.student_copy import student_text
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.files import StoredFile
from storage.state.models.sync import EmbeddedFile, Origin
from storage.state.models.weeks import Week, WeekItem

_origins = CompiledSelect(Origin.select().where(Origin.item_id.in_(LIST_PARAMETER)))
_members = CompiledSelect(WeekItem.select().where(WeekItem.item_id.in_(LIST_PARAMETER)))
_weeks = CompiledSelect(Week.select())
_embedded = CompiledSelect(
    EmbeddedFile.select(EmbeddedFile, StoredFile)
    .join(StoredFile)
    .where(EmbeddedFile.item_id.in_(LIST_PARAMETER))
    .order_by(EmbeddedFile.number)
)


class Placements:
    """Adds the placements to the items of one read."""

    def __init__(self, item_ids: Sequence[str], search: Search) -> None:
        self._origins = {row.item_id: row for row in _origins.rows(list(item_ids))}
        self._weeks = {row.number: row for row in _weeks.rows()}
        self._members = {row.item_id: row for row in _members.rows(list(item_ids))} if self._weeks else {}
        self._embedded = [] if search.keys is None else list(_embedded.rows(list(item_ids)))

    def add_week(self, item_id: str, placement: lms.Placement) -> None:
        origin = self._origins.get(item_id)
        if origin is not None and origin.week is not None:
            placement.week = origin.week
            if origin.week_start_ms is not None:
                placement.week_start.CopyFrom(timestamp(origin.week_start_ms))
        if member := self._members.get(item_id):
            if member.week_id != placement.week:
                placement.ClearField("week_start")
            placement.week, placement.position = member.week_id, member.position
        if placement.HasField("week") and (week := self._weeks.get(placement.week)):
            placement.week_title, placement.week_position = week.title, week.position

    def add_all(self, item_id: str, placement: lms.Placement, text: lms.File | str) -> None:
        """`text`: the material's file, or the instructions. The reader must be allowed to read it."""
        self.add_week(item_id, placement)
        if item_id in self._origins:
            placement.path = self._origins[item_id].path
        for row in self._embedded:
            if row.item_id == item_id and _belongs_to(row, text):
                file = lms.File(
                    sha256=row.file_id, name=row.name, media_type=row.media_type, size=row.file.size
                )
                placement.embedded.add(path=row.path, file=file)


def _belongs_to(row: EmbeddedFile, text: lms.File | str) -> bool:
    """A new version of the text may have removed or hidden the file."""
    if isinstance(text, lms.File):
        return bool(row.text_sha256 == text.sha256)
    if row.text_sha256 == sha256(text.strip().encode()).hexdigest():
        return True
    return bool(re.search(rf"(?<![\w.-]){re.escape(row.name)}", unquote(student_text(text))))


def embedded_files(placement: lms.Placement) -> list[lms.File]:
    return [each.file for each in placement.embedded]
