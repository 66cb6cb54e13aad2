"""The core's chat, joined with the classroom's client."""

from bot.client import LmsClient
from bot.core.declarations.running_chat import RunningChat
from bot.core.registry import Registry

Chat = RunningChat[LmsClient, Registry]
"""What a command gets: the user, the classroom (`lms`) and the calendar."""
