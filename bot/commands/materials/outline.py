"""The course by weeks as staff see it, with what is scheduled or unpublished."""

import asyncio
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from pathlib import PurePosixPath

from bot.arguments.weeks import week_in, week_meant, week_of
from bot.chat import Chat
from bot.client import Assignment, Material, NewWeekChange, PublicationState, Scheduled, Week
from bot.client.weeks import week_id
from bot.commands.assignments.assignment_lines import assignment_row, own_work
from bot.commands.materials.item_kinds import item_columns, kind_of, with_cells
from bot.commands.materials.overview import material_row
from bot.content.week_groups import Group, groups_of
from bot.core.bad_values import BadValue
from bot.core.blocks import Badge, Column, Row, Tone
from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.replies import button
from bot.replies.publication import hidden_until, publication_buttons, unpublish_button
from bot.replies.scheduled import why_week_stopped
from protos.limits import WEEK_ITEMS_MAX, WEEKS_MAX


@dataclass(frozen=True, slots=True)
class OutlineItem:
    id: str
    title: str
    row: Row
    buttons: Sequence[Button]
    """They change its state. Empty if the user lacks the permission."""
    is_unpublished: bool = False
    """It has no time, and waits for the publication of its week."""
    is_visible: bool = False
    """Students can read it."""
    is_withdrawn: bool = False
    kind: str = ""
    """Such as "Slides" or "Quiz"."""

    @property
    def line(self) -> Row:
        """For a list without a column for the kind."""
        return (
            replace(self.row, details=[self.kind, *self.row.details]) if self.id.startswith("A") else self.row
        )

    @property
    def is_published(self) -> bool:
        """Also an assignment that opens later is. A scheduled material has the id of its Scheduled."""
        return not (self.is_unpublished or self.is_withdrawn or self.id.startswith("P"))


@dataclass(frozen=True, slots=True)
class OutlineGroup:
    week: int | None
    """None for a topic outside the weeks."""
    name: str
    items: Sequence[OutlineItem] = ()
    badge: Badge | None = None
    note: str = ""
    """Says when students get the unpublished items."""
    adding: Sequence[Button] = ()
    publishing: Sequence[Button] = ()
    is_guessed: bool = False
    """Some items are in this week only because their titles or topics name it."""


@dataclass(frozen=True, slots=True)
class Outline:
    weeks: Sequence[OutlineGroup]
    others: Sequence[OutlineGroup]
    next_week: int | None
    """The number for a new week. None if all are in use."""
    columns: Sequence[Column] = ()
    """Only `as_table` adds them, and the cells of the rows."""

    def as_table(self) -> Outline:
        weeks, others = ([*map(_with_cells, groups)] for groups in (self.weeks, self.others))
        return replace(self, weeks=weeks, others=others, columns=item_columns())

    def number_of(self, word: str) -> int:
        return week_meant(word, {each.week: each.name for each in self.weeks if each.week is not None})

    def week(self, number: int) -> OutlineGroup:
        """An empty week if there is none with this number."""
        found = (each for each in self.weeks if each.week == number)
        return next(found, OutlineGroup(number, Group(number, []).name, adding=_adding(number)))

    def number_for(self, title: str) -> int:
        """The number of a new week: that in its title if it is free. A repetition finds the same week."""
        numbers = {each.name: each.week for each in self.weeks if each.week is not None}
        if title in numbers:
            return numbers[title]
        named = week_in(PurePosixPath(title))
        return (
            self.next_number() if named is None or any(each.week == named for each in self.weeks) else named
        )

    def next_number(self) -> int:
        """Raises BadValue."""
        if self.next_week is None:
            raise BadValue(_("A course can have at most {count} weeks.", count=WEEKS_MAX))
        return self.next_week


def _with_cells(group: OutlineGroup) -> OutlineGroup:
    """If all rows have the state of their week, only its heading shows it."""
    badges = [group.badge, *(item.row.badge for item in group.items)]
    states = {badge and badge.words for badge in badges}
    rows = [replace(item.row, badge=None) if len(states) == 1 else item.row for item in group.items]
    items = [
        replace(item, row=with_cells(row, (item.kind, row.picture)))
        for item, row in zip(group.items, rows, strict=True)
    ]
    return replace(group, items=items)


