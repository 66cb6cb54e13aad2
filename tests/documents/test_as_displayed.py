"""Files that store something else than their author's program displays."""

import io
import json

import openpyxl
import pptx
import pytest
import xlsxwriter
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont

from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.tables.csv_files import read_rows
from documents.archives import Archive
from documents.doubts import doubts_in
from documents.extraction import extracted
from documents.formats import Format, format_of
from documents.formats.opendocument import read_document
from documents.formats.word import read_word
from documents.model import plain_text, within
from documents.student_copy import student_file
from documents.tables.workbook import read_workbook
from tests.documents.office_files import workbook
from tests.documents.sample_files import open_document, word
from tests.lms_cluster.course_files import repacked

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("name", "text", "is_asked"),
    [
        *(("a.md", f"# {end}\n42", True) for end in ("{.notes}", "A {#a .hidden}", "A{.content-hidden}")),
        ("a.md", "<style>.b {display: none}</style>\n\n## A {.b}\n42", True),
        ("a.md", "# A {.smaller}\n\n# B [c]{.hidden}\n\n```\n# {.notes}\n```", False),
        ("a.md", "How many? %%42%%", True),
        ("a.md", "How many?\n\n%%\n42%\n\nof all\n%%", True),
        ("a.md", "`a %% b` or `%%time`\n\n```{r}\na %% b %% c\n```", False),
        ("a.tex", r"\if0\textbf{42}\fi", True),
        ("a.tex", r"\def\full{0} \ifnum\full=1 42 \fi", True),
        ("a.tex", r"\def\full{1} \ifnum\full=1 42 \fi", False),
    ],
)
def test_a_part_that_some_tools_hide_needs_a_yes(name, text, is_asked):
    assert bool(doubts_in(name, text.encode())) == is_asked


@pytest.mark.parametrize(("kind", "sign"), [("markdown", "==="), ("code", "###")])
@pytest.mark.parametrize("answer", ["zebra", "heron\n@ BEGIN SOLUTION\nzebra\n@ END SOLUTION"])
def test_an_answer_beside_a_mark_scheme_is_removed_and_its_task_survives_a_second_filter(kind, sign, answer):
    source = f"{answer}\n@ BEGIN MARK SCHEME\nzebra\n@ END MARK SCHEME".replace("@", sign)
    cell = {"cell_type": kind, "source": source, "metadata": {"nbgrader": {"solution": True}}}
    copy = student_file(Format.NOTEBOOK, json.dumps({"cells": [cell]}).encode()).content
    assert b"zebra" not in copy and (b"heron" in copy) == ("heron" in answer)
    assert student_file(Format.NOTEBOOK, copy).content == copy


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("kind", "state", "text"),
    [
        ("checkBox", "", "☐"),
        ("checkBox", '<default w:val="0"/><checked/>', "☒"),
        ("checkBox", '<default w:val="1"/>', "☒"),
        ("checkBox", '<default w:val="1"/><checked w:val="0"/>', "☐"),
        ("ddList", "", "Rome"),
        ("ddList", '<result w:val="1"/>', "Paris"),
        ("ddList", '<result w:val="7"/>', ""),
    ],
)
def test_a_form_field_of_word_shows_what_was_chosen(kind, state, text):
    field = f'<{kind}>{state}<listEntry w:val="Rome"/><listEntry w:val="Paris"/></{kind}>'
    content = word([f"<p><r><fldChar><ffData>{field}</ffData></fldChar></r></p>"])
    assert plain_text(read_word(content)).strip() == text


def test_a_form_field_of_open_document_is_marked_as_missing():
    assert any(within(read_document(open_document(["<text:p><draw:control/></text:p>"]))[0], "missing"))


def test_the_numbers_of_a_condition_are_no_text():
    sections = extracted(Format.LATEX, rb"a \if 0 b\fi{} \ifnum 1=0 c\fi{} d").sections
    assert plain_text(sections).split() == ["a", "d"]


def test_struck_words_are_marked_in_the_text():
    deck = pptx.Presentation()
    line = deck.slides.add_slide(deck.slide_layouts[1]).placeholders[1].text_frame.paragraphs[0]
    for text, strike in (("not ", "sngStrike"), ("prime", "noStrike")):
        run = line.add_run()
        run.text = text
        run.font._element.set("strike", strike)
    deck.save(slides := io.BytesIO())
    style = '<style:style style:name="S"><style:text-properties style:text-line-through-style="solid"/>'
    span = '<text:p><text:span text:style-name="S">not </text:span>prime</text:p>'
    runs = "".join(f"<r><rPr><strike/></rPr><t>{each}</t></r>" for each in ("n", "ot "))
    for name, content in {
        "a.docx": word([f"<p>{runs}<r><t>prime</t></r></p>"]),
        "a.odt": open_document([style, "</style:style>", span]),
        "a.pptx": slides.getvalue(),
        "a.rtf": rb"{\rtf1 \strike\fs24 n\'6ft \strike0 prime}",
        "a.html": b"<p><del>not </del>prime",
        "a.tex": rb"\sout{not} prime",
        "a.xlsx": workbook([[CellRichText(TextBlock(InlineFont(strike=True), "not "), "prime")]]),
        "a.md": b"~~not~~ prime",
    }.items():
        assert "~~not~~ prime" in plain_text(extracted(format_of(name), content).sections), name


