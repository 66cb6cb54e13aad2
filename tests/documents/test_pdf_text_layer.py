"""The reader selects and finds the words that the picture of a page shows, and no others."""

import pytest
from PIL import ImageOps

from documents.formats.pdf import finding
from documents.formats.pdf.page_picture import DrawnPage, drawn_pages
from documents.formats.pdf.runs import turned
from documents.formats.pdf.text_layer import joined
from tests.lms_cluster.drawn_pdf import document, lines, text

pytestmark = pytest.mark.slow

SECRET = text(72, 200, "zebra")
HIDDEN = {
    "white": f"1 g {SECRET}",
    "white on a line": f"60 591 m 200 591 l S 1 g {SECRET}",
    "white right after its label": f"1 g {text(112, 100, 'zebra')}",
    "without ink": f"3 Tr {SECRET}",
    "under a black box": f"{SECRET} 70 588 32 15 re f",
    "under a white box": f"{SECRET} 1 g 70 588 32 15 re f",
    "clipped": f"0 0 9 9 re W n {SECRET}",
    "beside the page": text(700, 200, "zebra"),
    "tiny": text(72, 200, "zebra", size=1),
}


def drawn(content: bytes) -> DrawnPage:
    return drawn_pages(content, 1, (), 1600, with_lines=True)[0][0]


@pytest.mark.parametrize("way", HIDDEN)
def test_hidden_words_are_neither_selected_nor_found(way: str) -> None:
    content = document(text(72, 100, "Answer:") + HIDDEN[way])
    assert joined(drawn(content).lines) == "Answer: "
    assert finding.pages_with(content, "zebra", 1) == ([], 1)


def test_small_large_and_pale_words_stay() -> None:
    page = (
        text(72, 50, "I - a . i", size=6) + text(72, 300, "I L", size=200) + f"0.8 g {text(72, 400, 'pale')}"
    )
    assert joined(drawn(document(page)).lines) == "I - a . i I L pale "


@pytest.mark.sweep
@pytest.mark.parametrize("degrees", [0, 90, 180, 270])
def test_a_line_lies_on_its_ink_in_a_cropped_and_rotated_page(degrees: int) -> None:
    content = document(text(72, 100, "Herons wade quietly"), box="30 400 500 760")
    page = drawn(content.replace(b"/MediaBox", b"/Rotate %d /MediaBox" % degrees))
    (line,) = page.lines
    left, top, right, bottom = ImageOps.invert(page.picture).getbbox()
    width = sum(width for _word, width in line.words)
    assert (line.turns, len(line.words)) == (-degrees // 90 % 4, 3)
    assert (line.left, line.top, line.left + width, line.top + line.height) == pytest.approx(
        turned((left, -bottom, right, -top), line.turns), abs=3
    )


def test_a_search_goes_in_steps_and_ignores_case_accents_and_divided_words(monkeypatch) -> None:
    monkeypatch.setattr(finding, "STEP_SECONDS", 0)
    content = document(text(72, 100, "Nothing"), lines(72, 100, "The Café is idem-", "potent"))
    assert finding.pages_with(content, "cafe is idempotent", 1) == ([], 1)
    assert finding.pages_with(content, "cafe is idempotent", 2) == ([(2, "The Café is idem\xadpotent ")], 2)
