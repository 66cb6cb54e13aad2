"""Reads the classroom in every way that a client can, and checks each result against the model."""

import json
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import Any

from lms_cluster.api.calendars import calendar_of
from lms_cluster.api.spelling import Vocabulary
from lms_cluster.classroom.chats.recipients import Recipient
from lms_cluster.classroom.course.details import course_title
from lms_cluster.classroom.course.support_contact import support_contact
from lms_cluster.classroom.mail.notifications import unseen_events, with_current_items
from lms_cluster.classroom.operations import COLLECTIONS, Collection
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.privacy.export import own_data, own_file
from lms_cluster.classroom.queries import file_of
from lms_cluster.classroom.questions.indexed_texts import IndexedTexts, passages_to_index
from lms_cluster.errors import LmsError
from lms_cluster.push.message import message_of
from protos import lms_pb2 as lms
from protos.limits import PAGE_SIZE_MAX
from protos.rules.chat_settings import Settings
from storage.state.connection import bound_database
from tests.lms_cluster.course import START_MS, at, token
from tests.secrecy.model import Person, is_staff
from tests.secrecy.story import Story, markers_in

CALLS = {"Post", "Get", "Download", "Watch", "Recheck", "CorrectSpelling", "GetSupportContact", "GetCalendar"}
CALLS |= {"GetMany"}  # It returns responses of Get.
"""Those of LmsService whose results are checked."""
CALLS_ABOUT_CALLER = {"Login", "Logout", "Upload", "CheckUpload", "AskToJoin", "CheckJoinRequests"}
CALLS_ABOUT_CALLER |= {"BeginProviderSignIn", "FinishProviderSignIn"}
CALLS_ABOUT_CALLER |= {"RegisterLtiTool", "BeginLtiLaunch", "FinishLtiLaunch", "GetLtiKeys"}
CALLS_ABOUT_CALLER |= {"MailSignInLink", "Unsubscribe", "GetCalendarCode", "GetPush"}
CALLS_ABOUT_CALLER |= {"SaveChats", "FindChats", "HoldLease", "SaveDrafts", "ChangeDraft", "GetDrafts"}
"""They return no text of the course."""
SEARCHED_FIELDS = ("NewAssignment.instructions", "NewAnnouncement.text", "NewGrade.feedback", "NewReply.text")
SAMPLE = 3
"""Hidden markers to search for, and hidden files to ask for in the export."""


def _filters(story: Story, collection: Collection) -> Iterator[dict[str, Any]]:
    """A new field of Filter needs a value here, unless it is a number or a flag."""
    student, task = story.pick(story.students).username, f"A{story.random.randint(1, len(story.tasks) + 1)}"
    values = {
        **dict.fromkeys(("student", "state_of", "person", "object"), student),
        **dict.fromkeys(("assignment_id", "without_team", "without_work"), task),
        "comment_id": "C1",
        "grid": {"row_count": 100},
        "selection": {"assignment_id": task, "sort_by": "total"},
        "subject_id": task,
        "task": "1",
        "people": [student],
        "sections": ["North"],
        "since": at(START_MS),
        "words": "quorum",
        "proposal": {"weights": {"groups": [{"name": "All", "weight": 100, "assignment_ids": [task]}]}},
        "total_question": {"percent_hundredths": 5_000, "assignment_id": task},
    }
    yield {}
    if story.term:
        yield {"past_term": 1}
    for name in sorted(collection.filters):
        is_flag = isinstance(getattr(lms.Filter(), name), bool)
        yield {name: values.get(name, is_flag or 1)}
    if "similar" in collection.filters:
        yield {"similar": True, "words": "What is a quorum?"}
        yield {"similar": True, "words": "What is a quorum?", "threads": lms.THREAD_SELECTION_OWN}


