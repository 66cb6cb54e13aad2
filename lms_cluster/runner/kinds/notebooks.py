"""Notebooks, which nbgrader or Otter grades. The environment must have that tool."""

import json
import shlex
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from documents.exercises import notebooks
from documents.exercises.imports import imports_of
from documents.exercises.placing import Work
from documents.exercises.roles import own_files
from documents.exercises.trees import Files, below, folder_of, name_of, stem_of, unpacked
from lms_cluster.runner import gradescope
from lms_cluster.runner.kinds.notebook_repair import Repair, for_otter, repaired
from lms_cluster.runner.kinds.workspace import Workspace
from lms_cluster.runner.reports import BrokenTests
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason

_NBGRADER: Final = """
mkdir -p /tmp/course/submitted/student/task && cp -- *.ipynb "$_" && cd /tmp/course
nbgrader generate_assignment task || { nbgrader update . && nbgrader generate_assignment task --force; }
cp release/task/*.ipynb source/task  # the program must not find the solution
nbgrader autograde task
python3 -I - >/autograder/results/results.json <<'END'
import json
from nbgrader.api import Gradebook
book, tests = Gradebook("sqlite:///gradebook.db"), []
for notebook in book.find_submission("task", "student").notebooks:
    sources = {cell.name: cell.source or "" for cell in notebook.notebook.source_cells}
    by_hand = {cell.name for cell in (*notebook.notebook.solution_cells, *notebook.notebook.task_cells)}
    for grade in notebook.grades:
        test = {"name": f"{notebook.name}::{grade.name}", "score": grade.score, "max_score": grade.max_score}
        if grade.name in by_hand or not grade.max_score:
            continue
        if grade.auto_score is None:
            raise SystemExit(f"The test {grade.name} has not run.")
        if "HIDDEN TESTS" in sources[grade.name]:
            test["visibility"] = "after_published"
        tests.append(test)
print(json.dumps({"tests": tests}))
END
"""
_OTTER: Final = """
mkdir -p /tmp/source/tests /tmp/source/files; cp -rf . /tmp/source/files; rm /tmp/source/files/{notebook}
(cd /tmp/source && python3 -m zipfile -c ../autograder.zip *)
otter run --no-logo --autograder /tmp/autograder.zip --output-dir /autograder/results ./{notebook}
"""
_PACKAGES: Final = {"nbgrader": "nbgrader", "otter": "otter-grader"}
_NOT_INSTALLED: Final = 127
_DAMAGE_SHOWN: Final = 5
_SCALED: Final = ("points_possible", "pdf", "token")
"""The nodes scale the score, and a run can neither export nor upload a PDF."""


def require_found(work: Work) -> None:
    """Raises BrokenTests if a missing notebook may have been handed in under another name or format."""
    missing = [path for path in work.missing if path.endswith(".ipynb")]
    if missing and (not work.files or any(b'"cell_type"' in each for each in work.others.values())):
        raise BrokenTests(
            f"The work has no {missing[0]}. Ask the student for it, or grade the work yourself.",
            FailureReason.MISSING_NOTEBOOK,
        )


def run_nbgrader(space: Workspace) -> lms.TestReport:
    """The report has only the test cells that give points. Raises BrokenTests, Stopped."""
    wanted = space.settings.exercise.student_files
    sources = [path for path in notebooks.nbgrader_sources(space.provided) if name_of(path) in wanted]
    if len(folders := set(map(folder_of, sources))) != 1:
        raise BrokenTests("The notebooks must be in one folder. Send only that of this assignment.")
    task = _data(below(min(folders), space.provided)) | {name_of(p): space.provided[p] for p in sources}
    files = {f"/tmp/course/source/task/{path}": content for path, content in task.items()}  # noqa: S108
    names = sorted(space.work.keys() & map(name_of, sources))
    repairs = {name: repaired(name, task[name], space.work[name]) for name in names}
    work = {**space.work, **{name: each.content for name, each in repairs.items()}}
    report = _results(replace(space, work=work), "nbgrader", _NBGRADER, files)
    for name, repair in repairs.items():
        _require_harmless(name, repair, report)
    report.is_whole = len(names) == len(sources)
    return report


