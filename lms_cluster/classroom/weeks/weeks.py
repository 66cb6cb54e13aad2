"""Adds, renames, orders, deletes and reads weeks.

A week's number never changes, because folders and open forms name it. Its title and position are separate.
"""

from collections.abc import Mapping, Sequence

from peewee import Value

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import editable_assignment
from lms_cluster.classroom.context import ApplyContext, Key, Search
from lms_cluster.classroom.course.impossible_schedules import impossible_schedules
from lms_cluster.classroom.course.schedule import changeable_item, content_of
from lms_cluster.classroom.operations import collection, command
from lms_cluster.classroom.permissions import INSTRUCTOR, READERS, require_allowed
from lms_cluster.classroom.reversal import run_request
from lms_cluster.classroom.rules_versions import RETRACTIONS_VERSION
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import (
    append_items,
    member_id,
    members_of,
    stored_week,
    unpublished_assignments,
    week_number,
    week_of,
)
from lms_cluster.classroom.weeks.conditions import is_on_hold
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.limits import TITLE_CHARACTERS_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment, is_published
from storage.state.models.materials import Material
from storage.state.models.schedule import Scheduled, is_waiting
from storage.state.models.weeks import Week, WeekItem
from storage.state.sets import among, grouped, tuples


@command(
    "change_week",
    posted="week_change",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="change weeks",
    label="{author} changes a week",
    correctable=True,
    has_effects=False,
    new_fields={"NewWeekChange.kept_ids": RETRACTIONS_VERSION},
    optional="kept_ids",
)
def change_week(data: lms.NewWeekChange, context: ApplyContext) -> lms.PostResponse:
    fields = Fields()
    fields.line("title", data.title, TITLE_CHARACTERS_MAX, optional=True)
    fields.done()
    week = stored_week(data.week_id)
    if data.HasField("title"):
        if week.title not in {"", data.title} and _current_titles(members_of(week.number)):
            context.take_back(ids.WEEK.id(week.number))
        week.title = data.title
        week.save()
    item_ids = [_checked_id(item_id, week, context) for item_id in data.item_ids]
    if week.publish_ms is not None and context.version >= RETRACTIONS_VERSION:
        moved = [each for each in item_ids if each not in data.kept_ids and week_of(each) != week.number]
        _hide_until_week(moved, context)
    append_items(week, item_ids)
    if data.delete:
        _delete(week)
    return context.accepted(week_item(week))


def _hide_until_week(item_ids: list[str], context: ApplyContext) -> None:
    """Unpublishes the published materials. An assignment stays, because students may be working on it."""
    materials = [each for each in _current_titles(item_ids) if ids.MATERIAL.number(each) is not None]
    items = [
        lms.Publication(item_id=each, state=lms.PUBLICATION_STATE_UNPUBLISHED) for each in sorted(materials)
    ]
    if items:
        run_request("set_publication", lms.NewPublication(items=items), context)


def _checked_id(item_id: str, week: Week, context: ApplyContext) -> str:
    """Returns the id under which a week has the item. Raises LmsError if the author cannot put it there."""
    if ids.MATERIAL.number(item_id) is not None:
        return ids.MATERIAL.id(ids.MATERIAL.existing(Material, item_id).number)
    if ids.ASSIGNMENT.number(item_id) is not None:
        assignment = editable_assignment(item_id)
        if not is_published(assignment) and assignment.awaited_week_id != ids.WEEK.id(week.number):
            # The other week may be published earlier.
            require_allowed(context.author, lms.PERMISSION_ASSIGNMENTS, "change_assignment")
        return ids.ASSIGNMENT.id(assignment.number)
    row = changeable_item(item_id, context)
    if not content_of(row).HasField("material"):
        raise ids.MATERIAL.unknown(item_id)
    return member_id(row)


def _delete(week: Week) -> None:
    """Raises LmsError WEEK_NOT_EMPTY."""
    members = [row.item_id for row in WeekItem.select().where(WeekItem.week == week.number)]
    waiting = {member_id(row) for row in Scheduled.select().where(is_waiting())}
    has_unpublished = waiting.intersection(members) or unpublished_assignments(week.number).exists()
    if _current_titles(members) or has_unpublished:
        raise lms_error("WEEK_NOT_EMPTY")
    WeekItem.delete().where(WeekItem.week == week.number).execute()
    week.delete_instance()


@command(
    "order_weeks",
    posted="week_order",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="reorder weeks",
    label="{author} reorders the weeks",
    correctable=True,
    has_effects=False,
)
def order_weeks(data: lms.NewWeekOrder, context: ApplyContext) -> lms.PostResponse:
    """The positions are the weeks' own numbers in another order, so a later week still comes last."""
    numbers = dict.fromkeys(map(week_number, data.week_ids))
    for number, position in zip(numbers, sorted(numbers), strict=True):
        week = stored_week(ids.WEEK.id(number))
        week.position = position
        week.save()
    return context.accepted()


@collection(
    lms.KIND_WEEK,
    ids=ids.WEEK,
    see_all=READERS,
)
def find_weeks(search: Search) -> list[lms.Item]:
    if search.principal.left_term:
        return []
    published = published_items(search.keys)
    is_staff = search.principal.is_staff
    weeks = Week.select() if is_staff else Week.select().where(among(Week.number, published))
    items, impossible = [], impossible_schedules() if is_staff else {}
    for week in search.page(weeks, Week.number):
        item = week_item(week, for_staff=is_staff)
        item.week.stopped = is_staff and is_on_hold(week, impossible)
        item.week.published.extend(published.get(week.number, ()))
        items.append(item)
    return items


def published_items(weeks: Sequence[Key] | None) -> Mapping[int, list[lms.WeekItem]]:
    """By week: the items that were published with it, and that students still get. None means all weeks."""
    members = WeekItem.select().where(WeekItem.published_ms.is_null(False)).order_by(WeekItem.position)
    if weeks is not None:
        members = members.where(WeekItem.week.in_(weeks))
    titles = _current_titles([row.item_id for row in members])

    def message(row: WeekItem) -> lms.WeekItem:
        at = timestamp(row.published_ms or 0)
        return lms.WeekItem(item_id=row.item_id, title=titles[row.item_id], published_at=at)

    return grouped((row.week_id, message(row)) for row in members if row.item_id in titles)


def _current_titles(item_ids: list[str]) -> dict[str, str]:
    """The titles of those materials and assignments that the current class gets, by id."""
    material_id = Value(ids.MATERIAL.letter).concat(Material.number)
    materials = Material.select(material_id, Material.title)
    materials = materials.where(among(material_id, item_ids), ~Material.withdrawn, Material.only_term == 0)
    assignment_id = Value(ids.ASSIGNMENT.letter).concat(Assignment.number)
    assignments = Assignment.select(assignment_id, Assignment.title).where(
        among(assignment_id, item_ids),
        Assignment.withdrawn_ms.is_null(),
        Assignment.past_term == 0,
        IS_PUBLISHED,
    )
    return dict([*tuples(materials), *tuples(assignments)])


def week_item(week: Week, *, for_staff: bool = True) -> lms.Item:
    data = lms.Week(number=week.number, title=week.title, position=week.position)
    if for_staff:
        data.stopped = week.stopped
        if week.publish_ms is not None:
            data.publish_at.FromMilliseconds(week.publish_ms)
    return lms.Item(id=ids.WEEK.id(week.number), week=data)
