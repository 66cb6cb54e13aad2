"""Makes the report of one run: unpacks its files, runs its layout in the sandbox, and reads the results."""

import time
from collections.abc import Callable, Mapping
from functools import partial
from threading import Event
from typing import Final

from documents.archives import ArchiveError, Fault
from documents.exercises.placing import Work, place
from documents.exercises.trees import Files, below, name_of, unpacked, usable, with_unix_code
from lms_cluster.runner import causes, exercises, gradescope, junit, plain_pytest
from lms_cluster.runner.inputs import (
    Suite,
    Unpacked,
    in_package,
    unpack_submission,
    unpack_tests,
    without_compiled,
)
from lms_cluster.runner.limits import Limits
from lms_cluster.runner.reports import BrokenTests, broken, failed_step, failure, finding, plain, shorten
from lms_cluster.runner.sandbox import Outcome, Sandbox, SandboxError, Task
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason
from protos.runner_pb2 import Run

_ARCHIVE_FAULTS: Final = {
    Fault.ENCRYPTED: "has a password",
    Fault.UNUSUAL_COMPRESSION: "uses an unusual compression",
    Fault.TOO_MANY_MEMBERS: "has too many files",
    Fault.TOO_LARGE: "is too large when unpacked",
}


def report_of(run: Run, contents: Mapping[str, bytes], sandbox: Sandbox, cancelled: Event) -> lms.TestReport:
    """`contents`: the run's files by their SHA-256. The report fits the limits of the nodes."""
    started = time.monotonic()
    try:
        report = _report(run, contents, sandbox, cancelled)
    except BrokenTests as error:
        report = broken(error, "")
    except ArchiveError as error:
        report = failure(lms.RUN_FAILURE_TESTS, _in_words(error))
    except SandboxError as error:
        report = failure(lms.RUN_FAILURE_RUNNER, str(error))
    report.duration_ms = round(1000 * (time.monotonic() - started))
    shorten(report)
    return report


def _report(run: Run, contents: Mapping[str, bytes], sandbox: Sandbox, cancelled: Event) -> lms.TestReport:
    """Raises ArchiveError for the archive of the tests."""
    settings, given, exercise = run.settings, run.settings.limits, run.settings.exercise
    limits = Limits(given.seconds, given.memory_megabytes, given.processes, given.disk_megabytes)
    execute = partial(sandbox.run, limits=limits, cancelled=cancelled)
    archive = contents[settings.tests.sha256]
    handed_in = [(file.name, contents[file.sha256]) for file in run.files]
    if exercise.kind:
        suite = Suite(with_unix_code(below(exercise.root, unpacked(archive))))
    else:
        suite = unpack_tests(archive, settings.command)
    gets_all_files = exercise.kind in (lms.TEST_KIND_UNSPECIFIED, lms.TEST_KIND_GRADESCOPE)
    try:
        sent = unpack_submission(handed_in, run.text, suite) if gets_all_files else None
        if run.setup_check:
            work = exercises.work_to_check(suite.files, exercise, run.setup_check)
        else:
            work = place(handed_in, run.text, exercise.student_files) if exercise.student_files else Work()
    except ArchiveError as error:
        return _not_unpacked(error)
    if sent is None:
        return exercises.report_of(settings, suite.files, work, execute, sandbox.environment.jars())
    if work.files.keys() - sent.files.keys():
        placed = usable([*work.files.items(), *work.others.items()])
        sent = Unpacked(without_compiled(placed), work.repeated)
    if exercise.kind:
        # Gradescope's script copies the files itself, and may compare with its own. None may fill a gap.
        missing = set(map(name_of, work.missing))
        suite = Suite({path: each for path, each in suite.files.items() if name_of(path) not in missing})
        sent = sent._replace(files=with_unix_code(sent.files))
    return _with_all_files(run, suite, sent, execute)


