"""Errors: every reason that the code uses is in protos/errors/, with the values that its message names."""

import ast
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from string import Formatter

import pytest
from google.rpc.error_details_pb2 import BadRequest, ErrorInfo

from lms_cluster.api.errors import status_of
from lms_cluster.errors import LmsError, invalid, lms_error, violation
from protos.errors import ERRORS, FIELD_ERRORS
from protos.texts import TEXTS, UNSENT_VALUES

ROOT = Path(__file__).parents[2]
REASON_AT = {
    "lms_error": 0,
    "translatable": 0,
    "violation": 1,
    "invalid_field": 1,
    "wrong": 1,
    "_Wrong": 1,
    "Unreadable": 0,
}
"""Functions that take a reason, and its place among their arguments."""
OTHER_KEYWORDS = frozenset({"violations", "retry_seconds"})


def uses() -> Iterator[tuple[str, str, frozenset[str]]]:
    """The function, the reason and the names of the values."""
    for path in sorted((ROOT / "lms_cluster").rglob("*.py")):
        for node in ast.walk(ast.parse(path.read_text("utf-8"))):
            if not isinstance(node, ast.Call):
                continue
            function = getattr(node.func, "attr", getattr(node.func, "id", ""))
            place = REASON_AT.get(function, len(node.args))
            if place < len(node.args) and isinstance(reason := node.args[place], ast.Constant):
                names = frozenset(keyword.arg or "" for keyword in node.keywords)
                yield function, str(reason.value), names - OTHER_KEYWORDS


@pytest.mark.slow
def test_every_error_has_the_values_of_its_message() -> None:
    found = list(uses())
    assert len(found) > 100
    for function, reason, names in found:
        if function == "lms_error":
            message = ERRORS[reason][1]
        else:
            message = (TEXTS if function == "translatable" else FIELD_ERRORS)[reason]
        in_braces = {name for _, name, _, _ in Formatter().parse(message) if name}
        known = in_braces - ({"file"} if function == "Unreadable" else set())
        if function == "translatable":
            known -= UNSENT_VALUES.keys()
        assert names == known, f"{reason}: {message}"


def test_a_status_has_the_reason_and_the_values() -> None:
    opens = datetime(2026, 12, 24, 10, 0, tzinfo=UTC)
    status = status_of(lms_error("NOT_OPEN", assignment="A3", opens=opens))
    assert (status.code, status.message) == (9, "A3 opens on 2026-12-24 10:00 UTC.")
    info = ErrorInfo.FromString(status.details[0].value)
    assert (info.reason, info.domain) == ("NOT_OPEN", "homeroom")
    assert dict(info.metadata) == {"assignment": "A3", "opens": "2026-12-24T10:00:00+00:00"}


def test_each_invalid_field_has_its_own_reason_and_values() -> None:
    wrong = [violation("title", "EMPTY"), violation("points", "OUT_OF_RANGE", min=0, max=20, sent=21)]
    status = status_of(invalid(wrong))
    info = ErrorInfo.FromString(status.details[0].value)
    fields = BadRequest.FromString(status.details[1].value).field_violations
    assert [(field.field, field.reason) for field in fields] == [
        ("title", "EMPTY"),
        ("points", "OUT_OF_RANGE"),
    ]
    assert dict(info.metadata) == {"min-1": "0", "max-1": "20", "sent-1": "21"}


@pytest.mark.parametrize(
    ("error", "stored"),
    [
        (lms_error("ALREADY_RESOLVED", item="R1"), "RULE"),
        (lms_error("USER_EXISTS", username="ada"), "ALREADY_EXISTS"),
        (lms_error("TEXT_TOO_LARGE"), "TOO_LARGE"),
        (lms_error("CLOSED", assignment="A1", cutoff=datetime(2026, 1, 1, tzinfo=UTC)), "CLOSED"),
    ],
)
def test_the_history_has_the_reasons_of_the_first_release(error: LmsError, stored: str) -> None:
    outcome = error.outcome()
    assert outcome.refused.reason == stored
    received = LmsError.of(outcome)
    assert (received.reason, received.message, received.metadata) == (
        error.reason,
        error.message,
        error.metadata,
    )
    outcome.ClearField("details")
    assert LmsError.of(outcome).reason == stored
