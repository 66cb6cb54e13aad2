"""Teams: students who hand in together."""

from bot.commands.routing import Router
from bot.commands.submissions import TOPIC

router = Router(TOPIC)
