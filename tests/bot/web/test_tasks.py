"""The replies to a request say where it began."""

import pytest

from tests.bot.web.client import Refused, text_of
from tests.bot.web.forms import TASK, begin
from tests.bot.web.room import Room, announce, set_assignment

pytestmark = pytest.mark.slow


async def test_each_question_names_its_task_its_title_and_its_fields(room: Room) -> None:
    grace, ada, root = [await room.open(name) for name in ("grace", "ada", "root")]
    await set_assignment(grace)
    place = (await ada.act("assignments", {"item": "A1"}))["result"]
    assert {"label": "Ask for more time", "data": "moretime:A1"} in place["buttons"]
    for page, press, title, text, takes_files in [
        (ada, "team:A1", "Form a team", "text", False),
        (ada, "moretime:A1", "Ask for more time", "line", False),
        (root, "importusers", "Import a roster", "", True),
    ]:
        question = await begin(page, press)
        prompt = page.chat["prompt"]
        assert (question["task"]["id"], question["task"]["title"]) == (TASK, title)
        assert (prompt["message"], prompt["text"], prompt["files"]) == (question["id"], text, takes_files)
        assert (await begin(page, prompt["cancel"]))["task"]["isCancelled"]
        assert page.chat["prompt"] is None


async def test_the_end_of_one_form_is_no_part_of_the_next(room: Room) -> None:
    grace = await room.open("grace")
    await begin(grace, "newassignment")
    form = await begin(grace, "announce")
    (remark,) = (each for each in grace.messages.values() if "Cancelled" in text_of(each))
    assert (remark["task"], form["task"]["id"]) == (None, TASK)


@pytest.mark.parametrize("opener", ["letters", "letters:change=scale"])
async def test_a_form_is_not_cancelled_by_its_own_shortcut(room: Room, opener: str) -> None:
    grace = await room.open("grace")
    await begin(grace, opener)
    assert "Use these letter grades?" in text_of(await begin(grace, "letters:standard"))
    assert not any("Cancelled" in text_of(each) for each in grace.messages.values())


async def test_a_draft_that_another_device_has_changed_stays_in_its_task(room: Room) -> None:
    await set_assignment(await room.open("grace"))
    laptop, adapter = await room.open("ada"), room.served.adapter
    (chat,) = (chat for chat in adapter.store.chats() if adapter.store.username(chat) == "ada")
    await laptop.say("/submit A1 From the laptop.", task=TASK, blocks=True)
    phone = await room.open("ada")
    await begin(phone, "submit:A1")
    assert "From the laptop." in text_of(await phone.say("From the phone.", blocks=True))
    await adapter.attempts.refresh(chat)
    assert (await laptop.shows("From the phone."))["task"]["id"] == TASK


async def test_a_task_survives_a_restart_and_gets_no_other_message(room: Room) -> None:
    grace, ada = await room.open("grace"), await room.open("ada")
    await set_assignment(grace)
    question = await begin(ada, "submit:A1")
    await room.restart()
    await ada.load()
    assert ada.messages[ada.chat["prompt"]["message"]]["task"] == question["task"]
    assert ada.chat["prompt"]["cancel"] == "", "closing the task must not delete the draft"
    await announce(grace, "No lecture today.")
    assert (await ada.shows("No lecture today."))["task"] is None
    assert (await ada.say("/whoami"))["task"] is None
    with pytest.raises(Refused, match="400"):
        await ada.post(press="help", task="short")
