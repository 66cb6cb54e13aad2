"""Sections of the class, and assistants."""

from bot.commands.routing import Router, Topic
from bot.core.i18n import N_

TOPIC = Topic(7, "sections", N_("Sections and assistants"), ("sections", "assistants"))
router = Router(TOPIC)
