"""Whether students see a material, a week, an assignment, a quiz or an announcement."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.MATERIALS)
