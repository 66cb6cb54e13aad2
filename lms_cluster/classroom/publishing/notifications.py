"""Students have no notification about an unpublished item, neither an earlier one nor a new one."""

from peewee import Value

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.week_members import week_of
from lms_cluster.classroom.weeks.weeks import published_items
from protos import lms_pb2 as lms
from storage.state.connection import CompiledSelect
from storage.state.events import Audience, drop_events, entry_has_events
from storage.state.models.assignments import IS_PUBLISHED, Assignment, Extension
from storage.state.models.log import Event
from storage.state.models.teams import Team
from storage.state.sets import values

_OF_WEEK = (lms.EVENT_KIND_WEEK_PUBLISHED, lms.EVENT_KIND_WEEK_WITH_WORK_PUBLISHED)
_hidden_ids = (
    Assignment.select(Value(ids.ASSIGNMENT.letter).concat(Assignment.number)).where(~IS_PUBLISHED)
    + Extension.select(Value(ids.EXTENSION.letter).concat(Extension.number))
    .join(Assignment)
    .where(~IS_PUBLISHED)
    + Team.select(Value(ids.TEAM.letter).concat(Team.number)).join(Assignment).where(~IS_PUBLISHED)
)
"""Selects the ids of the unpublished assignments, and of their extensions and teams."""
_any_unpublished = CompiledSelect(Assignment.select(Assignment.number).where(~IS_PUBLISHED).limit(1))


def drop_notifications(item_id: str) -> None:
    """For an item that has just been unpublished. That of its week goes with the week's last item."""
    dropped = [item_id]
    if (number := ids.ASSIGNMENT.number(item_id)) is not None:
        for kind, model in ((ids.EXTENSION, Extension), (ids.TEAM, Team)):
            dropped += map(kind.id, values(model.select(model.number).where(model.assignment == number)))
    drop_events(dropped)
    if (week := week_of(item_id)) is not None and not published_items([week]):
        drop_events([ids.WEEK.id(week)], _OF_WEEK)


def keep_preparation_silent(context: ApplyContext) -> None:
    """Runs after every command of the staff, so that none of them needs a rule for unpublished work."""
    if entry_has_events(context.index) and _any_unpublished.first():
        to_students = (Event.audience == int(Audience.PERSON)) & Event.username.in_(class_list())
        Event.delete().where(
            Event.log_index == context.index, to_students, Event.item_id.in_(_hidden_ids)
        ).execute()
