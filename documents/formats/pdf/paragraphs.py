"""Joins the lines that the layout has broken, also across columns and pages."""

from collections import Counter
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise
from statistics import median
from unicodedata import category

from documents.formats.pdf.columns import Flow, flows_of
from documents.formats.pdf.layout import (
    DIVIDED,
    SENTENCE_END,
    Line,
    Page,
    Style,
    Table,
    Word,
    is_bold,
    is_same_size,
    joined,
)
from documents.formats.pdf.tabs import with_aligned_tables
from documents.language.scripts import UNSPACED, word_count
from documents.layout import CELL_BORDER, has_header, is_labelled
from documents.text import code

USUAL_SPACING = 1.2
SPACING_MAX = 2.6
"""The widest spacing of the lines of a paragraph, in font sizes: double spacing."""
WIDER = 1.17
"""A gap that is so much wider than the spacing of lines separates paragraphs."""
LONG_LINE_WORDS = 5
SLIDE_WORDS_MAX = 130
LABEL_WORDS_MAX = 8


@dataclass
class Paragraph:
    lines: list[Line]
    is_close: bool
    """Whether it follows the paragraph before without extra space."""
    is_code: bool

    @cached_property
    def text(self) -> str:
        if self.is_code:
            return _code_text(self.lines)
        first = self.lines[0]
        texts = [line.text for line in self.lines]
        if (
            len(self.lines) == 1
            and len(first.cells) > 1
            and not any(word.is_formula for word in first.words)  # where | has a meaning
            and first.cells[1].left - first.cells[0].right > 2 * first.size
        ):
            texts = [row_text([cell.text for cell in first.cells])]
        if first.marker == "-":
            texts[0] = f"- {texts[0].partition(' ')[2]}"
        return joined(texts)


Block = Paragraph | Table


@dataclass
class PageText:
    """The text of a page in reading order. A paragraph belongs to the page on which it starts."""

    page: Page
    blocks: list[Block]
    is_slide: bool


def row_text(cells: list[str]) -> str:
    """The text of a row in a table without a header. A label and its value are one cell."""
    filled = [cell for cell in cells if cell]
    return "".join(cell + (" " if cell.endswith(":") else CELL_BORDER) for cell in filled).rstrip(" |")


