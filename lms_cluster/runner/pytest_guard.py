"""Notices two ways in which a program passes tests that it should fail. It runs in the sandbox, as plugins
of `pytest_main`.

- Tests that are switched off: after the last test, the controls must fail in the same process.
- A value that equals everything: what the tests compare is also compared with values that nobody expects.
"""

from __future__ import annotations

import ast
import builtins
import dataclasses
import functools
import gc
import sys
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import redirect_stderr, redirect_stdout, suppress
from io import StringIO
from pathlib import Path
from types import CodeType, FunctionType, WrapperDescriptorType
from typing import Any

import pytest
from _pytest.assertion import rewrite
from _pytest.runner import runtestprotocol

__tracebackhide__ = __unittest = True
"""pytest and unittest leave these frames out of a test's failure."""

CONTROLS = Path(__file__).with_name("pytest_controls.py")
COMPARED = "@homeroom_compared"
"""The name of `Comparisons.note` among the builtins. No program can have such a variable."""
OPERANDS_PER_TEST_MAX = 200
PARTS_PER_OPERAND_MAX = 100
"""These two bound the time that a test loses."""
PLAIN_TYPES = frozenset(map(id, (int, float, complex, bool, str, bytes, type(None))))
CONTAINERS = (list, tuple, dict, set, frozenset, deque)
FAR = 1009
"""It is small, because an honest comparison may count up to it."""
UNEXPECTED = ((object(),), (FAR, FAR + 1, -FAR), ("\0one", "\0another text"))
"""No honest value equals all members of one of these groups."""
COMPARING_METHODS = (
    *("assertEqual", "assertAlmostEqual", "assertCountEqual", "assertIn"),
    *("assertSequenceEqual", "assertDictEqual", "assertSetEqual"),
    *("assertLess", "assertLessEqual", "assertGreater", "assertGreaterEqual"),
)

Record = Callable[[str, str, str], None]


class NoteOperands(ast.NodeTransformer):
    """Makes `a == b` pass `a` and `b` through COMPARED."""

    def visit_Compare(self, node: ast.Compare) -> ast.Compare:
        self.generic_visit(node)
        if not all(isinstance(each, ast.Is | ast.IsNot) for each in node.ops):
            node.left, *node.comparators = map(self._noted, [node.left, *node.comparators])
        return node

    def _noted(self, operand: ast.expr) -> ast.expr:
        if isinstance(operand, ast.Constant):
            return operand
        name = ast.copy_location(ast.Name(COMPARED, ast.Load()), operand)
        return ast.copy_location(ast.Call(name, [operand], []), operand)


