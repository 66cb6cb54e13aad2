"""Finds the parts of a file that its author may not see, and that the nodes cannot remove for students."""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterator
from contextlib import suppress
from pathlib import PurePosixPath

from bot.core.i18n import N_, LazyText
from documents.archives import Archive

XML_BYTES_MAX = 50 * 1024 * 1024

_NOTES, _SLIDES, _COMMENTS = N_("speaker notes"), N_("hidden slides"), N_("comments in the margin")
_TEXT, _SHEETS, _OBJECTS = N_("hidden text"), N_("hidden sheets"), N_("hidden objects")
_CHANGES, _ROWS = N_("tracked changes"), N_("hidden rows or columns")
_HIDDEN_SHAPE = rb'<\w++:(?:cNvPr|docPr)\b[^<>]*\bhidden="(?:1|true)"'
_OPEN_DOCUMENT = {
    _NOTES: rb'presentation:class="notes"[^<>]{0,500}+>(?:<(?:draw|text):[^<>]*+>){2,6}[^<]',
    _SLIDES: rb'presentation:visibility="hidden"',
    _COMMENTS: rb"<office(?:ooo)?:annotation\b",
    _CHANGES: rb"<(?:text:changed-region|table:(?:cell-content-change|deletion))\b",
    _TEXT: rb'<text:hidden-(?:text|paragraph)\b|text:display="none"',
    _SHEETS: rb'table:display="false"',
    _ROWS: rb'table:visibility="(?:collapse|filter)"',
    _OBJECTS: rb'draw(?:ooo)?:display="none"',
}
_POWERPOINT = {
    # An empty page of notes has only fields, such as the number of its slide.
    _NOTES: rb"(?s)\A(?>.{0,200}<p:notes\b).*?<a:r>(?:<[^<>]*+>|\s)*?<a:t>\s*+[^<]",
    _SLIDES: rb'<p:sld\b[^<>]*\bshow="(?:0|false)"',
    _COMMENTS: rb"<p\d*:cm\b",
    _OBJECTS: _HIDDEN_SHAPE,
}
_WORD = {
    _COMMENTS: rb"<w:comment(?:Reference)?\b",
    _CHANGES: rb"<w:(?:ins|del|delText|moveFrom|moveTo)\b",
    _TEXT: rb'<w:vanish(?: w:val="(?:1|true|on)")? ?/>',
    _OBJECTS: _HIDDEN_SHAPE,
}
_EXCEL = {
    _COMMENTS: rb"<(?:comment|threadedComment) ",
    _CHANGES: rb"<revisions\b",
    _SHEETS: rb'<sheet [^<>]*state="(?:hidden|veryHidden)"',
    _ROWS: rb'<(?:row|col) [^<>]*\bhidden="(?:1|true)"',
    _OBJECTS: _HIDDEN_SHAPE,
}
_ZIPPED: dict[str, dict[LazyText, bytes]] = {
    **dict.fromkeys((".pptx", ".pptm", ".ppsx", ".ppsm", ".potx"), _POWERPOINT),
    **dict.fromkeys((".docx", ".docm", ".dotx"), _WORD),
    **dict.fromkeys((".xlsx", ".xlsm", ".xltx"), _EXCEL),
    **dict.fromkeys((".odt", ".odp", ".ods", ".odg", ".ott", ".otp", ".ots"), _OPEN_DOCUMENT),
}
"""For each part, a pattern in the XML of the file."""
_PLAIN: dict[str, dict[LazyText, bytes]] = {
    **dict.fromkeys((".fodt", ".fodp", ".fods"), _OPEN_DOCUMENT),
    ".rtf": {_COMMENTS: rb"\\annotation\b", _CHANGES: rb"\\(?:deleted|revised)\b", _TEXT: rb"\\v[ \\]"},
    ".pdf": {_COMMENTS: rb"/Subtype\s*+/(?:Text|Popup)\b"},
}
_CONTENT = re.compile(
    r"(?:content|word/(?:document|comments|header|footer|footnotes|endnotes)\d*|xl/workbook"
    r"|(?:xl/(?:comments|threadedComments|revisions|worksheets|drawings)|ppt/(?:slides|notesSlides|comments)/).*"
    r")\.xml"
)
_PDF_OBJECTS = re.compile(rb"/ObjStm\b[^>]{0,300}+>>\s*+stream\r?\n")


def is_document(name: str) -> bool:
    return _suffix(name) in _ZIPPED.keys() | _PLAIN.keys()


def unfiltered_parts(name: str, content: bytes) -> list[LazyText]:
    """The notes, comments and hidden parts of a document. Raises ArchiveError if it cannot be checked."""
    suffix = _suffix(name)
    signs = _ZIPPED.get(suffix) or _PLAIN[suffix]
    found = {sign for text in _texts(suffix, content) for sign in signs.values() if re.search(sign, text)}
    return [part for part, sign in signs.items() if sign in found]


def _suffix(name: str) -> str:
    return PurePosixPath(name).suffix.lower()


def _texts(suffix: str, content: bytes) -> Iterator[bytes]:
    if suffix in _ZIPPED:
        archive = Archive(content, XML_BYTES_MAX, only=_CONTENT.fullmatch)
        yield from map(archive.read, archive.members)
        return
    yield content
    # A PDF may compress the descriptions of its comments.
    bytes_left = XML_BYTES_MAX
    for stream in _PDF_OBJECTS.finditer(content) if suffix == ".pdf" else ():
        end = content.find(b"endstream", stream.end())
        bytes_left -= end - stream.end()
        if end < 0 or bytes_left <= 0:
            return
        with suppress(zlib.error):
            objects = zlib.decompressobj().decompress(content[stream.end() : end], bytes_left)
            bytes_left -= len(objects)
            yield objects
