"""Proposes the files that students hand in. The instructor confirms them; no run guesses."""

import re
import sys
from collections.abc import Collection, Iterable
from posixpath import normpath
from typing import Final

from documents.exercises import frameworks, roles
from documents.exercises.trees import (
    CODE,
    HEADERS,
    SOURCES,
    Files,
    folder_of,
    name_of,
    stem_of,
    suffix_of,
    text_of,
)

_STUB: Final = re.compile(
    rb"TODO|FIXME|NotImplemented|UnsupportedOperationException|^[ \t]+(?:pass|\.\.\.)[ \t]*$"
    rb"|(?i:your (?:code|solution|implementation|program)|code (?:goes )?here|implement (?:me|this))",
    re.MULTILINE,
)
_FRAMEWORK: Final = re.compile(
    r"(?:^|/)(?:unity\w*|catch\w*|doctest|acutest|[mc]unit|minunit|greatest|cutest|[cug]test|vendor|tmc)[./]",
    re.IGNORECASE,
)
_GRADER: Final = re.compile(r"(?:auto|run)?[_-]?(?:grader|tests?)|autograde|test[_-]?(?:driver|runner)")
_VERDICT: Final = re.compile(rb"""(?i)["'][^"'\n]{0,80}\btests?\b[^"'\n]{0,80}\b(?:pass|fail|succe)""")
_SOURCE_NAME: Final = re.compile(
    r"(?<![\w./*$%{}-])(?:\./)?(\w[\w/-]{0,200}\.(?:py|c|cc|cpp|java|js))(?![\w.])"
)
_HANDED_OUT: Final = re.compile(r"(?i)(?:^|/)(?:starter|skeleton|template|stub|handout)(?:s|[_-]?code)?/")
_RELATIVE_IMPORT: Final = re.compile(r"""(?:from |require\()["'](\.\.?/[\w./-]{1,200})["']""")
_TRACED_TESTS_MAX: Final = 30
LIBRARIES: Final = frozenset(
    re.findall(
        r"\w+",
        """pytest _pytest gradescope_utils numpy pandas scipy matplotlib seaborn sklearn torch tensorflow
        requests hypothesis mock nose yaml PIL cv2 flask django sympy networkx parameterized bs4 pexpect
        timeout_decorator freezegun pycodestyle pylint typing_extensions""",
    )
)
_OF_JAVA: Final = re.compile(
    r"System|String\w*|Math|Integer|Long|Double|Float|Short|Byte|Boolean|Character|Object|Class|Thread|Runtime"
    r"|Runnable|Process\w*|\w*Exception|\w*Error|Assert\w*|Arrays|Collections|Collectors|Objects|Optional"
    r"|(?:Array|Linked|Hash|Tree)*(?:List|Map|Set|Deque)|\w*(?:Stream|Reader|Writer)|Scanner|Random|Files?"
    r"|Paths?|Comparator|Duration|Locale|Pattern"
)


def for_python(tree: Files, solutions: Files) -> list[str]:
    tests = roles.python_tests(tree)
    subjects = _subjects(tests)
    present = [
        path
        for path in roles.used_by(tests, tree)
        if _is_program(path) or (stem_of(path).lower() in subjects and not _FRAMEWORK.search(path))
        if name_of(path) != "__init__.py" or b"def " in tree[path]
    ]
    absent = _absent_modules(tests, tree) or named_in((tree[path] for path in tests), tree)
    named = [path for path in absent if subjects.intersection(path.lower().removesuffix(".py").split("/"))]
    evident = _for_all_tests(present, tests, tree, solutions)
    return sorted([*named, *evident] or absent or present or _programs(tree, ".py") or ["*.py"])


def for_doctests(tree: Files, solutions: Files) -> list[str]:
    sources = _programs(tree, ".py")
    tested = [path for path in sources if b">>> " in tree[path]] or sources
    marked = [path for path in tested if b"YOUR CODE" in tree[path]]
    return marked or _evident(tested, (), tree, solutions) or tested


