"""Tests that start the program and compare what it prints.

The expected output never enters the sandbox, and the runner itself compares. So a program can neither read
the answers nor forge a result, on any kernel.
"""

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import zip_longest
from typing import Final

from documents.exercises.cases import Case, file_cases
from documents.exercises.github import classroom_cases
from documents.exercises.roles import copies_of
from documents.exercises.trees import Files, text_of, unix_text
from lms_cluster.runner.causes import early_end
from lms_cluster.runner.junit import RESULTS, WORK
from lms_cluster.runner.kinds import frameworks
from lms_cluster.runner.kinds.builds import failed_build
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests, case, cut, plain, require_few_enough
from protos import lms_pb2 as lms
from protos.limits import SCORE_UNIT
from protos.rules import differences
from protos.rules.failure_reasons import FailureReason

_INPUTS: Final = "/autograder/inputs"
_ORIGINALS: Final = "/autograder/originals"
_RESTORE: Final = f"""
shopt -s globstar dotglob nullglob
declare -A kept=([$HOME/.cache]=1)
list() {{ present=({WORK}/** /tmp/* /var/tmp/* /dev/shm/* ~/*); }}
stamp() {{ mapfile -t "$1" < <(stat -c '%i %s %a %.9Y' "${{given[@]}}" 2>&1); }}
list; built=("${{present[@]}}") given=() made=()
for path in "${{built[@]}}"; do
  kept[$path]=1
  [[ $path = {WORK}/* && -f $path && ! -L $path && ! $path =~ [.](o|a|class|jar|rlib)$ ]] || continue
  given+=("$path")
  [[ $path -nt {_ORIGINALS}$path ]] && made+=("$path")
done
[[ $made ]] && cp --parents "${{made[@]}}" {_ORIGINALS}
stamp before
restore() {{
  list; added=()
  if [[ "${{present[*]}}" != "${{built[*]}}" ]]; then
    for path in "${{present[@]}}"; do [[ ${{kept[$path]}} ]] || added+=("$path"); done
    rm -rf "${{added[@]}}"
  fi
  stamp now
  [[ "${{now[*]}}" = "${{before[*]}}" ]] && return
  for n in "${{!given[@]}}"; do
    [[ ${{now[n]}} = "${{before[n]}}" ]] && continue
    path=${{given[n]}}
    install -DT "{_ORIGINALS}$path" "$path" && touch -md '1 second ago' "$path" || exit
  done
  stamp before
}}"""
"""This script defines how to undo a test's changes to files. A copy of the folder would read every file,
and hide which ones the tests use. The cache stays for commands such as `go run`."""
_TIMEOUT: Final = re.compile(r"\btimeout (?:-[ks] \S+ |-\S+ ){0,5}([\d.]{1,9})s? ")
_TIMED_OUT: Final = 124
_SIGNALS: Final = range(129, 160)
_CRASH: Final = re.compile(
    rb'(?m)^  File "|^Exception in thread|^    at |^panic: | panicked at |Sanitizer: |^bash: line '
    rb"|^Error: (?:Could not find or load main|Main method)|: can't open file '"
)
"""Many languages end a crashed program with an ordinary status, which a correct one can have too."""
_LINE_CHARACTERS_MAX: Final = 200
_TEXT_CHARACTERS_MAX: Final = 2_000


def run_files(space: Workspace) -> lms.TestReport:
    """Raises BrokenTests, Stopped."""
    cases, command = file_cases(space.provided), space.settings.exercise.command
    build, _, start = command.rpartition("&&")
    if not build and all(each.command for each in cases) and re.match(r"make|gcc|g\+\+|cc|javac", command):
        build = command
    return _run(space, cases, build, start)


def run_classroom(space: Workspace) -> lms.TestReport:
    """Raises BrokenTests, Stopped."""
    steps = classroom_cases(space.provided)
    return _run(space, steps, "", "", counts_status=space.settings.kind == lms.TEST_KIND_CLASSROOM)


def _run(
    space: Workspace, cases: Sequence[Case], build: str, start: str, *, counts_status: bool = True
) -> lms.TestReport:
    require_few_enough(len(cases))
    answers = {path for each in cases for path in each.answer_files}
    answers |= copies_of(answers, space.provided).difference(*(each.input_files for each in cases))
    files = {path: content for path, content in space.files.items() if path not in answers}
    secret = {path for each in cases for path in each.input_files}
    # Tests with their own commands can build on each other, as in OSTEP and GitHub Classroom.
    are_separate = not any(each.command or each.before or each.after for each in cases)
    originals = {f"{_ORIGINALS}{WORK}/{path}": content for path, content in files.items() if are_separate}
    script = [f"eval {shlex.quote(build)} || exit", _RESTORE if are_separate else ""]
    for number, each in enumerate(cases):
        result = f"{RESULTS}/{number}"
        limit = f"timeout -k 1 {each.seconds:g} " if each.seconds else ""
        before, command, after = (
            f"{limit}bash -c {shlex.quote(text)}" if text else ":"
            for text in (each.before, each.command or f"{start} {each.arguments}", each.after)
        )
        script.append(
            f"{before} &>{result}.err && {command} <{_INPUTS}/{number} >{result}.out 2>{result}.err"
        )
        script.append(f"echo $? >{result}.status; {'restore' if are_separate else after}")
    inputs = {f"{_INPUTS}/{number}": each.stdin for number, each in enumerate(cases)}
    results = space.shell("\n".join(script), files | inputs | originals).results
    if not results:
        return _failed_build(space, build, {path: files[path] for path in files.keys() - secret})
    tests, crashed = [], {}
    for number, each in enumerate(cases):
        out, err, status = (results.get(f"{RESULTS}/{number}.{end}", b"") for end in ("out", "err", "status"))
        if not re.fullmatch(rb"\d{1,3}\n", status):
            raise BrokenTests(f"The run has ended in the test {each.name}.", FailureReason.INCOMPLETE_REPORT)
        tests.append(_judged(each, out, err, int(status), space))
        if tests[-1].score and each.expected is None and not counts_status:
            _require_report(each, out, err)
        if tests[-1].score and int(status) and each.status is None and not each.errors and _CRASH.search(err):
            crashed[number] = _judged(replace(each, status=0), out, err, int(status), space)
    if crashed:
        for number in crashed.keys() - _intended_errors(space, cases, build, start):
            tests[number] = crashed[number]
    return lms.TestReport(tests=tests, is_whole=True)


