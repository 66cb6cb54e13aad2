"""The files of earlier versions of materials and assignments, for instructors."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from bot import arguments
from bot.chat import Chat
from bot.client import EarlierFile
from bot.core import phrases
from bot.core.command import BadValue, Option
from bot.core.i18n import N_, _
from bot.core.messages import Button, Reply
from bot.replies import attached_files, button, card, file_card

LISTED_MAX = 10
_LIST = "all"

EARLIER = Option(
    "earlier",
    N_("Which earlier file? Its number, or all for a list. Only for instructors."),
    parse=lambda word: 0 if word == _LIST else arguments.whole_number(1, 50)(word),
)


@dataclass(frozen=True, slots=True)
class EarlierFiles:
    """Shows the earlier files of what `/command ID` opens."""

    command: str

    def list_button(self, item_id: str, files: Sequence[EarlierFile]) -> list[Button]:
        return [button(_("Earlier files"), self.command, item_id, f"earlier={_LIST}")] if files else []

    async def show(self, chat: Chat, item_id: str, files: Sequence[EarlierFile], number: int) -> Reply:
        """One file, counted from 1 and from the newest one; or the list if `number` is 0. Raises BadValue."""
        if not files:
            raise BadValue(_("{item} has no earlier files.", item=phrases.item_label(item_id)))
        newest_first = files[::-1]
        shown = [each.file for each in newest_first]
        back = button(phrases.open_item(item_id), self.command, item_id)
        if number:
            return await file_card(chat, item_id, shown, number, back)
        lines = [
            _(
                "{number}. {file}, replaced {when}",
                number=place,
                file=phrases.file_line(each.file.name, each.file.size),
                when=chat.calendar.absolute(each.replaced_at),
            )
            for place, each in enumerate(newest_first, start=1)
        ]
        attached = await attached_files(chat, item_id, shown[:LISTED_MAX])
        # Without attached files, which are too large together, each one has a button.
        buttons = [
            button(phrases.shorten(f"{place}. {file.name}"), self.command, item_id, f"earlier={place}")
            for place, file in enumerate(shown[: 0 if attached else LISTED_MAX], start=1)
        ]
        return card(
            _("Earlier files of {item}", item=phrases.item_label(item_id)),
            *lines,
            buttons=[*buttons, back],
            files=attached,
        )
