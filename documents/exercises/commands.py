"""Proposes the command that starts the student's program, or the author's own tests."""

import re
import shlex
from collections.abc import Sequence
from typing import Final

from documents.exercises import cases, frameworks, roles
from documents.exercises.student_files import is_grader
from documents.exercises.trees import CODE, SOURCES, Files, folder_of, name_of, stem_of, text_of

_TEST_SCRIPT: Final = re.compile(r"(?:tests?/)?(?:run[_-]?)?tests?(?:[_-]\w+)?\.sh")
_MAIN: Final = re.compile(rb"\b(?:int|void)\s+main\s*\(|__main__")
_CHECK: Final = re.compile(rb"(?i)assert|pass|fail|expect")
_PYTHON_CHECK: Final = re.compile(rb"(?im)^[ \t]*assert\b|print\(.{0,80}(?:pass|fail)")
_INTERPRETERS: Final = {"py": "python3", "js": "node", "sh": "bash", "rb": "ruby", "pl": "perl"}
_NATIVE: Final = (".c", ".cc", ".cpp", ".cxx")


def started_program(tree: Files) -> str:
    """Returns the compiled program that the commands of the cases start, or nothing."""
    commands = " ".join(each.command for each in cases.file_cases(tree))
    return next((name for name in re.findall(r"(?<![\w.])\./([\w.-]+)", commands) if name not in tree), "")


def program_command(tree: Files, files: Sequence[str]) -> str:
    """Returns the command that builds and starts the student's program, or nothing if that is unclear."""
    own = [path for path in files if "*" not in path]
    sources = sorted({*own, *(path for path in roles.own_files(tree, SOURCES) if not roles.is_test(path))})
    mains = [path for path in sources if path not in tree or _MAIN.search(tree[path])]
    mains = [path for path in mains if path in own] or [
        path for path in mains if roles.used_by([path], tree).intersection(own) or not own
    ]
    if len(mains := mains or own) != 1 or roles.own_files(tree, (".l", ".y")):
        return ""
    main = mains[0]
    if main.endswith(_NATIVE):
        return _native_command(main, sources, tree, started_program(tree) or "program")
    if main.endswith(".java"):
        return _java_command(main, tree)
    interpreter = _INTERPRETERS.get(main.rpartition(".")[2])
    return shlex.join([interpreter, main]) if interpreter else ""


def _native_command(main: str, sources: Sequence[str], tree: Files, program: str, level: str = "-O2") -> str:
    code = b"".join(tree[path] for path in roles.own_files(tree, CODE))
    included = {name_of(text_of(each)) for each in re.findall(rb'#include *"([^"\n]+)', code)}
    parts = [path for path in sources if path.endswith(_NATIVE) and not _MAIN.search(tree.get(path, b""))]
    linked = sorted({main, *(path for path in parts if name_of(path) not in included)})
    folders = sorted(
        {f"-I{path.rpartition('/')[0] or '.'}" for path in roles.own_files(tree, (".h", ".hpp"))}
    )
    compiler = "gcc" if all(path.endswith(".c") for path in linked) else "g++"
    return f"{shlex.join([compiler, level, *folders, '-o', program, *linked, '-lm'])} && ./{program}"


def _java_command(main: str, tree: Files, options: str = "") -> str:
    name = f"{roles.java_package(tree.get(main, b''))}.{stem_of(main)}".lstrip(".")
    jars = roles.own_files(tree, ".jar")
    path = f"-cp {shlex.quote(':'.join(['.', *jars]))} " if jars else ""
    return f"javac {path}-d . $(find . -name '*.java') && java {options}{path}{shlex.quote(name)}"


def command_of_tests(tree: Files, files: Sequence[str]) -> str:
    """Returns the author's own command, or else one for the only test program."""
    makefiles = {
        folder_of(path): text_of(tree[path]) for path in roles.own_files(tree, ("Makefile", "makefile"))
    }
    folder = min(makefiles) if len(makefiles) == 1 else ""
    makefile, enter = makefiles.get(folder, ""), f"cd {shlex.quote(folder[:-1])} && " if folder else ""
    drivers = _drivers(tree)
    programs = [
        stem_of(path) for path in roles.own_files(tree, _NATIVE) if roles.is_test(path) or path in drivers
    ]
    programs = [name for name in programs if "student" not in name]
    if command := _make_command(makefile, ("run[_-]?tests?", "check", "test", "tests", "grade"), programs):
        return enter + command
    if len(scripts := list(filter(_TEST_SCRIPT.fullmatch, tree))) == 1:
        return f"{'make && ' if '' in makefiles else ''}bash {scripts[0]}"
    if len(programs) == 1 and (command := _make_command(makefile, [re.escape(programs[0])], programs)):
        return enter + command
    if frameworks.jest_tests(tree):
        return frameworks.jest_command(tree)
    if tests := frameworks.catch_tests(tree):
        return _catch_command(list(tests), tree, files)
    return _driver_command(drivers[0], tree, files) if len(drivers) == 1 else ""


def _catch_command(tests: Sequence[str], tree: Files, files: Sequence[str]) -> str:
    """With optimizations, Catch2 takes much longer to compile. Version 3 is a source file or a library."""
    sources = roles.own_files(tree, _NATIVE)
    mains = [path for path in sources if path in tests or frameworks.is_catch_library(path)]
    main = max(mains, key=lambda path: bool(_MAIN.search(tree[path])))
    command = _native_command(main, [*sources, *files], tree, "run-tests", "-O0")
    is_library = any(b"<catch2/catch_" in tree[path] for path in tests)
    is_given = any(map(frameworks.is_catch_library, tree))
    return command.replace(" -lm ", " -lCatch2Main -lCatch2 ") if is_library and not is_given else command


def _drivers(tree: Files) -> list[str]:
    """Returns the author's programs that test without a framework."""
    has_others = len(roles.own_files(tree, SOURCES)) > 1
    return [
        path
        for path in roles.own_files(tree, (*_NATIVE, ".java", ".py"))
        if roles.is_test(path) or (has_others and is_grader(path, tree[path]))
        if (_PYTHON_CHECK if path.endswith(".py") else _MAIN).search(tree[path])
        if not path.endswith(".py") or roles.python_imports(tree[path])
        if not path.endswith(".java") or _CHECK.search(tree[path])
    ]


def _driver_command(driver: str, tree: Files, files: Sequence[str]) -> str:
    if driver.endswith(".java"):
        return _java_command(driver, tree, "-ea ")
    if driver.endswith(".py"):
        return f"PYTHONPATH=. python3 {shlex.quote(driver)}"
    return _native_command(driver, [*roles.own_files(tree, _NATIVE), *files], tree, "run-tests")


def _make_command(makefile: str, targets: Sequence[str], programs: Sequence[str]) -> str:
    """A target that runs tests is preferred. After one that only builds a program, the command starts it."""
    commands = []
    for target in targets:
        if not (rule := re.search(rf"^({target}) *:(?!=)(.*)((?:\n\t.*)*)", makefile, re.MULTILINE)):
            continue
        name, needed, last = rule[1], rule[2].split(), rule[3].rpartition("\n")[2]
        built = re.search(r"\s-o *(\$@|[\w./-]+)", last)
        if built and not re.search("&&|;", last):
            commands.append(f"make {name} && ./{built[1].replace('$@', name)}")
        elif not last and name in programs and any(each.endswith((".o", *_NATIVE)) for each in needed):
            commands.append(f"make {name} && ./{name}")
        elif last.strip() not in targets:
            commands.append(f"make {name}")
    return min(commands, key=lambda each: "&&" in each, default="")
