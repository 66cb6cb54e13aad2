"""Links the grades that rules before 16 have copied from attendance, reviews or ratings to their sources.

No points change. The grades follow from the next change of their source on.
"""

from fractions import Fraction

from lms_cluster.classroom.ratings.rated_grades import Settings, stored_settings
from lms_cluster.classroom.ratings.rated_teams import rated_teams
from lms_cluster.classroom.standing.mark_points import nearest
from lms_cluster.classroom.standing.stored_grades import StoredGrade, stored_grades
from storage.state.models.calculated_grades import Calculation, Source
from storage.state.models.grading import GradeVersion
from storage.state.models.peer_review import ReviewGrading
from storage.state.models.polls import AttendanceGrading
from storage.state.models.submissions import Submission
from storage.state.models.team_ratings import RatedGrade, RatingGrading
from storage.state.sets import grouped, insert_rows, records, tuples, update_rows

_KEY = GradeVersion.submission, GradeVersion.version


def link_copied_grades() -> None:
    linked = set(tuples(Calculation.select(Calculation.target, Calculation.source)))
    attendance, reviews = AttendanceGrading, ReviewGrading
    for source, query in (
        (
            Source.ATTENDANCE,
            attendance.select(attendance.assignment, attendance.graded_ms, attendance.register),
        ),
        (Source.REVIEWS, reviews.select(reviews.target, reviews.graded_ms, reviews.assignment)),
    ):
        for target, requests in grouped((row[0], row[1:]) for row in sorted(tuples(query))).items():
            if (target, source) not in linked:
                _link(target, source, origin=requests[-1][1])
                times = {time_ms for time_ms, _ in requests}
                _mark_calculated([each for each in _versions(target) if each.graded_ms in times])
    for grading in list(RatingGrading.select().order_by(RatingGrading.target)):
        if (grading.target_id, Source.RATINGS) not in linked:
            _link(grading.target_id, Source.RATINGS, grading.assignment.number)
            _link_rated_grades(grading.target_id, stored_settings(grading))


def _link(target: int, source: Source, origin: int) -> None:
    insert_rows((Calculation.target, Calculation.source, Calculation.origin), [(target, int(source), origin)])


def _versions(target: int) -> list[StoredGrade]:
    return stored_grades(Submission.assignment == target)


def _mark_calculated(versions: list[StoredGrade]) -> None:
    update_rows([GradeVersion.calculated], _KEY, [(True, each.submission, each.version) for each in versions])


def _link_rated_grades(target: int, settings: Settings) -> None:
    """The excuses that ratings have written into a column have no base."""
    rows = RatedGrade.select().join(Submission).where(Submission.assignment == target)
    rated = {row.submission_id: row for row in records(rows)}
    versions = [each for each in _versions(target) if each.submission in rated]
    own = [each for each in versions if each.earned == rated[each.submission].earned]
    if settings.column_maximum is not None:
        _mark_calculated([each for each in own if each.excused == (rated[each.submission].base == 0)])
    else:
        adjusted = [
            (each.earned - rated[each.submission].base, each.submission, each.version)
            for each in own
            if not each.excused
        ]
        update_rows([GradeVersion.rating_adjustment], _KEY, adjusted)
    teams = rated_teams(settings.assignment)
    current = {each: team.counting_percent(each) for team in teams for each in team.members}
    students = {each.submission: each.student for each in versions}
    factors = [
        (_factor_in(rated[number], current.get(student), settings), number)
        for number, student in students.items()
        if rated[number].first_version
    ]
    update_rows([RatedGrade.factor_percent], [RatedGrade.submission], factors)


def _factor_in(grade: RatedGrade, current: int | None, settings: Settings) -> int | None:
    """Returns the factor with which the points were calculated. The ratings may have changed since."""
    if not grade.base or settings.points(grade.base, current) == grade.earned:
        return current
    change_percent = Fraction(100 * (grade.earned - grade.base), grade.base)
    return nearest(100 + 100 * change_percent / settings.weight_percent)
