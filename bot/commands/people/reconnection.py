"""/reconnect: lets the class in again after the OpenID provider has changed everybody's subject."""

from bot.chat import Chat
from bot.commands.people import router
from bot.core import phrases
from bot.core.blocks import Listing
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, _, ngettext
from bot.core.messages import Reply
from bot.core.richtext import Content
from bot.replies import card
from bot.replies.people_lists import account_rows
from protos.limits import RECONNECTION_DAYS


async def preview_reconnection(chat: Chat, values: object) -> Reply:
    planned = await chat.lms.previewing.reconnect(chat.request_id)
    left_out: list[Content] = [
        _("These people sign in with a password or a link, and then press Connect in /whoami:"),
        Listing(account_rows(planned.first_left_out)),
        *phrases.and_more(planned.left_out - len(planned.first_left_out)),
    ]
    return card(
        ngettext(
            "Reconnect {count} university account?", "Reconnect {count} university accounts?", planned.count
        ),
        _("Do this only after a restore, or if the university has changed everybody's id."),
        _(
            "People get their account back if the university sends the same user name or number, name and "
            "e-mail address as at their last sign-in. Nobody is signed out."
        ),
        *(left_out if planned.left_out else []),
    )


@router.command(
    "reconnect",
    N_("reconnect university accounts after their ids have changed"),
    "/reconnect",
    ADMINISTRATORS,
    confirm=Confirmation(preview_reconnection),
    label=N_("Reconnect university accounts"),
)
async def reconnect(chat: Chat, values: object) -> Reply:
    count = (await chat.lms.reconnect(chat.request_id)).count
    return card(
        ngettext("{count} person can sign in again", "{count} people can sign in again", count),
        _("For those who do not sign in within {days} days, repeat /reconnect.", days=RECONNECTION_DAYS),
    )
