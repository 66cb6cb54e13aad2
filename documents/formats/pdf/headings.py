"""Finds the headings, and writes the text below each as a section."""

import re
from collections import Counter, defaultdict
from dataclasses import dataclass
from itertools import zip_longest
from typing import NamedTuple

from documents.formats.pdf.layout import RELATIONS, SECTION_NUMBER, Style, Table, is_same_size
from documents.formats.pdf.paragraphs import Block, PageText, Paragraph, row_text
from documents.layout import (
    CELL_BORDER,
    HEADER,
    HEADING_CHARACTERS_MAX,
    carries_fact,
    has_header,
    heading_path,
    is_labelled_fact,
)
from documents.model import DOUBTFUL, Section

LARGER = 1.12
WORDS_MAX = 20
LARGE_WORDS_MAX = 24
PLAIN_WORDS_MAX = 7
"""The most words in a heading that is only italic, coloured or slightly larger."""
SHORT_LINE_WORDS = 16
LABEL_REPEATS = 3
VALUE_WORDS_MAX = 8

_WORD = re.compile(r"[^\W\d_]{2}")
_NOT_LETTERS = re.compile(r"[\W\d_]+")
_SPACING = re.compile(r"[\s|]+")
_ADDRESS = re.compile(r"://|www\.|@")


class _Rank(NamedTuple):
    """A higher rank stands out more."""

    size: float
    capitals: bool
    bold: bool
    underlined: bool
    upright: bool
    level: int
    """Minus the depth of its numbering: -1 for "3.1"."""


@dataclass
class _Heading:
    text: str
    rank: _Rank
    is_used: bool = False
    """Whether it is in a section."""


@dataclass
class _Draft:
    place: str
    heading: str
    texts: list[str]
    label: str
    """The heading as written, if the section is the first below it."""

    def section(self) -> Section:
        """A few words such as "MATH 132" mean nothing without their heading."""
        text = "".join(self.texts).strip("\n")
        if len(text.split()) <= VALUE_WORDS_MAX and self.label not in text:
            text = f"{self.label}\n{text}"
        return Section(self.place, self.heading, text)


class _Writer:
    def __init__(self, counts: Counter[_Rank]) -> None:
        self._counts = counts
        self.sections: list[_Draft] = []
        self.path: list[_Heading] = []
        self._is_open = False

    def heading(self, place: str, text: str, rank: _Rank) -> None:
        self.close(place, rank)
        self.path.append(_Heading(text, rank))

    def extend_heading(self, place: str, text: str) -> None:
        """Adds a second line, as the topic below a date, to the heading and the text."""
        self.write(place, text, is_close=True)
        heading, draft = self.path[-1], self.sections[-1]
        if len(draft.heading) + len(text) < HEADING_CHARACTERS_MAX:
            heading.text = heading_path([heading.text, text])
            draft.heading = heading_path([draft.heading, text])

    def close(self, place: str, rank: _Rank | None = None) -> None:
        """Ends the headings up to this rank. One without text becomes text."""
        ended = [heading for heading in self.path if rank is None or heading.rank <= rank]
        if unused := [heading.text for heading in ended if not heading.is_used]:
            self.write(place, "\n".join(unused))
        del self.path[len(self.path) - len(ended) :]
        self._is_open = False

    def write(self, place: str, text: str, *, is_close: bool = False) -> None:
        if not self._is_open or self.sections[-1].place != place:
            unused = [heading for heading in self.path if not heading.is_used]
            # A style that occurs once is a title or an accident, and says little about what follows.
            has_parent = len(self.path) > 1 and self._counts[self.path[-2].rank] > 1
            shown = [heading.text for heading in self.path[-max(1 + has_parent, len(unused)) :]]
            name = heading_path(shown)
            left_out = [h.text for h in unused if h.text.rstrip(":") not in name and h.text not in text]
            self.sections.append(
                _Draft(place, name, ["\n".join(left_out)], unused[-1].text if unused else "")
            )
            for heading in unused:
                heading.is_used = True
            self._is_open = True
        self.sections[-1].texts.append(("\n" if is_close else "\n\n") + text)


def sections_of(sheets: list[PageText], body: Style, outline: list[tuple[int, str]]) -> list[Section]:
    bookmarks = defaultdict(set)
    for number, title in outline:
        bookmarks[number].add(_letters(title))
    ranks = [
        [_rank(sheet, at, body, bookmarks[sheet.page.number]) for at in range(len(sheet.blocks))]
        for sheet in sheets
    ]
    _without_labels(sheets, ranks, body)
    writer = _Writer(Counter(rank for page in ranks for rank in page if rank))
    titles = Counter(each.text for sheet in sheets if sheet.is_slide and (each := _title_of(sheet, body)))
    place = ""
    for sheet, following, page in zip_longest(sheets, sheets[1:], ranks):
        place = f"page {sheet.page.number}"
        if not sheet.is_slide:
            _write_page(writer, place, sheet, page)
        elif not (following and _builds_up_to(sheet, following)):
            _write_slide(writer, place, sheet, body, titles)
    writer.close(place)
    return [draft.section() for draft in writer.sections]


