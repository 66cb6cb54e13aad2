"""Decides how a file is shown, and converts it. It runs only in a worker, since files are untrusted."""

import csv
import json
from contextlib import suppress
from dataclasses import replace
from pathlib import PurePosixPath
from typing import Any

from bot.adapters.web.viewer.elements import trim
from bot.adapters.web.viewer.highlighting import code_element, first_lines
from bot.adapters.web.viewer.jobs import INSTRUCTIONS, TYPED, Job, Place, Shown
from bot.adapters.web.viewer.pictures import (
    excerpt_element,
    loses_frames,
    matches_element,
    page_element,
    picture_data,
)
from bot.adapters.web.viewer.prose import Prose
from bot.adapters.web.viewer.quotes import mark, quoted_page
from bot.adapters.web.viewer.recordings import transcript_element
from bot.adapters.web.viewer.tables import csv_table, workbook_table
from bot.content.files.code_pages import remark_about
from bot.content.files.office_pages import NoPages
from bot.content.files.previews import by_path, own_work_in, text_in
from bot.content.reading.reading import instruction_parts, read_parts
from bot.core.bad_values import BadFiles
from bot.core.i18n import _, ngettext
from bot.replies import doubtful_notes
from documents.addresses import PICTURES, find_by_path, path_key
from documents.archives import sizes_in
from documents.errors import ExtractionError
from documents.extraction import in_memory, read_for_students
from documents.formats import ZIP_SIGNATURE, Format, format_of, reader_of
from documents.formats.markdown.dialects import language_of
from documents.formats.notebook import notebook_cells
from documents.formats.pdf.page_picture import page_texts
from documents.formats.word import read_word
from documents.large_files import TEXT_FILE_BYTES_MAX, Content, opened
from documents.layout import arrange
from documents.libreoffice.sources import has_formulas, has_unprinted_parts
from documents.model import Block, Element, element
from documents.text import clean
from documents.text_files import decoded
from protos.limits import FILE_BYTES_MAX

ADDRESSES_MAX = 300
"""Of each kind in one text: includes, pictures and links."""
SHOWN_BYTES_MAX = 100 * 1024 * 1024
"""Of a file that is read whole. A PDF or an archive may have any size."""

_ONLY_AS_TEXT = frozenset({Format.SLIDES, Format.DOCUMENT, Format.PRESENTATION, Format.RTF, Format.EPUB})
"""Without pages, the panel shows only the text of such a file."""
_AS_IN_FILE = frozenset({"code", "page", "matches", "picture", "archive", "nothing"})
"""Every other kind of view is a conversion, which can lose a part of an answer."""
_PROSE = frozenset({"", ".txt", ".text", ".md", ".markdown", ".rmd", ".qmd", ".rst", ".tex", ".srt", ".vtt"})
"""Their lines can be paragraphs, so they are wrapped."""


class CannotShow(Exception):
    """The message tells the reader why."""


def show(job: Job) -> Shown:
    view = _View(job)
    try:
        root = view.root()
    except (CannotShow, BadFiles) as reason:
        root = element("nothing", str(reason))
    except MemoryError:
        raise
    except Exception:  # libraries fail in many ways on a broken file, and their messages quote it
        root = element("nothing", _("I cannot read this file: it may be damaged. Download it to open it."))
    is_users_file = not (job.is_for_class or job.origin)
    if root.kind not in _AS_IN_FILE and (is_users_file or view.is_only_text):
        view.notes.insert(
            0,
            _(
                "This view is simplified: formatting, numbering and other parts may be missing. "
                "Download the file to see everything."
            ),
        )
    if job.place.quotes and not (
        mark(root, job.place.quotes, job.place.position) or "quoteTop" in root.values
    ):
        view.notes.append(_("I cannot find the quoted passage here. The chat shows it."))
    if trim(root) or view.is_cut:
        view.notes.append(
            _("This is only the beginning, because the file is long. Download it for the rest.")
        )
    whole = {"root": root, "notes": view.notes, **view.choices}
    written = json.dumps(whole, default=Element.as_json, ensure_ascii=False, separators=(",", ":"))
    found = (view.prose.includes, view.prose.pictures, view.prose.links)
    return Shown(
        written.encode(errors="replace"), *(list(dict.fromkeys(each))[:ADDRESSES_MAX] for each in found)
    )