def for_java(tree: Files, solutions: Files) -> list[str]:
    tests = roles.java_tests(tree)
    present = [path for path in _programs(tree, ".java") if path not in tests]
    absent = _absent_classes(tests, tree)
    named = [path for path in absent if stem_of(path).lower() in _subjects(tests)]
    used = sorted(roles.used_by(tests, tree).intersection(present))
    return sorted([*named, *_for_all_tests(present, tests, tree, solutions)] or used or absent or present)


def for_commands(commands: Collection[str], tree: Files, solutions: Files) -> list[str]:
    if (tests := frameworks.jest_tests(tree)) and (files := _for_jest(tests, tree, solutions)):
        return files
    scripts = [each.encode() for each in commands]
    scripts += [content for path, content in tree.items() if path.lower() == "makefile"]
    if absent := named_in(scripts, tree):
        stubs = [path for path in _programs(tree, CODE) if _STUB.search(tree[path])]
        return sorted({*absent, *(path for path in stubs if not is_grader(path, tree[path]))})
    if roles.java_tests(tree):
        return for_java(tree, solutions)
    if roles.python_tests(tree) and (files := for_python(tree, solutions)) != ["*.py"]:
        return files
    present = [path for path in _programs(tree, CODE) if b"<testcase" not in tree[path]]
    present = [path for path in present if not is_grader(path, tree[path])] or present
    tests = [path for path in roles.own_files(tree, SOURCES) if path not in present]
    evident = _evident(present, tests, tree, solutions)
    if not any(path.endswith(SOURCES) for path in evident):
        evident += [path for path in present if path.endswith(SOURCES)]
    solved = {roles.unsolved_name(path) for path in _programs(solutions, SOURCES)}
    is_c = any(path.endswith(".c") for path in tests)
    declared = [f"{path[:-2]}.c" for path in present if is_c and path.endswith(".h")]
    declared += present if frameworks.catch_tests(tree) else []  # C++ can have all its code in headers
    return sorted(evident or _absent_classes(tests, tree) or (solved if len(solved) == 1 else declared))


def _for_jest(tests: Collection[str], tree: Files, solutions: Files) -> list[str]:
    present = sorted(filter(_is_program, roles.used_by(tests, tree)))
    imported = {
        normpath(folder_of(path) + module) + ("" if suffix_of(module) else suffix_of(path))
        for path in tests
        for module in _RELATIVE_IMPORT.findall(text_of(tree[path]))
    }
    absent = [path for path in imported - tree.keys() if _is_program(path) and not path.startswith(".")]
    return _for_all_tests(present, tests, tree, solutions) or present or sorted(absent)


def for_gradescope(tree: Files) -> list[str]:
    """Its script finds the files itself, so this may be incomplete."""
    scripts = [tree["run_autograder"], *(tree[path] for path in roles.own_files(tree, (".py", ".sh")))]
    code = [re.sub(rb"#.*", b"", each) for each in scripts if b"submission" in each]
    copied = re.findall(r"submission/(\w[\w/-]{0,200}\.\w+)", text_of(b"\n".join(code)))
    tests = roles.python_tests(tree)
    imported = [path for path in _absent_modules(tests, tree) if stem_of(path).lower() in _subjects(tests)]
    return sorted({path for path in copied if path.endswith(CODE)} or imported or named_in(code, tree))


def without_copies(paths: list[str]) -> list[str]:
    """Leaves out the copies of the student's files that a folder such as starter/ has."""
    names = {name_of(path) for path in paths if not _HANDED_OUT.search(path)}
    return [
        path for path in dict.fromkeys(paths) if not (_HANDED_OUT.search(path) and name_of(path) in names)
    ]


