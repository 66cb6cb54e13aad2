"""/latedays: the budget of free late days, and who has spent them on what."""

from __future__ import annotations

import re
from typing import TypedDict

from bot import arguments
from bot.arguments.people import STUDENT, require_instructor, student_name, unknown_student
from bot.arguments.sections import SECTION, by_section
from bot.chat import Chat
from bot.client import ChangedRules, LateDayBudget, LateDays, Receipt
from bot.commands.routing import menu_button
from bot.commands.syllabus import router
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row, Table, Tone, facts
from bot.core.command import (
    INSTRUCTORS,
    STAFF,
    STUDENTS,
    Arg,
    BadValue,
    NotThisArgument,
    Option,
    Present,
)
from bot.core.i18n import N_, _, ngettext
from bot.core.inputs import Input, Kind, Parser
from bot.core.messages import Reply, Role
from bot.replies import NAME_SEARCH, PAGE, button, card, paginate, saved_card, searched
from bot.replies.late_day_lines import budget_lines, left_line
from bot.replies.people_lists import in_name_order, nobody_matches
from protos.limits import LATE_DAYS_MAX

EXAMPLE = "/latedays 5 max=2"
STUDENTS_SHOWN = 15
TITLES_SHOWN = 10
_DAYS = arguments.whole_number(0, LATE_DAYS_MAX)


def _days_or_name(word: str) -> int:
    """A word with a letter begins the name of a student."""
    try:
        return _DAYS(word)
    except BadValue as bad:
        if re.search(r"[^\W\d]", word):
            raise NotThisArgument(str(bad)) from bad
        raise


class LateDaysArgs(TypedDict):
    days: int | None
    max: int | None
    section: str | None
    page: int | None
    search: str | None
    student: str | None


async def preview(chat: Chat, values: LateDaysArgs) -> Reply | None:
    if not _is_change(values):
        return None
    if chat.role is Role.STUDENT:
        raise BadValue(_("Only instructors can change this. {command} shows it.", command="/latedays"))
    if values["section"] is not None:
        raise BadValue(_("All sections have the same late days. section= only limits the list."))
    if values["student"]:
        if values["max"] is not None or values["days"] is None:
            raise BadValue(_("max= is the same for all students."))
        return await _preview_extra(chat, values["student"], values["days"])
    changed = (await _set_budget(chat, values)).item
    budget = changed.rules.late_days
    notified = [_("The students are notified.")] if changed.effects.notified else []
    if not budget.days:
        return card(_("Remove the free late days?"), *notified).dangerous
    question = _("Give every student free late days?")
    return card(question, *budget_lines(budget), *await _without_penalty(chat), *notified)


async def _present(chat: Chat, values: LateDaysArgs) -> Present | None:
    if not chat.roles & INSTRUCTORS or values["student"]:
        return None
    budget = (await chat.lms.course_rules()).late_days
    return Present({"days": str(budget.days or ""), "max": str(budget.per_assignment or "")})


@router.command(
    "latedays",
    N_("show or set the free late days"),
    EXAMPLE,
    STUDENTS | STAFF,
    Arg(
        "days",
        N_("How many free late days does each student have? With a student: how many more?"),
        parse=Parser(_days_or_name, Input(Kind.NUMBER)),
        required=False,
        label=N_("Free late days of each student"),
        hint=N_("For the whole term."),
        none_word="0",
    ),
    Option(
        "max",
        N_("How many can be spent on one assignment? 0 means all."),
        parse=_DAYS,
        label=N_("At most on one assignment"),
        none_word="0",
    ),
    SECTION,
    PAGE,
    NAME_SEARCH,
    STUDENT,
    present=_present,
    confirm=preview,
    confirms=N_("Asks for confirmation before it changes the definition."),
    label=N_("Late days"),
)
async def late_days(chat: Chat, values: LateDaysArgs) -> Reply:
    if not _is_change(values):
        return await _show(chat, values)
    buttons = [menu_button("latedays")]
    if values["student"]:
        await student_name(chat, values["student"])
        granted = await chat.lms.grant_late_days(chat.request_id, values["student"], values["days"] or 0)
        return saved_card(granted, granted.item.student_name, *_balance(granted.item), buttons=buttons)
    receipt = await _set_budget(chat, values)
    budget = receipt.item.rules.late_days
    return saved_card(
        receipt, budget_lines(budget)[0] if budget.days else _("Removed the free late days"), buttons=buttons
    )


