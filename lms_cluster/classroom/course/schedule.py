"""Materials and announcements that are published later.

They wait in a table of their own and become a material or an announcement only at their time. So lists, the
search, the tutor and downloads need no rule for them. The rights of the author are checked again at that
time. An item that was published before, and an assignment, stay in their own tables: the row here names them.
"""

from collections.abc import Sequence
from typing import Any, Final

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.course.announcements import (
    Readers,
    add_announcement,
    checked_announcement,
    notify_readers,
    require_may_change,
    require_own_sections,
    show_announcement,
)
from lms_cluster.classroom.course.assignment_publication import is_due_before, show_assignment
from lms_cluster.classroom.course.early_solutions import awaited_assignment, awaited_in_week
from lms_cluster.classroom.course.impossible_schedules import impossible_schedules
from lms_cluster.classroom.course.sync_records import move_origin
from lms_cluster.classroom.events import MailText, Showing, declare_event
from lms_cluster.classroom.materials.captions import own_files
from lms_cluster.classroom.materials.material_changes import hide, published_material, put_version
from lms_cluster.classroom.materials.materials import (
    add_material,
    checked_version,
    extraction_of,
    headings_of,
)
from lms_cluster.classroom.materials.replaced_content import keep_replaced
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import COMMANDS, AuditPolicy, ItemFiles, collection, command
from lms_cluster.classroom.permissions import (
    CLUSTER,
    INSTRUCTOR,
    STAFF,
    Principal,
    current_rights,
    require_allowed,
)
from lms_cluster.classroom.placements import Placements, embedded_files
from lms_cluster.classroom.questions.outdated_answers import current_text
from lms_cluster.classroom.questions.resumed_answers import resume_answers
from lms_cluster.classroom.rules_versions import (
    GATE_VERSION,
    HIDDEN_PARTS_VERSION,
    PUBLICATION_VERSION,
    RIGHTS_VERSION,
)
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.submissions.counted_time import arrival_periods, quizzes_awaiting_answers
from lms_cluster.classroom.times import instant_ms, timestamp
from lms_cluster.classroom.week_members import change_item_id, member_id, put_in_week
from lms_cluster.errors import LmsError, invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, PublishScheduled, ScheduleMaterial
from protos.limits import TITLE_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.assignments import Assignment
from storage.state.models.course import Announcement
from storage.state.models.materials import Material
from storage.state.models.people import User
from storage.state.models.schedule import WITH_WEEK_MS, Scheduled, ScheduledText, is_waiting
from storage.state.search import passages_of, replace_passages, stored_passages
from storage.state.sets import tuples

SCHEDULED_MAX: Final = 2_000
_WITHOUT_HIDDEN_PARTS: Final = (".pdf", ".docx", ".pptx", ".odt", ".odp", ".txt")
"""Apply depends on this list, so it must not change."""

declare_event(
    lms.EVENT_KIND_SCHEDULED_STOPPED,
    of=lms.KIND_SCHEDULED,
    mail=MailText(en="A scheduled item was not published", de="Etwas Geplantes wurde nicht veröffentlicht"),
)


def _requested(data: ScheduleMaterial) -> lms.NewScheduledMaterial:
    return lms.NewScheduledMaterial(
        at=data.at,
        material=data.version.material,
        scheduled_id=data.scheduled_id,
        material_id=data.material_id,
        awaited_week_id=data.awaited_week_id,
        unpublished=data.unpublished,
    )


@command(
    "schedule_material",
    posted="scheduled_material",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="schedule materials",
    label="{author} schedules a material",
    correctable=True,
    fingerprint=_requested,
)
def schedule_material(data: ScheduleMaterial, context: ApplyContext) -> lms.PostResponse:
    version = checked_version(data.version, context, replaced_files(data))
    row = _new_or_replaced(data, "material", context)
    if data.scheduled_id:
        keep_replaced(row, version.material, context, notifies=False)
    if data.material_id and row.material_id is None:
        material = published_material(data.material_id)
        hide(material, context)
        row.material_id = material.number
    response = store_material(row, version, extraction_of(context), context)
    if data.awaited_week_id:
        put_in_week(data.awaited_week_id, member_id(row))
    return response


def store_material(
    row: Scheduled, version: PublishMaterial, extraction: int, context: ApplyContext
) -> lms.PostResponse:
    """Gives the row this content, and saves it. The caller has validated `version`."""
    new = version.material
    row.file_id, row.captions_id, row.extraction = new.file.sha256, new.captions.sha256 or None, extraction
    response = _save(row, lms.Scheduled(material=new, agreed_dates=context.agreed_dates), context)
    sections = PublishMaterial(sections=version.sections).SerializeToString(deterministic=True)
    ScheduledText.insert(scheduled=row.number, sections=sections).on_conflict_replace().execute()
    return response


