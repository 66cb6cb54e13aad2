"""What the layouts share: making a report of plain text that fits the limits of the nodes."""

import re
from typing import Final

from protos import lms_pb2 as lms
from protos.limits import (
    REPORT_BYTES_MAX,
    REPORT_TESTS_MAX,
    SCORE_UNIT,
    TEST_MESSAGE_CHARACTERS_MAX,
    TEST_NAME_CHARACTERS_MAX,
    TEST_OUTPUT_CHARACTERS_MAX,
)
from protos.rules.failure_reasons import FailureReason

_MESSAGE_LINES_MAX: Final = 8
_LAST_LINES: Final = 3
_FAILURES_IN_FULL: Final = 3
_NAME_CHARACTERS_MIN: Final = 20
_FINDING_CHARACTERS_MAX: Final = 200
_COLOUR: Final = re.compile(r"\x1b\[[0-9;?]{0,40}[A-Za-z]")
_NOT_TEXT: Final = re.compile(
    "[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff\ufffe\uffff]"
)


class BrokenTests(Exception):
    """The run has no result, and the submission is not known to be the cause. The message is for staff."""

    def __init__(self, message: str, reason: FailureReason | None = None) -> None:
        super().__init__(message)
        self.reason = reason


def plain(text: str | bytes) -> str:
    """The text without colours, and with a mark for each control character and invalid byte."""
    decoded = text if isinstance(text, str) else text.decode(errors="replace")
    return _NOT_TEXT.sub("\ufffd", _COLOUR.sub("", decoded).replace("\r\n", "\n").replace("\r", "\n"))


def case(name: str, status: lms.TestStatus.ValueType, message: str = "", output: str = "") -> lms.TestCase:
    """A test that is worth as much as any other, unless it was skipped."""
    return lms.TestCase(
        name=" ".join(plain(name).split()) or "?",
        status=status,
        score=SCORE_UNIT if status == lms.TEST_STATUS_PASSED else 0,
        max_score=0 if status == lms.TEST_STATUS_SKIPPED else SCORE_UNIT,
        message="\n".join(plain(message).strip().split("\n", _MESSAGE_LINES_MAX)[:_MESSAGE_LINES_MAX]),
        output=plain(output).strip("\n"),
    )


def total(name: str, reached: float, most: float, output: str = "") -> lms.TestCase:
    """Returns one test that stands for several."""
    test = case(name, lms.TEST_STATUS_PASSED if reached == most else lms.TEST_STATUS_FAILED, output=output)
    test.score, test.max_score = round(reached * SCORE_UNIT), round(most * SCORE_UNIT)
    return test


def finding(kind: lms.RunFindingKind.ValueType, name: str = "", text: str = "") -> lms.RunFinding:
    name, text = (cut(plain(each), _FINDING_CHARACTERS_MAX) for each in (name, text))
    return lms.RunFinding(kind=kind, name=name, text=text)


def failed_step(name: str, cause: lms.RunFinding, output: str = "") -> lms.TestReport:
    """The result of a submission that has kept the tests from running."""
    return lms.TestReport(tests=[case(name, lms.TEST_STATUS_FAILED, output, output)], findings=[cause])


def require_few_enough(count: int) -> None:
    """Raises BrokenTests."""
    if count > REPORT_TESTS_MAX:
        raise BrokenTests(f"The results have more than {REPORT_TESTS_MAX:,} tests, which is the limit.")


def failure(kind: lms.RunFailure.ValueType, detail: str) -> lms.TestReport:
    return lms.TestReport(failure=kind, failure_detail=cut(plain(detail), TEST_MESSAGE_CHARACTERS_MAX))


def broken(error: BrokenTests, printed: str) -> lms.TestReport:
    last_lines = "\n".join(printed.strip().splitlines()[-_LAST_LINES:])
    report = failure(lms.RUN_FAILURE_TESTS, f"{error}\n{last_lines}".strip())
    report.output = error.reason or ""
    return report


def shorten_names(report: lms.TestReport) -> None:
    """The file and the class are left out of the names if all tests have the same."""
    for _ in ("file", "class"):
        if len({test.name.partition("::")[0] for test in report.tests}) == 1:
            for test in report.tests:
                test.name = test.name.partition("::")[2] or test.name


def cut(text: str, characters: int) -> str:
    """Keeps the start and the end, where errors are."""
    if len(text) <= characters:
        return text
    end = (characters - 1) // 2
    return f"{text[: characters - 1 - end]}…{text[len(text) - end :]}" if characters else ""


def shorten(report: lms.TestReport) -> None:
    """Cuts the texts until the report fits: first the outputs, and last the first failures and the names."""
    failed = [test for test in report.tests if test.status == lms.TEST_STATUS_FAILED]
    first = {id(test) for test in failed[:_FAILURES_IN_FULL]}
    for step in range(20):
        for test in report.tests:
            halvings = step // 4 if id(test) in first else step
            test.output = cut(test.output, TEST_OUTPUT_CHARACTERS_MAX >> halvings)
            test.message = cut(test.message, TEST_MESSAGE_CHARACTERS_MAX >> max(0, halvings - 4))
            name_characters = TEST_NAME_CHARACTERS_MAX >> max(0, step - 14)
            test.name = cut(test.name, max(_NAME_CHARACTERS_MIN, name_characters))
        report.output = cut(report.output, TEST_OUTPUT_CHARACTERS_MAX >> step // 4)
        report.stdout = cut(report.stdout, TEST_OUTPUT_CHARACTERS_MAX >> step // 4)
        if report.ByteSize() <= REPORT_BYTES_MAX:
            return
