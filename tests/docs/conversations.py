"""The conversations in docs/: plays a transcript in a classroom of one process and records each section.

Each page has its own transcript and its own classroom: `tests/docs/a/b.txt` belongs to `docs/a/b.md`. In a
transcript, a section begins with `# === NAME`. Lines before the first section and in sections named `-` are
played, but not recorded. In a page, `<!-- played: NAME -->` is followed by the code block with the section.
After `<!-- typed: NAME -->`, the block has only the messages, and `tests/docs/a/b.replies` has the section.
The README has `tests/docs/README.txt`. That is played in the demo course, and shown without unused buttons.
"""

import re
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import AsyncExitStack
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zoneinfo import ZoneInfo

from bot.adapters import transcript
from bot.adapters.console.output import render
from bot.adapters.transcript import Expect, Step
from bot.adapters.transcript_player import ScriptAdapter, Transcript, TranscriptFailed
from bot.commands.registry import build_registry
from bot.core.dates import Calendar
from bot.core.engine import Engine
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Handler, OutgoingFile, Reply
from bot.core.phrases import format_size
from bot.notifications.approvals import Approvals
from bot.notifications.notifier import Notifier
from bot.state.store import BotStore
from bot.tools.manual.pages import TYPED_COMMAND
from tests.docs.pages import DOCS, README
from tests.solo.classroom import SoloClassroom, seated
from tests.solo.demo_course import fifth_week
from tests.transcripts.leap_runner import leap_runner
from tests.transcripts.quoting_tutor import marking_tutor

TRANSCRIPTS = Path(__file__).parent
FILES = Path(__file__).parents[1] / "transcripts" / "files"
NOON = datetime(2026, 11, 3, 12, 0, tzinfo=UTC)
ZONE = ZoneInfo("Europe/Berlin")

_BLOCK = re.compile(r"(<!-- (?:played|typed): ([^>]+?) -->\n```text\n)(.*?)(```\n)", re.DOTALL)
_SECTION = re.compile(r"# === (.+)")
_MESSAGE = re.compile(r"([\w./-]+) > (.*)", re.DOTALL)
_TYPED = re.compile(r"^[\w./-]+> (?!:press).*", re.MULTILINE)
_UNUSED_BUTTONS = re.compile(r"^  \[.*\n(?!\n\w+> :press)", re.MULTILINE)
_LATER = re.compile(r"(\d+) (hour|day)s? later")
# Codes, digests, and the disk and paths of this machine differ in every run.
_RANDOM = re.compile(
    r"(?<=instructor asks: )\d{6}|(?<=/start join-)\w{10}|(?<=/join )\w{10}\b|"
    r"(?<=/start )[A-Za-z0-9_-]{16,}|(?<=\d-)[0-9a-f]{16}\b"
    r"|(?<=Free disk: )[\d.,]+ [MG]B|/\S+(?=/backups/)"
)
_ENTRY = re.compile(r"(?<=\bentry )\d+|(?<=Applied: )\d+|(?<=Committed: )\d+|(?<=Last entry: )\d+")


def transcript_of(page: Path) -> Path:
    return TRANSCRIPTS / page.relative_to(page.parent if page == README else DOCS).with_suffix(".txt")


def replies_of(page: Path) -> Path:
    return transcript_of(page).with_suffix(".replies")


def stored_replies(page: Path) -> str:
    path = replies_of(page)
    return path.read_text("utf-8") if path.exists() else ""


async def with_conversations(page: Path, text: str) -> tuple[str, str]:
    """The text of a page with its current conversations, and the text of its file of replies.

    Raises TranscriptFailed, and ValueError if page and transcript have different sections.
    """
    path = transcript_of(page)
    recorded = await record(path, in_demo=page == README) if path.exists() else {}
    if page == README:
        recorded = {name: _UNUSED_BUTTONS.sub("", section) for name, section in recorded.items()}
    shown = [match[2] for match in _BLOCK.finditer(text)]
    if sorted(shown) != sorted(recorded):
        raise ValueError(f"{page} has the sections {sorted(shown)}, {path} has {sorted(recorded)}")

    def filled(block: re.Match[str]) -> str:
        opening, name, _, closing = block.groups()
        lines = _TYPED.findall(recorded[name]) if "typed:" in opening else [recorded[name].strip()]
        return opening + "\n".join([*lines, closing])

    typed = [block[2] for block in _BLOCK.finditer(text) if "typed:" in block[1]]
    return _BLOCK.sub(filled, text), "\n".join(f"# === {name}\n{recorded[name].strip()}\n" for name in typed)


def typed_commands(text: str) -> set[str]:
    """The names of the commands that are typed in the conversations of a page."""
    return {name for block in _BLOCK.finditer(text) for name in TYPED_COMMAND.findall(block[3])}


async def record(path: Path, *, in_demo: bool = False) -> dict[str, str]:
    """The conversation of each section. Raises TranscriptFailed."""
    clock = Clock()
    course = fifth_week(clock) if in_demo else seated(clock, tutor=marking_tutor, time_zone=ZONE.key)
    with tempfile.TemporaryDirectory(prefix="docs-") as folder:
        async with course as classroom:
            recorder = Recorder(path, Path(folder), classroom, clock)
            await recorder.play()
    return _renumbered({name: "\n".join(lines) for name, lines in recorder.recording.sections.items()})


