"""Explanations by a model server, from the chat to the prompt and back."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path

import pytest

from bot.client import AssignmentRules, NewExtension, NewMaterialWithdrawal
from lms_cluster.classroom.questions.explanations import explaining_for
from protos.tutor_pb2 import GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.bot.commands.questions.asking import (
    DUE,
    FEEDBACK,
    INSTRUCTIONS,
    ask_about_sourdough,
    client_of,
    instructor,
    last_reply,
    reply_after,
)
from tests.bot.everybody import NOW, Conversations, conversations
from tests.query_client import Queries
from tests.solo.tutor import WholeTutor
from tests.tutor.chat_server import ChatServer
from tutor.backends.openai import OpenAIBackend
from tutor.cancellation import Stop
from tutor.explaining import HINTS_ONLY, ExplainingPipeline
from tutor.service import codec

pytestmark = pytest.mark.slow

OWN_WORDS = "Tiny creatures blow it up."
QUOTE = "A loaf needs about twelve hours."
CODE = "def rise(u):\n    if u > 1\n        return u"


@asynccontextmanager
async def explained(folder: Path) -> AsyncIterator[tuple[Conversations, ChatServer]]:
    """Ada has asked about sourdough."""
    async with ChatServer() as model:
        model.reply = f"{OWN_WORDS}\n> {QUOTE}\n> A loaf needs about two hours."
        backend = OpenAIBackend(model.url, "large")
        pipeline = ExplainingPipeline(backend)

        def respond(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
            assert not codec.violations(request)
            question = codec.question(request)
            answer = pipeline.answer(question, Stop())
            return codec.response(request.query_id, answer, question, pipeline.model)

        async with conversations(folder, WholeTutor(respond, in_thread=True)) as everybody:
            await ask_about_sourdough(everybody)
            yield everybody, model


async def test_an_explanation_is_marked_has_verified_quotes_and_reaches_no_classmate(tmp_path: Path) -> None:
    async with explained(tmp_path) as (everybody, model):
        shown = last_reply(everybody, "ada")
        assert f"language model; it may be wrong:\n{OWN_WORDS}\n\nQuoted from the course:" in shown
        assert QUOTE in shown
        assert "two hours" not in shown
        alan = await instructor(everybody)
        await Queries(alan).endorse("endorse-first", "Q1")
        assert not await alan.faq()
        await everybody.sign_in("linus")
        await everybody.say("linus", "/ask tutor what is sourdough")
        assert len(model.prompts) == 2
        assert OWN_WORDS not in model.prompts[-1]


async def test_the_model_gets_code_as_typed_and_the_conversation_until_a_new_subject(tmp_path: Path) -> None:
    async with explained(tmp_path) as (everybody, model):
        await reply_after(everybody, f"/ask tutor why does my code fail\n{CODE}")
        assert model.prompts[-1].endswith(CODE)
        await reply_after(everybody, "/ask tutor Welche winzigen Wesen meinst du?")
        assert CODE in model.prompts[-1]
        assert f"You: {OWN_WORDS}" in model.prompts[-1]
        await reply_after(everybody, "/ask tutor what is the crust of a loaf")
        assert OWN_WORDS not in model.prompts[-1]
        # A reply that knows earlier turns would show the staff that they have the same asker.
        for_staff = await Queries(await instructor(everybody)).queries()
        assert {each.id for each in for_staff} == {"Q1", "Q4"}


async def test_the_model_is_told_to_give_hints_while_an_assignment_is_open(tmp_path: Path) -> None:
    async with explained(tmp_path) as (everybody, model):
        assert HINTS_ONLY not in model.prompts[-1]
        await (await instructor(everybody)).add_assignment("set-loaves", "Loaves", INSTRUCTIONS, 10, DUE)
        for speaker, value, hints in (("ada", "off", True), ("grace", "off", False), ("grace", "on", True)):
            await everybody.say(speaker, f"/tutor protect={value}")
            await reply_after(everybody, "/ask tutor what is the crust")
            assert (HINTS_ONLY in model.prompts[-1]) == hints
        await everybody.say("grace", "/tutor hint")
        shown = await reply_after(everybody, "/ask tutor what is sourdough")
        assert "Sourdough" in shown
        assert OWN_WORDS not in shown


async def test_hints_last_from_the_opening_until_the_last_deadline_of_anybody(tmp_path: Path) -> None:
    async with explained(tmp_path) as (everybody, _):
        days = [NOW + timedelta(days=number) for number in range(8)]

        def days_with_hints() -> list[int]:
            with everybody.classroom.reading():
                rules = [explaining_for("Q1", int(day.timestamp() * 1000)) for day in days]
            return [number for number, each in enumerate(rules) if each.hints_only]

        alan = await instructor(everybody)
        dates = AssignmentRules(opens=days[1], cutoff=days[3])
        await alan.add_assignment("set-loaves", "Loaves", INSTRUCTIONS, 10, days[2], rules=dates)
        assert days_with_hints() == [1, 2, 3]
        await alan.post("extend-linus", NewExtension(assignment_id="A1", student="linus", due=days[5]))
        assert days_with_hints() == [1, 2, 3, 4, 5]
        for line in ("/changeassignment A1 cutoff=none late=10%/day", "/latedays 1"):
            await everybody.say("grace", line)
            await everybody.say("grace", "yes")
        assert days_with_hints() == [1, 2, 3, 4, 5, 6]


async def test_a_prompt_has_no_feedback_and_nothing_that_the_student_may_not_read(tmp_path: Path) -> None:
    async with explained(tmp_path) as (everybody, model):
        alan, ada = await instructor(everybody), await client_of(everybody, "ada")
        await alan.add_assignment("set-loaves", "Loaves", INSTRUCTIONS, 10, DUE)
        later = AssignmentRules(opens=NOW + timedelta(days=1))
        await alan.add_assignment("set-rolls", "Rolls", "SECRET rolls.", 10, DUE, rules=later)
        await ada.submit("ada-submits", "A1", "A SECRET loaf.", ())
        await alan.put_grade("grade-ada", "S1", 7, FEEDBACK, 0, release=True)
        await alan.post("withdraw-bread", NewMaterialWithdrawal(material_id="M1"))
        model.asked.clear()
        model.reply = "Think about it."
        await reply_after(everybody, "/ask tutor tell me more about sourdough")
        assert model.reply in await reply_after(
            everybody, "/assignments A1", "/ask tutor how long should it be"
        )
        assert "two pages" in model.prompts[-1]
        await reply_after(everybody, "/assignments A2", "/ask tutor what is this about")
        assert "gummy" in await reply_after(everybody, "/grades A1", "/ask tutor what does my feedback mean")
        await reply_after(everybody, f"/ask tutor why does my code fail\n{CODE}")
        for words in ("SECRET", "gummy", "wild yeast", OWN_WORDS):
            assert words not in "".join(model.prompts)
