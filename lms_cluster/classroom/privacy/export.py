"""A user's own data as one JSON document, and the files that it names. Reading it leaves no trace, and it has
nothing that the user could not see otherwise."""

import json
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime, timedelta
from typing import Any, Final

from google.protobuf.json_format import MessageToDict
from peewee import Expression, Field, ForeignKeyField, ModelSelect, Tuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.shown_questions import request_as_sent
from lms_cluster.classroom.autograding.run_items import find_test_runs
from lms_cluster.classroom.context import Search
from lms_cluster.classroom.grading.regrades import is_mark_of_shown_grade
from lms_cluster.classroom.peer_review.items import review_items, reviews_of
from lms_cluster.classroom.permissions import EVERYONE, Principal, wrong_role
from lms_cluster.classroom.polls.lectures import PRESENCE
from lms_cluster.classroom.polls.registers import all_registers
from lms_cluster.classroom.privacy.owned_rows import belongs_to, file_columns, owned_models
from lms_cluster.classroom.quiz_content.quiz_questions import chosen, stored_choices
from lms_cluster.classroom.quiz_content.stored_draws import draw_in, draws_of_work
from lms_cluster.classroom.submissions.submissions import is_unreturned_paper
from lms_cluster.classroom.times import utc
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from storage.state.connection import BaseModel
from storage.state.models.assignments import Assignment, Extension
from storage.state.models.attempts import LateAnswer
from storage.state.models.autograding import SubmissionRun
from storage.state.models.explanations import Explanation
from storage.state.models.files import StoredFile
from storage.state.models.grade_marks import GradeMark, MissedInTests
from storage.state.models.grading import FeedbackFile, GradeVersion, Regrade, RegradeMark, RubricScore
from storage.state.models.grading_queue import Comment
from storage.state.models.materials import Material
from storage.state.models.peer_review import PeerReview
from storage.state.models.people import User
from storage.state.models.personal_messages import TimeRequest
from storage.state.models.polls import Attendance, Lecture
from storage.state.models.submissions import Submission, SubmissionFile, SubmissionReceipt
from storage.state.models.teams import Team
from storage.state.models.threads import IS_ANSWER, IS_STUDENT_REPLY, Post, PostKind, ShownAs, Thread
from storage.state.models.tutor import IS_TUTORS_POST, AnswerRating, TutorAnswer
from storage.state.personal import Content, content_of, message_in
from storage.state.sets import tuples, values

_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_IDS: Final[Mapping[Any, ids.IdKind]] = {
    Assignment: ids.ASSIGNMENT,
    Extension: ids.EXTENSION,
    Material: ids.MATERIAL,
    Comment: ids.COMMENT,
    Thread: ids.QUERY,
    Regrade: ids.REGRADE,
    Submission: ids.SUBMISSION,
    Team: ids.TEAM,
}
_ENUMS: Final[Mapping[Field, Any]] = {
    User.role: lms.Role,
    Thread.audience: lms.ThreadAudience,
    Thread.recipient: lms.Recipient,
    Post.state: lms.PostState,
    Explanation.state: lms.ExplanationState,
    AnswerRating.rating: lms.Rating,
    TimeRequest.state: lms.TimeRequestState,
}


def own_data(principal: Principal, now_ms: int) -> bytes:
    """The user's rows as JSON, grouped by table. Raises LmsError WRONG_ROLE."""
    names = dict(User.select(User.username, User.display_name).tuples().iterator())
    names[principal.username] = principal.username
    tables = {}
    for rows in _own_rows(principal):
        meta = rows.model._meta
        columns = [field for field in meta.sorted_fields if content_of(field) is not Content.SECRET]
        tables[meta.table_name] = [
            dict(item for cell in zip(columns, row, strict=True) for item in _items(*cell, names))
            for row in tuples(rows.select(*columns))
        ]
    _hide_written_order(tables)
    _describe_meetings(tables["attendance"], principal.username)
    tables["test_run"] = list(_test_runs(principal, now_ms))
    tables["peer_review"] = list(_peer_reviews(principal, now_ms))
    return json.dumps({name: rows for name, rows in tables.items() if rows}, ensure_ascii=False).encode()


def _hide_written_order(tables: Mapping[str, list[dict[str, Any]]]) -> None:
    """Gives shuffled choices the indexes that the student saw: the written order can give the key away."""
    stored = [row.pop("draw") for row in tables["attempt"]]
    if not any(stored):
        return
    newest = {row["assignment"]: draw_in(draw) for row, draw in zip(tables["attempt"], stored, strict=True)}
    work = [ids.SUBMISSION.number(row["submission"] or "") or 0 for row in tables["quiz_answer"]]
    finished = draws_of_work(set(work))
    for row, number in zip(tables["quiz_answer"], work, strict=True):
        draw = finished.get(number) if number else newest.get(row["assignment"])
        if draw and draw.order_of(row["question"]):
            row["answer"] = stored_choices(draw.shown_choices(row["question"], chosen(row["answer"])))
    for row in tables["late_answer"]:
        late = LateAnswer.get_by_id(row["number"])
        sent = request_as_sent(late.attempt.assignment, late.attempt, late.data)
        row["request"] = MessageToDict(sent, preserving_proto_field_name=True)


