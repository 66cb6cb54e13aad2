"""Tells whether the submission or the tests have caused a failure, where the results do not say it."""

import re
import sys
from collections.abc import Collection, Mapping
from pathlib import PurePosixPath
from typing import Final

from documents.exercises.placing import original_name
from documents.exercises.trees import SOURCES, Files
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.reports import BrokenTests, failed_step, finding
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason

_NO_MODULE: Final = re.compile(r"No module named '(\w{1,100})'")
_COMPILER_ERROR: Final = re.compile(
    r"^(?:\[ERROR\] )?([^\s:]+):\[?(\d{1,5})(?:(?::\d+)?: (?:fatal )?error:|,\d+\]) .*", re.MULTILINE
)
"""Of gcc, clang, javac and Maven."""
_SYNTAX_ERROR: Final = re.compile(
    r'File "([^"\n]{1,1100})", line (\d{1,5})\n(?:.*\n){0,2}?(?:E +)?(?:Syntax|Indentation|Tab)Error: .*'
)
_NO_LIBRARY: Final = re.compile(r"No such file|file not found|does not exist")
_NO_FILE: Final = re.compile(r"No such file|No rule to make target|file not found")
_NOT_OPENED: Final = re.compile(r"No such file or directory: '([^'\n]{1,1000})'")
_NO_COMMAND: Final = re.compile(r"(?:: line \d+|sh: \d+|sh): ([\w+-]{1,100}): (?:command )?not found")
_NOT_COPIED: Final = re.compile(r"cannot stat '[^'\n]{0,100}submission/([^'/\n]{1,255})'")
_FILE_NAME: Final = re.compile(r"(?<![\w.-])[\w-]{1,100}\.\w{1,10}")
_PATHS_MAX: Final = 20
_OTHER_ARCHIVE: Final = re.compile(r"\.(?:tar|tgz|7z|rar)(?=\.\w+$|$)", re.IGNORECASE)
_FRAME: Final = re.compile(r'^ *File "([^"\n]{1,1100})", line \d+.*(?:\n {4}(.*))?', re.MULTILINE)
_LOADS: Final = re.compile(r"(?:from|import|raise) |.*(?:import_module|exec_module)\(")
_NATIVE: Final = (".c", ".cc", ".cpp", ".cxx", ".h", ".hpp", ".s")
_CRASHES: Final = {6: "Aborted", 7: "Bus error", 8: "Floating point exception", 11: "Segmentation fault"}
"""By their signals on Linux. The words are those of the shell and of make."""


def require_modules(report: lms.TestReport, suite: Suite, submission: Files) -> None:
    """Raises BrokenTests if tests have failed for lack of a Python module that the environment should have.
    A missing module is the student's if the tests ask for it, or if they need no file that was handed in."""
    failed = (test for test in report.tests if test.status == lms.TEST_STATUS_FAILED)
    missing = {name for test in failed for name in _NO_MODULE.findall(f"{test.message} {test.output}")}
    for name in sorted(missing & suite.imports - suite.subjects):
        if not suite.mentions(f"{name}.py") and any(_is_needed(path, suite) for path in submission):
            raise BrokenTests(
                f"The tests import {name}, which neither the environment nor the submission has.",
                FailureReason.MISSING_LIBRARY,
            )


def require_own_work(report: lms.TestReport, output: str, suite: Suite, submission: Files) -> None:
    """Raises BrokenTests if the points are those of a solution that was left among the tests: the script has
    not found the file that should replace it, and needs none that was handed in."""
    has_points = report.score > 0 or any(test.score > 0 for test in report.tests)
    left = _names(suite.files).intersection(_NOT_COPIED.findall(output))
    if has_points and left and not any(_is_needed(path, suite) for path in submission):
        raise BrokenTests(f"The submission has no {min(left)}, so the tests have tested their own.")


def require_one_version(repeated: Mapping[str, str], used: Collection[str]) -> None:
    """Raises BrokenTests if a run with failures has read a file that was submitted in several versions,
    because another version may pass. `used` has the submitted paths that it has read."""
    if paths := repeated.keys() & used:
        path = min(paths)
        raise BrokenTests(
            f"The submission has several versions of {path}, and the last ({repeated[path]}) fails a test. "
            "Ask the student to hand in only one, or grade it yourself."
        )


def require_standard_modules(used: Collection[str], suite: Suite) -> None:
    """Raises BrokenTests if a run with failures has read a submitted file that hides a module of Python,
    and that the tests do not ask for. `used` has the submitted paths that it has read."""
    for name in sorted(sys.stdlib_module_names - suite.subjects):
        if f"{name}.py" in used and not suite.mentions(f"{name}.py"):
            raise BrokenTests(
                f"A test has failed, and the submitted {name}.py hides Python's module {name}. "
                f"Grade the work yourself. If students are to write {name}.py, name it in your tests."
            )


def require_test_data(errors: str, suite: Suite, submission: Files) -> None:
    """Raises BrokenTests if a test has not found a file that the tests have, unless the path is the
    student's."""
    for wanted in sorted(set(_NOT_OPENED.findall(errors)))[:_PATHS_MAX]:
        has = [path for path in suite.files if f"/{wanted}".endswith(f"/{path}")]
        is_students = any(wanted.encode() in content for content in submission.values())
        if has and not is_students and not wanted.endswith(SOURCES):
            raise BrokenTests(
                f"A test has not found {wanted}, although the tests have {min(has)} in the folder where the "
                "run starts. Correct the path, unless the program changes the working directory."
            )


