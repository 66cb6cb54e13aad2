"""Get, Download and Watch: the items, files and events that a user may read."""

from __future__ import annotations

import base64
import binascii
import hashlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import takewhile

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.accounts import find_account, find_users
from lms_cluster.classroom.announcements import find_announcements
from lms_cluster.classroom.answers import find_faq
from lms_cluster.classroom.assignments import find_assignments, find_extensions
from lms_cluster.classroom.audit import find_audit_records
from lms_cluster.classroom.context import Key, Search
from lms_cluster.classroom.course_total import find_weights
from lms_cluster.classroom.gaps import find_gaps
from lms_cluster.classroom.grades import find_grades
from lms_cluster.classroom.ids import IdKind
from lms_cluster.classroom.materials import find_materials, find_withdrawn
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.permissions import VISIBLE, Principal, Visibility, visibility
from lms_cluster.classroom.questions import find_questions
from lms_cluster.classroom.quizzes import find_quizzes
from lms_cluster.classroom.regrades import find_regrades
from lms_cluster.classroom.statistics import find_progress, find_statistics
from lms_cluster.classroom.submissions import find_submissions
from lms_cluster.classroom.teams import find_teams
from lms_cluster.classroom.terms import find_terms
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.total_corrections import find_corrected_totals
from lms_cluster.classroom.tutoring import find_tutoring
from lms_cluster.classroom.validation import QUESTION_MAX, Fields
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from storage.state.events import Audience, Cursor, events_since
from storage.state.history import applied_index
from storage.state.models import Event

PAGE_SIZE_MAX = 100
PAGE_SIZE_DEFAULT = 50
WITH_WINDOWS = frozenset(
    {
        lms.KIND_SUBMISSION,
        lms.KIND_QUERY,
        lms.KIND_FAQ,
        lms.KIND_PROGRESS,
        lms.KIND_USER,
        lms.KIND_ANNOUNCEMENT,
        lms.KIND_TEAM,
        lms.KIND_REGRADE,
        lms.KIND_GAP,
    }
)
"""The kinds whose lists have parts by position."""
PAGE_BYTES_MAX = 2 * 1024 * 1024
"""Ends a page early, so that it fits into one message."""
_WITH_FILES: Mapping[lms.Kind.ValueType, tuple[IdKind, Callable[[Search], list[lms.Item]]]] = {
    lms.KIND_MATERIAL: (ids.MATERIAL, find_materials),
    lms.KIND_ASSIGNMENT: (ids.ASSIGNMENT, find_assignments),
    lms.KIND_SUBMISSION: (ids.SUBMISSION, find_submissions),
}
_EVENT_ITEMS: Mapping[lms.EventKind.ValueType, lms.Kind.ValueType] = {
    lms.EVENT_KIND_MATERIAL_PUBLISHED: lms.KIND_MATERIAL,
    lms.EVENT_KIND_MATERIAL_WITHDRAWN: lms.KIND_MATERIAL,
    lms.EVENT_KIND_MATERIAL_UPDATED: lms.KIND_MATERIAL,
    lms.EVENT_KIND_ASSIGNMENT_PUBLISHED: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_ASSIGNMENT_OPENED: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_ASSIGNMENT_CHANGED: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_ASSIGNMENT_WITHDRAWN: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_GRADE_RECALCULATED: lms.KIND_GRADE,
    lms.EVENT_KIND_GRADE_WEIGHTS_CHANGED: lms.KIND_GRADE_WEIGHTS,
    lms.EVENT_KIND_TOTALS_CORRECTED: lms.KIND_GRADE_WEIGHTS,
    lms.EVENT_KIND_DUE_SOON: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_EXTENSION_GRANTED: lms.KIND_EXTENSION,
    lms.EVENT_KIND_ATTEMPT_ALLOWED: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_GRADE_RELEASED: lms.KIND_GRADE,
    lms.EVENT_KIND_QUERY_ASKED: lms.KIND_QUERY,
    lms.EVENT_KIND_QUERY_ANSWERED: lms.KIND_QUERY,
    lms.EVENT_KIND_ANNOUNCEMENT: lms.KIND_ANNOUNCEMENT,
    lms.EVENT_KIND_REGRADE_REQUESTED: lms.KIND_REGRADE,
    lms.EVENT_KIND_REGRADE_REPLIED: lms.KIND_REGRADE,
    lms.EVENT_KIND_SUBMISSION_RECEIVED: lms.KIND_SUBMISSION,
    lms.EVENT_KIND_TUTOR_DELAYED: lms.KIND_QUERY,
    lms.EVENT_KIND_TUTOR_OFF: lms.KIND_QUERY,
    lms.EVENT_KIND_QUERY_FOLLOWED_UP: lms.KIND_QUERY,
    lms.EVENT_KIND_ANSWER_REVIEWED: lms.KIND_QUERY,
    lms.EVENT_KIND_ANSWER_DOUBTED: lms.KIND_QUERY,
    lms.EVENT_KIND_TEAM_CHANGED: lms.KIND_TEAM,
    lms.EVENT_KIND_TEAM_SIZE_CHANGED: lms.KIND_ASSIGNMENT,
    lms.EVENT_KIND_TEAM_SUBMITTED: lms.KIND_SUBMISSION,
    lms.EVENT_KIND_SENT_TIME_ACCEPTED: lms.KIND_SUBMISSION,
    lms.EVENT_KIND_TERM_ENDED: lms.KIND_TERM,
    lms.EVENT_KIND_TERM_STARTED: lms.KIND_TERM,
    lms.EVENT_KIND_ANNOUNCEMENT_EDITED: lms.KIND_ANNOUNCEMENT,
    lms.EVENT_KIND_ANSWER_EDITED: lms.KIND_QUERY,
    lms.EVENT_KIND_USER_RENAMED: lms.KIND_ACCOUNT,
}
_EVENT_FINDERS: Mapping[int, Callable[[Search], list[lms.Item]]] = {
    lms.EVENT_KIND_MATERIAL_WITHDRAWN: find_withdrawn,
    lms.EVENT_KIND_TOTALS_CORRECTED: find_corrected_totals,
}
"""For the events whose items Get does not return."""
_AUDIENCES: Mapping[lms.Role.ValueType, tuple[Audience, ...]] = {
    lms.ROLE_STUDENT: (Audience.STUDENTS, Audience.COURSE),
    lms.ROLE_INSTRUCTOR: (Audience.INSTRUCTORS, Audience.COURSE),
    lms.ROLE_GROUP: (Audience.STUDENTS, Audience.COURSE),
}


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
    except (binascii.Error, ValueError):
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


