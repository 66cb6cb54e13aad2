"""Finds what an editor has deleted from the pages of a PDF, but left in the file."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise

from pypdfium2 import PdfDocument, PdfiumError, raw

from documents.formats.pdf.invisible import pages_of
from documents.hidden.findings import Unseen

VERSIONS_MAX = 5
PIXELS_MIN = 16
"""A narrower picture has no room for writing."""
_REFERENCE = re.compile(rb"\b(\d{1,7})\s+0\s+R")
_IMAGE = re.compile(rb"/Subtype\s*/Image\b")
_THUMB = re.compile(rb"/Thumb\s*(\d{1,7})")
_WIDTH, _HEIGHT = (re.compile(rb"/%b\s+(\d{1,9})\s*[/>]" % name) for name in (b"Width", b"Height"))
_END = re.compile(rb"startxref\s+([1-9]\d*)\s+%%EOF")
_OBJECT = re.compile(rb"\s(\d{1,7})\s+0\s+obj\b")
_INDEX = re.compile(rb"(?:\s*\d{1,9}\s+\d{1,9}\b)*")
"""A stream of objects begins with the number and the offset of each."""
_PAGE = re.compile(rb"/Type\s*/Page\b")
_CONTENTS = re.compile(rb"\s*<<(?![^>]{0,200}/(?:Type|Subtype|Length1|S)\b)[^>]{0,200}>>\s*stream")


def deleted_parts(content: bytes, object_streams: Sequence[bytes]) -> Iterator[Unseen | str]:
    """An editor can append its changes to the earlier version, or remove a page only from the page list."""
    try:
        document = PdfDocument(content)
    except PdfiumError:
        return
    if raw.FPDF_GetSecurityHandlerRevision(document) >= 0:
        # It opens without a password, but PDFium gives no access to the objects that no page uses.
        yield Unseen.ENCRYPTED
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

    # Some editors delete a page but not its contents.
    used = {int(each) for body in objects.values() for each in _REFERENCE.findall(body)}
    streams = {number for number, body in objects.items() if _CONTENTS.match(body)}
    if lost := list(in_streams(streams - used)):
        same = set(in_streams(streams & used))  # without their fonts, words read differently
        earlier += [part for part in lost if part not in same]
    kept = set(_parts(content) if earlier else ())
    deleted = [part for part in dict.fromkeys(earlier) if part not in kept]
    if deleted or _has_undrawn_picture(content, objects):
        yield Unseen.DELETED
        yield from (part for part in deleted if isinstance(part, str))


def _has_undrawn_picture(content: bytes, objects: Mapping[int, bytes]) -> bool:
    """Compares sizes in pixels. PDFium does not list the pictures of masks, patterns and fonts."""
    indirect = {
        int(number)
        for body in objects.values()
        for number in (_REFERENCE if body.endswith(b"stream") or b"/Type3" in body else _THUMB).findall(body)
    }
    stored = Counter(
        (int(width[1]), int(height[1]))
        for number, body in objects.items()
        if number not in indirect and _IMAGE.search(body)
        if (width := _WIDTH.search(body)) and (height := _HEIGHT.search(body))
        if min(int(width[1]), int(height[1])) >= PIXELS_MIN
    )
    for _, page in pages_of(content) if stored else ():
        with suppress(PdfiumError):
            stored -= Counter(each.get_px_size() for each in page.get_objects([raw.FPDF_PAGEOBJ_IMAGE]))
    return bool(stored)


def _parts(content: bytes) -> Iterator[str | int]:
    """Yields the words, and the length in bytes of each picture, which tells scanned pages apart."""
    for _, page in pages_of(content):
        yield from page.get_textpage().get_text_range().split()
        for picture in page.get_objects([raw.FPDF_PAGEOBJ_IMAGE]):
            yield raw.FPDFImageObj_GetImageDataRaw(picture, None, 0)


def _with_pages(content: bytes, root: int, pages: Sequence[bytes]) -> bytes:
    """Appends another page list, because PDFium opens only listed pages. `root` is a free object number."""
    last_table = [b"0", *_END.findall(content)][-1]
    tree = b"<</Type/Pages/Count %d/Kids[%b]>>" % (len(pages), b" ".join(pages))
    catalog = b"\n%d 0 obj\n<</Type/Catalog/Pages%b>>\nendobj\n" % (root, tree)
    table = b"xref\n%d 1\n%010d 00000 n \n" % (root, len(content) + 1)
    trailer = b"trailer\n<</Size %d/Root %d 0 R/Prev %b>>\n" % (root + 1, root, last_table)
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
