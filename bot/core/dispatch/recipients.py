"""Says who gets a text that is no command, if that is not the bot or the tutor.

In a page, the user ends a recipient with ✕ or by leaving the place. Only that tab knows it, and says so with
each text. So this works offline, and the dialog and its buttons stay. `suspended_dialog` has the rule for the
other channels.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass

from bot.core.bad_values import BadValue
from bot.core.chat_state import ChatState, Dialog
from bot.core.command import Command
from bot.core.conversation import ChatConversation
from bot.core.declarations.arg_kinds import SecretArg, SkippableChoice
from bot.core.declarations.registry import Registry
from bot.core.dialogs import dialog as steps
from bot.core.dispatch import prompts
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.phrases import capitalize, item_label

_SHORT_WORD = re.compile(r"\w{1,16}", re.ASCII)


@dataclass(frozen=True, slots=True)
class Recipient:
    command: Command
    words: Mapping[str, str]
    key: str
    """That of its prompt. It is the same whenever the same is asked."""
    showing: str
    """Changes whenever the question or card is shown again."""
    press: str = ""
    """The data of a button that asks the same again and saves nothing; empty if there is none."""


def open_recipient(registry: Registry, state: ChatState, expected: str, now: float) -> Recipient | None:
    """`expected` is the latest Reply.next_message."""
    if state.session is None:
        return None
    prompt, dialog = prompts.prompts_of(registry, state, expected)[-1], state.dialog
    if dialog and (command := registry.commands.get(dialog.command)):
        if now >= dialog.expires_at or not _takes_text(command, dialog):
            return None
        showing = f"{prompt.key} {dialog.expires_at}"
        return Recipient(command, dialog.words, prompt.key, showing, _press(command, dialog))
    if command := registry.command_of(prompt.call):
        showing = " ".join((prompt.key, *state.open_question[-1:]))
        return Recipient(command, prompts.words_of_call(command, prompt.call), prompt.key, showing)
    return None


def _takes_text(command: Command, dialog: Dialog) -> bool:
    """Other cards take only a decision or a correction."""
    if asked := command.arg(dialog.asking):
        return not isinstance(asked, SecretArg)
    return command.collects or command.takes_amendments or command.text_on_card is not None


def _press(command: Command, dialog: Dialog) -> str:
    asked, text = command.arg(dialog.asking), steps.text_arg(command) if command.collects else None
    words = {
        arg.name: dialog.words[arg.name]
        for arg in command.args
        if arg.name in dialog.words and arg is not text
    }
    asks_again = command.collects or (
        asked and asked.required and asked.name not in words and not dialog.files
    )
    if not (asks_again and all(map(_SHORT_WORD.fullmatch, words.values()))):
        return ""
    return ":".join([command.name, *(f"{name}={word}" for name, word in words.items())])


async def name_of(conversation: ChatConversation, command: Command, words: Mapping[str, str]) -> str:
    """Returns a name such as "Regrade request for Retry lab", with references for the titles."""
    if subject := await subject_of(conversation, command, words):
        return _("Grade for {work}", work=subject) if command.grades else capitalize(subject)
    # A choice that forms may leave out, such as the only register, is no part of the name either.
    has_item = command.args and not isinstance(command.args[0], SkippableChoice)
    word = words.get(command.args[0].name, "") if has_item else ""
    item = item_label(word)
    if command.recipient and (name := command.recipient(words, item if item != word else "")):
        return name
    return f"{command.page_title}: {item}" if item != word else command.page_title


async def subject_of(conversation: ChatConversation, command: Command, words: Mapping[str, str]) -> str:
    with suppress(BadValue, LmsError):
        return await command.subject.name(conversation, words) if command.subject else ""
    return ""
