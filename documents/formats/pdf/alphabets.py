"""Bold, calligraphic and other letters of formulas, which mean something else than the plain ones."""

import re
import unicodedata
from collections.abc import Sequence
from contextlib import suppress
from functools import lru_cache

from documents.formats.pdf.formula_rows import SMALLER, SPACE, Sign

BOLD_LETTERS_MAX = 3
"""More bold letters in a row are a word, not a variable."""

_FONTS = {
    "BOLD SCRIPT": r"cmbsy|eusb|lmmathsymbols.*bold",
    "SCRIPT": r"cmsy|lmmathsymbols|[tp]xsys?$|eusm|rsfs",
    "FRAKTUR": r"euf[mb]",
    "DOUBLE-STRUCK": r"msbm|dsrom|bbm|bbold|[tp]xsyb|pazomathblackboard",
    "BOLD": r"cmmib|eurb|.*math.*bold|[rn]?(?:ew)?[tp]xbmi",
}
"""Unicode's name of each alphabet, and how the names of its fonts begin."""


@lru_cache(maxsize=256)
def alphabet_of(font_name: str) -> str:
    """Unicode's name of the font's alphabet, such as "SCRIPT". Empty for plain letters."""
    return next((name for name, fonts in _FONTS.items() if re.match(fonts, font_name, re.IGNORECASE)), "")


def in_alphabet(character: str, alphabet: str) -> str:
    """The character in that alphabet, such as ℝ for R. Unchanged if the alphabet lacks it."""
    if not alphabet or not character.isalnum():
        return character
    letter = re.sub("LATIN |GREEK |LETTER |LUNATE ", "", unicodedata.name(character, ""))
    # Some letters, such as ℝ, are older than their alphabet and have other names.
    for start in (f"MATHEMATICAL {alphabet}", alphabet.replace("FRAKTUR", "BLACK-LETTER")):
        with suppress(KeyError):
            return unicodedata.lookup(f"{start} {letter}")
    return character


def restore_bold_letters(signs: Sequence[Sign]) -> None:
    """Makes bold letters variables if the page has them in a formula. TeX takes them from the font of
    prose."""
    spans = [(start, end) for start, end in _bold_spans(signs) if end - start <= BOLD_LETTERS_MAX]
    texts = {(start, end): "".join(sign.text for sign in signs[start:end]) for start, end in spans}
    in_formulas = {text for span, text in texts.items() if _is_in_formula(signs, *span)}
    for (start, end), text in texts.items():
        if text in in_formulas and (text.isalpha() or text in {"0", "1"}):
            for sign in signs[start:end]:
                sign.text, sign.is_formula = in_alphabet(sign.text, "BOLD"), True


def _bold_spans(signs: Sequence[Sign]) -> list[tuple[int, int]]:
    """The start and end of each bold phrase."""
    spans: list[tuple[int, int]] = []
    for at, sign in enumerate(signs):
        if sign.style.bold and not sign.is_formula:
            continues = spans and spans[-1][1] == at and _is_beside(signs[at - 1], sign, 1.5)
            spans.append((spans.pop()[0] if continues else at, at + 1))
    return spans


def _is_in_formula(signs: Sequence[Sign], start: int, end: int) -> bool:
    """Whether an operator is beside the letters, or an index or a part of a formula touches them."""
    for outer, inner in ((start - 1, start), (end, end - 1)):
        if 0 <= outer < len(signs):
            other, letter = signs[outer], signs[inner]
            if unicodedata.category(other.text) == "Sm" and _is_beside(other, letter, 0.5):
                return True
            is_argument = other.text == "(" and outer > 0 and _is_beside(signs[outer - 1], other, 2 * SPACE)
            is_part = other.is_formula or is_argument or other.size < SMALLER * letter.size
            if is_part and _is_beside(other, letter, 1.5 * SPACE):
                return True
    return False


def _is_beside(one: Sign, other: Sign, gap_max: float) -> bool:
    """Whether the signs are on one line, and less than `gap_max` font sizes apart."""
    size = max(one.size, other.size)
    gap = max(one.left - other.right, other.left - one.right)
    return gap < gap_max * size and abs(one.baseline - other.baseline) < 0.7 * size
