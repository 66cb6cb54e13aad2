"""The fork server of `tests/programs.py` imports this module. It loads what a program would load on first
use, which takes longer than the rest of most scripts."""

from importlib import import_module

from bot.commands.routing import actions

for module in ("bot.understanding.reader", "bot.understanding.distress.model"):
    import_module(module)
actions()
