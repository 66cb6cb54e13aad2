"""Takes one item from any state to any other, and warns of what that means."""

from collections.abc import Iterator

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.course.announcements import (
    hide_announcement,
    require_may_change,
    show_announcement,
)
from lms_cluster.classroom.course.assignment_publication import (
    hide_assignment,
    hiding_effects,
    show_assignment,
    showing_effects,
)
from lms_cluster.classroom.course.schedule import (
    cancel,
    changeable_item,
    move,
    publish_row,
    require_room,
    set_awaited,
)
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.events import Showing
from lms_cluster.classroom.materials.material_changes import hide, return_as_it_is
from lms_cluster.classroom.operations import COMMANDS
from lms_cluster.classroom.publishing.notifications import drop_notifications
from lms_cluster.classroom.publishing.states import (
    PUBLISHED,
    SCHEDULED,
    WITHDRAWN,
    Item,
    State,
    id_of,
    state_of,
    waiting_row_of,
)
from lms_cluster.classroom.reversal import run_request
from lms_cluster.classroom.week_members import stored_week, unpublished_assignments
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.course import Announcement
from storage.state.models.materials import Material
from storage.state.models.schedule import WITH_WEEK_MS, Scheduled
from storage.state.models.weeks import Week


def require_right(item: Item, context: ApplyContext) -> None:
    """Raises the LmsError of an author who may not publish the item."""
    if isinstance(item, Scheduled):
        changeable_item(id_of(item), context)
    elif isinstance(item, Announcement):
        require_may_change(item, context.author)
    else:
        command = "create_assignment" if isinstance(item, Assignment) else "publish_material"
        COMMANDS[command].require_role(context.author)


def set_state(item: Item, wanted: State, how: Showing, context: ApplyContext) -> None:
    """`wanted` is a state that such an item can have. Raises LmsError."""
    require_right(item, context)
    before = state_of(item)
    if wanted == before:
        return
    context.takes_back |= before.kind == PUBLISHED or (wanted.kind == PUBLISHED and not how.notifies)
    if isinstance(item, Week):
        _set_time_of_week(item, wanted, context)
    elif wanted.kind == PUBLISHED:
        _publish(item, how, context)
    elif wanted.kind == WITHDRAWN:
        _withdraw(item, wanted, context)
    else:
        if before.kind in {PUBLISHED, WITHDRAWN}:
            _hide(item, context)
        _set_time(item, wanted, context)


def _set_time_of_week(item: Week, wanted: State, context: ApplyContext) -> None:
    if wanted.at_ms and unpublished_assignments(item.number).exists():
        COMMANDS["create_assignment"].require_role(context.author)
    week = stored_week(id_of(item))
    week.publish_ms, week.stopped = wanted.at_ms or None, wanted.stopped
    week.author_id = context.author.username if wanted.at_ms else None
    week.save()


def _publish(item: Item, how: Showing, context: ApplyContext) -> None:
    if row := waiting_row_of(item):
        if isinstance(item, Scheduled):
            move(row, row.at_ms or 0, context)  # its author may have lost the right
        publish_row(row, how, context)
    elif isinstance(item, Assignment):
        show_assignment(item, how, context)
    elif isinstance(item, Announcement):
        show_announcement(item, how, context)
    else:
        publish_row(_new_row(item, context), how, context)


def _withdraw(item: Item, wanted: State, context: ApplyContext) -> None:
    if isinstance(item, Assignment):
        if wanted.is_secret:
            _hide(item, context)
        run_request("withdraw_assignment", lms.NewAssignmentWithdrawal(assignment_id=id_of(item)), context)
    elif row := waiting_row_of(item):
        cancel(row, context)
    else:
        run_request("withdraw_material", lms.NewMaterialWithdrawal(material_id=id_of(item)), context)


def _hide(item: Item, context: ApplyContext) -> None:
    if isinstance(item, Material):
        hide(item, context)
    elif isinstance(item, Assignment):
        hide_assignment(item, context)
    elif isinstance(item, Announcement):
        hide_announcement(item, context)
    drop_notifications(id_of(item))


def _set_time(item: Item, wanted: State, context: ApplyContext) -> None:
    """A material without a time keeps a row, because otherwise it is withdrawn."""
    row = waiting_row_of(item)
    if wanted.kind == SCHEDULED or isinstance(item, Material | Scheduled):
        if row is None:
            require_room()
            row = _new_row(item, context)
        move(row, wanted.at_ms or WITH_WEEK_MS, context)
        if wanted.stopped:
            row.stopped = True
            row.save()
            set_awaited(row, wanted.awaited_id)
    elif row is not None:
        cancel(row, context)


def _new_row(item: Item, context: ApplyContext) -> Scheduled:
    """Returns a waiting row without a time. An item that has had a row gets that again, with its id."""
    earlier = Scheduled.select().where(Scheduled.item_id == id_of(item)).order_by(Scheduled.number.desc())
    row = earlier.first() or Scheduled(item_id=id_of(item))
    row.at_ms, row.author_id, row.stopped, row.past_term = WITH_WEEK_MS, context.author.username, False, 0
    if isinstance(item, Material):
        return_as_it_is(row, item)
    else:
        row.content = lms.Scheduled(item_id=id_of(item)).SerializeToString(deterministic=True)
        row.save()
    return row


def warnings(item: Item, wanted: State, context: ApplyContext) -> Iterator[Effect]:
    """The effects of `set_state` on students' work."""
    before = state_of(item)
    if not isinstance(item, Assignment) or wanted == before:
        return
    if before.kind == PUBLISHED and wanted.kind != WITHDRAWN:
        yield from hiding_effects(item, context)
    if wanted.kind in {PUBLISHED, SCHEDULED}:
        yield from showing_effects(item, max(wanted.at_ms, context.now_ms), context)
