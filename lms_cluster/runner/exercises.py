"""Runs an exercise: the instructor's tree, in which only the student's files are replaced.

The tree loses its own versions of these files and the solution first, so neither can fill a gap. The tests
run once for each visibility, without those that are shown later.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from typing import Final

from documents.exercises import access, proposal, roles
from documents.exercises.chosen_tests import with_chosen_tests
from documents.exercises.hidden_tests import Visibility, by_visibility, rank, unseparated_files
from documents.exercises.java_annotations import indirect_marks
from documents.exercises.placing import Work, original_name
from documents.exercises.trees import CODE, Files, name_of, with_unix_code
from lms_cluster.runner import causes, doubts, left_out, libraries, plain_pytest
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.kinds import builds, commands, java, java_points, notebooks, outputs, python, scripts
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import (
    BrokenTests,
    broken,
    failed_step,
    finding,
    require_few_enough,
    shorten_names,
)
from lms_cluster.runner.sandbox import Outcome, Task
from protos import lms_pb2 as lms

_KINDS: Final[Mapping[int, Callable[[Workspace], lms.TestReport]]] = {
    lms.TEST_KIND_PYTEST: python.run_pytest,
    lms.TEST_KIND_DOCTEST: python.run_doctests,
    lms.TEST_KIND_OUTPUT: outputs.run_files,
    lms.TEST_KIND_CLASSROOM: outputs.run_classroom,
    lms.TEST_KIND_JUNIT: java.run_junit,
    lms.TEST_KIND_XML: commands.run_xml,
    lms.TEST_KIND_REPORT: scripts.run_script,
    lms.TEST_KIND_SCRIPT: scripts.run_script,
    lms.TEST_KIND_NBGRADER: notebooks.run_nbgrader,
    lms.TEST_KIND_OTTER: notebooks.run_otter,
}
_MISSING_SHOWN: Final = 5


def work_to_check(tree: Files, exercise: lms.Exercise, check: lms.SetupCheck.ValueType) -> Work:
    """A solution need not repeat the starter files that it leaves as they are."""
    paths = proposal.starter_of(tree, exercise)
    if check == lms.SETUP_CHECK_SOLUTION:
        paths |= proposal.solution_of(tree, exercise)
    tops = {origin.removesuffix(path) for path, origin in paths.items()} - {""}
    others = {path.removeprefix(top): tree[path] for top in tops for path in tree if path.startswith(top)}
    return Work(
        {path: tree[origin] for path, origin in paths.items()},
        missing=[path for path in exercise.student_files if "*" not in path and path not in paths],
        others={path: content for path, content in others.items() if path and path not in paths},
    )


def report_of(
    settings: lms.AutograderSettings,
    tree: Files,
    work: Work,
    sandbox: Callable[[Task], Outcome],
    jars: Iterable[bytes] = (),
) -> lms.TestReport:
    """The `jars` are those of the environment. Raises ArchiveError, BrokenTests, SandboxError."""
    exercise = settings.exercise
    if exercise.kind not in _KINDS:
        raise BrokenTests("The runner does not know this kind of tests. Upgrade it, or ask your IT support.")
    sent = ", ".join(sorted([*work.origins.values(), *work.others])) or "-"
    missing = [finding(lms.RUN_FINDING_KIND_MISSING_FILE, path, sent) for path in work.missing]
    if exercise.kind in proposal.NOTEBOOKS:
        notebooks.require_found(work)
    if not work.files:
        causes.require_unpacked(Suite({}), work.others)
        report = failed_step("Files", missing[0])
        report.is_whole, report.visibility = True, lms.TEST_VISIBILITY_VISIBLE
        return report
    starter = {path: tree[origin] for path, origin in proposal.starter_of(tree, exercise).items()}
    if exercise.kind == lms.TEST_KIND_PYTEST:
        tree = with_chosen_tests(tree, exercise.command)
    provided = access.provided_files(tree, exercise)
    if exercise.kind == lms.TEST_KIND_JUNIT and (mark := min(indirect_marks(provided, jars), default="")):
        raise BrokenTests(
            f"{mark} marks tests by a default, another annotation or inheritance, which is not read. "
            "Write @Test, the points and the visibility at each test itself."
        )
    default = settings.visibility or lms.TEST_VISIBILITY_VISIBLE
    runs = by_visibility(provided, exercise, default, access.versions_of_work(tree, provided, exercise))
    own = {
        path: content
        for path, content in work.files.items()
        if path in exercise.student_files
        or exercise.kind in proposal.NOTEBOOKS
        or not (path in provided or access.configures_tests(path))
    }
    solution = (
        work_to_check(tree, exercise, lms.SETUP_CHECK_SOLUTION).files if exercise.solution_files else {}
    )
    space = Workspace(
        settings,
        provided,
        with_unix_code(own | _helpers(work, provided)),
        starter,
        sandbox,
        solution=solution,
    )
    try:
        report = _tested(space, runs, default)
        report.findings.extend([*missing[:_MISSING_SHOWN], *_checked(report, space, work)])
        builds.show_own_errors(report, space)
        libraries.show_missing(report, space)
    except Stopped as stopped:
        report = plain_pytest.stopped(stopped.outcome)
        if any(runs):
            del report.findings[:]  # they can name a hidden test
    except BrokenTests as error:
        report = broken(error, space.printed)
    report.stdout = space.printed
    return report


def _helpers(work: Work, provided: Files) -> dict[str, bytes]:
    """Returns the new source files that the student's files use. None can replace a file or add a test."""
    if not work.others:
        return {}
    taken = {original_name(path) for path in provided} - {"__init__.py"}
    new = {
        path: content
        for path, content in work.others.items()
        if path not in provided and original_name(path) not in taken and not roles.is_test(path)
    }
    return {path: new[path] for path in sorted(roles.used_by(work.files, new | work.files))}


