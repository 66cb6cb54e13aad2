"""Which files of a folder may be solutions or exams."""

from __future__ import annotations

import io
import json
from collections.abc import Mapping
from functools import partial
from pathlib import PurePosixPath

import pytest
from matplotlib.figure import Figure

from bot.course_folder import first_pages
from bot.course_folder.coursework import not_understood
from bot.course_folder.folder import FolderFile
from bot.course_folder.held_back import is_private, reasons_to_hold_back, solutions_by_links
from tests.bot.course_folder.test_contents import zipped
from tests.lms_cluster.course_files import word_xml

DOUBTFUL = """
    midtermsol.pdf hw1-key.pdf hw1_solved.py model-answer.md markscheme.pdf finalexam.pdf hwsol.py hw_key.py
    HW1Solution.py HWsol.pdf chap01soln.ipynb Musterlösung.md Blatt3_Loesung.pdf td2-corrigé.pdf ps3ans.pdf
    solutions-to-sheet-2.pdf solutions/a.py exams/2020.pdf final.pdf final_2019.tex mt1.pdf test2.docx key.pdf
    instructor/plan.md _drafts/a.md wip/a.md grades.csv hidden_tests.py Probeklausur.pdf sheet.tex.bak
    teacher-report.md question_ideas.tex 2018-Partiel.pdf partiel2026.pdf partiels/a.pdf
    analyse-partiel-2024.pdf interro3blanche.pdf interrogation-écrite.pdf
"""
ORDINARY = """
    example.md solver.py console.md aerosol.pdf resolution.pdf dissolution.md public-key.md key-concepts.md
    lab3-keyboard.md monkey.py talk.key final-project.md test1.out test_list.py tests/data.csv k-means.md
    numerical-solution-of-odes.pdf exam-1-review.md exams/mid1review.pdf hidden-markov-models.pdf staff.md
    instructor.jpg sheet1-no-solutions.pdf answer-sheet.pdf token.sol project-ideas.md lab-report.md
    ordre-partiel.pdf dérivées-partielles.pdf interrogation-sql.pdf
"""


def reasons(contents: Mapping[str, str | bytes]) -> dict[str, str]:
    files = [
        FolderFile(
            PurePosixPath(path), len(each), each.encode if isinstance(each, str) else partial(bytes, each)
        )
        for path, each in contents.items()
    ]
    found = reasons_to_hold_back(files, [file.path for file in files])
    return {str(path): reason for path, reason in found.items()}


def pdf(text: str) -> bytes:
    figure = Figure()
    figure.text(0.1, 0.8, text)
    figure.savefig(content := io.BytesIO(), format="pdf")
    return content.getvalue()


def test_names_and_folders_are_judged_by_their_parts() -> None:
    assert list(filter(is_private, (DOUBTFUL + ORDINARY).split())) == DOUBTFUL.split()


@pytest.mark.parametrize(
    ("task", "solution"),
    [
        ("trees.md", "treessol.md"),
        ("trees.md", "trees-key.txt"),
        ("sheet1.md", "sheet1s.md"),
        ("list_starter.py", "list.py"),
        ("list_blank.py", "list_complete.py"),
        ("lab/start/a.py", "lab/finished/a.py"),
    ],
)
def test_a_sibling_makes_a_file_doubtful(task: str, solution: str) -> None:
    assert reasons({solution: "x"}) == {}
    assert reasons({task: "x", solution: "x"}) == {solution: f"It may be the solution of {task}."}


