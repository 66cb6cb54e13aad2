"""Pages and photos with one green spot, by which a test sees where a place is."""

import io

from PIL import ExifTags, Image, ImageChops
from pypdfium2 import PdfDocument

GREEN = (0, 200, 0)
SPOTS_OF_SCAN = [(2000, 1250), (8750, 2000), (8000, 8750), (1250, 8000)]
"""Where a reader sees the spot on each page, in ten-thousandths."""
SPOT_OF_PHOTO = (8000, 2500)


def _spotted() -> Image.Image:
    picture = Image.new("RGB", (600, 500), "white")
    picture.paste(GREEN, (140, 90, 160, 110))
    return picture


def scan() -> bytes:
    """Returns a PDF with a cropped page for each value of /Rotate."""
    plain, changed = io.BytesIO(), io.BytesIO()
    _spotted().save(plain, "PDF", save_all=True, append_images=[_spotted()] * 3)
    document = PdfDocument(plain.getvalue())
    for turns, page in enumerate(document):
        page.set_cropbox(50, 50, 550, 450)
        page.set_rotation(90 * turns)
    document.save(changed)
    return changed.getvalue()


def photo(format_: str = "JPEG") -> bytes:
    """Returns a photo that a camera has stored on its side."""
    output, exif = io.BytesIO(), Image.Exif()
    exif[ExifTags.Base.Orientation] = 6
    _spotted().save(output, format_, exif=exif)
    return output.getvalue()


def middle_of(colour: tuple[int, int, int], picture: Image.Image) -> tuple[float, float]:
    """Returns the middle of the pixels that have about this colour."""
    red, green, blue = ImageChops.difference(
        picture.convert("RGB"), Image.new("RGB", picture.size, colour)
    ).split()
    distance = ImageChops.lighter(red, ImageChops.lighter(green, blue))
    left, top, right, bottom = distance.point(lambda value: 255 * (value < 40)).getbbox()
    return (left + right) / 2, (top + bottom) / 2
