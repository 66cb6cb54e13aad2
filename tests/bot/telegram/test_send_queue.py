"""The order in which messages get their turn."""

import asyncio
from collections.abc import Iterable

from bot.adapters.telegram.send_queue import SendQueue


class Senders:
    """Each keeps its slot until it is cancelled."""

    def __init__(self, queue: SendQueue) -> None:
        self.queue = queue
        self.started: list[int] = []
        self.tasks: dict[int, asyncio.Task[None]] = {}

    async def add(self, chats: Iterable[int], messages: int = 1) -> None:
        async def send(chat: int) -> None:
            async with self.queue.occupied(messages, chat):
                self.started.append(chat)
                await asyncio.Event().wait()

        self.tasks |= {chat: asyncio.create_task(send(chat)) for chat in chats}
        await self._settle()

    async def end(self, *chats: int) -> None:
        for chat in chats:
            self.tasks.pop(chat).cancel()
        await self._settle()

    async def _settle(self) -> None:
        """Lets all tasks run until they block. The queue's interval is 0, so no time has to pass."""
        for _ in range(30):
            await asyncio.sleep(0)


async def test_notifications_leave_slots_free_and_replies_go_first() -> None:
    senders = Senders(SendQueue(3, 0.0, reserved=1))
    await senders.add([1, 2, 3, 4])
    assert senders.started == [1, 2]
    with senders.queue.preferring(8), senders.queue.preferring(9):
        await senders.add([8, 9])
        await senders.end(1)
    assert senders.started == [1, 2, 8, 9]
    await senders.end(2, 8, 9)
    assert senders.started[4:] == [3, 4]
    await senders.end(3, 4)


async def test_the_notification_of_somebody_who_writes_moves_to_the_front() -> None:
    senders = Senders(SendQueue(1, 0.0))
    await senders.add([1, 2, 3])
    with senders.queue.preferring(3):
        await senders.end(1)
    assert senders.started == [1, 3]
    await senders.end(2, 3)


async def test_who_asked_first_gets_the_first_reply() -> None:
    senders = Senders(SendQueue(1, 0.0))
    await senders.add([1])
    with senders.queue.preferring(2), senders.queue.preferring(3):
        await senders.add([3, 2])
        await senders.end(1)
    assert senders.started == [1, 2]
    await senders.end(2, 3)


async def test_an_album_is_not_overtaken_and_a_cancelled_one_holds_up_nobody() -> None:
    senders = Senders(SendQueue(3, 0.0))
    await senders.add([1])
    await senders.add([2], messages=3)
    await senders.add([3])
    assert senders.started == [1]
    await senders.end(2)
    assert senders.started == [1, 3]
    await senders.end(1, 3)
    assert senders.queue.all_free
