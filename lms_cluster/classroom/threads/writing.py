"""New threads, replies and edits. Their responses have no text, so stored outcomes keep no copy of a post."""

from typing import Final

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.names import shown_name
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STAFF, STUDENT
from lms_cluster.classroom.questions.answers import correct_tutor, edit_staff_reply, reply_as_staff
from lms_cluster.classroom.questions.attachments import attach
from lms_cluster.classroom.questions.personal_messages import add_time_request
from lms_cluster.classroom.questions.posts import (
    HELD,
    HIDDEN,
    PRIVATE,
    SHOWN,
    LoadedThread,
    add_reply,
    change_post,
    load_thread,
)
from lms_cluster.classroom.questions.pseudonyms import pseudonym
from lms_cluster.classroom.questions.questions import (
    notify_instructors,
    reply_as_asker,
    require_below_limit,
    store_question,
)
from lms_cluster.classroom.questions.visibility import readable_post, readable_thread
from lms_cluster.classroom.quizzes.forum_pause import require_no_pause
from lms_cluster.classroom.text_versions import EDITS_MAX
from lms_cluster.classroom.threads.answers import (
    end_endorsements,
    endorse_reply,
    public_replies,
    remove_lost_quotes,
    renew_entry,
    update_answer,
)
from lms_cluster.classroom.threads.forum import forum_mode, is_reported, may_edit, may_reply
from lms_cluster.classroom.threads.marks import announce_post, announce_text, own_mark, take_back_post
from lms_cluster.classroom.times import HOUR_MS
from lms_cluster.classroom.validation import post_characters_max, require_text
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.limits import TEXT_CHARACTERS_MAX
from storage.state.models.assignments import Assignment, is_published
from storage.state.models.materials import Material
from storage.state.models.threads import IS_ANSWER, IS_FOR_CLASS, Post, PostFile, PostKind, ShownAs, Thread

POSTS_AN_HOUR: Final = 30
"""Of one student to the class."""
POSTS_MAX: Final = 300
THREAD_CHARACTERS_MAX: Final = 300_000
"""With these two limits, a thread fits into one message."""


@command(
    "start_thread",
    posted="thread",
    roles=STUDENT | STAFF,
    action="start threads",
    label="somebody asks a question",
    correctable=True,
    audit=AuditPolicy.NAMELESS,
)
def start_thread(data: lms.NewThread, context: ApplyContext) -> lms.PostResponse:
    for_class = data.audience == lms.THREAD_AUDIENCE_CLASS
    is_personal = data.audience == lms.THREAD_AUDIENCE_INSTRUCTORS
    for_staff = is_personal or data.audience == lms.THREAD_AUDIENCE_STAFF
    if not (for_class or (for_staff and not context.author.is_staff)):
        raise invalid_field("audience", "UNKNOWN_THREAD_OPTION")
    asks_for_time = data.HasField("time_request")
    if asks_for_time and not is_personal:
        raise invalid_field("time_request", "UNKNOWN_THREAD_OPTION")
    require_text("text", data.text, post_characters_max(context.version), optional=asks_for_time)
    shows_name = data.named or is_personal or context.author.is_staff
    if for_staff:
        require_below_limit(lms.RECIPIENT_INSTRUCTOR, context, named=shows_name)
    row = store_question(
        data,
        context,
        private=for_staff and (shows_name or not data.publishable),
        audience=data.audience,
        shown_as=ShownAs.NAME if shows_name else ShownAs.PSEUDONYM,
        subject_id=_subject_id(data.subject_id, context),
        state=_admit(context, shows_name=shows_name, is_private=False) if for_class else SHOWN,
    )
    if asks_for_time:
        add_time_request(row, data.time_request, context)
    thread = load_thread(row.number)
    if for_class:
        announce_post(thread, thread.posts[0], context)
    else:
        context.action = "send_personal_message" if is_personal else "ask"
        notify_instructors(lms.EVENT_KIND_QUERY_ASKED, row, context)
    if asks_for_time:
        # A decision adds no post, so it shows as unread only if the thread is not marked as read.
        return context.accepted(lms.Item(id=thread.id))
    return _follow(thread, context)


