"""What is unpublished in Canvas or Moodle stays so."""

import io

import pytest

from bot.content.course_folder.folder import read_archive
from bot.core.bad_values import BadFiles
from bot.core.dates import Calendar
from documents.archives import ArchiveError, zip_of_tar
from tests.bot.commands.chatting import labels
from tests.bot.commands.sync.term_folder import Chats
from tests.bot.course_folder.exports import canvas, moodle, tag, tarred
from tests.bot.course_folder.folders import everything, paths_of, pictures, read
from tests.bot.course_folder.syncing import planned, zipped


@pytest.mark.slow
@pytest.mark.parametrize(
    ("platform", "archive"),
    [("Canvas", zipped(canvas())), ("Moodle", zipped(moodle())), ("Moodle", tarred(moodle()))],
    ids=["imscc", "zip", "tar"],
)
async def test_students_get_what_they_had_there_in_its_order(
    platform: str, archive: bytes, chat: Chats
) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    file = (grace.attach("birds", archive),)
    shown = await grace.preview("sync")({"export": None, "file": file})
    assert f"This is a {platform} export." in shown.reply.text.plain
    assert f"It is unpublished or hidden in {platform}." in shown.reply.text.plain
    await grace.run("sync", file=file, basis=shown.prepared)
    assert labels(await ada.run("materials")) == ["Waders", "Gulls", "Auks"]
    assert pictures(await ada.run("materials", which="M1", text=1)) == [b"a heron"]
    assert "SECRET" not in await everything(ada)


@pytest.mark.slow
async def test_a_hidden_page_needs_its_own_tick_also_inside_a_folder(chat: Chats) -> None:
    files = {f"lms/{path}": text for path, text in canvas().items()} | {"syllabus.md": "Birds."}
    plan = await planned(await chat("grace"), files, "publish lms/", "publish lms/3 Later/1 c.html")
    assert [each.content.title for each in plan.contents.materials] == [
        "Waders",
        "Gulls",
        "Auks",
        "C",
        "syllabus",
    ]


def test_without_the_files_tab_only_linked_files_are_published(calendar: Calendar) -> None:
    files = canvas() | {"web_resources/loose.txt": "Loose."}
    tab = {
        "course_settings/course_settings.xml": tag("course", tab_configuration='[{"id":11,"hidden":true}]')
    }
    assert paths_of(read(files, calendar)) - paths_of(read(files | tab, calendar)) == {"files/loose.txt"}


def test_damaged_settings_publish_nothing(calendar: Calendar) -> None:
    with pytest.raises(BadFiles, match="Canvas export is incomplete"):
        read(canvas() | {"course_settings/files_meta.xml": "<fileMeta"}, calendar)
    with pytest.raises(BadFiles, match="Moodle export is incomplete"):
        read({path: text for path, text in moodle().items() if "section_3" not in path}, calendar)


def test_a_tar_has_the_limits_of_a_zip() -> None:
    for content in tarred(moodle())[:-9], tarred({"a.md": "A."}), tarred(moodle() | {"../a": "A."}):
        with pytest.raises(BadFiles):
            read_archive("birds.mbz", content)
    with pytest.raises(ArchiveError, match="TOO_LARGE"):
        zip_of_tar(tarred({"a": "0" * 6000, "b": "0" * 6000}), io.BytesIO(), 10_000, "a")
