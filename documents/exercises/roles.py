"""Says what a file of a repository is: a test, a file of the student, a solution, or something they use."""

import re
from collections.abc import Iterable, Sequence
from fnmatch import fnmatchcase
from typing import Final

from documents.exercises.pytest_files import PYTEST_FILE
from documents.exercises.trees import (
    CODE,
    HEADERS,
    OF_A_TOOL,
    Files,
    folder_of,
    name_of,
    stem_of,
    suffix_of,
    text_of,
)

_TEST: Final = re.compile(
    r"(?:^|/)(?i:(?:\w{1,20}[_-])?(?:unit)?test(?:s|ing|cases|[_-]\w{1,20})?)/"
    r"|(?:^|/)(?:[Tt]ests?[_.A-Z0-9-][^/]*|conftest\.py)$|(?:[_.-]t|T)est(?:s|er)?\.\w+$"
    r"|(?:^|/)__tests__/|\.spec\.[cm]?[jt]sx?$"
)
_SOLVED: Final = r"(?:(?:model|sample|reference)[_-]?)?(?:solutions?|soln?|solved|reference|answers?)"
_SOLUTION_FOLDER: Final = re.compile(rf"(?:^|/)(?:[._]?{_SOLVED}|\.meta|accepted)/", re.IGNORECASE)
_SOLUTION_AFFIX: Final = re.compile(rf"^{_SOLVED}[_-]|[_.-]{_SOLVED}(?=\.\w+$)", re.IGNORECASE)
_SOLUTION_NAME: Final = re.compile(_SOLVED, re.IGNORECASE)
_LIKE_A_SOLUTION: Final = re.compile(
    rf"^[._]?(?!answer){_SOLVED}$|(?<![a-z])(?:solutions?|soln)(?![a-z])", re.IGNORECASE
)
_SCRIPT_VERBS: Final = ("run_", "run-", "check_", "check-")
_JUNIT: Final = re.compile(rb"@(?:[\w.]{0,40})Test(?:Factory)?\b|extends +TestCase\b")
_IMPORT: Final = re.compile(
    r"^[ \t]*(?:(?:try|except[\w (),]{0,80}): *)?"
    r"(?:from +\.*([\w.]*) +import *(\([^()]{0,2000}|[\w, ]*)|import +([\w., ]+))",
    re.MULTILINE,
)
_QUOTED: Final = re.compile(r"""["']([\w./-]{1,200})["']""")
_JAVA_CLASS: Final = re.compile(rb"(?m)^(?:abstract |final )?(?:class|interface|enum) +(\w+)")
NO_JAVA: Final = re.compile(
    r'//.*|/\*[\s\S]*?(?:\*/|\Z)|"""(?:\\[\s\S]|[^\\])*?(?:"""|\\?\Z)|"(?:\\.|[^"\\\n])*"?' r"|'\\?.'"
)
"""It matches comments, strings and characters."""
_BACKUP: Final = re.compile(r"~$|\.(?:bak|orig|old)$|-checkpoint(?=\.)")
_MAY_BE_DATA: Final = ("", ".txt", ".md", ".csv", ".json", ".in", ".out", ".ans")
_SETTING_WORDS_MAX: Final = 20
_ZIP_DIRECTORY_BYTES: Final = 1024 * 1024


def is_test(path: str) -> bool:
    """Tells by the path whether the file is a test or belongs to the tests."""
    return _TEST.search(path) is not None


def is_students(path: str, student_files: Sequence[str]) -> bool:
    """A pattern never matches a test, so that no student replaces or adds one."""
    is_matched = any(fnmatchcase(path, each) for each in student_files if "*" in each)
    return path in student_files or (is_matched and not is_test(path) and not OF_A_TOOL.search(path))


def pytest_setting(tree: Files, name: str) -> list[str]:
    """Returns the words of a list in pytest's configuration."""
    for path in ("pytest.toml", "pytest.ini", ".pytest.ini", "pyproject.toml", "tox.ini", "setup.cfg"):
        text = re.sub("#.*", "", text_of(tree.get(path, b"")))
        if found := re.search(rf"(?m)^{name} *[=:] *(\[[^\]]*|.*(?:\n[ \t].*)*)", text):
            return re.findall(r"[\w.*/-]{1,200}", found[1])[:_SETTING_WORDS_MAX]
    return []


