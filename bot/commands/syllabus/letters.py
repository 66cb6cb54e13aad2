"""/letters and /scale: the final grade for a course total, as a letter or as a number."""

from collections import Counter
from dataclasses import replace
from typing import TypedDict

from bot.arguments import number_scales
from bot.arguments.letter_scales import EXAMPLE, scale_in_use, scale_lines, scale_title
from bot.chat import Chat
from bot.client import ChangedRules, CourseRules, LmsClient, LmsError, Progress, Receipt
from bot.commands.gradebook.open_work import with_open_work
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.commands.syllabus.letter_sentences import SCALE, with_whole_scale
from bot.commands.syllabus.rule_changes import set_rules
from bot.commands.syllabus.scale_sentences import with_one_scale
from bot.core.bad_values import BadValue
from bot.core.blocks import facts
from bot.core.command import Present
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.errors import asking_again, unless_failed
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply, Role
from bot.replies import button, card, saved_card
from bot.replies.grade_lines import letter_text
from bot.replies.notified import students_notified
from bot.replies.setting_buttons import change_button, change_buttons
from bot.replies.total_changes import total_changes
from bot.settings.course import LETTERS, NUMBERS
from bot.settings.groups import SettingGroup


class LettersArgs(TypedDict):
    scale: str | None


async def preview(chat: Chat, values: LettersArgs) -> Reply | None:
    if not LETTERS.table.given(values):
        return None
    receipt = await _set_scale(chat, chat.lms.previewing, values)
    rules = receipt.item.rules
    scale = rules.letters
    if rules.number_grades:
        raise BadValue(_("This course has number grades. You can edit or remove them in /scale."))
    if not scale.letters:
        return card(_("Remove the letter grades?"), students_notified(receipt)).dangerous
    return card(
        _("Use these letter grades?"),
        *scale_lines(scale),
        *LETTERS.table.without("scale").changes(await LETTERS.current(chat), rules, chat.calendar),
        *await _needs_total(chat),
        *(await unless_failed(total_changes(chat, scale)) or []),
        students_notified(receipt),
    )


async def _present_letters(chat: Chat, values: object) -> Present | None:
    """The empty form does not open by itself in a course with number grades."""
    present = await LETTERS.present(chat, values)
    if present and present.opens and (await LETTERS.current(chat)).number_grades:
        return replace(present, opens=False)
    return present


def _standard_scale(chat: Chat, values: object) -> list[Button]:
    return [button(_("Begin with A to F"), "letters", "standard")]


@router.command(
    "letters",
    N_("show or define the letter grades"),
    f"/letters {EXAMPLE}",
    STUDENTS | STAFF,
    *LETTERS.args(rest=True, other_ways=_standard_scale, meaning=SCALE),
    present=_present_letters,
    sentence_tags=with_whole_scale,
    label=N_("Letter grades"),
    confirm=Confirmation(preview, when=N_("Asks for confirmation before it changes the definition.")),
)
async def letters(chat: Chat, values: LettersArgs) -> Reply:
    if not LETTERS.table.given(values):
        return await _show(chat, LETTERS)
    receipt = await _set_scale(chat, chat.lms, values)
    if not receipt.item.rules.letters.letters:
        return saved_card(receipt, _("Removed the letter grades"), buttons=[_next_step(chat)])
    return saved_card(
        receipt, _("Saved the letter grades"), *await _needs_total(chat), buttons=[_next_step(chat)]
    )


async def _set_scale(chat: Chat, lms: LmsClient, values: LettersArgs) -> Receipt[ChangedRules]:
    try:
        return await set_rules(chat, lms, LETTERS, values)
    except LmsError as error:
        with asking_again("passmark" if [*error.violations] == ["pass_mark"] else "scale"):
            raise


class ScaleArgs(TypedDict):
    numbers: str | None


