"""LmsService: the calls of the bot and other clients."""

from collections.abc import AsyncIterator, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace

from lms_cluster.api.anonymous_files import AnonymousFiles
from lms_cluster.api.auth import (
    Caller,
    Sessions,
    compares_password,
    optional_token_sha256,
    session_token_sha256,
)
from lms_cluster.api.calendars import Calendars
from lms_cluster.api.chats import Chats
from lms_cluster.api.errors import Context, client_streaming, server_streaming, unary
from lms_cluster.api.events import EventStreams
from lms_cluster.api.files import FileTransfers
from lms_cluster.api.joining import Joining
from lms_cluster.api.limits import Admission, Deadline
from lms_cluster.api.lti import LtiCalls
from lms_cluster.api.mail_requests import MailRequests
from lms_cluster.api.provider_sign_in import ProviderSignIn
from lms_cluster.api.push_requests import PushRequests
from lms_cluster.api.spelling import Spelling
from lms_cluster.api.student_files import StudentFiles
from lms_cluster.api.writes import Writes
from lms_cluster.classroom import ids
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.course.support_contact import support_contact
from lms_cluster.classroom.gradebook.calculations import has_outdated_grades
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.permissions import principal_of
from lms_cluster.classroom.queries import checked_search, get
from lms_cluster.classroom.questions.gaps import open_questions
from lms_cluster.classroom.questions.questions import searched_questions
from lms_cluster.classroom.questions.tutoring import newest_faq
from lms_cluster.errors import LmsError, invalid_field
from lms_cluster.node.replication import Proposer, Reader
from lms_cluster.tutor_client.meaning_search import MeaningSearch
from lms_cluster.tutor_client.suggesting import Passages
from protos import lms_pb2 as lms
from protos.command_pb2 import Command, UpdateCalculatedGrades
from protos.lms_pb2_grpc import LmsServiceServicer

READ_SECONDS = 3.0
POST_SECONDS = 5.0
PROVIDER_SECONDS = 20.0
SPELLING_SECONDS = 1.0
"""Default and maximum, since a question waits for it."""
TRANSFER_SECONDS = 60.0
SECONDS_MAX = 60.0
TRANSFER_SECONDS_MAX = 600.0
CALLS_MAX = 2_000
"""Concurrent calls, without streams. A limit of the gRPC server would also affect the other nodes."""

STALE_AFTER_SECONDS = 0.5
"""A read that may be stale waits this long for a quorum."""

FILES_SHARE = 0.7
"""The share of the remaining time for which a read waits for the students' versions of its files."""

SEVERAL_READS_BYTES_MAX = 1024 * 1024
SEVERAL_READS_SHARE = 0.3
"""Of several reads, none begins after this share of the time."""
MEANING_SECONDS = 1.5
"""A search waits this long for the tutor."""
MEANING_SHARE = 0.7
"""The share of the remaining time that the tutor gets. The rest is for the query itself."""
MEANING_AT_ONCE = 16
"""Concurrent searches by meaning. Further searches use words alone."""
SUBJECT_WORDS_MAX = 5
"""So few words without a question mark name a subject. More ask a question."""
ABOUT_THE_CLASS = frozenset(
    {
        lms.KIND_FORUM,
        lms.KIND_THREAD,
        lms.KIND_AUTOGRADER,
        lms.KIND_DIVISION,
        lms.KIND_GAP,
        lms.KIND_JOIN_REQUEST,
        lms.KIND_PRACTICE_SET,
        lms.KIND_QUIZ,
        lms.KIND_STATISTICS,
    }
)
"""Even one such item can take the rows of everybody, which is too long for the event loop."""
WITH_ONE_SMALL_ITEM = frozenset({lms.KIND_ACCOUNT, lms.KIND_TUTORING})
"""Their list is as quick as one item, so it does not wait behind long reads."""
WITH_DRAFT_GRADES = frozenset(
    {
        lms.KIND_GRADE,
        lms.KIND_GRADE_GRID,
        lms.KIND_GRADED_WORK,
        lms.KIND_PROGRESS,
        lms.KIND_STATISTICS,
        lms.KIND_STUDENT_LIST,
    }
)
"""Staff read these only after the calculated grades are updated."""
SEARCHED_BY_MEANING = frozenset({lms.KIND_MATERIAL, lms.KIND_FAQ_ENTRY, lms.KIND_QUERY, lms.KIND_SEARCH_HIT})


