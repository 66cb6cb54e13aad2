"""Recognises syntax that the student's Python may know, but ours does not."""

from __future__ import annotations

import re
import sys
from itertools import accumulate

_FIELD_CHARACTERS_MAX = 1_000
_STRING_OR_COMMENT = re.compile(
    r"""\#.* | (?P<prefix>(?<![\w"'])[rft]{1,2})?
    (?: (?P<triple>"{3}|'{3}) [\s\S]*? (?:(?P=triple)|\Z)
      | " (?:\\.|[^"\n])* "?
      | ' (?:\\.|[^'\n])* '? )""",
    re.IGNORECASE | re.VERBOSE,
)
_STATEMENTS = {
    (3, 12): r"type \w+ *[=\[]|(?:async def|def|class) \w+\[[^(]*\] *\(|class \w+\[",
    (3, 13): r"(?:type|async def|def|class) \w+\[[^\]]*=",
    (3, 14): r"except\*? [\w.]+ *,",
    (3, 15): r"lazy (?:import|from) ",
}
"""Patterns of statements, by the version that added them."""
_LIFTED_RULES = {
    (3, 12): "f-string expression part cannot",
    (3, 15): "unpacking cannot be used in",
}
"""Python's messages, by the first version that accepts such code."""


def may_need_newer_python(code: str, error: str) -> bool:
    """Reads all of the code, since the parser often blames another line for syntax that it does not know."""
    if any(rule in error for rule in _newer(_LIFTED_RULES)):
        return True
    statements = _STRING_OR_COMMENT.sub("", code)
    if any(re.search(rf"(?m)^[ \t]*(?:{pattern})", statements) for pattern in _newer(_STATEMENTS)):
        return True
    return any(map(_is_newer_string, _STRING_OR_COMMENT.finditer(code)))


def _newer(by_version: dict[tuple[int, int], str]) -> list[str]:
    return [each for version, each in by_version.items() if sys.version_info < version]


def _is_newer_string(string: re.Match[str]) -> bool:
    """A t-string, or an f-string with a line break or its own quotation mark between braces."""
    prefix = (string["prefix"] or "").lower()
    if "t" in prefix:
        return sys.version_info < (3, 14)
    return "f" in prefix and _ends_inside_field(string) and sys.version_info < (3, 12)


def _ends_inside_field(string: re.Match[str]) -> bool:
    """Whether its last brace is closed only after it. If it is never closed, that is an error."""
    if string[0].count("{") <= string[0].count("}"):
        return False
    after = string.string[string.end() : string.end() + _FIELD_CHARACTERS_MAX]
    depths = accumulate(1 if brace == "{" else -1 for brace in re.findall("[{}]", after))
    return -1 in depths
