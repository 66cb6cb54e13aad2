"""Compares a folder with the course, and carries out the difference.

Nothing is stored about earlier runs: items are recognized by their names and contents. So a run that was
interrupted is simply repeated.
"""

from __future__ import annotations

import asyncio
import hashlib
from collections.abc import Sequence

from bot.client import LmsClient, LmsError, current_term
from bot.commands.common.replies import all_pages
from bot.commands.sync.contents import read_contents
from bot.commands.sync.folder import Folder
from bot.commands.sync.plan_assignments import plan_assignments
from bot.commands.sync.plan_materials import plan_announcements, plan_materials
from bot.commands.sync.plan_syllabus import plan_rules, plan_weights
from bot.commands.sync.steps import Plan, Step
from bot.core.dates import Calendar

_REFUSALS = frozenset(
    {"INVALID_ARGUMENT", "FAILED_PRECONDITION", "ABORTED", "NOT_FOUND", "PERMISSION_DENIED"}
)


async def plan_for(folder: Folder, lms: LmsClient, calendar: Calendar) -> Plan:
    """Changes nothing. Raises BadFiles and LmsError."""
    contents = await asyncio.to_thread(read_contents, folder, calendar)
    plan = Plan(left_out=contents.left_out)
    with current_term():
        # Read first: what is published meanwhile is then in both lists, and not in none.
        scheduled = await all_pages(lambda page: lms.scheduled(page=page))
        await plan_materials(plan, contents.materials, scheduled, lms, calendar)
        await plan_announcements(plan, contents.announcements, scheduled, lms, calendar)
        ids = await plan_assignments(plan, contents.assignments, lms, calendar)
        await plan_weights(plan, contents, ids, lms)
        await plan_rules(plan, contents.syllabus, lms)
    return plan


async def carry_out(steps: Sequence[Step], request_id: str, calendar: Calendar) -> list[str]:
    """Returns why steps were refused; the others are done. Raises LmsError if the nodes are down."""
    refusals = []
    for place, step in enumerate(steps):
        try:
            await step.run(hashlib.sha256(f"{request_id} {place} {step.name}".encode()).hexdigest())
        except LmsError as error:
            if error.code not in _REFUSALS or error.needs_upgrade:
                raise
            refusals.append(f"{step.place}: {reason_of(error, calendar)}")
    return refusals


def reason_of(error: LmsError, calendar: Calendar) -> str:
    reasons = [f"{name}: {why}" for name, why in error.violations.items() if why != error.message]
    return calendar.reread("; ".join(reasons) or str(error.message), calendar.absolute)
