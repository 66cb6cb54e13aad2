"""Times the upload and publication of a material through the API: `python -m bench.publishing [--pages 100]`.

The node reads the file twice, for its text and in the gate. A further publication of it needs neither.
"""

import argparse
import hashlib
import io
import tempfile
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from statistics import median

import grpc
from reportlab.pdfgen.canvas import Canvas

from bench.files import Content, Course
from lms_cluster.dev_cluster.cluster import LocalCluster
from protos import lms_pb2 as lms
from storage.state.blobs import CHUNK_BYTES_MAX

ROUNDS = 3
LINES = 45


class Document(Content):
    def __init__(self, name: str, content: bytes) -> None:
        self._content = content
        self.header = lms.UploadHeader(
            name=name, size=len(content), sha256=hashlib.sha256(content).hexdigest()
        )

    def chunks(self) -> Iterator[bytes]:
        starts = range(0, len(self._content), CHUNK_BYTES_MAX)
        return (self._content[at : at + CHUNK_BYTES_MAX] for at in starts)


def _line() -> str:
    return f"A majority of the servers stores the entry {uuid.uuid4().int % 9999} before it is committed."


def _notes() -> Document:
    return Document("notes.md", "\n\n".join(_line() for _ in range(LINES)).encode())


def _pdf(pages: int) -> Document:
    canvas = Canvas(io.BytesIO())
    for _page in range(pages):
        for line in range(LINES):
            canvas.drawString(50, 800 - 16 * line, _line())
        canvas.showPage()
    return Document("book.pdf", canvas.getpdfdata())


def _seconds(course: Course, document: Document) -> float:
    started = time.perf_counter()
    material = {"title": "Consensus", "file": course.upload("grace", document)}
    while True:
        try:
            course.post("grace", material=material)
        except grpc.RpcError as error:
            if error.code() != grpc.StatusCode.RESOURCE_EXHAUSTED:  # it is still being read
                raise
        else:
            return time.perf_counter() - started


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--pages", type=int, default=100)
    pages = parser.parse_args().pages
    with tempfile.TemporaryDirectory() as folder:
        cluster = LocalCluster.create(Path(folder), 1)
        try:
            cluster.start(with_tutor=False)
            with grpc.insecure_channel(cluster.address(cluster.wait_for_leader())) as channel:
                course = Course(cluster, channel)
                kinds = {
                    "Markdown": [_notes() for _ in range(ROUNDS)],
                    "PDF of 5 pages": [_pdf(5) for _ in range(ROUNDS)],
                    f"PDF of {pages} pages": [_pdf(pages) for _ in range(ROUNDS)],
                }
                for kind, documents in kinds.items():
                    first = median(_seconds(course, each) for each in documents)
                    print(f"{kind}: {first:.2f} s, again {_seconds(course, documents[-1]):.2f} s")
        finally:
            cluster.stop()


if __name__ == "__main__":
    main()
