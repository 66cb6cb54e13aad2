"""Writes text, pictures and numbered pins on pages, from top to bottom. Lengths are in points.

Everything is the content of a page, because many viewers on phones do not show annotations. Only text that a
page cannot have as letters is also in an annotation.
"""

import gc
import io
from collections.abc import Sequence
from pathlib import Path

from PIL import Image
from reportlab import rl_config
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas

from bot.client import MarkPlace
from bot.content.commented_pdf import fonts
from bot.content.commented_pdf.fonts import BOLD, FIXED, PLAIN
from bot.content.commented_pdf.formulas import Formula
from bot.content.commented_pdf.lines import LEADING, Line, Run, lines_of
from bot.core.i18n import _

WIDTH, HEIGHT, MARGIN = 595.0, 842.0, 36.0
INNER_WIDTH = WIDTH - 2 * MARGIN
HEIGHT_MAX = 10_000.0
TEXT_SIZE, SMALL_SIZE = 12.0, 9.0
INDENT, GAP, PIN_RADIUS = 30.0, 6.0, 8.5
NOTE_SIDE = 18.0
WHOLE = 10_000
"""In a MarkPlace, this is the width and the height of a page."""
BLACK, GREY, RULE, HIGHLIGHT = "#000000", "#535f6d", "#d9dfe6", "#fff2bf"
RED, GREEN = "#b3380a", "#17703a"

rl_config.useA85 = False  # it would make pictures a quarter larger, and is slow


