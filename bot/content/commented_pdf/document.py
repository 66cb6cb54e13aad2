"""The content of the PDF: the points and all comments, and then the work. It runs only in a worker.

The pages of a handed-in PDF are drawn by the code that draws them for the grader. So each place is where the
grader saw it, the student's ink and form fields stay, and no script of the file gets into ours.
"""

import base64
import time
from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from bot.client import MarkPlace
from bot.content.commented_pdf.fonts import BOLD, FIXED, PLAIN
from bot.content.commented_pdf.jobs import MEMBERS_MAX, Job, Written
from bot.content.commented_pdf.paper import Paper
from bot.content.files.previews import by_path, own_work_in, text_in
from bot.core.i18n import _
from bot.core.phrases import excerpt, format_points
from bot.replies.commented_work import DRAFT, sum_rows
from bot.replies.mark_lines import comment_line, net_points, place_texts
from documents.formats import Format, format_of
from documents.formats.notebook import notebook_cells
from documents.formats.notebook.cells import sources_of
from documents.formats.pdf.page_picture import drawn_pages, page_shapes
from documents.large_files import TEXT_FILE_BYTES_MAX, Content, whole
from documents.libreoffice.sources import has_formulas
from documents.model import Element, element, text_of, within
from documents.pictures import opened_picture, readable_side, upright
from documents.text_files import decoded
from protos.limits import FILE_BYTES_MAX

PAGE_PIXELS = 1_800
PICTURE_BYTES_MAX = 16 * 1024 * 1024
SECONDS_MAX = 16
"""After half of this CPU time, or of those bytes, only the parts with comments are still written."""
LINES_MAX = 1_000
"""Of a longer file, only the lines near a comment follow."""
NEAR_LINES = 5
CHARACTERS_MAX = 10_000
"""This is the limit for a line, a cell or an output."""


class Pin(NamedTuple):
    number: int
    text: str
    place: MarkPlace


