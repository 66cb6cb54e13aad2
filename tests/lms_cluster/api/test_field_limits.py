"""Every string, bytes field and list of every request has a limit, and nodes enforce it."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
from google.protobuf.descriptor import Descriptor, FieldDescriptor
from google.protobuf.message import Message
from google.protobuf.message_factory import GetMessageClass

from lms_cluster.api.admin_service import AdminService
from lms_cluster.api.field_limits import max_count, max_length
from lms_cluster.api.lms_service import LmsService
from lms_cluster.api.request_checks import check_request
from lms_cluster.api.runner_service import RunnerService
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from protos import runner_pb2
from protos.limits import REQUEST_BYTES_MAX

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


@pytest.mark.parametrize(("limit", "paths"), [(max_length, TEXTS), (max_count, LISTS)], ids=["text", "list"])
def test_every_field_of_a_request_has_a_limit(
    limit: Callable[[FieldDescriptor], int | None], paths: list[FieldPath]
) -> None:
    missing = sorted({path[-1].full_name for path in paths if limit(path[-1]) is None})
    assert not missing, f'In the contract, add an option such as [({limit.__name__}) = "100"] to {missing}.'


def test_only_fields_that_nodes_check_declare_a_limit() -> None:
    files = lms.DESCRIPTOR, *lms.DESCRIPTOR.public_dependencies, runner_pb2.DESCRIPTOR
    messages = [message for file in files for message in file.message_types_by_name.values()]
    fields = {field for message in messages for field in message.fields}
    for option, paths in ((lms.max_length, TEXTS), (lms.max_count, LISTS)):
        unchecked = fields - {path[-1] for path in paths}
        assert not [field.full_name for field in unchecked if field.GetOptions().HasExtension(option)]


def test_every_text_is_accepted_up_to_its_limit_and_no_further() -> None:
    for path in TEXTS:
        field = path[-1]
        limit, letter = max_length(field), LETTERS[field.type]
        refused = refused_fields(request_with(path, [letter * (limit + 1)]))
        if limit < REQUEST_BYTES_MAX:
            assert refused[0].endswith(field.name)
            check_request(request_with(path, [letter * limit]))


def test_every_list_is_accepted_up_to_its_limit_and_no_further() -> None:
    for path in LISTS:
        field = path[-1]
        limit, entry = max_count(field), {} if field.message_type else LETTERS.get(field.type, 0)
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
