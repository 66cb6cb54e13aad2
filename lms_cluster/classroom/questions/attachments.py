"""The files of questions, follow-ups and answers. They never leave their thread: even an instructor's file
may be the student's photo with remarks."""

from __future__ import annotations

import re
from collections.abc import Sequence

from peewee import JOIN, Case, fn

from lms_cluster.classroom.context import ApplyContext, Search
from lms_cluster.classroom.files import all_attached
from lms_cluster.classroom.operations import ItemFiles
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.models.questions import FollowUp, Query, QuestionFile
from storage.state.models.submissions import Submission, SubmissionFile
from storage.state.sets import values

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
    choice. Raises LmsError INVALID_FIELD, TOO_MANY_QUESTION_FILES, FILE_SHOWS_AUTHOR."""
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
    if by_student:
        _require_unlinked(query, checked, context.author.username, shows_name=shows_name)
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


def _require_unlinked(query: Query, files: Sequence[lms.File], student: str, *, shows_name: bool) -> None:
    """The same file under a name and under a pseudonym shows whose that is. Only the student's own files are
    compared, and one of the threads must be for the class: the released calls take any file."""
    of_reply = (FollowUp.query == QuestionFile.query) & (FollowUp.place == QuestionFile.follow_up_place)
    is_named = Case(None, [(FollowUp.author.is_null(), Query.named | Query.shows_name)], FollowUp.shows_name)
    same = QuestionFile.select(QuestionFile.file).join(Query).join(FollowUp, JOIN.LEFT_OUTER, on=of_reply)
    same = same.where(
        QuestionFile.file.in_([file.sha256 for file in files]),
        QuestionFile.answer_place.is_null(),
        fn.COALESCE(QuestionFile.author, Query.asker) == student,
        is_named != shows_name,
    )
    _refuse(files, values(same if query.for_class else same.where(Query.for_class)))


def require_not_handed_in(files: Sequence[lms.File], student: str) -> None:
    """For a post under a pseudonym. A later hand-in is never refused. Raises LmsError FILE_SHOWS_AUTHOR."""
    if not files:
        return
    own = Submission.select(fn.COALESCE(Submission.team_submission, Submission.number))
    handed_in = SubmissionFile.select(SubmissionFile.file).where(
        SubmissionFile.file.in_([file.sha256 for file in files]),
        SubmissionFile.submission.in_(own.where(Submission.student == student)),
    )
    _refuse(files, values(handed_in))


def _refuse(files: Sequence[lms.File], linked: Sequence[str]) -> None:
    if name := next((file.name for file in files if file.sha256 in linked), ""):
        raise lms_error("FILE_SHOWS_AUTHOR", name=name)


def _neutral_name(name: str, place: int) -> str:
    """Students often name a file after themselves."""
    extension = _EXTENSION.search(name)
    return f"file-{place + 1}{extension[0] if extension else ''}"


def thread_files(item: lms.Item, search: Search) -> ItemFiles:
    """Whoever reads a thread may download its files."""
    of_follow_ups = [file for follow_up in item.query.follow_ups for file in follow_up.files]
    of_answers = [file for answer in item.query.answers for file in answer.files]
    return ItemFiles([*item.query.files, *of_follow_ups, *of_answers])
