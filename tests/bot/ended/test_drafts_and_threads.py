"""A closed assignment or thread does not get the questions that follow."""

import pytest
import pytest_asyncio

from tests.bot.ended.conftest import in_any_service

pytestmark = pytest.mark.slow

QUESTION, SENTENCE = "explain how a leader is elected", "That server votes only once in a term."


@pytest_asyncio.fixture
async def draft(ada, grace, clock):
    """Its assignment closes in half an hour."""
    await grace.say("/newassignment Essay 20 +1h cutoff=+1h Do it.")
    await grace.press("Confirm")
    clock.skip(minutes=30)
    await ada.say("/submit Essay My first part.")


@pytest.mark.parametrize("is_withdrawn", [False, True])
@in_any_service
async def test_a_draft_takes_no_question_after_its_end(ada, grace, draft, clock, classroom, is_withdrawn):
    if is_withdrawn:
        await grace.say("/withdrawassignment Essay")
        await grace.press("1")
    else:
        clock.skip(minutes=40)
    await ada.say(QUESTION)
    await ada.say("explain quorums")
    assert classroom.kinds["ask"] == 2
    asked = await ada.say(SENTENCE)
    assert "My first part." in asked
    assert QUESTION not in asked


async def test_a_sentence_that_was_being_typed_stays_for_an_extension(ada, grace, draft, clock):
    clock.skip(minutes=32)
    await ada.say(SENTENCE)
    await grace.say("/extend Essay ada +2d")
    await grace.press("Confirm")
    assert SENTENCE in await ada.say("/submit Essay")


@pytest.mark.parametrize("service", ["telegram"])
async def test_a_draft_takes_any_line_that_was_sent_in_time(ada, draft, clock, classroom):
    sent = clock()
    clock.skip(minutes=40)
    assert QUESTION in await ada.say(QUESTION, sent=sent)
    assert not classroom.kinds["ask"]


@in_any_service
async def test_a_closed_thread_invites_no_reply(ada, grace, classroom):
    await ada.say("/post Why do herons wade?")
    await ada.press("Send")
    await grace.say("/answer Q1 For fish.")
    await ada.say("/questions Q1")
    await grace.say("/thread Q1 close")
    assert "as a reply" not in await ada.say(QUESTION)
    assert classroom.kinds["ask"] == 1
    assert "is closed" in await ada.say("/followup Q1 And at night?")
