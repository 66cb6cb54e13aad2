"""The rules of the course as a whole: late days and letter grades, and who is falling behind."""

from bot.commands.routing import Router
from bot.commands.submissions import TOPIC

router = Router(TOPIC)
