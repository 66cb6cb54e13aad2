"""Whether students may post to the class, and what follows from it for a thread."""

from collections.abc import Iterator, Mapping
from typing import Final

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.effect import Effect
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.permissions import INSTRUCTOR, Principal
from lms_cluster.classroom.questions.posts import HIDDEN, SHOWN, LoadedThread
from lms_cluster.classroom.questions.visibility import is_about_feedback
from lms_cluster.classroom.quizzes.forum_pause import forum_pause
from lms_cluster.classroom.reversal import Keys, Restorable, reverse_of
from lms_cluster.errors import invalid_field
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.forum import Forum, PostReport
from storage.state.models.personal_messages import TimeRequest, UnmatchedAnswer
from storage.state.models.threads import Post
from storage.state.sets import among

FORUM_ID: Final = "forum"
_MODES: Final = {lms.FORUM_MODE_OPEN: "open", lms.FORUM_MODE_HELD: "held", lms.FORUM_MODE_OFF: "off"}


def forum_mode() -> lms.ForumMode.ValueType:
    row = Forum.get_or_none(Forum.id == 1)
    return lms.FORUM_MODE_OPEN if row is None else lms.ForumMode.ValueType(row.mode)


def forum_mode_of(search: Search) -> lms.ForumMode.ValueType:
    """Posts are off for a reader whose time limit runs."""
    return lms.FORUM_MODE_OFF if forum_pause(search.principal.username, search.now_ms) else forum_mode()


def change_forum(**columns: int) -> None:
    if not Forum.update(**columns).execute():
        Forum.create(id=1, **columns)


@command(
    "set_forum_mode",
    posted="forum_mode",
    roles=INSTRUCTOR,
    action="turn class threads on or off",
    label="the setting for class threads is changed",
    has_effects=False,
)
def set_forum_mode(data: lms.NewForumMode, context: ApplyContext) -> lms.PostResponse:
    if data.mode not in _MODES:
        raise invalid_field("mode", "UNKNOWN_THREAD_OPTION")
    change_forum(mode=data.mode)
    context.detail = _MODES[data.mode]
    context.notify(lms.EVENT_KIND_THREAD_CHANGED, FORUM_ID, Audience.COURSE, context.author.username)
    return context.accepted(lms.Item(id=FORUM_ID))


def _restore_mode(earlier: Mapping[str, lms.ForumMode.ValueType], context: ApplyContext) -> None:
    set_forum_mode(lms.NewForumMode(mode=earlier[FORUM_ID]), context)


MODE = Restorable(
    "forum_mode", lambda _: {FORUM_ID: forum_mode()}, _restore_mode, lambda _: [Effect("RESTORES_FORUM_MODE")]
)


@reverse_of("set_forum_mode")
def _set_forum_mode_values(data: lms.NewForumMode, context: ApplyContext) -> Iterator[Keys]:
    yield MODE.at([FORUM_ID])


def may_reply(thread: LoadedThread, reader: Principal, mode: int) -> bool:
    row = thread.row
    if reader.is_staff:
        return not (row.for_class and row.past_term)
    if row.past_term or is_about_feedback(row):
        return False
    return not row.for_class or (
        not thread.is_locked and (mode != lms.FORUM_MODE_OFF or row.question.state == HIDDEN)
    )


def is_reported(thread: LoadedThread, posts: list[int]) -> bool:
    """Whether staff have yet to decide on a report. Until then, a student cannot change the post."""
    reports = PostReport.select().where(PostReport.thread == thread.row.number, PostReport.is_open)
    return bool(reports.where(among(PostReport.post, posts)).exists())


def may_edit(thread: LoadedThread, post: Post, reader: Principal, mode: int) -> bool:
    """An edit must not bring a text past the staff, nor change what they or the tutor have acted on."""
    row = thread.row
    if post.author_id != reader.username or not post.text or (row.past_term and not reader.is_staff):
        return False
    if reader.is_staff:
        return post.shows_name
    if row.for_class:
        return post.state != SHOWN or (mode == lms.FORUM_MODE_OPEN and not thread.is_locked)
    is_answered = any(later.is_staff_reply for later in thread.posts[post.number :])
    if is_answered or post.number > 0:
        return not is_answered
    if row.recipient == lms.RECIPIENT_TUTOR or thread.entry is not None:
        return False
    parts = (TimeRequest, UnmatchedAnswer) if row.is_personal else ()
    return not any(part.get_or_none(part.thread == row.number) for part in parts)
