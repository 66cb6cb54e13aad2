"""The place for questions: its lists, one thread, and what the page writes there."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Annotated

from bot.chat import Chat
from bot.client import (
    Assignment,
    File,
    Forum,
    ForumMode,
    Material,
    NewForumMode,
    NewPostEdit,
    NewReply,
    NewThread,
    NewThreadMark,
    Thread,
    ThreadAudience,
    ThreadPost,
)
from bot.commands.chat import distress
from bot.commands.places import router
from bot.commands.places.views import PlaceFile, details
from bot.commands.questions import suggestions, thread_lists, threads
from bot.commands.questions.answers import answer_text, earlier_turns, editors_note, passages
from bot.commands.questions.attachments import upload_post_files
from bot.commands.questions.class_threads import merge_targets
from bot.commands.questions.explanations import explanation_lines
from bot.commands.questions.personal_threads import message_lines
from bot.commands.questions.questions import QUESTION_ID
from bot.commands.questions.thread_steps import (
    StepOffer,
    ThreadStep,
    outcome_of,
    steps_of_post,
    steps_of_thread,
    take_step,
)
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Blocks, Row
from bot.core.chat_state import INVITED_REPLY
from bot.core.declarations.actions import Nothing
from bot.core.declarations.args import Choice
from bot.core.declarations.roles import INSTRUCTORS, STAFF, STUDENTS
from bot.core.errors import LmsError, unless_failed
from bot.core.i18n import _
from bot.core.messages import Button, FileUnavailable, Role
from bot.core.richtext import Text
from bot.core.turn.conversation import ChatConversation, past_term_reminder
from bot.replies import button
from bot.replies.disabled_students import REPLY_NOT_READ
from protos.limits import POST_CHARACTERS_MAX, TEXT_CHARACTERS_MAX

MEMBERS = STUDENTS | STAFF
ThreadId = Annotated[str, QUESTION_ID]


@dataclass(frozen=True, slots=True)
class WhichThreads:
    view: str = ""
    """Empty for the first view of the user's role."""
    words: str = ""
    count: Annotated[int, range(1, 2**31)] = 30


@dataclass(frozen=True, slots=True)
class ThreadsTab:
    view: str
    label: str
    count: int


@dataclass(frozen=True, slots=True)
class ListedThread:
    id: str
    row: Row
    is_unread: bool


@dataclass(frozen=True, slots=True)
class ThreadList:
    title: str
    view: str
    tabs: Sequence[ThreadsTab]
    threads: Sequence[ListedThread]
    has_more: bool
    notes: Sequence[str]
    is_staff: bool
    mode: ForumMode | None
    """Only for those who can change it."""


def _listed(chat: Chat, found: Sequence[Thread]) -> list[ListedThread]:
    """The page has its own sign for an unread thread."""
    return [
        ListedThread(each.id, thread_lists.thread_row(chat, replace(each, unread=0)), each.unread > 0)
        for each in found
    ]


@router.query("threads", MEMBERS)
async def list_threads(chat: ChatConversation, request: WhichThreads) -> ThreadList:
    """A search covers all threads, or else those of its view: with the tutor, sent, or about an item."""
    forum, is_staff = await chat.lms.get_only(Forum), chat.role is Role.INSTRUCTOR
    counts = {"unread": forum.unread, "unanswered": forum.unanswered, "review": forum.needs_review}
    waiting = (each for each in ("review", "unanswered") if is_staff and counts[each])
    view = thread_lists.parse_view(request.view or next(waiting, "all"))
    view = (
        "all"
        if request.words and view in thread_lists.VIEWS and view not in {"tutor", thread_lists.SENT}
        else view
    )
    count = min(request.count, thread_lists.LISTED_MAX)
    found = await thread_lists.read_view(chat, view, count + 1, request.words)
    is_cut = len(found) > thread_lists.LISTED_MAX
    notes = (
        past_term_reminder(chat.state),
        thread_lists.forum_note(forum),
        _("Search to find older threads.") if is_cut else "",
    )
    return ThreadList(
        _("Questions") if view in thread_lists.VIEWS else thread_lists.view_title(view),
        view,
        [
            ThreadsTab(each, thread_lists.view_title(each), counts.get(each, 0))
            for each in thread_lists.VIEWS
            if each != "review" or forum.needs_review or view == each
            if each != thread_lists.SENT or is_staff
        ],
        _listed(chat, found[:count]),
        len(found) > count and not is_cut,
        [*filter(None, notes)],
        is_staff,
        forum.mode if chat.roles & INSTRUCTORS else None,
    )


