"""The transcripts hold through the web chat's protocol, with a browser for each speaker."""

import asyncio
import re
import time
from contextlib import AsyncExitStack
from pathlib import Path

import pytest

from bot.adapters.local import RecentMessages
from bot.adapters.transcript import Action, Line, Press, ReplyTo, SendFiles, shown
from bot.adapters.transcript_player import Acts, Player, Transcript, TranscriptFailed
from bot.adapters.web.arrivals import Arrivals
from bot.commands.questions import ask
from bot.core.engine import Engine
from bot.core.messages import Button, Reply
from bot.core.richtext import plain
from bot.state.history import IDS_PER_SECOND
from tests.bot.web.client import PATIENCE_SECONDS, Json, Page, Refused, buttons_of, text_of
from tests.bot.web.serving import PUBLIC, serving
from tests.solo.classroom import seated
from tests.transcripts.meddling import meddling, without_nodes
from tests.transcripts.plays import transcripts
from tests.transcripts.quoting_tutor import quoting_tutor

pytestmark = pytest.mark.slow

IN_EVERY_RUN = {
    "at_the_same_keyboard",
    "auf_deutsch",
    "changed_passwords",
    "drafts",
    "files_and_captions",
    "hostile_lines",
    "invitation",
    "quizzes",
    "renaming",
    "resumed_after_sign_in",
}
"""What the web chat does in its own way: sessions, passwords, uploads, edited messages, languages."""
IN_PRIVATE = [each for each in transcripts(IN_EVERY_RUN) if each.id not in ("groups", "due_dates")]
"""The web chat has no groups, and always an address for calendars, which test_calendar_feed.py tests."""
DRAFT_NOTE = "\nSaved as a draft. It counts only when you hand it in."
"""Only the page has this line on the card of a draft."""
WEB_LINK = re.compile(rf"\n.*(\({PUBLIC}/manual/|{PUBLIC}/#device).*")
"""The course of the transcripts has no web address."""


class Speaker:
    """Tells the player of each new or edited reply that its page shows."""

    def __init__(self, name: str, page: Page, player: Player) -> None:
        self.name, self.page, self._player = name, page, player
        self.recent = RecentMessages()
        self.messages_by_data: dict[str, int] = {}
        self._heard: dict[int, Json] = {int(time.time() * IDS_PER_SECOND): {}}
        self._listening: asyncio.Task[None] | None = None

    async def catch_up(self) -> None:
        """Call it after a message, while the page is not listening."""
        await self.page.poll()
        self._tell()

    def listen(self) -> None:
        async def keep_listening() -> None:
            while True:
                await self.catch_up()

        self._listening = asyncio.create_task(keep_listening())

    async def stop_listening(self) -> None:
        if self._listening is not None:
            self._listening.cancel()
            await asyncio.wait([self._listening])

    def _tell(self) -> None:
        newest = max(self._heard, default=0)
        for message in self.page.messages.values():
            if message["id"] not in self._heard and message["id"] < newest:
                continue  # from an earlier session
            before, self._heard[message["id"]] = self._heard.get(message["id"]), message
            buttons = buttons_of(message)
            lost_buttons = before and before["spans"] == message["spans"]
            if before and message["isRevised"]:
                continue  # something was taken back from an earlier reply
            if message["own"] or (lost_buttons and all(each in buttons_of(before) for each in buttons)):
                continue
            labels, data = [each["label"] for each in buttons], [each["data"] for each in buttons]
            self.recent.add(
                str(message["id"]),
                Reply(plain(text_of(message)), (tuple(map(Button, labels, data, strict=False)),)),
            )
            self.messages_by_data |= dict.fromkeys(data, message["id"])
            names = [file["name"] for file in message["files"]]
            text = WEB_LINK.sub("", text_of(message)).replace(DRAFT_NOTE, "")
            self._player.receive(self.name, shown(text, labels, names), data)


class WebStage:
    def __init__(self, url: str, folder: Path, act: Acts, pages: AsyncExitStack) -> None:
        self._url, self._folder, self._pages = url, folder, pages
        self.act = act
        self.player = Player(self, print, PATIENCE_SECONDS)
        self._speakers: dict[str, Speaker] = {}

    async def say(self, name: str, action: Action) -> None:
        if name not in self._speakers:
            page = await self._pages.enter_async_context(Page(self._url, PUBLIC))
            self._speakers[name] = Speaker(name, page, self.player)
            self._pages.push_async_callback(self._speakers[name].stop_listening)
        speaker = self._speakers[name]
        await speaker.stop_listening()
        try:
            await self._post(speaker, action)
            await speaker.catch_up()
        except Refused as refused:
            self.player.receive(name, refused.text)
        speaker.listen()

    async def _post(self, speaker: Speaker, action: Action) -> None:
        """An approval can sign the browser in before its page has heard of it. The user then sends again."""
        owner = speaker.page.chat["owner"]
        try:
            await speaker.page.post(**await self._fields(speaker, action))
        except Refused as refused:
            if "signed in or out here meanwhile" not in refused.text:
                raise
            async with asyncio.timeout(PATIENCE_SECONDS):
                while speaker.page.chat["owner"] == owner:
                    await speaker.catch_up()
            await speaker.page.post(**await self._fields(speaker, action))

    async def _fields(self, speaker: Speaker, action: Action) -> Json:
        match action:
            case Line():
                return {"text": action.text, "secret": bool(speaker.page.chat["secret"])}
            case SendFiles():
                paths = [self._folder / path for path in action.paths]
                files = [await speaker.page.upload(path.name, path.read_bytes()) for path in paths]
                return {"text": action.caption, "files": files}
            case Press():
                button = speaker.recent.button(action)
                return {"press": button.data, "pressedOn": speaker.messages_by_data[button.data]}
            case ReplyTo():
                if (found := speaker.recent.replied_to(action)) is None:
                    raise TranscriptFailed(f"there is no message with {action.words or 'anything'} in it")
                return {**await self._fields(speaker, action.content), "replyTo": int(found[0])}


@pytest.mark.parametrize("path", IN_PRIVATE)
async def test_transcript_holds_in_the_web_chat(path: Path, tmp_path: Path, monkeypatch) -> None:
    transcript = Transcript.read(path)
    monkeypatch.setattr(ask, "AWAY_SECONDS", 0.0)
    # Late work in transcripts has no earlier time of sending, however slow the machine is. They also
    # answer a question after their session has ended, when the server would have cleared the page.
    monkeypatch.setattr(Arrivals, "age_seconds", lambda arrivals: 0.0)
    monkeypatch.setattr(Engine, "report_ended", lambda *arguments: asyncio.sleep(0))
    async with seated(tutor=quoting_tutor) as classroom:
        client, between = meddling(classroom.client)
        act = between.acts(
            without_nodes(between, lambda on: classroom.set_tutor(quoting_tutor if on else None))
        )
        async with serving(client, tmp_path, title="", url=f"{PUBLIC}/") as served, AsyncExitStack() as pages:
            await WebStage(served.url, transcript.folder, act, pages).player.play(transcript.steps)
