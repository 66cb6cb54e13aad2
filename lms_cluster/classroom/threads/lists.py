"""Lists, searches and counts of threads.

A page walks along an index and stops when it is full. A search has the newest threads first: a rank would
have to look at every match, and would depend on the words of private threads.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, Final

from peewee import JOIN, Expression, ModelSelect, Tuple, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search, without_index
from lms_cluster.classroom.deadlines.time_requests import waiting_requests
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import ItemFiles, collection
from lms_cluster.classroom.permissions import STAFF, STUDENT, Principal
from lms_cluster.classroom.questions.posts import HELD
from lms_cluster.classroom.questions.questions import awaits_instructors, similar_questions, waiting_since
from lms_cluster.classroom.questions.visibility import (
    is_listed_for_staff,
    is_public,
    is_staff_message,
    names_student,
    reads_entry,
    reads_private_thread,
    reads_thread,
)
from lms_cluster.classroom.quizzes.forum_pause import forum_pause
from lms_cluster.classroom.threads.forum import FORUM_ID, forum_mode_of
from lms_cluster.classroom.threads.items import all_read_ms, excerpt_items, thread_items, title_of
from lms_cluster.classroom.threads.suggestions import similar_threads
from lms_cluster.classroom.threads.unindexed_search import unindexed_matches
from lms_cluster.classroom.times import timestamp
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from protos.shared import fixed_unicode
from storage.state.models.faq import KnownAnswer, KnownAnswerIndex
from storage.state.models.forum import ListedThread, PostReport, ThreadIndex, ThreadMark
from storage.state.models.threads import IS_FOR_CLASS, IS_QUESTION, Post, Thread, of_question
from storage.state.search import match_all
from storage.state.sets import among, tuples, values
from storage.state.signed_words import SignedWords

COUNT_MAX: Final = 100
RECENT: Final = 300
"""So many of the newest threads are also found by their asker's name, or by a part of a word."""
RECENT_SENT: Final = 2_000
"""The same for sent messages, of which one can begin many threads."""
RECENT_TO_TUTOR: Final = 2_000
"""A search reads so many of the newest questions to the tutor."""
_ALL: Final = 2**31
_WITH_TUTOR: Final = lms.THREAD_SELECTION_TUTOR, lms.THREAD_SELECTION_WITH_TUTOR, lms.THREAD_SELECTION_OWN
_Place = tuple[int, int, int]
"""Whether a thread is pinned, its time and its number. A list has the highest first."""


def _thread_files(item: lms.Item, search: Search) -> ItemFiles:
    return ItemFiles([file for post in item.thread.posts for file in post.files])


@collection(
    lms.KIND_THREAD,
    ids=ids.QUERY,
    see_all=STAFF,
    see_own=STUDENT,
    action="see threads",
    filters=["similar", "student", "subject_id", "threads", "words"],
    windows=True,
    files=_thread_files,
)
def find_threads(search: Search) -> list[lms.Item]:
    if search.keys is not None:
        numbers = sorted(set(map(int, search.keys)))
    elif search.filter.similar:
        numbers = _similar(search) if search.after is None else []
    elif search.window is not None:
        numbers = _window(search, search.window)
    else:
        numbers = _matches(search) if search.filter.words.strip() else _page(search)
    whole = values(Thread.select(Thread.number).where(among(Thread.number, numbers), _reads_whole(search)))
    items = thread_items(whole, search) | excerpt_items(sorted(set(numbers) - set(whole)), search)
    if _is_by_waiting(search):
        for number, since_ms in tuples(
            Thread.select(Thread.number, waiting_since()).where(among(Thread.number, whole))
        ):
            items[number].thread.waiting_since.CopyFrom(timestamp(since_ms))
    return [items[number] for number in numbers if number in items]


def find_titles(search: Search) -> list[lms.Item]:
    """These items are the same for all students whose time does not run, so they are read once for them."""
    rows = Thread.select(Thread.number, of_question(Post.text), Thread.subject_id)
    rows = rows.where(among(Thread.number, search.keys or ()), is_public(), Thread.past_term == 0)
    rows = rows.where(reads_thread(search.principal, search.now_ms))
    items = []
    for number, text, subject_id in tuples(rows):
        thread = lms.Thread(title=title_of(text), subject_id=subject_id, started_for_class=True)
        thread.audience = lms.THREAD_AUDIENCE_CLASS
        items.append(lms.Item(id=ids.QUERY.id(number), thread=thread))
    return items


declare_event(lms.EVENT_KIND_THREAD_CHANGED, of=lms.KIND_THREAD, mail=None, find=find_titles)
declare_event(
    lms.EVENT_KIND_THREAD_STARTED,
    of=lms.KIND_THREAD,
    mail=MailText(en="A new thread in the class", de="Ein neuer Thread im Kurs"),
    find=find_titles,
)