@pytest.mark.slow
def test_the_first_page_counts_as_students_would_get_it() -> None:
    doubtful = {
        "a.pdf": pdf("Physics 101\nProblem Set 3 Solutions"),
        "b.md": "# Physics 101\n\nMidterm Examination",
        "c.md": "---\npublished: false\n---\nText",
        "p.md": "+++\ndraft = true\n+++\nText",
        "e.docx": word_xml("<w:p><w:r><w:t>Answer </w:t><w:t>key</w:t></w:r></w:p>"),
        "f.zip": zipped({"lab/solution.py": "x"}),
        "l.txt": "What repeats?\n* a loop\n- a name",
        "m.txt": "What repeats?\nA. a loop\nB. a name\nANSWER: A",
        "n.gift": "What repeats? {=a loop ~a name}",
        "o.md": "# Teacher's guide\n\nStart slowly.",
        "hw4.md": "How many?\n\n**answers**: a. 3, b. 7",
        "hw5.md": "How many?\n\nAnswers:\n(a) 3",
        "hw2.md": "Why?\n\n**Solution:** Because.",
    }
    ordinary = {
        "g.pdf": pdf("Problem Set 3\nSubmit your solutions by Friday."),
        "hw7.tex": "\\begin{document} Why?\n\\begin{solution}\nSolution: Because.\n\\end{solution}",
        "i.md": "# Lecture 4: Numerical solution of equations\n\nThe exam is in May.",
        "broken.pdf": b"%PDF-",
        "hw6.md": "How many?\n\nAnswers: a. ____ b. ____",
        "hw3.md": "Why?\n\n**Answer:** *your answer here*",
    }
    found = reasons(ordinary | doubtful)
    assert (list(found), found["a.pdf"]) == (list(doubtful), "It contains “Problem Set 3 Solutions”.")


def test_a_folded_cell_below_an_exercise_counts() -> None:
    def notebook(heading: str) -> str:
        text = {"cell_type": "markdown", "metadata": {}, "source": heading}
        folded = {"cell_type": "code", "metadata": {"jupyter": {"source_hidden": True}}, "source": "x = 1"}
        return json.dumps({"cells": [text, folded]})

    doubtful = {
        "d.ipynb": notebook("## Exercise"),
        "i.ipynb": notebook("**Solution:**"),
    }
    ordinary = {
        "h.ipynb": notebook("## A plot"),
        "j.ipynb": notebook("## Solution of linear systems"),
    }
    assert list(reasons(doubtful | ordinary)) == list(doubtful)


def test_a_page_can_name_files_as_solutions() -> None:
    page = (
        "[Task](a.py), [solution](../b.py)\n"
        + "Text\n" * 6
        + "## Lab solutions\n- [Back substitution](c.py)\n[Back](a.py)\n## Demos\n- [d](d.py)"
    )
    linked = solutions_by_links([FolderFile(PurePosixPath("site/index.md"), len(page), page.encode)])
    assert list(map(str, linked)) == ["b.py", "site/c.py"]


def test_a_pdf_that_takes_too_long_is_held_back(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(first_pages, "SECONDS_MAX", 0)
    assert reasons({"a.pdf": b"%PDF-slow"}) == {"a.pdf": "Its first page could not be checked."}


@pytest.mark.parametrize(
    ("name", "header", "reason"),
    [
        ("hw1_wp.md", "", "It may be the solution of hw1.md."),
        ("HW1 Ada Byron.md", "", "It may be the solution of hw1.md."),
        (
            "hw2.md",
            "**Name:** Ada Byron",
            "It has the name “Ada Byron” filled in, so it may be a student's work.",
        ),
        ("hw2.md", "Name: Your Name", None),
        ("hw2.md", "Name: ______ Date: ______", None),
        *(
            (name, "", None)
            for name in ("hw1b.md", "hw1-part-two.md", "hw1_rubric.md", "hw10.md", "hw2_trees.md")
        ),
    ],
)
def test_worked_answers_that_read_like_a_task_are_held_back(
    name: str, header: str, reason: str | None
) -> None:
    texts = {"hw1.md": "Prove that 7 is prime.", name: f"{header}\n\nWhy is 7 prime? Try 2."}
    files = [FolderFile(PurePosixPath(path), len(text), text.encode) for path, text in texts.items()]
    assert not_understood(files, {}, ()) == ({PurePosixPath(name): reason} if reason else {})
