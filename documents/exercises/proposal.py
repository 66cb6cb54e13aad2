"""Proposes how a repository is tested: the kind of its tests, the student's files and the command."""

import re
from itertools import takewhile
from typing import Final

from documents.exercises import (
    access,
    cases,
    frameworks,
    github,
    hidden_tests,
    notebooks,
    roles,
    student_files,
)
from documents.exercises.chosen_tests import authors_command, chosen_tests, with_chosen_tests
from documents.exercises.commands import command_of_tests, program_command, started_program
from documents.exercises.trees import (
    CODE,
    SOURCES,
    Files,
    below,
    folder_of,
    name_of,
    stem_of,
    text_of,
    top_folder,
    usable,
    with_unix_code,
)
from protos import lms_pb2 as lms
from protos.limits import STUDENT_FILES_MAX

type Kind = lms.TestKind.ValueType

NOTEBOOKS: Final = (lms.TEST_KIND_NBGRADER, lms.TEST_KIND_OTTER)
_OWN_COMMANDS: Final = (lms.TEST_KIND_REPORT, lms.TEST_KIND_SCRIPT)
_WRITES_XML: Final = re.compile(rb"(?i)xml|junit|<testcase|\bmvn|gradle")
_OF_A_PROJECT: Final = ("readme.md", "makefile", "pom.xml", "build.gradle", "pyproject.toml")
_FOLDERS_SHOWN: Final = 30
_HIDDEN_SHOWN: Final = 5


def propose(archive: Files, settings: lms.AutograderSettings) -> lms.Exercise:
    """What the settings say is kept. What cannot be found out stays empty, and the nodes ask for it."""
    root = _root(archive, settings)
    tree = below(root, archive)
    if settings.folder.strip("./"):
        folder = settings.folder.replace("\\", "/").removeprefix("./").strip("/") + "/"
        if chosen := next((each for each in (root + folder, folder) if below(each, archive)), ""):
            return _exercise(archive, chosen, settings)
        tops = sorted({path.partition("/")[0] for path in roles.own_files(tree, "") if "/" in path})
        return lms.Exercise(folders=(_exercise_folders(tree) or tops or ["."])[:_FOLDERS_SHOWN])
    if not (settings.folder or settings.command) and (folders := _exercise_folders(tree)):
        return lms.Exercise(folders=folders[:_FOLDERS_SHOWN])
    return _exercise(archive, root, settings)


def _exercise(archive: Files, root: str, settings: lms.AutograderSettings) -> lms.Exercise:
    whole = with_unix_code(below(root, archive))
    solved = roles.solution_paths(whole)
    tree = {path: content for path, content in whole.items() if path not in solved}
    solutions = {path: whole[path] for path in solved}
    possible = _possible_kinds(tree, settings.command)
    kind = next((each for each in possible if settings.kind in (each, lms.TEST_KIND_UNSPECIFIED)), None)
    if kind is None:
        return lms.Exercise()
    command = settings.command
    if kind == lms.TEST_KIND_PYTEST:
        command = command or authors_command(tree)
        tree = with_chosen_tests(tree, command)
    elif kind in _OWN_COMMANDS:
        command = command or command_of_tests(tree, ())
    files = _typed_files(
        settings.hand_in, root, {} if kind in (*NOTEBOOKS, lms.TEST_KIND_GRADESCOPE) else tree
    )
    if not settings.hand_in:
        files = student_files.without_copies(_student_files(kind, command, tree, solutions))
    exercise = lms.Exercise(kind=kind, root=root, student_files=files)
    if len(files) > STUDENT_FILES_MAX:
        return lms.Exercise(kind=kind)
    if kind == lms.TEST_KIND_OUTPUT:
        exercise.command = settings.command or program_command(tree, files)
        if not (exercise.command or settings.hand_in):  # the repository has several programs
            del exercise.student_files[:]
    elif kind == lms.TEST_KIND_PYTEST:
        exercise.command = command
        exercise.test_files.extend(
            sorted(chosen_tests(tree, command) or roles.python_tests(tree))[:STUDENT_FILES_MAX]
        )
    elif kind in (*_OWN_COMMANDS, lms.TEST_KIND_XML):
        exercise.command = settings.command or command_of_tests(tree, files)
    starter, solution = starter_of(whole, exercise), solution_of(whole, exercise)
    if not solution and all(path in solved and not student_files.is_stub(whole[path]) for path in starter):
        starter, solution = {}, starter  # the tests import the work from the folder of the solution
    exercise.has_starter = bool(starter)
    exercise.solution_files.extend(sorted(solution.values())[:STUDENT_FILES_MAX])
    exercise.hidden_files.extend(sorted(hidden_tests.hidden_files(tree, exercise))[:_HIDDEN_SHOWN])
    access.describe_access(tree | solutions, exercise)
    exercise.has_weights = kind == lms.TEST_KIND_PYTEST and any(
        re.search(rb"@[\w.]{0,80}(?:weight|partial_credit)\(", tree[path])
        for path in roles.python_tests(tree)
    )
    exercise.unread_file = _unread_file(tree, exercise)
    return exercise


