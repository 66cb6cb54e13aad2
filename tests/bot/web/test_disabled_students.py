"""Staff learn before sending that a disabled student will not read their words."""

import json
from uuid import uuid4

import pytest

from bot.client import NewDisabling, NewRegrade, Regrade, Thread
from tests.bot.web.client import text_of
from tests.bot.web.panels import posts, result
from tests.bot.web.room import set_assignment
from tests.world import sign_in

pytestmark = pytest.mark.slow

NOT_READ = "disabled, so they will not read your"


async def set_disabled(room, *usernames: str, is_disabled: bool = True) -> None:
    root = room.classroom.client.as_user(await sign_in(room.classroom.client, "root"))
    for username in usernames:
        await root.post(uuid4().hex, NewDisabling(username=username, disabled=is_disabled))


async def test_the_card_of_a_message_names_its_disabled_students(room) -> None:
    grace = await room.open("grace")
    await set_disabled(room, "ada", "edsger")
    assert f"account of Ada is {NOT_READ}" in text_of(await grace.say("/message ada Hello."))
    await grace.press("Cancel")
    card = text_of(await grace.say("/message ada,linus,edsger Hello."))
    assert f"accounts of Ada, Edsger are {NOT_READ}" in card
    await grace.press("Cancel")
    assert NOT_READ not in text_of(await grace.say("/message linus Hello."))


@pytest.mark.parametrize("audience", ["class", "staff", "instructors"])
async def test_a_reply_in_a_named_thread_asks_first(room, audience: str) -> None:
    ada, linus, grace = [await room.open(name) for name in ("ada", "linus", "grace")]
    await result(ada, "start_thread", text="Why?", audience=audience, named=True)
    await set_disabled(room, "ada")
    assert NOT_READ in (await result(grace, "thread", thread="Q1"))["replyWarning"]
    assert NOT_READ not in json.dumps(await linus.act("thread", {"thread": "Q1"}))
    assert NOT_READ in text_of(await grace.say("/questions Q1"))
    assert NOT_READ in text_of(await grace.say("/answer Q1 Because.", blocks=True))
    assert await posts(grace) == ["Why?"]
    assert "is notified" not in text_of(await grace.press("Confirm"))
    assert await posts(grace) == ["Why?", "Because."]
    await set_disabled(room, "ada", is_disabled=False)
    assert not (await result(grace, "thread", thread="Q1"))["replyWarning"]


@pytest.mark.parametrize("audience", ["class", "staff"])
async def test_a_thread_under_a_pseudonym_does_not_show_that_its_asker_is_disabled(
    room, audience: str
) -> None:
    ada, grace = await room.open("ada"), await room.open("grace")
    await result(ada, "start_thread", text="Why?", audience=audience, named=False)
    await result(ada, "start_thread", text="I am ill.", audience="instructors")
    await set_disabled(room, "ada")
    staff = room.classroom.client.as_user(await sign_in(room.classroom.client, "grace"))
    assert [(await staff.get(Thread, each)).student_disabled for each in ("Q1", "Q2")] == [False, True]
    assert NOT_READ not in text_of(await grace.say("/answer Q1 Because.", blocks=True))


async def test_a_reply_to_a_regrade_request_asks_first(room) -> None:
    client, grace = room.classroom.client, await room.open("grace")
    await set_assignment(grace)
    ada, staff = [client.as_user(await sign_in(client, name)) for name in ("ada", "grace")]
    await ada.submit(uuid4().hex, "A1", "Mine.", ())
    await grace.say("/grade S1 5 Short.")
    await staff.release(uuid4().hex, "A1")
    await ada.post(uuid4().hex, NewRegrade(assignment_id="A1", reason="It is on page 2."))
    await set_disabled(room, "ada")
    assert NOT_READ in text_of(await grace.say("/regrades R1"))
    for close in ("no", "yes"):
        assert NOT_READ in text_of(await grace.say(f"/resolve R1 close={close} Yes, it is.", blocks=True))
        await grace.press("Cancel")
    assert len((await staff.get(Regrade, "R1")).messages) == 1
    await grace.say("/gradenext request=R1")
    assert NOT_READ in text_of(await grace.say("It stays."))
