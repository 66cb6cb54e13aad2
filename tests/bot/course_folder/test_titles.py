"""The titles and the order of what students get."""

import pytest

from bot.client import Material
from bot.content.course_folder.entries import default_title
from bot.core.dates import Calendar
from tests.bot.commands.chatting import labels
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.folders import paths_of, pdf, published, suggested, texts
from tests.bot.course_folder.syncing import synced

pytestmark = pytest.mark.slow


def test_a_syllabus_and_ordinary_pdfs_pass(calendar: Calendar) -> None:
    staff = " ".join(f"tutor{n}@example.org" for n in range(12))
    given = {
        "README.md": "# Birds\n\n## Grading\n\nTwo exams.",
        "admin/syllabus.md": f"# Midterm and final\n\n{staff}",
        "herons.pdf": pdf("Herons"),
        "books/waders.pdf": pdf("Waders"),
        "homework/hw1.pdf": pdf("Les oiseaux sont dans birds.csv"),
        "homework/birds.csv": "1,2",
        "homework/hw2.pdf": pdf(""),
    }
    assert paths_of(suggested(given | texts("admin/rooms.md old/syllabus.md"), calendar)) == set(given)


def test_a_title_has_html_only_as_its_subject(calendar: Calendar) -> None:
    kept = ["The <div> element", "`<b>a</b>`", "List<T>"]
    headings = ['<a name="top"></a>Start', "<b>Big</b> birds", *kept]
    contents = suggested({f"notes/{at}.md": f"# {each}" for at, each in enumerate(headings)}, calendar)
    assert [each.content.title for each in contents.materials] == ["Start", "Big birds", *kept]


def test_titles_tell_materials_apart(calendar: Calendar) -> None:
    files = texts("unit1/notes.md unit2/notes.md unit2/trees.md unit2/trees.txt")
    files |= {"unit3/gulls.md": "# Biology\nOne.", "unit3/terns.md": "# Biology\nTwo.", "unit3/z.md": "# Z"}
    assert [each.content.title for each in suggested(files, calendar).materials] == [
        *("notes (unit1)", "notes (unit2)", "trees (MD)", "trees (TXT)"),
        *("Biology (gulls)", "Biology (terns)", "Z"),
    ]


async def test_neither_an_upgrade_nor_another_file_changes_a_title(
    chat: Chats, monkeypatch: pytest.MonkeyPatch
) -> None:
    grace, files = await chat("grace"), {f"notes/{name}.md": f"# Birds\n{name}" for name in ("one", "two")}
    with monkeypatch.context() as as_earlier_releases:
        as_earlier_releases.setattr(
            "bot.content.course_folder.folder_materials.titles_of",
            lambda found, *_: {x: default_title(x) for x in found},
        )
        await synced(grace, files)
    third = {"notes/three.md": "# Birds\nthree"}
    await synced(grace, files | third)
    await synced(grace, third)
    assert [each.title for each in await grace.lms.get_all(Material)] == ["Birds", "Birds", "Birds (three)"]


@pytest.mark.parametrize("names", ["Lecture1 Lecture-2 Lecture_10", "waders gulls auks", "z/z y/y x/x"])
async def test_students_see_chapters_in_their_order(names: str, chat: Chats) -> None:
    titles = ["Waders", "Gulls", "Auks"] if "1" in names else ["Chapter 1", "Chapter 2", "Chapter 10"]
    files = {f"notes/{name}.md": f"# {title}" for name, title in zip(names.split(), titles, strict=True)}
    await synced(await chat("grace"), files)
    assert labels(await (await chat("ada")).run("materials"))[:3] == titles


async def test_a_book_at_the_top_does_not_get_the_choice_of_the_syllabus(chat: Chats) -> None:
    grace, files = await chat("grace"), texts("syllabus.md rooms.md notes/a.md")
    await synced(grace, files)
    await synced(grace, files | texts("textbook.md references.md schedule.md"))
    assert await published(await chat("ada")) == {"syllabus.md", "schedule.md", "a.md"}