def _exercise_folders(tree: Files) -> list[str]:
    """Returns folders such as lab1 and lab2, if each has tests and nothing tests them together."""
    if github.classroom_file(tree) or tree.keys() & {"pom.xml", "build.gradle", "run_autograder"}:
        return []
    if re.search(rb"(?m)^[\w -]{0,40}(?:test|check|grade|\ball\b)", tree.get("Makefile", b"")):
        return []
    tests = [path for path in roles.own_files(tree, (*SOURCES, ".out", ".sh")) if roles.is_test(path)]
    projects = {_project_of(path) for path in tests if "/" in path or not path.endswith(".sh")}
    described = {folder_of(path) for path in tree if name_of(path).lower() in _OF_A_PROJECT}
    if "" not in projects and len(projects & described) > 1:
        return sorted(each[:-1] for each in projects)
    found = [re.match(r"(?:[^/\d]+/)?[^/\d]*\d[^/]*/", path) for path in tests if "/run" not in f"/{path}"]
    folders = {each[0] if each else "" for each in found}
    are_apart = all(each and not roles.is_test(each) and not each.startswith("src/") for each in folders)
    return sorted(each[:-1] for each in folders) if are_apart and len(folders) > 1 else []


def _project_of(test: str) -> str:
    """Returns the folder of a test, or that above its src/ or tests/."""
    folders = (f"{part}/" for part in test.split("/")[:-1])
    return "".join(takewhile(lambda each: each != "src/" and not roles.is_test(each), folders))


def _unread_file(tree: Files, exercise: lms.Exercise) -> str:
    is_read = exercise.kind == lms.TEST_KIND_CLASSROOM or (
        exercise.kind == lms.TEST_KIND_JUNIT and github.java_steps(tree)
    )
    if not is_read and (path := github.classroom_file(tree)):
        return path
    unpaired = cases.unpaired_files(tree) if exercise.kind == lms.TEST_KIND_OUTPUT else []
    has_own_script = exercise.kind in (lms.TEST_KIND_GRADESCOPE, lms.TEST_KIND_CLASSROOM, *NOTEBOOKS)
    started = exercise.command + text_of(tree.get("Makefile", b""))
    graders = [
        path
        for path in roles.own_files(tree, "grader.py")
        if not has_own_script and name_of(path) not in started
    ]
    return min([*unpaired, *graders, *roles.own_files(tree, ".ok")], default="")


def starter_of(tree: Files, exercise: lms.Exercise) -> dict[str, str]:
    """Returns the path in the tree for each of the student's files that it has."""
    if exercise.kind in NOTEBOOKS:
        return notebooks.versions(tree, list(exercise.student_files), solved=False)
    solved = roles.solution_paths(tree).difference(exercise.student_files)
    return {path: path for path in tree.keys() - solved if roles.is_students(path, exercise.student_files)}


def solution_of(tree: Files, exercise: lms.Exercise) -> dict[str, str]:
    """Returns the path of the solution for each of the student's files that has one."""
    if exercise.kind in NOTEBOOKS:
        return notebooks.versions(tree, list(exercise.student_files), solved=True)
    return roles.solution_of(tree, exercise.student_files)


def doctest_texts(tree: Files) -> list[str]:
    texts = roles.own_files(tree, (".txt", ".doctest"))
    return [path for path in texts if re.search(rb">>> .{0,80}import", tree[path])]


def _root(archive: Files, settings: lms.AutograderSettings) -> str:
    """Zipping adds a folder at the top. It stays if the tests need its name."""
    top = top_folder(archive)
    if not top or f"{top}run_autograder" in archive:
        return top
    is_named = re.search(rf"(?:^|[\s=])(?:\./)?{re.escape(top)}|cd {re.escape(top[:-1])}\b", settings.command)
    is_imported = any(
        module.startswith(top) and f"{top}{module}.py" not in archive and f"{module}.py" in archive
        for path in roles.python_tests(archive)
        for module in roles.python_imports(archive[path])
    )
    is_usual = top in ("test/", "tests/", "__tests__/", "src/", "source/", ".github/")
    return "" if is_usual or is_named or is_imported else top


