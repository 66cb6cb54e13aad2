"""Subtitles: SRT and WebVTT."""

from __future__ import annotations

import re
from itertools import groupby

from documents.errors import ExtractionError
from documents.formats import Format, Reader
from documents.hidden.findings import Findings, Part
from documents.hidden.scanner import Scanner
from documents.model import Section
from documents.text import decode

_TIME = re.compile(r"(?:(\d+):)?(\d\d):(\d\d)[.,]\d{3}[ \t]+-->.*")
_CUE_MARKUP = re.compile(r"</?[a-z][^<>\n]{0,200}>|<[\d:.]+>|\{\\[^{}\n]{0,200}\}", re.IGNORECASE)
_WITHOUT_TEXT = ("NOTE", "STYLE", "REGION")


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


def without_notes(text: str, findings: Findings) -> str:
    scanner = Scanner(text, findings)
    for note in scanner.tokens(re.compile(r"(?<=\n\n)NOTE(?!\S).*(?:\n(?!.*-->).+)*")):
        scanner.cut(*note.span(), Part.COMMENT)
    return scanner.result()


SRT = Reader(Format.SRT, (".srt",), read_subtitles)
VTT = Reader(Format.VTT, (".vtt",), read_subtitles, without_hidden=without_notes)
