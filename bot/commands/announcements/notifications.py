"""Notifications with announcements."""

from bot.arguments.sections import listed
from bot.client import Announcement, Event
from bot.commands.announcements import router
from bot.commands.routing import Notice
from bot.core.dates import Calendar
from bot.core.i18n import _
from bot.core.phrases import item_label
from bot.core.richtext import quote
from bot.replies.notices import new_sentences, open_item_button
from protos import lms_pb2 as lms


@router.notification(Announcement, lms.EVENT_KIND_ANNOUNCEMENT, lms.EVENT_KIND_ANNOUNCEMENT_EDITED)
def announced(event: Event, announcement: Announcement, calendar: Calendar) -> Notice:
    if event.kind == lms.EVENT_KIND_ANNOUNCEMENT:
        headline = _("Announcement by {author}", author=announcement.author)
        if announcement.recipients:
            headline = _("Message from {author}", author=announcement.author)
        elif announcement.sections:
            headline = _(
                "Announcement by {author} for {sections}",
                author=announcement.author,
                sections=listed(announcement.sections),
            )
        return Notice(headline, quote(announcement.text))
    headline = _(
        "{announcement} by {author} was corrected",
        announcement=item_label(announcement.id, announcement.text),
        author=announcement.author,
    )
    words = new_sentences(event, announcement.edits, announcement.text)
    return Notice(headline, words, open_item_button("announcements", announcement.id))
