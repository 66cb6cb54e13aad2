"""The rules of the course as a whole: late days and letter grades."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.SUBMISSIONS)
