"""Frozen: late days and the recalculation of grades for entries of rules 5 to 9. Any change here would change
the history hash of an existing log."""

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping
from math import inf
from typing import Any, Final

from peewee import Expression

from lms_cluster.classroom import ids
from lms_cluster.classroom.context import ApplyContext, without_index
from lms_cluster.classroom.deadlines.due_dates import Extensions, late_policy
from lms_cluster.classroom.old_logs.handlers import handler_for
from lms_cluster.classroom.operations import CommandType
from lms_cluster.classroom.standing.grade_versions import is_newest
from lms_cluster.classroom.standing.late_days import LATE_DAYS_RULE, LateDays
from lms_cluster.classroom.standing.penalties import Penalties, Penalty
from lms_cluster.classroom.standing.recalculation import count_effects, write_penalties
from lms_cluster.classroom.standing.stored_grades import StoredGrade, stored_grades
from lms_cluster.classroom.standing.stored_rules import course_rules
from protos import lms_pb2 as lms
from storage.state.connection import CompiledStatement
from storage.state.models.assignments import Assignment
from storage.state.models.grading import GradeReview, GradeVersion
from storage.state.models.submissions import Submission
from storage.state.sets import among, tuples, values

_FOLLOWED_BY_LATE_DAYS: Final = frozenset(
    """accept_sent_time allow_attempt change_assignment change_team_membership grade grade_piece grade_team
    grant_extension grant_late_days import_roster release set_section_due set_sections set_teams
    withdraw_assignment""".split()  # noqa: SIM905
)
_forget_review = CompiledStatement(GradeReview.delete())
PenaltyOf = Callable[[StoredGrade], Penalty]


class _LateDays(LateDays):
    """Every late attempt spends days, in the order of arrival, and an assignment keeps the most."""

    def __init__(self, past_term: int, students: Collection[str] | None = None) -> None:
        self.by_submission: dict[int, int] = {}
        self._spent: dict[str, dict[int, int]] = defaultdict(dict)
        self._is_excused: dict[tuple[int, str], bool] = {}
        super().__init__(past_term, students)

    def spent(self, student: str, without: int = 0, before_ms: float = inf) -> Mapping[int, int]:
        return {number: days for number, days in self._spent[student].items() if number != without}

    def days_available(self, assignment: Assignment, student: str, time_ms: float = inf) -> int:
        return (
            0
            if self._is_excused.get((assignment.number, student))
            else super().days_available(assignment, student)
        )

    def _load(self, past_term: int, students: Collection[str] | None) -> None:
        wanted = without_index(Assignment.past_term) == past_term
        if students is not None:
            wanted &= among(Submission.student, students)
        work = Submission.number, Submission.assignment, Submission.student, Submission.submitted_ms
        query = Submission.select(*work).join(Assignment).where(wanted, Submission.attempt > 0)
        attempts = sorted(tuples(query.where(Submission.submitted_ms > Assignment.due_ms)))
        if not attempts:
            return
        ever = GradeVersion.select(Submission.student).join(Submission).where(GradeVersion.excused)
        grades = query.select(*work[1:3], GradeVersion.excused).switch(Submission).join(GradeVersion)
        grades = grades.where(Submission.student.in_(ever), is_newest(released=True)).order_by(
            Submission.attempt
        )
        self._is_excused = {row[:2]: row[2] for row in tuples(grades)}
        rows = {row.number: row for row in Assignment.select()}
        extensions = Extensions.of({row[1] for row in attempts}, students)
        for submission, number, student, time_ms in attempts:
            _, days = self.cost(rows[number], student, extensions.due_ms(rows[number], student), time_ms)
            if days:
                self.by_submission[submission] = days
                self._spent[student][number] = max(days, self._spent[student].get(number, 0))


def run_by_earlier_rules(declared: CommandType, data: Any, context: ApplyContext) -> lms.PostResponse:
    _forget_review.run()
    token = LATE_DAYS_RULE.set(_LateDays)
    try:
        budget = course_rules(0).late_days if declared.name == "set_course_rules" else None
        if declared.name in {"change_assignment", "set_section_due"}:
            response = _change_dates(declared, data, context)
        elif declared.name == "accept_sent_time":
            response = _accept_sent_time(declared, data, context)
        else:
            response = handler_for(declared, context.version)(data, context)
        if (declared.name in _FOLLOWED_BY_LATE_DAYS and course_rules(0).late_days.days) or (
            budget is not None and budget != course_rules(0).late_days
        ):
            _follow_late_days(response, context)
        return response
    finally:
        LATE_DAYS_RULE.reset(token)


