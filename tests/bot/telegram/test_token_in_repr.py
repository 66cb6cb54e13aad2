"""The repr of a Bot has its token, and asyncio logs the repr of a callback's arguments."""

import inspect
import pkgutil
from dataclasses import fields, is_dataclass
from importlib import import_module

from bot.adapters import telegram


def test_no_dataclass_shows_its_bot() -> None:
    modules = pkgutil.walk_packages(telegram.__path__, f"{telegram.__name__}.")
    showing = {
        name
        for module in modules
        for name, kind in inspect.getmembers(import_module(module.name), is_dataclass)
        if kind.__dataclass_params__.repr
        if any(field.repr and "Bot" in str(field.type).split() for field in fields(kind))
    }
    assert showing == set()