class Comparisons:
    """Records each class of which all compared values equal everything. One value that does not clears its
    class: an honest but careless __eq__ can accept everything for an empty list."""

    def __init__(self, record: Record, submitted: list[str], own_libraries: list[str]) -> None:
        """`own_libraries` are imported by the tests and not by the work, so mock.ANY is the tests' own."""
        self._record, self._submitted, self._own_libraries = record, set(submitted), set(own_libraries)
        self._folder = f"{Path.cwd()}/"
        self._cleared: dict[int, type] = {}
        self._suspects: dict[int, type] = {}
        """Both are by id, because a metaclass can change how classes are compared."""
        self._left = OPERANDS_PER_TEST_MAX

    def watch_test_files(self) -> None:
        """Runs after pytest has rewritten the assertions, so their messages stay the same."""
        original = rewrite.rewrite_asserts

        def rewrite_asserts(module: ast.Module, source: bytes, path: Any = None, config: Any = None) -> None:
            original(module, source, path, config)
            if str(path).startswith(self._folder) and path not in self._submitted:
                NoteOperands().visit(module)

        setattr(builtins, COMPARED, self.note)
        rewrite.rewrite_asserts = rewrite_asserts  # type: ignore[assignment]

    def pytest_collection_finish(self) -> None:
        test_case = getattr(sys.modules.get("unittest.case"), "TestCase", None)
        for name in COMPARING_METHODS if test_case else ():
            setattr(test_case, name, self._noting(getattr(test_case, name)))
        if doctest := sys.modules.get("doctest"):
            vars(doctest)["compile"] = _compile_example

    def _noting(self, method: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(method)
        def noting(case: object, *values: object, **named: object) -> Any:
            for value in (*values, *named.values()):
                self.note(value)
            return method(case, *values, **named)

        return noting

    def pytest_runtest_logstart(self) -> None:
        self._left = OPERANDS_PER_TEST_MAX

    def note(self, operand: object) -> object:
        if self._left > 0 and id(type(operand)) not in PLAIN_TYPES:
            self._left -= 1
            with suppress(Exception):  # such as a RecursionError in a test that is nearly too deep
                for value in _parts(operand):
                    self._judge(value)
        return operand

    def _judge(self, value: object) -> None:
        key = id(cls := type(value))
        if key in self._cleared:
            return
        if not (self._may_be_of_work(cls) and _equals_everything(value)):
            self._cleared[key] = cls
            if key in self._suspects:
                self._record("cleared", str(key), "")
        elif key not in self._suspects:
            self._suspects[key] = cls
            self._record("equals all", str(key), cls.__name__)

    def _may_be_of_work(self, cls: type) -> bool:
        methods = [each for each in (cls.__eq__, getattr(cls, "__lt__", None)) if not _is_built_in(each)]
        files = [getattr(getattr(each, "__code__", None), "co_filename", "") for each in methods]
        if self._submitted.intersection(files):
            return True
        if all(file.startswith(self._folder) for file in files):
            return False
        module = cls.__module__.removeprefix("unittest.")
        return module.partition(".")[0].lstrip("_") not in self._own_libraries


def _is_built_in(method: object) -> bool:
    return isinstance(method, WrapperDescriptorType)


def _compile_example(source: str, filename: str, mode: str, flags: int = 0, dont_inherit: bool = True) -> Any:
    tree = compile(source, filename, mode, flags | ast.PyCF_ONLY_AST, dont_inherit)
    return compile(NoteOperands().visit(tree), filename, mode, flags, dont_inherit)


def _parts(operand: object) -> Iterator[object]:
    """Yields the operand, and the values that it compares in turn. It calls none of their code."""
    queue = [operand]
    for value in queue:
        cls = type(value)
        if id(cls) in PLAIN_TYPES or issubclass(cls, type):
            continue
        yield value
        if issubclass(cls, CONTAINERS) or dataclasses.is_dataclass(cls):
            queue += gc.get_referents(value)[: PARTS_PER_OPERAND_MAX - len(queue)]


def _equals_everything(value: Any) -> bool:
    """It also tells whether the value is both below and above every number, which fools a tolerance."""
    if any(all(_holds(lambda other: value == other, each) for each in group) for group in UNEXPECTED):
        return True
    return _holds(lambda other: value < other, -FAR) and _holds(lambda other: value > other, FAR)


def _holds(compare: Callable[[object], object], other: object) -> bool:
    """An array or a formula that a comparison returns is no verdict. The tests never make this comparison,
    so they must not see what it prints."""
    try:
        with redirect_stdout(StringIO()), redirect_stderr(StringIO()):
            result = compare(other)
    except (Exception, SystemExit):
        return False
    return isinstance(result, int) and bool(result)


class Controls:
    """Runs the tests of `pytest_controls` without reporting them, and records those that pass."""

    def __init__(self, record: Record) -> None:
        self._record = record
        self._tests: list[tuple[str, FunctionType, CodeType]] = []

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        for item in session.items:
            if isinstance(function := getattr(item, "function", None), FunctionType):
                self._tests.append((item.nodeid, function, function.__code__))

    @pytest.hookimpl(tryfirst=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        for name, function, code in self._tests:
            if function.__code__ is not code:
                self._record("switched off", name, "")
        with suppress(Exception):  # a control that cannot run has not passed
            for item in _items_of(pytest.Module.from_parent(session, path=CONTROLS, nodeid=CONTROLS.name)):
                item.fixturenames[:] = [name for name in item.fixturenames if name == "request"]
                if all(report.passed for report in runtestprotocol(item, log=False)):
                    self._record("switched off", item.name, "")


def _items_of(collector: pytest.Collector) -> Iterator[Any]:
    for node in collector.collect():
        yield from _items_of(node) if isinstance(node, pytest.Collector) else [node]
