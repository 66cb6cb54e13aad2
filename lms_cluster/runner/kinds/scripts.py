"""Tests that the author's own command runs, and whose results it prints.

Points need a complete report, unless the instructor has chosen kind=script, which lets the exit status
count too. Many commands exit with status 0 whatever happens, so the output must not contradict it.

The student's source is not searched for exits, because a program can forge a report anyway.
"""

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from documents.exercises.roles import is_test
from documents.exercises.trees import SOURCES, Files
from lms_cluster.runner import causes, doubts
from lms_cluster.runner.kinds import frameworks, verdicts
from lms_cluster.runner.kinds.builds import failed_build
from lms_cluster.runner.kinds.verdicts import Verdicts
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests, case, finding, plain, total
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from protos.rules.failure_reasons import FailureReason

_SIGNALS: Final = range(129, 160)
_LAST_LINES: Final = 8
_REMEDY: Final = "Let it end with a line such as 'Score: 7/10', or grade the work yourself."
_CHOOSE_STATUS: Final = (
    "The command has ended without a complete report. If the work has exited early, grade it yourself. "
    "If your tests print no total, let their exit status count with kind=script."
)


def run_script(space: Workspace) -> lms.TestReport:
    """Raises BrokenTests, Stopped."""
    printed, status = _run(space)
    own, is_script = frameworks.own_score(printed), space.settings.exercise.kind == lms.TEST_KIND_SCRIPT
    if frameworks.has_unfinished_jest(space) or (not status and frameworks.has_unfinished_catch(printed)):
        if not status:
            raise _incomplete("The work has exited the tests before their report. Grade the work yourself.")
    elif not (report := own or frameworks.read(printed, space)):
        return _read(printed, status, space)
    elif not status or _explains_failure(report, printed, space):
        if status and not report.is_whole and (is_script or not space.settings.full_score):
            _add_missing_tests(report, space)
        return _on_stored_scale(report, printed, space) if is_script and not own else report
    # The work has crashed Jest, or has failed a later step, such as a build or the check for leaks.
    failed = case("Run", lms.TEST_STATUS_FAILED, _end(printed), printed)
    return failed_build(printed.encode(), space) or lms.TestReport(tests=[failed])


def _explains_failure(report: lms.TestReport, printed: str, space: Workspace) -> bool:
    """Jest's threshold for coverage is no test, so it counts only where the exit status does."""
    if re.search("(?m)^Jest: .{0,300}threshold", printed) and not _counts_status(space):
        return True
    return any(test.score < test.max_score for test in report.tests)


def _add_missing_tests(report: lms.TestReport, space: Workspace) -> None:
    """Tests fail if an error has kept them from running. A control run counts them."""
    if not (space.starter and any(test.score for test in report.tests)):
        return
    with suppress(BrokenTests, Stopped):
        control = space.with_work(space.starter)
        if (whole := frameworks.read(_run(control)[0], control)) and whole.is_whole:
            missing = sum(test.max_score for test in whole.tests) - sum(
                test.max_score for test in report.tests
            )
            report.is_whole = missing >= 0
            if missing > 0:
                report.tests.append(total("Further tests", 0, missing / SCORE_UNIT))
                report.findings.append(finding(lms.RUN_FINDING_KIND_NOT_RUN))


