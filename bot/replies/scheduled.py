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


def why_stopped(item: Scheduled) -> str:
    if item.awaited_id:
        return _(
            "It is on hold, because it may be a solution, and somebody could still hand in {assignment}. "
            "Publish it now, or give it a new date.",
            assignment=phrases.item_label(item.awaited_id),
        )
    if item.is_due_before:
        return _(
            "It is on hold, because it would be due before students get it. Change its due date, and "
            "publish it."
        )
    if item.needs_approval:
        return _("It is on hold, because it may give away a secret. Choose “Publish now” to see why.")
    return _(
        "It is on hold, because {author} lost the right to publish it. An instructor can publish, move or "
        "delete it.",
        author=item.author,
    )


def why_week_stopped() -> str:
    return _(
        "It is on hold, because an assignment would already be due or may give away a secret, or the person "
        "who scheduled it has lost the permission. Publish it again to see why."
    )
