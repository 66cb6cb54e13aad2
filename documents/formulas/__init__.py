"""Formulas as one line of text."""

import re

_WORDS = r"[^$\\\n]{0,2000}?[A-Za-z]{3}[,.;:]? [A-Za-z]{3}|[\d.,]++ (?:or|and|to) "
FORMULA = re.compile(
    r"\$\$([^$]{1,2000})\$\$|\$(?!" + _WORDS + r")([^\s$](?:[^$\n]{0,2000}[^\s$\\])?)\$(?!\w)"
)
"""LaTeX between dollars, but not "$5 or $10", and not words without a command, as in "$USER, from 5$"."""
