"""The beginning of each file as students would get it, in plain lines."""

from __future__ import annotations

import html
import json
import re
import time
from collections.abc import Iterator, Sequence
from itertools import accumulate
from pathlib import PurePosixPath

from bot.course_folder.folder import FolderFile
from bot.pdf_first_pages import CHARACTERS_MAX, PAGES, read_first_pages
from documents import text_files
from documents.archives import Archive, ArchiveError
from documents.student_copy import UNPACKED_BYTES_MAX, CannotCheck, student_file
from protos.limits import FILE_BYTES_MAX
from protos.material_formats import Format, format_of
from protos.shared.text_caches import text_cache

PDF_SECONDS_MAX = 120
"""The time limit for all PDFs of a folder together."""
PDFS_CACHED = 500
WHOLE_PAGES_MAX = 30
WHOLE_CHARACTERS_MAX = 100_000
MARKUP_BYTES_MAX = 2 * 1024 * 1024

_FIRST_PARTS = {
    Format.WORD: ("word/header1.xml", "word/document.xml"),
    Format.SLIDES: tuple(f"ppt/slides/slide{number}.xml" for number in range(1, WHOLE_PAGES_MAX + 1)),
    Format.DOCUMENT: ("content.xml",),
    Format.PRESENTATION: ("content.xml",),
}
_TEXTS = frozenset(
    {Format.MARKDOWN, Format.TEXT, Format.RST, Format.LATEX, Format.HTML, Format.NOTEBOOK, Format.CODE}
)
_NOT_CONTENT = re.compile(r"<(script|style|nav)\b.*?(?:</\1>|\Z)", re.DOTALL)
_PARAGRAPH_END = re.compile(r"</(?:\w+:)?(?:p|h\d?|title|div|li)>")
_LATEX_TITLE = re.compile(r"\\(?:(?:sub)?title|[lcr]head)\b.*")
_LATEX_MARKUP = re.compile(r"\\(?:begin|end|[vh]space\*?|label|\w*style)\{[^{}]*\}|\\[A-Za-z]+\*?|[{}\\~]")


def first_pages(files: Sequence[FolderFile], *, whole: bool = False) -> dict[PurePosixPath, str]:
    """The first text of each file, or the paths in an archive. PDFs that exceed the limits are left out.
    `whole` reads far enough for a sheet of tasks with the solutions at its end."""
    pages, characters = (WHOLE_PAGES_MAX, WHOLE_CHARACTERS_MAX) if whole else (PAGES, CHARACTERS_MAX)
    texts, pdfs = {}, []
    for file in files:
        format_ = format_of(file.path.name)
        if format_ is None or file.size > FILE_BYTES_MAX:
            texts[file.path] = ""
        elif format_ is Format.PDF and (known := _known_text(file.sha256, pages)):
            texts[file.path] = known[0]
        elif format_ is Format.PDF:
            pdfs.append(file)
        else:
            try:
                texts[file.path] = _text(format_, file.read(), characters, whole=whole)
            except (ArchiveError, CannotCheck, ValueError, LookupError, TypeError, RecursionError):
                texts[file.path] = ""  # a broken file is judged by its name
    return texts | dict(_pdf_texts(pdfs, pages, characters))


@text_cache(PDFS_CACHED)
def _known_text(_sha256: str, _pages: int) -> list[str]:
    """A list that gets the PDF's text once it is read. Sync reads the folder again after each answer."""
    return []


def _pdf_texts(
    files: Sequence[FolderFile], pages: int, characters: int
) -> Iterator[tuple[PurePosixPath, str]]:
    deadline = time.monotonic() + PDF_SECONDS_MAX
    while files and time.monotonic() < deadline:
        count = sum(total <= FILE_BYTES_MAX for total in accumulate(file.size for file in files))
        texts = read_first_pages([file.read() for file in files[:count]], pages, characters)
        for file, text in zip(files, texts, strict=False):
            _known_text(file.sha256, pages)[:] = [text]
            yield file.path, text
        files = files[min(count, len(texts) + 1) :]


def _text(format_: Format, content: bytes, characters: int, *, whole: bool) -> str:
    if format_ is Format.ZIP:
        return "\n".join(member.path for member in Archive(content, UNPACKED_BYTES_MAX).members)
    if format_ in _FIRST_PARTS:
        archive = Archive(content, UNPACKED_BYTES_MAX)
        names = _FIRST_PARTS[format_][: 1 if format_ is Format.SLIDES and not whole else None]
        parts = [archive.read_part(name)[:MARKUP_BYTES_MAX] for name in names if name in archive]
        return _without_tags(b"".join(parts).decode(errors="replace"))[:characters]
    if format_ not in _TEXTS:
        return ""
    text = text_files.decode(student_file(format_, content).content).text
    if format_ is Format.NOTEBOOK:
        text = "\n\n".join("".join(cell["source"]) for cell in json.loads(text)["cells"])
    elif format_ is Format.HTML:
        text = _without_tags(_NOT_CONTENT.sub("", text))
    elif format_ is Format.LATEX:
        preamble, _, body = text.rpartition(r"\begin{document}")
        text = "\n".join([*_LATEX_TITLE.findall(preamble), body])
        text = _LATEX_MARKUP.sub(" ", re.sub(r"\\(?:begin\{)?(question|problem|exercise)\b", r"\n\1 1", text))
    return text[:characters]


def _without_tags(markup: str) -> str:
    return html.unescape(re.sub(r"<[^<>]*>", "", _PARAGRAPH_END.sub("\n", markup)))
