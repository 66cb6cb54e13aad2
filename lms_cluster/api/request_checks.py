"""Refuses requests that are too large or have unknown fields, before any other code sees them."""

from collections.abc import Iterator
from functools import cache
from itertools import islice
from typing import Any

from google.protobuf.descriptor import FieldDescriptor
from google.protobuf.message import Message
from google.protobuf.unknown_fields import UnknownFieldSet

from lms_cluster.api.field_limits import max_count, max_length
from lms_cluster.errors import Violation, invalid, lms_error, violation
from protos.limits import NAME_CHARACTERS_MAX, REQUEST_BYTES_MAX, SHORT_LIST_MAX

VIOLATIONS_MAX = 5
"""More are not reported."""


def check_request(request: Message) -> None:
    """Raises LmsError REQUEST_TOO_LARGE and INVALID_FIELD. The size comes first: it is cheap to check."""
    if request.ByteSize() > REQUEST_BYTES_MAX:
        raise lms_error("REQUEST_TOO_LARGE", max=REQUEST_BYTES_MAX // 1024)
    if violations := list(islice(_violations(request, "", ""), VIOLATIONS_MAX)):
        raise invalid(violations)


def _violations(message: Message, path: str, prefix: str) -> Iterator[Violation]:
    """`path` leads from the request to the message, as in "roster.rows.". `prefix` names the message as the
    rules of the classroom do, as in "rows[3].", so that clients find the value that they have to correct."""
    unknown = UnknownFieldSet(message)
    for place in range(len(unknown)):
        name = f"{path}field {unknown[place].field_number}"
        yield violation(name, "UNKNOWN_FIELD", message=message.DESCRIPTOR.name)
    for field, value in message.ListFields():
        name = prefix + field.name
        length_max, count_max = _limits(field)
        if field.is_repeated and len(value) > count_max:
            yield violation(name, "TOO_MANY", max=count_max, sent=len(value))
            continue
        for place, entry in enumerate(_entries(field, value)):
            if isinstance(entry, str) and len(entry) > length_max:
                yield violation(name, "TOO_LONG", max=length_max, sent=len(entry))
            elif isinstance(entry, bytes) and len(entry) > length_max:
                yield violation(name, "BYTES_OUT_OF_RANGE", min=0, max=length_max, sent=len(entry))
            elif isinstance(entry, Message):
                is_kind_of_request = not path and field.containing_oneof is not None
                inner = f"{name}[{place}]." if field.is_repeated else f"{name}."
                yield from _violations(entry, f"{path}{field.name}.", "" if is_kind_of_request else inner)


@cache
def _limits(field: FieldDescriptor) -> tuple[int, int]:
    return max_length(field) or NAME_CHARACTERS_MAX, max_count(field) or SHORT_LIST_MAX


def _entries(field: FieldDescriptor, value: Any) -> list[object]:
    if not field.is_repeated:
        return [value]
    if field.message_type and field.message_type.GetOptions().map_entry:
        return [value.GetEntryClass()(key=key, value=each) for key, each in value.items()]
    return list(value)
