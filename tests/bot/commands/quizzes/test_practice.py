"""/quiz practice."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from datetime import UTC, datetime
from pathlib import Path

import pytest

from bot.client import Material, NewMaterial, Placement
from bot.commands.quizzes.draft import GAP, definition_questions
from bot.commands.quizzes.practice import Round
from bot.commands.quizzes.practice_questions import exercises_of
from bot.core.command import BadValue
from bot.core.messages import Reply
from tests.bot.commands.chatting import Chat

MATERIALS = Path(__file__).parents[4] / "demo" / "soils" / "materials"
ChatOf = Callable[[str], Awaitable[Chat]]


async def publish(grace: Chat, title: str, name: str) -> None:
    file = await grace.lms.upload(name, "text/markdown", (MATERIALS / name).read_bytes())
    await grace.lms.add_material(name, NewMaterial(title=title, file=file))


def round_of(reply: Reply) -> Round:
    return Round.parse((reply.next_message or "").partition("round=")[2])


async def test_a_round_on_a_topic_shows_sources_counts_right_answers_and_saves_nothing(chat: ChatOf) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    with pytest.raises(BadValue, match="no sentences"):
        await ada.run("quiz", assignment="practice")
    await publish(grace, "Below ground", "04-groundwater.md")
    await publish(grace, "Rain", "03-rain-infiltration-and-runoff.md")
    with pytest.raises(BadValue, match="nothing to practise"):
        await ada.run("quiz", assignment="practice", answer="volcanoes")
    reply = await ada.run("quiz", assignment="practice", answer="aquifers")
    assert "Below ground" in reply.text.plain
    with pytest.raises(BadValue):
        await ada.run("quiz", assignment="practice", round=round_of(reply), answer="what is due")
    questions = [each.question for each in exercises_of(await ada.lms.material("M1"))]
    for number, place in enumerate(round_of(reply).questions):
        question = questions[place]
        assert question.text in reply.text.plain
        choice = (question.right[0] + (number == 0)) % len(question.choices)
        reply = await ada.run("quiz", assignment="practice", round=round_of(reply), answer="abcd"[choice])
        assert question.explanation in reply.text.plain
        assert not reply.saved
    assert "2 of 3 right" in reply.text.plain
    assert reply.next_message == ""
    stale = await ada.run("quiz", assignment="practice", round=Round("M1", "0000", (999,)), answer="a")
    assert "has changed" in stale.text.plain


async def test_a_round_keeps_to_its_topic_gives_a_hint_and_returns_to_a_mistake(chat: ChatOf) -> None:
    grace, ada = await chat("grace"), await chat("ada")
    await publish(grace, "Below ground", "04-groundwater.md")
    await publish(grace, "Rain", "03-rain-infiltration-and-runoff.md")
    exercises = exercises_of(await ada.lms.material("M1"))
    first = round_of(await ada.run("quiz", assignment="practice", answer="aquifers"))
    assert all("aquifer" in exercises[at].sentence for at in first.questions)
    question = exercises[first.questions[0]].question
    right, wrong = question.right[0], int(not question.right[0])
    hinted = await ada.run("quiz", assignment="practice", round=first, answer="a hint please")
    left = [each for each in question.choices if f"“{each}”" in hinted.text.plain]
    assert (round_of(hinted), len(left), question.choices[right] in left) == (first, 2, True)
    await ada.run("quiz", assignment="practice", round=first, answer="abcd"[wrong])
    assert round_of(await ada.run("quiz", assignment="practice", answer="runoff")).material_id == "M2"
    later = await ada.run("quiz", assignment="practice")
    assert (question.text in later.text.plain, "missed before" in later.text.plain) == (True, True)
    await ada.run("quiz", assignment="practice", round=round_of(later), answer="abcd"[right])
    assert "missed before" not in (await ada.run("quiz", assignment="practice")).text.plain


@pytest.mark.parametrize("word", ["M1", "M1/abcd/1-2/2/0", "M1/abcd/1-2/0/1", "A1/abcd/1/0/0"])
def test_a_round_that_no_button_has_is_refused(word: str) -> None:
    with pytest.raises(BadValue):
        Round.parse(word)


def test_no_question_gives_its_answer_away() -> None:
    questions = [
        each for page in MATERIALS.iterdir() for each in definition_questions("", page.read_text(), 100)
    ]
    assert len(questions) > 20
    for each in questions:
        assert each.text.startswith(GAP)
        assert not any(choice.casefold() in each.text.casefold() for choice in each.choices)


async def test_the_topic_is_not_the_first_answer(chat: ChatOf) -> None:
    await publish(await chat("grace"), "Below ground", "04-groundwater.md")
    ada = await chat("ada")
    questions = [each.question for each in exercises_of(await ada.lms.material("M1"))]
    first = questions[round_of(await ada.run("quiz", assignment="practice", answer="aquifer")).questions[0]]
    assert "aquifer" not in first.choices[first.right[0]].lower()


def test_a_sentence_with_a_direction_is_asked_for_it() -> None:
    text = "The dough needs a long rest in the bowl. The volume of the dough increases in a warm room. " * 2
    material = Material(
        id="M1",
        title="Bread",
        published_at=datetime(2026, 1, 1, tzinfo=UTC),
        text=text,
        placement=Placement(),
    )
    assert "increases" in [each.question.choices[each.question.right[0]] for each in exercises_of(material)]
