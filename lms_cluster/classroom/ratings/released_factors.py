"""Records the factors that students have got with a grade. These no longer change."""

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from lms_cluster.classroom.ratings.rated_teams import RatedTeam
from lms_cluster.classroom.standing.stored_grades import StoredGrade
from storage.state.models.assignments import Assignment
from storage.state.models.grading import FormerRelease, GradeVersion
from storage.state.models.submissions import Submission
from storage.state.models.team_ratings import RatedGrade, RatingGrading
from storage.state.sets import among, delete_rows, insert_rows, tuples


class ReleasedFactor(NamedTuple):
    student: str
    percent: int | None


def released_factors(assignment: Assignment, students: Collection[str]) -> dict[int, ReleasedFactor]:
    """Returns them by submission, also if its grade is hidden now."""
    targets = RatingGrading.select(RatingGrading.target).where(RatingGrading.assignment == assignment.number)
    factors: dict[int, ReleasedFactor] = {}
    for table in (GradeVersion, FormerRelease):
        released = (
            RatedGrade.select(Submission.number, Submission.student, RatedGrade.factor_percent)
            .join(Submission)
            .join(table)
            .where(
                Submission.assignment.in_(targets),
                among(Submission.student, students),
                RatedGrade.first_version.between(1, table.version),
                table.released_ms.is_null(False),
            )
        )
        factors |= {number: ReleasedFactor(*factor) for number, *factor in tuples(released)}
    return dict(sorted(factors.items()))


def with_released_factor(assignment: Assignment, teams: Sequence[RatedTeam]) -> set[str]:
    """The members of the teams in which somebody has got a grade with a factor."""
    released = released_factors(assignment, [each for team in teams for each in team.everybody])
    students = {each.student for each in released.values()}
    return {each for team in teams if students.intersection(team.everybody) for each in team.members}


def record_factors(grades: Sequence[StoredGrade], percents: Mapping[str, int | None]) -> None:
    """Takes the newest versions of grades whose factor is not released, and the factors by username."""
    numbers = [each.submission for each in grades]
    former = FormerRelease.select(FormerRelease.submission, FormerRelease.version)
    taken_back = set(tuples(former.where(among(FormerRelease.submission, numbers))))
    rows = []
    for grade in grades:
        percent = percents[grade.student]
        was_shown = grade.released_ms is not None or (grade.submission, grade.version) in taken_back
        first_version = 0 if percent is None else grade.version + was_shown
        rows.append((grade.submission, grade.before_ratings, grade.earned, first_version, percent))
    changed = sorted(
        set(rows) - set(tuples(RatedGrade.select().where(among(RatedGrade.submission, numbers))))
    )
    delete_rows([RatedGrade.submission], [row[:1] for row in changed])
    insert_rows(RatedGrade._meta.sorted_fields, changed)
