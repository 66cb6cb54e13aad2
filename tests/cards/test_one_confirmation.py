"""One decision needs one press: the sentence, the command's question and the effects are on one card."""

from dataclasses import replace

import pytest

from bot.core.messages import Weight
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.dialog_steps import INSTEAD
from tests.cards.course import answers, mid_term
from tests.cards.scenes import scenes

pytestmark = pytest.mark.slow

GRADED = "ada: /submit A7 Mine. | [Hand in]\ngrace: /grade S6 4\nalan: /pending"
OWN_SCRIPTS = {
    "grade, own": "grace: /grade S5 1",
    "grade, colleague's": "alan: /grade S5 1",
    "grade, team": "linus: final.txt /submit A3 | [Hand in]\ngrace: /grade S6 9\nalan: /grade S6 10",
    "feedback, replaced": "alan: /feedback S2 Better.",
    "release, other version": "grace: /release S5 version=v1",
    "upload, notify": "grace: final.txt /upload Notes",
    "newassignment, with a file": "grace: final.txt /newassignment Report 10 +7d Write it.",
}
SCRIPTS = {name: each.script for name, each in scenes().items() if each.button == "confirm:"} | OWN_SCRIPTS
"""test_every_card.py checks the scenes as they are typed."""


@pytest.mark.sweep
@pytest.mark.parametrize(
    ("name", "is_sentence"),
    [
        *(pytest.param(name, False, id=f"{name}-typed") for name in OWN_SCRIPTS),
        *(pytest.param(name, True, id=f"{name}-sentence") for name in SCRIPTS),
    ],
)
async def test_no_command_asks_again_after_a_press(name, is_sentence, monkeypatch):
    """Many commands have no sentence, so the last command gets the intent that a sentence would give it."""
    new_dialog, last_call = ChatConversation.new_dialog, SCRIPTS[name].rpartition(" /")[2].partition(" | ")[0]

    def as_sentence(chat, *arguments):
        dialog = new_dialog(chat, *arguments)
        is_last = chat.incoming.text == f"/{last_call}" and dialog.command == name.partition(",")[0]
        return replace(dialog, intent=INSTEAD) if is_last else dialog

    async with mid_term() as course:
        if is_sentence:
            monkeypatch.setattr(ChatConversation, "new_dialog", as_sentence)
        card = (await course.play(SCRIPTS[name]))[-1]
        before = course.rows()
        reply = (await course.press(course.place.said[-1][0], answers(card)[0]))[-1]
        assert not (reply.refused or answers(reply)), reply.text.plain
        assert course.change_since(before) or name == "reveal"


@pytest.mark.parametrize(
    "script",
    [
        "alan: marked.tex /grade S5 1 See. | [Done]",
        "grace: doubtful.txt /upload Notes",
        'grace: final.txt /upload "Proofs: solutions"',
    ],
)
async def test_a_secret_gets_one_further_card_whose_main_button_keeps_it(script):
    async with mid_term() as course:
        question = (await course.play(script))[-1]
        chat = course.place.said[-1][0]
        card = (await course.press(chat, answers(question)[0]))[-1]
        main, anyway = card.buttons[0]
        assert (main.label, main.weight, anyway.weight) == (
            "Keep it private",
            Weight.PRIMARY,
            Weight.DANGEROUS,
        )
        assert not card.saved
        assert not (await course.play(f"{chat}: yes"))[-1].saved
        assert (await course.play(f"{chat}: [{anyway.label}]"))[-1].saved


async def test_the_card_of_a_sentence_shows_the_new_grade_and_the_colleagues():
    async with mid_term() as course:
        await course.play(GRADED)
        before = course.rows()
        (card,) = await course.play("alan: give ada 2 points for Diary")
        assert "Points: 4 → 2\nThis grade is now 4 / 5, by Grace" in card.text.plain
        assert [each.label for row in card.buttons for each in row][:2] == [
            "Save 2",
            "Cancel",
        ]
        assert not (card.refused or course.change_since(before))

        (card,) = await course.play("grace: /grade S6 5 replaces=v1\nalan: [Save 2]")
        assert "This grade is now 5 / 5, by Grace" in card.text.plain
        assert "Graded Ada · Diary: 2 / 5" in (await course.play("alan: yes"))[-1].text.plain


@pytest.mark.parametrize("line", ["no", "5", "hmm", "no, 3 points", "final.txt yes", "/pending | yes"])
async def test_no_other_line_below_that_card_overwrites(line):
    async with mid_term() as course:
        await course.play(GRADED)
        before = course.rows()
        await course.play(f"alan: give ada 2 points for Diary | {line}")
        assert not course.change_since(before)


async def test_that_card_can_be_corrected():
    async with mid_term() as course:
        await course.play(GRADED)
        (reply,) = await course.play("alan: give ada 2 points for Diary | no, 3 points | [Save 3]")
        assert "Graded Ada · Diary: 3 / 5" in reply.text.plain


@pytest.mark.parametrize("word", ["yes", "no"])
async def test_a_word_about_notifications_passes_no_warning(word):
    async with mid_term() as course:
        before = course.rows()
        card = (await course.play(f'grace: final.txt /upload "Proofs: solutions" | {word}'))[-1]
        assert "may be the solution of “Proofs”" in card.text.plain
        await course.play(f"grace: {word}")
        assert not course.change_since(before)


@pytest.mark.parametrize(
    "script",
    [
        "grace: upload a material | final.txt | [Publish silently]",
        "grace: final.txt upload this | [Publish silently]",
        "grace: raft.md | [Upload a material] | [Replaces] | [Publish and notify]",
        "grace: doubtful.txt /upload Raft | [Replaces] | [Publish and notify] | [Publish anyway]",
        f"{GRADED} | give ada 9 points for Diary | 2 | [Save 2]",
        "grace: /release S1 | /release S5 | /release | [Release]",
        "root: /newterm Spring 2027-02-15 | 2026-10-12 | [Confirm]\ngrace: final.txt /upload Notes",
    ],
    ids=[
        "file",
        "caption",
        "replacement",
        "with a warning",
        "points",
        "only one with drafts",
        "nobody to notify",
    ],
)
async def test_only_open_questions_are_asked_and_they_precede_the_card(script):
    async with mid_term() as course:
        assert (await course.play(script))[-1].saved


@pytest.mark.parametrize(
    ("title", "is_published"),
    [
        ("Solution concepts 2", True),
        ("Solutions and mixtures", True),
        ("Answers to your questions", True),
        ("Lecture 4: Keys", True),
        ("Solutions", False),
        ("Solution methods: answer key", False),
        ("Proofs: solution methods", False),
    ],
)
async def test_a_title_with_an_everyday_word_needs_no_yes_while_work_is_open(title, is_published):
    async with mid_term() as course:
        (reply,) = await course.play(f'grace: final.txt /upload "{title}" notify=no')
        assert reply.saved == is_published