def _possible_kinds(tree: Files, command: str) -> list[Kind]:
    """The likeliest kind comes first."""
    python, java, pairs = roles.python_tests(tree), roles.java_tests(tree), cases.file_cases(tree)
    if command:
        is_program = not re.search(r"test|check|grade|diff", command.rpartition("&&")[2], re.IGNORECASE)
        likely = {
            lms.TEST_KIND_XML: _writes_junit_xml(tree, command),
            lms.TEST_KIND_OUTPUT: pairs and is_program,
            lms.TEST_KIND_REPORT: True,
            lms.TEST_KIND_SCRIPT: True,
        }
        kinds = sorted(likely, key=lambda kind: not likely[kind])
        kinds[:0] = [lms.TEST_KIND_PYTEST] if chosen_tests(tree, command) else []
        return [kind for kind in kinds if pairs or kind != lms.TEST_KIND_OUTPUT]
    steps, command = github.classroom_cases(tree), command_of_tests(tree, ())
    needs_network = any(re.search("gradle|mvn", each.before + each.command) for each in steps)
    has_functions = any(b"def test" in tree[path] for path in python)
    has_doctests = any(b">>> " in tree[path] for path in roles.own_files(tree, ".py"))
    found = (
        (lms.TEST_KIND_OTTER, notebooks.is_otter(tree)),
        (lms.TEST_KIND_GRADESCOPE, "run_autograder" in tree),
        (lms.TEST_KIND_NBGRADER, notebooks.nbgrader_sources(tree)),
        (lms.TEST_KIND_CLASSROOM, len(steps) > bool(python or java) and not needs_network),
        (lms.TEST_KIND_JUNIT, java),
        (lms.TEST_KIND_PYTEST, has_functions),
        (lms.TEST_KIND_OUTPUT, len(pairs) > 1),
        (lms.TEST_KIND_DOCTEST, has_doctests or doctest_texts(tree)),
        (lms.TEST_KIND_REPORT, command),
        (lms.TEST_KIND_SCRIPT, command),
        (lms.TEST_KIND_OUTPUT, pairs),
        (lms.TEST_KIND_PYTEST, python),
        (lms.TEST_KIND_CLASSROOM, steps),
    )
    return [kind for kind, evidence in found if evidence]


def _writes_junit_xml(tree: Files, command: str) -> bool:
    """Catch2 has another kind of XML too, and its own source names both."""
    paths = (path for path in tree if path.endswith((*CODE, ".sh", "akefile", ".ini", ".toml")))
    texts = [command.encode(), *(tree[path] for path in paths if not frameworks.is_catch_library(path))]
    if frameworks.catch_tests(tree):
        return any(b"junit" in each.lower() for each in texts)
    return any(map(_WRITES_XML.search, texts))


def _typed_files(words: str, root: str, tree: Files) -> list[str]:
    """A folder means all its files, and a name alone the only file that has it."""
    paths = []
    for word in words.split("," if "," in words or words in tree else None):
        path = word.strip().replace("\\", "/").removeprefix("./")
        if not below(root, tree):
            path = path.removeprefix(root)
        if path.endswith("/") or below(f"{path}/", tree):
            path = f"{path.rstrip('/')}/*"
        same = [each for each in roles.own_files(tree, "") if f"/{each}".lower().endswith(f"/{path}".lower())]
        paths += [same[0] if len(same) == 1 else path] if path else []
    valid = usable((path, b"") for path in paths)
    return list(valid) if len(valid) == len(set(paths)) else []


def _student_files(kind: Kind, command: str, tree: Files, solutions: Files) -> list[str]:
    finders = {
        lms.TEST_KIND_PYTEST: student_files.for_python,
        lms.TEST_KIND_DOCTEST: student_files.for_doctests,
        lms.TEST_KIND_JUNIT: student_files.for_java,
    }
    if kind in finders:
        return finders[kind](tree, solutions)
    if kind == lms.TEST_KIND_GRADESCOPE:
        return student_files.for_gradescope(tree)
    if kind == lms.TEST_KIND_NBGRADER:
        return sorted(set(map(name_of, notebooks.nbgrader_sources(tree))))
    if kind == lms.TEST_KIND_OTTER:
        return notebooks.otter_student_files(tree)
    return _files_for_commands(kind, command, tree, solutions)


def _files_for_commands(kind: Kind, command: str, tree: Files, solutions: Files) -> list[str]:
    """A command that stays in one folder tests only the files there."""
    steps = github.classroom_cases(tree) if kind == lms.TEST_KIND_CLASSROOM else cases.file_cases(tree)
    entered = re.match(r"cd +(?:\./)?([\w./-]+?)/? *(?:&&|;)", command)
    if entered and ".." not in command and (inside := below(folder := f"{entered[1]}/", tree)):
        found = student_files.for_commands([command], inside, below(folder, solutions))
        if found and not roles.is_test(folder):
            return [folder + path for path in found]
    commands = [command, *(f"{each.before} {each.command}" for each in steps)]
    if files := student_files.for_commands(commands, tree, solutions):
        return files
    described = student_files.named_in((tree[path] for path in roles.own_files(tree, "README.md")), tree)
    return [path for path in described if stem_of(path) == started_program(tree)]
