"""The chat itself: help, signing in, settings, and the state of the servers."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    *("settings", "login", "logout", "password", "whoami", "start", "help", "cancel", "term", "teach"),
    *("status", "cluster", "backup"),
)
TOPIC = Topic(9, "chat", N_("Sign-in and settings"), _COMMANDS)
router = Router(TOPIC)
