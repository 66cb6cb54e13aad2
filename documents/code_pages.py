"""Guesses the code page of bytes that are not UTF-8. Whoever shows the result says that it is a guess."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice

lazy import chardet

from documents.western_spelling import odd_share

DOUBLE_BYTE = ("cp932", "gb18030", "cp949", "big5hkscs")
"""In these, the second byte of a character can be a sign of ASCII, such as a brace."""
OF_TEXTS = ("cp1252", *(f"cp{number}" for number in (1250, 1251, *range(1253, 1259), 874)), *DOUBLE_BYTE)
"""Those in which Windows saves text. The first is the most common."""
OF_FILE_NAMES = ("cp437", *(f"cp{number}" for number in (850, 852, 857, 866, 737, 862, 874)), *DOUBLE_BYTE)
"""Those in which Windows writes the names in a zip archive."""

SAMPLE_LINES = 500
COMMON_WEIGHT = 1.3
"""Western names fit several code pages about equally well. The fewer accents, the more is added."""
FEW_ODD_WORDS, MANY_ODD_WORDS = 0.08, 0.25
"""Shares of the words beyond ASCII. With few, a text is Western. With many, another code page wins a tie."""
SWITCH_TO_JAPANESE = b"\x1b$"
"""ISO-2022-JP has only bytes of ASCII."""
OTHER_ALPHABET_BYTES_MIN = 4

_LATIN = frozenset(f"cp{number}" for number in (1250, 1252, 1254, 1257, 1258, 437, 850, 852, 857))
_NAMES = {"gb18030": "Windows-936", "big5hkscs": "Windows-950"}
_REST_OF_LINE = re.compile(rb"[^\r\n]{1,200}[^\0-/]{0,2000}")
"""A long line is cut after a word, so that no character is cut in two."""
_CONTROL = re.compile(rb"[\x00-\x08\x0e-\x19\x1c-\x1f]")
_BEYOND_ASCII = re.compile(rb"[\x80-\xff]")
_ALONE = re.compile(rb"(?<![\x80-\xff])[\x80-\xff](?![\x80-\xff])")
_LETTER = re.compile(rb"[A-Za-z\x80-\xff]")
_BESIDE_LATIN = re.compile(r"(?<=[A-Za-z])[^\0-\x7f](?![^\0-\x7f])|(?<![^\0-\x7f])[^\0-\x7f](?=[A-Za-z])")
_CHARACTERS_PER_BROKEN = 100
_ACCENTED_MAX = 0.3
"""The share of accented letters in Western text."""


def guess(content: bytes, among: Sequence[str] = OF_TEXTS) -> str | None:
    """The most likely code page that has all the characters. None for binary data."""
    sample = b"\n".join(islice(_lines_beyond_ascii(content), SAMPLE_LINES))
    count = len(_BEYOND_ASCII.findall(sample))
    odd = odd_share(sample) if among[0] == OF_TEXTS[0] else None
    weight = 1 - odd / 4 if odd and odd >= MANY_ODD_WORDS else COMMON_WEIGHT + 2 / max(count, 1)
    likely = [] if _CONTROL.search(content) else _ranked(sample, among, weight)
    if count < OTHER_ALPHABET_BYTES_MIN:
        likely = [each for each in likely if each in _LATIN]
    elif 2 * len(_ALONE.findall(sample)) > count:  # another alphabet has whole words of such bytes
        likely.sort(key=lambda each: each not in _LATIN)
    if likely and odd is not None and odd < FEW_ODD_WORDS:
        likely.insert(0, among[0])
    if not likely and len(_BEYOND_ASCII.findall(content)) <= _ACCENTED_MAX * len(_LETTER.findall(content)):
        likely = [among[0]]
    for code_page in likely:
        with suppress(UnicodeDecodeError):
            content.decode(code_page)
            return code_page
    return None


def asian_readings(content: bytes, stated: str) -> Iterator[tuple[str, str]]:
    """Each encoding with characters of several bytes that the file may have, and its text. `stated` is the
    encoding that the file shows, if any. The result is the same on every machine."""
    if stated == "utf-8" and SWITCH_TO_JAPANESE in content and content.isascii():
        yield "iso2022_jp_ext", content.decode("iso2022_jp_ext", "replace")
    for code_page in () if stated else DOUBLE_BYTE:
        text = content.decode(code_page, "replace")
        count = len(text) - len(text.encode("ascii", "ignore"))
        # An accent and the byte after it make a single character in a Latin word.
        is_latin = 2 * len(_BESIDE_LATIN.findall(text)) >= count
        if not is_latin and text.count("\ufffd") * _CHARACTERS_PER_BROKEN <= count:
            yield code_page, text


def _lines_beyond_ascii(content: bytes) -> Iterator[bytes]:
    """Markup, times and numbers would outweigh the few words that tell."""
    end = 0
    while (byte := _BEYOND_ASCII.search(content, end)) and (
        rest := _REST_OF_LINE.match(content, byte.start())
    ):
        yield content[max(end, rest.start() - 200) : rest.end()].rpartition(b"\n")[2]
        end = rest.end()


def _ranked(sample: bytes, among: Sequence[str], weight_of_first: float) -> list[str]:
    found = chardet.detect_all(
        sample, ignore_threshold=True, include_encodings=among, no_match_encoding=among[0], compat_names=False
    )
    scores = {str(each["encoding"]): each["confidence"] for each in found if each["encoding"] in among}
    return sorted(scores, key=lambda each: -scores[each] * (weight_of_first if each == among[0] else 1))


def name_of(code_page: str) -> str:
    """As editors call it, such as Windows-1250."""
    return _NAMES.get(code_page) or code_page.replace("cp", "Windows-" if code_page in OF_TEXTS else "CP")
