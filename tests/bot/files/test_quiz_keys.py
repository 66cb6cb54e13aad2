"""A quiz whose key is a column or a format needs a yes."""

import io
from collections.abc import Awaitable, Callable, Iterator

import docx
import openpyxl
import pptx
import pytest
from docx.shared import RGBColor
from openpyxl.styles import PatternFill

from bot.client import Material
from bot.client.doubtful_parts import doubt_inside
from tests.bot.commands.chatting import Chat
from tests.bot.course_folder.syncing import synced

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
QUESTIONS = {"Who appends?": ["Leader", "Client", "Disk"], "What rises?": ["Port", "Term", "Name"]}
RIGHT = ("Leader", "Term")


def saved(save: Callable[[io.BytesIO], object]) -> bytes:
    save(content := io.BytesIO())
    return content.getvalue()


def quizzes(right: tuple[str, ...]) -> Iterator[tuple[str, bytes]]:
    typed, listed, slides = docx.Document(), docx.Document(), pptx.Presentation()
    filled, column, markdown, html, latex = openpyxl.Workbook(), openpyxl.Workbook(), "", "", ""
    column.create_sheet("More").append(["Question", "A", "B", "C", "Correct answer"])
    for row, (question, choices) in enumerate(QUESTIONS.items(), 1):
        typed.add_paragraph(question)
        listed.add_paragraph(question)
        slide = slides.slides.add_slide(slides.slide_layouts[1])
        slide.shapes.title.text = question
        filled.active.append([question, *choices])
        column["More"].append([question, *choices, *(each for each in choices if each in right)])
        markdown, html, latex = (
            f"{markdown}\n{question}\n\n",
            f"{html}<p>{question}</p>",
            f"{latex}{question}\n",
        )
        for at, choice in enumerate(choices):
            is_right, letter = choice in right, "abc"[at]
            typed.add_paragraph(f"{letter}) ").add_run(choice).bold = is_right
            run = listed.add_paragraph(style="List Bullet").add_run(choice)
            run.font.color.rgb = RGBColor(200 * is_right, 0, 0)
            on_slide = slide.placeholders[1].text_frame.add_paragraph().add_run()
            on_slide.text, on_slide.font.underline = choice, is_right
            if is_right:
                filled.active.cell(row, at + 2).fill = PatternFill("solid", fgColor="00FF00")
            markdown += f"- **{letter}) {choice}**\n" if is_right else f"- {letter}) {choice}\n"
            html += f"<li><mark>{choice}</mark></li>" if is_right else f"<li>{choice}</li>"
            latex += f"\\item \\textbf{{{choice}}}\n" if is_right else f"\\item {choice}\n"
    office = {"a.docx": typed, "b.docx": listed, "c.pptx": slides, "d.xlsx": filled, "e.xlsx": column}
    yield from ((name, saved(each.save)) for name, each in office.items())
    yield from {"f.md": markdown.encode(), "g.html": html.encode(), "h.tex": latex.encode()}.items()


@pytest.mark.parametrize("right", [RIGHT, ()])
async def test_a_sync_publishes_a_quiz_only_without_its_key(chat: Chats, right: tuple[str, ...]) -> None:
    grace, files = await chat("grace"), dict(quizzes(right))
    await synced(grace, {f"materials/{name}": content for name, content in files.items()})
    published = sorted(each.file.name for each in await grace.lms.get_all(Material))
    assert published == ([] if right else list(files))


@pytest.mark.parametrize(
    "text",
    [
        "Why?\n- **Safety**\n- no loss\n- no fork\n\nHow?\n- **Votes**\n- a term\n- a log\n",
        "Who?\na) **One**\nb) **Two**\n\nWhat?\na) **Three**\nb) **Four**\n",
        "Who?\na) **not** one\nb) two\n\nWhat?\na) three\nb) **not** four\n",
        "# Outline\n- **Logs**\n- Votes\n- Terms\n\n# Outline\n- Logs\n- **Votes**\n- Terms\n",
    ],
)
def test_other_emphasis_is_no_key(text: str) -> None:
    assert doubt_inside("notes.md", text.encode()) == ""


def test_a_few_stressed_items_in_a_long_text_and_the_polls_of_a_lecture_are_no_key() -> None:
    lists = b"Why?\n- **Safety**\n- speed\n\nHow?\n- a term\n- **Votes**\n\n"
    assert doubt_inside("a.md", lists)
    assert not doubt_inside("a.md", lists + b"Some text.\n\n" * 40)
    assert not doubt_inside("lecture3.md", lists)


async def test_a_longer_version_of_lecture_notes_is_not_asked_about(chat: Chats) -> None:
    grace = await chat("grace")
    facts = [f"Train {at} is on its way to town {at} today." for at in range(9)]
    await grace.run("upload", file=(grace.attach("a.md", "\n\n".join(facts).encode()),), notify=False)
    longer = grace.attach("a.md", " It does forty miles an hour.\n\n".join(facts).encode())
    assert not await grace.findings("upload", title="Trains", file=(longer,))
