"""The late days and letter grades of a term, as they are stored."""

from __future__ import annotations

from protos import lms_pb2 as lms
from storage.state.connection import PARAMETER, CompiledSelect
from storage.state.models.syllabus import CourseRules

_content = CompiledSelect(CourseRules.select(CourseRules.content).where(CourseRules.past_term == PARAMETER))


def course_rules(past_term: int) -> lms.CourseRules:
    """Empty if none were set."""
    rows = list(_content.tuples(past_term))
    return lms.CourseRules.FromString(bytes(rows[0][0]) if rows else b"")


def store_rules(rules: lms.CourseRules) -> None:
    """For the current term."""
    CourseRules.delete().where(CourseRules.past_term == 0).execute()
    if rules.ListFields():
        CourseRules.create(past_term=0, content=rules.SerializeToString(deterministic=True))
