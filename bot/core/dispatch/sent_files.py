"""Finds the command for files that were sent while no dialog was open."""

import asyncio
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import PurePosixPath

from bot.core.chat_state import Dialog
from bot.core.command import Command
from bot.core.declarations.roles import ADMINISTRATORS, STUDENTS
from bot.core.declarations.understanding import Reading, Sense
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dispatch.ended_prompts import END_CHECK_SECONDS
from bot.core.dispatch.guesses import Guesses
from bot.core.dispatch.readings import (
    may_mean,
    read,
)
from bot.core.dispatch.starter import CommandStarter
from bot.core.errors import LmsError
from bot.core.i18n import N_, _
from bot.core.memory.last_message import AwaitedFiles
from bot.core.messages import FileRef
from bot.core.parsing import parser
from bot.core.parsing.parser import Call
from bot.core.sentences import joined
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation

EXPIRED = N_("Your last command has expired. Please start again.")
_TABLE_ENDINGS = frozenset({"", ".csv", ".tsv", ".tab", ".txt", ".xls", ".xlsx", ".xlsm", ".ods", ".zip"})


@dataclass(eq=False, repr=False)
class SentFiles:
    conversation: ChatConversation
    runner: DialogRunner
    starter: CommandStarter
    guesses: Guesses

    def __post_init__(self) -> None:
        self._registry = self.conversation.registry
        self._incoming = self.conversation.incoming

    async def handle(self, caption: str, expired: Dialog | None) -> None:
        """Files are for the command that the caption asks for, or else for the only one that takes files."""
        commands, reading = commands_with_files(self.conversation), await read(self.conversation, caption)
        may_reply = self.conversation.is_reply_likely
        if not caption and len(self._incoming.files) == 1:
            name = self._incoming.files[0].name.lower()
            owners = [each for each in commands if (arg := steps.files_arg(each)) and arg.claims(name)]
            commands = owners or commands
        item = await self._named_item(commands, caption)
        if item and reading and _is_likely_offer(reading, commands[0]):
            reading = reading.others[0]  # the files settle the doubt
        if reading and (
            any(each.name == reading.command for each in commands) or _wants_files(self.conversation, reading)
        ):
            await self.starter.start_reading(replace(reading, words={**item, **reading.words}), expired)
        elif isinstance(last := self.conversation.last, AwaitedFiles) and not caption:
            await self.starter.start(
                parser.parse_button(last.call, self._registry.arg_names(last.call)), expired
            )
        elif self.conversation.roles == ADMINISTRATORS and not may_be_table(self._incoming.files):
            why = _(
                "I import people only from a CSV file or Excel workbook. Only instructors can publish "
                "materials."
            )
            hint = _("To become an instructor as well, choose /teach.")
            await self.runner.refuse(joined((why, hint), " "), *self.starter.teach_buttons())
        elif len(commands) == 1 and await self._only_names_item(commands[0], caption):
            await self.starter.start(Call(commands[0].name, "".join(item.values()) or caption), expired)
        elif (
            len(commands) == 1
            and commands[0].collects
            and (may_reply or self._may_want_help(commands[0], caption, reading))
        ):
            await self.guesses.ask_whether_work(commands[0], caption, reading, item)
        elif len(commands) == 1:
            await self.starter.start(_call_with_caption(commands[0], caption, item), expired)
        elif expired:
            await self.runner.refuse(EXPIRED)
        elif (
            reading
            and any(may_mean(reading, each) for each in commands)
            and reading.others[0].probability > 1 / 2
        ):
            await self.starter.start_reading(reading.others[0], None)  # the file settles the doubt
        elif commands:
            await self.guesses.ask_what_files_are_for(commands)
        else:
            hint = _("I do not know what this file is for. Please tell me first, or look in /help.")
            await self.runner.refuse(hint, *self.guesses.first_steps())

    async def _named_item(self, commands: Sequence[Command], caption: str) -> dict[str, str]:
        """What the message says its files are for, by argument. They may also belong to a waiting draft."""
        collector = commands[0].collector if len(commands) == 1 else None
        if collector is None or self.conversation.drafts:
            return {}
        naming = collector.item_of(self.conversation, caption, [file.name for file in self._incoming.files])
        with suppress(LmsError, TimeoutError):  # the dialog keeps the files, and asks
            if named := await asyncio.wait_for(naming, END_CHECK_SECONDS):
                return {commands[0].args[0].name: named}
        return {}

    async def _only_names_item(self, command: Command, caption: str) -> bool:
        """Whether the caption says what the work is for, and nothing else: "hw2"."""
        if not (command.collects and caption):
            return False
        try:
            given = await self.conversation.arguments(command, caption)
        except parser.BadLine:
            return False
        return not given.surplus and given.words.keys() <= {command.args[0].name}

    def _may_want_help(self, collector: Command, caption: str, reading: Reading | None) -> bool:
        """A voice note is more often a question than work."""
        if not caption:
            is_spoken = any(file.media_type.startswith("audio/") for file in self._incoming.files)
            return is_spoken and self._registry.understanding is not None
        return bool(reading and reading.question) and not collector.args[0].takes(caption)


def may_be_table(files: Sequence[FileRef]) -> bool:
    """By their names. An archive may be the export of another system."""
    return all(PurePosixPath(file.name).suffix.lower() in _TABLE_ENDINGS for file in files)


def commands_with_files(chat: ChatConversation) -> list[Command]:
    allowed = chat.registry.for_roles(chat.roles)
    return [each for each in allowed if (files := steps.files_arg(each)) and files.is_offered]


def _is_likely_offer(reading: Reading, command: Command) -> bool:
    is_open = reading.sense in {Sense.QUESTION, Sense.UNCLEAR}
    return is_open and any(
        each.command == command.name and each.probability > 1 / 2 for each in reading.others[:1]
    )


def _call_with_caption(command: Command, caption: str, item: Mapping[str, str]) -> Call:
    """The caption of files is the command's first argument if that accepts it, or else its text."""
    words, text = dict(item), steps.text_arg(command)
    if text and caption:
        words.setdefault((command.args[0] if command.args[0].takes(caption) else text).name, caption)
    return Call(command.name, " ".join(f"{name}={parser.quote(word)}" for name, word in words.items()))


def _wants_files(chat: ChatConversation, reading: Reading) -> bool:
    """Whether a caption by staff asks for a command that takes files without asking for them."""
    if reading.sense is not Sense.COMMAND:
        return False
    is_staff = chat.roles.isdisjoint(STUDENTS)
    return is_staff and steps.files_arg(chat.registry.commands[reading.command]) is not None
