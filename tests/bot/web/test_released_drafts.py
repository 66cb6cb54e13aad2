"""Drafts of 0.6.0 continue after the upgrade. The bot of that release has written `drafts-0.6.0.json`: a
draft of its state, its button, and the cluster's document before and after the draft was cancelled."""

from dataclasses import replace
from hashlib import sha256

import pytest

from protos.lms_pb2 import SavedDrafts
from tests.bot.earlier_files import add_chat, file_of, loaded
from tests.bot.web.client import Page, text_of
from tests.bot.web.handing_in import FILE, RELEASED
from tests.bot.web.room import Room, handed_in, set_assignment

pytestmark = pytest.mark.slow


async def upgraded(room: Room, document: str, *, in_bot: bool) -> Page:
    await set_assignment(await room.open("grace"))
    ada, store = await room.open("ada"), room.served.adapter.store
    if document:
        saved = SavedDrafts(version=1, document=document, files=[sha256(FILE).hexdigest()], new_file=FILE)
        await room.classroom.client.as_user(room.classroom.open_session("ada")).save_drafts(saved)
    if in_bot:
        with file_of(9, path := room.folder / "0.6.0.db") as database:
            add_chat(database, drafts=[RELEASED["draft"]])
        (draft,), key = loaded(path).drafts, await ada.upload("proof.txt", FILE)
        store.database.execute("UPDATE kept_file SET key = ? WHERE key = ?", (draft.files[0].handle, key))
        with store.files.create(draft.files[0].handle) as file:
            file.write(FILE)
        (chat,) = (each for each, session in store.sessions() if session.username == "ada")
        store.save(chat, replace(store.load(chat), drafts=(draft,)))
    return ada


@pytest.mark.parametrize("document", ["", RELEASED["open"]], ids=["only in the bot", "in both"])
async def test_the_open_card_hands_its_draft_in_once(room: Room, document: str) -> None:
    ada = await upgraded(room, document, in_bot=True)
    await ada.post(press=RELEASED["press"])
    assert await handed_in(room.classroom.client) == [("First part.", [FILE])]
    assert "Draft for" not in text_of(await (await room.open("ada")).say("/submissions"))


@pytest.mark.parametrize("document", ["", RELEASED["open"]], ids=["only in the bot", "only in the cluster"])
async def test_another_device_continues_the_draft(room: Room, document: str) -> None:
    ada = await upgraded(room, document, in_bot=not document)
    await ada.say("/submit Essay")
    phone = await room.open("ada")
    await phone.say("A leader needs a majority of votes.")
    await phone.press("Hand in")
    assert await handed_in(room.classroom.client) == [
        ("First part.\n\nA leader needs a majority of votes.", [FILE])
    ]
    assert "First part" not in str(
        await room.classroom.client.as_user(room.classroom.open_session("ada")).drafts()
    )


async def test_a_draft_that_had_ended_on_another_device_stays_ended(room: Room) -> None:
    ada = await upgraded(room, RELEASED["ended"], in_bot=True)
    assert "Draft for" not in text_of(await ada.say("/submissions"))


async def test_an_invalid_document_counts_as_empty(room: Room) -> None:
    ada = await upgraded(room, '{"web": {"dropped": [], "digests": {}, "drafts": [7]}}', in_bot=True)
    assert "Draft for" in text_of(await ada.say("/submissions"))
