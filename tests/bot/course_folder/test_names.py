"""Which files of a folder may be solutions or exams."""

from collections.abc import Mapping
from functools import partial
from pathlib import PurePosixPath

import pytest

from bot.content.course_folder.folder import Folder, FolderFile
from bot.content.course_folder.screening import Screening
from bot.content.course_folder.upgrade import Upgrade
from documents.file_names import is_private
from tests.bot.course_folder.folders import pdf
from tests.bot.course_folder.syncing import zipped
from tests.lms_cluster.course_files import word_xml

DOUBTFUL = """
    midtermsol.pdf hw1-key.pdf hw1_solved.py model-answer.md markscheme.pdf finalexam.pdf hwsol.py hw_key.py
    HW1Solution.py HWsol.pdf chap01soln.ipynb Musterlösung.md Blatt3_Loesung.pdf td2-corrigé.pdf ps3ans.pdf
    solutions-to-sheet-2.pdf solutions/a.py exams/2020.pdf final.pdf final_2019.tex mt1.pdf test2.docx key.pdf
    instructor/plan.md _drafts/a.md wip/a.md grades.csv hidden_tests.py Probeklausur.pdf sheet.tex.bak
    teacher-report.md question_ideas.tex 2018-Partiel.pdf partiel2026.pdf partiels/a.pdf
    analyse-partiel-2024.pdf interro3blanche.pdf interrogation-écrite.pdf exams/review_problems.pdf
    worksheet_filled.pdf completed-lab3.docx solutions_to_recursion.md trees-key.pdf
    lab2_key_updated.pdf hw1_questions_and_answers.pdf hw3_numerical_solutions.pdf 作业1答案.pdf løsning3.pdf
    lab1_instructor.ipynb gradebook/a.csv admin/04_grades/a.csv
"""
ORDINARY = """
    example.md solver.py console.md aerosol.pdf resolution.pdf dissolution.md public-key.md key-concepts.md
    lab3-keyboard.md monkey.py talk.key final-project.md test1.out test_list.py tests/data.csv k-means.md
    numerical-solution-of-odes.pdf exam-1-review.md exams/mid1review.pdf hidden-markov-models.pdf staff.md
    instructor.jpg sheet1-no-solutions.pdf answer-sheet.pdf token.sol project-ideas.md lab-report.md
    ordre-partiel.pdf dérivées-partielles.pdf interrogation-sql.pdf projects/01-gradebook/project.py
    hw2/Gradebook.java exams.md midterm-project.md questions-and-answers.md lab3-key-concepts.md
"""


def reasons(contents: Mapping[str, str | bytes]) -> dict[str, str]:
    files = [
        FolderFile(
            PurePosixPath(path), len(each), each.encode if isinstance(each, str) else partial(bytes, each)
        )
        for path, each in contents.items()
    ]
    screening = Screening(Folder(files), (), (), Upgrade(Folder(files), (), ()), 2**30)
    return {str(file.path): why for file in files if (why := screening.doubt_about(file))}


def test_names_and_folders_are_judged_by_their_parts() -> None:
    assert list(filter(is_private, (DOUBTFUL + ORDINARY).split())) == DOUBTFUL.split()


@pytest.mark.parametrize(
    ("task", "solution"),
    [
        ("trees.md", "treessol.md"),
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
def test_a_file_that_says_what_it_is_is_held_back() -> None:
    doubtful = {
        "a.pdf": pdf("Physics 101\nProblem Set 3 Solutions"),
        "c.md": "---\npublished: false\n---\nText",
        "p.md": "+++\ndraft = true\n+++\nText",
        "e.docx": word_xml("<w:p><w:r><w:t>Answer </w:t><w:t>key: 42</w:t></w:r></w:p>"),
        "f.zip": zipped({"lab/solution.py": "x"}),
        "l.txt": "What repeats?\n* a loop\n- a name",
        "m.txt": "What repeats?\nA. a loop\nB. a name\nANSWER: A",
        "n.gift": "What repeats? {=a loop ~a name}",
        "hw4.md": "How many?\n\n**answers**: a. 3, b. 7",
        "hw5.md": "How many?\n\nAnswers:\n(a) 3",
        "hw8.md": "Why?\n\n**Solution to Q3**: Because.",
        "labs/7/README.md": "Why?\n\nSolution: Because.",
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
    assert set(found) == set(doubtful)
