"""Files that a person sent come byte for byte, and what cannot come is explained."""

from pathlib import Path

import pytest

from bot.adapters.telegram import http_client
from bot.core.messages import FileRef, FileUnavailable
from tests.bot.telegram.methods import DOWNLOAD_BYTES_MAX
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import Refusal
from tests.bot.telegram.running import Listener
from tests.bot.telegram.server import TOKEN, BotApiServer

pytestmark = pytest.mark.slow


async def sent(listener: Listener, ada: Person, content: bytes, size: int | None = None) -> FileRef:
    ada.send_file("essay.bin", content, size=size)
    await ada.hears("heard")
    return listener.heard[-1].files[0]


async def test_a_file_of_any_bytes_is_fetched_whole(listener: Listener, ada: Person) -> None:
    content = bytes(range(256)) * 4096
    assert await listener.adapter.fetch(await sent(listener, ada, content)) == content


async def test_a_file_too_large_is_refused_without_being_asked_for(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    file = await sent(listener, ada, b"", size=DOWNLOAD_BYTES_MAX + 1)
    with pytest.raises(FileUnavailable, match=r"essay\.bin.*20 MB"):
        await listener.adapter.fetch(file)
    assert not server.called("getFile")


async def test_a_file_of_the_largest_size_is_fetched(listener: Listener, ada: Person) -> None:
    content = b"x" * DOWNLOAD_BYTES_MAX
    assert await listener.adapter.fetch(await sent(listener, ada, content)) == content


async def test_a_file_whose_size_nobody_told_is_refused_by_telegram(listener: Listener, ada: Person) -> None:
    file = await sent(listener, ada, b"x" * (DOWNLOAD_BYTES_MAX + 1), size=0)
    with pytest.raises(FileUnavailable, match=r"essay\.bin.*20 MB"):
        await listener.adapter.fetch(file)


async def test_a_file_that_telegram_lost_is_to_be_sent_again(
    listener: Listener, server: BotApiServer, ada: Person
) -> None:
    file = await sent(listener, ada, b"text")
    server.fail("getFile", Refusal(400, "Bad Request: wrong file_id or the file is temporarily unavailable"))
    with pytest.raises(FileUnavailable, match="send it again"):
        await listener.adapter.fetch(file)


async def test_a_local_server_names_a_path_when_it_has_the_file(
    listener: Listener, server: BotApiServer, ada: Person, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = await sent(listener, ada, b"essay")
    # The server takes longer than other requests may.
    monkeypatch.setattr(http_client, "READ_SECONDS", 1e-9)
    server.serves_files, server.local_folder = False, tmp_path
    assert await listener.adapter.fetch(file) == b"essay"
    assert len(server.called("getFile")) == 1


async def test_the_limit_holds_with_a_local_server_which_has_none(
    listener: Listener, server: BotApiServer, ada: Person, tmp_path: Path
) -> None:
    server.serves_files, server.local_folder = False, tmp_path
    file = await sent(listener, ada, b"x" * (DOWNLOAD_BYTES_MAX + 1), size=0)
    with pytest.raises(FileUnavailable, match=r"essay\.bin.*20 MB"):
        await listener.adapter.fetch(file)


@pytest.mark.parametrize("is_local", [False, True], ids=["without --local", "on another disk"])
async def test_the_operator_is_told_why_the_files_of_their_own_server_are_out_of_reach(
    listener: Listener, server: BotApiServer, tmp_path: Path, caplog: pytest.LogCaptureFixture, is_local: bool
) -> None:
    server.serves_files, server.local_folder = False, tmp_path / TOKEN if is_local else None
    with pytest.raises(FileUnavailable, match="tell an administrator"):
        await listener.adapter.fetch(await sent(listener, Person(server, 1001), b"essay"))
    assert "--local" in caplog.text
    assert TOKEN not in caplog.text
