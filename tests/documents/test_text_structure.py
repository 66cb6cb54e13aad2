"""All formats give their text in one layout, so that a passage holds whole lists, rows and paragraphs."""

import io
import json

import docx
import pptx
import pytest
from reportlab.pdfbase.cidfonts import UnicodeCIDFont
from reportlab.pdfbase.pdfmetrics import registerFont
from reportlab.pdfgen.canvas import Canvas

from documents.errors import ExtractionError
from documents.extraction import extracted, format_named
from documents.formats import Format
from documents.formats.latex.reader import read_latex
from documents.formats.pdf.layout import joined
from documents.layout import unwrapped
from documents.model import Section
from storage.state.search import split_passages
from tests.documents.reading import extract

pytestmark = pytest.mark.slow

HEADER = ["Topic", "Reading"]
ROWS = [[f"Roots {'ab'[number % 2]}", "The chapter on water and the notes on soil"] for number in range(30)]


def text_of(format_: Format, content: str | bytes) -> str:
    raw = content.encode() if isinstance(content, str) else content
    return "\n\n".join(section.text for section in extract(format_, raw))


def table(format_: Format) -> str | bytes:
    saved = io.BytesIO()
    if format_ is Format.WORD:
        document = docx.Document()
        drawn = document.add_table(0, 2)
        for row in [HEADER, *ROWS]:
            for cell, words in zip(drawn.add_row().cells, row, strict=True):
                cell.paragraphs[0].add_run(words).bold = row is HEADER
        document.save(saved)
    elif format_ is Format.SLIDES:
        slides = pptx.Presentation()
        shape = slides.slides.add_slide(slides.slide_layouts[6]).shapes.add_table(
            len(ROWS) + 1, 2, 0, 0, 99, 99
        )
        for cell, words in zip(
            shape.table.iter_cells(), (w for row in [HEADER, *ROWS] for w in row), strict=True
        ):
            cell.text = words
        slides.save(saved)
    elif format_ is Format.HTML:
        return "<table><tr><th>Topic<th>Reading" + "".join(f"<tr><td>{a}<td><div>{b}</div>" for a, b in ROWS)
    elif format_ is Format.MARKDOWN:
        return "\n".join(f"| {a} | {b} |" for a, b in [HEADER, ["---", "---"], *ROWS])
    else:
        return "\n".join(map(",".join, [HEADER, *ROWS]))
    return saved.getvalue()


@pytest.mark.sweep
@pytest.mark.parametrize("format_", [Format.WORD, Format.SLIDES, Format.HTML, Format.MARKDOWN, Format.CSV])
def test_each_passage_of_a_long_table_has_the_header_and_whole_rows(format_: Format) -> None:
    passages = [passage.splitlines() for _, passage in split_passages(text_of(format_, table(format_)))]
    assert len(passages) == 3
    assert {lines[0] for lines in passages} == {"Topic | Reading"}
    assert [line for lines in passages for line in lines[1:]] == [" | ".join(row) for row in ROWS]


def test_a_first_row_with_data_is_not_repeated() -> None:
    page = "<table>" + "".join(f"<tr><td>Week {number}<td>{ROWS[0][1]}" for number in range(30))
    assert text_of(Format.HTML, page).count("Week 0 |") == 1


def test_a_cell_that_spans_rows_is_in_each() -> None:
    page = "<table><tr><td rowspan=2>Week 1<td>Roots<tr><td>Seeds<tr><td>Week 2<td>Leaves"
    assert text_of(Format.HTML, page) == "Week 1 | Roots\nWeek 1 | Seeds\nWeek 2 | Leaves"


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("format_", "start", "item"),
    [
        (Format.MARKDOWN, "Bring:\n\n", "* a pen that writes\n  in blue ink\n\n"),
        (Format.HTML, "<p>Bring:</p><ul>", "<li><p>a pen that writes in blue ink</p></li>"),
        (Format.TEXT, "Bring:\n\n", "• a pen that writes in blue ink\n"),
    ],
)
def test_a_long_list_follows_its_introduction_and_is_divided_between_items(
    format_: Format, start: str, item: str
) -> None:
    line = "- a pen that writes in blue ink"
    assert text_of(format_, start + 30 * item).split("\n\n") == [
        "\n".join(["Bring:", *17 * [line]]),
        "\n".join(13 * [line]),
    ]


@pytest.mark.parametrize("format_", [Format.MARKDOWN, Format.TEXT])
def test_wrapped_prose_is_one_line_and_short_facts_keep_theirs(format_: Format) -> None:
    prose = "Work that is handed in after the due date loses a tenth, unless the\nDean has excused it."
    facts = "Office: 439\nPhone: 12"
    assert text_of(format_, f"{prose}\n\n{facts}") == prose.replace("\n", " ") + f"\n\n{facts}"


