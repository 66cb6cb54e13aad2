"""What the chat shows of a file that a student has handed in."""

import json
from datetime import UTC, datetime

import pytest

from bot.content.files.archives import ArchiveWriter
from bot.content.files.previews import SHOWN_CHARACTERS, Preview
from bot.core.messages import OutgoingFile
from bot.core.richtext import Style, lines
from documents.archives import MEMBERS_MAX

PNG = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"


def shown(name: str, content: bytes) -> tuple[str, list[tuple[str, bool]]]:
    """The code, and the attached files with whether they are pictures."""
    preview = Preview()
    preview.add_file(OutgoingFile(name, "application/octet-stream", content))
    code = "|".join(span.text for span in lines(*preview.lines).spans if span.style is Style.CODE)
    return code, [(file.name, file.picture) for file in preview.files]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
def test_code_is_shown_with_its_indentation(encoding: str) -> None:
    assert shown("Makefile", "  all:\r\n\techo größe\r\n".encode(encoding)) == ("  all:\n    echo größe", [])


@pytest.mark.parametrize(
    "content", [b"%PDF-1.4\n1 0 obj", b"\x7fELF\2\1\1\0", b"PK\3\4\x14\0", b"{\\rtf1 a}"]
)
@pytest.mark.parametrize("name", ["main.py", "work.zip", "work.ipynb"])
def test_other_content_is_attached_whatever_its_name(name: str, content: bytes) -> None:
    assert shown(name, content) == ("", [(name, False)])


@pytest.mark.parametrize("line", ["x = 1\n", "x"])
def test_a_long_file_is_cut_and_attached(line: str) -> None:
    code, files = shown("long.py", line.encode() * 9_000)
    assert SHOWN_CHARACTERS / 2 < len(code) <= SHOWN_CHARACTERS
    assert files == [("long.py", False)]


def test_a_notebook_shows_its_cells() -> None:
    notebook = {"cells": [{"source": ["a = 1\n", "a"], "outputs": ["…"]}, {"source": "b"}]}
    assert shown("lab.ipynb", json.dumps(notebook).encode()) == ("a = 1\na\n\nb", [("lab.ipynb", False)])


def test_an_archive_shows_what_the_student_has_made() -> None:
    archive = ArchiveWriter()
    for name, content in {"lab/.git/HEAD": b"ref", "lab/a.c": b"int a;", "lab/plot.png": PNG}.items():
        archive.add(name, content, datetime(2026, 11, 3, tzinfo=UTC))
    assert shown("lab.zip", archive.finish()) == ("int a;", [("plot.png", True), ("lab.zip", False)])


def test_the_files_of_tools_count_for_no_limit() -> None:
    archive = ArchiveWriter()
    for name in ("./main.js", *(f"./node_modules/{number}.js" for number in range(MEMBERS_MAX))):
        archive.add(name, b"let a", datetime(2026, 11, 3, tzinfo=UTC))
    assert shown("lab.zip", archive.finish()) == ("let a", [("lab.zip", False)])


@pytest.mark.parametrize(
    ("name", "notes"),
    [
        ("a.c", []),
        (".htaccess", ["Hidden files and those of tools, such as .git, are not listed."]),
        ("lab.ipynb", ["Outputs and pictures are only in the file."]),
    ],
)
def test_a_preview_says_what_it_omits(name: str, notes: list[str]) -> None:
    archive, preview = ArchiveWriter(), Preview()
    archive.add(name, b'{"cells": []}', datetime(2026, 11, 3, tzinfo=UTC))
    preview.add_file(OutgoingFile("lab.zip", "application/zip", archive.finish()))
    assert [line for line in preview.lines if isinstance(line, str)] == notes
