"""/linkcode and /resetpassword."""

import asyncio
import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TypedDict
from urllib.parse import urlsplit

from bot import arguments
from bot.arguments.people import USER, named_users, require_user, unknown_users, user_label
from bot.chat import Chat
from bot.client import LinkCode, LmsError, NewLinkCodes, Receipt, User
from bot.commands.people import router
from bot.commands.people.link_slips import Slip, slips_file
from bot.content.tables import csv_files
from bot.core.bad_values import BadValue
from bot.core.call_options import long_work
from bot.core.declarations.arg_kinds import PeopleArg
from bot.core.declarations.confirmation import PREPARED, Confirmation, Prepared
from bot.core.declarations.naming import People
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import OutgoingFile, Reply
from bot.core.richtext import Text
from bot.core.turn import repeatable
from bot.replies import button, card, saved_card
from bot.replies.links import ShownLinks, browser_link, show_links, sign_in_links
from bot.replies.people_lists import account_rows, first_rows, in_name_order
from protos.limits import LINK_CODES_MAX

_WHO_PROMPT = N_("For whom? Names with commas, or newcomers for everyone who cannot sign in yet.")
ENDS_ACCESS = N_("Opening a link ends the account's other sessions and removes its password.")
_PAUSES_MAIL = N_("If they have signed in before, they get no e-mail until you send /mailinvite NAME.")
_LINKS_FILE = "sign-in-links.csv"
_LINK_COLUMNS = ("username", "name", "link", "expires", "email", "browser_link")
NEWCOMERS = "newcomers"
NAMES_SHOWN_MAX = 10


async def _require_enabled(chat: Chat, who: tuple[str, ...]) -> None:
    if who == (NEWCOMERS,):
        return
    users = await named_users(chat.lms, who)
    missing = [username for username in who if username not in users]
    if missing:
        raise BadValue(unknown_users(missing[:NAMES_SHOWN_MAX]))
    disabled = [username for username in who if users[username].disabled]
    if disabled:
        raise BadValue(_are_disabled(disabled[:NAMES_SHOWN_MAX]))


def _usernames(words: str) -> tuple[str, ...]:
    found = tuple(dict.fromkeys(arguments.username(word) for word in re.split(r"[\s,;]+", words) if word))
    if not found:
        raise BadValue(_WHO_PROMPT)
    if len(found) > LINK_CODES_MAX:
        raise BadValue(_("The maximum is 1,000 users at once."))
    return found


async def _means_newcomers(chat: Chat, words: str) -> bool:
    return words.strip().lower() == NEWCOMERS


WHO = PeopleArg(
    "who",
    _WHO_PROMPT,
    parse=_usernames,
    rest=True,
    choices=arguments.fixed_choices({NEWCOMERS: N_("Everyone who cannot sign in yet")}),
    check=_require_enabled,
    people=People("everybody", all_terms=True, several=True, in_full=True, unless=_means_newcomers),
)


class LinkCodeArgs(Prepared):
    who: tuple[str, ...]


@router.command(
    "linkcode",
    N_("create one-time sign-in links"),
    "/linkcode barbara",
    ADMINISTRATORS,
    WHO,
    title=N_("Sign-in links"),
)
async def make_links(chat: Chat, values: LinkCodeArgs) -> Reply:
    who = values["who"]
    users = await _users(chat, who)
    if PREPARED in values:
        receipt = await _replace_links(chat, values[PREPARED].split())
    elif who == (NEWCOMERS,):
        try:
            receipt = await chat.lms.post(chat.request_id, NewLinkCodes(newcomers=True))
        except LmsError as error:
            if error.reason != "NOBODY_WITHOUT_ACCESS":
                raise
            return await _unused_links(chat)
    else:
        receipt = await chat.lms.post(chat.request_id, NewLinkCodes(usernames=who))
    if len(receipt.item) == 1:
        (link,) = receipt.item
        shown = one_link(chat, link)
        return saved_card(
            receipt,
            _("A sign-in link for {username}", username=link.username),
            *shown.lines,
            *([] if link.username == chat.username else [str(ENDS_ACCESS), *_ended_links(users.values())]),
            buttons=[button(_("Create a new link"), "linkcode", link.username).about(link.username)],
            files=shown.qr_codes,
        )
    return await _links_card(chat, receipt, users, for_newcomers=who == (NEWCOMERS,))


