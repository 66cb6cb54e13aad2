"""Right answers that only a format marks, in PDF, OpenDocument, RTF and notebooks."""

import io
import json

import pytest
from reportlab.lib.styles import ParagraphStyle
from reportlab.platypus import Paragraph, SimpleDocTemplate

from documents.formats import reader_of
from documents.quiz_keys import answered_question
from tests.documents.office_files import open_document

pytestmark = pytest.mark.slow

LINES = [
    ("", "Who appends?"),
    ("a) ", "Leader"),
    ("b) ", "A choice that takes several lines " * 6),
    ("c) ", "Disk"),
    ("", "What rises?"),
    ("a) ", "A choice that takes several lines " * 6),
    ("b) ", "Term"),
    ("c) ", "Name"),
]


def as_pdf(lines):
    style = ParagraphStyle("hanging", leftIndent=20, firstLineIndent=-20)
    SimpleDocTemplate(saved := io.BytesIO()).build([Paragraph(each, style) for each in lines])
    return saved.getvalue()


MAKERS = {
    "pdf": as_pdf,
    "rtf": lambda lines: (r"{\rtf1 " + r"\par ".join(lines) + "}").encode(),
    "ipynb": lambda lines: json.dumps({"cells": [{"source": each} for each in lines]}).encode(),
    "odt": lambda lines: open_document(
        '<style:style style:name="T"><style:text-properties fo:color="#ff0000"/></style:style>',
        "".join(f"<text:p>{each}</text:p>" for each in lines),
    ),
}


@pytest.mark.parametrize("has_letters", [False, True])
@pytest.mark.parametrize(
    ("format_", "mark"),
    [
        *(("pdf", f"<{each}>%s</{each}>") for each in "biu"),
        *(("pdf", f'<font {each}="red">%s</font>') for each in ("color", "backColor")),
        *(("rtf", each) for each in (r"{\b %s}", r"\ul %s\ulnone ", r"\cf2 %s\plain ")),
        ("odt", '<text:span text:style-name="T">%s</text:span>'),
        ("ipynb", "**%s**"),
    ],
)
def test_a_format_is_a_key_if_only_some_choices_have_it(format_, mark, has_letters):
    def found(marked):
        lines = [
            (letter if has_letters else letter and "- ") + (mark % text if text in marked else text)
            for letter, text in LINES
        ]
        return answered_question(reader_of(format_), MAKERS[format_](lines))

    assert found({"Leader", "Term"}) == "Who appends?"
    assert found(()) == found({text for _, text in LINES}) == ""


@pytest.mark.parametrize("key", ["", "Leader"])
def test_an_open_document_workbook_can_have_a_column_of_answers(key):
    rows = (
        f"<table-row><c>Question</c><c>Answer</c></table-row><table-row><c>Who?</c><c>{key}</c></table-row>"
    )
    book = open_document("", f"<spreadsheet><table>{rows}</table></spreadsheet>")
    assert answered_question(reader_of("odt"), book) == (key and "Who?")
