"""Finds a font for each character.

DejaVu, which comes with matplotlib, is embedded. Other scripts are drawn as pictures with the fonts of this
machine, because ReportLab neither joins nor reorders letters. Without such a font, Chinese, Japanese and
Korean use the standard fonts of PDF, which the viewer supplies.
"""

import unicodedata
from collections.abc import Iterator
from functools import cache
from importlib.metadata import distribution
from pathlib import Path

from fontTools import ttLib
from fontTools.unicodedata import script, script_name
from PIL import Image, ImageDraw, ImageFont, features
from reportlab.pdfbase import pdfmetrics
from reportlab.pdfbase.cidfonts import UnicodeCIDFont
from reportlab.pdfbase.ttfonts import TTFont

PLAIN, BOLD, FIXED = "DejaVuSans", "DejaVuSans-Bold", "DejaVuSansMono"
OF_VIEWER = {"STSong-Light": "gbk", "HeiseiMin-W3": "shift_jis", "HYSMyeongJo-Medium": "euc_kr"}
"""Each of these fonts has the characters of an encoding."""
FOLDERS = ("/usr/share/fonts", "/usr/local/share/fonts", "/System/Library/Fonts", "/Library/Fonts")
MISSING = "\ufffd"
DRAWN_PIXELS, EMOJI_PIXELS = 48, 109
"""Drawn letters have the first size. Noto's coloured emoji exist only in the second."""
ASCENT, DESCENT = 1.3, 0.6
"""A drawn text has this much room above and below its baseline, in units of its size."""

Font = str | Path
"""The name of a font of the PDF, or the file of one with which text is drawn."""

_FOLDER = Path(str(distribution("matplotlib").locate_file("matplotlib/mpl-data/fonts/ttf")))
_EMBEDDED = {name: TTFont(name, f"{_FOLDER}/{name}.ttf") for name in (PLAIN, BOLD, FIXED)}
for _font in (*_EMBEDDED.values(), *map(UnicodeCIDFont, OF_VIEWER)):
    pdfmetrics.registerFont(_font)
_LANGUAGES = {"Hira": "ja", "Kana": "ja", "Hang": "ko", "Hani": "zh"}
_FIRST_EMOJI = "\U0001f300"
_JOINER = "\u200d"
_FLAG_LETTERS = frozenset(map(chr, range(0x1F1E6, 0x1F200)))
"""Two of them are the flag of a country."""


def is_right_to_left(character: str) -> bool:
    return unicodedata.bidirectional(character) in {"R", "AL"}


def is_attached(character: str) -> bool:
    """Returns whether it belongs to the character before it, as an accent or a joiner does."""
    return unicodedata.category(character) in {"Mn", "Mc", "Me", "Cf"}


@cache
def font_of(character: str, wanted: str) -> Font:
    """Returns an empty name if the character cannot be written."""
    embedded = [name for name in (wanted, PLAIN) if _EMBEDDED[name].face.charToGlyph.get(ord(character))]
    if embedded and not is_right_to_left(character) and character < _FIRST_EMOJI:
        return embedded[0]
    if features.check("raqm"):
        is_wide = unicodedata.east_asian_width(character) in "WF"
        hint = script_name(script(character)).replace(" ", "")
        if is_wide:
            hint = "Emoji" if unicodedata.category(character).startswith("S") else "CJK"
        for path in _files(hint):
            if ord(character) in _characters(path):
                return path
    others = (name for name, encoding in OF_VIEWER.items() if len(character.encode(encoding, "ignore")) == 2)
    return next(others, "")


@cache
def _files(hint: str) -> list[Path]:
    """Returns the fonts of this machine, first the plain ones that have the hint in their names."""
    found = [path for folder in FOLDERS for path in Path(folder).rglob("*.[to]t[fc]")]
    # The LastResort font of macOS has a placeholder for every character.
    found = [path for path in (*found, _FOLDER / f"{PLAIN}.ttf") if "LastResort" not in path.name]
    words = (hint, "Regular", "Sans")
    return sorted(found, key=lambda path: ([each not in path.name for each in words], len(path.name), path))


@cache
def _characters(path: Path) -> frozenset[int]:
    try:
        _face(path)
        with ttLib.TTFont(path, fontNumber=0, lazy=True) as font:
            font.setGlyphOrder([])  # reading the names of the glyphs would take most of the time
            return frozenset(font.getBestCmap() or ())
    except OSError, KeyError, ttLib.TTLibError:
        return frozenset()


@cache
def _face(path: Path) -> ImageFont.FreeTypeFont:
    try:
        return ImageFont.truetype(path, DRAWN_PIXELS)
    except OSError:
        return ImageFont.truetype(path, EMOJI_PIXELS)


def can_draw(path: Path, character: str) -> bool:
    return ord(character) in _characters(path)


def is_embedded(text: str, font: str) -> bool:
    """Returns whether each character becomes a letter of a font that the PDF contains."""
    return all(font_of(each, font) in _EMBEDDED for each in set(text) if unicodedata.category(each) != "Cc")


def width_of(text: str, font: Font, size: float) -> float:
    if isinstance(font, Path):
        return size * _face(font).getlength(text) / _face(font).size
    return float(pdfmetrics.stringWidth(text, font, size))


def pieces(text: str) -> Iterator[str]:
    """Cuts the text before each emoji or other symbol, so that a repeated one can reuse its picture."""
    piece = ""
    for character in text:
        continues = piece.endswith(_JOINER) or (piece in _FLAG_LETTERS and character in _FLAG_LETTERS)
        if piece and unicodedata.category(character) == "So" and not continues:
            yield piece
            piece = ""
        piece += character
    yield piece


def drawn(text: str, path: Path, colour: str, *, is_reversed: bool) -> Image.Image:
    """The picture reaches from ASCENT above the baseline to DESCENT below it."""
    face, scripts = _face(path), set(map(script, text))
    picture = Image.new("RGBA", (int(face.getlength(text)) + 1, round(face.size * (ASCENT + DESCENT))))
    ImageDraw.Draw(picture).text(
        (0, face.size * ASCENT),
        text,
        colour,
        face,
        anchor="ls",
        direction="rtl" if is_reversed else "ltr",
        language=next((language for name, language in _LANGUAGES.items() if name in scripts), None),
        embedded_color=True,
    )
    return picture