@collection(lms.KIND_FORUM, noun="forum", see_all=STAFF | STUDENT, action="see threads")
def find_forum(search: Search) -> list[lms.Item]:
    readable, pause = _reads_whole(search), forum_pause(search.principal.username, search.now_ms)

    def count(condition: Expression) -> int:
        return len(tuples(_listed().where(readable, condition).limit(COUNT_MAX)))

    forum = lms.Forum(
        mode=forum_mode_of(search),
        paused_by=pause.quiz_id if pause else "",
        unread=count(is_unread(search.principal)),
        unanswered=count(awaits_instructors()),
        needs_review=count(_needs_review(search.principal)),
    )
    if forum.unanswered:
        forum.time_requests = count((Thread.resolved == 0) & Thread.number.in_(waiting_requests()))
    forum.waiting = (
        count(awaits_instructors() | _needs_review(search.principal))
        if forum.needs_review
        else forum.unanswered
    )
    return [lms.Item(id=FORUM_ID, forum=forum)] if search.includes(FORUM_ID) else []


def _similar(search: Search) -> list[int]:
    if search.filter.threads == lms.THREAD_SELECTION_OWN:
        return similar_questions(search)[: search.limit] if search.own else []
    return similar_threads(search)


def _reads_whole(search: Search) -> Expression:
    return reads_thread(search.principal, search.now_ms) & search.may_read(Thread.past_term)


def _listed() -> ModelSelect[Any]:
    columns = Thread.pinned, ListedThread.active_ms, ListedThread.number
    return ListedThread.select(*columns).join(Thread, on=Thread.number == ListedThread.number)


def _tutor_chats(search: Search) -> ModelSelect[Any]:
    """The questions that only the tutor has got. They are not in the index."""
    questions = Thread.select(0, Post.posted_ms, Thread.number).join(Post, on=IS_QUESTION)
    return questions.where(
        reads_private_thread(search.principal),
        search.may_read(Thread.past_term),
        ~fn.EXISTS(ListedThread.select(1).where(ListedThread.number == Thread.number)),
    )


def _sources(search: Search) -> list[ModelSelect[Any]]:
    """Each selects a `_Place`. An excerpt has the time of its entry, which private replies do not change."""
    whole = _listed().where(_reads_whole(search))
    excerpts = KnownAnswer.select(0, KnownAnswer.known_ms, KnownAnswer.thread).join(Thread)
    return [
        whole.where(Thread.pinned == 1),
        whole.where(without_index(Thread.pinned) == 0),
        *([excerpts.where(_is_excerpt(search))] if _has_excerpts(search) else []),
        *([_tutor_chats(search)] if search.filter.threads in _WITH_TUTOR else []),
    ]


def _is_by_waiting(search: Search) -> bool:
    is_inbox = search.principal.is_staff and search.filter.threads == lms.THREAD_SELECTION_UNANSWERED
    return is_inbox and search.window is not None and search.window.longest_waiting_first


def _window(search: Search, window: lms.Window) -> list[int]:
    end, has_words = window.skip + search.limit, bool(search.filter.words.strip())
    if not (has_words or _is_by_waiting(search)):
        search.totals.append(sum(each.where(*_selected(search)).count() for each in _sources(search)))
        return _page(replace(search, limit=end))[window.skip :]
    numbers = (_matches if has_words else _page)(replace(search, limit=_ALL))
    if _is_by_waiting(search):
        waiting = Thread.select(waiting_since(), Thread.number).where(among(Thread.number, numbers))
        numbers = [number for _, number in sorted(tuples(waiting))]
    search.totals.append(len(numbers))
    return numbers[window.skip : end]


def _page(search: Search) -> list[int]:
    sources, selected = _sources(search), _selected(search)
    parts = [each.where(*selected) for each in sources]
    if search.after is not None:
        last = [row for each in sources for row in tuples(each.where(Thread.number == search.after))]
        if not last:
            raise invalid_field("page_token", "UNKNOWN_PAGE")
        parts = [part.where(Tuple(*part.selected_columns) < Tuple(*last[0])) for part in parts]
    places: list[_Place] = []
    for part in parts:
        places += tuples(
            part.order_by(*(each.desc() for each in part.selected_columns[1:])).limit(search.limit)
        )
    return [number for *_, number in sorted(places, reverse=True)[: search.limit]]


def _matches(search: Search) -> list[int]:
    """If nothing has the words, the last one can be the beginning of a word. That search is slower."""
    whole = threads_with_words(search, "")
    if whole or (search.after is not None and threads_with_words(replace(search, after=None), "")):
        return whole
    return threads_with_words(search, "*")


