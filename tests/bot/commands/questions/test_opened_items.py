"""Questions about the assignment, the material or the feedback that a student has opened."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from datetime import timedelta
from pathlib import Path
from threading import Event

import pytest

from bot.client import AssignmentRules, ListSlice, NewMaterial
from lms_cluster.tutor_client.client import QuestionRejected
from protos.tutor_pb2 import GetLLMAnswerRequest, GetLLMAnswerResponse
from tests.bot.commands.questions.asking import (
    DUE,
    FEEDBACK,
    INSTRUCTIONS,
    ask_about_sourdough,
    client_of,
    instructor,
    reply_after,
)
from tests.bot.everybody import NOW, Conversations, conversations
from tests.query_client import Queries
from tests.solo.real_tutor import real_tutor
from tests.solo.tutor import WholeTutor
from tests.world import PEOPLE

pytestmark = pytest.mark.slow

Requests = list[GetLLMAnswerRequest]


@asynccontextmanager
async def bakery(folder: Path) -> AsyncIterator[tuple[Conversations, Requests]]:
    """Ada has feedback on A1, and has asked about sourdough. Also yields the requests to the tutor."""
    requests: Requests = []

    def respond(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        requests.append(request)
        return real_tutor.respond(request)

    async with conversations(folder, WholeTutor(respond)) as everybody:
        alan, ada = await instructor(everybody), await client_of(everybody, "ada")
        await alan.add_assignment("set-loaves", "Loaves", INSTRUCTIONS, 10, DUE)
        await alan.add_assignment("set-rolls", "Rolls", "", 10, DUE + timedelta(days=1))
        await ada.submit("ada-submits", "A1", "A loaf.", ())
        await alan.put_grade("grade-ada", "S1", 7, FEEDBACK, 0, release=True)
        await ask_about_sourdough(everybody)
        yield everybody, requests


async def test_a_pronoun_means_the_opened_item_until_a_new_subject(tmp_path: Path) -> None:
    async with bakery(tmp_path) as (everybody, requests):
        assert "two pages" in await reply_after(everybody, "/assignments A1", "how long should it be")
        assert "SECRET" not in str(requests)
        await everybody.press("ada", "Ask the instructor")
        await everybody.hears("grace", "Asked about Loaves")
        due = await reply_after(everybody, "when is it due")
        assert "Loaves" in due
        assert "Rolls" not in due
        assert "wild yeast" in await reply_after(everybody, "/ask tutor what is sourdough")
        assert "twelve hours" in await reply_after(everybody, "/ask tutor how many hours does it need")
        assert not requests[-1].opened.passages
        assert "nothing about this in Rolls" in await reply_after(
            everybody, "/assignments A2", "how long should it be"
        )
        assert "wild yeast" in await reply_after(everybody, "/materials M1", "/ask tutor what is this about")


async def test_the_next_user_of_a_chat_has_nothing_open(tmp_path: Path) -> None:
    async with bakery(tmp_path) as (everybody, requests):
        await reply_after(everybody, "/assignments A1", "/logout", "/login linus", PEOPLE["linus"].password)
        await reply_after(everybody, "/ask tutor how long should it be")
        assert [len(each.opened.passages) for each in requests] == [0, 0]


async def test_feedback_reaches_no_instructor_under_a_pseudonym(tmp_path: Path) -> None:
    async with bakery(tmp_path) as (everybody, _):
        assert FEEDBACK in await reply_after(everybody, "/grades A1", "/ask tutor what does this mean")
        assert FEEDBACK in await reply_after(everybody, "/ask tutor why is a crumb gummy")
        await reply_after(everybody, "/ask tutor more")
        for id_ in ("Q2", "Q3", "Q4"):
            assert "would show who you are" in await reply_after(
                everybody, "/cancel", f"/followup {id_} Why?"
            )
        assert "would show who you are" in await reply_after(everybody, "/cancel", "/rate Q2 wrong")
        await reply_after(everybody, "/cancel", "/ask tutor what is sourdough", "/ask tutor example pls")
        await everybody.press("ada", "Pass this conversation")
        await everybody.say("ada", "yes")
        alan = await instructor(everybody)
        read = [await Queries(alan).query(each.id) for each in await Queries(alan).queries()]
        assert [each.id for each in read] == ["Q1", "Q5", "Q6"]
        assert "gummy" not in str(read)
        assert not (await alan.gaps_part(ListSlice(0, 10))).items


async def test_a_message_about_feedback_is_no_request_to_study(tmp_path: Path) -> None:
    async with bakery(tmp_path) as (everybody, _):
        for message in (
            "I don't understand the comment on question 2",
            "is that wrong? I wrote 180 degrees",
        ):
            assert FEEDBACK in await reply_after(everybody, "/grades A1", f"/ask tutor {message}")
        assert [each.id for each in await Queries(await instructor(everybody)).queries()] == ["Q1"]


async def test_a_question_that_is_passed_on_early_is_answered_without_the_feedback(tmp_path: Path) -> None:
    async with bakery(tmp_path) as (everybody, _):
        ada, alan = await client_of(everybody, "ada"), await instructor(everybody)
        everybody.classroom.set_tutor(None)
        await ada.ask_tutor("ask-early", "what does this mean", opened_id="S1")
        await Queries(ada).follow_up("pass-it-on", "Q2", "")
        everybody.classroom.set_tutor(real_tutor)
        await everybody.hears("ada", "what does this mean")
        read = await Queries(alan).query("Q2")
        assert read.answers
        assert "gummy" not in str(read)
        assert "S1" not in str(read)


@pytest.mark.parametrize("is_rejected", [False, True])
async def test_a_question_about_feedback_leads_to_a_personal_message(
    tmp_path: Path, is_rejected: bool
) -> None:
    def reject(_: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        raise QuestionRejected("too long")

    async with bakery(tmp_path) as (everybody, _):
        if is_rejected:
            everybody.classroom.set_tutor(WholeTutor(reject))
        shown = await reply_after(everybody, "/grades A1", "/ask tutor what does this mean")
        assert ("cannot answer" if is_rejected else FEEDBACK) in shown
        alan = await instructor(everybody)
        assert [each.id for each in await Queries(alan).queries()] == ["Q1"]
        await everybody.press("ada", "Write to an instructor")
        await everybody.say("ada", "Why was my oven too cold?")
        await everybody.say("ada", "yes")
        sent = await Queries(alan).query("Q3")
        assert (sent.text, bool(sent.student)) == ("Why was my oven too cold?", True)


async def test_a_turn_that_is_passed_on_meanwhile_repeats_no_earlier_turn_on_feedback(tmp_path: Path) -> None:
    is_asked, is_passed_on = Event(), Event()

    def repeat(request: GetLLMAnswerRequest) -> GetLLMAnswerResponse:
        """As a model that explains in its own words may."""
        is_asked.set()
        is_passed_on.wait(60)
        earlier = [turn.query for turn in request.conversation.turns]
        return GetLLMAnswerResponse(answer=f"You asked {earlier}.", continues=bool(earlier))

    async with bakery(tmp_path) as (everybody, _):
        ada, alan = await client_of(everybody, "ada"), await instructor(everybody)
        await reply_after(everybody, "/grades A1", "/ask tutor why is a crumb gummy")
        everybody.classroom.set_tutor(WholeTutor(repeat, in_thread=True))
        await ada.ask_tutor("ask-again", "why", opened_id="S1")
        assert await asyncio.to_thread(is_asked.wait, 60)
        await Queries(ada).follow_up("pass-it-on", "Q3", "")
        is_passed_on.set()
        await everybody.hears("ada", "You asked")
        assert "gummy" not in str(await Queries(alan).query("Q3"))


async def test_the_tutor_gets_nothing_that_the_student_may_not_read(tmp_path: Path) -> None:
    async with bakery(tmp_path) as (everybody, requests):
        linus, alan = await client_of(everybody, "linus"), await instructor(everybody)
        await linus.submit("linus-submits", "A1", "A bun.", ())
        await alan.put_grade("grade-linus", "S2", 5, "A SECRET draft.", 0)
        later = AssignmentRules(opens=NOW + timedelta(days=1))
        await alan.add_assignment("set-exam", "Exam", "A SECRET task.", 10, DUE, later)
        file = await alan.upload("key.md", "text/markdown", b"A SECRET key.")
        await alan.approving([file.sha256]).post(
            "upload-key", NewMaterial(title="Key", file=file, unquotable=True)
        )
        await everybody.sign_in("linus")
        for number, id_ in enumerate(("S1", "S2", "A3", "M2", "M9", "Q1", "A" + "9" * 25)):
            text = f"what is this, try {number}"
            await linus.ask_tutor(f"linus-asks-{number}", text, opened_id=id_)
            await everybody.hears("linus", text)
        assert len(requests) == 8
        assert "SECRET" not in str(requests)
        assert "gummy" not in str(requests)
