"""A notebook whose answers are filled in needs a yes. Starters and lectures pass, also with outputs."""

import json

import pytest

from bot.client.doubtful_parts import doubt_inside
from documents.answers import Answers, answers_in
from documents.doubts import doubts_in
from tests.documents.sample_texts import code, notebook

ASKED = "Its answers seem to be filled in."
COUNT = "def count(birds):\n    {}\ncount(pond)"
ANSWER = COUNT.format("return birds.count('heron')")
SET_UP = "import pandas as pd\npond = pd.read_csv('pond.csv')\npond.head()"


def text(source):
    return {"cell_type": "markdown", "metadata": {}, "source": source}


def sheet(*answers):
    tasks = [(text(f"## Exercise {at}\nCount the herons."), each) for at, each in enumerate(answers, 1)]
    return notebook(text("# Birds"), code(SET_UP), *(cell for task in tasks for cell in task))


def r_markdown(*answers):
    tasks = (f"## Problem {at}\n\nCount.\n\n```{{r}}\n{each}\n```\n\n" for at, each in enumerate(answers, 1))
    return f"```{{r}}\nlibrary(birds)\n```\n\n{''.join(tasks)}".encode()


@pytest.mark.parametrize("name", ["hw3.ipynb", "lab3.ipynb", "homework/03/jsmith.ipynb"])
@pytest.mark.parametrize(
    "answer", [code(ANSWER), code(ANSWER, has_run=False), code(f"# YOUR CODE HERE\n{ANSWER}")]
)
def test_a_sheet_with_its_answers_needs_a_yes(name, answer):
    assert doubt_inside(name, sheet(answer, answer, code("", has_run=False), answer)) == ASKED


@pytest.mark.parametrize("has_run", [False, True])
@pytest.mark.parametrize(
    "gap",
    [
        *("", "# Count them.", "herons = ...", "herons = ____", "herons = None  # TODO", "herons ="),
        *(COUNT.format(each) for each in ("pass", "...", "# YOUR CODE HERE\n    raise NotImplementedError")),
    ],
)
def test_a_starter_passes_although_it_solves_one_task_as_an_example(gap, has_run):
    starter = sheet(code(ANSWER), code(gap, has_run=has_run), code(gap, has_run=has_run))
    assert answers_in("hw3.ipynb", starter) is Answers.BLANK
    assert doubts_in("hw3.ipynb", starter) == []


@pytest.mark.parametrize("given", ["# Do not change this cell.\nplot(count(pond))", "grader.check('q1')"])
def test_the_code_that_a_task_gives_is_no_answer(given):
    assert doubts_in("hw3.ipynb", sheet(code(given), code(given))) == []


def test_a_lecture_and_a_guided_lab_keep_their_outputs():
    assert doubts_in("lecture3.ipynb", sheet(code(ANSWER), code(ANSWER))) == []
    guided = notebook(text("# Lab 3\nWe count herons."), code(ANSWER), text("## Plots"), code("plot(pond)"))
    assert doubts_in("lab3.ipynb", guided) == []


def test_a_homework_that_has_run_needs_a_yes_without_any_label():
    assert doubt_inside("jsmith.ipynb", notebook(text("# Homework 4\n\nJo Smith"), code("print(7)"))) == ASKED


@pytest.mark.parametrize(("body", "question"), [("return birds.count('heron')", ASKED), ("pass", "")])
def test_a_function_in_one_line_is_judged_by_its_body(body, question):
    content = notebook(text("# Homework 4\n\nWrite `count`."), code(f"def count(birds): {body}"))
    assert doubt_inside("hw4.ipynb", content) == question


def test_the_title_of_an_assignment_makes_a_notebook_a_sheet():
    content = notebook(
        *[text("Some text.\n\n" * 30)], *json.loads(sheet(code(ANSWER), code(ANSWER)))["cells"]
    )
    assert answers_in("birds.ipynb", content) is Answers.UNKNOWN
    assert answers_in("birds.ipynb", content, is_task=True) is Answers.FILLED_IN


@pytest.mark.parametrize("name", ["hw3.Rmd", "lab3.qmd"])
def test_the_chunks_of_markdown_are_cells(name):
    assert doubt_inside(name, r_markdown("sum(pond)", "mean(pond)")) == ASKED
    assert doubt_inside(name, r_markdown("", "herons <- NULL # YOUR CODE HERE")) == ""


def test_answers_that_are_removed_from_the_copy_need_no_yes():
    marked = code(COUNT.format("### BEGIN SOLUTION part b\n    return 7\n    ### END SOLUTION"))
    assert doubts_in("hw3.ipynb", sheet(marked, marked)) == []


def test_a_subtitle_can_announce_the_answers():
    assert doubts_in("a.qmd", b'---\ntitle: "Birds"\nsubtitle: "Suggested answers"\n---\n\nSeven herons.')


def test_source_code_is_blank_only_with_a_gap():
    assert answers_in("a.py", COUNT.format("raise NotImplementedError").encode()) is Answers.BLANK
    assert answers_in("a.py", ANSWER.encode()) is Answers.UNKNOWN
