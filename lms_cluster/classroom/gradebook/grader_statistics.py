"""The most frequent deductions of an assignment, and where its graders differ. Apply does not use this."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from math import sqrt
from statistics import NormalDist, fmean

from lms_cluster.classroom.gradebook.graded_work import GradedWork, graded_work
from lms_cluster.classroom.names import shown_names
from lms_cluster.classroom.standing.stored_grades import StoredGrade
from protos import lms_pb2 as lms
from storage.state.models.assignments import Assignment
from storage.state.models.submissions import Submission
from storage.state.sets import grouped, tuples

DEDUCTIONS_MAX = 10
"""Only so many of the most frequent deductions are listed and compared."""
PIECES_MIN = 5
"""A grader with fewer pieces is never said to differ."""
FALSE_ALARMS = 0.05
"""Equal graders are said to differ in at most about this share of assignments."""

ByGrader = Mapping[str, Sequence[int]]


def graded_pieces(assignment: Assignment, grades: Sequence[StoredGrade]) -> list[GradedWork]:
    """`grades` are those that count, without excuses."""
    return list(graded_work(assignment, _one_for_each_piece(assignment, grades)))


def grader_statistics(pieces: Sequence[GradedWork]) -> lms.Statistics:
    """Returns the fields about deductions and graders."""
    comments = {id_: comment for each in pieces for id_, comment in each.deductions.items()}
    data = lms.Statistics(pieces=len(pieces))
    for id_, uses in Counter(id_ for each in pieces for id_ in each.deductions).most_common(DEDUCTIONS_MAX):
        data.frequent_deductions.append(comments[id_])
        data.frequent_deductions[-1].uses = uses
    compared = [each for each in _samples(pieces, data.frequent_deductions) if len(each[1]) > 1]
    # With two graders, comparing each with the others is one test.
    tests = sum(len(sample) if len(sample) > 2 else 1 for _, sample in compared)
    names = shown_names({grader for _, sample in compared for grader in sample})
    for comparison, sample in compared:
        comparison.differs = graders_differ(sample, tests)
        for grader in sorted(sample, key=names.__getitem__):
            count, total = len(sample[grader]), sum(sample[grader])
            figure = comparison.figures.add(grader=names[grader], pieces=count)
            if comparison.HasField("deduction"):
                figure.uses = total
            else:
                figure.mean_hundredths = (2 * total + count) // (2 * count)
    data.comparisons.extend(sorted((each for each, _ in compared), key=lambda each: not each.differs))
    return data


def _one_for_each_piece(assignment: Assignment, grades: Sequence[StoredGrade]) -> list[StoredGrade]:
    """A team counts with the points that most members have. A zero without work says nothing on grading."""
    rows = Submission.select(Submission.number, Submission.team_submission)
    handed_in_as = dict(
        tuples(rows.where(Submission.assignment == assignment.number, Submission.was_handed_in()))
    )
    with_work = (each for each in grades if each.submission in handed_in_as or each.earned)
    teams = grouped((handed_in_as.get(each.submission) or each.submission, each) for each in with_work)
    return [_usual_grade(team) for team in teams.values()]


def _usual_grade(team: Sequence[StoredGrade]) -> StoredGrade:
    members = Counter(each.earned for each in team)
    return min(team, key=lambda each: (-members[each.earned], each.version))


def _samples(
    pieces: Sequence[GradedWork], deductions: Sequence[lms.Comment]
) -> Iterator[tuple[lms.GraderComparison, ByGrader]]:
    for name in dict.fromkeys(name for each in pieces for name in each.points):
        known = (each for each in pieces if name in each.points and name in each.graders)
        yield (
            lms.GraderComparison(criterion=name),
            grouped((each.graders[name], each.points[name]) for each in known),
        )
    for deduction in deductions:
        uses = ((each.grader_of(deduction), int(deduction.id in each.deductions)) for each in pieces)
        yield (
            lms.GraderComparison(deduction=deduction),
            grouped((grader, use) for grader, use in uses if grader),
        )


def graders_differ(sample: ByGrader, tests: int) -> bool:
    """Compares each grader's sum with that of a random share of the same size.

    This is the normal approximation of a permutation test, with Bonferroni's correction for `tests`. Half of
    the widest gap between values is taken off as a continuity correction, so that one outlier proves nothing.
    """
    ordered = sorted(value for each in sample.values() for value in each)
    count, mean = len(ordered), fmean(ordered)
    variance = sum((each - mean) ** 2 for each in ordered) / (count - 1)
    gap = max(higher - lower for lower, higher in pairwise(ordered))
    limit = NormalDist().inv_cdf(1 - FALSE_ALARMS / tests / 2)
    return any(
        abs(sum(own) - len(own) * mean) - gap / 2 > limit * sqrt(variance * len(own) * (1 - len(own) / count))
        for own in sample.values()
        if min(len(own), count - len(own)) >= PIECES_MIN
    )
