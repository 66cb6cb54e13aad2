"""Makes slides, workbooks, PDF files and the files of word processors."""

import io
import zipfile

import docx
import openpyxl
import pptx
from openpyxl import Workbook
from pptx.util import Inches

from tests.documents.sample_files import SAMPLES, zipped
from tests.lms_cluster.drawn_pdf import document, text

SENTENCE = "The exam asks about herons."
SCAN = "q 550 0 0 700 30 50 cm BI /W 1 /H 1 /BPC 8 /CS /G /F /AHx ID FF> EI Q "
FOG = "One problem of counting herons is the morning fog."
POSTS = "Observers often mistake a post for a standing bird."
MOVING = "Another problem of counting herons is that they move."


def parts_of(content: bytes) -> dict[str, bytes]:
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def whole_word_file(forms: list[str]) -> bytes:
    """The samples lack the parts that only LibreOffice needs."""
    docx.Document().save(blank := io.BytesIO())
    return zipped(parts_of(blank.getvalue()) | parts_of(SAMPLES["docx"][0](["<body>", *forms, "</body>"])))


def open_document(styles, body):
    prefixes = {"fo": "xsl-fo-compatible", "svg": "svg-compatible", "draw": "drawing"}
    names = " ".join(
        f'xmlns:{each}="urn:oasis:names:tc:opendocument:xmlns:{prefixes.get(each, each)}:1.0"'
        for each in ("office", "text", "style", *prefixes)
    )
    return zipped({"content.xml": f"<d {names}>{styles}<office:body>{body}</office:body></d>"})


def slide_with(change):
    """`change` gets a slide, and adds the text."""
    deck = pptx.Presentation()
    change(deck.slides.add_slide(deck.slide_layouts[6]))
    deck.save(content := io.BytesIO())
    return content.getvalue()


def add_text(shapes, left=1, text="heron"):
    run = shapes.add_textbox(Inches(left), Inches(1), Inches(2), Inches(1)).text_frame.paragraphs[0].add_run()
    run.text = text
    return run.font


def workbook(rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    book.save(saved := io.BytesIO())
    return saved.getvalue()


def deck() -> bytes:
    """All slides have the same title. The third builds up to the fourth."""
    slides = [
        ("Ponds", "Volunteers visit each pond on two days of the survey."),
        ("Boots", "The path is muddy after rain, so they walk slowly."),
        ("The challenges", FOG),
        ("The challenges", FOG, POSTS),
        ("The ideal count", MOVING),
    ]
    pages = (
        text(30, 60, "Herons", size=30)
        + text(30, 120, subject, size=24)
        + "".join(text(30, 180 + 45 * at, line, size=16) for at, line in enumerate(lines))
        for subject, *lines in slides
    )
    return document(*pages, box="0 392 612 792")


def saved(book: Workbook) -> bytes:
    content = io.BytesIO()
    book.save(content)
    return content.getvalue()


def powerpoint(text, *, notes="", is_hidden=False):
    def change(slide):
        add_text(slide.shapes, text=text)
        slide.notes_slide.notes_text_frame.text = notes
        slide.element.set("show", str(int(not is_hidden)))

    return slide_with(change)
