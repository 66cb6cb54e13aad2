"""Reads a material or instructions into blocks, without hidden parts and their pictures."""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise

from bot.client import Heading
from bot.content.reading.blocks import Block, Kind
from bot.content.reading.chat_blocks import chat_blocks
from bot.core.i18n import _
from bot.core.richtext import quote
from documents.errors import CannotCheck, ExtractionError
from documents.formats import Format, format_of, reader_of
from documents.formats.markdown import markdown_blocks
from documents.formats.markdown.dialects import language_of
from documents.formats.notebook import notebook_blocks
from documents.model import DRAWING, Element, element
from documents.student_copy import student_file, student_text
from documents.text_files import decoded
from protos.limits import EMBEDDED_FILES_MAX

WITH_PICTURES = frozenset({Format.MARKDOWN, Format.NOTEBOOK, Format.LATEX, Format.HTML})
INCLUDE_DEPTH_MAX = 3
INCLUDED_BYTES_MAX = 200_000
"""The size limit of one included file."""
TEXT_CHARACTERS_MAX = 2 * 1024 * 1024
"""A longer text is only for download, as on the nodes. The pictures in a notebook do not count."""

_MARKDOWN = re.compile(r"`|\*\*\w|\]\([^\s()]*\.|!\[|^#+ |\$[^$\\\n]*+\\|<img |\{\{<|\{%|^:::", re.MULTILINE)


def is_read_from_file(name: str) -> bool:
    return format_of(name) in {*WITH_PICTURES, Format.CODE}


def shown_text(name: str, content: bytes) -> str:
    """The file as students get it; empty if it is broken."""
    try:
        return decoded(student_file(format_of(name), content).content)
    except CannotCheck, ValueError:
        return ""


def read_blocks(
    name: str,
    content: bytes,
    extracted: str,
    included: Mapping[str, str] | None = None,
    headings: Sequence[Heading] = (),
) -> list[Block]:
    """`extracted` is the text that the nodes found in the file. `included` has the `shown_text` of other
    files by their address."""
    text = shown_text(name, content) if is_read_from_file(name) else ""
    return chat_blocks(read_parts(name, text, extracted, included or {}, headings))


def read_parts(
    name: str, text: str, extracted: str, included: Mapping[str, str], headings: Sequence[Heading]
) -> list[Element]:
    """`text` is that of the file. The caller has removed its hidden parts."""
    format_ = format_of(name)
    if format_ is Format.NOTEBOOK:
        with suppress(ValueError, ExtractionError):
            return notebook_blocks(text, included)
    elif text.strip() and len(text) <= TEXT_CHARACTERS_MAX:
        if format_ is Format.CODE:
            return [element("code", text.strip("\n").rstrip(), language=language_of(name))]
        if format_ is Format.MARKDOWN:
            return markdown_blocks(text, included)
    # The figures follow the text, because the extracted text lacks their places.
    figures = reader_of(format_).figures if format_ else None
    return [*_extracted_blocks(format_, extracted, headings), *(figures(text) if figures else ())]


def _extracted_blocks(format_: str | None, text: str, headings: Sequence[Heading]) -> Iterator[Element]:
    for heading, following in pairwise(
        [Heading(offset=0, text=""), *headings, Heading(offset=len(text), text="")]
    ):
        body = text[heading.offset : following.offset].strip()
        if heading.text:
            yield element("heading", heading.text, level=1)
            # For the search, a short section repeats its heading, or the last part of "Schedule: Week 3".
            first, _break, rest = body.partition("\n")
            if f": {heading.text}".rstrip(":").endswith(f": {first.rstrip(':')}"):
                body = rest.strip()
        if format_ is Format.LATEX:
            body = body.replace(DRAWING, _("A drawing is missing here: the chat cannot show TikZ."))
        yield from (element("typed", each) for each in re.split(r"\n\s*\n", body) if each)


def instruction_blocks(instructions: str, included: Mapping[str, str]) -> list[Block]:
    match parts := instruction_parts(instructions, included):
        case [Element("typed", [str(text)])]:
            return [Block(Kind.TEXT, quote(text))]
    return chat_blocks(parts)


def instruction_parts(instructions: str, included: Mapping[str, str]) -> list[Element]:
    """A text without Markdown stays exactly as it was typed."""
    text = student_text(instructions).strip()
    if _MARKDOWN.search(text):
        return markdown_blocks(text.replace("\r\n", "\n"), included, as_typed=True)
    return [element("typed", text)] if text else []


def included_addresses(blocks: Sequence[Block]) -> list[str]:
    found = dict.fromkeys(each.address for each in blocks if each.kind is Kind.INCLUDE and each.address)
    return list(found)[:EMBEDDED_FILES_MAX]


def picture_addresses(blocks: Sequence[Block]) -> list[str]:
    """The addresses of the pictures that are files of their own."""
    found = dict.fromkeys(each.address for each in blocks if each.kind is Kind.PICTURE)
    return [address for address in found if not address.startswith("data:")]