def _free_number(weeks: Sequence[OutlineGroup]) -> int | None:
    used = {each.week or 0 for each in weeks}
    free = [number for number in range(1, WEEKS_MAX + 1) if number not in used]
    return min(max(used, default=0) + 1, free[-1]) if free else None


async def read_outline(chat: Chat) -> Outline:
    lms = chat.lms
    stored, waiting, materials, assignments = await asyncio.gather(
        lms.get_all(Week), lms.get_all(Scheduled), lms.get_all(Material), lms.get_all(Assignment)
    )
    weeks, scheduled = {each.number: each for each in stored}, {each.id: each for each in waiting}
    tasks, own = [each for each in assignments if not each.withdrawn], await own_work(chat)

    def item_of(each: Material | Assignment, heading: str) -> OutlineItem:
        if isinstance(each, Assignment):
            item = _task(chat, each, assignment_row(chat, each, own))
        elif each.id in scheduled:
            item = _scheduled(chat, scheduled[each.id], each.title, material_row(each, heading))
        else:
            item = _material(chat, each, material_row(each, heading))
        kind, icon = kind_of(each)
        return replace(item, kind=kind, row=replace(item.row, picture=icon))

    groups = groups_of(_with_scheduled(chat, materials, waiting), chat.calendar.now(), tasks)
    groups += [Group(number, []) for number in weeks.keys() - {group.week for group in groups}]
    ranked, others = {}, []
    for group in groups:
        name = group.name
        items = [item_of(each, name) for each in group.items]
        if group.week is None:
            others.append(OutlineGroup(None, name, items))
        else:
            week = weeks.get(group.week) or Week(number=group.week, position=group.week)
            is_guessed = any(item.placement.week is None for item in group.items)
            shown = _week(chat, week, week.title or name, items)
            ranked[week.position, week.number] = replace(shown, is_guessed=is_guessed)
    if ranked and (loose := [item_of(each, "") for each in tasks if week_of(each) is None]):
        others.append(OutlineGroup(None, _("Assignments without a week"), loose))
    ordered = [ranked[rank] for rank in sorted(ranked)]
    return Outline(ordered, others, _free_number(ordered))


async def store_guessed_weeks(chat: Chat, groups: Iterable[OutlineGroup]) -> None:
    """Students get the title and the position of a week only with items that the nodes know to be in it."""
    for group in groups:
        if group.is_guessed and group.week is not None:
            item_ids = [item.id for item in group.items[-WEEK_ITEMS_MAX:]]
            await chat.lms.post(
                f"{chat.request_id}-{week_id(group.week)}",
                NewWeekChange(week_id=week_id(group.week), item_ids=item_ids, kept_ids=item_ids),
            )


async def set_week_title(chat: Chat, week: int, title: str) -> None:
    await store_guessed_weeks(chat, [(await read_outline(chat)).week(week)])
    await chat.lms.post(chat.request_id, NewWeekChange(week_id=week_id(week), title=title))


async def add_week(chat: Chat, title: str) -> int:
    """Returns its number. Raises BadValue if another week has this title."""
    outline = await read_outline(chat)
    week = outline.number_for(title)
    is_used = any(each.name == title for each in outline.weeks)
    # A retry finds its own week, and gets the outcome of the write that has added it.
    if not is_used or any(each.title == title for each in await chat.lms.get_all(Week)):
        receipt = await chat.lms.post(chat.request_id, NewWeekChange(week_id=week_id(week), title=title))
        if not receipt.report.unchanged:
            return week
    raise BadValue(_("There is already a week “{title}”. Choose another title.", title=title))


def _with_scheduled(
    chat: Chat, materials: Sequence[Material], scheduled: Sequence[Scheduled]
) -> list[Material]:
    """Adds each scheduled material as it will be, so that it is sorted as it will be."""
    scheduled = [each for each in scheduled if not (each.material_id and each.awaits_week)]
    returning = {each.material_id for each in scheduled}
    coming = [
        Material(
            id=each.id,
            title=each.material.title,
            topic=each.material.topic,
            file=each.material.file,
            placement=each.placement,
            published_at=chat.calendar.now(),
        )
        for each in scheduled
        if each.material
    ]
    return [*(each for each in materials if each.id not in returning), *coming]


