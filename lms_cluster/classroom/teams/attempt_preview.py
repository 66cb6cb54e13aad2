"""The preview of a hand-in: its effects, and the attempt that it would be. Apply does not use this module."""

from collections.abc import Sequence

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.deadline_minutes import has_passed_ms
from lms_cluster.classroom.deadlines.section_dues import dues_by_student
from lms_cluster.classroom.effect import preview_message
from lms_cluster.classroom.submissions.submissions import PlannedAttempt, plan_attempt
from lms_cluster.classroom.teams.effects import attempt_effects, team_recipients
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms


def preview_attempt(data: lms.NewSubmission, context: ApplyContext) -> lms.Preview:
    """Returns an empty preview if the author cannot hand in. The command itself says why."""
    try:
        planned = plan_attempt(data, context)
    except LmsError:
        return lms.Preview()
    author = context.author.username
    members = team_recipients(planned, author)
    preview = preview_message(list(attempt_effects(planned, author, members)))

    attempt = preview.planned_attempt
    attempt.number = planned.number
    teammates = [member for member in members or () if member != author]
    attempt.may_cost_teammates = _may_cost(planned, teammates)
    if planned.lateness_to_confirm(author).late_days:
        planned.days.assume(planned.assignment, author, planned.dates.due_ms, planned.shown_time_ms)
        attempt.late_days_left = planned.days.left(author)
        attempt.late_days_total = planned.days.total(author)
    return preview


def _may_cost(planned: PlannedAttempt, teammates: Sequence[str]) -> bool:
    """Whether the work has a late penalty by the date of a teammate's class or section. Their extensions and
    late days are private, so they do not count here."""
    assignment, time_ms = planned.assignment, planned.team_time_ms
    if not assignment.late_percent or not has_passed_ms(assignment.due_ms, time_ms):
        return False
    for teammate in teammates:
        of_section = dues_by_student([assignment.number], teammate).get((assignment.number, teammate))
        if of_section is None or has_passed_ms(of_section.due_ms, time_ms):
            return True
    return False
