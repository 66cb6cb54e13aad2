"""The log of all our programs. A line is an event, such as "a download was cut off", with named fields.

Lines go to the standard library's loggers. So a program that uses `raft` as a library decides where they are
written, and ours call `log_to_stderr`.
"""

import json
import logging  # noqa: TID251
import sys
import traceback
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from types import TracebackType

ExceptionInfo = tuple[type[BaseException], BaseException, TracebackType | None]


@dataclass(frozen=True, slots=True)
class LogLine:
    """The message of our log records."""

    event: str
    fields: Mapping[str, object]

    def __str__(self) -> str:
        return " ".join([self.event, *(f"{name}={value}" for name, value in self.fields.items())])


class Logger:
    """A module's log: `log = Logger(__name__)`. The field `exc_info` adds a traceback."""

    def __init__(self, name: str) -> None:
        self._logger = logging.getLogger(name)

    def debug(self, event: str, /, **fields: object) -> None:
        self._write(logging.DEBUG, event, fields)

    def info(self, event: str, /, **fields: object) -> None:
        self._write(logging.INFO, event, fields)

    def warning(self, event: str, /, **fields: object) -> None:
        self._write(logging.WARNING, event, fields)

    def error(self, event: str, /, **fields: object) -> None:
        self._write(logging.ERROR, event, fields)

    def exception(self, event: str, /, **fields: object) -> None:
        """Logs an error with the traceback of the exception that is being handled."""
        self._write(logging.ERROR, event, {"exc_info": True, **fields})

    def critical(self, event: str, /, **fields: object) -> None:
        self._write(logging.CRITICAL, event, fields)

    def _write(self, level: int, event: str, fields: dict[str, object]) -> None:
        cause = fields.pop("exc_info", False)
        exc_info = cause if isinstance(cause, BaseException) else bool(cause)
        self._logger.log(level, LogLine(event, fields), exc_info=exc_info, stacklevel=3)


def keep_only_warnings_of(library: str) -> None:
    """For a library whose other lines contain secrets, whichever level the program has chosen."""
    logging.getLogger(library).setLevel(logging.WARNING)


def _traceback_text(exception: ExceptionInfo) -> str:
    return "".join(traceback.format_exception(*exception)).rstrip("\n")


def log_to_stderr(
    *,
    warnings_only: bool = False,
    describe_exception: Callable[[ExceptionInfo], object] = _traceback_text,
    **fields: object,
) -> None:
    """Writes each line as a JSON object, with these further fields. Libraries add only their warnings and
    errors."""
    handler = logging.StreamHandler(sys.stderr)
    handler.setFormatter(_JsonFormatter(fields, describe_exception))
    handler.addFilter(lambda record: isinstance(record.msg, LogLine) or record.levelno >= logging.WARNING)
    # Python's report of a line that cannot be written has the exception being handled, and so users' texts.
    logging.raiseExceptions = False
    root = logging.getLogger()
    root.handlers = [handler]
    root.setLevel(logging.WARNING if warnings_only else logging.INFO)


class _JsonFormatter(logging.Formatter):
    def __init__(
        self, fields: Mapping[str, object], describe_exception: Callable[[ExceptionInfo], object]
    ) -> None:
        super().__init__()
        self._fields = fields
        self._describe_exception = describe_exception

    def format(self, record: logging.LogRecord) -> str:
        line = record.msg if isinstance(record.msg, LogLine) else LogLine(record.getMessage(), {})
        entry = {
            **self._fields,
            **line.fields,
            "event": line.event,
            "level": record.levelname.lower(),
            "logger": record.name,
            "timestamp": datetime.fromtimestamp(record.created, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ"),
        }
        if record.exc_info and record.exc_info[1] is not None:
            entry["exception"] = self._describe_exception(record.exc_info)
        return json.dumps(entry, ensure_ascii=False, default=str)