def require_programs(errors: str, suite: Suite, submission: Files, further: Collection[str] = ()) -> None:
    """Raises BrokenTests if a test has not found a program of the system that only the tests start."""
    names = {*_NO_COMMAND.findall(errors), *further}
    names |= suite.programs.intersection(_NOT_OPENED.findall(errors))
    for name in sorted(names)[:_PATHS_MAX]:
        if suite.mentions(name) and not any(name.encode() in content for content in submission.values()):
            raise BrokenTests(
                f"The tests start {name}, which the environment does not have.", FailureReason.MISSING_LIBRARY
            )


def require_unpacked(suite: Suite, submission: Files) -> None:
    """Raises BrokenTests if the work is in an archive that neither the runner nor the tests unpack. Call it
    for a run with failures."""
    if any(path.endswith(SOURCES) for path in submission):
        return
    for path in sorted(submission):
        if (kind := _OTHER_ARCHIVE.search(path)) and not suite.mentions(kind[0]):
            raise BrokenTests(f"Only zip archives are unpacked, not {path}. Ask the student for a zip.")


def require_loaded_tests(report: lms.TestReport, suite: Suite, submission: Files) -> None:
    """Raises BrokenTests if a file of unittest has failed to load in a line of its own, other than an import.
    unittest reports that as a test, which has no visibility and quotes the line."""
    own = _names(suite.files) - _names(submission) | _names(dict.fromkeys(suite.pytest_files, b""))
    for test in report.tests:
        frames = _FRAME.findall(test.output) if "unittest.loader._FailedTest" in test.name else []
        for number, (path, line) in enumerate(frames, start=1):
            name = PurePosixPath(path).name
            is_import = _LOADS.match(line) and not (number == len(frames) and "SyntaxError" in test.message)
            if path.startswith("/autograder/") and name in own and not is_import:
                raise BrokenTests(f"The tests in {name} do not load: {line}\n{test.message}")


def _is_needed(path: str, suite: Suite) -> bool:
    file = PurePosixPath(path)
    if file.suffix == ".py" and not suite.imports.isdisjoint(file.with_suffix("").parts):
        return True
    return suite.mentions(file.name)


def compiler_errors(
    output: str, suite: Suite, submission: Files, *, may_quote: bool
) -> lms.TestReport | None:
    """A result for a run without one, if the compiler's first error is in a submitted file. Compilers name
    files relative to any folder, so a name that the tests also have is not the submission's."""
    names = _names(submission) - _names(suite.files)
    errors = [*_COMPILER_ERROR.finditer(output), *_SYNTAX_ERROR.finditer(output)]
    own = [error for error in errors if PurePosixPath(error[1]).name in names]
    if not own or own[0] is not errors[0] or _NO_LIBRARY.search(own[0][0]):
        return None
    place = finding(lms.RUN_FINDING_KIND_ERROR_IN_LINE, PurePosixPath(own[0][1]).name, own[0][2])
    return failed_step("Compilation", place, "\n".join(error[0] for error in own) if may_quote else "")


def missing_file(output: str, suite: Suite, submission: Files) -> lms.RunFinding | None:
    """A finding if tests have failed for lack of a file that the student should have handed in. It names no
    other file, because hidden tests also print to the output."""
    if renamed := renamed_file(output, suite, submission):
        return renamed
    for name in sorted(suite.subjects.intersection(_NO_MODULE.findall(output))):
        if (path := suite.file_of(name)) not in submission:
            return finding(lms.RUN_FINDING_KIND_MISSING_FILE, path, ", ".join(sorted(submission)))
    return None


def renamed_file(output: str, suite: Suite, submission: Files) -> lms.RunFinding | None:
    """A finding if the run has not found a file that was handed in under nearly that name."""
    lines = (line for line in output.splitlines() if _NO_FILE.search(line))
    modules = {f"{name}.py" for name in suite.imports.intersection(_NO_MODULE.findall(output))}
    wanted = {name for line in lines for name in _FILE_NAME.findall(line)} | modules
    originals = {original_name(name): name for name in sorted(_names(submission))}
    for name in sorted(wanted - _names(submission)):
        if (own := originals.get(name.lower())) and (name in modules or suite.mentions(name)):
            return finding(lms.RUN_FINDING_KIND_RENAMED_FILE, name, own)
    return None


def crash(output: str, exit_status: int, submission: Files) -> lms.RunFinding | None:
    """A finding if the last thing that a run did was to crash, and the submission is in a language whose
    programs do that."""
    if not any(path.lower().endswith(_NATIVE) for path in submission):
        return None
    last_line = output.strip().rpartition("\n")[2]
    for signal, words in _CRASHES.items():
        by_make = re.match(rf"make\S*: \*\*\* \[.*\] (?:Error {128 + signal}$|{words})", last_line)
        if exit_status == 128 + signal or by_make:
            return finding(lms.RUN_FINDING_KIND_CRASHED, text=words)
    return None


def early_end(exit_status: int) -> lms.RunFinding:
    """For a program that has ended the process of the tests."""
    if (signal := exit_status - 128) <= 0:
        return finding(lms.RUN_FINDING_KIND_EXITED)
    return finding(lms.RUN_FINDING_KIND_CRASHED, text=_CRASHES.get(signal, f"Signal {signal}"))


def _names(files: Files) -> set[str]:
    return {PurePosixPath(path).name for path in files}