async def _preview_numbers(chat: Chat, values: ScaleArgs) -> Reply | None:
    if not NUMBERS.table.given(values):
        return None
    receipt = await _set_numbers(chat, chat.lms.previewing, values)
    rules = receipt.item.rules
    if rules.letters.letters:
        raise BadValue(_("This course has letter grades. You can edit or remove them in /letters."))
    if rules.number_grades is None:
        return card(_("Remove the number grades?"), students_notified(receipt)).dangerous
    return card(
        _("Use these number grades?"),
        *scale_lines(rules.number_grades),
        *await _needs_total(chat, has_numbers=True),
        *(await unless_failed(total_changes(chat, rules.number_grades)) or []),
        students_notified(receipt),
    )


@router.command(
    "scale",
    N_("show the grading scale, or define it as numbers with a pass mark"),
    f"/scale {number_scales.EXAMPLE}",
    STUDENTS | STAFF,
    *NUMBERS.args(rest=True),
    present=NUMBERS.present,
    label=N_("Number grades"),
    confirm=Confirmation(
        _preview_numbers, when=N_("Asks for confirmation before it changes the definition.")
    ),
    sentence_tags=with_one_scale,
)
async def number_grades(chat: Chat, values: ScaleArgs) -> Reply:
    if not NUMBERS.table.given(values):
        return await _show(chat, NUMBERS)
    receipt = await _set_numbers(chat, chat.lms, values)
    if receipt.item.rules.number_grades is None:
        return saved_card(receipt, _("Removed the number grades"), buttons=[_next_step(chat)])
    notes = await _needs_total(chat, has_numbers=True)
    return saved_card(receipt, _("Saved the number grades"), *notes, buttons=[_next_step(chat)])


async def _set_numbers(chat: Chat, lms: LmsClient, values: ScaleArgs) -> Receipt[ChangedRules]:
    with asking_again("numbers"):
        return await set_rules(chat, lms, NUMBERS, values)


async def _show(chat: Chat, asked: SettingGroup) -> Reply:
    """Both commands show the scale that the course has."""
    scale = scale_in_use(await chat.lms.get_only(CourseRules))
    buttons = [_next_step(chat), *change_buttons(chat, NUMBERS if scale.numbers else LETTERS)]
    if NUMBERS.may_change(chat):
        to_numbers = change_button(_("Number grades"), "scale", "numbers")
        buttons.append(to_numbers.in_page if scale.numbers else to_numbers)
    if not scale.letters and asked is NUMBERS:
        return card(_("There is no grading scale."), buttons=buttons)
    if not scale.letters:
        if chat.incoming.draws_blocks and LETTERS.may_change(chat):
            buttons = [*_standard_scale(chat, None), *buttons]
        return card(_("There are no letter grades."), buttons=buttons)
    progress = await chat.lms.get_all(Progress)
    totals = [total for each in progress if (total := each.draft_total or each.total) and total.letter]
    if chat.role is Role.STUDENT:
        own = facts((_("With your grades so far"), next(map(letter_text, totals), None)))
        return card(scale_title(scale), *scale_lines(scale), own, buttons=[_next_step(chat)])
    if not totals:
        notes = await _needs_total(chat, has_numbers=bool(scale.numbers))
        return card(scale_title(scale), *scale_lines(scale), *notes, buttons=buttons)
    table = scale_lines(scale, Counter(total.letter for total in totals))
    reply = card(
        scale_title(scale), *table, _("The numbers of students include draft grades."), buttons=buttons
    )
    return await with_open_work(chat, reply)


async def _needs_total(chat: Chat, *, has_numbers: bool = False) -> list[str]:
    if await chat.lms.grade_weights() is not None:
        return []
    if has_numbers:
        return [_("Students get a final grade once you set up the course total in /weights.")]
    return [_("Students get a letter grade once you set up the course total in /weights.")]


def _next_step(chat: Chat) -> Button:
    return menu_button("grades") if chat.role is Role.STUDENT else button(_("Gradebook"), "gradebook")
