"""Copies pages into new PDFs, with only what these pages draw. It runs in a worker.

The pages of a copier's file can share one dictionary with the pictures of all, which pdfium copies whole.
"""

import re
import zlib
from collections.abc import Sequence
from contextlib import closing
from io import BytesIO
from typing import Any

from PIL import Image
from pypdf import PageObject, PdfReader, PdfWriter
from pypdf.generic import ArrayObject, ContentStream, DictionaryObject, NameObject, NumberObject, StreamObject
from pypdfium2 import PdfDocument
from reportlab.pdfgen.canvas import Canvas

from documents.errors import ExtractionError
from documents.large_files import Content, Output, opened
from documents.photo_pages import Page, pdf_of
from documents.scans.drawing import page_count, pictures
from documents.scans.model import Cut

REDRAWN_PIXELS = 2_400

_PAGE_KEYS = ("/Type", "/MediaBox", "/CropBox", "/Rotate", "/UserUnit", "/Contents", "/Group")
_ANNOTATION_KEYS = (
    *("/Subtype", "/Rect", "/F", "/AP", "/AS"),
    *("/C", "/IC", "/CA", "/BS", "/Border", "/InkList", "/QuadPoints"),
)
"""They say how an annotation looks. Its other keys can lead to other pages."""
_HIDDEN = 0b100010
_NOT_DRAWN = ("/PieceInfo", "/Metadata", "/Alternates", "/AF", "/Parent", "/P", "/Pg")
_NAME = re.compile(rb"(/[^\s\0/\[\]()<>{}%]*+)((?:[\s\0]|%[^\r\n]{0,200}[\r\n]){1,200}Do)?")


class _NotSeparable(Exception):
    """The page needs an object that can have parts of other pages."""


def write_papers(
    sources: Sequence[Content], papers: Sequence[Sequence[Cut | None]], gap_text: str, output: Output
) -> list[int]:
    """Raises ExtractionError."""
    readers, sizes = [_reader(each) for each in sources], []
    for cuts in papers:
        writer = PdfWriter()
        writer.pdf_header = "%PDF-1.7"
        for cut in cuts:
            if cut is None:
                writer.add_page(_gap(gap_text))
                continue
            try:
                page = _alone(readers[cut.source].pages[cut.index])
            except Exception:  # one damaged page must not stop the stack
                page = _redrawn(sources[cut.source], cut.index)
            added = writer.add_page(page)
            added.rotation += 90 * cut.turns
        writer.write(pdf := BytesIO())
        output.write(pdf.getvalue())
        sizes.append(pdf.tell())
        for reader in readers:
            _forget_streams(reader)
    return sizes


def _reader(content: Content) -> PdfReader:
    reader = PdfReader(opened(content))
    # The pages were recognised with pdfium. Two libraries can repair a file differently.
    if len(reader.pages) != page_count(content):
        raise ExtractionError("BROKEN_FILE", format="PDF")
    return reader


def _forget_streams(reader: PdfReader) -> None:
    """Otherwise the reader ends with the whole stack in memory."""
    kept = reader.resolved_objects
    for key in [key for key, value in kept.items() if StreamObject in type(value).__mro__]:
        del kept[key]


def _alone(source: PageObject) -> PageObject:
    """Raises _NotSeparable. For a damaged page it may raise anything."""
    page, contents = PageObject(), source.get_contents()
    page.update(_only(source, _PAGE_KEYS))
    drawing = b"" if contents is None else contents.get_data()
    page[NameObject("/Resources")] = _used(_entry(source, "/Resources"), drawing, set())
    annotations = ArrayObject(
        _only(each, _ANNOTATION_KEYS)
        for each in (reference.get_object() for reference in _entry(source, "/Annots") or ())
        if _entry(each, "/Subtype") not in {None, "/Link", "/Popup"}
        and not (_entry(each, "/F") or 0) & _HIDDEN
    )
    if annotations:
        _prune(annotations, _entry(source, "/Resources"), set())
        page[NameObject("/Annots")] = annotations
    return page


def _only(dictionary: DictionaryObject, keys: Sequence[str]) -> DictionaryObject:
    return DictionaryObject({NameObject(key): dictionary.raw_get(key) for key in keys if key in dictionary})


