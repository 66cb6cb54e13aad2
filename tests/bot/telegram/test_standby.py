"""Two Telegram bots with one token, and bots whose state is lost or outdated."""

import asyncio
import json
import operator
import shutil
import sqlite3
from collections.abc import Callable
from contextlib import AbstractAsyncContextManager, closing, suppress
from pathlib import Path
from typing import Any
from unittest.mock import AsyncMock
from uuid import uuid4
from zoneinfo import ZoneInfo

import pytest

from bot import app
from bot.adapters.telegram.http_client import CONNECT_SECONDS, HttpClient
from bot.client import Admission, FoundChat, LmsClient, LmsError, NewAnnouncement, NewInvitation
from bot.client.errors import exhausted
from bot.config import Config, TelegramSettings
from bot.core.chat_state import ChatState, Session, Settings
from bot.core.declarations.sign_in_ways import SignInWays
from bot.core.messages import Role
from bot.notifications import notifier
from bot.state import attempts
from bot.state.standby import keeper, lease
from bot.state.standby.keeper import RecordKeeper
from bot.state.standby.restoring import SealedChats
from bot.state.standby.seals import Seal
from bot.state.store import BotStore, Notified
from protos.limits import CHATS_AT_ONCE
from protos.lms_pb2 import HoldLeaseRequest, HoldLeaseResponse
from tests.bot.telegram.course import enter, set_assignment
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import PATIENCE_SECONDS, TOKEN, BotApiServer
from tests.bot.web.client import Page, text_of
from tests.bot.web.room import handed_in
from tests.bot.web.serving import serving
from tests.solo.classroom import SoloClassroom
from tests.unreachable import UNREACHABLE
from tests.waiting import eventually
from tests.world import sign_in

pytestmark = pytest.mark.slow

Bots = Callable[..., AbstractAsyncContextManager[None]]
MOVED = "I have moved to another server"


