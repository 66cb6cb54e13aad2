"""Formulas as one line of text."""

from __future__ import annotations

import re

from protos.shared import fences

_WORDS = r"[^$\\\n]{0,2000}?[A-Za-z]{3}[,.;:]? [A-Za-z]{3}|[\d.,]++ (?:or|and|to) "
FORMULA = re.compile(
    r"\$\$([^$]{1,2000})\$\$|\$(?!" + _WORDS + r")([^\s$](?:[^$\n]{0,2000}[^\s$\\])?)\$(?!\w)"
)
"""LaTeX between dollars, but not "$5 or $10", and not words without a command, as in "$USER, from 5$"."""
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
