"""The dates of a copy. Each is as far from its due date as in the original, by the course's clock."""

import json
from dataclasses import replace
from datetime import datetime
from functools import partial

from bot.arguments.assignment_rules import opens_later
from bot.chat import Chat
from bot.client import Assignment, AssignmentRules, NewSectionDue, SectionDue
from bot.core.dates import Calendar
from bot.core.declarations.roles import MAY_EXTEND
from bot.core.i18n import _
from protos.rules.dates import moved, moved_cutoff


def moved_rules(calendar: Calendar, original: Assignment, due: datetime) -> AssignmentRules:
    rules, later = original.rules, partial(_later, calendar, original, due)
    return replace(
        rules,
        opens=_opening(calendar, original, due),
        cutoff=rules.cutoff and later(rules.cutoff),
        reviews_until=rules.reviews_until and later(rules.reviews_until),
        ratings_due=rules.ratings_due and later(rules.ratings_due),
    )


def _later(calendar: Calendar, original: Assignment, due: datetime, moment: datetime) -> datetime:
    return moved_cutoff(moment, original.everybodys_due, due, calendar.course_zone)


def _opening(calendar: Calendar, original: Assignment, due: datetime) -> datetime | None:
    """It never opens before the original, whose task it would show."""
    opens, zone = original.rules.opens, calendar.course_zone
    if opens is None:
        return None
    later = max(opens, moved(opens, due.astimezone(zone) - original.everybodys_due.astimezone(zone), zone))
    return opens_later(replace(original.rules, opens=later), calendar.now())


def _section_dates(calendar: Calendar, original: Assignment, due: datetime) -> list[SectionDue]:
    later = partial(_later, calendar, original, due)
    return [
        replace(each, due=later(each.due), cutoff=each.cutoff and later(each.cutoff))
        for each in original.section_dues
    ]


def section_lines(chat: Chat, original: Assignment, due: datetime) -> list[str]:
    if original.section_dues and not chat.roles & MAY_EXTEND:
        return [_("The due dates of sections are not copied, because you may not give extensions.")]
    return [
        _("Due for {section}: {when}", section=each.section, when=chat.calendar.deadline(each.due))
        for each in _section_dates(chat.calendar, original, due)
    ]


def encoded_section_dates(chat: Chat, original: Assignment, due: datetime) -> str:
    """For the card, so that its button stores the dates that it has shown."""
    dates = _section_dates(chat.calendar, original, due) if chat.roles & MAY_EXTEND else []
    rows = [(each.section, each.due.isoformat(), each.cutoff and each.cutoff.isoformat()) for each in dates]
    return json.dumps(rows)


async def copy_section_dates(chat: Chat, encoded: str, copy: Assignment) -> None:
    """Each has its own request id, so a retry sets only the missing ones."""
    for place, (section, due, cutoff) in enumerate(json.loads(encoded or "[]")):
        dates = NewSectionDue(
            assignment_id=copy.id,
            sections=[section],
            due=datetime.fromisoformat(due),
            cutoff=cutoff and datetime.fromisoformat(cutoff),
        )
        await chat.lms.post(f"{chat.request_id}-section-{place}", dates)
