"""The buttons that change a setting of the course."""

from bot.chat import Chat
from bot.core.declarations.arg_kinds import CHANGE
from bot.core.i18n import AnyText, _
from bot.core.messages import Button
from bot.replies import button
from bot.settings.groups import SettingGroup


def change_button(label: AnyText, command: str, argument: str) -> Button:
    """Opens the command's filled form in a page. Elsewhere the bot asks for this argument."""
    return button(label, command, f"{CHANGE.name}={argument}")


def change_buttons(chat: Chat, group: SettingGroup) -> list[Button]:
    """For the card of the group's own command. In a page, that has the form instead."""
    if not group.may_change(chat):
        return []
    first, *others = group.table.names
    if others:
        return [button(_("Edit"), "course", group.command).outside_page]
    return [change_button(_("Edit"), group.command, first).outside_page]
