"""Headings, paragraphs, lists and tables are recovered from the positions of a PDF's characters."""

import pytest

from documents.formats import Format
from documents.model import Section
from tests.documents.reading import extract
from tests.lms_cluster.drawn_pdf import (
    BOLD,
    FIXED,
    ITALIC,
    SYMBOLS,
    document,
    dot,
    lines,
    row,
    rules,
    text,
)

pytestmark = pytest.mark.slow

FULL = "Work that is handed in after the due date loses a tenth of its points for each day, unless the"
REST = "Dean has excused it."
PROSE = f"{FULL} {REST}"
COLUMNS = (76, 180, 400)
BORDERS = (72, 176, 396, 540)


def read(*pages: str, **options: str) -> list[Section]:
    return extract(Format.PDF, document(*pages, **options))


def text_of(*pages: str) -> str:
    return "\n\n".join(section.text for section in read(*pages))


def prose(y: float) -> str:
    return lines(72, y, FULL, REST)


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("drawn", "heading"),
    [
        (text(72, 160, "Late work", size=15), "Late work"),
        (text(72, 160, "Late work:", font=BOLD), "Late work"),
        (text(72, 160, "Late work", font=ITALIC), "Late work"),
        (text(72, 160, "LATE WORK"), "LATE WORK"),
        (text(72, 160, "Late work") + rules([72, 120], [161.5], verticals=False), "Late work"),
        ("0 0 1 rg " + text(72, 160, "Late work") + "0 g ", "Late work"),
        (text(72, 160, "Policies", size=15) + text(72, 182, "Late work", font=BOLD), "Policies: Late work"),
    ],
)
def test_a_line_that_stands_out_is_a_heading_also_on_the_next_page(drawn: str, heading: str) -> None:
    first, second, third = read(prose(110) + drawn + prose(200), prose(300))
    assert (first, second) == (Section("page 1", "", PROSE), Section("page 1", heading, PROSE))
    assert (third.place, third.text) == ("page 2", PROSE)
    assert third.heading
    assert heading.endswith(third.heading)


def test_a_bookmark_makes_a_plain_line_a_heading() -> None:
    page = prose(110) + text(72, 160, "Late work") + prose(180)
    assert [section.heading for section in read(page)] == [""]
    assert [section.heading for section in read(page, bookmark="Late work")] == ["", "Late work"]


@pytest.mark.sweep
@pytest.mark.parametrize("fact", ["Office hours: Wed 4-5", "3 credits", "Fri, Oct. 8", "No class this week"])
@pytest.mark.parametrize("size", [11, 15])
def test_a_bold_fact_can_be_quoted(fact: str, size: int) -> None:
    page = prose(110) + text(72, 160, fact, font=BOLD, size=size)
    page += text(72, 200, "Late work", font=BOLD, size=size) + prose(220)
    assert fact in text_of(page).splitlines()


def test_the_title_block_is_text_and_short_facts_keep_their_lines() -> None:
    page = text(200, 100, "Plant Ecology", size=18) + lines(72, 130, "Office: 439", "Phone: 12") + prose(180)
    assert read(page) == [
        Section("page 1", "Plant Ecology", f"Plant Ecology\n\nOffice: 439\nPhone: 12\n\n{PROSE}")
    ]


def test_a_recurring_label_stays_below_the_date_that_it_belongs_to() -> None:
    weeks = "".join(
        text(72, 100 * day, f"May {day}", font=BOLD)
        + text(72, 100 * day + 25, "Readings", font=BOLD)
        + prose(100 * day + 50)
        for day in (2, 3, 4)
    )
    assert [section.heading for section in read(prose(110) + weeks)] == ["", "May 2", "May 3", "May 4"]


def test_a_bold_label_starts_a_paragraph_after_a_full_line() -> None:
    page = lines(72, 110, f"{FULL}.") + text(72, 123, ("Exams. ", BOLD), "There are two.")
    assert text_of(page) == f"{FULL}.\n\nExams. There are two."


def test_running_lines_are_removed_and_a_sentence_continues_on_the_next_page() -> None:
    bodies = [prose(110) + lines(72, 700, FULL), lines(72, 90, REST) + prose(130), prose(110)]
    pages = [
        text(72, 40, "Plant Ecology, spring term") + body + text(280, 760, f"Page {number} of 3")
        for number, body in enumerate(bodies, 1)
    ]
    assert [section.text for section in read(*pages)] == [
        f"{PROSE}\n\n{PROSE}\n\nPlant Ecology, spring term",
        PROSE,
        PROSE,
    ]


@pytest.mark.sweep
@pytest.mark.parametrize("bullet", ["character", "symbol", "shape"])
def test_a_list_follows_its_introduction_with_a_line_for_each_item(bullet: str) -> None:
    def item(y: float, *texts: str) -> str:
        marks = {
            "character": text(80, y, "•"),
            "symbol": text(80, y, "n", font=SYMBOLS),
            "shape": dot(82, y - 2),
        }
        return marks[bullet] + lines(95, y, *texts)

    page = text(72, 110, "Remember:") + item(135, FULL, REST) + item(170, "bring a pen")
    assert text_of(page) == f"Remember:\n- {PROSE}\n- bring a pen"