@dataclass(frozen=True, slots=True)
class WhichThread:
    thread: ThreadId
    words: str = ""


@dataclass(frozen=True, slots=True)
class PostView:
    number: int
    author: str
    posted_at: datetime | None
    badges: Sequence[Badge]
    source: str
    """The text as it was typed."""
    text: Text
    details: Blocks
    """The tutor's answer, the dates of a request, and reports."""
    files: Sequence[PlaceFile]
    is_unread: bool
    is_endorsed: bool
    steps: Sequence[StepOffer]


@dataclass(frozen=True, slots=True)
class ThreadView:
    title: str
    heading: str
    """What kind of thread it is. The title would repeat the first post."""
    badge: Badge | None
    details: Blocks
    posts: Sequence[PostView]
    steps: Sequence[StepOffer]
    buttons: Sequence[Button]
    unread_until: datetime | None
    may_reply: bool
    for_class: bool
    own_name: str
    """Empty if a student can still choose between their name and a pseudonym."""
    has_pseudonym: bool
    is_staff: bool
    offers_passage: bool
    characters_max: int
    """Of a reply."""
    reply_warning: str
    first_post_max: int = POST_CHARACTERS_MAX


@router.query("thread", MEMBERS)
async def show_thread(chat: Chat, request: WhichThread) -> ThreadView:
    try:
        thread = await chat.lms.get(Thread, request.thread)
    except LmsError as error:
        if error.code != "NOT_FOUND":
            raise
        is_private = _("This thread is private, or does not exist. Staff can make a thread private.")
        raise BadValue(await thread_lists.pause_note(chat) or is_private) from error
    is_staff = chat.role is Role.INSTRUCTOR
    # Passing a conversation with the tutor on needs the card of /followup.
    may_reply = thread.may_reply and (is_staff or thread.with_instructors)
    edits_posts = thread.started_for_class or all(post.may_edit for post in thread.posts if post.by_staff)
    buttons = threads.links(thread)
    for row in await threads.command_buttons(
        chat, thread, with_reply=not may_reply, with_edit=not edits_posts
    ):
        buttons += row
    if is_staff and thread.student:
        buttons.append(
            button(_("Page of {name}", name=thread.asker_name), "progress", thread.student).about(
                thread.student
            )
        )
    entry, changes = await threads.faq_entry(chat, thread)
    return ThreadView(
        thread_lists.title_of(thread),
        _heading(thread),
        thread_lists.state_badge(thread),
        details(
            threads.state_line(thread),
            *earlier_turns(thread),
            *threads.remarks(thread),
            *entry,
        ),
        [_post_view(chat, thread, each) for each in thread.posts],
        steps_of_thread(chat.role, thread),
        [*buttons, *(each.quiet for each in changes)],
        thread.active_at if thread.unread else None,
        may_reply,
        thread.started_for_class and thread.audience is ThreadAudience.CLASS,
        thread.own_name,
        any(each.own and each.anonymous for each in thread.posts),
        is_staff,
        is_staff and thread.unanswered and not thread.is_personal,
        TEXT_CHARACTERS_MAX if is_staff else POST_CHARACTERS_MAX,
        str(REPLY_NOT_READ) if thread.student_disabled else "",
    )


def _heading(thread: Thread) -> str:
    if thread.time_request:
        return thread_lists.title_of(thread)
    if thread.is_personal or thread.is_staff_message:
        return _("Private message")
    if thread.posts[0].by_staff:
        return _("Post by the staff")
    if thread.subject_id:
        return _("Question about {item}", item=phrases.item_label(thread.subject_id))
    return _("Question to the tutor") if thread.to_tutor else _("Question")