def _no_budget() -> BadValue:
    example = _("Example: {example}", example=EXAMPLE)
    return BadValue(_("No free late days are set for this course.") + " " + example)


def _is_change(values: LateDaysArgs) -> bool:
    return values["days"] is not None or values["max"] is not None


async def _set_budget(chat: Chat, values: LateDaysArgs) -> Receipt[ChangedRules]:
    """Sets the budget. A number that the user has not given keeps its value."""
    current = (await chat.lms.course_rules()).late_days
    if values["days"] is None and not current.days:
        raise _no_budget()
    budget = LateDayBudget(
        days=current.days if values["days"] is None else values["days"],
        per_assignment=current.per_assignment if values["max"] is None else values["max"],
    )
    return await chat.lms.set_course_rules(chat.request_id, late_days=budget, dry_run=chat.dry_run)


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
    for days in await chat.lms.late_days(student):
        return days
    if (await chat.lms.course_rules()).late_days.days:
        raise unknown_student({}, student)  # disabled
    raise _no_budget()


@by_section("latedays", unless=["student"])
async def _show(chat: Chat, values: LateDaysArgs) -> Reply:
    budget, buttons = (await chat.lms.course_rules()).late_days, [menu_button("assignments")]
    if not budget.days:
        how = [] if chat.role is Role.STUDENT else [_("Example: {example}", example=EXAMPLE)]
        return card(_("No free late days are set for this course."), *how, buttons=buttons)
    if values["student"]:
        require_instructor(chat, values["student"], "/latedays")
        days = await _days_of_student(chat, values["student"])
        return card(days.student_name, *_balance(days), buttons=buttons)
    balances = await chat.lms.late_days()
    if chat.role is Role.STUDENT:
        return card(*_balance(balances[0]), *budget_lines(budget), buttons=buttons)
    words = values["search"]
    listed = [each for each in balances if each.spent or each.extra or words]
    found = in_name_order(listed, lambda each: (each.student_name, each.student), words)
    shown = paginate(found, values["page"], "latedays", *searched(words), size=STUDENTS_SHOWN)
    headline, *rules = budget_lines(budget)
    return shown.card(
        headline,
        *rules,
        *await _without_penalty(chat),
        *shown.name_search(words),
        Listing([*map(_student_row, shown.items)]),
        *([] if found else [nobody_matches(words) if words else _("Nobody has spent any yet.")]),
        buttons=buttons,
    )


def _student_row(days: LateDays) -> Row:
    left = _("{left} of {count} left", left=days.left, count=days.days)
    opening = button(phrases.shorten(days.student_name), "latedays", f"student={days.student}")
    return Row(
        days.student_name, badge=Badge(left, Tone.NEUTRAL if days.left else Tone.WARNING), button=opening
    )


def _balance(days: LateDays) -> tuple[str, Table]:
    spent = [(each.assignment_title, str(each.days)) for each in days.spent]
    return left_line(days), Table((_("Assignment"), _("Days spent")), spent)


async def _without_penalty(chat: Chat) -> list[str]:
    """A line that names the assignments on which no days are spent, because they have no late penalty."""
    assignments = await chat.lms.assignments(counts=False)
    titles = [
        phrases.quoted(each.title)
        for each in assignments
        if not (each.withdrawn or each.rules.late or each.rules.on_paper or each.rules.cutoff == each.due)
    ]
    if not titles:
        return []
    named = ", ".join(phrases.first_lines(titles, TITLES_SHOWN))
    return [_("Without a late penalty, so late work there spends no days: {assignments}", assignments=named)]
