"""Explains why work does not build, without quoting a line of the tests."""

import re
import shlex
from typing import Final

from documents.exercises.hidden_tests import hidden_files
from documents.exercises.roles import is_test, java_package, java_tests, own_files, used_by
from documents.exercises.trees import HEADERS, Files, folder_of, name_of, text_of
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import BrokenTests, case, finding, plain
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason

_ERROR: Final = re.compile(
    r"^(?:\[ERROR\] )?(?P<path>[^\s:]{1,1000}):\[?(?P<line>\d{1,5})"
    r"(?:(?::\d+)?: (?:fatal )?error:|,\d+\]) (?P<text>.*)"
    r"(?:(?P<source>\n.*\n[ \t|~]*\^.*)(?P<details>(?:\n +(?:symbol|location|required|found): .*)*))?",
    re.MULTILINE,
)
"""gcc, clang, javac and Maven print errors like this."""
_LINKER_ERROR: Final = re.compile(
    r"(?:undefined reference to|multiple definition of|No rule to make target) [`'][^'\n]{1,200}'"
)
_SYMBOL_ERROR: Final = re.compile(
    r"(undefined reference to|multiple definition of) [`'](?:vtable for )?((?:\w{1,80}::){0,2}~?\w{1,80})"
)
_NATIVE: Final = (".c", ".cc", ".cpp", ".cxx")
_NO_LIBRARY: Final = re.compile(r"(\S+): No such file|'(\S+)' file not found|package (\S+) does not exist")
_ERRORS_MAX: Final = 20


def failed_build(output: bytes, space: Workspace) -> lms.TestReport | None:
    """Returns no points if the output has errors of a compiler or linker. The tests may be at fault too, but
    the nodes count a zero only after the tests are known to work. Raises BrokenTests."""
    printed, own = plain(output), set(map(name_of, space.work))
    outside = re.search(r"No rule to make target [`'](\.\./[^'\n]{1,200})'", printed)
    if outside and space.settings.folder.strip("./"):
        raise BrokenTests(
            f"The build needs {outside[1]}, which is outside the folder. Move it there, or take the whole "
            f'zip with folder=. and a command such as command="cd {space.settings.folder} && make test".'
        )
    lines, findings = [], []
    for error in list(_ERROR.finditer(printed))[:_ERRORS_MAX]:
        _require_library(error["text"], space)
        if (name := name_of(error["path"])) in own:
            lines.append(error[0])
            findings.append(finding(lms.RUN_FINDING_KIND_ERROR_IN_LINE, name, error["line"]))
        else:
            lines.append(f"{name}: {error['text']}{error['details'] or ''}")
    lines += _LINKER_ERROR.findall(printed)[:_ERRORS_MAX]
    if not lines:
        return None
    text = "\n".join(dict.fromkeys([*_wrong_packages(space), *lines]))
    step = case("Compilation", lms.TEST_STATUS_FAILED, text, text)
    return lms.TestReport(tests=[step], findings=findings[:1])


def show_own_errors(report: lms.TestReport, space: Workspace) -> None:
    """If no result is visible, this adds the errors of the build that reveal nothing of the tests.
    Raises Stopped."""
    if (
        min(test.visibility or space.settings.visibility for test in report.tests)
        <= lms.TEST_VISIBILITY_VISIBLE
    ):
        return
    printed = "\n".join(test.output for test in report.tests)
    if not (_ERROR.search(printed) or _LINKER_ERROR.search(printed)):
        return
    secret = hidden_files(space.provided, space.settings.exercise).union(java_tests(space.provided))
    sources = own_files(space.provided, (*HEADERS, ".java"))
    files = {path: space.provided[path] for path in sources if not is_test(path) and path not in secret}
    # Java's classes stay only if the starter uses them: a test can have helpers anywhere.
    given = used_by(space.starter, {**files, **space.starter})
    files = {path: each for path, each in files.items() if path in given or path.endswith(HEADERS)}
    files.update(space.work)
    errors = [*_own_compiler_errors(printed, files, space), *_own_linker_errors(printed, files, space)]
    if text := "\n".join(errors[:_ERRORS_MAX]):
        step = case("Compilation of your files", lms.TEST_STATUS_FAILED, text, text)
        step.max_score, step.visibility = 0, lms.TEST_VISIBILITY_VISIBLE
        report.tests.append(step)


def _own_compiler_errors(printed: str, files: Files, space: Workspace) -> list[str]:
    """Compiles the work again without any test, and returns the same errors from there. Raises Stopped."""

    def place(error: re.Match[str]) -> tuple[str, ...]:
        return name_of(error["path"]), error["line"], error["text"]

    if sources := own_files(space.work, _NATIVE):
        command = ["gcc", "-fsyntax-only", *sorted({f"-I./{folder_of(path)}" for path in files})]
    else:
        sources = own_files(files, ".java")
        command = ["javac", "-encoding", "UTF-8", "-proc:none", "-XDshould-stop.ifError=FLOW", "-d", "."]
    if not (sources and (known := set(map(place, _ERROR.finditer(printed))))):
        return []
    output = space.shell(shlex.join([*command, *(f"./{path}" for path in sources)]), files).output
    return [error[0] for error in _ERROR.finditer(plain(output)) if place(error) in known]


def _own_linker_errors(printed: str, files: Files, space: Workspace) -> list[str]:
    """Returns the errors about names that these files or the starter have. A program can print such a line
    too, so only the name is taken from it."""
    code = "\n".join(map(text_of, (*files.values(), *space.starter.values())))
    known = {"main", *re.findall(r"\w+", code)}
    errors = _SYMBOL_ERROR.findall(printed) if own_files(space.work, _NATIVE) else []
    return sorted(
        {f"{words} '{name}'" for words, name in errors if known.issuperset(re.findall(r"\w+", name))}
    )


def _require_library(error: str, space: Workspace) -> None:
    """Raises BrokenTests if a header or package is missing that the instructor's own files ask for."""
    if missing := _NO_LIBRARY.match(error):
        name = missing[1] or missing[2] or missing[3]
        own = " ".join(space.settings.exercise.student_files)
        is_students = name_of(name) in own or name.replace(".", "/") in own
        given = (*space.provided.values(), *space.starter.values())
        if not is_students and any(name.encode() in content for content in given):
            raise BrokenTests(
                f"The tests need {name}, which neither they nor the environment have.",
                FailureReason.MISSING_LIBRARY,
            )


def _wrong_packages(space: Workspace) -> list[str]:
    known = set(map(java_package, (*space.provided.values(), *space.starter.values())))
    return [
        f"{path}: the tests do not expect the line: package {package};"
        for path, content in space.work.items()
        if (package := java_package(content)) not in known and package.replace(".", "/") not in path
    ]
