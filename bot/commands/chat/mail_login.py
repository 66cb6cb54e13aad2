"""/maillogin."""

from typing import TypedDict

from bot.chat import Chat
from bot.commands.chat import router
from bot.commands.routing import menu_button
from bot.core.bad_values import BadValue
from bot.core.declarations.args import Arg
from bot.core.declarations.roles import NOT_SIGNED_IN
from bot.core.i18n import N_, _, current_language
from bot.core.messages import Button, Reply
from bot.replies import card
from protos.limits import EMAIL_CHARACTERS_MAX, MAILED_LINK_MINUTES, MAILED_LINKS_MAX
from protos.rules.mail_addresses import is_mailable


def mail_buttons(chat: Chat) -> list[Button]:
    return [menu_button("maillogin")] if chat.ways.mails_links and not chat.signed_in else []


def _address(word: str) -> str:
    address = word.strip()
    if len(address) > EMAIL_CHARACTERS_MAX or not is_mailable(address):
        raise BadValue(_("This is not an e-mail address such as ada@example.org."))
    return address


class MailLoginArgs(TypedDict):
    address: str


@router.command(
    "maillogin",
    N_("get a sign-in link by e-mail"),
    "/maillogin ada@example.org",
    NOT_SIGNED_IN,
    Arg("address", N_("What is your e-mail address in the class list?"), parse=_address),
    label=N_("Sign in by e-mail"),
)
async def mail_login(chat: Chat, values: MailLoginArgs) -> Reply:
    await chat.client.mail_sign_in_link(values["address"], current_language(), chat.incoming.chat)
    return card(
        _("Check your e-mail"),
        _(
            "If {address} is in the class list, it gets a sign-in link that works for {minutes} minutes.",
            address=values["address"],
            minutes=MAILED_LINK_MINUTES,
        ),
        _(
            "I send at most one link a minute, and {count} an hour. If none arrives, look in your spam "
            "folder, or ask an administrator.",
            count=MAILED_LINKS_MAX,
        ),
    )
