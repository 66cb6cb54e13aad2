"""The button "Explain", while the model server is slow or busy."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from bot.commands.questions import explanations
from protos.tutor_pb2 import Context, GetLLMAnswerRequest, Passage
from tests.bot.commands.questions.asking import last_reply
from tests.bot.everybody import bot_of
from tests.solo.model_server import OWN_WORDS, with_model
from tests.waiting import eventually

pytestmark = pytest.mark.slow


async def test_a_busy_or_slow_server_costs_only_the_explanation(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with with_model(tmp_path) as course, bot_of(course.classroom, tmp_path / "bot.db") as everybody:
        await course.prepare()
        await everybody.sign_in("ada", "grace")
        await everybody.say("ada", "/ask tutor what is sourdough")
        await everybody.press("ada", "Explain")
        assert "Questions go to the model large" in last_reply(everybody, "ada")
        assert not course.classroom.kinds["record_explanation"]

        course.model.statuses = [(429, {"Retry-After": "60"})]
        await everybody.press("ada", "Send and explain")
        await everybody.hears("ada", "does not count")

        monkeypatch.setattr(explanations, "REPLY_SECONDS", 0)
        course.model.loaded.clear()
        await everybody.press("ada", "Explain")
        await eventually(lambda: len(course.model.asked) == 2)
        await everybody.say("ada", "/ask tutor what is the crust of a loaf")
        assert "brown outside" in last_reply(everybody, "ada")
        context = Context(passages=[Passage(text="The crust is the brown outside of a loaf.", score=1)])
        assert (
            await course.tutor.answer(
                GetLLMAnswerRequest(query_id="Q9", query="What is the crust?", context=context)
            )
        ).sources

        course.model.loaded.set()
        await everybody.hears("ada", f"compare it with the quotes:\n{OWN_WORDS}\nExplanations left: 1")
        assert sum("does not count" in each.text.plain for each in everybody.told("ada")) == 1
        for reader in ("ada", "grace"):
            await everybody.say(reader, "/questions Q1")
            assert "wild yeast" in (shown := last_reply(everybody, reader))
            assert (OWN_WORDS in shown) == (reader == "ada")


async def test_a_filtered_text_is_not_shown_and_the_filter_is_named(tmp_path: Path) -> None:
    async with with_model(tmp_path) as course, bot_of(course.classroom, tmp_path / "bot.db") as everybody:
        await course.prepare()
        await everybody.sign_in("ada")
        await everybody.say("ada", "/ask tutor what is sourdough")
        await everybody.press("ada", "Explain")
        course.model.finish_reason = "content_filter"
        await everybody.press("ada", "Send and explain")
        await everybody.hears("ada", "may have filtered the text")
        assert not any(OWN_WORDS in each.text.plain for each in everybody.told("ada"))


async def test_by_default_each_answer_is_explained_once_the_student_has_agreed(tmp_path: Path) -> None:
    async with with_model(tmp_path) as course, bot_of(course.classroom, tmp_path / "bot.db") as everybody:
        await course.prepare()
        await everybody.sign_in("ada", "grace")
        await everybody.say("grace", "/tutor")
        await everybody.press("grace", "Explain every answer")
        due = datetime.now(UTC) + timedelta(days=7)
        await course.client_of("alan").add_assignment("set-loaves", "Loaves", "Weigh a loaf of rye.", 10, due)
        await everybody.say("ada", "/ask tutor what is sourdough")
        await everybody.press("ada", "Explain")
        assert "each of your questions" in last_reply(everybody, "ada")
        assert "Only for this question" in [
            each.label for row in everybody.told("ada")[-1].buttons for each in row
        ]
        assert not course.model.asked
        await everybody.press("ada", "Send and explain")
        await everybody.hears("ada", "Explanations left: 1")
        await everybody.say("ada", "/ask tutor what is the crust of a loaf")
        await everybody.hears("ada", "Explanations left: 0")
        for words in ("Student: what is sourdough", "Answer any other question", "Loaves: (1) Weigh a loaf"):
            assert words in course.model.prompts[-1]


async def test_a_student_takes_back_the_agreement_for_every_answer(tmp_path: Path) -> None:
    async with with_model(tmp_path) as course, bot_of(course.classroom, tmp_path / "bot.db") as everybody:
        await course.prepare()
        await everybody.sign_in("ada", "grace")
        await everybody.say("grace", "/tutor")
        await everybody.press("grace", "Explain every answer")
        await everybody.say("ada", "/ask tutor what is sourdough")
        await everybody.press("ada", "Explain")
        await everybody.press("ada", "Send and explain")
        await everybody.hears("ada", "Explanations left: 1")
        await everybody.press("ada", "Explain only on request")
        assert "only when you press Explain" in last_reply(everybody, "ada")
        await everybody.say("ada", "/ask tutor what is the crust of a loaf")
        await everybody.press("ada", "Explain")
        assert "Send your question to a language model?" in last_reply(everybody, "ada")
        assert course.model.prompts[-1].endswith("what is sourdough")
