"""Tells a formula from a password or an option by its syntax.

Some passwords are well-formed too, such as "Jo+1999". So use this only where a formula is expected.
"""

import re

from bot.core.parsing.stated_passwords import names_password

SYMBOL_LETTERS_MAX = 2
_FUNCTION = re.compile(r"\\[a-zA-Z][a-z]+|\\[,;! ]|(?:arc)?(?:sin|cos|tan)h?|sqrt|exp|log|lim")
_OPERAND = re.compile(r"[^\W_]+")
_TERM = re.compile(r"\d*(?:[^\W\d]\d|[^\W\d]{0,3}|[A-Z]?[a-z]+)")
"""Such as 12, x1, 4ac or speed. Digits and capitals do not alternate with letters, as in a password."""
_NAME = re.compile(rf"[^\W\d_²³]{{{SYMBOL_LETTERS_MAX + 1},}}")
_OPERATOR = r"(?:[<>!=]=|\*\*|->|[-+*/^=<>_.,;±·×÷−≤≥≠≈→])"
_FACTOR = r"[-−±√∫∑∂∇]?(?>(?:x['′]*+)+)[!%°]?"
_EXPRESSION = re.compile(rf"{_FACTOR}(?>(?:{_OPERATOR}{_FACTOR})*)\.?")
"""Each operand is written as x."""
_GROUPS = tuple(
    re.compile(f"{re.escape(opening)}{_EXPRESSION.pattern}{re.escape(closing)}")
    for opening, closing in ("()", "[]", "{}", "||", "$$")
)
_GROUP_DEPTH_MAX = 8
_CALCULATION = re.compile(r"[+*/^=<>\\±·×÷≤≥≠≈]")
"""Hyphens and dots are left out, because they join the words of passphrases."""


def is_formula(line: str) -> bool:
    """Whether the line is a well-formed expression or a list of them, in plain signs or in LaTeX."""
    text = _FUNCTION.sub(" f ", line).replace("`", "")
    signs = _CALCULATION.findall(line)
    if names_password(line) or not signs or not all(map(_TERM.fullmatch, _OPERAND.findall(text))):
        return False
    # "Summer+2024" is well-formed too, so whole words need more evidence.
    is_equation = "=" in signs and len(signs) > 1
    if _NAME.search(text) and not is_equation:
        return False
    shape = "".join(_OPERAND.sub("x", text).split())
    for group in _GROUPS * _GROUP_DEPTH_MAX:
        shape = group.sub("x", shape)
    return _EXPRESSION.fullmatch(shape) is not None
