"""What a student can attach under a pseudonym."""

from __future__ import annotations

from io import BytesIO

import pytest
from PIL import ExifTags, Image

from documents.without_metadata import TEXT, without_metadata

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
        b" <svg/>",
        b'{"nbformat": 4}',
        b"OggS\0",
        b"\x89PNG\r\n\x1a\n\0",
    ],
)
def test_other_files_cannot_be_cleaned(content: bytes) -> None:
    assert without_metadata(content) == ("", b"")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16", "cp1252"])
def test_plain_text_stays_as_it_is(encoding: str) -> None:
    assert without_metadata("BMI = weight / größe**2".encode(encoding)) == (TEXT, b"")