def _without_labels(sheets: list[PageText], ranks: list[list[_Rank | None]], body: Style) -> None:
    """A small heading that recurs, as "Readings" in each week, is text below the heading that differs."""
    found = [
        (page, at, block.text)
        for sheet, page in zip(sheets, ranks, strict=True)
        for at, (block, rank) in enumerate(zip(sheet.blocks, page, strict=True))
        if rank and rank.size < LARGER * body.size and isinstance(block, Paragraph)
    ]
    counts = Counter(text for _, _, text in found)
    for page, at, text in found:
        if counts[text] >= LABEL_REPEATS:
            page[at] = None


def _letters(text: str) -> str:
    return _NOT_LETTERS.sub("", text).casefold()


def _builds_up_to(slide: PageText, following: PageText) -> bool:
    """Whether the next slide has all lines of this one, and adds to them. Only the complete slide is kept."""
    own, later = ([_SPACING.sub("", _text(block)) for block in each.blocks] for each in (slide, following))
    whole = "".join(later)
    is_titled_alike = own[:1] == later[:1] and len(own) > 1
    return following.is_slide and is_titled_alike and all(each in whole for each in own)


def _text(block: Block) -> str:
    return _table_text(block) if isinstance(block, Table) else block.text


def _title_of(slide: PageText, body: Style) -> Paragraph | None:
    paragraphs = [each for each in slide.blocks if isinstance(each, Paragraph) and _WORD.search(each.text)]
    title = max(paragraphs[:4], key=lambda paragraph: paragraph.lines[0].size, default=None)
    if title is None or title.lines[0].marker == "-" or len(title.text.split()) > LARGE_WORDS_MAX:
        return None
    line = title.lines[0]
    return title if line.size >= LARGER * body.size or line.baseline < slide.page.height / 4 else None


def _subtitle_of(slide: PageText, title: Paragraph, body: Style) -> Paragraph | None:
    """The large line that names the slide's subject, above further text."""
    others = [each for each in slide.blocks if each is not title]
    first = others[0] if len(others) > 1 else None
    if not (isinstance(first, Paragraph) and _is_short_fact(first) and _WORD.search(first.text)):
        return None
    return first if first.lines[0].size >= LARGER * body.size and not first.text.endswith(".") else None


def _write_slide(writer: _Writer, place: str, sheet: PageText, body: Style, titles: Counter[str]) -> None:
    """A title that many slides share says little, so the heading has their subtitles too."""
    if title := _title_of(sheet, body):
        is_shared = titles[title.text] >= LABEL_REPEATS and sheet.page.number > 1
        subtitle = _subtitle_of(sheet, title, body) if is_shared else None
        named = [title, subtitle] if subtitle else [title]
        rank = _Rank(title.lines[0].size, False, False, False, True, 0)
        writer.heading(place, heading_path([each.text.rstrip("†‡") for each in named]), rank)
        moved = {id(each) for each in named if not carries_fact(each.text) and sheet.page.number > 1}
        sheet.blocks = [block for block in sheet.blocks if id(block) not in moved]
    _write_page(writer, place, sheet, [None] * len(sheet.blocks))
    writer.close(place)


def _write_page(writer: _Writer, place: str, sheet: PageText, ranks: list[_Rank | None]) -> None:
    blocks = sheet.blocks
    is_title = not writer.sections and not writer.path
    is_quoted = is_title
    for at, (block, rank) in enumerate(zip(blocks, ranks, strict=True)):
        before = blocks[at - 1] if at else None
        if isinstance(block, Table):
            writer.write(place, _table_text(block))
            is_title = is_quoted = False
            continue
        is_close = isinstance(before, Paragraph) and _belong_together(before, block)
        following = blocks[at + 1] if at + 1 < len(blocks) else None
        is_apart = not block.is_close or (following is not None and not _is_short_fact(following))
        heads_text = following is not None and is_apart and not (ranks[at + 1] and ranks[at - 1])
        if rank is None:
            writer.write(place, block.text, is_close=is_close)
            is_title, is_quoted = is_title and _is_short_fact(block), False
        elif is_title and not (heads_text and not carries_fact(block.text) and at):
            if not writer.sections:  # the title is no parent of the other headings
                writer.heading(place, block.text, rank._replace(size=0))
            writer.write(place, block.text, is_close=True)
        elif is_quoted and not is_title and block.is_close:
            writer.extend_heading(place, block.text)
        else:
            is_title, is_quoted = False, carries_fact(block.text)
            writer.heading(place, block.text, rank)
            if is_quoted:
                writer.write(place, block.text)
    for aside in filter(None, sheet.page.asides):
        writer.write(place, aside)


