"""Turns factors into draft grades: of the rated assignment, or of a column of their own."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from fractions import Fraction
from itertools import zip_longest
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment, check_task
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import Effect, effects_of
from lms_cluster.classroom.gradebook.calculated_drafts import CalculatedDrafts
from lms_cluster.classroom.gradebook.calculations import (
    Calculator,
    Updated,
    declare_calculator,
    follow_source,
    is_in_use,
)
from lms_cluster.classroom.grading.effects import release_warning
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import class_list
from lms_cluster.classroom.permissions import INSTRUCTOR
from lms_cluster.classroom.ratings.rated_teams import rated_assignment, rated_teams
from lms_cluster.classroom.ratings.released_factors import record_factors, released_factors
from lms_cluster.classroom.rules_versions import CALCULATIONS_VERSION
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.standing.mark_points import nearest
from lms_cluster.classroom.standing.stored_grades import StoredGrade, newest_grades
from lms_cluster.classroom.times import timestamp
from lms_cluster.classroom.validation import Fields
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms
from protos.rules.team_ratings import CAP_PERCENT_MAX
from storage.state.models.assignments import IS_PUBLISHED, Assignment
from storage.state.models.calculated_grades import Calculation, Source
from storage.state.models.submissions import Submission
from storage.state.models.team_ratings import RatingGrading
from storage.state.sets import among, values

DEFAULT_CAP_PERCENT = 110


class Settings(NamedTuple):
    assignment: Assignment
    """The rated one."""
    target: Assignment | None
    """None for a column that does not exist yet."""
    column_maximum: int | None
    """None if the factors multiply the grades of the rated assignment."""
    cap_percent: int = DEFAULT_CAP_PERCENT
    weight_percent: int = 100

    def points(self, base: int, percent: int | None) -> int:
        """Multiplies `base` by a factor. None counts as 1."""
        weighted = 100 if percent is None else 100 + Fraction(self.weight_percent * (percent - 100), 100)
        most = max(base, self.assignment.maximum) if self.column_maximum is None else base
        return min(most, nearest(Fraction(base, 100) * min(weighted, self.cap_percent)))


class Plan:
    """The grades of some students and their teammates, in hundredths. Only `write` changes rows."""

    def __init__(self, settings: Settings, students: Collection[str]) -> None:
        self.settings = settings
        teams = rated_teams(settings.assignment, students)
        members = {each for team in teams for each in team.members}
        self._students = sorted({*students, *members})
        self.drafts = CalculatedDrafts(settings.target, self._students)
        self.ungraded: list[str] = []
        self._released = released_factors(settings.assignment, self._students)
        self._percents = {each: team.counting_percent(each) for team in teams for each in team.members}
        # After a change of teams, the difference between two factors could reveal a single rating.
        self._percents |= dict(self._released.values())
        if settings.column_maximum is not None:
            self._fill_column(settings.column_maximum)
            return
        for team in teams:
            self._multiply(team.members)
        for student in sorted(set(students) - members):
            for grade in self._grades_of(student):
                if grade.rating_adjustment is not None:
                    self._apply_factor(grade)

    def _grades_of(self, student: str) -> list[StoredGrade]:
        """The grades that can count, the newest first."""
        attempts = self.drafts.attempts_of(student)[::-1]
        counting = attempts if self.settings.assignment.best_attempt else attempts[:1]
        return [grade for grade in map(self.drafts.grade_of, counting) if grade]

    def _apply_factor(self, grade: StoredGrade) -> None:
        earned = self.settings.points(grade.before_ratings, self._percents.get(grade.student))
        self.drafts.apply_ratings(grade, earned)

    def _multiply(self, members: Sequence[str]) -> None:
        by_member = {member: self._grades_of(member) for member in members}
        self.ungraded += [member for member, own in by_member.items() if not own]
        for attempt in zip_longest(*by_member.values()):
            grades = [grade for grade in attempt if grade and not grade.excused]
            of_team = _new_team_grade(grades)
            for grade in grades:
                follows = grade.rating_adjustment is not None or grade.calculated or grade.by_tests
                if follows or grade in of_team or not self.drafts.was_rated(grade.submission):
                    self._apply_factor(grade)
                else:
                    self.drafts.kept.append(grade.student)

    def _fill_column(self, maximum: int) -> None:
        """A student without teammates is excused."""
        excused = exempt_from(self.settings.assignment)
        for student in self._students:
            if student in excused or student not in self._percents:
                self.drafts.give(student, 0, excused=True)
            else:
                self.drafts.give(student, self.settings.points(maximum, self._percents[student]))

    def write(self, target: Assignment, grader: str, context: ApplyContext) -> set[int]:
        """Returns the numbers of the submissions whose grade has changed."""
        changed = self.drafts.write(target, grader, context)
        is_own = (Submission.assignment == target.number) & among(Submission.student, self._students)
        grades = [each for each in newest_grades(is_own).values() if each.submission not in self._released]
        if self.settings.column_maximum is None:
            grades = [each for each in grades if each.rating_adjustment is not None]
        else:
            grades = [each for each in grades if each.calculated]
        percents = {
            each.student: None if each.excused else self._percents.get(each.student) for each in grades
        }
        record_factors(grades, percents)
        return changed

    def message(self) -> lms.RatingGrades:
        described = lms.RatingGrades(
            ungraded=self.ungraded,
            kept=sorted(set(self.drafts.kept)),
            cap_percent=self.settings.cap_percent,
            weight_percent=self.settings.weight_percent,
        )
        for student, _, earned, excused, adjustment in self.drafts.drafts:
            base = self.settings.column_maximum if adjustment is None else earned - adjustment
            described.changes.add(
                student=student, base=0 if excused else base, earned=earned, excused=excused
            )
        return described


def _new_team_grade(grades: Sequence[StoredGrade]) -> list[StoredGrade]:
    """Returns the grades that one write has set to the same points, if it has left no member a multiplied
    grade. Points for single members are decisions about these, and stay."""
    if not grades or any(each.rating_adjustment is not None for each in grades):
        return []
    last_ms = max(each.graded_ms for each in grades)
    written = [each for each in grades if each.graded_ms == last_ms]
    return written if len(written) > 1 and len({each.earned for each in written}) == 1 else []


def column_of(assignment: Assignment, title: str = "") -> Assignment | None:
    """The title finds the copy that a new term has of the last one's column."""
    columns = (
        Assignment.select()
        .order_by(Assignment.number)
        .where(
            Assignment.on_paper,
            Assignment.withdrawn_ms.is_null(),
            IS_PUBLISHED,
            Assignment.past_term == assignment.past_term,
            Assignment.number != assignment.number,
        )
    )
    targets = RatingGrading.select(RatingGrading.target)
    own = columns.where(Assignment.number.in_(targets.where(RatingGrading.assignment == assignment.number)))
    copies = columns.where(Assignment.title == title, Assignment.number.not_in(targets))
    column: Assignment | None = own.first() or copies.first()
    return column


