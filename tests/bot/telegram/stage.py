"""A transcript's stage in Telegram: every speaker is a person with a private chat."""

from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from pathlib import Path
from string import ascii_lowercase

from bot.adapters.telegram.formulas import readable
from bot.adapters.transcript import Action, Expect, Line, Press, ReplyTo, SendFiles, Step, shown
from bot.adapters.transcript_player import Player, TranscriptFailed
from bot.core.messages import NOTIFICATION_MARK
from bot.core.richtext import with_formulas
from tests.bot.telegram.chatting import Chatting
from tests.bot.telegram.people import Person
from tests.bot.telegram.protocol import BotMessage, Json
from tests.bot.telegram.server import BotApiServer

GROUP = -1001
"""All groups of a transcript."""


class _TelegramPlayer(Player):
    async def play(self, steps: Sequence[Step]) -> None:
        """A transcript expects formulas as they were typed."""
        await super().play(
            [
                replace(step, text=readable(with_formulas(step.text)).plain)
                if isinstance(step, Expect)
                else step
                for step in steps
            ]
        )


class TelegramStage:
    """Says each line through the server, and has the player hear what the bot said until it was handled."""

    def __init__(
        self, server: BotApiServer, chatting: Chatting, folder: Path, act: Callable[[str], Awaitable[None]]
    ) -> None:
        self._server = server
        self._chatting = chatting
        self._folder = folder
        self._act = act
        self._people: dict[str, Person] = {}
        self._heard: dict[int, int] = {}
        """The number of messages by chat."""
        self._tapped: dict[int, BotMessage] = {}
        """By chat, the message as it was at the last tap. An app can show that for a moment after an edit."""
        self.player = _TelegramPlayer(self, print, reply_seconds=120)
        chatting.assume_one_screen()
        server.privacy_mode = False
        server.on_said = self._on_said

    async def say(self, speaker: str, said: Action) -> None:
        person = self._person(speaker)
        shown_before = [(message, len(message.versions)) for message in person.messages()]
        notices = len(self._server.notices)
        for update in self._do(person, said):
            await self._chatting.handled(update)
        for _query, notice in self._server.notices[notices:]:
            if notice:
                self.player.receive(speaker, notice)
        edited = [message for message, versions in shown_before if len(message.versions) > versions]
        for message in (*edited, *person.messages()[self._heard.get(person.chat, 0) :]):
            await person.unfold(message)  # a transcript expects all buttons
        for message in edited:
            self.player.receive(speaker, shown(message.text, message.labels), _data(message))
        self._hear(speaker, person)

    def _person(self, speaker: str) -> Person:
        """For "ada/class": ada in a group."""
        name, _slash, group = speaker.partition("/")
        person = self._people.setdefault(name, Person(self._server, 2001 + len(self._people)))
        if not group:
            return person
        in_group = self._people.setdefault(speaker, Person(self._server, person.chat, group=GROUP))
        # Replies in the group are for the last speaker.
        self._people[speaker] = self._people.pop(speaker)
        return in_group

    async def act(self, act: str) -> None:
        await self._act(act)

    def _do(self, person: Person, said: Action) -> list[Json]:
        """The updates that the bot gets: more than one for an album."""
        match said:
            case Press():
                return [self._tap(person, said)]
            case SendFiles():
                return self._send_files(person, said)
            case ReplyTo(content=Line() as line):
                index = said.meant(message.text for message in person.messages())
                if index is None:
                    raise TranscriptFailed(f"there is no message with {said.words or 'anything'} in it")
                return [person.say(line.text, person.messages()[index])]
            case ReplyTo():
                raise TranscriptFailed("nobody here replies with a file")
            case Line():
                return [person.say(said.text)]

    def _send_files(self, person: Person, said: SendFiles) -> list[Json]:
        album = f"album {said.paths}" if len(said.paths) > 1 else ""
        updates = []
        for number, path in enumerate(self._folder / path for path in said.paths):
            caption = said.caption if number == 0 else ""
            updates.append(person.send_file(path.name, path.read_bytes(), caption, album=album))
        return updates

    def _tap(self, person: Person, press: Press) -> Json:
        """By label the newest button that has it; by number one of the last reply's, never a notice's."""
        newest_first = [message for message in reversed(person.messages()) if message.rows or message.poll]
        if newest_first and newest_first[0].poll and press.button in ascii_lowercase:
            return person.vote(newest_first[0], ascii_lowercase.index(press.button))
        for message in filter(None, (*newest_first, self._tapped.get(person.chat))):
            if press.button in message.labels:
                self._tapped[person.chat] = replace(message)
                return person.tap(message, press.button)
        reply = next((message for message in newest_first if not _is_notice(message)), None)
        chosen = press.chosen(reply.labels) if reply is not None else None
        if reply is None or chosen is None:
            raise TranscriptFailed(f"there is no button {press.button}")
        return person.tap(reply, reply.labels[chosen])

    def _hear(self, speaker: str, person: Person) -> None:
        """Files without words belong to the reply before them."""
        start = self._heard.get(person.chat, 0)
        new = person.messages()[start:]
        self._heard[person.chat] = start + len(new)
        replies: list[list[BotMessage]] = []
        for message in new:
            if _is_notice(message):
                continue
            if message.file_name and not message.text and replies:
                replies[-1].append(message)
            else:
                replies.append([message])
        for reply in replies:
            files = [message.file_name for message in reply if message.file_name]
            self.player.receive(speaker, shown(reply[0].text, reply[0].labels, files), _data(reply[0]))

    def _on_said(self, message: BotMessage) -> None:
        """A notice comes whenever it comes."""
        present = (name for name, person in reversed(self._people.items()) if person.chat == message.chat)
        speaker = next(present, None)
        if speaker is not None and _is_notice(message):
            self.player.receive(speaker, shown(message.text, message.labels), _data(message))


def _is_notice(message: BotMessage) -> bool:
    return message.text.startswith(NOTIFICATION_MARK)


def _data(message: BotMessage) -> list[str]:
    return [data for row in message.rows for _label, data in row]
