"""Builds the item of a thread for one reader."""

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from peewee import SQL, fn

from documents import fences
from documents.formulas.latex import formula_as_text
from documents.formulas.typed import typed_formulas
from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.permissions import STAFF, Principal
from lms_cluster.classroom.questions.attachments import files_by_post
from lms_cluster.classroom.questions.faq import find_faq
from lms_cluster.classroom.questions.posts import (
    HELD,
    HIDDEN,
    PRIVATE,
    SHOWN,
    LoadedThread,
    answer_place,
    load_threads,
)
from lms_cluster.classroom.questions.pseudonyms import pseudonym
from lms_cluster.classroom.questions.questions import awaits_instructors, find_questions
from lms_cluster.classroom.questions.visibility import SeenPost, seen_posts
from lms_cluster.classroom.threads.forum import forum_mode_of, may_edit, may_reply
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.faq import KnownAnswer
from storage.state.models.forum import AllThreadsRead, ListedThread, PostReport, ThreadMark
from storage.state.models.people import User
from storage.state.models.threads import Post, Thread
from storage.state.sets import grouped, rows_by_key

TITLE_CHARACTERS: Final = 120
REPORTS_SHOWN: Final = 5
"""For each post."""

_INLINE_CODE = re.compile(r"`{1,3}([^`\n]+)`{1,3}")
_marks = CompiledSelect(
    ThreadMark.select(ThreadMark.thread, ThreadMark.read_ms, ThreadMark.follows).where(
        ThreadMark.user == PARAMETER, ThreadMark.thread.in_(LIST_PARAMETER)
    )
)
_me_too = CompiledSelect(
    ThreadMark.select(ThreadMark.thread, fn.COUNT(SQL("*")))
    .where(ThreadMark.thread.in_(LIST_PARAMETER), ThreadMark.me_too == 1)
    .group_by(ThreadMark.thread)
)
_reports = CompiledSelect(
    PostReport.select(PostReport.thread, PostReport.post, PostReport.reason)
    .where(PostReport.thread.in_(LIST_PARAMETER), PostReport.is_open)
    .order_by(PostReport.reported_ms, PostReport.reason)
)
_waiting = CompiledSelect(
    Thread.select(Thread.number).where(Thread.number.in_(LIST_PARAMETER), awaits_instructors())
)
_listed = CompiledSelect(
    ListedThread.select(ListedThread.number).where(ListedThread.number.in_(LIST_PARAMETER))
)
_staff = CompiledSelect(
    User.select(User.username).where(User.username.in_(LIST_PARAMETER), User.role.in_(sorted(STAFF)))
)
_disabled = CompiledSelect(
    User.select(User.username).where(
        User.username.in_(LIST_PARAMETER), User.disabled, User.role == lms.ROLE_STUDENT
    )
)


def title_of(question: str) -> str:
    """The beginning as plain text. It has blocks of code only if there is nothing else."""
    blocks = (each for each in fences.typed_blocks(question) if "\n" in question[each.start : each.end])
    parts = list(fences.split(question, blocks))
    prose = " ".join(each for each in parts if isinstance(each, str)).strip()[: 5 * TITLE_CHARACTERS]
    for start, end in reversed(typed_formulas(prose)):
        prose = prose[:start] + formula_as_text(prose[start:end].strip("$")) + prose[end:]
    code = " ".join(each.body for each in parts if not isinstance(each, str))
    title = " ".join(_INLINE_CODE.sub(r"\1", prose).split() or code.split() or question.split())
    return title if len(title) <= TITLE_CHARACTERS else f"{title[: TITLE_CHARACTERS - 1]}…"


def all_read_ms(reader: Principal) -> int:
    row = AllThreadsRead.get_or_none(AllThreadsRead.user == reader.username)
    return 0 if row is None else int(row.read_ms)


def thread_items(numbers: Sequence[int], search: Search) -> dict[int, lms.Item]:
    """The caller has selected the threads with `reads_thread`. Only a search by keys gets the replies."""
    if not numbers:
        return {}
    threads = load_threads(list(rows_by_key(Thread, numbers).values()))
    page = _Page(threads, search)
    return {thread.row.number: lms.Item(id=thread.id, thread=page.thread(thread)) for thread in threads}


