"""Photos of numbered pages, which a test can tell apart after any conversion."""

from io import BytesIO
from random import Random

from PIL import ExifTags, Image, ImageDraw
from pypdfium2 import PdfDocument

PLACE = b"Unter den Linden 6"


def photo(number: int, size: tuple[int, int] = (60, 80), kind: str = "JPEG", **options: object) -> bytes:
    """The shade of its paper is its number, up to 60."""
    page = Image.new("RGB", size, (255 - 4 * number,) * 3)
    ImageDraw.Draw(page).text(
        (size[0] / 2, size[1] / 2), str(number), "navy", font_size=size[0] / 3, anchor="mm"
    )
    page.save(content := BytesIO(), kind, **options)
    return content.getvalue()


def from_camera(
    number: int, size: tuple[int, int] = (60, 80), orientation: int = 6, **options: object
) -> bytes:
    """Has PLACE wherever a phone puts notes: in EXIF, XMP, IPTC, a comment, a thumbnail and a trailer."""
    exif = Image.Exif()
    exif[ExifTags.Base.Orientation] = orientation
    exif.get_ifd(ExifTags.IFD.GPSInfo)[ExifTags.GPS.GPSAreaInformation] = PLACE
    jpeg = photo(number, size, exif=exif, xmp=PLACE, comment=PLACE, **options)
    thumbnail = photo(number, (8, 8), comment=PLACE)
    notes = {0xE0: b"JFXX\0\x10" + thumbnail, 0xE2: b"MPF\0" + PLACE, 0xED: b"Photoshop 3.0\0" + PLACE}
    segments = (bytes([0xFF, marker]) + (len(note) + 2).to_bytes(2) + note for marker, note in notes.items())
    between_scans = b"\xff\xfe" + (len(PLACE) + 2).to_bytes(2) + PLACE
    return b"".join([jpeg[:2], *segments, jpeg[2:-2], between_scans, jpeg[-2:], thumbnail])


def large_photo(seed: int) -> bytes:
    """Noise of 2.4 MB, which is to be turned."""
    (exif := Image.Exif())[ExifTags.Base.Orientation] = 6
    noise = Image.frombytes("L", (2400, 1800), Random(seed).randbytes(2400 * 1800))
    noise.save(content := BytesIO(), "JPEG", exif=exif)
    return content.getvalue()


def pages_of(pdf: bytes) -> list[tuple[int, int]]:
    """The number and the rotation of each page."""
    drawn = ((page.render(0.2).to_pil().convert("L"), page.get_rotation()) for page in PdfDocument(pdf))
    return [(round((255 - picture.getpixel((4, 4))) / 4), rotation) for picture, rotation in drawn]
