"""The place of each generated class in the contract: its field in PostRequest, or its Kind."""

from collections.abc import Mapping
from typing import Any

from protos import lms_pb2

_POST_REQUEST: Any = lms_pb2.PostRequest.DESCRIPTOR
_ITEM: Any = lms_pb2.Item.DESCRIPTOR

POST_FIELDS: Mapping[str, Any] = {
    each.message_type.name: each
    for each in _POST_REQUEST.fields
    if each.GetOptions().HasExtension(lms_pb2.result)
}
"""The descriptors of the fields of PostRequest, by the name of their request."""

KINDS: Mapping[str, lms_pb2.Kind.ValueType] = {
    each.message_type.name: lms_pb2.Kind.Value(f"KIND_{each.name.upper()}")
    for each in _ITEM.fields
    if f"KIND_{each.name.upper()}" in vars(lms_pb2)
}
"""By the name of the value. A Kind is named like the field of Item that has its values."""


class Post[Result_co]:
    """The base of the requests for `LmsClient.post`. Its parameter is the type of the receipt's item."""

    __slots__ = ()
