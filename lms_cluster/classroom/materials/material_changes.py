"""Changes to published materials: they are withdrawn or replaced."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.materials.captions import captions_columns, only_joins
from lms_cluster.classroom.materials.materials import checked_version, columns_of, material_item
from lms_cluster.classroom.materials.replaced_content import content_in, keep_replaced
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.questions.outdated_answers import current_text, mark_replaced, mark_withdrawn
from lms_cluster.classroom.rules_versions import PUBLICATION_VERSION, SCRIPTS_VERSION
from lms_cluster.classroom.week_members import with_its_week
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, ReplaceMaterial, ScheduleMaterial
from storage.state.events import Audience
from storage.state.models.course import Audit
from storage.state.models.log import Event
from storage.state.models.materials import Material, MaterialVersion
from storage.state.models.schedule import Scheduled, ScheduledText, is_waiting
from storage.state.models.weeks import WeekItem
from storage.state.search import replace_passages

_NOTICES = (lms.EVENT_KIND_MATERIAL_PUBLISHED, lms.EVENT_KIND_MATERIAL_UPDATED)

declare_event(
    lms.EVENT_KIND_MATERIAL_UPDATED,
    of=lms.KIND_MATERIAL,
    mail=MailText(en="A material was updated", de="Ein Material wurde aktualisiert"),
)


@command(
    "withdraw_material",
    posted="material_withdrawal",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="withdraw materials",
    label="{author} withdraws {material_id}",
)
def withdraw_material(data: lms.NewMaterialWithdrawal, context: ApplyContext) -> lms.PostResponse:
    """Students are notified only if they were notified of the material."""
    material = published_material(data.material_id)
    hide(material, context)
    id_ = ids.MATERIAL.id(material.number)
    # Events have no index by their item, but audit records have.
    entries = Audit.select(Audit.log_index).where(Audit.object == id_)
    notices = Event.select().where(Event.log_index.in_(entries) & Event.kind.in_(_NOTICES))
    with_week = WeekItem.select().where(WeekItem.item_id == id_, WeekItem.published_ms.is_null(False))
    if notices.exists() or with_week.exists():
        context.notify(lms.EVENT_KIND_MATERIAL_WITHDRAWN, id_, Audience.STUDENTS, context.author.username)
    return context.accepted(material_item(material))


@effects_of("withdraw_material")
def current_material_effects(
    data: lms.NewMaterialWithdrawal | ScheduleMaterial, context: ApplyContext
) -> Iterator[Effect]:
    material = published_material(data.material_id)
    yield Effect("CURRENT_MATERIAL", material.version, material=data.material_id, file=material.file_name)


def hide(material: Material, context: ApplyContext) -> None:
    _take_back(material, context)
    material.withdrawn = True
    material.save()
    mark_withdrawn(ids.MATERIAL.id(material.number), context)


def _take_back(material: Material, context: ApplyContext) -> None:
    if not material.withdrawn:
        context.take_back(*with_its_week(ids.MATERIAL.id(material.number)))


def waiting_row(material: Material) -> Scheduled | None:
    """The row that makes a hidden material unpublished or scheduled, and not withdrawn."""
    return Scheduled.get_or_none(is_waiting(), Scheduled.material == material.number)


def return_as_it_is(row: Scheduled, material: Material) -> None:
    """Gives the row the material's current content, and saves it."""
    row.content = lms.Scheduled(material=content_in(material)).SerializeToString(deterministic=True)
    row.material_id, row.item_id = material.number, ids.MATERIAL.id(material.number)
    row.file_id, row.captions_id, row.extraction = material.file_id, material.captions_id, material.extraction
    row.save()
    ScheduledText.delete().where(ScheduledText.scheduled == row.number).execute()


def _requested_version(data: ReplaceMaterial) -> lms.NewMaterialVersion:
    return lms.NewMaterialVersion(material_id=data.material_id, material=data.version.material)


@command(
    "replace_material",
    posted="material_version",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="replace materials",
    label="{author} replaces {material_id}",
    correctable=True,
    fingerprint=_requested_version,
)
def replace_material(data: ReplaceMaterial, context: ApplyContext) -> lms.PostResponse:
    """The material keeps its id. Its earlier version is kept, but no longer searched or quoted."""
    material = _replaceable_material(data.material_id, context)
    version = checked_version(data.version, context, [material.file_id, material.captions_id])
    row = waiting_row(material) if material.withdrawn else None
    notifies = row is None and not version.material.silent
    keep_replaced(row or material, version.material, context, notifies=notifies)
    put_version(material, version, context.author.username, context)
    if row:
        return_as_it_is(row, material)
    elif notifies:
        id_ = ids.MATERIAL.id(material.number)
        context.notify(lms.EVENT_KIND_MATERIAL_UPDATED, id_, Audience.STUDENTS, context.author.username)
    return context.accepted(material_item(material))


@effects_of("replace_material")
def _replace_material_effects(data: ReplaceMaterial, context: ApplyContext) -> Iterator[Effect]:
    old, new = _replaceable_material(data.material_id, context), data.version.material
    if only_joins(new, old.file_id, old.captions_id):
        return
    reason, name = "REPLACES_MATERIAL", old.file_name
    if old.captions_id and new.file.sha256 == old.file_id and new.captions.sha256 != old.captions_id:
        name = old.captions_name
        if not new.HasField("captions"):
            reason = "CURRENT_MATERIAL"
    yield Effect(reason, old.version, material=data.material_id, file=name)


def put_version(material: Material, version: PublishMaterial, author: str, context: ApplyContext) -> None:
    """Makes `version` the current one, and keeps the old one. The caller has validated it."""
    if (version.material.title, version.material.file.sha256) != (material.title, material.file_id):
        _take_back(material, context)
    names = "version", "title", "topic", "file", "file_name", "media_type", "author", "published_ms"
    kept = {name: material.__data__[name] for name in (*names, "unquotable", *captions_columns(lms.File()))}
    MaterialVersion.create(material=material.number, text=current_text(material.number), **kept)
    for name, value in columns_of(version.material, author, context).items():
        setattr(material, name, value)
    material.version += 1
    material.passages = replace_passages(
        material.number, version.sections, all_scripts=context.version >= SCRIPTS_VERSION
    )
    material.save()
    mark_replaced(ids.MATERIAL.id(material.number), current_text(material.number))


def _replaceable_material(material_id: str, context: ApplyContext) -> Material:
    """It may be unpublished or scheduled. Raises LmsError as `published_material`."""
    material = ids.MATERIAL.existing(Material, material_id)
    is_waiting_material = context.version >= PUBLICATION_VERSION and waiting_row(material) is not None
    return material if is_waiting_material else published_material(material_id)


def published_material(material_id: str) -> Material:
    """Raises LmsError NO_SUCH_ITEM, MATERIAL_WITHDRAWN, PAST_TERM."""
    material = ids.MATERIAL.existing(Material, material_id)
    if material.withdrawn:
        raise lms_error("MATERIAL_WITHDRAWN", material=ids.MATERIAL.id(material.number))
    if material.only_term:
        raise lms_error("PAST_TERM", item=ids.MATERIAL.id(material.number))
    return material
