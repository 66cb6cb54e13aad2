"""Get, Download and Watch: the items, files and events that a user may read."""

import base64
import hashlib
from bisect import bisect_right
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import accumulate

from lms_cluster.classroom.context import Key, Search, without_index
from lms_cluster.classroom.events import EVENTS
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.operations import COLLECTIONS, Collection, ItemFiles
from lms_cluster.classroom.permissions import ASSISTANT, GROUP, Principal
from lms_cluster.classroom.section_members import sections_of
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import LmsError, invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import FILTER_PEOPLE_MAX, PAGE_SIZE_MAX, QUESTION_CHARACTERS_MAX
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.events import Audience, Cursor, EventQuery
from storage.state.history import applied_index
from storage.state.models.attempts import OUTSIDE_LECTURES, Attempt
from storage.state.models.log import Event
from storage.state.models.sections import SectionMember
from storage.state.sets import grouped

PAGE_SIZE_DEFAULT = 50
PAGE_BYTES_MAX = 2 * 1024 * 1024
"""Ends a page early, so that it fits into one message."""
AUDIENCES: Mapping[lms.Role.ValueType, tuple[Audience, ...]] = {
    lms.ROLE_STUDENT: (Audience.STUDENTS, Audience.COURSE),
    lms.ROLE_INSTRUCTOR: (
        Audience.INSTRUCTORS,
        Audience.INSTRUCTORS_ONLY,
        Audience.MAY_EXTEND,
        Audience.COURSE,
    ),
    lms.ROLE_ASSISTANT: (Audience.INSTRUCTORS, Audience.MAY_EXTEND, Audience.COURSE),
    lms.ROLE_GROUP: (Audience.STUDENTS, Audience.COURSE),
}
_ABOUT_WORK = (lms.EVENT_KIND_SUBMISSION_RECEIVED, lms.EVENT_KIND_REGRADE_REQUESTED)
"""An assistant with sections gets these events only of their students. Not so with questions, which would
reveal the section of who asked."""
_SAME_FOR_ALL = (lms.EVENT_KIND_ANNOUNCEMENT, lms.EVENT_KIND_THREAD_STARTED, lms.EVENT_KIND_THREAD_CHANGED)
_SEARCHED_IN_WINDOWS = (
    lms.KIND_USER,
    lms.KIND_PROGRESS,
    lms.KIND_SUBMISSION,
    lms.KIND_THREAD,
    lms.KIND_SEARCH_HIT,
)
_IS_PERSONAL = (Event.audience == int(Audience.PERSON)) & (Event.username == PARAMETER)
_PERSONAL_EVENTS = EventQuery(_IS_PERSONAL)
_open_timed_attempt = CompiledSelect(
    Attempt.select(Attempt.number)
    .where(Attempt.student == PARAMETER, OUTSIDE_LECTURES)
    .where(without_index(Attempt.ended_ms) == 0, Attempt.deadline_ms > 0)
)

SharedItems = dict[object, dict[tuple[int, str], lms.Item]]
"""The items of announcements that were read for other streams."""


def next_page_token(request: lms.GetRequest, last: Key) -> str:
    """The token of the page after the item with the key `last`. It is valid for the same query only."""
    place = f"{'n' if isinstance(last, int) else 's'}{last}"
    return base64.urlsafe_b64encode(f"{_request_digest(request)}{place}".encode()).decode()


def page_start(request: lms.GetRequest) -> Key | None:
    """The last key of the previous page; None for the first page. Raises LmsError INVALID_FIELD."""
    if not request.page_token:
        return None
    try:
        text = base64.urlsafe_b64decode(request.page_token.encode()).decode()
    except ValueError:
        text = ""
    digest = _request_digest(request)
    kind, place = text[len(digest) : len(digest) + 1], text[len(digest) + 1 :]
    if text.startswith(digest):
        if kind == "s":
            return place
        if kind == "n" and place.isascii() and place.isdigit() and len(place) < 16:
            return int(place)
    raise invalid_field("page_token", "UNKNOWN_PAGE")


def _request_digest(request: lms.GetRequest) -> str:
    """Digest of the query, without the page."""
    query = lms.GetRequest(kind=request.kind, filter=request.filter)
    return hashlib.sha256(query.SerializeToString(deterministic=True)).hexdigest()[:16]


def get(
    request: lms.GetRequest, principal: Principal, now_ms: int, meaning: Meaning = WORDS_ALONE
) -> lms.GetResponse:
    """One item, or a page of them, as `principal` may see them. Ordered by id; FAQ searches by relevance,
    gaps by size, audit records newest first. The caller sets `stale`. Raises LmsError as `checked_search`,
    and NO_SUCH_ITEM."""
    search = checked_search(request, principal, now_ms)
    collection = COLLECTIONS[request.kind]
    response = lms.GetResponse(applied_index=applied_index())
    if request.id:
        response.items.append(_single(request.id, collection, replace(search, meaning=meaning, in_full=True)))
        return response
    limit = request.page_size or PAGE_SIZE_DEFAULT
    if request.HasField("window"):
        search = replace(search, meaning=meaning, limit=limit, window=request.window)
        response.items.extend(_fitting_page(collection.find(search)))
        response.total = search.totals[0]
        return response
    search = replace(search, meaning=meaning, after=page_start(request), limit=limit + 1)
    found = collection.find(search)
    page = _fitting_page(found[:limit])
    response.items.extend(page)
    if len(page) < len(found):
        last = collection.key(page[-1].id)
        response.next_page_token = next_page_token(request, last if last is not None else page[-1].id)
    return response