@dataclass(frozen=True, slots=True)
class Collection:
    """How to find the items of a kind. `ids` is None if usernames are the ids."""

    find: Callable[[Search], list[lms.Item]]
    noun: str
    ids: IdKind | None
    filters: frozenset[str]

    def key(self, id_: str) -> Key | None:
        return id_ if self.ids is None else self.ids.number(id_)


def _numbered(find: Callable[[Search], list[lms.Item]], kind: IdKind, *filters: str) -> Collection:
    return Collection(find, kind.noun, kind, frozenset(filters))


def _named(find: Callable[[Search], list[lms.Item]], noun: str, *filters: str) -> Collection:
    return Collection(find, noun, None, frozenset(filters))


COLLECTIONS: Mapping[lms.Kind.ValueType, Collection] = {
    lms.KIND_MATERIAL: _numbered(find_materials, ids.MATERIAL, "words", "since"),
    lms.KIND_ASSIGNMENT: _numbered(find_assignments, ids.ASSIGNMENT, "since", "without_counts"),
    lms.KIND_SUBMISSION: _numbered(
        find_submissions,
        ids.SUBMISSION,
        "student",
        "people",
        "assignment_id",
        "pending",
        "since",
        "sent_earlier",
    ),
    lms.KIND_TEAM: _numbered(find_teams, ids.TEAM, "people", "assignment_id"),
    lms.KIND_EXTENSION: _numbered(find_extensions, ids.EXTENSION, "student", "assignment_id", "since"),
    lms.KIND_GRADE: Collection(
        find_grades, "grade", ids.SUBMISSION, frozenset({"student", "people", "assignment_id", "since"})
    ),
    lms.KIND_REGRADE: _numbered(find_regrades, ids.REGRADE, "student", "assignment_id", "pending", "since"),
    lms.KIND_STATISTICS: Collection(
        find_statistics, "assignment", ids.ASSIGNMENT, frozenset({"assignment_id"})
    ),
    lms.KIND_QUIZ: _numbered(find_quizzes, ids.ASSIGNMENT),
    lms.KIND_QUERY: _numbered(find_questions, ids.QUERY, "words", "pending", "since"),
    lms.KIND_FAQ: _numbered(find_faq, ids.QUERY, "words", "since"),
    lms.KIND_GAP: Collection(find_gaps, "gap", ids.QUERY, frozenset()),
    lms.KIND_TUTORING: _named(find_tutoring, "tutoring"),
    lms.KIND_GRADE_WEIGHTS: _named(find_weights, "weights"),
    lms.KIND_ANNOUNCEMENT: _numbered(find_announcements, ids.ANNOUNCEMENT, "since"),
    lms.KIND_TERM: _numbered(find_terms, ids.TERM),
    lms.KIND_USER: _named(
        find_users,
        "user",
        "words",
        "person",
        "people",
        "enabled_role",
        "without_team",
        "without_work",
        "unused_link",
    ),
    lms.KIND_PROGRESS: _named(find_progress, "student", "student"),
    lms.KIND_ACCOUNT: _named(find_account, "user"),
    lms.KIND_AUDIT: _numbered(find_audit_records, ids.AUDIT, "person", "object", "operator", "since"),
}


