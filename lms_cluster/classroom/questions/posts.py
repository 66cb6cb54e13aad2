"""Loads threads with their posts, and adds posts.

These have their real authors. Only `visibility` turns them into something that leaves the node.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from peewee import Field, fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.past_terms import last_ended_term
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, PARAMETER, CompiledSelect
from storage.state.models.faq import HiddenEntry, KnownAnswer
from storage.state.models.threads import Post, PostKind, ShownAs, Thread
from storage.state.sets import grouped, insert_rows, next_number

SHOWN: Final = lms.POST_STATE_SHOWN
HELD: Final = lms.POST_STATE_HELD
HIDDEN: Final = lms.POST_STATE_HIDDEN
PRIVATE: Final = lms.POST_STATE_PRIVATE
REMOVED: Final = lms.POST_STATE_UNSPECIFIED
"""A deleted or erased reply, which nobody sees."""

_posts = CompiledSelect(
    Post.select().where(Post.thread.in_(LIST_PARAMETER)).order_by(Post.thread, Post.number)
)
_post_count = CompiledSelect(Post.select(fn.COUNT(Post.number)).where(Post.thread == PARAMETER))
_endorsed = CompiledSelect(
    KnownAnswer.select().where(KnownAnswer.thread.in_(LIST_PARAMETER), ~KnownAnswer.provisional)
)
_hidden = CompiledSelect(HiddenEntry.select().where(HiddenEntry.thread.in_(LIST_PARAMETER)))


@dataclass(frozen=True, slots=True)
class LoadedThread:
    row: Thread
    posts: Sequence[Post]
    entry: KnownAnswer | None
    """Its entry in the FAQ."""
    hidden_entry: HiddenEntry | None = None

    @property
    def id(self) -> str:
        return ids.QUERY.id(self.row.number)

    @property
    def is_public(self) -> bool:
        return self.row.for_class and self.row.question.state == SHOWN

    @property
    def is_locked(self) -> bool:
        """Whether the staff have closed this class thread."""
        return self.row.resolved and not self.row.closed_by_asker

    @property
    def endorsed(self) -> Post | None:
        return next(filter(self.is_endorsed, self.posts), None)

    def is_endorsed(self, post: Post) -> bool:
        """An endorsement also holds while the class cannot read the reply."""
        entry = self.entry or self.hidden_entry
        return entry is not None and entry.post == post.number

    def naming_post_of(self, student: str | None) -> Post | None:
        """The post that decides between the student's name and a pseudonym: their first one, or that with
        which staff have addressed them."""
        if student == self.row.asker_id:
            return self.posts[0]
        return next((post for post in self.posts if post.author_id == student and not post.is_answer), None)

    def change(self, **columns: object) -> None:
        """Updates the thread's row. This object keeps the earlier values."""
        Thread.update(**columns).where(Thread.number == self.row.number).execute()


def load_threads(rows: Sequence[Thread]) -> list[LoadedThread]:
    numbers = [row.number for row in rows]
    posts = posts_by_thread(numbers)
    entries = {entry.thread_id: entry for entry in _endorsed.rows(numbers)}
    hidden = {entry.thread_id: entry for entry in _hidden.rows(numbers)}
    for row in rows:
        row.question = posts[row.number][0]
    return [
        LoadedThread(row, posts[row.number], entries.get(row.number), hidden.get(row.number)) for row in rows
    ]


def load_thread(number: int) -> LoadedThread:
    return load_threads([Thread.get_by_id(number)])[0]


def posts_by_thread(numbers: Iterable[int]) -> Mapping[int, list[Post]]:
    return grouped((post.thread_id, post) for post in _posts.rows(list(numbers)))


def posts_of(thread: Thread, *kinds: PostKind) -> list[Post]:
    """Returns the thread's posts of these kinds, oldest first."""
    return [post for post in _posts.rows([thread.number]) if post.kind in kinds]


def answer_place(post: Post, posts: Sequence[Post]) -> int:
    """Returns the index of a post among the answers of its thread. Its earlier texts are stored by that."""
    return sum(earlier.is_answer and earlier.number < post.number for earlier in posts)


def create_thread(
    asker: str,
    text: str,
    now_ms: int,
    *,
    shown_as: ShownAs = ShownAs.PSEUDONYM,
    state: int = SHOWN,
    **columns: object,
) -> Thread:
    """Stores a thread with its first post."""
    thread = Thread.create(asker=asker, **columns)
    thread.question = Post.create(
        thread=thread.number,
        number=0,
        kind=PostKind.FIRST,
        author=asker,
        shown_as=shown_as,
        state=state,
        posted_ms=now_ms,
        text=text,
    )
    return thread


def start_private_threads(
    students: Sequence[str], text: str, audience: int, context: ApplyContext, subject_id: str = ""
) -> list[int]:
    """Stores a thread for each student, with a first post of the command's author. Returns their numbers."""
    askers = list(enumerate(students, start=next_number(Thread)))
    thread: dict[Field, object] = {
        Thread.audience: audience,
        Thread.subject_id: subject_id,
        Thread.answered: True,
        Thread.private: True,
        Thread.after_term: last_ended_term(context),
    }
    insert_rows((Thread.number, Thread.asker, *thread), ((*key, *thread.values()) for key in askers))
    add_to_each([(number, 0) for number, _ in askers], PostKind.FIRST, text, context)
    return [number for number, _ in askers]


def add_to_each(keys: Iterable[tuple[int, int]], kind: PostKind, text: str, context: ApplyContext) -> None:
    """Stores the same named post in many threads. Each key has the numbers of a thread and its new post."""
    post: dict[Field, object] = {
        Post.kind: kind,
        Post.author: context.author.username,
        Post.shown_as: ShownAs.NAME,
        Post.posted_ms: context.now_ms,
        Post.text: text,
    }
    insert_rows((Post.thread, Post.number, *post), ((*key, *post.values()) for key in keys))


def add_reply(
    thread: Thread,
    kind: PostKind,
    text: str,
    context: ApplyContext,
    *,
    shows_name: bool = True,
    state: int = SHOWN,
) -> Post:
    ((number,),) = _post_count.tuples(thread.number)
    return Post.create(
        thread=thread.number,
        number=number,
        kind=kind,
        author=None if kind == PostKind.TUTOR else context.author.username,
        shown_as=ShownAs.NAME if shows_name else ShownAs.PSEUDONYM,
        state=state,
        posted_ms=context.now_ms,
        text=text,
    )


def change_post(post: Post, **columns: object) -> None:
    """Updates the post's row. The object keeps the earlier values."""
    Post.update(**columns).where(Post.thread == post.thread_id, Post.number == post.number).execute()
