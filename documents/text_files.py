"""Text files as programs save them. Nodes and bot read every file alike."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

lazy import chardet

from documents.encodings import DOUBLE_BYTE, stated_encoding

OF_TEXTS = (*(f"cp{number}" for number in (*range(1250, 1259), 874)), "mac-roman", *DOUBLE_BYTE)
"""The code pages in which Windows and Excel on a Mac save text."""
OF_FILE_NAMES = (*(f"cp{number}" for number in (437, 850, 852, 857, 866, 737, 862, 874)), *DOUBLE_BYTE)
"""The code pages in which Windows writes the names in a zip archive."""

_FRONT_MATTER = re.compile(
    r"(?:---[ \t]*\n(?:(?!\s*\n).*\n)*?(?:---|\.\.\.)|\+\+\+\n(?=\w+ *=)(?:.*\n)*?\+\+\+)[ \t]*(?:\n|$)"
)
"""Settings in YAML or TOML for the program that makes a page of a Markdown file."""
_TITLE_SETTING = re.compile(r"^title *+[:=](.*)", re.MULTILINE)
_CONTROL = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]")


@dataclass(frozen=True, slots=True)
class Decoded:
    text: str
    """Without a byte order mark."""
    guessed: str = ""
    """The code page, if the file is not UTF-8 and does not say what it is. Tell the user."""


def decode(content: bytes, code_pages: Sequence[str] = OF_TEXTS) -> Decoded:
    """Reads the encoding that the file states, or else the one of `code_pages` that chardet guesses.

    Raises UnicodeDecodeError for binary data.
    """
    if encoding := stated_encoding(content):
        return Decoded(content.decode(encoding).removeprefix("\ufeff"))
    found = chardet.detect(
        content,
        max_bytes=len(content),
        include_encodings=code_pages,
        no_match_encoding=None,
        compat_names=False,
    )
    guessed = found["encoding"] or "utf-8"  # which fails, and names the first wrong byte
    return Decoded(content.decode(guessed), guessed)


def readings(content: bytes) -> list[Decoded]:
    """The different texts that the file may have, for a person to choose from. Chardet's guess is first."""
    if stated_encoding(content):
        return []
    found = chardet.detect_all(
        content,
        ignore_threshold=True,
        max_bytes=len(content),
        include_encodings=OF_TEXTS,
        no_match_encoding=None,
        compat_names=False,
    )
    texts: dict[str, Decoded] = {}
    for code_page in filter(None, (each["encoding"] for each in found)):
        text = content.decode(code_page, "replace")
        texts.setdefault(text, Decoded(text, code_page))
    return list(texts.values())


def readable(content: bytes) -> str:
    """Like `decode`, but what cannot be read is replaced."""
    try:
        return decode(content).text
    except UnicodeDecodeError:
        return content.decode(stated_encoding(content) or "utf-8", "replace").removeprefix("\ufeff")


def readable_start(content: bytes, bytes_max: int) -> str:
    """Cuts after a line, because UTF-8 with half a character would be taken for a code page."""
    start = content[:bytes_max]
    return readable(start if len(start) < bytes_max else start.rpartition(b"\n")[0] or start)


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
