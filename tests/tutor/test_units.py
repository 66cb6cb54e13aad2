"""Dividing a passage into units and windows."""

from typing import SupportsIndex

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.tutor.samples import NASTY
from tutor.text import visible
from tutor.units import (
    BLOCK_CHARS_MAX,
    UNIT_CHARS_MAX,
    UNIT_WORDS_MAX,
    WINDOW_WORDS_MAX,
    Kind,
    units,
    windows,
)

pytestmark = pytest.mark.slow

PIECES = st.sampled_from(
    [
        *("\n", "\n\n", "\r\n", " ", "\n- ", "\n2. ", "\n    ", " | ", "\n|---|---|\n", ":", "? ", ". "),
        *("Late work", "It loses ten percent a day.", "Room: 12", "Dr. Byron", "x = vote(2);", "漢字。"),
        "and so on " * 35,
        "z" * 1_000,
    ]
)
DOCUMENTS = st.lists(PIECES, max_size=40).map("".join)


def texts(text: str) -> list[str]:
    return [unit.text for unit in units(text)]


@given(st.one_of(NASTY, DOCUMENTS, st.builds("{}{}{}".format, DOCUMENTS, NASTY, DOCUMENTS)))
def test_units_of_any_text_are_verbatim_visible_bounded_and_in_order(text: str) -> None:
    end = 0
    for unit in units(text):
        assert end <= unit.start < unit.end
        end = unit.end
        if unit.kind is not Kind.CODE:
            assert unit.words <= UNIT_WORDS_MAX
            assert len(unit.text) <= UNIT_CHARS_MAX
    for unit in (each for window in windows(text) for each in (*window.units, *window.wholes)):
        assert len(unit.text) <= BLOCK_CHARS_MAX
        assert unit.lead is None or (unit.lead.end <= unit.start and unit.lead.lead is None)
        for each in filter(None, (unit, unit.lead)):
            assert each.text == text[each.start : each.end] == visible(each.text)
            assert each.text.strip()


@given(DOCUMENTS)
def test_no_visible_word_is_lost(text: str) -> None:
    kept = "".join(texts(text))
    assert list(filter(str.isalnum, kept)) == list(filter(str.isalnum, text))


@pytest.mark.parametrize(
    "piece",
    [".", "a", "\n", " ", "`", "|", "-", "(", "a ", "A. ", "Go! ", "a\n", "- a\n", "a|b\n", "a;\n\n", "漢。"],
)
def test_dividing_takes_linear_time(piece: str) -> None:
    """Counts the characters that are cut out of the text, instead of seconds."""

    class Counted(str):
        __slots__ = ()

        def __getitem__(self, key: SupportsIndex | slice) -> str:
            part = super().__getitem__(key)
            cut.append(len(part))
            return part

    cut: list[int] = []
    text = Counted(piece * (5_000 if len(piece) > 1 else 300_000))
    windows(text)
    assert sum(cut) < 100 * len(text)


@pytest.mark.parametrize(
    "hidden", ["\x1b[2K", "\x08", "\x85", "\u200b", "\u202e", "\u2066", "\ufeff", "\u3164", "\U000e0041"]
)
@pytest.mark.parametrize(
    "around",
    [
        "A quorum is any {} of the servers. It is safe to use.",
        "Bring these:\n- a pen\n- a {}\n- a safe lock",
        "| a | {} |\n| safe | d |\n| e | f |",
        "x = {}(2)\n\nThe call is safe.",
    ],
)
def test_only_the_unit_with_invisible_characters_is_left_out(around: str, hidden: str) -> None:
    text = around.format(f"major{hidden}ity")
    found = [unit for window in windows(text) for unit in (*window.units, *window.wholes)]
    assert any("safe" in unit.text for unit in found)
    assert not any(hidden in unit.text + unit.in_context for unit in found)


@pytest.mark.parametrize(
    "text",
    [
        "A quorum is any majority of the servers.",
        "gRPC is a framework for remote calls.",
        "این متن می\u200cگوید که رهبر یکی است.",
        "The family 👨\u200d👩\u200d👧 shares one log 🎓 here.",
        "3 credits",
        "and so the fragment goes on to its end",
        "Late work. It loses ten percent a day.",
        "Write to Dr. Byron by 5 p.m. on Fri. Oct. 3.",
    ],
)
def test_statements_in_any_script_and_fragments_can_answer(text: str) -> None:
    (window,) = windows(text)
    assert [unit.text for unit in window.answers] == [text]


def test_each_line_of_facts_is_a_unit() -> None:
    lines = ["Instructor: Dr. Ada Byron", "Room: 12", "Office hours: Mon 2-3 pm", "3 credits"]
    assert texts("\n".join(lines)) == lines


