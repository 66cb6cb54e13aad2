"""Course materials as PDF files, written by PDFium with the fonts of matplotlib."""

from __future__ import annotations

import ctypes
import io
import unicodedata
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass
from functools import lru_cache
from itertools import islice
from pathlib import Path

from bot.charts import in_worker
from bot.commands.materials.reading import Block, Kind
from bot.core.i18n import _
from bot.core.messages import OutgoingFile

PAGES_MAX = 60
WIDTH, HEIGHT, MARGIN = 595.0, 842.0, 62.0
"""A4, in points."""
TEXT_WIDTH = WIDTH - 2 * MARGIN
LINE_SPACING = 1.45
WORDS_MEASURED_MAX = 10_000
"""The widths of so many words are remembered."""
_FONTS = {
    Kind.HEADING: ("DejaVuSans-Bold.ttf", 13.0),
    Kind.CODE: ("DejaVuSansMono.ttf", 8.5),
    Kind.TEXT: ("DejaVuSans.ttf", 10.0),
}


@dataclass(frozen=True, slots=True)
class Document:
    file: OutgoingFile
    is_complete: bool
    """False if the text is longer than PAGES_MAX. The last page says so."""


async def can_be_typeset(title: str, blocks: Sequence[Block]) -> bool:
    """Whether the fonts have all characters, and the text runs from left to right."""
    return await in_worker("fonts", lambda: _can_be_typeset(title, blocks)) is not False


def _can_be_typeset(title: str, blocks: Sequence[Block]) -> bool:
    from matplotlib.ft2font import FT2Font  # noqa: PLC0415

    used: dict[Kind, set[str]] = {kind: set() for kind in _FONTS}
    used[Kind.HEADING].update(title)
    for block in blocks:
        used[block.kind].update(block.text.plain)
    for kind, characters in used.items():
        known = FT2Font(str(_font_folder() / _FONTS[kind][0])).get_charmap()
        for character in characters - set("\n\t"):
            if ord(character) not in known or unicodedata.bidirectional(character) in ("R", "AL"):
                return False
    return True


def _font_folder() -> Path:
    import matplotlib as mpl  # noqa: PLC0415 (takes long)

    return Path(mpl.get_data_path()) / "fonts" / "ttf"


async def pdf(name: str, title: str, blocks: Sequence[Block]) -> Document | None:
    """None after an error, which is logged."""
    drawn = await in_worker(name, lambda: _pdf(title, blocks))
    if drawn is None:
        return None
    content, is_complete = drawn
    return Document(OutgoingFile(name, "application/pdf", content), is_complete)


def _pdf(title: str, blocks: Sequence[Block]) -> tuple[bytes, bool]:
    """Returns also whether the text is complete."""
    # Imported when needed, because it takes long.
    from pypdfium2 import PdfDocument, raw  # noqa: PLC0415

    folder = _font_folder()
    sheets = list(islice(_sheets(_lines(title, blocks, folder)), PAGES_MAX + 1))
    is_complete = len(sheets) <= PAGES_MAX
    if not is_complete:
        sheets[PAGES_MAX - 1][-2:] = [(_("The text continues in the original file."), Kind.HEADING)]
    content = io.BytesIO()
    with closing(PdfDocument.new()) as document:
        fonts = {}
        for kind, (file, _size) in _FONTS.items():
            data = (folder / file).read_bytes()
            buffer = (ctypes.c_uint8 * len(data)).from_buffer_copy(data)
            fonts[kind] = raw.FPDFText_LoadFont(document, buffer, len(data), raw.FPDF_FONT_TRUETYPE, True)
        for sheet in sheets[:PAGES_MAX]:
            page, top = document.new_page(WIDTH, HEIGHT), HEIGHT - MARGIN
            for line, kind in sheet:
                size = _FONTS[kind][1]
                written = ctypes.create_string_buffer(f"{line}\0".encode("utf-16-le", "replace"))
                shown = raw.FPDFPageObj_CreateTextObj(document, fonts[kind], size)
                raw.FPDFText_SetText(shown, ctypes.cast(written, ctypes.POINTER(ctypes.c_ushort)))
                raw.FPDFPageObj_Transform(shown, 1, 0, 0, 1, MARGIN, top - size)
                raw.FPDFPage_InsertObject(page, shown)
                top -= size * LINE_SPACING
            page.gen_content()
            page.close()
        document.save(content, flags=raw.FPDF_SUBSET_NEW_FONTS)
    return content.getvalue(), is_complete


def _sheets(lines: Iterable[tuple[str, Kind]]) -> Iterator[list[tuple[str, Kind]]]:
    """The lines of each page."""
    sheet: list[tuple[str, Kind]] = []
    top = HEIGHT - MARGIN
    for line, kind in lines:
        size = _FONTS[kind][1]
        if top < MARGIN + size:
            yield sheet
            sheet, top = [], HEIGHT - MARGIN
        if line or sheet:
            sheet.append((line, kind))
            top -= size * LINE_SPACING
    yield sheet


def _lines(title: str, blocks: Sequence[Block], folder: Path) -> Iterator[tuple[str, Kind]]:
    """The lines that fit on the page, with an empty one after each block."""
    from PIL import ImageFont  # noqa: PLC0415

    widths = {
        kind: lru_cache(WORDS_MEASURED_MAX)(ImageFont.truetype(folder / file, size).getlength)
        for kind, (file, size) in _FONTS.items()
    }
    texts = [(title, Kind.HEADING), *((block.text.plain, block.kind) for block in blocks)]
    for text, kind in texts:
        for paragraph in text.expandtabs(4).split("\n"):
            for line in _wrapped(paragraph, widths[kind]):
                yield line, kind
        yield "", kind


def _wrapped(paragraph: str, width: Callable[[str], float]) -> Iterator[str]:
    """Spaces at the start stay, because code needs them."""
    line, used = "", 0.0
    for place, word in enumerate(paragraph.split(" ")):
        longer = used + width(" ") + width(word)
        if longer > TEXT_WIDTH and line.strip():
            yield line
            line, used = word, width(word)
        else:
            line, used = (f"{line} {word}", longer) if place else (word, width(word))
        while used > TEXT_WIDTH:
            fitting = max(1, int(len(line) * TEXT_WIDTH / used))
            yield line[:fitting]
            line = line[fitting:]
            used = width(line)
    yield line
