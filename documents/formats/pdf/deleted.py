"""Finds what an editor has deleted from the pages of a PDF, but left in the file."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import pairwise

from pypdfium2 import PdfDocument, PdfiumError, raw

from documents.formats.pdf.invisible import pages_of
from documents.hidden.findings import Unseen

VERSIONS_MAX = 5
_END = re.compile(rb"startxref\s+([1-9]\d*)\s+%%EOF")
_OBJECT = re.compile(rb"\s(\d{1,7})\s+0\s+obj\b")
_INDEX = re.compile(rb"(?:\s*\d{1,9}\s+\d{1,9}\b)*")
"""A stream of objects begins with the number and the offset of each."""
_PAGE = re.compile(rb"/Type\s*/Page\b")
_CONTENTS = re.compile(rb"\s*<<(?![^>]{0,200}/(?:Type|Subtype|Length1|S)\b)[^>]{0,200}>>\s*stream")
_ENCRYPTION = re.compile(rb"/Encrypt\s*\d+\s+0\s+R|/ID\s*\[[\s<>\w]{0,200}\]")


def deleted_parts(content: bytes, object_streams: Sequence[bytes]) -> Iterator[Unseen | str]:
    """An editor can append its changes to the earlier version, or remove a page only from the page list."""
    try:
        document = PdfDocument(content)
    except PdfiumError:
        return
    ends = [each.end() for each in _END.finditer(content)][:-1]
    earlier = [part for end in ends[:1] + ends[1:][-VERSIONS_MAX:] for part in _parts(content[:end])]
    objects = dict(_objects(content, object_streams))
    root = max(objects, default=0) + 1
    pages = [b"%d 0 R" % number for number, body in objects.items() if _PAGE.search(body)]
    if len(pages) > len(document):
        earlier += _parts(_with_pages(content, root, pages))

    def in_streams(numbers: Iterable[int]) -> Iterator[str | int]:
        pages = [b"<</Type/Page/Contents %d 0 R>>" % number for number in sorted(numbers)]
        return _parts(_with_pages(content, root, pages) if pages else b"")

    # Some editors delete a page but not its contents. Encryption can conceal what refers to them.
    if raw.FPDF_GetSecurityHandlerRevision(document) < 0:
        used = {int(each) for body in objects.values() for each in re.findall(rb"\b(\d{1,7})\s+0\s+R", body)}
        streams = {number for number, body in objects.items() if _CONTENTS.match(body)}
        if lost := list(in_streams(streams - used)):
            same = set(in_streams(streams & used))  # without their fonts, words read differently
            earlier += [part for part in lost if part not in same]
    kept = set(_parts(content) if earlier else ())
    if deleted := [part for part in dict.fromkeys(earlier) if part not in kept]:
        yield from (Unseen.DELETED, *(part for part in deleted if isinstance(part, str)))


def _parts(content: bytes) -> Iterator[str | int]:
    """Yields the words, and the length in bytes of each picture, which tells scanned pages apart."""
    for _, page in pages_of(content):
        yield from page.get_textpage().get_text_range().split()
        for picture in page.get_objects([raw.FPDF_PAGEOBJ_IMAGE]):
            yield raw.FPDFImageObj_GetImageDataRaw(picture, None, 0)


def _with_pages(content: bytes, root: int, pages: Sequence[bytes]) -> bytes:
    """Appends another page list, because PDFium opens only listed pages. `root` is a free object number."""
    last_table, keys = [b"0", *_END.findall(content)][-1], b"".join(_ENCRYPTION.findall(content))
    tree = b"<</Type/Pages/Count %d/Kids[%b]>>" % (len(pages), b" ".join(pages))
    catalog = b"\n%d 0 obj\n<</Type/Catalog/Pages%b>>\nendobj\n" % (root, tree)
    table = b"xref\n%d 1\n%010d 00000 n \n" % (root, len(content) + 1)
    trailer = b"trailer\n<</Size %d/Root %d 0 R/Prev %b%b>>\n" % (root + 1, root, last_table, keys)
    return content + catalog + table + trailer + b"startxref\n%d\n%%%%EOF" % (len(content) + len(catalog))


def _objects(content: bytes, object_streams: Sequence[bytes]) -> Iterator[tuple[int, bytes]]:
    """Yields the number and the source of each object, without the data of a stream."""
    for stream in object_streams:
        index = found[0] if (found := _INDEX.match(stream)) else b""
        numbers, bodies = [*map(int, index.split())], stream[len(index) :].lstrip()
        spans = pairwise([*sorted(numbers[1::2]), len(bodies)])
        yield from zip(numbers[::2], (bodies[start:end] for start, end in spans), strict=True)
    pieces = _OBJECT.split(content)
    for number, body in zip(pieces[1::2], pieces[2::2], strict=True):
        yield int(number), body[: data.end()] if (data := re.search(rb">>\s*stream", body)) else body