def checked_request(data: lms.NewRatingGrades) -> Settings:
    """Completes the request with the last settings. Raises LmsError."""
    assignment, fields = rated_assignment(data.assignment_id), Fields()
    fields.between("cap_percent", data.cap_percent or 100, 100, CAP_PERCENT_MAX)
    fields.between("weight_percent", data.weight_percent, 0, 100)
    if data.column_points:
        check_task(lms.NewAssignment(title=data.title, points=data.column_points), fields)
    fields.done()
    target = column_of(assignment, data.title) if data.column_points else assignment
    if data.column_points and target and target.points != data.column_points:
        id_ = ids.ASSIGNMENT.id(target.number)
        raise lms_error("RATING_COLUMN_POINTS", assignment=id_, points=target.points)
    last = RatingGrading.get_or_none(RatingGrading.target == (target.number if target else 0))
    return Settings(
        assignment,
        target,
        100 * data.column_points or None,
        data.cap_percent or (last.cap_percent if last else DEFAULT_CAP_PERCENT),
        data.weight_percent or (last.weight_percent if last else 100),
    )


def stored_settings(grading: RatingGrading) -> Settings:
    maximum = None if grading.target == grading.assignment else grading.target.maximum
    return Settings(grading.assignment, grading.target, maximum, grading.cap_percent, grading.weight_percent)


def _plan_for(data: lms.NewRatingGrades) -> Plan:
    return Plan(checked_request(data), values(class_list()))


def _update(calculation: Calculation, students: Collection[str], context: ApplyContext) -> Updated:
    target = calculation.target
    settings = stored_settings(RatingGrading.get_by_id(target.number))
    if settings.assignment.ratings_due_ms is None or not is_in_use(settings.assignment):
        return Updated()
    return Updated(Plan(settings, students).write(target, target.author_id, context))


declare_calculator(Source.RATINGS, Calculator(_update))


def is_multiplied(assignment: Assignment) -> bool:
    return RatingGrading.get_or_none(RatingGrading.target == assignment.number) is not None


def with_unused_ratings(assignment: Assignment, students: Collection[str]) -> set[str]:
    """Returns the students whose grade the factors would change, if no grades follow the ratings yet."""
    if assignment.ratings_due_ms is None or is_multiplied(assignment) or column_of(assignment):
        return set()
    return Plan(Settings(assignment, assignment, None), students).drafts.changed_students & set(students)


@command(
    "grade_ratings",
    posted="rating_grades",
    roles=INSTRUCTOR,
    assistants=lms.PERMISSION_ASSIGNMENTS,
    action="turn ratings into grades",
    label="ratings of teammates become grades",
    correctable=True,
)
def grade_ratings(data: lms.NewRatingGrades, context: ApplyContext) -> lms.PostResponse:
    plan = _plan_for(data)
    assignment, target, _, cap_percent, weight_percent = plan.settings
    context.object = ids.ASSIGNMENT.id(assignment.number)
    response = context.accepted(changed=len(plan.drafts.changed_students))
    if data.dry_run:
        response.rating_grades.CopyFrom(plan.message())
    if target is None:
        due = timestamp(assignment.due_ms)
        column = lms.NewAssignment(title=data.title, points=data.column_points, due=due, on_paper=True)
        target = add_assignment(column, (), context)
    RatingGrading.insert(
        assignment=assignment, target=target, cap_percent=cap_percent, weight_percent=weight_percent
    ).on_conflict_replace().execute()
    follow_source(target, Source.RATINGS, assignment.number)
    plan.write(target, context.author.username, context)
    return response


@effects_of("grade_ratings")
def _grade_ratings_effects(data: lms.NewRatingGrades, context: ApplyContext) -> Iterator[Effect]:
    plan = _plan_for(data)
    if count := len(plan.drafts.changed_students):
        yield Effect("GRADES_RATINGS", plan.message(), count=count)


@release_warning("unused_ratings")
def _left_out_ratings(
    assignment: Assignment, drafts: Mapping[int, str], context: ApplyContext
) -> Iterator[Effect]:
    if context.version < CALCULATIONS_VERSION:
        return
    if count := len(with_unused_ratings(assignment, set(drafts.values()))):
        yield Effect("LEAVES_OUT_RATINGS", count=count)
