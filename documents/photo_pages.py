"""Photos as the pages of a PDF. Only `as_page`, `is_damaged` and `pages_in` decode a file, so they belong in
a worker.

All results are deterministic, so that a repeated hand-in is the same request.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from io import BytesIO

from PIL import Image
lazy import pypdfium2 as pdfium

from documents.jpeg import START, bare_jpeg, orientation_note
from documents.large_files import Content, Output
from documents.pictures import opened_picture, upright
from protos.limits import CHUNK_BYTES

SIDE_MAX = 2560
"""In pixels; Telegram's photos are not larger."""
SHORT_SIDE_MIN = 1000
"""A long screenshot that is made narrower cannot be read."""
PAGE_BYTES_MAX = 1_900_000
"""Of a converted photo. Fifty such pages fit into a student's default limit for a file."""
KEPT_BYTES_MAX = 8_000_000
KEPT_PIXELS_MAX = 26_000_000
"""Phones take 12 or 24 megapixels by default. A larger photo is reduced, or graders would wait for it."""
PIXELS_MAX = 210_000_000
"""Phones have up to 200 megapixels. A JPEG is decoded at a fraction of its size."""
QUALITIES = (85, 70, 50, 30, 10)
PAGE_POINTS = 842
"""The long side of a page, that of A4."""
UNREADABLE = Image.DecompressionBombError, OSError, SyntaxError, ValueError, EOFError, RuntimeError


@dataclass(frozen=True, slots=True)
class Page:
    jpeg: Content
    width: int
    height: int
    is_grey: bool
    turns: int = 0
    """The quarter turns that its camera has noted. `jpeg` lacks that note, which PDF viewers may follow."""
    shares_chunks: bool = False
    """The PDF has the photo at the same place within the nodes' chunks as `as_file` has."""


def whole(content: Content) -> bytes:
    if isinstance(content, bytes):
        return content
    step = 2**20
    return b"".join(content.read(at, min(step, content.size - at)) for at in range(0, content.size, step))


def bare_page(content: Content) -> Page | None:
    """A JPEG without its metadata. This decodes nothing."""
    photo = bare_jpeg(whole(content)) if len(content) <= 4 * KEPT_BYTES_MAX else None  # it may have a video
    if photo is None:
        return None
    is_large = len(photo.content) > PAGE_BYTES_MAX  # a smaller one is not worth the padding
    return Page(photo.content, photo.width, photo.height, photo.is_grey, photo.turns, is_large)


def ready_page(content: Content) -> Page | None:
    """As `bare_page`, unless the photo has to be converted."""
    page = bare_page(content)
    if page is None or len(page.jpeg) > KEPT_BYTES_MAX or page.width * page.height > KEPT_PIXELS_MAX:
        return None
    return None if _is_too_long(page.width, page.height) else page


def as_file(page: Page) -> Content:
    """The JPEG of a page for itself, with its orientation."""
    return START + orientation_note(page.turns) + whole(page.jpeg)[len(START) :] if page.turns else page.jpeg


def as_page(content: Content, turns: int = 0) -> bytes:
    """An upright JPEG that `ready_page` takes. No bytes if the picture is damaged, or would lose something.
    A picture that is to be turned is always converted."""
    Image.MAX_IMAGE_PIXELS = PIXELS_MAX  # only for this job, whose memory is limited
    try:
        photo = opened_picture(whole(content))
        if photo is None or not (turns or fits_on_page(photo)):
            return b""
        page = upright(photo, SIDE_MAX).rotate(-90 * turns, expand=True)
    except UNREADABLE:
        return b""
    page.info.clear()
    for quality in QUALITIES:
        page.save(jpeg := BytesIO(), "JPEG", quality=quality)
        if jpeg.tell() <= PAGE_BYTES_MAX:
            break
    return jpeg.getvalue()


def is_damaged(content: Content) -> bool:
    """Whether the file is no picture, or cannot be decoded to its end."""
    Image.MAX_IMAGE_PIXELS = PIXELS_MAX
    try:
        if (picture := opened_picture(whole(content))) is None:
            return True
        picture.draft(None, (1, 1))
        picture.load()
    except UNREADABLE:
        return True
    return False


