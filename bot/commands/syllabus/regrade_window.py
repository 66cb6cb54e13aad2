"""/regradewindow: how long after a release students can request a regrade."""

from __future__ import annotations

from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.core.command import MAY_ASSIGN, STAFF, STUDENTS, Arg, BadValue, Present
from bot.core.i18n import N_, _
from bot.core.messages import Reply, Role
from bot.replies import card, saved_card
from bot.replies.grade_lines import regrade_rule
from protos.limits import REGRADE_DAYS_MAX


class RegradeWindowArgs(TypedDict):
    days: int | None


async def _preview(chat: Chat, values: RegradeWindowArgs) -> Reply | None:
    if (days := values["days"]) is None:
        return None
    if chat.role is Role.STUDENT:
        raise BadValue(_("Only instructors can change this. {command} shows it.", command="/regradewindow"))
    await chat.lms.set_course_rules(chat.request_id, regrade_days=days, dry_run=True)
    return card(
        _("Change the regrade window?"),
        regrade_rule(days),
        _("This also applies to grades that are already released. Open requests stay open."),
    )


async def _present(chat: Chat, values: object) -> Present | None:
    if not chat.roles & MAY_ASSIGN:
        return None
    days = (await chat.lms.course_rules()).regrade_days
    return Present({"days": str(days or "")}, opens=not days)


@router.command(
    "regradewindow",
    N_("show or set the days for regrade requests"),
    "/regradewindow 7",
    STUDENTS | STAFF,
    Arg(
        "days",
        N_("For how many days after a release can students request a regrade? 0 means no limit."),
        parse=arguments.whole_number(0, REGRADE_DAYS_MAX),
        required=False,
        label=N_("Days after each release"),
        none_word="0",
    ),
    present=_present,
    confirm=_preview,
    confirms=N_("Asks for confirmation before it changes the definition."),
    label=N_("Regrade window"),
)
async def regrade_window(chat: Chat, values: RegradeWindowArgs) -> Reply:
    buttons = [menu_button("grades" if chat.role is Role.STUDENT else "regrades")]
    if (days := values["days"]) is None:
        return card(regrade_rule((await chat.lms.course_rules()).regrade_days), buttons=buttons)
    receipt = await chat.lms.set_course_rules(chat.request_id, regrade_days=days, dry_run=chat.dry_run)
    return saved_card(receipt, regrade_rule(days), buttons=buttons)
