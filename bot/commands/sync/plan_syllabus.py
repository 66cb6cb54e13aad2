"""The steps for the weights, late days and letter grades."""

from __future__ import annotations

import secrets
from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from bot.client import GradeGroup, LmsClient, weights_change
from bot.commands.gradebook.course_total import exact_percent
from bot.commands.syllabus.late_day_lines import budget_lines
from bot.commands.syllabus.letter_scales import scale_text
from bot.commands.sync.contents import Contents
from bot.commands.sync.folder_syllabus import FolderSyllabus
from bot.commands.sync.steps import Action, Plan, Step
from bot.core.i18n import _


async def plan_rules(plan: Plan, wanted: FolderSyllabus, lms: LmsClient) -> None:
    if wanted.late_days is None and wanted.letters is None:
        return
    old = await lms.course_rules()
    if (budget := wanted.late_days) is not None and budget != old.late_days:
        run = partial(lms.set_course_rules, late_days=budget)
        await run(secrets.token_hex(16), dry_run=True)
        details = budget_lines(budget) if budget.days else [_("none")]
        action = Action.CHANGE if old.late_days.days else Action.PUBLISH
        plan.changes.append(Step(action, _("Late days"), "course.toml, late_days", run, details))
    if (scale := wanted.letters) is not None and scale != old.letters:
        run = partial(lms.set_course_rules, letters=scale)
        action = Action.CHANGE if old.letters.letters else Action.PUBLISH
        plan.changes.append(
            Step(action, _("Letter grades"), "course.toml, letters", run, [scale_text(scale) or _("none")])
        )


async def plan_weights(plan: Plan, contents: Contents, ids: Mapping[str, str], lms: LmsClient) -> None:
    """`ids`: from `plan_assignments`. Assignments that the folder lacks stay in their groups."""
    if not contents.syllabus.groups:
        return
    weights = await lms.grade_weights()
    old = weights.groups if weights else ()

    def with_ids(group: GradeGroup) -> GradeGroup:
        titles = [each.content.title for each in contents.assignments if each.group == group.name]
        others = [id_ for each in old if each.name == group.name for id_ in each.assignment_ids]
        own = [ids[title] for title in titles if title in ids]
        return replace(group, assignment_ids=(*own, *(id_ for id_ in others if id_ not in ids.values())))

    async def run(request_id: str) -> None:
        groups = [with_ids(group) for group in contents.syllabus.groups]
        created = [replace(each, assignment_ids=tuple(filter(None, each.assignment_ids))) for each in groups]
        await lms.set_grade_weights(request_id, weights_change(created))

    if list(map(_comparable, map(with_ids, contents.syllabus.groups))) != list(map(_comparable, old)):
        details = [
            f"{each.name} {exact_percent(100 * each.weight + each.weight_hundredths)}"
            for each in contents.syllabus.groups
        ]
        action = Action.CHANGE if old else Action.PUBLISH
        plan.changes.append(Step(action, _("Weights"), "course.toml, [[group]]", run, details))


def _comparable(group: GradeGroup) -> GradeGroup:
    return replace(group, assignment_ids=tuple(sorted(group.assignment_ids)))
