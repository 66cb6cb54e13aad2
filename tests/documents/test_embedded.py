"""Files that carry other files, or more data than they show."""

from __future__ import annotations

import io
import zipfile

import openpyxl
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

from bot.files.doubtful_parts import doubt_inside
from documents.doubts import doubts_in
from documents.embedded import embedded_data
from documents.formats import reader_of
from documents.hidden.findings import Unseen
from tests.documents.test_invisible_text import open_document
from tests.lms_cluster import drawn_pdf
from tests.lms_cluster.course_files import pdf, slides, zipped


def workbook(rows):
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    book.save(saved := io.BytesIO())
    return saved.getvalue()


def is_asked_about(name, content):
    return any(Unseen.EMBEDDED in each.unseen for each in doubts_in(name, content))


@pytest.mark.parametrize("has_grades", [False, True])
def test_a_chart_needs_a_yes_if_its_workbook_has_more_than_it_draws(has_grades):
    deck, data = pptx.Presentation(), CategoryChartData()
    data.categories = ["A", "B"]
    data.add_series("Students", [1.0, 0.1 + 0.2])
    shapes = deck.slides.add_slide(deck.slide_layouts[6]).shapes
    chart = shapes.add_chart(XL_CHART_TYPE.PIE, 0, 0, 99, 99, data).chart
    if has_grades:
        chart.part.chart_workbook.update_from_xlsx_blob(workbook([["A", 1], ["Ada", "A"]]))
    deck.save(saved := io.BytesIO())
    assert is_asked_about("a.pptx", saved.getvalue()) == has_grades


@pytest.mark.parametrize("has_source", [False, True])
@pytest.mark.parametrize(
    ("folder", "cache"),
    [
        ("pivotCache", '<sharedItems><s v="Ada"/></sharedItems>'),
        ("pivotCache", '<r><x v="0"/><n v="17"/></r>'),
        ("externalLinks", "<cell><v>Ada</v></cell>"),
    ],
)
def test_a_cache_needs_a_yes_if_its_source_is_not_in_the_workbook(folder, cache, has_source):
    saved = io.BytesIO(workbook([["Ada", 17] if has_source else ["Mean", 12]]))
    with zipfile.ZipFile(saved, "a") as archive:
        archive.writestr(f"xl/{folder}/a.xml", f"<cache>{cache}</cache>")
    assert is_asked_about("a.xlsx", saved.getvalue()) != has_source


@pytest.mark.parametrize(
    ("path", "part", "is_found"),
    [
        ("ppt/slides/a.xml", '<a:srcRect t="12" b="40000"/>', True),
        ("ppt/slides/a.xml", '<a:srcRect t="1200" b="-40000"/>', False),
        ("content.xml", '<p fo:clip="rect(0cm, 0cm, 3.1cm, 0cm)"/>', True),
        ("content.xml", '<p fo:clip="rect(0cm, 0.05cm, -3.1cm, 0cm)"/>', False),
        ("word/document.xml", '<v:imagedata cropbottom="30000f"/>', True),
        ("word/document.xml", '<v:imagedata cropleft=".25"/>', True),
        ("word/document.xml", '<v:imagedata cropleft="-30000f" croptop="300f"/>', False),
        ("word/document.xml", "<w:altChunk/>", True),
        ("word/embeddings/a.xls", "grades", True),
        ("word/document.xml", '<o ProgID="Package"/>', True),
        ("word/document.xml", '<o ProgID="Equation.3"/>', False),
        ("META-INF/manifest.xml", '<manifest:file-entry full-path="a/" t="opendocument.text"/>', True),
        ("META-INF/manifest.xml", '<manifest:file-entry full-path="/" t="opendocument.text"/>', False),
    ],
)
def test_embedded_documents_and_cropped_pictures_are_found(path, part, is_found):
    assert bool(embedded_data(zipped({path: part}))) == is_found


def test_a_file_in_a_pdf_or_rtf_needs_a_yes():
    document = pypdfium2.PdfDocument(pdf(["Find the prime."]))
    document.new_attachment("source.tex").set_data(b"7919")
    document.save(saved := io.BytesIO())
    assert is_asked_about("a.pdf", saved.getvalue())
    assert is_asked_about("a.rtf", rb"{\rtf1 {\object{\*\objclass Excel.Sheet.12}}}")


def test_a_cropped_picture_in_rtf_and_the_cache_of_a_link_in_ods_are_found():
    unseen = reader_of("rtf").unseen
    assert list(unseen(rb"{\rtf1 {\pict\piccropl0\piccropb900 00}}")) == [Unseen.CROPPED]
    assert not list(unseen(rb"{\rtf1 {\pict\piccropl0\piccropb-900 00}}"))
    assert is_asked_about(
        "a.ods", open_document("", '<a xmlns:table="t"><table:dde-link></table:dde-link></a>')
    )


@pytest.mark.parametrize("by", ["page", "clip", "box", "round box"])
@pytest.mark.parametrize(("height", "found"), [(10, []), (70, [Unseen.CROPPED])])
def test_a_picture_in_a_pdf_needs_a_yes_unless_its_lost_part_is_blank(by, height, found):
    picture, page = Image.new("RGB", (100, 100), "white"), Canvas(saved := io.BytesIO())
    ImageDraw.Draw(picture).text((10, height), "7919", "black")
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
    assert list(reader_of("pdf").unseen(saved.getvalue())) == found


