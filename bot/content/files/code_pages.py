"""Tells the user that the encoding of a file was guessed."""

from collections.abc import Iterable
from contextlib import suppress

from bot.core import phrases
from bot.core.i18n import _
from documents.archives import Archive, ArchiveError
from documents.code_pages import name_of
from documents.formats import Format, format_of, reader_of
from documents.large_files import Content
from documents.text_files import guessed_code_page

FILES_NAMED = 5
UNPACKED_BYTES_MAX = 64 * 1024 * 1024


def guess_remark(code_page: str) -> str:
    """Empty without a code page."""
    if not code_page:
        return ""
    return _(
        "The file is not UTF-8. I read it as {encoding}; if letters are wrong, save it as UTF-8.",
        encoding=name_of(code_page),
    )


def names_remark(code_page: str) -> str:
    """Empty without a code page."""
    if not code_page:
        return ""
    return _(
        "The names of the files are not UTF-8. I read them as {encoding}; please check their letters.",
        encoding=name_of(code_page),
    )


def is_text_format(name: str) -> bool:
    format_ = format_of(name)
    return format_ is not None and not reader_of(format_).signature


def encoding_remarks(name: str, content: Content) -> list[str]:
    """The remarks on a course file, or on the files in an archive. Call it in a thread."""
    if format_of(name) is Format.ZIP:
        with suppress(ArchiveError):
            return _about_members(content)
    if isinstance(content, bytes) and is_text_format(name) and (code_page := guessed_code_page(content)):
        return [guess_remark(code_page)]
    return []


def _about_members(content: Content) -> list[str]:
    archive = Archive(
        content, UNPACKED_BYTES_MAX, only=lambda path: is_text_format(path) and "__MACOSX/" not in path
    )
    paths, code_page = archive.readable_paths()
    guesses = (guessed_code_page(archive.read(member)) for member in archive.members)
    return [*about_several(zip(paths, guesses, strict=True)), *filter(None, [names_remark(code_page)])]


def about_several(guesses: Iterable[tuple[str, str]]) -> list[str]:
    """`guesses` has the path of each file, and its guessed code page or an empty text."""
    remarks = [f"{phrases.shorten(path)}: {guess_remark(each)}" for path, each in guesses if each]
    return phrases.first_lines(remarks, FILES_NAMED)
