"""The adapter at work, watched: what the core says is compared with what the server then shows."""

import asyncio
import json
from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from bot.adapters.telegram import Inbox, Menus, TelegramAdapter
from bot.adapters.telegram.button_tokens import shortened
from bot.adapters.telegram.formulas import with_readable_formulas
from bot.adapters.telegram.keyboards import MORE, NO_BUTTONS
from bot.core.messages import Incoming, Reply, StreamedReply
from bot.core.parsing.parser import start_code
from bot.core.richtext import Span, Style, without_control_characters
from tests.bot.telegram.protocol import BotMessage, Json
from tests.bot.telegram.running import Remembered
from tests.bot.telegram.server import TOKEN, BotApiServer

_KINDS = {Style.BOLD: "bold", Style.ITALIC: "italic", Style.CODE: "code", Style.QUOTE: "blockquote"}


@dataclass(slots=True)
class Turn:
    """What came of one message. An album is several if it has over ten parts, or if a part comes late."""

    incoming: Incoming | None = None
    replies: list[Reply] = field(default_factory=list)
    """In the chat itself, notices apart."""
    written: set[str] = field(default_factory=set)
    """The tables that have other rows for it."""

    @property
    def refused(self) -> bool:
        return any(reply.refused for reply in self.replies)


@dataclass(slots=True)
class Heard:
    """What came of one thing done in one chat, while other things were done in others."""

    chat: int
    updates: Sequence[Json]
    sessions: list[bytes]
    """Those that the chat has had meanwhile."""
    turns: list[Turn] = field(default_factory=lambda: [Turn()])
    troubles: list[str] = field(default_factory=list)

    @property
    def replies(self) -> list[Reply]:
        return [reply for turn in self.turns for reply in turn.replies]

    @property
    def written(self) -> set[str]:
        return {table for turn in self.turns for table in turn.written}

    @property
    def refused(self) -> bool:
        return any(turn.refused for turn in self.turns)

    def lost_captions(self) -> list[str]:
        """The captions that the core did not get. In a group, most are not meant for the bot."""
        read = _dense("".join(turn.incoming.text for turn in self.turns if turn.incoming))
        sent = json.loads(json.dumps(self.updates))  # joins the halves of a surrogate pair
        captions = [update.get("message", {}).get("caption", "") for update in sent]
        return [caption for caption in captions if self.chat > 0 and _dense(caption) not in read]


class WatchedInbox(Inbox):
    """Tells when an update is done with."""

    def __init__(self, path: Path) -> None:
        super().__init__(path)
        self.done: set[int] = set()
        self.progress = asyncio.Event()

    def handled(self, update_id: int) -> None:
        super().handled(update_id)
        self.done.add(update_id)
        self.progress.set()


class WatchedAdapter(TelegramAdapter):
    """Notes in `hearing`, by chat, what is said there, and in `troubles` what is shown otherwise than it was
    meant."""

    def __init__(self, server: BotApiServer, menus: Menus, inbox: WatchedInbox) -> None:
        super().__init__(TOKEN, server.url, menus, Remembered(), inbox)
        self.hearing: dict[int, Heard] = {}
        self.troubles: list[str] = []
        self._server = server
        self._lines: dict[str, asyncio.Lock] = defaultdict(asyncio.Lock)

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        async with self._lines[chat]:
            before = len(self._server.said)
            message = await super().send(chat, reply)
            if message or not self._is_notice(reply):
                self._note(int(chat), reply, before, message)
        return message

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        async with self._lines[chat]:
            before = len(self._server.said)
            message = await super().stream(chat, reply)
            self._note(int(chat), reply.final, before, message)
        return message

    def _is_notice(self, reply: Reply) -> bool:
        """Whether Telegram shows the reply at the pressed button instead of as a message."""
        return reply.notice and any(text == reply.text.plain for _, text in self._server.notices)

    def _note(self, chat: int, reply: Reply, before: int, ids: Sequence[str]) -> None:
        """A step of a dialog is shown in a message from `before`."""
        said = self._server.said
        edited = [message for message in said[:before] if str(message.id) in ids]
        shown = [message for message in (*edited, *said[before:]) if message.chat == chat]
        troubles = self.troubles
        if chat in self.hearing and not reply.text.plain.startswith("🔔"):
            self.hearing[chat].turns[-1].replies.append(reply)
            troubles = self.hearing[chat].troubles
        all_buttons = self._shown.buttons(str(chat), ids[-1]) if ids else NO_BUTTONS
        troubles.extend(_differences(with_readable_formulas(reply), shown, all_buttons.hidden))


def _in_style(span: Span, style: Style) -> str:
    """The words of the span that Telegram should show in this style. The marks of a quote are bold."""
    if style is Style.BOLD and span.style.basic is Style.QUOTE:
        return "".join(span.text[start:end] for start, end in span.marks)
    return span.text if span.style.basic is style else ""


def _differences(reply: Reply, shown: Sequence[BotMessage], hidden: Collection[str]) -> Iterator[str]:
    """White space apart, which Telegram trims at the ends of messages."""
    meant, read = (
        _dense(without_control_characters(reply.text.plain)),
        _dense("".join(message.text for message in shown)),
    )
    if meant != read:
        yield f"Telegram shows other words: {read[:300]!r} for {meant[:300]!r}"
    for style, kind in _KINDS.items():
        meant_styled = "".join(_in_style(span, style) for span in reply.text.spans)
        styled = _dense(without_control_characters(meant_styled))
        entities = [entity for message in shown for entity in message.entities if entity.kind == kind]
        if _dense("".join(entity.text for entity in entities)) != styled:
            yield f"other words are {kind} than were meant: {entities} for {styled!r}"
    data = [
        shortened(button.data)
        if button.opens is None
        else f"https://t.me/homeroom_bot?start={start_code(button.data)}"
        for row in reply.buttons
        for button in row
        if button.data not in hidden
    ]
    data += [MORE] if hidden else []
    seen = [data for message in shown for row in message.rows for _, data in row]
    if [each.partition("&")[0].replace("?startgroup=", "?start=") for each in seen] != data:
        yield f"other buttons than were meant: {seen} for {data}"
    if len([message for message in shown if message.file_name]) != len(reply.files):
        yield f"other files than were meant: {[file.name for file in reply.files]}"


def _dense(words: str) -> str:
    return "".join(words.split())