def _subject_id(id_: str, context: ApplyContext) -> str:
    """Raises LmsError NO_SUCH_ITEM."""
    if not id_:
        return ""
    if ids.MATERIAL.number(id_) is not None:
        return ids.MATERIAL.id(ids.MATERIAL.existing(Material, id_).number)
    assignment = ids.ASSIGNMENT.existing(Assignment, id_)
    is_early = (assignment.opens_ms or 0) > context.now_ms and not context.author.is_staff
    if assignment.past_term or not is_published(assignment) or is_early:
        raise ids.ASSIGNMENT.unknown(id_)
    return ids.ASSIGNMENT.id(assignment.number)


def _admit(context: ApplyContext, *, shows_name: bool, is_private: bool) -> int:
    """Returns the state of a new post to the class. Raises LmsError CLASS_THREADS_OFF, FORUM_PAUSED,
    TOO_MANY_POSTS."""
    if context.author.is_staff:
        return PRIVATE if is_private else SHOWN
    # Named posts are counted apart: their number must not show who has written many anonymous ones.
    author, since_ms = context.author.username, context.now_ms - HOUR_MS
    own = Post.select().join(Thread).where(Post.author == author, IS_FOR_CLASS, ~IS_ANSWER)
    if own.where(Post.is_named() == shows_name, Post.posted_ms > since_ms).count() >= POSTS_AN_HOUR:
        raise lms_error("TOO_MANY_POSTS", max=POSTS_AN_HOUR)
    if is_private:
        return PRIVATE
    require_no_pause(context)
    if (mode := forum_mode()) == lms.FORUM_MODE_OFF:
        raise lms_error("CLASS_THREADS_OFF")
    return HELD if mode == lms.FORUM_MODE_HELD else SHOWN


def _follow(thread: LoadedThread, context: ApplyContext) -> lms.PostResponse:
    mark = own_mark(thread.row.number, context)
    mark.follows, mark.read_ms = True, context.now_ms
    mark.save()
    return context.accepted(lms.Item(id=thread.id))


@command(
    "reply_in_thread",
    posted="reply",
    roles=STUDENT | STAFF,
    action="reply in threads",
    label="somebody replies in a thread",
    correctable=True,
    audit=AuditPolicy.NAMELESS,
)
def reply_in_thread(data: lms.NewReply, context: ApplyContext) -> lms.PostResponse:
    thread, is_staff = readable_thread(data.thread_id, context), context.author.is_staff
    _require_purpose(thread, data, is_staff=is_staff)
    characters_max = TEXT_CHARACTERS_MAX if is_staff else post_characters_max(context.version)
    require_text("text", data.text, characters_max, optional=data.HasField("handover"))
    if data.endorse and not is_staff:
        raise invalid_field("endorse", "UNKNOWN_THREAD_OPTION")
    shows_name = is_staff or _chosen_name(thread, data, context)
    if thread.row.for_class:
        _add_class_reply(thread, data, context, shows_name=shows_name)
        thread = update_answer(thread.row.number, context)
        if data.endorse and thread.posts[-1] in public_replies(thread):
            context.action = "answer"
            endorse_reply(thread, thread.posts[-1], context)
        announce_post(thread, thread.posts[-1], context)
    elif data.corrects_tutor:
        context.action = "correct"
        correct_tutor(thread.row, data, context)
    elif is_staff:
        context.action = "answer"
        reply_as_staff(thread.row, data, context)
    else:
        context.action = "follow_up"
        reply_as_asker(thread.row, data, context)
    if data.HasField("handover"):
        # An endorsement adds no post, so it shows as unread only if the thread is not marked as read.
        return context.accepted(lms.Item(id=thread.id))
    return _follow(thread, context)


def _require_purpose(thread: LoadedThread, data: lms.NewReply, *, is_staff: bool) -> None:
    """Raises LmsError CLASS_THREAD, INVALID_FIELD."""
    if (purpose := data.WhichOneof("purpose")) is None:
        return
    if thread.row.for_class:
        raise lms_error("CLASS_THREAD", question=thread.id)
    is_for_staff = purpose != "handover"
    if is_for_staff != is_staff:
        raise invalid_field(purpose, "UNKNOWN_THREAD_OPTION")


