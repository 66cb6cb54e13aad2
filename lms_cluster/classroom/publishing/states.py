"""Reads whether an item is published, scheduled, unpublished or withdrawn."""

from collections.abc import Sequence
from typing import NamedTuple, cast

from lms_cluster.classroom import ids
from lms_cluster.classroom.course.assignment_publication import students_with_work
from lms_cluster.classroom.course.schedule import content_of, title_of
from lms_cluster.classroom.materials.material_changes import waiting_row
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.week_members import members_of, week_number
from lms_cluster.errors import LmsError, lms_error
from protos import lms_pb2 as lms
from protos.limits import TITLE_CHARACTERS_MAX
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.course import Announcement
from storage.state.models.materials import Material, Reading
from storage.state.models.schedule import WITH_WEEK_MS, Scheduled, is_waiting
from storage.state.models.weeks import Week
from storage.state.sets import among, values

PUBLISHED = lms.PUBLICATION_STATE_PUBLISHED
SCHEDULED = lms.PUBLICATION_STATE_SCHEDULED
UNPUBLISHED = lms.PUBLICATION_STATE_UNPUBLISHED
WITHDRAWN = lms.PUBLICATION_STATE_WITHDRAWN

Item = Material | Assignment | Announcement | Scheduled | Week
"""A Scheduled is a material or announcement that has never been published. A Week stands for its time."""
_KINDS = {
    Material: ids.MATERIAL,
    Assignment: ids.ASSIGNMENT,
    Announcement: ids.ANNOUNCEMENT,
    Scheduled: ids.SCHEDULED,
    Week: ids.WEEK,
}


class State(NamedTuple):
    kind: lms.PublicationState.ValueType
    at_ms: int = 0
    stopped: bool = False
    """It is scheduled, and could not be published at its time."""
    awaited_id: str = ""
    """It is stopped because it may solve this assignment."""
    is_secret: bool = False
    """It is an assignment that was withdrawn while it was unpublished, so its id does not show it."""


def item_with(item_id: str) -> Item:
    """The id of a scheduled item also names what that publishes or has published. Raises LmsError
    NO_SUCH_ITEM, PAST_TERM, CONTENT_GONE."""
    if ids.WEEK.number(item_id) is not None:
        number = week_number(item_id)
        return Week.get_or_none(Week.number == number) or Week(number=number, position=number)
    model = next((each for each, kind in _KINDS.items() if kind.number(item_id) is not None), Material)
    item = cast("Item", _KINDS[model].existing(model, item_id))
    if isinstance(item, Scheduled):
        if own_id := ids.MATERIAL.id(item.material_id) if item.material_id else item.item_id:
            return item_with(own_id)
        if item.at_ms is None:
            raise lms_error("CONTENT_GONE", item=id_of(item))
    if item.only_term if isinstance(item, Material) else getattr(item, "past_term", 0):
        raise lms_error("PAST_TERM", item=id_of(item))
    return item


def current_items(item_ids: Sequence[str]) -> dict[str, Item]:
    """By the given id, without those that `item_with` refuses."""
    items = {}
    for item_id in item_ids:
        try:
            items[item_id] = item_with(item_id)
        except LmsError:
            continue
    return items


def items_in(week: Week) -> list[Item]:
    return list(current_items(members_of(week.number)).values())


def id_of(item: Item) -> str:
    return _KINDS[type(item)].id(item.number)


def name_of(item: Item) -> str:
    """The title, or the beginning of an announcement. A week may have none."""
    if isinstance(item, Scheduled):
        return title_of(item)[:TITLE_CHARACTERS_MAX]
    return item.text[:TITLE_CHARACTERS_MAX] if isinstance(item, Announcement) else item.title


def waiting_row_of(item: Item) -> Scheduled | None:
    if isinstance(item, Scheduled):
        return item
    if isinstance(item, Material):
        return waiting_row(item)
    return Scheduled.get_or_none(is_waiting(), Scheduled.item_id == id_of(item))


def state_of(item: Item) -> State:
    if isinstance(item, Week):
        return State(SCHEDULED if item.publish_ms else UNPUBLISHED, item.publish_ms or 0, item.stopped)
    if isinstance(item, Assignment) and item.withdrawn_ms is not None:
        return State(WITHDRAWN, is_secret=not is_published(item))
    if _is_published(item):
        return State(PUBLISHED)
    row = waiting_row_of(item)
    if row is None:
        return State(WITHDRAWN if isinstance(item, Material) else UNPUBLISHED)
    if row.at_ms == WITH_WEEK_MS:
        return State(UNPUBLISHED)
    return State(SCHEDULED, row.at_ms or 0, row.stopped, content_of(row).awaited_id)


def _is_published(item: Item) -> bool:
    if isinstance(item, Material):
        return not item.withdrawn
    if isinstance(item, Assignment):
        return is_published(item)
    return isinstance(item, Announcement) and not item.unpublished


def students_who_opened(items: Sequence[Item]) -> int:
    """A lower bound: the nodes record who has read a material or begun an assignment, but not who has looked
    at an assignment, an announcement or a notification."""
    materials = [each.number for each in items if isinstance(each, Material)]
    readers = Reading.select(Reading.user).where(among(Reading.material, materials))
    students = set(values(readers.where(Reading.user.in_(class_list()))))
    return len(students.union(*(students_with_work(each) for each in items if isinstance(each, Assignment))))
