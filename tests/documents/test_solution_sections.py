"""A visible section of solutions is a doubt, anywhere in a document of any format."""

import pytest

from documents.doubts import Cause, Doubt, doubts_in
from documents.worker.limits import Limits
from tests.documents.sample_files import SAMPLES, paragraph, word
from tests.documents.sample_texts import LINE_FORMS
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.slow

LESSON = "# Gradients\n\n" + "Some text.\n\n" * 40
SHEET = LESSON + "### Exercice\n\nDérivez.\n\n## Le modèle\n\nUne droite.\n\n"


def heading_in(name: str, content: str | bytes) -> str:
    doubts = doubts_in(name, content.encode() if isinstance(content, str) else content)
    assert Doubt(Cause.UNCHECKED) not in doubts
    return "".join(each.quote for each in doubts if each.cause is Cause.SOLUTIONS)


@pytest.mark.parametrize("ending", sorted(SAMPLES.keys() - {"csv", "srt", "vtt"}))
def test_every_format_with_headings_is_searched(ending: str) -> None:
    lines = [LINE_FORMS.get(ending, "{}").format(each) for each in ("Exercise", "Add.", "Solutions", "Four.")]
    assert heading_in(f"a.{ending}", SAMPLES[ending][0](lines)) == "Solutions"


@pytest.mark.parametrize(
    "heading",
    [
        *("Corrigés", "Lösungen zu den Aufgaben", "5. Soluciones", "Answers to the exercises", "Ответы"),
        *("ANSWER KEY", "Fractions: Answer key", "Appendix B: Solutions", "Solutions (do not print)"),
        *("Answers to odd-numbered problems", "Correction de l'exercice 1", "Answers: 1 a, 2 c"),
        *("A4.2. Corrigé du partiel", "Correction de l’exercice ??.", "Answer key for fractions"),
        "Solution (two ways) to exercise 3",
    ],
)
def test_a_heading_counts_with_and_without_its_markup(heading: str) -> None:
    for form in ("## {}", "**{}**", "{}"):
        assert heading_in("a.md", f"{SHEET}{form.format(heading)}\n\n2x") == heading


@pytest.mark.parametrize(
    ("name", "text", "heading"),
    [
        ("lab1.md", "### Exercise\nAdd.\n#### Solution\nFour.", "Solution"),
        ("lab1.md", "### Exercise\nAdd.\n#### Solution: counting\nFour.", "Solution: counting"),
        ("lab1.md", "### Exercise\nAdd.\n#### Solution\n![](a.png)", "Solution"),
        ("a.md", "## Exercise 1\nAdd.\n## Solutions\n## Exercise 1\nFour.", "Solutions"),
        ("lab1.Rmd", "> ## Challenge\n> Add.\n> > ## Solution\n> > Four.", "Solution"),
        ("a.html", '<h3 id="a">Exercise</h3> Add. <h4>Solution<a href=#a>¶</a></h4> Four.', "Solution¶"),
        ("a.tex", "\\section{Exercices}\nDérivez.\n\\section*{Corrig\\'e 1} 2x", "Corrigé 1"),
        ("a.tex", "\\begin{aufgabe} 2 + 2 \\end{aufgabe} \\section{Lösungen} 4", "Lösungen"),
        ("a.tex", "\\section{Some exercises} Add. \\section{solutions\\label{s}} 4", "solutions"),
        ("a.tex", "\\begin{document}\\section{Answers} 4 \\verb|\\begin{document}|", "Answers"),
        ("a.html", "<h2>Exercise</h2> Add. <ul><li><h2>Solution</h2> 4</li></ul>", "Solution"),
        ("blatt1.txt", "Addiere.\nLösung 2\nVier.", "Lösung 2"),
        ("hw9.txt", "Exercise 9\nAdd.\nSolution: 42", "Solution: 42"),
        ("hw1.txt", "Add.\nSolution. It is 42.", "Solution. It is 42."),
        ("a.txt", "1. Solve 2x = 4.\nSolutions\n1. 2", "Solutions"),
        ("a.txt", "1. 2 + 2\nAnswers\n1. b.", "Answers"),
        ("a.txt", "1. 2 + 2\nAnswer key\n1. ___four___", "Answer key"),
    ],
)
def test_solutions_are_found_after_a_lesson(name: str, text: str, heading: str) -> None:
    assert heading_in(name, LESSON + text) == heading


@pytest.mark.parametrize(
    "text",
    [
        f"{LESSON}## Solutions\n\nSalt dissolves in water.",
        f"{SHEET}## Solutions\n\nSalt dissolves in water.",
        f"{LESSON}### Exercise\nAdd.\n#### Solution\nFour.",
        LESSON + "Which holds?\n\nAnswer: b\n\n" * 2 + LESSON,
        f"{LESSON}Question: Which line fits?\n\nAnswers:\n\n- The nearest.",
        f"{LESSON}## Example\nAdd.\n### Solution\nFour.",
        f"{LESSON}Question 1: Why?\n\nAnswer 1: Because.",
        f"{SHEET}Example 2\nAdd.\nSolution\nFour.",
        f"{SHEET}## Solutions of linear equations\n\nThere is one.",
        f"{SHEET}## Solution of linear systems\nEliminate.",
        f"{SHEET}Hand in your\nsolutions.\nAnswer all questions.\nGood luck!",
        f"{SHEET}[Solutions](a.pdf)\n- Solutions\n\nThey come on Friday.",
        f"{SHEET}## Answer\n\n*Your answer here*",
        f"{SHEET}## Answer\n\n## Exercise 2\nAdd.",
        f"{SHEET}## Answers\n\n1. ______\n2.\n\n## Handing in\nBy Friday.",
        f"{SHEET}Answer:\n\n2. Add.\n\nAnswer: ______ km\n\nSolution:\n\nExercise 3\nAdd.",
        f"{SHEET}<!--\n## Solution\nFour.\n-->",
        f"{SHEET}## Solutions\nFour.\n\n<!-- homeroom: show all -->",
    ],
    ids=lambda text: text[-40:],
)
def test_lectures_empty_spaces_and_removed_parts_are_no_solutions(text: str) -> None:
    assert heading_in("a.md", text) == ""


