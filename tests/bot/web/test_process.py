"""The web chat as one busy process."""

import asyncio
import time

import pytest

from bot.adapters.web import arrivals
from bot.config import ConfigError
from bot.state.state_lock import only_one
from tests.bot.web.client import Refused


def test_a_state_has_one_web_chat_at_a_time(tmp_path) -> None:
    with (
        only_one(tmp_path, "web", "web chat"),
        pytest.raises(ConfigError, match="another web chat"),
        only_one(tmp_path, "web", "web chat"),
    ):
        pass
    with only_one(tmp_path, "web", "web chat"):
        pass


async def test_a_request_counts_as_sent_before_the_loop_was_blocked(room, monkeypatch) -> None:
    adapter, page, now = room.served.adapter, await room.open(), [0.0]
    monkeypatch.setattr(arrivals, "TICK_SECONDS", 0)
    ticking = asyncio.create_task((dating := arrivals.Arrivals(lambda: now[0])).keep_ticking())
    await asyncio.sleep(0)
    now[0] = 3600.0
    await asyncio.sleep(0)
    assert dating.age_seconds() == 3600
    for _ in range(arrivals.TICKS):
        await asyncio.sleep(0)
    assert dating.age_seconds() == 0
    ticking.cancel()

    now[0] += 20
    received, receive = [], adapter.receive
    monkeypatch.setattr(adapter, "arrivals", dating)
    monkeypatch.setattr(
        adapter,
        "receive",
        lambda incoming, **options: received.append(incoming) or receive(incoming, **options),
    )
    await page.say("/help")
    assert 0 < received[0].sent_at <= time.time() - 20


@pytest.mark.parametrize("repeated", ["/help", "/whoami"])
async def test_after_a_hang_a_message_counts_only_if_its_page_repeats_it(room, monkeypatch, repeated) -> None:
    adapter, page, age = room.served.adapter, await room.open(), [3600.0]
    received, receive = [], adapter.receive
    monkeypatch.setattr(adapter.arrivals, "age_seconds", lambda: age[0])
    monkeypatch.setattr(
        adapter,
        "receive",
        lambda incoming, **options: received.append(incoming) or receive(incoming, **options),
    )
    for _copy in range(2):
        with pytest.raises(Refused, match="503"):
            await page.post(id="a" * 16, text="/help")
    assert received == []
    age[0] = 0.0
    await page.post(id="a" * 16, text=repeated)
    (incoming,) = received
    assert (incoming.sent_at <= time.time() - 3600) == (repeated == "/help")


async def test_a_chat_is_busy_until_the_outcome_of_its_message_is_noted(room, monkeypatch) -> None:
    adapter, page, noted, watchers = room.served.adapter, await room.open(), [], []
    receive = adapter.receive

    async def noted_when_free(chat):
        while adapter.running(chat):  # noqa: ASYNC110 - it has to look in each turn of the loop
            await asyncio.sleep(0)
        return len(noted)

    def watch(incoming, **options):
        task = receive(incoming, **options)
        task.add_done_callback(noted.append)
        watchers.append(asyncio.create_task(noted_when_free(incoming.chat)))
        return task

    monkeypatch.setattr(adapter, "receive", watch)
    await page.say("/help")
    assert await watchers[0] == 1
