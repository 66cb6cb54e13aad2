"""Reads the limit of a string, bytes field or list in a request from the field's options in the contract.

    string text = 1 [(max_length) = "300"];
    repeated Grade grades = 2 [(max_count) = "GRADES_MAX"];

A limit that other code needs too is the name of a constant: "GRADES_MAX" in protos/limits.py, or
"team_ratings.SCORES_MAX" in a module of protos/rules/. The rules of the classroom can be stricter, and then
explain their limit themselves.
"""

from importlib import import_module

from google.protobuf.descriptor import FieldDescriptor

from protos import limits
from protos import lms_pb2 as lms

_IDENTIFIERS = frozenset({"id", "ids", "sha256", "student", "username", "usernames"})
"""A field whose name ends with one of these words has the limit of a name, unless it declares another."""


def max_length(field: FieldDescriptor) -> int | None:
    """The characters of a string, or the bytes of a bytes field. In a list, of each entry. None if the field
    has no limit."""
    if declared := field.GetOptions().Extensions[lms.max_length]:
        return _value_of(declared)
    is_identifier = field.name.rpartition("_")[2] in _IDENTIFIERS
    # The key and the value of a map cannot have options.
    is_in_map = field.containing_type is not None and field.containing_type.GetOptions().map_entry
    return limits.NAME_CHARACTERS_MAX if is_identifier or is_in_map else None


def max_count(field: FieldDescriptor) -> int | None:
    """The entries of a list or map. None if the field has no limit."""
    declared = field.GetOptions().Extensions[lms.max_count]
    return _value_of(declared) if declared else None


def _value_of(declared: str) -> int:
    if declared.isdecimal():
        return int(declared)
    module, _, constant = declared.rpartition(".")
    value: int = getattr(import_module(f"protos.rules.{module}") if module else limits, constant)
    return value
