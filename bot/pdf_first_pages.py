"""The first pages of PDFs. A separate process with limits reads them, since they are untrusted."""

from __future__ import annotations

import json
import struct
import subprocess
import sys
from collections.abc import Sequence
from contextlib import closing
from itertools import islice
from pathlib import Path

from documents.worker.limits import limit_resources

PAGES = 3
CHARACTERS_MAX = 20_000
SECONDS_MAX = 20
MEMORY_BYTES_MAX = 1024 * 1024 * 1024

_SIZE = struct.Struct("!I")


def read_first_pages(
    documents: Sequence[bytes], pages: int = PAGES, characters: int = CHARACTERS_MAX
) -> list[str]:
    """The text of each; empty for a scan or a broken file. The list ends before a file that stops the
    process."""
    try:
        printed = subprocess.run(  # noqa: S603
            [sys.executable, "-B", "-P", "-m", __name__, str(pages), str(characters)],
            input=b"".join(_SIZE.pack(len(each)) + each for each in documents),
            capture_output=True,
            env={"PYTHONPATH": str(Path(__file__).resolve().parents[1])},
            timeout=SECONDS_MAX,
            check=False,
        ).stdout
    except subprocess.TimeoutExpired as timeout:
        printed = timeout.stdout or b""
    return [json.loads(line) for line in printed.split(b"\n")[:-1]]


def main() -> None:
    from pypdfium2 import PdfDocument, PdfiumError  # noqa: PLC0415 (only this process needs it)

    pages, characters = map(int, sys.argv[1:])
    limit_resources(SECONDS_MAX, MEMORY_BYTES_MAX)
    while size := sys.stdin.buffer.read(_SIZE.size):
        try:
            with closing(PdfDocument(sys.stdin.buffer.read(*_SIZE.unpack(size)))) as document:
                text = "\n".join(page.get_textpage().get_text_bounded() for page in islice(document, pages))
        except PdfiumError:
            text = ""
        sys.stdout.write(json.dumps(text[:characters]) + "\n")
        sys.stdout.flush()


if __name__ == "__main__":
    main()
