"""Reports of students, and what staff do with threads. No step shows a post beyond its author's audience,
except that an endorsed answer enters the FAQ.

Staff make a class thread private by hiding its first post. Replies from that time stay private.
"""

from typing import Final

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.people.accounts import user_item
from lms_cluster.classroom.permissions import ADMINISTRATOR, STAFF, STUDENT
from lms_cluster.classroom.questions.answers import endorse_tutor, reply_as_staff
from lms_cluster.classroom.questions.faq import take_back_entry, unpublish
from lms_cluster.classroom.questions.posts import HELD, HIDDEN, SHOWN, LoadedThread, change_post, load_thread
from lms_cluster.classroom.questions.questions import close_private_thread
from lms_cluster.classroom.questions.visibility import (
    existing_question,
    faq_question,
    readable_post,
    readable_question,
    readable_thread,
    require_anonymous,
    require_class_thread,
)
from lms_cluster.classroom.rules_versions import FAQ_MODERATION_VERSION
from lms_cluster.classroom.threads.answers import (
    end_endorsements,
    endorse_reply,
    public_replies,
    remove_lost_quotes,
    restore_entry,
    update_answer,
)
from lms_cluster.classroom.threads.marks import (
    add_followers,
    announce_change,
    announce_post,
    announce_text,
    followers,
    take_back_post,
)
from lms_cluster.classroom.times import HOUR_MS
from lms_cluster.classroom.validation import require_text
from lms_cluster.errors import invalid_field, lms_error
from protos import lms_pb2 as lms
from protos.effects import POST_FOR_CLASS
from protos.limits import REPORT_REASON_CHARACTERS_MAX, REVEAL_REASON_CHARACTERS_MAX
from storage.state.events import Audience
from storage.state.models.forum import PostReport
from storage.state.models.people import ErasedUser, User
from storage.state.models.threads import Post, Thread
from storage.state.models.tutor import Endorsement

REPORTS_AN_HOUR: Final = 10

declare_event(
    lms.EVENT_KIND_THREAD_MODERATED,
    of=lms.KIND_THREAD,
    mail=MailText(en="News about a thread", de="Neues zu einem Thread"),
)


@command(
    "report_post",
    posted="post_report",
    roles=STUDENT,
    action="report posts",
    label="somebody reports a post",
    has_effects=False,
    audit=AuditPolicy.NAMELESS,
)
def report_post(data: lms.NewPostReport, context: ApplyContext) -> lms.PostResponse:
    """Staff are notified of the first open report. A student's second one counts only after an edit."""
    thread, reporter = readable_thread(data.thread_id, context), context.author.username
    require_class_thread(thread)
    post = readable_post(thread, data.post, context.author)
    require_text("reason", data.reason, REPORT_REASON_CHARACTERS_MAX, optional=True)
    own = PostReport.select().where(PostReport.reporter == reporter)
    of_post = (PostReport.thread == thread.row.number) & (PostReport.post == post.number)
    if not own.where(of_post, PostReport.reported_ms >= post.edited_ms).exists():
        if own.where(PostReport.reported_ms > context.now_ms - HOUR_MS).count() >= REPORTS_AN_HOUR:
            raise lms_error("TOO_MANY_REPORTS", max=REPORTS_AN_HOUR)
        if not PostReport.select().where(of_post, PostReport.is_open).exists():
            context.notify(lms.EVENT_KIND_THREAD_NEEDS_REVIEW, thread.id, Audience.INSTRUCTORS, reporter)
        PostReport.delete().where(of_post, PostReport.reporter == reporter).execute()
        PostReport.create(
            thread=thread.row,
            post=post.number,
            reporter=reporter,
            reason=data.reason,
            reported_ms=context.now_ms,
        )
    return context.accepted(lms.Item(id=thread.id))


@command(
    "moderate_thread",
    posted="moderation",
    roles=STAFF,
    action="moderate threads",
    label="{author} moderates a thread",
    correctable=True,
)
def moderate_thread(data: lms.NewModeration, context: ApplyContext) -> lms.PostResponse:
    thread = readable_thread(data.thread_id, context)
    post = readable_post(thread, data.post, context.author)
    is_approval = data.action in (lms.MODERATION_ENDORSE, lms.MODERATION_SHOW)
    if is_approval and post.author_id is not None and data.text not in ("", post.text):
        raise lms_error("POST_CHANGED")
    match data.action:
        case lms.MODERATION_ENDORSE:
            _endorse(thread, post, context)
        case lms.MODERATION_UNENDORSE:
            _unendorse(thread, context)
        case lms.MODERATION_PUBLISH | lms.MODERATION_UNPUBLISH if context.version >= FAQ_MODERATION_VERSION:
            return _change_faq(thread.id, data, context)
        case lms.MODERATION_PIN | lms.MODERATION_UNPIN:
            require_class_thread(thread)
            thread.change(pinned=data.action == lms.MODERATION_PIN)
        case lms.MODERATION_CLOSE:
            _close(thread)
        case lms.MODERATION_REOPEN:
            thread.change(resolved=False, merged_into=0)
        case lms.MODERATION_MERGE:
            _merge(thread, readable_thread(data.merge_into, context), context)
        case lms.MODERATION_HIDE:
            _hide(thread, post, context)
        case lms.MODERATION_SHOW:
            _show(thread, post, data.text, context)
        case _:
            raise invalid_field("action", "UNKNOWN_THREAD_OPTION")
    if thread.row.for_class:
        update_answer(thread.row.number, context)
    announce_change(thread, context, to_class=thread.is_public and post.state == SHOWN)
    context.detail = f"{lms.Moderation.Name(data.action).removeprefix('MODERATION_')} {post.number}"
    return context.accepted(lms.Item(id=thread.id))


