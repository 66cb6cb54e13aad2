"""What the bytes of a file show about its encoding, without a guess.

The students' copy must be the same on every node, so it uses only this module. The results must not change,
because stored files are filtered whenever they are read.
"""

import codecs
import re
from collections.abc import Iterator
from contextlib import suppress

DOUBLE_BYTE = ("cp932", "gb18030", "cp949", "big5hkscs")
"""In these, the second byte of a character can be a sign of ASCII, such as a brace."""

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
_DECLARED = re.compile(
    rb"""(?imx) <(?:meta[^<>]*?charset|\?xml[^<>]*?encoding)\s*=\s*["']?\s*([\w.:-]{1,40})
    | \A(?:.*\n)?[ \t]*\#.*?coding[:=][ \t]*([\w.-]{1,40})
    | ^[ \t]*\\usepackage\[(\w{1,40})\]\{inputenc\}"""
)
"""How HTML, XML, Python and LaTeX name their encoding."""
_DECLARED_WITHIN = 4096
_ASCII = b"\\u0041 +A- <!-- {%#} -->"
_SWITCH_TO_JAPANESE = b"\x1b$"
"""ISO-2022-JP has only bytes of ASCII."""
_BESIDE_LATIN = re.compile(r"(?<=[A-Za-z])[^\0-\x7f](?![^\0-\x7f])|(?<![^\0-\x7f])[^\0-\x7f](?=[A-Za-z])")
_CHARACTERS_PER_BROKEN = 100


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
    return (_SWITCH_TO_JAPANESE in content and _declared(content)) or "utf-8"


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


def asian_readings(content: bytes, stated: str) -> Iterator[tuple[str, str]]:
    """Each encoding with characters of several bytes that the file may have, and its text. `stated` is the
    encoding that the file shows, if any. The result is the same on every machine."""
    if stated == "utf-8" and _SWITCH_TO_JAPANESE in content and content.isascii():
        yield "iso2022_jp_ext", content.decode("iso2022_jp_ext", "replace")
    for code_page in () if stated else DOUBLE_BYTE:
        text = content.decode(code_page, "replace")
        count = len(text) - len(text.encode("ascii", "ignore"))
        # An accent and the byte after it make a single character in a Latin word.
        is_latin = 2 * len(_BESIDE_LATIN.findall(text)) >= count
        if not is_latin and text.count("\ufffd") * _CHARACTERS_PER_BROKEN <= count:
            yield code_page, text
