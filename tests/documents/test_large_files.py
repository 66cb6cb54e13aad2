"""A large file gives the same text, doubts and students' copy as a small one, from the parts that matter."""

import io
import zipfile
from functools import partial
from random import Random

import pptx
import pytest

from bot.content.files.hidden_parts import removed_from_file
from documents import worker
from documents.archives import MEMBERS_MAX
from documents.doubts import Cause, doubts_and_notes
from documents.errors import CannotCheck, ExtractionError
from documents.extraction import extracted
from documents.formats import Format, format_of
from documents.large_files import MB, PDF_BYTES_MAX, TEXT_FILE_BYTES_MAX, LargeFile, Output, whole
from documents.student_copy import findings_in, write_filtered
from tests.documents.sample_texts import SOLVED_CODE, with_member
from tests.lms_cluster.course_files import pdf, slides, word, zipped

pytestmark = pytest.mark.slow

NOISE = Random(1).randbytes(6 * MB)


def large(content: bytes, reads: list[int] | None = None) -> LargeFile:
    def read(offset: int, length: int) -> bytes:
        if reads is not None:
            reads.append(length)
        return content[offset : offset + length]

    return LargeFile(len(content), read)


def copy_of(name: str, content: bytes) -> bytes:
    copy = io.BytesIO()
    worker.run(partial(write_filtered, format_of(name), large(content), Output(copy.write)))
    return copy.getvalue()


def deck() -> bytes:
    made = pptx.Presentation(io.BytesIO(slides(("Herons", "They wade."), ("Answers", "A zebra."))))
    made.slides[0].notes_slide.notes_text_frame.text = "Ask them about the exam question first."
    made.slides[1].element.set("show", "0")
    made.save(saved := io.BytesIO())
    return with_member(saved.getvalue(), "ppt/media/media1.mp4", NOISE)


FILES = {
    "deck.pptx": deck,
    "notes.docx": lambda: with_member(word(("Normal", "They wade.")), "word/media/image1.png", NOISE),
    "lab.zip": lambda: with_member(zipped({"a.md": "They wade.", "a.py": SOLVED_CODE}), "birds.npy", NOISE),
    "notes.pdf": lambda: pdf(["They wade."]),
    "notes.md": lambda: b"They wade.\n<!-- zebra -->\n",
}


@pytest.mark.parametrize("name", FILES)
def test_text_and_doubts_need_neither_recordings_nor_data(name: str) -> None:
    content, reads = FILES[name](), []
    text = worker.run(partial(extracted, format_of(name), large(content, reads)))
    assert text == worker.run(partial(extracted, format_of(name), content))
    assert "They wade." in repr(text) and "zebra" not in repr(text)
    doubts = doubts_and_notes(name, large(content, reads))
    assert doubts == doubts_and_notes(name, content)
    assert bool(doubts) == (name == "deck.pptx")
    assert sum(reads) < len(NOISE) / 2


@pytest.mark.filterwarnings("ignore:Duplicate name")
def test_the_copy_of_an_archive_has_all_else_and_no_trace_of_a_solution() -> None:
    archive = zipped({"Übung/data.txt": "Herons. " * 999, "inner.zip": zipped({"b.py": SOLVED_CODE})})
    for path, content in [
        ("a.py", SOLVED_CODE),
        ("birds.npy", NOISE),
        ("a.py", SOLVED_CODE),
        ("a.py~", SOLVED_CODE),
    ]:
        archive = with_member(archive, path, content)
    copy = copy_of("lab.zip", archive)
    assert b"zebra" in archive and b"zebra" not in copy
    with zipfile.ZipFile(io.BytesIO(copy)) as opened:
        assert opened.testzip() is None
        assert opened.namelist() == ["Übung/data.txt", "inner.zip", "a.py", "birds.npy", "a.py~"]
        assert opened.read("birds.npy") == NOISE
        assert opened.read("a.py") == copy_of("a.py", SOLVED_CODE.encode()) != b""
        assert zipfile.ZipFile(opened.open("inner.zip")).read("b.py") == opened.read("a.py")


def test_an_archive_without_hidden_parts_gets_no_copy_and_a_broken_one_is_withheld() -> None:
    assert copy_of("lab.zip", zipped({"a.py": "x = 1"})) == b""
    with pytest.raises(CannotCheck):
        findings_in(Format.ZIP, large(zipped({"a.py": SOLVED_CODE})[:-30]))


def test_beyond_the_limits_a_file_is_not_taken_for_harmless() -> None:
    text, book = (LargeFile(size + 1, lambda _, n: bytes(n)) for size in (TEXT_FILE_BYTES_MAX, PDF_BYTES_MAX))
    with pytest.raises(CannotCheck):
        findings_in(Format.NOTEBOOK, text)
    assert "more than 64 MB" in removed_from_file("lab.ipynb", text)
    assert [each.cause for each in doubts_and_notes("book.pdf", book)] == [Cause.UNCHECKED]
    with pytest.raises(ExtractionError, match="larger than 256 MB"):
        worker.run(partial(extracted, Format.PDF, book))


def test_a_failure_of_the_storage_is_not_blamed_on_the_file() -> None:
    def fail(offset: int, length: int) -> bytes:
        raise OSError("the disk")

    with pytest.raises(OSError, match="the disk"):
        findings_in(Format.ZIP, LargeFile(MB, fail))
    assert worker.run(partial(whole, large(NOISE), len(NOISE))) == NOISE


@pytest.mark.parametrize(("count", "size"), [(1, 201 * MB), (MEMBERS_MAX + 1, 1)])
def test_data_beyond_the_limits_does_not_hide_the_secrets_beside_it(count: int, size: int) -> None:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for number in range(count):
            archive.writestr(f"data/{number}.bin", bytes(size))
        archive.writestr("deck.pptx", deck())
        archive.writestr(".git/HEAD", "main")
    doubts = doubts_and_notes("lab.zip", large(packed.getvalue()))
    assert [(each.cause, each.members) for each in doubts if not each.is_note] == [
        (Cause.HISTORY, ()),
        (Cause.UNSEEN, ("deck.pptx",)),
        (Cause.UNCHECKED, ()),
    ]
