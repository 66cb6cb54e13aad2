"""reStructuredText."""

import re

lazy from docutils.core import publish_string
lazy from docutils.parsers.rst.languages.en import directives

from documents.formats import Format, Reader
from documents.formats.html import html_blocks
from documents.hidden.findings import Findings, RemovedPart
from documents.hidden.markers import marker_in_prose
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
_DIRECTIVE = re.compile(
    r"^(?P<outer>[ \t]*+)(?!\.\. ).*::$"
    + _INDENTED.format("outer")
    + r"|^(?P<indent>[ \t]*+)\.\. "
    + r"(?:(?P<code>[\w-]*(?:code(?:-block)?|plot|python|execute))|(?P<name>[\w:-]+))"
    + r"::(?P<title>.*)(?>(?:\n(?P<option>(?P=indent)[ \t]++):[\w-]++:(?!`).*(?:\n(?P=option)[ \t].*)*)*)"
    + f"(?(code)(?P<lines>{_INDENTED.format('indent')}))",
    re.MULTILINE,
)
"""A literal block, or a directive with its options."""
_TESTS = re.compile(r"\n[ \t]++====.*", re.DOTALL)
_NOT_PRINTED = re.compile(
    r"index|toctree|highlight|todo|ifconfig|test(?:setup|cleanup)|\w*(?:module|notes)|comment"
)
"""The directives whose text Sphinx does not show by default."""


def read_rst(content: bytes) -> list[Element]:
    source = _DIRECTIVE.sub(_for_docutils, decode(content))
    return html_blocks(publish_string(source, writer="html5", settings_overrides=RST_SETTINGS))


def _for_docutils(found: re.Match[str]) -> str:
    """docutils drops the text of a directive whose name or options only Sphinx knows."""
    indent, name, title = found.group("indent", "name", "title")
    head = found[0].removesuffix(found["lines"] or "")
    if indent is None or re.search(r":hid(?:e|den)\b", head) or marker_in_prose(head):
        return found[0]
    if found["code"]:
        has_tests = found["code"] == "activecode"  # of Runestone
        return f"{indent}.. code::\n{_TESTS.sub('', found['lines']) if has_tests else found['lines']}"
    if name.lower() in directives or _NOT_PRINTED.fullmatch(name):
        return found[0]
    return f"\n{indent}{title.strip() * (name != 'only')}\n\n{indent}.. container::\n"


def without_comments(text: str, findings: Findings) -> str:
    scanner = Scanner(text, findings)
    for token in scanner.tokens(_CODE_OR_COMMENT):
        if token["comment"] is not None:
            scanner.cut(token.end("comment"), token.end(), RemovedPart.COMMENT, "..")
    shown = scanner.result()
    findings.add_marker(marker_in_prose(shown))
    return shown


RST = Reader(
    Format.RST,
    (".rst",),
    read_rst,
    without_hidden=without_comments,
    skim=as_written,
    imports=("docutils.core", "docutils.parsers.rst", "docutils.writers.html5_polyglot"),
)