def blocks_of(pages: list[Page], body: Style) -> list[PageText]:
    flows = [flows_of(page) for page in pages]
    spacing = _spacing([flow for page in flows for flow, _ in page], USUAL_SPACING)
    margins = [_right_margin(page.lines) for page in pages]
    words = median(sum(len(line.words) for line in page.lines) for page in pages)
    sheets: list[PageText] = []
    last_margin = 0.0
    for at, page in enumerate(pages):
        sheet = PageText(page, [], is_slide=page.width > page.height and words < SLIDE_WORDS_MAX)
        before = sheets[-1].blocks if sheets and not sheet.is_slide else []
        for flow, is_column in flows[at]:
            margin = _right_margin(flow)
            if not is_column:  # a page may have only short lines
                nearby = margins[at % 2 + max(0, at // 2 - 3) * 2 : at + 7 : 2]
                margin = max(margins[at], median(nearby), 0.7 * page.width)
            items = with_aligned_tables(flow, page.horizontals)
            blocks = _paragraphs(items, margin, _spacing([flow], spacing), body)
            _continue(sheet.blocks or before, blocks, last_margin, body, is_new_page=not sheet.blocks)
            sheet.blocks += blocks
            last_margin = margin
        sheets.append(sheet)
    return sheets


def _right_margin(flow: Flow | list[Line]) -> float:
    """Where the lines end, apart from the few that stick out."""
    rights = sorted(item.right for item in flow if isinstance(item, Line))
    return rights[-1 - len(rights) // 12] if rights else 0


def _spacing(flows: list[Flow], otherwise: float) -> float:
    """The usual distance of lines in the middle of a sentence."""
    found = Counter(
        round((line.baseline - above.baseline) / line.size, 1)
        for flow in flows
        for above, line in pairwise(flow)
        if isinstance(above, Line) and isinstance(line, Line) and _may_be_mid_sentence(above, line)
    )
    spacing, count = found.most_common(1)[0] if found else (0, 0)
    return spacing if count > 1 and 1 <= spacing <= SPACING_MAX else otherwise


def _may_be_mid_sentence(above: Line, line: Line) -> bool:
    """In a script without capitals, only the end of the line above shows it."""
    has_no_case = category(line.words[0].text[0]) == "Lo"
    return _ends_mid_sentence(above) if has_no_case else _is_mid_sentence(above, line)


def _is_mid_sentence(above: Line, line: Line) -> bool:
    first = line.words[0].text
    is_address = first.startswith(("http", "www.")) or "@" in first
    return first[0].islower() and not line.marker and not is_address and _ends_mid_sentence(above)


def _ends_mid_sentence(line: Line) -> bool:
    words = word_count(line.text) if UNSPACED.search(line.text) else len(line.words)
    return words >= LONG_LINE_WORDS and not SENTENCE_END.search(line.text)


def _paragraphs(items: Flow, margin: float, spacing: float, body: Style) -> list[Block]:
    blocks: list[Block] = []
    for line in items:
        if isinstance(line, Table):
            blocks.append(line)
            continue
        is_code = not body.fixed and all(word.style.fixed for word in line.words)
        last = blocks[-1] if blocks else None
        is_close = False
        if isinstance(last, Paragraph):
            above = last.lines[-1]
            gap = (line.baseline - above.baseline) / max(line.size, above.size)
            own = (above.baseline - last.lines[-2].baseline) / above.size if len(last.lines) > 1 else spacing
            is_close = gap <= WIDER * max(own, 1.15)
            if last.is_code:
                continues = is_code and is_close
            else:
                may_wrap = is_close or (
                    gap <= SPACING_MAX and _is_mid_sentence(above, line) and len(last.lines) == 1
                )
                continues = may_wrap and _wraps(last, line, margin, body)
            if continues:
                last.lines.append(line)
                continue
        blocks.append(Paragraph([line], is_close, is_code))
    return blocks


def _wraps(paragraph: Paragraph, line: Line, margin: float, body: Style) -> bool:
    """Whether the line continues the paragraph, because its first word had no room on the line above."""
    above, first = paragraph.lines[-1], line.words[0]
    if not (
        is_same_size(above.size, line.size) or is_same_size(above.words[-1].style.size, first.style.size)
    ):
        return False
    if above.text.endswith(DIVIDED) and not line.marker:
        return True
    width = first.right - first.left if first.text.isascii() else min(first.right - first.left, 6 * line.size)
    is_full = above.right + width + 0.8 * line.size > margin
    is_ended = bool(SENTENCE_END.search(above.text))
    if line.marker:
        is_set_off = line.words[1].left - first.right > 0.45 * line.size or not first.text[0].isascii()
        is_in_list = paragraph.lines[0].marker and line.left < paragraph.lines[0].left + line.size / 2
        is_shifted = abs(line.left - above.left) > line.size
        return is_full and not (is_ended or is_set_off or is_in_list or is_shifted)
    if _is_mid_sentence(above, line):
        return is_full or not line.style.fixed
    if above.size > 1.15 * body.size and above.style == line.style and not paragraph.lines[0].marker:
        is_full = is_full or above.right + width > 0.85 * margin  # titles are often narrower
    return is_full and not _starts_anew(paragraph, line)


def _starts_anew(paragraph: Paragraph, line: Line) -> bool:
    """Whether a line starts a paragraph although the line above is full."""
    above, first = paragraph.lines[-1], line.words[0]
    is_ended = bool(SENTENCE_END.search(above.text))
    are_addresses = first.text.startswith("http") and above.words[-1].text.startswith("http")
    if are_addresses or _starts_with_label(above, line) or (len(line.cells) > 1 and len(above.cells) > 1):
        return True
    if is_bold([above]) != is_bold([line]) and above.words[-1].style.bold != first.style.bold:
        return is_ended or is_bold([above]) or len(paragraph.lines) == 1
    is_shifted = len(paragraph.lines) > 1 and abs(line.left - above.left) > 0.8 * line.size
    leaves_item = paragraph.lines[0].marker and line.left < paragraph.lines[0].left - line.size / 2
    return is_ended and bool(is_shifted or leaves_item)


def _starts_with_label(above: Line, line: Line) -> bool:
    """Whether the line starts like "Late work: …", or with a bold phrase after the end of a sentence."""
    is_ended = SENTENCE_END.search(above.text)
    if is_labelled(line.text) and (is_ended or is_labelled(above.text)):
        return True
    first = line.words[0]
    if not _stands_out(first) or _stands_out(above.words[-1]):
        return False
    label = next((at for at, word in enumerate(line.words) if not _stands_out(word)), len(line.words))
    ends_like_label = line.words[label - 1].text.endswith((":", ".") if is_ended else ":")
    return label <= LABEL_WORDS_MAX and first.text[0].isupper() and ends_like_label


def _stands_out(word: Word) -> bool:
    return word.style.bold or word.style.underlined or word.style.italic


def _continue(
    before: list[Block], blocks: list[Block], margin: float, body: Style, *, is_new_page: bool
) -> None:
    """Moves the rest of a paragraph or row from `blocks` to its start, and repeats the header of a table."""
    first = blocks[0]
    size = first.lines[0].size if isinstance(first, Paragraph) else 0
    # Footnotes come between the two parts.
    last = next((b for b in reversed(before) if isinstance(b, Table) or b.lines[0].size > 0.93 * size), None)
    if isinstance(first, Table) and isinstance(last, Table) and last.rows and is_new_page:
        _continue_table(last, first)
    elif isinstance(first, Paragraph) and isinstance(last, Paragraph) and not (first.is_code or last.is_code):
        above, line = last.lines[-1], first.lines[0]
        is_alike = above.words[-1].style == line.words[0].style or line.text[0].islower()
        if _ends_mid_sentence(above) and is_alike and not line.marker and _wraps(last, line, margin, body):
            last.lines += first.lines
            del blocks[0]


def _continue_table(start: Table, rest: Table) -> None:
    header = start.rows[0]
    if max(map(len, start.rows)) != max(map(len, rest.rows)) or abs(start.left - rest.left) > 40:
        return
    is_repeated = rest.rows[0] == header
    if rest.has_header and not is_repeated and not any(map(str.isdigit, "".join(rest.rows[0]))):
        return
    rows = rest.rows[is_repeated:]
    is_split = rows and len(rows[0]) == len(start.rows[-1]) and not rows[0][0][:1].isupper()
    has_row_labels = all(row[0] for row in start.rows[1:])
    if is_split and not rows[0][0][:1].isdigit() and has_row_labels and not all(rows[0]):
        start.rows[-1] = [joined(parts) for parts in zip(start.rows[-1], rows.pop(0), strict=True)]
    rest.has_header = is_repeated or start.has_header or has_header(start.rows)
    rest.rows = [header, *rows] if rest.has_header and rows else rows


def _code_text(lines: list[Line]) -> str:
    left = min(line.left for line in lines)
    word = lines[0].words[0]
    letter = max(1.0, (word.right - word.left) / len(word.text))
    return code("\n".join(" " * min(40, round((line.left - left) / letter)) + line.text for line in lines))