@dataclass(eq=False, repr=False)
class LmsService(LmsServiceServicer):
    sessions: Sessions
    writes: Writes
    anonymous_files: AnonymousFiles
    reads: Reads
    files: FileTransfers
    events: EventStreams
    spelling: Spelling
    joining: Joining
    chats: Chats
    provider: ProviderSignIn
    lti: LtiCalls
    mail: MailRequests
    calendars: Calendars
    push: PushRequests

    def __post_init__(self) -> None:
        self._admission = Admission(CALLS_MAX, "NODE_BUSY")

    @unary
    async def Login(self, request: lms.LoginRequest, context: Context) -> lms.LoginResponse:  # noqa: N802
        with self._admission.admitted():
            deadline = _deadline(context, READ_SECONDS)
            if request.HasField("launch"):
                return await self.sessions.login_by_launch(request, optional_token_sha256(context), deadline)
            return await self.sessions.login(request, Caller.of(context), deadline)

    @unary
    async def Logout(self, request: lms.LogoutRequest, context: Context) -> lms.LogoutResponse:  # noqa: N802
        with self._admission.admitted():
            return await self.sessions.logout(
                session_token_sha256(context), _deadline(context, POST_SECONDS), others=request.others
            )

    @unary
    async def BeginProviderSignIn(  # noqa: N802
        self, request: lms.BeginProviderSignInRequest, context: Context
    ) -> lms.BeginProviderSignInResponse:
        with self._admission.admitted():
            session = optional_token_sha256(context)
            return await self.provider.begin(request, session, _deadline(context, PROVIDER_SECONDS))

    @unary
    async def FinishProviderSignIn(  # noqa: N802
        self, request: lms.FinishProviderSignInRequest, context: Context
    ) -> lms.FinishProviderSignInResponse:
        with self._admission.admitted():
            session = optional_token_sha256(context)
            return await self.provider.finish(request, session, _deadline(context, PROVIDER_SECONDS))

    @unary
    async def RegisterLtiTool(  # noqa: N802
        self, request: lms.RegisterLtiToolRequest, context: Context
    ) -> lms.RegisterLtiToolResponse:
        with self._admission.admitted():
            await self.lti.register(request, _deadline(context, PROVIDER_SECONDS))
            return lms.RegisterLtiToolResponse()

    @unary
    async def BeginLtiLaunch(  # noqa: N802
        self, request: lms.BeginLtiLaunchRequest, context: Context
    ) -> lms.BeginLtiLaunchResponse:
        with self._admission.admitted():
            return await self.lti.begin(request, _deadline(context, READ_SECONDS))

    @unary
    async def FinishLtiLaunch(  # noqa: N802
        self, request: lms.FinishLtiLaunchRequest, context: Context
    ) -> lms.FinishLtiLaunchResponse:
        with self._admission.admitted():
            session = optional_token_sha256(context)
            return await self.lti.finish(request, session, _deadline(context, PROVIDER_SECONDS))

    @unary
    async def GetLtiKeys(self, request: lms.GetLtiKeysRequest, context: Context) -> lms.GetLtiKeysResponse:  # noqa: N802
        with self._admission.admitted():
            return await self.lti.keys()

    @unary
    async def AskToJoin(self, request: lms.AskToJoinRequest, context: Context) -> lms.JoinStatus:  # noqa: N802
        with self._admission.admitted():
            return await self.joining.ask(request, Caller.of(context), _deadline(context, POST_SECONDS))

    @unary
    async def CheckJoinRequests(  # noqa: N802
        self, request: lms.CheckJoinRequestsRequest, context: Context
    ) -> lms.CheckJoinRequestsResponse:
        with self._admission.admitted():
            return await self.joining.check(request, _deadline(context, READ_SECONDS))

    @unary
    async def GetSupportContact(  # noqa: N802
        self, request: lms.GetSupportContactRequest, context: Context
    ) -> lms.GetSupportContactResponse:
        with self._admission.admitted():
            return await self.reads.support_contact(_deadline(context, READ_SECONDS))

    @unary
    async def SaveChats(self, request: lms.SaveChatsRequest, context: Context) -> lms.SaveChatsResponse:  # noqa: N802
        with self._admission.admitted():
            return await self.chats.save(request, _deadline(context, POST_SECONDS))

    @unary
    async def SaveDrafts(self, request: lms.SaveDraftsRequest, context: Context) -> lms.SaveDraftsResponse:  # noqa: N802
        with self._admission.admitted():
            deadline = _deadline(context, POST_SECONDS)
            return await self.chats.save_drafts(request, session_token_sha256(context), deadline)

    @unary
    async def ChangeDraft(self, request: lms.ChangeDraftRequest, context: Context) -> lms.ChangeDraftResponse:  # noqa: N802
        with self._admission.admitted():
            deadline = _deadline(context, POST_SECONDS)
            return await self.chats.change_draft(request.change, session_token_sha256(context), deadline)

    @unary
    async def GetDrafts(self, request: lms.GetDraftsRequest, context: Context) -> lms.GetDraftsResponse:  # noqa: N802
        with self._admission.admitted():
            return await self.chats.drafts(session_token_sha256(context), _deadline(context, READ_SECONDS))

    @unary
    async def FindChats(self, request: lms.FindChatsRequest, context: Context) -> lms.FindChatsResponse:  # noqa: N802
        with self._admission.admitted():
            token_sha256 = session_token_sha256(context) if request.ended_in else b""
            return await self.chats.find(request, token_sha256, _deadline(context, READ_SECONDS))

    @unary
    async def HoldLease(self, request: lms.HoldLeaseRequest, context: Context) -> lms.HoldLeaseResponse:  # noqa: N802
        # Also on a busy node: the bot stops without its lease.
        return await self.chats.hold_lease(request, Caller.of(context), _deadline(context, POST_SECONDS))

    @unary
    async def MailSignInLink(  # noqa: N802
        self, request: lms.MailSignInLinkRequest, context: Context
    ) -> lms.MailSignInLinkResponse:
        with self._admission.admitted():
            await self.mail.mail_link(request, Caller.of(context), _deadline(context, POST_SECONDS))
            return lms.MailSignInLinkResponse()

    @unary
    async def Unsubscribe(  # noqa: N802
        self, request: lms.UnsubscribeRequest, context: Context
    ) -> lms.UnsubscribeResponse:
        with self._admission.admitted():
            await self.mail.unsubscribe(request, _deadline(context, POST_SECONDS))
            return lms.UnsubscribeResponse()

    @unary
    async def GetCalendarCode(  # noqa: N802
        self, request: lms.GetCalendarCodeRequest, context: Context
    ) -> lms.GetCalendarCodeResponse:
        with self._admission.admitted():
            return await self.calendars.code(session_token_sha256(context), _deadline(context, READ_SECONDS))

    @unary
    async def GetCalendar(  # noqa: N802
        self, request: lms.GetCalendarRequest, context: Context
    ) -> lms.GetCalendarResponse:
        with self._admission.admitted():
            return await self.calendars.calendar(request.code, _deadline(context, READ_SECONDS))

    @unary
    async def GetPush(self, request: lms.GetPushRequest, context: Context) -> lms.GetPushResponse:  # noqa: N802
        with self._admission.admitted():
            return await self.push.get(session_token_sha256(context), _deadline(context, READ_SECONDS))

    @unary
    async def Post(self, request: lms.PostRequest, context: Context) -> lms.PostResponse:  # noqa: N802
        deadline = _deadline(context, POST_SECONDS)
        with self._admission.admitted():
            token_sha256 = session_token_sha256(context)
            typed = request.query.text or request.thread.text or request.reply.text
            if typed and compares_password(context):
                await self.writes.accounts.refuse_own_password(typed, token_sha256, deadline)
            if request.push_subscription.endpoint:
                self.push.check(request.push_subscription)
            await self.anonymous_files.replace_in(request, token_sha256, deadline)
            response = await self.writes.post(request, token_sha256, deadline)
            if request.then_read:
                response.read.extend(await self.reads.after_post(request.then_read, token_sha256, deadline))
            return response

    @unary
    async def Get(self, request: lms.GetRequest, context: Context) -> lms.GetResponse:  # noqa: N802
        deadline = _deadline(context, READ_SECONDS)
        with self._admission.admitted():
            return await self.reads.get(request, session_token_sha256(context), deadline)

    @unary
    async def GetMany(self, request: lms.GetManyRequest, context: Context) -> lms.GetManyResponse:  # noqa: N802
        deadline = _deadline(context, READ_SECONDS)
        with self._admission.admitted():
            return await self.reads.get_many(request.requests, session_token_sha256(context), deadline)

    @unary
    async def CorrectSpelling(  # noqa: N802
        self, request: lms.CorrectSpellingRequest, context: Context
    ) -> lms.CorrectSpellingResponse:
        deadline = Deadline.of(context, default=SPELLING_SECONDS, at_most=SPELLING_SECONDS)
        with self._admission.admitted():
            return await self.spelling.correct(request, session_token_sha256(context), deadline)

    @client_streaming
    async def Upload(  # noqa: N802
        self, requests: AsyncIterator[lms.UploadRequest], context: Context
    ) -> lms.UploadResponse:
        return await self.files.upload(requests, session_token_sha256(context), _transfer_deadline(context))

    @unary
    async def CheckUpload(  # noqa: N802
        self, request: lms.CheckUploadRequest, context: Context
    ) -> lms.CheckUploadResponse:
        return await self.files.check(
            request.header, session_token_sha256(context), _deadline(context, READ_SECONDS)
        )

    @server_streaming
    def Download(  # noqa: N802
        self, request: lms.DownloadRequest, context: Context
    ) -> AsyncIterator[lms.DownloadResponse]:
        return self.files.download(request, session_token_sha256(context), _transfer_deadline(context))

    @server_streaming
    def Watch(  # noqa: N802
        self, request: lms.WatchRequest, context: Context
    ) -> AsyncIterator[lms.WatchResponse]:
        return self.events.watch(request, session_token_sha256(context))

    @unary
    async def Recheck(self, request: lms.RecheckRequest, context: Context) -> lms.RecheckResponse:  # noqa: N802
        deadline = _deadline(context, READ_SECONDS)
        with self._admission.admitted():
            return await self.events.recheck(request, session_token_sha256(context), deadline)


