"""Tells the user that the encoding of a file was guessed."""

import re
from collections.abc import Iterable
from contextlib import suppress

from bot.core import phrases
from bot.core.i18n import _
from documents.archives import Archive, ArchiveError
from documents.formats import Format, format_of, reader_of
from documents.large_files import Content
from documents.text_files import OF_TEXTS, Decoded, decode, readings, without_control_characters

FILES_NAMED = 5
UNPACKED_BYTES_MAX = 64 * 1024 * 1024
WORDS_SHOWN = 5
SPELLINGS_MAX = 5
CHARACTERS_SEARCHED = 100_000

_NAMES = {"gb18030": "Windows-936", "big5hkscs": "Windows-950", "mac-roman": "Mac Roman"}
_BEYOND_ASCII = re.compile(r"[^\0-\x7f]")
_WORD = re.compile(r"[A-Za-z\x80-\U0010ffff]{1,24}")


def guess_remark(decoded: Decoded) -> str:
    """Names the guessed encoding, and shows words that depend on it. Empty if the encoding is certain."""
    if not decoded.guessed:
        return ""
    return _(
        "The file is not UTF-8, so I guessed {encoding}: {words}. If these letters are wrong, save the file "
        "as UTF-8.",
        encoding=_name_of(decoded.guessed),
        words=", ".join(_telling_words(decoded.text)),
    )


def spellings(content: bytes) -> dict[str, str]:
    """By code page, the words that tell its reading from each of the others. Empty if there is no choice.
    Call it in a thread."""
    found = readings(content)[:SPELLINGS_MAX]
    words = {
        each.guessed: dict.fromkeys(_WORD.findall(without_control_characters(each.text))) for each in found
    }
    telling = {}
    for code_page, own in words.items():
        shown: list[str] = []
        for other in words.values():
            if all(word in other for word in shown):
                shown += [word for word in own if word not in other][:1]
        telling[code_page] = ", ".join(shown) or _name_of(code_page)
    return telling if len(telling) > 1 else {}


def remark_about(content: bytes) -> str:
    """The `guess_remark` for a file. Empty for binary data."""
    try:
        return guess_remark(decode(content))
    except UnicodeDecodeError:
        return ""


def _telling_words(text: str) -> list[str]:
    """The words that together show most of the guessed letters. Similar code pages differ in only a few."""
    first = _BEYOND_ASCII.search(text)
    start = max(first.start() - 24, 0) if first else 0
    found = _WORD.findall(without_control_characters(text[start : start + CHARACTERS_SEARCHED]))
    letters = {word: set(_BEYOND_ASCII.findall(word)) for word in found if not word.isascii()}
    shown: list[str] = []
    while letters and len(shown) < WORDS_SHOWN:
        shown.append(max(letters, key=lambda word: len(letters[word])))
        seen = letters[shown[-1]]
        letters = {word: rest for word, own in letters.items() if (rest := own - seen)}
    return shown


def _name_of(code_page: str) -> str:
    """As editors call it, such as Windows-1250."""
    return _NAMES.get(code_page) or code_page.replace("cp", "Windows-" if code_page in OF_TEXTS else "CP")


def names_remark(code_page: str) -> str:
    """Empty without a code page."""
    if not code_page:
        return ""
    return _(
        "The names of the files are not UTF-8. I read them as {encoding}; please check their letters.",
        encoding=_name_of(code_page),
    )


def is_text_format(name: str) -> bool:
    format_ = format_of(name)
    return format_ is not None and not reader_of(format_).signature


def encoding_remarks(name: str, content: Content) -> list[str]:
    """The remarks on a course file, or on the files in an archive. Call it in a thread."""
    if format_of(name) is Format.ZIP:
        with suppress(ArchiveError):
            return _about_members(content)
    if isinstance(content, bytes) and is_text_format(name) and (remark := remark_about(content)):
        return [remark]
    return []


def _about_members(content: Content) -> list[str]:
    archive = Archive(
        content, UNPACKED_BYTES_MAX, only=lambda path: is_text_format(path) and "__MACOSX/" not in path
    )
    paths, code_page = archive.readable_paths()
    contents = (archive.read(member) for member in archive.members)
    return [*about_several(zip(paths, contents, strict=True)), *filter(None, [names_remark(code_page)])]


def about_several(files: Iterable[tuple[str, bytes]]) -> list[str]:
    """`files` has the path and the content of each file."""
    remarks = [
        f"{phrases.shorten(path)}: {each}" for path, content in files if (each := remark_about(content))
    ]
    return phrases.first_lines(remarks, FILES_NAMED)
