"""Invalidates a password or a sign-in code that stays readable in a group, because the bot cannot delete the
message there."""

import re
import secrets
from collections.abc import Iterator
from contextlib import suppress

from bot.chat import Chat
from bot.client import LinkCode, LmsError, Session
from bot.commands.people.sign_in_links import one_link
from bot.commands.routing import menu_button
from bot.core.errors import ignoring
from bot.core.i18n import _
from bot.core.messages import ChatGone, Reply
from bot.core.retries import send_with_retry
from bot.replies import card
from protos.shared.logs import Logger

log = Logger(__name__)

ATTEMPTS_MAX = 3
"""Wrong passwords are counted, and must not lock the account."""
_LINK_CODE = re.compile(r"[A-Za-z0-9_-]{43}")


async def revoke_secret(chat: Chat, line: str) -> Reply:
    """Invalidates the secret in `line`, and sends its owner a new sign-in link in the private chat."""
    session = await _session(chat, line)
    if session is None:
        return card(
            _("Please delete that message: I do not have the right to."),
            _("If it contains your password, change the password now."),
            buttons=[menu_button("password")],
        )
    owner = chat.client.as_user(session.token)
    revoked = _("I could not delete that message, so its password or sign-in link no longer works.")
    try:
        link = (await owner.replace_password(secrets.token_hex(16))).item
    except LmsError as error:
        if error.reason == "SIGN_IN_NOT_RECENT":  # a code for another device, which is used up now
            with suppress(LmsError):
                await owner.logout()
            return card(revoked)
        log.warning("an exposed password is still valid", code=error.code, reason=error.reason)
        return card(
            _("Everybody here can read your password. Change it now, and delete the message."),
            buttons=[menu_button("password")],
        )
    if await _send_to_sender(chat, _new_link(chat, link)):
        next_step = _("I sent you a new sign-in link in our private chat.")
    else:
        next_step = _("Ask an administrator for a new sign-in link.")
    return card(revoked, next_step)


def _new_link(chat: Chat, link: LinkCode) -> Reply:
    shown = one_link(chat, link)
    return card(
        _("Everybody in the group could read your password or sign-in link, so it no longer works."),
        _("You are signed out everywhere. Sign in with this link, then choose a new password:"),
        *shown.lines,
        files=shown.qr_codes,
    )


async def _session(chat: Chat, line: str) -> Session | None:
    """Signs in with the password or the code in the line. Returns None if that fails."""
    words = line.split()[1:]
    try:
        if len(words) == 1 and _LINK_CODE.fullmatch(words[0]):
            return await chat.client.login_by_link(words[0])
        for username, password in _possible_passwords(chat, line):
            with ignoring("BAD_CREDENTIALS"):
                return await chat.client.login(username, password, chat.incoming.sender)
    except LmsError as error:
        log.warning("cannot check an exposed secret", code=error.code, reason=error.reason)
    return None


def _possible_passwords(chat: Chat, line: str) -> Iterator[tuple[str, str]]:
    """Usernames and passwords: `/login ada PASSWORD`, `/password OLD NEW`."""
    _command, *words = line.split()
    pairs = []
    if len(words) > 1:
        pairs.append((words[0].lower(), line.split(maxsplit=2)[2].strip()))
    if chat.sender is not None:
        own = chat.sender.username
        pairs += [(own, words[0]), (own, line.split(maxsplit=1)[1].strip())]
    yield from list(dict.fromkeys(pairs))[:ATTEMPTS_MAX]


async def _send_to_sender(chat: Chat, reply: Reply) -> bool:
    """Sends a message to the private chat with the person who wrote in the group. Returns False if they have
    not opened it."""
    if not chat.incoming.sender:
        return False
    reply = await chat.registry.with_titles(chat, reply)
    try:
        return bool(await send_with_retry(lambda: chat.adapter.send(chat.incoming.sender, reply)))
    except ChatGone:
        return False
