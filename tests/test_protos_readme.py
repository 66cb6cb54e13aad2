"""protos/README.md describes the whole API."""

import re
from pathlib import Path

import pytest
from google.protobuf.descriptor import ServiceDescriptor

from protos import lms_pb2, raft_pb2, runner_pb2, tutor_pb2

README = Path(__file__).parents[1] / "protos" / "README.md"
SERVICES = [
    each
    for file in (lms_pb2, raft_pb2, runner_pb2, tutor_pb2)
    for each in file.DESCRIPTOR.services_by_name.values()
]


@pytest.mark.parametrize("service", SERVICES, ids=lambda service: service.name)
def test_the_table_of_a_service_names_every_call(service: ServiceDescriptor) -> None:
    section = README.read_text("utf-8").split(f"## {service.name}\n")[1].split("\n## ")[0]
    first_cells = " ".join(line.split("|")[1] for line in section.splitlines() if line.startswith("|"))
    assert set(re.findall(r"`(\w+)`", first_cells)) == set(service.methods_by_name)


def test_the_table_of_domains_names_every_file_and_lms_proto_exports_it() -> None:
    files = {path.stem for path in README.parent.glob("lms/*.proto")}
    table = README.read_text("utf-8").split("| files in `lms/` |\n")[1].split("\n\n")[0]
    last_cells = " ".join(line.split("|")[2] for line in table.splitlines())
    assert set(re.findall(r"`(\w+)`", last_cells)) == files, (
        "Update the table of domains in protos/README.md."
    )
    assert {Path(each.name).stem for each in lms_pb2.DESCRIPTOR.public_dependencies} == files
