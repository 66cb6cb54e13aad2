"""Undoes the writes that replace the file, the title or the settings of a material, published or not."""

from collections.abc import Iterator, Mapping, Sequence

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.schedule import content_of, store_material
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.materials.material_changes import put_version, return_as_it_is
from lms_cluster.classroom.materials.replaced_content import (
    Holder,
    content_digest,
    content_in,
    is_undoable,
    replaced_content,
    version_in,
)
from lms_cluster.classroom.publishing.states import Item, current_items, id_of, item_with, waiting_row_of
from lms_cluster.classroom.reversal import Keys, Restorable, earlier_values, reverse_of
from lms_cluster.classroom.week_members import week_of
from protos import lms_pb2 as lms
from protos.command_pb2 import ReplaceMaterial, ScheduleMaterial
from storage.state.events import Audience
from storage.state.models.materials import Material
from storage.state.models.schedule import ScheduledText

_Digests = Mapping[str, str]
"""The `content_digest` by item id."""


def _holder(item: Item) -> Holder | None:
    return waiting_row_of(item) or (item if isinstance(item, Material) else None)


def _read(item_ids: Sequence[str]) -> _Digests:
    holders = {item_id: _holder(item) for item_id, item in current_items(item_ids).items()}
    return {item_id: content_digest(content_in(each)) for item_id, each in holders.items() if each}


def _restore(earlier: _Digests, context: ApplyContext) -> None:
    for item_id, digest in earlier.items():
        item, kept = item_with(item_id), replaced_content(digest)
        row, version = waiting_row_of(item), version_in(kept)
        if row and ScheduledText.select().where(ScheduledText.scheduled == row.number).exists():
            version.material.silent = content_of(row).material.silent
            store_material(row, version, kept.extraction, context)
        elif isinstance(item, Material):
            put_version(item, version, context.author.username, context)
            item.extraction = kept.extraction
            item.save()
            if row:
                return_as_it_is(row, item)
            elif kept.was_notified and not item.withdrawn:
                author = context.author.username
                context.notify(lms.EVENT_KIND_MATERIAL_UPDATED, id_of(item), Audience.STUDENTS, author)


def _describe(earlier: _Digests) -> Iterator[Effect]:
    for digest in earlier.values():
        material = version_in(replaced_content(digest)).material
        yield Effect("RESTORES_MATERIAL", text=material.title, file=material.file.name)


CONTENTS = Restorable("material", _read, _restore, _describe)


def materials_by_undo(undo: lms.NewUndo, author: str) -> Iterator[tuple[Item, lms.NewMaterial]]:
    """The materials that get other content by the undo, and that content."""
    earlier = earlier_values(CONTENTS, undo.undo_ids, author)
    for item_id, item in current_items(list(earlier)).items():
        yield item, version_in(replaced_content(earlier[item_id])).material


@reverse_of("replace_material")
def _replaced_material(data: ReplaceMaterial, context: ApplyContext) -> Iterator[Keys]:
    material = ids.MATERIAL.existing(Material, data.material_id)
    if is_undoable(_holder(material) or material, data.version.material, context):
        yield CONTENTS.at([id_of(material)])


def replaced_in_schedule(data: ScheduleMaterial, context: ApplyContext) -> str:
    """The id of the waiting material whose content the request replaces. Empty if the request moves it to
    another week too, which no undo restores. Raises LmsError as `item_with`."""
    item = item_with(data.scheduled_id)
    row, week = waiting_row_of(item), week_of(id_of(item))
    stays = not data.awaited_week_id or (week is not None and data.awaited_week_id == ids.WEEK.id(week))
    return id_of(item) if stays and row and is_undoable(row, data.version.material, context) else ""
