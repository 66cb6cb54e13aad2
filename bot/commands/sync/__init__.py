"""/sync, which makes the course match a folder with `bot.content.course_folder`."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.MATERIALS)
