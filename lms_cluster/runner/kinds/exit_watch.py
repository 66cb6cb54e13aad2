"""Runs the instructor's Python files in a control run; see exits.py. The runner never imports it."""

from __future__ import annotations

import atexit
import mmap
import os
import sys
import tempfile
import traceback
from typing import Any

_has_ended = mmap.mmap(-1, 1)


def run(source: bytes, names: dict[str, Any], work: list[str]) -> None:
    """An exit that passes through a file of the `work`, or text given to exec, is an early end."""
    try:
        exec(compile(source, names["__file__"], "exec", dont_inherit=True), names)  # noqa: S102
    except SystemExit as error:
        paths = (frame.filename for frame in traceback.extract_tb(error.__traceback__))
        own = (path for path in paths if not path.startswith((sys.prefix, sys.base_prefix)))
        if any(path.rpartition("/")[2] in (*work, "<string>") for path in own):
            atexit.unregister(_end)
        raise


def run_inline(names: dict[str, Any], work: list[str]) -> None:
    """Runs the text after -c, or else the standard input, as Python itself would."""
    sys.argv = sys.argv[1:] or [""]
    source = os.fsencode(sys.argv.pop(1)) if sys.argv[0] == "-c" else sys.stdin.buffer.read()
    sys.path[0], names["__file__"] = "", "<inline>"
    run(source, names, work)


def _end() -> None:
    _has_ended[0] = 1


def watch() -> None:
    """Returns in a child. The parent waits, and reports a status 0 that the tests have not given."""
    if not (child := os.fork()):
        atexit.register(_end)
        return
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    tempfile.mkstemp(prefix="watched-", dir="/autograder/results")
    if not status and not _has_ended[0]:
        tempfile.mkstemp(prefix="early-exit-", dir="/autograder/results")
    os._exit(status)


if __name__ == "homeroom_exit_watch":
    watch()