def _entry(dictionary: Any, key: str) -> Any:
    return dictionary[key] if isinstance(dictionary, dict) and key in dictionary else None


def _used(resources: Any, drawing: bytes, seen: set[int]) -> DictionaryObject:
    """The resources that a content stream names."""
    found = [(NameObject.read_from_stream(BytesIO(name), None), do) for name, do in {*_NAME.findall(drawing)}]
    named, painted = {name for name, _do in found}, {name for name, do in found if do}
    used = DictionaryObject()
    for kind in resources or ():
        if isinstance(entries := resources[kind], DictionaryObject):
            names = sorted(entries.keys() & (painted if kind == "/XObject" else named))
            used[kind] = DictionaryObject({name: entries.raw_get(name) for name in names})
            for name in names:
                _prune(entries[name], resources, seen)
    return used


def _prune(value: Any, inherited: Any, seen: set[int]) -> None:
    """Forms, patterns and fonts have resources too."""
    if not isinstance(value, dict | list) or id(value) in seen:
        return
    seen.add(id(value))
    children = list(value)
    if isinstance(value, dict):
        if isinstance(value, StreamObject) and _has_shared_symbols(value):
            _unpack_symbols(value)
        if "/JBIG2Globals" in value or _entry(value, "/Type") in ("/Page", "/Pages", "/Catalog"):
            raise _NotSeparable
        for key in _NOT_DRAWN:
            value.pop(key, None)
        children = [child for key, child in value.items() if key != "/Resources"]
        if "/Resources" in value or _entry(value, "/Subtype") == "/Form":
            glyphs = (_entry(value, "/CharProcs") or {}).values()
            streams: Any = [value] if isinstance(value, StreamObject) else glyphs
            drawing = b"\n".join(each.get_object().get_data() for each in streams)
            value[NameObject("/Resources")] = _used(_entry(value, "/Resources") or inherited, drawing, seen)
    for child in children:
        _prune(child.get_object(), inherited, seen)


def _has_shared_symbols(picture: StreamObject) -> bool:
    settings = _entry(picture, "/DecodeParms")
    of_last_filter = settings[-1].get_object() if isinstance(settings, list) and settings else settings
    return _entry(of_last_filter, "/JBIG2Globals") is not None


def _unpack_symbols(picture: StreamObject) -> None:
    """A JBIG2 dictionary has the handwriting of all pages. The picture keeps its pixels without it."""
    plain = StreamObject()
    plain.update(_only(picture, ("/Subtype", "/Width", "/Height", "/Filter", "/DecodeParms")))
    plain[NameObject("/ColorSpace")] = NameObject("/DeviceGray")
    plain[NameObject("/BitsPerComponent")] = NumberObject(1)
    plain.set_data(StreamObject.get_data(picture))
    page = (writer := PdfWriter()).add_blank_page(1, 1)
    pictures = DictionaryObject({NameObject("/I"): writer._add_object(plain.clone(writer))})
    page[NameObject("/Resources")] = DictionaryObject({NameObject("/XObject"): pictures})
    (drawing := ContentStream(None, writer)).set_data(b"/I Do")
    page.replace_contents(drawing)
    writer.write(pdf := BytesIO())
    with closing(PdfDocument(pdf)) as document:
        pixels = next(document[0].get_objects()).get_bitmap().to_pil().convert("1", dither=Image.Dither.NONE)
    StreamObject.set_data(picture, zlib.compress(pixels.tobytes()))
    picture[NameObject("/Filter")] = NameObject("/FlateDecode")
    del picture["/DecodeParms"]


def _redrawn(content: Content, index: int) -> PageObject:
    (jpeg,) = pictures(content, [index], REDRAWN_PIXELS)
    page = Page(jpeg, *Image.open(BytesIO(jpeg)).size, is_grey=False)
    return PdfReader(BytesIO(b"".join(pdf_of([(page, 0)])))).pages[0]


def _gap(text: str) -> PageObject:
    canvas = Canvas(pdf := BytesIO(), invariant=True)
    for height in (760, 560, 360, 160):  # the desk opens the page at any question
        canvas.drawCentredString(297, height, text)
    canvas.save()
    return PdfReader(pdf).pages[0]
