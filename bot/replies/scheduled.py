"""The name of a material or an announcement that waits for its time."""

from __future__ import annotations

from bot.client import NewAnnouncement, NewMaterial
from bot.core import phrases
from bot.core.i18n import _


def name_of(content: NewMaterial | NewAnnouncement | None) -> str:
    if isinstance(content, NewAnnouncement):
        return _("Announcement “{text}”", text=phrases.shorten(" ".join(content.text.split())))
    return content.title if content else ""
