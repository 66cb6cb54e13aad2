"""Reads a material or instructions into blocks, without hidden parts and their pictures."""

from __future__ import annotations

import html
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import pairwise

from bot.client import Heading
from bot.core.i18n import _
from bot.core.richtext import bold, code, plain, quote, without_control_characters
from bot.reading.blocks import Block, Kind, include_block, picture_block
from bot.reading.markdown import IMAGE_TAG, Markdown
from documents import text_files
from documents.addresses import ALTERNATIVES
from documents.formats.markdown.dialects import Converter, language_of
from documents.formats.notebook.reader import Output, Part, notebook_parts
from documents.student_copy import CannotCheck, student_file, student_text
from protos.limits import EMBEDDED_FILES_MAX
from protos.material_formats import DRAWING, Format, format_of

WITH_PICTURES = frozenset({Format.MARKDOWN, Format.NOTEBOOK, Format.LATEX, Format.HTML})
INCLUDE_DEPTH_MAX = 3
INCLUDED_BYTES_MAX = 200_000
"""The size limit of one included file."""
TEXT_CHARACTERS_MAX = 2 * 1024 * 1024
"""A longer text is only for download, as on the nodes. The pictures in a notebook do not count."""

_MARKDOWN = re.compile(r"`|\*\*\w|\]\([^\s()]*\.|!\[|^#+ |\$[^$\\\n]*+\\|<img |\{\{<|\{%|^:::", re.MULTILINE)
_IN_LATEX = re.compile(
    r"\\(includegraphics|input|include|subfile|lstinputlisting)\*?"
    r"(?:<[^<>]*+>)?\s*+(?:\[[^\[\]]*+\]\s*+)?\{([^{}#]++)\}"
)
_GRAPHICS_PATH = re.compile(r"\\graphicspath\s*+\{((?:[\s,]*+\{[^{}]{1,100}\}){1,8})")


def is_read_from_file(name: str) -> bool:
    return format_of(name) in {*WITH_PICTURES, Format.CODE}


def shown_text(name: str, content: bytes) -> str:
    """The file as students get it; empty if it is broken."""
    try:
        return decoded(student_file(format_of(name), content).content)
    except (CannotCheck, ValueError):
        return ""


def decoded(content: bytes) -> str:
    """Raises ValueError if it is no text."""
    return without_control_characters(re.sub(r"\r\n?", "\n", text_files.decode(content).text))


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
    return _blocks(read_parts(name, text, extracted, included or {}, headings))


def read_parts(
    name: str, text: str, extracted: str, included: Mapping[str, str], headings: Sequence[Heading]
) -> list[Part]:
    """`text` is that of the file. The caller has removed its hidden parts."""
    format_ = format_of(name)
    if format_ is Format.NOTEBOOK:
        with suppress(ValueError):
            return notebook_parts(text, Converter(included), TEXT_CHARACTERS_MAX)
    elif text.strip() and len(text) <= TEXT_CHARACTERS_MAX:
        if format_ is Format.CODE:
            return [Block(Kind.CODE, code(text.strip("\n").rstrip(), language_of(name)))]
        if format_ is Format.MARKDOWN:
            return [Markdown(_commonmark(text, included))]
    return [*_extracted_blocks(format_, extracted, headings), *_figures(format_, text)]


def _blocks(parts: Sequence[Part]) -> list[Block]:
    blocks: list[Block] = []
    for part in parts:
        if isinstance(part, Markdown):
            blocks += part.blocks()
        else:
            blocks.append(part.block if isinstance(part, Output) else part)
    return [block for block in blocks if block.text.plain.strip()]


def _extracted_blocks(format_: Format | None, text: str, headings: Sequence[Heading]) -> Iterator[Block]:
    for heading, following in pairwise(
        [Heading(offset=0, text=""), *headings, Heading(offset=len(text), text="")]
    ):
        body = text[heading.offset : following.offset].strip()
        if heading.text:
            yield Block(Kind.HEADING, bold(heading.text))
            # For the search, a short section repeats its heading, or the last part of "Schedule: Week 3".
            first, _break, rest = body.partition("\n")
            if f": {heading.text}".rstrip(":").endswith(f": {first.rstrip(':')}"):
                body = rest.strip()
        if format_ is Format.LATEX:
            body = body.replace(DRAWING, _("A drawing is missing here: the chat cannot show TikZ."))
        yield from (Block(Kind.TEXT, plain(each)) for each in re.split(r"\n\s*\n", body) if each)


def instruction_blocks(instructions: str, included: Mapping[str, str]) -> list[Block]:
    return _blocks(instruction_parts(instructions, included))


def instruction_parts(instructions: str, included: Mapping[str, str]) -> list[Part]:
    """A text without Markdown stays exactly as it was typed."""
    text = student_text(instructions).strip()
    if _MARKDOWN.search(text):
        return [Markdown(_commonmark(text.replace("\r\n", "\n"), included), as_typed=True)]
    return [Block(Kind.TEXT, quote(text))] if text else []


def included_addresses(blocks: Sequence[Block]) -> list[str]:
    found = dict.fromkeys(each.address for each in blocks if each.kind is Kind.INCLUDE and each.address)
    return list(found)[:EMBEDDED_FILES_MAX]


def picture_addresses(blocks: Sequence[Block]) -> list[str]:
    """The addresses of the pictures that are files of their own."""
    found = dict.fromkeys(each.address for each in blocks if each.kind is Kind.PICTURE)
    return [address for address in found if not address.startswith("data:")]


def _commonmark(text: str, included: Mapping[str, str]) -> str:
    body = text_files.split_front_matter(text)[1]
    converted = text.removesuffix(body) + Converter(included).commonmark(body)
    if included:
        # Settings such as `echo: false` also apply to the included text.
        converted = student_file(Format.MARKDOWN, converted.encode()).content.decode()
    return text_files.split_front_matter(converted)[1]


def _figures(format_: Format | None, text: str) -> Iterator[Block]:
    """The figures of HTML and LaTeX. They follow the text, because the extracted text lacks their places."""
    if format_ is Format.HTML:
        yield from (picture_block(html.unescape("".join(tag))) for tag in IMAGE_TAG.findall(text))
    elif format_ is Format.LATEX:
        declared = _GRAPHICS_PATH.search(text)
        folders = ["", *re.findall(r"\{(.*?)\}", declared[1] if declared else "")]
        for command, address in _IN_LATEX.findall(text.rpartition(r"\begin{document}")[2]):
            yield (
                picture_block(ALTERNATIVES.join(folder + address.strip() for folder in folders))
                if command == "includegraphics"
                else include_block(address, is_supported=False)
            )