def excerpt_items(numbers: Sequence[int], search: Search) -> dict[int, lms.Item]:
    """Those of the threads that the reader finds in the FAQ, with nothing but their entries."""
    if not numbers:
        return {}
    rows, items = rows_by_key(Thread, numbers), {}
    for entry in find_faq(_by_keys(search, numbers)):
        row, given = rows[ids.QUERY.number(entry.id) or 0], entry.query.answers[0]
        thread = lms.Thread(
            title=title_of(entry.query.text),
            audience=lms.THREAD_AUDIENCE_CLASS,
            subject_id=row.subject_id if row.for_class and ids.MATERIAL.number(row.subject_id) else "",
            reply_count=1,
            endorsed=True,
            excerpt=True,
            posts=[lms.ThreadPost(text=entry.query.text, anonymous=True, state=SHOWN)],
        )
        if search.keys is not None:
            reply = thread.posts.add(number=1, text=given.text, citations=given.citations, state=SHOWN)
            reply.endorsed, reply.by_tutor = True, given.by_tutor
            reply.by_staff = Post.get(
                thread=row, number=KnownAnswer.get_by_id(row.number).post
            ).is_staff_reply
        items[row.number] = lms.Item(id=entry.id, thread=thread)
    return items


def _by_keys(search: Search, numbers: Sequence[int]) -> Search:
    own, keys = not search.principal.is_staff, tuple(numbers)
    return replace(
        search,
        own=own,
        keys=keys,
        limit=len(keys),
        after=None,
        window=None,
        in_full=False,
        filter=lms.Filter(),
    )


