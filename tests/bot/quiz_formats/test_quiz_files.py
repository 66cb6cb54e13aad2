"""The question files of other programs."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from bot.client import QuizQuestion
from bot.content.quiz_formats.markup import html_text
from bot.content.quiz_formats.quiz_files import XML_BYTES_MAX, ReadQuiz, read_quiz_file
from bot.content.quiz_formats.quiz_text import parse_questions, source
from bot.content.tables.workbooks import write_workbook
from bot.core.bad_values import BadValue
from documents.formats.word.styles import WORD
from tests.bot.quiz_formats.samples import (
    AIKEN,
    ALL,
    GIFT,
    MOODLE,
    NUMBER,
    ONE,
    QTI,
    RESPONDUS,
    TABLE,
    TEXT,
    item,
    zipped,
)


@pytest.mark.parametrize(
    ("name", "content", "count"),
    [
        ("gift.txt", GIFT.encode("utf-8-sig"), 4),
        ("aiken.txt", AIKEN.encode("utf-16"), 1),
        ("respondus.txt", RESPONDUS.encode(), 3),
        ("table.csv", TABLE.encode("cp1252"), 4),
        ("moodle.xml", MOODLE.encode(), 4),
        ("converted.xml", f"<?converter v2?>{MOODLE}".encode(), 4),
        ("canvas.zip", zipped({"imsmanifest.xml": "<manifest/>", "g1/g1.xml": QTI}), 4),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_each_format_is_read_and_names_what_is_left_out(name: str, content: bytes, count: int) -> None:
    read = read_quiz_file(name, content)
    without_credit = tuple(replace(each, partial_credit=()) for each in read.questions)
    assert without_credit == (ONE, ALL, TEXT, NUMBER)[:count]
    (remark,) = read.left_out
    assert "(“Discuss.”)" in remark
    assert parse_questions(source(read.questions)) == read.questions


def test_a_title_and_an_explanation_are_part_of_no_question() -> None:
    question = "Who leads?\nA. a client\nB. a server\nAnswer: B\nExplanation: Clients\nonly ask."
    read = read_quiz_file("quiz.txt", f"Week 2\n\n1. {question}\n\n2. {question}".encode())
    assert read.questions == (replace(ONE, explanation="Clients only ask."),) * 2
    assert read.left_out == ("Not part of a question, and left out: line 1 (“Week 2”).",)


WORD_NAMES = f"xmlns='{WORD[1:-1]}' xmlns:w='{WORD[1:-1]}'"


def test_a_word_document_has_the_letters_of_its_lists() -> None:
    def paragraph(level: int, text: str) -> str:
        listed = f"<numPr><ilvl w:val='{level}'/><numId w:val='1'/></numPr>"
        return f"<p><pPr>{listed}</pPr><r><t>{text}</t></r><del><r><delText>old</delText></r></del></p>"

    body = paragraph(0, "Who leads?") + paragraph(1, "a client") + paragraph(1, "*a server")
    levels = (
        "<lvl w:ilvl='0'><numFmt w:val='decimal'/></lvl><lvl w:ilvl='1'><numFmt w:val='lowerLetter'/></lvl>"
    )
    lists = f"<abstractNum w:abstractNumId='7'>{levels}</abstractNum>"
    lists += "<num w:numId='1'><abstractNumId w:val='7'/></num>"
    files = {
        "word/document.xml": f"<d {WORD_NAMES}>{body * 2}</d>",
        "word/numbering.xml": f"<n {WORD_NAMES}>{lists}</n>",
    }
    assert read_quiz_file("quiz.docx", zipped(files)).questions == (ONE, ONE)


@pytest.mark.parametrize(
    ("choices", "is_named"),
    [
        ("- a noun;* a verb", False),
        ("- a noun;|* a verb|", True),
        ("A. a noun;B. |a verb|;ANSWER: B", True),
        ("A. a noun;|B.| a verb;ANSWER: |B|", True),
    ],
)
def test_underlining_in_word_is_kept_or_named_and_gives_no_answer_away(choices: str, is_named: bool) -> None:
    body = f"In “we |le||ad |now”, it is |   |?;{choices}".replace(";", "</t></r></p><p><r><t>")
    body = re.sub(r"\|(.*?)\|", r"</t></r><r><rPr><u/></rPr><t>\1</t></r><r><t>", body)
    quiz = read_quiz_file(
        "a.docx", zipped({"word/document.xml": f"<d {WORD_NAMES}><p><r><t>{body}</t></r></p></d>"})
    )
    assert quiz.questions == (
        QuizQuestion(
            text="In “we _lead_ now”, it is _____?", points=1, choices=("a noun", "a verb"), right=(1,)
        ),
    )
    assert any("underlining" in remark for remark in quiz.remarks) == is_named


def test_the_other_rows_tell_whether_a_number_is_a_choice_or_its_place() -> None:
    head, doubtful = ["", "Question", "Answer 1", "Answer 2", "Correct"], ["1", "1 + 1?", "2", "3", "2"]
    for other, right in (("1", 1), ("x", 0)):
        table = write_workbook("Quiz", [["Week 2"], head, doubtful, ["2", "Which?", "x", "y", other]])
        assert read_quiz_file("quiz.xlsx", table).questions[0].right == (right,)
    with pytest.raises(BadValue, match="Use its letter"):
        read_quiz_file("quiz.xlsx", write_workbook("Quiz", [head, doubtful]))


@pytest.mark.parametrize(("doubtful", "others"), [("2", "B"), ("2", "1;1;x"), ("B", "Option B")])
def test_rows_in_other_or_mixed_notations_decide_nothing(doubtful: str, others: str) -> None:
    rows = "".join(f"\nWhich?,x,y,{right}" for right in others.split(";"))
    read = read_quiz_file(
        "bank.csv", f"Question,A,B,Correct\nUnclear?,{doubtful},z,{doubtful}{rows}".encode()
    )
    assert "(“Unclear?”), line 2. Its right answer can mean" in read.left_out[0]


@pytest.mark.parametrize(
    ("table", "why"),
    [
        ("Question,Option 1,Option 2,Correct\nFirst?,x,y,0\nLast?,x,y,1", "counts choices from 0"),
        ("Question,Options,Correct\nLast?,x|y,B", "needs the columns"),
        ("Question,A,B,Correct,Image Link\nWhat is this?,x,y,B,tree.png", "has a picture"),
    ],
)
def test_a_table_that_would_be_misread_is_refused(table: str, why: str) -> None:
    with pytest.raises(BadValue, match=why):
        read_quiz_file("bank.csv", table.encode())


def qti(items: str) -> ReadQuiz:
    return read_quiz_file("bank.xml", f"<questestinterop>{items}</questestinterop>".encode())


@pytest.mark.parametrize(
    ("cardinality", "right", "percents"), [("Multiple", (0, 2), ["40", "60"]), ("Single", (2,), ["200/3"])]
)
def test_choices_with_unequal_scores_in_qti(
    cardinality: str, right: tuple[int, ...], percents: list[str]
) -> None:
    scored = item(ALL, "<varequal>c2</varequal>", cardinality).replace(
        "<setvar>100", "<setvar action='Add'>60"
    )
    read = qti(scored.replace("</conditionvar>", "</conditionvar><setvar action='Add'>40</setvar>", 1))
    assert read.questions[0].right == right
    assert [each.percent for each in read.questions[0].partial_credit] == percents


@pytest.mark.parametrize(("text", "shown"), [("Who is it?", "Who is it?\nleader"), ("A [leader]", "A _____")])
def test_the_text_beside_the_choices_in_qti_is_kept_unless_it_names_a_gap(text: str, shown: str) -> None:
    question = item(replace(ONE, text=text), "<varequal>c1</varequal>")
    beside = "<material><mattext>leader</mattext></material><response_label"
    assert qti(question.replace("<response_label", beside, 1)).questions[0].text == shown


def test_no_formula_and_no_right_number_in_qti_is_dropped_silently() -> None:
    with pytest.raises(BadValue, match="a formula"):
        qti(item(TEXT, "<varequal>x</varequal>").replace("</material>", "<math><mi>x</mi></math></material>"))
    with pytest.raises(BadValue, match="several right numbers"):
        qti(item(NUMBER, "<or><varequal>7</varequal><and><vargte>1</vargte><varlte>2</varlte></and></or>"))


def test_a_large_bank_is_read_in_parts_and_its_right_choices_are_not_always_first() -> None:
    bank = "\n\n".join(f"Q{number}? {{=yes ~no ~maybe}}" for number in range(1, 61)).encode()
    read = read_quiz_file("bank.gift", bank)
    assert "question 51 (“Q51?”) and all after it, lines 101–119" in read.left_out[0]
    assert {each.choices[each.right[0]] for each in read.questions} == {"yes"}
    assert {each.right[0] for each in read.questions} == {0, 1, 2}
    assert read_quiz_file("bank.gift", bank, range(41, 101)).questions[:10] == read.questions[40:]


def test_code_with_braces_is_not_taken_for_gift() -> None:
    (question,) = read_quiz_file("quiz.txt", b"What is ${#list}?\n* its length\n- a comment").questions
    assert question.text == "What is ${#list}?"


@pytest.mark.parametrize("count", [1, 3])
@pytest.mark.parametrize(
    "line", ["* 4\n* 7", "= I got it", "[x] done", r"\( 10 \mathrm{~m} \)", r"\frac{1}{T}", "{T}", "a.run()"]
)
def test_no_line_of_a_question_decides_for_another_format(line: str, count: int) -> None:
    text = f"Who leads?\n{line}"
    escaped = text.replace("{", r"\{").replace("}", r"\}")
    questions = (replace(ONE, text=text),) * count
    for bank in (
        f"{escaped}\n{{~a client =a server}}\n\n" * count,
        f"{text}\nA. a client\nB. a server\nANSWER: B\n\n" * count,
        f"{text}\nA) a client\nB) a server\nANSWER: B\n\n" * count,
        source(questions),
    ):
        assert read_quiz_file("bank.txt", bank.encode()).questions == questions, bank


@pytest.mark.parametrize(
    "answers",
    [
        "{~a client~=a server}",
        "{\n~a client\n~=a server\n}",
        "{a client~=a server}",
        "{1:MC:~a client~=a server}",
        "A)a client\nB)a server\nANSWER: B",
        "A.a client\nB.a server\nANSWER: B.a server",
        "(a) a client\n(b) a server\nANSWER: (b)",
    ],
)
def test_choices_are_read_as_people_write_them(answers: str) -> None:
    assert read_quiz_file("bank.txt", f"Who leads?\n{answers}".encode()).questions == (ONE,)


@pytest.mark.parametrize(
    ("choices", "why"),
    [
        ("A) w\nB) x\nB) y\nD) z", "the letters A, B, B, D"),
        ("A.w\nC.x\nD.y", "the letters A, C, D"),
        ("B) x\nC) y", "cannot find its choices"),
        ("A - w\nB - x\nC - y", "cannot find its choices"),
    ],
)
def test_the_letter_of_a_choice_never_becomes_a_typed_answer(choices: str, why: str) -> None:
    read = read_quiz_file("bank.txt", f"Which?\n{choices}\nANSWER: C\n\n{AIKEN}".encode())
    assert read.questions == (ONE,)
    assert why in read.left_out[0]


@pytest.mark.parametrize(
    ("columns", "right"),
    [("Option 2,Option 1", "2"), ("B,A", "b"), ("Option 3,Option 1", "C"), ("Choice 1,Choice 0", "1")],
)
def test_a_choice_is_found_by_the_name_of_its_column(columns: str, right: str) -> None:
    table = f"Question,{columns},Correct\nWho leads?,a server,a client,{right}"
    assert read_quiz_file("bank.csv", table.encode()).questions == (ONE,)


@pytest.mark.parametrize(
    ("notation", "text", "more", "shown"),
    [
        ("html", "They <u>book </u>it.", "", "They _book_ it."),
        ("html", "<span style='text-decoration: underline'>a</span> <b>b</b>", "", "_a_ b"),
        ("html", "The bold <b>word</b>?", "", "The bold **word**?"),
        ("html", "See <a href='https://example.org'>this</a>.", "", "See this (https://example.org)."),
        ("moodle_auto_format", "if a<b:\n  c", "", "if a<b:\n  c"),
        ("moodle_auto_format", "<i>x</i> = 1\ny = 2", "", "x = 1\ny = 2"),
        ("markdown", "What is `![a](b)`?", "", "What is `![a](b)`?"),
        ("markdown", "A tree? ![graph](graph.png)", "", None),
        ("html", "See <a href='@@PLUGINFILE@@/a.pdf'>this</a>.", "", None),
        ("html", "A heart?", "<image>heart.png</image>", None),
    ],
)
def test_markup_is_kept_or_its_question_is_named(
    notation: str, text: str, more: str, shown: str | None
) -> None:
    asked = f"<questiontext format='{notation}'><text><![CDATA[{text}]]></text></questiontext>{more}"
    answer = "<answer fraction='100'><text>true</text></answer>"
    bank = f"<quiz><question type='truefalse'>{asked}{answer}</question></quiz>".encode()
    if shown is None:
        with pytest.raises(BadValue, match=r"Left out: question 1 .* It has a picture"):
            read_quiz_file("bank.xml", bank)
    else:
        assert read_quiz_file("bank.xml", bank).questions[0].text == shown


def test_a_title_begins_a_question_without_a_blank_line() -> None:
    assert read_quiz_file("bank.gift", b"::Q:: Who leads? {~a client =a server}\n" * 2).questions == (
        ONE,
        ONE,
    )


def test_what_a_question_loses_is_named() -> None:
    bank = f"{GIFT}\nA tree? {{T####<img src='tree.png'>}}"
    assert read_quiz_file("bank.gift", bank.encode()).remarks == (
        "Line 3: The feedback on single answers is left out.",
        "Line 17: The explanation is shortened, or lacks a picture.",
    )


def test_html_keeps_code_and_powers() -> None:
    html = "<p>Is x<sup>2</sup>\n&lt; <code>n</code>?</p><pre>if x:<br>    y()</pre><script>z</script>"
    assert html_text(html) == "Is x^2 < `n`?\n```\nif x:\n    y()\n```"
    assert html_text("<ol> <li>a</li> <li><p>b</p></li></ol>") == "(1) a\n(2) b"


def test_hostile_files_are_refused(tmp_path: Path) -> None:
    (tmp_path / "private").write_text("private")
    entity = f'<!DOCTYPE quiz [<!ENTITY e SYSTEM "{(tmp_path / "private").as_uri()}">]><quiz>&e;</quiz>'
    for content, why in (
        (entity.encode(), "defines entities"),
        (entity.encode("utf-16"), "defines entities"),
        (b"<quiz>" + b"<a>" * 5000, "The XML has an error"),
        (zipped({"a.xml": " " * (XML_BYTES_MAX + 1)}), "too large"),
        (zipped({"../a.xml": QTI}), "outside of its folders"),
        (b"How many? {#" + b"1" * 400_000 + b"}", "is not a number"),
        (b"%PDF-1.4", "Please send"),
    ):
        with pytest.raises(BadValue, match=why):
            read_quiz_file("quiz", content)


def test_a_part_of_a_long_file_in_our_own_format_can_be_chosen() -> None:
    content = "\n".join(f"Half of {2 * number}?\n= {number}" for number in range(1, 61)).encode()
    with pytest.raises(BadValue, match="at most 50 questions; you sent 60"):
        read_quiz_file("bank.txt", content)
    assert [each.number for each in read_quiz_file("bank.txt", content, range(51, 53)).questions] == [
        "51",
        "52",
    ]


@pytest.mark.parametrize(("rights", "remarks"), [("12", 1), ("13", 0), ("AB", 0)])
def test_a_table_that_may_count_from_zero_says_how_it_was_read(rights: str, remarks: int) -> None:
    rows = "".join(f"\nWhich?,x,y,z,{right}" for right in rights)
    read = read_quiz_file("bank.csv", f"Question,A,B,C,Correct{rows}".encode())
    assert sum("1 as the first choice" in each for each in read.remarks) == remarks


@pytest.mark.parametrize("settings", ["", "Points: 2\n"])
@pytest.mark.parametrize(
    "below",
    [
        *(f"{mark} Clients ask.\na) a client\n*b) a server" for mark in ("...", "+", "-", "!")),
        "- Clients ask.\n  Servers lead.\na) a client\n*b) a server",
        "a) a client\n... Clients ask.\n*b) a server",
        "[ ] a client\n[*] a server\n... Clients ask.",
        "- Clients ask.\n[ ] a client\n[*] a server",
    ],
)
def test_feedback_of_text2qti_is_not_shown_to_students(settings: str, below: str) -> None:
    (question,) = read_quiz_file("quiz.txt", f"{settings}1. Who leads?\n{below}".encode()).questions
    assert (question.text, question.choices, question.right) == (ONE.text, ONE.choices, ONE.right)
    assert ("Clients ask." in question.explanation) == (below[0] != "!")


def test_feedback_in_a_file_of_another_format_is_asked_about() -> None:
    with pytest.raises(BadValue, match=r"Clients ask\.” feedback"):
        read_quiz_file("quiz.txt", b"1. Who?\n... Clients ask.\nA. a client\nB. a server\nANSWER: B")


def test_numbers_and_groups_of_text2qti() -> None:
    keys = ("[1.2598, 1.2600]", "1_000", "2.5 +- 4%")
    first, second, third = (f"1.  How many?\n=   {key}\n" for key in keys)
    bank = f"GROUP\npick: 1\npoints per question: 2\n{first}{second}END_GROUP\n{third}"
    read = read_quiz_file("quiz.txt", bank.encode())
    assert [(each.number, each.tolerance, each.points) for each in read.questions] == [
        ("1.2599", "0.0001", 2),
        ("1000", "", 2),
        ("2.5", "4%", 1),
    ]
    assert (read.left_out, read.remarks) == ((), ("Line 2: Students get all questions of a group.",))


def test_numbered_questions_of_our_own_format_are_not_taken_for_text2qti() -> None:
    read = read_quiz_file("quiz.txt", b"1. Who leads?\n- a client\n* a server\n\n2. Any?\n* x\n* y")
    assert read.questions == (ONE, QuizQuestion(text="Any?", points=1, choices=("x", "y"), right=(0, 1)))
    assert "Lines 5–7: Students see these choices" in read.remarks[0]


def test_a_survey_of_canvas_has_no_right_answers() -> None:
    questions = f"<questestinterop>{item(ONE, '<varequal>c0</varequal>')}</questestinterop>"
    files = {"g1/g1.xml": questions, "g1/assessment_meta.xml": "<quiz><quiz_type>survey</quiz_type></quiz>"}
    assert read_quiz_file("survey.zip", zipped(files)).questions == (
        replace(ONE, points=0, right=(), opinion=True),
    )


def test_a_box_a_gap_and_code_are_no_feedback() -> None:
    text = b"1. Who?\n+ [x] a\n+ [ ] b\n\nWho?\n[x] a\n[ ] b\n\n... leads?\n```\n1. a\n+ b\n```\n= a server"
    assert len(read_quiz_file("quiz.txt", text).questions) == 3


def test_the_kind_of_a_question_in_qti_is_enough_to_require_all_right_choices() -> None:
    kind = "<fieldlabel>question_type</fieldlabel><fieldentry>multiple_answers_question</fieldentry>"
    question = item(ALL, "<varequal>c0</varequal><varequal>c2</varequal>", "")
    question = question.replace("<presentation", f"<qtimetadatafield>{kind}</qtimetadatafield><presentation")
    assert qti(question).questions[0].choose_all


@pytest.mark.parametrize(
    ("html", "text"),
    [
        ("<code>add(</code><code>7</code><code>);</code>", "`add(7);`"),
        ("<span><code>int </code></span><span><code>x</code></span> <code>= 1</code>", "`int x = 1`"),
        ("<code>if</code><code>&nbsp;</code><b><code>x</code></b><code></code>", "`if x`"),
        ("Use <code>a </code>or <code>b</code>.", "Use `a` or `b`."),
        ("<div><code>a</code></div><div><code>b</code></div>", "`a`\n`b`"),
    ],
)
def test_adjacent_code_elements_are_one_piece_of_code(html: str, text: str) -> None:
    assert html_text(html) == text
