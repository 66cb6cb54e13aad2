"""The write that publishes, schedules, unpublishes or withdraws items of any kind."""

from collections.abc import Iterator

from lms_cluster.classroom.amendments.assignment_changes import newest_attempts
from lms_cluster.classroom.assignments.assignment_versions import count_changes, current_version
from lms_cluster.classroom.assignments.assignments import assignment_item
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.announcements import announcement_item
from lms_cluster.classroom.course.assignment_publication import is_due_before
from lms_cluster.classroom.course.schedule import content_of, scheduled_item
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.events import Showing
from lms_cluster.classroom.materials.materials import material_item
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import STAFF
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
    items_in,
    name_of,
    state_of,
    students_who_opened,
    waiting_row_of,
)
from lms_cluster.classroom.publishing.transitions import require_right, set_state, warnings
from lms_cluster.classroom.quiz_content.question_groups import question_count
from lms_cluster.classroom.rules_versions import GATE_VERSION
from lms_cluster.classroom.times import instant_ms, utc
from lms_cluster.classroom.validation import Fields
from lms_cluster.classroom.week_members import has_unpublished_items, week_of
from lms_cluster.classroom.weeks.publication import publish_week_effects, set_week_publication, with_solutions
from lms_cluster.classroom.weeks.weeks import week_item
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.course import Announcement
from storage.state.models.log import Event
from storage.state.models.materials import Material
from storage.state.models.schedule import WITH_WEEK_MS
from storage.state.models.weeks import Week


def _requested(data: lms.NewPublication) -> lms.NewPublication:
    return lms.NewPublication(items=data.items, silent=data.silent)


@command(
    "set_publication",
    posted="publication",
    roles=STAFF,
    action="publish or unpublish items",
    label="{author} publishes or unpublishes something",
    fingerprint=_requested,
    new_fields={"NewPublication.unapproved_ids": GATE_VERSION},
)
def set_publication(data: lms.NewPublication, context: ApplyContext) -> lms.PostResponse:
    """The author needs the permission to publish each item."""
    if not data.items:
        raise invalid_field("items", "EMPTY")
    before = {item_id: state_of(item) for item_id, item in current_items(concerned_ids(data)).items()}
    for each in data.items:
        item = item_with(each.item_id)
        require_right(item, context)
        wanted = _checked_state(item, each, context)
        if isinstance(item, Week) and wanted.kind != UNPUBLISHED:
            _publish_week(item, each, data, context)
            continue
        for part in _parts(item):
            set_state(part, wanted, Showing(not data.silent, author=context.author.username), context)
    result = _result(before, context)
    context.detail = ", ".join(f"{each.item_id} {_word(each.after)}" for each in result.changes)
    return context.accepted(_message(item_with(data.items[0].item_id), context), publication=result)


def concerned_ids(data: lms.NewPublication) -> list[str]:
    """The ids of the items whose state the request may change. Raises LmsError as `item_with`."""
    named = [item_with(each.item_id) for each in data.items]
    members = [member for each in named if isinstance(each, Week) for member in items_in(each)]
    return list(dict.fromkeys(map(id_of, [*named, *members])))


def _checked_state(item: Item, wanted: lms.Publication, context: ApplyContext) -> State:
    """Raises LmsError INVALID_FIELD, DUE_BEFORE_PUBLICATION."""
    fields, at_ms, before = Fields(), 0, state_of(item)
    states = {PUBLISHED, SCHEDULED, UNPUBLISHED, *([WITHDRAWN] * isinstance(item, Material | Assignment))}
    if wanted.state not in states:
        fields.wrong("state", "UNKNOWN_STATE")
    if wanted.state == SCHEDULED:
        at_ms = min(fields.future("at", wanted.at, context.now_ms) or 0, WITH_WEEK_MS - 1)
    fields.done()
    is_given = wanted.state in {PUBLISHED, SCHEDULED}
    if is_given and isinstance(item, Assignment) and is_due_before(item, max(at_ms, context.now_ms)):
        raise lms_error("DUE_BEFORE_PUBLICATION", assignment=id_of(item))
    is_hidden = isinstance(item, Material) or before.is_secret
    if before.kind == WITHDRAWN and (
        wanted.state == WITHDRAWN or (is_hidden and not (is_given or wanted.restores))
    ):
        return before  # as an unpublished item, it would come back with its week
    return State(wanted.state, at_ms)


def _parts(item: Item) -> list[Item]:
    """What gets the state. In a week that is unpublished, an item keeps a time of its own."""
    if not isinstance(item, Week):
        return [item]
    return [item, *(each for each in items_in(item) if state_of(each).kind == PUBLISHED)]


def _week_request(wanted: lms.Publication, data: lms.NewPublication) -> lms.NewWeekPublication:
    return lms.NewWeekPublication(
        week_id=wanted.item_id,
        now=wanted.state == PUBLISHED,
        at=wanted.at if wanted.state == SCHEDULED else None,
        solution_ids=data.solution_ids,
        solved_ids=data.solved_ids,
        unapproved_ids=data.unapproved_ids,
    )