def _deadline(context: Context, default: float) -> Deadline:
    return Deadline.of(context, default=default, at_most=SECONDS_MAX)


def _transfer_deadline(context: Context) -> Deadline:
    return Deadline.of(context, default=TRANSFER_SECONDS, at_most=TRANSFER_SECONDS_MAX)


class Reads:
    def __init__(
        self,
        reader: Reader,
        proposer: Proposer,
        search: MeaningSearch,
        passages: Passages,
        student_files: StudentFiles,
    ) -> None:
        self._proposer = proposer
        self._passages = passages
        self._reader = reader
        self._search = search
        self._student_files = student_files
        self._searching = 0

    async def get(self, request: lms.GetRequest, token_sha256: bytes, deadline: Deadline) -> lms.GetResponse:
        """Raises LmsError. Without a quorum, only linearizable reads fail."""
        stale = await self._may_be_stale(request, deadline)
        return await self._answer(request, token_sha256, deadline, stale=stale)

    async def get_many(
        self, requests: Iterable[lms.GetRequest], token_sha256: bytes, deadline: Deadline
    ) -> lms.GetManyResponse:
        """Raises LmsError NO_QUORUM."""
        await self._reader.barrier(deadline)
        last_begin = Deadline.after(SEVERAL_READS_SHARE * deadline.remaining())
        responses, size = {}, 0
        for position, request in enumerate(requests):
            with suppress(LmsError):
                response = await self._answer(request, token_sha256, deadline, stale=False)
                if (size := size + response.ByteSize()) > SEVERAL_READS_BYTES_MAX:
                    break
                responses[position] = response
            if not last_begin.remaining():
                break
        return lms.GetManyResponse(responses=responses)

    async def _answer(
        self, request: lms.GetRequest, token_sha256: bytes, deadline: Deadline, *, stale: bool
    ) -> lms.GetResponse:
        if not stale and self._would_be_outdated(request, token_sha256):
            update = Command(update_calculated_grades=UpdateCalculatedGrades())
            await self._proposer.propose_own(update, deadline=deadline)
        if request.kind == lms.KIND_SEARCH_HIT:
            response = await self._search_hits(request, token_sha256, deadline)
        else:
            meaning = await self._meaning(request, token_sha256, deadline)
            response = await self._items(request, token_sha256, deadline, meaning)
        response.stale = stale
        return response

    def _would_be_outdated(self, request: lms.GetRequest, token_sha256: bytes) -> bool:
        """Whether the response could have a draft grade whose source has changed."""
        return request.kind in WITH_DRAFT_GRADES and self._reader.read_now(
            lambda: has_outdated_grades(self._reader.now_ms()) and principal_of(token_sha256).is_staff
        )

    async def after_post(
        self, requests: Iterable[lms.GetRequest], token_sha256: bytes, deadline: Deadline
    ) -> list[lms.GetResponse]:
        """Needs no read index, because this node has just applied or previewed the post. Nothing may hide
        that the post is stored, so after an error there are no responses."""
        try:
            responses = [await self._items(each, token_sha256, deadline, WORDS_ALONE) for each in requests]
        except LmsError:
            return []
        return responses if sum(each.ByteSize() for each in responses) <= SEVERAL_READS_BYTES_MAX else []

    async def _search_hits(
        self, request: lms.GetRequest, token_sha256: bytes, deadline: Deadline
    ) -> lms.GetResponse:
        """The tutor compares with every passage, so it is asked only if the words find nothing."""
        response = await self._items(request, token_sha256, deadline, WORDS_ALONE)
        if response.items or response.total:
            return response
        meaning = await self._meaning(request, token_sha256, deadline)
        return await self._items(request, token_sha256, deadline, meaning) if meaning.passages else response

    async def _items(
        self, request: lms.GetRequest, token_sha256: bytes, deadline: Deadline, meaning: Meaning
    ) -> lms.GetResponse:
        def view() -> tuple[lms.GetResponse, bool]:
            principal = principal_of(token_sha256)
            return get(request, principal, self._reader.now_ms(), meaning), principal.is_staff

        is_small_item = bool(request.id) and request.kind not in ABOUT_THE_CLASS
        is_quick = is_small_item or request.kind in WITH_ONE_SMALL_ITEM
        response, is_staff = self._reader.read_now(view) if is_quick else await self._reader.read(view)
        if not is_staff:
            await self._student_files.describe(response.items, FILES_SHARE * deadline.remaining())
        return response

    async def support_contact(self, deadline: Deadline) -> lms.GetSupportContactResponse:
        """Needs neither a session nor a quorum."""
        stale = await self._lacks_quorum(deadline)
        return lms.GetSupportContactResponse(text=self._reader.read_now(support_contact), stale=stale)

    async def _meaning(self, request: lms.GetRequest, token_sha256: bytes, deadline: Deadline) -> Meaning:
        """Asks the tutor, if the request is a search that the caller may make. Raises LmsError."""
        has_words = request.filter.words.strip() and not request.id
        searches = has_words and (request.kind in SEARCHED_BY_MEANING or request.filter.similar)
        wants_passage = has_words and request.kind == lms.KIND_PASSAGE
        can_ask = self._search.is_available and self._searching < MEANING_AT_ONCE
        if not wants_passage and not (can_ask and (searches or request.kind == lms.KIND_GAP)):
            return WORDS_ALONE
        now_ms = self._reader.now_ms()
        search = self._reader.read_now(lambda: checked_search(request, principal_of(token_sha256), now_ms))
        seconds = MEANING_SHARE * deadline.remaining()
        if wants_passage:
            return await self._passages.find(search, seconds)
        self._searching += 1
        try:
            if request.kind == lms.KIND_GAP:
                keys = (ids.QUERY.number(request.id) or 0,) if request.id else None
                asked = await self._reader.read(lambda: open_questions(replace(search, keys=keys)))
                return await self._search.groups([each.text for each in asked], Deadline.after(seconds))
            return await self._matches(request.kind, search, Deadline.after(min(seconds, MEANING_SECONDS)))
        finally:
            self._searching -= 1

    async def _matches(self, kind: lms.Kind.ValueType, search: Search, deadline: Deadline) -> Meaning:
        words = search.filter.words
        if kind in (lms.KIND_MATERIAL, lms.KIND_SEARCH_HIT):
            return await self._search.related_materials(words, search.now_ms, deadline)
        if kind == lms.KIND_THREAD and search.filter.threads != lms.THREAD_SELECTION_OWN:
            return await self._search.related_threads(search, deadline)
        if kind in (lms.KIND_THREAD, lms.KIND_QUERY):
            asked = await self._reader.read(lambda: [row.text for row in searched_questions(search)])
            return await self._search.similar(words, asked, deadline)
        known = await self._reader.read(lambda: [row.question for row in newest_faq()])
        similar = await self._search.similar(words, known, deadline)
        if not known or "?" in words or len(words.split()) > SUBJECT_WORDS_MAX:
            return similar
        related = await self._search.related_faq(words, search.now_ms, deadline)
        return replace(related, questions=similar.questions)

    async def _may_be_stale(self, request: lms.GetRequest, deadline: Deadline) -> bool:
        """Waits for a read index if the request needs one, or if there is a quorum."""
        if request.consistency in (lms.CONSISTENCY_UNSPECIFIED, lms.CONSISTENCY_LINEARIZABLE):
            await self._reader.barrier(deadline)
            return False
        if request.consistency != lms.CONSISTENCY_STALE:
            raise invalid_field("consistency", "UNKNOWN_CONSISTENCY")
        return await self._lacks_quorum(deadline)

    async def _lacks_quorum(self, deadline: Deadline) -> bool:
        """Waits briefly for a read index."""
        try:
            await self._reader.barrier(Deadline.after(min(STALE_AFTER_SECONDS, deadline.remaining())))
        except LmsError:
            return True
        return False
