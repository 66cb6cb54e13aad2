"""Reads the visibility of tests from Python's source, and removes tests with what only they use."""

import ast
import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from copy import copy
from typing import Final, NamedTuple

_Function = ast.FunctionDef | ast.AsyncFunctionDef
_IMPLICIT: Final = re.compile(r"(?i)(?:async)?(?:setup|teardown)|pytest|__")
"""pytest and unittest use these names although no test does."""


class MarkedTest(NamedTuple):
    node: ast.stmt
    """It is a function, or a marked class that inherits all its tests."""
    word: str
    """It is the argument of `visibility`, or empty."""


class Marks:
    """The tests of one module, with the marks that its decorators and `pytestmark` give them."""

    def __init__(self, module: ast.Module) -> None:
        self.module = module
        self._read: set[ast.AST] = set()
        self._classes: dict[str, str] = {}
        self.tests = list(self._tests(module.body, self._word(_assigned_marks(module.body))))

    @property
    def are_all_visible(self) -> bool:
        """It is false if the module or a mark was not understood, such as one in a hook."""
        unread = any(_sets_visibility(node) and node not in self._read for node in ast.walk(self.module))
        return (
            bool(self.module.body) and not unread and all(test.word in ("", "visible") for test in self.tests)
        )

    @property
    def has_indirect_mark(self) -> bool:
        """Tells whether a mark is not at a test. The work can also have a function named `visibility`."""
        nodes = list(ast.walk(self.module))
        if any(isinstance(node, ast.ClassDef | _Function) and node.name == "visibility" for node in nodes):
            return False  # the module defines the decorator
        imports = (ast.unparse(node) for node in nodes if isinstance(node, ast.Import | ast.ImportFrom))
        has_decorator = any("decorators" in each for each in imports)
        known = set(self._read)
        for node in nodes:  # a call comes before its function
            match node:
                case ast.Call(function, [ast.Constant("visible")]):
                    known.add(function)
                case ast.Call() if not has_decorator:
                    pass
                case _ if node not in known and _sets_visibility(node):
                    return True
        return False

    def _tests(self, body: Sequence[ast.stmt], inherited: str) -> Iterator[MarkedTest]:
        for node in body:
            if isinstance(node, ast.ClassDef):
                bases = filter(None, (self._classes.get(getattr(each, "id", "")) for each in node.bases))
                word = self._word([*node.decorator_list, *_assigned_marks(node.body)]) or next(bases, "")
                self._classes[node.name] = word
                tests = list(self._tests(node.body, word or inherited))
                yield from tests or ([MarkedTest(node, word)] if word else [])
            elif (
                isinstance(node, _Function)
                and node.name.startswith("test")
                and "fixture" not in _names(node.decorator_list)
            ):
                yield MarkedTest(node, self._word(node.decorator_list) or inherited)

    def _word(self, marks: Iterable[ast.expr]) -> str:
        for mark in marks:
            match mark:
                case ast.Call(ast.Name("visibility") | ast.Attribute(attr="visibility"), arguments):
                    self._read.update((mark, mark.func))
                    word = getattr(arguments[0], "value", "") if arguments else ""
                    return word if word and isinstance(word, str) else "hidden"
        return ""


def _assigned_marks(body: Sequence[ast.stmt]) -> Iterator[ast.expr]:
    for node in body:
        match node:
            case ast.Assign([ast.Name("pytestmark")], value):
                yield from value.elts if isinstance(value, ast.List | ast.Tuple) else [value]


def _sets_visibility(node: ast.AST) -> bool:
    match node:
        case ast.Call(ast.Name("visibility") | ast.Attribute(attr="visibility")):
            return True
        case ast.Attribute(ast.Name("mark") | ast.Attribute(attr="mark"), "visibility"):
            return True
        case (
            ast.alias("visibility", str()) | ast.Name("__visibility__") | ast.Attribute(attr="__visibility__")
        ):
            return True
    return False


