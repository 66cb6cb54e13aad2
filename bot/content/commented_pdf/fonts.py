"""Finds a font for each character, and breaks text into lines.

DejaVu, which comes with matplotlib, is embedded. Chinese, Japanese and Korean use the standard fonts of PDF,
which the viewer supplies: embedding them would add more than 10 MB to every installation.
"""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator
from functools import cache
from importlib.metadata import distribution

from PIL import Image, ImageDraw, ImageFont, features
from reportlab.pdfbase import pdfmetrics
from reportlab.pdfbase.cidfonts import UnicodeCIDFont
from reportlab.pdfbase.ttfonts import TTFont

PLAIN, BOLD, FIXED = "DejaVuSans", "DejaVuSans-Bold", "DejaVuSansMono"
OF_VIEWER = {"STSong-Light": "gbk", "HeiseiMin-W3": "shift_jis", "HYSMyeongJo-Medium": "euc_kr"}
"""Each of these fonts has the characters of an encoding."""
MISSING = "\ufffd"
SHAPED_PIXELS = 48
"""A line that is drawn as a picture has letters of this size."""

_FOLDER = distribution("matplotlib").locate_file("matplotlib/mpl-data/fonts/ttf")
_EMBEDDED = {name: TTFont(name, f"{_FOLDER}/{name}.ttf") for name in (PLAIN, BOLD, FIXED)}
for _font in (*_EMBEDDED.values(), *map(UnicodeCIDFont, OF_VIEWER)):
    pdfmetrics.registerFont(_font)


def is_right_to_left(text: str) -> bool:
    return any(unicodedata.bidirectional(each) in {"R", "AL"} for each in text)


@cache
def font_of(character: str, wanted: str) -> str:
    """Returns an empty name if the character cannot be written."""
    if is_right_to_left(character) and not features.check("raqm"):
        return ""
    embedded = (name for name in (wanted, PLAIN) if _EMBEDDED[name].face.charToGlyph.get(ord(character)))
    others = (name for name, encoding in OF_VIEWER.items() if len(character.encode(encoding, "ignore")) == 2)
    return next(embedded, "") or next(others, "")


def is_embedded(text: str, font: str) -> bool:
    """Returns whether each character becomes a letter of a font that the PDF contains."""
    letters = "".join(each for each in set(text) if unicodedata.category(each) != "Cc")
    return not is_right_to_left(letters) and all(font_of(each, font) in _EMBEDDED for each in letters)


@cache
def _width(character: str, font: str) -> float:
    return float(pdfmetrics.stringWidth(character, font_of(character, font), 1))


def width_of(line: str, font: str, size: float) -> float:
    return size * sum(_width(each, font) for each in line)


def lines_of(text: str, font: str, size: float, width: float) -> Iterator[str]:
    """Breaks the text, at spaces if possible. MISSING replaces each character that has no font."""
    for paragraph in unicodedata.normalize("NFC", text).expandtabs(4).split("\n"):
        line, used = "", 0.0
        for each in paragraph:
            if unicodedata.category(each) == "Cc":
                continue
            character = each if font_of(each, font) else MISSING
            used += size * _width(character, font)
            if used > width and character != " ":
                cut = line.rfind(" ", len(line) // 2) + 1 or len(line)
                yield line[:cut]
                line = line[cut:]
                used = width_of(line + character, font, size)
            line += character
        yield line


def shaped(line: str) -> Image.Image:
    """Draws a line with Arabic or Hebrew, whose letters ReportLab neither joins nor reorders. The baseline
    is SHAPED_PIXELS below the top."""
    font = ImageFont.truetype(f"{_FOLDER}/{PLAIN}.ttf", SHAPED_PIXELS)
    picture = Image.new("RGBA", (int(font.getlength(line)) + 1, SHAPED_PIXELS * 4 // 3))
    ImageDraw.Draw(picture).text((0, SHAPED_PIXELS), line, "black", font, anchor="ls")
    return picture
