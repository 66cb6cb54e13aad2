"""The steps for announcements. One whose time has passed is not sent late, and one that was sent stays."""

from collections.abc import Sequence

from bot.client import (
    Announcement,
    LmsClient,
    NewAnnouncement,
    NewScheduledAnnouncement,
    PublicationState,
    Scheduled,
)
from bot.content.course_folder.contents import TimedAnnouncement
from bot.content.course_folder.lines import Line, Section, Step
from bot.content.course_folder.origins import Entry, Item, Settings, digest, opening, state_setting
from bot.content.course_folder.plan_schedule import cancellation, cancelled_items, describe_move
from bot.content.course_folder.plan_states import add_with_state, state_change
from bot.content.course_folder.steps import Plan, overwritten
from bot.core.i18n import N_, _
from bot.replies.scheduled import name_of

_LABELS = {"text": N_("Text"), "sections": N_("Sections"), "at": N_("Time")}


def _settings(timed: TimedAnnouncement) -> Settings:
    return {
        "text": _text_digest(timed.content.text),
        "sections": digest(sorted(map(str.casefold, timed.content.sections))),
        "at": opening(timed.at),
    }


def _text_digest(text: str) -> str:
    return digest(text.strip().splitlines())


async def plan_announcements(plan: Plan, scheduled: Sequence[Scheduled]) -> None:
    now = plan.calendar.now()
    items = [
        _item(plan, each.id, TimedAnnouncement(each.at, each.announcement, published=not each.awaits_week))
        for each in scheduled
        if each.announcement and each.at
    ]
    items += cancelled_items(plan, scheduled, with_setting="text")
    pairs, missing = await plan.match(await _unsent(plan, items), items)
    for entry, item in pairs:
        if item is None or item.value is None:
            await _create(plan, entry)
        elif item.value.at > now:
            await _change(plan, entry, item)
    for item in missing:
        if item.value.at > now:
            await plan.add(cancellation(plan, item, item.id, f"{item.id}: {item.name}"))


async def _unsent(plan: Plan, items: Sequence[Item[TimedAnnouncement]]) -> list[Entry[TimedAnnouncement]]:
    """The entries that are still to come and were not sent early, or that the chat put off or cancelled."""
    entries = list(map(_entry, plan.contents.announcements))
    sent = await plan.lms.get_all(Announcement) if entries else []
    sent_origins = [plan.origins[each.id] for each in sent if each.id in plan.origins]
    sent_entries = {origin.settings for origin in sent_origins}
    sent_times = {origin.path for origin in sent_origins}
    sent_texts = {_text_digest(each.text) for each in sent}
    waiting_times = {item.origin.path for item in items if item.origin}
    unsent = []
    for entry in entries:
        is_ahead = entry.value.at > plan.calendar.now()
        same = next((each for each in sent if _text_digest(each.text) == entry.content), None)
        if same and entry.published is not None and entry.path not in waiting_times:
            await _change_sent(plan, entry, same)
        elif entry.origin("").settings in sent_entries:
            if is_ahead:
                plan.remarks.append(
                    Line(Section.KEPT, name_of(entry.value.content), [_("It was sent early.")])
                )
        elif is_ahead or entry.path in waiting_times:
            unsent.append(entry)
        elif (
            entry.published is not False and entry.path not in sent_times and entry.content not in sent_texts
        ):
            _too_late(plan, entry)
    return unsent


async def _change_sent(plan: Plan, entry: Entry[TimedAnnouncement], sent: Announcement) -> None:
    """Only its state follows the folder."""
    item = _item(plan, sent.id, entry.value)
    state = PublicationState.UNPUBLISHED if sent.unpublished else PublicationState.PUBLISHED
    if change := state_change(plan, entry, item, state, entry.value.at):
        await add_with_state(plan, change, _only_origin(plan, entry, item))
    else:
        plan.remember(entry.origin(sent.id))


