"""RTF."""

from __future__ import annotations

import re
from collections.abc import Iterator

from striprtf.striprtf import rtf_to_text

from documents.errors import ExtractionError
from documents.formats import Format, Reader
from documents.formulas.markup import index_text
from documents.hidden.findings import Unseen
from documents.model import Section
from documents.office import signs_in
from documents.text import decode, plain_sections

_RTF_TEXT = "[^{}]*+"
for _ in range(4):  # groups in groups
    _RTF_TEXT = rf"(?>(?:[^{{}}]|\{{{_RTF_TEXT}\}})*)"
_RTF_NOTE = re.compile(rf"\{{(?:\\\*)?\\footnote\b ?({_RTF_TEXT})\}}")
_RTF_TOKEN = re.compile(r"[{}]|\\'..|\\(?P<word>[a-z]++)(?P<value>-?\d++)? ?|\\.|[^{}\\]++", re.DOTALL)
_SIGNS = {
    Unseen.COMMENTS: rb"\\annotation\b",
    Unseen.CHANGES: rb"\\(?:deleted|revised)\b",
    Unseen.TEXT: rb"\\v(?![a-z0])",
}
_RTF_INDEX = re.compile(r"(\\(super|sub)(?![a-z])(?:\s*\\[a-z]++-?\d*+){0,50} )([^\\{}\r\n]++)")
_RTF_MARKUP = re.compile(r"\\[a-z]++-?\d*+ ?|[{}\r\n]")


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
    source = "".join(_visible(_rtf_source(content)))
    source = _RTF_INDEX.sub(_rtf_index, source)
    text = rtf_to_text(_RTF_NOTE.sub(r"{ (\1)}", source), errors="replace")
    return plain_sections(text.splitlines())


def _visible(source: str) -> Iterator[str]:
    """The source without hidden and deleted text. A setting holds to the end of its group."""
    hiding = [frozenset[str]()]
    for token in _RTF_TOKEN.finditer(source):
        word = token["word"]
        if token[0] == "{":
            hiding.append(hiding[-1])
        elif token[0] == "}":
            del hiding[max(1, len(hiding) - 1) :]
        elif word in {"v", "deleted"}:
            hiding[-1] = hiding[-1] - {word} if token["value"] == "0" else hiding[-1] | {word}
        elif word == "plain":
            hiding[-1] = frozenset()
        elif word == "bin" and not token["value"]:
            continue  # the start of a picture, which the library cannot skip
        elif hiding[-1] and word in {None, "u"} and token[0] != r"\*":
            continue
        yield token[0]


RTF = Reader(
    Format.RTF, (".rtf",), read_rtf, signature=rb"{\rtf", unseen=lambda content: signs_in([content], _SIGNS)
)
