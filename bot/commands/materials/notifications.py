"""Notifications about materials."""

from __future__ import annotations

from bot.client import (
    Event,
    Material,
    MaterialsWithHiddenParts,
)
from bot.commands.materials import router
from bot.commands.routing import Notice
from bot.core.blocks import Listing, Row
from bot.core.dates import Calendar
from bot.core.i18n import _, ngettext
from bot.core.phrases import and_more, quoted
from bot.core.richtext import lines
from bot.replies.notices import open_item_button
from protos import lms_pb2 as lms


@router.notification(Material, lms.EVENT_KIND_MATERIAL_PUBLISHED)
def published(event: Event, material: Material, calendar: Calendar) -> Notice:
    headline = _("New material {material}", material=quoted(material.title))
    return Notice(headline, "", open_item_button("materials", material.id, material.title))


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
