"""The form in a stored message: what it sends, and what becomes of it when its dialog goes on or ends."""

from collections.abc import Mapping
from dataclasses import replace

from bot.core.command import Command
from bot.core.dialogs.forms import Form, Stage
from bot.core.parsing.parser import call_with
from bot.core.turn.form_rows import sent_word
from bot.state.history import Json, Message

_OF_A_DIALOG = frozenset({Stage.ASKING.value, Stage.CHECKING.value})


def is_in(message: Message) -> bool:
    return any(map(_is_form, message.blocks))


def zone_of(message: Message) -> str:
    return str(next(filter(_is_form, message.blocks))["zone"])


def present_in(message: Message) -> dict[str, str]:
    form = next(filter(_is_form, message.blocks))
    return {each["name"]: each["present"] for each in form["fields"] if form["isChange"]}


def call_of(command: Command | None, values: Mapping[str, object]) -> str:
    """The command with these values, in the form in which the core takes any command. Empty if they are not
    texts or rows for its arguments."""
    words = {name: word for name, value in values.items() if (word := sent_word(value)) is not None}
    names = {arg.name for arg in command.args if arg.is_word} if command else set()
    if command is None or not values.keys() <= words.keys() & names:
        return ""
    return f"/{command.name} {call_with(command, words).body}"


def ended(message: Message) -> Message:
    """The form keeps its values, so that an expired dialog loses nothing."""
    blocks = [
        {**each, "stage": Stage.ENDED.value} if _is_form(each) and each["stage"] in _OF_A_DIALOG else each
        for each in message.blocks
    ]
    return replace(message, blocks=blocks)


def removed(message: Message) -> Message:
    """Only the question stays."""
    blocks = [
        {"kind": "Text", "spans": each["question"]} if _is_form(each) else each
        for each in message.blocks
        if not _is_form(each) or each["question"]
    ]
    return replace(message, blocks=blocks)


def _is_form(block: Json) -> bool:
    return bool(block["kind"] == Form.__name__)
