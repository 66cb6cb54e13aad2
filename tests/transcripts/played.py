"""Every transcript, played through the whole core over a classroom in one process, and only once."""

import fcntl
import pickle
from pathlib import Path
from tempfile import TemporaryDirectory
from zoneinfo import ZoneInfo

from bot.adapters.transcript_player import Transcript, TranscriptFailed
from tests.solo.classroom import seated
from tests.transcripts import recording
from tests.transcripts.meddling import meddling, without_nodes
from tests.transcripts.plays import Outcomes, play, room_over
from tests.transcripts.quoting_tutor import quoting_tutor

PATIENCE_SECONDS = 120


class Played:
    """What each transcript came to, kept in `folder`, which all processes of a test run share."""

    def __init__(self, folder: Path, record: bool = False) -> None:
        self._record = record
        self._folder = folder

    async def outcome(self, path: Path) -> tuple[Outcomes, TranscriptFailed | None]:
        """Whoever asks first plays it; who asks meanwhile waits for that."""
        with (self._folder / path.stem).open("a+b") as kept:
            fcntl.flock(kept, fcntl.LOCK_EX)
            kept.seek(0)
            if not (known := kept.read()):
                known = pickle.dumps(await _outcome(path, self._record))
                kept.write(known)
        found: tuple[Outcomes, TranscriptFailed | None] = pickle.loads(known)
        return found


async def _outcome(path: Path, record: bool) -> tuple[Outcomes, TranscriptFailed | None]:
    outcomes = Outcomes()
    try:
        await _play(path, outcomes, record)
    except TranscriptFailed as failure:
        return outcomes, failure
    finally:
        if record:
            recording.write(path, outcomes.changed)
    if outcomes.changed and not record:
        places = ", ".join(step.place for step in outcomes.changed)
        return outcomes, TranscriptFailed(f"{places}: write <! before a refusal, or run with --record")
    return outcomes, None


async def _play(path: Path, outcomes: Outcomes, record: bool) -> None:
    async with seated(tutor=quoting_tutor) as classroom:
        client, between = meddling(classroom.client)

        def set_tutor(there: bool) -> None:
            classroom.set_tutor(quoting_tutor if there else None)

        act = between.acts(without_nodes(between, set_tutor))
        room = room_over(client, ZoneInfo("UTC"), outcomes)
        with TemporaryDirectory(prefix="dialog-") as folder:
            await play(Transcript.read(path), room, act, Path(folder), outcomes, PATIENCE_SECONDS, record)
