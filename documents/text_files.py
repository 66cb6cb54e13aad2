"""Text files as programs save them. Nodes and bot read every file alike."""

import codecs
import re
from contextlib import suppress
from dataclasses import dataclass

from documents import code_pages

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
_DECLARED = re.compile(
    rb"""(?imx) <(?:meta[^<>]*?charset|\?xml[^<>]*?encoding)\s*=\s*["']?\s*([\w.:-]{1,40})
    | \A(?:.*\n)?[ \t]*\#.*?coding[:=][ \t]*([\w.-]{1,40})
    | ^[ \t]*\\usepackage\[(\w{1,40})\]\{inputenc\}"""
)
"""How HTML, XML, Python and LaTeX name their encoding."""
_DECLARED_WITHIN = 4096
_ASCII = b"\\u0041 +A- <!-- {%#} -->"


@dataclass(frozen=True, slots=True)
class Decoded:
    text: str
    """Without a byte order mark."""
    guessed: str = ""
    """The code page, if the file is not UTF-8 and does not say what it is. Tell the user."""


def decode(content: bytes) -> Decoded:
    """Reads UTF-8, UTF-16, UTF-32, the encoding that the file declares, or else the likely code page.

    Raises UnicodeDecodeError for binary data.
    """
    if encoding := stated_encoding(content):
        return Decoded(content.decode(encoding).removeprefix("\ufeff"))
    code_page = code_pages.guess(content) or "utf-8"  # which fails, and names the first wrong byte
    return Decoded(content.decode(code_page), code_page)


def stated_encoding(content: bytes) -> str:
    """The encoding that the file shows or declares. Empty if it would have to be guessed."""
    for mark, encoding in _MARKS:
        if content.startswith(mark):
            return encoding
    for encoding, start in UTF_16_STARTS:
        if start.match(content):
            return encoding
    try:
        # An editor that saves a file as UTF-8 leaves its declaration as it is.
        content.decode("utf-8")
    except UnicodeDecodeError:
        return _declared(content)
    return (code_pages.SWITCH_TO_JAPANESE in content and _declared(content)) or "utf-8"


def _declared(content: bytes) -> str:
    """The declaration was read as ASCII, so its encoding must not give ASCII another meaning."""
    if found := _DECLARED.search(content[:_DECLARED_WITHIN]):
        with suppress(LookupError, ValueError):  # a wrong declaration is common, even "undefined"
            name = codecs.lookup(found[found.lastindex or 1].decode()).name
            # As in browsers: such files have the quotation marks of Windows.
            encoding = "cp1252" if name == "iso8859-1" else name
            if _ASCII.decode(encoding) == _ASCII.decode():
                content.decode(encoding)
                return encoding
    return ""


def guessed_code_page(content: bytes) -> str:
    """Empty if the encoding is certain, or the content is no text."""
    try:
        return decode(content).guessed
    except UnicodeDecodeError:
        return ""


def readable(content: bytes) -> str:
    """Like `decode`, but what cannot be read is replaced."""
    try:
        return decode(content).text
    except UnicodeDecodeError:
        return content.decode(errors="replace")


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