def named_in(scripts: Iterable[bytes], tree: Files) -> list[str]:
    """Returns the source files that the scripts name and the tree lacks."""
    names = set(map(name_of, tree))
    found = {path for each in scripts for path in _SOURCE_NAME.findall(re.sub("#.*", "", text_of(each)))}
    return sorted(path for path in found if name_of(path) not in names and _is_program(path))


def is_stub(content: bytes) -> bool:
    return not content.strip() or _STUB.search(content) is not None


def _is_program(path: str) -> bool:
    return not (roles.is_test(path) or _FRAMEWORK.search(path) or path.endswith(("setup.py", "-info.java")))


def is_grader(path: str, content: bytes) -> bool:
    """Tells whether the file is named as a grader or prints the verdicts of tests, and asks for no code."""
    is_named = _GRADER.fullmatch(stem_of(path).lower())
    return bool(is_named or (_VERDICT.search(content) and not _STUB.search(content)))


def _programs(tree: Files, suffixes: str | tuple[str, ...]) -> list[str]:
    return list(filter(_is_program, roles.own_files(tree, suffixes)))


def _subjects(tests: Iterable[str]) -> set[str]:
    return {re.sub(r"^tests?[_-]?|[_.-]?tests?$|\.spec$", "", stem_of(path).lower()) for path in tests}


def _evident(paths: Collection[str], tests: Iterable[str], tree: Files, solutions: Files) -> list[str]:
    """Returns the files that the solution changes, that look unfinished, or after which a test is named."""
    solved, subjects = roles.solution_of({**tree, **solutions}, list(paths)), _subjects(tests)

    def is_evident(path: str) -> bool:
        content = tree[path]
        if solved.get(path) in solutions:
            return content.split() != solutions[solved[path]].split()
        is_given = path.endswith(HEADERS) and b";" in content and b"class " not in content
        is_subject = stem_of(path).lower() in subjects and not is_given
        return is_subject or is_stub(content)

    return sorted(path for path in paths if name_of(path) != "__init__.py" or tree[path] if is_evident(path))


def _for_all_tests(
    paths: Collection[str], tests: Collection[str], tree: Files, solutions: Files
) -> list[str]:
    """If only their names point to the student's files, a test that uses none of them adds those it uses."""
    evident = set(_evident(paths, tests, tree, solutions))
    if (
        not evident
        or solutions
        or len(tests) > _TRACED_TESTS_MAX
        or any(is_stub(tree[path]) for path in evident)
    ):
        return sorted(evident)
    used = (roles.used_by([test], tree).intersection(paths) for test in tests)
    return sorted(evident.union(*filter(evident.isdisjoint, used)))


def _absent_modules(tests: Collection[str], tree: Files) -> list[str]:
    known = {part.removesuffix(".py") for path in tree for part in path.split("/")}
    foreign = sys.stdlib_module_names | LIBRARIES
    modules = {module for path in tests for module in roles.python_imports(tree[path])}
    absent = {each for each in modules if each.split("/")[0] not in foreign and name_of(each) not in known}
    packages = {folder_of(each).rstrip("/") for each in absent}
    return sorted(f"{each}.py" for each in absent - packages)


def _absent_classes(tests: Iterable[str], tree: Files) -> list[str]:
    code = {path: roles.java_code(tree[path]) for path in roles.own_files(tree, ".java")}
    known = set(re.findall(r"\b(?:class|interface|enum|record) +(\w+)", " ".join(code.values())))
    absent = set()
    for path in code.keys() & tests:
        imported = re.findall(r"\bimport [\w. ]{1,200}\.(\w+);", code[path])
        used = re.findall(r"\bnew +([A-Z]\w+)|(?<![\w.@])([A-Z][A-Z0-9]*[a-z]\w*)\.\w+\(", code[path])
        names = {made or called for made, called in used}.difference(known, imported)
        folder = folder_of(path).replace("src/test/", "src/main/")
        absent |= {f"{folder}{name}.java" for name in names if not _OF_JAVA.fullmatch(name)}
    return sorted(absent)
