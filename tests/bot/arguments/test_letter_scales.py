"""Scales of letter grades, in the forms in which syllabi print them."""

import pytest

from bot.arguments.letter_scales import parse_scale, scale_text
from bot.client import LetterScale
from bot.core.bad_values import BadValue

LETTERS = {"A": 9_300, "A-": 9_000, "B+": 8_750, "F": 0}
GERMAN = {"1,0": 9_500, "1,3": 9_000, "5,0": 0}


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("A 93, A- 90, B+ 87.5, F", LETTERS),
        ("A 93 A- 90 B+ 87,5 F", LETTERS),
        ("A ab 93, A- ab 90, B+ ab 87,5, F darunter", LETTERS),
        ("A93,A-90,B+87.5,F", LETTERS),
        ("F 0; B+ 87.5; A− 90; A 93", LETTERS),
        ("A: 93–100%\nA–: 90–92.9%\nB+: 87.5–89.9%\nF: below 87.5%", LETTERS),
        ("100-93 = A\n92-90 = A-\n89-87.5 = B+\n87 or less = F", LETTERS),
        ("93% ≤ A\n90% ≤ A- < 93%\n87.5% ≤ B+ < 90%\n F < 87.5%", LETTERS),
        ("A - 93 and above, A- - 90 to 92, B+ ≥ 87.5, otherwise F", LETTERS),
        ("| A | 4.0 | 93-100 |\n| A- | 3.7 | 90-92 |\n| B+ | 3.3 | 87.5-89 |\n| F | 0.0 | 0-87 |", LETTERS),
        ("Grade Percent; A 93-100; B 83-92", {"A": 9_300, "B": 8_300}),
        ("Grade Percent; B 83-92; A 93-100", {"A": 9_300, "B": 8_300}),
        ("How we mark\nA 93-100\nB 83-92", {"A": 9_300, "B": 8_300}),
        ("Grading scale: A 93, A- 90, B+ 87.5, F", LETTERS),
        ("| Mark | From |\n|---|:--|\n| A | 93 |\n| A- | 90 |\n| B+ | 87.5 |\n| F | 0 |", LETTERS),
        ("H1 80, H2A: 75-79, 2:1 60%, N", {"H1": 8_000, "H2A": 7_500, "2:1": 6_000, "N": 0}),
        (
            "30 e lode 99; 30 97; 18 60; respinto",
            {"30 e lode": 9_900, "30": 9_700, "18": 6_000, "respinto": 0},
        ),
        ("A++ 95; उत्तीर्ण 40; 不可 0", {"A++": 9_500, "उत्तीर्ण": 4_000, "不可": 0}),
        ('"Level 2" 50; Below standard 0', {"Level 2": 5_000, "Below standard": 0}),
        ("fail, pass 50, merit 70", {"merit": 7_000, "pass": 5_000, "fail": 0}),
        ("1,0 ab 95 %; 1,3 ab 90 %; 5,0 unter 90 %", GERMAN),
        ("95-100: 1,0\n90-94: 1,3\n0-89: 5,0", GERMAN),
        (
            "sehr gut ab 90, bestanden ab 50, nicht bestanden",
            {"sehr gut": 9_000, "bestanden": 5_000, "nicht bestanden": 0},
        ),
    ],
)
def test_a_scale_is_read_and_written(words: str, expected: dict[str, int]) -> None:
    letters = parse_scale(words)
    assert [(each.name, each.from_hundredths) for each in letters] == list(expected.items())
    assert parse_scale(scale_text(LetterScale(letters=letters))) == letters


@pytest.mark.parametrize("words", ["A", "90, 80, 70", "A 4.0 93, F", "A 9000, F", ", ,"])
def test_what_is_unclear_is_refused(words: str) -> None:
    with pytest.raises(BadValue):
        parse_scale(words)
