"""Files that carry other files, or more data than they show."""

from __future__ import annotations

import io
import zipfile

import openpyxl
import pptx
import pypdfium2
import pytest
from pptx.chart.data import CategoryChartData
from pptx.enum.chart import XL_CHART_TYPE

from documents.doubts import doubts_in
from documents.embedded import embedded_data
from documents.hidden.findings import Unseen
from tests.lms_cluster.course_files import pdf, zipped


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
