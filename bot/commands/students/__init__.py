"""Lists of students who meet some conditions."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.SUBMISSIONS)
