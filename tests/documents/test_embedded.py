"""Files that carry other files, or more data than they show."""

import io
import zipfile

import pptx
import pypdfium2
import pytest
from PIL import Image, ImageDraw
from pptx.chart.data import CategoryChartData
from pptx.enum.chart import XL_CHART_TYPE
from pptx.enum.shapes import MSO_SHAPE
from reportlab.lib.pdfencrypt import StandardEncryption
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas

from bot.client.doubtful_parts import doubt_inside
from documents.doubts import doubts_and_notes, doubts_in
from documents.embedded import embedded_data
from documents.hidden.findings import Unseen
from tests.documents.office_files import open_document, workbook
from tests.lms_cluster.course_files import pdf, zipped

GRADES = [[f"Student {at}", 50 + at] for at in range(12)]


def is_asked_about(name, content):
    return any(Unseen.DATA in each.unseen for each in doubts_in(name, content))


def has_embedded_file(name, content):
    return [each.unseen for each in doubts_in(name, content)] == [{Unseen.EMBEDDED}]


@pytest.mark.parametrize("has_grades", [False, True])
def test_a_chart_needs_a_yes_if_its_workbook_has_a_table_that_it_does_not_draw(has_grades):
    deck, data = pptx.Presentation(), CategoryChartData()
    data.categories = ["A", "B"]
    data.add_series("Students", [1.0, 0.1 + 0.2])
    shapes = deck.slides.add_slide(deck.slide_layouts[6]).shapes
    chart = shapes.add_chart(XL_CHART_TYPE.PIE, 0, 0, 99, 99, data).chart
    unshown = GRADES if has_grades else [["Series 2", 2.4, 4.4]]
    chart.part.chart_workbook.update_from_xlsx_blob(workbook([["A", 1], *unshown]))
    deck.save(saved := io.BytesIO())
    assert is_asked_about("a.pptx", saved.getvalue()) == has_grades


@pytest.mark.parametrize("has_source", [False, True])
@pytest.mark.parametrize(
    ("folder", "cache"),
    [
        ("pivotCache", '<sharedItems><s v="{0}"/></sharedItems>'),
        ("pivotCache", '<r><x v="0"/><n v="{1}"/></r>'),
        ("externalLinks", "<cell><v>{0}</v></cell>"),
    ],
)
def test_a_cache_needs_a_yes_if_its_source_is_not_in_the_workbook(folder, cache, has_source):
    saved = io.BytesIO(workbook(GRADES if has_source else [["Mean", 12]]))
    with zipfile.ZipFile(saved, "a") as archive:
        archive.writestr(
            f"xl/{folder}/a.xml", f"<cache>{''.join(cache.format(*row) for row in GRADES)}</cache>"
        )
    assert is_asked_about("a.xlsx", saved.getvalue()) != has_source


@pytest.mark.parametrize(
    ("path", "part", "is_found"),
    [
        ("word/document.xml", "<w:altChunk/>", True),
        ("word/embeddings/a.xls", "grades", True),
        ("word/document.xml", '<o ProgID="Package"/>', True),
        ("word/document.xml", '<o ProgID="Equation.3"/>', False),
        ("META-INF/manifest.xml", '<manifest:file-entry full-path="a/" t="opendocument.text"/>', True),
        ("META-INF/manifest.xml", '<manifest:file-entry full-path="/" t="opendocument.text"/>', False),
    ],
)
def test_embedded_documents_are_found(path, part, is_found):
    assert bool(embedded_data(zipped({path: part}))) == is_found


def test_a_file_in_a_pdf_rtf_or_ods_has_embedded_file():
    document = pypdfium2.PdfDocument(pdf(["Find the prime."]))
    document.new_attachment("source.tex").set_data(b"7919")
    document.save(saved := io.BytesIO())
    assert has_embedded_file("a.pdf", saved.getvalue())
    assert has_embedded_file("a.rtf", rb"{\rtf1 {\object{\*\objclass Excel.Sheet.12}}}")
    assert has_embedded_file(
        "a.ods", open_document("", '<a xmlns:table="t"><table:dde-link></table:dde-link></a>')
    )


@pytest.mark.parametrize("by", ["page", "clip", "box", "round box"])
def test_a_cropped_or_covered_picture_in_a_pdf_passes(by):
    picture, page = Image.new("RGB", (100, 100), "white"), Canvas(saved := io.BytesIO())
    ImageDraw.Draw(picture).text((10, 70), "7919", "black")
    if by == "page":
        page.setCropBox((0, 50, 100, 100))
    elif by == "clip":
        page.addLiteral("0 50 100 50 re W n")
    page.drawImage(ImageReader(picture), 0, 0)
    if by == "box":
        page.rect(0, 0, 100, 50, fill=True)
    elif by == "round box":
        page.setFillColor("blue")
        page.roundRect(0, 0, 100, 50, 5, fill=True)
    page.highlightAnnotation("", (0, 70, 100, 100), Color=(1, 1, 0))
    page.save()
    assert doubts_and_notes("a.pdf", saved.getvalue()) == []


def test_a_cropped_and_covered_picture_on_a_slide_passes():
    deck = pptx.Presentation()
    shapes = deck.slides.add_slide(deck.slide_layouts[6]).shapes
    Image.new("RGB", (9, 9)).save(picture := io.BytesIO(), "PNG")
    shapes.add_picture(picture, 0, 0, 99, 99).crop_left = 0.4
    shapes.add_shape(MSO_SHAPE.RECTANGLE, 10, 0, 20, 20)
    deck.save(saved := io.BytesIO())
    assert doubts_and_notes("a.pptx", saved.getvalue()) == []


def test_the_settings_that_a_printer_attaches_to_a_pdf_pass():
    document = pypdfium2.PdfDocument(pdf(["Find the prime."]))
    document.new_attachment("folder.joboptions").set_data(b"<< >>")
    document.save(saved := io.BytesIO())
    assert doubts_and_notes("a.pdf", saved.getvalue()) == []


@pytest.mark.parametrize(
    ("deleted", "asks"),
    [
        ("The prime in question is 7919.", True),
        ("Solution", True),
        ("Last year's dates", False),
        ("Hand in your proof by the third of May.", False),
    ],
)
def test_a_secret_in_an_earlier_revision_of_a_pdf_needs_a_yes(deleted, asks):
    document = pypdfium2.PdfDocument(pdf(["Hand in your proof by the fifth of May."], [deleted]))
    document.del_page(1)
    document.save(saved := io.BytesIO(), flags=pypdfium2.raw.FPDF_INCREMENTAL)
    question = f"Students would also get: hidden text (“{deleted}”), earlier versions of the file."
    assert doubt_inside("a.pdf", saved.getvalue()) == question * asks


@pytest.mark.parametrize("is_solved", [False, True])
def test_an_encrypted_pdf_that_anybody_can_open_is_checked_like_any_other(is_solved):
    page = Canvas(saved := io.BytesIO(), encrypt=StandardEncryption("", "owner", canModify=False))
    for row, line in enumerate(["Find the prime.", *["Answer key", "It is 7919."] * is_solved]):
        page.drawString(72, 700 - 40 * row, line)
    page.save()
    why = doubt_inside("a.pdf", saved.getvalue())
    assert bool(why) == is_solved
    assert ("“Answer key”" in why) == is_solved
