"""A picture loses its location wherever it is, and nothing else."""

import gzip
import struct
import tarfile
from base64 import b64decode, b64encode
from io import BytesIO
from random import Random
from zipfile import ZIP_DEFLATED, ZipFile

import pytest
from PIL import ExifTags, Image, PngImagePlugin
from pillow_heif import register_heif_opener

from documents.large_files import LargeFile, Output
from documents.locations import write_without_location
from documents.photo_pages import Page, pdf_of

pytestmark = pytest.mark.slow

FORMATS = ("JPEG", "PNG", "WEBP", "TIFF", "HEIF", "AVIF")
XMP = (
    b'<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">'
    b'<rdf:Description xmlns:exif="e" xmlns:photoshop="p" xmlns:dc="d" exif:GPSLatitude="52,31.2N" '
    b'dc:format="kept"><exif:GPSLongitude>13,24.3E</exif:GPSLongitude><photoshop:City>Berlin</photoshop:City>'
    b"</rdf:Description></rdf:RDF></x:xmpmeta>"
)
LATITUDES = tuple(struct.pack(f"{order}6I", 52, 1, 31, 1, 12, 1) for order in "<>")
SIGNS = (b"52,31.2N", b"13,24.3E", b"Berlin", *LATITUDES)


def exif_at_home() -> Image.Exif:
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation] = 6
    exif[ExifTags.IFD.GPSInfo] = {1: "N", 2: (52.0, 31.0, 12.0), 3: "E", 4: (13.0, 24.0, 18.0)}
    return exif


def located(format_: str = "JPEG", **options: object) -> bytes:
    """A picture with a position in EXIF and XMP, which is to be turned."""
    register_heif_opener()
    picture, exif = Image.frombytes("RGB", (64, 48), Random(1).randbytes(64 * 48 * 3)), exif_at_home()
    if format_ == "TIFF":
        exif[ExifTags.Base.XMLPacket] = XMP
    (texts := PngImagePlugin.PngInfo()).add_itxt("XML:com.adobe.xmp", XMP)
    picture.save(
        content := BytesIO(), format_, **{"exif": exif.tobytes(), "xmp": XMP, "pnginfo": texts} | options
    )
    return content.getvalue()


def has_location(content: bytes) -> bool:
    return any(sign in content for sign in SIGNS)


def zipped(files: dict[str, bytes]) -> bytes:
    with ZipFile(packed := BytesIO(), "w", ZIP_DEFLATED) as archive:
        for path, content in files.items():
            archive.writestr(path, content)
    return packed.getvalue()


def unzipped(content: bytes) -> dict[str, bytes]:
    with ZipFile(BytesIO(content)) as archive:
        return {path: archive.read(path) for path in archive.namelist()}


def cleaned(name: str, content: bytes | LargeFile) -> bytes:
    parts: list[bytes] = []
    write_without_location(name, content, Output(parts.append))
    return b"".join(parts)


def shown(content: bytes) -> tuple[object, ...]:
    picture = Image.open(BytesIO(content))
    return picture.getexif().get(ExifTags.Base.Orientation), picture.size, picture.tobytes()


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
