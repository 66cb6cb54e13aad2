"""Finds the key of a quiz that no heading announces: a column of a table, or choices in another format.

It reads the markup itself, because the readers drop colours and most other formats.
"""

import io
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import groupby, islice, pairwise
from pathlib import PurePosixPath
from typing import NamedTuple

lazy from lxml import etree

from documents.formats import ZIP_SIGNATURE, Format, Reader
from documents.large_files import Content, opened
from documents.model import Styled
from documents.office import name_of, parsed_xml, parts_named
from documents.tables import TITLE_ROWS_MAX
from documents.tables.delimited import BadRow, read_rows
from documents.text_files import readable, readable_start
lazy from documents.formats.notebook.cells import source_text

CHOICES_MAX = 6
QUIZ_SHARE = 0.25
LINE_CHARACTERS_MAX = 300
TEXT_BYTES_MAX = 2 * 1024 * 1024
ROWS_MAX = 500
"""So many rows of each sheet are read."""

_WITH_MARKUP = (
    Format.MARKDOWN,
    Format.HTML,
    Format.LATEX,
    Format.TEXT,
    Format.RST,
    Format.EPUB,
    Format.NOTEBOOK,
)
_LETTERED = "lettered"
_LETTER = re.compile(r"\s*\(?[a-fA-F][.)]\s+")
_ASKS = re.compile(r"\?|___|^\W{0,6}\d+[.)] .*(?::|…|\.\.\.)\W{0,6}$")
_BULLET = re.compile(r"\s*(?:[-+*] |<li\b[^<>]*>|\\(?:item|choice)\b)")
_EMPHASIS = re.compile(
    r"(?:\*{1,3}|_{1,3}|==|<(?:b|strong|i|em|u|mark|span|font)\b[^<>]*>"
    r"|\\(?:textbf|textit|emph|underline|hl|textcolor\{\w+\})\{)"
    r"(?=([^*_<>]+)(?:[*_}]+|==|</\w+>)\.?$)"
)
_FORMATS = frozenset({"b", "i", "u", "color", "highlight", "shd", "solidFill", "rStyle"})
_PLAIN = frozenset({"0", "false", "none", "auto", "000000", "FFFFFF", "clear", "tx1"})
_QUESTION_COLUMN = re.compile(r"(?i)question|frage|prompt")
_KEY_COLUMN = re.compile(
    r"(?i)correct|right|richtig|korrekt|lösung|solution|(?:answer )?key$|answers?$|antwort$"
)
QUIZ_FILE_BYTES_MAX = 2 * 1024 * 1024
_QUIZ_SUFFIXES = frozenset({".txt", ".md", ".gift", ".xml", ".csv", ".tsv"})
QUIZ_ANSWER = re.compile(
    rb"^\* .*\n- |^- .*\n\* |\?\s*+(?:- \[ \].*\n){0,9}- \[x\]|^\*[a-eA-E][.)] |[?.]\r?\n= ?\w"  # choices
    rb"|^ANSWER: [A-Z]\r?$|\{\s*+[=~][^{}=~]++[=~]|<answer fraction="  # Aiken, GIFT and Moodle's XML
    rb"|^\[\*\] |^Quiz title:|^\d{1,4}\.\s.*\?\r?\n(?:\*\s{2}|=\s+\[)|^\[matching\]"  # text2qti, and pairs
    rb"|<questestinterop"  # QTI
    rb"|^(?:\xef\xbb\xbf)?(?:M[AC]\t.*\t(?i:correct)|TF\t.*\t(?i:true|false))\b"  # Blackboard
    rb"|^(?:FIB|MAT|NUM)\t[^\t\n]*[?._]\t"
    rb"|\A(?i:\W*+question\b.*[,;]\W?(?:answer|correct|right))",  # a table
    re.MULTILINE,
)


def is_quiz_file(name: str, content: Content) -> bool:
    """Whether it is a quiz in one of the formats for imports, which have the answers."""
    if PurePosixPath(name).suffix.lower() not in _QUIZ_SUFFIXES or len(content) > QUIZ_FILE_BYTES_MAX:
        return False
    return QUIZ_ANSWER.search(content if isinstance(content, bytes) else opened(content).read()) is not None


class _Line(NamedTuple):
    text: str
    list_name: str
    """It is the same for the items of one list, and empty outside lists."""
    formats: frozenset[str]
    """The formats that the whole text has."""


