"""Asks what a line is for, if it may have been written for an earlier prompt (bot.core.dispatch.prompts).

The line stays in the chat. Each button has it handled again, as the answer to one prompt.
"""

from collections.abc import Callable
from dataclasses import replace

from bot.core.chat_state import Dialog, Prompt
from bot.core.declarations.listeners import KEEPS_TEXT
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dialogs.recipient_names import name_of, subject_of
from bot.core.dispatch import prompts
from bot.core.drafts.drafts import Drafts
from bot.core.i18n import N_, _
from bot.core.memory.last_message import RecentValues
from bot.core.messages import Button, Incoming
from bot.core.phrases import shorten
from bot.core.turn import dialog_steps as steps
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.passwords import without_passwords

USE_LINE = "useline"
"""The kind of the buttons. The tag of the line and the key of a prompt follow."""
NO_LONGER_HELD = N_("That message was used already, or the button is too old. You can send it again.")


class HeldLines:
    """In memory only, because a line can be a password. `token` is that of the chat's session."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._lines = RecentValues[Incoming](clock)

    def keep(self, line: Incoming, token: str) -> None:
        self._lines[f"{token} {line.chat} {steps.message_tag(line)}"] = line

    def has(self, line: Incoming, token: str) -> bool:
        return f"{token} {line.chat} {steps.message_tag(line)}" in self._lines

    def take(self, press: Incoming, token: str) -> Incoming | None:
        """The line of the pressed button, with the prompt that the button names."""
        self._lines.expire()
        kind, _colon, rest = press.press.partition(":")
        tag, _colon, key = rest.partition(":")
        line = self._lines.pop(f"{token} {press.chat} {tag}", None) if kind == USE_LINE else None
        return line and replace(line, chosen_prompt=key)


async def prompt_for(conversation: ChatConversation, runner: DialogRunner) -> Prompt | None:
    """The prompt that gets the message. None if the user has been asked instead."""
    registry, state, incoming = conversation.registry, conversation.state, conversation.incoming
    known = conversation.prompts
    if incoming.chosen_prompt is None:
        other = prompts.other_prompt(registry, state, known, incoming)
    else:
        chosen = (each for each in (*reversed(known), prompts.NOTHING) if each.key == incoming.chosen_prompt)
        other = next(chosen, prompts.FORGOTTEN)
    if other and state.dialog and known[-1].is_card and prompts.decides(registry, state, incoming):
        await runner.show_again(state.dialog, _("This is new since you wrote that. Please check it first."))
        return None
    if other is None or (incoming.chosen_prompt is not None and _can_take(conversation, other)):
        conversation.prompts = (*known[:-1], replace(known[-1], rival=""))
        return other or known[-1]
    if not (incoming.files or incoming.reply_to) and (keeper := _keeping_text(other, known[-1])):
        return keeper
    await _ask(conversation, runner, other)
    return None


def hold(conversation: ChatConversation, label: str, prompt: Prompt) -> Button:
    """Keeps the line, and returns the button that passes it to the prompt."""
    conversation.outcome.holds_line = True
    return Button(label, f"{USE_LINE}:{steps.message_tag(conversation.incoming)}:{prompt.key}")


def _keeping_text(earlier: Prompt, current: Prompt) -> Prompt | None:
    """A text for a quiz must not wait for a button, because the quiz can close. The user can remove it."""
    if earlier.call.endswith(KEEPS_TEXT):
        return earlier
    return current if current.call.endswith(KEEPS_TEXT) and not earlier.key else None


def draft_of(conversation: ChatConversation, prompt: Prompt) -> Dialog | None:
    return Drafts(conversation).find(prompt.dialog)


def _can_take(conversation: ChatConversation, prompt: Prompt) -> bool:
    if prompt.key == conversation.prompts[-1].key or prompt.call or not prompt.key:
        return True
    return draft_of(conversation, prompt) is not None


async def _ask(conversation: ChatConversation, runner: DialogRunner, earlier: Prompt) -> None:
    incoming, current = conversation.incoming, conversation.prompts[-1]
    choices = {each.key: each for each in (earlier, current) if _can_take(conversation, each)}
    buttons = [hold(conversation, await _label(conversation, each), each) for each in choices.values()]
    line = without_passwords(conversation, incoming.text.strip())
    text = _(
        "I have not used “{text}” yet, because the chat may have moved on while you wrote it.",
        text=shorten(line or ", ".join(file.name for file in incoming.files)),
    )
    # A question would invite a typed answer, which the open prompt would get.
    next_step = _("Press a button to use it.")
    if len(buttons) == 1:
        next_step = _("If it is for something else, open that first, and send it again.")
    await runner.refuse(f"{text} {next_step}", *buttons)


async def _label(conversation: ChatConversation, prompt: Prompt) -> str:
    registry = conversation.registry
    is_open = prompt is conversation.prompts[-1]
    if dialog := conversation.state.dialog if is_open else draft_of(conversation, prompt):
        command, words = registry.commands[dialog.command], dialog.words
    elif (called := registry.command_of(prompt.call)) and not conversation.incoming.files:
        command, words = called, prompts.words_of_call(called, prompt.call)
    else:
        return _("Use it as a new message")
    if subject := await subject_of(conversation, command, words):
        return _("For {subject}", subject=subject)
    return await name_of(conversation, command, words)