def _as_element(block: Block) -> Element:
    if isinstance(block, Element):
        return block
    heading = [element("heading", block.heading, level=1)] if block.heading else []
    return element("box", *heading, element("typed", clean(arrange(block.text))), element("rule"))


class _View:
    def __init__(self, job: Job) -> None:
        self._job = job
        self.prose = Prose()
        self.notes: list[str] = []
        self.is_cut = False
        self.is_only_text = False
        self.choices: dict[str, Any] = {}
        """What else the reader can ask for: `sheets`, `hasSource` and `hasText`."""

    def root(self) -> Element:
        job = self._job
        if job.origin == INSTRUCTIONS:
            return self.prose.convert(instruction_parts(decoded(self._content()), job.included))
        if job.origin == TYPED:
            return self._lines("", decoded(self._content()))
        # The passage of an archive or a table is in the text that the tutor has read.
        is_quoted = job.place.quotes and job.extracted
        if is_quoted and format_of(job.name) in {Format.ZIP, Format.CSV, Format.WORKBOOK}:
            return self._extracted()
        if job.is_for_class and format_of(job.name) in {Format.VTT, Format.SRT}:
            root, self.notes = transcript_element(self._content())
            return root
        return self._archive() if format_of(job.name) is Format.ZIP else self._file()

    def _file(self) -> Element:
        job, format_ = self._job, format_of(self._job.name)
        if format_ is Format.PDF:
            return self._page(job.content, job.place)
        if root := self._office_page() or self._office_text():
            return root
        content = self._content()
        if data := picture_data(job.name, content, job.place.pixels):
            if loses_frames(content, data):
                self.notes.append(
                    _("This is only the first of several pictures in the file. Download it for the rest.")
                )
            return element("picture", label=job.name, data=data)
        if format_ is Format.WORKBOOK:
            table, self.is_cut, self.choices["sheets"] = workbook_table(content, job.place.sheet)
            self.is_only_text = True
            if any(path.startswith(("xl/charts/", "xl/media/")) for path in sizes_in(content)):
                self.notes.append(_("Charts and pictures are left out."))
            return table
        if text_in(content) is not None:
            self.notes += filter(None, [remark_about(content)])
            return self._text(decoded(content))
        if not job.extracted.strip():
            raise CannotShow(_("I cannot show this kind of file. Download it to open it."))
        return self._extracted()

    def _office_page(self) -> Element | None:
        job, place = self._job, self._job.place
        if isinstance(job.pages, NoPages):
            return None
        if place.quotes:
            if not (number := quoted_page(page_texts(job.pages), place.quotes, place.position)):
                return None  # the tutor also quotes speaker notes
            place = replace(place, page=number)
        if format_ := format_of(job.name):
            self.choices["hasText"] = True
            if job.is_work and place.page == 1 and has_unprinted_parts(format_, job.content):
                self.notes.append(
                    _("The file also has speaker notes, comments or hidden slides. Download it to see them.")
                )
        if job.lacks_math and has_formulas(job.content):
            note = _("Formulas may be simplified or missing. Download the file to see them.")
            if job.is_work:
                note += " " + _("The server needs LibreOffice Math to show them.")
            self.notes.append(note)
        return self._page(job.pages, place)

    def _office_text(self) -> Element | None:
        job, format_ = self._job, format_of(self._job.name)
        if format_ is Format.WORD and job.content.startswith(ZIP_SIGNATURE):
            root = self.prose.convert(read_word(self._content(), with_pictures=True))
            if count := self.prose.missing_count:
                self._note_left_out(
                    ngettext(
                        "{count} picture or drawing is left out.",
                        "{count} pictures or drawings are left out.",
                        count,
                    )
                )
        elif format_ in _ONLY_AS_TEXT and job.extracted.strip():
            root = self._extracted()
        elif format_ in _ONLY_AS_TEXT and job.is_work:
            root = self.prose.convert([*map(_as_element, read_for_students(format_, job.content))])
            self._note_left_out(_("This is only the text: all pictures and drawings are left out."))
        else:
            return None
        self.is_only_text = True
        return root if root.children else None

    def _note_left_out(self, what: str) -> None:
        if self._job.pages is NoPages.FAILED:
            what += " " + _("I could not make pages of this file.")
        elif self._job.pages is NoPages.NOT_INSTALLED and self._job.is_work:
            what += " " + _("The server needs LibreOffice to show them.")
        self.notes.append(what)

    def _content(self) -> bytes:
        job, format_ = self._job, format_of(self._job.name)
        bytes_max = TEXT_FILE_BYTES_MAX if format_ is Format.WORD else FILE_BYTES_MAX
        if len(job.content) > bytes_max and format_ in {Format.WORD, Format.WORKBOOK}:
            return in_memory(reader_of(format_), job.content)
        if len(job.content) > SHOWN_BYTES_MAX:
            raise CannotShow(_("This file is too large or too complex to show. Download it."))
        return opened(job.content).read(len(job.content))

    def _text(self, text: str) -> Element:
        job, format_ = self._job, format_of(self._job.name)
        if not text.strip():
            raise CannotShow(_("This file is empty."))
        is_table = format_ is Format.CSV or job.name.lower().endswith(".tsv")
        if is_table or format_ is Format.MARKDOWN:
            self.choices["hasSource"] = True
        if is_table and not job.place.source:
            with suppress(csv.Error):
                table, self.is_cut = csv_table(text)
                return table
        if format_ is Format.NOTEBOOK and job.is_work and not job.place.source:
            with suppress(ValueError, ExtractionError):
                if cells := notebook_cells(text, {}):
                    return self.prose.convert([element("notebook_cell", *cell) for cell in cells])
        if format_ in {Format.MARKDOWN, Format.NOTEBOOK} and not job.place.source:
            if (root := self._read(text)).children:
                return root
        elif job.extracted and format_ in {Format.HTML, Format.LATEX, Format.RST}:
            return self._extracted(text)
        return self._lines(job.name, text)

    def _read(self, text: str) -> Element:
        job = self._job
        root = self.prose.convert(read_parts(job.name, text, job.extracted, job.included, job.headings))
        first = root.children[0] if len(root.children) > 1 else ""
        if isinstance(first, Element) and first.kind == "heading" and first.children == [job.title]:
            del root.children[0]
        return root

    def _extracted(self, text: str = "") -> Element:
        self.is_only_text = True
        self.notes += doubtful_notes(self._job.extracted)
        return self._read(text)

    def _lines(self, name: str, text: str) -> Element:
        whole = text.rstrip()
        shown = first_lines(whole)
        self.is_cut = shown != whole
        root = code_element(shown, language_of(name) or name)
        root.values["wraps"] = (
            PurePosixPath(name).suffix.lower() in _PROSE and format_of(name) is not Format.CODE
        )
        return root

    def _page(self, pdf: Content, place: Place) -> Element:
        try:
            if place.find:
                return matches_element(pdf, place)
            if place.excerpt:
                return excerpt_element(pdf, place)
            page = page_element(pdf, place)
        except ExtractionError:
            raise CannotShow(
                _("I cannot read this PDF: it is damaged, or has a password. Download it.")
            ) from None
        self.is_cut = 0 < len(page.values.get("shapes", ())) < page.values["pages"]
        return page

    def _archive(self) -> Element:
        """The list of its files, or one of them. Archives within it are not opened."""
        job = self._job
        archive, notes = own_work_in(job.name, job.content)
        files = list(by_path(archive).items())
        if job.place.member is None or job.place.member >= len(files):
            members = (element("member", path, size=file.size) for path, file in files)
            self.notes += notes
            return element("archive", *members)
        path, file = files[job.place.member]
        if file.size > SHOWN_BYTES_MAX:
            raise CannotShow(_("This file is too large to show. Download the archive to open it."))
        small = {path_key(name): each for name, each in files if each.size <= FILE_BYTES_MAX}

        def picture(address: str) -> str:
            found = find_by_path(address, PICTURES, path, small)
            return picture_data(found.name, archive.read(found)) if found else ""

        self.prose = Prose(picture)
        self._job = Job(
            file.name,
            archive.read(file),
            job.place,
            is_work=job.is_work,
            pages=job.pages,
            lacks_math=job.lacks_math,
        )
        return self._file()
