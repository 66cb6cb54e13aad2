"""Intents, as the `*.examples.txt` beside the commands declare them. examples/README.md has the format."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from bot.core.messages import Role

FOLDER = Path(__file__).parents[1] / "commands"
QUESTION = "tutor"
"""Its command gets every message that is not surely something else."""
NONE = "none"
"""The intent of messages that are neither a request nor a question on the course."""
CORRECTION = "correction"
"""The intent of messages that change or add values of the last request."""

_HEADING = re.compile(r"^\[([a-z_.]+)\]\n(?=[a-z]+: )", re.MULTILINE)
_ROLES = {"students": Role.STUDENT, "instructors": Role.INSTRUCTOR, "administrators": Role.ADMINISTRATOR}
_KEYS = frozenset({"for", "command", "otherwise", "fills", "asks", "first", "label", "saves", "reply"})


@dataclass(frozen=True, slots=True)
class Template:
    """A command line such as `/ask to=tutor question={message}`."""

    command: str
    words: Mapping[str, str]
    """By argument: a fixed word, or `{message}`."""

    @property
    def passes_message_on(self) -> bool:
        return "{message}" in self.words.values()

    @property
    def fixed_words(self) -> dict[str, str]:
        return {arg: word for arg, word in self.words.items() if not value_names(word)}


@dataclass(frozen=True, slots=True)
class Intent:
    name: str
    roles: frozenset[Role]
    templates: tuple[Template, ...]
    """The first one counts whose command the user may use. Empty for small talk."""
    label: str
    """The label of its button and the headline of its card. Like `reply`, it is translated when shown."""
    saves: bool
    """Whether its command saves something, and so needs a confirmation."""
    reply: str
    examples: tuple[str, ...]
    fills: Mapping[str, str]
    """The slots of the examples' placeholders, by placeholder."""
    asks: tuple[tuple[str, ...], ...] = ()
    """Optional arguments of which it needs one from each group. The bot asks for a group's first."""
    first: str = ""
    """The intent that creates its assignment, if the course has none yet."""


def value_names(word: str) -> list[str]:
    """Returns the names in a template's word such as "{student|section}"; none for a fixed word."""
    return word[1:-1].split("|") if word.startswith("{") else []


def family(intent: str) -> str:
    """The family of the variant "gradebook.export" is "gradebook"."""
    return intent.partition(".")[0]


@cache
def intents() -> Mapping[str, Intent]:
    """Returns all intents, sorted by name. Raises ValueError for a faulty file."""
    found: dict[str, Intent] = {}
    for path in FOLDER.rglob("*.examples.txt"):
        _comment, *parts = _HEADING.split(path.read_text(encoding="utf-8"))
        for name, body in zip(parts[::2], parts[1::2], strict=True):
            if name in found:
                raise ValueError(f"{path}: another file declares [{name}] too")
            try:
                found[name] = _intent(name, body)
            except (KeyError, ValueError) as error:
                raise ValueError(f"{path}: the header of [{name}] is faulty: {error}") from error
    return dict(sorted(found.items()))


def _intent(name: str, body: str) -> Intent:
    header, _blank, examples = body.partition("\n\n")
    fields = dict(line.split(": ", 1) for line in header.splitlines())
    if unknown := fields.keys() - _KEYS:
        raise KeyError(*unknown)
    people = _ROLES if fields["for"] == "everybody" else fields["for"].split(", ")
    templates = tuple(_template(fields[key]) for key in ("command", "otherwise") if key in fields)
    return Intent(
        name,
        frozenset(_ROLES[each] for each in people),
        templates,
        label=fields["label"] if templates else "",
        saves=bool(templates) and fields.get("saves") != "no",
        reply="" if templates else fields.get("reply", ""),
        examples=tuple(line for line in examples.splitlines() if line.strip() and not line.startswith("# ")),
        fills={
            placeholder: slot
            for slot, _sign, word in (each.partition("=") for each in fields.get("fills", "").split())
            for placeholder in value_names(word)
        },
        asks=tuple(tuple(group.split("|")) for group in fields.get("asks", "").split()),
        first=fields.get("first", ""),
    )


def _template(line: str) -> Template:
    command, *words = line.split()
    return Template(command.removeprefix("/"), dict(word.split("=", 1) for word in words))
