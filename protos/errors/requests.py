"""Errors of any request."""

from google.rpc.code_pb2 import Code

ERRORS = {
    "EFFECTS_CHANGED": (Code.ABORTED, "Something has changed meanwhile, so nothing was saved."),
    "WRONG_ROLE": (Code.PERMISSION_DENIED, "Only {roles} can {action}."),
    "NOT_ALLOWED": (
        Code.PERMISSION_DENIED,
        "Assistants can {action} only if an instructor gives them the permission “{permission}”.",
    ),
    "NO_SUCH_ITEM": (Code.NOT_FOUND, "There is no {kind} {id}."),
    "NO_SUCH_FILE": (Code.NOT_FOUND, "{item} has no such file."),
    "UNKNOWN_KIND": (Code.INVALID_ARGUMENT, "There are no items of kind {kind}."),
    "UNKNOWN_COMMAND": (Code.UNIMPLEMENTED, "This release does not know what was asked for."),
    "REQUEST_ID_REUSED": (Code.INVALID_ARGUMENT, "This request id was used for something else."),
    "REQUEST_TOO_OLD": (
        Code.FAILED_PRECONDITION,
        "This request is too old to repeat safely: it may already be saved. "
        "Check, and send it again only if it is missing.",
    ),
    "REQUEST_TOO_LARGE": (Code.INVALID_ARGUMENT, "A request may have at most {max} KiB."),
    "INVALID_FIELD": (Code.INVALID_ARGUMENT, ""),
    "INTERNAL": (Code.INTERNAL, "Something broke on our side (ref {ref})."),
}

FIELD_ERRORS = {
    "EMPTY": "must not be empty",
    "NOT_ONE_LINE": "must be one line of text",
    "NOT_A_TIME_ZONE": "must be a time zone such as Europe/Berlin",
    "CONTROL_CHARACTERS": "must be text without control characters",
    "TOO_LONG": "must be at most {max:,} characters, you sent {sent:,}",
    "LENGTH_OUT_OF_RANGE": "must be {min} to {max} characters, you sent {sent}",
    "OUT_OF_RANGE": "must be {min} to {max}, you sent {sent}",
    "COUNT_OUT_OF_RANGE": "must be {min:,} to {max:,}, you sent {sent:,}",
    "SECONDS_OUT_OF_RANGE": "must be {min:,} to {max:,} seconds, you sent {sent:,}",
    "BYTES_OUT_OF_RANGE": "must be {min:,} to {max:,} bytes, you sent {sent:,}",
    "TOO_HIGH": "must be at most {max:,}, you sent {sent}",
    "TOO_MANY": "must be at most {max:,}, you sent {sent:,}",
    "TOO_MANY_LINES": "must be at most {max} lines, you sent {sent}",
    "TOO_MANY_PARTS": "must be at most {max} parts",
    "WRONG_LENGTH": "must be {expected} bytes, you sent {sent}",
    "WRONG_VALUE": "must be {expected}, you sent {sent}",
    "NOT_A_TIME": "must be a time within the years 1970 to 9999",
    "NOT_IN_FUTURE": "must be in the future, you sent {sent}",
    "NOT_SHA256": "must be 64 lower-case hexadecimal digits",
    "UNKNOWN_FIELD": "is unknown in {message}",
    "UNKNOWN_POST": "must be one of the kinds of post this release knows",
    "NO_PREVIEW": "is not possible for this kind of post",
    "UNKNOWN_CONSISTENCY": "must be linearizable or stale",
    "UNKNOWN_FILTER": "does not apply to this kind",
    "UNKNOWN_CURSOR": "must come from an earlier watch",
    "UNKNOWN_PAGE": "must come from the page before, of the same list",
}