def checked_search(request: lms.GetRequest, principal: Principal, now_ms: int) -> Search:
    """The search of a valid request, without its id and page. Raises LmsError UNKNOWN_KIND, WRONG_ROLE,
    INVALID_FIELD, and NO_SUCH_ITEM for an unknown term."""
    if request.kind not in COLLECTIONS:
        raise lms_error("UNKNOWN_KIND", kind=request.kind)
    collection = COLLECTIONS[request.kind]
    search = collection.search(principal, now_ms)
    _check_request(request, collection)
    if request.filter.past_term:
        terms = COLLECTIONS[lms.KIND_TERM]
        _single(str(request.filter.past_term), terms, terms.search(principal, now_ms))
    return search if request.id else replace(search, filter=request.filter)


def _single(id_: str, collection: Collection, search: Search) -> lms.Item:
    key = collection.key(id_)
    found = [] if key is None else collection.find(replace(search, keys=(key,)))
    if not found:
        raise lms_error("NO_SUCH_ITEM", kind=collection.noun, id=id_)
    return found[0]


def _check_request(request: lms.GetRequest, collection: Collection) -> None:
    fields = Fields()
    if request.page_size > PAGE_SIZE_MAX:
        fields.wrong("page_size", "OUT_OF_RANGE", min=0, max=PAGE_SIZE_MAX, sent=request.page_size)
    fields.text("filter.words", request.filter.words, QUESTION_CHARACTERS_MAX, optional=True)
    for name, values in (("people", request.filter.people), ("sections", request.filter.sections)):
        fields.at_most(f"filter.{name}", len(values), FILTER_PEOPLE_MAX)
    if request.HasField("window") and (
        not collection.windows
        or (request.filter.words and request.kind not in _SEARCHED_IN_WINDOWS)
        or request.filter.similar
        or request.page_token
    ):
        fields.wrong("window", "UNKNOWN_FILTER")
    for descriptor, _ in request.filter.ListFields():
        if descriptor.name not in collection.filters and descriptor.name != "past_term":
            fields.wrong(f"filter.{descriptor.name}", "UNKNOWN_FILTER")
    fields.done()


def _fitting_page(items: list[lms.Item]) -> list[lms.Item]:
    """As many items as fit into a message, at least one."""
    kept = bisect_right(list(accumulate(item.ByteSize() for item in items)), PAGE_BYTES_MAX)
    return items[: max(kept, 1)]


def file_of(principal: Principal, item_id: str, sha256: str, now_ms: int) -> lms.File:
    """A file of an item. `sha256` may be empty if there is only one, not counting earlier versions. Raises
    LmsError NO_SUCH_ITEM, NO_SUCH_FILE, WRONG_ROLE, INVALID_FIELD."""
    files, earlier, embedded = visible_files(principal, item_id, now_ms)
    if not sha256 and len(files) > 1:
        raise invalid_field("sha256", "FILE_UNNAMED", count=len(files), item=item_id)
    for file in [*files, *earlier, *embedded] if sha256 else files:
        if sha256 in {"", file.sha256}:
            return file
    raise lms_error("NO_SUCH_FILE", item=item_id)


def visible_files(principal: Principal, item_id: str, now_ms: int) -> ItemFiles:
    """An id can name two items, as a quiz has the id of its assignment. The second adds embedded files.
    A thread for the class is no KIND_QUERY, although it has such an id."""
    found, refusal = None, None
    for kind, collection in sorted(COLLECTIONS.items()):
        if not collection.files or (key := collection.key(item_id)) is None:
            continue
        try:
            search = replace(collection.search(principal, now_ms), keys=(key,))
            files = collection.files(_single(item_id, collection, search), search)
        except LmsError as error:
            refusal = refusal or error
            if found is None and kind != lms.KIND_QUERY:
                raise refusal from None
        else:
            found = files if found is None else found._replace(embedded=[*found.embedded, *files.embedded])
    if found is None:
        raise lms_error("NO_SUCH_ITEM", kind="file", id=item_id)
    return found


def events_after(
    principal: Principal, cursor: str, limit: int, now_ms: int, shared: SharedItems | None = None
) -> list[lms.WatchResponse]:
    """The next events for this principal, each with its current item and the cursor after it. Calls within
    one snapshot can pass the same `shared`. Raises LmsError INVALID_FIELD."""
    events = events_for_reader(principal, _parsed_cursor(cursor), limit)
    if shared is not None and _are_same_for_class(events, principal):
        rights = replace(principal, username="", display_name="")
        key = rights, *((each.kind, each.item_id) for each in events)
        items = shared[key] = shared.get(key) or event_items_of(events, principal, now_ms)
    else:
        items = event_items_of(events, principal, now_ms)
    return _responses(events, items)


