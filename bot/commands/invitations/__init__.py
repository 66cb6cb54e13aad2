"""One invitation for the whole class: making it, joining with it, and approving those who ask."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

TOPIC = Topic(8, "invitation", N_("Invitation"), ("invite", "approve", "reject", "join"))
router = Router(TOPIC)
