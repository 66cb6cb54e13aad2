"""/regradewindow: how long after a release students can request a regrade."""

from typing import TypedDict

from bot.chat import Chat
from bot.client import CourseRules
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.commands.syllabus.rule_changes import set_rules
from bot.core.blocks import Facts, facts
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.replies import card, saved_card
from bot.replies.grade_lines import regrade_rule
from bot.replies.setting_buttons import change_buttons
from bot.settings.course import REGRADES


class RegradeWindowArgs(TypedDict):
    days: str | None


async def _preview(chat: Chat, values: RegradeWindowArgs) -> Reply | None:
    if not REGRADES.table.given(values):
        return None
    return card(
        _("Change the regrade window?"),
        *_lines(chat, (await set_rules(chat, chat.lms.previewing, REGRADES, values)).item.rules),
        _("This also applies to grades that are already released. Open requests stay open."),
    )


@router.command(
    "regradewindow",
    N_("show or set the days for regrade requests"),
    "/regradewindow 7",
    STUDENTS | STAFF,
    *REGRADES.args(),
    present=REGRADES.present,
    confirm=Confirmation(_preview, when=N_("Asks for confirmation before it changes the definition.")),
    label=N_("Regrade window"),
)
async def regrade_window(chat: Chat, values: RegradeWindowArgs) -> Reply:
    buttons = [menu_button("grades" if chat.role is Role.STUDENT else "regrades")]
    if not REGRADES.table.given(values):
        buttons += change_buttons(chat, REGRADES)
        return card(*_lines(chat, await chat.lms.get_only(CourseRules)), buttons=buttons)
    receipt = await set_rules(chat, chat.lms, REGRADES, values)
    return saved_card(receipt, *_lines(chat, receipt.item.rules), buttons=buttons)


def _lines(chat: Chat, rules: CourseRules) -> tuple[str, Facts]:
    others = REGRADES.table.without("days").facts(rules, chat.calendar)
    return regrade_rule(rules.regrade_days), facts(*others)
