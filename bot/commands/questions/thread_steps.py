"""What one tap does to a thread or a post, and who is offered it."""

from dataclasses import dataclass
from enum import Enum
from hashlib import sha256

from bot.chat import Chat
from bot.client import (
    NewModeration,
    NewPostDeletion,
    NewPostEdit,
    NewPostReport,
    NewResolution,
    NewThreadMark,
    PostState,
    Receipt,
    Thread,
    ThreadAudience,
    ThreadPost,
)
from bot.client.reads import forget_reads
from bot.core.i18n import _
from bot.core.messages import Button, Role
from bot.replies import button


class ThreadStep(Enum):
    FOLLOW = "follow"
    UNFOLLOW = "unfollow"
    EDIT = "edit"
    DELETE = "delete"
    REPORT = "report"
    ENDORSE = "endorse"
    UNENDORSE = "unendorse"
    PIN = "pin"
    UNPIN = "unpin"
    CLOSE = "close"
    REOPEN = "reopen"
    MERGE = "merge"
    HIDE = "hide"
    SHOW = "show"


VOUCHING = frozenset({ThreadStep.ENDORSE, ThreadStep.SHOW})
"""These are only for the text that the user has read."""


@dataclass(frozen=True, slots=True)
class StepOffer:
    step: ThreadStep
    label: str

    def button(self, thread: Thread, post: ThreadPost) -> Button:
        seen = [f"seen={text_digest(post)}"] if self.step in VOUCHING else []
        return button(self.label, "thread", thread.id, self.step.value, f"post={post.number}", *seen)


def text_digest(post: ThreadPost) -> str:
    return sha256(post.text.encode()).hexdigest()[:16]


def steps_of_thread(role: Role, thread: Thread) -> list[StepOffer]:
    if thread.excerpt:
        return []
    is_staff, is_public = role is Role.INSTRUCTOR, thread.audience is ThreadAudience.CLASS
    moderates = is_staff and thread.started_for_class
    may_follow = thread.started_for_class and is_public and not thread.merged_into
    may_merge = is_staff and not thread.merged_into and thread.audience is not ThreadAudience.INSTRUCTORS
    may_delete = not is_staff and is_public and any(each.own for each in thread.posts)
    follow = _("Follow") if is_staff or thread.own or thread.posts[0].by_staff else _("Me too")
    is_withdrawn = thread.is_withdrawn and not thread.merged_into
    reopen = _("Undo the merge") if thread.merged_into else _("Reopen")
    return _offered(
        (may_follow and not thread.following, ThreadStep.FOLLOW, follow),
        (may_follow and thread.following, ThreadStep.UNFOLLOW, _("Stop following")),
        (moderates and is_public and not thread.pinned, ThreadStep.PIN, _("Pin")),
        (moderates and thread.pinned, ThreadStep.UNPIN, _("Unpin")),
        (
            is_staff and thread.closed and not is_withdrawn and not thread.time_request,
            ThreadStep.REOPEN,
            reopen,
        ),
        (may_merge, ThreadStep.MERGE, _("Merge")),
        (may_delete, ThreadStep.DELETE, _("Delete my posts")),
    )


def steps_of_post(role: Role, thread: Thread, post: ThreadPost) -> list[StepOffer]:
    edit = (post.may_edit, ThreadStep.EDIT, _("Edit"))
    if thread.excerpt or not thread.started_for_class:
        return _offered(edit)
    is_shown, is_held = post.state is PostState.SHOWN, post.state is PostState.HELD
    is_public = is_shown and thread.audience is ThreadAudience.CLASS
    if role is not Role.INSTRUCTOR:
        return _offered(
            edit, (is_public and bool(post.text) and not post.own, ThreadStep.REPORT, _("Report this post"))
        )
    return _offered(
        (is_held, ThreadStep.SHOW, _("Approve")),
        (is_shown and bool(post.reports), ThreadStep.SHOW, _("Keep the post")),
        (is_public and post.number > 0 and not post.endorsed, ThreadStep.ENDORSE, _("Endorse")),
        (post.endorsed, ThreadStep.UNENDORSE, _("Remove the endorsement")),
        (is_shown or is_held, ThreadStep.HIDE, _("Hide") if post.number else _("Make private")),
        (post.state is PostState.HIDDEN, ThreadStep.SHOW, _("Show to the class")),
        edit,
    )


def _offered(*steps: tuple[bool, ThreadStep, str]) -> list[StepOffer]:
    return [StepOffer(step, label) for applies, step, label in steps if applies]


async def take_step(chat: Chat, thread_id: str, step: ThreadStep, post: int, text: str) -> Receipt[str]:
    """`text` is the new text, the reason of a report, the id to merge into, or the post as it was read."""
    lms, request_id = chat.lms, chat.request_id
    match step:
        case ThreadStep.FOLLOW | ThreadStep.UNFOLLOW:
            return await lms.post(
                request_id, NewThreadMark(thread_id=thread_id, follow=step is ThreadStep.FOLLOW)
            )
        case ThreadStep.EDIT:
            return await lms.post(request_id, NewPostEdit(thread_id=thread_id, post=post, text=text))
        case ThreadStep.DELETE:
            forget_reads()
            return await lms.post(request_id, NewPostDeletion(thread_id=thread_id))
        case ThreadStep.REPORT:
            return await lms.post(request_id, NewPostReport(thread_id=thread_id, post=post, reason=text))
        case ThreadStep.CLOSE:
            return await lms.post(request_id, NewResolution(query_id=thread_id))
    seen, into = text if step in VOUCHING else "", text if step is ThreadStep.MERGE else ""
    return await lms.post(
        request_id,
        NewModeration(thread_id=thread_id, action=step.value, post=post, text=seen, merge_into=into),
    )


def outcome_of(step: ThreadStep, post: int) -> str:
    return {
        ThreadStep.FOLLOW: _("You will be notified of replies."),
        ThreadStep.UNFOLLOW: _("You will not be notified of replies."),
        ThreadStep.EDIT: _("Updated your post."),
        ThreadStep.DELETE: _("Deleted your posts."),
        ThreadStep.REPORT: _("The staff will review the post. Nobody sees who reported it."),
        ThreadStep.ENDORSE: _("The answer is in the FAQ, and the tutor can quote it."),
        ThreadStep.UNENDORSE: _("The answer is no longer endorsed."),
        ThreadStep.PIN: _("The thread is pinned."),
        ThreadStep.UNPIN: _("The thread is unpinned."),
        ThreadStep.CLOSE: _("The thread is closed."),
        ThreadStep.REOPEN: _("The thread is open."),
        ThreadStep.MERGE: _("The thread is merged, and its followers are notified."),
        ThreadStep.HIDE: _("The post is hidden from the class.") if post else _("The thread is private."),
        ThreadStep.SHOW: _("The post is visible to the class."),
    }[step]
