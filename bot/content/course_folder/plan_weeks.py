"""The steps for the entries [[week]]. They run last, when the new items have their ids."""

from collections.abc import Mapping, Sequence
from datetime import datetime

from bot.arguments.weeks import week_name
from bot.client import (
    Assignment,
    LmsClient,
    Material,
    NewWeekChange,
    NewWeekOrder,
    NewWeekPublication,
    Origin,
    Placement,
    Scheduled,
    Week,
)
from bot.client.weeks import week_id
from bot.content.course_folder.folder import COURSE_FILE
from bot.content.course_folder.folder_weeks import FolderWeek
from bot.content.course_folder.lines import Section, Step
from bot.content.course_folder.origins import Settings, compare, digest, encoded, opening
from bot.content.course_folder.questions import few_names
from bot.content.course_folder.steps import Plan, overwritten
from bot.core.i18n import N_, _

_LABELS = {"title": N_("Title"), "items": N_("Order of the items"), "publish": N_("Publish on")}
_ORDER = "week_order"


async def plan_weeks(plan: Plan, materials: Sequence[Material], scheduled: Sequence[Scheduled]) -> None:
    if not plan.contents.week_entries:
        return
    stored = {week.number: week for week in await plan.lms.get_all(Week)}
    assignments = await plan.lms.get_all(Assignment, without_counts=True)
    placements = {each.id: each.placement for items in (materials, scheduled, assignments) for each in items}
    by_path = {path: placements[id_] for path, id_ in plan.item_ids.items() if id_ in placements}
    hidden = {each.material_id or each.id for each in scheduled if each.awaits_week}
    hidden |= {each.id for each in assignments if not each.is_published}
    for week in plan.contents.week_entries:
        unpublished = [
            path
            for path, each in by_path.items()
            if each.week == week.number and plan.item_ids[path] in hidden
        ]
        await _plan_week(plan, week, stored.get(week.number), by_path, unpublished)
    await _plan_order(plan, stored)


async def earlier_weeks(plan: Plan) -> list[NewWeekPublication]:
    """Returns the value for `Plan.earlier_weeks`."""
    if not plan.contents.week_entries:
        return []
    times, now = {week.number: week.publish_at for week in await plan.lms.get_all(Week)}, plan.calendar.now()
    found = []
    for new in plan.contents.week_entries:
        old, later = times.get(new.number), _later(new, now)
        if old is None or (later and later >= old) or plan.is_skipped(_key(new)):
            continue
        in_folder, in_course = ({"publish": opening(each)} for each in (new.publish_at, old))
        if compare(in_folder, in_course, plan.origins.get(_key(new)), now).from_folder:
            found.append(NewWeekPublication(week_id=week_id(new.number), at=later))
    return found


def _key(week: FolderWeek) -> str:
    return f"week {week.number}"


def _later(week: FolderWeek, now: datetime) -> datetime | None:
    return week.publish_at if week.publish_at and week.publish_at > now else None


def _settings(title: str, paths: Sequence[str], publish_at: datetime | None) -> Settings:
    return {"title": digest(title), "items": digest(paths), "publish": opening(publish_at)}


async def _plan_week(
    plan: Plan,
    new: FolderWeek,
    old: Week | None,
    placements: Mapping[str, Placement],
    unpublished: Sequence[str],
) -> None:
    """`unpublished` are the paths of the items that the course would publish with the week."""
    now, key = plan.calendar.now(), _key(new)
    paths = [path for path in new.items if path in plan.item_ids]
    positions = {path: each.position for path, each in placements.items() if each.week == new.number}
    placed = sorted(filter(positions.get, paths), key=lambda path: positions[path])
    settings = _settings(new.title, paths, new.publish_at)
    in_course = _settings(old.title, placed, old.publish_at) if old else {}
    differences = compare(settings, in_course, plan.origins.get(key), now)
    changed, name = differences.from_folder, week_name(new.number, new.title)
    origin = Origin(item_id=key, settings=encoded(settings))
    plan.keep(name, (_LABELS[each] for each in differences.from_chat))
    if not changed:
        plan.remember(origin)
        return
    later = _later(new, now)

    async def run(lms: LmsClient, request_id: str) -> None:
        item_ids = (
            [plan.item_ids[path] for path in paths if plan.item_ids[path]] if "items" in changed else []
        )
        await lms.post(
            request_id,
            NewWeekChange(
                week_id=week_id(new.number),
                title=new.title if "title" in changed else None,
                item_ids=item_ids,
                kept_ids=item_ids,  # the folder says when each is published
            ),
        )
        if "publish" in changed:
            await lms.post(
                f"{request_id[:32]}-time", NewWeekPublication(week_id=week_id(new.number), at=later)
            )
        await lms.record_sync([origin])

    details = [str(_LABELS[each]) for each in changed if each != "publish"]
    if "publish" in changed and (later or old):
        details.append(plan.calendar.absolute(later) if later else _("Not yet"))
    if "publish" in changed and later and (hidden := [x for x in unpublished if x not in new.unpublished]):
        details.append(_("also publishes what was unpublished: {names}", names=few_names(hidden)))
    details += overwritten(_LABELS[each] for each in differences.from_both)
    await plan.add(Step(Section.CHANGE, name, details, key, run=run, runs_last=True))


async def _plan_order(plan: Plan, stored: Mapping[int, Week]) -> None:
    wanted = [week.number for week in plan.contents.week_entries]
    present = sorted(
        wanted, key=lambda number: (stored[number].position if number in stored else number, number)
    )
    settings, name = {"order": digest(wanted)}, _("Order of the weeks")
    origin = Origin(item_id=_ORDER, settings=encoded(settings))
    differences = compare(settings, {"order": digest(present)}, plan.origins.get(_ORDER), plan.calendar.now())
    plan.keep(COURSE_FILE, [name] if differences.from_chat else [])
    if not differences.from_folder:
        plan.remember(origin)
        return

    async def run(lms: LmsClient, request_id: str) -> None:
        await lms.post(request_id, NewWeekOrder(week_ids=[week_id(each) for each in wanted]))
        await lms.record_sync([origin])

    details = [", ".join(map(str, wanted)), *overwritten([name] if differences.from_both else [])]
    await plan.add(Step(Section.CHANGE, name, details, _ORDER, run=run, runs_last=True))
