"""Text files as programs save them. Nodes and bot read every file alike."""

from __future__ import annotations

import codecs
import re
from contextlib import suppress
from dataclasses import dataclass

_FRONT_MATTER = re.compile(
    r"(?:---[ \t]*\n(?:(?!\s*\n).*\n)*?(?:---|\.\.\.)|\+\+\+\n(?=\w+ *=)(?:.*\n)*?\+\+\+)[ \t]*(?:\n|$)"
)
"""Settings in YAML or TOML for the program that makes a page of a Markdown file."""
_TITLE_SETTING = re.compile(r"^title *+[:=](.*)", re.MULTILINE)

_MARKS = (
    (codecs.BOM_UTF8, "utf-8"),
    # Before UTF-16, whose mark is the start of this one.
    (codecs.BOM_UTF32_LE, "utf-32"),
    (codecs.BOM_UTF32_BE, "utf-32"),
    (codecs.BOM_UTF16_LE, "utf-16"),
    (codecs.BOM_UTF16_BE, "utf-16"),
)
UTF_16_STARTS = (
    ("utf-16-le", re.compile(rb"(?:[\t\n\r -~]\0){2}")),
    ("utf-16-be", re.compile(rb"(?:\0[\t\n\r -~]){2}")),
)
"""How UTF-16 without a byte order mark begins."""
_CONTROL = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]")
_WESTERN = "cp1252"
_BEYOND_ASCII = re.compile(rb"[\x80-\xff]")
_LETTER = re.compile(rb"[A-Za-z\x80-\xff]")
_ACCENTED_MAX = 0.3
"""The share of accented letters in Western text. More means that the text is in another alphabet."""


@dataclass(frozen=True, slots=True)
class Decoded:
    text: str
    """Without a byte order mark."""
    guessed: bool
    """The file is not UTF-8 and does not say what it is."""


def decode(content: bytes, declared: str = "") -> Decoded:
    """Reads UTF-8, UTF-16, UTF-32, the `declared` encoding, or else Windows-1252.

    Raises UnicodeDecodeError for other encodings and binary data.
    """
    for mark, encoding in _MARKS:
        if content.startswith(mark):
            return Decoded(content.decode(encoding).removeprefix("\ufeff"), guessed=False)
    for encoding, start in UTF_16_STARTS:
        if start.match(content):
            return Decoded(content.decode(encoding), guessed=False)
    if declared:
        with suppress(LookupError, ValueError):  # a wrong declaration is common, even "undefined"
            return Decoded(content.decode(declared), guessed=False)
    try:
        return Decoded(content.decode("utf-8"), guessed=False)
    except UnicodeDecodeError:
        if len(_BEYOND_ASCII.findall(content)) > _ACCENTED_MAX * len(_LETTER.findall(content)):
            raise
        return Decoded(content.decode(_WESTERN), guessed=True)


def split_front_matter(markdown: str) -> tuple[str, str]:
    """The title in the front matter, if there is one, and the text after the front matter."""
    settings = _FRONT_MATTER.match(markdown)
    if settings is None:
        return "", markdown
    line = _TITLE_SETTING.search(settings[0])
    title = line[1].strip() if line else ""
    is_quoted = title.startswith(("'", '"')) and title.endswith(title[0])
    return title[1:-1].strip() if is_quoted else title, markdown[settings.end() :]


def without_control_characters(text: str) -> str:
    """Removes control characters except tabs and line breaks, and the invisible characters that change the
    direction of text. Programs that show the text could act on them."""
    return _CONTROL.sub("", text)


def decoded(content: bytes) -> str:
    """Raises ValueError if it is no text."""
    return without_control_characters(re.sub(r"\r\n?", "\n", decode(content).text))