class _Page:
    """Reads what several threads need with one statement for each table."""

    def __init__(self, threads: Sequence[LoadedThread], search: Search) -> None:
        numbers, reader = [thread.row.number for thread in threads], search.principal
        self._reader, self._is_whole, self._mode = reader, search.keys is not None, forum_mode_of(search)
        self._all_read_ms = all_read_ms(reader)
        self._marks = {number: mark for number, *mark in _marks.tuples(reader.username, numbers)}
        self._me_too = dict(_me_too.tuples(numbers))
        self._waiting = {number for (number,) in _waiting.tuples(numbers)}
        self._listed = {number for (number,) in _listed.tuples(numbers)}
        reports = grouped((each[:2], each[2]) for each in _reports.tuples(numbers))
        self._reports = reports if reader.is_staff else {}
        self._with_staff = set() if reader.is_staff else set(reports)
        shown = (post for thread in threads for post in thread.posts)
        named = [reader.username, *(post.author_id for post in shown if post.shows_name and post.author_id)]
        self._names = shown_names(named)
        self._staff = {username for (username,) in _staff.tuples(named)}
        askers = [each.row.asker_id for each in threads]
        self._disabled = {username for (username,) in _disabled.tuples(askers)} if reader.is_staff else set()
        self._files = files_by_post(numbers if self._is_whole else [])
        # The tutor's answers and requests for more time depend on the reader and on the present dates.
        private = [thread.row.number for thread in threads if not thread.row.for_class]
        self._questions = (
            {each.id: each.query for each in find_questions(_by_keys(search, private))} if private else {}
        )

    def thread(self, thread: LoadedThread) -> lms.Thread:
        row, reader = thread.row, self._reader
        seen = seen_posts(thread, reader)
        current = self._current(thread, seen)
        unread = self._unread(thread, current)
        own = thread.naming_post_of(reader.username)
        item = lms.Thread(
            audience=_audience(row),
            subject_id=row.subject_id,
            posts=[self._post(thread, each, unread) for each in seen[: None if self._is_whole else 1]],
            reply_count=sum(bool(each.post.text) for each in seen[1:]),
            unread=len(unread),
            active_at=timestamp(max(each.post.posted_ms for each in current)),
            unanswered=row.number in self._waiting,
            answered_by_staff=any(each.post.is_staff_reply for each in current),
            endorsed=thread.entry is not None,
            pinned=row.pinned,
            closed=row.resolved,
            merged_into=ids.QUERY.id(row.merged_into) if row.merged_into else "",
            me_too=self._me_too.get(row.number, 0),
            following=bool(self._marks.get(row.number, (0, False))[1]),
            own=row.asker_id == reader.username,
            may_reply=may_reply(thread, reader, self._mode),
            needs_review=reader.is_staff
            and any(
                post.state == HELD or (row.number, post.number) in self._reports for post in thread.posts
            ),
            started_for_class=row.for_class,
            query=self._questions.get(thread.id),
            student_disabled=row.asker_id in self._disabled and _names_student(thread),
        )
        if by_staff := [each for each in current if each.post.is_staff_reply and each.post.text]:
            item.staff_reply.CopyFrom(self._post(thread, by_staff[-1], unread))
        item.following |= item.own and not row.for_class
        if reader.is_staff:
            item.own_name = self._names[reader.username]
        elif own is not None:
            item.own_name = (
                self._names[reader.username] if own.shows_name else pseudonym(row.number, own.number)
            )
        if item.query.HasField("time_request"):
            item.time_request.CopyFrom(item.query.time_request)
        item.title = title_of(item.posts[0].text or next((each.post.text for each in current[1:]), "…"))
        return item

    def _current(self, thread: LoadedThread, seen: Sequence[SeenPost]) -> list[SeenPost]:
        """The posts that count for the order of the list, as in `storage.state.thread_index`."""
        states = (SHOWN, PRIVATE) if thread.row.question.state == HIDDEN else (SHOWN,)
        return [seen[0], *(each for each in seen[1:] if each.post.state in states and each.post.author_id)]

    def _unread(self, thread: LoadedThread, current: Sequence[SeenPost]) -> set[int]:
        """Matches the condition `lists.is_unread`."""
        row, reader = thread.row, self._reader
        is_readers_turn = not row.resolved and row.answered != reader.is_staff
        if row.past_term or row.number not in self._listed or not (row.for_class or is_readers_turn):
            return set()
        read_ms = max(self._all_read_ms, self._marks.get(row.number, (0, False))[0])
        new = [each.post for each in current if each.post.posted_ms > read_ms]
        # Staff can approve a post or decide on a request without writing anything.
        return {
            post.number for post in [each for each in new if each.author_id != reader.username] or new[-1:]
        }

    def _post(self, thread: LoadedThread, seen: SeenPost, unread: set[int]) -> lms.ThreadPost:
        post, number = seen.post, thread.row.number
        if thread.row.for_class and not post.text:
            return lms.ThreadPost(state=lms.PostState.ValueType(post.state))  # a deleted or erased question
        item = lms.ThreadPost(
            number=post.number,
            text=post.text,
            author=seen.pseudonym or self._names.get(post.author_id or "", ""),
            anonymous=bool(seen.pseudonym),
            by_staff=post.is_staff_reply
            or (post.number == 0 and post.author_id != thread.row.asker_id)
            or (thread.row.for_class and not seen.pseudonym and post.author_id in self._staff),
            by_tutor=post.author_id is None,
            own=post.author_id == self._reader.username,
            posted_at=timestamp(post.posted_ms),
            edited=bool(post.edited_ms),
            files=self._files.get((number, post.number)),
            endorsed=thread.is_endorsed(post),
            state=lms.PostState.ValueType(post.state),
            unread=post.number in unread,
            reports=self._reports.get((number, post.number), [])[:REPORTS_SHOWN],
            may_edit=may_edit(thread, post, self._reader, self._mode)
            and (number, post.number) not in self._with_staff,
        )
        question = self._questions.get(thread.id)
        if question is not None and post.number == 0:
            item.text = question.text
        elif question is not None and post.is_answer:
            given = question.answers[answer_place(post, thread.posts)]
            item.text, item.edited = given.text, bool(given.edits)
            item.endorsed |= bool(given.endorsed_by)
            item.citations.extend(given.citations)
        return item


def _names_student(thread: LoadedThread) -> bool:
    """A deleted question of a class thread shows no author."""
    question = thread.posts[0]
    return question.shows_name and bool(question.text or not thread.row.for_class)


def _audience(row: Thread) -> lms.ThreadAudience.ValueType:
    if row.question.state == HIDDEN:
        return lms.THREAD_AUDIENCE_STAFF
    return lms.ThreadAudience.ValueType(row.audience)
