"""Calls to Telegram that nobody waits for: reactions, menus, and the removal of buttons."""

import asyncio
from collections.abc import Coroutine, Hashable
from typing import Any


class BackgroundTasks:
    def __init__(self) -> None:
        self._tasks: set[asyncio.Task[None]] = set()
        self.latest: dict[Hashable, asyncio.Task[None]] = {}
        """The last task that was started with each key, while it runs."""

    def start(self, work: Coroutine[Any, Any, None], key: Hashable = None) -> None:
        def forget(task: asyncio.Task[None]) -> None:
            self._tasks.discard(task)
            if self.latest.get(key) is task:
                del self.latest[key]

        task = self.latest[key] = asyncio.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(forget)

    def cancel(self) -> None:
        for task in self._tasks:
            task.cancel()
