"""A dialog stores its dates as local times. They must keep their meaning in another time zone of the chat."""

import re
from contextlib import suppress
from dataclasses import replace

from bot.core.bad_values import BadValue
from bot.core.chat_state import ChatState, Dialog
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.declarations.inputs import Kind
from bot.core.i18n import using_time_zone
from bot.core.registry import Registry

_CANONICAL = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d")


def in_chat_zone(registry: Registry, dialog: Dialog) -> Dialog:
    """Returns the dialog with the same moments, written in the chat's present time zone."""
    command = registry.commands.get(dialog.command)
    if not (registry.services and command and any(isinstance(arg, DateArg) for arg in command.args)):
        return dialog
    calendar, words = registry.services.calendar, dict(dialog.words)
    if dialog.zone == calendar.zone.key:
        return dialog
    for name in (arg.name for arg in command.args if dialog.zone and _is_moment(arg, dialog)):
        with suppress(BadValue):
            with using_time_zone(dialog.zone):
                moment = calendar.parse_any(words[name])
            words[name] = calendar.canonical(moment)
    return replace(dialog, words=words, zone=calendar.zone.key)


def with_open_dialog_in_chat_zone(registry: Registry, state: ChatState) -> ChatState:
    """The open dialog is converted before a message adds a date to it. Others are when they go on."""
    return replace(state, dialog=in_chat_zone(registry, state.dialog)) if state.dialog else state


def _is_moment(arg: Arg, dialog: Dialog) -> bool:
    """A day without a time stays that day."""
    if arg.name not in dialog.words or arg.kind is Kind.DAY:
        return False
    if isinstance(arg, DateArg):  # it can also have a word, such as "now"
        return bool(_CANONICAL.fullmatch(dialog.words[arg.name]))
    return arg.is_date(dialog.words)
