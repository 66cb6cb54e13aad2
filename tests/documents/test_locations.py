"""A picture loses its location wherever it is, and nothing else."""

import gzip
import tarfile
from base64 import b64decode, b64encode
from io import BytesIO

import pytest
from PIL import ExifTags, Image, PngImagePlugin

from documents.large_files import LargeFile
from documents.photo_pages import Page, pdf_of
from tests.documents.located_files import (
    XMP,
    cleaned,
    exif_at_home,
    has_location,
    located,
    shown,
    unzipped,
    zipped,
)

pytestmark = pytest.mark.slow

FORMATS = ("JPEG", "PNG", "WEBP", "TIFF", "HEIF", "AVIF")


@pytest.mark.parametrize("format_", FORMATS)
def test_a_picture_keeps_its_size_pixels_and_orientation(format_: str) -> None:
    original = located(format_)
    assert b"52,31.2N" in original
    assert Image.open(BytesIO(original)).getexif().get_ifd(ExifTags.IFD.GPSInfo)
    copy = cleaned("without an ending", original)
    assert (has_location(copy), len(copy), shown(copy)) == (False, len(original), shown(original))
    assert not Image.open(BytesIO(copy)).getexif().get_ifd(ExifTags.IFD.GPSInfo)
    assert b'dc:format="kept"' in copy
    assert cleaned("again", copy) == b""
    Image.open(BytesIO(copy)).verify()


def test_a_png_loses_a_location_in_encoded_text() -> None:
    exif, texts = exif_at_home().tobytes(), PngImagePlugin.PngInfo()
    texts.add_text("Raw profile type exif", f"\nexif\n {len(exif)}\n{exif.hex()}\n", zip=True)
    texts.add_itxt("XML:com.adobe.xmp", XMP, zip=True)
    texts.add_text("exif:GPSLatitude", "52/1, 31/1, 12/1")
    texts.add_text("Title", "Herons")
    copy = cleaned("a.png", located("PNG", exif=b"", pnginfo=texts))
    assert Image.open(BytesIO(copy)).text == {"Title": "Herons"}


def test_a_jpeg_loses_the_location_of_its_iptc_record_its_second_picture_and_its_video() -> None:
    record = b"Photoshop 3.0\0008BIM\4\4\0\0\0\0\0\x0b\x1c\2\x5a\0\6Berlin"
    jpeg = located()
    start = jpeg[:2] + b"\xff\xed" + (len(record) + 2).to_bytes(2) + record
    copy = cleaned("a.jpg", start + jpeg[2:] + jpeg + b"moov....mvhd....\xa9xyz+52.5200+013.4050/")
    assert (has_location(copy), b"52.52" in copy, shown(copy)) == (False, False, shown(jpeg))


def test_a_wrong_offset_does_not_damage_the_pixels() -> None:
    jpeg = located()
    entry = jpeg.index(b"\0\2\0\5\0\0\0\3") + 8
    damaged = jpeg[:entry] + (len(jpeg) - 200).to_bytes(4) + jpeg[entry + 4 :]
    assert Image.open(BytesIO(cleaned("a.jpg", damaged))).tobytes() == shown(jpeg)[2]


def test_pictures_in_documents_lose_their_location() -> None:
    jpeg, bare = located(), cleaned("a.jpg", located())
    pdf = b"".join(pdf_of([(Page(jpeg, 64, 48, False, 0), 0)]))
    assert cleaned("report.pdf", pdf) == pdf.replace(jpeg, bare) != pdf
    notebook = cleaned("a.ipynb", b'{"image/jpeg": "' + b64encode(jpeg) + b'"}')
    assert b64decode(notebook.split(b'"')[3]) == bare
    essay = {"word/document.xml": b"<a/>", "word/media/image1.jpeg": jpeg}
    assert unzipped(cleaned("essay.docx", zipped(essay))) == {**essay, "word/media/image1.jpeg": bare}


def test_pictures_in_nested_archives_lose_their_location() -> None:
    jpeg, bare = located(), cleaned("a.jpg", located())
    with tarfile.open(fileobj=(packed := BytesIO()), mode="w:gz") as tar:
        (entry := tarfile.TarInfo("day/IMG.JPG")).size = len(jpeg)
        tar.addfile(entry, BytesIO(jpeg))
    outer = zipped({"main.py": b"1", "a.zip": zipped({"b.jpg": jpeg}), "c.tar.gz": packed.getvalue()})
    copy = cleaned("work.zip", outer)
    files = unzipped(copy)
    assert (files["main.py"], unzipped(files["a.zip"])) == (b"1", {"b.jpg": bare})
    assert bare in gzip.decompress(files["c.tar.gz"])
    assert cleaned("work.zip", LargeFile(len(outer), lambda at, length: outer[at : at + length])) == copy


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("a.jpg", located(exif=b"", xmp=b"")),
        ("a.zip", zipped({"main.py": b"print(1)"})),
        ("a.zip", b"PK\3\4 damaged"),
        ("a.tgz", b"\x1f\x8b damaged"),
        ("xmp.md", XMP),
        ("a.tif", b"II*\0" * 1_000_000),
    ],
    ids=range(6),
)
def test_other_files_need_no_copy(name: str, content: bytes) -> None:
    assert cleaned(name, content) == b""
