"""Reads threads as the rows that release 0.7.0 would have stored. Two things keep that format: the state hash
while a cluster can have older nodes, and the export of a person's data, to which new columns are appended."""

from collections.abc import Sequence
from functools import cache
from typing import Any, Final, NamedTuple

from peewee import JOIN, Case, Expression, Field, ModelSelect, NodeList, Value, fn

from protos import lms_pb2 as lms
from storage.state.connection import BaseModel
from storage.state.models.faq import HiddenEntry, KnownAnswer
from storage.state.models.forum import PostReport, ThreadMark
from storage.state.models.personal_messages import TimeRequest, UnmatchedAnswer
from storage.state.models.threads import (
    ANSWER_KINDS,
    IS_ANSWER,
    IS_FOR_CLASS,
    IS_PERSONAL,
    IS_QUESTION,
    IS_STUDENT_REPLY,
    Post,
    PostFile,
    PostKind,
    ShownAs,
    Thread,
)
from storage.state.models.tutor import (
    IS_TUTORS_POST,
    AnswerCitation,
    AnswerPart,
    AnswerRating,
    DismissedGap,
    Endorsement,
    ShortAnswerSlot,
    StudyRequest,
    TutorAnswer,
    TutorTurn,
)

THREADS_RULES_VERSION: Final = 14
"""Every node that knows these rules has the tables of threads."""
_BY_STUDENT: Final = (PostKind.STUDENT,)


class Column(NamedTuple):
    name: str
    field: Field
    """Has the type and the meaning of the column."""
    value: Any
    since: int = 0
    """The version of the schema that added it to its table."""
    default: object = None


class ReleasedTable(NamedTuple):
    name: str
    since: int
    rows: ModelSelect[Any]
    """Sorted by the table's key, and joined with Thread."""
    columns: Sequence[Column]
    owner: Any
    """The username of the person who gets a row in their export; None if nobody does."""


@cache
def released_tables() -> Sequence[ReleasedTable]:
    answer_place = Column("answer_place", Post.number, Value(0))
    citation = _columns(AnswerCitation, marks=_added(11, AnswerCitation.marks))
    entry = _columns(
        KnownAnswer, post=_endorsed(KnownAnswer), provisional=_added(12, KnownAnswer.provisional)
    )
    return (
        _questions(),
        _follow_ups(),
        _answers(),
        _files(),
        _table(AnswerCitation, 6, Thread.asker, [citation[0], answer_place, *citation[1:]]),
        _table(AnswerRating, 6, Thread.asker),
        _table(Endorsement, 6, Thread.asker),
        _table(KnownAnswer, 6, Thread.asker, entry),
        _table(AnswerPart, 8, Thread.asker),
        _table(ShortAnswerSlot, 8, None),
        _table(TimeRequest, 9, Thread.asker),
        _table(HiddenEntry, 12, None, _columns(HiddenEntry, post=_endorsed(HiddenEntry))),
        _table(PostReport, 12, PostReport.reporter),
        _table(ThreadMark, 12, ThreadMark.user),
    )


@cache
def covered_models() -> frozenset[type[BaseModel]]:
    """The models whose rows are in the released tables."""
    joined = TutorTurn, StudyRequest, TutorAnswer, DismissedGap, UnmatchedAnswer
    return frozenset((*joined, *(table.rows.model for table in released_tables())))


def _questions() -> ReleasedTable:
    rows = Thread.select().join(Post, on=IS_QUESTION).order_by(Thread.number)
    for part in (TutorTurn, StudyRequest, DismissedGap, UnmatchedAnswer):
        rows = rows.join_from(Thread, part, JOIN.LEFT_OUTER)
    packed = fn.PRINTF("A%d/%d/%d/%d/%s", *UnmatchedAnswer._meta.sorted_fields[1:])
    opened_id = Case(None, [(UnmatchedAnswer.thread.is_null(), fn.COALESCE(TutorTurn.opened_id, ""))], packed)
    columns = (
        _column(Thread.number),
        _column(Thread.asker),
        _column(Post.text),
        _column(Thread.recipient),
        _column(Thread.answered),
        _column(TutorTurn.delay_reported),
        _column(Post.posted_ms, "asked_ms"),
        _column(Thread.private),
        _column(Thread.resolved),
        _added(7, Thread.past_term),
        _added(7, Thread.wording),
        _flag(8, "dismissed", DismissedGap.thread.is_null(False)),
        _added(8, Thread.after_term),
        _added(8, TutorTurn.conversation),
        _flag(8, "asker_only", Thread.audience == lms.THREAD_AUDIENCE_ASKER),
        _flag(9, "named", IS_PERSONAL),
        _added(9, TutorTurn.corrected),
        _added(9, TutorTurn.opened_id)._replace(value=opened_id),
        _added(9, TutorTurn.new_subject),
        _added(11, TutorTurn.quotes_grade),
        _added(12, StudyRequest.study),
        _added(12, StudyRequest.item_ids, "study_ids"),
        _flag(12, "for_class", IS_FOR_CLASS),
        _flag(12, "shows_name", Post.shown_as == ShownAs.NAME),
        _added(12, Thread.subject_id),
        _added(12, Thread.pinned),
        _added(12, Thread.closed_by_asker),
        _added(12, Thread.merged_into),
        _added(12, Post.state),
        _added(12, Post.edited_ms),
        Column("begun_by", Post.author, fn.NULLIF(Post.author, Thread.asker), 13),
    )
    return ReleasedTable("query", 6, rows, columns, Thread.asker)


