"""The course as a whole: its terms, its group chats, and who teaches it."""

from bot.commands.people import TOPIC
from bot.commands.routing import Router

router = Router(TOPIC)