class Paper:
    def __init__(self, title: str, language: str, points: Sequence[int]) -> None:
        """`points` are those of the comments, in the order of their numbers."""
        self._colours = [RED if each < 0 else GREEN if each else GREY for each in points]
        self._canvas = Canvas(None, (WIDTH, HEIGHT), invariant=True, initialFontName=PLAIN, lang=language)
        self._canvas.setTitle(title)
        self._top = HEIGHT - MARGIN
        self._footnotes: dict[str, None] = {}
        self.notes: dict[str, None] = {}
        """These are the footnotes of all pages."""
        self.picture_bytes = 0
        self._drawings: dict[tuple[str, Path, str, bool], tuple[str, float]] = {}
        """For each drawn piece of text, the name of its form in the PDF, and its width at size 1."""

    def finish(self) -> bytes:
        self._end_page()
        return bytes(self._canvas.getpdfdata())

    def skip(self, height: float = GAP) -> None:
        self._top -= height

    def heading(self, text: str, size: float = TEXT_SIZE) -> None:
        self.skip(2 * GAP)
        self._make_room(6 * size)
        self.text(text, BOLD, size)
        self.skip()

    def text(self, text: str, font: str = PLAIN, size: float = TEXT_SIZE) -> None:
        self._paragraph(text, font, size, MARGIN, BLACK)

    def remark(self, text: str) -> None:
        self._paragraph(text, PLAIN, SMALL_SIZE, MARGIN + INDENT, GREY)

    def amount(self, label: str, amount: str, font: str = PLAIN) -> None:
        """Writes a row of a sum."""
        self._make_room(TEXT_SIZE * LEADING)
        self._write_before(amount, font, TEXT_SIZE, WIDTH / 1.5, BLACK)
        self.text(label, font)

    def comment(self, number: int, text: str) -> None:
        self.skip()
        first = next(lines_of(text, PLAIN, TEXT_SIZE, INNER_WIDTH - INDENT))
        self._make_room(first.height)
        self._pin(number, MARGIN + INDENT / 2, self._top - first.ascent + TEXT_SIZE - PIN_RADIUS)
        self._paragraph(text, PLAIN, TEXT_SIZE, MARGIN + INDENT, BLACK)

    def code(self, label: str, text: str, *, is_marked: bool, font: str = FIXED) -> None:
        """`label` is the number of the line or the cell."""
        self._annotate(text, font, SMALL_SIZE)
        for at, line in enumerate(lines_of(text, font, SMALL_SIZE, INNER_WIDTH - INDENT)):
            self._make_room(height := line.height)
            if is_marked:
                self._canvas.setFillColor(HIGHLIGHT)
                self._canvas.rect(MARGIN, self._top - height, INNER_WIDTH, height, stroke=0, fill=1)
            if label and not at:
                self._write_before(label, FIXED, SMALL_SIZE, MARGIN + INDENT - GAP, GREY)
            self._write(line, MARGIN + INDENT, BLACK)
            self.skip(height)

    def figure(self, picture: Image.Image) -> None:
        scale = min(0.75, (INNER_WIDTH - INDENT) / picture.width, HEIGHT / 2 / picture.height)
        self._make_room(picture.height * scale)
        self._picture(picture, MARGIN + INDENT, picture.width * scale, picture.height * scale)

    def sheet(self, title: str, picture: Image.Image, pins: Sequence[tuple[int, str, MarkPlace]]) -> None:
        """Gives a handed-in page a page that is long enough for its comments."""
        scale = min(INNER_WIDTH / picture.width, HEIGHT_MAX / 2 / picture.height)
        width, height = picture.width * scale, picture.height * scale
        comments = {number: text for number, text, _place in pins}
        for_text = sum(
            GAP + sum(line.height for line in lines_of(text, PLAIN, TEXT_SIZE, INNER_WIDTH - INDENT))
            for text in (title, *comments.values())
        )
        self._new_page(min(HEIGHT_MAX, height + for_text + 2 * MARGIN))
        self.text(title, BOLD, SMALL_SIZE)
        self.skip()
        top, canvas = self._top, self._canvas
        self._picture(picture, MARGIN, width, height)
        taken: list[tuple[float, float]] = []
        for number, _text, place in pins:
            x, y = MARGIN + width * place.x / WHOLE, top - height * place.y / WHOLE
            canvas.setStrokeColor(self._colours[number - 1])
            canvas.setFillColor(self._colours[number - 1])
            if place.width or place.height:
                canvas.rect(x, y, width * place.width / WHOLE, -height * place.height / WHOLE)
            else:
                canvas.circle(x, y, 1.5, fill=1)
            # The number covers neither its place nor another number.
            x, y = x - PIN_RADIUS, min(top - PIN_RADIUS, y + PIN_RADIUS)
            while any(max(abs(x - other[0]), abs(y - other[1])) < 1.5 * PIN_RADIUS for other in taken):
                y -= 2 * PIN_RADIUS
            taken.append((x, y))
            self._pin(number, x, y)
        for number, text in comments.items():
            self.comment(number, text)

    def _picture(self, picture: Image.Image, left: float, width: float, height: float) -> None:
        packed = io.BytesIO()
        picture.save(packed, "JPEG", quality=70, optimize=True)
        self.picture_bytes += packed.tell()
        self.skip(height)
        self._canvas.drawImage(ImageReader(io.BytesIO(packed.getvalue())), left, self._top, width, height)
        gc.collect(1)  # the reader refers to itself, and holds 15 MB of pixels
        self._canvas.setStrokeColor(RULE)
        self._canvas.rect(left, self._top, width, height)

    def _pin(self, number: int, x: float, y: float) -> None:
        self._canvas.setFillColor(self._colours[number - 1])
        self._canvas.circle(x, y, PIN_RADIUS, stroke=0, fill=1)
        self._canvas.setFillColor("#ffffff")
        self._canvas.setFont(BOLD, SMALL_SIZE)
        self._canvas.drawCentredString(x, y - 0.36 * SMALL_SIZE, str(number))

    def _paragraph(self, text: str, font: str, size: float, left: float, colour: str) -> None:
        self._annotate(text, font, size)
        for line in lines_of(text, font, size, WIDTH - MARGIN - left):
            self._make_room(line.height)
            self._write(line, left, colour)
            self.skip(line.height)

    def _annotate(self, text: str, font: str, size: float) -> None:
        """Puts the exact words in the margin if the page may lack some. Viewers show a note in their own
        fonts."""
        if not fonts.is_embedded(text, font):
            self._make_room(size * LEADING)
            left = WIDTH - MARGIN + GAP
            self._canvas.textAnnotation(text, (left, self._top - NOTE_SIDE, left + NOTE_SIDE, self._top))

    def _write_before(self, text: str, font: str, size: float, right: float, colour: str) -> None:
        line = next(lines_of(text, font, size, WIDTH))
        self._write(line, right - line.width, colour)

    def _write(self, line: Line, left: float, colour: str) -> None:
        baseline = self._top - line.ascent
        for run in line.runs:
            if isinstance(run, Formula):
                run.draw(self._canvas, left, baseline)
            else:
                self._write_run(run, line.size, left, baseline, colour)
            left += run.width

    def _write_run(self, run: Run, size: float, left: float, baseline: float, colour: str) -> None:
        """All text passes through here, so no character is lost without a footnote."""
        if fonts.MISSING in run.text:
            self._footnotes[
                _("\ufffd stands for a character that this page cannot show. Open the note in the margin.")
            ] = None
        if run.font in fonts.OF_VIEWER:
            self._footnotes[
                _("If your viewer lacks Chinese, Japanese or Korean characters, read them in the chat.")
            ] = None
        if isinstance(run.font, Path):
            for piece in [*fonts.pieces(run.text)][:: -1 if run.is_reversed else 1]:
                self._canvas.saveState()
                name, width = self._drawing(piece, run.font, colour, is_reversed=run.is_reversed)
                bottom, height = baseline - size * fonts.DESCENT, size * (fonts.ASCENT + fonts.DESCENT)
                self._canvas.transform(size * width, 0, 0, height, left, bottom)
                self._canvas.doForm(name)
                self._canvas.restoreState()
                left += size * width
        else:
            self._canvas.setFillColor(colour)
            self._canvas.setFont(run.font, size)
            self._canvas.drawString(left, baseline, run.text)

    def _drawing(self, text: str, font: Path, colour: str, *, is_reversed: bool) -> tuple[str, float]:
        """Draws each piece only once, because an emoji takes a millisecond and 4 KB. The page must have
        content already: otherwise ReportLab moves its annotations into the form."""
        key = text, font, colour, is_reversed
        if key not in self._drawings:
            name = f"drawing{len(self._drawings)}"
            picture = fonts.drawn(text, font, colour, is_reversed=is_reversed)
            self._canvas.beginForm(name, 0, 0, 1, 1)
            self._canvas.drawImage(ImageReader(picture), 0, 0, 1, 1, "auto")
            self._canvas.endForm()
            self._drawings[key] = name, fonts.width_of(text, font, 1)
        return self._drawings[key]

    def _make_room(self, height: float) -> None:
        if self._top - height < MARGIN:
            self._new_page(HEIGHT)

    def _new_page(self, height: float) -> None:
        self._end_page()
        self._canvas.setPageSize((WIDTH, height))
        self._top = height - MARGIN

    def _end_page(self) -> None:
        for at, note in enumerate([*self._footnotes]):
            self._top = MARGIN - GAP - at * SMALL_SIZE * LEADING
            self._write(next(lines_of(note, PLAIN, SMALL_SIZE, 2 * WIDTH)), MARGIN, GREY)
        self.notes |= self._footnotes
        self._footnotes = {}
        self._canvas.showPage()
