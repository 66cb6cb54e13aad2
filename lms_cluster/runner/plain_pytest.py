"""The layout with pytest files and no configuration."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Self

from lms_cluster.runner.causes import early_end
from lms_cluster.runner.inputs import Files, Suite
from lms_cluster.runner.junit import PYTEST_SETTINGS, RESULTS, WORK, working_folder
from lms_cluster.runner.reports import BrokenTests, case, finding, require_few_enough
from lms_cluster.runner.sandbox import Task
from protos import lms_pb2 as lms

EVENTS: Final = f"{RESULTS}/events"

_MAIN: Final = "/autograder/pytest_main.py"
_SUBMITTED: Final = "/autograder/submitted.json"
_SETTINGS: Final = PYTEST_SETTINGS | {"conftest.py"}
_OPTIONS: Final = ("-q", "--tb=short", "--capture=tee-sys", "-p", "no:cacheprovider", f"--rootdir={WORK}")
"""Short tracebacks show one line of a test. With tee-sys, printed text counts for the limit on output."""
_INPUT_OR_EXIT: Final = re.compile(r"^(?:EOFError: EOF when reading a line|SystemExit)", re.MULTILINE)
_STATUSES: Final = {
    "passed": lms.TEST_STATUS_PASSED,
    "failed": lms.TEST_STATUS_FAILED,
    "skipped": lms.TEST_STATUS_SKIPPED,
}


def task(suite: Suite, submission: Files, has_full_score: bool) -> Task:
    """Raises BrokenTests."""
    if not suite.pytest_files:
        raise BrokenTests("The tests have no file test_*.py or *_test.py, no run_autograder and no command.")
    program = {path: content for path, content in submission.items() if Path(path).name not in _SETTINGS}
    files = working_folder(suite, program)
    provided = working_folder(suite, {})
    submitted = [Path(path) for path in files if path not in provided]
    modules = [path for path in submitted if path.suffix == ".py"]
    work = {
        "files": list(map(str, submitted)),
        "folders": _source_folder(modules, suite),
        "modules": [path.stem for path in modules if path.stem in suite.imports and str(path.parent) == WORK],
    }
    files[_SUBMITTED] = json.dumps(work).encode()
    files[_MAIN] = Path(__file__).with_name("pytest_main.py").read_bytes()
    command = ["python3", "-I", "-B", _MAIN, EVENTS, _SUBMITTED, *_OPTIONS]
    command.append("--maxfail=0")  # with -x in the configuration, one failure would cost all later tests
    if has_full_score:  # otherwise the tests of a file that does not load would be missing from the maximum
        command.append("--continue-on-collection-errors")
    return Task([*command, *(f"./{path}" for path in suite.pytest_files)], WORK, files, [RESULTS], [EVENTS])


def _source_folder(modules: Sequence[Path], suite: Suite) -> list[str]:
    """For work without a module at its top: the folder, such as src, if only one has the tested modules."""
    folders = {str(path.parent) for path in modules if path.stem in suite.subjects}
    is_nested = all(str(path.parent) != WORK for path in modules)
    return list(folders) if is_nested and len(folders) == 1 else []


@dataclass
class Progress:
    """How far pytest has come."""

    collected: list[str] = field(default_factory=list)
    ended: dict[str, lms.TestCase] = field(default_factory=dict)
    running: str = ""
    """The test or file that has started and not ended."""
    fault: str = ""

    @classmethod
    def read(cls, content: bytes) -> Self:
        """Raises BrokenTests."""
        progress = cls()
        for event, name, message, output in _events(content):
            if event == "collected":
                progress.collected.append(name)
            elif event == "started":
                progress.running = name
            elif event == "broken":
                progress.fault = progress.fault or f"{name}: {message}"
            elif event in _STATUSES:
                progress.running = ""
                test = case(name, _STATUSES[event], message.replace(f"{WORK}/", ""), output)
                # "passed" also follows a failure, when the test's fixtures have been cleaned up.
                progress.ended.setdefault(name, test)
            require_few_enough(max(len(progress.collected), len(progress.ended)))
        return progress

    def where(self) -> list[lms.RunFinding]:
        """For a run that a limit has stopped."""
        return [finding(lms.RUN_FINDING_KIND_STOPPED, self.running)] if self.running else []

    def report(self, exit_status: int) -> lms.TestReport:
        """Raises BrokenTests."""
        if self.fault:
            raise BrokenTests(self.fault)
        ended, findings = dict(self.ended), []
        if any("::" not in name and _INPUT_OR_EXIT.search(test.message) for name, test in ended.items()):
            findings.append(finding(lms.RUN_FINDING_KIND_RUNS_ON_IMPORT))
        if self.running:
            findings.append(early_end(exit_status))
            ended[self.running] = case(self.running, lms.TEST_STATUS_FAILED)
        missing = [name for name in self.collected if name not in ended]
        if missing and all(test.status != lms.TEST_STATUS_FAILED for test in ended.values()):
            raise BrokenTests("pytest ended before it had run all tests.")
        if missing:
            findings.append(finding(lms.RUN_FINDING_KIND_NOT_RUN))
        not_run = (case(name, lms.TEST_STATUS_FAILED) for name in missing)
        tests = [*ended.values(), *not_run]
        require_few_enough(len(tests))
        if not any(test.max_score for test in tests):
            raise BrokenTests("pytest has run no test.")
        for _ in ("file", "class"):  # they are left out of the names if all tests have the same
            if len({test.name.partition("::")[0] for test in tests}) == 1:
                for test in tests:
                    test.name = test.name.partition("::")[2] or test.name
        return lms.TestReport(tests=tests, findings=findings)


def _events(content: bytes) -> Iterator[list[str]]:
    """Ends at the first line that is none: a limit can cut the last one."""
    for line in content.splitlines():
        try:
            event = json.loads(line)
        except (ValueError, RecursionError):
            return
        if not isinstance(event, list) or [type(part) for part in event] != [str] * 4:
            return
        yield event
