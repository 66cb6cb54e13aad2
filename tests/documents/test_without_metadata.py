"""What a student can attach under a pseudonym."""

import json
import struct
import wave
from base64 import b64decode, b64encode
from io import BytesIO
from zipfile import ZipFile

import docx
import openpyxl
import pptx
import pytest
from openpyxl.comments import Comment
from PIL import ExifTags, Image
from pypdf import PdfReader, PdfWriter
from pypdf.generic import NameObject, TextStringObject
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas

from documents.large_files import Output
from documents.without_metadata import without_metadata, write_text_for_review

NAME = b"Lovelace"


@pytest.fixture(autouse=True)
def _restore_pixel_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Image, "MAX_IMAGE_PIXELS", Image.MAX_IMAGE_PIXELS)


def signed_picture(format_: str) -> bytes:
    exif = Image.Exif()
    exif[ExifTags.Base.Artist] = NAME.decode()
    notes = {"exif": exif, "comment": NAME, "xmp": NAME, "icc_profile": NAME}
    Image.new("RGB", (80, 60), "white").save(picture := BytesIO(), format_, **notes)
    return picture.getvalue() + NAME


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


def signed_pdf() -> bytes:
    canvas = Canvas(drawn := BytesIO())
    canvas.setAuthor(NAME.decode())
    canvas.drawString(9, 99, "My proof")
    canvas.drawImage(ImageReader(BytesIO(signed_picture("JPEG"))), 0, 0)
    canvas.textAnnotation("Is this step right?", T=f"({NAME.decode()})")
    canvas.linkURL(f"file:///home/{NAME.decode()}", (0, 0, 9, 9))
    canvas.save()
    writer = PdfWriter(drawn)
    writer.xmp_metadata = NAME
    writer.add_attachment("a.txt", NAME)
    for included in writer.pages[0]["/Resources"]["/XObject"].values():
        included.get_object()[NameObject("/PTEX.FileName")] = TextStringObject(NAME.decode())
    writer.write(pdf := BytesIO())
    return pdf.getvalue()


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


def signed_notebook() -> bytes:
    notes = {"metadata": {"user": NAME.decode(), "kernelspec": {"name": NAME.decode(), "language": "python"}}}
    output = {"output_type": "display_data", "data": {"image/png": b64encode(signed_picture("PNG")).decode()}}
    folders = ("/home/{}/a.py", "/Users/{}/a.py", r"C:\Users\Ada {}\a.py", r"'c:\\users\\{}'")
    warning = {"output_type": "stream", "text": [each.format(NAME.decode()) for each in folders]}
    cell = {
        "cell_type": "code",
        "id": NAME.decode(),
        "source": "plot()",
        "outputs": [output | notes, warning],
    }
    return json.dumps({"nbformat": 4, "cells": [cell | notes], **notes}).encode()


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


_PREFIXES = " ".join(
    f'xmlns:{each}="urn:oasis:names:tc:opendocument:xmlns:{each}:1.0"' for each in ("office", "text", "meta")
)
SIGNED_TEXT = f"""<office:document-content {_PREFIXES} xmlns:dc="http://purl.org/dc/elements/1.1/"
 xmlns:xlink="http://www.w3.org/1999/xlink"><office:body><office:text><text:p>My proof
<office:annotation><dc:creator>Lovelace</dc:creator><meta:creator-initials>Lovelace</meta:creator-initials>
<text:p>Right?</text:p></office:annotation><text:author-name>Lovelace</text:author-name>
<text:a xlink:href="../Lovelace/a.txt"/><text:a xlink:href="file:///home/Lovelace"/>
<text:a xlink:href="https://example.edu/"/></text:p></office:text></office:body></office:document-content>"""
SIGNED_SVG = b"""<svg xmlns="http://www.w3.org/2000/svg" xmlns:e="urn:editor" e:path="Lovelace">
<metadata>Lovelace</metadata><e:view>Lovelace</e:view><image href="/Lovelace"/><text>drawn</text></svg>"""
SIGNED_EMF = (
    struct.pack("<II32x4s16xII20x8s", 1, 96, b" EMF", 4, 88, NAME)
    + struct.pack("<III8s", 70, 20, 8, NAME)
    + struct.pack("<III12s", 70, 24, 12, b"EMF+drawn")
)


def signed_odt(text: bytes = SIGNED_TEXT.encode(), part: bytes = b"") -> bytes:
    parts = {"content.xml": text, "Pictures/1": part or signed_picture("JPEG")}
    parts |= dict.fromkeys(("meta.xml", "settings.xml", "Thumbnails/thumbnail.png", "manifest.rdf"), NAME)
    entries = "".join(f'<file-entry full-path="{path}"/>' for path in parts)
    with ZipFile(packed := BytesIO(), "w") as archive:
        archive.writestr("mimetype", "application/vnd.oasis.opendocument.text")
        archive.writestr("META-INF/manifest.xml", f"<manifest>{entries}</manifest>")
        for path, content in parts.items():
            archive.writestr(path, content)
    return packed.getvalue()


def parts_of(document: bytes) -> dict[str, bytes]:
    archive = ZipFile(BytesIO(document))
    return {path: archive.read(path) for path in archive.namelist()}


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


def ogg_page(segments: list[int], body: bytes) -> bytes:
    start, rest, checksum = b"OggS" + bytes(18), bytes([len(segments), *segments]) + body, 0
    for byte in start + bytes(4) + rest:
        checksum ^= byte << 24
        for _ in range(8):
            checksum = checksum << 1 ^ (0x104C11DB7 if checksum >> 31 else 0)
    return start + checksum.to_bytes(4, "little") + rest


def signed_ogg(name: bytes = NAME) -> bytes:
    tags = ogg_page([255], (b"OpusTags" + name).ljust(255, b"\0")) + ogg_page([8, 5], name + b"sound")
    return ogg_page([8], b"OpusHead") + tags


def box(kind: bytes, *parts: bytes) -> bytes:
    return (8 + sum(map(len, parts))).to_bytes(4) + kind + b"".join(parts)


def signed_mp4(tags: bytes = box(b"udta", NAME), dates: bytes = NAME, track: bytes = b"soun") -> bytes:
    media = box(b"mdia", box(b"mdhd", bytes(4), dates), box(b"hdlr", bytes(8), track))
    return box(b"ftyp", b"M4A ") + box(b"moov", tags, box(b"trak", media, tags)) + box(b"mdat", b"sound")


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
