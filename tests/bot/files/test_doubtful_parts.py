"""What may be hidden inside a file needs a yes, whichever way the file is published."""

import io
import zipfile
import zlib
from collections.abc import Awaitable, Callable
from datetime import timedelta

import docx
import openpyxl
import pptx
import pytest

from bot.client import Material
from bot.client.doubtful_parts import doubt_inside, explained
from documents.screening import AS_ANSWER, AS_FEEDBACK, screen
from tests.bot.commands.chatting import Chat
from tests.bot.commands.conftest import Clock
from tests.bot.course_folder.syncing import planned, synced
from tests.lms_cluster.course_files import pdf, word_xml, zipped
from tests.lms_cluster.course_files import slides as deck_of

pytestmark = pytest.mark.slow

UNCLEAR = "{% if site.solutions and a %}42{% endif %}"


def office_files(*, hides: bool) -> dict[str, bytes]:
    slides, document, workbook = pptx.Presentation(), docx.Document(), openpyxl.Workbook()
    slide = slides.slides.add_slide(slides.slide_layouts[0])
    slide.shapes.title.text = "Speed"
    notes, run = slide.notes_slide.notes_text_frame, document.add_paragraph().add_run("How fast?")
    if hides:
        notes.text = "zebra"
        slide.element.set("show", "0")
        slide.shapes.title.element.nvSpPr.cNvPr.set("hidden", "1")
        run.font.hidden = True
        document.add_comment(run, "zebra")
        workbook.create_sheet().sheet_state = "hidden"
        workbook.active.column_dimensions["B"].hidden = True
    files = {}
    for name, save in {"a.pptx": slides.save, "a.docx": document.save, "a.xlsx": workbook.save}.items():
        save(content := io.BytesIO())
        files[name] = content.getvalue()
    return files


def in_archive(name: str, content: bytes) -> bytes:
    with zipfile.ZipFile(packed := io.BytesIO(), "w") as archive:
        archive.writestr(name, content)
    return packed.getvalue()


def test_the_hidden_parts_of_office_files_are_named_also_inside_archives() -> None:
    parts = {
        "a.pptx": "speaker notes, hidden objects",
        "a.docx": "comments in the margin, hidden text (“How fast?”)",
        "a.xlsx": "hidden sheets, hidden rows or columns",
    }
    for name, content in office_files(hides=True).items():
        assert doubt_inside(name, content) == f"Students would also get: {parts[name]}."
        nested = in_archive("inner.zip", in_archive(name, content))
        assert doubt_inside("all.zip", nested) == f"inner.zip: {name}: {doubt_inside(name, content)}"
    assert [doubt_inside(*file) for file in office_files(hides=False).items()] == ["", "", ""]