def _with_all_files(
    run: Run, suite: Suite, work: Unpacked, execute: Callable[[Task], Outcome]
) -> lms.TestReport:
    """Runs Gradescope's layout, or tests that were stored without an exercise. Both get all submitted files,
    so the runner must work out afterwards whose files were tested."""
    has_script = run.settings.layout == lms.TEST_LAYOUT_GRADESCOPE or run.settings.command
    submission, repeated = work if has_script else in_package(work, suite)  # a script finds the files itself
    has_command = run.settings.layout == lms.TEST_LAYOUT_JUNIT and run.settings.command
    own_tests = junit.own_tests(run.settings.command, suite, submission) if has_command else set()
    program, ignored = junit.without_unused(own_tests, submission), junit.class_names(own_tests, suite)
    outcome = execute(_task(run, suite, program))
    printed = plain(outcome.output)
    try:
        report = _read(run.settings, outcome, ignored)
        causes.require_modules(report, suite, submission)
        causes.require_loaded_tests(report, suite, submission)
        causes.require_own_work(report, printed, suite, submission)
        if run.settings.layout == lms.TEST_LAYOUT_JUNIT:
            junit.require_tested_work(report, outcome.used, suite, submission)
        if failed := [test for test in report.tests if test.status == lms.TEST_STATUS_FAILED]:
            used = submission.keys() & {path.split("/", 3)[-1] for path in outcome.used}
            causes.require_one_version(repeated, used)
            causes.require_standard_modules(used, suite)
            causes.require_unpacked(suite, submission)
            if left_out := submission.keys() - program.keys():
                second = execute(_task(run, suite, submission))
                junit.require_same_failures(report, _read_or_empty(run.settings, second, ignored), left_out)
            errors = "\n".join(f"{test.message}\n{test.output}" for test in failed)
            if missing := causes.missing_file(f"{printed}\n{errors}", suite, submission):
                report.findings.append(missing)
            else:
                causes.require_test_data(errors, suite, submission)
                causes.require_programs(errors, suite, submission)
    except BrokenTests as error:
        report = _caused_by_submission(run, outcome, suite, submission) or broken(error, printed)
    if run.settings.layout == lms.TEST_LAYOUT_JUNIT and (paths := junit.replaced(suite, submission)):
        report.findings.append(finding(lms.RUN_FINDING_KIND_REPLACED_FILES, text=", ".join(paths)))
    report.stdout = printed
    return report


def _caused_by_submission(
    run: Run, outcome: Outcome, suite: Suite, submission: Files
) -> lms.TestReport | None:
    """A result for a run that has written none."""
    printed = plain(outcome.output)
    if cause := causes.renamed_file(printed, suite, submission):
        return failed_step("Files", cause)
    if cause := causes.crash(printed, outcome.exit_status, submission):
        return failed_step("Run", cause)
    # Only in Gradescope's layout can some tests be hidden and others not, and all print to one output.
    may_quote = run.settings.layout != lms.TEST_LAYOUT_GRADESCOPE
    return causes.compiler_errors(printed, suite, submission, may_quote=may_quote)


def _not_unpacked(error: ArchiveError) -> lms.TestReport:
    """A valid archive that only the runner cannot unpack gets no score."""
    if error.fault in (Fault.TOO_LARGE, Fault.TOO_MANY_MEMBERS):
        return lms.TestReport(
            exceeded=lms.RUN_LIMIT_DISK, findings=[finding(lms.RUN_FINDING_KIND_LARGE_ARCHIVE)]
        )
    if error.fault is Fault.UNUSUAL_COMPRESSION:
        return failure(lms.RUN_FAILURE_TESTS, _in_words(error))
    return failed_step("Archive", finding(lms.RUN_FINDING_KIND_UNREADABLE_ARCHIVE))


def _in_words(error: ArchiveError) -> str:
    return f"The zip archive {_ARCHIVE_FAULTS.get(error.fault, 'is damaged')}."


def _task(run: Run, suite: Suite, submission: Files) -> Task:
    if run.settings.layout == lms.TEST_LAYOUT_GRADESCOPE:
        return gradescope.task(run, suite, submission)
    if run.settings.command:
        return junit.task(run.settings.command, suite, submission)
    return plain_pytest.task(suite, submission, has_full_score=run.settings.full_score > 0)


def _read_or_empty(settings: lms.AutograderSettings, outcome: Outcome, ignored: set[str]) -> lms.TestReport:
    try:
        return _read(settings, outcome, ignored)
    except BrokenTests:
        return lms.TestReport()


def _read(settings: lms.AutograderSettings, outcome: Outcome, ignored: set[str]) -> lms.TestReport:
    """Raises BrokenTests."""
    is_pytest = settings.layout == lms.TEST_LAYOUT_JUNIT and not settings.command
    progress = plain_pytest.Progress.read(outcome.results.get(plain_pytest.EVENTS, b""))
    if outcome.exceeded:  # the results so far are no score: the tests themselves may be too demanding
        return plain_pytest.stopped(outcome)
    if is_pytest:
        return progress.report(outcome.exit_status)
    if gradescope.UNCONFINED in outcome.results:
        raise BrokenTests("/autograder/confine needs Landlock, which the runner's kernel does not offer.")
    if content := outcome.results.get(gradescope.RESULTS):
        report = gradescope.read_results(content)
        if settings.exercise.kind and report.stdout_visibility:  # all tests print to this one output
            levels = (test.visibility or report.visibility or settings.visibility for test in report.tests)
            report.stdout_visibility = max([report.stdout_visibility, *levels])
        return report
    if reports := junit.reports_among(outcome.results):
        return junit.read_results(reports, ignored)
    wanted = "JUnit XML" if settings.command else "results.json"
    raise BrokenTests(
        f"The tests ended with status {outcome.exit_status} and wrote no {wanted}.",
        FailureReason.INCOMPLETE_REPORT,
    )
