"""Records a transcript again: an expectation that fails is adapted to the reply, unless it states a rule."""

import asyncio
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from bot.adapters.transcript import Expect, Memory, TranscriptError
from bot.adapters.transcript_player import Player, Stage, TranscriptFailed
from bot.core.messages import NOTIFICATION_MARK
from tests.transcripts import patterns

WAIT_SECONDS = 15.0
"""After this time a recording adapts a `<<` line to one of the replies that have arrived."""
KEPT_MIN = 0.5
"""If a smaller share of the words of an expectation is left, the reply is another one."""
_ARROW = re.compile(r"(\s*(?:@\S+\s+)?<<?)!?")


class RecordingPlayer(Player):
    """Notes in `changed` the expectations that need `!`; with `adapts`, also those that need another text."""

    def __init__(
        self, stage: Stage, log: Callable[[str], None], seconds: float, changed: list[Expect], adapts: bool
    ) -> None:
        super().__init__(stage, log, seconds)
        self._changed = changed
        self._adapts = adapts
        self._wait_seconds = min(seconds, WAIT_SECONDS) if adapts else seconds
        self._refusals: set[str] = set()
        self.next_is_refusal = False

    def receive(self, speaker: str, reply: str, data: Sequence[str] = (), secret_next: bool = False) -> None:
        if self.next_is_refusal:
            self._refusals.add(reply)
        super().receive(speaker, reply, data, secret_next)

    async def _expect(self, step: Expect) -> None:
        new = step
        if (reply := await self._matching(step)) is None:
            new = replace(step, text=self._adapted(step))
            if (reply := await self._matching(new)) is None:
                raise self._not_recorded(step, "the data of the buttons differs")
        new = replace(new, fixed=step.fixed or reply in self._refusals)
        if new != step:
            self._changed.append(new)

    async def _matching(self, step: Expect) -> str | None:
        try:
            async with asyncio.timeout(self._wait_seconds):
                while True:
                    before = self._memory.unread(step.speaker)
                    if (met := self._memory.met(step)) is not None:
                        break
                    self._received.clear()
                    await self._received.wait()
        except TimeoutError:
            return None
        after = (*self._memory.unread(step.speaker), None)
        return next(one for one, other in zip(before, after, strict=True) if one != other) if met else None

    def _adapted(self, step: Expect) -> str:
        """Raises TranscriptFailed."""
        if not self._adapts:
            raise TranscriptFailed(self._report(step, "not as expected; --record accepts a new wording"))
        if step.fixed:
            raise self._not_recorded(step, "the line is marked with !")
        text, arrow, data = step.text.partition(" => ")
        candidates = sorted(self._candidates(step, text), key=lambda each: -each[0].kept)
        if not candidates:
            raise self._not_recorded(step, "no reply is like it")
        new, reply = candidates[0]
        if text and reply in self._refusals:
            raise self._not_recorded(step, "the reply is a refusal")
        if lost := [each for each in patterns.negations(text) if each not in new.pattern]:
            raise self._not_recorded(step, f"the reply no longer says “{lost[0]}”")
        known = patterns.negations(text)
        if text and (added := [each for each in patterns.negations(new.pattern) if each not in known]):
            raise self._not_recorded(step, f"the reply now says “{added[0]}”")
        return new.pattern + arrow + data

    def _candidates(self, step: Expect, text: str) -> Iterator[tuple[patterns.Adapted, str]]:
        unread = self._memory.unread(step.speaker)
        if not step.later:
            unread = tuple(each for each in unread if not each.startswith(NOTIFICATION_MARK))[:1]
        for reply in unread:
            around = patterns.ANY * step.later
            new = patterns.adapted(around + text + around, reply, self._memory.variables)
            if new is not None and new.kept >= KEPT_MIN:
                new = replace(new, pattern=new.pattern.removeprefix(around).removesuffix(around).strip())
                if self._matches(replace(step, text=new.pattern), reply):
                    yield new, reply
                    continue
            if not step.later and not re.search(r"\{\w+=", text):
                yield patterns.Adapted(patterns.whole(reply), 0), reply

    def _matches(self, step: Expect, reply: str) -> bool:
        memory = Memory(dict(self._memory.variables))
        memory.receive(step.speaker, reply)
        try:
            return bool(memory.met(step))
        except TranscriptError:
            return False

    def _not_recorded(self, step: Expect, why: str) -> TranscriptFailed:
        return TranscriptFailed(self._report(step, f"not recorded, because {why}; mend the code or the line"))


def write(path: Path, changed: list[Expect]) -> None:
    """Replaces these lines of the transcript, and no others."""
    lines = path.read_text("utf-8").splitlines(keepends=True)
    for step in changed:
        at = int(step.place.rpartition(":")[2]) - 1
        lines[at] = f"{_ARROW.match(lines[at])[1]}{'!' * step.fixed} {step.text}\n"
    if changed:
        path.write_text("".join(lines), "utf-8")
