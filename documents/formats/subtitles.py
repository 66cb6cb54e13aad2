"""Captions: SRT and WebVTT, also where Zoom, Teams and YouTube depart from the standards."""

import html
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from documents.errors import DAMAGED_CAPTIONS, ExtractionError
from documents.formats import Format, Reader
from documents.hidden.findings import Findings, RemovedPart
from documents.hidden.scanner import Scanner
from documents.model import Section
from documents.text import decode

PARAGRAPH_MS_MIN = 15_000
PARAGRAPH_MS_MAX = 30_000
"""Between these lengths, a paragraph ends with a sentence. Automatic captions may have no punctuation."""
ROLLING_GAP_MS_MAX = 50
"""A line that returns after a longer pause was said twice."""

# Teams has written 2.09 seconds as 0:0:2.90, so the last number counts milliseconds.
_TIME = r"(?:(\d{1,3}):)?([0-5]?\d):([0-5]?\d)[.,](\d{1,3})"
_TIMING = re.compile(rf"{_TIME}[ \t]*-->[ \t]*{_TIME}(?!\S)")
_LIKE_TIMING = re.compile(r"\w{1,3}:\w\w?[:.,]\S{0,20} ?[-\u2013\u2014]{1,3} ?>|\d\d:\d\d:\d\d[.,]\d{3}")
_WITHOUT_SPEECH = re.compile(r"(?:WEBVTT|NOTE|STYLE|REGION)(?!\S)")
_VOICE = re.compile(r"<v(?:\.[^\s<>]{1,100})? ([^<>]{1,200})>")
_MARKUP = re.compile(
    r"</?(?:[bciuv]|lang|ruby|rt|font|span)(?:[. ][^<>]{0,200})?>|<[\d:.]{5,15}>|\{\\[^{}]{0,200}\}",
    re.IGNORECASE,
)
_ENTITY = re.compile(r"&#?\w{1,10};")
_SPEAKER = re.compile(r"[^:]{1,80}: ")
_SENTENCE_ENDS = (".", "?", "!", "\u3002", "\uff1f", "\uff01", "\u061f", "\u0964")


@dataclass(slots=True)
class Cue:
    start_ms: int
    end_ms: int
    lines: list[str]

    @property
    def text(self) -> str:
        return " ".join(self.lines)


@dataclass(frozen=True, slots=True)
class Captions:
    cues: list[Cue]
    """In the order of the file, which keeps a sentence whole while somebody else interrupts it."""
    damaged_line: int
    """The number of the first damaged line, or 0."""


def read_captions(content: bytes) -> Captions:
    """Skips damaged cues. Raises ExtractionError if the content is no text."""
    lines = [line.strip() for line in decode(content).split("\n")]
    cues: list[Cue] = []
    cue, damaged_line, is_skipping = None, 0, False
    neighbours = zip(["", *lines], lines, [*lines[1:], ""], strict=False)
    for number, (before, line, after) in enumerate(neighbours, 1):
        if not line:
            is_skipping = False
        elif _is_timing(line):
            cue, is_skipping = _empty_cue(line), False
            if cue:
                cues.append(cue)
            else:
                damaged_line = damaged_line or number
        elif not before and _WITHOUT_SPEECH.match(line):
            cue, is_skipping = None, True
        elif (not before or line.isdecimal()) and _is_timing(after):
            continue  # the cue's identifier
        elif not is_skipping:
            # YouTube and Teams can have a blank line before a cue's first words.
            is_stray = cue is None or (bool(cue.lines) and not before)
            if is_stray:
                damaged_line = damaged_line or number
            if is_stray and (line.isdecimal() or "-->" in line):
                cue = None  # a cue that has lost its times
            elif cue:
                cue.lines += filter(None, [_words(line)])
    return Captions(_without_repetitions(cues), damaged_line)