def fits_on_page(photo: Image.Image) -> bool:
    """The page replaces the original, and a pasted picture can be anything."""
    # A camera's MPO file has further versions of the same photo.
    has_frames = photo.format != "MPO" and getattr(photo, "is_animated", False)
    if _is_too_long(*photo.size) or has_frames or photo.mode.startswith(("I", "F")):
        return False
    return not photo.has_transparency_data or photo.convert("RGBA").getchannel("A").getextrema()[0] == 255


def _is_too_long(width: int, height: int) -> bool:
    short, long = sorted((width, height))
    return long > SIDE_MAX and short * SIDE_MAX < SHORT_SIDE_MIN * long


def pdf_of(pages: Sequence[tuple[Page, int]]) -> Iterator[bytes]:
    """The PDF in parts; each page comes with its quarter turns. Pillow and ReportLab would decode every
    photo, and keep the whole PDF in memory."""
    yield (part := b"%PDF-1.4\n%\xe2\xe3\xcf\xd3\n")
    offsets, end = [], len(part)
    for number, (body, photo) in enumerate(_objects(pages), 1):
        part = b"%d 0 obj\n%b\nendobj\n" % (number, body)
        if photo and photo.shares_chunks:
            start = end + part.index(b"\nstream\n") + len(b"\nstream\n")
            yield (padding := b"\n" * ((len(orientation_note(photo.turns)) - start) % CHUNK_BYTES))
            end += len(padding)
        yield part
        offsets.append(end)
        end += len(part)
    offsets.append(end)
    yield b"xref\n0 %d\n0000000000 65535 f \n" % len(offsets)
    yield b"".join(b"%010d 00000 n \n" % each for each in offsets[:-1])
    yield b"trailer\n<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n" % (len(offsets), offsets[-1])


def _objects(pages: Sequence[tuple[Page, int]]) -> Iterator[tuple[bytes, Page | None]]:
    """The body of each object, and the photo that it contains."""

    def stream(keys: str, content: bytes) -> bytes:
        return b"<<%b/Length %d>>\nstream\n%b\nendstream" % (keys.encode(), len(content), content)

    numbers = range(3, 3 * len(pages) + 1, 3)
    yield b"<</Type/Catalog/Pages 2 0 R>>", None
    kids = " ".join(f"{each} 0 R" for each in numbers)
    yield f"<</Type/Pages/Count {len(pages)}/Kids[{kids}]>>".encode(), None
    for number, (page, turns) in zip(numbers, pages, strict=True):
        size = page.width, page.height
        width, height = (max(1, round(PAGE_POINTS * side / max(size))) for side in size)
        rotation = 90 * ((turns + page.turns) % 4)
        leaf = (
            f"<</Type/Page/Parent 2 0 R/MediaBox[0 0 {width} {height}]/Rotate {rotation}"
            f"/Contents {number + 1} 0 R/Resources<</XObject<</Photo {number + 2} 0 R>>>>>>"
        )
        image = (
            f"/Type/XObject/Subtype/Image/Width {page.width}/Height {page.height}/BitsPerComponent 8"
            f"/ColorSpace/Device{'Gray' if page.is_grey else 'RGB'}/Filter/DCTDecode"
        )
        yield leaf.encode(), None
        yield stream("", f"{width} 0 0 {height} 0 0 cm /Photo Do".encode()), None
        yield stream(image, whole(page.jpeg)), page


def pages_in(pdf: Content, output: Output, pages_max: int) -> list[tuple[int, int]]:
    """Writes the photos of a PDF one after the other, and returns the size and the turns of each. Returns
    nothing if the PDF has anything else."""
    found: list[tuple[int, int]] = []
    for page in pdfium.PdfDocument(whole(pdf)):
        photo, *others = list(page.get_objects()) or [None]
        is_photo = isinstance(photo, pdfium.PdfImage) and photo.get_filters() == ["DCTDecode"]
        if not is_photo or others or pdfium.raw.FPDFPage_GetAnnotCount(page) or len(found) == pages_max:
            return []
        output.write(jpeg := bytes(photo.get_data()))
        found.append((len(jpeg), page.get_rotation() // 90))
    return found
