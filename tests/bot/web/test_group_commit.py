"""Chats share their waits for the disk, and nothing is acknowledged before it is there."""

import asyncio
import errno
import threading
from uuid import uuid4

import pytest

from bot.state import group_commit
from bot.state.group_commit import GroupCommit
from tests.bot.web.client import PATIENCE_SECONDS, Refused
from tests.bot.web.room import handed_in, set_assignment

pytestmark = pytest.mark.slow


class SlowDisk:
    """In a `with` block, no flush ends."""

    def __init__(self, monkeypatch) -> None:
        self.flushes = 0
        self._is_free, self._has_begun, flush = threading.Event(), threading.Event(), group_commit._flush

        def slowly(log) -> None:
            self.flushes += 1
            self._has_begun.set()
            self._is_free.wait(PATIENCE_SECONDS)
            flush(log)

        monkeypatch.setattr(group_commit, "_flush", slowly)

    def __enter__(self) -> SlowDisk:
        return self

    def __exit__(self, *error) -> None:
        self._is_free.set()

    async def until_flush(self) -> None:
        assert await asyncio.to_thread(self._has_begun.wait, PATIENCE_SECONDS)


async def test_those_who_come_during_a_flush_share_the_next_one(tmp_path, monkeypatch) -> None:
    (tmp_path / "bot.db-wal").touch()
    commits = GroupCommit(tmp_path / "bot.db")
    with SlowDisk(monkeypatch) as disk:
        first = asyncio.create_task(commits.sync())
        await disk.until_flush()
        impatient, *later = [asyncio.create_task(commits.sync()) for _ in range(20)]
        await asyncio.sleep(0)
        impatient.cancel()
        await asyncio.wait([impatient])
    await asyncio.gather(first, *later)
    commits.close()
    assert disk.flushes == 2


async def test_a_message_its_repetition_its_reply_and_an_upload_wait_for_the_disk(room, monkeypatch) -> None:
    ada, grace, request_id = await room.open("ada"), await room.open("grace"), str(uuid4())
    with SlowDisk(monkeypatch) as disk:
        first = asyncio.create_task(ada.post(id=request_id, press="help"))
        await disk.until_flush()
        others = (
            ada.post(id=request_id, press="help"),
            ada.poll(),
            ada.load(),
            ada.upload("work.txt", b"Mine"),
        )
        waiting = [first, *map(asyncio.create_task, others)]
        for _reload in range(3):
            await grace.load()
        assert not any(each.done() for each in waiting)
    await asyncio.gather(*waiting)
    assert [each["openedBy"] for each in ada.messages.values()].count("help") == 1


async def test_a_failed_flush_acknowledges_no_repetition_either(room, monkeypatch) -> None:
    def fail(log) -> None:
        monkeypatch.setattr(group_commit, "_flush", flush)
        raise OSError(errno.EIO, "Input/output error")

    ada, request_id, flush = await room.open("ada"), str(uuid4()), group_commit._flush
    monkeypatch.setattr(group_commit, "_flush", fail)
    for _attempt in range(2):
        with pytest.raises(Refused):
            await ada.post(id=request_id, press="help")


async def test_no_commit_of_a_hand_in_stops_the_other_chats(room) -> None:
    await set_assignment(await room.open("grace"))
    ada, statements = await room.open("ada"), []
    await ada.say("/assignments")
    room.served.adapter.store.database.set_trace_callback(statements.append)
    await ada.say("/submit A1", files=[await ada.upload("work.txt", b"Mine")])
    await ada.press("Hand in")
    assert await handed_in(room.classroom.client) == [("", [b"Mine"])]
    level, levels_of_writes = "FULL", set()
    for statement in statements:
        level = statement.partition("PRAGMA synchronous=")[2] or level
        if statement.startswith(("INSERT", "REPLACE", "UPDATE", "DELETE")):
            levels_of_writes.add(level)
    assert levels_of_writes == {"NORMAL"}
