"""How far each criterion or essay is graded, and its mean. Apply does not use this."""

from collections.abc import Collection, Iterator, Sequence

from lms_cluster.classroom.autograding.settings import autograder_of
from lms_cluster.classroom.gradebook.averages import mean
from lms_cluster.classroom.gradebook.graded_work import TOTAL, GradedWork, partly_graded
from lms_cluster.classroom.grading.comments import essay_maximums
from lms_cluster.classroom.grading.division import ungraded_pieces
from lms_cluster.classroom.standing.markings import maximums, starts
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.autograding import SubmissionRun
from storage.state.sets import among, tuples


def waiting_work(assignment: Assignment, submissions: Collection[int]) -> list[GradedWork]:
    """Returns the ungraded pieces that include one of the submissions. They have the points of their saved
    parts, and those from the tests."""
    teams = [
        members
        for members in ungraded_pieces(assignment).values()
        if any(number in submissions for number in members)
    ]
    work = dict(partly_graded(starts({number: assignment.number for team in teams for number in team})))
    autograder = autograder_of(assignment)
    if autograder and (tested := autograder.settings.criterion):
        runs = SubmissionRun.select(SubmissionRun.submission, SubmissionRun.earned)
        runs = runs.where(among(SubmissionRun.submission, work), SubmissionRun.earned.is_null(False))
        for number, earned in tuples(runs):
            work[number] = work[number]._replace(points={**work[number].points, tested: earned})
    # A member who was out of the class for a while lacks the parts that were saved meanwhile.
    return [max((work[number] for number in team), key=lambda piece: len(piece.points)) for team in teams]


def part_statistics(
    assignment: Assignment, graded: Sequence[GradedWork], waiting: Sequence[GradedWork]
) -> Iterator[lms.PartStatistics]:
    for name, maximum in (essay_maximums(assignment) or maximums(assignment)).items():
        given = [_points_for(name, piece) for piece in graded if name in piece.start.parts]
        pieces = len(given) + sum(name in piece.start.parts for piece in waiting)
        if not pieces:
            continue
        given += [piece.points[name] for piece in waiting if name in piece.points]
        known = [points for points in given if points is not None]
        part = lms.PartStatistics(name=name, maximum=maximum, pieces=pieces, graded=len(given))
        # Of typed totals, only full marks reveal their parts. A mean of those alone would mislead.
        if 2 * len(known) > len(given):
            part.in_mean, part.mean_hundredths = len(known), mean(known)
        yield part


def _points_for(part: str, piece: GradedWork) -> int | None:
    """The only part has all points that are not automatic, also if the grader has typed a total."""
    if len(piece.start.parts) == 1:
        return max(0, piece.points[TOTAL] - (piece.start.automatic or 0))
    return piece.points.get(part)
