"""Grading in a row: each grader gets one piece after the other, and uses comments again."""

from bot.commands.routing import Router
from bot.commands.submissions import TOPIC

router = Router(TOPIC)