@pytest.mark.parametrize(
    "text",
    [
        "Late work loses\nten percent a day.",
        "Students who miss the midterm for a documented reason write to the\nDean of Students.",
        "- Late work loses\n  ten percent a day.",
    ],
)
def test_lines_that_the_layout_broke_are_joined(text: str) -> None:
    assert texts(text) == [text]


def test_a_pronoun_has_the_sentence_before_as_its_lead() -> None:
    _, second, third = units("The quiz is on Monday. It takes an hour. Pens are provided there.")
    assert second.in_context == "The quiz is on Monday. It takes an hour."
    assert third.lead is None


@pytest.mark.parametrize("gap", ["\n", "\n\n"])
@pytest.mark.parametrize("marker", ["-", "•", "1.", "2)"])
def test_a_list_and_its_items_have_the_introduction(gap: str, marker: str) -> None:
    items = f"{marker} a pen\n{marker} your card"
    (window,) = windows(f"Bring to the exam:{gap}{items}")
    each_item, (whole,) = window.answers, window.wholes
    assert [each.in_context for each in each_item] == [
        "Bring to the exam: a pen",
        "Bring to the exam: your card",
    ]
    assert (whole.kind, whole.text, whole.lead and whole.lead.text) == (
        Kind.WHOLE,
        items,
        "Bring to the exam:",
    )


@pytest.mark.parametrize(
    "table",
    [
        "| Service | Port |\n|---|---|\n| Mail relay | 25 |\n| Grader | 7003 |",
        "Service | Port\nMail relay | 25\nGrader | 7003",
    ],
)
def test_table_rows_have_the_names_of_their_columns(table: str) -> None:
    found = [
        each
        for each in units(f"These are the ports.\n\n{table}\n\nOthers are free.")
        if each.kind is Kind.ROW
    ]
    assert [row.alone for row in found] == ["Service: Mail relay; Port: 25", "Service: Grader; Port: 7003"]
    assert {row.lead and row.lead.text for row in found} == {table.partition("\n")[0]}


def test_every_window_of_a_long_table_has_its_header() -> None:
    found = windows("\n".join(["Week | Topic", *(f"{week} | Logs and votes" for week in range(60))]))
    assert len(found) > 2
    assert all(window.text.startswith("Week | Topic ") for window in found)


@pytest.mark.parametrize(
    "text",
    [
        "| One | line |",
        "| a | b |\n\n| c | d |",
        "| a | b |\n| c |",
        "Run a | b now.",
        "Homework | 40%\nFinal | 60%",
    ],
)
def test_lines_without_a_header_have_no_names_of_columns(text: str) -> None:
    assert not any(unit.cells for unit in units(text))


def test_a_code_block_includes_blank_lines_and_indentation() -> None:
    code = "def vote(term):\n    ballot = term + 1\n\n    return ballot"
    text = f"Call it once:\n\n{code}\n\nThen wait for the answer, which takes a while.\n\nx = vote(2)\n"
    first, second = (unit for unit in units(text) if unit.kind is Kind.CODE)
    assert (first.text, second.text) == (code, "x = vote(2)")
    assert first.in_context.startswith("Call it once: def vote")


@pytest.mark.parametrize(
    "text",
    [
        "Let n = 5, so f = 2.",
        "If R + W > N, reads meet writes.",
        "| a = 1 | b = 2 |",
        "x = 1\u200b",
        "A title",
    ],
)
def test_prose_and_tables_are_no_code(text: str) -> None:
    assert Kind.CODE not in {unit.kind for unit in units(text)}


def test_windows_are_short_and_do_not_end_with_an_introduction() -> None:
    for count in range(6, 16):
        prose = "The lab opens at nine. " * count
        found = windows(f"{prose}Bring these:\n\n- a pen\n- your card\n\n{prose}{prose}")
        assert all(sum(unit.words for unit in window.units) < 1.3 * WINDOW_WORDS_MAX for window in found)
        assert all(window.units[-1].kind is not Kind.LEAD for window in found)


def test_a_colon_does_not_cut_a_wrapped_sentence() -> None:
    line = "The dough rests in a cool room for the whole night, so that its"
    assert len(units(f"{line}\ntaste gets stronger: sour and nutty")) == 1
    assert len(units(f"{line}\nemail: baker@example.org")) == 2


def test_the_end_of_an_item_does_not_introduce_the_next_items() -> None:
    rest = "where w is the weight of the water, and f is the weight of all the flour"
    assert units(f"h = w / f\n\n{rest}\n- Salt slows the yeast")[-1].lead is None
    assert units("What to know\n- Salt slows the yeast")[-1].lead is not None