def python_tests(tree: Files) -> list[str]:
    patterns = pytest_setting(tree, "python_files")

    def has_tests(path: str) -> bool:
        name, content = name_of(path), tree[path]
        if any(fnmatchcase(name, each) for each in patterns) and b"def test" in content:
            return True
        is_unittest = b"TestCase)" in content and "test" in name.lower()
        return bool(PYTEST_FILE.fullmatch(name)) or (
            (is_unittest or name in ("test.py", "tests.py")) and b"def test" in content
        )

    return sorted(filter(has_tests, own_files(tree, ".py")))


def java_tests(tree: Files) -> list[str]:
    """A class can inherit all its tests."""
    sources = own_files(tree, ".java")
    tests = {path for path in sources if b"junit" in tree[path] and _JUNIT.search(tree[path])}
    heirs = {path for path in sources if is_test(path) and b" extends " in tree[path]}
    return sorted(tests | heirs) if tests else []


def own_files(tree: Files, suffixes: str | tuple[str, ...]) -> list[str]:
    return sorted(path for path in tree if path.endswith(suffixes) and not OF_A_TOOL.search(path))


def solution_paths(tree: Files) -> set[str]:
    """Returns the files that are named as solutions, or are in such a folder. A package of Java is none."""
    code = own_files(tree, CODE)
    folders = {
        path[: found.end()]
        for path in tree
        if path.endswith((*CODE, ".ipynb"))
        and (found := _SOLUTION_FOLDER.search(path))
        and found[0].strip("/") not in java_package(tree[path]).split(".")
    }
    named = {path for path in code if _SOLUTION_AFFIX.search(name_of(path)) and not is_test(path)}
    return named | {path for path in tree if path.startswith(tuple(folders))}


def solution_of(tree: Files, student_files: Sequence[str]) -> dict[str, str]:
    """Returns the path of the solution for each of the student's files that has one."""
    named = {path for path in own_files(tree, CODE) if _SOLUTION_NAME.fullmatch(stem_of(path))}
    named |= _solved_versions(tree, student_files)
    offered = sorted(path for path in solution_paths(tree) | named if path not in student_files)
    if not offered:
        return {}
    wanted = {path for path in tree if is_students(path, student_files)}.difference(offered)
    wanted |= {path for path in student_files if "*" not in path}
    solution = {}
    for path in sorted(wanted):
        suffix = suffix_of(path)
        fitting = [each for each in offered if unsolved_name(each) == name_of(path)]
        if not fitting and suffix in CODE and sum(each.endswith(suffix) for each in wanted) == 1:
            fitting = [each for each in offered if each.endswith(suffix) and not is_test(each)]
        if fitting:
            solution[path] = max(fitting, key=lambda each: len({*each.split("/")} & {*path.split("/")}))
    return solution


def _solved_versions(tree: Files, student_files: Sequence[str]) -> set[str]:
    """Returns the solutions that no suffix shows to be code. They have the name of a student's file."""
    marked = {path for path in tree if not path.endswith(CODE) and solution_word(path)}
    own = (path for path in tree.keys() - marked if is_students(path, student_files))
    names = set(map(name_of, (*student_files, *own)))
    return {path for path in marked if unsolved_name(path) in names}


def solved_scripts(tree: Files, student_files: Sequence[str]) -> set[str]:
    """Returns the solutions of any name that have the suffix of a student's file, if CODE lacks it."""
    suffixes = set(map(suffix_of, student_files)).difference(CODE, _MAY_BE_DATA)
    scripts = (path for path in tree if suffix_of(path) in suffixes and not is_test(path))
    return {path for path in scripts if _SOLUTION_FOLDER.search(path) or stem_of(path) == "solution"}


def solution_word(path: str) -> str:
    """Returns the folder or the part of the name that marks the file as a solution, or nothing."""
    found = _SOLUTION_FOLDER.search(path) or _SOLUTION_AFFIX.search(name_of(path))
    return found[0].strip("/_.-") if found else ""


def may_be_solution(path: str, content: bytes, student_files: Sequence[str]) -> bool:
    """Judges by the path, whatever the kind of file. That is enough for a warning, but the tests may need
    the file. A folder of answers or of accepted inputs is usually their data."""
    of_work = {part for each in student_files for part in each.split("/")}
    names = set(path.split("/")[:-1]).difference(of_work, java_package(content).split("."))
    name = name_of(path)
    is_companion = name not in of_work and stem_of(name) in map(stem_of, of_work)  # such as a header
    if not (is_companion or is_test(name) or name.startswith(_SCRIPT_VERBS)):
        names.add(stem_of(name))
    if name.endswith(".solution") or any(map(_LIKE_A_SOLUTION.search, names)):
        return True
    stem = stem_of(_SOLUTION_AFFIX.sub("", f"{stem_of(path)}.x"))
    is_version = stem != stem_of(path) or solution_word(path)
    return bool(is_version and stem in map(stem_of, student_files)) or ".meta/ex" in path


