"""The first words of a line make it a marker, in every format and whatever follows them."""

import pytest

from documents.doubts import Cause, doubts_in
from documents.formats import format_of
from documents.student_copy import student_file
from tests.documents.office_files import powerpoint
from tests.documents.sample_files import SAMPLES
from tests.documents.sample_texts import LINE_FORMS, code, notebook
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.slow


def leaks(name: str, content: bytes) -> bool:
    return b"SECRET" in student_file(format_of(name), content).content and not doubts_in(name, content)


@pytest.mark.parametrize(
    ("begin", "end"),
    [
        ("BEGIN ANSWER here", "END ANSWER"),
        ("BEGIN ANSWER NO PROMPT", "END ANSWER"),
        ("BEGIN SOLUTION part b", "END SOLUTION part b"),
        ("begin solution of the heron count", "end solution of the heron count"),
        ("Solution starts after this remark", "Solution ends"),
        ("BEGIN_REFERENCE_SOLUTION (3 lines)", "END_REFERENCE_SOLUTION"),
        ("START SOLUTION written by Jo", ""),
        ("SOLUTION for the second pond", ""),
    ],
)
def test_a_comment_marks_a_solution_whatever_follows_its_marker(begin: str, end: str) -> None:
    forms = {"py": "### {}", "java": "/* {} */", "m": "% {}", "tex": "% {}", "md": "<!-- {} -->"}
    forms |= {"html": "<!-- {} -->", "sql": "-- {}", "yaml": "# {}"}
    files = {
        f"a.{ending}": f"Count\n\n{form.format(begin)}\nx = SECRET\n{form.format(end)}\n".encode()
        for ending, form in forms.items()
    }
    files["a.ipynb"] = notebook(code(files["a.py"].decode()))
    assert [name for name, content in files.items() if leaks(name, content)] == []


@pytest.mark.parametrize("ending", sorted(SAMPLES.keys() - {"csv", "srt", "vtt", "pptx", "xlsx"}))
def test_a_visible_region_is_found_in_every_format(ending: str) -> None:
    lines = ("Add.", "BEGIN ANSWER here", "Four.", "END ANSWER")
    content = SAMPLES[ending][0]([LINE_FORMS.get(ending, "{}").format(each) for each in lines])
    assert Cause.MARKER in [each.cause for each in doubts_in(f"a.{ending}", content)]


@pytest.mark.parametrize(
    ("text", "asks"),
    [
        ("Put your values in: v = 42 km/h.", True),
        ("The train is faster here, " + "because it does not stop on its way, " * 2, True),
        ("Write your answer here (2 points).", False),
    ],
)
def test_an_answer_is_no_placeholder_because_it_says_your_or_here(text: str, asks: bool) -> None:
    content = f"<p>Add.<p>BEGIN ANSWER part b<p>{text}<p>END ANSWER".encode()
    assert bool(doubts_in("a.html", content)) == asks


def test_a_visible_region_is_found_on_slides_and_pages() -> None:
    lines = ["Add.", "BEGIN ANSWER here", "Four.", "END ANSWER"]
    for name, content in (("a.pptx", powerpoint("\n".join(lines))), ("a.pdf", pdf(lines))):
        assert Cause.MARKER in [each.cause for each in doubts_in(name, content)]


@pytest.mark.parametrize(
    "source",
    [
        "# Begin solution of the system\nx = solve(a, b)",
        "# ANSWER each question below\nx = 1",
        "### BEGIN YOUR SOLUTION\nraise NotImplementedError()\n### END YOUR SOLUTION",
        "### BEGIN YOUR SOLUTION\n# Count the herons.\n### END YOUR SOLUTION",
        "# BEGIN ANSWER part b\nherons = ...\n# END ANSWER",
        "# START YOUR ANSWER HERE\nx = 1",
        "# Write between `BEGIN ANSWER part b` and its end.\nx = 1",
    ],
)
def test_sentences_and_empty_regions_mark_nothing(source: str) -> None:
    assert doubts_in("a.py", source.encode()) == []
