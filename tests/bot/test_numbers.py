"""The parser of typed numbers."""

import pytest

from bot.core.numbers import AmbiguousNumber, TooManyDecimals, parse_hundredths, parse_percent


@pytest.mark.parametrize(("word", "hundredths"), [("8", 800), ("8,25", 825), (".5", 50), ("0.500", 50)])
def test_points_have_a_decimal_point_or_comma(word: str, hundredths: int) -> None:
    assert parse_hundredths(word) == hundredths


@pytest.mark.parametrize("word", ["", ".", "8/10", "-1", "nan", "1_0", "9" * 5000])
def test_other_words_are_no_points(word: str) -> None:
    with pytest.raises(ValueError, match="decimal"):
        parse_hundredths(word)


@pytest.mark.parametrize("word", ["1,000", "1.000"])
def test_a_number_is_ambiguous_unless_the_maximum_excludes_thousands(word: str) -> None:
    with pytest.raises(AmbiguousNumber):
        parse_hundredths(word, maximum=1000)
    assert parse_hundredths(word, maximum=999) == parse_percent(f"{word} %") == 100


def test_points_are_not_rounded() -> None:
    with pytest.raises(TooManyDecimals):
        parse_hundredths("8.333", maximum=10)
