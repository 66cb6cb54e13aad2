"""Live polls and attendance."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.POLLS)