@pytest.mark.parametrize("deleted", ["", "slide", "picture"])
def test_a_deleted_part_that_stays_in_the_file_is_found(deleted):
    deck = pptx.Presentation(io.BytesIO(slides(("Task", "Find it."), ("Next", "7919"))))
    Image.new("RGB", (9, 9)).save(picture := io.BytesIO(), "PNG")
    parts = {
        "picture": deck.slides[0].shapes.add_picture(picture, 0, 0).element,
        "slide": deck.element.sldIdLst[1],
    }
    if deleted:
        parts[deleted].getparent().remove(parts[deleted])
    deck.save(saved := io.BytesIO())
    assert embedded_data(saved.getvalue()) == ({Unseen.DELETED} if deleted else set())


@pytest.mark.parametrize("is_deleted", [False, True])
def test_the_words_of_an_earlier_version_in_a_pdf_are_found(is_deleted):
    document = pypdfium2.PdfDocument(pdf(["Find the prime."], ["7919"]))
    if is_deleted:
        document.del_page(1)
    document.save(saved := io.BytesIO(), flags=pypdfium2.raw.FPDF_INCREMENTAL)
    assert list(reader_of("pdf").unseen(saved.getvalue())) == [Unseen.DELETED, "7919"] * is_deleted


@pytest.mark.parametrize(("left", "found"), [(10, [Unseen.CROPPED]), (200, [])])
def test_a_picture_under_a_blank_box_on_a_slide_is_found(left, found):
    deck = pptx.Presentation()
    shapes = deck.slides.add_slide(deck.slide_layouts[6]).shapes
    Image.new("RGB", (9, 9)).save(picture := io.BytesIO(), "PNG")
    shapes.add_picture(picture, 0, 0, 99, 99)
    shapes.add_shape(MSO_SHAPE.RECTANGLE, left, 0, 20, 20)
    deck.save(saved := io.BytesIO())
    other = open_document(
        '<style:master-page style:name="M"/><style:style style:name="F"><a draw:fill="solid"/></style:style>',
        '<draw:page draw:master-page-name="M">'
        '<draw:frame svg:x="0" svg:y="0" svg:width="99" svg:height="99"><draw:image/></draw:frame>'
        f'<draw:rect draw:style-name="F" svg:x="{left}" svg:y="0" svg:width="20" svg:height="20"/>'
        "</draw:page>",
    )
    for format_, content in (("pptx", saved.getvalue()), ("odp", other)):
        assert list(filter(None, reader_of(format_).unseen(content))) == found


@pytest.mark.parametrize("has_only_contents", [False, True])
@pytest.mark.parametrize(("text", "found"), [("Größe", []), ("7919", [Unseen.DELETED, "7919"])])
def test_a_page_that_a_pdf_no_longer_lists_is_found_unless_it_is_a_copy(has_only_contents, text, found):
    content = drawn_pdf.document(*(drawn_pdf.text(72, 72, each) for each in ("Größe", text)))
    content = content.replace(b"2 /Kids [5 0 R 7 0 R]", b"1 /Kids [5 0 R      ]")
    if has_only_contents:
        content = content.replace(b"/Contents 8 0 R", b" " * 15)
    assert list(reader_of("pdf").unseen(content)) == found


@pytest.mark.parametrize("by", ["page", "figure", "axes", "overlay"])
def test_a_cropped_drawing_is_found_unless_a_plot_or_an_overlay_has_lost_it(by):
    page = Canvas(saved := io.BytesIO(), cropBox=(0, 0, 100, 100) if by == "page" else None)
    page.beginForm("figure")
    page.addLiteral("0 0 100 100 re W n" * (by == "axes"))
    page.circle(50, 50, 20)
    page.circle(50, 300, 20)
    page.endForm()
    page.addLiteral({"figure": "0 0 100 100 re W n", "overlay": "1 0 0 1 2000 2000 cm"}.get(by, ""))
    page.doForm("figure")
    page.save()
    assert list(reader_of("pdf").unseen(saved.getvalue())) == [Unseen.CROPPED] * (by in {"page", "figure"})


@pytest.mark.parametrize("user", ["content.xml", "styles.xml", "META-INF/manifest.xml"])
def test_a_picture_that_only_the_manifest_of_an_open_document_names_is_found(user):
    parts = {"content.xml": "<a/>", "Pictures/a b.png": "7919", "Thumbnails/thumbnail.png": "page 1"}
    content = zipped(parts | {user: '<a xmlns:x="x" x:href="./Pictures/a%20b.png"/>'})
    assert embedded_data(content) == ({Unseen.DELETED} if "manifest" in user else set())


@pytest.mark.parametrize("is_drawn", [True, False])
def test_a_picture_that_no_page_of_a_pdf_draws_is_found_beside_one_of_the_same_size(is_drawn):
    page = Canvas(saved := io.BytesIO(), pageCompression=0)
    for top, colour in ((0, "red"), (200, "blue")):
        page.drawImage(ImageReader(Image.new("RGBA", (60, 60), colour)), 0, top, mask="auto")
    page.save()
    content = saved.getvalue() if is_drawn else saved.getvalue().replace(b" Do", b"  n", 1)
    assert list(reader_of("pdf").unseen(content)) == [Unseen.DELETED] * (not is_drawn)


@pytest.mark.parametrize("is_solved", [False, True])
def test_an_encrypted_pdf_that_anybody_can_open_needs_a_yes_and_is_still_searched(is_solved):
    page = Canvas(saved := io.BytesIO(), encrypt=StandardEncryption("", "owner", canModify=False))
    for row, line in enumerate(["Find the prime.", *["Answer key", "It is 7919."] * is_solved]):
        page.drawString(72, 700 - 40 * row, line)
    page.save()
    why = doubt_inside("a.pdf", saved.getvalue())
    assert "encrypted parts that I cannot check" in why
    assert ("“Answer key”" in why) == is_solved