class Document:
    def __init__(self, job: Job) -> None:
        self._job = job
        points = [net_points(mark.comment) for mark in job.grade.marks]
        self._paper = Paper(job.grade.assignment_title, job.language, points)
        self._incomplete: dict[str, None] = {}
        self._began = time.process_time()

    def write(self) -> Written:
        job = self._job
        pins = [
            Pin(number, comment_line(mark.comment), place)
            for number, mark in enumerate(job.grade.marks, 1)
            for place in mark.places
        ]
        self._summary()
        if job.text.strip():
            self._lines(_("Text"), decoded(job.text.encode()), [pin for pin in pins if not pin.place.sha256])
        for file in job.files:
            if (content := job.contents.get(file.sha256)) is None:
                self._incomplete[file.name] = None
                continue
            write: Callable[[str, Content, Sequence[Pin]], None] = self._file
            if format_of(file.name) is Format.ZIP:
                write = partial(self._archive, file.sha256)
            elif pages := job.pages.get((file.sha256, "")):
                write = partial(self._office_file, pages)
            own = [pin for pin in pins if pin.place.sha256 == file.sha256]
            self._try(file.name, partial(write, file.name, content, own))
        notes = []
        if names := excerpt(", ".join(self._incomplete), 1_000):
            notes.append(
                _("The PDF lacks all or parts of {names}. Its list of comments is complete.", names=names)
            )
            self._paper.skip()
            self._paper.text(notes[0])
        return Written(self._paper.finish(), [*notes, *self._paper.notes])

    def _summary(self) -> None:
        grade, paper = self._job.grade, self._paper
        paper.text(grade.assignment_title, BOLD, 18)
        paper.text(grade.student_name)
        if not grade.released:
            paper.text(str(DRAFT), BOLD)
        paper.skip()
        *rows, total = sum_rows(grade)
        for row in rows:
            paper.amount(*row)
        paper.amount(*total, BOLD)
        if grade.rubric:
            paper.heading(_("Rubric"))
            paper.text("\n".join(f"{each.criterion}: {format_points(each.earned)}" for each in grade.rubric))
        if grade.marks:
            paper.heading(_("Comments"))
        for number, mark in enumerate(grade.marks, 1):
            paper.comment(number, comment_line(mark.comment))
            if mark.places:
                paper.remark("; ".join(place_texts(mark)))
        if grade.written_feedback:
            paper.heading(_("Feedback"))
            paper.text(grade.written_feedback)

    def _try(self, name: str, write: Callable[[], None]) -> None:
        try:
            write()
        except MemoryError:
            raise
        except Exception:  # libraries fail in many ways on a broken file
            self._incomplete[name] = None

    def _admits(self, name: str, pins: Sequence[Pin], *, needs_pins: bool = False) -> bool:
        """Returns whether there is room for a part of the file, and notes if there is not."""
        seconds = time.process_time() - self._began
        used = max(seconds / SECONDS_MAX, self._paper.picture_bytes / PICTURE_BYTES_MAX)
        if used < (1 if pins else 0 if needs_pins else 0.5):
            return True
        self._incomplete[name] = None
        return False

    def _archive(self, sha256: str, name: str, content: Content, pins: Sequence[Pin]) -> None:
        archive, _notes = own_work_in(name, content)
        members = by_path(archive)

        def write(path: str, own: Sequence[Pin]) -> None:
            if pages := self._job.pages.get((sha256, path)):
                self._office_file(pages, path, archive.read(members[path]), own)
            else:
                self._file(path, archive.read(members[path]), own)

        for path, member in members.items():
            own = [pin for pin in pins if pin.place.member == path]
            if member.size > FILE_BYTES_MAX:
                self._incomplete[path] = None
            elif self._admits(name, own, needs_pins=len(members) > MEMBERS_MAX):
                self._try(path, partial(write, path, own))

    def _file(self, name: str, content: Content, pins: Sequence[Pin]) -> None:
        if not self._admits(name, pins):
            return
        if format_of(name) is Format.PDF:
            self._pages(name, content, pins)
            return
        content = whole(content, TEXT_FILE_BYTES_MAX)
        if picture := opened_picture(content):
            if picture.format != "MPO" and getattr(picture, "is_animated", False):
                self._incomplete[name] = None
            photo = upright(picture, readable_side(picture, PAGE_PIXELS))
            self._paper.sheet(name, photo, [pin for pin in pins if pin.place.page == 1])
        elif text_in(content) is None or name.lower().endswith(".svg"):
            self._incomplete[name] = None
        elif format_of(name) is Format.NOTEBOOK:
            self._notebook(name, decoded(content), pins)
        else:
            self._lines(name, decoded(content), pins)

    def _office_file(self, pages: Content, name: str, content: Content, pins: Sequence[Pin]) -> None:
        self._pages(name, pages, pins)
        if self._job.lacks_math and has_formulas(content):
            self._incomplete[name] = None

    def _pages(self, name: str, content: Content, pins: Sequence[Pin]) -> None:
        for number in range(1, len(page_shapes(content)) + 1):
            if self._admits(name, here := [pin for pin in pins if pin.place.page == number]):
                self._try(name, partial(self._page, name, content, number, here))

    def _page(self, name: str, content: Content, number: int, pins: Sequence[Pin]) -> None:
        (page,), _count = drawn_pages(content, number, (), PAGE_PIXELS)
        self._paper.sheet(f"{name}, {_('page {page}', page=number)}", page.picture, pins)

    def _lines(self, name: str, text: str, pins: Sequence[Pin]) -> None:
        lines = text.rstrip().split("\n")
        spans = [
            (pin, pin.place.first_line, min(len(lines), pin.place.last_line or pin.place.first_line))
            for pin in pins
            if 0 < pin.place.first_line <= len(lines)
        ]
        end = max([LINES_MAX, *(last + NEAR_LINES for _pin, _first, last in spans)])
        self._paper.heading(name)
        for number, line in enumerate(lines[: end + 1], 1):
            near = [pin for pin, first, last in spans if first - NEAR_LINES <= number <= last + NEAR_LINES]
            if self._admits(name, near, needs_pins=number > LINES_MAX):
                is_marked = any(first <= number <= last for _pin, first, last in spans)
                self._code(name, str(number), line, is_marked=is_marked)
                self._comments([pin for pin, _first, last in spans if last == number])

    def _notebook(self, name: str, text: str, pins: Sequence[Pin]) -> None:
        cells = list(zip(sources_of(text), notebook_cells(text, {}), strict=True))
        self._paper.heading(name)
        for number, (source, blocks) in enumerate(cells, 1):
            if self._admits(name, here := [pin for pin in pins if pin.place.cell == number]):
                font = FIXED if source.is_code else PLAIN
                self._code(name, f"[{number}]", source.text.rstrip(), is_marked=bool(here), font=font)
                for block in blocks:
                    self._try(name, partial(self._output, name, block))
                self._comments(here)
                self._paper.skip()

    def _output(self, name: str, block: Element) -> None:
        """Writes what a cell has beside its source."""
        if block.kind == "output" and (text := text_of(block)):
            self._code(name, "→", text, is_marked=False)
        box = element("box", block)
        for each in (*within(box, "picture"), *within(box, "missing")):
            if picture := opened_picture(
                base64.b64decode(each.values.get("address", "").partition(";base64,")[2])
            ):
                self._paper.figure(upright(picture, PAGE_PIXELS))
            else:
                self._paper.remark(_("[Only in the original file: a picture, a drawing or a symbol]"))

    def _code(self, name: str, label: str, text: str, *, is_marked: bool, font: str = FIXED) -> None:
        if len(text) > CHARACTERS_MAX:
            self._incomplete[name] = None
        self._paper.code(label, text[:CHARACTERS_MAX], is_marked=is_marked, font=font)

    def _comments(self, pins: Sequence[Pin]) -> None:
        for number, text in {pin.number: pin.text for pin in pins}.items():
            self._paper.comment(number, text)
        if pins:
            self._paper.skip()