@pytest.mark.parametrize(("name", "title"), [("Lecture3.md", "Sums"), ("a.md", "Lecture 3: Sums")])
def test_a_lecture_may_solve_its_own_exercises_but_an_answer_key_in_it_counts(name: str, title: str) -> None:
    text = f"# {title}\n\n" + "Some text.\n\n" * 9 + "## Exercise 1\nAdd.\n## {}\n1. Four."
    for heading in ("Solution", "Exercise 1: Solution", "Answers"):
        assert heading_in(name, text.format(heading)) == ""
    for heading in ("Answer key", "Solutions to homework 2"):
        assert heading_in(name, text.format(heading)) == heading


def test_a_marked_heading_counts_whatever_its_punctuation_and_its_answer() -> None:
    headings = ["Solutions?", "[Solutions]", "Solution_1", "Solution $1$", "Solution Using Loops"]
    headings += ['<a name="s"></a>Solutions', 'Solutions <a href="#s"></a>', "Kurzlösungen", "Final solution"]
    answers = ["42.", "b)", "∞", "Your answer should be 42.", "<svg></svg>", "## Exercise 1\n4"]
    answers += ["```python\n# 2. Add\nx = 4\n```"]
    texts = [*(f"## {each}\n4" for each in headings), *(f"## Solution\n{each}" for each in answers)]
    task = f"{LESSON}## Exercise 1\nAdd.\n\nExample 1: 1 + 1\n\n"
    assert [text for text in texts if not heading_in("lab1.md", task + text)] == []


def test_a_sheet_with_key_in_the_place_of_the_students_name_is_solved() -> None:
    for line in ("Biology NAME: ___KEY______ ___ / 20", "Name: Answer Key Date: 3 May", "Name ___Lösung___"):
        assert heading_in("a.txt", f"{line}\n1. Two and two: four") == line
    assert heading_in("a.txt", f"{LESSON}Name: ___Key___\n1. Four")
    for line in ("Name: ______", "Name: ______ Key terms", "Name: Keya", "name: key", "Name: KEY_ID"):
        assert heading_in("a.txt", f"{line}\n1. Two and two:") == ""


def test_the_name_of_a_column_is_no_heading() -> None:
    rows = [("Question 1", "Answers"), ("Two and two", "")]
    table = "".join(f"<tr><tc>{paragraph(a)}</tc><tc>{paragraph(b)}</tc></tr>" for a, b in rows)
    assert heading_in("a.docx", word([f"<tbl>{table}</tbl>"])) == ""


def test_a_flat_open_document_is_searched() -> None:
    text = '<d xmlns="urn:oasis:names:tc:opendocument:xmlns:text:1.0"><h>Answer key</h><p>4</p></d>'
    assert heading_in("a.fodt", text) == "Answer key"


def test_a_document_that_is_not_read_to_its_end_is_a_doubt(monkeypatch: pytest.MonkeyPatch) -> None:
    assert doubts_in("a.pdf", pdf(["Text"], password="secret")) == [Doubt(Cause.UNCHECKED)]
    monkeypatch.setattr("documents.doubts.LIMITS", Limits(wall_seconds=0.01))
    assert doubts_in("a.txt", b"Some text.\n" * 1_000_000) == [Doubt(Cause.UNCHECKED)]


@pytest.mark.parametrize("label", ["Answer", "Antwort", "Ответ"])
@pytest.mark.parametrize(
    ("answers", "is_key"),
    [
        (["d, b, c", "1"], True),
        (["True", "-2.5"], True),
        (["3", "more data"], False),
        (["____", "____"], False),
    ],
)
def test_several_bare_answers_are_a_key_although_nothing_is_called_a_task(label, answers, is_key):
    text = "".join(f"Which holds for hashes?\n\n{label}: {each}\n\n" for each in answers)
    assert [each.cause for each in doubts_in("hashes.md", text.encode())] == [Cause.SOLUTIONS] * is_key


def test_the_numbered_sheet_of_a_tutorial_is_a_sheet() -> None:
    text = "1. How many legs has a heron?\n\nSolution: It has two."
    sheets = ["tut1.md", "Tutorial 2.md", "disc03.md", "recitation-4.md", "ps5.md", "chapter6_problems.md"]
    others = ["python_tutorial.md", "lecture7_hard_problems.md", "maps8.md"]
    assert [name for name in sheets + others if heading_in(name, text)] == sheets


@pytest.mark.parametrize("label", ["Answer:", "*Answer:*"])
def test_an_empty_field_for_an_answer_ends_with_its_section(label: str) -> None:
    sheet = "## Rivers\n\nName two.\n\n{}\n\n{}\n\n## Lakes\n\nThey have still water."
    assert heading_in("homework1.md", sheet.format(label, "")) == ""
    assert "Answer" in heading_in("homework1.md", sheet.format(label, "The Nile and the Elbe."))
