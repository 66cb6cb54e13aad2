"""The actions with which staff arrange the weeks in the place Materials."""

from dataclasses import dataclass, replace
from typing import Annotated

from bot import arguments
from bot.chat import Chat
from bot.client import (
    Assignment,
    Material,
    NewMaterialVersion,
    NewScheduledMaterial,
    NewWeekChange,
    NewWeekOrder,
    Scheduled,
)
from bot.client.coursework import assignment_change
from bot.client.weeks import week_id
from bot.commands.materials.outline import add_week, read_outline, set_week_title, store_guessed_weeks
from bot.commands.places import router
from bot.core.bad_values import BadValue
from bot.core.declarations.actions import Nothing
from bot.core.declarations.roles import MAY_PUBLISH
from bot.core.i18n import _
from bot.settings.materials import content_of
from protos.limits import TITLE_CHARACTERS_MAX, WEEKS_MAX

WeekNumber = Annotated[int, range(WEEKS_MAX + 1)]
_title = arguments.bounded(TITLE_CHARACTERS_MAX)


@dataclass(frozen=True, slots=True)
class WeekTitle:
    week: WeekNumber | None
    """None adds a week."""
    title: str


@dataclass(frozen=True, slots=True)
class OneWeek:
    week: WeekNumber


@dataclass(frozen=True, slots=True)
class WeekOrder:
    weeks: tuple[WeekNumber, ...]


@dataclass(frozen=True, slots=True)
class WeekItems:
    week: WeekNumber
    items: tuple[str, ...]
    """They become the last items of the week."""


@dataclass(frozen=True, slots=True)
class ItemTitle:
    item: Annotated[str, arguments.item_id("M", "P", "A")]
    title: str


@router.action("name_week", MAY_PUBLISH)
async def name_week(chat: Chat, request: WeekTitle) -> OneWeek:
    title = _title(request.title)
    if request.week is None:
        return OneWeek(await add_week(chat, title))
    await set_week_title(chat, request.week, title)
    return OneWeek(request.week)


@router.action("delete_week", MAY_PUBLISH)
async def delete_week(chat: Chat, request: OneWeek) -> Nothing:
    await chat.lms.post(chat.request_id, NewWeekChange(week_id=week_id(request.week), delete=True))
    return Nothing()


@router.action("order_weeks", MAY_PUBLISH)
async def order_weeks(chat: Chat, request: WeekOrder) -> Nothing:
    await store_guessed_weeks(chat, (await read_outline(chat)).weeks)
    await chat.lms.post(chat.request_id, NewWeekOrder(week_ids=[week_id(each) for each in request.weeks]))
    return Nothing()


@router.action("put_in_week", MAY_PUBLISH)
async def put_in_week(chat: Chat, request: WeekItems) -> Nothing:
    shown = {each.id for each in (await read_outline(chat)).week(request.week).items}
    kept = [each for each in request.items if each in shown]
    change = NewWeekChange(week_id=week_id(request.week), item_ids=request.items, kept_ids=kept)
    await chat.lms.post(chat.request_id, change)
    return Nothing()


@router.action("rename_item", MAY_PUBLISH)
async def rename_item(chat: Chat, request: ItemTitle) -> Nothing:
    """Saves the item as it is now with the new title, so there is no effect to confirm. A repetition finds
    that title, and writes nothing."""
    rename = {"M": _rename_material, "P": _rename_scheduled, "A": _rename_assignment}[request.item[0]]
    weeks = (await read_outline(chat)).weeks
    own_week = [week for week in weeks if any(item.id == request.item for item in week.items)]
    await store_guessed_weeks(chat.unconfirmed(), own_week)
    await rename(chat.unconfirmed(), request.item, _title(request.title))
    return Nothing()


async def _rename_material(chat: Chat, item_id: str, title: str) -> None:
    old = await chat.lms.get(Material, item_id)
    if old.file and old.title != title:
        await chat.lms.upload_again(item_id, old.file)
        new = replace(content_of(old), title=title, silent=True)
        await chat.lms.post(chat.request_id, NewMaterialVersion(material_id=item_id, material=new))


async def _rename_scheduled(chat: Chat, item_id: str, title: str) -> None:
    old = await chat.lms.get(Scheduled, item_id)
    if old.stopped:  # Its time has passed, so saving it could publish it.
        raise BadValue(_("It is on hold. Open it and give it a new date before you rename it."))
    if old.material and old.at and old.material.title != title:
        await chat.lms.upload_again(item_id, old.material.file)
        new = replace(old.material, title=title)
        if old.awaits_week:
            await chat.lms.post(chat.request_id, NewScheduledMaterial(material=new, scheduled_id=item_id))
        else:
            await chat.lms.post(
                chat.request_id, NewScheduledMaterial(at=old.at, material=new, scheduled_id=item_id)
            )


async def _rename_assignment(chat: Chat, item_id: str, title: str) -> None:
    old = await chat.lms.get(Assignment, item_id)
    if old.title != title:
        await chat.lms.change_assignment(
            chat.request_id, assignment_change(old.id, old.version, replace(old.content, title=title))
        )