def test_no_heading_is_lost_and_facts_in_bold_are_text() -> None:
    page = (
        "<h1>Policies</h1><h2>Late work</h2><p>It loses points.<p><b>Attendance</b><p>Come."
        "<p><b>Office: 439</b><p>Phone: 12<p><b>May 3</b><p>Roots<h2>No exam</h2>"
    )
    assert extract(Format.HTML, page.encode()) == [
        Section("section 1", "Policies: Late work", "It loses points."),
        Section("section 2", "Attendance", "Come.\n\nOffice: 439\nPhone: 12"),
        Section("section 3", "May 3", "May 3\nRoots"),
        Section("section 4", "No exam", "No exam"),
    ]


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("source", "shown"),
    [
        ("Call ``twice`` with ``a`b`` and `*p*`.", "Call twice with a`b and *p*."),
        ("Write `<!-- x -->` or `$a_1$`.", "Write <!-- x --> or $a_1$."),
        ("```\n<!-- x -->\n[a]: b\n```", "<!-- x -->\n[a]: b"),
        ("1. Run:\n\n   ```\n   # go\n   ```", "1. Run:\n\n# go"),
        (r"\*a\* &amp; **b *c* d** \<!-- e -->", "*a* & b c d <!-- e -->"),
        ("See [the notes][n].\n\n[n]: http://example.org", "See the notes."),
        ("2*3*4 in a List<String>", "2*3*4 in a List<String>"),
        ("Note[^1]\n\n[^1]: Ibid.", "Note[^1]\n\n[^1]: Ibid."),
        ("$$\na\n=\nb\n$$", "a = b"),
        ("Shown <!-- one\n\n# two\n\n```\nthree\n```\n\nfour --> too", "Shown too"),
        ("Shown\n\n<!-- one\n\n# two -->\n\ntoo", "Shown\n\ntoo"),
        ("<div>Shown<!-- one\n\ntwo -->\n</div>", "Shown"),
        ("An open <!-- stays", "An open <!-- stays"),
    ],
)
def test_markdown_is_read_as_commonmark_also_in_notebooks(source: str, shown: str) -> None:
    notebook = json.dumps({"cells": [{"cell_type": "markdown", "source": source}]})
    assert text_of(Format.MARKDOWN, source) == text_of(Format.NOTEBOOK, notebook) == shown


def test_markdown_that_is_too_deep_for_the_parser_is_refused_and_not_cut() -> None:
    with pytest.raises(ExtractionError) as raised:
        text_of(Format.MARKDOWN, "Shown\n\n" + "> " * 100 + "deep")
    assert raised.value.reason == "NESTED_TOO_DEEPLY"


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("line", "gap"),
    [
        ("领导者由多数服务器选举产生然后" * 2, ""),
        ("リーダーは過半数によって選ばれ" * 2, ""),
        ("ผู้นำได้รับเลือกจากเซิร์ฟเวอร์ส่วนใหญ่" * 2, ""),
        ("리더는 과반수의 서버에 의해 선출되고 그 다음에 모든 로그를 다른 서버로", " "),
    ],
)
def test_wrapped_lines_are_joined_with_a_space_only_in_scripts_that_have_spaces(line: str, gap: str) -> None:
    assert unwrapped([line, line]) == [joined([line, line])] == [line + gap + line]


def test_widely_spaced_lines_of_a_chinese_pdf_become_paragraphs() -> None:
    paragraph, file = "领导者由多数服务器选举产生。" * 7, io.BytesIO()
    registerFont(UnicodeCIDFont("STSong-Light"))
    canvas = Canvas(file)
    canvas.setFont("STSong-Light", 11)
    for top in (700, 630):
        for row in range(3):
            canvas.drawString(60, top - 17 * row, paragraph[40 * row : 40 * row + 40])
    canvas.save()
    (section,) = extracted(format_named("notes.pdf"), file.getvalue()).sections
    assert section.text == f"{paragraph}\n\n{paragraph}"


def test_long_items_of_latex_notes_are_paragraphs_with_readable_formulas() -> None:
    line = "The mean of a long series of measurements tells us where its centre is"
    item = "\\item " + f"{line}\n" * 3 + "$\\E(x) = \\mu$\n"
    (section,) = read_latex(f"\\begin{{itemize}}\n{item * 2}\\end{{itemize}}".encode())
    assert section.text.strip().split("\n\n") == [f"- {line} {line} {line} E(x) = μ"] * 2
