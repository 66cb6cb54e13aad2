"""What the overview and the settings both show of the grades for the LMS."""

from bot.core.i18n import _, ngettext
from bot.core.messages import Button
from bot.replies import button

OPTION, SHOW = "lmsgrades", "show"


def exchange_button(label: str = "") -> Button:
    return button(label or _("Grades for the LMS"), "course", f"{OPTION}={SHOW}")


def not_arrived(count: int) -> str:
    return ngettext("{count} grade has not reached the LMS", "{count} grades have not reached the LMS", count)
