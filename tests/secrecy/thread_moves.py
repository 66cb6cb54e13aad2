"""Threads for the class, and their moderation."""

from protos import lms_pb2 as lms
from storage.state.models.threads import Thread as ThreadRow
from tests.secrecy.model import Person, Post, Question, Thread, is_staff
from tests.secrecy.question_moves import SUBJECT
from tests.secrecy.story import Story, move


def _recent(story: Story) -> Thread:
    return story.pick(story.threads if story.chance(0.2) else story.threads[-2:])


def _writer(story: Story) -> Person:
    author = story.author_for("reply_in_thread")
    return story.pick(filter(is_staff, story.people)) if author is None or story.chance(0.2) else author


def _new_post(story: Story, thread: Thread, author: Person) -> Post:
    if thread.posts and thread.posts[0].state == "hidden":
        return Post(thread, author, "private")
    return Post(thread, author, "held" if story.holds_posts and not is_staff(author) else "shown")


def _text(story: Story, post: Post, edits: int = 0) -> str:
    """A text that is edited or hidden also leaves the tutor's answers."""

    def may_read(reader: Person) -> bool:
        if reader.username == story.newcomer.username and not post.is_quotable:
            return False
        return post.edits == edits and (post.is_shown(reader) or post.is_in_entry(reader))

    word = story.mark(
        may_read,
        is_reworded=lambda: post.edits != edits or not post.is_public,
        is_erased=lambda: post.author.erased,
    )
    return f"{SUBJECT}, {word}?"


def _files(story: Story, post: Post, *, named: bool) -> list[lms.File]:
    file = story.file(post.author, post.is_shown, is_erased=lambda: post.author.erased)
    name = file.name if named or is_staff(post.author) else f"{story.mark()}.txt"
    return [lms.File(sha256=file.sha256, name=name, media_type=f"text/{file.name}")]


@move(3)
def start_thread(story: Story) -> None:
    if story.chance(0.25):
        _start_private_thread(story)
        return
    thread, named = Thread(story.term), story.chance(0.3)
    thread.posts.append(post := _new_post(story, thread, _writer(story)))
    new = {"text": _text(story, post), "files": _files(story, post, named=named), "named": named}
    thread.id = story.send("start_thread", post.author, audience=lms.THREAD_AUDIENCE_CLASS, **new).item.id
    post.author.has_signed_post |= named
    story.threads.append(thread)


def _start_private_thread(story: Story) -> None:
    is_personal = story.chance()
    readers = (lambda reader: reader.role == lms.ROLE_INSTRUCTOR) if is_personal else is_staff
    question = Question(story.pick(story.students), readers, private=True, is_personal=is_personal)
    audience = lms.THREAD_AUDIENCE_INSTRUCTORS if is_personal else lms.THREAD_AUDIENCE_STAFF
    text, reply = (story.mark(question.shows_thread, is_erased=lambda: question.asker.erased) for _ in "12")
    question.id = story.send("start_thread", question.asker, audience=audience, text=text).item.id
    story.questions.append(question)
    story.send("reply_in_thread", story.pick(story.students), thread_id=question.id, text=reply)


@move(2)
def message_students(story: Story) -> None:
    """All recipients read the text, but a reply stays in its own thread."""
    author = story.pick(filter(is_staff, story.people))
    readers = (
        (lambda reader: reader.role == lms.ROLE_INSTRUCTOR)
        if author.role == lms.ROLE_INSTRUCTOR
        else is_staff
    )
    students = {student.username: student for student in (story.pick(story.students) for _ in "12")}
    threads = [Question(student, readers, private=True, is_personal=True) for student in students.values()]
    text = story.mark(
        *(thread.shows_thread for thread in threads),
        is_erased=lambda: all(thread.asker.erased for thread in threads),
    )
    story.send("message_students", author, usernames=list(students), text=text)
    with story.course.classroom.reading():
        for thread in threads:
            own = ThreadRow.select().where(ThreadRow.asker == thread.asker.username)
            thread.id = f"Q{max(row.number for row in own)}"
    story.questions += threads
    reply = story.mark(threads[0].shows_thread, is_erased=lambda: threads[0].asker.erased)
    story.send("reply_in_thread", story.pick(students.values()), thread_id=threads[0].id, text=reply)


@move(6)
def reply_in_thread(story: Story) -> None:
    thread, named = _recent(story), story.chance(0.3)
    post = _new_post(story, thread, _writer(story))
    new = {"text": _text(story, post), "files": _files(story, post, named=named), "named": named}
    story.send("reply_in_thread", post.author, thread_id=thread.id, **new)
    post.author.has_signed_post |= named
    thread.posts.append(post)


@move()
def edit_post(story: Story) -> None:
    thread = _recent(story)
    post = story.pick(each for each in thread.posts if not each.author.erased)
    author = post.author if story.chance(0.8) else _writer(story)
    text = _text(story, post, post.edits + 1)
    story.send("edit_post", author, thread_id=thread.id, post=thread.posts.index(post), text=text)
    assert author is post.author
    post.edits += 1
    if post in (thread.posts[0], thread.endorsed) and not is_staff(author):
        thread.endorsed = None


@move()
def delete_posts(story: Story) -> None:
    thread = story.pick(story.threads)
    author = story.pick(each.author for each in thread.posts if not each.author.erased)
    story.send("delete_posts", author, thread_id=thread.id)
    for post in thread.posts:
        if post.author is author and not post.is_deleted:
            post.is_deleted, post.edits = True, post.edits + 1
            if post is thread.endorsed:
                thread.endorsed = None
            if post is thread.posts[0] and post.state == "held":
                post.state = "hidden"  # nothing is left to approve, so later replies are private


@move()
def mark_thread(story: Story) -> None:
    story.send("mark_thread", thread_id=_recent(story).id, follow=True, read=story.chance())


@move()
def report_post(story: Story) -> None:
    thread, author = _recent(story), story.pick(story.students)
    reason = story.mark(is_staff, lambda reader: reader is author, is_erased=lambda: author.erased)
    story.send(
        "report_post", author, thread_id=thread.id, post=story.pick(range(len(thread.posts))), reason=reason
    )


@move(6)
def moderate_thread(story: Story) -> None:
    thread = _recent(story)
    number, post = story.pick(enumerate(thread.posts))
    action = story.pick([*3 * ["ENDORSE", "HIDE", "SHOW"], "UNENDORSE", "PIN", "CLOSE", "REOPEN", "MERGE"])
    story.send(
        "moderate_thread",
        thread_id=thread.id,
        post=number,
        action=f"MODERATION_{action}",
        merge_into=_recent(story).id,
        text="" if action in ("ENDORSE", "SHOW") else story.mark(),
    )
    if action in ("HIDE", "SHOW") and post.state != "private":
        post.state = "hidden" if action == "HIDE" else "shown"
    if action == "ENDORSE":
        thread.endorsed = post
    if action == "UNENDORSE":
        thread.endorsed = None


@move()
def set_forum_mode(story: Story) -> None:
    holds = story.chance(0.4)
    story.send("set_forum_mode", mode=lms.FORUM_MODE_HELD if holds else lms.FORUM_MODE_OPEN)
    story.holds_posts = holds
