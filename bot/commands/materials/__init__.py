"""Course materials: upload, read, replace and withdraw them, and see what they lack."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    *("materials", "upload", "withdrawmaterial", "announcements", "announce", "edit", "gaps", "answergap"),
    *("dismissgap", "scheduled", "sync"),
)
TOPIC = Topic(1, "materials", N_("Materials"), _COMMANDS)
router = Router(TOPIC)
