"""Says who gets a text that is no command, if that is not the bot or the tutor.

In a page, the user ends a recipient with ✕ or by leaving the place. Only that tab knows it, and says so with
each text. So this works offline, and the dialog and its buttons stay. `suspended_dialog` has the rule for the
other channels.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass

from bot.core.chat_state import ChatState, Dialog
from bot.core.command import Command
from bot.core.declarations.arg_kinds import SecretArg
from bot.core.dispatch import prompts
from bot.core.registry import Registry
from bot.core.turn import dialog_steps as steps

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
