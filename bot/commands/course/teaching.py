"""/teach: an administrator becomes an instructor as well."""

from bot.chat import Chat
from bot.client import NewTeaching
from bot.commands.chat.session import first_steps
from bot.commands.course import router
from bot.core.declarations.confirmation import Confirmation
from bot.core.declarations.roles import ADMINISTRATORS
from bot.core.i18n import N_, _
from bot.core.messages import Reply
from bot.replies import card, saved_card

MAY_REVEAL = N_(
    "As an instructor who is also an administrator, you can look up who asked a question, which is recorded."
)


async def _preview_teaching(chat: Chat, values: object) -> Reply | None:
    if (await chat.lms.account()).administers:
        return None
    return card(_("Teach this course, too?"), MAY_REVEAL)


@router.command(
    "teach",
    N_("become an instructor as well"),
    "/teach",
    ADMINISTRATORS,
    confirm=Confirmation(_preview_teaching, when=N_("Asks for confirmation the first time.")),
    label=N_("Teach this course"),
)
async def teach(chat: Chat, values: object) -> Reply:
    receipt = await chat.lms.post(chat.request_id, NewTeaching())
    user = receipt.item
    chat.change_role(user)
    return saved_card(
        receipt,
        _("You can now teach this course, too."),
        _("You can now do everything that instructors and administrators can. See /help."),
        MAY_REVEAL,
        buttons=first_steps(chat.roles),
    )
