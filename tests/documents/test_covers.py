"""A covered copy has nothing of what was under the cover."""

import io

import pytest
from PIL import Image
from pypdfium2 import PdfDocument

from documents.covers import covered_pdf, covered_photo
from tests.lms_cluster.course_files import pdf

pytestmark = pytest.mark.slow

TOP_LEFT = (0, 0, 0.5, 0.25)


def dark_corners(picture: Image.Image) -> list[bool]:
    small = picture.convert("L").resize((10, 10)).tobytes()
    return [small[at] < 128 for at in (0, 9, 90, 99)]


@pytest.mark.parametrize("rotation", [0, 90])
def test_the_page_loses_its_text_and_is_covered_as_a_viewer_shows_it(rotation: int) -> None:
    source, turned = PdfDocument(pdf(["One"], ["Ivo Lark"], ["Three"])), io.BytesIO()
    source[1].set_rotation(rotation)
    source.save(turned)
    copy = PdfDocument(covered_pdf(turned.getvalue(), 2, TOP_LEFT))
    assert [page.get_textpage().get_text_bounded() for page in copy] == ["One", "", "Three"]
    assert copy[1].get_size() == source[1].get_size()
    assert dark_corners(copy[1].render().to_pil()) == [True, False, False, False]


def test_a_photo_is_covered() -> None:
    photo = io.BytesIO()
    Image.new("RGB", (300, 400), "white").save(photo, "PNG")
    assert dark_corners(Image.open(io.BytesIO(covered_photo(photo.getvalue(), 1, TOP_LEFT)))) == [
        True,
        False,
        False,
        False,
    ]
