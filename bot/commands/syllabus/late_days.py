"""/latedays: the default late penalty, the free late days, and who has spent them on what."""

import re
from typing import TypedDict

from bot import arguments
from bot.arguments.people import STUDENT, require_instructor, student_name, unknown_student
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import Assignment, CourseRules, LateDays, NewExtraLateDays
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.commands.syllabus.rule_changes import refuse_student, set_rules
from bot.core import phrases
from bot.core.bad_values import BadValue, NotThisArgument
from bot.core.blocks import Badge, Facts, Listing, Row, Table, Tone, facts, rearranged
from bot.core.command import Present
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import STAFF, STUDENTS
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply, Role
from bot.replies import NAME_SEARCH, PAGE, button, card, paginate, saved_card, searched
from bot.replies.late_day_lines import budget_lines, left_line
from bot.replies.people_lists import in_name_order, nobody_matches
from bot.replies.setting_buttons import change_buttons
from bot.settings.course import LATE_WORK
from bot.settings.setting import means_none
from documents.language.name_order import as_spoken
from protos.limits import LATE_DAYS_MAX

EXAMPLE = "/latedays 5 max=2"
STUDENTS_SHOWN = 15
TITLES_SHOWN = 10
_DAYS = arguments.whole_number(0, LATE_DAYS_MAX)
_BESIDES_BUDGET = LATE_WORK.table.without("days", "max")
"""Cards explain the budget in sentences."""


def _days_or_name(word: str) -> str:
    """A word with a letter begins the name of a student."""
    try:
        return "0" if means_none(word) else str(_DAYS(word))
    except BadValue as bad:
        if re.search(r"[^\W\d]", word):
            raise NotThisArgument(str(bad)) from bad
        raise


class LateDaysArgs(TypedDict):
    days: str | None
    max: str | None
    section: str | None
    page: int | None
    search: str | None
    student: str | None


async def preview(chat: Chat, values: LateDaysArgs) -> Reply | None:
    if not LATE_WORK.table.given(values):
        return None
    refuse_student(chat, LATE_WORK)
    if values["section"] is not None:
        raise BadValue(_("All sections have the same late days. section= only limits the list."))
    if values["student"]:
        for name in LATE_WORK.table.without("days").given(values):
            raise BadValue(_("{option}= is the same for all students.", option=name))
        return await _preview_extra(chat, values["student"], int(values["days"] or 0))
    before = await LATE_WORK.current(chat)
    changed = (await set_rules(chat, chat.lms.previewing, LATE_WORK, values)).item
    budget = changed.rules.late_days
    others = _BESIDES_BUDGET.changes(before, changed.rules, chat.calendar)
    rows = [Row(change) for change in others]
    if changed.rules.late != before.late:
        scope = _("This is for new assignments. Existing ones keep their late penalty.")
        rows = [Row(change, [scope]) for change in others]
        others.append(scope)
    notified = [_("The students are notified.")] if changed.effects.notified else []
    if not _changes_budget(values):
        return card(_("Change the rules for late work?"), *others, *notified)
    if not budget.days:
        return card(_("Remove the free late days?"), *others, *notified).dangerous
    question = _("Change the rules for late work?") if others else _("Give every student free late days?")
    days, *explanation = budget_lines(budget)
    unaffected = await _without_penalty(chat)
    listing = Listing([Row(days, [" ".join(explanation)]), *rows])
    changes = rearranged(days, *explanation, *unaffected, *others, in_page=[listing, *unaffected])
    return card(question, changes, *notified)


async def _present(chat: Chat, values: LateDaysArgs) -> Present | None:
    return None if values["student"] else await LATE_WORK.present(chat, values)


@router.command(
    "latedays",
    N_("show or set late days and the default penalty"),
    EXAMPLE,
    STUDENTS | STAFF,
    *LATE_WORK.args(parse=_days_or_name, none_word="0"),
    SECTION,
    PAGE,
    NAME_SEARCH,
    STUDENT,
    present=_present,
    confirm=Confirmation(preview, when=N_("Asks for confirmation before it changes the definition.")),
    label=N_("Late days"),
    title=LATE_WORK.heading,
)
async def late_days(chat: Chat, values: LateDaysArgs) -> Reply:
    if not LATE_WORK.table.given(values):
        return await _show(chat, values)
    buttons = [menu_button("latedays")]
    if values["student"]:
        await student_name(chat, values["student"])
        extra = int(values["days"] or 0)
        granted = await chat.lms.post(
            chat.request_id, NewExtraLateDays(student=values["student"], days=extra)
        )
        return saved_card(
            granted, as_spoken(granted.item.student_name), *_balance(granted.item), buttons=buttons
        )
    receipt = await set_rules(chat, chat.lms, LATE_WORK, values)
    budget, headline = receipt.item.rules.late_days, _("Saved the rules for late work")
    if _changes_budget(values):
        headline = budget_lines(budget)[0] if budget.days else _("Removed the free late days")
    return saved_card(receipt, headline, _other_facts(chat, receipt.item.rules), buttons=buttons)


