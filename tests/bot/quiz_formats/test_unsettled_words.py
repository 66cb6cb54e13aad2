"""Crossed-out words and drop-down lists, which can be the answer or change it."""

import pytest
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont

from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.core.bad_values import BadValue
from tests.documents.office_files import workbook
from tests.documents.sample_files import word


@pytest.mark.parametrize(
    "markup",
    [
        "<r><rPr><strike/></rPr><t>4</t></r>",
        '<r><fldChar><ffData><ddList><listEntry w:val="4"/></ddList></ffData></fldChar></r>',
        "<sdt><sdtPr><dropDownList/></sdtPr><sdtContent><r><t>4</t></r></sdtContent></sdt>",
    ],
)
@pytest.mark.parametrize("text", ["How many? @|= 4", "How many?|= @7"])
def test_such_a_question_in_word_is_refused(text, markup):
    lines = [
        f"<p><r><t>{each}</t></r></p>".replace("@", f"</t></r>{markup}<r><t>") for each in text.split("|")
    ]
    with pytest.raises(BadValue, match=r"4.*” has crossed-out words or a drop-down list"):
        read_quiz_file("a.docx", word(lines))


def test_such_a_question_in_a_workbook_is_refused():
    corrected = CellRichText(TextBlock(InlineFont(strike=True), "4"), "7")
    rows = [["question", "answer"], ["How many?", corrected]]
    with pytest.raises(BadValue, match=r"4.*” has crossed-out words or a drop-down list"):
        read_quiz_file("a.xlsx", workbook(rows))
