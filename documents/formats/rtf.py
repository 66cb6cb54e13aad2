"""Formats that are text inside: notebooks, subtitles, reStructuredText and RTF."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from itertools import groupby

from docutils.core import publish_string
from striprtf.striprtf import rtf_to_text

from documents.formats.html.reader import sections_of
from documents.formats.markdown.passages import markdown_sections
from documents.formulas.markup import index_text
from documents.model import ExtractionError, Section
from documents.text import decode, plain_sections, with_line_feeds

CODE_FENCE = "`" * 12
RST_SETTINGS = {
    "file_insertion_enabled": False,
    "raw_enabled": False,
    "report_level": 5,
    "halt_level": 5,
    "embed_stylesheet": False,
    "stylesheet_path": None,
    "math_output": "MathML",
    "output_encoding": "unicode",
    "section_self_link": False,
}

_RTF_TEXT = "[^{}]*+"
for _ in range(4):  # groups in groups
    _RTF_TEXT = rf"(?>(?:[^{{}}]|\{{{_RTF_TEXT}\}})*)"
_RTF_NOTE = re.compile(rf"\{{(?:\\\*)?\\footnote\b ?({_RTF_TEXT})\}}")
_RTF_HIDDEN = re.compile(
    r"\\v(?![a-z0-9-])(?>(?:\s*\\(?!v0)[a-z]++-?\d*+)*) ?[^{}\\]*"
    r"|\\bin(?!\d)"  # the start of a picture, which the library cannot skip
)
_RTF_INDEX = re.compile(r"(\\(super|sub)(?![a-z])(?:\s*\\[a-z]++-?\d*+){0,50} )([^\\{}\r\n]++)")
_RTF_MARKUP = re.compile(r"\\[a-z]++-?\d*+ ?|[{}\r\n]")
_TIME = re.compile(r"(?:(\d+):)?(\d\d):(\d\d)[.,]\d{3}[ \t]+-->.*")
_CUE_MARKUP = re.compile(r"</?[a-z][^<>\n]{0,200}>|<[\d:.]+>|\{\\[^{}\n]{0,200}\}", re.IGNORECASE)
_WITHOUT_TEXT = ("NOTE", "STYLE", "REGION")


def read_notebook(content: bytes) -> list[Section]:
    """Text and code of a Jupyter notebook, without the results. Raises ExtractionError."""
    notebook = json.loads(decode(content))
    cells = notebook["cells"] if "cells" in notebook else notebook["worksheets"][0]["cells"]
    return markdown_sections(*_cells(cells))


def _cells(cells: list[dict[str, object]]) -> Iterator[str]:
    for cell in cells:
        source = cell.get("source", cell.get("input", ""))
        text = with_line_feeds("".join(source) if isinstance(source, list) else str(source))
        if cell["cell_type"] == "code":
            yield f"{CODE_FENCE}\n{text}\n{CODE_FENCE}"
        elif cell["cell_type"] == "heading":
            yield f"{'#' * int(str(cell.get('level', 1)))} {text}"
        else:
            yield text


def read_subtitles(content: bytes) -> list[Section]:
    """SRT and WebVTT, with a section for each minute. Raises ExtractionError."""
    lines = [line.strip() for line in decode(content).splitlines()]
    found: list[tuple[int, str]] = []
    minute = -1
    in_note = False
    for before, line, after in zip(["", *lines], lines, [*lines[1:], ""], strict=False):
        in_note = bool(line) and (in_note or (not before and line.startswith(_WITHOUT_TEXT)))
        is_identifier = not before and _TIME.match(after)
        if start := _TIME.match(line):
            minute = 60 * int(start[1] or 0) + int(start[2])
        elif minute >= 0 and not in_note and not is_identifier:
            words = _CUE_MARKUP.sub("", line).strip()
            if words and (not found or found[-1][1] != words):  # automatic subtitles repeat lines
                found.append((minute, words))
    if minute < 0:
        raise ExtractionError("BROKEN_FILE", format="SRT / VTT")
    return [
        Section(f"minute {minute + 1}", "", " ".join(text for _, text in texts))
        for minute, texts in groupby(found, key=lambda line: line[0])
    ]


def read_rst(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    text = decode(content)
    return sections_of(publish_string(text, writer="html5", settings_overrides=RST_SETTINGS))


def _rtf_source(content: bytes) -> str:
    """The format is ASCII, but some programs write other characters without escapes."""
    try:
        return decode(content)
    except ExtractionError:
        return content.decode("latin-1")  # has embedded binary data


def _rtf_index(index: re.Match[str]) -> str:
    before = _RTF_MARKUP.sub("", index.string[max(0, index.start() - 300) : index.start()])
    return index[1] + index_text(index[3], before, is_raised=index[2] == "super")


def read_rtf(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    source = _RTF_HIDDEN.sub("", _rtf_source(content))
    source = _RTF_INDEX.sub(_rtf_index, source)
    text = rtf_to_text(_RTF_NOTE.sub(r"{ (\1)}", source), errors="replace")
    return plain_sections(text.splitlines())