def _is_timing(line: str) -> bool:
    """Whether the line is meant as the times of a cue. They may be damaged."""
    return bool(_TIMING.match(line) or _LIKE_TIMING.match(line))


def _empty_cue(timing: str) -> Cue | None:
    if (found := _TIMING.match(timing)) is None:
        return None
    numbers = [int(number) for number in found.groups("0")]
    start_ms, end_ms = _milliseconds(*numbers[:4]), _milliseconds(*numbers[4:])
    return Cue(start_ms, end_ms, []) if start_ms <= end_ms else None


def _milliseconds(hours: int, minutes: int, seconds: int, milliseconds: int) -> int:
    return ((hours * 60 + minutes) * 60 + seconds) * 1000 + milliseconds


def _words(line: str) -> str:
    """A speaker becomes "Name: ", as Zoom writes it."""
    plain = _MARKUP.sub("", _VOICE.sub(r"\1: ", line))
    return " ".join(_ENTITY.sub(lambda entity: html.unescape(entity[0]), plain).split())


def _without_repetitions(cues: Sequence[Cue]) -> list[Cue]:
    """Rolling captions begin each cue with the last lines of the one before."""
    kept: list[Cue] = []
    previous = Cue(0, 0, [])
    for cue in cues:
        repeated = 0
        if cue.start_ms - previous.end_ms <= ROLLING_GAP_MS_MAX:
            repeated = next((count for count in (3, 2, 1) if cue.lines[:count] == previous.lines[-count:]), 0)
        if new_lines := cue.lines[repeated:]:
            kept.append(Cue(cue.start_ms, cue.end_ms, new_lines))
        elif cue.lines:
            kept[-1].end_ms = max(kept[-1].end_ms, cue.end_ms)
        previous = cue
    return kept


def transcript(cues: Sequence[Cue]) -> Iterator[tuple[int, str]]:
    """The first second and the text of each paragraph, which names a speaker only when they begin."""
    for paragraph in _paragraphs(cues):
        texts, speaker = [], ""
        for cue in paragraph:
            texts.append(cue.text.removeprefix(speaker))
            if named := _SPEAKER.match(cue.text):
                speaker = named[0]
        yield paragraph[0].start_ms // 1000, " ".join(texts)


def _paragraphs(cues: Sequence[Cue]) -> Iterator[list[Cue]]:
    paragraph: list[Cue] = []
    for cue in cues:
        if paragraph:
            length_ms = PARAGRAPH_MS_MIN if paragraph[-1].text.endswith(_SENTENCE_ENDS) else PARAGRAPH_MS_MAX
            if abs(cue.start_ms - paragraph[0].start_ms) >= length_ms:
                yield paragraph
                paragraph = []
        paragraph.append(cue)
    if paragraph:
        yield paragraph


def read_subtitles(content: bytes) -> list[Section]:
    """Raises ExtractionError."""
    cues = _usable(content).cues
    return [Section(f"second {second}", "", text) for second, text in transcript(cues)]


def first_damaged_line(content: bytes) -> int:
    """Raises ExtractionError if no cue is left."""
    return _usable(content).damaged_line


def _usable(content: bytes) -> Captions:
    captions = read_captions(content)
    if captions.damaged_line and not captions.cues:
        raise ExtractionError(DAMAGED_CAPTIONS, line=captions.damaged_line)
    return captions


def without_notes(text: str, findings: Findings) -> str:
    scanner = Scanner(text, findings)
    for note in scanner.tokens(re.compile(r"(?<=\n\n)NOTE(?!\S).*(?:\n(?!.*-->).+)*")):
        scanner.cut(*note.span(), RemovedPart.COMMENT)
    return scanner.result()


SRT = Reader(Format.SRT, (".srt",), read_subtitles, damaged_line=first_damaged_line)
VTT = Reader(
    Format.VTT, (".vtt",), read_subtitles, without_hidden=without_notes, damaged_line=first_damaged_line
)