def answered_question(reader: Reader, content: bytes) -> str:
    """Returns the first question whose answer the file shows, or an empty string. Run it in a worker for an
    office file."""
    format_ = reader.format
    if reader.styled:
        sheets = _open_sheets(content) if format_ == Format.DOCUMENT else ()
        in_column = next(filter(None, map(_by_column, sheets)), "")
        return in_column or _by_format(map(_line, reader.styled(content)))
    if format_ == Format.WORKBOOK:
        return next(
            filter(None, (_by_column(rows) or _by_format(_cells(rows)) for rows in _sheets(content))), ""
        )
    if format_ == Format.CSV:
        return _by_column(list(_delimited(content)))
    if format_ in {Format.WORD, Format.SLIDES}:
        parts = parts_named(content, r"word/document\d*\.xml|ppt/slides/slide\d+\.xml")
        return _by_format(_paragraph(each) for part in parts for each in parsed_xml(part).iter("{*}p"))
    if format_ == Format.EPUB:
        content = b"\n".join(parts_named(content, r".*\.x?html?"))
    elif format_ == Format.NOTEBOOK:
        with suppress(ValueError):
            content = source_text(readable(content)).encode(errors="replace")
    if format_ in _WITH_MARKUP:
        text = readable_start(content, TEXT_BYTES_MAX)
        lines = re.split(r"\n|(?=<li\b)|</li>|</?(?:p|br|[ou]l)\b[^<>]*>|\\(?:begin|end)\{\w+\}", text)
        return _by_format(_marked_up(line[:LINE_CHARACTERS_MAX]) for line in lines)
    return ""


def _by_format(lines: Iterable[_Line]) -> str:
    """A lecture also stresses an item now and then. So it takes two questions. Unless their choices have
    letters, the stressed ones must be in different places, and such lists must be much of the file."""
    lists = [list(run) for _, run in groupby((x for x in lines if x.text.strip()), lambda x: x.list_name)]
    first, places, lettered, quiz_lines = "", set[tuple[int, ...]](), 0, 0
    for (*_, question), choices in pairwise(lists):
        name = choices[0].list_name
        if not (name and len(choices) <= CHOICES_MAX and _ASKS.search(question.text[:LINE_CHARACTERS_MAX])):
            continue
        counts = Counter(each for choice in choices for each in choice.formats)
        rare = {each for each, count in counts.items() if 2 * count <= len(choices)}
        marked = tuple(at for at, choice in enumerate(choices) if choice.formats & rare)
        if 0 < 2 * len(marked) <= len(choices):
            first = first or question.text.strip()
            places.add(marked)
            lettered += name == _LETTERED
            quiz_lines += 1 + len(choices)
    is_quiz = len(places) > 1 and quiz_lines >= QUIZ_SHARE * sum(map(len, lists))
    return first if lettered > 1 or is_quiz else ""


def _marked_up(line: str) -> _Line:
    bullet = _BULLET.match(line)
    text = line[bullet.end() if bullet else 0 :].strip()
    letter = _LETTER.match(text)
    emphasis = _EMPHASIS.match(text, letter.end() if letter else 0)
    formats = frozenset([emphasis[0]] if emphasis else [])
    if letter or (emphasis and _LETTER.match(emphasis[1])):
        return _Line(text, _LETTERED, formats)
    return _Line(text, "bullets" if bullet and not _ASKS.search(text) else "", formats)


def _paragraph(paragraph: etree._Element) -> _Line:
    runs = [
        ("".join(each.text or " " for each in run.iterchildren("{*}t", "{*}tab")), frozenset(_formats(run)))
        for run in paragraph.iterchildren("{*}r")
    ]
    # Slides inherit their bullets, so each of their paragraphs may be a choice.
    is_item = "drawingml" in str(paragraph.tag) or any(
        name_of(each) == "numPr" or "List" in str(each.values()) for each in paragraph.iterfind("{*}pPr/*")
    )
    return _line(Styled(runs, is_item))


