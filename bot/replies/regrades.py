"""A regrade request as a row of a list."""

from bot.chat import Chat
from bot.client import Regrade
from bot.core.blocks import Badge, Row, Tone
from bot.core.i18n import _
from bot.core.messages import Role
from bot.replies import button


def request_row(chat: Chat, regrade: Regrade, title: str) -> Row:
    """Staff answer an open request at the desk."""
    closed = _("Withdrawn") if regrade.withdrawn else _("Closed")
    badge = Badge(closed) if regrade.resolved else Badge(_("Waiting"), Tone.WARNING)
    is_to_answer = chat.role is Role.INSTRUCTOR and not regrade.resolved
    call = ("gradenext", f"request={regrade.id}") if is_to_answer else ("regrades", regrade.id)
    return Row(title, when=chat.calendar.day(regrade.requested_at), badge=badge, button=button(title, *call))