def _material(chat: Chat, material: Material, row: Row) -> OutlineItem:
    return OutlineItem(
        material.id,
        material.title,
        row,
        publication_buttons(chat, material.id, material.state),
        is_unpublished=material.state is PublicationState.UNPUBLISHED,
        is_visible=not material.withdrawn,
        is_withdrawn=material.state is PublicationState.WITHDRAWN,
    )


def _scheduled(chat: Chat, item: Scheduled, title: str, row: Row) -> OutlineItem:
    row = replace(row, button=button(row.title, "scheduled", item.id))
    if item.awaits_week:
        row = replace(row, badge=Badge(_("Unpublished"), Tone.DRAFT))
    elif item.stopped:
        row = replace(row, badge=Badge(_("On hold"), Tone.WARNING))
    elif item.at:
        row = replace(row, when=chat.calendar.when(item.delayed_until or item.at, _("opens")))
    state = PublicationState.UNPUBLISHED if item.awaits_week else PublicationState.SCHEDULED
    removal = button(_("Delete"), "scheduled", item.id, "cancel").dangerous
    buttons = [*publication_buttons(chat, item.id, state), removal]
    return OutlineItem(item.id, title, row, buttons, is_unpublished=item.awaits_week)


def _task(chat: Chat, task: Assignment, row: Row) -> OutlineItem:
    buttons = publication_buttons(chat, task.id, task.state)
    return OutlineItem(task.id, task.title, row, buttons, not task.is_published, task.has_opened)


def _adding(week: int) -> list[Button]:
    option = f"week={week_id(week)}"
    return [
        button(_("Add an assignment"), "newassignment", option),
        button(_("Add a quiz"), "newquiz", option),
    ]


def _week(chat: Chat, week: Week, name: str, items: Sequence[OutlineItem]) -> OutlineGroup:
    group, id_ = OutlineGroup(week.number, name, items, adding=_adding(week.number)), week_id(week.number)
    count, is_visible = sum(each.is_unpublished for each in items), any(each.is_visible for each in items)
    now = button(_("Publish now"), "publishweek", id_, "now")
    unpublishing = [unpublish_button(id_)] if any(each.is_published for each in items) else []
    buttons = [
        now,
        button(_("Reschedule"), "publishweek", id_),
        button(_("Unschedule"), "publishweek", id_, "no"),
        *unpublishing,
    ]
    if week.stopped:
        badge = Badge(_("On hold"), Tone.WARNING)
        return replace(group, badge=badge, note=why_week_stopped(), publishing=buttons)
    if week.publish_at:
        note = scheduled_note(chat, week.publish_at, items)
        badge = Badge(_("Scheduled"), Tone.NEW)
        items = [
            replace(item, row=replace(item.row, badge=badge)) if item.is_unpublished else item
            for item in items
        ]
        return replace(group, items=items, badge=badge, note=note, publishing=buttons)
    if not count:
        return replace(
            group, badge=Badge(_("Published"), Tone.GOOD) if is_visible else None, publishing=unpublishing
        )
    note = ngettext("Students do not see {count} item yet.", "Students do not see {count} items yet.", count)
    return replace(
        group,
        badge=Badge(_("Partly published"), Tone.WARNING)
        if is_visible
        else Badge(_("Unpublished"), Tone.DRAFT),
        note=note,
        publishing=[now.primary, button(_("Publish later"), "publishweek", id_), *unpublishing],
    )


def scheduled_note(chat: Chat, at: datetime, items: Sequence[OutlineItem]) -> str:
    """Says when the week is published, and what students see of it before."""
    if count := sum(each.is_visible for each in items):
        return ngettext(
            "Students already see this week with {count} item. The rest will be published {when}.",
            "Students already see this week with {count} items. The rest will be published {when}.",
            count,
            when=chat.calendar.due(at),
        )
    return hidden_until(chat, at)