def _ended_links(users: Collection[User]) -> list[str]:
    """Only administrators hand out links."""
    if any(user.administers or user.role == "administrator" for user in users):
        return [_("The sign-in links that they have handed out stop working.")]
    return []


async def _unused_links(chat: Chat) -> Reply:
    """Lists who has not used their link, and offers new links. The bot asks first, because the old ones may
    have been sent already."""
    users = await chat.lms.get_all(User, unused_link=True)
    if not users:
        raise BadValue(_("Everyone can already sign in."))
    prepared = " ".join(user.username for user in users)
    return card(
        ngettext(
            "{count} person has a sign-in link, but has not signed in yet",
            "{count} people have a sign-in link, but have not signed in yet",
            len(users),
        ),
        *first_rows(account_rows(users), NAMES_SHOWN_MAX),
        _("If you create new links, the earlier ones no longer work."),
        buttons=[repeatable.again(chat, _("Create new links for them"), prepared)],
    )


async def _replace_links(chat: Chat, usernames: Sequence[str]) -> Receipt[tuple[LinkCode, ...]]:
    links: list[LinkCode] = []
    with long_work(chat.lms) as lms:
        for first in range(0, len(usernames), LINK_CODES_MAX):
            request_id, part = f"{chat.request_id}-{first}", usernames[first : first + LINK_CODES_MAX]
            receipt = await lms.post(request_id, NewLinkCodes(usernames=part))
            links += receipt.item
    return replace(receipt, item=tuple(links))


async def _links_card(
    chat: Chat, receipt: Receipt[tuple[LinkCode, ...]], users: dict[str, User], *, for_newcomers: bool
) -> Reply:
    new = [link for link in receipt.item if link.code]
    old = [link.username for link in receipt.item if not link.code]
    details: list[Text | str] = []
    if new:
        details += [
            _(
                "Each link works once, until {when}. Earlier links no longer work.",
                when=chat.calendar.absolute(new[0].expires),
            ),
            _("Keep them private: anyone who opens a link is signed in as its user."),
        ]
    if new and not for_newcomers:
        details += [str(ENDS_ACCESS), *_ended_links(users.values())]
    if old:
        details.append(_not_shown_again(old))
    if any(link.username in users and users[link.username].email_unproved for link in new):
        details.append(_("The file leaves out addresses that are from a backup or may be a namesake's."))
    files = [_file(chat, new, users)] if new else []
    if slips := _slips(chat, new, users):
        details.append(
            _("For those without an e-mail address, print the slips, and hand them out in person.")
        )
        note = _(
            "Only for you. It signs you in once, until {when}.", when=chat.calendar.absolute(new[0].expires)
        )
        files.append(await asyncio.to_thread(slips_file, slips, chat.services.course_title, note))
    buttons = []
    if len(receipt.item) == LINK_CODES_MAX:
        details.append(_("This is the maximum at once. Repeat the command for the others."))
        buttons.append(button(_("Everyone who cannot sign in yet"), "linkcode", NEWCOMERS))
    return card(
        ngettext("{count} sign-in link", "{count} sign-in links", len(new)),
        *details,
        buttons=buttons,
        files=files,
    )


def _slips(chat: Chat, links: Sequence[LinkCode], users: dict[str, User]) -> list[Slip]:
    """The console has no address that a phone could open."""
    needed = [link for link in links if link.username in users and not users[link.username].email]
    slips = []
    for link in in_name_order(needed, lambda each: (users[each.username].display_name, each.username)):
        address = browser_link(chat, link.code) or sign_in_links(chat, link.code)[0]
        if urlsplit(address).hostname:
            slips.append(Slip(user_label(users[link.username]), address))
    return slips


