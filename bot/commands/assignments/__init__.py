"""Assignments: their dates and rules, changes, and exceptions for one student."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    *("assignments", "newassignment", "copyassignment", "changeassignment", "withdrawassignment"),
    *("extend", "decide", "allowattempt", "quiz", "newquiz", "changequiz", "draftquiz", "groupquiz"),
)
TOPIC = Topic(2, "assignments", N_("Assignments"), _COMMANDS)
router = Router(TOPIC)
