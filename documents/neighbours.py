"""Finds parts that only another file hides: a linked style sheet, or a preamble of LaTeX.

The nodes filter each file alone, so students would get these parts.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial

from documents import worker
from documents.addresses import find_by_path, path_key
from documents.errors import CannotCheck, ExtractionError
from documents.formats import Format, format_of
from documents.student_copy import student_file
from documents.text_files import readable
lazy from documents.hidden.css import first_hidden_by

PAGES_PER_JOB = 20
"""A job parses its style sheet once, which can take longer than matching a page."""
_EXCLUDED_ENVIRONMENT = re.compile(rb"\\exclude(?:comment|version)\{(\w+)\}")
_DEFINED_ENVIRONMENT = re.compile(rb"\\(?:(?:re)?newenvironment|NewEnviron|RenewEnviron)\{(\w+)\}")
_ENVIRONMENT = re.compile(rb"\\begin\{(\w+)\}")
_SHEET_ADDRESS = re.compile(r"(?<![\w./%-])[\w./%-]{1,200}\.css\b")

Files = Mapping[str, Callable[[], bytes]]
"""What reads each file, by its path."""


def may_hide_parts_of_others(name: str) -> bool:
    return name.lower().endswith((".css", ".tex", ".sty", ".cls"))


def hidden_by_neighbours(files: Files) -> Iterator[tuple[str, str, str]]:
    """The path of each such file, the name of the part, and the path of the file that hides it."""
    yield from _hidden_by_preambles(files)
    yield from _hidden_by_sheets(files)


def _hidden_by_sheets(files: Files) -> Iterator[tuple[str, str, str]]:
    sheets = {path_key(path): path for path in files if path.lower().endswith(".css")}
    pages_of = defaultdict(list)
    for page in files if sheets else ():
        if format_of(page) in {Format.HTML, Format.MARKDOWN}:
            addresses = _SHEET_ADDRESS.findall(readable(files[page]()))
            for sheet in filter(
                None, dict.fromkeys(find_by_path(each, (), page, sheets) for each in addresses)
            ):
                pages_of[sheet].append(page)
    for sheet, pages in pages_of.items():
        for batch in (pages[at : at + PAGES_PER_JOB] for at in range(0, len(pages), PAGES_PER_JOB)):
            try:
                tags = worker.run(partial(_first_hidden, files[sheet](), [files[page]() for page in batch]))
            except ExtractionError:
                tags = ["…"] * len(batch)
            yield from ((page, tag, sheet) for page, tag in zip(batch, tags, strict=True) if tag)


def _first_hidden(sheet: bytes, pages: Sequence[bytes]) -> list[str]:
    return [first_hidden_by(readable(sheet), readable(page)) for page in pages]


def _dropped_by(source: bytes) -> list[bytes]:
    """The environments that it defines, and whose content the filter then removes."""
    preamble = source.partition(rb"\begin{document}")[0].partition(rb"\endinput")[0]
    names = _DEFINED_ENVIRONMENT.findall(preamble)
    uses = b"".join(b"\n\\begin{%b}\ninside %b.\n\\end{%b}" % (name, name, name) for name in names)
    with suppress(CannotCheck):
        shown = student_file(Format.LATEX, preamble + uses).content if names else b""
        return [name for name in names if b"inside %b." % name not in shown]
    return names


def _hidden_by_preambles(files: Files) -> Iterator[tuple[str, str, str]]:
    sources = {
        path: read() for path, read in files.items() if path.lower().endswith((".tex", ".sty", ".cls"))
    }
    excluded_by = {
        name: path for path, source in sources.items() for name in _EXCLUDED_ENVIRONMENT.findall(source)
    }
    excluded_by = {name: path for path in sources for name in _dropped_by(sources[path])} | excluded_by
    for path, source in sources.items():
        if excluded_by.keys().isdisjoint(_ENVIRONMENT.findall(source)):
            continue
        with suppress(CannotCheck):  # students cannot download such a file
            for name in dict.fromkeys(_ENVIRONMENT.findall(student_file(Format.LATEX, source).content)):
                if excluded_by.get(name, path) != path:
                    yield path, name.decode(), excluded_by[name]
