"""Submissions: hand in work, look at it, and download it."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    "submit",
    "submissions",
    "gradenext",
    "download",
    "outstanding",
    "missing",
    "team",
    "teams",
    "setteams",
)
TOPIC = Topic(3, "submissions", N_("Submissions"), _COMMANDS)
router = Router(TOPIC)