def get(
    request: lms.GetRequest, principal: Principal, now_ms: int, meaning: Meaning = WORDS_ALONE
) -> lms.GetResponse:
    """One item, or a page of them, as `principal` may see them. Ordered by id; FAQ searches by relevance,
    gaps by size, audit records newest first. The caller sets `stale`. Raises LmsError as `checked_search`,
    and NO_SUCH_ITEM."""
    search = replace(checked_search(request, principal, now_ms), meaning=meaning)
    collection = COLLECTIONS[request.kind]
    response = lms.GetResponse(applied_index=applied_index())
    if request.id:
        response.items.append(_single(request.id, collection, search))
        return response
    limit = request.page_size or PAGE_SIZE_DEFAULT
    if request.HasField("window"):
        search = replace(search, limit=limit, window=request.window)
        response.items.extend(_fitting_page(collection.find(search)))
        response.total = search.totals[0]
        return response
    search = replace(search, after=page_start(request), limit=limit + 1)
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
    own = visibility(request.kind, principal.roles) is Visibility.OWN
    _check_request(request, COLLECTIONS[request.kind])
    if request.filter.past_term:
        terms = Search(principal, visibility(lms.KIND_TERM, principal.roles) is Visibility.OWN, now_ms)
        _single(str(request.filter.past_term), COLLECTIONS[lms.KIND_TERM], terms)
    return Search(principal, own, now_ms, filter=lms.Filter() if request.id else request.filter)


def _single(id_: str, collection: Collection, search: Search) -> lms.Item:
    key = collection.key(id_)
    found = [] if key is None else collection.find(replace(search, keys=(key,), in_full=True))
    if not found:
        raise lms_error("NO_SUCH_ITEM", kind=collection.noun, id=id_)
    return found[0]


def _check_request(request: lms.GetRequest, collection: Collection) -> None:
    fields = Fields()
    if request.page_size > PAGE_SIZE_MAX:
        fields.wrong("page_size", "OUT_OF_RANGE", min=0, max=PAGE_SIZE_MAX, sent=request.page_size)
    fields.text("filter.words", request.filter.words, QUESTION_MAX, optional=True)
    if len(request.filter.people) > PAGE_SIZE_MAX:
        fields.wrong("filter.people", "TOO_MANY", max=PAGE_SIZE_MAX, sent=len(request.filter.people))
    if request.HasField("window") and (
        request.kind not in WITH_WINDOWS
        or (request.filter.words and request.kind != lms.KIND_USER)
        or request.page_token
    ):
        fields.wrong("window", "UNKNOWN_FILTER")
    for descriptor, _ in request.filter.ListFields():
        if descriptor.name not in collection.filters and descriptor.name != "past_term":
            fields.wrong(f"filter.{descriptor.name}", "UNKNOWN_FILTER")
    fields.done()


