"""Notifications about materials."""

from collections.abc import Sequence

from bot.client import (
    Event,
    Material,
    MaterialsWithHiddenParts,
)
from bot.commands.materials import router
from bot.commands.routing import Notice, menu_button
from bot.core.blocks import Listing, Row
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.phrases import and_more, quoted
from bot.core.richtext import lines
from bot.replies.notices import open_item_button
from protos import lms_pb2 as lms

TITLES_MAX = 10


@router.notification(Material, lms.EVENT_KIND_MATERIAL_PUBLISHED)
def published(event: Event, material: Material, calendar: Calendar) -> Notice:
    headline = _("New material {material}", material=quoted(material.title))
    return Notice(headline, "", open_item_button("materials", material.id, material.title))


def many_published(materials: Sequence[Material]) -> Notice:
    """Returns one notification for many materials. A title that several files have is listed once."""
    headline = ngettext("{count} new material", "{count} new materials", len(materials))
    rows = [Row(title) for title in dict.fromkeys(each.title for each in materials)]
    details = lines(Listing(rows[:TITLES_MAX]), *and_more(len(rows) - TITLES_MAX))
    return Notice(headline, details, menu_button("materials"))


@router.notification(Material, lms.EVENT_KIND_MATERIAL_WITHDRAWN)
def withdrawn(event: Event, material: Material, calendar: Calendar) -> Notice:
    return Notice(_("{material} was withdrawn", material=quoted(material.title)))


@router.notification(MaterialsWithHiddenParts, lms.EVENT_KIND_HIDDEN_PARTS_FOUND)
def hidden_parts_found(event: Event, found: MaterialsWithHiddenParts, calendar: Calendar) -> Notice:
    headline = ngettext(
        "{count} material has comments, solutions or hidden cells",
        "{count} materials have comments, solutions or hidden cells",
        found.count,
    )
    advice = _(
        "Students and the tutor no longer get these parts. Students may have read them before the upgrade. "
        "Open a material to see what is removed. Office files and e-books keep these parts in the download, "
        "so replace those."
    )
    titles = Listing([Row(title) for title in found.titles])
    return Notice(headline, lines(advice, titles, *and_more(found.count - len(found.titles))))


@router.notification(Material, lms.EVENT_KIND_MATERIAL_UPDATED)
def updated(event: Event, material: Material, calendar: Calendar) -> Notice:
    headline = _("{material} was updated", material=quoted(material.title))
    return Notice(headline, "", open_item_button("materials", material.id, material.title))