def without_tests(source: bytes, marks: Marks, words: Collection[str], shared: Collection[str]) -> bytes:
    """Removes the tests with these visibilities, the definitions that only they use, and the comments between
    statements. Other files use the `shared` names. The remaining lines keep their numbers."""
    removed = {test.node for test in marks.tests if test.word in words}
    lines = source.splitlines()
    result = [b""] * len(lines)
    for node in _kept(marks, removed, shared):
        span, is_header = _span(node), _is_header(node)
        result[span] = [b"" if is_header and line.lstrip()[:1] == b"#" else line for line in lines[span]]
    for node in removed:
        if result[(span := _span(node)).start]:  # its class stays, because a remaining one uses it
            result[span] = [b""] * len(lines[span])
            result[span.start] = lines[node.lineno - 1][: node.col_offset] + b"pass"
    for number, line in enumerate(lines[:2]):
        if re.match(rb"#.*coding[:=]", line):
            result[number] = line
    return b"\n".join([*result, b""])


def _kept(marks: Marks, removed: set[ast.stmt], shared: Collection[str]) -> set[ast.stmt]:
    tests = {each.node for each in marks.tests}
    statements = list(_statements(marks.module.body, tests - removed))
    imports = (each for each in statements if isinstance(each, ast.Import | ast.ImportFrom))
    imported = {name for each in imports for name in _defined(each, ())}
    definitions: dict[str, list[ast.stmt]] = {}
    for each in statements:
        for name in () if each in tests or _is_header(each) else _defined(each, imported):
            definitions.setdefault(name, []).append(each)
    later = {each for each in statements if not removed.isdisjoint(ast.walk(each))}
    theirs = later | {
        each for each in _reached(_names(later), definitions) if "autouse" not in _names([each])
    }
    roots = set(statements) - theirs
    return roots | _reached({*_names(roots), *shared, *filter(_IMPLICIT.match, definitions)}, definitions)


def _statements(body: Sequence[ast.stmt], remaining: set[ast.stmt]) -> Iterator[ast.stmt]:
    """A class that keeps a test is split into its members and its header, which has no body."""
    for node in body:
        if (
            isinstance(node, ast.ClassDef)
            and node not in remaining
            and remaining.intersection(ast.walk(node))
        ):
            header = copy(node)
            header.body, header.end_lineno = [], _span(node.body[0]).start
            yield header
            yield from _statements(node.body, remaining)
        else:
            yield node


def _is_header(node: ast.stmt) -> bool:
    return isinstance(node, ast.ClassDef) and not node.body


def _defined(statement: ast.stmt, imported: Collection[str]) -> set[str]:
    """Returns the names that it binds, or changes as `CASES.append(1)` does. A change of something imported,
    such as `sys.path`, concerns all tests."""
    if isinstance(statement, _Function | ast.ClassDef):
        return {statement.name}
    names: set[str] = set()
    temporary: set[str] = set()
    for node in ast.walk(statement):
        match node:
            case ast.comprehension(target) | ast.For(target) | ast.withitem(_, ast.expr() as target):
                temporary |= _names([target])
            case ast.alias(name, other):
                names.add(other or name.partition(".")[0])
            case ast.Name(name, ast.Store()):
                names.add(name)
            case ast.Subscript(ast.Name(name), _, ast.Store()) | ast.Expr(
                ast.Call(ast.Attribute(ast.Name(name)))
            ):
                names.update(() if name in imported else [name])
    return names - temporary


def _names(nodes: Iterable[ast.AST]) -> set[str]:
    """Parameters and strings count too, because they can name fixtures."""
    parts = (part for node in nodes for part in ast.walk(node))
    values = (getattr(part, field, None) for part in parts for field in ("id", "attr", "arg", "value"))
    return {each for each in values if isinstance(each, str)}


def _reached(names: set[str], definitions: dict[str, list[ast.stmt]]) -> set[ast.stmt]:
    """Returns the definitions of these names, and of the names that those use."""
    reached: set[ast.stmt] = set()
    waiting, unseen = list(names), dict(definitions)
    while waiting:
        new = set(unseen.pop(waiting.pop(), ())) - reached
        reached |= new
        waiting += _names(new)
    return reached


def _span(node: ast.stmt) -> slice:
    first = min(each.lineno for each in (node, *getattr(node, "decorator_list", ())))
    return slice(first - 1, node.end_lineno)
