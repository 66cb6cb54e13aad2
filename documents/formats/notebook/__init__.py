"""Jupyter notebooks: their text, their code, and the outputs that were saved with them."""

import base64
import re
from collections.abc import Mapping
from typing import Any
from urllib.parse import unquote

from documents import text_files
from documents.errors import ExtractionError
from documents.formats import Format, Reader
from documents.formats.markdown.dialects import Converter, language_in
from documents.formats.markdown.reader import commonmark_blocks
from documents.formats.notebook.cells import Cell, opened, source_of, source_text
from documents.formats.notebook.hidden import filter_notebook
from documents.model import Element, element, within
from documents.text import COLOUR_CODE, SURROGATE, decode
from documents.text_files import without_control_characters

CHARACTERS_MAX = 2 * 1024 * 1024
"""The limit for the source of all cells."""


def notebook_blocks(text: str, included: Mapping[str, str]) -> list[Element]:
    """Raises ValueError and ExtractionError."""
    return [block for cell in notebook_cells(text, included) for block in cell]


def notebook_cells(text: str, included: Mapping[str, str]) -> list[list[Element]]:
    """Returns the blocks of each cell. Markup that is left open ends with its cell. Raises ValueError and
    ExtractionError."""
    with opened(text) as (notebook, sheets):
        cells = [cell for sheet in sheets for cell in sheet]
        if sum(len(source_of(cell)) for cell in cells) > CHARACTERS_MAX:
            raise ExtractionError("TOO_MUCH_TEXT", max=CHARACTERS_MAX // 1024 // 1024)
        converter, language = Converter(included), _language(notebook)
        return [_cell(cell, converter, language, is_first=not at) for at, cell in enumerate(cells)]


def _language(notebook: Mapping[str, Any]) -> str:
    match notebook.get("metadata"):
        case {"kernelspec": {"language": str(name)}} | {"language_info": {"name": str(name)}}:
            return language_in(name.lower())
    return "python"


def _cell(cell: Cell, converter: Converter, language: str, *, is_first: bool) -> list[Element]:
    source = _text(source_of(cell))
    if cell["cell_type"] == "code":
        return [element("code", source, language=language), *map(_output, cell.get("outputs", []))]
    if cell["cell_type"] == "heading":
        source = f"{'#' * min(6, int(cell.get('level', 1)))} {source}"
    if is_first and (parts := text_files.split_front_matter(source))[0]:
        source = "# {}\n{}".format(*parts)
    blocks = commonmark_blocks(converter.commonmark(source))
    # Some versions of Jupyter escape the name in the text, some also in the key.
    attached = {
        f"attachment:{unquote(name)}": _picture(data) for name, data in cell.get("attachments", {}).items()
    }
    for picture in within(element("box", *blocks), "picture") if attached else ():
        address = picture.values["address"]
        picture.values["address"] = attached.get(unquote(address), address)
    return blocks


def _output(output: Mapping[str, Any]) -> Element:
    data = output.get("data", output)
    if address := _picture(data):
        return element("output", element("picture", address=address))
    if "ename" in output:
        text = _text(f"{output['ename']}: {output.get('evalue', '')}")
    else:
        text = _text(data.get("text/plain", data.get("text", "")))
    is_interactive = any(kind.startswith(("application/", "text/html")) for kind in data)
    is_missing = is_interactive and (not text or text.startswith(("<", "interactive(")))
    markdown = _text(data.get("text/markdown", data.get("text/latex", "")))
    shown = element("missing") if is_missing else element("code", text)
    return element("output", shown, html=_text(data.get("text/html", "")), markdown=markdown)


def _picture(data: Mapping[str, Any]) -> str:
    """A `data:` address, or nothing. Notebooks before version 4 have the short keys."""
    for kind in ("png", "jpeg", "gif", "webp"):
        if encoded := data.get(f"image/{kind}", data.get(kind)):
            return f"data:image/{kind};base64,{''.join(encoded)}"
    if drawing := data.get("image/svg+xml", data.get("svg")):
        return f"data:image/svg+xml;base64,{base64.b64encode(_text(drawing).encode()).decode()}"
    return ""


def _text(lines: str | list[str]) -> str:
    text = SURROGATE.sub("\ufffd", COLOUR_CODE.sub("", "".join(lines)))
    return without_control_characters(re.sub(r"\r\n?", "\n", text)).rstrip()


NOTEBOOK = Reader(
    Format.NOTEBOOK,
    (".ipynb",),
    lambda content: notebook_blocks(decode(content), {}),
    without_hidden=filter_notebook,
    skim=lambda content, _pages: [source_text(decode(content))],
    has_typed_headings=True,
)
