"""Collects what our code logs."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager

from protos.shared.logs import LogLine


@contextmanager
def logged_lines() -> Iterator[list[LogLine]]:
    """Yields a list that gets the lines of all levels until the block ends."""
    lines: list[LogLine] = []

    class Collector(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            if isinstance(record.msg, LogLine):
                lines.append(record.msg)

    root, collector = logging.getLogger(), Collector()
    level = root.level
    root.setLevel(logging.DEBUG)
    root.addHandler(collector)
    try:
        yield lines
    finally:
        root.removeHandler(collector)
        root.setLevel(level)