@pytest.mark.sweep
@pytest.mark.parametrize("centred", [False, True])
@pytest.mark.parametrize("drawn", ["grid", "horizontals", "nothing"])
def test_a_table_has_a_line_for_each_row(drawn: str, centred: bool) -> None:
    page = prose(110) + row(163, COLUMNS, "Week", "Topic", "Due", font=BOLD)
    page += row(
        183,
        COLUMNS,
        "1",
        "Roots, and how they take\nup water from the soil\nin summer",
        "Lab 1",
        centred=centred,
    )
    page += row(229, COLUMNS, "2", "Seeds", "") + row(249, COLUMNS, "3", "Leaves", "Essay") + prose(300)
    if drawn != "nothing":
        page += rules(BORDERS, [150, 170, 216, 236, 256], verticals=drawn == "grid")
    assert text_of(page).split("\n\n") == [
        PROSE,
        "Week | Topic | Due\n1 | Roots, and how they take up water from the soil in summer | Lab 1\n"
        "2 | Seeds\n3 | Leaves | Essay",
        PROSE,
    ]


def test_a_table_keeps_its_header_on_the_next_page() -> None:
    first = row(663, COLUMNS, "Week", "Topic", "Due") + row(683, COLUMNS, "1", "Roots and", "Lab 1")
    second = row(113, COLUMNS, "", "their hairs", "") + row(133, COLUMNS, "2", "Seeds", "Lab 2")
    sections = read(first + rules(BORDERS, [650, 670, 690]), second + rules(BORDERS, [100, 120, 140]))
    assert [section.text for section in sections] == [
        "Week | Topic | Due\n1 | Roots and their hairs | Lab 1",
        "Week | Topic | Due\n2 | Seeds | Lab 2",
    ]


@pytest.mark.parametrize("is_written_in_rows", [False, True])
def test_columns_are_read_one_after_the_other(is_written_in_rows: bool) -> None:
    left = [f"plants on the left take up water in line {number}" for number in range(8)]
    right = [f"plants on the right give off water in line {number}" for number in range(8)]
    page = lines(72, 200, *left) + lines(320, 200, *right)
    if is_written_in_rows:
        page = "".join(row(200 + 13 * at, (72, 320), left[at], right[at]) for at in range(8))
    assert text_of(prose(110) + page) == f"{PROSE}\n\n{' '.join(left + right)}"


def test_each_slide_has_its_title_as_heading() -> None:
    slides = [
        text(60, 40, title, size=28) + text(60, 120, f"Roots take up water and hold the {plant}.", size=18)
        for title, plant in (("Plants", "oak"), ("Roots", "elm"), ("Roots", "ash"), ("Roots", "fir"))
    ]
    assert [(each.place, each.heading) for each in read(*slides, box="0 387 720 792")] == [
        ("page 1", "Plants"),
        *((f"page {number}", "Roots") for number in (2, 3, 4)),
    ]


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("shown", "words"),
    [
        ("[(Oaks)-110(shed)-110(their)-280(leaves)] TJ", "Oaks shed their leaves"),
        ("[(W)80(a)-30(ter)] TJ", "Water"),
        ("[(A fi)-110(rm)-280(root)] TJ", "A firm root"),
        ("1.5 Tc (wide letters) Tj", "wide letters"),
        ("(10) Tj /F0 8 Tf 4 Ts (9) Tj", "10⁹"),
    ],
)
def test_words_are_apart_where_a_reader_sees_a_space(shown: str, words: str) -> None:
    assert text_of(f"BT /F0 12 Tf 72 600 Td {shown} ET") == words


def test_a_hyphen_stays_in_a_compound_and_in_an_address() -> None:
    page = lines(72, 110, f"{FULL} well-", "known rule. It is well-known.")
    page += lines(72, 160, f"{FULL[:60]} https://example.org/late-", "work applies.")
    assert "the well-known rule" in text_of(page)
    assert "https://example.org/late-work applies" in text_of(page)


def test_code_keeps_its_lines_and_indentation() -> None:
    page = prose(110) + text(72, 150, "if late:", font=FIXED) + text(98.4, 163, "points -= 1", font=FIXED)
    assert text_of(page) == f"{PROSE}\n\nif late:\n    points -= 1"


def test_a_turned_page_and_a_turned_label_are_read() -> None:
    turned = "q 0 1 -1 0 800 0 cm {} Q "
    assert text_of(turned.format(text(72, 300, REST))) == REST
    assert text_of(prose(110) + turned.format(text(72, 400, "Height"))) == f"{PROSE}\n\nHeight"


def test_text_outside_the_page_is_not_read() -> None:
    assert text_of(prose(110) + text(700, 200, "The solution") + text(72, 900, "is 42")) == PROSE


def test_a_row_may_fill_a_whole_page() -> None:
    def page(*cells: str) -> str:
        return row(313, COLUMNS, *cells) + rules(BORDERS, [300, 320])

    sections = read(page("1", "Roots", "Lab"), page("", "and seeds", "one"), page("2", "Leaves", "Essay"))
    assert [section.text for section in sections] == ["1 | Roots and seeds | Lab one", "2 | Leaves | Essay"]
