"""The bot deletes its own data about erased people, also if it was down when they were erased."""

import time
from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest
import pytest_asyncio

from bot.client import LmsClient, NewUser, new_term
from bot.core.chat_state import ChatState, Dialog, LaterRequest, Session, Settings
from bot.core.messages import Role
from bot.state.erased_people import ErasedPeople
from bot.state.store import BotStore, Notified
from tests.markers import markers_below
from tests.solo.classroom import seated
from tests.world import PEOPLE, sign_in

pytestmark = pytest.mark.slow

HER = "zqxuser"


@pytest_asyncio.fixture
async def client() -> AsyncIterator[LmsClient]:
    async with seated() as classroom:
        classroom.seat(HER, "Zqxfirst Zqxlast", "student", "correct horse")
        yield classroom.client


@pytest.fixture
def store(tmp_path: Path) -> Iterator[BotStore]:
    store = BotStore(tmp_path / "bot.db", "console")
    yield store
    store.close()


def with_draft(username: str, text: str) -> ChatState:
    draft = Dialog("submit", "request", username, 0.0, {"text": text}, origin="request")
    return ChatState(drafts=(draft,), settings=Settings(language="de"))


async def signed_in(client: LmsClient, username: str) -> Session:
    return Session(await sign_in(client, username), username, Role(PEOPLE[username].role))


async def use_and_erase(client: LmsClient, store: BotStore, folder: Path) -> None:
    """She is signed in to one chat, has signed out of another, and has used the chat of Ada."""
    session = Session((await client.login(HER, "correct horse")).token, HER, Role.STUDENT)
    store.save(HER, replace(with_draft(HER, "zqxdraft"), session=session))
    store.keep_on_reply(HER, "1", "zqxcommand")
    store.keep_sent_file("zqxfile.pdf", "id")
    (folder / "history").write_text("/ask zqxquestion")
    (folder / "export.zip").write_text("zqxexport")
    store.keep_download(HER, folder / "export.zip")
    telegram = BotStore(folder / "bot.db", "telegram")
    telegram.save("4711", with_draft(HER, "zqxphone"))
    telegram.close()
    drafts = with_draft(HER, "zqxborrowed").drafts + with_draft("ada", "Mine").drafts
    store.save("ada", ChatState(await signed_in(client, "ada"), drafts=drafts))
    store.save_notified("ada", HER, Notified("1.0"))
    store.save("linus", with_draft("linus", "Signed out"))
    root = client.as_user(await sign_in(client, "root"))
    erasure = await root.preview_erasure(username=HER)
    assert erasure is not None
    await root.erase("erase-her", erasure.request)


async def test_with_a_session_of_an_instructor_only_the_erased_are_forgotten(
    client: LmsClient, store: BotStore, tmp_path: Path
) -> None:
    extension = Dialog("extend", "request", "grace", 0.0, {"student": HER})
    later = LaterRequest("grace", "announce", "announce", ({},), (), "", suggested=f"about {HER}")
    store.save("grace", ChatState(await signed_in(client, "grace"), dialog=extension, later=(later,)))
    store.keep_on_reply("grace", "1", f"extend A1 {HER}")
    await use_and_erase(client, store, tmp_path)
    await ErasedPeople(client, store, tmp_path / "history").check_briefly()
    assert markers_below(tmp_path) == {}
    assert store.load("grace").session is not None
    assert store.load("ada").drafts == with_draft("ada", "Mine").drafts
    assert store.load("linus") == with_draft("linus", "Signed out")


async def test_the_next_owner_of_a_user_name_gets_nothing_of_the_erased_one(
    client: LmsClient, store: BotStore, tmp_path: Path
) -> None:
    store.save("grace", ChatState(await signed_in(client, "grace")))
    store.save("away", replace(with_draft(HER, "zqxleft"), active_at=time.time()))
    await use_and_erase(client, store, tmp_path)
    await client.as_user(await sign_in(client, "root")).post(
        "add-again", NewUser(username=HER, display_name="New", role="student", password="a new horse")
    )
    store.save("linus", replace(store.load("linus"), active_at=time.time()))
    store.save("asked to join", ChatState(Session("ended", "linus", Role.STUDENT), active_at=1.0))
    await ErasedPeople(client, store, tmp_path / "history").check_briefly()
    assert markers_below(tmp_path) == {}
    assert store.load("linus").drafts


async def test_without_an_instructor_everybody_who_is_signed_out_is_forgotten_once(
    client: LmsClient, store: BotStore, tmp_path: Path
) -> None:
    await use_and_erase(client, store, tmp_path)
    erased = ErasedPeople(client, store, tmp_path / "history")
    await erased.check_briefly()
    assert markers_below(tmp_path) == {"export.zip": {"zqxexport"}}
    assert store.chats() == ["ada"]
    store.save("linus", with_draft("linus", "Again"))
    await erased.check_briefly()
    assert store.load("linus").drafts


async def test_students_of_past_terms_keep_their_drafts(
    client: LmsClient, store: BotStore, tmp_path: Path
) -> None:
    grace = await signed_in(client, "grace")
    store.save("grace", ChatState(grace))
    term = new_term("Next", datetime(2040, 1, 2, tzinfo=UTC), "", "First", 1)
    await client.as_user(grace.token).start_term("next-term", term)
    await use_and_erase(client, store, tmp_path)
    await ErasedPeople(client, store, tmp_path / "history").check_briefly()
    assert store.load("linus") == with_draft("linus", "Signed out")
    assert not store.load(HER).drafts


async def test_without_an_instructor_a_proof_keeps_the_drafts_of_all_but_the_erased(
    client: LmsClient, store: BotStore, tmp_path: Path
) -> None:
    erased = ErasedPeople(client, store, tmp_path / "history")
    her = Session((await client.login(HER, "correct horse")).token, HER, Role.STUDENT)
    for chat, session, text in (("one", her, "zqxtext"), ("two", await signed_in(client, "edsger"), "Mine")):
        store.save(chat, replace(with_draft(session.username, text), session=session))
        await erased.keep_proof(chat)
        store.save(chat, replace(store.load(chat), session=None))
    await use_and_erase(client, store, tmp_path)
    await client.as_user(await sign_in(client, "root")).post(
        "add-again", NewUser(username=HER, display_name="New", role="student", password="a new horse")
    )
    await erased.check_briefly()
    assert markers_below(tmp_path) == {"export.zip": {"zqxexport"}}
    assert store.load("two").drafts == with_draft("edsger", "Mine").drafts
