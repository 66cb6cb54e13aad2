"""`python -m bot.tools.generate` updates the references of commands and settings, and `bot/locale/`.

Texts without a translation are shown in English.
"""

import subprocess
import sys
from collections import Counter
from collections.abc import Sequence
from datetime import UTC, datetime
from itertools import chain
from pathlib import Path
from tempfile import TemporaryDirectory
from zoneinfo import ZoneInfo

from babel.messages.pofile import read_po, write_po

from bot.adapters.web.texts import page_texts
from bot.client import LmsClient
from bot.commands.chat.help import usage
from bot.commands.registry import build_registry
from bot.core.command import Command
from bot.core.dates import Calendar
from bot.core.declarations.roles import EVERYONE, GROUP, SIGNED_IN
from bot.core.i18n import DOMAIN, LOCALE
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import PERMISSIONS, Role
from bot.core.phrases import capitalize, names_together
from bot.core.registry import Registry
from bot.tools.settings_page import SETTINGS_PAGE, settings_page
from bot.understanding.intents import intents
from protos.effects import KINDS
from protos.errors import ERRORS, FIELD_ERRORS
from protos.texts import TEXTS, WORDS

COMMANDS_PAGE = Path(__file__).parents[2] / "docs" / "commands.md"

OPENING = """\
# Commands

`/help` lists the commands that you can use, and `/help COMMAND` describes one.

- Give `<required>` and `[optional]` arguments in this order, or anywhere in the line as `name=value`.
  Arguments written with `=` can only be given by name.
- A value with spaces needs double quotes. The last argument does not: in most commands it takes the rest of
  the line.
- Name an assignment or a material by its title, in quotes if more follows: `/submit "Clocks on paper"`. Ids
  such as `A1` work too. The bot shows them where two titles are the same, and in the data of buttons.
- The bot asks for required arguments that you leave out, so this page explains only the optional ones.
  It always asks for files and passwords.
- In a class group you can only use the commands that say so. All others need a private chat.

This page is generated: after changing a command, run `python -m bot.tools.generate`.
"""

COMMON = """\
## Common arguments

These optional arguments mean the same in all commands that do not list them.
"""
_COMMON_USES_MIN = 3

_NAMES = {
    Role.STUDENT: "students",
    Role.INSTRUCTOR: "instructors",
    Role.ASSISTANT: "assistants",
    Role.ADMINISTRATOR: "administrators",
}


def full_registry() -> Registry:
    """All commands, with a client that is never used."""
    calendar = Calendar(lambda: datetime.now(UTC), ZoneInfo("UTC"))
    return build_registry(LmsClient({"nobody": "localhost:0"}), calendar, ShownAnswers())


def commands_page(registry: Registry) -> str:
    groups: dict[frozenset[Role], list[Command]] = {}
    for command in registry.commands.values():
        groups.setdefault(command.roles - GROUP, []).append(command)
    order = sorted(groups, key=lambda roles: (-len(roles), [role not in roles for role in Role]))
    sections = [(capitalize(people(roles)), groups[roles]) for roles in order]
    uses = Counter(line for command in registry.commands.values() for line in _arguments(command))
    common: dict[str, str] = {}
    for line, count in uses.most_common():
        if count >= _COMMON_USES_MIN:
            common.setdefault(line.partition(":")[0], line)
    shared = sorted(common.values())
    lines = [OPENING, "| who | commands |\n|---|---|"]
    for who, commands in sections:
        lines.append(f"| {who} | {' '.join(f'[/{command.name}](#{command.name})' for command in commands)} |")
    lines += ["", COMMON, *shared, ""]
    for who, commands in sections:
        lines += [f"## {who}\n", *(_described(command, shared) for command in commands)]
    return "\n".join(lines)


def people(roles: frozenset[Role]) -> str:
    """ "students and instructors"."""
    if roles == EVERYONE:
        return "everyone"
    if roles == SIGNED_IN:
        return "everyone who is signed in"
    names = [_NAMES.get(role, "people who are not signed in") for role in Role if role in roles - PERMISSIONS]
    names += [f"assistants with “{role.value}”" for role in Role if role in roles & PERMISSIONS]
    return names_together(names)


def _described(command: Command, common: Sequence[str]) -> str:
    lines = [f"### /{command.name}", "", f"`{usage(command)}`", "", f"{capitalize(command.summary)}."]
    if command.works_in_groups:
        lines[-1] += " Works in class groups."
    if command.confirm is not None:
        lines[-1] += f" {command.confirm.when}"
    lines.append("")
    if own := [line for line in _arguments(command) if line not in common]:
        lines += [*own, ""]
    if command.example != f"/{command.name}":
        lines += [f"Example: `{command.example}`", ""]
    return "\n".join(lines)


def _arguments(command: Command) -> list[str]:
    """The optional ones. The bot explains each of the others when it asks for it."""
    optional = (arg for arg in command.args_for_people if not arg.required)
    return [f"- `{arg.name}`: {' '.join(str(arg.prompt).split())}" for arg in optional]


def extract_texts(template: Path) -> None:
    """Write all texts of the bot and of the nodes to `template`."""
    _pybabel("extract", "--no-location", "-k", "unless_zero:1,2", "-o", str(template), str(LOCALE.parent))
    with template.open("rb") as opened:
        texts = read_po(opened)
    errors = (message for _code, message in ERRORS.values())
    words = chain.from_iterable(words.values() for words in WORDS.values())
    meanings = (text for intent in intents().values() for text in (intent.label, intent.reply))
    headings = (kind.quoted_below for kind in KINDS.values())
    of_nodes = chain(errors, FIELD_ERRORS.values(), TEXTS.values(), words, headings)
    for message in chain(meanings, of_nodes, page_texts()):
        if message:
            texts.add(message)
    with template.open("wb") as opened:
        # Without line numbers, which change too often.
        write_po(opened, texts, width=110, no_location=True, sort_output=True)


def main() -> None:
    registry = full_registry()
    COMMANDS_PAGE.write_text(commands_page(registry), "utf-8")
    SETTINGS_PAGE.write_text(settings_page(registry), "utf-8")
    with TemporaryDirectory() as folder:
        template = Path(folder) / f"{DOMAIN}.pot"
        extract_texts(template)
        catalogs = ["-D", DOMAIN, "-d", str(LOCALE), "-w", "110"]
        options = ["--no-fuzzy-matching", "--ignore-obsolete", "--ignore-pot-creation-date"]
        _pybabel("update", *catalogs, *options, "-i", str(template))


def _pybabel(*arguments: str) -> None:
    command = [sys.executable, "-m", "babel.messages.frontend", "-q", *arguments]
    ended = subprocess.run(command, stderr=subprocess.PIPE, text=True, check=False)  # noqa: S603
    for line in ended.stderr.splitlines():
        # Babel also warns of f-strings in the values of placeholders. A test finds those in the texts.
        if "Skipping f-string" not in line:
            print(line, file=sys.stderr)
    if ended.returncode:
        sys.exit(ended.returncode)


if __name__ == "__main__":
    main()