def _get(story: Story, reader: Person, kind: lms.Kind.ValueType, **request: Any) -> lms.GetResponse:
    way = f"{lms.Kind.Name(kind)} {request}"
    try:
        response = story.course.get(reader.username, kind, **request)
    except LmsError as error:
        assert error.reason != "SESSION_ENDED"
        story.check(reader, way, error.outcome())
        return lms.GetResponse()
    story.check(reader, way, response)
    for item in response.items if "id" in request else ():
        if item.thread.HasField("query"):
            _check_embedded_query(story, reader, item)
    if response.next_page_token:
        _get(story, reader, kind, **request | {"page_token": response.next_page_token})
    return response


def _check_embedded_query(story: Story, reader: Person, item: lms.Item) -> None:
    """A thread has no more than the reader gets from KIND_QUERY."""
    assert not (item.thread.excerpt or item.thread.started_for_class)
    allowed = story.course.get(reader.username, lms.KIND_QUERY, id=item.id).items[0].query
    allowed.ClearField("ahead")
    assert item.thread.query == allowed


def read_items(story: Story, reader: Person, ids: Iterable[str]) -> None:
    for id_ in ids:
        for kind, collection in COLLECTIONS.items():
            if collection.ids and collection.key(id_) is not None:
                _get(story, reader, kind, id=id_)


def read_everything(story: Story, reader: Person) -> None:
    story.course.accepted("grace", set_tutoring={"reuses_questions": True})  # the most that practice can show
    hidden = [word for word, marker in story.markers.items() if marker.rules and not marker.allows(reader)]
    for kind, collection in COLLECTIONS.items():
        for wanted in _filters(story, collection):
            _get(story, reader, kind, filter=wanted, page_size=PAGE_SIZE_MAX)
        if collection.windows:
            _get(story, reader, kind, window={"newest_first": True})
        if kind == lms.KIND_THREAD:
            for selection in ("WITH_TUTOR", "OWN", "TIME_REQUESTS"):
                _get(story, reader, kind, filter={"threads": f"THREAD_SELECTION_{selection}"})
        if collection.ids is None:
            _get(story, reader, kind, id=story.pick(story.students).username)
        # Names are also found by similar ones, and all markers are similar.
        if kind == lms.KIND_GRADE_GRID or ("words" in collection.filters and kind != lms.KIND_USER):
            for word in story.random.sample(hidden, min(SAMPLE, len(hidden))):
                if kind == lms.KIND_GRADE_GRID:  # Its only item lists the matches.
                    grids = _get(story, reader, kind, filter={"selection": {"words": word}}).items
                    found = [each for item in grids for each in item.grade_grid.students]
                else:
                    found = _get(story, reader, kind, filter={"words": word}).items
                assert not found, f"{reader.username} finds {word} ({story.markers[word].origin}) in {found}"
    _search(story, reader, hidden)
    # Little else is hidden from staff, and their items take longest to read.
    ids = [
        id_
        for id_ in dict.fromkeys(story.ids)
        if not is_staff(reader) or _is_hidden_question(story, reader, id_)
    ]
    read_items(story, reader, ids)
    for event in story.course.events(reader.username, limit=10_000):
        story.check(reader, lms.EventKind.Name(event.kind), event)
    with story.course.classroom.reading():
        story.check(reader, "the contact", support_contact())
        story.check(reader, "the title", course_title(""))
        story.check(
            reader, "the calendar", calendar_of(principal_of(token(reader.username)), story.course.now_ms)
        )
        _download(story, reader, set(hidden))
        _read_lock_screen(story, reader)
    _repeat_requests(story, reader)