def _require_report(step: Case, *streams: bytes) -> None:
    """Work that exits the tests early has the status 0 too. Raises BrokenTests."""
    if not any(frameworks.reports_success(plain(each)) for each in streams):
        raise BrokenTests(
            f"The step {step.name} has ended with status 0, but does not report that its tests have passed. "
            "If the work has exited early, grade it yourself. If the step prints no total, let its exit "
            "status count with kind=classroom.",
            FailureReason.NO_REPORT,
        )


def _intended_errors(space: Workspace, cases: Sequence[Case], build: str, start: str) -> set[int]:
    """Returns the numbers of the tests in which the solution ends with an error too."""
    if not space.solution:
        return set()
    control = space.with_work(space.solution)
    with suppress(BrokenTests, Stopped):
        _run(control, [replace(each, status=0) for each in cases], build, start)
    statuses = (control.outcomes[0].results.get(f"{RESULTS}/{number}.status") for number in range(len(cases)))
    return {number for number, status in enumerate(statuses) if status not in (None, b"0\n")}


def _failed_build(space: Workspace, build: str, files: Files) -> lms.TestReport:
    """Builds again without any test, so that students may always read the errors."""
    if not (report := failed_build(space.shell(build, files).output, space)):
        raise BrokenTests(f"The build has failed: {build}")
    report.tests[0].visibility = lms.TEST_VISIBILITY_VISIBLE
    return report


def _judged(test: Case, output: bytes, errors: bytes, status: int, space: Workspace) -> lms.TestCase:
    faults = [_output_fault(test, output, space)]
    if test.errors is not None:
        faults.append(_difference(test.errors, errors, test.comparison, differences.ERROR_LINE))
    if status == _TIMED_OUT != test.status:
        faults = [_timeout(test, space)]
    elif status in _SIGNALS and status != test.status:
        faults.insert(0, early_end(status).text)
    elif test.status not in (None, status):
        faults.append(differences.STATUS.format(number=status, text=test.status))
    result = case(test.name, lms.TEST_STATUS_PASSED)
    if any(faults):
        parts = {
            differences.COMMAND: (test.command or test.arguments).encode(),
            differences.INPUT: test.stdin,
            differences.EXPECTED_OUTPUT: test.expected,
            differences.OUTPUT: output,
            differences.ERRORS: errors,
        }
        texts = (
            f"{name}\n{cut(text_of(each), _TEXT_CHARACTERS_MAX)}" for name, each in parts.items() if each
        )
        faults += text_of(errors).strip().splitlines()[-3:] if status else []
        result = case(test.name, lms.TEST_STATUS_FAILED, "\n".join(filter(None, faults)), "\n".join(texts))
    result.max_score = round(test.weight * SCORE_UNIT)
    result.score = result.score and result.max_score
    return result


def _timeout(test: Case, space: Workspace) -> str:
    """The limit is that of the step, or in the command, or in a script that the command starts."""
    typed = _TIMEOUT.search(test.command or space.settings.exercise.command)
    if typed or test.seconds:
        return differences.TIMEOUT.format(number=typed[1] if typed else f"{test.seconds:g}")
    return differences.STATUS.format(number=_TIMED_OUT, text=test.status or 0)


def _output_fault(test: Case, output: bytes, space: Workspace) -> str:
    if test.expected is None:
        return ""
    wanted, got = unix_text(test.expected).strip(), unix_text(output).strip()
    if test.comparison == "included":
        return "" if wanted in got else differences.LACKS.format(text=_shown(wanted))
    if test.comparison == "regex":  # a search can take very long, so it needs the limits too
        files = {"/tmp/pattern": test.expected.replace(b"\n", rb"\n"), "/tmp/output": got + b"\0"}  # noqa: S108
        if (status := space.shell("grep -Pzq -f /tmp/pattern /tmp/output", files).exit_status) > 1:
            raise BrokenTests(f"The regular expression of the test {test.name} cannot be used.")
        return differences.NO_MATCH.format(text=_shown(wanted)) if status else ""
    if test.comparison == "exact":
        return _difference(wanted, got, test.comparison)
    return _difference(test.expected, output, test.comparison)


def _difference(expected: bytes, output: bytes, comparison: str, sentence: str = differences.LINE) -> str:
    """Describes the first line that differs, if one does."""

    def lines(content: bytes) -> list[bytes]:
        if comparison == "lines":
            return [line.rstrip() for line in unix_text(content).rstrip().splitlines()]
        return unix_text(content).splitlines(keepends=True)

    for number, (wanted, got) in enumerate(zip_longest(lines(expected), lines(output)), start=1):
        if wanted != got:
            first = (
                differences.TOO_LONG if wanted is None else differences.EXPECTED.format(text=_shown(wanted))
            )
            second = differences.TOO_SHORT if got is None else differences.GOT.format(text=_shown(got))
            return f"{sentence.format(number=number)}\n{first}\n{second}"
    return ""


def _shown(line: bytes) -> str:
    return repr(cut(line.decode(errors="replace"), _LINE_CHARACTERS_MAX))
