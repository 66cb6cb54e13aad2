"""Compares a folder with the course, and carries out the difference.

Each step is an ordinary request, followed by the origin of its item. A run that was interrupted between the
two is simply repeated: the item equals its entry, and is recognized by that.
"""

import asyncio
import hashlib
import shlex
from collections.abc import Sequence
from datetime import datetime
from functools import partial

from bot.arguments.total_groups import open_groups
from bot.client import (
    Assignment,
    FileDecision,
    LmsClient,
    LmsError,
    Material,
    Origin,
    Scheduled,
)
from bot.content.course_folder.answers import Answer, Verb
from bot.content.course_folder.chosen_tasks import is_chosen_task
from bot.content.course_folder.contents import Earlier, read_contents
from bot.content.course_folder.folder import Folder
from bot.content.course_folder.folder_groups import likely_groups
from bot.content.course_folder.lines import Step
from bot.content.course_folder.plan_announcements import plan_announcements
from bot.content.course_folder.plan_assignments import plan_assignments
from bot.content.course_folder.plan_materials import plan_materials
from bot.content.course_folder.plan_settings import plan_settings, planned_default_penalty
from bot.content.course_folder.plan_tests import plan_tests
from bot.content.course_folder.plan_weeks import earlier_weeks, plan_weeks
from bot.content.course_folder.plan_weights import plan_weights
from bot.content.course_folder.progress import SILENT, Progress, changes_done
from bot.content.course_folder.steps import Plan, rehearse_step
from bot.core.call_options import long_work
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.messages import Role
from bot.core.previews.effects import Consent, EffectsChanged, Preview

READINGS_MAX = 20
READING_PAUSE_SECONDS = 0.2


async def plan_for(
    folder: Folder,
    lms: LmsClient,
    calendar: Calendar,
    answers: Sequence[Answer] = (),
    *,
    asks: bool = False,
    progress: Progress = SILENT,
) -> Plan:
    """Changes nothing. `asks`: somebody sees the questions before the plan is carried out. Raises BadFiles
    and LmsError."""
    lms = lms.in_current_term()
    with long_work(lms) as patient:
        earlier = await _read_earlier(patient, calendar.now())
        contents = await progress.checking(
            folder, partial(read_contents, folder, calendar, earlier, answers, asks=asks)
        )
        scheduled, materials, origins = await _read_course(patient)
        plan = Plan(patient, calendar, origins, answers, contents, asks=asks)
        await plan_materials(plan, materials, scheduled)
        await plan_announcements(plan, scheduled)
        plan.likely_groups = await likely_groups(plan)
        plan.earlier_weeks = await earlier_weeks(plan)
        ids = await plan_assignments(plan, await planned_default_penalty(plan))
        await plan_tests(plan, ids)
        await plan_weeks(plan, materials, scheduled)
        await plan_weights(plan, ids)
        await plan_settings(plan)
    plan.lms = lms  # `carry_out` is other work, with a deadline of its own
    contents.embedder.list_unused()
    return plan


async def _read_earlier(lms: LmsClient, now: datetime) -> Earlier:
    """Reading the folder can take minutes, so the course is read again after that. Raises LmsError."""
    decisions = await lms.get_all(FileDecision)
    scheduled, materials, origins = await _read_course(lms)
    assignments = await lms.get_all(Assignment, without_counts=True)
    synced = [origins[each.id] for each in assignments if each.id in origins]
    groups = open_groups(await lms.grade_weights())
    tasks = [(each, await lms.get(Assignment, each.item_id)) for each in synced if is_chosen_task(each)]
    lms.options.shared_reads.clear()
    files = [each.file for each in materials if each.file and not each.withdrawn]
    later = [each.material.file for each in scheduled if each.material]
    for assignment in (each for each in assignments if not each.withdrawn):
        has_opened = assignment.rules.opens is None or assignment.rules.opens <= now
        (files if has_opened and assignment.is_published else later).extend(assignment.rules.files)
    attached = {origins[each.id].path: each.rules.files for each in assignments if each.id in origins}
    digests = frozenset(file.sha256 for file in files)
    bytes_max = await lms.file_bytes_max(Role.INSTRUCTOR)
    return Earlier(decisions, list(origins.values()), digests, attached, tasks, later, bytes_max, groups)


async def _read_course(lms: LmsClient) -> tuple[list[Scheduled], list[Material], dict[str, Origin]]:
    """Reads again if a scheduled item is published meanwhile. It gets another id then, and would look like
    two items. Raises LmsError."""
    for _reading in range(READINGS_MAX):
        scheduled = await lms.get_all(Scheduled)
        materials = await lms.get_all(Material)
        origins = await lms.get_all(Origin)
        lms.options.shared_reads.clear()
        if scheduled == await lms.get_all(Scheduled):
            return scheduled, materials, {each.item_id: each for each in origins}
        await asyncio.sleep(READING_PAUSE_SECONDS)
    raise LmsError("UNAVAILABLE", "COURSE_CHANGED", _("The course has changed meanwhile."))


async def carry_out(
    plan: Plan, steps: Sequence[Step], request_id: str, progress: Progress = SILENT, *, as_shown: bool = True
) -> list[str]:
    """Stores the answers, and runs these steps of the plan. Returns why steps were refused; the others are
    done. `as_shown` refuses a step with effects that the plan lacks. Raises LmsError without the nodes."""
    with long_work(plan.lms) as lms:
        await lms.unconfirmed().record_sync(plan.new_origins, plan.records())
        if steps and plan.screening.approved:
            await lms.approve_files(plan.screening.approved)
        refusals = []
        for place, step in enumerate(sorted(steps, key=lambda each: each.runs_last)):
            if work := lms.options.long_work:
                work.progress = changes_done(place, len(steps))
            if not as_shown and (why := await _unagreed_solution(plan, lms, step)):
                refusals.append(f"{step.name}: {why}")
                continue
            try:
                agreed = lms.with_consent(_consent(plan, step, as_shown=as_shown))
                await step.run(
                    agreed, hashlib.sha256(f"{request_id} {place} {step.key}".encode()).hexdigest()
                )
            except EffectsChanged as changed:
                refusals.append(f"{step.name}: {_why_refused(changed.preview)}")
            except LmsError as error:
                refusals.append(f"{step.name}: {plan.refusal(error)}")
            await progress.made(place + 1, len(steps))
    return refusals


def _consent(plan: Plan, step: Step, *, as_shown: bool) -> Consent:
    """A script compares no effects, so the yes to its file is also the one to an early solution."""
    if as_shown:
        return Consent(effects=step.effects)
    is_agreed = plan.is_told_to_publish(step)
    return Consent(approved_files=frozenset(plan.screening.approved if is_agreed else ()))


def _why_refused(preview: Preview) -> str:
    if not preview.unapproved_files:
        return _("The course has changed. Sync again to review the new list.")
    why = " ".join(each.line for each in preview.doubtful_files)
    return _("{why} To publish it anyway, sync again and answer “publish” with its path.", why=why)


async def _unagreed_solution(plan: Plan, lms: LmsClient, step: Step) -> str:
    """Nobody reads a script's list, so an early solution is an open question until it has an answer."""
    if not step.runs_last or plan.is_told_to_publish(step):
        return ""
    preview = Preview.sum_of(await rehearse_step(step, lms))
    if not preview.secrets:
        return ""
    answer = shlex.quote(f"{Verb.PUBLISH} {step.key}")
    return _(
        "{why}. To publish it anyway, add --answer {answer}", why=str(preview.secrets[0].text), answer=answer
    )
