"""The steps for the settings of the course. Each part has an origin, under the key of its first setting."""

from bot.client import LatePolicy, LmsClient, Origin
from bot.content.course_folder.folder import COURSE_FILE
from bot.content.course_folder.folder_settings import FolderPart
from bot.content.course_folder.lines import Section, Step
from bot.content.course_folder.origins import Differences, compare, digest, encoded
from bot.content.course_folder.steps import Plan, overwritten
from bot.settings.course import LATE_WORK
from bot.settings.groups import part_of
from bot.settings.table import SettingTable


async def plan_settings(plan: Plan) -> None:
    for part in plan.contents.settings:
        await _plan_part(plan, part)


async def planned_default_penalty(plan: Plan) -> LatePolicy | None:
    """The default late penalty that the course has after the sync."""
    setting, record = LATE_WORK.table["late"], await LATE_WORK.source.read(plan.lms)
    for part in plan.contents.settings:
        if setting in part.settings and _differences(plan, part, record).from_folder:
            record = part.record
    return setting.of(record) or None


def _digests(part: FolderPart, record: object) -> dict[str, str]:
    first = part.settings[0]
    return {first.key: digest(getattr(record, part_of(first)))}


def _differences(plan: Plan, part: FolderPart, stored: object) -> Differences:
    origin = plan.origins.get(part.settings[0].key)
    return compare(_digests(part, part.record), _digests(part, stored), origin, plan.calendar.now())


async def _plan_part(plan: Plan, part: FolderPart) -> None:
    first, *others = SettingTable(*part.settings).without_parts()
    source, field, key, name = part.group.source, part_of(first), first.key, str(first.short_label)
    stored = await source.read(plan.lms)
    new = getattr(part.record, field)
    origin = Origin(item_id=key, settings=encoded(_digests(part, part.record)))
    differences = _differences(plan, part, stored)
    plan.keep(COURSE_FILE, [name] if differences.from_chat else [])
    if not differences.from_folder:
        plan.remember(origin)
        return

    async def preview(request_id: str) -> None:
        await source.write(plan.lms.previewing, request_id, {field: new})

    async def run(lms: LmsClient, request_id: str) -> None:
        await source.write(lms, request_id, {field: new})
        await lms.record_sync([origin])

    details = [
        first.shown(part.record, plan.calendar),
        *SettingTable(*others).changes(stored, part.record, plan.calendar),
        *overwritten([name] if differences.from_both else []),
    ]
    section = Section.CHANGE if first.of(stored) or first.default else Section.PUBLISH
    await plan.add(Step(section, name, details, key, run=run, decides_points=True), preview)
