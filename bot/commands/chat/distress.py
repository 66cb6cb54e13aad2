"""The core's `DistressTexts`. `bot.core.dispatch.distress` decides who gets them, and adds the buttons."""

from bot.chat import Chat
from bot.core.i18n import _
from bot.core.messages import Reply
from bot.core.richtext import Text, lines


async def reply(chat: Chat, is_held: bool) -> Reply:
    return Reply(await offer_of_help(chat, is_held))


async def offer_of_help(chat: Chat, is_held: bool) -> Text:
    """Says whom to talk to. A message that is not held is work, so its words may be about somebody else."""
    if is_held:
        opening = lines(
            _("I am sorry, that sounds very hard. You do not have to face it alone."),
            _("I am only a program, and I have not passed your message on. Please talk to a person:"),
        )
    else:
        opening = lines(
            _("If these words are about you: I am sorry, and you do not have to face it alone."),
            _("I am only a program, and I alert nobody. Please talk to a person:"),
        )
    return lines(
        opening, await _contact(chat), _("If anybody is in danger now, call your local emergency number.")
    )


async def line(chat: Chat) -> str:
    contact = " ".join((await _contact(chat)).split())
    return _("If things are hard for you, please talk to a person: {contact}", contact=contact)


async def _contact(chat: Chat) -> str:
    default = _("findahelpline.com lists free and confidential helplines in your country.")
    return await chat.client.support_contact() or default
