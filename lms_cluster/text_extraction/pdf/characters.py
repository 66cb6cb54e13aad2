"""Reads the words, rules and outline of a PDF with PDFium."""

from __future__ import annotations

import ctypes
import math
import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator
from itertools import groupby, islice, pairwise
from statistics import median_low
from typing import Any, NamedTuple

from pypdfium2 import PdfDocument, PdfiumError, raw

from lms_cluster.text_extraction.formulas import index_text
from lms_cluster.text_extraction.pdf.layout import DIVIDED, SAME_LINE, Page, Rule, Style, Word, lines_of
from lms_cluster.text_extraction.pdf.shapes import Box, rules_and_dots
from lms_cluster.text_extraction.structure import BULLETS

WORD_GAP = 0.1
"""In font sizes, beyond the usual gap between letters."""
INDEX_SIZE = 0.85
"""The size of a raised or lowered number, relative to its word."""
INDEX_RISE = 0.1
COLOUR_MIN = 40
"""The difference between red, green and blue, of 255."""
DOTS_MAX = 150
"""More are a drawing."""
OUTLINE_MAX = 5_000

_BOLD = re.compile(
    r"bold|black|heavy|demi|-medi(?:ital)?$|^(?:cm|ec|sf)\w*bx|^cmb\d|^lin\w+[to]b", re.IGNORECASE
)
_ITALIC = re.compile(r"ital|obli|-\w*it$|^(?:cm|ec|sf)(?:bx)?(?:ti|sl)", re.IGNORECASE)
_FIXED = re.compile(r"courier|mono(?!type)|consol|menlo|monl|typewriter|^(?:cm|ec|sf|tx)\w*tt", re.IGNORECASE)
_SYMBOLS = re.compile(r"wingdings|webdings|dingbats", re.IGNORECASE)
_ITALIC_FLAG, _BOLD_FLAG = 1 << 6, 1 << 18
_DIVIDING_HYPHENS = (0x2, 0xFFFE)
"""PDFium's marks for a hyphen at the end of a line."""
_LEADER = re.compile(r"[.…·]{5,}")
_TYPED_RULE = re.compile(r"[-–—=*~]{8,}|_{30,}")

# The same function with a number as its result, which is faster to get and to compare than a pointer.
_text_object = ctypes.CFUNCTYPE(ctypes.c_void_p, raw.FPDF_TEXTPAGE, ctypes.c_int)(
    ctypes.cast(raw.FPDFText_GetTextObject, ctypes.c_void_p).value or 0
)


class _Run(NamedTuple):
    """What the characters of one text object share."""

    style: Style
    baseline: float
    turns: int
    """Quarter turns to the left."""
    is_symbol: bool


_Character = tuple[str, float, float, _Run]
"""With its left and right."""


def read_page(document: PdfDocument, index: int) -> Page | None:
    """The page, turned so that most of its text is upright. None if it cannot be read."""
    try:
        page = document[index]
        text = page.get_textpage()
    except PdfiumError:
        return None
    words: dict[int, list[Word]] = defaultdict(list)
    frames = [_turned(page.get_bbox(), turns) for turns in range(4)]
    for order, characters in enumerate(_words(text.raw)):
        word, turns = _word(characters, order), characters[0][3].turns
        left, top, right, bottom = frames[turns]
        if word.right > left and word.left < right and top < word.height < bottom:  # the rest is cropped
            words[turns].append(word)
    turns = max(words, key=lambda each: len(words[each]), default=0)
    left, top, right, bottom = frames[turns]
    horizontals, verticals = [], []
    rules, dots = rules_and_dots(page)
    for box in rules:
        x0, y0, x1, y1 = _turned(box, turns)
        if x1 - x0 > y1 - y0:
            horizontals.append(Rule((y0 + y1) / 2 - top, x0 - left, x1 - left))
        else:
            verticals.append(Rule((x0 + x1) / 2 - left, y0 - top, y1 - top))
    page.close()
    upright = words.pop(turns, [])
    upright += _drawn_bullets([_turned(box, turns) for box in dots], upright)
    for word in upright:
        word.left, word.right, word.baseline = word.left - left, word.right - left, word.baseline - top
    horizontals.sort()
    _mark_underlined(upright, horizontals)
    asides = [" ".join(word.text for word in others) for others in words.values()]
    lines = lines_of(_without_leaders(upright))
    return Page(index + 1, right - left, bottom - top, lines, horizontals, verticals, asides)


def read_outline(document: PdfDocument) -> list[tuple[int, str]]:
    """The page number and title of each bookmark."""
    found = []
    for bookmark in islice(document.get_toc(), OUTLINE_MAX):
        target = bookmark.get_dest()
        index = target.get_index() if target else None
        if index is not None:
            try:
                found.append((index + 1, bookmark.get_title()))
            except UnicodeDecodeError:
                continue
    return found


def _turned(box: Box, turns: int) -> Box:
    """Left, top, right and bottom, as a reader of the turned text sees them."""
    x0, y0, x1, y1 = box
    return ((x0, -y1, x1, -y0), (y0, x0, y1, x1), (-x1, y0, -x0, y1), (-y1, -x1, -y0, -x0))[turns]


