"""Undoes the writes that publish, schedule, unpublish or withdraw. A new item becomes unpublished."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.assignment_publication import is_known_as_it_is
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import Showing
from lms_cluster.classroom.publishing.content_reverses import CONTENTS, replaced_in_schedule
from lms_cluster.classroom.publishing.publications import concerned_ids
from lms_cluster.classroom.publishing.states import (
    PUBLISHED,
    SCHEDULED,
    UNPUBLISHED,
    WITHDRAWN,
    Item,
    State,
    current_items,
    id_of,
    item_with,
    name_of,
    state_of,
    students_who_opened,
)
from lms_cluster.classroom.publishing.transitions import set_state, warnings
from lms_cluster.classroom.reversal import Keys, Restorable, earlier_values, reverse_of
from lms_cluster.classroom.times import instant_ms, timestamp, utc
from protos import lms_pb2 as lms
from protos.command_pb2 import PublishMaterial, ScheduleMaterial
from storage.state.models.assignments import Assignment
from storage.state.models.course import Announcement
from storage.state.models.materials import Material
from storage.state.models.schedule import Scheduled
from storage.state.models.weeks import Week
from storage.state.sets import next_number

_States = Mapping[str, tuple[Any, ...] | None]
"""The fields of a State by item id. None: the item does not exist."""
_RESTORED = {
    PUBLISHED: "RESTORES_PUBLISHED",
    UNPUBLISHED: "RESTORES_UNPUBLISHED",
    WITHDRAWN: "RESTORES_WITHDRAWN",
}


def _read(item_ids: Sequence[str]) -> _States:
    return {item_id: tuple(state_of(item)) for item_id, item in current_items(item_ids).items()}


def _targets(earlier: _States) -> Iterator[tuple[Item, State]]:
    """The items come before their week, whose time needs the right for them."""
    items = current_items(sorted(earlier, key=lambda each: ids.WEEK.number(each) is not None))
    for item_id, item in items.items():
        yield item, State(*(earlier[item_id] or (UNPUBLISHED,)))


def _restore(earlier: _States, context: ApplyContext) -> None:
    for item, state in _targets(earlier):
        how = Showing(_is_news(item), is_new=False, author=context.author.username)
        set_state(item, state, how, context)


def _is_news(item: Item) -> bool:
    """Whether students are notified if it returns. They were told of a withdrawal, but of nothing that has
    happened while it was unpublished."""
    return state_of(item).kind == WITHDRAWN or (isinstance(item, Assignment) and not is_known_as_it_is(item))


def _describe(earlier: _States) -> Iterator[Effect]:
    targets = list(_targets(earlier))
    if count := students_who_opened([item for item, state in targets if state.kind != PUBLISHED]):
        yield Effect("WAS_OPENED", count=count)
    for item, state in targets:
        if isinstance(item, Week):
            when = {"when": utc(state.at_ms)} if state.at_ms else {}
            yield Effect("RESTORES_WEEK_TIME" if when else "REMOVES_WEEK_TIME", number=item.number, **when)
        elif state.kind == SCHEDULED:
            yield Effect("RESTORES_SCHEDULED", text=name_of(item), when=utc(state.at_ms))
        else:
            yield Effect(_RESTORED[state.kind], text=name_of(item))


def _warn(earlier: _States, context: ApplyContext) -> Iterator[Effect]:
    for item, state in _targets(earlier):
        if state.kind == SCHEDULED and not state.stopped and state.at_ms <= context.now_ms:
            yield Effect("SCHEDULED_TIME_PASSED", text=name_of(item) or id_of(item), when=utc(state.at_ms))
        yield from warnings(item, state, context)


PUBLICATIONS = Restorable("publication", _read, _restore, _describe, _warn)


def publication_by_undo(undo: lms.NewUndo, author: str) -> lms.NewPublication:
    """The states that the undo restores, as the request that would set them."""
    earlier = earlier_values(PUBLICATIONS, undo.undo_ids, author)
    return lms.NewPublication(
        items=[
            lms.Publication(item_id=id_of(item), state=state.kind, at=timestamp(state.at_ms))
            for item, state in _targets(earlier)
            if not state.stopped
        ]
    )


@reverse_of("set_publication")
def _named_items(data: lms.NewPublication, context: ApplyContext) -> Iterator[Keys]:
    yield PUBLICATIONS.at(concerned_ids(data))


@reverse_of("publish_week")
def _week_and_items(data: lms.NewWeekPublication, context: ApplyContext) -> Iterator[Keys]:
    yield from _named_items(lms.NewPublication(items=[lms.Publication(item_id=data.week_id)]), context)


@reverse_of("withdraw_material")
def _withdrawn_material(data: lms.NewMaterialWithdrawal, context: ApplyContext) -> Iterator[Keys]:
    yield PUBLICATIONS.at([id_of(item_with(data.material_id))])


@reverse_of("withdraw_assignment")
def _withdrawn_assignment(data: lms.NewAssignmentWithdrawal, context: ApplyContext) -> Iterator[Keys]:
    yield PUBLICATIONS.at([id_of(item_with(data.assignment_id))])


@reverse_of("publish_material")
def _new_material(data: PublishMaterial, context: ApplyContext) -> Iterator[Keys]:
    yield PUBLICATIONS.at([ids.MATERIAL.id(next_number(Material))])


@reverse_of("announce")
def _new_announcement(data: lms.NewAnnouncement, context: ApplyContext) -> Iterator[Keys]:
    yield PUBLICATIONS.added(ids.ANNOUNCEMENT.id(next_number(Announcement)), tuple(State(PUBLISHED)))


@reverse_of("create_assignment")
def _new_assignment(data: lms.NewAssignment, context: ApplyContext) -> Iterator[Keys]:
    if not (data.unpublished or data.awaited_week_id):
        yield PUBLICATIONS.at([ids.ASSIGNMENT.id(next_number(Assignment))])


@reverse_of("schedule_material", "schedule_announcement")
def _scheduled_item(
    data: ScheduleMaterial | lms.NewScheduledAnnouncement, context: ApplyContext
) -> Iterator[Keys]:
    """Only for a new item with a time, and for other content of a waiting material."""
    if isinstance(data, ScheduleMaterial) and data.scheduled_id:
        is_waiting = _is_later(data.at, context) or not data.HasField("at")
        if is_waiting and (item_id := replaced_in_schedule(data, context)):
            yield CONTENTS.at([item_id])
            yield PUBLICATIONS.at([item_id])
        return
    if isinstance(data, ScheduleMaterial) and (data.material_id or data.awaited_week_id or data.unpublished):
        return
    if _is_later(data.at, context) and not data.scheduled_id:
        yield PUBLICATIONS.at([ids.SCHEDULED.id(next_number(Scheduled))])


@reverse_of("change_schedule")
def _moved_item(data: lms.NewScheduleChange, context: ApplyContext) -> Iterator[Keys]:
    if _is_later(data.at, context):
        yield PUBLICATIONS.at([id_of(item_with(data.scheduled_id))])


def _is_later(at: Timestamp, context: ApplyContext) -> bool:
    """Otherwise the leader publishes the item in an entry of its own, which an undo would have to refuse."""
    return (instant_ms(at) or 0) > context.now_ms
