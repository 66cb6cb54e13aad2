"""Things, people and dates in a sentence, in another course than the demo."""

from __future__ import annotations

import pytest

from bot.understanding.current_model import load_model
from bot.understanding.mentions import Kind
from bot.understanding.names import Names
from bot.understanding.sentence import read_sentence
from protos.shared.names import Item

NAMES = Names(
    [
        Item("A1", "Lab 2: Titration", due_in=-10),
        Item("A2", "Safety check", is_quiz=True),
        Item("A3", "Lab 1: Weighing", due_in=-99),
        Item("A4", "Essay on catalysts", due_in=10),
        Item("A5", "Acids", is_quiz=True),
    ],
    [Item("M1", "Syllabus"), Item("M2", "Week 1: Atoms"), Item("M3", "Week 2: Covalent bonds")],
    {"mw": "Mark Will", "jm7": "Jürgen Müller", "ana.p": "Ana Pereira"},
)


def mentioned(message: str) -> set[str]:
    mentions = read_sentence(message, NAMES, load_model().vocabulary).mentions
    return {each.value for each in mentions if each.kind is not Kind.TIME}


@pytest.mark.parametrize(
    ("message", "values"),
    [
        ("hw1", {"A3"}),
        ("homework #2", {"A1"}),
        ("homework 9", {""}),
        ("the second quiz", {"A5"}),
        ("das 1. Quiz", {"A2"}),
        ("the essay", {"A4"}),
        ("der Aufsatz", {"A4"}),
        ("the titraton thing", {"A1"}),
        ("my last assignment", {"A1"}),
        ("a4", {"A4"}),
        ("week 2", {"M3"}),
        ("check my grade", set()),
        ("Jurgen", {"jm7"}),
        ("muellers work", {"jm7"}),
        ("ana.p", {"ana.p"}),
        ("will you mark it", set()),
        ("how is Mark doing", {"mw"}),
        ("until next firday at 5pm", {"next friday at 5pm"}),
        ("5pm on friday", {"on friday 17:00"}),
        ("bis 20.11.", {"20.11."}),
        ("two more days", {"48"}),
        ("eine Woche", {"168"}),
        ("guten morgen, what do i do", set()),
    ],
)
def test_a_message_mentions(message: str, values: set[str]) -> None:
    assert mentioned(message) == values