def _words(text: Any) -> Iterator[list[_Character]]:
    """Runs once for each character, and takes most of the time."""
    box = raw.FS_RECTF()
    get_code, get_box = raw.FPDFText_GetUnicode, raw.FPDFText_GetLooseCharBox
    word: list[_Character] = []
    run = _Run(Style(1), 0, 0, False)
    owner, end, widest = -1, 0.0, 0.0
    for index in range(raw.FPDFText_CountChars(text)):
        code = get_code(text, index)
        character = DIVIDED if code in _DIVIDING_HYPHENS else chr(code) if code < 0x110000 else "\ufffd"
        is_space = character.isspace()
        if is_space and (character not in "\r\n" or not word):
            if word:
                yield from _split(word, widest)
                word, widest = [], 0.0
            continue
        if is_space:  # PDFium also breaks the line at a raised number
            continue
        before = run
        if (found := _text_object(text, index)) != owner:
            owner, run = found, _run(text, index)
        get_box(text, index, box)
        if run.turns:
            left, _, right, _ = _turned((box.left, box.bottom, box.right, box.top), run.turns)
        else:
            left, right = box.left, box.right
        if word and run is not before and _is_apart(before, run, max(left - end, word[-1][1] - right)):
            yield from _split(word, widest)
            word, widest = [], 0.0
        if word and left - end > widest:
            widest = left - end
        word.append(("•" if run.is_symbol else character, left, right, run))
        end = right
    if word:
        yield from _split(word, widest)


def _is_apart(before: _Run, after: _Run, gap: float) -> bool:
    size = max(before.style.size, after.style.size)
    return (
        before.turns != after.turns
        or abs(before.baseline - after.baseline) > 1.3 * SAME_LINE * size
        or gap > size
    )


def _split(word: list[_Character], widest: float) -> Iterator[list[_Character]]:
    """Splits after a bullet, and at spaces that PDFium finds too narrow."""
    if len(word) > 1 and word[0][0] in BULLETS and word[1][0].isalnum():
        yield word[:1]
        word = word[1:]
    size = word[0][3].style.size
    if widest <= WORD_GAP * size or len(word) == 1:
        yield word
        return
    gaps = [after[1] - before[2] for before, after in pairwise(word)]
    usual = median_low(gaps) if len(gaps) > 1 else 0
    wide = WORD_GAP * size + (usual if 0 < usual < size / 2 else 0)
    cuts = [at for at, gap in enumerate(gaps, 1) if gap > wide and not "\u2e80" <= word[at][0] <= "\u9fff"]
    for start, end in pairwise([0, *cuts, len(word)]):
        yield word[start:end]


def _run(text: Any, index: int) -> _Run:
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
    baseline = _turned((x.value, y.value, x.value, y.value), turns)[1]
    return _Run(style, baseline, turns, bool(_SYMBOLS.search(name)))


def _word(characters: list[_Character], order: int) -> Word:
    letters, lefts, rights, runs = zip(*characters, strict=True)
    main = runs[0]
    if main is runs[-1]:
        text = "".join(letters)
    else:
        main = max(runs, key=lambda run: run.style.size)
        text = ""
        for rise, part in groupby(characters, key=lambda each: _rise(each[3], main)):
            piece = "".join(each[0] for each in part)
            text += index_text(piece, is_raised=rise > 0) if rise else piece
    if not text.isascii():  # PDFium gives the two halves of a rare character separately
        text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
    return Word(text, min(lefts), max(rights), main.baseline, main.style, order)


def _rise(run: _Run, main: _Run) -> int:
    """1 for raised, -1 for lowered: a small 9 after 10 is not 109."""
    rise = main.baseline - run.baseline
    if run.style.size >= INDEX_SIZE * main.style.size or abs(rise) < INDEX_RISE * run.style.size:
        return 0
    return 1 if rise > 0 else -1


def _without_leaders(words: list[Word]) -> Iterator[Word]:
    """Rows of dots become gaps, as between the cells of a table. Rules made of characters are left out."""
    for is_dot, group in groupby(words, key=lambda word: word.text == "."):
        run = list(group)
        if is_dot and len(run) > 4:
            continue
        for word in run:
            if _TYPED_RULE.fullmatch(word.text) and not word.style.fixed:
                continue
            leader = _LEADER.search(word.text)
            if not leader or word.style.fixed:
                yield word
                continue
            before, after = word.text[: leader.start()], word.text[leader.end() :]
            letter = min(word.style.size / 2, (word.right - word.left) / len(word.text))
            if before:
                yield Word(
                    before, word.left, word.left + letter * len(before), word.baseline, word.style, word.order
                )
            if after:
                yield Word(
                    after, word.right - letter * len(after), word.right, word.baseline, word.style, word.order
                )


def _mark_underlined(words: list[Word], horizontals: list[Rule]) -> None:
    for word in words if horizontals else ():
        first = bisect_left(horizontals, (word.baseline,))
        end = bisect_left(horizontals, (word.baseline + 0.22 * word.style.size,))
        middle = (word.left + word.right) / 2
        if first < end and any(rule.start < middle < rule.end for rule in horizontals[first:end]):
            word.style = word.style._replace(underlined=True)


def _drawn_bullets(dots: list[Box], words: list[Word]) -> list[Word]:
    """Browsers and slides draw bullets as shapes, left of the first word of the item."""
    bullets = {}
    for left, top, right, bottom in dots if len(dots) <= DOTS_MAX else ():
        middle = (top + bottom) / 2
        near = [
            word
            for word in words
            if 0.1 < (word.baseline - middle) / word.style.size < 0.6 and word.right > left - word.style.size
        ]
        if near:
            first = min(near, key=lambda word: word.left)
            size = first.style.size
            if 0.15 * size < first.left - right < 2 * size and right - left < 0.8 * size:
                bullets[first.order] = Word("•", left, right, first.baseline, first.style, first.order)
    return list(bullets.values())