def replaced_files(data: ScheduleMaterial) -> tuple[str | None, str | None]:
    """The digests of the file and the captions of the item that the request replaces."""
    row: Scheduled | Material | None
    if data.scheduled_id:
        row = Scheduled.get_or_none(number=ids.SCHEDULED.number(data.scheduled_id))
    else:
        row = Material.get_or_none(number=ids.MATERIAL.number(data.material_id))
    return (row.file_id, row.captions_id) if row else (None, None)


@command(
    "schedule_announcement",
    posted="scheduled_announcement",
    roles=STAFF,
    action="schedule announcements",
    label="{author} schedules an announcement",
    correctable=True,
)
def schedule_announcement(data: lms.NewScheduledAnnouncement, context: ApplyContext) -> lms.PostResponse:
    if data.announcement.without_work:
        raise lms_error("WITHOUT_WORK_NOW")
    content = lms.Scheduled(announcement=checked_announcement(data.announcement, context))
    return _save(_new_or_replaced(data, "announcement", context), content, context)


def _new_or_replaced(
    data: ScheduleMaterial | lms.NewScheduledAnnouncement, kind: str, context: ApplyContext
) -> Scheduled:
    """The unsaved row for the request, with its time and author. Raises LmsError as `changeable_item`,
    INVALID_FIELD, TOO_MANY_SCHEDULED."""
    if data.scheduled_id:
        row = changeable_item(data.scheduled_id, context)
        if not content_of(row).HasField(kind):  # type: ignore[arg-type]
            raise lms_error("NO_SUCH_ITEM", kind=kind, id=data.scheduled_id)
    else:
        require_room()
        row = Scheduled()
    if isinstance(data, ScheduleMaterial) and (data.awaited_week_id or data.unpublished):
        row.at_ms = WITH_WEEK_MS
    elif data.HasField("at"):
        row.at_ms = _checked_time(data.at)
    elif row.at_ms != WITH_WEEK_MS or context.version < PUBLICATION_VERSION:
        raise invalid_field("at", "EMPTY")
    row.author_id, row.stopped = context.author.username, False
    return row


def require_room() -> None:
    """Raises LmsError TOO_MANY_SCHEDULED."""
    if Scheduled.select().where(is_waiting()).count() >= SCHEDULED_MAX:
        raise lms_error("TOO_MANY_SCHEDULED", max=SCHEDULED_MAX)


def _checked_time(at: Timestamp) -> int:
    """Raises LmsError INVALID_FIELD."""
    if (at_ms := instant_ms(at)) is None:
        raise invalid_field("at", "NOT_A_TIME")
    return at_ms


def _save(row: Scheduled, content: lms.Scheduled, context: ApplyContext) -> lms.PostResponse:
    row.content = content.SerializeToString(deterministic=True)
    row.save()
    return context.accepted(_changed_item(row, shown_name(context.author), context))


def _changed_item(row: Scheduled, author_name: str, context: ApplyContext) -> lms.Item:
    return scheduled_item(row, author_name, arrival_periods() if context.version >= RIGHTS_VERSION else [])


@command(
    "change_schedule",
    posted="schedule_change",
    roles=STAFF,
    action="move or cancel what is scheduled",
    label="{author} changes the schedule",
    final=lambda data: "" if data.HasField("at") else "FINAL_DELETION",
)
def change_schedule(data: lms.NewScheduleChange, context: ApplyContext) -> lms.PostResponse:
    """After a cancellation, a material that was to return stays withdrawn, and an assignment or announcement
    unpublished. Whoever moves an item that its author may no longer publish becomes its author."""
    row = changeable_item(data.scheduled_id, context)
    row.at_ms = _checked_time(data.at) if data.HasField("at") else None
    if row.at_ms is not None and context.version >= RIGHTS_VERSION:
        move(row, row.at_ms, context)
    item = _changed_item(row, shown_name(row.author), context)
    if row.at_ms is None:
        cancel(row, context)
    else:
        row.save()
    return context.accepted(item)


def move(row: Scheduled, at_ms: int, context: ApplyContext) -> None:
    """Gives the row another time, and ends its hold. Raises LmsError if the author may not publish it."""
    _require_right(context.author, content_of(row))
    row.at_ms, row.stopped = at_ms, False
    set_awaited(row, "", context.agreed_dates)
    if not _author_may_publish(row):
        row.author = User.get_by_id(context.author.username)
    row.save()