def _chosen_name(thread: LoadedThread, data: lms.NewReply, context: ApplyContext) -> bool:
    """Whether the student's name is shown. Raises LmsError NAME_CHOSEN."""
    first = thread.naming_post_of(context.author.username)
    if first is None:
        return data.named
    if data.HasField("named") and data.named != first.shows_name:
        name = shown_name(context.author) if first.shows_name else pseudonym(thread.row.number, first.number)
        raise lms_error("NAME_CHOSEN", name=name)
    return first.shows_name


def _add_class_reply(
    thread: LoadedThread, data: lms.NewReply, context: ApplyContext, *, shows_name: bool
) -> None:
    row = thread.row
    if data.private and not (context.author.is_staff or context.author.username == row.asker_id):
        raise invalid_field("private", "UNKNOWN_THREAD_OPTION")
    state = _admit(context, shows_name=shows_name, is_private=data.private or row.question.state == HIDDEN)
    if not may_reply(thread, context.author, forum_mode()):
        raise lms_error("THREAD_CLOSED", question=thread.id)
    _require_room(thread, posts=1, characters=len(data.text))
    is_seen_by_all = state == SHOWN or not thread.is_public
    if row.resolved and not thread.is_locked and context.author.username == row.asker_id and is_seen_by_all:
        thread.change(resolved=False)
    kind = PostKind.STAFF if context.author.is_staff else PostKind.STUDENT
    attach(
        row, add_reply(row, kind, data.text, context, shows_name=shows_name, state=state), data.files, context
    )


def _require_room(thread: LoadedThread, *, posts: int, characters: int) -> None:
    characters += sum(len(post.text) for post in thread.posts)
    if len(thread.posts) + posts > POSTS_MAX or characters > THREAD_CHARACTERS_MAX:
        raise lms_error("THREAD_FULL", question=thread.id)


@command(
    "edit_post",
    posted="post_edit",
    roles=STUDENT | STAFF,
    action="edit their posts",
    label="somebody edits a post",
    correctable=True,
    audit=AuditPolicy.NAMELESS,
)
def edit_post(data: lms.NewPostEdit, context: ApplyContext) -> lms.PostResponse:
    thread = readable_thread(data.thread_id, context)
    post, number = readable_post(thread, data.post, context.author), thread.row.number
    is_with_staff = not context.author.is_staff and is_reported(thread, [post.number])
    # Only the text of a private answer has a history that names who changed it.
    has_history = post.is_staff_reply and not (thread.row.for_class or data.remove_files)
    is_correction = has_history and context.author.is_staff and bool(post.text)
    if is_with_staff or not (is_correction or may_edit(thread, post, context.author, forum_mode())):
        raise lms_error("POST_NOT_EDITABLE")
    if thread.row.for_class and post.state == SHOWN:
        require_no_pause(context)
    characters_max = TEXT_CHARACTERS_MAX if post.is_staff_reply else post_characters_max(context.version)
    require_text("text", data.text, characters_max)
    mark = own_mark(number, context)
    if mark.edits >= EDITS_MAX and not context.author.is_staff:
        raise lms_error("TOO_MANY_EDITS", item=thread.id, max=EDITS_MAX)
    mark.edits += 1
    mark.save()
    if data.remove_files or data.text != post.text:
        take_back_post(thread, post, context)
    if data.remove_files:
        PostFile.delete().where(PostFile.thread == number, PostFile.post == post.number).execute()
    if post.is_staff_reply:
        context.action = "edit_answer"
    if data.text != post.text:
        _replace_text(thread, post, data, context)
    announce_text(thread, post, context)
    return context.accepted(lms.Item(id=thread.id))


def _replace_text(thread: LoadedThread, post: Post, data: lms.NewPostEdit, context: ApplyContext) -> None:
    row, text = thread.row, data.text
    if post.is_staff_reply and not row.for_class:
        edit_staff_reply(row, post, data, context)
    change_post(post, text=text, edited_ms=context.now_ms)
    if not row.for_class:
        return
    _require_room(thread, posts=0, characters=len(text) - len(post.text))
    if post.number == 0:
        thread.change(wording="")
    if thread.endorsed is not None and post.number in (0, thread.endorsed.number):
        # Staff vouch only for the texts that they have read.
        end_endorsements([row.number])
        if context.author.is_staff:
            edited = load_thread(row.number)
            renew_entry(edited, edited.posts[thread.endorsed.number], context)
    remove_lost_quotes(update_answer(row.number, context), context)
