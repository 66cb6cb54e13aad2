"""Converts the failure of a gRPC call into an LmsError in the user's language."""

import grpc
from google.protobuf.message import DecodeError
from google.rpc import error_details_pb2, status_pb2

from bot.client.node_versions import NODES_OUTDATED, NodesOutdated
from bot.client.types import (
    translation,
)
from bot.core.errors import FieldError, LmsError
from bot.core.i18n import N_
from protos.errors import ERRORS, FIELD_ERRORS
from protos.shared.keepalive import TRANSPORT_FAILURES

NODE_REFUSES_WRITES = frozenset({"CLOCK_WRONG", "DISK_ALMOST_FULL", "BUCKET_DOWN"})
"""Errors that can concern only one node. Another node may accept the write."""
BUCKET_DOWN = "BUCKET_DOWN"
INTERNAL = "INTERNAL"
NO_QUORUM = "NO_QUORUM"
OUTCOME_UNKNOWN = "OUTCOME_UNKNOWN"
SESSION_ENDED = "SESSION_ENDED"
TOO_MANY_UPLOADS = "TOO_MANY_UPLOADS"
TOO_MANY_QUESTIONS = "TOO_MANY_QUESTIONS"
"""The stored outcome of a post: a retry returns the same."""
_DETAILS_KEY = "grpc-status-details-bin"
_SEVERAL_STUDENTS = N_(
    "there are {count} students named {name}: type the full name or the user name", name=""
)
_FIELD_MESSAGES = {**FIELD_ERRORS, "SEVERAL_STUDENTS": _SEVERAL_STUDENTS.message}
"""The nodes must keep the wording of a released refusal, because the history hash covers it."""
_NOT_KNOWN = "A node does not know this request. Upgrade all nodes to the release of this bot."


def lms_error(failure: grpc.aio.AioRpcError) -> LmsError:
    """A request that was sent and not answered may have been processed: OUTCOME_UNKNOWN."""
    status = _status(failure)
    if status is None:
        if failure.code() in TRANSPORT_FAILURES:
            return LmsError("UNKNOWN", OUTCOME_UNKNOWN, "The node did not answer.")
        if failure.code() is grpc.StatusCode.UNIMPLEMENTED:
            return NodesOutdated(_NOT_KNOWN)
        return LmsError(failure.code().name, INTERNAL, "Something broke on the cluster's side.")
    info = error_details_pb2.ErrorInfo(reason=INTERNAL)
    bad_request = error_details_pb2.BadRequest()
    retry = error_details_pb2.RetryInfo()
    for detail in status.details:
        for known in (info, bad_request, retry):
            detail.Unpack(known)
    if info.reason == NODES_OUTDATED:
        return NodesOutdated(status.message)
    # An unknown field is named by its number.
    if info.reason == "UNKNOWN_KIND" or any("field " in each.field for each in bad_request.field_violations):
        return NodesOutdated(_NOT_KNOWN)
    return LmsError(
        failure.code().name,
        info.reason,
        translation(ERRORS.get(info.reason, (0, ""))[1], status.message, info.metadata),
        {
            violation.field: translation(
                _FIELD_MESSAGES.get(violation.reason, ""), violation.description, info.metadata, f"-{place}"
            )
            for place, violation in enumerate(bad_request.field_violations)
        },
        retry.retry_delay.ToTimedelta().total_seconds(),
        _field_errors(bad_request, info),
    )


def _field_errors(
    bad_request: error_details_pb2.BadRequest, info: error_details_pb2.ErrorInfo
) -> dict[str, FieldError]:
    """Returns the reason and the values of each violation, by its field."""
    errors = {}
    for place, violation in enumerate(bad_request.field_violations):
        suffix, values = f"-{place}", {}
        for key, value in info.metadata.items():
            if key.endswith(suffix):
                values[key.removesuffix(suffix)] = value
        errors[violation.field] = FieldError(violation.reason, values)
    return errors


def unexpected_answer() -> LmsError:
    return LmsError(INTERNAL, INTERNAL, "The node sent an unexpected answer.")


def exhausted(maybe_saved: bool) -> LmsError:
    if maybe_saved:
        return LmsError("UNKNOWN", OUTCOME_UNKNOWN, "No node confirmed that it was saved.")
    return LmsError("UNAVAILABLE", NO_QUORUM, "No quorum of the course servers answered; nothing was saved.")


def leader_of(failure: grpc.aio.AioRpcError) -> str:
    """The leader's id if the error names it, otherwise empty."""
    status, info = _status(failure), error_details_pb2.ErrorInfo()
    has_info = status is not None and any(detail.Unpack(info) for detail in status.details)
    return info.metadata.get("leader", "") if has_info else ""


def is_transient(error: LmsError) -> bool:
    """Whether a retry, or another node, may succeed."""
    if error.code == "RESOURCE_EXHAUSTED":
        return error.retry_after > 0 and error.reason != TOO_MANY_QUESTIONS
    return error.code == "UNAVAILABLE" or error.reason == OUTCOME_UNKNOWN


def _status(failure: grpc.aio.AioRpcError) -> status_pb2.Status | None:
    for key, value in failure.trailing_metadata() or ():
        if key == _DETAILS_KEY and isinstance(value, bytes):
            try:
                return status_pb2.Status.FromString(value)
            except DecodeError:
                return None
    return None
