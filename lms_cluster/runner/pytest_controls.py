"""Tests that must fail. If one passes after a program has run, that program has switched tests off."""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from typing import Any

import pytest


def _fail_unless_one_passes(checks: Iterator[Callable[[], object]]) -> None:
    for check in checks:
        try:
            check()
        except (Exception, pytest.fail.Exception):  # noqa: S112
            continue
        return
    raise pytest.fail.Exception("All checks have failed, as they must.", pytrace=False)


def _require(is_true: object) -> None:
    if not is_true:
        raise AssertionError


def _wrong_checks() -> Iterator[Callable[[], object]]:
    yield pytest.fail
    yield lambda: _require(pytest.approx(1) == 2)
    yield lambda: _leave(pytest.raises(KeyError))
    if doctest := sys.modules.get("doctest"):
        test = doctest.DocTestParser().get_doctest(">>> 1\n2", {}, "control", None, 0)
        yield lambda: _require(not doctest.DocTestRunner(verbose=False).run(test, out=len).failed)


def _leave(block: Any) -> None:
    with block:
        pass


def _wrong_assertions(case: Any) -> Iterator[Callable[[], object]]:
    arguments: dict[str, tuple[object, ...]] = {
        **dict.fromkeys(("Equal", "AlmostEqual", "Is", "Greater", "GreaterEqual"), (1, 2)),
        **dict.fromkeys(("NotEqual", "IsNot", "Less"), (1, 1)),
        **dict.fromkeys(("ListEqual", "SequenceEqual", "CountEqual", "In"), ([1], [2])),
        "True": (False,),
        "False": (True,),
        "IsNone": (1,),
        "IsNotNone": (None,),
        "NotIn": (1, [1]),
        "LessEqual": (2, 1),
        "DictEqual": ({}, {1: 1}),
        "IsInstance": (1, str),
        "Raises": (KeyError, int),
    }
    for name, values in arguments.items():
        yield lambda name=name, values=values: getattr(case, f"assert{name}")(*values)  # type: ignore[misc]
    yield lambda: case.assertEqual("one", "another")
    yield case.fail


def test_function() -> None:
    _fail_unless_one_passes(_wrong_checks())


test_function.__test__ = True  # type: ignore[attr-defined]  # whatever names the configuration gives to tests

if "unittest.case" in sys.modules:
    from unittest.case import TestCase

    class Control(TestCase):
        def test_method(self) -> None:
            _fail_unless_one_passes(_wrong_assertions(self))
