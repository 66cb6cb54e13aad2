"""Text functions with the same result on every Python: that of Python 3.11, which has Unicode 14.

Each version of Python knows more letters, and nodes can differ in it. So apply uses these functions
instead of those of `str`, `re` and `unicodedata`. Newer characters are kept, but count as symbols. Unicode
guarantees that the case folding and the normal forms of an assigned character never change; all other
properties come from fixed_unicode.json. Changing that file would change how stored entries are applied.
"""

import json
import re
import sys
import unicodedata
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from functools import cache, partial
from pathlib import Path
from typing import Literal

from protos.shared.context_values import ContextValue

TABLES_FILE = Path(__file__).with_suffix(".json")
"""For each property, the characters that have it, as the content of a set in a regular expression."""

_is_fixed: ContextVar[bool] = ContextVar("fixed Unicode", default=True)


def enabled(is_fixed: bool) -> ContextValue[bool]:
    """With False, this module uses the interpreter's tables, as earlier releases did."""
    return ContextValue(_is_fixed, is_fixed)


def _needs_tables(text: str) -> bool:
    return not text.isascii() and _is_fixed.get()


@cache
def _compiled(template: str) -> re.Pattern[str]:
    """Compiles a regular expression in which `[:NAME:]` stands for the characters of a table."""
    tables = json.loads(TABLES_FILE.read_text(encoding="ascii"))
    return re.compile(re.sub(r"\[:([a-z]+):\]", lambda name: tables[name[1]], template))


def _converted(text: str, convert: Callable[[str], str]) -> str:
    """Converts all but the newer characters."""
    if not _needs_tables(text):
        return convert(text)
    return _compiled("[[:assigned:]]+").sub(lambda known: convert(known[0]), text)


def _consists_of(table: str, text: str) -> bool:
    return _compiled(f"[[:{table}:]]+").fullmatch(text) is not None


def casefold(text: str) -> str:
    return text.casefold() if text.isascii() else _converted(text, str.casefold)


def lower(text: str) -> str:
    if "Σ" in text and _needs_tables(text):
        # Sigma has another form at the end of a word, so it depends on the properties of its neighbours.
        final = _compiled("(?<=[[:cased:]])([[:ignorable:]]*+)Σ(?![[:ignorable:]]*+[[:cased:]])")
        text = final.sub(r"\1ς", text).replace("Σ", "σ")
    return _converted(text, str.lower)


def upper(text: str) -> str:
    if not _needs_tables(text):
        return text.upper()
    # An old letter can get a new capital.
    return "".join(each.upper() if _consists_of("assigned", each + each.upper()) else each for each in text)


def normalize(form: Literal["NFC", "NFD", "NFKC", "NFKD"], text: str) -> str:
    return _converted(text, partial(unicodedata.normalize, form))


def without_combining_marks(text: str) -> str:
    return _converted(text, lambda known: "".join(each for each in known if not unicodedata.combining(each)))


def isalpha(text: str) -> bool:
    return _consists_of("alpha", text) if _needs_tables(text) else text.isalpha()


def isdigit(text: str) -> bool:
    return _consists_of("digit", text) if _needs_tables(text) else text.isdigit()


def is_wide(character: str) -> bool:
    """Whether it takes two columns, as Chinese and Japanese characters do."""
    if _needs_tables(character):
        return _consists_of("wide", character)
    return unicodedata.east_asian_width(character) == "W"


_IN_SETS = {r"\w": "[:alnum:]_", r"\d": "[:decimal:]"}
_OUTSIDE_SETS = {
    r"[^\W_]": "[[:alnum:]]",
    r"\w": "[[:alnum:]_]",
    r"\d": "[[:decimal:]]",
    r"\b": "(?:(?<=[[:alnum:]_])(?![[:alnum:]_])|(?<![[:alnum:]_])(?=[[:alnum:]_]))",
}
_BEYOND_LATIN = re.compile(r"[^\x00-\u017f\u2010-\u2027]")
"""All versions agree on the words of Latin text, and the built-in classes find them five times faster."""
_SET_OR_ESCAPE = re.compile(r"\[(?:\\.|[^\]\\])+\]|\\.")


def _with_tables(part: re.Match[str]) -> str:
    if part[0] in _OUTSIDE_SETS:
        return _OUTSIDE_SETS[part[0]]
    return re.sub(r"\\.", lambda escape: _IN_SETS.get(escape[0], escape[0]), part[0])


class Pattern:
    r"""A regular expression in which \w, \d, \b and [^\W_] have a fixed meaning."""

    def __init__(self, pattern: str) -> None:
        r"""Raises ValueError if it has \W, \D or \B, or ignores case."""
        self.pattern = pattern
        self._native = re.compile(pattern)
        self._template = _SET_OR_ESCAPE.sub(_with_tables, pattern)
        if re.search(r"\\[WDB]|\(\?[a-z]*i", self._template):
            raise ValueError(f"{pattern} depends on the Unicode tables of the interpreter")

    def _for(self, text: str, start: int = 0, end: int = sys.maxsize) -> re.Pattern[str]:
        # A word boundary at the start also depends on the character before it.
        if _needs_tables(text) and _BEYOND_LATIN.search(text, max(0, start - 1), end):
            return _compiled(self._template)
        return self._native

    def findall(self, text: str, *bounds: int) -> list[str]:
        return self._for(text, *bounds).findall(text, *bounds)

    def finditer(self, text: str, *bounds: int) -> Iterator[re.Match[str]]:
        return self._for(text, *bounds).finditer(text, *bounds)

    def fullmatch(self, text: str) -> re.Match[str] | None:
        return self._for(text).fullmatch(text)

    def split(self, text: str) -> list[str]:
        return self._for(text).split(text)

    def sub(self, replace: Callable[[re.Match[str]], str], text: str) -> str:
        return self._for(text).sub(replace, text)
