"""What a tutor with a model server needs to explain in its own words.

All of it may go into a prompt, so it has only the asker's own messages and the replies that they have got.
"""

from __future__ import annotations

from collections.abc import Collection

from peewee import fn

from lms_cluster.classroom import ids
from lms_cluster.classroom.questions.conversations import previous_turn, turns_until
from lms_cluster.classroom.questions.tutoring import before_last_deadline, unquotable_materials
from lms_cluster.classroom.questions.visibility import is_about_feedback
from lms_cluster.classroom.standing.late_days import load_late_days
from lms_cluster.classroom.standing.stored_rules import course_rules
from lms_cluster.classroom.times import DAY_MS
from protos.shared.deadlines import first_ms
from protos.tutor_index import QUERY_CHARS_MAX
from protos.tutor_pb2 import Exchange, Explaining
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.syllabus import ExtraLateDays
from storage.state.models.threads import Post, Thread
from storage.state.models.tutor import IS_TUTORS_POST, AnswerCitation, TutorAnswer, Tutoring
from storage.state.sets import among

_protected_assignments = CompiledSelect(
    Assignment.select(Assignment.number).where(
        Assignment.past_term == 0,
        Assignment.withdrawn_ms.is_null(),
        IS_PUBLISHED,
        Assignment.on_paper == 0,
        Assignment.opens_ms.is_null() | (Assignment.opens_ms <= PARAMETER),
        before_last_deadline(),
        ~fn.EXISTS(Tutoring.select().where(Tutoring.protection_off)),
    )
)
"""Selects the open assignments, unless the instructors allow solutions. The parameters are the time, and
those of `before_last_deadline`."""


def explaining_for(query_id: str, now_ms: int) -> Explaining:
    thread = Thread.get_by_id(ids.QUERY.number(query_id))
    explaining = Explaining(
        message=thread.question.text,
        hints_only=_is_work_open(now_ms),
        with_opened=not is_about_feedback(thread),
    )
    if (previous := previous_turn(thread)) is not None:
        turns = turns_until(previous)
        written = _explanations([each.number for each in turns], now_ms)
        explaining.earlier.extend(
            Exchange(message=each.question.text, explanation=written.get(each.number, "")) for each in turns
        )
    return explaining


def _is_work_open(now_ms: int) -> bool:
    """Without a cut-off, an assignment stays open for as many free late days as anybody may spend on it."""

    def open_since(days: int) -> set[int]:
        ends_ms = first_ms(now_ms - days * DAY_MS)
        return {number for (number,) in _protected_assignments.tuples(now_ms, *3 * [ends_ms])}

    if open_since(0):
        return True
    if not (days := course_rules(0).late_days.days):
        return False
    days += ExtraLateDays.select(fn.MAX(ExtraLateDays.days)).where(ExtraLateDays.past_term == 0).scalar() or 0
    late_days = load_late_days(0, ())
    recent = Assignment.select().where(
        among(Assignment.number, open_since(days)), Assignment.cutoff_ms.is_null()
    )
    return any(
        (limit := late_days.limit(each)) is None or each.number in open_since(limit) for each in recent
    )


def _explanations(threads: Collection[int], now_ms: int) -> dict[int, str]:
    """Returns the explanations that a model has written, by question number. Leaves out those with a source
    that the tutor may no longer use."""
    unquotable = map(ids.MATERIAL.id, unquotable_materials(now_ms))
    barred = AnswerCitation.select(AnswerCitation.thread).where(
        among(AnswerCitation.thread, threads), among(AnswerCitation.material_id, unquotable)
    )
    written = (
        Post.select()
        .join(TutorAnswer, on=IS_TUTORS_POST)
        .where(
            among(Post.thread, threads),
            TutorAnswer.generated & ~TutorAnswer.abstained,
            Post.outdated == 0,
            Post.thread.not_in(barred),
        )
    )
    return {each.thread_id: each.text[:QUERY_CHARS_MAX] for each in written}
