"""Finds text that was deleted from a PDF, but is still in the file.

Many editors save a change by appending it. The file up to each earlier end mark is then a whole PDF.
"""

import re
from collections.abc import Iterator

from documents.formats.pdf.invisible import pages_of
from documents.hidden.phrases import begins_answer, may_be_secret

REVISIONS_READ = 4
"""The first revisions and the last one before the current are read, so many in all."""

_END = re.compile(rb"startxref\s++[1-9]\d*+\s++%%EOF")
"""The first end mark of a linearized file has the offset 0, and ends no revision."""


def deleted_lines(content: bytes) -> Iterator[str]:
    """Yields the lines of earlier revisions that may be secrets. A line that was only corrected is none."""
    ends = [each.end() for each in _END.finditer(content)][:-1]
    if not ends:
        return
    current = "".join("".join(_lines(content)).split())
    earlier = {*ends[: REVISIONS_READ - 1], ends[-1]}
    for line in dict.fromkeys(line for end in sorted(earlier) for line in _lines(content[:end])):
        letters = "".join(line.split())
        middle = len(letters) // 2
        is_corrected = letters[:middle] in current or letters[middle:] in current
        if letters not in current and (begins_answer(line) or (may_be_secret(line) and not is_corrected)):
            yield line


def _lines(content: bytes) -> Iterator[str]:
    for _number, page in pages_of(content):
        yield from page.get_textpage().get_text_range().splitlines()
