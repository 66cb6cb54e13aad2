"""Finds the commands that the bot's sentences name. The page shows their titles instead, as buttons.

"You can search in /users." reads "You can search in Users." there. That holds for a command after a word and
at the end of a clause. Any other is the beginning of a line to type, and stays as it is.
"""

import re
from functools import cache
from string import Formatter

from bot.core.i18n import texts_with_commands
from bot.core.registry import Registry

_NAMED = re.compile(r"(?<=\w )(/[a-z]{2,32}|\{command\})(?=[.,:?](?:\s|$))")


def command_titles(registry: Registry) -> dict[str, str]:
    """Such as "Sign in" for "/login"."""
    return {f"/{name}": command.page_title for name, command in registry.commands.items()}


def named_commands(text: str) -> list[str]:
    """Only those in a text of the catalog. An assignment called "Implement /login" keeps its title."""
    if " /" not in text or not _NAMED.search(text):
        return []
    found: list[str] = []
    for template in tuple(texts_with_commands):
        fixed_parts, patterns = _parts_and_patterns(template)
        if all(part in text for part in fixed_parts):
            found += (command for pattern in patterns for command in pattern.findall(text))
    return sorted(set(found))


@cache
def _parts_and_patterns(template: str) -> tuple[list[str], list[re.Pattern[str]]]:
    """The words between the placeholders, and a pattern for each command with the words before it."""
    patterns = []
    for named in _NAMED.finditer(template):
        before = template[: named.start()].rpartition("}")[2]
        command = "/[a-z]+" if named[1] == "{command}" else named[1]
        patterns.append(re.compile(f"{re.escape(before)}({command}){re.escape(template[named.end()])}"))
    return [part for part, *_field in Formatter().parse(template)], patterns
