"""Everything that somebody can reach of a classroom: each list with each filter, each item by its id, each
file, each event, and what they are told who try what they may not."""

from itertools import product

from google.protobuf.message import Message
from google.protobuf.timestamp_pb2 import Timestamp

from lms_cluster.classroom.operations import COLLECTIONS, COMMANDS
from lms_cluster.classroom.permissions import CLUSTER, Principal, principal_of
from lms_cluster.classroom.queries import file_of, get
from lms_cluster.errors import LmsError
from protos.command_pb2 import Command
from protos.lms_pb2 import Filter, GetRequest, Kind, Selection, TotalProposal, TotalQuestion
from tests.lms_cluster.course import Course, at, token

NUMBERS_MAX = 12
"""Ids are tried up to this number, beyond the last there is."""
PAGE_SIZE = 3
"""So small that most lists have several pages."""
WORDS = ("quorum", "leader elected", "lunch")


def reached_by(course: Course, username: str) -> dict[str, str]:
    """What was asked for, and what came, to the letter."""
    reached: dict[str, str] = {}
    with course.classroom.reading():
        reader = principal_of(token(username))
        for kind in (kind for kind in Kind.values() if kind):
            for wanted in _filters(course, kind):
                reached |= _list(course, reader, kind, wanted)
            for id_ in _ids(course, kind):
                reached[f"item {Kind.Name(kind)} {id_}"] = _got(course, reader, GetRequest(kind=kind, id=id_))
        for letter, number in product("MASQNER", range(1, NUMBERS_MAX)):
            reached[f"file of {letter}{number}"] = _file(course, reader, f"{letter}{number}")
    for number, event in enumerate(course.events(username)):
        reached[f"event {number}"] = str(event)
    return reached


def tried_by(course: Course, username: str) -> dict[str, str]:
    """What comes of every command about a question, for every question there may be."""
    tried = {}
    for number in range(1, NUMBERS_MAX):
        for kind in sorted(COMMANDS):
            data = _about_question(kind, f"Q{number}")
            if data is not None and kind != "reveal":
                outcome = course.apply(course.command(username, None, **{kind: data}))[0]
                tried[f"{kind} Q{number}"] = str(outcome)
    return tried


def _about_question(kind: str, query_id: str) -> Message | None:
    """A command of this kind that names the question and is otherwise in order; None if it names none."""
    command = Command()
    data: Message = getattr(command, kind)
    fields = data.DESCRIPTOR.fields_by_name
    if "query_id" not in fields or COMMANDS[kind].roles == CLUSTER:
        return None
    values: dict[str, object] = {"query_id": query_id, "text": "Well.", "reason": "Why not.", "rating": 1}
    return type(data)(**{name: value for name, value in values.items() if name in fields})


def _filters(course: Course, kind: int) -> list[Filter]:
    """None, each that the kind knows with each of some values, and one that it does not know."""
    known = COLLECTIONS[Kind.ValueType(kind)].filters
    values: dict[str, list[object]] = {
        "words": list(WORDS),
        "pending": [True],
        "similar": [True],
        "subject_id": ["A1"],
        "threads": ["THREAD_SELECTION_UNANSWERED"],
        "without_counts": [True],
        "sent_earlier": [True],
        "lost_time": [True],
        "unused_link": [True],
        "since": [at(course.now_ms - 10_000), at(course.now_ms + 1)],
        "student": ["ann", "bob", "cid"],
        "state_of": ["ann"],
        "person": ["ann", "bob", "grace", ""],
        "object": ["Q1", "Q2", "ann", "bob"],
        "operator": [True],
        "assignment_id": ["A1", "A9"],
        "enabled_role": ["ROLE_STUDENT", "ROLE_INSTRUCTOR", "ROLE_ADMINISTRATOR"],
        "without_team": ["A1", "A9"],
        "without_work": ["A1", "A9"],
        "lacks_zeros": [True],
        "with_zeros": [True],
        "with_left": [True],
        "with_ended": [True],
        "only_released": [True],
        "refused_mail": [True],
        "people": [["ann"], ["bob", "cid"]],
        "sections": [["Lab"]],
        "not_arrived": [True],
        "not_counting": [True],
        "own_share": [True],
        "comment_id": ["C1"],
        "proposal": [TotalProposal()],
        "total_question": [TotalQuestion(percent_hundredths=5_000)],
        "task": ["1", "2b"],
        "grid": [Filter().grid],
        "selection": [
            Selection(sort_by="inactive_days", assignment_id="A1"),
            Selection(inactive_days={"at_most": 0}),
            Selection(behind={"quiet_days": 1}),
        ],
    }
    assert known <= set(values), "a filter that nobody tries"
    names = [*sorted(known), min(values.keys() - known)]
    return [Filter(), *(_filter(name, value) for name in names for value in values[name])]


def _filter(name: str, value: object) -> Filter:
    wanted = Filter()
    if isinstance(value, Timestamp):
        wanted.since.CopyFrom(value)
    elif isinstance(value, Message):
        getattr(wanted, name).CopyFrom(value)
    elif isinstance(value, list):
        getattr(wanted, name).extend(value)
    else:
        setattr(wanted, name, value)
    return wanted


def _list(course: Course, reader: Principal, kind: int, wanted: Filter) -> dict[str, str]:
    """Page by page, and all at once."""
    name = f"list {Kind.Name(Kind.ValueType(kind))} {wanted}"
    reached = {name: _got(course, reader, GetRequest(kind=Kind.ValueType(kind), filter=wanted))}
    page_token, page = "", 0
    while page == 0 or page_token:
        request = GetRequest(
            kind=Kind.ValueType(kind), filter=wanted, page_size=PAGE_SIZE, page_token=page_token
        )
        page += 1
        try:
            response = get(request, reader, course.now_ms)
        except LmsError:
            break
        page_token = response.next_page_token
        reached[f"{name} page {page}"] = str(response)
    return reached


def _ids(course: Course, kind: int) -> list[str]:
    shelf = COLLECTIONS[Kind.ValueType(kind)]
    if shelf.ids is None:
        return ["ann", "bob", "cid", "grace", "root", "nobody"]
    return [
        shelf.ids.id(number) for number in range(1, max(NUMBERS_MAX, len(course.log) if kind == 13 else 0))
    ]


def _got(course: Course, reader: Principal, request: GetRequest) -> str:
    try:
        return str(get(request, reader, course.now_ms))
    except LmsError as refusal:
        return str(refusal.outcome())


def _file(course: Course, reader: Principal, item_id: str) -> str:
    try:
        return str(file_of(reader, item_id, "", course.now_ms))
    except LmsError as refusal:
        return str(refusal.outcome())