@pytest.mark.parametrize(
    ("name", "content", "words"),
    [
        ("a.docx", word_xml('<w:p><w:ins w:id="1"><w:r><w:t>a</w:t></w:r></w:ins></w:p>'), "tracked changes"),
        ("a.ods", zipped({"content.xml": '<style xmlns:table="t" table:display="false"/>'}), "hidden sheets"),
        (
            "a.pdf",
            b"<</Type/ObjStm>>stream\n%bendstream" % zlib.compress(b"/OFF [4 0 R] " * 9),
            "hidden text",
        ),
        ("a.zip", zipped({"lab/a.py": "a", "lab/.git/HEAD": "a"}), "folder .git"),
        ("a.zip", in_archive("b.zip", zipped({".git/HEAD": "a"})), "folder .git"),
        ("a.zip", zipped({"a.md": UNCLEAR}), "a.md: I cannot tell"),
        ("a.pptx", b"\xd0\xcf\x11\xe0 is encrypted", "cannot check"),
        ("a.ppt", b"\xd0\xcf\x11\xe0", "cannot check"),
        ("a.tar.gz", b"\x1f\x8b", "cannot check"),
        ("a.rst", b".. only:: instructor\n\n   42", "only:: instructor"),
        ("a.rst", b".. exercise::\n   :label: a\n   :hidden:\n\n   42", ":hidden:"),
        ("a.org", b"#+BEGIN_SOLUTION\n42", "BEGIN_SOLUTION"),
        ("a.txt", b"{% if solutions %}42{% endif %}", "if solutions"),
        ("a.tex.bak", rb"\begin{solution} 42 \end{solution}", "begin{solution}"),
        ("a.typ", b"#solution[42]", "#solution"),
        ("a.sage", b"### BEGIN SOLUTION\n42", "BEGIN SOLUTION"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_file_needs_a_yes(name: str, content: bytes, words: str) -> None:
    assert words in doubt_inside(name, content)


def test_ordinary_files_and_those_that_show_all_need_none() -> None:
    files = {
        "a.md": f"<!-- homeroom: show all -->\n{UNCLEAR}".encode(),
        "b.md": b"Why? <!-- Because. -->\n\n::: solution\n42\n:::",
        "a.csv": b"# Answer: 1\n",
        "a.zip": zipped({".gitignore": "a", ".github/a.yml": "test: a"}),
    }
    assert [name for name, content in files.items() if doubt_inside(name, content)] == []


def hidden_in(name: str, content: bytes, *, is_feedback: bool) -> str:
    found = screen(name, content, AS_FEEDBACK if is_feedback else AS_ANSWER)
    return explained([each for each in found if not each.is_note])


@pytest.mark.parametrize("is_feedback", [False, True])
def test_only_hidden_parts_need_a_yes_in_an_answer_or_in_feedback(is_feedback: bool) -> None:
    unread = {"a.xls": b"cells", "a.zip": zipped({"a.doc": "words"}), "a.ipynb": b'{"cells": [{"cell_type"'}
    assert not any(hidden_in(*each, is_feedback=is_feedback) for each in unread.items())
    files = {
        "lab.zip": (zipped({"lab/.git/HEAD": "a"}), "folder .git"),
        "a.md": (UNCLEAR.encode(), "1 unclear part"),
    }
    for name, (content, words) in files.items():
        assert words in hidden_in(name, content, is_feedback=is_feedback), name
    solved = b"# Exercise 1\n\nHow fast?\n\n# Solutions\n\n1. Very fast."
    assert doubt_inside("b.md", solved)
    assert not hidden_in("b.md", solved, is_feedback=is_feedback)


async def test_uploads_attachments_and_instructions_are_asked_about(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace = await chat("grace")
    files = (grace.attach("a.pptx", office_files(hides=True)["a.pptx"]),)
    due = clock() + timedelta(days=2)
    await grace.lms.add_assignment("assignment", "Speed", "", 5, due)
    new = {"title": "Speed", "points": 5, "due": due}
    replies = [
        await grace.findings("upload", file=files),
        await grace.findings("newassignment", **new, files=files),
        await grace.findings("changeassignment", assignment="A1", field="files", value="new", files=files),
    ]
    assert all("a.pptx: Students would also get: speaker notes" in reply for reply in replies)
    replies = [
        await grace.findings("newassignment", **new, instructions=UNCLEAR),
        await grace.findings("changeassignment", assignment="A1", field="instructions", value=UNCLEAR),
    ]
    assert all("I cannot tell whether students may see" in reply for reply in replies)


async def test_every_way_of_publishing_asks_about_solutions_on_the_last_page(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace, due = await chat("grace"), clock() + timedelta(days=2)
    sheet = pdf(*[["Exercise 1", "How fast?"]] * 40, ["Solutions", "1. Very fast."])
    why = "Its section “Solutions” on page 41 may have solutions."
    files, new = (grace.attach("a.pdf", sheet),), {"title": "Speed", "points": 5, "due": due}
    await grace.lms.add_assignment("assignment", "Speed", "", 5, due)
    await synced(grace, {"materials/b.md": "Speed"})
    replies = [
        await grace.findings("upload", file=files),
        await grace.findings("upload", file=files, at=due),
        await grace.findings("upload", file=files, replaces="M1"),
        await grace.findings("upload", file=(grace.attach("a.zip", in_archive("a.pdf", sheet)),)),
        await grace.findings("newassignment", **new, files=files),
        await grace.findings("changeassignment", assignment="A1", field="files", value="new", files=files),
    ]
    assert all(f"a.pdf: {why}" in reply for reply in replies)
    text = "How fast?\n\n## Solution\n\nVery fast."
    replies = [
        await grace.findings("newassignment", **new, instructions=text),
        await grace.findings("changeassignment", assignment="A1", field="instructions", value=text),
    ]
    assert all("Its section “Solution” below “How fast?”" in reply for reply in replies)

    # To name a file is a yes only if its name says that it has solutions.
    entries = '[[material]]\nfile = "c.pdf"\n[[material]]\nfile = "solutions.pdf"\nopens = 2027-03-01'
    folder = {"course.toml": entries} | dict.fromkeys(("materials/a.pdf", "c.pdf", "solutions.pdf"), sheet)
    screening = (await planned(grace, folder | {"materials/c.md": "Time"}, "publish materials/")).screening
    held = {path: list(screening.lines[path].details) for path in screening.held_back}
    assert held == {"materials/a.pdf": [why], "c.pdf": [why]}
    await synced(grace, folder, "publish materials/a.pdf", "publish c.pdf")
    assert not (await planned(grace, folder)).screening.held_back


async def test_a_style_sheet_among_the_files_of_an_assignment_counts_for_its_page(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace = await chat("grace")
    page = grace.attach("a.html", b'<link rel="stylesheet" href="a.css"><p class="later">42</p>')
    files = (page, grace.attach("a.css", b".later {display: none}"))
    reply = await grace.findings(
        "newassignment", title="Speed", points=5, due=clock() + timedelta(2), files=files
    )
    assert 'a.html: Students would get its “<p class="later">” blocks, which a.css hides.' in reply


async def test_a_task_with_starter_code_passes(chat: Callable[[str], Awaitable[Chat]]) -> None:
    grace = await chat("grace")
    task = b"## Exercise 1\n\nCompute the spread.\n\n```{r}\nx <- c(1, 2)\nm <- mean(x)\n```\n"
    assert not await grace.findings("upload", title="Homework 2", file=(grace.attach("a.Rmd", task),))


async def test_a_title_or_an_assignment_makes_a_file_a_sheet(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace = await chat("grace")
    file = grace.attach("a.md", b"How fast is it?\n\nSolution: very fast")
    assert not await grace.findings("upload", title="Speed", file=(file,))
    assert await grace.findings("upload", title="Homework 2", file=(file,))
    reply = await grace.findings(
        "newassignment", title="Speed", points=5, due=clock() + timedelta(2), files=(file,)
    )
    assert "a.md: Its section “Solution: very fast”" in reply


async def test_a_stray_word_and_an_old_format_are_published_with_a_note(
    chat: Callable[[str], Awaitable[Chat]], clock: Clock
) -> None:
    grace = await chat("grace")
    deck = pptx.Presentation(io.BytesIO(deck_of(("Speed", "Trains are fast."))))
    deck.slides[0].shapes.add_textbox(-2000, 0, 1000, 1000).text = "Spare"
    deck.save(saved := io.BytesIO())
    notes = {
        "Students also get: hidden text (“Spare”).": grace.attach("a.pptx", saved.getvalue()),
        "I cannot check it": grace.attach("b.ppt", b"\xd0\xcf\x11\xe0"),
    }
    for note, file in notes.items():
        for at in (None, clock() + timedelta(2)):
            assert note in (await grace.run("upload", file=(file,), notify=False, at=at)).text.plain
    text = str((await grace.lms.get(Material, "M1")).text)
    assert "Trains" in text
    assert "Students also get: hidden text (“Spare”)." in await synced(
        grace, {"lectures/c.pptx": saved.getvalue() + b"\0"}
    )
