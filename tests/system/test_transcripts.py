"""Transcripts, played through the whole bot over three real nodes and the real tutor.

Each has its own cluster with the people of tests/world.py. The leader is killed in the middle of every
transcript that does not itself control nodes or tutor. A few run every time, the others with `-m long`.
"""

import asyncio
from collections.abc import Iterator
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from bot.adapters.transcript_player import Transcript, TranscriptFailed
from bot.client import LmsClient
from lms_cluster.dev_cluster.cluster import LocalCluster
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.running import running
from tests.bot.telegram.server import BotApiServer
from tests.bot.telegram.stage import TelegramStage
from tests.system.conftest import ask_the_tutor_at
from tests.system.forked import ForkedCluster
from tests.transcripts.meddling import Act, meddling
from tests.transcripts.plays import FOLDER, Outcomes, play, room_over, transcripts, with_leader_killed
from tests.waiting import wait_until

PATIENCE_SECONDS = 120
IN_EVERY_RUN = {
    "error_outcome_unknown",
    "files_and_captions",
    "servers",
    "tutor_away",
}
"""What depends on real processes: unknown outcomes, files, the tutor."""
TUTOR_SECONDS = 150
"""What a tutor may take to load beside other tests."""


@pytest.fixture(scope="module")
def tutored(tmp_path_factory: pytest.TempPathFactory) -> Iterator[LocalCluster]:
    """Of these processes only the tutor runs. It keeps nothing of a classroom, and is slow to load."""
    tutored = LocalCluster.create(tmp_path_factory.mktemp("tutor"), node_count=1)
    try:
        tutored.start_tutor(TUTOR_SECONDS)
        yield tutored
    finally:
        tutored.stop()


@pytest.fixture
def cluster(tutored: LocalCluster, tmp_path: Path) -> Iterator[LocalCluster]:
    cluster = ForkedCluster.with_people(tmp_path / "classroom")
    ask_the_tutor_at(tutored.config.tutors[0], cluster)
    try:
        cluster.start(with_tutor=False)
        tutored.start_tutor(TUTOR_SECONDS)
        yield cluster
    finally:
        cluster.kill()


def acts_on(cluster: LocalCluster, tutored: LocalCluster) -> Act:
    """What the `!` lines of a transcript do to these processes."""

    def lose_quorum() -> None:
        """A follower is left: a leader would take what is said before it knows that it is alone."""
        leader = cluster.node(cluster.wait_for_leader())
        running_nodes = [process for process in cluster.nodes.values() if process.pid() is not None]
        followers = [process for process in running_nodes if process.name != leader.name]
        for process in (*followers[1:], leader):
            process.kill()
        # Until it misses its leader it forwards what is said, and cannot say what became of that.
        wait_until(
            lambda: (view := cluster.status(followers[0].name)) and not view.leader_id, PATIENCE_SECONDS
        )

    def restore_quorum() -> None:
        for process in cluster.nodes.values():
            process.start()
        cluster.wait_for_leader()

    acts = {
        "kill leader": lambda: cluster.node(cluster.wait_for_leader()).kill(),
        "lose the quorum": lose_quorum,
        "restore the quorum": restore_quorum,
        "stop tutor": tutored.tutor.stop,
        "start tutor": lambda: tutored.start_tutor(TUTOR_SECONDS),
    }

    async def act(words: str) -> None:
        if words not in acts:
            raise TranscriptFailed(f"nobody here can {words}")
        await asyncio.to_thread(acts[words])

    return act


@pytest.mark.parametrize("path", transcripts(IN_EVERY_RUN))
async def test_transcript_holds_over_real_nodes(
    path: Path, cluster: LocalCluster, tutored: LocalCluster, client: LmsClient, tmp_path: Path
) -> None:
    transcript = Transcript.read(path)
    transcript = Transcript(with_leader_killed(transcript.steps), transcript.folder)
    outcomes = Outcomes()
    through, between = meddling(client)
    room = room_over(through, ZoneInfo("UTC"), outcomes)
    act = between.acts(acts_on(cluster, tutored))
    await play(transcript, room, act, tmp_path, outcomes, PATIENCE_SECONDS)


async def test_a_course_week_holds_in_telegram_over_real_nodes(
    cluster: LocalCluster, tutored: LocalCluster, client: LmsClient, tmp_path: Path
) -> None:
    transcript = Transcript.read(FOLDER / "a_course_week.txt")
    async with BotApiServer() as server:
        chatting = Chatting(server, client, tmp_path / "bot.db")
        async with running(chatting.converse(), server):
            stage = TelegramStage(server, chatting, transcript.folder, acts_on(cluster, tutored))
            await stage.player.play(transcript.steps)
