"""The font, size and direction of the text objects of a page."""

import ctypes
import math
import re
from typing import Any, NamedTuple

from pypdfium2 import raw

from documents.formats.pdf.alphabets import alphabet_of
from documents.formats.pdf.layout import Style
from documents.formats.pdf.shapes import Box
from documents.formats.pdf.tex_fonts import Family, family_of

COLOUR_MIN = 40
"""Text is coloured if its red, green and blue differ by more than this, of 255."""

_BOLD = re.compile(
    r"bold|black|heavy|demi|-medi(?:ital)?$|^(?:cm|ec|sf)\w*bx|^(?:cmb|sfsx)\d|^lin\w+[to]b", re.IGNORECASE
)
_ITALIC = re.compile(r"ital|obli|-\w*it$|^(?:cm|ec|sf)(?:bx)?(?:ti|sl)", re.IGNORECASE)
_FIXED = re.compile(r"courier|mono(?!type)|consol|menlo|monl|typewriter|^(?:cm|ec|sf|tx)\w*tt", re.IGNORECASE)
_SYMBOLS = re.compile(r"wingdings|webdings|dingbats", re.IGNORECASE)
_ITALIC_FLAG, _BOLD_FLAG = 1 << 6, 1 << 18

# The same function with a number as its result, which is faster to get and to compare than a pointer.
text_object = ctypes.CFUNCTYPE(ctypes.c_void_p, raw.FPDF_TEXTPAGE, ctypes.c_int)(
    ctypes.cast(raw.FPDFText_GetTextObject, ctypes.c_void_p).value or 0
)


class Run(NamedTuple):
    """What the characters of one text object share."""

    style: Style
    baseline: float
    turns: int
    """Quarter turns to the left."""
    is_symbol: bool
    family: Family = Family.TEXT
    alphabet: str = ""
    bitmap_font: int = 0
    """The address of the font, if it is a bitmap font."""


def runs_of(text: Any) -> dict[int, Run]:
    """The runs of a page, by the address of their text object."""
    runs: dict[int, Run] = {}
    for index in range(raw.FPDFText_CountChars(text)):
        owner = text_object(text, index)
        if owner not in runs and not raw.FPDFText_IsGenerated(text, index):
            runs[owner] = run_at(text, index)
    return runs


def run_at(text: Any, index: int) -> Run:
    matrix, x, y, flags = raw.FS_MATRIX(), ctypes.c_double(), ctypes.c_double(), ctypes.c_int()
    buffer = ctypes.create_string_buffer(128)
    raw.FPDFText_GetMatrix(text, index, matrix)
    raw.FPDFText_GetCharOrigin(text, index, x, y)
    raw.FPDFText_GetFontInfo(text, index, buffer, len(buffer), flags)
    name = buffer.value.decode("latin-1").rpartition("+")[2]
    size = raw.FPDFText_GetFontSize(text, index)
    turns = round(math.atan2(size * matrix.b, size * matrix.a) / (math.pi / 2)) % 4
    red, green, blue, alpha = ctypes.c_uint(), ctypes.c_uint(), ctypes.c_uint(), ctypes.c_uint()
    raw.FPDFText_GetFillColor(text, index, red, green, blue, alpha)
    colour = (red.value, green.value, blue.value)
    mode = raw.FPDFTextObj_GetTextRenderMode(raw.FPDFText_GetTextObject(text, index))
    is_thickened = mode == raw.FPDF_TEXTRENDERMODE_FILL_STROKE  # for fonts that have no bold face
    style = Style(
        size=max(1.0, round(abs(size) * math.hypot(matrix.c, matrix.d), 1)),
        bold=bool(flags.value & _BOLD_FLAG or _BOLD.search(name) or is_thickened),
        italic=bool(flags.value & _ITALIC_FLAG or _ITALIC.search(name)),
        fixed=bool(_FIXED.search(name)),
        coloured=max(colour) - min(colour) > COLOUR_MIN,
    )
    baseline = turned((x.value, y.value, x.value, y.value), turns)[1]
    family, bitmap_font = _family(name, text, index), 0
    if family is Family.BITMAP:
        font = raw.FPDFTextObj_GetFont(raw.FPDFText_GetTextObject(text, index))
        bitmap_font = ctypes.cast(font, ctypes.c_void_p).value or 0
    return Run(style, baseline, turns, bool(_SYMBOLS.search(name)), family, alphabet_of(name), bitmap_font)


def _family(font_name: str, text: Any, index: int) -> Family:
    """The font family of the run that starts with the character at `index`."""
    family = family_of(font_name)
    if family is Family.BITMAP and not raw.FPDFText_HasUnicodeMapError(text, index):
        return Family.TEXT
    # Word takes ligatures such as ff from its font for formulas, whose own letters have other codes.
    is_ligature = font_name.startswith("Cambria") and raw.FPDFText_GetUnicode(text, index) == ord("f")
    return Family.TEXT if is_ligature else family


def turned(box: Box, turns: int) -> Box:
    """Left, top, right and bottom, as a reader of the turned text sees them."""
    x0, y0, x1, y1 = box
    return ((x0, -y1, x1, -y0), (y0, x0, y1, x1), (-x1, y0, -x0, y1), (-y1, -x1, -y0, -x0))[turns]
