"""Matching a generated reply with the passages."""

from dataclasses import replace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from tests.tutor.conftest import CLOCKS, COURSE, ELECTION
from tests.tutor.samples import NASTY, TEXTS
from tutor.generative import UNQUOTED_MARK, mark_unquoted, match_quotes
from tutor.types import Mode, Passage

LEADER = "A leader is the server that handles all client requests."


def spans(reply: str) -> list[bool]:
    return [piece.span is not None for piece in match_quotes(reply, COURSE)]


@pytest.mark.parametrize(
    "reply",
    [
        LEADER,
        f"“{LEADER}”",
        f'  "{LEADER}"\n',
        "A leader is the server\nthat  handles all client requests.",
        f"- {LEADER}",
        f"[1] {LEADER}",
        "A leader is the server that handles all client requests [1].",
        "A leader is the\u200b server that handles all client requests.",
    ],
)
def test_white_space_and_quotation_marks_do_not_matter(reply: str) -> None:
    (piece,) = match_quotes(reply, COURSE)
    assert piece.span is not None
    assert ELECTION.text[piece.span.start : piece.span.end] == LEADER


def test_the_quote_is_cut_from_the_passage() -> None:
    passage = replace(CLOCKS, text="Some call it  a “logical”\nclock of the system.")
    answer = mark_unquoted(
        match_quotes('Some call it a "logical" clock of the system.', [passage]), [passage]
    )
    assert answer.text == answer.quotes[0].text == passage.text


@pytest.mark.parametrize(
    "reply",
    [
        "A leader is the server that handles no client requests.",
        "a leader is the server that handles all client requests.",
        "handles all client requests.",
        "Who votes for a candidate?",
        "The leader eats grass all day long.",
    ],
)
def test_partial_and_changed_sentences_are_not_quotes(reply: str) -> None:
    assert spans(reply) == [False]
    assert mark_unquoted(match_quotes(reply, COURSE), COURSE).text == f"{reply} {UNQUOTED_MARK}"


def test_a_bare_yes_is_not_a_quote_of_an_answer_to_another_question() -> None:
    entry = replace(CLOCKS, heading="Is there parking?", text="Yes. Use the lot behind the gym.")
    assert [piece.span for piece in match_quotes("Yes.", [entry])] == [None]


@pytest.mark.parametrize("reply", ["Room: 12", "3 credits", "Midterm on October 3"])
def test_fragments_and_list_items_are_quotes(reply: str) -> None:
    facts = replace(CLOCKS, text="Room: 12\n3 credits\n\n- Midterm on October 3\n- Final in December")
    assert [quote.text for quote in mark_unquoted(match_quotes(reply, [facts]), [facts]).quotes] == [reply]


def test_marks_exactly_the_sentences_that_are_not_quotes() -> None:
    answer = mark_unquoted(match_quotes(f"Sure! {LEADER} It was written. By me.", COURSE), COURSE)
    assert answer.mode is Mode.FREE
    assert answer.confidence == 0.0
    assert answer.text.split("\n\n") == [
        f"Sure! {UNQUOTED_MARK}",
        LEADER,
        f"It was written. {UNQUOTED_MARK}",
        f"By me. {UNQUOTED_MARK}",
    ]
    assert [quote.text for quote in answer.quotes] == [LEADER]


def test_marks_headings_code_and_tables_too() -> None:
    answer = mark_unquoted(
        match_quotes(f"# Exam moved\n```\nrun(this)\n```\n| a | b |\n- {LEADER}", COURSE), COURSE
    )
    assert answer.text.count(UNQUOTED_MARK) == len(answer.text.split("\n\n")) - 1
    for said in ("Exam moved", "run(this)", "| a | b |"):
        assert said in answer.text


def test_removes_invisible_characters_from_marked_text() -> None:
    answer = mark_unquoted(match_quotes("It\u202e is \x1b[31mred\u200b, says nobody.", COURSE), COURSE)
    assert answer.text == f"It is [31mred, says nobody. {UNQUOTED_MARK}"


def test_repetitions_are_removed() -> None:
    assert spans(f"{LEADER} {LEADER} Indeed. Indeed.") == [True, False]


PASSAGES = st.lists(
    st.builds(Passage, st.just("M1"), st.text(), st.text(), NASTY, TEXTS, st.just(1.0)), max_size=4
)


@pytest.mark.slow
@settings(max_examples=100, deadline=None)
@given(passages=PASSAGES, reply=st.one_of(TEXTS, NASTY), planted=TEXTS)
def test_only_text_from_a_passage_can_appear_as_a_quote(
    passages: list[Passage], reply: str, planted: str
) -> None:
    pieces = match_quotes(f"{reply} {UNQUOTED_MARK} {planted}", passages)
    answer = mark_unquoted(pieces, passages)
    rest = answer.text
    quotes = iter(answer.quotes)
    for piece in pieces:
        if piece.span is None:
            shown = f"{piece.text} {UNQUOTED_MARK}"
            assert "\n" not in piece.text
        else:
            quote = next(quotes)
            passage = passages[quote.passage]
            shown = quote.text
            assert passage.text[quote.start - passage.offset : quote.end - passage.offset] == shown
        assert rest.startswith(shown)
        rest = rest[len(shown) :].removeprefix("\n\n")
    assert rest == ""
