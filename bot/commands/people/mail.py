"""/mailinvite: sign-in links by e-mail. The nodes send them, so the bot never sees one."""

from typing import TypedDict

from bot.chat import Chat
from bot.client import LmsClient, MailedInvitations
from bot.commands.people import router
from bot.commands.people.sign_in_links import ENDS_ACCESS, NEWCOMERS, WHO
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.blocks import Listing
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, _, current_language, ngettext
from bot.core.messages import Reply
from bot.core.richtext import Content, lines
from bot.replies import card
from bot.replies.people_lists import account_rows


class MailInviteArgs(TypedDict):
    who: tuple[str, ...]


async def _invite(chat: Chat, lms: LmsClient, values: MailInviteArgs) -> MailedInvitations:
    usernames = () if values["who"] == (NEWCOMERS,) else values["who"]
    return await lms.mail_invitations(chat.request_id, usernames, current_language())


async def preview_invitations(chat: Chat, values: MailInviteArgs) -> Reply:
    mailed = await _invite(chat, chat.lms.previewing, values)
    if not mailed.count:
        everybody = _("Everyone can already sign in, or has an invitation. To send one again, name the user.")
        raise BadValue(lines(*_skipped(mailed)).plain or everybody)
    return card(
        ngettext(
            "Mail a sign-in link to {count} person?", "Mail sign-in links to {count} people?", mailed.count
        ),
        *([] if values["who"] == (NEWCOMERS,) else [ENDS_ACCESS]),
        *_skipped(mailed),
    )


@router.command(
    "mailinvite",
    N_("send sign-in links by e-mail"),
    "/mailinvite newcomers",
    ADMINISTRATORS,
    WHO,
    confirm=Confirmation(preview_invitations, label=N_("Send")),
    label=N_("Invite by e-mail"),
)
async def mail_invitations(chat: Chat, values: MailInviteArgs) -> Reply:
    mailed = await _invite(chat, chat.lms, values)
    return card(
        ngettext("{count} invitation is being sent", "{count} invitations are being sent", mailed.count),
        _("If the mail server refuses one, /status shows for whom."),
    )


def _skipped(mailed: MailedInvitations) -> list[Content]:
    if not mailed.skipped:
        return []
    return [
        ngettext(
            "{count} person has no usable e-mail address of their own in the roster. Use /linkcode for:",
            "{count} people have no usable e-mail address of their own in the roster. Use /linkcode for:",
            mailed.skipped,
        ),
        Listing(account_rows(mailed.first_skipped)),
        *phrases.and_more(mailed.skipped - len(mailed.first_skipped)),
    ]
