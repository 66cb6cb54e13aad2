"""No archive costs more than the sizes that it declares, wherever it is read."""

import io
import re
import struct
import tracemalloc
import zipfile
from collections.abc import Callable
from functools import partial

import pytest

from bot.content.course_folder.folder import read_archive
from bot.content.quiz_formats.quiz_files import read_quiz_file
from bot.content.tables import csv_files, workbooks
from bot.content.tables.roster_files import read_roster
from bot.core.bad_values import BadFiles
from documents import worker
from documents.archives import Archive, ArchiveError
from documents.errors import CannotCheck, ExtractionError
from documents.formats import Format
from documents.student_copy import student_file
from documents.tables import workbook
from tests.documents.reading import extract
from tests.lms_cluster.course_files import repacked, slides, zipped

MB = 1024 * 1024
SHEET = "xl/worksheets/sheet1.xml"
WORKBOOK = workbooks.write_workbook("Sheet", [["name"]])


def understated(path: str) -> bytes:
    """An archive whose member declares 1,000 bytes, with their checksum, and unpacks to 8 MB."""
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        archive.writestr(path, b"a" * 8 * MB)
        member = archive.getinfo(path)
        member.file_size, member.CRC = 1_000, zipfile.crc32(b"a" * 1_000)
    return content.getvalue()


def peak_bytes_until_refused(read: Callable[[], object]) -> int:
    refusals = (ArchiveError, BadFiles, CannotCheck, ExtractionError)
    with pytest.raises(refusals):
        read()  # loads the libraries
    tracemalloc.start()
    try:
        with pytest.raises(refusals):
            read()
        return tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()


def workbook_with(rows: str) -> bytes:
    namespace = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
    xml = f'<worksheet xmlns="{namespace}"><sheetData>{rows}</sheetData></worksheet>'
    return repacked(WORKBOOK, SHEET, xml.encode())


@pytest.mark.parametrize(
    ("path", "read"),
    [
        ("users.csv", read_roster),
        ("xl/workbook.xml", csv_files.read),
        ("word/document.xml", partial(read_quiz_file, "quiz.docx")),
        ("notes.md", partial(student_file, Format.ZIP)),
        ("notes.md", partial(extract, Format.ZIP)),
        ("word/document.xml", partial(extract, Format.WORD)),
        ("[Content_Types].xml", partial(extract, Format.SLIDES)),
        ("[Content_Types].xml", partial(extract, Format.WORKBOOK)),
        ("content.xml", partial(extract, Format.DOCUMENT)),
        ("META-INF/container.xml", partial(extract, Format.EPUB)),
    ],
)
def test_a_member_that_understates_its_size_is_not_unpacked(
    path: str, read: Callable[[bytes], object], monkeypatch
) -> None:
    monkeypatch.setattr(worker, "run", lambda job: job())  # so that its memory is counted
    assert peak_bytes_until_refused(partial(read, understated(path))) < MB


def listed_again(times: int) -> bytes:
    """An archive whose list names the same member many times."""
    content = zipped({"a": "".join(map(str, range(1_000)))})
    start, end = content.index(b"PK\1\2"), content.index(b"PK\5\6")
    listing = content[start:end] * times
    return content[:start] + listing + b"PK\5\6" + struct.pack("<4H2IH", 0, 0, 1, 1, len(listing), start, 0)


def test_members_that_overlap_are_refused() -> None:
    assert Archive(listed_again(1), MB).members
    with pytest.raises(ArchiveError, match="DAMAGED"):
        Archive(listed_again(10), MB)


def test_the_archives_in_a_folder_share_one_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.content.files.archives.INNER_BYTES_MAX", 15_000)
    document = zipped({"word/document.xml": " " * 10_000})
    assert read_archive("term.zip", zipped({"a.docx": document, "broken.zip": "PK"})).files
    with pytest.raises(BadFiles, match="too large"):
        read_archive("term.zip", zipped({"a.docx": document, "lab.zip": zipped({"b.docx": document})}))


def test_a_huge_list_of_members_is_not_read() -> None:
    content = listed_again(100_000)
    assert peak_bytes_until_refused(partial(Archive, content, MB)) < 2 * len(content)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_no_library_gets_entities_behind_a_long_comment(encoding: str) -> None:
    xml = f'<!--{" " * 5_000}--><!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'
    with pytest.raises(ArchiveError, match="XML_ENTITIES"):
        Archive(repacked(WORKBOOK, SHEET, xml.encode(encoding)), MB).copy_for_library()


@pytest.mark.parametrize(("old", "new"), [("core.xml", "core.psmdcp"), ("Layout2.xml", "Layout2.bin")])
def test_the_xml_parts_of_a_document_can_have_any_name(old: str, new: str) -> None:
    original = slides(("Leaders", "One for each term."))
    renamed = io.BytesIO()
    with zipfile.ZipFile(io.BytesIO(original)) as source, zipfile.ZipFile(renamed, "w") as target:
        for path in source.namelist():
            target.writestr(path.replace(old, new), source.read(path).replace(old.encode(), new.encode()))
    assert extract(Format.SLIDES, renamed.getvalue()) == extract(Format.SLIDES, original)


def test_no_library_gets_entities_in_a_part_with_another_name() -> None:
    content = zipped({"sheet.bin": '<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>'})
    with zipfile.ZipFile(Archive(content, MB).copy_for_library()) as copied:
        assert copied.read("sheet.bin") == b""


def test_a_library_cannot_read_one_part_again_and_again() -> None:
    content = workbook_with(" " * 100_000)
    before, sheet, after = re.split(b"(<sheet .*?>)", Archive(content, MB).read_part("xl/workbook.xml"))
    with pytest.raises(BadFiles, match="too large"):
        csv_files.read(repacked(content, "xl/workbook.xml", before + sheet * 50 + after))


@pytest.mark.parametrize(
    "rows",
    [
        '<row r="2000"><c><v>1</v></c></row>',
        '<row><c r="XFD1"><v>1</v></c></row>',
        f'<row><c t="str"><v>{"x" * 600}</v></c></row>' * 2,
        "<a/>" * workbook.ELEMENTS_MAX,
    ],
    ids=["empty rows", "empty cells", "characters", "elements"],
)
def test_a_workbook_has_limits_beside_its_size(rows: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(workbook, "CELLS_MAX", 1_000)
    monkeypatch.setattr(workbook, "CHARACTERS_MAX", 1_000)
    with pytest.raises(BadFiles):
        csv_files.read_rows(workbook_with(rows))


def test_no_character_breaks_an_exported_table() -> None:
    codes = [*range(0xD800), *range(0xE000, 0x10100), 0x1FFFF, 0x10FFFF]
    rows = [["Eve", "".join(map(chr, codes[at : at + 1_000]))] for at in range(0, len(codes), 1_000)]
    for content in (workbooks.write_workbook("Sheet", rows), csv_files.write(rows)):
        assert [row.cells[0] for row in csv_files.read_rows(content)[0]] == ["Eve"] * len(rows)
