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


@pytest.mark.parametrize("verdict", ["Yes", "No"])
@pytest.mark.parametrize(
    ("question", "text", "statement", "has_verdict"),
    [
        ("Is the final comprehensive?", "The final is cumulative.", "it is cumulative.", False),
        ("Is attendance mandatory?", "Attendance is expected each week.", "it is expected.", False),
        (
            "Can I use a laptop in the quiz?",
            "Phones stay outside in the quiz.",
            "phones stay outside.",
            False,
        ),
        ("Is the midterm cumulative?", "The final is cumulative this year.", "it is cumulative.", False),
        ("Is the final cumulative?", "The final is cumulative this year.", "it is cumulative.", True),
        (
            "Are the finals really cumulative?",
            "The final is cumulative this year.",
            "it is cumulative.",
            True,
        ),
    ],
)
def test_no_yes_or_no_hangs_on_a_word_that_the_quote_lacks(
    verdict: str, question: str, text: str, statement: str, has_verdict: bool
) -> None:
    assert is_acceptable(f"{verdict}, {statement}", question, Evidence("", text)) == has_verdict


def test_the_statement_remains_without_its_yes_or_no() -> None:
    assert is_acceptable(
        "It is cumulative.", "Is the final comprehensive?", Evidence("", "The final is cumulative.")
    )


def test_the_heading_can_have_a_word_for_the_yes_or_no() -> None:
    evidence = Evidence("Final exam", "It is cumulative and takes two hours.")
    assert is_acceptable("Yes, it is cumulative.", "Is the final exam cumulative?", evidence)


@pytest.mark.parametrize(
    ("whole", "cut"),
    [
        ("ada.byron@cs.example.edu", "ada.byron@cs.example"),
        ("ada.byron@cs.example.edu", "byron@cs.example.edu"),
        ("ada.byron@cs.example.edu", "ada"),
        ("https://example.org/cs101/slides", "https://example.org/cs101"),
        ("https://example.org/cs101/slides", "example.org"),
        ("(555) 010-2030", "010-2030"),
        ("(555) 010-2030", "(555) 010"),
        ("10:30 am", "10"),
        ("10:30 am", "10:30"),
        ("10:30 am - 11:45 am", "10:30 am"),
        ("2–4 pm", "4 pm"),
        ("3 to 5 pages", "5 pages"),
        ("five to eight hours", "eight hours"),
        ("between 800 and 1,200 words", "800 words"),
        ("March 28 - April 2", "March 28"),
        ("12/15/2026", "12/15"),
        ("$1,200", "$1"),
        ("$1,200", "200"),
        ("92.5%", "92"),
        ("92.5%", "5%"),
        ("2.5 million", "2.5"),
        ("-18 degrees", "18 degrees"),
        ("Dr. Byron", "Dr"),
    ],
)
def test_addresses_times_ranges_and_numbers_are_never_cut(whole: str, cut: str) -> None:
    evidence = Evidence("", f"As the sheet says, it is {whole} for now.")
    accepted = [is_acceptable(f"It is {each}.", "What do I note down?", evidence) for each in (whole, cut)]
    assert accepted == [True, False]


@pytest.mark.parametrize(
    ("rule", "whole", "misleading"),
    [
        (
            "In labs, AI is allowed for ideas, but never for text.",
            "For ideas, but never for text.",
            "For ideas.",
        ),
        (
            "If 90% take the survey, all get five points.",
            "If 90% take the survey, five points.",
            "Five points.",
        ),
        ("The assistants are Ada, Lin and Omar.", "Ada, Lin and Omar.", "Ada."),
        ("As a rule I use paper tests.", "I use paper tests.", "You use paper tests."),
    ],
)
def test_a_rule_keeps_its_conditions_and_its_people(rule: str, whole: str, misleading: str) -> None:
    evidence = Evidence("", rule, is_rule=True)
    assert [is_acceptable(each, "What applies if I ask?", evidence) for each in (whole, misleading)] == [
        True,
        False,
    ]


@pytest.mark.parametrize(
    ("draft", "is_accepted"),
    [
        ("Capture, mark and recapture.", True),
        ("Counts of marked herons.", False),
        ("CMR marks rings.", False),
    ],
)
def test_an_abbreviation_is_answered_only_by_words_with_its_letters(draft: str, is_accepted: bool) -> None:
    evidence = Evidence("Capture, mark and recapture", "CMR comes from counts of marked herons with rings.")
    assert is_acceptable(draft, "what does CMR stand for", evidence) == is_accepted
