"""/assignments, /changeassignment and the commands that create work, for scripts."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import AssignmentRules
from bot.commands.assignments.change_assignment import (
    NEW,
    ChangeAssignmentArgs,
    try_change,
    try_with_method,
    values_as_choices,
)
from bot.commands.assignments.first_state import state_buttons
from bot.commands.assignments.subscription import links_to_apps
from bot.commands.for_scripts import scripts
from bot.core.declarations.args import Arg, Choice
from bot.core.i18n import _
from bot.core.messages import Button
from bot.core.richtext import Content
from bot.settings.setting import NONE

scripts.always_ask("changeassignment", "field")
scripts.always_ask("changeassignment", "value")
# A maximum below the points that were given is refused, and no card offers to scale them.
scripts.instead_of(try_change)(try_with_method)


@scripts.argument("changeassignment", "value")
def _two_choices_for_files(arg: Arg) -> Arg:
    async def choices(chat: Chat, values: ChangeAssignmentArgs) -> list[Choice]:
        if values["field"] == "files":
            return [Choice(NEW, _("New files")), Choice(NONE, _("No files"))]
        return await values_as_choices(chat, values)

    return replace(arg, choices=choices)


@scripts.instead_of(state_buttons)
def _only_confirm_and_cancel(chat: Chat, rules: AssignmentRules) -> list[Button]:
    return []


@scripts.instead_of(links_to_apps)
def _only_the_calendars_address(chat: Chat, secret: str) -> list[Content]:
    return []
