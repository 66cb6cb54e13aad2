"""Checks the settings with which teammates rate each other."""

from peewee import fn

from lms_cluster.classroom.times import utc
from lms_cluster.classroom.validation import Fields
from protos import lms_pb2 as lms
from protos.rules.team_ratings import CRITERIA_CHARACTERS_MAX, CRITERIA_MAX, criteria_in
from storage.state.models.assignments import Assignment
from storage.state.models.team_ratings import TeammateScore


def check_rating_settings(data: lms.NewAssignment, due_ms: int | None, fields: Fields) -> None:
    fields.line("rating_criteria", data.rating_criteria, CRITERIA_CHARACTERS_MAX, optional=True)
    fields.at_most("rating_criteria", len(criteria_in(data.rating_criteria)), CRITERIA_MAX)
    if not data.HasField("ratings_due"):
        return
    until_ms = fields.moment("ratings_due", data.ratings_due)
    if data.HasField("quiz"):
        fields.wrong("ratings_due", "RATINGS_OF_QUIZ")
    elif due_ms is not None and until_ms is not None and until_ms < due_ms:
        fields.wrong("ratings_due", "CUTOFF_BEFORE_DUE", due=utc(due_ms), sent=utc(until_ms))


def check_criteria_in_use(data: lms.NewAssignment, assignment: Assignment, fields: Fields) -> None:
    """Criteria can be reworded, but finished ratings must have one score for each."""
    if data.HasField("ratings_due"):
        finished = (TeammateScore.assignment == assignment.number) & TeammateScore.was_complete
        count = TeammateScore.select(fn.MAX(TeammateScore.criterion) + 1).where(finished).scalar()
        if count and count != len(criteria_in(data.rating_criteria)):
            fields.wrong("rating_criteria", "RATING_CRITERIA_IN_USE", count=count)