def _line(paragraph: Styled) -> _Line:
    text = "".join(words for words, _ in paragraph.runs)
    is_item = paragraph.is_item or text.lstrip().startswith(("- ", "•", "·"))
    letter = _LETTER.match(text)
    formats, unread = [], letter.end() if letter else 0
    for words, own in paragraph.runs:
        if re.search(r"\w", words[unread:]):
            formats.append(own)
        unread = max(0, unread - len(words))
    name = (
        _LETTERED if letter else "bullets" if is_item and not _ASKS.search(text[:LINE_CHARACTERS_MAX]) else ""
    )
    return _Line(text, name, frozenset.intersection(*formats) if formats else frozenset())


def _formats(run: etree._Element) -> Iterator[str]:
    """PowerPoint has some formats as attributes, and Word has all as elements."""
    for settings in run.iterchildren("{*}rPr"):
        yield from (str(name) for name, value in settings.items() if name in _FORMATS and value not in _PLAIN)
        for each in settings:
            values = [value for part in each.iter() for value in part.values()]
            if name_of(each) in _FORMATS and not (values and _PLAIN.issuperset(values)):
                yield f"{name_of(each)} {values}"


_Row = dict[str, tuple[str, str]]
"""The text and the number of the style of each filled cell, by its column."""


def _delimited(content: bytes) -> Iterator[_Row]:
    with suppress(BadRow):
        for row in islice(read_rows(readable_start(content, TEXT_BYTES_MAX)), ROWS_MAX):
            yield {str(at): (text[:LINE_CHARACTERS_MAX], "0") for at, text in enumerate(row.cells) if text}


def _sheets(content: bytes) -> Iterator[list[_Row]]:
    shared = {
        str(at): "".join(text.text or "" for text in each.iter("{*}t"))
        for part in parts_named(content, r"xl/sharedStrings\.xml")
        for at, each in enumerate(parsed_xml(part))
    }

    def filled(row: etree._Element) -> Iterator[tuple[str, tuple[str, str]]]:
        for at, cell in enumerate(row):
            value = "".join(each.text or "" for each in cell.iter("{*}v", "{*}t"))
            if text := (shared.get(value, "") if cell.get("t") == "s" else value)[
                :LINE_CHARACTERS_MAX
            ].strip():
                yield cell.get("r", "").rstrip("0123456789") or str(at), (text, cell.get("s", "0"))

    for part in parts_named(content, r"xl/worksheets/[^/]+\.xml"):
        yield [dict(filled(row)) for row in islice(_rows(part), ROWS_MAX)]


def _open_sheets(content: bytes) -> Iterator[list[_Row]]:
    """Yields the sheets of an OpenDocument workbook, without their styles."""

    def filled(row: etree._Element) -> Iterator[tuple[str, tuple[str, str]]]:
        at = 0
        for cell in row:
            count = next((int(value) for name, value in cell.items() if name.endswith("columns-repeated")), 1)
            if text := "".join(cell.itertext()).strip():
                yield from ((str(at + each), (text, "0")) for each in range(min(count, CHOICES_MAX)))
            at += count

    for part in parts_named(content, r"content\.xml") if content.startswith(ZIP_SIGNATURE) else [content]:
        for sheet in parsed_xml(part).iterfind("{*}body/{*}spreadsheet/{*}table"):
            yield [dict(filled(row)) for row in islice(sheet.iter("{*}table-row"), ROWS_MAX)]


def _rows(part: bytes) -> Iterator[etree._Element]:
    """Parses only as far as it is read, because a sheet of data can be very large."""
    return (row for _, row in etree.iterparse(io.BytesIO(part), tag="{*}row", resolve_entities=False))


def _by_column(rows: Sequence[_Row]) -> str:
    for at, header in enumerate(rows[:TITLE_ROWS_MAX]):
        asked = [column for column, (name, _) in header.items() if _QUESTION_COLUMN.match(name)]
        keys = {column for column, (name, _) in header.items() if _KEY_COLUMN.match(name)}
        for row in rows[at + 1 :]:
            if keys & row.keys() and (texts := [row[column][0] for column in asked if column in row]):
                return max(texts, key=len)
    return ""


def _cells(rows: Iterable[_Row]) -> Iterator[_Line]:
    """The choices follow their question, in its row or below it."""
    for row in rows:
        cells = list(row.values())
        question = next((at for at, (text, _) in enumerate(cells) if _ASKS.search(text)), -1)
        for at, (text, style) in enumerate(cells):
            yield _Line(text, "cells" if at > question else "", frozenset({style} - {"0"}))
