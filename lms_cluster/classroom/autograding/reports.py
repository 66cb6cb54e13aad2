"""A runner's report: its checks, its score, and the points that follow."""

from __future__ import annotations

from typing import NamedTuple

from lms_cluster.classroom.validation import Fields
from protos import limits
from protos import lms_pb2 as lms


class Score(NamedTuple):
    """In millionths."""

    reached: int | None
    """None if a limit has stopped the run before there was a score."""
    maximum: int


def check_report(report: lms.TestReport) -> None:
    """The limits of its texts are those of every request. Raises LmsError INVALID_FIELD."""
    fields = Fields(named_max=5)
    if (size := report.ByteSize()) > limits.REPORT_BYTES_MAX:
        fields.wrong("report", "BYTES_OUT_OF_RANGE", min=0, max=limits.REPORT_BYTES_MAX, sent=size)
    if len(report.tests) > limits.REPORT_TESTS_MAX:
        fields.wrong("tests", "TOO_MANY", max=limits.REPORT_TESTS_MAX, sent=len(report.tests))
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
    fields.done()


def with_failure(report: lms.TestReport) -> lms.TestReport:
    """The report, as a failure of the tests if it has no result."""
    completed = lms.TestReport()
    completed.CopyFrom(report)
    if not (report.failure or report.exceeded or report.tests or report.HasField("score")):
        completed.failure = lms.RUN_FAILURE_TESTS
    return completed


def score_of(report: lms.TestReport, settings: lms.AutograderSettings) -> Score:
    maximum = sum(test.max_score for test in report.tests)
    # The tests that ran before a limit say nothing about the share of all. Nor do tests without points.
    is_share = settings.layout == lms.TEST_LAYOUT_JUNIT and not settings.full_score
    is_share_unknown = is_share and (report.exceeded or not maximum)
    if report.failure or is_share_unknown or not (report.tests or report.HasField("score")):
        return Score(None, maximum)
    return Score(
        report.score if report.HasField("score") else sum(test.score for test in report.tests), maximum
    )


def points_for(score: Score, settings: lms.AutograderSettings, points: int) -> int | None:
    """The share of `points` that the score earns, in hundredths and rounded to the nearest."""
    full = score.maximum
    if settings.layout == lms.TEST_LAYOUT_GRADESCOPE:
        full = max(full, points * limits.SCORE_UNIT)
    full = settings.full_score or full
    if score.reached is None or not full:
        return None
    return (200 * points * min(max(score.reached, 0), full) + full) // (2 * full)
