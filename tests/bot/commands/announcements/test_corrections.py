"""How a correction is typed, and what the card shows of it."""

import pytest

from bot.core.richtext import Style
from bot.replies.text_edits import corrected, marked_changes

TEXT = "Ben and Benno start at 10:15. Ben is late."


@pytest.mark.parametrize(
    ("typed", "text"),
    [
        ("No lecture.", "No lecture."),
        ("10:15 -> 11:15", "Ben and Benno start at 11:15. Ben is late."),
        ("Ben → Ann", "Ann and Benno start at 10:15. Ann is late."),
        (" Ben is late. =>", "Ben and Benno start at 10:15. "),
        ("Menu -> Settings", "Menu -> Settings"),
        (r"10:15 -> \1", r"Ben and Benno start at \1. Ben is late."),
    ],
)
def test_a_correction_is_a_new_text_or_a_replacement(typed: str, text: str) -> None:
    assert corrected(TEXT, typed) == text


def test_the_card_marks_new_words_and_names_those_that_are_gone() -> None:
    text, removed = marked_changes("The lecture is at 10:15 on Friday.", "The exam is at 11:15 on Friday.")
    assert text.plain == "The exam is at 11:15 on Friday."
    assert [span.text.strip() for span in text.spans if span.style is Style.BOLD] == ["exam", "11:15"]
    assert removed.plain == "Removed: “lecture … 10:15”"
    assert len(marked_changes("No class.", "No class on Friday.")) == 2
    assert len(marked_changes("No class", "No class on Friday")) == 1
