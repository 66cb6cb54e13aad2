"""reStructuredText."""

from __future__ import annotations

import re

from documents.formats import Format, Reader
from documents.formats.html import html_blocks
from documents.hidden.findings import Findings, Part
from documents.hidden.markers import marker_in_any_text
from documents.hidden.scanner import Scanner
from documents.model import Element
from documents.text import as_written, decode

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

_INDENTED = r"(?>(?:\n(?:[ \t]*+\n)*(?P={0})[ \t]++\S.*)*)"
"""The lines that are indented more than the named group."""
_CODE_OR_COMMENT = re.compile(
    r"^(?P<outer>[ \t]*+)(?:\.\. (?:code|code-block|sourcecode|raw)::.*|(?!\.\. ).*::$)"
    + _INDENTED.format("outer")
    # Two dots also begin targets, footnotes, substitutions and directives.
    + r"|^(?P<comment>[ \t]*+)\.\.(?: ++(?![_\[|]|[\w.:+-]+ ?::).+| *+(?=\n[ \t]++\S))"
    + _INDENTED.format("comment"),
    re.MULTILINE,
)


def read_rst(content: bytes) -> list[Element]:
    from docutils.core import publish_string

    return html_blocks(publish_string(decode(content), writer="html5", settings_overrides=RST_SETTINGS))


def without_comments(text: str, findings: Findings) -> str:
    scanner = Scanner(text, findings)
    for token in scanner.tokens(_CODE_OR_COMMENT):
        if token["comment"] is not None:
            scanner.cut(token.end("comment"), token.end(), Part.COMMENT, "..")
    shown = scanner.result()
    findings.add_marker(marker_in_any_text(shown))
    return shown


RST = Reader(
    Format.RST,
    (".rst",),
    read_rst,
    without_hidden=without_comments,
    skim=as_written,
    imports=("docutils.core", "docutils.parsers.rst", "docutils.writers.html5_polyglot"),
)
