"""Single grades: give, release and read them, and ask for a regrade."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    *("grades", "progress", "pending", "grade", "feedback", "release", "regrade", "regrades", "gradebook"),
    *("importgrades", "importfeedback", "weights", "letters", "stats", "correctgrades"),
)
TOPIC = Topic(4, "grades", N_("Grades"), _COMMANDS)
router = Router(TOPIC)
