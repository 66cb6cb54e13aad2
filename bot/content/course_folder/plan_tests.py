"""The steps for the tests of assignments. Each has an origin of its own, because tests are stored by a
request of their own."""

import asyncio
from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from bot.client import (
    Assignment,
    Autograder,
    AutograderSettings,
    LmsClient,
    NewAutograder,
    NewTrial,
    Origin,
    TestEnvironment,
)
from bot.content.autograder import exercises, options, overview
from bot.content.autograder.options import OPTIONS
from bot.content.autograder.packing import remarks_on_tests
from bot.content.course_folder.folder_assignments import FolderAssignment
from bot.content.course_folder.folder_tests import FolderTests
from bot.content.course_folder.lines import Section, Step
from bot.content.course_folder.origins import Settings, compare, digest, encoded, remembered
from bot.content.course_folder.questions import few_names
from bot.content.course_folder.steps import Plan, overwritten
from bot.core.i18n import _


async def plan_tests(plan: Plan, ids: Mapping[str, str]) -> None:
    """`ids` is the result of `plan_assignments`. Tests that only the chat has set stay."""
    listed = await plan.lms.get_all(Assignment, without_counts=True)
    autograded = {each.id for each in listed if each.autograded}
    for task in plan.contents.assignments:
        if task.place not in ids:
            continue
        assignment_id = ids[task.place]
        origin = plan.origins.get(_origin_id(assignment_id))
        if task.tests is not None:
            old = (
                (await plan.lms.get(Autograder, assignment_id)).settings
                if assignment_id in autograded
                else None
            )
            await _set(plan, task, task.tests, old, origin, ids)
        elif remembered(origin) and assignment_id in autograded:
            details = [_("Their reports are deleted. Grades stay.")]
            name = _("Remove the tests of “{title}”", title=task.content.title)
            run = partial(_remove, assignment_id)
            await plan.add(Step(Section.CHANGE, name, details, _key(task), run=run, decides_points=True))
        elif origin:
            plan.remember(Origin(item_id=origin.item_id))


async def _remove(assignment_id: str, lms: LmsClient, request_id: str) -> None:
    await lms.remove_autograder(request_id, assignment_id)
    await lms.record_sync([Origin(item_id=_origin_id(assignment_id))])


async def _set(
    plan: Plan,
    task: FolderAssignment,
    tests: FolderTests,
    old: AutograderSettings | None,
    origin: Origin | None,
    ids: Mapping[str, str],
) -> None:
    lms, name = plan.lms, _("Tests of “{title}”", title=task.content.title)
    wanted, values = _digests(tests.settings), options.comparable(tests.settings)
    differences = compare(wanted, _digests(old) if old else {}, origin, plan.calendar.now())
    plan.keep(name, differences.from_chat if old else [_("removed")] * (not differences.from_folder))

    def own_origin() -> Origin:
        return Origin(item_id=_origin_id(ids[task.place]), settings=encoded(wanted))

    if not differences.from_folder:
        plan.remember(own_origin())
        return
    has_new_files = old is None or "tests" in differences.from_folder
    names = {*differences.from_folder, *(["full_score"] if has_new_files else [])}
    given = {each: values[each] for each in OPTIONS if each in names}
    new = options.with_tests(old, tests.settings.tests) if has_new_files or old is None else old
    new = options.changed(new, given) if old else tests.settings

    async def preview(request_id: str) -> list[str]:
        """Only the nodes read the archive. The preview of a trial needs no assignment."""
        if not has_new_files:
            return []
        file = await plan.upload(lms, tests.archive)
        trial = (
            await lms.previewing.post(
                request_id, NewTrial(assignment_id="", settings=replace(new, criterion=""), files=[file])
            )
        ).item
        remarks = await asyncio.to_thread(remarks_on_tests, trial.settings, {file.name: tests.archive.read()})
        return [
            *options.describe_layout(trial.settings, has_setup_script=trial.has_setup_script),
            *remarks,
            *exercises.score_lines(trial.settings),
            *exercises.access_lines(trial.settings),
        ]

    async def run(lms: LmsClient, request_id: str) -> None:
        if not ids[task.place]:
            return  # The assignment was refused, and the list says why.
        await lms.post(request_id, NewAutograder(assignment_id=ids[task.place], settings=new))
        await lms.record_sync([own_origin()])

    environments = await lms.get_all(TestEnvironment)
    files = few_names([str(tests.paths[0]), *(path.name for path in tests.paths[1:])])
    details = [_("{path}, which students cannot download", path=files)] if has_new_files else []
    details += [
        f"{each} = {option.written(values[each]) or options.NONE}"
        for each, option in OPTIONS.items()
        if option.of(new) != (option.of(old) if old else option.default)
    ]
    if old is None or "environment" in names:
        environment = OPTIONS["environment"].of(new)
        details.append(options.describe_environment(environment, environments))
        if others := ", ".join(each.id for each in environments if each.id != environment):
            details.append(_("test_environment can also be: {names}", names=others))
    details += overwritten(differences.from_both if old else [])
    if old is not None and (await lms.get(Autograder, ids[task.place])).tested:
        command = f"/{overview.COMMAND} {ids[task.place]} {overview.RERUN}"
        details.append(_("results stay until {command}", command=command))
    creations = (each.section for each in plan.changes if each.key == task.place and not ids[task.place])
    section = next(creations, Section.CHANGE)
    await plan.add(Step(section, name, details, _key(task), run=run, decides_points=True), preview)


def _digests(settings: AutograderSettings) -> Settings:
    return {name: digest(value) for name, value in options.comparable(settings).items()}


def _origin_id(assignment_id: str) -> str:
    return f"tests {assignment_id}"


def _key(task: FolderAssignment) -> str:
    return f"{task.place} (tests)"