def _search(story: Story, reader: Person, hidden: list[str]) -> None:
    """All markers begin alike, so that beginning shows every text that the reader can find. A hidden marker
    must not even count as a hit: the latest of each source is searched for."""
    for past_term in range(story.term + 1):
        everything = {"words": "zq", "past_term": past_term}
        _get(story, reader, lms.KIND_SEARCH_HIT, filter=everything, page_size=PAGE_SIZE_MAX)
    for id_ in dict.fromkeys(story.ids):
        if id_.startswith("A") and not is_staff(reader):
            _get(story, reader, lms.KIND_SHEET, filter={"subject_id": id_, "task": "1"})
    by_field = {story.markers[word].origin.partition(" ")[0]: word for word in hidden}
    for word in filter(None, map(by_field.get, SEARCHED_FIELDS)):
        found = _get(story, reader, lms.KIND_SEARCH_HIT, filter={"words": word}, window={})
        assert not found.total, f"{reader.username} finds {word} ({story.markers[word].origin}) in {found}"


def _is_hidden_question(story: Story, reader: Person, id_: str) -> bool:
    return any(each.id == id_ and not each.shows_thread(reader) for each in story.questions)


def _read_lock_screen(story: Story, reader: Person) -> None:
    """Anybody may see a pushed message. So it has at most a title, and only one that its owner may read."""
    principal = principal_of(token(reader.username))
    events = list(unseen_events(principal, Recipient(Settings(digest_at="08:00")), 0))
    for event, item in with_current_items(events, principal, story.course.now_ms):
        message = message_of([(event, item)], "Course", "en")
        story.check(reader, "a pushed message", message)
        if reader.role == lms.ROLE_STUDENT:
            story.check(Person("a classmate", reader.role, reader.term), "a lock screen", message)
        titles = item.assignment.title, item.material.title, item.grade.assignment_title
        assert set(markers_in(message)) <= set(markers_in(titles)), message
        assert not re.search(r"\d", re.sub("“.*”", "", json.loads(message)["body"])), message


def _download(story: Story, reader: Person, hidden: set[str]) -> None:
    principal = principal_of(token(reader.username))
    files = [(id_, file) for id_, file in story.files if not hidden.isdisjoint(markers_in(file.name))]
    for id_, file in files:
        with suppress(LmsError):
            story.check(
                reader, f"a download of {id_}", file_of(principal, id_, file.sha256, story.course.now_ms)
            )
    with suppress(LmsError):
        story.check(reader, "the export", own_data(principal, story.course.now_ms))
    for _, file in story.random.sample(files, min(SAMPLE, len(files))):
        with suppress(LmsError):
            own_file(principal, file.sha256)
            story.check(reader, "a file of the export", file)


def _repeat_requests(story: Story, reader: Person) -> None:
    """A stored outcome has what its author could read at the time, but no wording that was replaced."""
    if reader.role == lms.ROLE_STUDENT:
        for outcome in story.course.apply(
            *(command for author, command in story.accepted if author is reader)
        ):
            reworded = [word for word in markers_in(outcome) if story.markers[word].is_reworded()]
            story.check(reader, "a repeated request", reworded)


class Indexes:
    """What a node keeps in memory between requests, for the whole class."""

    def __init__(self) -> None:
        self._vocabulary, self._texts = Vocabulary(), IndexedTexts()

    def check(self, story: Story) -> None:
        now_ms = story.course.now_ms
        with story.course.classroom.reading():
            while self._vocabulary.catch_up():
                pass
            catalog = self._texts.catalog(now_ms)
            indexed = [*catalog.statements.values(), *passages_to_index([*catalog.passages.values()], now_ms)]
        story.check(story.newcomer, "the tutor's index", indexed)
        story.check(story.newcomer, "the spelling correction", list(self._vocabulary._counts))


def check_erased(story: Story) -> None:
    """No table has an erased text, including the stored outcomes and the full-text indexes."""
    with story.course.classroom.reading():
        database = bound_database()
        for table in database.get_tables():
            rows = database.execute_sql(f'SELECT * FROM "{table}"').fetchall()
            left = {
                story.markers[word].origin for word in markers_in(rows) if story.markers[word].is_erased()
            }
            assert not left, f"the table {table} still has {left}"
