"""Makes up the scans of an exam: scribbles, skew, a shift and noise on each page."""

from collections.abc import Iterable
from functools import cache
from io import BytesIO
from random import Random
from string import ascii_lowercase

import numpy as np
from PIL import Image, ImageChops, ImageDraw
from pypdfium2 import PdfDocument
from reportlab.pdfgen.canvas import Canvas

from documents.photo_pages import Page, pdf_of


def blank_exam(pages: int) -> bytes:
    """All pages have the same header, and two questions."""
    canvas, random = Canvas(pdf := BytesIO(), invariant=True), Random(pages)
    for page in range(pages):
        canvas.drawString(60, 800, f"Midterm exam, page {page + 1} of {pages}")
        canvas.line(60, 794, 535, 794)
        if not page:
            canvas.drawString(60, 745, "Name: " + "_" * 40)
        for top in (700, random.randrange(300, 500)):
            for line in range(random.randint(2, 4)):
                words = ("".join(random.choices(ascii_lowercase, k=random.randint(2, 9))) for _ in range(11))
                canvas.drawString(60, top - 15 * line, " ".join(words))
        canvas.showPage()
    canvas.save()
    return pdf.getvalue()


class Copier:
    def __init__(self, exam: bytes, dpi: int, seed: int = 0) -> None:
        self.printed = [page.render(scale=dpi / 72).to_pil().convert("L") for page in PdfDocument(exam)]
        self._dpi, self._random = dpi, Random(seed)

    def paper(self, name: str) -> list[Image.Image]:
        sheets = [self.written(each) for each in self.printed]
        ImageDraw.Draw(sheets[0]).text((1.6 * self._dpi, self._dpi), name, 40, font_size=self._dpi / 4)
        return sheets

    def empty(self) -> Image.Image:
        return Image.new("L", self.printed[0].size, 255)

    def written(self, sheet: Image.Image) -> Image.Image:
        sheet, between, dpi = sheet.copy(), self._random.uniform, self._dpi
        for _ in range(self._random.randint(4, 16)):
            x, y = between(0.1, 0.3) * sheet.width, between(0.2, 0.92) * sheet.height
            for _word in range(self._random.randint(2, 7)):
                stroke = [
                    (x := x + between(-0.02, 0.08) * dpi, y + between(-0.09, 0.09) * dpi)
                    for _ in range(self._random.randint(6, 24))
                ]
                ImageDraw.Draw(sheet).line(stroke, 50, max(1, dpi // 70))
                x += dpi / 6
        return sheet

    def scan(self, sheet: Image.Image) -> bytes:
        between = self._random.uniform
        shift = round(between(-0.12, 0.12) * self._dpi), round(between(-0.12, 0.12) * self._dpi)
        skewed = sheet.rotate(between(-2, 2), translate=shift, fillcolor=200)
        noise = ImageChops.offset(_noise(sheet.size), *(self._random.randrange(each) for each in sheet.size))
        ImageChops.subtract(skewed, noise).save(jpeg := BytesIO(), "JPEG", quality=50)
        return jpeg.getvalue()


@cache
def _noise(size: tuple[int, int]) -> Image.Image:
    random = np.random.default_rng(0)
    noise = random.normal(14, 5, size[::-1]) + 150 * (random.random(size[::-1]) < 0.0005)
    return Image.fromarray(noise.clip(0, 255).astype(np.uint8))


def stack_of(scans: Iterable[bytes]) -> bytes:
    return b"".join(pdf_of([(Page(each, *Image.open(BytesIO(each)).size, True), 0) for each in scans]))