def _tested(space: Workspace, runs: Mapping[Visibility, Files], default: Visibility) -> lms.TestReport:
    """A test has the result of the first run that has it. Raises BrokenTests, Stopped."""
    report, is_pytest = lms.TestReport(), space.settings.exercise.kind == lms.TEST_KIND_PYTEST
    if is_pytest:  # the work can keep pytest from reporting marks
        for level, files in runs.items():
            _require_separated(unseparated_files(files, level or default))
    for level, part in left_out.reports_of(runs, space, _KINDS[space.settings.exercise.kind]).items():
        is_first, known = not report.tests, Counter(test.name for test in report.tests)
        # Only a confined program cannot choose the visibility of a result.
        is_trusted = is_first and space.settings.exercise.kind == lms.TEST_KIND_OUTPUT
        if is_pytest:
            _require_separated([test.name for test in part.tests if test.visibility > (level or default)])
        for test in part.tests:
            is_early = rank(test.visibility, default) < rank(level, default)
            if not test.visibility or (is_early and not is_trusted):
                test.visibility = level
        if is_first:
            report = part
            if level > default:
                del report.findings[:]
            continue
        report.is_whole &= part.is_whole
        for test in part.tests:
            known[test.name] -= 1
            if known[test.name] < 0:
                report.tests.append(test)
    if space.settings.exercise.kind == lms.TEST_KIND_JUNIT:
        java_points.give_points(report, space.provided, default)
    require_few_enough(len(report.tests))
    if not any(test.max_score for test in report.tests):
        raise BrokenTests("No test that gives points has run.")
    report.is_whole |= not any(test.score for test in report.tests)  # nothing is 0 of any maximum
    shorten_names(report)
    return report


def _require_separated(names: list[str]) -> None:
    """Raises BrokenTests if there are tests or files whose marks have not kept them out of an earlier run."""
    if names:
        raise BrokenTests(
            f"A visibility in {names[0]} cannot be read, so a program could show the test. The cause can be "
            "a hook, an alias, pytest.param or a syntax error. Write the mark at the test itself, or use a "
            "folder hidden/ instead."
        )


def _tested_at_once(space: Workspace) -> lms.TestReport:
    """Nobody sees a control run, so it need not separate hidden tests."""
    return _tested(space, {lms.TEST_VISIBILITY_HIDDEN: space.provided}, lms.TEST_VISIBILITY_HIDDEN)


def _checked(report: lms.TestReport, space: Workspace, work: Work) -> list[lms.RunFinding]:
    """Returns further findings. Raises BrokenTests if the score may not be that of the work."""
    used, suite = space.used, Suite(space.provided)
    if any(test.score for test in report.tests):
        doubts.require_read_work(space)
        doubts.require_own_points(report, space, _tested_at_once)
        doubts.require_own_functions(report, space, _tested_at_once)
    doubts.require_no_hidden_module(space)
    changed = _changed(work, space)
    if failed := [test for test in report.tests if test.status == lms.TEST_STATUS_FAILED]:
        errors = "\n".join(f"{test.message}\n{test.output}" for test in failed)
        doubts.require_modules(errors, space)
        doubts.require_proposed_files(report, space, work)
        causes.require_one_version(work.repeated, used)
        causes.require_standard_modules(used & space.work.keys() - work.files.keys(), suite)
        doubts.require_needed_files(errors, space, work)
        causes.require_test_data(errors, suite, space.work)
        doubts.require_programs(errors, space)
        if not space.settings.hand_in and (own := [path for path in changed if not roles.is_test(path)]):
            raise BrokenTests(
                f"A test fails with your {', '.join(own)}, of which the work has another version. "
                "Say with hand_in= which files students write."
            )
    code = ", ".join(path for path in changed if path.endswith(CODE))
    return [finding(lms.RUN_FINDING_KIND_REPLACED_FILES, text=code)] if code else []


def _changed(work: Work, space: Workspace) -> list[str]:
    """Returns the instructor's text files that the run has read, and of which the work has another version.
    A file that was sent without its folder can also belong at the top."""
    read, others = space.used & space.provided.keys(), with_unix_code(work.others)
    if space.settings.exercise.kind == lms.TEST_KIND_OTTER:  # the instructor's notebook is the test
        read = {path for path in read if not path.endswith(".ipynb")}
    are_loose = not any("/" in origin for origin in work.origins.values())
    at_top = {name_of(path): each for path, each in others.items() if are_loose and path not in space.files}
    return sorted(
        path
        for path, content in (at_top | others).items()
        if path in read and b"\0" not in content and space.provided[path].split() != content.split()
    )
