"""The buttons that open the web chat's page inside Telegram. They have no secret: Telegram tells the page who
has pressed one."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from urllib.parse import urlencode, urlsplit

from bot.core.i18n import _
from bot.core.messages import MINI_APP_PATH, Button, Opens, Reply, Role
from protos.rules.mini_app import bot_label
from protos.shared.web_addresses import is_loopback

_PASSAGE = re.compile(r"(materials|assignments|questions):([MAQ][0-9]+):at=(\w+)")
_THREAD = re.compile(r"(?:questions|followup|answer)[:/](Q[0-9]+)")


@dataclass(frozen=True, slots=True)
class MiniApp:
    web_url: str
    bot_id: int
    label: str

    @classmethod
    def at(cls, web_url: str, token: str, key: bytes) -> MiniApp | None:
        """None unless Telegram's apps can open the address. `key` is that of the bot's records."""
        if not web_url.startswith("https:") or is_loopback(urlsplit(web_url).hostname or ""):
            return None
        bot_id = int(token.partition(":")[0])
        return cls(web_url, bot_id, bot_label(bot_id, key))

    def with_buttons(self, reply: Reply) -> Reply:
        """Only for a private chat: Telegram refuses a message with such a button in a group."""
        rows = [(Button(label, self._url(address), Opens.PAGE),) for label, address in _targets(reply)]
        own_rows = (tuple(map(self._at_passage, row)) for row in reply.buttons)
        return replace(reply, buttons=(*own_rows, *rows))

    def _at_passage(self, button: Button) -> Button:
        """Only the page can open a file at a page or a second."""
        found = _PASSAGE.fullmatch(button.data)
        return Button(button.label, self._url("/".join(found.groups())), Opens.PAGE) if found else button

    def _url(self, address: str) -> str:
        """Telegram adds its own data after "#"."""
        return f"{self.web_url}{MINI_APP_PATH}open?{urlencode({'bot': self.label, 'to': address})}"


def _targets(reply: Reply) -> Iterator[tuple[str, str]]:
    """The label and the address of each button."""
    place, document = reply.place.address if reply.place else "", reply.document
    presses = [button.data for row in reply.buttons for button in row]
    assignment = place.removeprefix("assignments/")
    if reply.hands_in:
        yield _("Open the hand-in sheet"), f"submit/{reply.hands_in}"
    elif document and document.item.startswith("M"):
        spot = f"p{document.page}" if document.page > 1 else "read"
        yield _("Open in the reader"), f"materials/{document.item}/{spot}"
    elif thread := _only_thread([place, reply.on_reply, *(presses if reply.is_notification else ())]):
        yield _("Open the thread in the app"), f"questions/{thread}"
    elif reply.place and not (reply.place.words or reply.place.conditions):
        yield _("Open in the app"), place
        if f"submit:{assignment}" in presses:
            yield _("Open the hand-in sheet"), f"submit/{assignment}"
    elif reply.menu and Role.ANYONE not in reply.menu:
        yield _("Open the course's app"), ""


def _only_thread(links: list[str]) -> str:
    threads = {found[1] for link in links if (found := _THREAD.fullmatch(link))}
    return threads.pop() if len(threads) == 1 else ""
