"""Prints the console's output: text for users and pipes, or one JSON object for each reply."""

import json
import re
import sys
import unicodedata
from collections.abc import Callable
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Any, TextIO

from prompt_toolkit.utils import get_cwidth

from bot.adapters.folding import folded_buttons
from bot.adapters.local import is_release, numbered_buttons
from bot.core.i18n import _
from bot.core.messages import Awaited, ChatGone, OutgoingFile, Reply
from bot.core.phrases import format_size
from bot.core.richtext import Span, Style, Text, changes_direction

_WORD = re.compile(r"( *)([^ ]+|$)")
_ANSI_CODE = re.compile(r"\x1b\[[0-9]+m")
_SURROGATE = re.compile("[\ud800-\udfff]")
_ANSI_CODES = {Style.BOLD: "1", Style.ITALIC: "3", Style.CODE: "36", Style.QUOTE: "2"}


@dataclass(frozen=True, slots=True)
class SavedFile:
    file: OutgoingFile
    path: Path | None
    """None if it could not be saved."""
    error: str = ""


@dataclass(frozen=True, slots=True)
class PrintedReply:
    chat: str
    message: str
    reply: Reply
    files: tuple[SavedFile, ...] = ()
    other_chat: bool = False
    """Whether it is not the chat of the prompt."""
    is_whole: bool = True
    """Otherwise the text has only the first actions."""


class Output:
    """A stream whose reader can stop, as in `| head`. None is the current standard output."""

    def __init__(self, stream: TextIO | None) -> None:
        self._stream = stream
        self.gone = False

    def write(self, text: str) -> None:
        """Raises ChatGone."""
        try:
            print(text, end="", file=self._stream or sys.stdout, flush=True)
        except BrokenPipeError:
            self.gone = True
            raise ChatGone from None


class TextPrinter:
    """`styled` allows colours. `columns` returns the width of the terminal; None for a pipe."""

    def __init__(self, output: Output, styled: bool, columns: Callable[[], int] | None = None) -> None:
        self.output = output
        self._styled = styled
        self._columns = columns
        self._column = 0
        """Where the next piece of a streamed reply begins."""

    def reply(self, printed: PrintedReply) -> None:
        folded = frozenset() if printed.is_whole else folded_buttons(printed.reply)
        lines = [render(printed.reply.text, self._styled), *button_rows(printed.reply, folded)]
        lines += [f"  {escape(_file_line(saved))}" for saved in printed.files]
        text = "\n".join(lines)
        self._write((f"({printed.chat}) {text}" if printed.other_chat else text) + "\n")

    def stream(self, text: str) -> None:
        """Prints the next piece of a reply that is still being written."""
        self._write(text)

    def remark(self, chat: str, text: str, refused: bool = False) -> None:
        """Prints a message of the console itself."""
        self._write(escape(text) + "\n")

    def _write(self, text: str) -> None:
        if self._columns is not None:
            text, self._column = wrap(text, self._columns(), self._column)
        self.output.write(text)


class JsonPrinter:
    """One object for each line, in ASCII; docs/console.md describes its members."""

    def __init__(self, output: Output) -> None:
        self.output = output

    def reply(self, printed: PrintedReply) -> None:
        reply = printed.reply
        numbers = {each: at for at, each in enumerate(numbered_buttons(reply), 1) if not is_release(each)}
        self._write(
            {
                "source": "bot",
                "chat": printed.chat,
                "message": printed.message,
                "notice": reply.is_notification,
                "text": reply.text.plain,
                "spans": [*map(_json_span, reply.text.spans)],
                "buttons": [
                    {
                        "number": numbers.get(button),
                        "row": row_number,
                        "label": button.label,
                        "data": button.data,
                        "weight": button.weight.value,
                    }
                    for row_number, row in enumerate(reply.buttons, start=1)
                    for button in row
                ],
                "files": [
                    {
                        "name": saved.file.name,
                        "media_type": saved.file.media_type,
                        "size": saved.file.size,
                        "picture": saved.file.picture,
                        "path": None if saved.path is None else str(saved.path.absolute()),
                        "trouble": saved.error,
                    }
                    for saved in printed.files
                ],
                "refused": reply.refused,
                "saved": reply.saved or bool(reply.entry),  # also a write that has changed nothing
                "entry": reply.entry or None,
                "secret_next": reply.awaits is Awaited.SECRET,
            }
        )

    def stream(self, text: str) -> None:
        """A program gets the complete reply."""

    def remark(self, chat: str, text: str, refused: bool = False) -> None:
        self._write({"source": "console", "chat": chat, "text": text, "refused": refused})

    def _write(self, document: dict[str, Any]) -> None:
        self.output.write(json.dumps(_without_surrogates(document)) + "\n")


