"""A class of nine in a group: what the bot says there, where, and what it leaves to private chats."""

import pytest

from bot.client import LmsClient, LmsError, NewDisabling
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.course import GROUP, link, set_assignment
from tests.bot.telegram.people import Person
from tests.bot.telegram.server import BotApiServer
from tests.solo.classroom import SoloClassroom
from tests.transcripts.quoting_tutor import quoting_tutor
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

PRIVATE = "https://t.me/homeroom_bot?start="


@pytest.fixture
def members(server: BotApiServer) -> list[Person]:
    """The first is grace, the second ada."""
    return [Person(server, 1001 + number, group=GROUP) for number in range(9)]


@pytest.fixture
def grace(server: BotApiServer) -> Person:
    return Person(server, 1001)


@pytest.fixture
def ada(server: BotApiServer) -> Person:
    return Person(server, 1002)


@pytest.mark.usefixtures("chatting")
async def test_a_linked_group_gets_the_news_and_asks_the_tutor_in_its_topics(
    classroom: SoloClassroom, server: BotApiServer, grace: Person, members: list[Person]
) -> None:
    reader = members[5]
    server.forums.add(GROUP)
    await link(grace, members[0])
    await reader.hears("I cannot pin messages here.")
    grace.say("/newassignment Clocks 5 +9d Draw them.")
    grace.tap(await grace.hears("“Clocks”?"), "Confirm")
    await grace.hears("Published")
    assert not (await reader.hears("🔔 New assignment “Clocks”")).thread
    server.rights.add(GROUP)
    grace.say("/announce The lecture on Friday starts at 10:15.")
    grace.tap(await grace.hears("Send this announcement"), "Confirm")
    announced = await reader.hears("🔔 Announcement by Grace")
    await server.until(lambda: announced.pinned)
    assert announced.rows == [[("Ask a question", f"{PRIVATE}ask")]]
    assignment = await set_assignment(grace)
    news = await reader.hears("🔔 New assignment “Elections”")
    assert server.topics[GROUP, news.thread] == "Elections"
    assert news.rows == [[("Open Elections", f"{PRIVATE}assignments-{assignment}")]]
    reader.thread = news.thread
    reader.say("Who has notes?")
    question = reader.say(f"@homeroom_bot, when is {assignment} due?")
    answer = await reader.hears("Elections is due on")
    assert "Points: 20" in answer.text
    assert answer.thread == news.thread
    sent = [each for each in server.called("sendMessage") if "reply_parameters" in each]
    assert str(question["message"]["message_id"]) in sent[-1]["reply_parameters"]
    reader.say("@homeroom_bot")
    await reader.hears("I did not understand that.")
    classroom.set_tutor(None)
    reader.say("/ask Who elects a leader?")
    await reader.hears("The tutor is offline.")
    classroom.set_tutor(quoting_tutor)
    late = await reader.hears("“Who elects a leader?” was answered")
    assert late.thread == news.thread
    reader.say("/grades")
    led = await reader.hears("/grades only works in a private chat with me.")
    assert (led.thread, led.rows) == (news.thread, [[("Open the private chat", f"{PRIVATE}grades")]])
    members[0].say("/unlinkgroup")
    await reader.hears("no longer linked")
    reader.say("/assignments")
    await reader.hears("This group is not linked to the course.")


async def test_a_password_that_stays_readable_in_a_group_no_longer_works(
    chatting: Chatting, client: LmsClient, server: BotApiServer, ada: Person, members: list[Person]
) -> None:
    typed = f"/login ada {PEOPLE['ada'].password}"
    server.rights.add(GROUP)
    update = members[1].say(typed)
    await members[1].hears("I deleted that message")
    assert server.deleted == [(GROUP, update["message"]["message_id"])]
    await sign_in(client, "ada")
    server.rights.clear()
    members[1].say(typed)
    link = await ada.hears("Everybody in the group could read your password")
    shown = await members[1].hears("I could not delete that message")
    assert "ada" not in shown.text
    with pytest.raises(LmsError, match="name or password"):
        await sign_in(client, "ada")
    (code,) = (word.partition("?start=")[2] for word in link.text.split() if "?start=" in word)
    ada.say(f"/start {code}")
    await ada.hears("Welcome, Ada")


async def test_a_readable_code_for_another_device_is_used_up_and_gives_nobody_the_account(
    chatting: Chatting, client: LmsClient, ada: Person, members: list[Person]
) -> None:
    root = client.as_user(await sign_in(client, "root"))
    link = (await root.reset_password("0" * 32, "linus")).item
    linus = client.as_user((await client.login_by_link(link.code)).token)
    code = (await linus.own_link("1" * 32)).item.code
    members[1].say(f"/start {code}")
    await members[1].hears("no longer works")
    assert not ada.messages()
    assert (await linus.account()).username == "linus"
    with pytest.raises(LmsError):
        await client.login_by_link(code)


async def test_a_group_that_becomes_a_supergroup_stays_linked_until_its_instructor_leaves(
    chatting: Chatting, client: LmsClient, server: BotApiServer, grace: Person, members: list[Person]
) -> None:
    await link(grace, members[0])
    moved = Person(server, 1005, group=-1002)
    server.moved[GROUP] = moved.chat
    await chatting.handled(members[4].migrate(moved.chat))
    moved.say("/assignments")
    await moved.hears("There are no assignments yet.")
    grace.say("/announce We have moved.")
    grace.tap(await grace.hears("Send this announcement"), "Confirm")
    await moved.hears("We have moved.")
    root = await sign_in(client, "root")
    await client.as_user(root).post("0" * 32, NewDisabling(username="grace", disabled=True))
    await moved.hears("This group is no longer linked to the course. An instructor can link it again")


async def test_an_unknown_command_gets_a_reply_only_if_it_names_the_bot(
    chatting: Chatting, members: list[Person]
) -> None:
    for line, replies in (("/roll", 0), ("/roll@homeroom_bot", 1)):
        await chatting.handled(members[2].say(line))
        assert len(members[2].messages()) == replies


async def test_a_group_is_told_how_to_address_the_bot_until_that_gets_all_messages(
    chatting: Chatting, server: BotApiServer, grace: Person, members: list[Person]
) -> None:
    reader, hint = members[2], "/ask@homeroom_bot"
    await link(grace, members[0])
    await reader.hears(hint)
    server.other_bot_wrote_last.add(GROUP)
    assert "update_id" not in reader.say("/ask Who elects a leader?")
    assert "update_id" not in reader.say("@homeroom_bot Who elects a leader?")
    await chatting.handled(reader.say(f"{hint} Who elects a leader?"))
    await reader.hears("tutor")
    await chatting.handled(reader.say("/help@homeroom_bot"))
    assert hint in reader.messages()[-1].text
    server.rights.add(GROUP)
    server.other_bot_wrote_last.add(GROUP)
    await chatting.handled(reader.say("/help"))
    assert hint not in reader.messages()[-1].text
