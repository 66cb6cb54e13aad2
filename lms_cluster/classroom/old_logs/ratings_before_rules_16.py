"""Grades from ratings before rules 16: copies, which only a repeated request changed."""

from collections.abc import Iterator, Mapping, Sequence
from fractions import Fraction
from itertools import zip_longest
from typing import NamedTuple

from lms_cluster.classroom import ids
from lms_cluster.classroom.assignments.assignments import add_assignment
from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.effect import EARLIER_EFFECTS, Effect
from lms_cluster.classroom.gradebook.grade_import import import_rows
from lms_cluster.classroom.grading.effects import release_warning
from lms_cluster.classroom.ratings.rated_grades import DEFAULT_CAP_PERCENT, checked_request, column_of
from lms_cluster.classroom.ratings.rated_teams import RatedTeam, rated_teams
from lms_cluster.classroom.rules_versions import CALCULATIONS_VERSION, EXPECTATIONS_VERSION
from lms_cluster.classroom.standing.expectations import exempt_from
from lms_cluster.classroom.standing.mark_points import nearest
from lms_cluster.classroom.standing.stored_grades import StoredGrade, newest_grades
from lms_cluster.classroom.times import timestamp
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FormerRelease
from storage.state.models.submissions import Submission
from storage.state.models.team_ratings import RatedGrade, RatingGrading
from storage.state.sets import delete_rows, grouped, insert_rows, records, tuples


class Result(NamedTuple):
    student: str
    old: StoredGrade | None
    base: int
    earned: int
    has_factor: bool
    excused: bool = False

    @property
    def changes(self) -> bool:
        return self.old is None or (self.old.earned, self.old.excused) != (self.earned, self.excused)


class Plan:
    """The grades that a request would give. It only reads. Points are in hundredths."""

    def __init__(
        self, data: lms.NewRatingGrades, assignment: Assignment, teams: Sequence[RatedTeam], version: int
    ) -> None:
        self.assignment = assignment
        self.target = column_of(assignment, data.title) if data.column_points else assignment
        """None for a column that does not exist yet."""
        number = self.target.number if self.target else 0
        last = RatingGrading.get_or_none(RatingGrading.target == number)
        self.cap_percent: int = data.cap_percent or (last.cap_percent if last else DEFAULT_CAP_PERCENT)
        self.weight_percent: int = data.weight_percent or (last.weight_percent if last else 100)
        self.results: list[Result] = []
        self.ungraded: list[str] = []
        self.kept: list[str] = []
        """The students whose grade staff have changed since it got its factor."""
        of_target = Submission.assignment == number
        self.earlier = {
            row.submission_id: row for row in records(RatedGrade.select().join(Submission).where(of_target))
        }
        self._grades = newest_grades(of_target)
        attempts = Submission.select(Submission.student, Submission.number).where(
            of_target, Submission.attempt >= 0
        )
        self._attempts = grouped(sorted(tuples(attempts), reverse=True))
        excused = self._excuse_from_column() if data.column_points and version >= EXPECTATIONS_VERSION else ()
        for team in teams:
            if data.column_points:
                members = [each for each in team.members if each not in excused]
                self._fill_column(team, members, 100 * data.column_points)
            else:
                self._multiply(team)

    @property
    def changes(self) -> list[Result]:
        return [result for result in self.results if result.changes]

    def _grades_of(self, student: str) -> list[StoredGrade]:
        """The grades that can count, the newest first."""
        attempts = self._attempts[student][: None if self.target and self.target.best_attempt else 1]
        return [self._grades[number] for number in attempts if number in self._grades]

    def _was_changed(self, grade: StoredGrade) -> bool:
        return grade.submission in self.earlier and self.earlier[grade.submission].earned != grade.earned

    def _is_new_team_grade(self, grades: Sequence[StoredGrade]) -> bool:
        """Equal points are not enough: staff may have raised one member to the others' multiplied points."""
        if len(grades) < 2 or len({grade.earned for grade in grades}) > 1:
            return False
        changed = [*map(self._was_changed, grades)]
        return all(changed) or (any(changed) and len({grade.graded_ms for grade in grades}) == 1)

    def _multiply(self, team: RatedTeam) -> None:
        by_member = {member: self._grades_of(member) for member in team.members}
        self.ungraded += [member for member, own in by_member.items() if not own]
        for attempt in zip_longest(*by_member.values()):
            grades = [grade for grade in attempt if grade and not grade.excused]
            is_new_team_grade = self._is_new_team_grade(grades)
            for grade in grades:
                earlier = None if is_new_team_grade else self.earlier.get(grade.submission)
                if earlier and self._was_changed(grade):
                    self.kept.append(grade.student)
                else:
                    base = earlier.base if earlier else grade.earned
                    self._add(team, grade.student, grade, base, most=max(base, self.assignment.maximum))

    def _is_by_staff(self, grade: StoredGrade) -> bool:
        """For a grade in the column. The excuses that ratings have written there have no base."""
        earlier = self.earlier.get(grade.submission)
        return earlier is None or self._was_changed(grade) or bool(grade.excused) != (earlier.base == 0)

    def _excuse_from_column(self) -> list[str]:
        """Excuses the students of whom the rated work is not expected, and returns their usernames."""
        excused = sorted(exempt_from(self.assignment))
        for student in excused:
            old = next(iter(self._grades_of(student)), None)
            if not (old and self._is_by_staff(old)):
                self.results.append(Result(student, old, 0, 0, has_factor=False, excused=True))
            elif not old.excused:
                self.kept.append(student)
        return excused

    def _fill_column(self, team: RatedTeam, members: Sequence[str], maximum: int) -> None:
        for member in members:
            old = next(iter(self._grades_of(member)), None)
            if old and self._is_by_staff(old):
                self.kept.append(member)
            else:
                self._add(team, member, old, maximum, most=maximum)

    def _add(self, team: RatedTeam, student: str, old: StoredGrade | None, base: int, *, most: int) -> None:
        percent = team.counting_percent(student)
        weighted = 100 if percent is None else 100 + Fraction(self.weight_percent * (percent - 100), 100)
        earned = min(most, nearest(Fraction(base, 100) * min(weighted, self.cap_percent)))
        self.results.append(Result(student, old, base, earned, has_factor=percent is not None))


