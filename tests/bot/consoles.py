"""The console in the test's process: with a person at it, or with a pipe."""

import asyncio
import io
import time
from dataclasses import dataclass
from pathlib import Path

from bot.__main__ import main
from bot.adapters.console.adapter import ConsoleAdapter, Languages
from bot.adapters.console.input import LineSource, PipedLines
from bot.adapters.console.output import JsonPrinter, Output, TextPrinter
from bot.core.engine import Engine
from bot.state.store import BotStore
from tests import programs
from tests.bot.place import Classroom, registry
from tests.solo.classroom import SoloClassroom

LOGIN = "/login grace\npassword of grace\n"


class Terminal:
    """A console over given lines; what it printed is in `printed`."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.output = io.StringIO()
        self.json = False
        self.classroom = Classroom()
        self.refused = False

    async def run(self, lines: LineSource, strict: bool = False) -> str:
        adapter = self.adapter(lines, strict)
        store = BotStore(self.folder / "bot.db", adapter.name)
        await adapter.run(Engine(adapter, registry(self.classroom), store, time.time).handle)
        store.close()
        self.refused = adapter.refused
        return self.output.getvalue()

    async def pipe(self, content: str | bytes, strict: bool = False) -> str:
        data = content.encode() if isinstance(content, str) else content
        return await self.run(PipedLines(io.BytesIO(data)), strict)

    def adapter(
        self,
        lines: LineSource,
        strict: bool = False,
        opening: str = "/help",
        languages: Languages = lambda chat: (),
    ) -> ConsoleAdapter:
        output = Output(self.output)
        printer = JsonPrinter(output) if self.json else TextPrinter(output, styled=False)
        return ConsoleAdapter(
            "me",
            lines,
            printer,
            self.folder / "downloads",
            strict=strict,
            opening=opening,
            languages=languages,
        )


@dataclass(frozen=True, slots=True)
class Ended:
    status: int
    replies: str
    log: str


class Pipe:
    def __init__(self, classroom: SoloClassroom, state: Path) -> None:
        self._nodes = ("--nodes", classroom.address)
        self.state = state
        self.program = main

    async def console(self, said: str, *words: str, **variables: str) -> Ended:
        return await self._run(said, "console", *self._nodes, "--state", str(self.state), *words, **variables)

    async def script(self, path: Path) -> Ended:
        return await self._run("", "script", *self._nodes, str(path))

    async def _run(self, said: str, *words: str, **variables: str) -> Ended:
        ended = await asyncio.to_thread(programs.run, self.program, *words, said=said, **variables)
        return Ended(ended.returncode, ended.stdout, ended.stderr)
