"""The files of posts. They never leave their thread: even an instructor's file
may be the student's photo with remarks."""

import re
from collections.abc import Mapping, Sequence

from peewee import fn

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.files import all_attached, file_message
from lms_cluster.classroom.operations import ItemFiles
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.files import StoredFile
from storage.state.models.threads import IS_ANSWER, Post, PostFile, Thread
from storage.state.sets import grouped

THREAD_FILES_MAX = 20
"""Each student may attach so many files to one thread, and the staff as many."""
_EXTENSION = re.compile(
    r"\.(?:jpe?g|png|gif|webp|hei[cf]|avif|tiff?|bmp|svg"
    r"|og[ag]|opus|mp[34]|m4a|aac|wav|flac|mov|webm|mkv"
    r"|pdf|docx?|xlsx?|pptx?|od[pst]|rtf|pages|txt|[qr]?md|tex|html?|[ct]sv|json|xml|ya?ml|toml|log"
    r"|py|ipynb|[chmr]|[ch]pp|cs|java|kt|swift|[jt]sx?|css|go|rs|rb|php|hs|sql|sh"
    r"|zip|tar|t?gz|7z|rar)\Z",
    re.ASCII | re.IGNORECASE,
)
"""A neutral name keeps only the extensions of known formats: any other may be a name, as in "hw.amara". Apply
depends on this list."""
_files = CompiledSelect(
    PostFile.select(PostFile, StoredFile)
    .join(StoredFile)
    .where(PostFile.thread.in_(LIST_PARAMETER))
    .order_by(PostFile.thread, PostFile.place)
)


def attach(thread: Thread, post: Post, files: Sequence[lms.File], context: ApplyContext) -> None:
    """Raises LmsError INVALID_FIELD, TOO_MANY_QUESTION_FILES."""
    if not files:
        return
    checked = all_attached(files, context, Fields())
    earlier = PostFile.select().where(PostFile.thread == thread)
    author = context.author.username if thread.for_class else None
    of_side = Post.select(Post.number).where(
        Post.thread == thread, IS_ANSWER if post.is_answer else ~IS_ANSWER
    )
    own = earlier.where(PostFile.post.in_(of_side), PostFile.author == author)
    if own.count() + len(files) > THREAD_FILES_MAX:
        raise lms_error("TOO_MANY_QUESTION_FILES", max=THREAD_FILES_MAX)
    first = earlier.select(fn.MAX(PostFile.place) + 1).scalar() or 0
    for place, file in enumerate(checked, start=first):
        PostFile.create(
            thread=thread,
            place=place,
            post=post.number,
            file=file.sha256,
            name=file.name if post.shows_name else _neutral_name(file.name, place),
            author=author,
            media_type=file.media_type,
        )


def files_by_post(threads: Sequence[int]) -> Mapping[tuple[int, int], list[lms.File]]:
    """The keys have the numbers of a thread and a post."""
    return grouped(((row.thread_id, row.post), file_message(row)) for row in _files.rows(list(threads)))


def _neutral_name(name: str, place: int) -> str:
    """Students often name a file after themselves."""
    extension = _EXTENSION.search(name)
    return f"file-{place + 1}{extension[0] if extension else ''}"


def thread_files(item: lms.Item, search: Search) -> ItemFiles:
    """Whoever reads a thread may download its files."""
    of_follow_ups = [file for follow_up in item.query.follow_ups for file in follow_up.files]
    of_answers = [file for answer in item.query.answers for file in answer.files]
    return ItemFiles([*item.query.files, *of_follow_ups, *of_answers])
