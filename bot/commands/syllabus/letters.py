"""/letters: the letter grades for the course total."""

from __future__ import annotations

from collections import Counter
from typing import TypedDict

from bot.arguments.letter_scales import EXAMPLE, scale_lines
from bot.chat import Chat
from bot.client import ChangedRules, Receipt
from bot.commands.gradebook.open_work import with_open_work
from bot.commands.gradebook.total_changes import total_changes
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.commands.syllabus.rule_changes import set_rules
from bot.core.blocks import facts
from bot.core.command import STAFF, STUDENTS
from bot.core.errors import asking_again, unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply, Role
from bot.replies import button, card, saved_card
from bot.replies.setting_buttons import change_buttons
from bot.settings.course import LETTERS


class LettersArgs(TypedDict):
    scale: str | None


async def preview(chat: Chat, values: LettersArgs) -> Reply | None:
    if not LETTERS.table.given(values):
        return None
    rules = (await _set_scale(chat, values)).item.rules
    scale = rules.letters
    if not scale.letters:
        return card(_("Remove the letter grades?"), _("The students are notified.")).dangerous
    return card(
        _("Use these letter grades?"),
        *scale_lines(scale),
        *LETTERS.table.without("scale").changes(await LETTERS.current(chat), rules, chat.calendar),
        *await _needs_total(chat),
        *(await unless_failed(total_changes(chat, scale)) or []),
        _("The students are notified."),
    )


def _standard_scale(chat: Chat, values: object) -> list[Button]:
    return [button(_("Begin with A to F"), "letters", "standard")]


@router.command(
    "letters",
    N_("show or define the letter grades"),
    f"/letters {EXAMPLE}",
    STUDENTS | STAFF,
    *LETTERS.args(rest=True, other_ways=_standard_scale),
    present=LETTERS.present,
    label=N_("Letter grades"),
    confirm=preview,
    confirms=N_("Asks for confirmation before it changes the definition."),
)
async def letters(chat: Chat, values: LettersArgs) -> Reply:
    if not LETTERS.table.given(values):
        return await _show(chat)
    receipt = await _set_scale(chat, values)
    if not receipt.item.rules.letters.letters:
        return saved_card(receipt, _("Removed the letter grades"), buttons=[_next_step(chat)])
    return saved_card(
        receipt, _("Saved the letter grades"), *await _needs_total(chat), buttons=[_next_step(chat)]
    )


async def _set_scale(chat: Chat, values: LettersArgs) -> Receipt[ChangedRules]:
    with asking_again("scale"):
        return await set_rules(chat, LETTERS, values)


async def _show(chat: Chat) -> Reply:
    scale = (await chat.lms.course_rules()).letters
    buttons = [_next_step(chat), *change_buttons(chat, LETTERS)]
    if not scale.letters:
        if chat.incoming.draws_blocks and LETTERS.may_change(chat):
            buttons = [*_standard_scale(chat, None), *buttons]
        return card(_("There are no letter grades."), buttons=buttons)
    progress = await chat.lms.progress()
    totals = [each.draft_total or each.total for each in progress]
    counts = Counter(total.letter for total in totals if total and total.letter)
    if chat.role is Role.STUDENT:
        own = facts((_("With your grades so far"), next(iter(counts), None)))
        return card(_("Letter grades"), *scale_lines(scale), own, buttons=[_next_step(chat)])
    now = [_("The numbers of students include draft grades.")] if counts else await _needs_total(chat)
    reply = card(_("Letter grades"), *scale_lines(scale, counts), *now, buttons=buttons)
    return await with_open_work(chat, reply) if counts else reply


async def _needs_total(chat: Chat) -> list[str]:
    if await chat.lms.grade_weights() is not None:
        return []
    return [_("Students get a letter once there is a course total. /weights defines it.")]


def _next_step(chat: Chat) -> Button:
    return menu_button("grades") if chat.role is Role.STUDENT else button(_("Gradebook"), "gradebook")