@pytest.fixture(autouse=True)
def saved_before_it_stops(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(keeper, "WAIT_SECONDS_MAX", PATIENCE_SECONDS)
    monkeypatch.setattr(attempts, "WAIT_SECONDS", PATIENCE_SECONDS)
    monkeypatch.setattr(notifier, "FINISH_SECONDS", PATIENCE_SECONDS)


@pytest.fixture
def bot(
    server: BotApiServer, classroom: SoloClassroom, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Bots:
    """Runs a bot with the state in a folder of this name. It takes over without waiting."""
    monkeypatch.setattr(lease, "WAIT_SECONDS", 0.0)
    monkeypatch.setattr(lease, "RENEW_SECONDS", 0.05)
    monkeypatch.setattr(app, "_collect_less_garbage", lambda: None)

    def start(name: str, linked: str = "") -> AbstractAsyncContextManager[None]:
        config = Config({"n1": classroom.address}, ZoneInfo("UTC"), ways=SignInWays(telegram_bot=linked))
        settings = TelegramSettings(TOKEN, server.url, "", "", 0, 1_000_000, is_standby=True)
        return running(app.run_telegram(config, tmp_path / name, settings), server)

    return start


async def announce(client: LmsClient, text: str) -> None:
    await client.as_user(await sign_in(client, "grace")).post(uuid4().hex, NewAnnouncement(text=text))


async def saved(client: LmsClient, holds: Callable[[FoundChat], bool]) -> None:
    async def is_saved() -> bool:
        return any(map(holds, await client.chats_with(Seal(TOKEN).key)))

    await eventually(is_saved, PATIENCE_SECONDS)


def heard(person: Person, words: str) -> int:
    return sum(words in message.text for message in person.messages())


async def test_a_bot_without_its_disk_has_sessions_settings_and_positions_and_says_what_is_lost(
    bot: Bots, server: BotApiServer, classroom: SoloClassroom, ada: Person, grace: Person, tmp_path: Path
) -> None:
    linus, group, newcomer = Person(server, 1003), Person(server, 1002, group=-77), Person(server, 1004)
    stranger = Person(server, 1005)
    entries: list[bytes] = []
    classroom.after_each(lambda command: entries.append(command.SerializeToString()))
    async with bot("first"):
        assignment = await set_assignment(grace)
        group.say("/start@homeroom_bot linkgroup")
        await group.hears("now linked to the course")
        await enter(ada, "ada")
        ada.say("/settings language=de")
        await ada.hears("Einstellungen")
        await enter(linus, "linus")
        linus.send_file("essay.txt", b"Because.", caption=f"/submit {assignment}")
        card = await linus.hears("essay.txt")
        staff = classroom.client.as_user(await sign_in(classroom.client, "grace"))
        invitation = await staff.post("invitation", NewInvitation(admission=Admission.APPROVAL))
        newcomer.say(f"/join {invitation.item.code} Mei Chen")
        await newcomer.hears("J1")
        stranger.say(f"/join {invitation.item.code} Eve Stranger")
        await stranger.hears("J2")
        await saved(classroom.client, lambda chat: Seal(TOKEN).open(chat.sealed).chat == "1005")
        await staff.reject("rejection", ["J2"])
        await stranger.hears("not approved")
        await announce(classroom.client, "Before.")
        await ada.hears("Before.")
        grace.say("/announce")
        await grace.hears("What is the announcement?")
    with closing(BotStore(tmp_path / "first" / app.STORE_FILE, "telegram")) as store:
        tokens = [store.load(chat).access for chat in store.chats() if chat != "1005"]
    assert len(set(tokens)) == 5
    secrets = [*map(str.encode, tokens), TOKEN.encode(), Seal(TOKEN).key]
    assert not [each for each in secrets if each in classroom.state() + b"".join(entries)]

    await announce(classroom.client, "Meanwhile.")
    await staff.approve("approval", [("J1", "")])
    grace.say("The exam has three questions.")
    async with bot("second"):
        assert "Ankündigung" in (await ada.hears("Meanwhile.")).text
        await group.hears("Meanwhile.")
        linus.tap(card, "Hand in")
        await linus.hears("Receipt")
        await grace.hears(MOVED)
        await grace.hears("I have not used it")
        assert not classroom.kinds["ask"]
        await newcomer.hears("Welcome")
    assert (heard(ada, "Before."), heard(ada, "umgezogen"), heard(grace, MOVED)) == (1, 0, 1)
    assert not heard(linus, "have lost a draft")
    assert heard(stranger, "not approved") == 1


async def test_a_bot_with_another_name_than_the_configured_one_says_so_and_links_to_itself(
    bot: Bots, classroom: SoloClassroom, ada: Person, caplog: pytest.LogCaptureFixture
) -> None:
    async with bot("first", linked="homerom_bot"):
        await enter(ada, "ada")
        classroom.connect("ada")
        ada.say("/whoami link")
        await ada.hears("https://t.me/homeroom_bot?start=")
    assert not heard(ada, "homerom_bot")
    assert "is @homeroom_bot, but telegram_bot in cluster.toml is @homerom_bot" in caplog.text


async def test_the_web_chat_links_only_to_a_bot_that_has_reported_its_name(
    bot: Bots, classroom: SoloClassroom, tmp_path: Path
) -> None:
    reported = asyncio.Event()
    classroom.after_each(lambda command: command.hold_lease.name and reported.set())
    async with bot("first"), asyncio.timeout(PATIENCE_SECONDS):
        await reported.wait()
    classroom.connect("ada")
    for name, links in (("homerom_bot", False), ("Homeroom_Bot", True)):
        ways = SignInWays("Example University", telegram_bot=name)
        async with serving(classroom.client, tmp_path / name, ways=ways) as served, Page(served.url) as page:
            await page.sign_in("ada")
            assert (name in text_of(await page.say("/whoami link"))) == links
            headers = {"Sec-Fetch-Site": "same-origin"}
            response, _body = await page.send("GET", "api/telegram", headers, allow_redirects=False)
            assert response.status == (303 if links else 409)


async def test_a_password_that_another_bot_has_asked_for_is_deleted(
    bot: Bots, server: BotApiServer, classroom: SoloClassroom, ada: Person
) -> None:
    async with bot("first"):
        await enter(ada, "ada")
        ada.say("/password")
        await ada.hears("current password")
        await saved(classroom.client, lambda chat: Seal(TOKEN).open(chat.sealed).secrets_until > 0)
    deleted = len(server.deleted)
    ada.say("three plain words")
    async with bot("second"):
        await ada.hears("no longer waiting for a password")
        await server.until(lambda: len(server.deleted) > deleted)


async def test_the_password_of_a_sign_in_that_another_bot_has_begun_is_deleted(
    bot: Bots, server: BotApiServer, ada: Person
) -> None:
    async with bot("first"):
        ada.say("/login ada")
        await ada.hears("password")
    ada.say("what is due today")
    async with bot("second"):
        await ada.hears("no longer waiting for a password")
        await server.until(lambda: len(server.deleted) == 1)
        await enter(ada, "ada")


async def test_a_draft_that_was_handed_in_with_another_bot_does_not_come_back(
    bot: Bots, client: LmsClient, ada: Person, grace: Person
) -> None:
    own = client.as_user(await sign_in(client, "ada"))
    async with bot("first"):
        assignment = await set_assignment(grace)
        await enter(ada, "ada")
        ada.say(f"/submit {assignment} First text.")
        await ada.hears("First text.")
        assert "First text." in str(await own.drafts())
    async with bot("second"):
        ada.say("A majority elects it. Again.")
        ada.tap(card := await ada.hears("Again."), "Hand in")
        await ada.sees(card, "Receipt")
    assert await handed_in(client) == [("First text.\n\nA majority elects it. Again.", [])]
    async with bot("first"):
        ada.say(f"/submit {assignment} Second text.")
        assert "First text." not in (await ada.hears("Second text.")).text


async def test_a_draft_that_the_nodes_lack_is_reported_and_returns_with_its_bot(
    bot: Bots, ada: Person, grace: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as outage:
        outage.setattr(LmsClient, "change_draft", AsyncMock(side_effect=exhausted(maybe_saved=False)))
        async with bot("first"):
            assignment = await set_assignment(grace)
            await enter(ada, "ada")
            ada.say(f"/submit {assignment} First text.")
            card = await ada.hears("First text.")
            assert "could not store all of your drafts" in card.text
    async with bot("second"):
        await ada.hears("have lost a draft")
    async with bot("first"):
        ada.tap(card, "Hand in")
        await ada.sees(card, "Receipt")


async def test_a_reply_confirms_a_sign_in_or_a_setting_only_when_the_nodes_have_it(
    bot: Bots, client: LmsClient, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(RecordKeeper, "_save", AsyncMock())
    monkeypatch.setattr(RecordKeeper, "run", lambda self: asyncio.Event().wait())
    async with bot("first"):
        await enter(ada, "ada")
        await announce(client, "After the sign-in.")
        await ada.hears("After the sign-in.")
        (found,) = await client.chats_with(Seal(TOKEN).key)
        assert found.cursor
        ada.say("/settings zone=Asia/Tokyo")
        assert "is lost" not in (await ada.hears("Asia/Tokyo")).text
        refusal = LmsError("INVALID_ARGUMENT", "", "")
        for zone, error in (("Europe/Oslo", exhausted(maybe_saved=True)), ("Europe/Rome", refusal)):
            with monkeypatch.context() as outage:
                outage.setattr(LmsClient, "save_chats", AsyncMock(side_effect=error))
                ada.say(f"/settings zone={zone}")
                assert ("is lost" in (await ada.hears(zone)).text) == (error is not refusal)
    async with bot("second"):
        ada.say("/settings")
        assert "Asia/Tokyo" in (await ada.hears("Settings of this chat")).text


@pytest.mark.parametrize("later", ["first", "second"], ids=["an older copy", "after another bot"])
async def test_an_outdated_state_undoes_no_sign_out_and_no_setting(
    later: str, bot: Bots, client: LmsClient, ada: Person, grace: Person, tmp_path: Path
) -> None:
    database = tmp_path / "first" / app.STORE_FILE
    async with bot("first"):
        await enter(grace, "grace")
        await enter(ada, "ada")
        muting = ada.say("/settings mute=announcements")
        await ada.hears("Changed")
        with closing(sqlite3.connect(database)) as source:
            source.execute("VACUUM INTO ?", (str(tmp_path / "copy.db"),))
        if later == "first":
            await change_and_sign_out(ada, grace, client)
    if later == "second":
        async with bot("second"):
            await change_and_sign_out(ada, grace, client)
        with closing(sqlite3.connect(database.with_name(app.INBOX_FILE))) as inbox, inbox:
            unhandled = json.dumps(muting | {"update_id": 1})
            inbox.execute("INSERT INTO received (id, written) VALUES (1, ?)", (unhandled,))
    shutil.copy(tmp_path / "copy.db", database)
    async with bot("first"):
        ada.say("/settings")
        assert "Notifications: all are on" in (await ada.hears("Settings of this chat")).text
        await announce(client, "Afterwards.")
        await ada.hears("Afterwards.")
        grace.say("/materials")
        await grace.hears("/login")
    assert heard(ada, "Meanwhile.") == 1


async def change_and_sign_out(ada: Person, grace: Person, client: LmsClient) -> None:
    ada.say("/settings mute=none")
    await ada.hears("Changed")
    grace.say("/logout")
    await grace.hears("Signed out")
    await announce(client, "Meanwhile.")
    await ada.hears("Meanwhile.")


async def test_a_sign_out_that_the_nodes_have_missed_holds_and_reaches_them(
    bot: Bots, server: BotApiServer, classroom: SoloClassroom, ada: Person, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def unanswered(client: LmsClient) -> None:
        raise exhausted(maybe_saved=False)

    with monkeypatch.context() as outage:
        async with bot("first"):
            await enter(ada, "ada")
            await server.until(lambda: classroom.kinds["save_chats"])
            outage.setattr(LmsClient, "logout", unanswered)
            ada.say("/logout")
            await ada.hears("did not answer")
    ended = classroom.kinds["end_session"]
    async with bot("first"):
        ada.say("/whoami")
        await ada.hears("You are not signed in")
        await server.until(lambda: classroom.kinds["end_session"] > ended)


@pytest.mark.parametrize("jump", [(60, 0), (0, 60)], ids=["paused", "asleep"])
async def test_a_bot_that_wakes_when_its_lease_may_be_gone_sends_nothing(
    jump: tuple[int, int],
    bot: Bots,
    server: BotApiServer,
    client: LmsClient,
    ada: Person,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Both bots have the notification. The nodes answer the first one only after the second has sent it."""
    places: list[bytes] = []
    may_ask, is_asking, is_sending, has_given_up = (asyncio.Event() for _ in range(4))
    may_ask.set()
    hold_lease, do_request, clocks = LmsClient.hold_lease, HttpClient.do_request, lease.own_clocks

    async def first_is_delayed(self: LmsClient, request: HoldLeaseRequest) -> HoldLeaseResponse:
        places.append(request.place)
        if request.place == places[0] and not may_ask.is_set():
            is_asking.set()
            await may_ask.wait()
        return await hold_lease(self, request)

    async def watched(self: HttpClient, url: str, **options: Any) -> tuple[int, bytes]:
        if not url.endswith("sendMessage") or is_sending.is_set():
            return await do_request(self, url, **options)
        is_sending.set()
        try:
            return await do_request(self, url, **options)
        finally:
            has_given_up.set()

    monkeypatch.setattr(LmsClient, "hold_lease", first_is_delayed)
    async with bot("first"):
        await enter(ada, "ada")
        await saved(client, lambda chat: bool(chat.cursor))
        may_ask.clear()
        await is_asking.wait()
        monkeypatch.setattr(
            lease, "own_clocks", lambda: tuple(map(operator.add, clocks(), jump, strict=False))
        )
        monkeypatch.setattr(HttpClient, "do_request", watched)
        await announce(client, "Once.")
        await is_sending.wait()
        async with bot("second"):
            await ada.hears("Once.")
            monkeypatch.setattr(lease, "WAIT_SECONDS", 3600.0)
            may_ask.set()
            await has_given_up.wait()
    assert heard(ada, "Once.") == 1


def test_a_standby_waits_longer_than_a_request_of_the_holder_may_take_to_begin() -> None:
    assert lease.WAIT_SECONDS > lease.HOLD_SECONDS + CONNECT_SECONDS


async def test_without_the_nodes_only_a_bot_that_knows_of_no_other_acts(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def acts(store: BotStore, is_standby: bool) -> bool:
        grants, client = [], LmsClient({"n1": UNREACHABLE})
        answers = [exhausted(maybe_saved=False), exhausted(maybe_saved=False), EOFError()]
        monkeypatch.setattr(client, "hold_lease", AsyncMock(side_effect=answers))

        async def act(grant: lease.Grant) -> None:
            grants.append(grant)

        with suppress(EOFError):
            await lease.Lease(client, store, b"", b"", is_standby=is_standby).run(act, asyncio.Event().wait)
        return grants == [lease.Grant(is_confirmed=False)]

    monkeypatch.setattr(lease, "RENEW_SECONDS", 0.0)
    with closing(BotStore(tmp_path / "bot.db", "telegram")) as store:
        assert await acts(store, is_standby=False)
        assert not await acts(store, is_standby=True)
        store.save_lease(b"earlier", knows_another=True)
        assert not await acts(store, is_standby=False)


async def test_the_chats_of_an_earlier_release_reach_the_cluster_and_their_positions_follow_together(
    classroom: SoloClassroom, client: LmsClient, tmp_path: Path
) -> None:
    seal, count = Seal(TOKEN), CHATS_AT_ONCE + 1
    with closing(BotStore(tmp_path / "old.db", "telegram")) as store:
        with store.transaction():
            for number in range(count):
                session = Session(classroom.open_session("ada"), "ada", Role.STUDENT)
                store.save(str(number), ChatState(session, settings=Settings(weekly=True)))
        records = RecordKeeper(client, store, SealedChats(client, store, seal, {}).describe)
        for _restart in range(2):
            records.note_all()
            await records.save_briefly()
        assert classroom.kinds["save_chats"] == 2
        with store.transaction():
            for number in range(count):
                store.save_notified(str(number), "ada", Notified("9.1"))
        await records.save_briefly()
        assert classroom.kinds["save_chats"] == 4
        sessions = list(store.sessions())
    with closing(BotStore(tmp_path / "new.db", "telegram")) as store:
        await SealedChats(client, store, Seal("4242:AAanother"), {}).restore(after_another=True)
        assert not store.chats()
        await SealedChats(client, store, seal, {}).restore(after_another=True)
        assert list(store.sessions()) == sessions
        assert {
            (store.load(chat).settings.weekly, store.notified(chat, "ada").cursor) for chat in store.chats()
        } == {(True, "9.1")}
