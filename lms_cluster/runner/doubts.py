"""Withholds the score of an exercise if the choice of files may have caused it. All raise BrokenTests."""

import re
import sys
from collections.abc import Callable, Collection
from dataclasses import replace
from functools import partial
from typing import Final

from documents.exercises.github import classroom_file
from documents.exercises.placing import Work
from documents.exercises.roles import (
    is_named_as_solution,
    java_package,
    python_imports,
    solution_paths,
    unsolved_name,
)
from documents.exercises.student_files import LIBRARIES
from documents.exercises.trees import CODE, SOURCES, Files, name_of, stem_of, text_of, with_unix_code
from lms_cluster.runner import causes, fallbacks
from lms_cluster.runner.fallbacks import definitions
from lms_cluster.runner.inputs import Suite
from lms_cluster.runner.kinds.workspace import Stopped, Workspace
from lms_cluster.runner.reports import BrokenTests
from protos import lms_pb2 as lms
from protos.rules.failure_reasons import FailureReason

_NOT_STARTED: Final = re.compile(
    r"make(?:\[\d+\])?: ([\w+-]{1,100}): (?:No such file|Command not found)"
    r"|/bin/([\w+-]{1,100}): (?:cannot execute|\S{1,1000}: bad interpreter)"
)


def require_read_work(space: Workspace) -> None:
    """A run that gives points must have read the work, and no namesake instead of a part of it."""
    used = space.used
    copies = {name_of(path) for path in used & space.provided.keys() if path.endswith(CODE)} - {"__init__.py"}
    own = {*space.settings.exercise.student_files, *space.work}
    unread = [path for path in own - used if name_of(path) in copies]
    if unread or used.isdisjoint(space.work):
        raise BrokenTests(
            f"The tests give points without reading {', '.join(sorted(unread or space.work))}. They test "
            "another copy or other files. Remove that copy, or name the students' files with hand_in=."
        )


def require_own_points(
    report: lms.TestReport, space: Workspace, tested: Callable[[Workspace], lms.TestReport]
) -> None:
    """If the run has read what could stand in for the work, the work must get fewer points without its code.
    So must each of its files, unless the points stay without the instructor's code too."""
    if not (suspects := _stand_ins(space)):
        return

    def keeps_points(work: Files, emptied: Collection[str] = ()) -> bool:
        score = _control_score(space, tested, work, dict.fromkeys(emptied, b""))
        return score >= sum(test.score for test in report.tests)

    named = (path for path in space.settings.exercise.student_files if "*" not in path)
    own = sorted(path for path in {*named, *space.starter, *space.work} if path.endswith(SOURCES))
    packed = {path for jar in suspects if jar.endswith(".jar") for path in _classes_in(jar, space)}
    if any(map(keeps_points, [*_without_code(packed), *_without_code(own)])):
        raise _foreign_points(own, suspects)
    unread = space.work.keys() - space.used
    for path in own if len(own) > 1 else ():
        if path in unread or (path.endswith(("__init__.py", ".java")) and path not in packed):
            continue
        others = set(map(name_of, own)) - {name_of(path)}
        rivals = [each for each in suspects if unsolved_name(each) not in others]
        if rivals and any(
            keeps_points(each) and not keeps_points(each, rivals) for each in _without_code([path])
        ):
            raise _foreign_points([path], rivals)


def require_own_functions(
    report: lms.TestReport, space: Workspace, tested: Callable[[Workspace], lms.TestReport]
) -> None:
    """No points may come from the instructor's version of a function that is missing or raises an error."""
    suspects, reached = _stand_ins(space), sum(test.score for test in report.tests)
    points = partial(_control_score, space, tested)
    fillers = fallbacks.gap_fillers(suspects, space) | fallbacks.error_fillers(suspects, space)
    if fillers and points({}, dict.fromkeys(fillers, b"")) < reached:
        raise _foreign_function(fillers)
    written = {name for each in space.work.values() for name in definitions(each)}
    rivals = fallbacks.throwing({path: space.provided[path] for path in suspects}, written)
    if rivals and fallbacks.catches_errors(space) and points({}, rivals) < reached:
        work = fallbacks.throwing(
            space.work, {name for each in rivals.values() for name in definitions(each)}
        )
        if (left := points(work, {})) and points(work, rivals) < left:
            raise _foreign_function(rivals)


def _control_score(
    space: Workspace, tested: Callable[[Workspace], lms.TestReport], work: Files, provided: Files
) -> int:
    """Returns the score with these files replaced."""
    control = replace(space.with_work({**space.work, **work}), provided={**space.provided, **provided})
    try:
        return sum(test.score for test in tested(control).tests)
    except BrokenTests, Stopped:
        return 0


def _foreign_function(paths: Collection[str]) -> BrokenTests:
    return BrokenTests(
        "Where a function or class of the work is missing or fails, the tests may use that of your "
        f"{', '.join(sorted(paths))}. Remove that from the zip, or grade the work yourself."
    )


def _without_code(paths: Collection[str]) -> list[Files]:
    """Returns the files as empty ones, and as modules that do not load."""
    modules = {path: b"raise ModuleNotFoundError" for path in paths if path.endswith(".py")}
    return [each for each in (dict.fromkeys(paths, b""), modules) if each]


def _foreign_points(paths: Collection[str], suspects: Collection[str]) -> BrokenTests:
    return BrokenTests(
        f"Work without any code in {', '.join(paths)} gets these points too. The tests may use your "
        f"{', '.join(suspects)} instead of the work. Remove that from the zip, or grade the work yourself."
    )