def _follow_ups() -> ReleasedTable:
    columns = (
        _column(Post.thread),
        Column("place", Post.number, _count_before(_BY_STUDENT)),
        Column("after_answers", Post.number, _count_before(ANSWER_KINDS)),
        _column(Post.text),
        _column(Post.posted_ms, "asked_ms"),
        Column("author", Post.author, Case(None, [(IS_FOR_CLASS, Post.author)]), 12),
        _flag(12, "shows_name", IS_FOR_CLASS & Post.is_named()),
        _added(12, Post.state),
        _added(12, Post.edited_ms),
    )
    return ReleasedTable("follow_up", 6, _rows(Post).where(IS_STUDENT_REPLY), columns, Post.author)


def _answers() -> ReleasedTable:
    rows = _rows(Post).join(TutorAnswer, JOIN.LEFT_OUTER, on=IS_TUTORS_POST).where(IS_ANSWER)
    columns = (
        _column(Post.thread),
        Column("place", Post.number, _count_before(ANSWER_KINDS)),
        _column(Post.text),
        _column(Post.author),
        _column(TutorAnswer.model),
        _column(TutorAnswer.abstained),
        _column(TutorAnswer.generated),
        _column(Post.posted_ms, "answered_ms"),
        _flag(0, "correction", Post.kind == PostKind.CORRECTION),
        _column(TutorAnswer.hint),
        _added(7, Post.outdated),
        _added(12, TutorAnswer.study),
        _added(12, TutorAnswer.next_steps),
        _added(12, TutorAnswer.next_term),
        _added(12, Post.state),
        _added(12, Post.edited_ms),
        _added(14, Post.suspension),
    )
    return ReleasedTable("answer", 6, rows, columns, Thread.asker)


def _files() -> ReleasedTable:
    columns = (
        _column(PostFile.thread),
        _column(PostFile.place),
        Column("follow_up_place", Post.number, _place(PostFile, _BY_STUDENT)),
        Column("answer_place", Post.number, _place(PostFile, ANSWER_KINDS)),
        _column(PostFile.file),
        _column(PostFile.name),
        _column(PostFile.media_type),
        _added(12, PostFile.author),
    )
    owner = fn.COALESCE(PostFile.author, Thread.asker)
    return ReleasedTable("question_file", 9, _rows(PostFile), columns, owner)


def _count_before(kinds: Sequence[PostKind]) -> Any:
    """An expression on Post: the number of earlier posts of these kinds."""
    earlier = Post.alias()
    count = earlier.select(fn.COUNT(earlier.number)).where(
        earlier.thread == Post.thread, earlier.number < Post.number, earlier.kind.in_(kinds)
    )
    return NodeList([count])


def _place(model: Any, kinds: Sequence[PostKind]) -> Any:
    """The place of the model's post among the posts of these kinds; NULL if it has another kind."""
    its_post = (Post.thread == model.thread) & (Post.number == model.post)
    return NodeList([Post.select(_count_before(kinds)).where(its_post, Post.kind.in_(kinds))])


def _endorsed(entry: type[BaseModel]) -> Column:
    place = fn.COALESCE(_place(entry, ANSWER_KINDS), -1 - _place(entry, _BY_STUDENT))
    return Column("answer_place", Post.number, place)


def _table(model: type[BaseModel], since: int, owner: Any, columns: Sequence[Column] = ()) -> ReleasedTable:
    return ReleasedTable(model._meta.table_name, since, _rows(model), columns or _columns(model), owner)


def _rows(model: type[BaseModel]) -> ModelSelect[Any]:
    return model.select().join(Thread).order_by(*model._meta.get_primary_keys())


def _columns(model: type[BaseModel], **changed: Column) -> list[Column]:
    return [changed.get(field.name) or _column(field) for field in model._meta.sorted_fields]


def _column(field: Field, name: str = "") -> Column:
    """Without a row in a joined table, the column has its default."""
    value = field if field.default is None else fn.COALESCE(field, field.default)
    name = name or ("query" if field.name == "thread" else field.name)
    return Column(name, field, value, getattr(field, "since", 0), field.default)


def _added(since: int, field: Field, name: str = "") -> Column:
    return _column(field, name)._replace(since=since)


def _flag(since: int, name: str, condition: Expression) -> Column:
    return Column(name, Thread.answered, condition, since, False)
