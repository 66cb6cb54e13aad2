"""The items that /publish and /unpublish act on."""

import asyncio
from dataclasses import dataclass

from bot.chat import Chat
from bot.client import Announcement, Assignment, ListSlice, Material, Scheduled
from bot.client.weeks import week_id
from bot.commands.materials.outline import OutlineGroup, read_outline
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Choice
from bot.core.dialogs.questions import CHOICES_MAX
from bot.core.i18n import _
from bot.core.messages import Button
from bot.replies import button
from bot.replies.publication import may_publish
from bot.replies.scheduled import scheduled_label

_OPENED_BY = {"A": "assignments", "M": "materials", "N": "announcements", "P": "scheduled", "W": "week"}


@dataclass(frozen=True, slots=True)
class Target:
    id: str
    label: str
    guessed: OutlineGroup | None = None
    """A week that has items only because their titles or topics name it. The nodes do not know those."""

    @property
    def is_week(self) -> bool:
        return self.id.startswith("W")

    @property
    def button(self) -> Button:
        label = _("Open the week") if self.is_week else _("Open {item}", item=self.label)
        return button(label, _OPENED_BY[self.id[0]], self.id)


async def target_of(chat: Chat, word: str) -> Target:
    """`word` is an id, or the number of a week. Raises BadValue."""
    if word.startswith("Q"):
        raise BadValue(_("To take a question out of the FAQ, type: /publish {id} faq=no", id=word))
    if word.startswith("P"):
        # A repeated request finds it no longer, because it has got another id.
        found = (each for each in await chat.lms.get_all(Scheduled) if each.id == word)
        return Target(word, next(map(scheduled_label, found), word))
    if word[0] in "AMN":
        return Target(word, phrases.item_label(word))
    outline = await read_outline(chat)
    week = outline.week(number := outline.number_of(word))
    if week not in outline.weeks:
        raise BadValue(_("There is no week {number}.", number=number))
    return Target(week_id(number), phrases.quoted(week.name), week if week.is_guessed else None)


async def published_items(chat: Chat, values: object) -> list[Choice]:
    """Raises BadValue if there are none."""
    if found := [choice for choice, is_published in await _choices(chat) if is_published]:
        return found
    raise BadValue(_("Nothing is published."))


async def hidden_items(chat: Chat) -> list[Choice]:
    """What is unpublished, scheduled or withdrawn."""
    new = [
        Choice(each.id, scheduled_label(each), chat.calendar.now() if each.awaits_week else each.at)
        for each in await chat.lms.get_all(Scheduled)
        if not (each.material_id or each.item_id) and may_publish(chat, "N" if each.announcement else "M")
    ]
    return [*(choice for choice, is_published in await _choices(chat) if not is_published), *new]


async def _choices(chat: Chat) -> list[tuple[Choice, bool]]:
    """The items that the user may publish, and whether each is published."""
    assignments, materials, announcements = await asyncio.gather(
        chat.lms.get_all(Assignment, without_counts=True),
        chat.lms.get_all(Material),
        chat.lms.get_part(Announcement, ListSlice(0, CHOICES_MAX, newest_first=True)),
    )
    found = [
        *((x.id, x.title, x.created_at, x.is_published and not x.withdrawn) for x in assignments),
        *((x.id, x.title, x.published_at, not x.withdrawn) for x in materials),
        *((x.id, x.text, x.announced_at, not x.unpublished) for x in announcements.items),
    ]
    return [
        (Choice(id_, phrases.item_label(id_, title), date), is_published)
        for id_, title, date, is_published in found
        if may_publish(chat, id_)
    ]