def _file(chat: Chat, links: Sequence[LinkCode], users: dict[str, User]) -> OutgoingFile:
    rows, names = [], {username: user.display_name for username, user in users.items()}
    for link in in_name_order(links, lambda each: (names.get(each.username, ""), each.username)):
        user, name = users.get(link.username), names.get(link.username, "")
        email = user.email if user and not user.email_unproved else ""
        expires = chat.calendar.absolute(link.expires)
        own, in_browser = sign_in_links(chat, link.code)[0], browser_link(chat, link.code)
        rows.append((link.username, name, own, expires, email, in_browser))
    return OutgoingFile(_LINKS_FILE, "text/csv", csv_files.write([_LINK_COLUMNS, *rows]))


class ResetPasswordArgs(TypedDict):
    username: str


async def preview_reset(chat: Chat, values: ResetPasswordArgs) -> Reply:
    user = await require_user(chat, values["username"])
    if user.username == chat.username:
        raise BadValue(
            _(
                "You cannot reset your own password. Change it with /password, or ask another "
                "administrator to reset it."
            )
        )
    if user.disabled:
        raise BadValue(_are_disabled([user.username]))
    return card(
        _("Reset the password of {name} ({username})?", name=user.display_name, username=user.username),
        _(
            "The old password stops working, all sessions end, and you get a one-time sign-in link for "
            "the user."
        ),
        *([_("Their university account is disconnected.")] if user.connected else []),
        *([_PAUSES_MAIL] if chat.ways.mail and user.email else []),
        *_ended_links([user]),
    )


@router.command(
    "resetpassword",
    N_("reset a password and create a sign-in link"),
    "/resetpassword barbara",
    ADMINISTRATORS,
    USER,
    confirm=Confirmation(preview_reset, is_dangerous=True),
    title=N_("Password reset"),
)
async def reset_password(chat: Chat, values: ResetPasswordArgs) -> Reply:
    receipt = await chat.lms.reset_password(chat.request_id, values["username"])
    shown = one_link(chat, receipt.item)
    return saved_card(
        receipt,
        _("Reset the password of {username}", username=receipt.item.username),
        *shown.lines,
        buttons=[
            button(_("Create a new link"), "linkcode", receipt.item.username).about(receipt.item.username)
        ],
        files=shown.qr_codes,
    )


async def _users(chat: Chat, who: tuple[str, ...]) -> dict[str, User]:
    """Read before the write: an error afterwards would suggest that the write had failed."""
    if who == (NEWCOMERS,):
        return {user.username: user for user in await chat.lms.get_all(User)}
    return await named_users(chat.lms, who)


def one_link(chat: Chat, link: LinkCode) -> ShownLinks:
    """The link with instructions. After a repeated request the code is unknown, and a text says so."""
    if not link.code:
        return ShownLinks((_not_shown_again([link.username]),))
    links = show_links(chat, link.code, f"sign-in-{link.username}")
    notes = (
        _(
            "It works once, until {when}. Earlier links no longer work.",
            when=chat.calendar.absolute(link.expires),
        ),
        _("Keep it private: anyone who opens it is signed in as this user."),
    )
    return ShownLinks((*links.lines, *notes, *links.notes), links.qr_codes)


def _are_disabled(usernames: Sequence[str]) -> str:
    return ngettext(
        "{usernames} is disabled and cannot sign in. First use /enable.",
        "{usernames} are disabled and cannot sign in. First use /enable.",
        len(usernames),
        usernames=", ".join(usernames),
    )


def _not_shown_again(usernames: Sequence[str]) -> str:
    return ngettext(
        "The link for {usernames} was created before and cannot be shown again. Create a new one.",
        "The links for {usernames} were created before and cannot be shown again. Create new ones.",
        len(usernames),
        usernames=" ".join(usernames),
    )