def _renumbered(sections: dict[str, str]) -> dict[str, str]:
    """Numbers the log entries from 1, because background commands also take entries."""
    found = sorted({int(number) for text in sections.values() for number in _ENTRY.findall(text)})
    new = {str(number): str(place) for place, number in enumerate(found, start=1)}
    return {name: _ENTRY.sub(lambda entry: new[entry[0]], text) for name, text in sections.items()}


@dataclass(slots=True)
class Clock:
    time: datetime = NOON

    def __call__(self) -> datetime:
        return self.time


@dataclass(slots=True)
class Recording:
    """The lines of each section."""

    sections: dict[str, list[str]] = field(default_factory=lambda: defaultdict(list))
    section: str = ""

    def add(self, line: str) -> None:
        if self.section not in {"", "-"}:
            self.sections[self.section].append(_RANDOM.sub("…", line))


class Recorder(ScriptAdapter):
    """Plays a transcript section by section, and records it as the console shows it."""

    def __init__(self, path: Path, folder: Path, classroom: SoloClassroom, clock: Clock) -> None:
        super().__init__([Transcript.read(path)], folder / "downloads", self._add_message, self._do)
        self._source = path
        self._state = folder
        self._classroom = classroom
        self._clock = clock
        self._notifications: defaultdict[str, list[Reply]] = defaultdict(list)
        self._started = AsyncExitStack()
        self.recording = Recording()

    async def play(self) -> None:
        client = self._classroom.client
        shown_answers = ShownAnswers()
        calendar = Calendar(self._clock, ZONE, client.course_details.time_zone)
        registry = build_registry(client, calendar, shown_answers)
        store = BotStore(self._state / "bot.db", self.name)
        engine = Engine(self, registry, store, time.time)
        notifier = Notifier(client, self, store, shown_answers, calendar, engine)
        self._approvals = Approvals(client, store, engine)
        try:
            async with self._started:
                await self.run(engine.handle)
        finally:
            await notifier.stop()
            store.close()

    async def run(self, handle: Handler) -> None:
        self._handle = handle
        self._folder = FILES
        sections = list(_sections(self._source.read_text("utf-8")))
        speaker = ""
        for section, steps in ((name, transcript.parse(name, text)) for name, text in sections):
            self.recording.section = section
            for step in steps:
                speaker = step.speaker or speaker
                await self._step(replace(step, speaker=speaker))

    async def _step(self, step: Step) -> None:
        if isinstance(step, Expect) and step.later:
            await self._approvals.check(step.speaker)
        await self._player.play([step])
        if isinstance(step, Expect) and step.later:
            self._add_notification(step)

    def _add_message(self, line: str) -> None:
        """`line` is what the player prints: "ada > /login ada", or a reply, which `send` records."""
        message = _MESSAGE.fullmatch(line)
        if message is not None:
            self.recording.add(f"{message[1]}> {message[2]}")

    def _add_notification(self, step: Expect) -> None:
        for notification in self._notifications[step.speaker]:
            labels = (button.label for row in notification.buttons for button in row)
            if step.text in transcript.shown(notification.text.plain, labels):
                self._notifications[step.speaker].remove(notification)
                self._add_reply(notification)
                return
        raise TranscriptFailed(f"{step.place}: no notification contains {step.text}")

    async def _do(self, action: str) -> None:
        later = _LATER.fullmatch(action)
        match action:
            case "stop tutor":
                self._classroom.set_tutor(None)
            case "start tutor":
                self._classroom.set_tutor(marking_tutor)
            case "start a runner":
                await self._started.enter_async_context(leap_runner(self._classroom))
            case "connect university accounts":
                for username in ("ada", "grace", "linus", "root"):
                    self._classroom.connect(username)
            case "turn on mail":
                self._classroom.turn_on_mail()
            case _ if later is not None:
                self._clock.time += timedelta(**{f"{later[2]}s": int(later[1])})
                self.recording.add(f"… {action} …")
            case _:
                raise TranscriptFailed(f"unknown action: {action}")

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        if reply.is_notification:
            self._notifications[chat].append(reply)
        else:
            self._add_reply(reply)
        return await super().send(chat, reply)

    def _add_reply(self, reply: Reply) -> None:
        for line in render(reply.text, styled=False).splitlines():
            self.recording.add(line)
        for row in reply.buttons:
            self.recording.add("  " + "  ".join(f"[{button.label}]" for button in row))
        for file in reply.files:
            # The size of a picture depends on the version of the library that drew it.
            self.recording.add(f"  ({file.name})" if file.picture else f"  ({_described(file)})")
        self.recording.add("")


def _described(file: OutgoingFile) -> str:
    return f"{file.name}, {format_size(len(file.content))}"


def _sections(text: str) -> Iterator[tuple[str, str]]:
    name = ""
    lines: list[str] = []
    for line in text.splitlines():
        heading = _SECTION.fullmatch(line.strip())
        if heading is not None:
            yield name, "\n".join(lines)
            name, lines = heading[1], []
        else:
            lines.append(line)
    yield name, "\n".join(lines)
