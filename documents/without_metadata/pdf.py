"""A new PDF with the pages and comments of another: no properties, links, attachments or earlier versions."""

import zlib
from collections.abc import Sequence
from io import BytesIO
from typing import Any

from pypdf import PageObject, PdfReader, PdfWriter
from pypdf.generic import ArrayObject, DictionaryObject, NameObject, NullObject, StreamObject

from documents.without_metadata.pictures import bare_embedded

_OF_PAGE = ("/Type", "/MediaBox", "/CropBox", "/Rotate", "/UserUnit", "/Contents", "/Group", "/Resources")
_OF_COMMENT = (
    *("/Subtype", "/Rect", "/F", "/AP", "/AS", "/Contents", "/DA"),
    *("/C", "/IC", "/CA", "/BS", "/Border", "/InkList", "/QuadPoints", "/L", "/Vertices"),
)
_NOTES = (
    *("/Metadata", "/PieceInfo", "/LastModified", "/PTEX.FileName", "/PTEX.InfoDict", "/Usage"),
    *("/OPI", "/Alternates", "/AF", "/Parent", "/Pg"),
)
"""Any object can have these. pdfTeX notes the path and the author of each included file."""


def bare_pdf(data: bytes) -> bytes:
    """Raises ValueError."""
    try:
        return _copy(PdfReader(BytesIO(data)))
    except Exception as error:  # pypdf can raise anything for a damaged file
        raise ValueError("damaged PDF") from error


def _copy(reader: PdfReader) -> bytes:
    pages, layers = [*map(_bare_page, reader.pages)], _only(reader.root_object, ["/OCProperties"])
    _remove_notes([*pages, layers])
    writer = PdfWriter()
    writer.pdf_header, writer.metadata = "%PDF-1.7", None
    for page in pages:
        writer.add_page(page)
    writer.root_object.update(layers.clone(writer))  # or hidden layers would be shown
    writer.compress_identical_objects()  # pypdf copies a colour profile that pages share for each of them
    writer.write(copy := BytesIO())
    return copy.getvalue() if pages else b""


def _bare_page(source: PageObject) -> PageObject:
    page = PageObject()
    page.update(_only(source, _OF_PAGE))
    comments = (each.get_object() for each in source.annotations or ())
    page[NameObject("/Annots")] = ArrayObject(
        _only(each, _OF_COMMENT)
        for each in comments
        if isinstance(each, DictionaryObject)
        and each.get("/Subtype") not in {"/Link", "/Popup", "/FileAttachment"}
    )
    return page


def _only(dictionary: DictionaryObject, keys: Sequence[str]) -> DictionaryObject:
    return DictionaryObject({NameObject(key): dictionary.raw_get(key) for key in keys if key in dictionary})


def _remove_notes(waiting: list[Any]) -> None:
    seen = {}
    while waiting:
        value = waiting.pop().get_object()
        if not isinstance(value, dict | list) or id(value) in seen:
            continue
        seen[id(value)] = value
        if isinstance(value, dict):
            for key in _NOTES:
                value.pop(key, None)
        if isinstance(value, StreamObject) and "/Filter" in value and "/DCTDecode" in str(value["/Filter"]):
            _clean_jpeg(value)
        waiting += value.values() if isinstance(value, dict) else value


def _clean_jpeg(picture: StreamObject) -> None:
    """Some programs compress a JPEG once more, which can save most of its size."""
    settings = picture.get("/DecodeParms", NullObject()).get_object()
    StreamObject.set_data(picture, zlib.compress(bare_embedded(picture.get_data()), 1))
    picture[NameObject("/Filter")] = ArrayObject([NameObject("/FlateDecode"), NameObject("/DCTDecode")])
    of_jpeg = settings[-1] if isinstance(settings, list) else settings
    picture[NameObject("/DecodeParms")] = ArrayObject([NullObject(), of_jpeg])
