"""Marks the formulas that are not read: those in bitmap fonts, and those of a long book."""

import re
from collections import Counter, defaultdict
from collections.abc import Sequence
from itertools import groupby

from documents.formats.pdf.layout import Word
from documents.formats.pdf.runs import Run
from documents.formats.pdf.tex_fonts import BULLETS, Family
from documents.model import DOUBTFUL

BITMAP_SIGNS_MAX = 4
"""So few different signs can be bullets and the marks of footnotes."""

_PROSE = re.compile(r"[a-zA-Z]{4}")
_OPERATOR = re.compile(r"[=<>]")

Spelled = tuple[Word, Sequence[tuple[str, Run]]]
"""A word and its characters."""


def mark_unread(words: Sequence[Spelled]) -> None:
    words = [(word, characters) for word, characters in words if word.text not in BULLETS]
    has_formulas = any(run.family.is_mathematical for _word, characters in words for _, run in characters)
    fonts = _bitmap_fonts_of_formulas(words)
    before = None
    for word, characters in words:
        families = {run.family for _, run in characters}
        is_bitmap = any(run.bitmap_font in fonts for _, run in characters)
        is_operator = (has_formulas or Family.BITMAP in families) and _OPERATOR.search(word.text)
        if is_bitmap or is_operator or any(family.is_mathematical for family in families):
            word.text = DOUBTFUL + word.text
        if not is_bitmap:
            before = word if word.text[0].isalpha() else before
        elif before and _can_follow(word, before):
            # A bitmap has no true size or baseline. On a line of its own, its mark would leave its sentence.
            word.baseline, word.style = before.baseline, before.style


def _bitmap_fonts_of_formulas(words: Sequence[Spelled]) -> set[int]:
    """Bitmap fonts have no names. A font for formulas is one in which hardly any word is written."""
    pieces: dict[int, set[str]] = defaultdict(set)
    for _word, characters in words:
        for font, piece in groupby(characters, key=lambda each: each[1].bitmap_font):
            if font:
                pieces[font].add("".join(character for character, _run in piece))
    prose = Counter(font for font, texts in pieces.items() for text in texts if _PROSE.search(text))
    fonts = {font for font, texts in pieces.items() if 10 * prose[font] <= len(texts)}
    signs = {text for font in fonts for text in pieces[font]}
    has_variable = any(re.fullmatch("[a-zA-Z]", text) for text in signs)
    return fonts if has_variable or len(signs) > BITMAP_SIGNS_MAX else set()


def _can_follow(word: Word, before: Word) -> bool:
    return word.left > before.left and abs(word.baseline - before.baseline) < 1.5 * before.style.points
