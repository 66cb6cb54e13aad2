"""The grades of the whole class: totals, statistics, import and export."""

from bot.commands.grading import TOPIC
from bot.commands.routing import Router

router = Router(TOPIC)