def events_at(principal: Principal, cursors: Sequence[str], now_ms: int) -> list[lms.WatchResponse]:
    """Returns those of the events with these cursors that `events_after` would still return. Raises LmsError
    INVALID_FIELD."""
    events = stored_events_at(principal, cursors)
    return _responses(events, event_items_of(events, principal, now_ms))


def stored_events_at(principal: Principal, cursors: Sequence[str]) -> list[Event]:
    """Returns the rows of the principal's events with these cursors. Raises LmsError INVALID_FIELD."""
    query, parameters = _query_for(principal)
    return [event for each in cursors for event in query.before(_parsed_cursor(each), *parameters)]


def has_open_timed_attempt(principal: Principal) -> bool:
    return _open_timed_attempt.first(principal.username) is not None


def _responses(events: Sequence[Event], items: Mapping[tuple[int, str], lms.Item]) -> list[lms.WatchResponse]:
    return [
        lms.WatchResponse(
            cursor=str(Cursor(event.log_index, event.place + 1)),
            kind=lms.EventKind.ValueType(event.kind),
            item=items.get((event.kind, event.item_id)),
            time=timestamp(event.time_ms),
        )
        for event in events
    ]


def latest_cursor() -> str:
    """The cursor after all past events."""
    return str(Cursor(applied_index() + 1, 0))


def _parsed_cursor(cursor: str) -> Cursor:
    try:
        return Cursor.parse(cursor)
    except ValueError:
        raise invalid_field("cursor", "UNKNOWN_CURSOR") from None


def _are_same_for_class(events: Sequence[Event], principal: Principal) -> bool:
    """A student in a timed attempt gets less of threads and polls than their classmates."""
    if not all(map(_is_for_class, events)):
        return False
    are_announcements = all(each.kind == lms.EVENT_KIND_ANNOUNCEMENT for each in events)
    return are_announcements or not has_open_timed_attempt(principal)


def _is_for_class(event: Event) -> bool:
    """Whether the event's item is the same for all readers with the same rights."""
    if event.kind in {lms.EVENT_KIND_POLL_OPENED, lms.EVENT_KIND_POLL_CHANGED}:
        return event.audience == Audience.STUDENTS
    return event.kind in _SAME_FOR_ALL and event.audience == Audience.COURSE


def events_for_reader(principal: Principal, cursor: Cursor, limit: int) -> list[Event]:
    query, parameters = _query_for(principal)
    return query.since(cursor, limit, *parameters)


def _query_for(principal: Principal) -> tuple[EventQuery, Sequence[object]]:
    """Returns the query for the events that are addressed to the principal, and its parameters."""
    username, role = principal.username, principal.role
    if principal.left_term:
        return _PERSONAL_EVENTS, [username]
    sections = sections_of(username) if role in ASSISTANT else []
    query = _event_query(role, principal.may(lms.PERMISSION_EXTENSIONS), bool(sections))
    return query, [username, username, principal.teaching_since, *filter(None, [sections])]


@cache
def _event_query(role: lms.Role.ValueType, may_extend: bool, has_sections: bool) -> EventQuery:
    """Its parameters are the user name, the user name again, `teaching_since`, and the sections if any."""
    audiences = [int(each) for each in AUDIENCES.get(role, ()) if may_extend or each != Audience.MAY_EXTEND]
    # Administrators who begin to teach are not notified of what happened before.
    shared = Event.audience.in_(audiences) & (Event.username != PARAMETER) & (Event.log_index > PARAMETER)
    if role in GROUP | ASSISTANT:
        shared &= Event.kind.in_(_events_for(role))
    if has_sections:
        in_sections = (SectionMember.past_term == 0) & SectionMember.section.in_(LIST_PARAMETER)
        students = SectionMember.select(SectionMember.user).where(in_sections)
        shared &= Event.kind.not_in(_ABOUT_WORK) | Event.username.in_(students)
    return EventQuery(_IS_PERSONAL | shared)


def _events_for(role: lms.Role.ValueType) -> list[int]:
    """The kinds of events whose items this role may see."""
    return [kind for kind, declared in EVENTS.items() if role in COLLECTIONS[declared.collection].readers]


def event_items_of(
    events: Sequence[Event], principal: Principal, now_ms: int
) -> dict[tuple[int, str], lms.Item]:
    """The items of the events, by event kind and item id. Each kind is queried once."""
    ids_by_kind = grouped((event.kind, event.item_id) for event in events)
    found = {}
    for event_kind, item_ids in ids_by_kind.items():
        declared = EVENTS[event_kind]
        collection = COLLECTIONS[declared.collection]
        find = declared.find or collection.find
        keys = tuple(key for key in map(collection.key, item_ids) if key is not None)
        search = replace(collection.search(principal, now_ms), keys=keys, limit=len(keys))
        for item in find(search):
            found[event_kind, item.id] = item
    return found
