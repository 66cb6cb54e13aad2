"""Quizzes: write, take and evaluate them."""

from bot.commands.assignments import TOPIC
from bot.commands.routing import Router

router = Router(TOPIC)
