"""A runner's report: its checks, its score, and the points that follow."""

from fractions import Fraction
from typing import NamedTuple

from lms_cluster.classroom.standing.mark_points import rounded
from lms_cluster.classroom.validation import Fields
from protos import limits
from protos import lms_pb2 as lms

_ROUNDING_ERROR = limits.SCORE_UNIT // 200
"""Seven tests with the weight 12 / 7 add up to a little more than 12."""


class Score(NamedTuple):
    """In millionths."""

    reached: int | None
    """None if a limit has stopped the run before there was a score."""
    maximum: int
    is_whole: bool
    """No test can be missing from `maximum`. A file that does not load usually hides its tests."""


def check_report(report: lms.TestReport) -> None:
    """The limits of its texts are those of every request. Raises LmsError INVALID_FIELD."""
    fields = Fields(named_max=5)
    if (size := report.ByteSize()) > limits.REPORT_BYTES_MAX:
        fields.wrong("report", "BYTES_OUT_OF_RANGE", min=0, max=limits.REPORT_BYTES_MAX, sent=size)
    fields.at_most("tests", len(report.tests), limits.REPORT_TESTS_MAX)
    scores = [report.score, *(score for test in report.tests for score in (test.score, test.max_score))]
    if (highest := max(map(abs, scores))) > limits.SCORE_MAX:
        fields.wrong("score", "TOO_HIGH", max=limits.SCORE_MAX, sent=highest)
    for name, values, known in (
        ("status", [test.status for test in report.tests], lms.TestStatus),
        ("visibility", [test.visibility for test in report.tests], lms.TestVisibility),
        ("visibility", [report.visibility, report.stdout_visibility], lms.TestVisibility),
        ("exceeded", [report.exceeded], lms.RunLimit),
        ("failure", [report.failure], lms.RunFailure),
    ):
        if not set(known.values()).issuperset(values):
            fields.wrong(name, "NOT_A_KNOWN_VALUE")
    if not all(each.kind and each.kind in lms.RunFindingKind.values() for each in report.findings):
        fields.wrong("findings", "NOT_A_KNOWN_VALUE")
    fields.done()


def with_failure(report: lms.TestReport) -> lms.TestReport:
    """The report, as a failure of the tests if it has no result."""
    completed = lms.TestReport()
    completed.CopyFrom(report)
    if not (report.failure or report.exceeded or report.tests or report.HasField("score")):
        completed.failure = lms.RUN_FAILURE_TESTS
    return completed


def score_of(report: lms.TestReport, settings: lms.AutograderSettings) -> Score:
    """`settings` are those that the runner has got."""
    maximum = sum(test.max_score for test in report.tests)
    is_junit = settings.layout == lms.TEST_LAYOUT_JUNIT
    if report.failure or (is_junit and not maximum) or not (report.tests or report.HasField("score")):
        return Score(None, maximum, is_whole=False)
    # Only there, the runner fails all tests if a file does not load. A file can still skip itself.
    is_strict_pytest = is_junit and not (settings.command or settings.full_score)
    has_all_run = not report.exceeded and all(test.max_score for test in report.tests)
    reached = report.score if report.HasField("score") else sum(test.score for test in report.tests)
    is_whole = report.is_whole if settings.exercise.kind else is_strict_pytest and has_all_run
    return Score(reached, maximum, is_whole)


def maximum_if_passed(report: lms.TestReport) -> int:
    """Returns the maximum, or 0 if a test has failed. In a whole report, only tests with points count."""
    counted = (test for test in report.tests if test.max_score or not report.is_whole)
    has_failed = any(test.status == lms.TEST_STATUS_FAILED for test in counted)
    is_passed = not (report.failure or report.exceeded or has_failed)
    return sum(test.max_score for test in report.tests) if is_passed else 0


def full_score_of(settings: lms.AutograderSettings, points: int, maximum: int) -> int:
    """The score that earns all `points`. Gradescope's scores are points, unless their maximum is higher.
    So are nbgrader's, because the remaining points can be for cells that a person grades."""
    are_points = (
        settings.layout == lms.TEST_LAYOUT_GRADESCOPE or settings.exercise.kind == lms.TEST_KIND_NBGRADER
    )
    least = points * limits.SCORE_UNIT if are_points else 0
    return settings.full_score or (least if least and maximum <= least + _ROUNDING_ERROR else maximum)


def points_for(score: Score, settings: lms.AutograderSettings, points: int, tried_score: int) -> int | None:
    """Returns `exact_points_for`, rounded to the nearest hundredth."""
    exact = exact_points_for(score, settings, points, tried_score)
    return None if exact is None else rounded(exact)


def exact_points_for(
    score: Score, settings: lms.AutograderSettings, points: int, tried_score: int
) -> Fraction | None:
    """The share of `points` that the score earns, in hundredths. None if there is no score, or if the full
    score is unknown. `tried_score`: as in Autograder."""
    full = full_score_of(settings, points, max(score.maximum, tried_score))
    needs_maximum = full != full_score_of(settings, points, 0)
    is_known = tried_score or score.is_whole or not needs_maximum
    # Further tests are the student's own, or repetitions of failed ones.
    has_command = settings.command or settings.exercise.command
    has_others = has_command and needs_maximum and 0 < tried_score < score.maximum
    if score.reached is None or has_others or not (full and is_known):
        return None
    return Fraction(100 * points * min(max(score.reached, 0), full), full)


def has_all_points(score: Score, settings: lms.AutograderSettings, points: int) -> bool:
    return 0 < score.maximum <= (score.reached or 0) or (
        points > 0 and points_for(score, settings, points, score.maximum) == 100 * points
    )


def proves_tests(
    report: lms.TestReport, settings: lms.AutograderSettings, points: int, tried_score: int
) -> bool:
    """Tells whether the run shows that lost points are not the fault of the tests or their environment.
    For tests that were stored without an exercise, any point does."""
    score = score_of(report, settings)
    if not settings.exercise.kind:
        return (score.reached or 0) > 0
    # A low full score can be reached although other tests fail here, or skip themselves.
    has_skipped = not score.is_whole and any(test.status == lms.TEST_STATUS_SKIPPED for test in report.tests)
    if (score.reached or 0) + _ROUNDING_ERROR < score.maximum or (settings.full_score and has_skipped):
        return False
    known = score._replace(maximum=settings.full_score or max(score.maximum, tried_score))
    if not (score.is_whole or tried_score or settings.full_score):  # the failing tests may be missing
        return points_for(score, settings, points, 0) == 100 * points
    return has_all_points(score if score.is_whole else known, settings, points)