def _on_stored_scale(report: lms.TestReport, printed: str, space: Workspace) -> lms.TestReport:
    """The nodes compare the maximum with results and a full score that 0.6.0 may have stored for the same
    tests. So a framework's report keeps its share, but gets that maximum. Raises BrokenTests."""
    reached, most = sum(test.score for test in report.tests), sum(test.max_score for test in report.tests)
    stored = SCORE_UNIT * frameworks.maximum_as_script(printed, most // SCORE_UNIT)
    if not reached:
        stored = SCORE_UNIT
    elif not (report.is_whole and stored and space.settings.full_score in (0, stored)):
        if reached == most:
            return _read(printed, 0, space)
        raise BrokenTests(
            "This result may not fit the stored full score. Set kind=report full_score=none, which counts "
            "each test as 1."
        )
    for test in (each for each in report.tests if each.max_score):
        part = stored * test.max_score // most
        stored, most = stored - part, most - test.max_score
        test.score, test.max_score = part * test.score // test.max_score, part
    return report


def _counts_status(space: Workspace) -> bool:
    """The kind of the exercise is no choice, since 0.6.0 has proposed it."""
    return space.settings.kind == lms.TEST_KIND_SCRIPT


def _incomplete(message: str) -> BrokenTests:
    return BrokenTests(message, FailureReason.INCOMPLETE_REPORT)


def _read(printed: str, status: int, space: Workspace) -> lms.TestReport:
    sources = (content for path, content in space.provided.items() if path.endswith(SOURCES))
    declared = sum(_unity_tests(each) for each in sources if b"UNITY" in each)
    tests, counts = verdicts.protocol_tests(printed)
    if not tests and (report := failed_build(printed.encode(), space)):
        return report
    if not (tests or declared):
        return _in_own_words(printed, status, space)
    has_failed = any(test.status == lms.TEST_STATUS_FAILED for test in tests)
    if len(tests) < sum(counts) or (declared and not counts) or (status and not has_failed):
        if not (status or verdicts.CRASH.search(printed)):
            raise _incomplete(
                "The command exits with status 0 before its last test. Grade the work yourself."
            )
        return lms.TestReport(tests=[*tests, case("Run", lms.TEST_STATUS_FAILED, _end(printed))])
    # After a failure, make does not start further programs with tests. TAP skips what the work lacks.
    has_all_run = bool(counts) and not status and not re.search("(?i)# skip", printed)
    return lms.TestReport(tests=tests, is_whole=len(tests) == declared or has_all_run)


def _unity_tests(source: bytes) -> int:
    """Counts the tests that a program starts. A macro that chooses a single test is none."""
    macros = set(re.findall(rb"(?:#ifn?def|defined)[ (]+(\w+)", source))
    return sum(name not in macros for name in re.findall(rb"(?m)^[ \t]*RUN_TEST\( *(\w*)", source))


def _run(space: Workspace) -> tuple[str, int]:
    command = shlex.quote(space.settings.exercise.command)
    script, files = f"set -o pipefail; bash -c {command} 2>&1 | tee {frameworks.LOG}", space.files
    outcome = space.shell(frameworks.with_reporters(script, files), files)
    return plain(outcome.results.get(frameworks.LOG, b"")), outcome.exit_status


def _control(space: Workspace, work: Files) -> Verdicts | None:
    """Returns the results of the instructor's files, if they exist and build."""
    if work:
        with suppress(BrokenTests, Stopped):
            printed, status = _run(control := space.with_work(work))
            return None if failed_build(printed.encode(), control) else verdicts.read(printed, status)
    return None


def _in_own_words(printed: str, status: int, space: Workspace) -> lms.TestReport:
    found, command = verdicts.read(printed, status), space.settings.exercise.command
    report: lms.TestReport | None
    if found.totals:
        report = _by_total(found, space)
    elif found.tests and (status or found.has_failed_test):
        report = _by_lines(found, space)
    elif status:
        report = None
    else:
        report = _without_failure(found, space)
    report = report or lms.TestReport(tests=[case(command, lms.TEST_STATUS_FAILED)], is_whole=True)
    first = min(report.tests, key=lambda test: test.status != lms.TEST_STATUS_FAILED)
    first.output = printed.strip("\n")
    first.message = _end(printed) if first.status == lms.TEST_STATUS_FAILED else ""
    if status in _SIGNALS and first.status == lms.TEST_STATUS_FAILED:
        report.findings.append(causes.early_end(status))
    return report


def _by_total(found: Verdicts, space: Workspace) -> lms.TestReport:
    """Raises BrokenTests."""
    totals = [found.total] if found.total else found.totals
    reached, most = sum(each.reached for each in totals), sum(each.most for each in totals)
    is_contradicted = reached == most and (found.status or found.has_failed_test)
    if is_contradicted or not 0 <= reached <= most or (len(totals) > 1 and reached < most):
        raise BrokenTests(f"The results that the command prints do not add up to one score. {_REMEDY}")
    tests = found.tests
    if (sum(bool(test.score) for test in tests), len(tests)) != (reached, most) or not tests:
        tests = [total(totals[-1].line, reached, most)]
    return lms.TestReport(tests=tests, is_whole=not (found.has_crashed or _may_lack_programs(found, space)))


def _may_lack_programs(found: Verdicts, space: Workspace) -> bool:
    """After a failure, make does not start further programs with tests."""
    tests = (content for path, content in space.provided.items() if is_test(path) and path.endswith(SOURCES))
    return bool(found.status) and sum(bool(re.search(rb"\bmain ?\(", each)) for each in tests) > 1


def _by_lines(found: Verdicts, space: Workspace) -> lms.TestReport | None:
    """Returns None for a program that stops at its first failure, which is all or nothing."""
    if not found.has_failed_test and (found.has_failed_assertion or not found.has_crashed):
        return None
    tests, starter = found.tests, _control(space, space.starter)
    if starter and starter.has_given_up and found.has_given_up and len(starter.tests) < len(tests):
        return None
    count = _number_of_tests(space, starter)
    if found.has_given_up and len(tests) < count and not (starter and starter.has_all_tests):
        return None
    if len(tests) == count and found.has_failed_test:
        return lms.TestReport(tests=tests, is_whole=True)
    if count or found.has_crashed:  # a crash can also lose lines that were printed
        if not any(test.score for test in tests):
            return None
        raise _incomplete(f"The command has not printed one result for each test. {_REMEDY}")
    if not (found.status or _counts_status(space) or len(tests) * SCORE_UNIT == space.settings.full_score):
        raise BrokenTests(_CHOOSE_STATUS, FailureReason.NO_REPORT)
    is_whole = found.has_all_tests and not (found.unclear or _may_lack_programs(found, space))
    return lms.TestReport(tests=tests, is_whole=is_whole)


def _number_of_tests(space: Workspace, starter: Verdicts | None) -> int:
    """Returns 0 if neither the solution nor the starter files show it."""
    if (solution := _control(space, space.solution)) and not solution.status:
        return len(solution.tests)
    return (
        len(starter.tests)
        if starter and starter.has_all_tests and not _may_lack_programs(starter, space)
        else 0
    )


def _without_failure(found: Verdicts, space: Workspace) -> lms.TestReport:
    """Judges a run with status 0 that has printed neither a total nor a failed test. Raises BrokenTests."""
    _require_success(found, space)
    if not (found.ends_with_success or _counts_status(space)):
        # A silent assert can follow the last line, unless the program is known to print its failures.
        starter = _control(space, space.starter) if found.tests else None
        if not (starter and starter.has_all_tests and len(starter.tests) == len(found.tests)):
            raise BrokenTests(_CHOOSE_STATUS, FailureReason.NO_REPORT)
    passed = case(space.settings.exercise.command, lms.TEST_STATUS_PASSED)
    return lms.TestReport(tests=found.tests or [passed], is_whole=True)


def _require_success(found: Verdicts, space: Workspace) -> None:
    """Raises BrokenTests unless the exit status 0 is known to mean that all tests have passed."""
    solution = _control(space, space.solution)
    if solution and not solution.status:
        if found.ends_with_success:
            is_cut = solution.successes > found.successes
        else:
            is_cut = bool(solution.totals or solution.ends_with_success) or len(solution.tests) > len(
                found.tests
            )
        if is_cut:
            raise _incomplete(
                f"The command exits with status 0, but lacks results of the solution. {_REMEDY}"
            )
        if _words(solution) == _words(found):
            return
    if found.ends_with_success and not found.speaks_of_failure:
        return
    if not (found.speaks_of_failure or found.unclear or found.tests):
        return
    doubts.require_programs("\n".join(found.unclear), space)
    if found.speaks_of_failure:
        raise BrokenTests(f"The command speaks of a failure, but exits with status 0. {_REMEDY}")
    starter = _control(space, space.starter)
    if starter and starter.has_all_tests and found.tests:
        is_understood = len(starter.tests) == len(found.tests)
    else:
        is_understood = not found.unclear or bool(starter and _status_tells(starter))
    if not is_understood:
        raise _incomplete(
            "The command exits with status 0, but its output does not say that all tests have passed. "
            f"{_REMEDY} With a solution in the zip, the same output as the solution's earns all points."
        )


def _status_tells(run: Verdicts) -> bool:
    """Tells whether a failed test has set the exit status, and not a crash or the stub itself."""
    has_failed = (
        run.has_failed_test
        or run.speaks_of_failure
        or any(re.match(r"(?i)expected\b|[<>] ", line) for line in run.unclear)
    )
    return bool(run.status) and (run.has_failed_assertion or (has_failed and not run.has_crashed))


def _words(found: Verdicts) -> Sequence[str]:
    lines = [*found.unclear, *(test.name for test in found.tests)]
    return [re.sub(r"\b[\d.]+ ?(?:m?s|sec(?:ond)?s?)\b", "", line) for line in lines]


def _end(printed: str) -> str:
    return "\n".join(printed.strip().splitlines()[-_LAST_LINES:])
