"""The layout with pytest files and no configuration."""

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Self

from documents.exercises.hidden_tests import VISIBILITIES
from documents.exercises.pytest_files import PYTEST_SETTINGS
from documents.exercises.trees import Files
from lms_cluster.runner.causes import early_end
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.junit import RESULTS, WORK, working_folder
from lms_cluster.runner.reports import BrokenTests, case, finding, plain, require_few_enough, shorten_names
from lms_cluster.runner.sandbox import Outcome, Task
from protos import lms_pb2 as lms
from protos.limits import SCORE_MAX, SCORE_UNIT

EVENTS: Final = f"{RESULTS}/events"

_MAIN: Final = "/autograder/pytest_main.py"
_SCRIPTS: Final = ("pytest_main.py", "pytest_guard.py", "pytest_controls.py")
_IMPORT: Final = re.compile(rb"^[ \t]*(?:from|import) .*", re.MULTILINE)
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
    # Without a full score, the tests of a file that does not load would be missing from the maximum.
    return task_for(files, suite.pytest_files, work, goes_on=has_full_score)


def task_for(files: Files, tests: Sequence[str], work: Mapping[str, list[str]], *, goes_on: bool) -> Task:
    """`work` is for pytest_main. With `goes_on`, the other files of tests run if one does not load."""
    work = {**work, "own_libraries": _own_libraries(files, work["files"])}
    files = {**files, _SUBMITTED: json.dumps(work).encode()}
    files |= {f"/autograder/{name}": Path(__file__).with_name(name).read_bytes() for name in _SCRIPTS}
    command = ["python3", "-I", "-B", _MAIN, EVENTS, _SUBMITTED, *_OPTIONS]
    command.append("--maxfail=0")  # with -x in the configuration, one failure would cost all later tests
    if goes_on:
        command.append("--continue-on-collection-errors")
    return Task([*command, *(f"./{path}" for path in tests)], WORK, files, [RESULTS], [EVENTS])


def _own_libraries(files: Files, submitted: Sequence[str]) -> list[str]:
    """Returns the names that the instructor's files import, and the submitted ones do not."""
    provided, work = set[bytes](), set[bytes]()
    for path, content in files.items():
        if path.startswith(WORK) and path.endswith(".py"):
            names = work if path in submitted else provided
            names.update(re.findall(rb"\w+", b" ".join(_IMPORT.findall(content))))
            if b"mocker" in content:  # the fixture of pytest-mock needs no import
                names.add(b"mock")
    return sorted(name.decode() for name in provided - work)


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
    marks: dict[tuple[str, str], str] = field(default_factory=dict)
    """The values of decorators such as @weight, by the names of the test and the decorator."""
    is_switched_off: bool = False
    """A control has passed, or the code of a test was replaced."""
    wildcards: dict[str, str] = field(default_factory=dict)
    """The names of the classes whose values have equalled everything, by their ids."""

    @classmethod
    def read(cls, content: bytes) -> Self:
        """Raises BrokenTests."""
        progress = cls()
        for event, name, message, output in _events(content):
            if event == "collected":
                progress.collected.append(name)
            elif event == "marked":
                progress.marks[name, message] = output
            elif event == "started":
                progress.running = name
            elif event == "broken":
                progress.fault = progress.fault or f"{name}: {message}"
            elif event == "switched off":
                progress.is_switched_off = True
            elif event == "equals all":
                progress.wildcards[name] = message
            elif event == "cleared":
                progress.wildcards.pop(name, None)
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
        """Each test counts the same. Raises BrokenTests."""
        tests, findings = self._results(exit_status)
        report = lms.TestReport(tests=tests.values(), findings=findings)
        shorten_names(report)
        return self._unless_forged(report)

    def weighted_report(self, exit_status: int, default_weight: int) -> lms.TestReport:
        """The tests have their whole names. Raises BrokenTests."""
        tests, findings = self._results(exit_status)
        is_whole = tests.keys() == set(self.collected) and all(test.max_score for test in tests.values())
        for name, test in tests.items():
            if test.max_score and name in self.collected:
                test.max_score = self._number(name, "weight", default_weight)
                test.score = self._number(name, "score", test.score and test.max_score)
                test.status = lms.TEST_STATUS_FAILED if test.score < test.max_score else test.status
        return self._unless_forged(lms.TestReport(tests=tests.values(), findings=findings, is_whole=is_whole))

    def _unless_forged(self, report: lms.TestReport) -> lms.TestReport:
        """Raises BrokenTests if the program may have passed tests that it should fail."""
        if not any(test.score for test in report.tests):
            return report
        if self.is_switched_off:
            raise BrokenTests(
                "The work seems to switch tests off: one that must fail has passed, or one was replaced. "
                "Read the work, and grade it yourself."
            )
        if self.wildcards:
            raise BrokenTests(
                f"The tests got a value of class {min(self.wildcards.values())}, which equals everything. "
                "Read the work, and grade it yourself."
            )
        return report

    def _results(self, exit_status: int) -> tuple[dict[str, lms.TestCase], list[lms.RunFinding]]:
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
        ended |= {name: case(name, lms.TEST_STATUS_FAILED) for name in missing}
        require_few_enough(len(ended))
        if not any(test.max_score for test in ended.values()):
            raise BrokenTests(
                "pytest has run no test." + " All are skipped: remove these marks." * bool(ended)
            )
        for name, test in ended.items():
            if word := self.marks.get((name, "visibility")):
                test.visibility = VISIBILITIES.get(word, lms.TEST_VISIBILITY_HIDDEN)
            if test.status != lms.TEST_STATUS_PASSED and (text := self.marks.get((name, "hide_errors"))):
                test.message, test.output = plain(text), ""
        return ended, findings

    def _number(self, name: str, mark: str, default: int) -> int:
        if (text := self.marks.get((name, mark))) is None:
            return default
        with suppress(ValueError, OverflowError):
            if 0 <= (score := round(float(text) * SCORE_UNIT)) <= SCORE_MAX:
                return score
        raise BrokenTests(f"The {mark} of {name} is no number from 0 to {SCORE_MAX // SCORE_UNIT:,}.")


def stopped(outcome: Outcome) -> lms.TestReport:
    """Returns the report of a run that has exceeded a limit, in any layout. Raises BrokenTests."""
    limit = lms.RunLimit.Value(f"RUN_LIMIT_{outcome.exceeded.name if outcome.exceeded else 'UNSPECIFIED'}")
    return lms.TestReport(exceeded=limit, findings=Progress.read(outcome.results.get(EVENTS, b"")).where())


def _events(content: bytes) -> Iterator[list[str]]:
    """Ends at the first line that is none: a limit can cut the last one."""
    for line in content.splitlines():
        try:
            event = json.loads(line)
        except ValueError, RecursionError:
            return
        if not isinstance(event, list) or [type(part) for part in event] != [str] * 4:
            return
        yield event
