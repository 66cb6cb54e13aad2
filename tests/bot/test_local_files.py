"""Files of this machine: sent whole, saved safely."""

import asyncio
import stat
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.adapters import local
from bot.core.messages import FileUnavailable, OutgoingFile


async def test_a_file_is_offered_and_read(tmp_path: Path) -> None:
    path = tmp_path / "notes.txt"
    path.write_bytes(b"words")
    offered = local.file_ref(path)
    assert (offered.name, offered.media_type, offered.size) == ("notes.txt", "text/plain", 5)
    assert await local.LocalAdapter().fetch(offered) == b"words"


@pytest.mark.parametrize("name", ["missing.txt", "."])
def test_what_is_no_readable_file_is_not_offered(tmp_path: Path, name: str) -> None:
    with pytest.raises(FileUnavailable):
        local.file_ref(tmp_path / name)


async def test_nothing_is_ever_overwritten(tmp_path: Path) -> None:
    for content in (b"1", b"2", b"3"):
        await local.save_file(tmp_path, "a.md", OutgoingFile("", "", content).pieces())
    assert contents(tmp_path) == {"a.md": b"1", "a (2).md": b"2", "a (3).md": b"3"}


async def test_what_is_saved_is_its_owners_alone(tmp_path: Path) -> None:
    saved = await local.save_file(tmp_path, "sign-in-links.csv", OutgoingFile("", "", b"a link").pieces())
    assert stat.S_IMODE((await asyncio.to_thread(saved.stat)).st_mode) == 0o600


def contents(folder: Path) -> dict[str, bytes]:
    return {path.name: path.read_bytes() for path in folder.iterdir()}


@pytest.mark.slow
@given(st.text(max_size=300) | st.text("😀.", max_size=300) | st.text("a/.\udcff", max_size=300))
def test_any_name_is_made_safe(name: str) -> None:
    safe = local.safe_name(name)
    assert 0 < len(safe.encode()) <= local.NAME_BYTES_MAX
    assert Path(safe).name == safe
    assert not safe.startswith(".")
    assert "\x00" not in safe
