"""Photos that 0.6.0 has sent in time are in time after the upgrade, although it made another PDF of them."""

import json
import time
from dataclasses import replace
from io import BytesIO

import pytest
from PIL import Image

from bot.core.context import using
from bot.core.drafts.draft_versions import version_of
from bot.core.previews.effects import CONSENT, Consent, EffectsChanged
from bot.core.turn.dialog_steps import with_refusal
from bot.state.store import _dialog
from documents.photo_pages import PAGE_BYTES_MAX
from protos.lms_pb2 import SavedDrafts
from tests.bot.web.client import text_of
from tests.bot.web.handing_in import RELEASED, closing_soon, is_in_time, sent
from tests.bot.web.room import handed_in
from tests.bot.web.timely_notes import (
    HOUR,
    room,  # noqa: F401 -- a fixture
)

# ruff: noqa: F811
pytestmark = pytest.mark.slow


def large_photo(turns: int) -> bytes:
    Image.linear_gradient("L").rotate(90 * turns).save(jpeg := BytesIO(), "JPEG")
    return jpeg.getvalue().ljust(PAGE_BYTES_MAX + 1)


def released_pdf(photos: list[bytes]) -> bytes:
    """Its bytes depend on the build of Pillow, so they are not recorded."""
    pdf, options = BytesIO(), {"quality": 90, "resolution": 256 / 11.7, "creationDate": None, "modDate": None}
    for at, photo in enumerate(photos):
        Image.open(BytesIO(photo)).convert("RGB").save(pdf, "PDF", append=at > 0, **options)
    return pdf.getvalue()


@pytest.mark.parametrize("press", ["refused", "refused on another device", "saved without a response"])
async def test_the_work_is_handed_in_once_and_in_time(room, press) -> None:
    await closing_soon(room)
    photos, store = [large_photo(0), large_photo(1)], room.served.adapter.store
    ada, lms = await room.open("ada"), room.classroom.client.as_user(room.classroom.open_session("ada"))
    file = RELEASED["draft"]["files"][0] | {"name": "a.jpg", "media_type": "image/jpeg", "photo": True}
    files = [file | {"size": len(each), "handle": (await sent(ada, "a.jpg", each))[0]} for each in photos]
    changes = {"files": files, "expires_at": time.time() + 24 * HOUR, "sent": {file["message"]: time.time()}}
    pdf = await lms.upload("photos.pdf", "application/pdf", released_pdf(photos))
    work = {"assignment_id": "A1", "text": "First part.", "files": (pdf,)}
    if press.startswith("refused"):
        with using(CONSENT, Consent(only_time=True)), pytest.raises(EffectsChanged):
            await lms.submit("the-first-press", **work)
        refused = with_refusal(_dialog(RELEASED["draft"] | changes), "the-first-press").timing.refused
        changes |= {"refused": refused, "pressed_at": time.time()}
    else:
        await lms.submit(RELEASED["draft"]["request_id"], **work)
        changes |= {"first_sent": time.time(), "made_at": time.time(), "confirmed": True}
    if "device" in press:
        document = json.loads(RELEASED["open"])
        document["web"]["drafts"][0] |= changes
        digests = document["web"]["digests"] = {}
        for each, photo in zip(files, photos, strict=True):
            digests[each["handle"]] = (await lms.upload("a.jpg", "image/jpeg", photo)).sha256
        await lms.save_drafts(SavedDrafts(version=1, document=json.dumps(document), files=digests.values()))
    else:
        (chat,) = (each for each, session in store.sessions() if session.username == "ada")
        draft = _dialog(RELEASED["draft"] | changes)
        store.save(chat, replace(store.load(chat), drafts=(draft,)))
    room.ahead_seconds += HOUR / 2
    if press.startswith("refused"):
        assert "Hand in Scan" in (card := text_of(await ada.say("/submit A1"))), card
        reply = await ada.press("Hand in")
    else:
        reply = await ada.say(press=f"{RELEASED['press'].partition('#')[0]}#{version_of(draft)}")
    assert "Receipt" in text_of(reply), text_of(reply)
    assert await is_in_time(room)
    assert await handed_in(room.classroom.client) == [("First part.", [released_pdf(photos)])]
