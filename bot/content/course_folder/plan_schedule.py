"""What the steps for scheduled materials and announcements share."""

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from bot.client import NewScheduleChange, Scheduled
from bot.content.course_folder.lines import Step
from bot.content.course_folder.origins import Item, remembered
from bot.content.course_folder.steps import Plan, posting, section_of_missing
from bot.core.i18n import _


def cancelled_items(plan: Plan, scheduled: Sequence[Scheduled], *, with_setting: str) -> list[Item[Any]]:
    """Only the origin remains of a cancelled item. Its settings tell a material from an announcement."""
    waiting = {each.id for each in scheduled}
    return [
        Item(
            value=None,
            id=id_,
            origin=origin,
            name=origin.path,
            title="",
            content=origin.content,
            settings=remembered(origin),
            withdrawn=True,
        )
        for id_, origin in plan.origins.items()
        if id_.startswith("P") and id_ not in waiting and with_setting in remembered(origin)
    ]


def cancellation(plan: Plan, item: Item[Any], scheduled_id: str, name: str) -> Step:
    cancel = posting(NewScheduleChange(scheduled_id=scheduled_id, at=None))
    return Step(
        section_of_missing(item), name, [plan.calendar.absolute(item.value.at)], scheduled_id, run=cancel
    )


def describe_move(plan: Plan, before: datetime | None, after: datetime | None) -> str:
    """`before` is None if the item is published."""
    new = plan.calendar.absolute(after) if after else _("immediately")
    return f"{plan.calendar.absolute(before)} → {new}" if before else new
