"""Writes the manual's reference of all settings from their declarations."""

from pathlib import Path

import tomli_w

from bot.core.parsing.parser import quote
from bot.core.phrases import names_together
from bot.core.registry import Registry
from bot.settings.assignments import ASSIGNMENT_SETTINGS, SHARED_WITH_QUIZZES
from bot.settings.catalog import CATALOG, Listed
from bot.settings.kinds import DateKind
from bot.settings.setting import Setting

SETTINGS_PAGE = Path(__file__).parents[2] / "docs" / "instructors" / "all-settings.md"

_OPENING = """\
# All settings

The name of each setting in forms, in commands and in `course.toml`.

In a command that changes an assignment or a quiz, `none` restores the default.
[The course file](course-file.md#dates) explains its dates.

<!-- Generated from bot/settings/ by `python -m bot.tools.generate`. -->
"""


def settings_page(registry: Registry) -> str:
    lines = [_OPENING]
    for listed in CATALOG:
        lines += [f"## {listed.heading}\n", _introduction(listed), ""]
        lines += ["| field | in a command | in `course.toml` | notes |", "|---|---|---|---|"]
        lines += [*(_row(setting, listed, registry) for setting in listed.table), ""]
    return "\n".join(lines)


def _introduction(listed: Listed) -> str:
    commands = ", ".join(f"[/{name}](../commands.md#{name})" for name in listed.commands)
    place = f"an entry `[[{listed.entry}]]`" if listed.entry else "the top of `course.toml`"
    text = f"Use {commands} or {place}."
    if listed.entry == "quiz":
        lacking = ASSIGNMENT_SETTINGS.without(*SHARED_WITH_QUIZZES.names).names
        names = names_together([f"`{name}`" for name in lacking])
        text += f"\nA quiz also has the settings of an assignment, except {names}."
        text += " By default it has one attempt, and closes when it is due."
    return text


def _row(setting: Setting, listed: Listed, registry: Registry) -> str:
    in_file: object
    if isinstance(setting.kind, DateKind):
        typed, in_file = "DATE", setting.example
    else:
        typed = quote(setting.example) if " " in setting.example else setting.example
        in_file = (setting.kind.to_file or setting.kind.typed)(setting.from_file(setting.example))
    key = tomli_w.dumps({setting.key: in_file}).strip()
    return f"| {setting.label} | `{setting.name}={typed}` | `{key}` | {_notes(setting, listed, registry)} |"


def _notes(setting: Setting, listed: Listed, registry: Registry) -> str:
    notes = [str(setting.hint)] if setting.hint else []
    if setting.default_text:
        notes.append(f"Default: {setting.default_text}.")
    if setting.needs:
        notes.append(f"Needs “{listed.table[setting.needs].label}”.")
    notes += [
        f"Not in `/{name}`." for name in listed.commands if not registry.commands[name].arg(setting.name)
    ]
    return " ".join(notes)