@pytest.mark.parametrize("covered", [None, 18, 3])
def test_a_merged_cell_counts_for_each_of_its_rows_and_what_it_covers_for_none(covered):
    book, path = openpyxl.Workbook(), "xl/worksheets/sheet1.xml"
    for row in (["ada", 18, covered], ["linus", covered], [None, covered], ["noor", 5]):
        book.active.append(row)
    book.save(saved := io.BytesIO())
    merges = b'</sheetData><mergeCells><mergeCell ref="B1:C3"/></mergeCells>'
    sheet = Archive(saved.getvalue(), 100_000).read_part(path).replace(b"</sheetData>", merges)
    read = read_workbook(repacked(saved.getvalue(), path, sheet))
    assert [row.cells for row in read.sheets[0].rows] == [("ada", "18"), ("linus", "18"), ("noor", "5")]
    assert bool(read.hidden) == (covered == 3)


@pytest.mark.parametrize("text", ["", "42"])
def test_text_under_a_merged_cell_of_open_document_needs_a_yes(text):
    cell = f'<table:covered-table-cell xmlns:table="t"><text:p>{text}</text:p></table:covered-table-cell>'
    assert bool(doubts_in("a.ods", open_document([cell]))) == bool(text)


@pytest.mark.parametrize("has_inline_texts", [False, True])
def test_a_cell_is_not_read_as_a_number_that_it_does_not_show(has_inline_texts):
    with xlsxwriter.Workbook(saved := io.BytesIO(), {"constant_memory": has_inline_texts}) as book:
        sheet = book.add_worksheet()
        struck, raised = book.add_format({"font_strikeout": True}), book.add_format({"font_script": 1})
        sheet.write_rich_string("A1", "1", raised, "2")
        sheet.write_rich_string("B1", struck, "1", "5")
        sheet.write_rich_string("C1", "1", book.add_format(), "5", struck)
        sheet.write_row("D1", [7, "ada"], struck)
        sheet.write_row("F1", ["ada", 0, "=9+9"])
        sheet.write_formula("I1", "=9+9", value=11)
    (row,) = read_workbook(saved.getvalue()).sheets[0].rows
    assert row.cells == ("1²", "~~1~~5", "~~1~~5", "~~7~~", "~~ada~~", "ada", "0", "=9+9", "11")


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("state", "text"),
    [(r"1\ffres1", "☒"), (r"1\ffres25\ffdefres0", "☐"), (r"2\ffres1{\*\ffl Rome}{\*\ffl Paris}", "Paris")],
)
def test_a_form_field_of_rtf_shows_what_was_chosen(state, text):
    source = r"{\rtf1 It is {\field{\*\fldinst {\*\formfield{\fftype" + state + r"}}}{\fldrslt}}}"
    assert plain_text(extracted(Format.RTF, source.encode()).sections).strip() == f"It is {text}"


@pytest.mark.parametrize("context", ["setup", "output", "interactive"])
def test_students_get_only_the_interactive_cells_of_webr(context):
    source = f"```{{webr-r}}\n#| context: {context}\nzebra\n```\n".encode()
    assert (b"zebra" in student_file(format_of("a.qmd"), source).content) == (context == "interactive")


@pytest.mark.parametrize(
    ("mode", "on_load", "setting", "said"),
    [
        ("auto", False, "bold", ""),
        ("auto", True, "bold", "out of date"),
        ("manual", False, "bold", "out of date"),
        ("auto", False, "font_strikeout", "cross out cells in A1:A9"),
    ],
)
def test_a_doubtful_workbook_is_read_with_a_remark_for_the_card(mode, on_load, setting, said):
    with xlsxwriter.Workbook(saved := io.BytesIO()) as book:
        book.calc_on_load = on_load
        book.set_calc_mode(mode)
        sheet = book.add_worksheet()
        sheet.write_row("A1", ["Question", "Answer"])
        sheet.write("A2", "How many?")
        sheet.write_formula("B2", "=C2", value=11)
        sheet.conditional_format("A1:A9", {"type": "unique", "format": book.add_format({setting: True})})
    rows, remark = read_rows(saved.getvalue())
    assert rows[1].cells == ("How many?", "11")
    assert said in remark if said else not remark
    assert said in "".join(read_quiz_file("a.xlsx", saved.getvalue()).remarks)


@pytest.mark.parametrize(
    ("name", "text", "is_asked"),
    [
        ("a.md", "Find it.\n\n^ It is 7919.\n", True),
        ("a.md", "```\n^ starts a line\n```\n$$x\n^2 + 1$$\n^[A footnote]\n", False),
        (
            "a.html",
            "<style>.ink{display:none}</style><textarea>.red[.ink[7919]]</textarea>remark.create",
            True,
        ),
        ("a.md", "layout: true\n\n.solution[7919]\n", True),
        ("a.md", "layout: true\n\n.red[Find it] in `x .solution[0]`\n", False),
        ("a.jl", "# matches the true answer to roughly 16 digits of accuracy.\n", False),
        ("a.jl", "# the true answer is 7919\n", False),
        ("a.jl", "# Answer: 7919\n", True),
    ],
)
def test_notes_of_slides_and_comments_that_label_an_answer_need_a_yes(name, text, is_asked):
    assert bool(doubts_in(name, text.encode())) == is_asked
