"""The choices in the sentence that opens a poll."""

import pytest

from bot.commands.polls.choices import parse_choices, split_sentence, typed_choices
from tests.understanding.course import demo_course
from tests.understanding.measure import MISREAD


@pytest.mark.parametrize(
    ("rest", "choices"),
    [
        (" 1/2 / 1/3", ("1/2", "1/3")),
        (" yes/no", ("yes", "no")),
        (" Raft, Paxos, or Zab?", ("Raft", "Paxos", "Zab")),
        (" 1,5 oder 2,5", ("1,5", "2,5")),
        ("\na) this, or that\nb) -1", ("this, or that", "-1")),
        (" f(a, b); f(b, a)", ("f(a, b)", "f(b, a)")),
        (" dx/dt", ()),
        (" $1 / x$", ()),
        (" Assume $x > 0$, $y > 0$", ()),
        (" $5 / $10", ("$5", "$10")),
        (" 5 $ / 10 $", ("5 $", "10 $")),
        (" sad :( / glad :)", ("sad :(", "glad :)")),
        (" max(a, b)", ()),
        (" Think first, then vote.", ()),
        ("\n```\na = 1\nb = 2\n```", ()),
        ("", ()),
    ],
)
def test_only_a_list_after_the_question_becomes_its_choices(rest: str, choices: tuple[str, ...]) -> None:
    assert split_sentence(f"Which?{rest}") == ("Which?" if choices else f"Which?{rest}", choices)


@pytest.mark.parametrize(
    ("message", "words"),
    [
        ("Poll: Who leads? one / all", ["Who leads?", "one\nall"]),
        ("Ask the class: Who leads, one, two or all?", ["Who leads, one, two or all?", "one\ntwo\nall"]),
        ("Starte eine Umfrage: Alles klar?", ["Alles klar?"]),
        ("start a quick poll: If one fails, who leads?", ["If one fails, who leads?"]),
        ("Ask the class: has anybody found my keys?", []),
        pytest.param("Frage: Was ist älter, Raft oder Paxos?", [], marks=MISREAD),
        ("close the poll: time is up", []),
        ("start a poll:", []),
    ],
)
@pytest.mark.slow
async def test_a_plain_request_for_a_poll_keeps_its_question(message: str, words: list[str]) -> None:
    async with demo_course() as course:
        staff = await course.sign_in("okonkwo")
        await staff.say(message)
        dialog = staff.state.dialog
    found = dialog.words if dialog and dialog.command == "poll" else {}
    assert [found[name] for name in ("question", "choices") if name in found] == words


@pytest.mark.parametrize("separator", [" / ", " | ", "; ", "\n", ", ", " or "])
def test_no_separator_cuts_a_formula(separator: str) -> None:
    choices = (
        "$y = 1 / x$",
        "$ 2 / x $",
        "$$a; b$$",
        "`a ? b / c : d`",
        "P(A | B)",
        "((a) / b)",
        "[0, 1)",
        "3/4",
        "dx/dt=x^2",
    )
    assert parse_choices(separator.join(choices)) == choices
    if separator not in {", ", " or "}:
        assert split_sentence(f"Which? {separator.join(choices)}") == ("Which?", choices)


@pytest.mark.parametrize("rows", [("1 / 2", "3 / 4"), ("- x", "- y"), ("a) one", "b) two"), ("$$", "$$$")])
def test_the_rows_of_a_form_stay_as_they_are(rows: tuple[str, ...]) -> None:
    assert parse_choices(typed_choices(rows)) == rows
