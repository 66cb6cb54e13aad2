"""What each person has read and follows, and who is notified of a post."""

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.events import MailText, declare_event
from lms_cluster.classroom.operations import AuditPolicy, command
from lms_cluster.classroom.permissions import STAFF, STUDENT, current_rights
from lms_cluster.classroom.questions.posts import HELD, SHOWN, LoadedThread
from lms_cluster.classroom.questions.visibility import readable_thread, require_class_thread, seen_posts
from lms_cluster.classroom.quizzes.forum_pause import authors_pause
from lms_cluster.classroom.threads.forum import change_forum
from lms_cluster.classroom.times import instant_ms
from protos import lms_pb2 as lms
from storage.state.events import Audience
from storage.state.models.forum import AllThreadsRead, ThreadMark
from storage.state.models.people import User
from storage.state.models.threads import Post
from storage.state.sets import among, insert_rows, records, values

declare_event(
    lms.EVENT_KIND_THREAD_NEEDS_REVIEW,
    of=lms.KIND_THREAD,
    mail=MailText(en="A post waits for review", de="Ein Beitrag wartet auf Prüfung"),
)
declare_event(
    lms.EVENT_KIND_THREAD_REPLIED,
    of=lms.KIND_THREAD,
    mail=MailText(en="A reply for you", de="Eine Antwort für dich"),
)


def own_mark(number: int, context: ApplyContext) -> ThreadMark:
    """Returns the author's row for the thread, and creates it if necessary."""
    key = {"user": context.author.username, "thread": number}
    return ThreadMark.get_or_none(**key) or ThreadMark.create(**key)


@command(
    "mark_thread",
    posted="thread_mark",
    roles=STUDENT | STAFF,
    action="follow threads",
    label="somebody reads a thread",
    correctable=True,
    has_effects=False,
    audit=AuditPolicy.NOT,
)
def mark_thread(data: lms.NewThreadMark, context: ApplyContext) -> lms.PostResponse:
    reader = context.author
    read_ms = min(instant_ms(data.read_until) or context.now_ms, context.now_ms)
    if data.read and not data.thread_id:
        if pause := authors_pause(context):
            read_ms = min(read_ms, pause.since_ms - 1)  # the threads that wait stay unread
        AllThreadsRead.delete().where(AllThreadsRead.user == reader.username).execute()
        AllThreadsRead.create(user=reader.username, read_ms=max(read_ms, 0))
        return context.accepted()
    thread = readable_thread(data.thread_id, context)
    mark = own_mark(thread.row.number, context)
    if data.read:
        mark.read_ms = max(mark.read_ms, read_ms)
    if data.HasField("follow"):
        require_class_thread(thread)
        mark.follows = data.follow
        mark.me_too = data.follow and not reader.is_staff and reader.username != thread.row.asker_id
    mark.save()
    return context.accepted(lms.Item(id=thread.id))


def followers(thread: LoadedThread) -> list[str]:
    """Those who follow the thread and can read it."""
    if not thread.row.for_class:
        return [thread.row.asker_id] if thread.row.asker.role in STUDENT else []
    return _followers_who_see(thread, thread.posts[0])


def _followers_who_see(thread: LoadedThread, post: Post) -> list[str]:
    following = User.select().join(ThreadMark).order_by(User.username)
    following = following.where(ThreadMark.thread == thread.row.number, ThreadMark.follows, ~User.disabled)
    alone = LoadedThread(thread.row, [post], None)
    return [user.username for user in records(following) if seen_posts(alone, current_rights(user))]


def add_followers(number: int, usernames: list[str]) -> None:
    marked = (ThreadMark.thread == number) & among(ThreadMark.user, usernames)
    ThreadMark.update(follows=True).where(marked).execute()
    known = set(values(ThreadMark.select(ThreadMark.user).where(marked)))
    columns = ThreadMark.user, ThreadMark.thread, ThreadMark.follows
    insert_rows(columns, [(username, number, True) for username in usernames if username not in known])


def announce_post(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    """Adds the events for a post in a class thread that was just written or approved."""
    actor = context.author.username
    if post.state == HELD:
        context.notify(lms.EVENT_KIND_THREAD_NEEDS_REVIEW, thread.id, Audience.INSTRUCTORS, actor)
    elif post.number == 0:
        context.notify(lms.EVENT_KIND_THREAD_STARTED, thread.id, Audience.COURSE, actor)
    else:
        others = [each for each in _followers_who_see(thread, post) if each not in (post.author_id, actor)]
        context.notify_privately(lms.EVENT_KIND_THREAD_REPLIED, thread.id, others)
    announce_text(thread, post, context)


def announce_text(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    """Tells open pages of a new or changed text."""
    is_public = thread.is_public and post.state == SHOWN
    announce_change(thread, context, to_class=is_public)
    if is_public and context.author.is_staff:
        change_forum(disclosed_ms=context.now_ms)


def take_back_post(thread: LoadedThread, post: Post, context: ApplyContext) -> None:
    """Call it before the post is hidden or edited. The class must not learn of a post that it cannot read."""
    if thread.is_public and post.state != SHOWN:
        return
    is_for_class = thread.is_public or thread.entry is not None
    context.take_back(thread.id, readers=None if is_for_class else [thread.row.asker_id])


def announce_change(thread: LoadedThread, context: ApplyContext, *, to_class: bool) -> None:
    if thread.row.for_class:
        audience = Audience.COURSE if to_class else Audience.INSTRUCTORS
        context.notify(lms.EVENT_KIND_THREAD_CHANGED, thread.id, audience, context.author.username)
