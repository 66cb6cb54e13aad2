"""The web chat and the Telegram bot, with one state folder, when a backup is restored."""

import asyncio
import shutil
from contextlib import closing
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot import app
from bot.adapters.telegram import rate_limits
from bot.adapters.web.settings import WebSettings
from bot.client import LmsClient, NewAnnouncement
from bot.config import Config, TelegramSettings
from bot.core.chat_state import ChatState, Dialog, Session
from bot.core.messages import Role
from bot.state import restored_backups
from bot.state.store import ASIDE_PREFIX, BotStore
from lms_cluster.dev_cluster.cluster import LocalCluster
from lms_cluster.dev_cluster.process import free_ports, is_listening
from lms_cluster.node.data_dir import restore_node
from tests.bot.telegram.course import enter, set_assignment
from tests.bot.telegram.people import Person
from tests.bot.telegram.running import running
from tests.bot.telegram.server import TOKEN, BotApiServer
from tests.bot.web.client import Page, text_of
from tests.markers import markers_below
from tests.system.operating import lmsctl
from tests.waiting import eventually
from tests.world import PEOPLE, sign_in


def restore(cluster: LocalCluster, backup: Path) -> None:
    for node in cluster.config.nodes:
        cluster.nodes[node.id].kill()
        shutil.rmtree(node.data)
        restore_node(cluster.config, node.id, backup)
    cluster.start(with_tutor=False)


async def test_a_running_and_a_stopped_bot_ask_for_a_sign_in_skip_no_notification_and_set_their_drafts_aside(
    cluster: LocalCluster, client: LmsClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(app, "_collect_less_garbage", lambda: None)
    monkeypatch.setattr(restored_backups, "POLL_SECONDS", 0.2)
    monkeypatch.setattr(rate_limits, "CHAT_AT_ONCE", 1000)
    config, (port,) = Config(cluster.config.addresses, ZoneInfo("UTC")), free_ports(1)
    state, backup, url = tmp_path / "bot", tmp_path / "backup", f"http://127.0.0.1:{port}/"

    async def serves(copies: int) -> bool:
        return len([*state.glob(f"{ASIDE_PREFIX}*")]) == copies and is_listening(f"127.0.0.1:{port}")

    web = asyncio.create_task(app.run_web(config, state, WebSettings(url, "127.0.0.1", port)))
    try:
        await eventually(lambda: serves(0))
        async with BotApiServer() as server, Page(url) as ada:
            settings, linus = TelegramSettings(TOKEN, server.url, "", "", 0, 1_000_000), Person(server, 1001)
            async with running(app.run_telegram(config, state, settings), server):
                await enter(linus, "linus")
                await ada.say("/login ada")
                await ada.say(PEOPLE["ada"].password)
                await asyncio.to_thread(lmsctl, cluster, "backup", str(backup))
                assignment = await set_assignment(Person(server, 1002))
                await ada.say(
                    f"/submit {assignment} zqxbrowser", files=[await ada.upload("essay.txt", b"zqxfile")]
                )
                linus.say(f"/submit {assignment} zqxphone")
                await linus.hears("zqxphone")

            await asyncio.to_thread(restore, cluster, backup)
            await eventually(lambda: serves(1))
            await client.as_user(await sign_in(client, "grace")).post(
                "announcement", NewAnnouncement(text="We are back.")
            )
            assert "draft may be lost" in text_of(await ada.shows("everybody was signed out"))
            assert not ada.chat["user"]
            assert not any("zqx" in text for text in ada.texts)
            await ada.say("/login ada")
            await ada.say(PEOPLE["ada"].password)
            await ada.shows("We are back.")
            async with running(app.run_telegram(config, state, settings), server):
                await linus.hears("draft may be lost")
                await enter(linus, "linus")
                await linus.hears("We are back.")
                assert await set_assignment(Person(server, 1003)) == assignment
            card = text_of(await ada.say(f"/submit {assignment} New work."))
            assert "New work." in card
            assert "zqx" not in card
            assert await serves(2)
    finally:
        web.cancel()
        await asyncio.wait({web})
    aside = b"".join(path.read_bytes() for path in state.glob(f"{ASIDE_PREFIX}*/**/*") if path.is_file())
    assert all(words in aside for words in (b"zqxbrowser", b"zqxfile", b"zqxphone"))
    with closing(BotStore(state / app.STORE_FILE, "web")) as store:
        store.finish_erasure(1)
    assert markers_below(state) == {}


def test_a_draft_that_has_left_its_chat_is_reported_to_its_author_only(tmp_path: Path) -> None:
    with closing(BotStore(tmp_path / app.STORE_FILE, "web")) as store:
        for name in ("ada", "linus"):
            store.save(name, ChatState(Session(f"token-{name}", name, Role.STUDENT)))
        store.save("away:ada", ChatState(drafts=(Dialog("submit", "request", "ada", 0.0),)))
        store.set_aside()
        assert [chat for chat in store.chats() if store.load(chat).has_lost_draft] == ["ada"]


async def test_a_chat_that_notices_the_end_of_its_session_before_the_bot_is_told_too(
    cluster: LocalCluster, client: LmsClient, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(restored_backups, "POLL_SECONDS", 0.01)
    with closing(BotStore(tmp_path / app.STORE_FILE, "web")) as store:
        store.save("ada", ChatState(Session("token", "ada", Role.STUDENT)))

        async def serve() -> None:
            if store.load("ada").session:
                store.save("ada", ChatState())
                store.database.execute("DELETE FROM cluster_number")
                store.keep_cluster_numbers(frozenset({"from before the restore"}))
                await asyncio.Event().wait()

        await asyncio.wait_for(restored_backups.across_restores(client, store, serve), 60)
        assert store.load("ada").lost_role == Role.STUDENT.name