def _post_view(chat: Chat, thread: Thread, post: ThreadPost) -> PostView:
    text, shown = threads.typed_text(post.text), details(*threads.report_lines(post))
    if post.details and post.by_tutor:
        text, shown = (
            Text(),
            details(answer_text(post.details, chat.calendar), *explanation_lines(thread)),
        )
    elif post.by_tutor and any(each.quote for each in post.citations):
        text, shown = Text(), details(*passages(post.citations, chat.calendar))
    elif thread.time_request and post.number == 0:
        text, shown = Text(), details(*message_lines(thread, chat.calendar))
    elif thread.started_in_private and not post.text:
        shown = details(_("Forwarded to the instructors."))
    elif not post.text:
        shown = details(str(threads.NO_QUESTION))
    elif post.details:
        shown = details(*editors_note(post.details))
    return PostView(
        post.number,
        threads.author_of(post),
        post.posted_at,
        threads.post_badges(post),
        post.text,
        text,
        shown,
        [PlaceFile(thread.id, each.sha256, each.name, each.size) for each in post.files],
        post.unread,
        post.endorsed,
        steps_of_post(chat.role, thread, post),
    )


@dataclass(frozen=True, slots=True)
class MergeTargets:
    threads: Sequence[ListedThread]


@router.query("merge_targets", STAFF)
async def list_merge_targets(chat: Chat, request: WhichThread) -> MergeTargets:
    thread = await chat.lms.get(Thread, request.thread)
    return MergeTargets(_listed(chat, await merge_targets(chat, thread, request.words)))


@dataclass(frozen=True, slots=True)
class AnswerStart:
    shown: Blocks
    text: str


@router.query("start_of_answer", STAFF)
async def start_of_answer(chat: Chat, request: WhichThread) -> AnswerStart:
    thread = await chat.lms.get(Thread, request.thread)
    is_personal = thread.audience is ThreadAudience.INSTRUCTORS
    passage = None if is_personal else await suggestions.tutor_passage(chat, thread.posts[0].text)
    cited = [each for each in passage.citations if each.material_id != thread.id] if passage else []
    return AnswerStart(details(*passages(cited, chat.calendar)), suggestions.start_of_answer(cited))


@dataclass(frozen=True, slots=True)
class ThreadForm:
    subjects: Sequence[Choice]
    mode: ForumMode
    is_staff: bool
    characters_max: int = POST_CHARACTERS_MAX


@router.query("thread_form", MEMBERS)
async def thread_form(chat: Chat, request: Nothing) -> ThreadForm:
    assignments = (
        each for each in await chat.lms.get_all(Assignment, without_counts=True) if each.has_opened
    )
    subjects = [Choice(each.id, each.title) for each in assignments if not each.withdrawn]
    subjects += [
        Choice(each.id, each.title) for each in await chat.lms.get_all(Material) if not each.withdrawn
    ]
    return ThreadForm(subjects, (await chat.lms.get_only(Forum)).mode, chat.role is Role.INSTRUCTOR)


@dataclass(frozen=True, slots=True)
class UnsentPost:
    text: str
    is_question: bool = False
    """It starts a thread, and is no personal message."""


@dataclass(frozen=True, slots=True)
class PostPreview:
    text: Text


@router.query("preview_post", MEMBERS)
async def preview_post(chat: Chat, request: UnsentPost) -> PostPreview:
    return PostPreview(threads.typed_text(request.text))


@dataclass(frozen=True, slots=True)
class PostAdvice:
    """If there is any, the page shows it and waits for a second press."""

    shown: Blocks


@router.query("advice_for_post", MEMBERS)
async def advice_for_post(chat: Chat, request: UnsentPost) -> PostAdvice:
    if chat.role is not Role.STUDENT:
        return PostAdvice(details())
    reader = chat.registry.understanding
    signs = await reader.distress_in(request.text, after_distress=False) if reader else None
    if signs and not signs.are_weak:
        return PostAdvice(details(await distress.offer_of_help(chat, is_held=True)))
    found = await suggestions.suggestions(chat, request.text) if request.is_question else []
    return PostAdvice(details(*found, *([await distress.line(chat)] if signs else [])))