def _change_dates(declared: CommandType, data: Any, context: ApplyContext) -> lms.PostResponse:
    """Recalculates only the grades whose penalty differs between the old and the new dates."""
    number = ids.ASSIGNMENT.number(data.assignment_id) or 0
    before, dates = list(Assignment.select().where(Assignment.number == number)), Extensions([number])
    response = declared.handler(data, context)
    (old,), new, penalties = before, Assignment.get_by_id(number), Penalties([number])

    def earlier(grade: StoredGrade) -> Penalty:
        policy = late_policy(old)
        percent = policy.percent_lost(grade.submitted_ms, dates.due_ms(old, grade.student), grade.late_days)
        return Penalty(
            percent, policy.deducted_hundredths(grade.earned, old.maximum, percent), grade.late_days
        )

    rules = {(late_policy(row), row.due_ms, row.maximum) if row.late_percent else None for row in (old, new)}
    if declared.name == "set_section_due" or len(rules) > 1:
        now: PenaltyOf = lambda grade: penalties.of(new, grade.student, grade.submitted_ms, grade.earned)  # noqa: E731
        _recalculate(Submission.assignment == number, earlier, now, response, context)
    return response


def _accept_sent_time(declared: CommandType, data: Any, context: ApplyContext) -> lms.PostResponse:
    accepted = Submission.select(Submission.number).where(Submission.arrived_ms > 0)
    before = set(values(accepted))
    response = declared.handler(data, context)
    row = Submission.get_by_id(ids.SUBMISSION.number(data.submission_id)).assignment
    work, penalties = among(Submission.number, set(values(accepted)) - before), Penalties([row.number])
    _recalculate(work, Penalty.stored, lambda grade: penalties.of_grade(row, grade), response, context)
    return response


def _follow_late_days(response: lms.PostResponse, context: ApplyContext) -> None:
    """Recalculates the grades of the current term whose work takes another number of late days by now."""
    days = _LateDays(0).by_submission
    given = Assignment.select().where(Assignment.past_term == 0, Assignment.withdrawn_ms.is_null())
    rows = {row.number: row for row in given}
    penalties = Penalties(rows)

    def now(grade: StoredGrade) -> Penalty:
        is_current = grade.excused or grade.late_days == days.get(grade.submission, 0)
        return Penalty.stored(grade) if is_current else penalties.of_grade(rows[grade.assignment], grade)

    stored = values(GradeVersion.select(GradeVersion.submission).where(GradeVersion.late_days > 0))
    current = among(Submission.number, {*days, *stored}) & (is_newest() | is_newest(released=True))
    grades = stored_grades(current & among(Submission.assignment, rows) & ~GradeVersion.excused)
    outdated = {each.submission for each in grades if each.late_days != days.get(each.submission, 0)}
    if outdated:
        _recalculate(among(Submission.number, outdated), Penalty.stored, now, response, context)


def _recalculate(
    work: Expression, old: PenaltyOf, new: PenaltyOf, response: lms.PostResponse, context: ApplyContext
) -> None:
    penalties = {
        grade: new(grade) for grade in stored_grades(work & (is_newest() | is_newest(released=True)))
    }
    changed = write_penalties(
        penalties, {each for each in penalties if old(each) != penalties[each]}, context
    )
    response.effects.SetInParent()
    count_effects(changed, response)
    newest = {(each.assignment, each.student): each for each in penalties if each.released_ms is not None}
    best = set(values(Assignment.select(Assignment.number).where(Assignment.best_attempt)))
    events = [
        (ids.SUBMISSION.id(each.submission), each.student)
        for each in changed
        if each.released_ms is not None
        and (newest[each.assignment, each.student] == each or each.assignment in best)
    ]
    context.notify_each(lms.EVENT_KIND_GRADE_RECALCULATED, events)