Printer = TextPrinter | JsonPrinter
"""The methods raise ChatGone if the output is closed."""


def _json_span(span: Span) -> dict[str, Any]:
    marks = {"marks": span.marks} if span.marks else {}
    return {"text": span.text, "style": span.style.basic.value, **marks}


def render(text: Text, styled: bool) -> str:
    """The marked parts of a quote are between » and «, since pipes and streamed replies have no styles."""
    parts: list[str] = []
    for span in text.spans:
        for start, end, is_marked in span.runs():
            words = escape(span.text[start:end])
            code = _ANSI_CODES.get(Style.BOLD if is_marked else span.style.basic)
            shown = f"»{words}«" if is_marked else words
            parts.append(f"\x1b[{code}m{shown}\x1b[0m" if styled and code else shown)
    return "".join(parts)


def wrap(text: str, columns: int, column: int = 0) -> tuple[str, int]:
    """Breaks lines between words, and keeps their indentation. `text` begins at `column`; returns also the
    column where it ends. Longer words are left to the terminal, so that addresses can be copied."""
    lines = []
    for number, line in enumerate(text.split("\n")):
        if number:
            column = 0
        indentation = " " * (len(line) - len(line.lstrip(" "))) if column == 0 else ""
        if len(indentation) > columns // 2:
            indentation = ""
        written = ""
        for space, word in _WORD.findall(line):
            width = get_cwidth(_ANSI_CODE.sub("", word))
            if word and column + len(space) + width > columns and column > len(indentation):
                written += f"\n{indentation}"
                column, space = len(indentation), ""  # noqa: PLW2901 -- the line break replaces it
            written += space + word
            column += len(space) + width
        lines.append(written)
    return "\n".join(lines), column


def beginning(text: str, characters_max: int = 60) -> str:
    line = _one_line(text)
    return line if len(line) <= characters_max else line[: characters_max - 1] + "…"


def escape(text: str) -> str:
    """Replaces characters with which a user could control the terminal, or reverse the direction of text."""
    return "".join(
        character if character in "\n\t" or not _is_control(character) else "\N{REPLACEMENT CHARACTER}"
        for character in text
    )


def _is_control(character: str) -> bool:
    return changes_direction(character) or unicodedata.category(character) == "Cc"


def _one_line(text: str) -> str:
    return " ".join(escape(text).split())


def button_rows(reply: Reply, folded: frozenset[str] = frozenset()) -> list[str]:
    """Buttons have the numbers that `:press` uses, also if some are `folded`. Others have no number: see
    RecentMessages."""
    numbers, numbered = count(1), numbered_buttons(reply)
    rows = []
    for row in reply.buttons:
        labels = [
            f"[{next(numbers)}] {_one_line(button.label)}"
            if button in numbered
            else f"[{_one_line(button.label)}]"
            for button in row
        ]
        rows.append([label for label, button in zip(labels, row, strict=True) if button.data not in folded])
    if folded:
        rows.append([f"[:more] {_('More…')}"])
    return ["  " + "  ".join(row) for row in rows if row]


def _file_line(saved: SavedFile) -> str:
    if saved.path is None:
        return _("I could not save {name}: {reason}.", name=saved.file.name, reason=saved.error)
    where = {"path": saved.path, "size": format_size(saved.file.size)}
    return (
        _("(picture: {path}, {size})", **where) if saved.file.picture else _("saved {path} ({size})", **where)
    )


def _without_surrogates(value: Any) -> Any:
    """Other JSON parsers may reject lone surrogates."""
    if isinstance(value, str):
        return _SURROGATE.sub("\N{REPLACEMENT CHARACTER}", value)
    if isinstance(value, dict):
        return {key: _without_surrogates(each) for key, each in value.items()}
    if isinstance(value, list):
        return [_without_surrogates(each) for each in value]
    return value
