"""What a student can attach under a pseudonym."""

import json
import wave
from base64 import b64decode
from io import BytesIO
from zipfile import ZipFile

import docx
import openpyxl
import pptx
import pytest
from openpyxl.comments import Comment
from PIL import Image
from pypdf import PdfReader

from documents.large_files import Output
from documents.without_metadata import without_metadata, write_text_for_review
from tests.documents.signed_files import (
    NAME,
    SIGNED_EMF,
    SIGNED_SVG,
    box,
    parts_of,
    signed_mp4,
    signed_notebook,
    signed_odt,
    signed_ogg,
    signed_pdf,
    signed_picture,
)


@pytest.fixture(autouse=True)
def _restore_pixel_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Image, "MAX_IMAGE_PIXELS", Image.MAX_IMAGE_PIXELS)


@pytest.mark.parametrize("format_", ["JPEG", "PNG", "WEBP", "GIF", "TIFF", "BMP"])
def test_a_picture_keeps_only_its_pixels(format_: str) -> None:
    media_type, content = without_metadata(signed_picture(format_))
    picture = Image.open(BytesIO(content))
    assert (picture.get_format_mimetype(), picture.getcolors()) == (media_type, [(4800, (255, 255, 255))])
    assert NAME not in content
    assert all(key.startswith("jfif") for key in picture.info)


@pytest.mark.parametrize(
    "content",
    [
        b"%PDF-1.4",
        b"PK\3\4\0\0word",
        b"{\\rtf1}",
        b" <svg><metadata/></svg>",
        b'<meta name="author">',
        b"\0\0\0\x0cftypavif",
        b'{"nbformat": 3, "worksheets": []}',
        b"OggS\0",
        b"\x89PNG\r\n\x1a\n\0",
    ],
)
def test_other_files_cannot_be_cleaned(content: bytes) -> None:
    assert without_metadata(content) == ("", b"")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "cp1252"])
def test_plain_text_stays_as_it_is(encoding: str) -> None:
    for text in ("BMI = weight / größe**2", "<p>Why is it red?</p>"):
        assert without_metadata(text.encode(encoding)) == ("", text.encode(encoding))


def test_text_in_another_alphabet_stays_as_it_is() -> None:
    text = "Семь цапель".encode("cp1251")
    assert without_metadata(text) == ("", text)


def bare(signed: bytes) -> bytes:
    _type, content = without_metadata(signed)
    assert content == without_metadata(signed)[1] != b""
    assert NAME not in content
    return content


def test_a_pdf_keeps_its_pages_and_comments() -> None:
    (page,) = PdfReader(BytesIO(bare(signed_pdf()))).pages
    assert page.extract_text().strip() == "My proof"
    assert [each["/Contents"] for each in page.annotations] == ["Is this step right?"]
    assert page.images[0].image.getcolors() == [(4800, (255, 255, 255))]
    assert not any(NAME in each.get_data() for each in page["/Resources"]["/XObject"].values())


@pytest.mark.parametrize("before", [b"\xef\xbb\xbf", b"Content-Type: application/pdf\r\n\r\n"])
def test_a_pdf_is_cleaned_after_a_prefix(before: bytes) -> None:
    assert bare(before + signed_pdf()) == bare(signed_pdf())


def test_an_animated_png_keeps_its_frames() -> None:
    first, second = (Image.new("RGB", (8, 8), each) for each in ("white", "red"))
    first.save(saved := BytesIO(), "PNG", save_all=True, append_images=[second], exif=NAME)
    assert NAME in saved.getvalue()
    picture = Image.open(BytesIO(bare(saved.getvalue())))
    picture.seek(1)
    assert picture.getcolors() == [(64, (255, 0, 0))]


def reviewed_text(content: bytes) -> bytes:
    write_text_for_review(content, Output((written := BytesIO()).write))
    return written.getvalue()


@pytest.mark.parametrize(
    "content",
    [
        b"abc\0\x01\xfe\n",
        b'{"packages": {"nbformat": "5.9"}}',
        b'{"nbformat": 4}',
        b"%PDF version\n\\documentclass{article}",
        b"A PDF begins with %PDF-1.7.",
        "abc\0".encode("utf-16"),
        "abc".encode("utf-16") + b"\n",
        "Семь цапель\n".encode("utf-16-le"),
    ],
)
def test_a_reviewer_gets_any_text_as_it_is(content: bytes) -> None:
    assert reviewed_text(content) == content


