"""The hits of the search, as the chat and the page list them."""

import re
from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

from bot import arguments
from bot.arguments import spelling
from bot.arguments.titles import id_of
from bot.chat import Chat
from bot.client import PublicationState, SearchHit
from bot.commands.materials.overview import search_field
from bot.commands.routing import menu_button
from bot.core import phrases
from bot.core.blocks import Badge, Listing, Row
from bot.core.declarations.confirmation import Prepared
from bot.core.i18n import _, ngettext
from bot.core.messages import Reply
from bot.core.richtext import Text, quote
from bot.replies import ListPage, button, card, read_page
from bot.replies.passage_places import page_of, place_words, second_of
from bot.replies.publication import state_badge
from bot.replies.spots import AT, Spot
from documents.fences import BACKTICKS

_SPACE_OR_MARKUP = re.compile(rf"(?:\s|{BACKTICKS}+\w*)+")
_HEADING_CHARACTERS_MAX = 60

Result = spelling.Found[ListPage[SearchHit]]
"""It has one page, or none if nothing matches."""


class _Titled(NamedTuple):
    id: str
    title: str
    withdrawn: bool


async def search(chat: Chat, values: Prepared, words: str, page: int | None) -> Result:
    async def find(searched: str) -> list[ListPage[SearchHit]]:
        shown = await read_page(
            partial(chat.lms.get_part, SearchHit, words=searched), page, "materials", searched
        )
        return [shown] if shown.items else []

    return await spelling.search(chat, values, words, find)


def _badge(hit: SearchHit) -> Badge | None:
    if hit.unpublished:
        return state_badge(PublicationState.UNPUBLISHED)
    return state_badge(PublicationState.WITHDRAWN) if hit.withdrawn else None


def material_titled(words: str, result: Result) -> str:
    """The id of the only material with this whole title, or nothing. Such titles are the first hits."""
    hits = [hit for shown in result.items for hit in shown.items if is_in_material(hit)]
    return id_of(words, [_Titled(hit.item_id, hit.title, hit.withdrawn) for hit in hits])


def result_card(chat: Chat, typed: str, result: Result) -> Reply:
    words = phrases.shorten(result.words)
    if not result.items:
        headline = _("Nothing in the course matches “{words}”.", words=words)
        return card(headline, search_field(typed), buttons=[menu_button("materials")])
    (shown,) = result.items
    return shown.card(
        ngettext("{count} result for “{words}”", "{count} results for “{words}”", shown.total, words=words),
        search_field(result.words),
        *result.read_as,
        Listing(hit_rows(chat, shown.items, in_page=chat.incoming.draws_blocks)),
        buttons=result.as_typed,
    ).at("materials", words=typed)


def is_in_material(hit: SearchHit) -> bool:
    return arguments.is_item_id(hit.item_id, "M")


def hit_rows(chat: Chat, hits: Sequence[SearchHit], *, in_page: bool) -> list[Row]:
    """Outside a page, the buttons stand below the list. So those of an item's further hits say where."""
    rows, labels = [], set()
    for hit in hits:
        title, where = _title(hit), _where(hit)
        offered = title, ", ".join([title, *where[-1:]]), f"{title} ({hit.id})"
        label = next(label for label in offered if label not in labels)
        labels.add(label)
        row = Row(
            title,
            [_kind(hit), *where],
            when=chat.calendar.day(hit.written_at) if hit.written_at else None,
            badge=_badge(hit),
            body=_passage(hit),
            button=button(label, *_call(hit, in_page=in_page)),
        )
        rows.append(row)
    return rows


def _title(hit: SearchHit) -> str:
    match hit.item_id[0]:
        case "N":
            return _("Announcement")
        case "S":
            return _("Feedback on {assignment}", assignment=hit.title)
    return phrases.item_label(hit.item_id, hit.title)


def _kind(hit: SearchHit) -> str:
    return {"A": _("Assignment"), "Q": _("Reply in a thread") if hit.post else _("Question")}.get(
        hit.item_id[0], ""
    )


def _where(hit: SearchHit) -> list[str]:
    heading = "" if hit.heading == hit.title else phrases.shorten(hit.heading, _HEADING_CHARACTERS_MAX)
    return [part for part in (hit.file_name, heading, place_words(hit.place)) if part]


def _call(hit: SearchHit, *, in_page: bool) -> tuple[str, ...]:
    """The command that opens the hit, and its words."""
    match hit.item_id[0]:
        case "N":
            return "announcements", hit.item_id
        case "S":
            return ("grades", hit.counts_for) if hit.counts_for else ("submissions", hit.item_id)
        case "Q":
            return "questions", hit.item_id, f"{AT.name}={hit.post}"
    command = "materials" if is_in_material(hit) else "assignments"
    if not (hit.marks or hit.position or hit.file_number):  # only the title matches
        return command, hit.item_id
    spot = Spot(hit.file_number or None, page_of(hit.place), second_of(hit.place), hit.position)
    return command, hit.item_id, f"{AT.name}={spot.in_address if in_page else spot}"


def _passage(hit: SearchHit) -> Text | None:
    """The passage on one line, with its matching words highlighted."""

    def up_to(end: int) -> str:
        return "…" * hit.cut_before + _SPACE_OR_MARKUP.sub(" ", hit.passage[:end]).lstrip()

    text = up_to(len(hit.passage)).rstrip()
    marks = [(len(up_to(mark.start)), len(up_to(mark.end))) for mark in hit.marks]
    shown_marks = tuple((start, end) for start, end in marks if start < end)
    return quote(text + "…" * hit.cut_after, marks=shown_marks) if text else None
