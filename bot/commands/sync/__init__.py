"""The course as a folder: makes the course match one, and exports it. /sync and `homeroom sync` share it.

folder ─► contents ─► plan ─► report
            ▲
course_file, weeks
"""

from bot.commands.materials import TOPIC
from bot.commands.routing import Router

router = Router(TOPIC)