def test_the_name_of_a_text_does_not_pass_another_format() -> None:
    for signed in (signed_pdf(), signed_notebook(), signed_picture("JPEG")):
        assert reviewed_text(signed) == bare(signed)
    for start in (b"%PDF-1.4", b"{\\rtf1", b"\xd0\xcf\x11\xe0\0", b"PK\3\4", b'{"nbformat": 4, "cells": ['):
        assert reviewed_text(start + NAME) == b""


def test_a_notebook_keeps_its_cells_and_outputs() -> None:
    (cell,) = json.loads(bare(signed_notebook()))["cells"]
    picture = b64decode(cell["outputs"][0]["data"]["image/png"])
    assert (cell["source"], NAME in picture) == ("plot()", False)
    assert Image.open(BytesIO(picture)).getcolors() == [(4800, (255, 255, 255))]


@pytest.mark.slow
def test_office_files_keep_their_text_and_comments() -> None:
    def cleaned(document) -> BytesIO:
        document.save(saved := BytesIO())
        archive = ZipFile(copy := BytesIO(bare(saved.getvalue())))
        assert [path for path in archive.namelist() if NAME in archive.read(path)] == []
        return copy

    name, text, book, deck = NAME.decode(), docx.Document(), openpyxl.Workbook(), pptx.Presentation()
    text.core_properties.author = book.properties.creator = deck.core_properties.author = name
    text.add_comment(text.add_paragraph("My proof").runs, "Right?", author=name, initials=name)
    text.add_picture(BytesIO(signed_picture("JPEG")))
    book.active["A1"].comment = Comment("Right?", name)
    shapes = deck.slides.add_slide(deck.slide_layouts[0]).shapes
    shapes.title.text = "My proof"
    picture = shapes.add_picture(BytesIO(signed_picture("PNG")), 0, 0)
    picture.name = picture.click_action.hyperlink.address = f"file:///home/{name}"
    assert [each.text for each in docx.Document(cleaned(text)).comments] == ["Right?"]
    assert openpyxl.load_workbook(cleaned(book)).active["A1"].comment.text == "Right?"
    assert pptx.Presentation(cleaned(deck)).slides[0].shapes.title.text == "My proof"


def test_an_opendocument_file_keeps_its_text_comments_and_pictures() -> None:
    parts = parts_of(bare(signed_odt()))
    assert list(parts) == ["mimetype", "META-INF/manifest.xml", "content.xml", "Pictures/1"]
    assert not any(NAME in each for each in parts.values())
    assert all(each in parts["content.xml"] for each in (b"My proof", b"Right?", b"https://example.edu/"))
    assert parts["META-INF/manifest.xml"].count(b"<file-entry") == 2


@pytest.mark.parametrize(
    ("part", "kept"),
    [(SIGNED_SVG, b"drawn"), (SIGNED_EMF, b"drawn"), (signed_picture("GIF"), b"PNG"), (b"macro" + NAME, b"")],
    ids=["svg", "emf", "gif", "macro"],
)
def test_an_unusual_part_stops_a_post_but_not_a_review(part: bytes, kept: bytes) -> None:
    assert without_metadata(signed_odt(part=part)) == ("", b"")
    cleaned = parts_of(without_metadata(signed_odt(part=part), for_review=True)[1])["Pictures/1"]
    assert (kept in cleaned, NAME in cleaned) == (True, False)


def test_a_document_in_reviewed_work_is_cleaned_too() -> None:
    _type, outer = without_metadata(signed_odt(part=signed_odt()), for_review=True)
    assert parts_of(outer)["Pictures/1"] == bare(signed_odt())


def test_a_recording_keeps_its_sound() -> None:
    assert bare(signed_ogg()) == signed_ogg(bytes(8))
    assert bare(signed_mp4()) == signed_mp4(box(b"free", bytes(8)), bytes(8))
    assert without_metadata(signed_mp4(track=b"meta")) == ("", b"")
    frames = b"\xff\xfb\x90".ljust(417, b"\1") + b"\xff\xf3\x92".ljust(262, b"\1")
    for end in (b"", b"APETAGEX" + NAME, (b"TAG" + NAME).ljust(128)):
        assert bare(b"ID3\4\0\0\0\0\1\0" + NAME * 16 + frames + end) == frames
    with wave.open(wav := BytesIO(), "wb") as sound:
        sound.setparams((1, 2, 8000, 0, "NONE", ""))
        sound.writeframes(b"sounds")
    assert bare(wav.getvalue() + b"LIST\x08\0\0\0" + NAME) == wav.getvalue()