@dataclass(frozen=True, slots=True)
class StartThread:
    text: str
    audience: ThreadAudience
    named: bool = False
    subject: str = ""
    uploads: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class ChangedThread:
    thread: str
    outcome: str = ""


async def _uploaded(
    chat: Chat, uploads: Sequence[str], thread_id: str = "", *, named: bool | None
) -> tuple[File, ...]:
    if len(chat.incoming.files) < len(uploads):
        raise BadValue(_("The upload was interrupted. Attach the file again."))
    try:
        return await upload_post_files(chat, chat.incoming.files, thread_id, named=named)
    except FileUnavailable as refused:
        raise BadValue(str(refused)) from refused


@router.action("start_thread", MEMBERS)
async def start_thread(chat: Chat, request: StartThread) -> ChangedThread:
    receipt = await chat.lms.post(
        chat.request_id,
        NewThread(
            text=request.text,
            audience=request.audience,
            named=request.named,
            subject_id=request.subject,
            files=await _uploaded(
                chat, request.uploads, named=request.named or request.audience is ThreadAudience.INSTRUCTORS
            ),
        ),
    )
    return ChangedThread(receipt.item)


@dataclass(frozen=True, slots=True)
class ReplyInThread:
    thread: ThreadId
    text: str
    named: bool | None = None
    is_private: bool = False
    uploads: tuple[str, ...] = ()


@router.action("reply_in_thread", MEMBERS)
async def reply_in_thread(chat: ChatConversation, request: ReplyInThread) -> ChangedThread:
    files = await _uploaded(chat, request.uploads, request.thread, named=request.named)
    await chat.lms.post(
        chat.request_id,
        NewReply(
            thread_id=request.thread,
            text=request.text,
            named=request.named,
            private=request.is_private,
            files=files,
        ),
    )
    chat.outcome.on_reply[INVITED_REPLY] = ""
    return ChangedThread(request.thread, _("Your reply is posted."))


@dataclass(frozen=True, slots=True)
class EditPost:
    thread: ThreadId
    post: int
    text: str
    removes_files: bool = False


@router.action("edit_post", MEMBERS)
async def edit_post(chat: Chat, request: EditPost) -> ChangedThread:
    await chat.lms.post(
        chat.request_id,
        NewPostEdit(
            thread_id=request.thread, post=request.post, text=request.text, remove_files=request.removes_files
        ),
    )
    return ChangedThread(request.thread, outcome_of(ThreadStep.EDIT, request.post))


@dataclass(frozen=True, slots=True)
class ChangeThread:
    thread: ThreadId
    step: ThreadStep
    post: int = 0
    text: str = ""


@router.action("change_thread", MEMBERS)
async def change_thread(chat: Chat, request: ChangeThread) -> ChangedThread:
    await take_step(chat, request.thread, request.step, request.post, request.text)
    return ChangedThread(request.thread, outcome_of(request.step, request.post))


@dataclass(frozen=True, slots=True)
class ReadThreads:
    thread: str = ""
    """Empty for all."""
    until: datetime | None = None


@router.action("mark_threads_read", MEMBERS)
async def mark_threads_read(chat: ChatConversation, request: ReadThreads) -> Nothing:
    """Errors are ignored, because the user's messages wait behind this action."""
    await unless_failed(
        chat.lms.post(
            chat.request_id, NewThreadMark(thread_id=request.thread, read=True, read_until=request.until)
        )
    )
    chat.outcome.calls.append(("questions", {"question": request.thread}))
    return Nothing()


@dataclass(frozen=True, slots=True)
class SetForumMode:
    mode: ForumMode


@router.action("set_forum_mode", INSTRUCTORS)
async def set_forum_mode(chat: Chat, request: SetForumMode) -> Nothing:
    await chat.lms.post(chat.request_id, NewForumMode(mode=request.mode))
    return Nothing()
