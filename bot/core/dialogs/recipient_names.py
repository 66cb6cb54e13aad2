"""Names the command that waits for a text, and what it is about."""

from collections.abc import Mapping
from contextlib import suppress

from bot.core.bad_values import BadValue
from bot.core.command import Command
from bot.core.declarations.arg_kinds import SkippableChoice
from bot.core.errors import LmsError
from bot.core.i18n import _
from bot.core.phrases import capitalize, item_label
from bot.core.turn.conversation import ChatConversation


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
