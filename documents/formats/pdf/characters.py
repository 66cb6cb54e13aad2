"""Reads the words, rules and outline of a PDF with PDFium."""

import re
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import groupby, islice, pairwise
from statistics import median_low
from typing import Any

from pypdfium2 import PdfDocument, PdfiumError, PdfPage, raw

from documents.formats.pdf.formulas import Formulas, read_formulas
from documents.formats.pdf.layout import DIVIDED, SAME_LINE, Page, Rule, Style, Word, lines_of, split_at
from documents.formats.pdf.runs import Run, run_at, runs_of, text_object, turned
from documents.formats.pdf.shapes import Box, rules_and_dots
from documents.formats.pdf.tex_fonts import Family
from documents.formats.pdf.unread_formulas import mark_unread
from documents.formulas.markup import index_text
from documents.layout import BULLETS

WORD_GAP = 0.1
"""The gap that separates words, in font sizes beyond the usual gap between letters."""
INDEX_SIZE = 0.85
"""The size of a raised or lowered number, relative to its word."""
INDEX_RISE = 0.1
DOTS_MAX = 150
"""More dots on a page are a drawing, not bullets."""
OUTLINE_MAX = 5_000

_DIVIDING_HYPHENS = (0x2, 0xFFFE)
"""PDFium's marks for a hyphen at the end of a line."""
_LIGATURES = ("fi", "fl")
"""In a PDF that a browser has printed, their boxes end with their ink, so a narrow gap follows."""
_UNNAMED = "\x01"
"""Stands for a sign that a bitmap font has at the position of white space, so that it is marked as
doubtful."""
_LEADER = re.compile(r"[.…·]{5,}")
_TYPED_RULE = re.compile(r"[-–—=*~]{8,}|_{30,}")

_Character = tuple[str, float, float, Run, int]
"""A character, its left and right edge, its run, and its number on the page."""


def read_page(document: PdfDocument, index: int, *, with_formulas: bool = True) -> Page | None:
    """The page, turned so that most of its text is upright. None if it cannot be read. Formulas that are
    not read are marked as doubtful."""
    try:
        page = document[index]
        text = page.get_textpage()
    except PdfiumError:
        return None
    frames = [turned(page.get_bbox(), turns) for turns in range(4)]
    words, bars = _words_by_turns(page, text.raw, frames, with_formulas=with_formulas)
    turns = max(words, key=lambda each: len(words[each]), default=0)
    left, top, right, bottom = frames[turns]
    horizontals, verticals = [], []
    rules, dots = rules_and_dots(page)
    for box in rules:
        x0, y0, x1, y1 = turned(box, turns)
        if x1 - x0 > y1 - y0:
            if Rule((y0 + y1) / 2, x0, x1) not in bars:
                horizontals.append(Rule((y0 + y1) / 2 - top, x0 - left, x1 - left))
        else:
            verticals.append(Rule((x0 + x1) / 2 - left, y0 - top, y1 - top))
    page.close()
    upright = words.pop(turns, [])
    upright += _drawn_bullets([turned(box, turns) for box in dots], upright)
    for word in upright:
        word.left, word.right, word.baseline = word.left - left, word.right - left, word.baseline - top
    horizontals.sort()
    _mark_underlined(upright, horizontals)
    asides = [" ".join(word.text for word in others) for others in words.values()]
    lines = lines_of(_without_leaders(upright))
    return Page(index + 1, right - left, bottom - top, lines, horizontals, verticals, asides, turns=turns)


def _words_by_turns(
    page: PdfPage, text: Any, frames: list[Box], *, with_formulas: bool
) -> tuple[dict[int, list[Word]], set[Rule]]:
    """The words inside the page's frame, by their quarter turns, and the rules that are parts of formulas."""
    runs = runs_of(text)
    formulas = read_formulas(page, text, runs) if with_formulas else Formulas()
    found = [(word, 0) for word in formulas.words]
    others = [(_word(characters), characters) for characters in _words(text, runs, formulas.characters)]
    if any(run.family is not Family.TEXT for run in runs.values()):
        mark_unread([(word, [(each[0], each[3]) for each in characters]) for word, characters in others])
    found += [(word, characters[0][3].turns) for word, characters in others]
    words: dict[int, list[Word]] = defaultdict(list)
    for order, (word, turns) in enumerate(sorted(found, key=lambda each: each[0].order)):
        word.order = order
        left, top, right, bottom = frames[turns]
        if word.right > left and word.left < right and top < word.height < bottom:
            words[turns].append(word)
    return words, formulas.bars


