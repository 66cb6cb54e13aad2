"""Compares the tags of the examples with the arguments that the commands declare."""

from collections.abc import Mapping
from datetime import UTC, datetime
from functools import cache
from zoneinfo import ZoneInfo

from bot.commands.routing import routers
from bot.core.command import Command
from bot.core.dates import Calendar
from bot.understanding.intents import Intent
from bot.understanding.tags import GENERAL_TAGS, REFERENCES, Span


@cache
def commands() -> Mapping[str, Command]:
    calendar = Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC"))
    return {command.name: command for router in routers() for command in router.commands(calendar)}


def slots_of_placeholders(intent: Intent) -> dict[str, str]:
    if not intent.templates:
        return {}
    template = intent.templates[0]
    names = (arg.name for arg in commands()[template.command].args if arg.name not in template.words)
    return {**{name: name for name in names}, **intent.fills}


def fault_of(tag: str, intent: Intent) -> str:
    """Says why the intent's command has no use for the tag; empty if it has."""
    span = Span(tag, 0, 0)
    if span.arg in GENERAL_TAGS:
        return ""
    arg = commands()[intent.templates[0].command].arg(span.arg) if intent.templates else None
    if arg is None or not arg.is_word:
        return f"{span.arg} is no argument that can be said"
    if span.fixed and not span.part and span.fixed not in REFERENCES and not arg.takes(span.fixed):
        return f"{span.arg} does not take {span.fixed}"
    return ""


def arguments_to_say(command: Command) -> set[str]:
    return {arg.name for arg in command.args_for_people if arg.is_word}
