"""Which week an item is in. The item stays there when it gets another id."""

from collections.abc import Mapping, Sequence

from peewee import ModelSelect, Value, fn

from lms_cluster.classroom import ids
from lms_cluster.errors import lms_error
from protos.limits import WEEK_ITEMS_MAX, WEEKS_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.schedule import WITH_WEEK_MS, Scheduled, is_waiting
from storage.state.models.sync import Origin
from storage.state.models.weeks import Week, WeekItem
from storage.state.sets import among, values


def week_number(week_id: str) -> int:
    """Raises LmsError NO_SUCH_ITEM."""
    number = ids.WEEK.number(week_id)
    if number is None or number > WEEKS_MAX:
        raise ids.WEEK.unknown(week_id)
    return number


def stored_week(week_id: str) -> Week:
    """Adds the week if it has no row yet. Raises LmsError NO_SUCH_ITEM."""
    number = week_number(week_id)
    return Week.get_or_none(Week.number == number) or Week.create(number=number, position=number)


def append_items(week: Week, item_ids: Sequence[str]) -> None:
    """Makes these the last items of the week. Raises LmsError WEEK_FULL."""
    last = WeekItem.select(fn.MAX(WeekItem.position)).where(WeekItem.week == week.number).scalar() or 0
    for position, item_id in enumerate(item_ids, start=last + 1):
        if (
            not WeekItem.update(week=week.number, position=position)
            .where(WeekItem.item_id == item_id)
            .execute()
        ):
            WeekItem.create(item_id=item_id, week=week.number, position=position)
        _note_awaited_week(item_id, week.number)
    if (
        unpublished_materials(week.number).count() + unpublished_assignments(week.number).count()
        > WEEK_ITEMS_MAX
    ):
        raise lms_error("WEEK_FULL", max=WEEK_ITEMS_MAX)


def put_in_week(week_id: str, item_id: str) -> None:
    """An item that is in this week already keeps its position. Raises LmsError NO_SUCH_ITEM, WEEK_FULL."""
    week = stored_week(week_id)
    if not WeekItem.select().where(WeekItem.item_id == item_id, WeekItem.week == week.number).exists():
        append_items(week, [item_id])


def follow_folder(item_id: str, week: int) -> None:
    """The folder has moved the item to this week, which replaces an earlier choice of the staff."""
    if WeekItem.select().where(WeekItem.item_id == item_id).exists():
        put_in_week(ids.WEEK.id(week), item_id)
    else:
        _note_awaited_week(item_id, week)


def _note_awaited_week(item_id: str, week: int) -> None:
    if (number := ids.ASSIGNMENT.number(item_id)) is not None:
        waiting = Assignment.update(awaited_week_id=ids.WEEK.id(week))
        waiting.where(Assignment.number == number, ~IS_PUBLISHED).execute()


def week_of(item_id: str) -> int | None:
    if member := WeekItem.get_or_none(WeekItem.item_id == item_id):
        return int(member.week_id)
    origin = Origin.get_or_none(Origin.item_id == item_id)
    return None if origin is None else origin.week


def with_its_week(item_id: str) -> list[str]:
    """Returns the id, and that of the item's week, whose notification lists the item's title."""
    week = week_of(item_id)
    return [item_id] if week is None else [item_id, ids.WEEK.id(week)]


def members_of(week: int) -> list[str]:
    """The ids of the items that staff or the folder have put into the week, in all terms."""
    placed = WeekItem.select(WeekItem.item_id)
    synced = Origin.select(Origin.item_id).where(Origin.week == week, Origin.item_id.not_in(placed))
    return [
        *values(placed.where(WeekItem.week == week).order_by(WeekItem.position, WeekItem.item_id)),
        *values(synced.order_by(Origin.number)),
    ]


def change_item_id(old_id: str, new_id: str) -> None:
    WeekItem.update(item_id=new_id).where(WeekItem.item_id == old_id).execute()


def member_id(row: Scheduled) -> str:
    """A material that is hidden until its time keeps its own id."""
    return ids.SCHEDULED.id(row.number) if row.material_id is None else ids.MATERIAL.id(row.material_id)


def unpublished_materials(week: int) -> ModelSelect[Scheduled]:
    own_id = fn.COALESCE(
        Value(ids.MATERIAL.letter).concat(Scheduled.material),
        Value(ids.SCHEDULED.letter).concat(Scheduled.number),
    )
    rows = Scheduled.select().where(
        is_waiting(), Scheduled.at_ms == WITH_WEEK_MS, among(own_id, members_of(week))
    )
    return rows.order_by(Scheduled.number)


def unpublished_assignments(week: int) -> ModelSelect[Assignment]:
    rows = Assignment.select().where(Assignment.past_term == 0, Assignment.withdrawn_ms.is_null())
    return rows.where(Assignment.awaited_week_id == ids.WEEK.id(week)).order_by(Assignment.number)


def has_unpublished_items(week: int) -> bool:
    return bool(unpublished_materials(week).exists() or unpublished_assignments(week).exists())


def carry_weeks_into_new_term(copies: Mapping[str, str], ended_term: int) -> None:
    """Unpublished materials and assignments stay unpublished,
    without the time that was meant for the last class. `copies` has
    the new ids of the assignments by the old ones."""
    for old_id, new_id in copies.items():
        if old := WeekItem.get_or_none(WeekItem.item_id == old_id):
            WeekItem.create(item_id=new_id, week=old.week_id, position=old.position)
    Week.update(publish_ms=None, author=None, stopped=False).execute()
    Scheduled.update(past_term=0).where(
        Scheduled.past_term == ended_term, Scheduled.at_ms == WITH_WEEK_MS, Scheduled.file.is_null(False)
    ).execute()