def _only_origin(plan: Plan, entry: Entry[TimedAnnouncement], item: Item[TimedAnnouncement]) -> Step:
    return Step(Section.CHANGE, item.name, (), entry.key, run=lambda lms, _id: _record(lms, entry, item.id))


def _too_late(plan: Plan, entry: Entry[TimedAnnouncement]) -> None:
    plan.screening.leave_out(entry.key, _("The time of this announcement has passed."))


def _entry(new: TimedAnnouncement) -> Entry[TimedAnnouncement]:
    settings = {**_settings(new), **state_setting(new.published)}
    return Entry(
        value=new, key=new.place, path=settings["at"], title="", content=settings["text"], settings=settings
    )


def _item(plan: Plan, scheduled_id: str, old: TimedAnnouncement) -> Item[TimedAnnouncement]:
    return Item(
        value=old,
        id=scheduled_id,
        origin=plan.origins.get(scheduled_id),
        name=name_of(old.content),
        title="",
        content=_text_digest(old.content.text),
        settings=_settings(old),
    )


async def _create(plan: Plan, entry: Entry[TimedAnnouncement]) -> None:
    if entry.published is False:
        plan.screening.leave_out(entry.key, _("It is marked as unpublished."))
    else:
        await _schedule(plan, entry, entry.value, "", [plan.calendar.absolute(entry.value.at)])


async def _change_state(plan: Plan, entry: Entry[TimedAnnouncement], item: Item[TimedAnnouncement]) -> bool:
    """Returns whether it is or was unpublished. Other changes wait until it is scheduled again."""
    state = PublicationState.SCHEDULED if item.value.published else PublicationState.UNPUBLISHED
    change = state_change(plan, entry, item, state, entry.value.at)
    if change and change.hides:
        await add_with_state(plan, change, _only_origin(plan, entry, item))
    elif change:
        await _schedule(plan, entry, entry.value, item.id, [plan.calendar.absolute(entry.value.at)])
    return bool(change) or not item.value.published


async def _record(lms: LmsClient, entry: Entry[TimedAnnouncement], item_id: str) -> None:
    await lms.record_sync([entry.origin(item_id)])


async def _change(plan: Plan, entry: Entry[TimedAnnouncement], item: Item[TimedAnnouncement]) -> None:
    if await _change_state(plan, entry, item):
        return
    new, old, differences = entry.value, item.value, plan.compare(entry, item)
    plan.keep(item.name, (_LABELS[name] for name in differences.from_chat))
    changed = differences.from_folder
    if not changed:
        plan.remember(entry.origin(item.id))
        return
    content = NewAnnouncement(
        text=(new if "text" in changed else old).content.text,
        sections=(new if "sections" in changed else old).content.sections,
    )
    details = [_("new content")] if content != old.content else []
    details += [describe_move(plan, old.at, new.at)] if "at" in changed else []
    details += overwritten(_LABELS[name] for name in differences.from_both)
    await _schedule(
        plan, entry, TimedAnnouncement(new.at if "at" in changed else old.at, content), item.id, details
    )


async def _schedule(
    plan: Plan,
    entry: Entry[TimedAnnouncement],
    new: TimedAnnouncement,
    scheduled_id: str,
    details: Sequence[str],
) -> None:
    """`scheduled_id` is empty for a new announcement."""
    if new.at <= plan.calendar.now():
        _too_late(plan, entry)
        return

    async def post(lms: LmsClient, request_id: str) -> str:
        receipt = await lms.post(
            request_id,
            NewScheduledAnnouncement(at=new.at, announcement=new.content, scheduled_id=scheduled_id),
        )
        return receipt.item.id

    async def preview(request_id: str) -> None:
        await post(plan.lms.previewing, request_id)

    async def run(lms: LmsClient, request_id: str) -> None:
        await _record(lms, entry, await post(lms, request_id))

    section = Section.CHANGE if scheduled_id else Section.SCHEDULE
    await plan.add(Step(section, name_of(new.content), details, entry.key, run=run), preview)
