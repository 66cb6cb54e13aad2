"""Announcements, and corrections of published texts."""

from bot.commands.materials import TOPIC
from bot.commands.routing import Router

router = Router(TOPIC)
