"""The characters and lines of every format."""

import re
import unicodedata
from collections.abc import Sequence

from documents import text_files
from documents.errors import ExtractionError
from documents.model import Section

COLOUR_CODE = re.compile(r"\x1b\[[0-9;?]*[A-Za-z]")
"""The escape sequences of terminals, whose output was pasted or saved."""
LINE_BREAK = re.compile(r"\r\n?|[\u0085\u2028\u2029\v]")
CONTROL = re.compile(r"[\x00-\x08\x0e-\x1f\x7f-\x9f]")
"""All control characters except tab, line feed and form feed."""
INVISIBLE = re.compile(
    "[\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b\u200e\u200f\u202a-\u202e\u2060-\u206f"
    "\u3164\ufeff\uffa0\ufff0-\ufffb\U0001d173-\U0001d17a\U000e0000-\U000e0fff]"
)
"""Soft hyphens, zero-width spaces, fillers, direction overrides and tags, which split words and hide text."""
JOINER = re.compile("(?<![^\x00-\x7f])[\u200c\u200d]|[\u200c\u200d](?![^\x00-\x7f])")
"""Joiners between ASCII characters. In Indic and Persian scripts and in emoji, they are part of the
spelling."""
LIGATURES = str.maketrans({"ﬀ": "ff", "ﬁ": "fi", "ﬂ": "fl", "ﬃ": "ffi", "ﬄ": "ffl", "ﬅ": "ſt", "ﬆ": "st"})
STYLED_LETTERS = re.compile(
    "[\U0001d434-\U0001d467\U0001d6e2-\U0001d71b𝒪]+|[\U0001d400-\U0001d433\U0001d468-\U0001d6a3]{4,}"
)
"""Italic letters, whole words in another style, and the 𝒪 of 𝒪(n), which students search for as O(n). Other
bold and script letters have a meaning of their own."""
SURROGATE = re.compile("[\ud800-\udfff]")
"""Broken PDF font tables produce half characters, which UTF-8 cannot encode."""
SPACE = re.compile(r"[^\S\n\f]+")
KEPT_SPACE = "\ue000"
"""Marks spaces in code, which `clean` keeps."""
BLANK_LINES = re.compile(r"\n\s*\n")

SECTION_LINES = 40


def decode(content: bytes) -> str:
    """The text with line feeds. Raises ExtractionError."""
    try:
        text = text_files.decode(content).text
    except UnicodeDecodeError as error:
        byte = content[error.start]
        raise ExtractionError("NOT_UTF8", byte=f"{byte:02x}", position=error.start) from None
    if "\0" in text:
        raise ExtractionError("NOT_TEXT")
    if not text.strip():
        raise ExtractionError("NO_TEXT")
    return with_line_feeds(text)


def with_line_feeds(text: str) -> str:
    return text.replace("\r\n", "\n").replace("\r", "\n")


def code(text: str) -> str:
    """Marks the spaces of code, so that `clean` keeps the indentation."""
    return text.expandtabs(4).replace(" ", KEPT_SPACE)


def clean(text: str) -> str:
    """Normalises to NFC and line feeds, and removes control and invisible characters. Joins spaces except in
    code."""
    text = SURROGATE.sub("\ufffd", text)
    text = COLOUR_CODE.sub("", LINE_BREAK.sub("\n", text))
    text = INVISIBLE.sub("", CONTROL.sub(" ", text))
    text = JOINER.sub("", text).translate(LIGATURES)
    text = STYLED_LETTERS.sub(lambda letters: unicodedata.normalize("NFKC", letters[0]), text)
    text = SPACE.sub(" ", unicodedata.normalize("NFC", text)).replace(KEPT_SPACE, " ")
    return BLANK_LINES.sub("\n\n", text).strip()


def as_written(content: bytes, _pages: int) -> list[str]:
    """Skims a file whose source is its text. Raises ExtractionError."""
    return [decode(content)]


def plain_sections(lines: Sequence[str], header: str = "") -> list[Section]:
    """Sections of some forty lines. `header` is repeated at the start of each but the first."""
    sections = []
    first = 0
    for number, line in enumerate(lines):
        long_enough = number - first >= SECTION_LINES
        if (long_enough and (header or not line.strip())) or number - first >= 2 * SECTION_LINES:
            sections.append(_plain_section(lines, first, number, header))
            first = number
    sections.append(_plain_section(lines, first, len(lines), header))
    return sections


def _plain_section(lines: Sequence[str], first: int, end: int, header: str) -> Section:
    while first < end and not lines[first].strip():
        first += 1
    shown = [header, *lines[first:end]] if header and first else lines[first:end]
    return Section(f"lines {first + 1}-{max(end, first + 1)}", "", "\n".join(shown))
