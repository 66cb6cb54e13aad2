"""The prompt of GPT-2, and the completion of its drafts."""

import pytest

from tutor.drafting import Evidence, Span, completed, first_sentence, permitted_words


def span_of(text: str, answer: str, yes: float = 0.0) -> Span:
    return Span(text.index(answer), text.index(answer) + len(answer), 5.0, -3.0, yes)


@pytest.mark.parametrize("answer", ["holds more acid", "lds more ac"])
def test_whole_words_are_marked(answer: str) -> None:
    evidence = Evidence("Lime", "A clay holds more acid, so it needs lime.")
    assert (
        evidence.marked(span_of(evidence.text, answer))
        == "Lime: A clay « holds more acid », so it needs lime."
    )


def test_the_words_of_question_and_quote_are_permitted_in_other_forms() -> None:
    permitted = permitted_words("Who votes?", "Comparing the logs is cheap.")
    assert {"vote", "compare", "compares", "log", "because"} <= permitted
    assert permitted.isdisjoint({"expensive", "three", "more", "less"})


@pytest.mark.parametrize(
    ("text", "sentence"),
    [("It is 4.3 seconds. It is a lot.", "It is 4.3 seconds."), ("It is cut off in the", ""), ("", "")],
)
def test_a_draft_ends_at_its_full_stop(text: str, sentence: str) -> None:
    assert first_sentence(text) == sentence


@pytest.mark.parametrize(
    ("draft", "text", "answer", "whole"),
    [
        (
            "No, it is only reliable.",
            "So it is only reliable if the link is, as we saw.",
            "it is only reliable if the link is",
            "No, it is only reliable if the link is.",
        ),
        (
            "No, mistakes are usually caused by form.",
            "Most mistakes are not usually caused by form.",
            "mistakes are not usually caused by form",
            "No, mistakes are not usually caused by form.",
        ),
        (
            "It loses up to.",
            "A clock loses up to 4.32 seconds a day, or more.",
            "up to",
            "It loses up to 4.32 seconds a day.",
        ),
        ("It was closed.", "The gate was closed and, at night, locked.", "was closed", "It was closed."),
        ("Its successor takes over.", "Its successor takes over; the others are joined.", "are joined", ""),
    ],
)
def test_completion_restores_what_a_draft_has_dropped(draft: str, text: str, answer: str, whole: str) -> None:
    assert completed(draft, text, span_of(text, answer)) == whole


@pytest.mark.parametrize("rest", [", unless, of course, it expires.", " provided (1) that clocks agree."])
def test_a_completed_definition_does_not_end_with_a_conjunction(rest: str) -> None:
    text = f"A lease is a right to lead{rest}"
    assert completed("A right.", text, span_of(text, "a right"), with_qualifier=True) == "A right to lead."


def test_only_a_definition_is_completed_with_its_qualifier() -> None:
    text = "A pledge is a promise of money, but no court enforces it; few are broken."
    draft, span = "A promise of money.", span_of(text, "a promise of money")
    assert completed(draft, text, span) == draft
    whole = "A promise of money, but no court enforces it."
    assert completed(draft, text, span, with_qualifier=True) == whole
