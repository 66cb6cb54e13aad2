"""The choices in the sentence that opens a poll."""

import pytest

from bot.commands.polls.sentences import split_sentence


@pytest.mark.parametrize(
    ("rest", "choices"),
    [
        (" 1/2 / 1/3", ("1/2", "1/3")),
        (" yes/no", ("yes", "no")),
        (" Raft, Paxos, or Zab?", ("Raft", "Paxos", "Zab")),
        (" 1,5 oder 2,5", ("1,5", "2,5")),
        ("\na) this, or that\nb) -1", ("this, or that", "-1")),
        (" f(a, b); f(b, a)", ("f(a, b)", "f(b, a)")),
        (" max(a, b)", ()),
        (" Think first, then vote.", ()),
        ("\n```\na = 1\nb = 2\n```", ()),
        ("", ()),
    ],
)
def test_only_a_list_after_the_question_becomes_its_choices(rest: str, choices: tuple[str, ...]) -> None:
    assert split_sentence(f"Which?{rest}") == ("Which?" if choices else f"Which?{rest}", choices)