def _describe_meetings(rows: list[dict[str, Any]], username: str) -> None:
    """Adds the register, the time and the result to each row of attendance."""
    seats = Attendance.select(Lecture.register, Lecture.section, Lecture.started_ms, PRESENCE).join(Lecture)
    meetings = tuples(seats.where(Attendance.student == username).order_by(Lecture.number))
    registers = all_registers()
    for row, (register, section, started_ms, presence) in zip(rows, meetings, strict=True):
        row.update(started_at=utc(started_ms).isoformat(), register=registers[register].name, section=section)
        row["presence"] = lms.Presence.Name(presence).removeprefix("PRESENCE_").lower()


def _test_runs(principal: Principal, now_ms: int) -> Iterator[dict[str, Any]]:
    """Reads them as a Get does, so that hidden tests stay hidden."""
    own = values(
        SubmissionRun.select(SubmissionRun.submission).where(belongs_to(SubmissionRun, [principal.username]))
    )
    for item in find_test_runs(Search(principal, True, now_ms, keys=tuple(own), limit=len(own))):
        yield MessageToDict(item.test_run, preserving_proto_field_name=True)


def _peer_reviews(principal: Principal, now_ms: int) -> Iterator[dict[str, Any]]:
    """Reads them as a list does: without hidden names, and without the work of others."""
    rows = list(reviews_of(principal.username).order_by(PeerReview.number))
    for item in review_items(rows, Search(principal, True, now_ms)):
        yield {"id": item.id, **MessageToDict(item.peer_review, preserving_proto_field_name=True)}


def own_file(principal: Principal, sha256: str) -> lms.File:
    """Raises LmsError NO_SUCH_FILE, WRONG_ROLE."""
    for rows in _own_rows(principal):
        for column in file_columns(rows.model):
            if row := rows.where(column == sha256).first():
                name = getattr(row, "name", sha256)
                return lms.File(sha256=sha256, name=name, size=StoredFile.get_by_id(sha256).size)
    raise lms_error("NO_SUCH_FILE", item=principal.username)


def _own_rows(principal: Principal) -> Iterator[ModelSelect[Any]]:
    if not principal.roles & EVERYONE:
        raise wrong_role(EVERYONE, "KIND_USER")
    visible = _visible()
    for model, owned in owned_models():
        if owned.exported:
            rows = model.select().where(_is_own(model, principal.username))
            rows = rows.order_by(*model._meta.get_primary_keys())
            yield rows.where(visible[model]) if model in visible else rows


def _is_own(model: type[BaseModel], username: str) -> Expression:
    """A student's reply belongs to its author, and not to the asker, who may not even know that name."""
    is_own = belongs_to(model, [username])
    if model is Post:
        is_own = (IS_STUDENT_REPLY & (Post.author == username)) | (~IS_STUDENT_REPLY & is_own)
    return is_own


def _visible() -> Mapping[type[BaseModel], Expression]:
    """Students learn nothing about a grade before it is released, and get no answer that is hidden."""
    is_released = GradeVersion.released_ms.is_null(False)
    released = GradeVersion.select(GradeVersion.submission, GradeVersion.version).where(is_released)
    is_returned = ~is_unreturned_paper()
    returned = Submission.select(Submission.number).where(is_returned)
    is_shown = Post.state != lms.POST_STATE_HIDDEN
    return {
        **{
            part: part.submission.in_(returned.where(Submission.number == part.submission))
            for part in (SubmissionFile, SubmissionReceipt)
        },
        Submission: (Submission.was_handed_in() & is_returned)
        | Submission.number.in_(released.select(GradeVersion.submission)),
        GradeVersion: is_released,
        RegradeMark: is_mark_of_shown_grade(),
        Post: ~IS_ANSWER | is_shown,
        TutorAnswer: TutorAnswer.thread.in_(Post.select(Post.thread).where(IS_TUTORS_POST, is_shown)),
        **{
            part: Tuple(part.submission, part.version).in_(released)
            for part in (RubricScore, FeedbackFile, GradeMark, MissedInTests)
        },
    }


def _items(column: Field, stored: Any, names: Mapping[str, str]) -> Iterator[tuple[str, object]]:
    """Yields the JSON members for one cell, with ids, times and names as in the chat. `names` maps usernames
    to what is shown for them."""
    name = column.name
    value = column.python_value(stored)
    target = column.rel_model if isinstance(column, ForeignKeyField) else None
    if name.endswith("_ms"):
        time = (_EPOCH + timedelta(milliseconds=value)).isoformat(timespec="seconds") if value else None
        yield name.removesuffix("_ms") + "_at", time
    elif value is None:
        yield name, None
    elif target is StoredFile:
        yield "file_sha256", value
        yield "file_size", StoredFile.get_by_id(value).size
    elif target is User:
        yield name, names[value]
    elif target in _IDS:
        yield name, _IDS[target].id(value)
    elif name == "number" and column.model in _IDS:
        yield "id", _IDS[column.model].id(value)
    elif column is TimeRequest.replaces or column is Thread.merged_into:
        yield name, ids.QUERY.id(value) if value else None
    elif message := message_in(column):
        yield name, MessageToDict(message.FromString(value), preserving_proto_field_name=True)
    elif column is Post.kind:
        yield name, PostKind(value).name.lower()
    elif column is Post.shown_as:
        yield "shows_name", value != ShownAs.PSEUDONYM
    elif column in _ENUMS:
        yield name, _ENUMS[column].Name(value).rpartition("_")[2].lower()
    else:
        yield name, value.hex() if isinstance(value, bytes) else value