def read_outline(document: PdfDocument) -> list[tuple[int, str]]:
    """The page number and title of each bookmark."""
    found = []
    for bookmark in islice(document.get_toc(), OUTLINE_MAX):
        target = bookmark.get_dest()
        index = target.get_index() if target else None
        if index is not None:
            with suppress(UnicodeDecodeError):
                found.append((index + 1, bookmark.get_title()))
    return found


def _words(text: Any, runs: dict[int, Run], skipped: set[int]) -> Iterator[Sequence[_Character]]:
    """Groups the characters into words. This loop takes most of the time of reading a PDF."""
    box = raw.FS_RECTF()
    get_code, get_box = raw.FPDFText_GetUnicode, raw.FPDFText_GetLooseCharBox
    word: list[_Character] = []
    run = Run(Style(1), 0, 0, False)
    owner, end, widest = -1, 0.0, 0.0
    for index in range(raw.FPDFText_CountChars(text)):
        code = ord(" ") if index in skipped else get_code(text, index)
        character = DIVIDED if code in _DIVIDING_HYPHENS else chr(code) if code < 0x110000 else "\ufffd"
        is_space = character.isspace()
        if is_space and character != " " and _is_bitmap(text, index, runs):
            character, is_space = _UNNAMED, False
        if is_space:
            if word and character not in "\r\n":  # PDFium also breaks the line at a raised number
                yield from _split(word, widest)
                word, widest = [], 0.0
            continue
        before = run
        if (found := text_object(text, index)) != owner:
            owner, run = found, runs.get(found) or run_at(text, index)
        get_box(text, index, box)
        if run.turns:
            left, _, right, _ = turned((box.left, box.bottom, box.right, box.top), run.turns)
        else:
            left, right = box.left, box.right
        if word and run is not before and _is_apart(before, run, max(left - end, word[-1][1] - right)):
            yield from _split(word, widest)
            word, widest = [], 0.0
        if word and left - end > widest:
            widest = left - end
        word.append(("•" if run.is_symbol else character, left, right, run, index))
        end = right
    if word:
        yield from _split(word, widest)


def _is_bitmap(text: Any, index: int, runs: dict[int, Run]) -> bool:
    run = runs.get(text_object(text, index))
    return run is not None and run.family is Family.BITMAP and not raw.FPDFText_IsGenerated(text, index)


def _is_apart(before: Run, after: Run, gap: float) -> bool:
    size = max(before.style.size, after.style.size)
    return (
        before.turns != after.turns
        or abs(before.baseline - after.baseline) > 1.3 * SAME_LINE * size
        or gap > size
    )


def _split(word: list[_Character], widest: float) -> Iterator[Sequence[_Character]]:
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
    letters = "".join(each[0] for each in word)
    yield from split_at(word, [at for at in cuts if not letters.endswith(_LIGATURES, 0, at)])


def _word(characters: Sequence[_Character]) -> Word:
    letters, lefts, rights, runs, numbers = zip(*characters, strict=True)
    main = runs[0]
    if main is runs[-1]:
        text = "".join(letters)
    else:
        main = max(runs, key=lambda run: run.style.size)
        text = ""
        for rise, part in groupby(characters, key=lambda each: _rise(each[3], main)):
            piece = "".join(each[0] for each in part)
            text += index_text(piece, text, is_raised=rise > 0) if rise else piece
    if not text.isascii():  # PDFium gives the two halves of a rare character separately
        text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
    return Word(text, min(lefts), max(rights), main.baseline, main.style, numbers[0])


def _rise(run: Run, main: Run) -> int:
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
                yield replace(word, text=before, right=word.left + letter * len(before), is_formula=False)
            if after:
                yield replace(word, text=after, left=word.right - letter * len(after), is_formula=False)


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
