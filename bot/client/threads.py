"""Threads, their posts and their moderation. The receipt of a write has the thread's id."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from google.protobuf.message import Message

from bot.client.connection import PAGE_SIZE, Calls, item_of, post_request, receipt
from bot.client.derived import Thread
from bot.client.types import ListSlice, Receipt, Window, to_file, to_timestamp
from bot.client.values import File, Forum, ForumMode, ThreadAudience, TutorPassage
from bot.core.context import PAST_TERM
from protos import lms_pb2 as lms

TUTOR_SECONDS = 10.0
RECENT_THREADS = 10


class ThreadCalls(Calls):
    async def threads(
        self,
        limit: int,
        selection: lms.ThreadSelection.ValueType = lms.THREAD_SELECTION_UNSPECIFIED,
        *,
        words: str = "",
        subject_id: str = "",
    ) -> list[Thread]:
        """Pinned threads first, then by their newest post. Each has only its question."""
        wanted = lms.Filter(threads=selection, words=words, subject_id=subject_id, past_term=PAST_TERM.get())
        request = lms.GetRequest(kind=lms.KIND_THREAD, filter=wanted, page_size=min(limit, PAGE_SIZE))
        return [item_of(Thread, item) for item in await self._items(request, limit)]

    async def threads_part(
        self,
        part: ListSlice,
        selection: lms.ThreadSelection.ValueType = lms.THREAD_SELECTION_UNSPECIFIED,
        *,
        words: str = "",
        subject_id: str = "",
    ) -> Window[Thread]:
        """A page of `threads`, and the number of all."""
        wanted = lms.Filter(threads=selection, words=words, subject_id=subject_id)
        return await self._window(Thread, lms.KIND_THREAD, wanted, part)

    async def named_threads(self, student: str, part: ListSlice) -> Window[Thread]:
        """For staff: the threads that show this student's name."""
        return await self._window(Thread, lms.KIND_THREAD, lms.Filter(student=student), part)

    async def thread(self, thread_id: str) -> Thread:
        return await self._one(Thread, lms.KIND_THREAD, thread_id)

    async def similar_threads(self, question: str) -> list[Thread]:
        request = lms.GetRequest(kind=lms.KIND_THREAD, filter=lms.Filter(words=question, similar=True))
        return [item_of(Thread, item) for item in (await self._get(request, TUTOR_SECONDS)).items]

    async def similar_own_threads(self, question: str) -> list[Thread]:
        """Returns the student's threads with staff or tutor that ask nearly the same, the newest first."""
        wanted = lms.Filter(words=question, similar=True, threads=lms.THREAD_SELECTION_OWN)
        return await self._list(Thread, lms.KIND_THREAD, wanted, PAGE_SIZE)

    async def latest_own_thread(self) -> Thread | None:
        """Returns the thread with staff or tutor that the student has started last."""
        active = await self.threads(RECENT_THREADS, lms.THREAD_SELECTION_OWN)
        return max((thread for thread in active if not thread.is_staff_message), key=_number, default=None)

    async def waiting_time_requests(self) -> list[Thread]:
        """Returns the requests for more time that wait for a decision, the oldest first."""
        wanted = lms.Filter(threads=lms.THREAD_SELECTION_TIME_REQUESTS)
        return sorted(await self._list(Thread, lms.KIND_THREAD, wanted), key=_number)

    async def tutor_passage(self, question: str) -> TutorPassage | None:
        """Returns what the tutor would quote. Nothing is stored."""
        request = lms.GetRequest(kind=lms.KIND_PASSAGE, filter=lms.Filter(words=question))
        items = (await self._get(request, TUTOR_SECONDS)).items
        return item_of(TutorPassage, items[0]) if items else None

    async def forum(self) -> Forum:
        return await self._one(Forum, lms.KIND_FORUM, "forum")

    async def start_thread(
        self,
        request_id: str,
        text: str,
        audience: ThreadAudience = ThreadAudience.CLASS,
        *,
        named: bool = False,
        subject_id: str = "",
        files: Sequence[File] = (),
        publishable: bool = False,
    ) -> Receipt[str]:
        new = lms.NewThread(
            text=text,
            audience=lms.ThreadAudience.Value(f"THREAD_AUDIENCE_{audience.name}"),
            named=named,
            subject_id=subject_id,
            publishable=publishable,
            files=map(to_file, files),
        )
        return await self._write_thread(request_id, new)

    async def request_time(
        self, request_id: str, assignment_id: str, due: datetime, text: str = ""
    ) -> Receipt[str]:
        """Asks for a later due date. The request replaces one that still waits."""
        request = lms.NewTimeRequest(assignment_id=assignment_id, due=to_timestamp(due))
        new = lms.NewThread(text=text, audience=lms.THREAD_AUDIENCE_INSTRUCTORS, time_request=request)
        return await self._write_thread(request_id, new)

    async def reply_in_thread(
        self,
        request_id: str,
        thread_id: str,
        text: str,
        *,
        named: bool | None = None,
        private: bool = False,
        endorse: bool = False,
        files: Sequence[File] = (),
    ) -> Receipt[str]:
        """Without `named`, a student keeps their name in this thread, or else gets a pseudonym."""
        new = lms.NewReply(
            thread_id=thread_id,
            text=text,
            named=named,
            private=private,
            endorse=endorse,
            files=map(to_file, files),
        )
        return await self._write_thread(request_id, new)

    async def hand_over(
        self,
        request_id: str,
        thread_id: str,
        text: str = "",
        files: Sequence[File] = (),
        *,
        with_earlier: bool = False,
    ) -> Receipt[str]:
        """Passes a question from the tutor to the staff."""
        handover = lms.Handover(with_earlier=with_earlier)
        new = lms.NewReply(thread_id=thread_id, text=text, files=map(to_file, files), handover=handover)
        return await self._write_thread(request_id, new)

    async def correct_tutor(
        self, request_id: str, thread_id: str, text: str, files: Sequence[File] = ()
    ) -> Receipt[str]:
        new = lms.NewReply(thread_id=thread_id, text=text, files=map(to_file, files), corrects_tutor=True)
        return await self._write_thread(request_id, new)

    async def answer_gap(
        self, request_id: str, thread_ids: Sequence[str], text: str, wording: str
    ) -> Receipt[str]:
        """Answers all the questions. With a `wording`, the first is added to the FAQ in these words."""
        first, *others = thread_ids
        gap = lms.GapAnswer(same_query_ids=others, wording=wording)
        new = lms.NewReply(thread_id=first, text=text, endorse=bool(wording), gap=gap)
        return await self._write_thread(request_id, new)

    async def message_students(self, request_id: str, students: Sequence[str], text: str) -> Receipt[str]:
        """The receipt has an id only for one student."""
        return await self._write_thread(request_id, lms.NewStaffMessage(usernames=students, text=text))

    async def edit_post(
        self,
        request_id: str,
        thread_id: str,
        post: int,
        text: str,
        *,
        remove_files: bool = False,
        edits: int | None = None,
        silent: bool = False,
    ) -> Receipt[str]:
        new = lms.NewPostEdit(
            thread_id=thread_id, post=post, text=text, remove_files=remove_files, edits=edits, silent=silent
        )
        return await self._write_thread(request_id, new)

    async def delete_posts(self, request_id: str, thread_id: str) -> Receipt[str]:
        return await self._write_thread(request_id, lms.NewPostDeletion(thread_id=thread_id))

    async def close_thread(self, request_id: str, thread_id: str) -> Receipt[str]:
        return await self._write_thread(request_id, lms.NewResolution(query_id=thread_id))

    async def mark_thread_read(self, request_id: str, thread_id: str, until: datetime | None) -> Receipt[str]:
        """An empty id means all threads."""
        new = lms.NewThreadMark(thread_id=thread_id, read=True, read_until=to_timestamp(until))
        return await self._write_thread(request_id, new)

    async def follow_thread(self, request_id: str, thread_id: str, *, follow: bool = True) -> Receipt[str]:
        return await self._write_thread(request_id, lms.NewThreadMark(thread_id=thread_id, follow=follow))

    async def report_post(self, request_id: str, thread_id: str, post: int, reason: str) -> Receipt[str]:
        new = lms.NewPostReport(thread_id=thread_id, post=post, reason=reason)
        return await self._write_thread(request_id, new)

    async def moderate(
        self, request_id: str, thread_id: str, action: str, post: int = 0, *, seen: str = "", into: str = ""
    ) -> Receipt[str]:
        """`action` names a Moderation, such as "pin". It fails if the post's text is no longer `seen`."""
        number = lms.Moderation.Value(f"MODERATION_{action.upper()}")
        new = lms.NewModeration(thread_id=thread_id, action=number, post=post, merge_into=into, text=seen)
        return await self._write_thread(request_id, new)

    async def set_forum_mode(self, request_id: str, mode: ForumMode) -> Receipt[str]:
        new = lms.NewForumMode(mode=lms.ForumMode.Value(f"FORUM_MODE_{mode.name}"))
        return await self._write_thread(request_id, new)

    async def _write_thread(self, request_id: str, new: Message) -> Receipt[str]:
        response = await self._post(post_request(request_id, new))
        return receipt(response, response.item.id)


def _number(thread: Thread) -> int:
    return int(thread.id.removeprefix("Q"))
