"""Words for an item that waits for its time or its week."""

from bot.client import NewAnnouncement, NewMaterial, Scheduled
from bot.core import phrases
from bot.core.i18n import _


def name_of(content: NewMaterial | NewAnnouncement | None) -> str:
    if isinstance(content, NewAnnouncement):
        return _("Announcement “{text}”", text=phrases.shorten(" ".join(content.text.split())))
    return content.title if content else ""


def waits_for_week() -> str:
    return _("Students see it when you publish its week.")


def scheduled_label(item: Scheduled) -> str:
    return phrases.item_label(item.id, item.title or name_of(item.material or item.announcement))
