"""The places of the web page. Each is a query, whose rows and cards are those of the command of its name."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.MATERIALS)
