"""Publishes the unpublished items of a week in one log entry, with one event."""

from collections.abc import Iterator

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.assignment_publication import (
    show_assignment,
    showing_effects,
)
from lms_cluster.classroom.course.early_solutions import awaited_in_week
from lms_cluster.classroom.course.schedule import content_of, hold_solution, publication_ms, publish_row
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import MailText, Showing, declare_event
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import CLUSTER, INSTRUCTOR
from lms_cluster.classroom.rules_versions import GATE_VERSION
from lms_cluster.classroom.scheduled_work import Stage, when_due
from lms_cluster.classroom.submissions.counted_time import arrival_periods, quizzes_awaiting_answers
from lms_cluster.classroom.times import instant_ms
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import (
    has_unpublished_items,
    stored_week,
    unpublished_assignments,
    unpublished_materials,
    week_number,
)
from lms_cluster.classroom.weeks.conditions import can_be_published, require_right, require_time_to_work
from lms_cluster.classroom.weeks.weeks import week_item
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.weeks import Week, WeekItem
from storage.state.sets import among

_WITH_WEEK = Showing(notifies=False)
_HOLD_FIELD = {"NewWeekPublication.unapproved_ids": GATE_VERSION}

declare_event(
    lms.EVENT_KIND_WEEK_PUBLISHED, of=lms.KIND_WEEK, mail=MailText(en="New materials", de="Neue Materialien")
)
declare_event(
    lms.EVENT_KIND_WEEK_STOPPED,
    of=lms.KIND_WEEK,
    mail=MailText(en="A week was not published", de="Eine Woche wurde nicht veröffentlicht"),
)
declare_event(
    lms.EVENT_KIND_WEEK_WITH_WORK_PUBLISHED,
    of=lms.KIND_WEEK,
    mail=MailText(en="New coursework", de="Neue Kursinhalte"),
)


def _requested(data: lms.NewWeekPublication) -> lms.NewWeekPublication:
    return lms.NewWeekPublication(
        week_id=data.week_id, now=data.now, at=data.at if data.HasField("at") else None
    )


@command(
    "publish_week",
    posted="week_publication",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_MATERIALS,
    action="publish weeks",
    label="{author} publishes or schedules a week",
    fingerprint=_requested,
    new_fields=_HOLD_FIELD,
)
def publish_week(data: lms.NewWeekPublication, context: ApplyContext) -> lms.PostResponse:
    return context.accepted(week_item(set_week_publication(data, context)))


def set_week_publication(
    data: lms.NewWeekPublication, context: ApplyContext, *, silent: bool = False
) -> Week:
    """Publishes the week now, or sets or removes its time. Raises LmsError."""
    week = stored_week(data.week_id)
    require_right(week, context.author)
    week.publish_ms, week.author_id, week.stopped = None, None, False
    if data.now:
        if not has_unpublished_items(week.number):
            raise lms_error("NOTHING_UNPUBLISHED")
        require_time_to_work(week, context.now_ms)
        _publish(week, data, context, silent=silent)
    elif data.HasField("at"):
        fields = Fields()
        week.publish_ms = fields.future("at", data.at, context.now_ms)
        fields.done()
        require_time_to_work(week, week.publish_ms or 0)
        week.author_id = context.author.username
    week.save()
    return week


@effects_of("publish_week")
def publish_week_effects(data: lms.NewWeekPublication, context: ApplyContext) -> Iterator[Effect]:
    week = week_number(data.week_id)
    if data.now or data.HasField("at"):
        for assignment in unpublished_assignments(week):
            yield from showing_effects(assignment, max(context.now_ms, instant_ms(data.at) or 0), context)
    if data.now:
        for row in unpublished_materials(week):
            yield Effect("PUBLISHES_ITEM", row.number, row.file_id, text=content_of(row).material.title)
        for assignment in unpublished_assignments(week):
            yield Effect("PUBLISHES_ITEM", assignment.number, text=assignment.title)


@command(
    "publish_scheduled_week",
    roles=CLUSTER,
    action="publish a scheduled week",
    label="a scheduled week is published",
    audit=AuditPolicy.NAMELESS,
    once=False,
    new_fields=_HOLD_FIELD,
)
def publish_scheduled_week(data: lms.NewWeekPublication, context: ApplyContext) -> lms.PostResponse:
    week = ids.WEEK.existing(Week, data.week_id)
    if week.publish_ms is None or week.publish_ms > context.now_ms:
        raise lms_error("NO_OPENING", assignment=data.week_id)
    context.object = ids.WEEK.id(week.number)
    has_unapproved_work = any(ids.ASSIGNMENT.number(each) is not None for each in data.unapproved_ids)
    if can_be_published(week, context.now_ms) and not has_unapproved_work:
        _publish(week, data, context)
    else:
        week.stopped, context.detail = True, "stopped"
        context.notify(lms.EVENT_KIND_WEEK_STOPPED, context.object, Audience.INSTRUCTORS_ONLY, "")
    week.publish_ms, week.author_id = None, None
    week.save()
    return context.accepted()


def _publish(
    week: Week, data: lms.NewWeekPublication, context: ApplyContext, *, silent: bool = False
) -> None:
    solved = dict(zip(data.solution_ids, data.solved_ids, strict=False))
    published = []
    for row in list(unpublished_materials(week.number)):
        id_ = ids.SCHEDULED.id(row.number)
        if solved.get(id_) or id_ in data.unapproved_ids:
            hold_solution(row, solved.get(id_, ""), context, needs_approval=id_ in data.unapproved_ids)
        else:
            published.append(publish_row(row, _WITH_WEEK, context))
    assignments = list(unpublished_assignments(week.number))
    for assignment in assignments:
        show_assignment(assignment, _WITH_WEEK, context)
        published.append(ids.ASSIGNMENT.id(assignment.number))
    for item_id in published:
        # The folder's items have no row so far, and no position.
        WeekItem.insert(item_id=item_id, week=week.number, position=0).on_conflict_ignore().execute()
    WeekItem.update(published_ms=context.now_ms).where(among(WeekItem.item_id, published)).execute()
    if published and not silent:
        kind = lms.EVENT_KIND_WEEK_WITH_WORK_PUBLISHED if assignments else lms.EVENT_KIND_WEEK_PUBLISHED
        context.notify(kind, ids.WEEK.id(week.number), Audience.STUDENTS, "")


def with_solutions(request: lms.NewWeekPublication, now_ms: int) -> lms.NewWeekPublication:
    """Adds the week's unpublished materials that may give away open work. The proposing node finds them,
    because the words for solutions can change."""
    data = _requested(request)
    if (number := ids.WEEK.number(data.week_id)) is None:
        return data
    for row in unpublished_materials(number):
        if assignment_id := awaited_in_week(content_of(row).material, now_ms):
            data.solution_ids.append(ids.SCHEDULED.id(row.number))
            data.solved_ids.append(assignment_id)
    return data


@when_due("publish_scheduled_week", Stage.PUBLISH)
def due_weeks(now_ms: int) -> list[lms.NewWeekPublication]:
    """The publications to propose now. Like scheduled materials, they wait for work that is on its way."""
    weeks = list(Week.select().where(Week.publish_ms <= now_ms).order_by(Week.position, Week.number))
    if not weeks or quizzes_awaiting_answers(now_ms):
        return []
    periods = arrival_periods()
    due = [
        ids.WEEK.id(week.number) for week in weeks if publication_ms(week.publish_ms or 0, periods) <= now_ms
    ]
    return [with_solutions(lms.NewWeekPublication(week_id=id_), now_ms) for id_ in due]
