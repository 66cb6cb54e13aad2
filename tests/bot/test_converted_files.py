"""The cache of converted files."""

import asyncio
import os
import time
from functools import partial
from pathlib import Path

import pytest

from bot.core.files import converted_files
from bot.core.files.converted_files import FAILURE_SECONDS, ConvertedFiles
from bot.state.store import PAGES_FOLDER, BotStore


@pytest.fixture(autouse=True)
def _any_disk(monkeypatch) -> None:
    monkeypatch.setattr(converted_files, "FREE_BYTES_MIN", 0)


async def convert(calls: list[str], text: str, folder: Path) -> Path:
    calls.append(text)
    await asyncio.sleep(0)  # the other requests arrive while LibreOffice works
    (result := folder / "result").write_text(text)
    return result


async def test_a_file_is_converted_once_and_users_take_turns(tmp_path: Path) -> None:
    files, calls = ConvertedFiles(tmp_path), []
    wanted = [("a", "ada"), ("b", "ada"), ("a", "grace"), ("c", "grace")]
    await asyncio.gather(*(files.start(key, user, partial(convert, calls, key)) for key, user in wanted))
    assert calls == ["a", "c", "b"]
    with ConvertedFiles(tmp_path).open("a") as after_restart:
        assert after_restart.read() == b"a"


async def test_an_erasure_removes_stored_pages_and_those_that_wait(tmp_path: Path) -> None:
    store = BotStore(tmp_path / "bot.db", "web")
    await store.converted.start("a", "grace", partial(convert, [], "Ada's"))
    waiting = store.converted.start("b", "grace", partial(convert, [], "Ada's"))
    store.finish_erasure(1)
    await asyncio.gather(waiting, store.converted.start("c", "alan", partial(convert, [], "Linus's")))
    store.close()
    assert [each.name for each in (tmp_path / PAGES_FOLDER).iterdir()] == ["c"]


def test_failures_expire_and_the_least_recently_used_pages_go_first(tmp_path: Path, monkeypatch) -> None:
    files = ConvertedFiles(tmp_path)
    for name, text in {"failed": "", "read": "1234", "unread": "1234"}.items():
        (tmp_path / name).write_text(text)
        os.utime(tmp_path / name, (0, time.time() - FAILURE_SECONDS - 1))
    assert files.open("failed") is None
    files.open("read").close()
    monkeypatch.setattr(converted_files, "BYTES_MAX", 5)
    files.sweep()
    assert [(tmp_path / name).exists() for name in ("read", "unread")] == [True, False]


def test_only_the_first_hand_in_of_a_rush_is_converted(tmp_path: Path) -> None:
    files = ConvertedFiles(tmp_path)
    assert [at for at in (*range(0, 600, 30), 900) if files.note_hand_in(at)] == [0, 900]