def _publish_week(
    week: Week, wanted: lms.Publication, data: lms.NewPublication, context: ApplyContext
) -> None:
    if has_unpublished_items(week.number) or wanted.state == SCHEDULED:
        set_week_publication(_week_request(wanted, data), context, silent=data.silent)
        context.takes_back |= data.silent and wanted.state == PUBLISHED


def with_solutions_of_weeks(request: lms.NewPublication, now_ms: int) -> lms.NewPublication:
    """Runs on the accepting node, as `with_solutions`."""
    data = _requested(request)
    for week_id in dict.fromkeys(each.item_id for each in request.items if each.state == PUBLISHED):
        found = with_solutions(lms.NewWeekPublication(week_id=week_id), now_ms)
        data.solution_ids.extend(found.solution_ids)
        data.solved_ids.extend(found.solved_ids)
    return data


def materials_to_publish(request: lms.NewPublication) -> Iterator[tuple[lms.NewMaterial, int | None]]:
    """The materials that the request names itself, and when students get them. 0 means at once."""
    items = current_items([each.item_id for each in request.items])
    for each in request.items:
        item = items.get(each.item_id)
        if item is None or each.state not in {PUBLISHED, SCHEDULED} or state_of(item) == State(each.state):
            continue
        at_ms = instant_ms(each.at) if each.state == SCHEDULED else 0
        if row := waiting_row_of(item):
            yield content_of(row).material, at_ms
        elif isinstance(item, Material):
            old = material_item(item).material
            yield lms.NewMaterial(title=old.title, file=old.file, unquotable=old.unquotable), at_ms


def _result(before: dict[str, State], context: ApplyContext) -> lms.PublicationResult:
    result, hidden = lms.PublicationResult(), []
    for item_id, item in current_items(list(before)).items():
        old, new = before[item_id], state_of(item)
        if old != new:
            result.changes.add(item_id=id_of(item), title=name_of(item), before=old.kind, after=new.kind)
            hidden += [item] if old.kind == PUBLISHED else []
    result.opened = students_who_opened(hidden)
    result.opened_known = any(isinstance(each, Material | Assignment) for each in hidden)
    events = Event.select().where(Event.log_index == context.index)
    result.notified = events.where(Event.kind != lms.EVENT_KIND_SCHEDULED_STOPPED).exists()
    return result


def _word(state: lms.PublicationState.ValueType) -> str:
    return lms.PublicationState.Name(state).removeprefix("PUBLICATION_STATE_").lower()


def _message(item: Item, context: ApplyContext) -> lms.Item:
    if isinstance(item, Material):
        return material_item(item)
    if isinstance(item, Assignment):
        content = current_version(item)
        questions, submissions = question_count(content.quiz), newest_attempts(item).count()
        return assignment_item(
            item, submissions, content.rubric, content.files, count_changes(item), (), questions
        )
    if isinstance(item, Announcement):
        return announcement_item(item, context.author, ())
    return week_item(item) if isinstance(item, Week) else scheduled_item(item, shown_name(item.author), ())


@effects_of("set_publication")
def _set_publication_effects(data: lms.NewPublication, context: ApplyContext) -> Iterator[Effect]:
    for each in data.items:
        item = item_with(each.item_id)
        require_right(item, context)
        wanted = _checked_state(item, each, context)
        if isinstance(item, Week) and wanted.kind != UNPUBLISHED:
            yield from publish_week_effects(_week_request(each, data), context)
            continue
        for part in _parts(item):
            yield from _change_effects(part, wanted)
            yield from warnings(part, wanted, context)
        if wanted.kind == UNPUBLISHED:
            yield from _remaining_times(item)


def _change_effects(item: Item, wanted: State) -> Iterator[Effect]:
    """The card comes back if the item has another state or content by then."""
    before, text = state_of(item), name_of(item) or id_of(item)
    if before == wanted:
        return
    if before.kind == SCHEDULED:
        yield Effect("CURRENT_SCHEDULED", id_of(item), text=text, when=utc(before.at_ms))
    if wanted.kind in {PUBLISHED, SCHEDULED}:
        row = waiting_row_of(item)
        file = row.file_id if row else getattr(item, "file_id", None)
        yield Effect("PUBLISHES_ITEM", id_of(item), file, text=text)
    if before.kind == PUBLISHED:
        yield Effect("UNPUBLISHES_ITEM", id_of(item), text=text)


def _remaining_times(item: Item) -> Iterator[Effect]:
    """Warns of what students get later, although the item is unpublished now."""
    if isinstance(item, Week):
        for member in items_in(item):
            if (state := state_of(member)).kind == SCHEDULED and not state.stopped:
                yield Effect("STAYS_SCHEDULED", text=name_of(member), when=utc(state.at_ms))
    elif state_of(item).kind != UNPUBLISHED:
        week = Week.get_or_none(Week.number == week_of(id_of(item)))
        if week is not None and week.publish_ms:
            yield Effect("RETURNS_WITH_WEEK", text=name_of(item), when=utc(week.publish_ms))
