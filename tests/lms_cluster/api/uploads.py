"""Uploads files to a running cluster."""

import hashlib
import time

from google.protobuf.timestamp_pb2 import Timestamp

from protos.lms_pb2 import NewAssignment, NewSubmission, UploadHeader, UploadRequest
from tests.lms_cluster.cluster import Person


def noise(size: int, seed: int = 0) -> bytes:
    """Incompressible, and no chunk like another."""
    return hashlib.shake_256(seed.to_bytes(4)).digest(size)


def header(content: bytes, **changed: object) -> UploadRequest:
    fields = {"name": "x.bin", "size": len(content), "sha256": hashlib.sha256(content).hexdigest()} | changed
    return UploadRequest(header=UploadHeader(**fields))  # type: ignore[arg-type]


async def submitted(grace: Person, ada: Person, *contents: bytes) -> str:
    """The id of a submission with files of these contents."""
    due = Timestamp(seconds=int(time.time()) + 86_400)
    assigned = await grace.post(assignment=NewAssignment(title="Files", points=1, due=due))
    files = [await ada.upload(content, name=f"{n}.bin") for n, content in enumerate(contents)]
    posted = await ada.post(submission=NewSubmission(assignment_id=assigned.item.id, files=files))
    return posted.item.id
