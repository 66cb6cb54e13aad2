"""Scanned exams. They need pictures, so only the web page has them."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.SUBMISSIONS)