def _changes_budget(values: LateDaysArgs) -> bool:
    return values["days"] is not None or values["max"] is not None


def _other_facts(chat: Chat, rules: CourseRules) -> Facts:
    """Students read the penalty in each assignment, where it can differ from the default."""
    shown = _BESIDES_BUDGET.without("late") if chat.role is Role.STUDENT else _BESIDES_BUDGET
    return facts(*shown.facts(rules, chat.calendar))


async def _preview_extra(chat: Chat, student: str, extra: int) -> Reply:
    days = await _days_of_student(chat, student)
    return card(
        ngettext(
            "Give {student} {count} late day more than the others?",
            "Give {student} {count} late days more than the others?",
            extra,
            student=days.student_name,
        ),
        facts((_("Free late days"), f"{days.days} → {days.days - days.extra + extra}")),
    )


async def _days_of_student(chat: Chat, student: str) -> LateDays:
    """Raises BadValue."""
    await student_name(chat, student)
    for days in await chat.lms.get_all(LateDays, student=student):
        return days
    if (await chat.lms.get_only(CourseRules)).late_days.days:
        raise unknown_student({}, student)  # disabled
    example = _("Example: {example}", example=EXAMPLE)
    raise BadValue(_("No free late days are set for this course.") + " " + example)


@by_section("latedays", unless=["student"])
async def _show(chat: Chat, values: LateDaysArgs) -> Reply:
    rules = await chat.lms.get_only(CourseRules)
    budget, others = rules.late_days, _other_facts(chat, rules)
    buttons = [menu_button("assignments")]
    if not budget.days:
        buttons += change_buttons(chat, LATE_WORK)
        return card(_("No free late days are set for this course."), others, buttons=buttons)
    if values["student"]:
        require_instructor(chat, values["student"], "/latedays")
        days = await _days_of_student(chat, values["student"])
        return card(as_spoken(days.student_name), *_balance(days), buttons=buttons)
    balances = await chat.lms.get_all(LateDays)
    if chat.role is Role.STUDENT:
        return card(*_balance(balances[0]), *budget_lines(budget), buttons=buttons)
    words = values["search"]
    listed = [each for each in balances if each.spent or each.extra or words]
    found = in_name_order(listed, lambda each: (each.student_name, each.student), words)
    shown = paginate(found, values["page"], "latedays", *searched(words), size=STUDENTS_SHOWN)
    headline, *explanation = budget_lines(budget)
    return shown.card(
        headline,
        *explanation,
        others,
        *await _without_penalty(chat),
        *shown.name_search(words),
        Listing([*map(_student_row, shown.items)]),
        *([] if found else [nobody_matches(words) if words else _("Nobody has spent any yet.")]),
        buttons=[*buttons, *change_buttons(chat, LATE_WORK)],
    )


def _student_row(days: LateDays) -> Row:
    left = _("{left} of {count} left", left=days.left, count=days.days)
    opening = button(phrases.shorten(days.student_name), "latedays", f"student={days.student}").about(
        days.student
    )
    return Row(
        days.student_name, badge=Badge(left, Tone.NEUTRAL if days.left else Tone.WARNING), button=opening
    )


def _balance(days: LateDays) -> tuple[str, Table]:
    spent = [(each.assignment_title, str(each.days)) for each in days.spent]
    return left_line(days.left, days.days), Table((_("Assignment"), _("Days spent")), spent)


async def _without_penalty(chat: Chat) -> list[str]:
    """A line that names the assignments on which no days are spent, because they have no late penalty."""
    assignments = await chat.lms.get_all(Assignment, without_counts=True)
    titles = [
        phrases.quoted(each.title)
        for each in assignments
        if not (each.withdrawn or each.rules.late or each.rules.on_paper or each.rules.cutoff == each.due)
    ]
    if not titles:
        return []
    named = ", ".join(phrases.first_lines(titles, TITLES_SHOWN))
    return [_("Without a late penalty, so late work there spends no days: {assignments}", assignments=named)]