def _endorse(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    row = thread.row
    if post.author_id is None:
        endorse_tutor(row, context)
        return
    if row.private:
        raise lms_error("QUESTION_PRIVATE", question=thread.id)
    if not (post in public_replies(thread) if row.for_class else post.is_staff_reply):
        raise lms_error("NOT_AN_ANSWER")
    if post.outdated:
        raise lms_error("ANSWER_OUTDATED")
    if post != thread.endorsed:
        endorse_reply(thread, post, context)
        _tell_author(thread, post, context)


def _unendorse(thread: LoadedThread, context: ApplyContext) -> None:
    end_endorsements([thread.row.number])
    Endorsement.delete().where(Endorsement.thread == thread.row).execute()
    if thread.entry is not None:
        take_back_entry(thread.row, context)


def _close(thread: LoadedThread) -> None:
    if thread.row.for_class or thread.row.resolved:
        thread.change(resolved=True, closed_by_asker=False)
    else:
        close_private_thread(thread.row, by_instructor=True)


def _merge(thread: LoadedThread, target: LoadedThread, context: ApplyContext) -> None:
    """No post moves, and no count changes: either could link an anonymous author to a name."""
    require_anonymous(thread.row)
    is_live = target.is_public and target.row.past_term == thread.row.past_term
    if not is_live and target.entry is None:
        raise lms_error("NO_CLASS_THREAD", question=target.id)
    if target.id == thread.id or target.row.merged_into:
        raise lms_error("MERGED_INTO_ITSELF")
    thread.change(resolved=True, closed_by_asker=False, pinned=False, merged_into=target.row.number)
    people = followers(thread)
    if is_live:
        add_followers(target.row.number, people)
    others = [each for each in people if each != context.author.username]
    context.notify_privately(lms.EVENT_KIND_THREAD_MODERATED, thread.id, others)


def _hide(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    _close_reports(thread, post)
    if post.state not in (SHOWN, HELD):
        return
    take_back_post(thread, post, context)
    change_post(post, state=HIDDEN)
    remove_lost_quotes(update_answer(thread.row.number, context), context)
    _tell_author(thread, post, context)
    if post.number == 0:
        add_followers(thread.row.number, [context.author.username])


def _show(thread: LoadedThread, post: Post, seen_text: str, context: ApplyContext) -> None:
    _close_reports(thread, post)
    if post.state not in (HELD, HIDDEN):
        return
    if seen_text != post.text:
        context.shows_to_class(POST_FOR_CLASS, post.text)
    change_post(post, state=SHOWN, **({"posted_ms": context.now_ms} if post.state == HELD else {}))
    shown = load_thread(thread.row.number)
    restore_entry(shown, context)
    (announce_post if post.state == HELD else announce_text)(shown, shown.posts[post.number], context)
    _tell_author(thread, post, context)


def _close_reports(thread: LoadedThread, post: Post) -> None:
    require_class_thread(thread)
    PostReport.update(is_open=False).where(
        PostReport.thread == thread.row, PostReport.post == post.number
    ).execute()


def _tell_author(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    if thread.row.for_class and post.author_id is not None and post.author_id != context.author.username:
        context.notify(lms.EVENT_KIND_THREAD_MODERATED, thread.id, Audience.PERSON, post.author_id)


def _change_faq(thread_id: str, data: lms.NewModeration, context: ApplyContext) -> lms.PostResponse:
    """The thread itself stays as it is."""
    if data.action == lms.MODERATION_PUBLISH:
        context.action = "answer"
        reply_as_staff(readable_question(thread_id, context.author), lms.NewReply(endorse=True), context)
    else:
        context.action = "withdraw"
        unpublish(faq_question(thread_id, context.author), context)
    return context.accepted(lms.Item(id=thread_id))


@command(
    "reveal",
    posted="reveal",
    roles=ADMINISTRATOR,
    action="learn who asked a question",
    label="an administrator looks up who asked a question",
    final="FINAL_CHANGE",
    has_effects=False,
)
def reveal(data: lms.NewReveal, context: ApplyContext) -> lms.PostResponse:
    """Shows an administrator who wrote a post. The audit record has the question and the reason."""
    require_text("reason", data.reason, REVEAL_REASON_CHARACTERS_MAX)
    thread = ids.QUERY.existing(Thread, data.query_id)
    # An author does not escape by deleting a thread.
    if not thread.for_class or ErasedUser.get_or_none(ErasedUser.user == thread.asker_id):
        thread = existing_question(data.query_id)
    require_anonymous(thread)
    context.object = ids.QUERY.id(thread.number)
    context.detail = f"#{data.post}: {data.reason}" if data.post else data.reason
    authors = {post.number: post.author_id for post in load_thread(thread.number).posts}
    if authors.get(data.post) is None:
        raise lms_error("NO_SUCH_POST", question=context.object)
    context.counts_as_change = True
    return context.accepted(user_item(User.get_by_id(authors[data.post])))
