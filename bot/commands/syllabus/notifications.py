"""Notifications about late days and letter grades."""

from bot.arguments.letter_scales import scale_in_use, scale_lines, scale_title
from bot.client import CourseRules, Event, LateDays
from bot.commands.routing import Notice, menu_button
from bot.commands.syllabus import router
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.richtext import lines
from bot.replies.late_day_lines import budget_lines, left_line
from protos import lms_pb2 as lms


@router.notification(CourseRules, lms.EVENT_KIND_LATE_DAYS_CHANGED)
def budget_changed(event: Event, rules: CourseRules, calendar: Calendar) -> Notice:
    if not rules.late_days.days:
        return Notice(_("There are no free late days any more"), "", menu_button("assignments"))
    headline, *details = budget_lines(rules.late_days)
    return Notice(headline, lines(*details), menu_button("latedays"))


@router.notification(LateDays, lms.EVENT_KIND_LATE_DAYS_GRANTED)
def granted(event: Event, days: LateDays, calendar: Calendar) -> Notice:
    left = left_line(days.left, days.days)
    return Notice(_("An instructor has changed your late days"), left, menu_button("latedays"))


@router.notification(CourseRules, lms.EVENT_KIND_LETTERS_CHANGED)
def letters_changed(event: Event, rules: CourseRules, calendar: Calendar) -> Notice:
    scale = scale_in_use(rules)
    if not scale.letters:
        return Notice(_("There is no grading scale any more"), "", menu_button("grades"))
    return Notice(scale_title(scale), lines(*scale_lines(scale)), menu_button("grades"))
