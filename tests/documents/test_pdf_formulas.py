"""Formulas in PDFs made with LaTeX, and pages as pictures."""

import io
import re
from pathlib import Path

import pytest
from PIL import Image, ImageChops

from documents.formats import Format
from documents.formats.pdf import reader as pdf
from documents.formats.pdf.page_picture import SIDE_PIXELS, page_picture
from documents.model import DOUBTFUL
from documents.worker.limits import Limits
from lms_cluster.api.page_pictures import PagePictures
from lms_cluster.errors import LmsError
from protos import lms_pb2 as lms
from tests.documents.reading import extract
from tests.lms_cluster.drawn_pdf import BOLD, TOP, document, rules, text

pytestmark = pytest.mark.slow

FOLDER = Path(__file__).parent / "formulas"
EXPECTED = re.findall(r"^\\case.* % (.*)", (FOLDER / "formulas.tex").read_text("utf-8"), re.MULTILINE)
PAGES = document(
    text(72, 100, "Clocks drift apart.") + text(72, 700, "A leader is elected by"),
    text(72, 100, "a majority of the servers.") + text(72, 300, "Each term has one leader."),
)


def formulas(content: bytes) -> list[str]:
    """A doubtful one is a question mark."""
    cases = " ".join(section.text for section in extract(Format.PDF, content)).split("We ")[1:]
    return [
        "?" if DOUBTFUL in case else case.removeprefix("have ").partition(" in this")[0] for case in cases
    ]


@pytest.mark.parametrize("name", ["named.pdf", "unnamed.pdf"])
def test_a_formula_is_right_or_marked(name: str) -> None:
    assert formulas((FOLDER / name).read_bytes()) == EXPECTED


def test_positions_in_a_font_are_not_trusted_after_another_program_has_saved_the_file() -> None:
    found = formulas((FOLDER / "unnamed.pdf").read_bytes().replace(b"(pdfTeX", b"(Quartz"))
    assert all(one in {"?", right} for one, right in zip(found, EXPECTED, strict=True))
    assert EXPECTED.count("?") < found.count("?") < len(EXPECTED)


def test_formulas_in_bitmap_fonts_are_marked_and_their_prose_is_not() -> None:
    content = (FOLDER / "bitmaps.pdf").read_bytes()
    assert formulas(content) == ["?"] * len(EXPECTED)
    assert not any(f"{DOUBTFUL}have" in section.text for section in extract(Format.PDF, content))


def test_a_ligature_from_the_font_for_formulas_is_prose() -> None:
    page = text(72, 100, "Come to my o", ("ffi", BOLD), "ce.", size=11) + rules(
        [72, 164], [102], verticals=False
    )
    page += text(72, 113, "It is open on most days of the week.")
    usual = document(page)
    (section,) = extract(Format.PDF, usual.replace(b"Helvetica-Bold", b"CambriaMath   "))
    assert "Come to my office." in section.text
    assert DOUBTFUL not in section.text


def test_formulas_that_a_long_book_has_no_time_for_are_marked(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(pdf, "PLAIN_PAGES_IN_TIME", 2)
    assert formulas((FOLDER / "named.pdf").read_bytes())[:7] == ["?"] * 7


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("quote", "pages", "baselines"),
    [
        ("Clocks drift apart.", 1, (100, 100)),
        ("Each term has one leader.", 1, (300, 300)),
        ("A leader is elected by a majority of the servers.", 2, (700, TOP + 100)),
        ("A leader is the subject of quite another file.", 1, None),
    ],
)
def test_a_quote_is_highlighted_on_its_page(
    quote: str, pages: int, baselines: tuple[int, int] | None
) -> None:
    picture = Image.open(io.BytesIO(page_picture(PAGES, 1, [quote])))
    assert round(picture.height / SIDE_PIXELS) == pages
    red, _green, blue = picture.split()
    yellow = ImageChops.subtract(red, blue, offset=-60).getbbox()
    heights = yellow and tuple(side * TOP / SIDE_PIXELS for side in yellow[1::2])
    assert heights == pytest.approx(baselines, abs=12)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "number", "limits", "why"),
    [
        ("a.pdf", 3, Limits(), "could not be read"),
        ("a.pdf", 1, Limits(wall_seconds=0), "takes too long"),
        ("a.pdf", 1, Limits(memory_bytes=1), "could not be read|too much memory"),
        ("a.md", 1, Limits(), "PDF"),
    ],
)
async def test_a_page_that_cannot_be_drawn_is_refused(
    name: str, number: int, limits: Limits, why: str
) -> None:
    async def content() -> bytes:
        return PAGES

    with pytest.raises(LmsError, match=why):
        await PagePictures(limits).picture(lms.File(name=name), lms.QuotedPage(number=number), "ada", content)
