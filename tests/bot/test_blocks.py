"""A reply's blocks say the same in a page and as text."""

from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import pytest

from bot.adapters.web import drawing
from bot.core import phrases, references
from bot.core.blocks import Badge, Listing, Row, Search, Table, Tone, facts, in_panel, rearranged
from bot.core.dates import Calendar
from bot.core.richtext import Style, quote
from bot.replies import button, card

CALENDAR = Calendar(lambda: datetime(2026, 11, 2, tzinfo=UTC), ZoneInfo("Europe/Berlin"))


def essay(item: str = "A1", **fields) -> Row:
    label = phrases.item_label(item, "Essay")
    return Row(label, button=button(label, "assignments", item), **fields)


def test_a_list_is_a_marked_line_and_a_button_for_each_row() -> None:
    due = CALENDAR.when(datetime(2026, 11, 6, 17, tzinfo=UTC), "due")
    row = essay(details=["", "extended"], when=due, badge=Badge("Overdue", Tone.BAD), body=quote("Why?"))
    reply = references.resolved(card("Work", Listing([row], "Next"), buttons=[button("Help", "help")]))
    assert reply.text.plain == "Work\nNext\n• Essay · due Fri 6 Nov 18:00 CET · Overdue · extended\nWhy?"
    assert [[each.data for each in row] for row in reply.buttons] == [["assignments:A1"], ["help"]]


def test_blocks_without_text_leave_no_empty_line() -> None:
    reply = card("Work", Search("assignments", "Search"), Listing([], "Next"), facts(("Due", "")), "End")
    assert reply.text.plain == "Work\nEnd"


def test_a_page_gets_titles_that_tell_two_items_apart() -> None:
    reply = references.resolved(
        card("Work", Listing([essay("A1"), essay("A2")]), in_panel("", "Text"), "End")
    )
    headline, listing, panel, end = drawing.blocks(reply.text)
    assert [row["title"] for row in listing["rows"]] == ["Essay (A1)", "Essay (A2)"]
    assert listing["rows"][1]["button"] == {"label": "Essay (A2)", "data": "assignments:A2"}
    texts = [[span["text"] for span in each["spans"]] for each in (headline, *panel["blocks"], end)]
    assert texts == [["Work"], ["Text"], ["End"]]


def test_equal_replies_with_blocks_are_one_notification() -> None:
    assert len({card("Work", facts(("Due", "today")), Listing([essay()])) for _each in range(2)}) == 1


def test_a_removed_button_leaves_its_row() -> None:
    reply = card("Work", Listing([essay("A1"), essay("A2")]))
    reply = reply.keeping_buttons(lambda each: each.data != "assignments:A1")
    assert [bool(row["button"]) for row in drawing.blocks(reply.text)[1]["rows"]] == [False, True]
    assert len(reply.buttons) == 1


def test_a_table_that_is_too_wide_for_a_phone_is_written_as_a_list() -> None:
    (narrow,) = Table(["Name", "Points"], [["Ada", "7"]]).text.spans
    assert (narrow.text, narrow.style) == ("Name  Points\nAda   7", Style.CODE)
    assert Table(["Name", "Points"], [["Ada " * 10, "7"]]).text.plain.endswith("Ada  · Points: 7")


def test_a_short_date_has_its_year_only_if_that_is_far() -> None:
    days = [CALENDAR.day(datetime(year, 1, 5, tzinfo=UTC)) for year in (2027, 2026)]
    assert [str(each) for each in days] == ["5 Jan", "5 Jan 2026"]


@pytest.mark.parametrize(
    ("words", "formulas"),
    [
        ("Why is $x^2$ in CO$_2$ at most\n$$\\frac{a}{b}$$?", ["$x^2$", "$_2$", "$$\\frac{a}{b}$$"]),
        ("It costs $5 and $6, or 5$-6$, or \\$x$.", []),
        ("`$a$` and\n```\n$b$\n```\n    $c$\necho $(date)$(pwd) ${a}${b}", []),
        ("`$a$` is $a$", ["$a$"]),
    ],
)
def test_a_page_gets_the_formulas_of_a_quote_but_no_prices_or_code(words: str, formulas: list[str]) -> None:
    (span,) = drawing.spans(quote(words))
    pieces = span.get("pieces", [words])
    assert (span["text"], "".join(pieces), pieces[1::2]) == (words, words, formulas)


def test_a_page_gets_only_its_own_layout_and_no_empty_part_of_the_panel() -> None:
    scores = rearranged("Ada gets 8.", in_page=[Table(("Student", "Score"), [("Ada", "8")])])
    text = card("Release?", scores, in_panel(rearranged("essay.pdf", in_page=[]))).text
    assert text.plain == "Release?\nAda gets 8.\nessay.pdf"
    assert [each["kind"] for each in drawing.blocks(text)] == ["Text", "Table"]
