"""The files of questions, follow-ups and answers. They never leave their thread: even an instructor's file
may be the student's photo with remarks."""

from __future__ import annotations

import re
from collections.abc import Sequence

from peewee import fn

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.files import all_attached
from lms_cluster.classroom.operations import ItemFiles
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.questions import Query, QuestionFile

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


def attach(
    query: Query,
    files: Sequence[lms.File],
    context: ApplyContext,
    *,
    follow_up_place: int | None = None,
    answer_place: int | None = None,
    shows_name: bool | None = None,
) -> None:
    """Without a place, the files belong to the question itself. `shows_name` is by default the asker's
    choice. Raises LmsError INVALID_FIELD, TOO_MANY_QUESTION_FILES."""
    if not files:
        return
    checked = all_attached(files, context, Fields())
    by_student = answer_place is None
    earlier = QuestionFile.select().where(QuestionFile.query == query)
    author = context.author.username if query.for_class else None
    own = earlier.where(QuestionFile.answer_place.is_null(by_student), QuestionFile.author == author)
    if own.count() + len(files) > THREAD_FILES_MAX:
        raise lms_error("TOO_MANY_QUESTION_FILES", max=THREAD_FILES_MAX)
    if shows_name is None:
        shows_name = query.named or query.shows_name
    first = earlier.select(fn.MAX(QuestionFile.place) + 1).scalar() or 0
    for place, file in enumerate(checked, start=first):
        QuestionFile.create(
            query=query,
            place=place,
            follow_up_place=follow_up_place,
            answer_place=answer_place,
            file=file.sha256,
            name=_neutral_name(file.name, place) if by_student and not shows_name else file.name,
            author=author,
            media_type=file.media_type,
        )


def _neutral_name(name: str, place: int) -> str:
    """Students often name a file after themselves."""
    extension = _EXTENSION.search(name)
    return f"file-{place + 1}{extension[0] if extension else ''}"


def thread_files(item: lms.Item, search: Search) -> ItemFiles:
    """Whoever reads a thread may download its files."""
    of_follow_ups = [file for follow_up in item.query.follow_ups for file in follow_up.files]
    of_answers = [file for answer in item.query.answers for file in answer.files]
    return ItemFiles([*item.query.files, *of_follow_ups, *of_answers])
