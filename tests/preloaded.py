"""The fork server of `tests/programs.py` imports this module. It loads what a program would load on first
use, which takes longer than the rest of most scripts."""

import gc
from importlib import import_module

from bot.commands.routing import actions
from storage.sqlite import _expected
from storage.state.schema import SCHEMA

for module in ("bot.understanding.reader", "bot.understanding.distress.model", "boto3"):
    import_module(module)
actions()
_expected(SCHEMA, SCHEMA.version)
gc.freeze()  # a collection in a child would copy every page
