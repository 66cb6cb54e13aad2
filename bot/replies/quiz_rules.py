"""What the settings of a quiz mean for other commands."""

from __future__ import annotations

from bot.chat import Chat
from bot.client import Tutoring
from bot.core import phrases
from bot.core.bad_values import BadValue
from bot.core.i18n import _


def why_off(tutoring: Tutoring) -> str:
    if not tutoring.paused_by:
        return _("The tutor is off in this course.")
    return _(
        "The tutor and practice are off until you finish {assignment}. You can ask an instructor.",
        assignment=phrases.item_label(tutoring.paused_by),
    )


async def require_practice(chat: Chat) -> None:
    """Raises BadValue during a timed attempt that allows no help."""
    if (tutoring := await chat.lms.get_only(Tutoring)).paused_by:
        raise BadValue(why_off(tutoring))
