"""Telegram's Mini App: its buttons, and whom its initData signs in."""

from collections.abc import AsyncIterator
from dataclasses import dataclass

import pytest
import pytest_asyncio
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from yarl import URL

from bot.adapters.telegram.mini_app import MiniApp
from bot.client import LmsError
from bot.core.messages import Button, Reply
from bot.core.richtext import Text
from protos.lms_pb2 import ChatRecord
from tests.bot.files.photos import photo
from tests.bot.telegram.conftest import at_any_speed  # noqa: F401 -- a fixture
from tests.bot.telegram.course import enter
from tests.bot.telegram.launches import app_buttons, signed, telegram_bot
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BOT, BotMessage, Refusal
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.bot.web.client import Page, Refused
from tests.bot.web.room import Room
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow


@dataclass
class Course:
    room: Room
    telegram: BotApiServer
    ada: Person
    label: str

    async def window(self) -> Page:
        return await self.room.pages.enter_async_context(Page(f"{self.room.served.url}telegram/"))

    async def launch(self, window: Page, init_data: str, user: str = "") -> tuple[str, bool]:
        body = {"bot": self.label, "initData": init_data, "user": user}
        found = await window.request("POST", "api/launch", json=body)
        await window.load()
        return found["user"], found["isOpen"]

    async def refuses(self, init_data: str, why: str, user: str = "ada") -> None:
        window = await self.window()
        with pytest.raises(Refused, match=why):
            await self.launch(window, init_data, user)
        assert await user_of(window) == ""
        with pytest.raises(LmsError):
            await self.room.classroom.client.login_by_launch(self.label, init_data)

    async def opened(self, later_seconds: int = 0) -> Page:
        window, init_data = await self.window(), signed(self.ada, later_seconds=later_seconds)
        assert await self.launch(window, init_data, "ada") == ("ada", True)
        return window


async def user_of(window: Page) -> str:
    await window.load()
    return window.chat["user"]


def targets(message: BotMessage) -> list[str]:
    return [URL(url).query["to"] for url in app_buttons(message).values()]


@pytest_asyncio.fixture
async def course(room: Room) -> AsyncIterator[Course]:
    async with telegram_bot(room.classroom.client, room.folder) as server:
        await enter(ada := Person(server, 1001), "ada")
        (url,) = app_buttons(ada.messages()[-1]).values()
        yield Course(room, server, ada, URL(url).query["bot"])


async def test_only_genuine_fresh_and_unused_init_data_signs_in(course: Course) -> None:
    ada, fresh = course.ada, signed(course.ada)
    stranger = signed(Person(course.telegram, 1002))
    await course.refuses(stranger, "not signed in in the chat")
    for forged in (
        stranger.replace("%201002", "%201001"),
        f"{stranger}&user=%7B%22id%22%3A1001%7D",
        signed(ada, bot_id=7),
        signed(ada, key=Ed25519PrivateKey.generate()),
        fresh.replace("signature", "other"),
        *("", "signature=a", "a&" * 100),
    ):
        await course.refuses(forged, "has not confirmed")
    for seconds in (-900, 900):
        await course.refuses(signed(ada, later_seconds=seconds), "expired")

    window = await course.window()
    for unconfirmed in ("", "grace"):
        assert await course.launch(window, fresh, unconfirmed) == ("ada", False)
        assert window.chat["user"] == ""
    assert await course.launch(window, fresh, "ada") == ("ada", True)
    assert await course.launch(window, signed(ada, later_seconds=-900)) == ("ada", True)
    await course.refuses(fresh, "already used")
    await window.say("/logout")
    with pytest.raises(Refused, match="already used"):
        await course.launch(window, fresh, "ada")


async def test_it_follows_the_account_of_the_chat(course: Course) -> None:
    chat, window = course.ada, await course.opened()
    earlier = signed(chat, later_seconds=-1)
    await enter(chat, "linus")
    assert await user_of(window) == ""
    await course.refuses(earlier, "expired", "linus")
    assert await course.launch(window, signed(chat), "ada") == ("linus", False)
    assert await course.launch(window, signed(chat), "linus") == ("linus", True)
    assert "Ada" not in str(window.texts)
    chat.say("/logout")
    await chat.hears("Signed out")
    assert await user_of(window) == ""
    await course.refuses(signed(chat, later_seconds=5), "not signed in", "linus")


@pytest.mark.parametrize(
    "lines", [("/whoami unlink",), ("/password", PEOPLE["ada"].password, "another long password")]
)
async def test_unlinking_and_a_new_password_end_it(course: Course, lines: tuple[str, ...]) -> None:
    unused = signed(course.ada)
    for line in lines:
        known = len(course.ada.messages())
        course.ada.say(line)
        await course.telegram.until(lambda known=known: course.ada.messages()[known:])
    await course.ada.hears("signed out everywhere else")
    await course.refuses(unused, "expired")

    phone, tablet = await course.opened(2), await course.opened(4)
    await phone.say("/whoami unlink")
    assert (await user_of(phone), await user_of(tablet)) == ("ada", "")
    assert await course.launch(phone, unused) == ("ada", True), "its own chat stays signed in"

    laptop, password = await course.room.open(), lines[-1] if lines[1:] else ""
    await laptop.sign_in("ada", password)
    for line in (lines[0], *reversed(lines[1:])):
        await laptop.say(line)
    assert await user_of(phone) == ""
    await course.refuses(signed(course.ada, later_seconds=9), "not signed in")


