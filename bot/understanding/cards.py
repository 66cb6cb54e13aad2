"""The card for a command that has none of its own, when a plain message began it."""

from __future__ import annotations

import re

from bot.arguments import is_item_id
from bot.chat import Chat
from bot.client import LmsError
from bot.core import phrases
from bot.core.chat_state import Dialog
from bot.core.dialog import values
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import Text, quote
from bot.replies import card
from bot.understanding.intents import Intent

TEXT_CHARACTERS_MAX = 2_000
_NAMED = {
    "part": N_("Part"),
    "names": N_("Names"),
    "points": N_("Points"),
    "mute": N_("Notifications"),
    "notify": N_("Notifications"),
}
"""The arguments whose values do not speak for themselves."""


async def plain_card(chat: Chat, dialog: Dialog, intent: Intent | None) -> Reply:
    """Shows the values that the intent does not imply. `intent` is None if an upgrade has removed it."""
    command = chat.registry.commands[dialog.command]
    implied = intent.templates[0].words if intent else {}
    details: list[Text | str] = []
    for arg in command.args:
        word = dialog.words.get(arg.name)
        if not word or word == implied.get(arg.name) or (dialog.asks_on_card and arg.name == dialog.asking):
            continue
        if arg.needs_choice and arg.choices:
            labels = {
                choice.value: choice.label for choice in await arg.choices(chat, values(command, dialog, {}))
            }
            if [word] != list(labels):
                details.append(f"{arg.label}: {labels.get(word, word)}")
        elif arg.rest:
            details.append(quote(phrases.excerpt(word, TEXT_CHARACTERS_MAX)))
        elif arg.name in _NAMED:
            details.append(f"{_NAMED[arg.name]}: {word}")
        elif not re.fullmatch(r"v\d.*", word):  # the version of a grade
            details.append(await _described(chat, word))
    headline = _(intent.label) if intent else phrases.capitalize(command.summary).partition(";")[0]
    return card(f"{headline}?", *details, *(file.name for file in dialog.files))


async def _described(chat: Chat, word: str) -> str:
    """Replaces an id by the item's title, and the username in "A1 ada" by the student's name."""
    item, _space, student = word.partition(" ")
    if not is_item_id(item, *"AMQRS"):
        return word
    try:
        name = (await chat.lms.user(student)).name if student else ""
    except LmsError as error:
        if error.code not in {"NOT_FOUND", "INVALID_ARGUMENT"}:
            raise
        name = student
    return ", ".join(filter(None, (phrases.item_label(item), name)))
