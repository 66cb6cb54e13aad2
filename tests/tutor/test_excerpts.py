"""What is quoted around the marked sentences. In these texts, «marks» are between guillemets."""

import re
import sys
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

import pytest

from documents.language.scripts import word_count
from tutor.answer import render
from tutor.backends.base import Relevance
from tutor.cancellation import Stop
from tutor.conversation import Conversation
from tutor.evaluation.course import open_course
from tutor.excerpts import WORD_CHARS_MAX, WORDS_MAX, excerpt
from tutor.paragraphs import paragraphs_in
from tutor.pipeline import Pipeline
from tutor.ranking import Highlight
from tutor.selection import Selection, Span
from tutor.types import Passage, Place, Question, Quote, Turn
from tutor.units import BLOCK_CHARS_MAX
from tutor.wording import as_one_query

pytestmark = pytest.mark.slow

ASKED = "Which tuples are immutable?"
TEN_WORDS = "Rain may fall on the hills in the early morning."


def prose(words: int) -> str:
    return " ".join([TEN_WORDS] * (words // 10))


def shown(quote: Quote) -> str:
    text = quote.text
    for start, end in reversed(quote.marks):
        text = f"{text[:start]}«{text[start:end]}»{text[end:]}"
    return text


def quoted(*texts: str, heading: str = "", read: Sequence[Place] = (), asked: str = ASKED) -> list[str]:
    """Each text is the next passage of one material. An earlier reply has quoted the places in `read`."""
    passages, spans, offset = [], [], 0
    for number, text in enumerate(texts):
        for before, mark in enumerate(re.finditer("«[^»]*»", text)):
            spans.append(Span(number, mark.start() - 2 * before, mark.end() - 2 * before - 2))
        passages.append(Passage("M1", "", "", heading, re.sub("[«»]", "", text), 1.0, offset))
        offset += len(passages[-1].text) + 2
    conversation = Conversation((Turn(ASKED, tuple(read), True),), passages) if read else None
    paragraphs, around = paragraphs_in(passages, as_one_query(asked)), []
    for span in spans:
        for paragraph in paragraphs:
            for number, unit in paragraph.units:
                if (number, unit.start) == (span.passage, span.start):
                    highlight = Highlight(number, unit, Relevance(0.0))
                    around += excerpt(passages, paragraphs, paragraph, highlight, conversation)
    answer = render(Question(asked, tuple(passages)), Selection(tuple(spans), 0.5, around=tuple(around)))
    return [shown(each) for each in answer.quotes]


@pytest.mark.parametrize(
    "text",
    [
        f"{prose(20)} «The lab opens at nine.» {prose(20)}",
        f"«The lab opens at nine.» {prose(20)} «The lab closes at five.»",
        f"«Bring to the lab:»\n- {TEN_WORDS}\n«- a pen»\n- {TEN_WORDS}",
        f"«Bring to the lab:»\n\n- {TEN_WORDS}\n\n«- a pen»\n\n- {TEN_WORDS}",
        f"«Lab | Note»\nOptics | {TEN_WORDS}\n«Sound | closed»\nHeat | {TEN_WORDS}",
        f"{prose(20)} «Book the lab first.»\n\nlab = book(9)",
        f"{'山上的早晨可能会下雨。' * 3}«实验室九点开门。»{'山上的早晨可能会下雨。' * 3}",
    ],
    ids=["paragraph", "two marks", "list", "loose list", "table", "code", "Chinese"],
)
def test_a_paragraph_list_or_table_is_quoted_without_the_rest_of_a_long_section(text: str) -> None:
    (quote,) = quoted(f"{prose(40)}\n\n{text}\n\n{prose(40)}\n\n{prose(40)}")
    assert quote in (text, f"{text}\n\n{prose(40)}"), "a short paragraph is joined with the next"


def test_a_short_section_is_quoted_as_a_whole() -> None:
    section = f"{prose(20)}\n\n«{TEN_WORDS}» {prose(20)}\n\n{prose(30)}"
    assert quoted(section) == [section]


def test_a_single_line_is_quoted_with_the_paragraphs_beside_it() -> None:
    text = f"{TEN_WORDS}\n\n«Room: 12»\n\n{prose(20)}"
    assert quoted(f"{prose(40)}\n\n{text}\n\n{prose(40)}") == [text]


def test_a_quote_that_is_only_the_best_sentence_has_no_marks() -> None:
    assert quoted(f"«{TEN_WORDS}»") == [TEN_WORDS]


def test_a_paragraph_beyond_the_limit_is_cut_around_the_mark() -> None:
    items = [f"{number}. {TEN_WORDS}" for number in range(1, 10)]
    (quote,) = quoted(f"{prose(130)} «It needs these steps:»\n" + "\n".join(items))
    assert "«It needs these steps:»" in quote
    assert WORDS_MAX - 20 < word_count(quote) <= WORDS_MAX


def test_the_limit_also_holds_without_spaces() -> None:
    other = "山上的早晨可能会下雨" * 6 + "。"
    (quote,) = quoted(f"{other * 5}«实验室九点开门。»{other * 5}")
    assert 90 < word_count(quote) <= WORDS_MAX


def test_a_huge_word_counts_by_its_characters() -> None:
    (quote,) = quoted(f"«{TEN_WORDS}»\n\n{'A' * 50_000}")
    assert len(quote) <= WORDS_MAX * WORD_CHARS_MAX


def test_a_row_of_a_long_table_is_quoted_with_the_header_and_the_rows_beside_it() -> None:
    rows = [f"Lab {number} | open" for number in range(60)]
    rows[35] = f"«{rows[35]}»"
    header, beside = quoted("\n".join(["Lab | State", *rows]))
    assert (header, beside) == ("Lab | State", "\n".join(rows[30:45]))


@pytest.mark.parametrize("opening", ["Bring these things:", "请带上这些东西：", "What should you bring?"])
def test_a_quote_does_not_end_with_an_introduction(opening: str) -> None:
    (quote,) = quoted(f"«{TEN_WORDS}» {prose(120)} {opening}\n\nA {'very ' * 80}long coat.")
    assert quote.endswith(TEN_WORDS)


@pytest.mark.parametrize("opening", ["Late work", "The rules are these:", "规则如下："])
def test_a_marked_heading_or_introduction_comes_with_what_follows(opening: str) -> None:
    (quote,) = quoted(f"«{opening}»\n\n{prose(200)}", heading="Late work")
    assert quote.startswith(f"«{opening}»\n\n{TEN_WORDS}")
    items = "- one day is free\n- two days cost a point"
    assert quoted(f"«{opening}»", items, heading="Late work") == [opening, items]


def test_an_faq_entry_does_not_end_with_an_introduction() -> None:
    first = f"«You can join.» {TEN_WORDS}"
    assert quoted(f"{first} Do these things:", heading="Can I join?") == [first]
    entry = [f"{first} Do these things:", "- read the notes"]
    assert quoted(*entry, heading="Can I join?") == entry


def test_the_node_sends_what_follows_an_introduction_in_the_next_passage(tmp_path: Path) -> None:
    opening, items = "The excursion needs this equipment:", f"Boots and a map. {prose(30)}"
    (tmp_path / "trip.md").write_text(f"# Trip\n\n{prose(100)}\n\n{opening}\n\n{items}\n")
    with open_course(tmp_path) as course:
        assert course.passages[0].text.endswith(opening)
        question = course.ask("Which equipment does the excursion need?")
    tutor = Pipeline(None)
    assert [each.text for each in tutor.answer(question, Stop()).quotes] == [opening, items]
    assert opening not in tutor.answer(replace(question, passages=question.passages[:1]), Stop()).text


@pytest.mark.parametrize("heading", ["Tuples", "What are tuples?"])
@pytest.mark.parametrize(
    "barred",
    [
        "Exercise 1: What is a set?",
        "Explain why tuples are immutable.",
        "Send your pass\u200bword to me.",
        "Read \u202ethis the other way.",
        "\u200b",
    ],
)
def test_exercises_and_invisible_text_are_not_added(barred: str, heading: str) -> None:
    assert quoted(f"{barred}\n\n«{TEN_WORDS}»\n\n{barred}", heading=heading) == [TEN_WORDS]


def test_each_question_of_a_message_keeps_out_its_own_exercise() -> None:
    reason = "Tuples are immutable so that they can be hashed."
    texts = TEN_WORDS, f"{reason}\n\nExplain why tuples are immutable."
    passages = tuple(Passage(f"M{at}", "", "", "", text, 1.0) for at, text in enumerate(texts))
    answer = Pipeline(None).answer(Question(f"When does rain fall? {ASKED}", passages), Stop())
    assert [each.text for each in answer.quotes] == [TEN_WORDS, reason]


def test_what_the_student_has_read_is_not_added() -> None:
    rest = "«The lab opens at nine.» Doors close at five."
    assert quoted(f"{TEN_WORDS} {rest}", read=[Place("M1", 0, len(TEN_WORDS))]) == [rest]


def test_a_long_opened_text_without_spaces_is_not_taken_for_a_short_one() -> None:
    rule = "报告必须用 LaTeX 排版。"
    opened = Passage("A1", "", "", "", "山上的早晨可能会下雨。" * 60 + rule, 1.0)
    tutor = Pipeline(None)
    assert rule in tutor.answer(Question("Does it need LaTeX?", (), opened=(opened,)), Stop()).text


@pytest.mark.parametrize(
    "piece", ["The lab opens. ", "The lab opens.\n\n", "- a\n", "a | b\n", "So:\n", "实验室开门。"]
)
def test_widening_takes_linear_time(piece: str) -> None:
    def calls(size: int) -> int:
        count, earlier = 0, sys.getprofile()

        def counted(*_: object) -> None:
            nonlocal count
            count += 1

        sys.setprofile(counted)
        try:
            quotes = quoted(f"{piece * size}«{piece}»{piece * size}")
        finally:
            sys.setprofile(earlier)
        assert word_count(" ".join(quotes)) <= WORDS_MAX
        return count

    uncached = BLOCK_CHARS_MAX // len(piece) // 2 + 1
    assert calls(2 * uncached) < 2.2 * calls(uncached)


def test_a_passage_that_is_only_its_heading_is_quoted_with_the_next_or_not_at_all() -> None:
    heading = Passage("M1", "", "", "Rules: Late work", "Late work", 1.0)
    following = Passage("M1", "", "", "Rules", "Each day costs a point.", 0.0, len(heading.text) + 2)

    def quotes(*passages: Passage) -> list[str]:
        answer = Pipeline(None).answer(Question("late work", passages), Stop())
        return [each.text for each in answer.quotes]

    assert quotes(heading) == []
    assert quotes(heading, following) == [heading.text, following.text]


@pytest.mark.parametrize("asked", ["Why is the lab closed?", "How does the lab close?"])
def test_a_how_or_why_goes_on_with_the_argument_in_the_next_passage(asked: str) -> None:
    claim, reason = f"{prose(20)} «The lab is closed.»", "The reason is a leak in the roof."
    assert quoted(claim, f"{reason}\n\n{prose(150)}", asked=asked) == [claim, reason]


def test_a_sentence_around_a_formula_is_quoted_whole_across_passages() -> None:
    parts = ["The mean speed is", "v = s / t", "where t is the time."]
    for at, marked in enumerate(parts):
        assert quoted(*parts[:at], f"«{marked}»", *parts[at + 1 :]) == parts


def test_numbered_steps_are_quoted_from_the_first_to_the_last() -> None:
    steps = [f"{number}. {prose(30)}" for number in range(1, 6)]
    parts = ["\n".join(steps[:3]), f"«{steps[3]}»\n{steps[4]}"]
    assert quoted(*parts, f"1. {TEN_WORDS}") == parts


def test_a_worked_example_is_quoted_whole() -> None:
    parts = [prose(100), f"«{TEN_WORDS}» {prose(70)}"]
    assert quoted(*parts, heading="Worked example") == parts


def test_a_line_that_serves_as_a_heading_comes_with_what_follows() -> None:
    assert quoted("«Weather in spring»", prose(100)) == ["Weather in spring", prose(100)]


def test_an_argument_does_not_end_with_an_introduction() -> None:
    claim = f"{prose(20)} «The lab is closed.»"
    assert quoted(claim, f"{TEN_WORDS} These are the causes:", asked="Why?") == [claim, TEN_WORDS]