def is_named_as_solution(path: str) -> bool:
    return bool(_SOLUTION_NAME.fullmatch(stem_of(path)) or _SOLUTION_AFFIX.search(f"{stem_of(path)}.x"))


def copies_of(paths: Iterable[str], tree: Files) -> set[str]:
    """Returns the editors' backups of these files, their compiled classes, and the zips that have one."""
    names = set(map(name_of, paths)) - {"__init__.py"}
    stems = {stem_of(name) for name in names if name.endswith(CODE)}

    def is_copy(path: str) -> bool:
        if path.endswith(".zip"):
            directory = tree[path][-_ZIP_DIRECTORY_BYTES:]
            return any(name.encode() in directory for name in names)
        if path.endswith((".class", ".pyc")):
            return stem_of(path).split("$")[0] in stems
        original, is_backup = _BACKUP.subn("", name_of(path))
        return bool(is_backup) and original in names

    return set(filter(is_copy, tree))


def same_classes(paths: Iterable[str], tree: Files) -> set[str]:
    """Returns all sources of these classes of Java. Only one version of a class can be compiled."""
    classes = {path: (name_of(path), java_package(tree[path])) for path in own_files(tree, ".java")}
    wanted = {classes.get(path) for path in paths}
    return {path for path, each in classes.items() if each in wanted}


def unsolved_name(path: str) -> str:
    return _SOLUTION_AFFIX.sub("", name_of(path))


def java_package(content: bytes) -> str:
    found = re.search(rb"^[ \t]*package +([\w.]+) *;", content, re.MULTILINE)
    return found[1].decode() if found else ""


def java_code(content: bytes) -> str:
    """Returns the source without comments and strings."""
    return NO_JAVA.sub(" ", text_of(content))


def python_imports(content: bytes) -> dict[str, list[str]]:
    """Returns the imported modules as paths without a suffix, each with the names that are taken from it."""
    modules: dict[str, list[str]] = {}
    for module, names, several in _IMPORT.findall(text_of(content)):
        listed = re.findall(r"(?:^|[,(])\s*([\w.]+)", several or names)
        for each in [module] if module else listed:
            modules.setdefault(each.replace(".", "/"), []).extend(listed if module else [])
    return modules


def used_by(start: Iterable[str], files: Files) -> set[str]:
    """Returns the other files that these import, include or name, directly or not."""
    by_name: dict[str, list[str]] = {}
    for path in own_files(files, CODE):
        classes = _JAVA_CLASS.findall(files[path]) if path.endswith(".java") else ()
        for name in {name_of(path), *(f"{each.decode()}.java" for each in classes)}:
            by_name.setdefault(name, []).append(path)
    first = set(start)
    reached, waiting = set(first), sorted(first)
    while waiting:
        user = waiting.pop()
        for end in _references(user, files[user]):
            fitting = [
                path
                for path in by_name.get(name_of(end), ())
                if "/" not in end or f"/{path}".endswith(f"/{end}")
            ]
            near = (
                folder_of(user) + end,
                end,
                *sorted(first.intersection(fitting) if end.endswith(".java") else ()),
            )
            nearest = [path for path in near if path in fitting][:1] or fitting
            waiting += set(nearest) - reached
            reached.update(nearest)
    return reached - first


def _references(path: str, content: bytes) -> set[str]:
    """Returns the ends of the paths that the file may use."""
    if path.endswith(".java"):
        return {f"{word}.java" for word in re.findall(r"\w+", java_code(content))}
    quoted = {each.lstrip("./") for each in _QUOTED.findall(text_of(content))}
    if path.endswith(".py"):
        imports = python_imports(content)
        modules = {*imports, *(f"{module}/{name}" for module, names in imports.items() for name in names)}
        is_dynamic = b"import_module" in content or b"__import__" in content
        modules |= {each.replace(".", "/") for each in quoted if "." in each or is_dynamic}
        return quoted | {module + end for module in modules for end in (".py", "/__init__.py")}
    if path.endswith(HEADERS):
        return quoted | {stem_of(path) + suffix for suffix in (".c", ".cc", ".cpp")}
    return quoted | {each + suffix for each in quoted for suffix in (".js", ".ts")}
