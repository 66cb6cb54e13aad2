"""What each role can read of a course."""

from collections.abc import Collection, Iterator
from zoneinfo import ZoneInfo

from google.protobuf.message import Message

from lms_cluster.classroom.course.details import course_title, course_zone
from lms_cluster.classroom.course.support_contact import support_contact
from lms_cluster.classroom.deadline_minutes import exact_until
from lms_cluster.classroom.operations import COLLECTIONS
from lms_cluster.classroom.permissions import Principal, current_rights
from lms_cluster.classroom.queries import get
from lms_cluster.classroom.standing.earlier_work import exact_until_ms
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.people import User
from tests.lms_cluster.course import Course
from tests.undo.scenes import READERS

Views = dict[str, list[lms.Item] | str]
"""The items or the refusal, by the reader and the request."""

NEWEST_ASSIGNMENTS = 2
"""So many are also read by their ids, and used as filters."""


def views_of(course: Course) -> Views:
    """Leaves out the audit log, which shows every write."""
    views: Views = {}
    with course.classroom.reading(), exact_until(exact_until_ms()):
        views["anybody: the contact"] = support_contact()
        views["anybody: the title"] = course_title("Raft")
        views["anybody: the time zone"] = course_zone(ZoneInfo("UTC")).key
        count = Assignment.select().count()
        requests = dict(
            _requests([f"A{n}" for n in range(max(0, count - NEWEST_ASSIGNMENTS) + 1, count + 1)])
        )
        for username in READERS:
            user = User.get_by_id(username)
            if user.disabled:
                views[username] = "disabled"
                continue
            reader = current_rights(user)
            views |= {f"{username}: {name}": _read(course, reader, each) for name, each in requests.items()}
    return views


def _requests(assignment_ids: list[str]) -> Iterator[tuple[str, lms.GetRequest]]:
    for kind, collection in sorted(COLLECTIONS.items()):
        if kind != lms.KIND_AUDIT:
            yield lms.Kind.Name(kind), lms.GetRequest(kind=kind, page_size=100)
        for id_ in assignment_ids:
            if "assignment_id" in collection.filters:
                of_it = lms.Filter(assignment_id=id_)
                yield f"{lms.Kind.Name(kind)} of {id_}", lms.GetRequest(kind=kind, filter=of_it)
            if collection.ids is not None and collection.key(id_) is not None:
                yield f"{lms.Kind.Name(kind)} {id_}", lms.GetRequest(kind=kind, id=id_)


def _read(course: Course, reader: Principal, request: lms.GetRequest) -> list[lms.Item] | str:
    try:
        return list(get(request, reader, course.now_ms).items)
    except LmsError as refusal:
        return refusal.reason


def without(history: Collection[str], views: Views) -> dict[str, str]:
    """The views as text, without these fields."""
    return {
        name: view if isinstance(view, str) else "".join(str(_without(history, item)) for item in view)
        for name, view in views.items()
    }


def _without(history: Collection[str], item: lms.Item) -> lms.Item:
    copy = lms.Item.FromString(item.SerializeToString())
    _clear(history, copy)
    return copy


def _clear(history: Collection[str], message: Message) -> None:
    for field, value in message.ListFields() if history else ():
        if f"{message.DESCRIPTOR.name}.{field.name}" in history:
            message.ClearField(field.name)
        elif field.message_type and not field.message_type.GetOptions().map_entry:
            for part in value if field.is_repeated else [value]:
                _clear(history, part)
