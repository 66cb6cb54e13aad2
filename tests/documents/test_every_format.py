"""A hidden word is in nothing that a student can get, and a visible word is in every rendering."""

import inspect
import io
import json
import random
import re
import sys
from itertools import count

import openpyxl
import pytest
from openpyxl.formatting.rule import FormulaRule
from openpyxl.styles import Font

from bot.adapters.web.viewer.conversion import convert
from bot.adapters.web.viewer.jobs import Job, Place
from bot.content.quiz_formats.markup import html_text
from bot.content.quiz_formats.word import word_text
from bot.content.reading.blocks import text_of
from bot.content.reading.reading import read_blocks
from documents import worker
from documents.archives import Archive
from documents.doubts import Cause, Doubt, doubts_and_notes, doubts_in
from documents.extraction import beginning, extracted
from documents.formats import Format, format_of, readers
from documents.formats.word import read_word
from documents.hidden.findings import Unseen
from documents.model import plain_text
from documents.student_copy import can_hide_parts, student_file
from tests.documents.sample_files import SAMPLES, paragraph, word
from tests.lms_cluster.course_files import repacked

pytestmark = pytest.mark.slow


def renderings(name, content):
    format_ = format_of(name)
    copy = student_file(format_, content).content
    text = plain_text(extracted(format_, content).sections)
    found = {"tutor": text, "chat": text_of(read_blocks(name, content, text)).plain}
    jobs = {"page": Job(name, copy, Place(member=0), extracted=text)}
    if format_ is Format.WORD:
        jobs["page of a submission"] = Job(name, content, Place())
        found["quiz"] = word_text(content)[0]
    if format_ is Format.HTML:
        found["quiz"] = html_text(content.decode())
    if format_ is not Format.ZIP:
        found["screening"] = beginning(format_, content, 3, 100_000)
    if can_hide_parts(format_):
        found["download"] = (
            Archive(copy, 100_000).read_part("a.md") if format_ is Format.ZIP else copy
        ).decode()
    return found | {key: convert("en", job).view.decode() for key, job in jobs.items()}


def test_every_format_has_samples():
    assert {format_of(f"a.{ending}") for ending in SAMPLES} == set(readers())


@pytest.mark.parametrize("ending", SAMPLES)
def test_hidden_words_are_nowhere_and_visible_ones_everywhere(ending, monkeypatch):
    monkeypatch.setattr(worker, "run", lambda job, **_: job())
    make, (first, *others) = SAMPLES[ending]
    mixes = [random.Random(seed).choices([first, *others], k=6) for seed in range(4)]
    numbers = count(1000)
    for chosen in [*([each] for each in others), *mixes]:
        forms = [
            re.sub("SEEN|GONE", lambda mark: f"{mark[0]}{next(numbers)}", each) for each in (first, *chosen)
        ]
        name, content, source = f"a.{ending}", make(forms), "".join(forms)
        found = renderings(name, content)
        for place, text in found.items():
            assert set(re.findall(r"(?:SEEN|GONE)\d{4}", text)) == set(re.findall(r"SEEN\d{4}", source)), (
                place,
                forms,
            )
        # A download that still has the word needs the instructor's yes, or for a skipped slide a note.
        assert bool(doubts_and_notes(name, content)) == ("GONE" in source and "download" not in found), forms


@pytest.mark.parametrize("run", ['<rStyle w:val="Aside"/>', '<vanish w:val="0"/><color w:val="FFFFFF"/>'])
def test_text_that_word_shows_but_its_author_may_not_see_needs_a_yes(run):
    content = word([paragraph("heron", "Key", run)])
    assert "heron" in plain_text(read_word(content))
    assert doubts_in("a.docx", content) == [Doubt(Cause.UNSEEN, "heron", frozenset({Unseen.TEXT}))]


@pytest.mark.parametrize(("fill", "is_asked"), [("auto", True), ("FFFFFF", True), ("000080", False)])
def test_white_text_in_a_table_needs_a_yes_unless_its_cell_has_a_colour(fill, is_asked):
    text = paragraph("heron", run='<color w:val="FFFFFF"/>')
    cell = f'<tc><tcPr><shd w:val="clear" w:fill="{fill}"/></tcPr>{text}</tc>'
    assert bool(doubts_in("a.docx", word([f"<tbl><tr>{cell}</tr></tbl>"]))) == is_asked


def test_a_hidden_drawing_needs_a_yes():
    drawing = "<AlternateContent><Choice><drawing/></Choice></AlternateContent>"
    (doubt,) = doubts_in("a.docx", word([f"<p><r><rPr><vanish/></rPr>{drawing}</r></p>"]))
    assert doubt.unseen == {Unseen.TEXT}


def test_a_grader_sees_what_is_struck_or_missing_in_code_and_each_paragraph_of_a_footnote():
    picture = '<p><pPr><pStyle w:val="Code"/></pPr><r><drawing/><footnoteReference w:id="1"/></r></p>'
    note = f'<footnote w:id="1">{paragraph("4")}{paragraph("2")}</footnote>'
    content = word([paragraph("x = 1", "Code", "<strike/>"), picture], footnotes=[note])
    root = json.loads(convert("en", Job("a.docx", content, Place())).view)["root"]
    struck, missing, *notes = (each["children"] for each in root["children"])
    assert (struck[0]["kind"], missing[0]["kind"], notes) == ("struck", "note", [["1. ", "4"], ["2"]])