def _stand_ins(space: Workspace) -> list[str]:
    """Returns the files that the run has read, and that may have what the student is to write."""
    own = {path: content for path, content in {**space.work, **space.starter}.items() if path.endswith(CODE)}
    names, solved = set(map(name_of, own)) - {"__init__.py"}, solution_paths(space.provided)
    defined = {name for content in own.values() for name in definitions(content)}

    def can_stand_in(path: str) -> bool:
        content = space.provided[path]
        if path.endswith(".jar"):
            return bool(_classes_in(path, space))
        if not path.endswith(CODE):
            return content.startswith((b"\x7fELF", b"!<arch>"))
        is_named = name_of(path) in names or path in solved or is_named_as_solution(path)
        return is_named or not defined.isdisjoint(definitions(content))

    return sorted(filter(can_stand_in, space.used & space.provided.keys()))


def _classes_in(jar: str, space: Workspace) -> list[str]:
    """Returns the student's files whose classes the jar has. In a zip, a zero byte precedes a whole path."""
    sources = {**space.provided, **space.starter, **space.work}
    packages = {java_package(each) for path, each in sources.items() if path.endswith(".java")}
    folders = [f"{each.replace('.', '/')}/".lstrip("/") for each in packages]
    return [
        path
        for path in {*space.settings.exercise.student_files, *space.starter, *space.work}
        if any(f"\0{each}{stem_of(path)}.class".encode() in space.provided[jar] for each in folders)
    ]


def require_modules(errors: str, space: Workspace) -> None:
    """No test may have failed for want of a common library, or of a module that the instructor uses."""
    absent = [path for path in space.settings.exercise.student_files if path not in space.work]
    own = {part.removesuffix(".py") for path in absent for part in path.split("/")}
    if not (missing := set(re.findall(r"No module named '?(\w{1,100})(?![\w.])", errors)) - own):
        return
    given = {**space.provided, **space.starter}
    sources = (each for path, each in (*given.items(), *space.solution.items()) if path.endswith(".py"))
    needed = {module.split("/")[0] for each in sources for module in python_imports(each)}
    installed = re.findall(r"pip3? install([\w .=<>-]*)", text_of(given.get(classroom_file(given), b"")))
    needed.update(
        re.findall(r"\w+", " ".join([*installed, text_of(given.get("requirements.txt", b""))]).lower())
    )
    local = missing & {part.removesuffix(".py") for path in space.files for part in path.split("/")}
    if local and "." in " ".join(installed).split():
        raise BrokenTests(
            f"The tests do not find {min(local)}, because the step that installs the project is skipped. "
            "Begin their commands with PYTHONPATH=.:src instead."
        )
    if names := missing & (needed | LIBRARIES):
        raise BrokenTests(
            f"The tests import {min(names)}, which the environment does not have. "
            "Add its package with ./cluster.sh runner PACKAGE, or ask your IT support. "
            "If students write it, add its file to hand_in.",
            FailureReason.MISSING_LIBRARY,
        )


def require_programs(errors: str, space: Workspace) -> None:
    """No test may have failed for want of a program of the system, also if make or a script starts it."""
    suite = Suite({**space.provided, "": space.settings.exercise.command.encode()})
    causes.require_programs(errors, suite, space.work, set(map("".join, _NOT_STARTED.findall(errors))))


def require_no_hidden_module(space: Workspace) -> None:
    """A file that the instructor has not named must not stand in for a module that their files import."""
    named = {*space.settings.exercise.student_files, *space.starter}
    if not (added := space.used & space.work.keys() - named):
        return
    sources = [path for path in space.used & space.provided.keys() if path.endswith(".py")]
    imported = {module.split("/")[0] for path in sources for module in python_imports(space.provided[path])}
    given = {stem_of(path) for path in space.provided if path.endswith(".py")}
    taken = imported & (given | LIBRARIES | sys.stdlib_module_names)
    for path in sorted(added):
        if path.endswith(".py") and (module := stem_of(path.removesuffix("/__init__.py"))) in taken:
            raise BrokenTests(
                f"The submitted {path} hides the module {module}, which the tests import. "
                "Grade the work yourself. If students write that file, add it to hand_in."
            )


def require_needed_files(errors: str, space: Workspace, work: Work) -> None:
    """No test may have failed for want of a file that was handed in and left out."""
    lacking = [
        line for line in errors.splitlines() if re.search("No module|No such|cannot import|symbol:", line)
    ]
    if not (lacking and work.others):
        return
    code = "\n".join(
        text_of(content) for path, content in space.work.items() if path.endswith((*CODE, ".ipynb"))
    )
    wanted = set(re.findall(r"[\w-]+", "\n".join(lacking))).intersection(re.findall(r"[\w-]+", code))
    wanted -= set(map(stem_of, space.work))
    files = space.files
    for path, content in sorted(with_unix_code(work.others).items()):
        is_named = stem_of(path) in wanted and (path.endswith((".py", ".java")) or name_of(path) in code)
        if is_named and path not in files and content not in files.values():
            raise BrokenTests(
                f"A test fails without the submitted {path}, which is left out. "
                "Grade the work yourself, or add that file to hand_in."
            )


def require_proposed_files(report: lms.TestReport, space: Workspace, work: Work) -> None:
    """The build must not have failed without a file that only the proposal takes for the student's."""
    lacking = sorted(space.starter.keys() & work.missing)
    if lacking and not space.settings.hand_in and any(test.name == "Compilation" for test in report.tests):
        raise BrokenTests(
            f"The work does not build, and lacks {', '.join(lacking)}, which your zip has. "
            "Say with hand_in= which files students write."
        )
