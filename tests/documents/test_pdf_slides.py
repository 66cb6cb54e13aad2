"""Slides in a PDF: their sections, and the pictures of their quotes."""

from pathlib import Path

import pytest
from PIL import ImageChops

from documents.formats.pdf.page_picture import SIDE_PIXELS, drawn_excerpt
from documents.formats.pdf.reader import read_pdf
from tests.documents.office_files import FOG, MOVING, POSTS, deck
from tests.lms_cluster.drawn_pdf import document, text

pytestmark = pytest.mark.slow


def test_a_slide_that_builds_up_counts_once_and_a_shared_title_gets_its_subtitle() -> None:
    assert [(each.place, each.heading, each.text) for each in read_pdf(deck())[2:]] == [
        ("page 4", "Herons: The challenges", f"{FOG}\n\n{POSTS}"),
        ("page 5", "Herons: The ideal count", MOVING),
    ]


def test_a_slide_is_drawn_with_its_highlight_only_if_it_has_the_quote() -> None:
    picture = drawn_excerpt(deck(), 4, f"{FOG}\n\n{POSTS}", [POSTS])
    assert picture
    red, _green, blue = picture.split()
    _, top, _, bottom = ImageChops.subtract(red, blue, offset=-60).getbbox()
    assert 200 < top * 612 / SIDE_PIXELS < 225 < bottom * 612 / SIDE_PIXELS < 240
    assert [drawn_excerpt(deck(), page, POSTS, []) for page in (0, 2, 6)] == [None] * 3


def test_of_other_pages_only_the_lines_with_a_formula_are_drawn() -> None:
    assert drawn_excerpt(document(text(72, 100, FOG)), 1, FOG, [FOG]) is None
    content = (Path(__file__).parent / "formulas" / "named.pdf").read_bytes()
    picture = drawn_excerpt(content, 1, read_pdf(content)[0].text[:60], [])
    assert picture
    assert picture.height < SIDE_PIXELS / 4


@pytest.mark.parametrize(("size", "is_drawn"), [(12, True), (7, False)])
def test_a_slide_with_a_table_of_many_words_is_drawn_and_a_handout_is_not(size: int, is_drawn: bool) -> None:
    cells = (text(30 + 55 * (at % 10), 100 + 18 * (at // 10), "ten", size=size) for at in range(150))
    content = document(text(30, 60, FOG, size=size) + "".join(cells), box="0 392 612 792")
    assert (drawn_excerpt(content, 1, FOG, [FOG]) is not None) is is_drawn