def test_a_question_that_is_nested_too_deeply_counts_as_one_with_a_picture():
    nested, limit = "<sup style=underline>" * 250 + "42", sys.getrecursionlimit()
    assert "42" in html_text(nested)
    sys.setrecursionlimit(len(inspect.stack(0)) + 400)  # enough to parse it, but not for its 500 nodes
    try:
        assert html_text(nested) == html_text("<img>")
    finally:
        sys.setrecursionlimit(limit)


@pytest.mark.parametrize("key", ["a b.png", "a%20b.png"])
@pytest.mark.parametrize("address", ["<attachment:a b.png>", "attachment:a%20b.png"])
def test_a_picture_in_a_notebook_is_found_however_its_name_is_escaped(key, address):
    cell = {
        "cell_type": "markdown",
        "source": f"![]({address})<!-- a -->",
        "attachments": {key: {"image/png": "QQ=="}},
    }
    (picture,) = read_blocks("a.ipynb", json.dumps({"cells": [cell]}).encode(), "")
    assert picture.address == "data:image/png;base64,QQ=="


@pytest.mark.parametrize(
    "directive", [".. solution::", ".. only:: instructor", ".. mchoice:: a\n   :answer_a: b\n   :correct: a"]
)
def test_a_directive_with_answers_needs_a_yes_and_stays_from_the_tutor(directive):
    content = f"Count.\n\n{directive}\n\n   heron\n".encode()
    assert doubts_in("a.rst", content)
    assert "heron" not in plain_text(extracted(Format.RST, content).sections)


@pytest.mark.parametrize(("text", "asks"), [("42", True), ("Your answer here", False)])
def test_visible_text_in_a_style_for_solutions_needs_a_yes(text, asks):
    assert bool(doubts_in("a.docx", word([paragraph(text, "Solution")]))) == asks


@pytest.mark.parametrize(("colour", "asks"), [("FFFFFF", True), ("FF0000", False)])
def test_cells_that_conditional_formatting_may_hide_need_a_yes(colour, asks):
    book = openpyxl.Workbook()
    book.active.conditional_formatting.add("A1", FormulaRule(["B1=0"], font=Font(color=colour)))
    book.save(content := io.BytesIO())
    assert bool(doubts_in("a.xlsx", content.getvalue())) == asks


@pytest.mark.parametrize(
    "start",
    [
        "reveal:: a\n   :instructoronly:\n",
        "ipython::\n   :suppress:\n",
        "plot::\n   :include-source: False\n",
        "only:: internal\n",
        "activecode:: a\n\n   pass\n   ====",
    ],
)
def test_what_sphinx_does_not_show_is_not_read_and_needs_a_yes(start):
    content = f"Count.\n\n.. {start}\n   heron\n".encode()
    assert "heron" not in plain_text(extracted(Format.RST, content).sections)
    assert doubts_in("a.rst", content)


@pytest.mark.parametrize("line", [b"x = 1 -- BEGIN SOLUTION", b"x = 1 % SOLUTION"])
def test_a_marker_after_code_in_prose_needs_a_yes(line):
    assert doubts_in("a.rst", line)


def test_a_tag_that_ends_in_the_next_line_is_no_text():
    content = b'Birds\n<a href="b">\n    <img alt="b" src="b.png"\n  ></a>\n<img src="c.png"\n>\n\n> heron'
    assert plain_text(extracted(Format.MARKDOWN, content).sections).split() == ["Birds", "heron"]


@pytest.mark.parametrize(
    "start", ["code-block:: python\n\n   # ==== set-up ====", "only:: (html or latex)\n", "only:: not pdf\n"]
)
def test_what_sphinx_shows_is_read_and_needs_no_yes(start):
    content = f"Count.\n\n.. {start}\n   heron\n".encode()
    assert "heron" in plain_text(extracted(Format.RST, content).sections)
    assert not doubts_in("a.rst", content)


def test_a_slide_has_only_the_first_of_alternative_contents():
    content = SAMPLES["pptx"][0](["nothing heron"])
    path = "ppt/slides/slide1.xml"
    both = rb"<AlternateContent><Choice>\g<0></Choice><Fallback>\g<0></Fallback></AlternateContent>"
    both += b"<AlternateContent/>"
    slide = re.sub(rb"(?s)<p:sp>.*</p:sp>", both, Archive(content, 10**6).read_part(path))
    assert plain_text(readers()[Format.SLIDES].read(repacked(content, path, slide))).split() == ["heron"]


@pytest.mark.parametrize(("example", "solution"), [("esempio", "soluzione"), ("voorbeeld", "oplossing")])
def test_the_solution_of_a_worked_example_stays_in_any_language(example, solution):
    content = "".join(rf"\begin{{{name}}} heron \end{{{name}}}" for name in (example, solution)).encode()
    assert student_file(Format.LATEX, content).content == content
