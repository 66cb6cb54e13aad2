"""`python -m documents.extraction FORMAT CPU_SECONDS MEMORY_BYTES` reads a file from stdin and prints
its sections as JSON.

Prints {"sections": [[place, heading, text], …], "skipped_files": […], "skipped_count": n} or
{"unreadable": reason, "values": {…}} and exits with 0. Anything else is a crash.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Callable
from functools import partial

from documents.archives import ArchiveError
from documents.formats import read_sections
from documents.formats.zip import read_zip
from documents.layout import arrange
from documents.model import (
    SKIPPED_FILES_MAX,
    TEXT_BYTES_MAX,
    ExtractionError,
    Section,
    check_content,
)
from documents.office import extraction_error
from documents.student_copy import student_file
from documents.text import clean
from documents.worker.limits import limit_resources
from protos.material_formats import Format

MARKDOWN = (Format.MARKDOWN, Format.NOTEBOOK)


def extract(
    format_: Format, content: bytes, skip: Callable[[str], None] = lambda _name: None
) -> list[Section]:
    """The sections with text. `skip` gets the names of the files in an archive that are not read. Raises
    ExtractionError."""
    found = _read(format_, content, skip)
    cleaned = (Section(s.place, clean(s.heading).replace("\n", " "), clean(arrange(s.text))) for s in found)
    sections = [section for section in cleaned if section.heading or section.text]
    if not sections:
        raise ExtractionError("NO_TEXT")
    if format_ not in MARKDOWN or not any(section.text for section in sections):
        # Only text is searched and quoted.
        sections = [Section(each.place, each.heading, each.text or each.heading) for each in sections]
    if sum(len(s.heading.encode()) + len(s.text.encode()) for s in sections) > TEXT_BYTES_MAX:
        raise ExtractionError("TOO_MUCH_TEXT", max=TEXT_BYTES_MAX // 1024 // 1024)
    return sections


def _read(format_: Format, content: bytes, skip: Callable[[str], None]) -> list[Section]:
    check_content(format_, content)
    try:
        if format_ is Format.ZIP:
            return read_zip(content, partial(_read, skip=skip), skip)
        return read_sections(format_, student_file(format_, content).content)
    except MemoryError:
        raise ExtractionError("EXTRACTION_TOO_BIG") from None
    except RecursionError:
        raise ExtractionError("NESTED_TOO_DEEPLY") from None
    except ArchiveError as error:
        raise extraction_error(error) from error
    except ExtractionError:
        raise
    except Exception as error:  # parsers fail in many ways on a file that is not as they expect
        raise ExtractionError("BROKEN_FILE", format=format_.upper()) from error


def answer_for(format_: Format, content: bytes) -> bytes:
    """The JSON that the process prints."""
    skipped: list[str] = []
    try:
        sections = extract(format_, content, skipped.append)
        answer: dict[str, object] = {
            "sections": [[s.place, s.heading, s.text] for s in sections],
            "skipped_files": skipped[:SKIPPED_FILES_MAX],
            "skipped_count": len(skipped),
        }
    except ExtractionError as error:
        answer = {"unreadable": error.reason, "values": error.values}
    return json.dumps(answer, ensure_ascii=False).encode()


def main() -> None:
    format_, cpu_seconds, memory_bytes = sys.argv[1:]
    limit_resources(int(cpu_seconds), int(memory_bytes))
    sys.stdout.buffer.write(answer_for(Format(format_), sys.stdin.buffer.read()))


if __name__ == "__main__":
    main()