def plan_for(data: lms.NewRatingGrades, version: int) -> Plan:
    """Raises LmsError."""
    assignment = checked_request(data).assignment
    return Plan(data, assignment, rated_teams(assignment, version=version), version)


def outdated_students(
    assignment: Assignment, target: Assignment, teams: Sequence[RatedTeam], version: int
) -> set[str]:
    """The students whose grade in `target` differs from what the ratings give now."""
    request = lms.NewRatingGrades(column_points=0 if target == assignment else target.points)
    return {result.student for result in Plan(request, assignment, teams, version).changes}


def lacking_factors(target: Assignment, version: int) -> set[str]:
    """Like `outdated_students`, for any assignment. If ratings have a column, they need not multiply too."""
    grading = RatingGrading.get_or_none(RatingGrading.target == target.number)
    assignment = grading.assignment if grading else target
    if assignment.ratings_due_ms is None or (grading is None and column_of(assignment)):
        return set()
    return outdated_students(assignment, target, rated_teams(assignment, version=version), version)


def grade_ratings(data: lms.NewRatingGrades, context: ApplyContext) -> lms.PostResponse:
    """A repetition starts from the points before the factor, so it never multiplies twice."""
    plan = plan_for(data, context.version)
    context.object = ids.ASSIGNMENT.id(plan.assignment.number)
    response = context.accepted(changed=len({result.student for result in plan.changes}))
    if data.dry_run:
        response.rating_grades.CopyFrom(_described(plan))
    if plan.changes:
        due = timestamp(plan.assignment.due_ms)
        column = lms.NewAssignment(title=data.title, points=data.column_points, due=due, on_paper=True)
        target = plan.target or add_assignment(column, (), context)
        by_student = grouped((result.student, _imported(result, target)) for result in plan.changes)
        for rows in zip_longest(*by_student.values()):  # an import takes one attempt of each student
            import_rows([row for row in rows if row], lms.NewGradeImport(keep_scores=True), context)
        _record(plan, target)
    return response


def _grade_ratings_effects(data: lms.NewRatingGrades, context: ApplyContext) -> Iterator[Effect]:
    plan = plan_for(data, context.version)
    if points := [(each.student, each.base, each.earned) for each in plan.changes]:
        count = len({student for student, *_ in points})
        yield Effect("GRADES_RATINGS", points, plan.cap_percent, plan.weight_percent, count=count)


def _imported(result: Result, target: Assignment) -> lms.ImportedGrade:
    row = lms.ImportedGrade(assignment_id=ids.ASSIGNMENT.id(target.number), student=result.student)
    row.points, row.hundredths = divmod(result.earned, 100)
    row.bonus, row.recorded = result.earned > target.maximum, result.old is None
    row.excused = result.excused
    if result.old:
        row.submission_id, row.version = ids.SUBMISSION.id(result.old.submission), result.old.version
    return row


def _record(plan: Plan, target: Assignment) -> None:
    RatingGrading.insert(
        assignment=plan.assignment,
        target=target,
        cap_percent=plan.cap_percent,
        weight_percent=plan.weight_percent,
    ).on_conflict_replace().execute()
    grades = newest_grades(Submission.assignment == target.number)
    newest = {grade.student: grade for grade in grades.values()}
    former = FormerRelease.select(FormerRelease.submission, FormerRelease.version)
    rows, taken_back = [], set(tuples(former.where(FormerRelease.assignment == target.number)))
    for result in plan.results:
        grade = grades[result.old.submission] if result.old else newest[result.student]
        earlier = plan.earlier.get(grade.submission)
        first = earlier.first_version if earlier else 0
        if result.has_factor and not first:
            is_unseen = grade.released_ms is None and (grade.submission, grade.version) not in taken_back
            first = grade.version if is_unseen else grade.version + 1
        rows.append((grade.submission, result.base, result.earned, first))
    delete_rows([RatedGrade.submission], [row[:1] for row in rows])
    insert_rows((RatedGrade.submission, RatedGrade.base, RatedGrade.earned, RatedGrade.first_version), rows)


def _described(plan: Plan) -> lms.RatingGrades:
    return lms.RatingGrades(
        changes=[
            lms.RatedPoints(student=each.student, base=each.base, earned=each.earned, excused=each.excused)
            for each in plan.changes
        ],
        ungraded=plan.ungraded,
        kept=sorted(set(plan.kept)),
        cap_percent=plan.cap_percent,
        weight_percent=plan.weight_percent,
    )


@release_warning("outdated_ratings")
def _left_out_ratings(
    assignment: Assignment, drafts: Mapping[int, str], context: ApplyContext
) -> Iterator[Effect]:
    if context.version >= CALCULATIONS_VERSION:
        return
    if count := len(set(drafts.values()) & lacking_factors(assignment, context.version)):
        yield Effect("LEAVES_OUT_RATINGS", count=count)


EARLIER_EFFECTS["grade_ratings"] = CALCULATIONS_VERSION, _grade_ratings_effects
