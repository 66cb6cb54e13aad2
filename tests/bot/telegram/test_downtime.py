"""While the bot is down, Telegram keeps messages for it, but presses of buttons for 150 seconds only."""

import asyncio
from contextlib import AsyncExitStack
from types import SimpleNamespace
from typing import Any

import pytest

from bot.adapters.telegram import absences, receiver
from bot.client import Assignment, LmsClient, Submission
from bot.core.dialogs import dialog_replies
from bot.core.messages import Button, Reply
from bot.core.richtext import plain
from lms_cluster.dev_cluster.process import free_ports
from tests.bot.telegram import methods
from tests.bot.telegram.course import enter, set_assignment, submissions
from tests.bot.telegram.downtime import HOUR, World, classroom, world
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Json
from tests.bot.telegram.running import Listener, adapter_for, running, webhook_at
from tests.bot.telegram.server import BotApiServer
from tests.query_client import Queries
from tests.world import sign_in

__all__ = ["classroom", "world"]

pytestmark = pytest.mark.slow

OFFLINE = "I was offline"


@pytest.fixture
def asks_again(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(absences, "SETTLE_SECONDS", 0.1)


def heard(person: Person, words: str) -> int:
    return sum(words in message.text for message in person.messages())


@pytest.mark.usefixtures("asks_again")
async def test_whoever_may_have_lost_a_press_is_asked_again_once(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    idle = Person(world.server, 1000)
    async with world.bot(client) as bot:
        assignment = await set_assignment(grace)
        await enter(ada, "ada")
        await enter(idle, "linus")
        await bot.handled(ada.say(f"/submit {assignment} A majority."))
        await bot.handled(grace.say("/announce Lab moves."))
    card, announcement = await ada.hears("Hand in"), await grace.hears("Send this announcement")
    ada.tap(card, "Hand in")
    grace.tap(announcement, "Confirm")
    world.ahead += 2 * HOUR
    async with world.bot(client) as bot:
        await ada.hears(OFFLINE)
        again = await ada.hears("Hand in")
        await grace.hears(OFFLINE)
        assert await submissions(client) == []
        await bot.handled(ada.tap(again, "Hand in"))
        assert await submissions(client) == ["A majority."]
        assert card.deleted
        grace.tap(await grace.hears("Send this announcement"), "Confirm")
        await grace.hears("Sent announcement")
    assert [heard(person, OFFLINE) for person in (ada, grace, idle)] == [1, 1, 0]


async def test_a_press_survives_a_short_restart(
    world: World, client: LmsClient, ada: Person, grace: Person, caplog: pytest.LogCaptureFixture
) -> None:
    async with world.bot(client) as bot:
        await enter(grace, "grace")
        await bot.handled(grace.say("/announce Lab moves."))
    grace.tap(grace.messages()[-1], "Confirm")
    world.ahead += 60
    async with world.bot(client):
        await grace.hears("Sent announcement")
    assert "no updates were received" not in caplog.text


@pytest.mark.usefixtures("asks_again")
async def test_an_answer_that_has_waited_for_the_bot_reaches_its_question(
    world: World, client: LmsClient, grace: Person
) -> None:
    async with world.bot(client) as bot:
        await enter(grace, "grace")
        await bot.handled(grace.say("/announce"))
    grace.say("Lab moves.")
    world.ahead += HOUR
    async with world.bot(client):
        assert "Lab moves." in (await grace.hears("Send this announcement")).text


@pytest.mark.usefixtures("asks_again")
async def test_a_draft_that_is_shown_again_takes_no_later_message(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    async with world.bot(client) as bot:
        assignment = await set_assignment(grace)
        await enter(ada, "ada")
        await bot.handled(ada.say(f"/submit {assignment} A majority."))
        await ada.hears("Hand in")
        await bot.handled(ada.say("/ask"))
        await bot.handled(ada.say("/cancel"))
    world.ahead += HOUR
    async with world.bot(client) as bot:
        await ada.hears(OFFLINE)
        again = await ada.hears("Hand in")
        await bot.handled(ada.say("welcome back"))
        await bot.handled(ada.tap(again, "Hand in"))
    assert await submissions(client) == ["A majority."]


@pytest.mark.usefixtures("asks_again")
async def test_a_running_bot_notices_that_its_webhook_was_cut_off(
    world: World, client: LmsClient, grace: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(receiver, "WEBHOOK_CHECK_SECONDS", 0.05)
    server = world.server
    async with world.bot(client, webhook_at(*free_ports(1))) as bot:
        await enter(grace, "grace")
        await bot.handled(grace.say("/announce Lab moves."))
        card = await grace.hears("Send this announcement")
        url = server.delivery.webhook["url"]
        server.delivery.webhook["url"] = f"{url}-wrong"
        grace.tap(card, "Confirm")
        for _ in range(2):
            await until_webhook_is_checked(server)
            world.ahead += 100
        await grace.hears(OFFLINE)
        server.delivery.webhook["url"] = url
        grace.tap(await grace.hears("Send this announcement"), "Confirm")
        await grace.hears("Sent announcement")


async def publish(world: World, client: LmsClient, ada: Person, grace: Person, options: str) -> None:
    """A1 is due in two hours."""
    async with world.bot(client) as bot:
        await enter(grace, "grace")
        await enter(ada, "ada")
        grace.say(f"/newassignment Essay 20 +2h {options} Why?")
        await bot.handled(grace.tap(await grace.hears("Publish the assignment"), "Confirm"))
        await ada.hears("New assignment “Essay”")
    world.ahead += 60


async def test_work_that_was_sent_in_time_is_late_until_an_instructor_accepts_it(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    await publish(world, client, ada, grace, "late=10%/day")
    sent = ada.send_file("essay.md", b"A majority.", caption="/submit A1")
    world.ahead += 3 * HOUR
    addition = ada.say("Two majorities always share a server.")
    token = await sign_in(client, "grace")
    async with world.bot(client) as bot:
        await bot.handled(addition)
        card = await ada.hears("You sent a part of this after")
        await bot.handled(ada.tap(card, card.labels[-1]))
        assert "an instructor can accept that time" in card.text
        await bot.handled(ada.tap(card, "Hand in"))
        assert "LATE" in card.text
        assert "Sent in time" in card.text
        await bot.handled(ada.say("/submissions accept=S1"))
        await ada.hears("Only instructors")
        assert (await client.as_user(token).get(Submission, "S1")).late_percent == 10
        await bot.handled(grace.tap(await grace.hears("Sent in time"), "Accept Ada · Essay as in time"))
        await ada.hears("counts as handed in when it was sent")
    accepted = await client.as_user(token).get(Submission, "S1")
    assert (accepted.late, accepted.late_percent) == (False, 0)
    assert accepted.submitted_at.timestamp() == sent["message"]["date"]


async def test_work_that_was_sent_before_the_cut_off_is_held_for_an_instructor(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    await publish(world, client, ada, grace, "cutoff=+3h")
    ada.send_photo(b"my solution")
    world.ahead += 4 * HOUR
    async with world.bot(client) as bot:
        card = await ada.hears("Hand in Essay")
        assert "Essay has closed, but you sent this before" in card.text
        await bot.handled(ada.tap(card, "Hand in"))
        assert "counts only if an instructor accepts it" in card.text
        assert await submissions(client) == []
        ada.say("/submit A1 A better one.")
        await ada.hears("“Essay” closed on")
        ada.say("/submissions")
        await ada.hears("1 submission waits for an instructor")
        grace.say("/pending")
        await grace.hears("1 submission waits for an instructor")
        grace.say("/submissions")
        grace.tap(await grace.hears("1 submission waits for an instructor"), "To accept")
        grace.tap(
            await grace.hears("Ada · Essay · Tue 3 Nov 12:01 UTC · sent in time"),
            "Accept Ada · Essay as in time",
        )
        await grace.hears("Accepted Ada · Essay")
    assert len(await submissions(client)) == 1


async def test_an_instructor_is_warned_of_a_possible_solution_and_sees_the_arrival(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    await publish(world, client, ada, grace, "late=10%/day")
    ada.say("/submit A1 A majority.")
    world.ahead += 3 * HOUR
    async with world.bot(client) as bot:
        grace.say("/announce The answer is a majority.")
        await bot.handled(grace.tap(await grace.hears("Send this announcement"), "Confirm"))
        card = await ada.hears("an instructor can accept that time")
        await bot.handled(ada.tap(card, "Hand in"))
        assert "Sent in time" in card.text
        assert "solution" not in card.text
        warning = await grace.hears("That may have shown a solution")
        await bot.handled(grace.tap(warning, "Accept Ada · Essay as in time"))
        grace.say("/submissions S1")
        await grace.hears("It reached the course servers 180 min later")


async def test_the_card_of_a_release_says_that_a_late_penalty_is_undecided(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    await publish(world, client, ada, grace, "late=10%/day")
    ada.say("/submit A1 A majority.")
    world.ahead += 3 * HOUR
    async with world.bot(client) as bot:
        await bot.handled(ada.tap(await ada.hears("an instructor can accept that time"), "Hand in"))
        await bot.handled(grace.say("/grade S1 5"))
        grace.say("/release A1")
        assert (
            "1 submission waits for an instructor" in (await grace.hears("Release 3 grades of Essay?")).text
        )


async def test_an_announcement_just_after_a_quiz_is_sent_with_one_more_press(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    async with world.bot(client) as bot:
        await enter(grace, "grace")
        grace.say("/newquiz Sums +2h One and one?\n= 2\n\nTwo and two?\n= 4")
        await bot.handled(grace.tap(await grace.hears("Publish the quiz"), "Confirm"))
        await enter(ada, "ada")
        await bot.handled(ada.say("/quiz A1"))
        await bot.handled(ada.say("2"))
        quiz = await client.as_user(await sign_in(client, "grace")).get(Assignment, "A1")
    world.ahead += quiz.due.timestamp() + 61 - world.now()
    async with world.bot(client):
        grace.say("/announce It is four.")
        refusal = await grace.hears("A quiz has just ended")
        world.ahead += 60
        grace.tap(refusal, "Try again")
        grace.tap(await grace.hears("Send this announcement"), "Confirm")
        await grace.hears("Sent announcement")


async def test_a_delayed_answer_to_a_replaced_question_reaches_the_instructor(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    async with world.bot(client) as bot:
        await enter(grace, "grace")
        grace.say("/newquiz Sums +2h Which is even?\n- one\n* two")
        await bot.handled(grace.tap(await grace.hears("Publish the quiz"), "Confirm"))
        await enter(ada, "ada")
        await bot.handled(ada.say("/quiz A1"))
        await bot.handled(grace.say("/changequiz A1 Which is not even?\n* one\n- two"))
        await bot.handled(grace.tap(grace.messages()[-1], "Confirm"))
    ada.say("two")
    world.ahead += 60
    last = ada.say("correct horse")
    world.ahead += 3 * HOUR
    async with world.bot(client) as bot:
        await bot.handled(last)
        await ada.hears("Your instructors have the whole answer")
        await grace.hears("Does not count yet")
    staff = client.as_user(await sign_in(client, "grace"))
    (held,) = await staff.get_all(Submission, assignment_id="A1", sent_earlier=True)
    text = (await staff.get(Submission, held.id)).text
    assert all(each in text for each in ("Answer: b)", "Which is even?", "b) two"))
    assert "horse" not in text
    assert not await Queries(staff).queries()


async def test_an_edit_after_the_due_date_was_not_sent_in_time(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    await publish(world, client, ada, grace, "late=10%/day")
    sent = ada.say("/submit A1 To do.")
    world.ahead += 3 * HOUR
    edit = ada.edit(sent, "/submit A1 A majority.")
    async with world.bot(client) as bot:
        await bot.handled(edit)
        await bot.handled(ada.tap(await ada.hears("A majority."), "Hand in"))
    late = await client.as_user(await sign_in(client, "grace")).get(Submission, "S1")
    assert (late.text, late.late, late.if_accepted) == ("A majority.", True, None)


async def test_a_reaction_leaves_a_draft_alone_also_after_a_restart(
    world: World, client: LmsClient, ada: Person, grace: Person
) -> None:
    await publish(world, client, ada, grace, "late=10%/day")
    async with world.bot(client) as bot:
        await bot.handled(sent := ada.say("/submit A1 A majority."))
    shown = [message.text for message in ada.messages()]
    world.ahead += 100
    async with world.bot(client) as bot:
        calls = len(world.server.called("editMessageText"))
        await bot.handled(ada.edit(sent, "/submit A1 A majority."))
    assert [message.text for message in ada.messages()] == shown
    assert len(world.server.called("editMessageText")) == calls


async def until_webhook_is_checked(server: BotApiServer) -> None:
    asked = len(server.called("getWebhookInfo"))
    await server.until(lambda: len(server.called("getWebhookInfo")) > asked + 2)


@pytest.mark.parametrize("cause", ["restart", "reverse proxy", "hanging connection", "full inbox"])
async def test_with_a_webhook_only_a_press_that_has_waited_is_dated_back(
    world: World, ada: Person, cause: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(receiver, "WEBHOOK_CHECK_SECONDS", 0.02)
    server, (port,) = world.server, free_ports(1)
    post, outage_ended = server.delivery._post, asyncio.Event()

    async def post_after_outage(*arguments: Any) -> tuple[int, float]:
        await outage_ended.wait()
        return await post(*arguments)

    async def start(stack: AsyncExitStack) -> Listener:
        listener = Listener(adapter_for(server, world.folder, webhook_at(port)))
        await stack.enter_async_context(running(listener.adapter.run(listener.handle), server))
        return listener

    async with AsyncExitStack() as stack:
        listener = await start(stack)
        ada.say("hello")
        await ada.hears("heard hello")
        buttons = (Button("Early", "early"), Button("Late", "late"))
        await listener.adapter.send(str(ada.chat), Reply(plain("Ready?"), buttons=(buttons,)))
        card = await ada.hears("Ready?")
        await until_webhook_is_checked(server)
        with monkeypatch.context() as outage:
            if cause == "restart":
                await stack.aclose()
            elif cause == "reverse proxy":
                outage.setitem(server.delivery.webhook, "url", f"{server.delivery.webhook['url']}-wrong")
            elif cause == "hanging connection":
                outage.setattr(server.delivery, "_post", post_after_outage)
            else:
                outage.setattr(receiver, "UPDATES_MAX", 0)
            ada.tap(card, "Early")
            if cause in ("reverse proxy", "full inbox"):
                await server.until(lambda: "last_error_date" in server.delivery.webhook_info())
            waits_since = world.now()
            world.ahead += 60
            if cause == "restart":
                listener = await start(stack)
            await until_webhook_is_checked(server)
        outage_ended.set()
        await ada.hears("heard early")
        assert 0 < listener.heard[-1].sent_at <= waits_since
        await server.until(lambda: not server.delivery.webhook_info()["pending_update_count"])
        await until_webhook_is_checked(server)
        ada.tap(card, "Late")
        await ada.hears("heard late")
        assert listener.heard[-1].sent_at > waits_since + 50


async def test_no_press_is_dated_before_its_button_was_sent(
    world: World, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(receiver, "WEBHOOK_CHECK_SECONDS", 0.02)
    server = world.server
    listener = Listener(adapter_for(server, world.folder, webhook_at(free_ports(1)[0])))
    async with running(listener.adapter.run(listener.handle), server):
        ada.say("hello")
        await ada.hears("heard hello")
        await until_webhook_is_checked(server)
        # The reverse proxy keeps refusing one update of somebody else.
        stuck = server.delivery.webhook_info() | {"pending_update_count": 1, "last_error_date": 1}
        monkeypatch.setattr(server.delivery, "webhook_info", lambda: stuck)
        await until_webhook_is_checked(server)
        world.ahead += 100
        sent_at = int(world.now())
        await listener.adapter.send(str(ada.chat), Reply(plain("Ready?"), buttons=((Button("Yes", "yes"),),)))
        ada.tap(await ada.hears("Ready?"), "Yes")
        await ada.hears("heard yes")
        assert sent_at - receiver.WAY_SECONDS <= listener.heard[-1].sent_at <= world.now()


@pytest.mark.parametrize("delayed", ["the press", "the file", "the card", "the student"])
async def test_only_a_delay_of_the_student_makes_work_late(
    world: World, client: LmsClient, ada: Person, grace: Person, delayed: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The student sends a file ten seconds before the due date's minute ends, and something takes ninety."""
    await publish(world, client, ada, grace, "late=10%/day")
    staff = client.as_user(await sign_in(client, "grace"))
    world.ahead += (await staff.get(Assignment, "A1")).due.timestamp() + 50 - world.now()

    def delay(name: str) -> None:
        world.ahead += 90 * (name == delayed)

    async def get_file(server: BotApiServer, parameters: Json) -> Json:
        delay("the file")
        return await methods.get_file(server, parameters)

    monkeypatch.setitem(methods.METHODS, "getFile", get_file)
    monkeypatch.setattr(dialog_replies, "time", SimpleNamespace(monotonic=world.now))
    async with world.bot(client) as bot:
        world.server.on_said = lambda message: delay("the card")
        await bot.handled(ada.send_file("essay.md", b"A majority.", caption="/submit A1"))
        card = await ada.hears("Hand in")
    world.server.on_said = lambda message: None
    delay("the student")
    press = ada.tap(card, "Hand in") if delayed == "the press" else None
    delay("the press")
    async with world.bot(client) as bot:
        await bot.handled(ada.say("/whoami"))
        await bot.handled(press or ada.tap(card, "Hand in"))
    assert [each.late for each in await staff.get_all(Submission)] == (
        [] if delayed == "the student" else [False]
    )