def _require_harmless(name: str, repair: Repair, report: lms.TestReport) -> None:
    """Raises BrokenTests if a damaged notebook gets no points, or may have lost some by its damage."""
    start = f"{stem_of(name)}::"
    tests = [test for test in report.tests if test.name.startswith(start)]
    failed = {test.name.removeprefix(start) for test in tests if test.score < test.max_score}
    if failed & repair.doubtful or (failed and repair.damage and not any(test.score for test in tests)):
        raise BrokenTests(
            f"{name} fails {len(failed)} of {len(tests)} tests, perhaps because of damaged cells: "
            f"{', '.join(repair.damage[:_DAMAGE_SHOWN])}. Grade the work yourself.",
            FailureReason.DAMAGED_NOTEBOOK,
        )


def run_otter(space: Workspace) -> lms.TestReport:
    """Raises ArchiveError, BrokenTests, Stopped."""
    wanted = space.settings.exercise.student_files
    work = {**space.work, **_testing_notebook(space.provided, wanted)}
    if len(submitted := own_files(work, ".ipynb") or own_files(work, ".py")) != 1:
        raise BrokenTests("Otter grades one notebook, and the work has several.")
    try:
        source = dict(_otter_source(space.provided, submitted[0]))
        settings = json.loads(source.get("otter_config.json", b"{}"))
        kept = {key: value for key, value in settings.items() if key not in _SCALED}
    except ValueError, AttributeError, RecursionError:
        raise BrokenTests("otter_config.json or the notebook of the tests is not valid.") from None
    if not below("tests/", source):
        raise BrokenTests("Otter's tests are missing. Run otter assign, and send its folder or its zip.")
    # Neither the instructor's version of a module nor its solution may fill a gap.
    source = {
        path: each
        for path, each in source.items()
        if path.startswith("tests/") or name_of(path) not in wanted
    }
    source["otter_config.json"] = json.dumps(kept).encode()
    files = {f"/tmp/source/{path}": content for path, content in source.items()}  # noqa: S108
    files[submitted[0]] = for_otter(work[submitted[0]])
    report = _results(space, "otter", _OTTER.format(notebook=shlex.quote(submitted[0])), files)
    if not any(test.max_score for test in report.tests):
        raise BrokenTests(
            "Otter has not run any test. Grade the work yourself.", FailureReason.UNFINISHED_NOTEBOOK
        )
    for test in report.tests:
        test.message = ""  # the output begins with the reason
    report.is_whole = True
    return report


def _testing_notebook(tree: Files, wanted: Sequence[str]) -> Files:
    """Returns the instructor's notebook, if students hand in only modules that it imports."""
    if any(path.endswith(".ipynb") for path in wanted):
        return {}
    stems = set(map(stem_of, wanted))
    paths = [
        path for path in notebooks.otter_notebooks(tree) if stems.intersection(imports_of(path, tree[path]))
    ]
    return {name_of(path): tree[path] for path in paths[:1]}


def _otter_source(tree: Files, notebook: str) -> Files:
    """Returns the content of Otter's zip. Without one, the tests are beside the notebook or in it."""
    if archive := notebooks.otter_archive(tree):
        return unpacked(tree[archive])
    if not (paths := notebooks.otter_notebooks(tree)) or "run_autograder" in tree:
        return tree
    path = min(paths, key=lambda each: name_of(each) != notebook)
    beside = _data(below(folder_of(path), tree))
    inside = json.loads(tree[path]).get("metadata", {}).get("otter", {}).get("tests", {})
    source = {
        f"tests/{name_of(name)}.py": (
            each if isinstance(each, str) else f"OK_FORMAT = True\ntest = {each!r}"
        ).encode()
        for name, each in inside.items()
    }
    own = ("tests/", "otter_config.json")
    return source | {each if each.startswith(own) else f"files/{each}": beside[each] for each in beside}


def _data(files: Files) -> dict[str, bytes]:
    return {path: content for path, content in files.items() if not path.endswith(".ipynb")}


def _results(space: Workspace, tool: str, script: str, files: Files) -> lms.TestReport:
    outcome = space.shell(f"set -e; type {tool} &>/dev/null || exit 127{script}", {**space.work, **files})
    if outcome.exit_status == _NOT_INSTALLED:
        raise BrokenTests(
            f"The environment lacks {tool}. Choose another with environment=. "
            f"If none has it, run ./cluster.sh runner {_PACKAGES[tool]} ipykernel, or ask your IT support.",
            FailureReason.MISSING_LIBRARY,
        )
    if outcome.exit_status:
        raise BrokenTests(
            f"{tool} has failed. Read its output, or grade the work yourself.",
            FailureReason.UNFINISHED_NOTEBOOK,
        )
    return gradescope.read_results(outcome.results.get(gradescope.RESULTS, b""))
