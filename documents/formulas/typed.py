"""Tells formulas from code and prices in what people type, so that the page and the PDF agree."""

import re

from documents import fences
from documents.formulas import FORMULA

_CODE = rf"{fences.TYPED_BLOCK}|`[^`\n]*`|^(?: {{4}}|\t).*"
_NO_FORMULA = r"\\\$|(?<=\w)\$(?![$_^\\])"
"""An escaped dollar, or one that ends a word, as in "5$"."""
_FORMULA_OR_CODE = re.compile(rf"{_CODE}|{_NO_FORMULA}|(?P<formula>{FORMULA.pattern})(?![({{])", re.MULTILINE)
"""A bracket follows the dollar in a shell's "$(date)$(pwd)"."""


def typed_formulas(text: str) -> list[tuple[int, int]]:
    """Returns where the formulas of a comment or a message begin and end. Code has none."""
    return (
        [found.span() for found in _FORMULA_OR_CODE.finditer(text) if found["formula"]] if "$" in text else []
    )