def cancel(row: Scheduled, context: ApplyContext) -> None:
    _end(row, ids.MATERIAL.id(row.material_id) if row.material_id else row.item_id, context)


def changeable_item(scheduled_id: str, context: ApplyContext) -> Scheduled:
    """Raises LmsError as `_waiting`, and NOT_ALLOWED."""
    row = _waiting(scheduled_id)
    if content_of(row).HasField("material"):
        require_allowed(context.author, lms.PERMISSION_MATERIALS, "change_schedule")
    elif content_of(row).item_id:
        _require_right(context.author, content_of(row))
    elif row.author_id != context.author.username:
        require_allowed(context.author, lms.PERMISSION_ANNOUNCEMENTS, "change_schedule")
    return row


def _require_right(user: Principal, content: lms.Scheduled) -> None:
    """Raises the LmsError that the user would get for publishing this now."""
    if content.HasField("material"):
        COMMANDS["publish_material"].require_role(user)
    elif ids.ASSIGNMENT.number(content.item_id) is not None:
        COMMANDS["create_assignment"].require_role(user)
    elif content.item_id:
        COMMANDS["announce"].require_role(user)
        require_may_change(ids.ANNOUNCEMENT.existing(Announcement, content.item_id), user)
    else:
        COMMANDS["announce"].require_role(user)
        require_own_sections(content.announcement.sections, user)


def _author_may_publish(row: Scheduled) -> bool:
    try:
        _require_right(current_rights(row.author), content_of(row))
    except LmsError:
        return False
    return True


def _waiting(scheduled_id: str) -> Scheduled:
    """Raises LmsError NO_SUCH_ITEM, NOT_SCHEDULED."""
    row = ids.SCHEDULED.existing(Scheduled, scheduled_id)
    if row.at_ms is None or row.past_term:
        raise lms_error("NOT_SCHEDULED", item=ids.SCHEDULED.id(row.number))
    return row


def due_for_publication(now_ms: int) -> list[str]:
    """The ids of the items to publish now, the earliest first."""
    due = Scheduled.select(Scheduled.number, Scheduled.at_ms).order_by(Scheduled.at_ms, Scheduled.number)
    rows = list(tuples(due.where(is_waiting(), ~Scheduled.stopped, Scheduled.at_ms <= now_ms)))
    if not rows or quizzes_awaiting_answers(now_ms):
        return []
    periods = arrival_periods()
    return [ids.SCHEDULED.id(number) for number, at_ms in rows if publication_ms(at_ms, periods) <= now_ms]


def awaited_by(scheduled_id: str, now_ms: int) -> str:
    """Returns the `awaited_assignment` of an item that is due."""
    row = _waiting(scheduled_id)
    return awaited_assignment(content_of(row), row.at_ms or 0, now_ms)


def publication_ms(at_ms: int, periods: Sequence[tuple[int, int]]) -> int:
    """An item for the minutes after a deadline waits for the work that is on its way, because that work would
    not count from before the publication. `periods`: from `arrival_periods`."""
    for deadline_ms, last_ms in periods:
        if deadline_ms <= at_ms <= last_ms:
            at_ms = last_ms + 1
    return at_ms


@when_due("publish_scheduled", Stage.PUBLISH)
def _due_publications(now_ms: int) -> list[PublishScheduled]:
    return [
        PublishScheduled(scheduled_id=id_, awaited_id=awaited_by(id_, now_ms))
        for id_ in due_for_publication(now_ms)
    ]


@command(
    "publish_scheduled",
    roles=CLUSTER,
    action="publish what is scheduled",
    label="a scheduled item is published",
    audit=AuditPolicy.NAMELESS,
    once=False,
    new_fields={"PublishScheduled.needs_approval": GATE_VERSION},
)
def publish_scheduled(data: PublishScheduled, context: ApplyContext) -> lms.PostResponse:
    """The author of an announcement is notified too, and so learns that it was sent."""
    row = _waiting(data.scheduled_id)
    if row.at_ms is None or row.at_ms > context.now_ms or row.stopped:
        raise lms_error("NO_OPENING", assignment=data.scheduled_id)
    if context.version >= RIGHTS_VERSION and not _author_may_publish(row):
        return _stop(row, context)
    if data.awaited_id or data.needs_approval:
        set_awaited(row, data.awaited_id, needs_approval=data.needs_approval)
        return _stop(row, context)
    if (assignment := _assignment_of(row)) and is_due_before(assignment, context.now_ms):
        return _stop(row, context)
    context.object = publish_row(row, Showing(notifies=not content_of(row).material.silent), context)
    context.detail = ids.SCHEDULED.id(row.number)
    return context.accepted()


