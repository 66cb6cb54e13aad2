"""Setup codes and rosters."""

import hashlib
from typing import Any

from protos import lms_pb2 as lms
from protos.command_pb2 import LinkCodeDigest


def roster(*lines: str) -> dict[str, Any]:
    columns = "username", "display_name", "sourced_id", "email"
    rows = (dict(zip(columns, line.split(","), strict=False)) for line in lines)
    return {"rows": [{**row, "role": lms.ROLE_STUDENT} for row in rows]}


def code(username: str, salt: str = "") -> LinkCodeDigest:
    return LinkCodeDigest(
        username=username, code_sha256=hashlib.sha256(f"{username}{salt}".encode()).digest()
    )
