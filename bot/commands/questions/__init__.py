"""Questions to the tutor and the instructors, their answers, and the FAQ."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

_COMMANDS = (
    *("ask", "personal", "moretime", "questions", "followup", "rate", "inbox", "answer", "resolve"),
    *("reveal", "faq", "publish", "rephrase", "source", "endorse", "correct", "tutor", "contact"),
)
TOPIC = Topic(5, "questions", N_("Questions"), _COMMANDS)
router = Router(TOPIC)
