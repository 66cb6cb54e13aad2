"""A Jupyter notebook in parts: its text, its code, and the outputs that were saved with it."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from bot.core.i18n import _
from bot.core.phrases import excerpt
from bot.core.richtext import code, italic, quote, without_control_characters
from bot.reading.blocks import Block, Kind, picture_block
from bot.reading.markdown import Markdown
from documents.formats.markdown.dialects import Converter, language_in

OUTPUT_CHARACTERS_MAX = 600

_COLOUR = re.compile(r"\x1b\[[\d;]*+m")
_SURROGATE = re.compile("[\ud800-\udfff]")


@dataclass(frozen=True, slots=True)
class Output:
    """What a cell has printed. The chat shows `block`, and a page the other forms, if there are any."""

    block: Block
    text: str = ""
    """The whole text, of which the block has the beginning."""
    html: str = ""
    markdown: str = ""


Part = Block | Markdown | Output


def notebook_parts(text: str, converter: Converter, characters_max: int) -> list[Part]:
    """Raises ValueError for a broken notebook, and if its cells have more characters."""
    try:
        notebook = json.loads(text)
        cells = [cell for sheet in notebook.get("worksheets", [notebook]) for cell in sheet["cells"]]
        if sum(len(_source(cell)) for cell in cells) > characters_max:
            raise ValueError("too long")
        language = _language(notebook)
        return [part for cell in cells for part in _cell(cell, converter, language)]
    except (AttributeError, LookupError, TypeError, RecursionError) as error:
        raise ValueError("not a notebook") from error


def _language(notebook: Mapping[str, Any]) -> str:
    match notebook.get("metadata"):
        case {"kernelspec": {"language": str(name)}} | {"language_info": {"name": str(name)}}:
            return language_in(name.lower())
    return "python"


def _cell(cell: Mapping[str, Any], converter: Converter, language: str) -> Iterator[Part]:
    source = _source(cell)
    if cell["cell_type"] == "code":
        yield Block(Kind.CODE, code(source, language))
        yield from map(_output, cell.get("outputs", []))
        return
    attachments = {f"attachment:{name}": _picture(data) for name, data in cell.get("attachments", {}).items()}
    yield Markdown(converter.commonmark(source), attachments=attachments)


def _source(cell: Mapping[str, Any]) -> str:
    return _text(cell.get("source", cell.get("input", "")))


def _output(output: Mapping[str, Any]) -> Output:
    data = output.get("data", output)
    if address := _picture(data):
        return Output(picture_block(address))
    if "ename" in output:
        text = _text(f"{output['ename']}: {output.get('evalue', '')}")
    else:
        text = _text(data.get("text/plain", data.get("text", "")))
    is_interactive = any(kind.startswith(("application/", "text/html")) for kind in data)
    if is_interactive and (not text or text.startswith(("<", "interactive("))):
        text, shown = "", italic(_("This output is only in the original file."))
    else:
        shown = quote(excerpt(text, OUTPUT_CHARACTERS_MAX))
    markdown = _text(data.get("text/markdown", data.get("text/latex", "")))
    return Output(Block(Kind.TEXT, shown), text, _text(data.get("text/html", "")), markdown)


def _picture(data: Mapping[str, Any]) -> str:
    """A `data:` address, or nothing. Notebooks before version 4 have the short keys."""
    for kind in ("png", "jpeg", "gif", "webp"):
        if encoded := data.get(f"image/{kind}", data.get(kind)):
            return f"data:image/{kind};base64,{''.join(encoded)}"
    if drawing := data.get("image/svg+xml", data.get("svg")):
        return f"data:image/svg+xml;base64,{base64.b64encode(_text(drawing).encode()).decode()}"
    return ""


def _text(lines: str | list[str]) -> str:
    text = _SURROGATE.sub("\ufffd", _COLOUR.sub("", "".join(lines)))
    return without_control_characters(re.sub(r"\r\n?", "\n", text)).rstrip()