def threads_with_words(search: Search, wildcard: str) -> list[int]:
    """The numbers, the newest first. With the `wildcard` "*", the last word can be a beginning."""
    signed = SignedWords.of(search.filter.words)

    def found(index: Any, table: Any, key: Any, readable: Expression) -> list[int]:
        words = match_all(search.filter.words, spaced=index is ThreadIndex) + wildcard
        rows = index.select(index.rowid).join(Thread, JOIN.CROSS).join(table, JOIN.CROSS)
        rows = rows.where(index.match(words), Thread.number == index.rowid, key == Thread.number)
        rows = rows.where(readable, *_selected(search))
        if search.after is not None:
            rows = rows.where(index.rowid < search.after)
        rows = rows.order_by(index.rowid.desc())
        if not signed:
            return values(rows.limit(search.limit))
        texts = tuples(rows.select(*index._meta.sorted_fields))
        return [number for number, *parts in texts if signed.are_in("\n".join(parts))][: search.limit]

    numbers = found(ThreadIndex, ListedThread, ListedThread.number, _reads_whole(search))
    if _has_excerpts(search):
        readable = _is_excerpt(search) | (_reads_whole(search) & ~KnownAnswer.provisional)
        numbers += found(KnownAnswerIndex, KnownAnswer, KnownAnswer.thread, readable)
    recent = _listed().where(_reads_whole(search)).order_by(ListedThread.active_ms.desc())
    recent = recent.limit(RECENT_SENT if search.filter.threads == lms.THREAD_SELECTION_SENT else RECENT)
    chats = _tutor_chats(search).order_by(Thread.number.desc()).limit(RECENT_TO_TUTOR)
    for rows in (recent, *([chats] if search.filter.threads in _WITH_TUTOR else [])):
        others = unindexed_matches(
            rows.where(*_selected(search)), search.filter.words, in_words=bool(wildcard)
        )
        numbers += [each for each in others if search.after is None or each < int(search.after)]
    return sorted(set(numbers), reverse=True)[: search.limit]


def _has_excerpts(search: Search) -> bool:
    selections = (
        lms.THREAD_SELECTION_UNSPECIFIED,
        lms.THREAD_SELECTION_ENDORSED,
        lms.THREAD_SELECTION_WITH_TUTOR,
    )
    # An excerpt has no authors.
    return search.filter.threads in selections and not (search.filter.past_term or search.filter.student)


def _is_excerpt(search: Search) -> Expression:
    """A condition on KnownAnswer and Thread. The subject of a thread for the staff is not published."""
    condition: Expression = reads_entry(search.principal, search.now_ms) & ~_reads_whole(search)
    return condition & IS_FOR_CLASS if search.filter.subject_id else condition


def _selected(search: Search) -> Sequence[Expression]:
    """The filter as conditions on Thread and ListedThread. Raises LmsError INVALID_FIELD."""
    reader, subject_id = search.principal, search.filter.subject_id
    conditions: list[Any] = (
        [Thread.subject_id == fixed_unicode.upper(subject_id)]
        if subject_id
        else [Thread.number.is_null(False)]
    )
    if search.filter.student:
        conditions.append(names_student(search.filter.student, reader))
    elif reader.is_staff and search.filter.threads != lms.THREAD_SELECTION_SENT:
        conditions.append(is_listed_for_staff())
    match search.filter.threads:
        case lms.THREAD_SELECTION_SENT:
            conditions.append(is_staff_message())
        case lms.THREAD_SELECTION_UNANSWERED:
            conditions.append(awaits_instructors())
        case lms.THREAD_SELECTION_UNREAD:
            conditions.append(is_unread(reader))
        case lms.THREAD_SELECTION_FOLLOWED:
            followed = ThreadMark.select(ThreadMark.thread).where(
                ThreadMark.user == reader.username, ThreadMark.follows
            )
            conditions.append(Thread.number.in_(followed) | (Thread.asker == reader.username))
        case lms.THREAD_SELECTION_ENDORSED:
            entry = KnownAnswer.alias()
            conditions.append(
                fn.EXISTS(entry.select(1).where(entry.thread == Thread.number, ~entry.provisional))
            )
        case lms.THREAD_SELECTION_NEEDS_REVIEW:
            conditions.append(_needs_review(reader))
        case lms.THREAD_SELECTION_TUTOR:
            conditions.append(Thread.recipient == lms.RECIPIENT_TUTOR)
        case lms.THREAD_SELECTION_TIME_REQUESTS:
            conditions.append(Thread.number.in_(waiting_requests()))
        case lms.THREAD_SELECTION_OWN:
            conditions.append((Thread.asker == reader.username) & ~IS_FOR_CLASS)
        case unknown if unknown not in (lms.THREAD_SELECTION_UNSPECIFIED, lms.THREAD_SELECTION_WITH_TUTOR):
            raise invalid_field("filter.threads", "UNKNOWN_THREAD_OPTION")
    return conditions


def is_unread(reader: Principal) -> Expression:
    """A condition on Thread and ListedThread. A private thread is unread only for the side whose turn it
    is, so that an answer of one assistant settles it for all."""
    read = ThreadMark.select(1).where(
        ThreadMark.user == reader.username,
        ThreadMark.thread == ListedThread.number,
        ThreadMark.read_ms >= ListedThread.active_ms,
    )
    is_readers_turn = ~Thread.resolved & (Thread.answered != reader.is_staff)
    is_new: Expression = (ListedThread.active_ms > all_read_ms(reader)) & ~fn.EXISTS(read)
    is_new &= (Thread.past_term == 0) & (IS_FOR_CLASS | is_readers_turn)
    return is_new


def _needs_review(reader: Principal) -> Expression:
    held = Post.select(Post.thread).where(Post.state == HELD)
    numbers = held + PostReport.select(PostReport.thread).where(PostReport.is_open)
    return Thread.number.in_(numbers if reader.is_staff else [])
