"""Runs pytest inside the sandbox, with the Python of the environment. The runner never imports it.

It appends a line of JSON for each event. Unlike JUnit XML, these survive a crash or a limit.
"""

from __future__ import annotations

import gc
import importlib.util
import json
import os
import pdb  # noqa: F401 (pytest imports it later, and would get a submitted code.py or cmd.py)
import signal
import sys
import traceback
from collections.abc import Generator
from contextlib import suppress
from pathlib import Path
from types import FunctionType
from typing import Any

import pytest

TEXT_CHARACTERS_MAX = 5_000
WRONG_VALUE = (TypeError, AttributeError, ValueError, LookupError, ArithmeticError, AssertionError)


class Recorder:
    def __init__(self, events: str, submitted: list[str], answerable: list[str]) -> None:
        """Once an `answerable` file is imported, a wrong value that keeps tests from loading fails them."""
        self._answerable = answerable
        self._events = os.open(events, os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        self._submitted = set(submitted)
        self._pid = os.getpid()
        self._file = ""
        self._test_modules: set[str] = set()

    def record(self, event: str, name: str, message: str = "", output: str = "") -> None:
        if os.getpid() != self._pid:  # the program has forked, and its child has returned into pytest
            os._exit(0)
        line = [event, name, message[:TEXT_CHARACTERS_MAX], output[-TEXT_CHARACTERS_MAX:]]
        os.write(self._events, json.dumps(line).encode() + b"\n")

    def pytest_collectstart(self, collector: pytest.Collector) -> None:
        if isinstance(collector, pytest.Module):
            self._file = collector.nodeid
            self.record("started", self._file)
            if collector.path.stem in self._test_modules:  # pytest refuses a namesake in another folder
                sys.modules.pop(collector.path.stem, None)
            self._test_modules.add(collector.path.stem)

    @pytest.hookimpl(tryfirst=True)
    def pytest_pycollect_makeitem(self, name: str, obj: object) -> list[pytest.Item] | None:
        """With `from leap import *`, pytest would also find the program's own tests. A test that one of
        its decorators has wrapped is not among them."""
        module = sys.modules.get(obj.__module__) if isinstance(obj, (type, FunctionType)) else None
        is_submitted = getattr(module, "__file__", None) in self._submitted
        return [] if is_submitted and getattr(module, name, None) is obj else None

    def pytest_collectreport(self, report: pytest.CollectReport) -> None:
        """A file can skip itself, as with importorskip. The nodes must learn that its tests are missing."""
        if report.skipped:
            self.record("skipped", report.nodeid)

    def pytest_internalerror(self, excinfo: pytest.ExceptionInfo[BaseException]) -> None:
        """As after sys.exit() in an imported module."""
        self._record_import(self._file, excinfo.value)

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        for item in session.items:
            self.record("collected", item.nodeid)
            self._record_marks(item, "weight", "visibility", "hide_errors")
        self.record("started", "")

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_teardown(self, item: pytest.Item) -> None:
        self._record_marks(item, "score")

    def _record_marks(self, item: pytest.Item, *names: str) -> None:
        """They are decorators of gradescope-utils, or marks of pytest with the same names."""
        for name in names:
            mark = item.get_closest_marker(name) if name != "score" else None
            value = mark.args[0] if mark and mark.args else None
            for owner in ("cls", "function"):
                value = getattr(getattr(item, owner, None), f"__{name}__", value)
            if value is not None:
                self.record("marked", item.nodeid, name, str(value))

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        self.record("started", nodeid)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        if report.failed or (report.skipped and hasattr(report, "wasxfail")):
            crash = getattr(report.longrepr, "reprcrash", None)
            output = report.capstdout + report.capstderr + report.longreprtext
            message = f"{_assertion(report)}{crash.message}" if crash else report.longreprtext
            self.record(report.outcome, report.nodeid, message, output)
        elif report.skipped and not hasattr(report, "context"):  # which a subtest has
            self.record("skipped", report.nodeid)
        elif report.when == "teardown":
            self.record("passed", report.nodeid, "", report.capstdout + report.capstderr)

    def pytest_exception_interact(self, call: pytest.CallInfo[Any], report: Any) -> None:
        error = call.excinfo.value if call.excinfo else None
        if isinstance(error, pytest.FixtureLookupError):
            self.record("broken", report.nodeid, f"There is no fixture {error.argname}.")
        elif error and report.when == "collect":
            is_wrapped = isinstance(error, pytest.Collector.CollectError)
            self._record_import(report.nodeid, (error.__cause__ if is_wrapped else None) or error)

    def _record_import(self, name: str, error: BaseException) -> None:
        frames = traceback.extract_tb(error.__traceback__)
        own = [frame for frame in frames if frame.filename in self._submitted]
        # A syntax error has a file name, a missing name the path or object of its module.
        places = [getattr(error, "filename", None), getattr(error, "path", None)]
        places.append(getattr(getattr(error, "obj", None), "__file__", None))
        places += [getattr(error.__context__, each, None) for each in ("path", "filename")]  # it was reworded
        if "null bytes" in str(error):  # as in UTF-16; this error names no file
            places += [path for path in self._submitted if path.endswith(".py") and _has_null(path)]
        if self._answerable and isinstance(error, WRONG_VALUE):  # as from a stub that returns None
            imported = [getattr(each, "__file__", None) for each in list(sys.modules.values())]
            places += [path for path in self._answerable if path in imported]
        is_caused = own or self._submitted.intersection(map(str, places))
        message = "".join(
            traceback.format_list(own[-1:]) + traceback.format_exception_only(type(error), error)
        )
        # The runner decides whose a missing module is.
        self.record(
            "failed" if is_caused or isinstance(error, ModuleNotFoundError) else "broken", name, message
        )


class Timeouts:
    """The mark of pytest-timeout, for environments without that plugin."""

    def pytest_configure(self, config: pytest.Config) -> None:
        config.addinivalue_line("markers", "timeout(seconds): the test fails if it takes longer")
        config.addinivalue_line("markers", "weight(points): what the test counts")

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_call(self, item: pytest.Item) -> Generator[None, object, None]:
        mark = item.get_closest_marker("timeout")
        seconds = mark and (mark.args[0] if mark.args else mark.kwargs.get("timeout"))
        if not seconds or item.config.pluginmanager.has_plugin("timeout"):
            yield
            return
        signal.signal(signal.SIGALRM, lambda *_: pytest.fail(f"Timeout after {seconds} s", pytrace=False))
        signal.setitimer(signal.ITIMER_REAL, float(seconds))
        yield
        signal.setitimer(signal.ITIMER_REAL, 0)


def _assertion(report: pytest.TestReport) -> str:
    """The line of a failed assertion of unittest, whose message lacks the call: "True is not False"."""
    entries = getattr(getattr(report.longrepr, "reprtraceback", None), "reprentries", None)
    line = entries[-1].lines[0].strip() if entries and entries[-1].lines else ""
    return f"{line}\n" if line.startswith("self.assert") and line.endswith(")") else ""


def _has_null(path: str) -> bool:
    return b"\0" in Path(path).read_bytes()


def _guards(recorder: Recorder, work: dict[str, list[str]]) -> list[object]:
    """Returns the plugins of `pytest_guard`, which is not on the path of an isolated Python."""
    spec: Any = importlib.util.spec_from_file_location("guard", Path(__file__).with_name("pytest_guard.py"))
    guard = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(guard)
    comparisons = guard.Comparisons(recorder.record, work["files"], work["own_libraries"])
    comparisons.watch_test_files()
    return [comparisons, guard.Controls(recorder.record)]


if __name__ == "__main__":
    events, submitted, *arguments = sys.argv[1:]
    del sys.argv[1:]  # the program may read them
    work = json.loads(Path(submitted).read_bytes())
    recorder = Recorder(events, work["files"], work.get("answerable", []))
    plugins = [recorder, Timeouts(), *_guards(recorder, work)]
    sys.path.insert(0, str(Path.cwd()))  # only now, so that no submitted file replaces pytest
    sys.path[1:1] = work["folders"]
    for name in work["modules"]:  # pytest may have imported Python's module of that name, such as calendar
        sys.modules.pop(name, None)
    gc.freeze()  # pytest ends with several collections, which need not visit its own modules
    status = pytest.main(arguments, plugins=plugins)
    with suppress(ValueError):  # the program has closed it
        sys.stdout.flush()
    os._exit(status)  # without waiting for threads that the program has left
