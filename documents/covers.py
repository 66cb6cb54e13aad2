"""Paints over a rectangle of a page, so that the copy has nothing of what was there.

The functions run in the worker, and only that loads their libraries. A box has its left, top, right and
bottom edge as shares of the page as a viewer shows it. Without the number of a page, every page is covered.
"""

import io
from collections.abc import Sequence

lazy from PIL.Image import Image
lazy from pypdfium2 import PdfDocument, PdfImage, PdfMatrix

from documents.errors import ExtractionError
from documents.large_files import Content, opened
lazy from documents.formats.pdf.reader import opened_pdf
lazy from documents.pictures import opened_picture, upright

_SIDE_PIXELS = 2_400
"""An A4 page at about 200 dpi."""
_GREY = (83, 95, 109)


def covered_pdf(content: Content, number: int | None, box: Sequence[float]) -> bytes:
    """A covered page becomes a picture. The other pages are copied, and the metadata is not. Raises
    ExtractionError."""
    source, copy, output = opened_pdf(content), PdfDocument.new(), io.BytesIO()
    source.init_forms()
    covered = [index for index in range(len(source)) if number in (index + 1, None)]
    if others := [index for index in range(len(source)) if index not in covered]:
        copy.import_pages(source, others)
    for index in covered:
        size = source[index].get_size()
        drawn = source[index].render(scale=_SIDE_PIXELS / max(size)).to_pil().convert("RGB")
        picture, page = PdfImage.new(copy), copy.new_page(*size, index=index)
        picture.load_jpeg(io.BytesIO(_painted(drawn, box)), inline=True)
        picture.set_matrix(PdfMatrix().scale(*size))
        page.insert_obj(picture)
        page.gen_content()
    copy.save(output)
    return output.getvalue()


def covered_photo(content: Content, number: int | None, box: Sequence[float]) -> bytes:
    """Returns a JPEG. Raises ExtractionError."""
    if (picture := opened_picture(opened(content).read())) is None:
        raise ExtractionError("BROKEN_FILE", format="JPEG")
    return _painted(upright(picture, _SIDE_PIXELS), box if number in (1, None) else (0, 0, 0, 0))


def _painted(picture: Image, box: Sequence[float]) -> bytes:
    left, top, right, bottom = (
        round(share * side) for share, side in zip(box, picture.size * 2, strict=True)
    )
    picture.paste(_GREY, (left, top, right, bottom))
    output = io.BytesIO()
    picture.save(output, "JPEG", quality=85)
    return output.getvalue()
