"""Shows the links that open the chat with a code, each with its QR code."""

import io
from dataclasses import dataclass
from urllib.parse import urlsplit

import segno

from bot.chat import Chat
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import _
from bot.core.messages import Button, OutgoingFile, web_link
from bot.core.richtext import Text, code, italic, join
from bot.replies import button
from protos.shared.web_addresses import is_loopback

QR_PIXELS = 24
"""The width of one square of a QR code. The picture is about 1,000 pixels wide, which fills a slide."""
_ANY_CODE = "code"


@dataclass(frozen=True, slots=True)
class ShownLinks:
    lines: tuple[Text | str, ...] = ()
    qr_codes: tuple[OutgoingFile, ...] = ()
    notes: tuple[Text, ...] = ()
    """Small print about the links."""


def sign_in_links(chat: Chat, start_code: str) -> list[str]:
    """The ways to open a chat with `/start CODE`: this service's link, or that command if it has no links,
    and then the web chat's link if that is known and is another one."""
    in_browser = [web_link(chat.services.web_url, start_code)] if chat.services.web_url else []
    return list(dict.fromkeys([chat.adapter.sign_in_link(start_code), *in_browser]))


def show_links(chat: Chat, start_code: str, file_stem: str) -> ShownLinks:
    own, *others = links = sign_in_links(chat, start_code)
    lines = (code(own), *(join((_("In a browser:"), code(each)), " ") for each in others))
    # The console has a command instead of an address.
    addresses = [each for each in links if urlsplit(each).hostname]
    notes = []
    if any(is_loopback(urlsplit(each).hostname or "") for each in addresses):
        notes.append(
            _("The browser link works only on this computer, because the course has no public address.")
        )
    if len(addresses) > 1:
        notes.append(_("The second QR code is for the browser."))
    names = (f"{file_stem}.png", f"{file_stem}-browser.png")
    return ShownLinks(lines, tuple(map(qr_code, names, addresses, strict=False)), tuple(map(italic, notes)))


def browser_link(chat: Chat, start_code: str) -> str:
    """Empty if the course has no web chat."""
    return next((each for each in sign_in_links(chat, start_code) if urlsplit(each).fragment), "")


def newcomer_buttons(chat: Chat) -> list[Button]:
    """The ways in which an administrator gives links to everybody who cannot sign in yet."""
    by_mail = [button(_("Invite by e-mail"), "mailinvite", "newcomers")] if chat.ways.mail else []
    return [*by_mail, button(_("Create sign-in links"), "linkcode", "newcomers")]


def personal_links_advice(chat: Chat) -> tuple[list[str], list[Button]]:
    """Returns the lines and the buttons for staff whose students cannot prove who they are by a number."""
    if chat.roles & ADMINISTRATORS:
        return [_("Give students without a student number a personal link.")], newcomer_buttons(chat)
    return [_("Ask an administrator for personal links for the students without a student number.")], []


def also_in_browser(chat: Chat) -> list[Text]:
    """Tells users of another chat service about the web chat, if there is one."""
    _own, *others = sign_in_links(chat, _ANY_CODE)
    if chat.ways.provider:
        return [join((_("In a browser:"), code(each.partition("#")[0])), " ") for each in others]
    words = _("With your user name and password, you can also sign in in a browser:")
    return [join((words, code(each.partition("#")[0])), " ") for each in others]


def qr_code(name: str, address: str) -> OutgoingFile:
    picture = io.BytesIO()
    segno.make_qr(address, error="m").save(picture, kind="png", scale=QR_PIXELS)
    return OutgoingFile(name, "image/png", picture.getvalue(), picture=True)
