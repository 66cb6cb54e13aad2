"""/contact: whom students in distress can contact."""

from typing import TypedDict

from bot import arguments
from bot.chat import Chat
from bot.client import NewSupportContact
from bot.commands.questions import router
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import ADMINISTRATORS, INSTRUCTORS
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.core.richtext import quote
from bot.replies import button, card, saved_card
from bot.replies.setting_buttons import change_buttons
from bot.settings.course import CONTACT, SupportContact
from bot.settings.setting import means_none

_PUBLIC = N_("Anybody who writes to the bot can read it, also without signing in.")
_WITHOUT = N_("Students in distress are referred to the local emergency number and findahelpline.com.")


class ContactArgs(TypedDict):
    text: str | None


async def preview_contact(chat: Chat, values: ContactArgs) -> Reply | None:
    if values["text"] is None:
        return None
    if means_none(values["text"]):
        return card(_("Remove the contact for students in distress?"), _WITHOUT).dangerous
    return card(_("Give this contact to students in distress?"), quote(values["text"]), _PUBLIC)


@router.command(
    "contact",
    N_("show or set whom students in distress can contact"),
    "/contact Student counselling, 0123 456789, day and night",
    INSTRUCTORS | ADMINISTRATORS,
    *CONTACT.args(rest=True),
    present=CONTACT.present,
    confirm=Confirmation(preview_contact, when=N_("Asks for confirmation before it changes the contact.")),
    title=N_("Emergency contact"),
)
async def contact(chat: Chat, values: ContactArgs) -> Reply:
    if values["text"] is None:
        return _current(chat, await chat.client.read_support_contact())
    # Reading the old contact would end the rehearsal of this write.
    new = CONTACT.table.with_words(SupportContact(), values, chat.calendar)
    receipt = await chat.lms.post(chat.request_id, NewSupportContact(text=new.text))
    if not new.text:
        return saved_card(receipt, _("Removed the contact"), _WITHOUT)
    return saved_card(receipt, _("Students in distress get this contact"), quote(values["text"]), _PUBLIC)


def _current(chat: Chat, text: str) -> Reply:
    change = change_buttons(chat, CONTACT)
    if not text:
        return card(_("The course has no contact for students in distress"), _WITHOUT, buttons=change)
    remove = button(_("Remove the contact"), "contact", arguments.NONE)
    return card(_("Students in distress get this contact"), quote(text), _PUBLIC, buttons=[remove, *change])
