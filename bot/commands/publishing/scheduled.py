"""/scheduled: the materials and announcements that are published later."""

from dataclasses import replace
from datetime import datetime
from typing import TypedDict

from bot import arguments
from bot.arguments.sections import describe_sections
from bot.chat import Chat
from bot.client import Event, NewScheduleChange, PublicationState, Scheduled
from bot.commands.assignments.student_view import PREVIEW, preview_button, preview_material
from bot.commands.materials.replacement import replace_button
from bot.commands.materials.scheduled_cards import (
    LONG_AGO,
    is_part_of_hidden_week,
    scheduled_card,
    when_published,
)
from bot.commands.publishing import router
from bot.commands.publishing.publishing import PublishArgs, preview_publishing, publish
from bot.commands.routing import Notice, menu_button
from bot.content.files.hidden_parts import removed_from_stored
from bot.content.reading.display import material_document
from bot.core.blocks import Badge, Listing, Row, Tone, facts
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg
from bot.core.declarations.confirmation import Card, Confirmation
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.roles import STAFF
from bot.core.i18n import N_, _, ngettext, words_in_all_languages
from bot.core.messages import Reply
from bot.core.richtext import Content, quote
from bot.replies import PAGE, button, card, download_file, paginate, saved_card
from bot.replies.publication import may_publish, state_badge, unpublish_button
from bot.replies.scheduled import scheduled_label, why_stopped
from bot.settings.kinds import OPENING_TIME
from bot.settings.materials import MATERIAL_SETTINGS, Publication
from protos import lms_pb2 as lms

NOW, CANCEL = "now", "cancel"
_WORDS = {
    **dict.fromkeys(words_in_all_languages(N_("now")), NOW),
    **dict.fromkeys(words_in_all_languages(N_("cancel")), CANCEL),
}


def _change_arg(calendar: Calendar) -> Arg:
    def parse(words: str) -> str | datetime:
        return _WORDS.get(words.strip().lower()) or calendar.parse_opening(words)

    return DateArg(
        "change",
        N_("When is it published? Type a date, now or cancel."),
        parse=parse,
        required=False,
        calendar=calendar,
        input=Input(Kind.LINE, time=OPENING_TIME),
    )


class ScheduledArgs(TypedDict):
    page: int | None
    preview: bool | None
    item: str | None
    change: datetime | str | None


def _as_publish(item_id: str) -> PublishArgs:
    return {"item": item_id, "question": None, "faq": None, "notify": None}


async def preview_scheduled(chat: Chat, values: ScheduledArgs) -> Card | Reply | None:
    if values["item"] is None or values["change"] not in {NOW, CANCEL}:
        return None
    if values["change"] == NOW:
        return await preview_publishing(chat, _as_publish(values["item"]))
    label = scheduled_label(await chat.lms.get(Scheduled, values["item"]))
    return card(_("Delete {item}?", item=label)).dangerous


@router.command(
    "scheduled",
    N_("list, move or cancel what is published later"),
    "/scheduled P1 mon 9:00",
    STAFF,
    PAGE,
    PREVIEW,
    Arg("item", N_("Which one?"), parse=arguments.item_id("P"), required=False),
    _change_arg,
    confirm=Confirmation(preview_scheduled, when=N_("Asks before it publishes or deletes.")),
    lists=("scheduled",),
    label=N_("Scheduled"),
    only_shows=lambda chat, values: values["change"] is None,
)
async def scheduled(chat: Chat, values: ScheduledArgs) -> Reply:
    id_, change = values["item"], values["change"]
    if id_ is None:
        return await _list(chat, values["page"])
    if change is None and values["preview"]:
        return await preview_material(chat, await chat.lms.get(Scheduled, id_), values["page"])
    if change is None:
        return await _show(chat, await chat.lms.get(Scheduled, id_))
    if change == NOW:
        return await publish(chat, _as_publish(id_))
    at = change if isinstance(change, datetime) else None
    receipt = await chat.lms.post(chat.request_id, NewScheduleChange(scheduled_id=id_, at=at))
    if at:
        return scheduled_card(chat, receipt)
    headline = _("Deleted {item}", item=scheduled_label(receipt.item))
    return saved_card(receipt, headline, buttons=[menu_button("scheduled")])


async def _list(chat: Chat, page: int | None) -> Reply:
    items = [each for each in await chat.lms.get_all(Scheduled) if not is_part_of_hidden_week(each)]
    if not items:
        return card(
            _("Nothing is scheduled."),
            _("Add at= with a date to /upload or /announce, or send a whole term with /sync."),
            buttons=[menu_button("materials")],
        )
    shown = paginate(sorted(items, key=lambda each: each.at or LONG_AGO), page, "scheduled")
    return shown.card(
        ngettext("{count} scheduled item", "{count} scheduled items", len(items)),
        Listing([_row(each, chat.calendar) for each in shown.items]),
    )


def _row(item: Scheduled, calendar: Calendar) -> Row:
    row = Row(scheduled_label(item), button=button(scheduled_label(item), "scheduled", item.id))
    if item.awaits_week:
        return replace(row, badge=state_badge(PublicationState.UNPUBLISHED))
    return replace(
        row,
        when=calendar.when(item.delayed_until or item.at) if item.at else None,
        badge=Badge(_("On hold"), Tone.WARNING) if item.stopped else None,
    )


async def _show(chat: Chat, item: Scheduled) -> Reply:
    details: list[Content] = []
    if item.announcement:
        details += describe_sections(item.announcement.sections)
        details.append(quote(item.announcement.text))
    if item.material:
        details.append(facts(*MATERIAL_SETTINGS.facts(Publication(item.material), chat.calendar)))
        if item.material.captions:
            details.append(_("Captions: {file}", file=item.material.captions.name))
        details += [_("The tutor does not use it.")] if item.material.unquotable else []
        details += await removed_from_stored(chat, item.id, item.material.file)
    shown = card(
        scheduled_label(item),
        *when_published(chat, item),
        *details,
        _("To publish it apart from its week, reply with a date.")
        if is_part_of_hidden_week(item)
        else _("To publish it later, reply with a date.")
        if item.awaits_week
        else _("To move it, reply with the new date."),
        buttons=[
            *([preview_button("scheduled", item.id)] if item.material else []),
            button(_("Publish now"), "publish", item.id),
            *([replace_button(item.id)] if item.material and may_publish(chat, item.id) else []),
            *([] if item.item_id else [button(_("Delete"), "scheduled", item.id, CANCEL).dangerous]),
            menu_button("week" if is_part_of_hidden_week(item) else "scheduled"),
            *([] if item.awaits_week else [unpublish_button(item.id)]),
        ],
        files=[await download_file(chat, item.id, item.material.file)] if item.material else [],
        document=material_document(item),
    )
    return replace(shown, on_reply=f"scheduled:{item.id}")


@router.notification(Scheduled, lms.EVENT_KIND_SCHEDULED_STOPPED)
def stopped(event: Event, item: Scheduled, calendar: Calendar) -> Notice | None:
    if not item.stopped:
        return None
    headline = _("{item} was not published", item=scheduled_label(item))
    return Notice(headline, why_stopped(item), button(scheduled_label(item), "scheduled", item.id))
