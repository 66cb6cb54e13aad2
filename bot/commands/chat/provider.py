"""What the chat shows of the sign-in with a university account."""

from dataclasses import replace

from bot.chat import Chat
from bot.client import User
from bot.core.bad_values import BadValue
from bot.core.declarations.sign_in_ways import TELEGRAM_URL
from bot.core.i18n import _
from bot.core.messages import Button, Reply
from bot.core.richtext import Text, code, join
from bot.replies import button, card
from bot.replies.links import browser_link, qr_code, sign_in_links

LINK = "link"
UNLINK = "unlink"
# The page of the web chat handles these buttons itself, because they leave it.
SIGN_IN = "start:provider"
CONNECT = "start:connect"
SIGN_OUT = "start:leave"
TELEGRAM = f"whoami:{LINK}"


def may_have_password(chat: Chat, user: User) -> bool:
    return chat.ways.passwords or user.administers or user.role == "administrator"


def signs_in_elsewhere(chat: Chat, user: User) -> bool:
    """Whether the user can sign in from the LMS, or with the provider, which the operator may turn off."""
    return user.from_lms or (user.connected and bool(chat.ways.provider))


def sign_in_buttons(chat: Chat) -> list[Button]:
    """Outside of the browser, the button shows where to go."""
    label = _("Sign in with {provider}", provider=chat.ways.provider)
    return [Button(label, SIGN_IN if chat.has_history else "start")] if chat.ways.provider else []


def sign_out_button(chat: Chat) -> Button:
    return Button(_("Sign out of {provider}", provider=chat.ways.provider), SIGN_OUT)


def leave_buttons(chat: Chat) -> list[Button]:
    """For the welcome. Keycloak refuses a second person in an open session, and does not send them back."""
    return [sign_out_button(chat)] if chat.has_history else []


def account_buttons(chat: Chat, user: User) -> list[Button]:
    is_guest = not (user.connected or may_have_password(chat, user))
    # With the argument's name, because the page opens Telegram for the shorter form.
    device = [button(_("Add a device"), "whoami", f"export={LINK}")] if is_guest else []
    if not (chat.ways.provider and chat.has_history):
        return device
    if not user.connected:
        connect = Button(_("Connect {provider}", provider=chat.ways.provider), CONNECT)
        # Staff who cannot have a password have no other way back in after closing the browser.
        return [connect.primary if is_guest and user.role != "student" else connect, *device]
    return [Button(_("Link Telegram"), TELEGRAM)] if chat.ways.telegram_bot else []


def how_to_sign_in(chat: Chat) -> list[Text | str]:
    """For somebody who is not signed in, in a course with a provider."""
    if chat.has_history:
        return [
            _("Sign in with your university account."),
            _("If the university shows somebody else's name, come back and sign them out first."),
        ]
    words = _(
        "To get in, sign in with {provider} in a browser, and type /whoami link there:",
        provider=chat.ways.provider,
    )
    if chat.ways.telegram_bot:
        words = _(
            "To get in, sign in with {provider} in a browser, and press “Link Telegram” there:",
            provider=chat.ways.provider,
        )
    return [join((words, code(sign_in_links(chat, "code")[-1].partition("#")[0])), " ")]


async def own_link(chat: Chat) -> Reply:
    link = (await chat.lms.own_link(chat.request_id, chat.ways.telegram_bot)).item
    if not link.code:
        raise BadValue(_("The link cannot be shown again. Type /whoami link for a new one."))
    in_telegram = chat.ways.telegram_link(link.code, is_bot_known=link.is_bot_known)
    addresses = [in_telegram] if in_telegram else []
    if chat.ways.telegram_bot and (own := sign_in_links(chat, link.code)[0]).startswith(TELEGRAM_URL):
        addresses = [own]  # a Telegram bot knows its name, and the configured one may be mistyped
    in_browser = [address] if (address := browser_link(chat, link.code)) else []
    reply = card(
        _("Sign in in another chat"),
        *map(code, (*addresses, f"/start {link.code}")),
        *(join((_("In a browser:"), code(each)), " ") for each in in_browser),
        _("It works once, within ten minutes. Keep it private: anyone who opens it is signed in as you."),
        files=[qr_code("telegram.png", each) for each in addresses],
    )
    return replace(reply, transient=True)
