"""A text reaches only the recipient that the user has open, and a sent request can be withdrawn."""

from unittest.mock import patch

import pytest

from bot.core.declarations.understanding import Reading, Sense
from bot.understanding.intents import intents
from tests.understanding.course import Course
from tests.understanding.measure import MISREAD

pytestmark = pytest.mark.slow


async def test_another_command_ends_a_question_for_a_text_and_a_button_continues_it(course: Course) -> None:
    people = {name: await course.sign_in(name) for name in ("amara", "okonkwo")}
    for name, line, recipient in (
        ("amara", "/regrade A1", "Regrade request for Clocks on paper"),
        ("amara", "/ask instructor", "Question for the instructors"),
        ("amara", "/personal", "To the instructors, under your name"),
        ("amara", "/followup Q2", "Reply to “Is the exam open book?”"),
        ("okonkwo", "/announce", "Announcement"),
        ("okonkwo", "/answer Q1", "Answer to “Are handwritten diagrams accepted?”"),
        ("okonkwo", "/resolve R1 close=no", "Answer to "),
    ):
        person = people[name]
        await person.say(line)
        begun = person.state.dialog
        course.saved.clear()
        assert (await person.say("/materials")).startswith(f"Stopped: {recipient}")
        assert person.state.dialog is None
        await person.press("Continue")
        assert (person.state.dialog.words, person.state.dialog.asking) == (begun.words, begun.asking)
        assert course.saved == []
        await person.say("/cancel")


async def test_each_receipt_withdraws_its_request(course: Course) -> None:
    amara, okonkwo = await course.sign_in("amara"), await course.sign_in("okonkwo")
    for line, label, listing in (
        ("/regrade A1 A mistake.", "Withdraw the request", "/regrades"),
        ("/moretime A3 2026-11-20 A mistake.", "Withdraw the request", "/inbox"),
        ("/ask instructor A mistake?", "Withdraw the question", "/inbox"),
        ("/followup Q3 A mistake?", "Withdraw the question", "/inbox"),
        ("/personal A mistake.", "Withdraw the message", "/inbox"),
    ) * 2:
        before = await okonkwo.say(listing)
        if "[Send]" in await amara.say(line):
            await amara.press("Send")
        assert await okonkwo.say(listing) != before, line
        assert "withdr" in (await amara.press(label)).lower(), line
        assert await okonkwo.say(listing) == before, line


async def test_a_sentence_without_its_value_gets_a_question_and_no_card(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    replies = {}
    for intent in intents().values():
        template = intent.templates[0] if intent.saves else None
        if template and course.registry.commands[template.command].args and not template.fixed_words:
            reading = Reading(Sense.COMMAND, 1, intent.name, intent.label, template.command)
            with patch("bot.understanding.reader.Reader.read", return_value=reading):
                replies[intent.name] = await okonkwo.say("do that")
            await okonkwo.say("/cancel")
    bare = [name for name, each in replies.items() if each == f"{intents()[name].label}? [Confirm] [Cancel]"]
    assert bare == ["gradenext", "invite"]  # they need no value to begin
    assert replies["correctgrades"] == "Correct the scores? This cannot be undone. [Confirm] [Cancel]"
    assert replies["change_settings.zone"].startswith("Which time zone?")


async def test_a_time_zone_is_found_by_its_city(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "America/New_York" in await amara.say("I live in New York, use my time zone")
    await amara.say("/cancel")
    await amara.say("I am in Berlin, show times in my time zone")
    await amara.press("Confirm")
    assert amara.state.settings.time_zone == "Europe/Berlin"


@MISREAD
async def test_a_city_alone_means_the_time_zone(course: Course) -> None:
    amara = await course.sign_in("amara")
    assert "Africa/Nairobi" in await amara.say("change my settings, I am in Nairobi")


async def test_a_sentence_that_would_change_nothing_gets_no_card(course: Course) -> None:
    okonkwo = await course.sign_in("okonkwo")
    before = okonkwo.state.settings
    for sentence, words in (
        ("switch to English", "Settings of this chat"),
        ("turn notifications on", "Settings of this chat"),
        ("approve all requests", ("There are no requests to join", "No requests for more time")),
    ):
        assert (await okonkwo.say(sentence)).startswith(words)
        assert (okonkwo.state.dialog, okonkwo.state.settings) == (None, before)
    await okonkwo.say("/settings language=de")
    await okonkwo.say("switch to English")
    assert okonkwo.state.settings.language == "de"
    await okonkwo.press("Bestätigen")
    assert okonkwo.state.settings.language == "en"


async def test_a_sentence_withdraws_a_request_for_more_time(course: Course) -> None:
    amara = await course.sign_in("amara")
    await amara.say("/moretime A3 2026-11-20 A mistake.")
    await amara.press("Send")
    assert (await amara.say("cancel my extension request")).startswith("Withdraw the request?")
    assert "withdr" in (await amara.press("Confirm")).lower()
