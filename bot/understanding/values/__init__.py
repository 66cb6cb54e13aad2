"""Turns the tagged spans of a message into the words of a command's arguments."""

from bot.understanding.values.filling import Filled, fill
from bot.understanding.values.slot import Source

__all__ = ["Filled", "Source", "fill"]