async def test_nobody_can_lead_another_person_into_their_own_account(course: Course) -> None:
    client = course.room.classroom.client
    claim = ChatRecord(token=await sign_in(client, "linus"), service="telegram", key=bytes(32), sealed=b"x")
    claim.telegram_bot_id, claim.telegram_user_id = BOT["id"], course.ada.chat
    await client.save_chats([claim])
    window = await course.opened()
    await enter(linus := Person(course.telegram, 1002), "linus")
    assert await course.launch(window, signed(linus)) == ("linus", False)
    assert window.chat["user"] == "ada"

    body = {"bot": course.label, "initData": signed(linus), "user": "linus"}
    for headers in ({"Origin": "http://127.0.0.1:1"}, {"Sec-Fetch-Site": "cross-site"}):
        with pytest.raises(Refused, match="403"):
            await window.request("POST", "api/launch", json=body, headers=headers)
    ordinary = await course.room.open()
    ordinary.cookies = dict(window.cookies)
    assert await user_of(ordinary) == ""
    assert (await ordinary.send("POST", "api/launch", json=body))[0].status == 404
    for page, ancestors in ((ordinary, "'none'"), (window, "https://web.telegram.org")):
        policy = (await page.send("GET", ""))[0].headers["Content-Security-Policy"]
        assert f"frame-ancestors {ancestors}" in policy.split("; ")


async def test_buttons_lead_to_the_page_and_pictures_and_video_arrive_as_such(course: Course) -> None:
    ada, grace, server = course.ada, await course.room.open("grace"), course.telegram
    files = {"graph.jpg": photo(1), "demo.mp4": b"\0\0\0\x18ftypmp42", "data.csv": b"1,2"}
    uploads = [await grace.upload(name, content) for name, content in files.items()]
    await grace.say('/newassignment Essay 10 "2037-11-06 18:00" Write about it.', files=uploads)
    await grace.press("Confirm")
    ada.say("/assignments A1")
    card = await ada.hears("demo.mp4")
    assert targets(card) == ["assignments/A1", "submit/A1"]
    ada.tap(card, next(label for label in card.labels if label.startswith("graph.jpg")))
    await ada.hears("graph.jpg")
    assert [(sent.file_name, sent.picture, sent.video) for sent in ada.messages() if sent.file_name] == [
        ("graph.jpg", True, False),
        ("demo.mp4", False, True),
        ("data.csv", False, False),
        ("graph.jpg", False, False),
    ]
    server.fail("sendVideo", *[Refusal(400, "Bad Request: VIDEO_FILE_INVALID")] * 2)
    ada.say("/assignments A1 2")
    assert not (await ada.hears("demo.mp4")).video
    assert isinstance(server.called("sendVideo")[1]["video"], str), "the second time by its id"

    window = await course.opened()
    await window.say("/personal Which day suits you?")
    await window.press("Send")
    ada.say("/questions Q1")
    assert targets(await ada.hears("Which day")) == ["questions/Q1"]
    ada.say("/submit A1 My essay.")
    assert targets(await ada.hears("My essay.")) == ["submit/A1"]

    await enter(teacher := Person(server, 1002), "grace")
    teacher.say("/settings language=de")
    await teacher.hears("Deutsch")
    linus = await course.room.open("linus")
    await linus.say("/personal My page is blurry.")
    await linus.press("Send")
    assert list(app_buttons(await teacher.hears("blurry"))) == ["Thread in der App öffnen"]

    group = Person(server, 1001, group=-5)
    group.say("/start")
    assert targets(await group.hears("Welcome")) == []
    server.refuses_web_apps = True
    ada.say("/start")
    assert targets(await ada.hears("Welcome")) == []


def test_a_hit_of_the_search_opens_at_its_passage() -> None:
    hits = [Button("", data) for data in ("materials:M3:at=p46", "questions:Q7:at=3", "materials:M3")]
    ((page, post, other),) = (
        MiniApp("https://x/", 1, "1-a").with_buttons(Reply(Text(), (tuple(hits),))).buttons
    )
    assert [URL(button.data).query["to"] for button in (page, post)] == ["materials/M3/p46", "questions/Q7/3"]
    assert other == hits[-1]


@pytest.mark.parametrize("url", ["", "http://127.0.0.1:8080/", "https://localhost/"])
def test_there_is_none_without_a_public_https_address(url: str) -> None:
    assert MiniApp.at(url, TOKEN, bytes(32)) is None