def publish_row(row: Scheduled, how: Showing, context: ApplyContext) -> str:
    """Publishes a waiting row, and returns the id of its item."""
    content = content_of(row)
    item_id = content.item_id
    if content.HasField("material"):
        content.material.silent = not how.notifies
        item_id = ids.MATERIAL.id(_publish_material(row, content.material, how, context))
    elif assignment := _assignment_of(row):
        show_assignment(assignment, how, context)
    elif item_id:
        show_announcement(ids.ANNOUNCEMENT.existing(Announcement, item_id), how, context)
    else:
        announcement = add_announcement(content.announcement, row.author_id, context)
        if how.notifies:
            readers = Readers(content.announcement.sections)
            notify_readers(lms.EVENT_KIND_ANNOUNCEMENT, announcement, readers, how.author, context)
        item_id = ids.ANNOUNCEMENT.id(announcement.number)
    move_origin(ids.SCHEDULED.id(row.number), item_id)
    change_item_id(ids.SCHEDULED.id(row.number), item_id)
    _end(row, item_id, context)
    return item_id


def _assignment_of(row: Scheduled) -> Assignment | None:
    number = ids.ASSIGNMENT.number(row.item_id)
    return None if number is None else Assignment.get_by_id(number)


def hold_solution(row: Scheduled, assignment_id: str, context: ApplyContext, *, needs_approval: bool) -> None:
    """The material no longer waits for its week, but for the decision of an instructor."""
    row.at_ms, row.stopped = context.now_ms, True
    row.save()
    set_awaited(row, assignment_id, needs_approval=needs_approval)
    id_ = ids.SCHEDULED.id(row.number)
    context.notify(lms.EVENT_KIND_SCHEDULED_STOPPED, id_, Audience.INSTRUCTORS_ONLY, "")


def set_awaited(
    row: Scheduled, assignment_id: str, agreed_dates: tuple[int, ...] = (), *, needs_approval: bool = False
) -> None:
    content = content_of(row)
    stored = content.awaited_id, tuple(content.agreed_dates), content.needs_approval
    if stored != (assignment_id, agreed_dates, needs_approval):
        content.agreed_dates[:] = agreed_dates
        content.awaited_id, content.needs_approval = assignment_id, needs_approval
        row.content = content.SerializeToString(deterministic=True)
        row.save()


def _stop(row: Scheduled, context: ApplyContext) -> lms.PostResponse:
    """The item also stays stopped if its author gets the right back: it may be out of date by then."""
    Scheduled.update(stopped=True).where(Scheduled.number == row.number).execute()
    context.object, context.detail = ids.SCHEDULED.id(row.number), "stopped"
    context.notify(lms.EVENT_KIND_SCHEDULED_STOPPED, context.object, Audience.INSTRUCTORS_ONLY, "")
    return context.accepted()


def _publish_material(row: Scheduled, new: lms.NewMaterial, how: Showing, context: ApplyContext) -> int:
    """Returns the material's number. A material that returns unchanged gets no new version."""
    stored = _stored_text(row)
    version = stored or PublishMaterial()
    if _may_have_hidden_parts(new.file.name, row.extraction, context):
        del version.sections[:]
    version.material.CopyFrom(new)
    changes: dict[str, Any] = {"extraction": row.extraction}
    if row.material_id is None:
        material = add_material(version, row.author_id, context)
    else:
        material = Material.get_by_id(row.material_id)
        old = material.title, material.topic, material.file_id, material.file_name, material.unquotable
        is_same = old == (new.title, new.topic, new.file.sha256, new.file.name, new.unquotable)
        if stored is None or (is_same and (material.captions_id or "") == new.captions.sha256):
            changes = {"published_ms": context.now_ms} if how.is_new else {}
            if stored is None and _may_have_hidden_parts(
                material.text_file_name, material.extraction, context
            ):
                changes["passages"] = replace_passages(material.number, [])
        else:
            put_version(material, version, row.author_id, context)
        if not new.silent:
            id_ = ids.MATERIAL.id(material.number)
            context.notify(lms.EVENT_KIND_MATERIAL_PUBLISHED, id_, Audience.STUDENTS, "")
    Material.update(withdrawn=False, **changes).where(Material.number == material.number).execute()
    resume_answers(ids.MATERIAL.id(material.number), context)
    return int(material.number)


