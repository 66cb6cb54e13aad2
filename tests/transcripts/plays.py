"""The transcripts, and playing one over any classroom, noting which commands succeeded and which failed."""

from collections import Counter
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from bot.adapters.transcript import Do, Expect, Say, Step
from bot.adapters.transcript_player import Acts, ScriptAdapter, Transcript
from bot.app import Classroom, run_adapter
from bot.client import LmsClient
from bot.commands.registry import build_registry
from bot.core.command import Command
from bot.core.dates import Calendar
from bot.core.declarations.running_chat import RunningChat
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Handler, Incoming, Reply, StreamedReply
from bot.core.parsing import parser
from bot.state.store import BotStore
from tests.transcripts.recording import RecordingPlayer
from tests.transcripts.shown_ids import shown_ids

FOLDER = Path(__file__).parent
TRANSCRIPTS = sorted(FOLDER.glob("*.txt"))
KILL = "kill leader"


def transcripts(in_every_run: Collection[str]) -> list[Any]:
    """All transcripts as parameters; those not named are marked `long`."""
    unknown = set(in_every_run) - {path.stem for path in TRANSCRIPTS}
    assert not unknown, f"no such transcripts: {unknown}"
    return [
        pytest.param(path, id=path.stem, marks=() if path.stem in in_every_run else pytest.mark.long)
        for path in TRANSCRIPTS
    ]


@dataclass(slots=True)
class Outcomes:
    """What one play or several came to."""

    succeeded: Counter[str] = field(default_factory=Counter)
    """By command: how often it ran to a reply that is no refusal."""
    failed: Counter[str] = field(default_factory=Counter)
    """By command: how often a line, answer or tap of it was refused."""
    replies: list[str] = field(default_factory=list)
    confirmed: list[str] = field(default_factory=list)
    """What was replied when an act was repeated under its request id, and went well."""
    with_ids: list[str] = field(default_factory=list)
    """What `shown_ids` has found."""
    changed: list[Expect] = field(default_factory=list)
    """The lines that a recording writes."""

    def add(self, other: Outcomes) -> None:
        self.succeeded += other.succeeded
        self.failed += other.failed
        self.replies += other.replies
        self.confirmed += other.confirmed
        self.with_ids += other.with_ids


def room_over(client: LmsClient, zone: ZoneInfo, outcomes: Outcomes) -> Classroom:
    """The commands over the client; their successes are noted."""
    shown_answers = ShownAnswers()
    calendar = Calendar(lambda: datetime.now(UTC), zone, client.course_details.time_zone)
    registry = build_registry(client, calendar, shown_answers)
    registry.commands.update(
        {name: _noted(each, outcomes.succeeded) for name, each in registry.commands.items()}
    )
    return Classroom(client, registry, shown_answers, calendar)


async def play(
    transcript: Transcript,
    room: Classroom,
    act: Acts,
    folder: Path,
    outcomes: Outcomes,
    patience: float,
    record: bool = False,
) -> None:
    """Raises TranscriptFailed. `folder` is for what the bot remembers and is sent."""
    store = BotStore(folder / "bot.db", ScriptAdapter.name)
    adapter = _NotingAdapter(transcript, folder / "downloads", act, patience, store, outcomes, record=record)
    try:
        await run_adapter(adapter, room, store)
    finally:
        store.close()


def with_leader_killed(steps: Sequence[Step]) -> list[Step]:
    """The steps with the leader killed in their middle, before something is said; or as they are, where they
    kill it themselves."""
    if any(isinstance(step, Do) for step in steps):
        return list(steps)
    said = [at for at, step in enumerate(steps) if isinstance(step, Say)]
    middle = said[len(said) // 2]
    kill = Do(steps[middle].place, steps[middle].speaker, KILL)
    return [*steps[:middle], kill, *steps[middle:]]


def _noted(command: Command, succeeded: Counter[str]) -> Command:
    async def run(conversation: RunningChat, values: Mapping[str, Any]) -> Reply | StreamedReply:
        reply = await command.run(conversation, values)
        if isinstance(reply, StreamedReply) or not reply.refused:
            succeeded[command.name] += 1
        return reply

    return replace(command, run=run)


class _NotingAdapter(ScriptAdapter):
    """Knows whose each refusal is: the command's that was called, tapped, or is under way."""

    def __init__(
        self,
        transcript: Transcript,
        downloads: Path,
        act: Acts,
        patience: float,
        store: BotStore,
        outcomes: Outcomes,
        tell: Callable[[str], None] = print,
        record: bool = False,
    ) -> None:
        self._outcomes = outcomes
        self._record = record
        super().__init__([transcript], downloads, tell, act, reply_seconds=patience)
        self._store = store
        self._heard: dict[str, tuple[str, bool]] = {}
        """By chat: the command of what was said last, and whether that repeats an act."""
        self._typed: dict[str, str] = {}

    def _new_player(self) -> RecordingPlayer:
        return RecordingPlayer(self, self._log, self._reply_seconds, self._outcomes.changed, self._record)

    async def run(self, handle: Handler) -> None:
        async def noting(incoming: Incoming) -> None:
            repeats = incoming.press.startswith("repeat:")
            self._heard[incoming.chat] = self._command(incoming), repeats
            self._typed[incoming.chat] = incoming.text
            await handle(incoming)

        await super().run(noting)

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        command, repeats = self._heard.get(chat, ("", False))
        shown = reply.text.plain
        self._outcomes.replies.append(shown)
        is_reply = not reply.is_notification
        self._outcomes.with_ids += shown_ids(reply, command if is_reply else "", self._typed.get(chat, ""))
        if reply.refused:
            self._outcomes.failed[command] += 1
        elif repeats:
            self._outcomes.confirmed.append(shown)
        self._player.next_is_refusal = reply.refused
        return await super().send(chat, reply)

    def _command(self, incoming: Incoming) -> str:
        chat = self._store.load(incoming.chat)
        called = (
            parser.parse_call(incoming.text.strip())
            if not incoming.press
            else parser.parse_button(incoming.press)
        )
        if called is not None and called.name not in {"pick", "done", "confirm", "repeat"}:
            return called.name
        return chat.dialog.command if chat.dialog is not None else ""
