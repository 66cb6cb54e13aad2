"""What the cards and results of /publish and /unpublish say about the items."""

from bot.client import PublicationResult, PublicationState
from bot.commands.publishing.items import Target
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.i18n import _, ngettext
from bot.core.richtext import Content

TITLES_SHOWN = 20


def listed(target: Target, result: PublicationResult) -> list[Content]:
    """The items of a week whose state changes."""
    rows = [Row(each.title) for each in result.changes if target.is_week and each.item_id != target.id]
    return [Listing(rows[:TITLES_SHOWN]), *phrases.and_more(len(rows) - TITLES_SHOWN)] if rows else []


def _was_visible(result: PublicationResult) -> bool:
    return any(each.before is PublicationState.PUBLISHED for each in result.changes)


def what_students_lose(target: Target, result: PublicationResult) -> str:
    if not _was_visible(result):
        return _("It stays unpublished until you publish it.")
    if any(each.item_id.startswith("A") for each in result.changes):
        return _("Students no longer see it, and cannot hand in. Their work is kept. Nobody is notified.")
    return _("Students no longer see it, and the tutor no longer uses it. Nobody is notified.")


def opened_line(target: Target, result: PublicationResult) -> list[str]:
    """Says how far it has spread. The nodes know only of readings in the chat, and of saved work."""
    if not _was_visible(result):
        return []
    if not result.opened:
        return [_("Students may have read it already.")]
    return [
        ngettext(
            "At least {count} student had already opened it.",
            "At least {count} students had already opened it.",
            result.opened,
        )
    ]