def _may_have_hidden_parts(file_name: str, extraction: int, context: ApplyContext) -> bool:
    """Such a text may contain solutions, and is dropped. The leader reads the file again within seconds."""
    is_older = context.version >= HIDDEN_PARTS_VERSION and extraction < extraction_of(context)
    return is_older and not file_name.endswith(_WITHOUT_HIDDEN_PARTS)


def _stored_text(row: Scheduled) -> PublishMaterial | None:
    """None for a material that returns as it is."""
    text = ScheduledText.get_or_none(ScheduledText.scheduled == row.number)
    return None if text is None else PublishMaterial.FromString(bytes(text.sections))


def _end(row: Scheduled, item_id: str, context: ApplyContext) -> None:
    """Clears the row. `item_id` is the item that its id stands for from now on, if any."""
    ScheduledText.delete().where(ScheduledText.scheduled == row.number).execute()
    known = item_id if context.version >= PUBLICATION_VERSION else ""
    emptied = Scheduled.update(
        at_ms=None, content=b"", file=None, captions=None, material=None, item_id=known
    )
    emptied.where(Scheduled.number == row.number).execute()


def _files_of_item(item: lms.Item, _: Search) -> ItemFiles:
    files = own_files(item.scheduled.material)
    return ItemFiles(files, embedded=embedded_files(item.scheduled.placement))


@collection(
    lms.KIND_SCHEDULED,
    ids=ids.SCHEDULED,
    see_all=STAFF,
    action="see what is scheduled",
    files=_files_of_item,
)
def find_scheduled(search: Search) -> list[lms.Item]:
    query = Scheduled.select(Scheduled, User).join(User).where(is_waiting())
    items, periods, impossible = [], arrival_periods(), impossible_schedules()
    for row in search.page(query, Scheduled.number):
        item = scheduled_item(row, shown_name(row.author), periods)
        if item.scheduled.awaits_week:
            item.scheduled.awaited_id = awaited_in_week(item.scheduled.material, search.now_ms)
        elif not row.stopped and publication_ms(row.at_ms or 0, periods) <= search.now_ms:
            # During an upgrade, the hold cannot be stored.
            item.scheduled.awaited_id = awaited_by(item.id, search.now_ms)
        if not item.scheduled.awaits_week:
            assignment = _assignment_of(row)
            is_due = assignment is not None and is_due_before(assignment, search.now_ms)
            item.scheduled.is_due_before = is_due or row.item_id in impossible
            has_reason = bool(item.scheduled.awaited_id) or item.scheduled.is_due_before
            item.scheduled.stopped = row.stopped or has_reason or not _author_may_publish(row)
        if search.in_full and item.scheduled.HasField("material"):
            _add_text(item.scheduled, row)
        items.append(item)
    materials = {
        each.scheduled.material_id or each.id: each.scheduled
        for each in items
        if each.scheduled.HasField("material")
    }
    placements = Placements(list(materials), search)
    for id_, scheduled in materials.items():
        placements.add_all(id_, scheduled.placement, scheduled.material.file)
    return items


def _add_text(scheduled: lms.Scheduled, row: Scheduled) -> None:
    if (stored := _stored_text(row)) is not None:
        scheduled.text = "\n\n".join(section.text for section in stored.sections)
        scheduled.headings.extend(headings_of(passages_of(stored.sections)))
    elif row.material_id is not None:
        scheduled.text = current_text(row.material_id)
        scheduled.headings.extend(headings_of(stored_passages(row.material_id)))


def title_of(row: Scheduled) -> str:
    """The title of the waiting item, or the text of an announcement."""
    content = content_of(row)
    if assignment := _assignment_of(row):
        return assignment.title
    if content.item_id:
        return ids.ANNOUNCEMENT.existing(Announcement, content.item_id).text
    return content.material.title or content.announcement.text


def content_of(row: Scheduled) -> lms.Scheduled:
    return lms.Scheduled.FromString(bytes(row.content))


def scheduled_item(row: Scheduled, author_name: str, periods: Sequence[tuple[int, int]]) -> lms.Item:
    data = content_of(row)
    data.author = author_name
    data.awaits_week = row.at_ms == WITH_WEEK_MS
    if data.item_id:
        data.title = title_of(row)[:TITLE_CHARACTERS_MAX]
    if row.at_ms is not None:
        data.at.CopyFrom(timestamp(row.at_ms))
        if (delayed_ms := publication_ms(row.at_ms, periods)) > row.at_ms:
            data.delayed_until.CopyFrom(timestamp(delayed_ms))
    if row.material_id is not None:
        data.material_id = ids.MATERIAL.id(row.material_id)
    return lms.Item(id=ids.SCHEDULED.id(row.number), scheduled=data)
