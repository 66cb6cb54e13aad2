"""What students hand in. No two files are alike, so the nodes store each of them."""

import math
import zipfile
from io import BytesIO
from random import Random

from PIL import Image, ImageDraw

PAGE_PIXELS = (1240, 1754)
PHOTO_PIXELS = (960, 1280)
"""As Telegram's apps send them."""
NOISE_BYTES_PER_PIXEL = 0.557
"""As JPEG."""
STROKES = 1_500
ARCHIVE_BYTES_MEDIAN = 100_000
ARCHIVE_BYTES_MAX = 5_000_000


def essay(random: Random) -> str:
    events = (f"Event {number} has the Lamport timestamp {random.randint(1, 20)}." for number in range(1, 12))
    return " ".join(events)


def document(random: Random) -> tuple[str, bytes]:
    """The name and the content of a scanned page, or of an archive with a program and its data."""
    content = BytesIO()
    if random.random() < 0.5:
        _written("L", PAGE_PIXELS, random).save(content, "PDF")
        return "scan.pdf", content.getvalue()
    size = min(ARCHIVE_BYTES_MAX, int(ARCHIVE_BYTES_MEDIAN * random.lognormvariate(0, 1.2)))
    with zipfile.ZipFile(content, "w") as archive:
        archive.writestr("README.md", essay(random))
        archive.writestr("trace.bin", random.randbytes(size))
    return "solution.zip", content.getvalue()


def scan(random: Random, size: int) -> tuple[str, bytes]:
    """A PDF of about `size` bytes. Its pages are noise, so that no two scans share a chunk."""
    width, page_height = PAGE_PIXELS
    rows = math.ceil(size / NOISE_BYTES_PER_PIXEL / width)
    heights = (min(page_height, rows - top) for top in range(0, rows, page_height))
    first, *more = (Image.frombytes("L", (width, each), random.randbytes(width * each)) for each in heights)
    content = BytesIO()
    first.save(content, "PDF", save_all=True, append_images=more)
    return "scan.pdf", content.getvalue()


def photo(random: Random) -> bytes:
    content = BytesIO()
    _written("RGB", PHOTO_PIXELS, random).save(content, "JPEG")
    return content.getvalue()


def _written(mode: str, size: tuple[int, int], random: Random) -> Image.Image:
    page = Image.new(mode, size, "white")
    pen = ImageDraw.Draw(page)
    for _ in range(STROKES):
        x, y = random.randrange(size[0]), random.randrange(size[1])
        pen.line((x, y, x + random.randint(-20, 20), y + random.randint(-20, 20)), "black", 2)
    return page
