"""Accounts, rosters, sign-in links, and the audit log."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    *("users", "adduser", "importusers", "linkcode", "resetpassword", "disable", "enable", "rename"),
    *("erase", "audit", "newterm", "linkgroup", "unlinkgroup"),
)
TOPIC = Topic(6, "people", N_("People"), _COMMANDS)
router = Router(TOPIC)
