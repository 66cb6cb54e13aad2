"""Photos as a phone's camera makes them: 12 megapixels of a written page, with sensor noise and EXIF."""

import re
from functools import cache
from io import BytesIO
from random import Random

import numpy as np
from PIL import ExifTags, Image, ImageDraw

PIXELS = (4080, 3072)
LINE_PIXELS = 128
QUALITY = 92
NOISE = 3.2
"""The standard deviation, of 255 levels. With it, a photo has 3.8 MB."""
PLACE = b"Lecture hall 2"
"""The location in each photo, which must not reach the nodes."""
_RESTART = re.compile(rb"\xff[\xd0-\xd7]")


def photo(random: Random) -> bytes:
    """Each has the lines of one page in another order, because encoding a new one is slow."""
    header, lines = _page()
    shuffled = random.sample(lines, len(lines))
    scan = b"".join(line + bytes([0xFF, 0xD0 + at % 8]) for at, line in enumerate(shuffled))
    return header + scan[:-2] + b"\xff\xd9"


@cache
def _page() -> tuple[bytes, list[bytes]]:
    """The JPEG up to its scan, and the lines of text. Restart markers make these independent."""
    random, (width, height) = Random(0), PIXELS
    page = Image.new("RGB", PIXELS, (224, 219, 208))
    pen = ImageDraw.Draw(page)
    for top in range(0, height, LINE_PIXELS):
        for left in range(200, width - 200, 45):
            stroke = [(left + random.randrange(45), top + random.randrange(30, 100)) for _ in range(4)]
            pen.line(stroke, (30, 40, 110), 5)
    shade = np.linspace(0, -45, width, dtype=np.float32)
    noise = NOISE * np.random.default_rng(0).standard_normal((height, width), dtype=np.float32)
    pixels = np.asarray(page) + (shade + noise).astype(np.int16)[:, :, None]
    exif = Image.Exif()
    exif[ExifTags.Base.Model], exif[ExifTags.Base.Orientation] = "Phone", 6
    exif.get_ifd(ExifTags.IFD.Exif)[ExifTags.Base.MakerNote] = random.randbytes(30_000)
    exif.get_ifd(ExifTags.IFD.GPSInfo)[ExifTags.GPS.GPSAreaInformation] = PLACE
    Image.fromarray(pixels.clip(0, 255).astype(np.uint8)).save(
        encoded := BytesIO(), "JPEG", quality=QUALITY, exif=exif, restart_marker_rows=LINE_PIXELS // 16
    )
    jpeg = encoded.getvalue()
    scan = jpeg.rindex(b"\xff\xda")
    start = scan + 2 + int.from_bytes(jpeg[scan + 2 : scan + 4])
    return jpeg[:start], _RESTART.split(jpeg[start:-2])
