"""Reads the lines of a page that have formulas: "√a", "(1/2)", "x_{i+1}", "∑_{k=1}^n"."""

import ctypes
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from operator import itemgetter
from typing import Any

from pypdfium2 import PdfPage, raw

from documents.formats.pdf.alphabets import in_alphabet, restore_bold_letters
from documents.formats.pdf.formula_rows import AXIS, OPERATORS, Sign, rows_of, word_text, words_of
from documents.formats.pdf.formula_signs import assembled
from documents.formats.pdf.layout import DIVIDED, RELATIONS, Rule, Word
from documents.formats.pdf.runs import Run, text_object
from documents.formats.pdf.shapes import drawing_order
from documents.formats.pdf.tex_fonts import BULLETS, UNKNOWN, Family, decoded, keeps_positions

_CENTRED = frozenset("()[]{}⟨⟩⌊⌋⌈⌉|‖⎛⎝⎡⎣⎧⎩⎞⎠⎤⎦⎫⎭⎪") | {UNKNOWN}
_LIKE_BULLETS = frozenset("⇒→−·∗")


@dataclass(slots=True)
class Formulas:
    words: list[Word] = field(default_factory=list)
    characters: set[int] = field(default_factory=set)
    """The numbers of the characters in these words."""
    bars: set[Rule] = field(default_factory=set)


def read_formulas(page: PdfPage, text: Any, runs: Mapping[int, Run]) -> Formulas:
    """Finds nothing on a page without fonts of TeX or for mathematics. `runs` is the result of `runs_of`."""
    if {run.family for run in runs.values()} <= {Family.TEXT, Family.BITMAP}:
        return Formulas()
    places, rules = drawing_order(page)
    has_positions = keeps_positions(_producer(page))
    drawn: list[tuple[int, Sign | Rule]] = [*rules]
    drawn += [(places.get(owner, 0), sign) for owner, sign in _signs(text, runs, has_positions=has_positions)]
    items = [item for _place, item in sorted(drawn, key=itemgetter(0))]
    restore_bold_letters([item for item in items if isinstance(item, Sign)])
    signs, bars = assembled(items)
    found = Formulas(bars=bars)
    for row in rows_of(_with_level_logos(signs)):
        if any(sign.is_formula for sign in row):
            found.words += _words(row)
            found.characters.update(number for sign in row for number in sign.characters)
    return found


def _producer(page: PdfPage) -> str:
    try:
        return str(page.pdf.get_metadata_value("Producer"))
    except UnicodeDecodeError:
        return UNKNOWN


def _signs(text: Any, runs: Mapping[int, Run], *, has_positions: bool) -> Iterator[tuple[int, Sign]]:
    """The upright characters, each with the address of its text object."""
    box = raw.FS_RECTF()
    left, right, bottom, top, x, y = (ctypes.c_double() for _ in range(6))
    follows_space = False
    for index in range(raw.FPDFText_CountChars(text)):
        owner, code = text_object(text, index), min(raw.FPDFText_GetUnicode(text, index), 0x10FFFF)
        run, character = runs.get(owner), chr(code)
        if 0xDC00 <= code <= 0xDFFF:
            continue
        numbers = (index, index + 1) if 0xD800 <= code < 0xDC00 else (index,)
        if len(numbers) > 1:  # PDFium gives the two halves of a rare character separately
            low_half = raw.FPDFText_GetUnicode(text, index + 1)
            character = chr(0x10000 + (code & 0x3FF) * 0x400 + (low_half & 0x3FF))
        raw.FPDFText_GetCharBox(text, index, left, right, bottom, top)
        is_formula = run is not None and run.family.is_mathematical
        # TeX's fonts have signs at the positions of white space.
        is_drawn = is_formula and top.value - bottom.value > 0.5 and not raw.FPDFText_IsGenerated(text, index)
        if run is None or run.turns or (character.isspace() and not is_drawn):
            follows_space = True
            continue
        if raw.FPDFText_IsHyphen(text, index):
            character = DIVIDED
        elif is_formula:
            is_unicode = not raw.FPDFText_HasUnicodeMapError(text, index)
            character = decoded(character, run.family, is_unicode=is_unicode, has_position=has_positions)
        elif run.family is not Family.BITMAP and not character.isprintable():
            character = UNKNOWN
        raw.FPDFText_GetLooseCharBox(text, index, box)
        raw.FPDFText_GetCharOrigin(text, index, x, y)
        if is_formula and character in "φϕ":  # Programs swap their names. Only one is tall.
            character = "ϕ" if top.value - y.value > 0.57 * run.style.size else "φ"
        is_tall = top.value - bottom.value > 1.1 * run.style.size or run.family is Family.LARGE_SIGNS
        is_centred = is_formula and (character in OPERATORS or (is_tall and character in _CENTRED))
        baseline = AXIS * run.style.size - (top.value + bottom.value) / 2 if is_centred else -y.value
        is_doubtful = character == UNKNOWN
        sign = Sign(
            "•" if run.is_symbol else in_alphabet(character, run.alphabet),
            *(x.value if box.right > x.value else box.left, box.right, -top.value, -bottom.value),
            baseline,
            run.style,
            numbers,
            is_formula=(is_formula and character not in BULLETS) or is_doubtful,
            is_centred=is_centred,
            is_doubtful=is_doubtful,
            follows_space=follows_space,
        )
        yield owner, sign
        follows_space = False


def _with_level_logos(signs: Sequence[Sign]) -> list[Sign]:
    """The raised A and the lowered E in the logos of LaTeX and TeX are no formula."""
    level = list(signs)
    prose = "".join(" " if sign.is_formula else sign.text[0] for sign in signs)
    for logo in re.finditer("(?:LA)?TEX", prose):
        start, end = logo.span()
        for at in range(start, end):
            level[at] = replace(signs[at], baseline=signs[start].baseline, follows_space=at == start)
    return level


def _words(row: Sequence[Sign]) -> Iterator[Word]:
    main = max(row, key=lambda sign: (not sign.is_centred, sign.size))
    words = words_of(_with_ellipses(row))
    if len(words) > 1 and word_text(words[0]) in _LIKE_BULLETS:
        # With a space after it, the operator would become the dash of a list.
        words[:2] = [[*words[0], *words[1]]]
    for at, word in enumerate(words):
        style = next((sign.style for sign in word if not sign.is_centred), main.style)
        left, right = word[0].left, max(sign.right for sign in word)
        if word_text(word) in RELATIONS:  # The wide gaps around an aligned "=" make no table.
            left = max(left - style.size, words[at - 1][-1].right) if at else left
            right = min(right + style.size, words[at + 1][0].left) if at + 1 < len(words) else right
        is_formula = any(sign.is_formula for sign in word)
        yield Word(word_text(word), left, right, main.baseline, style, min(word[0].characters), is_formula)


def _with_ellipses(row: Sequence[Sign]) -> list[Sign]:
    """Three separate dots would end a sentence in the middle of a formula."""
    signs: list[Sign] = []
    for sign in row:
        signs.append(sign)
        if sign.is_formula and [each.text for each in signs[-3:]] in (["."] * 3, ["·"] * 3):
            signs[-3:] = [replace(signs[-3], text="⋯", right=sign.right)]
    return signs
