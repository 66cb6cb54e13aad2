"""Every string, bytes field and list of every request has a limit, and nodes enforce it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from google.protobuf.descriptor import Descriptor, FieldDescriptor
from google.protobuf.message import Message
from google.protobuf.message_factory import GetMessageClass

from lms_cluster.api.admin_service import AdminService
from lms_cluster.api.field_limits import COUNTS, LENGTHS, REQUEST_BYTES_MAX, declared_limit
from lms_cluster.api.lms_service import LmsService
from lms_cluster.api.request_checks import check_request
from lms_cluster.api.runner_service import RunnerService
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos import runner_pb2

FieldPath = tuple[FieldDescriptor, ...]
LETTERS = {FieldDescriptor.TYPE_STRING: "é", FieldDescriptor.TYPE_BYTES: b"x"}
SERVICES = [*lms.DESCRIPTOR.services_by_name.values(), *runner_pb2.DESCRIPTOR.services_by_name.values()]
METHODS = [method for service in SERVICES for method in service.methods]


def paths_in(message: Descriptor, above: FieldPath = ()) -> Iterator[FieldPath]:
    for field in message.fields:
        yield (*above, field)
        if field.message_type:
            yield from paths_in(field.message_type, (*above, field))


PATHS = [path for method in METHODS for path in paths_in(method.input_type)]
TEXTS = [path for path in PATHS if path[-1].type in LETTERS]
LISTS = [path for path in PATHS if path[-1].is_repeated]


def request_with(path: FieldPath, entries: list[Any]) -> Message:
    for field in reversed(path):
        value = entries if field.is_repeated else entries[0]
        if field.message_type and field.message_type.GetOptions().map_entry:
            value = {each.get("key", str(at)): each.get("value", "") for at, each in enumerate(entries)}
        entries = [{field.name: value}]
    return GetMessageClass(path[0].containing_type)(**entries[0])


def refused_fields(request: Message) -> list[str]:
    with pytest.raises(LmsError) as caught:
        check_request(request)
    return [each.field for each in caught.value.violations]


@pytest.mark.parametrize(("table", "paths"), [(LENGTHS, TEXTS), (COUNTS, LISTS)], ids=["LENGTHS", "COUNTS"])
def test_every_field_has_a_limit_and_every_limit_a_field(
    table: dict[str, int], paths: list[FieldPath]
) -> None:
    fields = {path[-1] for path in paths}
    missing = sorted(field.full_name for field in fields if declared_limit(table, field) is None)
    assert not missing, "Give these fields a limit in lms_cluster/api/field_limits.py."
    keys = {key for field in fields for key in (field.name, f"{field.containing_type.name}.{field.name}")}
    assert not table.keys() - keys


def test_every_text_is_accepted_up_to_its_limit_and_no_further() -> None:
    for path in TEXTS:
        field = path[-1]
        limit, letter = declared_limit(LENGTHS, field), LETTERS[field.type]
        refused = refused_fields(request_with(path, [letter * (limit + 1)]))
        if limit < REQUEST_BYTES_MAX:
            assert refused[0].endswith(field.name)
            check_request(request_with(path, [letter * limit]))


def test_every_list_is_accepted_up_to_its_limit_and_no_further() -> None:
    for path in LISTS:
        field = path[-1]
        limit, entry = declared_limit(COUNTS, field), {} if field.message_type else LETTERS.get(field.type, 0)
        check_request(request_with(path, [entry] * limit))
        assert refused_fields(request_with(path, [entry] * (limit + 1)))[0].endswith(field.name)


def test_a_refusal_names_the_row_as_the_rules_do() -> None:
    request = lms.PostRequest(roster={"rows": [{}, {"display_name": "x" * 101}]})
    assert refused_fields(request) == ["rows[1].display_name"]


def test_every_call_has_a_decorator_that_checks_its_requests() -> None:
    services = {"LmsService": LmsService, "AdminService": AdminService, "RunnerService": RunnerService}
    for method in METHODS:
        handler = getattr(services[method.containing_service.name], method.name)
        assert handler.__globals__.get("check_request") is check_request, method.name
