"""The steps for materials and announcements, which are published or scheduled."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from difflib import get_close_matches
from functools import partial

from bot.client import LmsClient, NewAnnouncement, NewMaterial, Scheduled
from bot.commands.common.archives import portable_name
from bot.commands.common.replies import all_pages
from bot.commands.materials.scheduled import name_of
from bot.commands.sync.contents import FolderAnnouncement
from bot.commands.sync.folder_materials import FolderMaterial
from bot.commands.sync.steps import Action, Plan, Step, paired
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.phrases import quoted, title_among


@dataclass(frozen=True, slots=True)
class _Existing:
    id: str
    content: NewMaterial
    at: datetime | None = None
    """None if it is published."""


async def plan_materials(
    plan: Plan,
    wanted: Sequence[FolderMaterial],
    scheduled: Sequence[Scheduled],
    lms: LmsClient,
    calendar: Calendar,
) -> None:
    existing = [
        _Existing(each.id, NewMaterial(each.title, each.topic, each.file, unquotable=each.unquotable))
        for each in await all_pages(lambda page: lms.materials(page=page))
        if each.file and not each.withdrawn
    ]
    existing += [_Existing(each.id, each.material, each.at) for each in scheduled if each.material]
    pairs, others = paired(wanted, existing, _material_keys, _material_keys)
    plan.changes += filter(None, (_material_step(new, old, lms, calendar) for new, old in pairs))
    for old in others:
        name = title_among(old.id, old.content.title, [each.content.title for each in existing])
        if old.at is None:
            withdraw = partial(lms.withdraw_material, material_id=old.id)
            plan.withdrawals.append(Step(Action.WITHDRAW, name, old.id, withdraw))
        elif old.at > calendar.now():
            plan.withdrawals.append(_cancellation(old.id, name, old.at, lms, calendar))


def _material_keys(material: FolderMaterial | _Existing) -> Sequence[Hashable]:
    """A file is recognized after it was edited, renamed or moved. A heading survives all three."""
    title, topic, file = material.content.title, material.content.topic, material.content.file
    name = portable_name(file.name).casefold()
    return (
        (name, topic, file.sha256, title),
        (name, topic, title),
        (name, topic),
        file.sha256,
        (title, topic),
        title,
    )


def _material_step(
    new: FolderMaterial, old: _Existing | None, lms: LmsClient, calendar: Calendar
) -> Step | None:
    now, content, path = calendar.now(), new.content, str(new.source.path)
    later = new.opens if new.opens is not None and new.opens > now else None
    when = [calendar.absolute(later)] if later else []
    differences = _differences(old.content, content) if old else []

    async def run(request_id: str) -> None:
        await lms.upload(content.file.name, content.file.media_type, new.source.read())
        values = content.title, content.topic, content.file
        if old is not None and old.at is not None:
            await lms.schedule_material(request_id, later or now, content, scheduled_id=old.id)
        elif later:
            await lms.schedule_material(request_id, later, content, material_id=old.id if old else "")
        elif old is None:
            await lms.add_material(request_id, *values, content.silent, content.unquotable)
        else:
            silent = content.silent or content.file.sha256 == old.content.file.sha256
            await lms.replace_material(request_id, old.id, *values, silent, content.unquotable)

    if old is None:
        return Step(Action.SCHEDULE if later else Action.PUBLISH, path, path, run, when)
    if old.at is None and later:
        return Step(Action.HIDE, old.content.title, path, run, [*when, *differences])
    if old.at is not None and old.at > now:
        differences += [_("Notification: changed")] if old.content.silent != content.silent else []
    if old.at is not None and max(old.at, now) != (later or now):
        moved = _moved(old.at, later, calendar)
        if not differences:
            move = partial(lms.change_schedule, scheduled_id=old.id, at=later or now)
            return Step(Action.CHANGE, path, path, move, [moved])
        differences.append(moved)
    return Step(Action.CHANGE, path, path, run, differences) if differences else None


def _differences(old: NewMaterial, new: NewMaterial) -> list[str]:
    found = [_("new content")] if old.file.sha256 != new.file.sha256 else []
    if portable_name(old.file.name) != portable_name(new.file.name):
        found.append(_("was {name}", name=old.file.name))
    for label, before, after in ((_("Title"), old.title, new.title), (_("Topic"), old.topic, new.topic)):
        if before != after:
            found.append(
                _("{field}: {before} → {after}", field=label, before=quoted(before), after=quoted(after))
            )
    if old.unquotable != new.unquotable:
        found.append(_("the tutor does not use it") if new.unquotable else _("the tutor may quote it"))
    return found


def _moved(before: datetime, after: datetime | None, calendar: Calendar) -> str:
    return f"{calendar.absolute(before)} → {calendar.absolute(after) if after else _('immediately')}"


def _cancellation(scheduled_id: str, name: str, at: datetime, lms: LmsClient, calendar: Calendar) -> Step:
    cancel = partial(lms.change_schedule, scheduled_id=scheduled_id, at=None)
    return Step(Action.WITHDRAW, name, scheduled_id, cancel, [calendar.absolute(at)])


async def plan_announcements(
    plan: Plan,
    wanted: Sequence[FolderAnnouncement],
    scheduled: Sequence[Scheduled],
    lms: LmsClient,
    calendar: Calendar,
) -> None:
    """One whose time has passed is not sent late, and one that was sent is never changed."""
    now = calendar.now()
    waiting = [(each.id, each.at, each.announcement) for each in scheduled if each.announcement and each.at]
    pairs, others = paired(
        [each for each in wanted if each.at > now],
        [each for each in waiting if each[1] > now],
        lambda new: _announcement_keys(new.at, new.text),
        lambda old: _announcement_keys(old[1], old[2].text),
    )
    # The same text every week, in a term that has moved.
    for place, (new, old) in enumerate(pairs):
        if old is None and (same := next((each for each in others if each[2].text == new.text), None)):
            others.remove(same)
            pairs[place] = new, same
    for new, old in pairs:
        content = NewAnnouncement(new.text, new.sections)
        run = partial(
            lms.schedule_announcement, at=new.at, content=content, scheduled_id=old[0] if old else ""
        )
        if old is None:
            plan.changes.append(
                Step(Action.SCHEDULE, name_of(content), new.place, run, [calendar.absolute(new.at)])
            )
            continue
        differences = [_("new content")] if _comparable(old[2]) != _comparable(content) else []
        differences += [_moved(old[1], new.at, calendar)] if old[1] != new.at else []
        if differences:
            plan.changes.append(Step(Action.CHANGE, name_of(content), new.place, run, differences))
    plan.withdrawals += [
        _cancellation(id_, f"{id_}: {name_of(old)}", at, lms, calendar) for id_, at, old in others
    ]
    if past := [each for each in wanted if each.at <= now]:
        sent = [each.text for each in await all_pages(lambda page: lms.announcements(page=page))]
        sent += [content.text for _id, at, content in waiting if at <= now]
        starts = [text[:200] for text in sent]
        why = _("The time of this announcement has passed.")
        plan.left_out += [
            f"{each.place}: {why}" for each in past if not get_close_matches(each.text[:200], starts)
        ]


def _announcement_keys(at: datetime, text: str) -> Sequence[Hashable]:
    return (at, text.strip()), text.strip(), at


def _comparable(content: NewAnnouncement) -> NewAnnouncement:
    return replace(
        content, text=content.text.strip(), sections=tuple(sorted(map(str.casefold, content.sections)))
    )
