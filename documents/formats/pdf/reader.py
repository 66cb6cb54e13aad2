"""PDF: a section for each page and heading.

A PDF has only characters and shapes at positions. The structure is recovered in steps: `characters` and
`shapes`, `formulas`, `grids` and `open_grids` (tables), `margins` (running headers), `columns` (reading
order), `tabs` (tables made by alignment), `paragraphs`, `headings` and `hyphens`.
"""

from collections import Counter

from pypdfium2 import PdfDocument, PdfiumError, raw

from documents.errors import ExtractionError
from documents.formats.pdf.characters import read_outline, read_page
from documents.formats.pdf.grids import take_ruled_tables
from documents.formats.pdf.headings import sections_of
from documents.formats.pdf.hyphens import with_hyphens_resolved
from documents.formats.pdf.layout import Page, Style
from documents.formats.pdf.margins import remove_margins
from documents.formats.pdf.paragraphs import blocks_of
from documents.large_files import Content, opened
from documents.model import Section

PAGES_MAX = 2000
PLAIN_PAGES_IN_TIME = 800
"""So many pages are read well within the time limit. The formulas of a page cost as much as two more."""


def opened_pdf(content: Content) -> PdfDocument:
    """Raises ExtractionError."""
    try:
        return PdfDocument(content if isinstance(content, bytes) else opened(content))
    except PdfiumError as error:
        if error.err_code == raw.FPDF_ERR_PASSWORD:
            raise ExtractionError("ENCRYPTED") from None
        raise ExtractionError("BROKEN_FILE", format="PDF") from error


def read_pdf(content: Content) -> list[Section]:
    """Damaged pages are left out. Raises ExtractionError."""
    document = opened_pdf(content)
    if len(document) > PAGES_MAX:
        raise ExtractionError("TOO_MANY_PAGES", max=PAGES_MAX)
    with_formulas = (PLAIN_PAGES_IN_TIME - len(document)) // 2
    read = (read_page(document, index, with_formulas=index < with_formulas) for index in range(len(document)))
    pages = [page for page in read if page]
    if not pages:
        raise ExtractionError("BROKEN_FILE", format="PDF")
    body = _body_style(pages)
    for page in pages:
        take_ruled_tables(page)
    remove_margins(pages, body)
    return with_hyphens_resolved(sections_of(blocks_of(pages, body), body, read_outline(document)))


def _body_style(pages: list[Page]) -> Style:
    """The most frequent style. Code and captions can outnumber the prose, so long lines count more."""
    styles: Counter[Style] = Counter()
    for line in (line for page in pages for line in page.lines):
        styles[line.style] += len(line.words) ** (1 if line.style.fixed else 2)
    return max(styles, key=styles.__getitem__, default=Style(1))
