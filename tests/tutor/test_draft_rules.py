"""The rules for GPT-2's drafts."""

import pytest

from tutor.draft_rules import is_acceptable
from tutor.drafting import Evidence


@pytest.mark.parametrize(
    ("question", "draft", "is_accepted"),
    [
        ("Why does clay need lime?", "Because it holds more acid.", True),
        ("Why does clay need lime?", "Because it holds more sugar.", False),
        ("Why does clay need lime?", "Because it holds acid and holds acid.", False),
        ("Why does clay hold acid?", "Because clay holds acid.", False),
        ("Why does clay need lime?", "A clay needs lime, as it holds more acid (in reserve).", False),
        ("Why does clay need lime?", "Because it holds more acid (in.", False),
        ("Why does clay need lime?", "", False),
        ("Does clay need lime?", "Yes, clay needs lime.", True),
        ("Does clay or sand need lime?", "Clay needs lime.", True),
    ],
)
def test_drafts_with_other_words_or_repetitions_are_dropped(
    question: str, draft: str, is_accepted: bool
) -> None:
    evidence = Evidence("", "A clay needs lime, as it holds more acid (in reserve).")
    assert is_acceptable(draft, question, evidence) == is_accepted


@pytest.mark.parametrize(
    ("draft", "is_accepted"),
    [("Each timeout at random.", False), ("By choosing each timeout at random.", True)],
)
def test_a_method_keeps_its_verb(draft: str, is_accepted: bool) -> None:
    evidence = Evidence("", "Raft makes split votes rare by choosing each timeout at random.")
    assert is_acceptable(draft, "How does Raft make split votes rare?", evidence) == is_accepted


@pytest.mark.parametrize(
    ("question", "text", "dropped", "accepted"),
    [
        (
            "Does oil help against rust?",
            "Oil helps against the first, since it keeps out the first rain.",
            "It helps against the first.",
            "It keeps out the first rain.",
        ),
        (
            "When do I need oil?",
            "You need oil when these parts rub, or when a hinge squeaks.",
            "When these parts rub.",
            "When a hinge squeaks.",
        ),
        (
            "What does the leader do with slow nodes?",
            "The leader repeats the message to slow nodes.",
            "He repeats the message.",
            "It repeats the message.",
        ),
        (
            "How do nodes learn of it?",
            "Nodes learn of it with the next message and apply the entry.",
            "With the next message and apply the entry.",
            "With the next message.",
        ),
        (
            "What is the difference between a frog and a toad?",
            "As we saw, a frog has wet skin, and a toad has dry skin.",
            "A frog has wet skin.",
            "A frog has wet skin, and a toad has dry skin.",
        ),
        (
            "Why does a leader send heartbeats?",
            "A leader sends heartbeats, which are empty messages, to keep its office.",
            "To empty messages.",
            "To keep its office.",
        ),
        (
            "Does cork sink or float?",
            "Stones sink to the ground, whereas cork floats on the water.",
            "On the water.",
            "It floats on the water.",
        ),
        (
            "whats a pledge",
            "A pledge is a promise of money, but no court enforces it.",
            "A promise of money.",
            "A promise of money, but no court enforces it.",
        ),
    ],
)
def test_a_draft_must_be_understood_alone_and_answer_the_whole_question(
    question: str, text: str, dropped: str, accepted: str
) -> None:
    assert [is_acceptable(draft, question, Evidence("", text)) for draft in (dropped, accepted)] == [
        False,
        True,
    ]


@pytest.mark.parametrize(
    ("question", "is_accepted"),
    [
        ("Ok and who defined it?", True),
        ("Which people defined it or something?", True),
        ("Who defined it and when?", False),
    ],
)
def test_a_message_with_two_questions_gets_no_short_answer(question: str, is_accepted: bool) -> None:
    evidence = Evidence("", "Herlihy and Wing defined it in 1990.")
    assert is_acceptable("Herlihy and Wing.", question, evidence) == is_accepted
