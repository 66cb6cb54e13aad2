"""The files of earlier versions of materials and assignments, for instructors."""

from bot import arguments
from bot.chat import Chat
from bot.client import Assignment, Material
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.declarations.arg_kinds import ButtonOption
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.replies import attached_files, button, card, file_card

LISTED_MAX = 10
_LIST = "all"


def _number_or_list(word: str) -> int:
    return 0 if word == _LIST else arguments.whole_number(1, 50)(word)


EARLIER = ButtonOption("earlier", _number_or_list)


def earlier_button(command: str, item: Assignment | Material) -> list[Button]:
    return [button(_("Earlier files"), command, item.id, f"earlier={_LIST}")] if item.earlier_files else []


async def show_earlier(chat: Chat, command: str, item: Assignment | Material, number: int) -> Reply:
    """One file, counted from 1 and from the newest one; or the list if `number` is 0. `command` opens the
    item. Raises BadValue."""
    if not item.earlier_files:
        raise BadValue(_("{item} has no earlier files.", item=phrases.item_label(item.id)))
    newest_first = item.earlier_files[::-1]
    shown = [each.file for each in newest_first]
    back = button(phrases.open_item(item.id), command, item.id)
    if number:
        return await file_card(chat, item.id, shown, number, back)
    lines = [
        _(
            "{number}. {file}, replaced {when}",
            number=place,
            file=phrases.file_line(each.file.name, each.file.size),
            when=chat.calendar.absolute(each.replaced_at),
        )
        for place, each in enumerate(newest_first, start=1)
    ]
    attached = await attached_files(chat, item.id, shown[:LISTED_MAX])
    # Without attached files, which are too large together, each one has a button.
    buttons = [
        button(phrases.shorten(f"{place}. {file.name}"), command, item.id, f"earlier={place}").as_choice
        for place, file in enumerate(shown[: 0 if attached else LISTED_MAX], start=1)
    ]
    return card(
        _("Earlier files of {item}", item=phrases.item_label(item.id)),
        *lines,
        buttons=[*buttons, back],
        files=attached,
    )
