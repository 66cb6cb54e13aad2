"""Lists of students who meet some conditions, and the record of one student."""

from bot.commands import topics
from bot.commands.routing import Router

router = Router(topics.STUDENTS)