def _table_text(table: Table) -> str:
    if table.rows and (table.has_header or has_header(table.rows)):
        return HEADER + "\n".join(CELL_BORDER.join(row).rstrip(" |") for row in table.rows)
    return "\n".join(map(row_text, table.rows))


def _is_short_fact(block: Block) -> bool:
    return (
        isinstance(block, Paragraph)
        and len(block.lines) == 1
        and not block.lines[0].marker
        and len(block.lines[0].words) <= SHORT_LINE_WORDS
    )


def _belong_together(before: Paragraph, paragraph: Paragraph) -> bool:
    """Whether both are lines of one paragraph: short facts, or a list with its introduction."""
    if paragraph.lines[0].marker and not paragraph.is_code:
        return True
    is_label = before.text.endswith(":") and len(before.text.split()) <= PLAIN_WORDS_MAX
    return is_label or (paragraph.is_close and _is_short_fact(before) and _is_short_fact(paragraph))


def _rank(sheet: PageText, at: int, body: Style, bookmarks: set[str]) -> _Rank | None:
    """How much the block stands out, or None if it is no heading."""
    block = sheet.blocks[at]
    if isinstance(block, Table) or len(block.lines) > 3 or block.lines[0].marker == "-":
        return None
    first, text = block.lines[0], block.text
    words = [word for line in block.lines for word in line.words if _WORD.search(word.text)]
    if not words or len(words) > LARGE_WORDS_MAX or _ADDRESS.search(text) or is_labelled_fact(text):
        return None
    numbering = SECTION_NUMBER.fullmatch(first.words[0].text)
    size = (max if text.isupper() else min)(word.style.size for word in words)  # small capitals vary
    rank = _Rank(
        size=round(body.size if is_same_size(size, body.size) else size),
        capitals=text.isupper() and len(_letters(text)) > 4,
        bold=all(word.style.bold for word in words) and not body.bold,
        underlined=all(word.style.underlined for word in words),
        upright=body.italic or not all(word.style.italic for word in words),
        level=-numbering[0].rstrip(".").count(".") if numbering else 0,
    )
    if _letters(text) in bookmarks and (rank.bold or size > body.size or not block.is_close):
        return rank
    has_formula = any(word.is_formula for line in block.lines for word in line.words)
    is_equation = has_formula and not numbering and (DOUBTFUL in text or not RELATIONS.isdisjoint(text))
    if (
        block.is_code
        or is_equation
        or len(first.cells) > 1 + bool(numbering)
        or text[0].islower()
        or text[0] in "(-*"
        or text.endswith((",", ";"))
    ):
        return None
    is_sentence = text.endswith((".", "!")) and len(words) > 3 and text[-3:-2] != "."
    before = sheet.blocks[at - 1] if at else None
    after = sheet.blocks[at + 1] if at + 1 < len(sheet.blocks) else None
    is_heading = size >= LARGER * body.size or (
        len(words) <= WORDS_MAX
        and size >= 0.88 * body.size
        and _stands_alone(before, block, after, rank, body)
    )
    return rank if is_heading and not is_sentence else None


def _stands_alone(
    before: Block | None, block: Paragraph, after: Block | None, rank: _Rank, body: Style
) -> bool:
    """Whether a line in the size of the text is a heading, and not an emphasised line among others."""
    first = block.lines[0]
    if first.marker and block.is_close and isinstance(before, Paragraph) and before.lines[0].marker:
        return False
    heads_text = after is not None and not _is_short_fact(after)
    if rank.bold or rank.underlined or (rank.capitals and not carries_fact(block.text)):
        if not block.is_close or not isinstance(before, Paragraph):
            return True
        if rank.bold and block.text.endswith(":"):
            return True
        follows_heading = all(word.style.bold or word.style.underlined for word in before.lines[0].words)
        return heads_text and (follows_heading or not carries_fact(block.text))
    is_coloured = not body.coloured and all(word.style.coloured for word in first.words)
    differs = not rank.upright or is_coloured or rank.size > round(body.size)
    return differs and heads_text and not block.is_close and len(block.text.split()) <= PLAIN_WORDS_MAX
