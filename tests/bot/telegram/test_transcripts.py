"""Transcripts, played through the real Application against a Bot API server on loopback.

A few run in every test run, the others with `-m long`.
"""

from pathlib import Path

import pytest

from bot.adapters.transcript_player import Transcript
from lms_cluster.dev_cluster.process import free_ports
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.running import running, webhook_at
from tests.bot.telegram.server import BotApiServer
from tests.bot.telegram.stage import TelegramStage
from tests.solo.classroom import SoloClassroom
from tests.transcripts.meddling import meddling, without_nodes
from tests.transcripts.plays import TRANSCRIPTS, transcripts
from tests.transcripts.quoting_tutor import quoting_tutor

pytestmark = pytest.mark.slow

IN_EVERY_RUN = {
    "a_course_week",
    "auf_deutsch_tutor",
    "by_taps_alone",
    "error_outcome_unknown",
    "files_and_captions",
    "hostile_lines",
    "invitation",
    "markup",
    "questions",
}
"""What Telegram does differently from the console: albums, taps, edited messages, drafts, HTML, languages."""


async def play(path: Path, server: BotApiServer, classroom: SoloClassroom, tmp_path: Path) -> None:
    client, between = meddling(classroom.client)

    def set_tutor(there: bool) -> None:
        classroom.set_tutor(quoting_tutor if there else None)

    act = between.acts(without_nodes(between, set_tutor))
    transcript = Transcript.read(path)
    chatting = Chatting(server, client, tmp_path / "bot.db")
    async with running(chatting.converse(), server):
        await TelegramStage(server, chatting, transcript.folder, act).player.play(transcript.steps)


@pytest.mark.parametrize("path", transcripts(IN_EVERY_RUN))
async def test_transcript_holds_in_telegram(
    path: Path, server: BotApiServer, classroom: SoloClassroom, tmp_path: Path
) -> None:
    await play(path, server, classroom, tmp_path)


async def test_a_transcript_holds_when_updates_are_sent(
    server: BotApiServer, classroom: SoloClassroom, tmp_path: Path
) -> None:
    transcript = Transcript.read(next(path for path in TRANSCRIPTS if path.stem == "files_and_captions"))
    webhook = webhook_at(*free_ports(1))
    chatting = Chatting(server, classroom.client, tmp_path / "bot.db", webhook)

    async def nothing(act: str) -> None:
        raise AssertionError(f"the transcript wants {act}")

    async with running(chatting.converse(), server):
        await TelegramStage(server, chatting, transcript.folder, nothing).player.play(transcript.steps)
    assert not server.called("getUpdates")
