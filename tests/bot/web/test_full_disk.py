"""A web chat whose disk is full refuses with that reason, and works again when there is room."""

from collections.abc import Awaitable

import pytest

from bot.state import store
from tests.bot.web.client import Refused, text_of

pytestmark = pytest.mark.slow


async def is_refused_for_the_disk(request: Awaitable[object]) -> bool:
    with pytest.raises(Refused, match="disk is full") as refusal:
        await request
    return refusal.value.status == 507


async def test_without_room_nothing_is_begun_and_the_health_check_fails(room, monkeypatch) -> None:
    ada = await room.open("ada")
    start = {"shown": {"quiz": "A1", "attempt": 1, "version": 1}, "message": 1}
    with monkeypatch.context() as patch:
        patch.setattr(store, "FREE_BYTES_MIN", 2**62)
        assert await is_refused_for_the_disk(ada.say("/logout"))
        assert await is_refused_for_the_disk(ada.act("start_quiz", start))
        assert await is_refused_for_the_disk(ada.request("GET", "healthz"))
    assert (await ada.send("GET", "healthz"))[0].status == 200
    assert "Signed in as ada" in text_of(await ada.say("/whoami"))
