"""Errors are translated by their reason and metadata."""

from datetime import UTC, datetime

import grpc
import pytest
from google.rpc.error_details_pb2 import ErrorInfo
from google.rpc.status_pb2 import Status

from bot.client.errors import is_transient, lms_error
from bot.core.errors import LmsError
from bot.core.i18n import using_language
from bot.core.references import plain_titles
from lms_cluster.api.errors import status_of
from lms_cluster.errors import invalid, violation
from lms_cluster.errors import lms_error as server_error


def received(status: Status) -> LmsError:
    details = grpc.aio.Metadata(("grpc-status-details-bin", status.SerializeToString()))
    return lms_error(grpc.aio.AioRpcError(grpc.StatusCode.NOT_FOUND, grpc.aio.Metadata(), details))


@pytest.mark.parametrize(
    ("error", "english", "german"),
    [
        (
            server_error("NO_SUCH_ITEM", kind="assignment", id="A9"),
            "There is no assignment A9.",
            "Aufgabe A9 gibt es nicht.",
        ),
        (
            server_error("WRONG_ROLE", roles="instructor", action="release"),
            "Only instructors can release grades.",
            "Nur Lehrkräfte können Bewertungen freigeben.",
        ),
        (
            server_error("CLOSED", assignment="A1", cutoff=datetime(2026, 11, 30, 18, tzinfo=UTC)),
            "A1 closed on 2026-11-30 18:00 UTC.",
            "A1 wurde am 2026-11-30 18:00 UTC geschlossen.",
        ),
        (
            server_error("USER_EXISTS", username="{0}"),
            "There is already a user {0}.",
            "Eine Person {0} gibt es schon.",
        ),
    ],
    ids=lambda value: value.reason if hasattr(value, "reason") else "",
)
def test_an_error_is_shown_in_the_language_of_the_reader(error: object, english: str, german: str) -> None:
    message = received(status_of(error)).message
    assert plain_titles(str(message)) == english
    with using_language("de"):
        assert plain_titles(str(message)) == german


def test_a_grade_is_a_noun_here() -> None:
    with using_language("de"):
        message = received(status_of(server_error("NO_SUCH_ITEM", kind="grade", id="S9"))).message
        assert plain_titles(str(message)) == "Bewertung von S9 gibt es nicht."


def test_each_invalid_field_is_translated_with_its_own_values() -> None:
    wrong = [violation("title", "EMPTY"), violation("points", "OUT_OF_RANGE", min=0, max=20, sent=25)]
    violations = received(status_of(invalid(wrong))).violations
    assert str(violations["points"]) == "must be 0 to 20, you sent 25"
    with using_language("de"):
        assert {field: str(why) for field, why in violations.items()} == {
            "title": "darf nicht leer sein",
            "points": "muss zwischen 0 und 20 liegen, du hast 25 geschickt",
        }


@pytest.mark.parametrize("reason", ["USER_EXISTS", "OF_A_LATER_RELEASE"])
def test_an_unknown_error_or_one_without_values_is_shown_in_english(reason: str) -> None:
    status = Status(message="There is already a user ada.")
    status.details.add().Pack(ErrorInfo(reason=reason))
    with using_language("de"):
        assert str(received(status).message) == "There is already a user ada."


@pytest.mark.parametrize("code", ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL"])
def test_a_failure_that_no_node_has_reported_is_tried_again(code: str) -> None:
    error = lms_error(grpc.aio.AioRpcError(grpc.StatusCode[code], grpc.aio.Metadata(), grpc.aio.Metadata()))
    assert error.reason == "OUTCOME_UNKNOWN"
    assert is_transient(error)
