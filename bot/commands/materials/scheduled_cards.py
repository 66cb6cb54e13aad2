"""What staff read about the time at which a scheduled item is published."""

from datetime import UTC, datetime

from bot.chat import Chat
from bot.client import Receipt, Scheduled
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.replies import button, saved_card
from bot.replies.publication import only_for_staff
from bot.replies.scheduled import scheduled_label, waits_for_week, why_stopped

LONG_AGO = datetime(2000, 1, 1, tzinfo=UTC)
"""Means now, also in a retry and on a node whose clock is behind."""


def scheduled_card(
    chat: Chat, receipt: Receipt[Scheduled], *details: str, is_replaced: bool = False
) -> Reply:
    item, label = receipt.item, scheduled_label(receipt.item)
    return saved_card(
        receipt,
        _("Updated {item}", item=label) if is_replaced else _("Scheduled {item}", item=label),
        *when_published(chat, item),
        *details,
        buttons=[button(phrases.open_item(item.id), "scheduled", item.id), menu_button("scheduled")],
    )


def when_published(chat: Chat, item: Scheduled) -> list[str]:
    if item.awaits_week:
        return [waits_for_week() if is_part_of_hidden_week(item) else only_for_staff()]
    if item.stopped:
        return [why_stopped(item)]
    at = item.delayed_until or item.at
    if at is None or at <= chat.calendar.now():
        return []
    details = [_("It will be published {when}. Until then, only staff see it.", when=chat.calendar.due(at))]
    if item.delayed_until:
        details += [
            _("This is a little later than you chose, so that last-minute submissions arrive first."),
            _(
                "Only a material that is named like a solution also waits for extensions and the cut-off. "
                "Without a cut-off, students can still hand in after it appears."
            ),
        ]
    return details


def is_part_of_hidden_week(item: Scheduled) -> bool:
    return item.awaits_week and item.placement.week is not None
