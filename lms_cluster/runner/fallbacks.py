"""Finds the instructor's files on which tests may fall back for one function. A control run then decides."""

import ast
import re
from collections.abc import Collection, Iterator
from typing import Final

from documents.exercises.hidden_tests import parsed
from documents.exercises.roles import is_test, java_code, python_imports, used_by
from documents.exercises.trees import CODE, Files, name_of, stem_of, text_of
from lms_cluster.runner.kinds.workspace import Workspace

_DEFINITION: Final = re.compile(
    r"(?m)^(?:def|class) (\w+)|^\w[\w *()]{0,80}[ *](\w{1,80}) ?\([^()]{0,200}\)\s{0,9}\{"
)
_WEAK: Final = re.compile(
    r"\(weak\)\)[\w\s*]{0,80}\b(\w+) ?\(|#pragma weak (\w+)|\b(\w+) ?\([^()]{0,200}\) __attribute__ ?\(\(weak"
)
_CATCH: Final = re.compile(r"\bcatch\s*\([^()]{0,200}\)\s*\{([^}]{0,2000})")
_FAILS: Final = re.compile(r"\b(?:raises?|throw|fail|assert False|assert(?:Raises|Throws)\w*)\b")


def definitions(source: bytes) -> set[str]:
    return set(map("".join, _DEFINITION.findall(text_of(source)))) - {"main"}


def gap_fillers(suspects: Collection[str], space: Workspace) -> set[str]:
    """Returns the files that define something that the student is to write, and that the work lacks."""
    read = _read_code(space)
    named = {
        word
        for path in read
        if is_test(path) and path not in suspects
        for word in _words(text_of(read[path]))
    }
    solved = {name for each in space.solution.values() for name in definitions(each)}
    wanted = (named & solved).union(*map(definitions, space.starter.values()))
    written = {name for each in space.work.values() for name in definitions(each)}
    asked = {name for each in read.values() for name in _taken_from_work(each, space)}
    asked = asked.difference(*(_words(_code(path, each)) for path, each in space.work.items()))
    helpers = used_by(space.work, space.files) if asked else set()

    def offered(path: str) -> set[str]:
        weak = named.intersection(map("".join, _WEAK.findall(text_of(read[path])))) - {"setUp", "tearDown"}
        names = weak.union(wanted if path in suspects else (), () if path in helpers else asked)
        return names and names & definitions(read[path])

    return {path for path in read if offered(path) - written}


def error_fillers(suspects: Collection[str], space: Workspace) -> set[str]:
    """Returns the suspects that the instructor's code uses where it has caught an error and continues."""
    found = set()
    for user, source in _read_code(space).items() if suspects else ():
        words = set(_words_after_errors(user, source))
        aliases = re.findall(r"\b(\w+) as (\w+)", text_of(source))
        words |= {name for name, alias in aliases if alias in words}
        imports = python_imports(source).items()
        words |= {name_of(module) for module, names in imports if words.intersection(names)}
        found |= {path for path in suspects if stem_of(path) in words and path != user}
    return found


def throwing(files: Files, names: Collection[str]) -> Files:
    """Returns the modules of Python, in which these functions raise an error."""
    stub = "\ndef {}(*given, **named): raise NotImplementedError\n"
    return {
        path: source + "".join(map(stub.format, own)).encode()
        for path, source in files.items()
        if path.endswith(".py") and (own := sorted(definitions(source).intersection(names)))
    }


def catches_errors(space: Workspace) -> bool:
    return any(re.search(rb"\b(?:except|suppress)\b", each) for each in _read_code(space).values())


def _words_after_errors(path: str, source: bytes) -> Iterator[str]:
    """What has been tried itself is no fallback: tests can expect an error of the solution."""
    handlers = [] if path.endswith(".py") else [("", each) for each in _CATCH.findall(java_code(source))]
    for node in ast.walk(parsed(source)) if path.endswith(".py") else ():
        if isinstance(node, ast.Try):
            handlers += [(" ".join(map(ast.unparse, node.body)), ast.unparse(each)) for each in node.handlers]
    for tried, handler in handlers:
        if not _FAILS.search(handler):
            yield from _words(handler) - _words(tried)


def _taken_from_work(source: bytes, space: Workspace) -> Iterator[str]:
    text, stems = text_of(source), {stem_of(path) for path in space.work if path.endswith(".py")}
    for module, names in python_imports(source).items():
        yield from names if name_of(module) in stems else ()
    stems |= {alias for name, alias in re.findall(r"\b(\w+) as (\w+)", text) if name in stems}
    for pattern in (r"\b(\w+)\.(?=(\w+))", r"""attr\((\w+), *["'](\w+)"""):
        yield from (name for module, name in re.findall(pattern, text) if module in stems)


def _read_code(space: Workspace) -> Files:
    return {path: space.provided[path] for path in space.used & space.provided.keys() if path.endswith(CODE)}


def _code(path: str, source: bytes) -> str:
    return re.sub("#.*", "", text_of(source)) if path.endswith(".py") else ""


def _words(text: str) -> set[str]:
    return set(re.findall(r"\w+", text))