def _fitting_page(items: list[lms.Item]) -> list[lms.Item]:
    """As many items as fit into a message, at least one."""
    size = 0
    sizes = []
    for item in items:
        size += item.ByteSize()
        sizes.append(size)
    kept = len(list(takewhile(lambda total: total <= PAGE_BYTES_MAX, sizes)))
    return items[: max(kept, 1)]


def file_of(principal: Principal, item_id: str, sha256: str, now_ms: int) -> lms.File:
    """A file of a material, an assignment, a submission or its feedback. `sha256` may be empty if there is
    only one, not counting earlier versions. Raises LmsError NO_SUCH_ITEM, NO_SUCH_FILE, WRONG_ROLE,
    INVALID_FIELD."""
    files, earlier = _visible_files(principal, item_id, now_ms)
    if not sha256 and len(files) > 1:
        raise invalid_field("sha256", "FILE_UNNAMED", count=len(files), item=item_id)
    for file in [*files, *earlier] if sha256 else files:
        if sha256 in {"", file.sha256}:
            return file
    raise lms_error("NO_SUCH_FILE", item=item_id)


def _visible_files(
    principal: Principal, item_id: str, now_ms: int
) -> tuple[Sequence[lms.File], Sequence[lms.File]]:
    """The files, and those of earlier versions."""
    for kind, (id_kind, find) in _WITH_FILES.items():
        number = id_kind.number(item_id)
        if number is None:
            continue
        own = visibility(kind, principal.roles) is Visibility.OWN
        search = Search(principal, own, now_ms, keys=(number,))
        found = find(search)
        if not found:
            raise lms_error("NO_SUCH_ITEM", kind=id_kind.noun, id=item_id)
        return _item_files(found[0], search)
    raise lms_error("NO_SUCH_ITEM", kind="file", id=item_id)


def _item_files(item: lms.Item, search: Search) -> tuple[Sequence[lms.File], Sequence[lms.File]]:
    match item.WhichOneof("data"):
        case "material":
            return [item.material.file], [each.file for each in item.material.earlier_files]
        case "assignment":
            return item.assignment.files, [each.file for each in item.assignment.earlier_files]
        case _:
            feedback = [file for graded in find_grades(search) for file in graded.grade.files]
            return [*item.submission.files, *feedback], ()


def events_after(principal: Principal, cursor: str, limit: int, now_ms: int) -> list[lms.WatchResponse]:
    """The next events for this principal, each with its current item and the cursor after it. Raises LmsError
    INVALID_FIELD."""
    events = events_since(_parsed_cursor(cursor), _audience_filter(principal), limit)
    items = _event_items(events, principal, now_ms)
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


def _audience_filter(principal: Principal) -> Expression:
    personal = (Event.audience == int(Audience.PERSON)) & (Event.username == principal.username)
    audiences = [int(audience) for audience in _AUDIENCES.get(principal.role, ())]
    # Administrators who begin to teach are not notified of what happened before.
    shared = Event.audience.in_(audiences) & (Event.log_index > principal.teaching_since)
    if principal.left_term:
        return personal
    if principal.role == lms.ROLE_GROUP:
        shared &= Event.kind.in_(_events_for(lms.ROLE_GROUP))
    return personal | (shared & (Event.username != principal.username))


def _events_for(role: lms.Role.ValueType) -> list[int]:
    """The kinds of events whose items this role may see."""
    return [int(event) for event, kind in _EVENT_ITEMS.items() if role in VISIBLE[kind]]


def _event_items(
    events: Sequence[Event], principal: Principal, now_ms: int
) -> dict[tuple[int, str], lms.Item]:
    """By event kind and item id. Each kind is queried once."""
    ids_by_kind: dict[int, list[str]] = {}
    for event in events:
        ids_by_kind.setdefault(event.kind, []).append(event.item_id)
    found = {}
    for event_kind, item_ids in ids_by_kind.items():
        kind = _EVENT_ITEMS[lms.EventKind.ValueType(event_kind)]
        own = visibility(kind, principal.roles) is Visibility.OWN
        collection = COLLECTIONS[kind]
        keys = tuple(key for key in map(collection.key, item_ids) if key is not None)
        find = _EVENT_FINDERS.get(event_kind, collection.find)
        for item in find(Search(principal, own, now_ms, keys=keys, limit=len(keys))):
            found[event_kind, item.id] = item
    return found
