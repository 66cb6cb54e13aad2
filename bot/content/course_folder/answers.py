"""What an instructor says about the lines of a plan, such as "skip 3 5-7" or "publish README.md"."""

import re
from collections.abc import Iterable, Sequence
from enum import StrEnum
from fnmatch import fnmatchcase
from typing import NamedTuple

from bot import arguments
from bot.core.bad_values import BadValue
from bot.core.date_reader import read_iso_day
from bot.core.i18n import _
from bot.core.phrases import shorten
from protos.limits import POINTS_MAX

_NUMBERS = re.compile(r"(\d{1,5})(?:[-–](\d{1,5}))?")
_ASSIGNMENT = re.compile(
    r"(?P<file>.{1,1000}?) (?P<points>[0-9]{1,9}) (?P<day>[0-9]{4}-[0-9-]{5})"
    r"(?:[ T](?P<time>(?:[01]?[0-9]|2[0-3]):[0-5][0-9]))?"
)
_YEARS = range(2000, 2200)


class Verb(StrEnum):
    """The first word of an answer. It is the same in every language, like the settings of course.toml."""

    SKIP = "skip"
    PUBLISH = "publish"
    PRIVATE = "private"
    NOW = "now"
    WEEKLY = "weekly"
    START = "start"
    SAME = "same"
    NEW = "new"
    ASSIGN = "assign"
    UNDO = "undo"


ABOUT_FILES = (Verb.PUBLISH, Verb.PRIVATE)
ABOUT_FOLDERS = (*ABOUT_FILES, Verb.NOW, Verb.WEEKLY)
ABOUT_IDENTITY = (Verb.SAME, Verb.NEW)
CHOOSE = "choose"
"""The verb of a tick on a file: students get it, unless the screening holds it back."""
LIST, SHOW, SUMMARY = "list", "show", "summary"
"""The words that change only what is shown."""


class Answer(NamedTuple):
    verb: str
    key: str
    """The path, or what else names the line in every plan for the folder."""
    item_id: str = ""
    """The item of the course that the line has named. For `assign`: the points, a space and the due date."""


class Target(NamedTuple):
    """A line or a file that an answer can name."""

    key: str
    verbs: Sequence[str]
    item_id: str = ""
    number: int = 0
    """The number of the line, or 0 for a file that has no line."""
    name: str = ""
    """The title or path that the line shows."""
    members: Sequence[str] = ()
    """The keys that get the answer, if that is not `key`."""

    @property
    def is_file(self) -> bool:
        return not (self.number or self.key.endswith("/"))

    def matches(self, pattern: str) -> bool:
        """A pattern finds only single files and items, so that it chooses no folder by accident."""
        if self.key.endswith("/") or self.members:
            key = self.key.casefold()
            return not self.members and pattern.replace("[[]", "[") in {key, key[:-1]}
        return any(fnmatchcase(each.casefold(), pattern) for each in (self.key, self.name) if each)


def is_answer(line: str) -> bool:
    return line.strip().partition(" ")[0].lower() in list(Verb)


def has_numbers(line: str) -> bool:
    parts = line.replace(",", " ").split()[1:]
    return bool(parts) and all(map(_NUMBERS.fullmatch, parts))


def with_answer(earlier: Iterable[Answer], line: str, targets: Sequence[Target]) -> list[Answer]:
    """Adds the answers of a typed line. Raises BadValue."""
    word, _space, rest = line.strip().partition(" ")
    if not is_answer(line) or not rest:
        raise BadValue(_("Type one of these words and the number of a line: {words}", words=", ".join(Verb)))
    verb = Verb(word.lower())
    if verb is Verb.START:
        return [
            *(answer for answer in earlier if answer.verb != verb),
            Answer(verb, read_iso_day(rest.strip(), _YEARS).isoformat()),
        ]
    if verb is Verb.ASSIGN:
        task = _assignment(rest.strip(), targets)
        return [*(answer for answer in earlier if answer[:2] != task[:2]), task]
    named = named_by(rest.strip(), targets)
    keys = {key for target in named for key in target.members or [target.key]}
    if verb is Verb.UNDO:
        return [answer for answer in earlier if answer.key not in keys]
    fitting = [target for target in named if verb in target.verbs]
    if not fitting:
        words = ", ".join([*named[0].verbs, Verb.UNDO])
        name = named[0].name if named[0].members else named[0].key
        raise BadValue(_("For {name} you can type: {words}", name=name, words=words))
    new = dict.fromkeys(
        Answer(verb, key, target.item_id) for target in fitting for key in target.members or [target.key]
    )
    return [*(answer for answer in earlier if answer not in new), *new]


def file_named(words: str, targets: Sequence[Target]) -> str:
    """The path of the first file with this number or pattern. Raises BadValue."""
    files, named = {each.key for each in targets if each.is_file}, named_by(words.strip(), targets)
    if path := next((key for each in named for key in each.members or [each.key] if key in files), ""):
        return path
    raise BadValue(_("That line is no file that students can get. Type list to see all files."))


def _assignment(words: str, targets: Sequence[Target]) -> Answer:
    """The date has a year, so that it means the same when the card is confirmed. Raises BadValue."""
    found = _ASSIGNMENT.fullmatch(words)
    if found is None:
        example = f"{Verb.ASSIGN} 3 10 2027-02-19 18:00"
        raise BadValue(_("Type the file, the points and the due date, as in: {example}", example=example))
    if len({key for each in named_by(found["file"], targets) for key in each.members or [each.key]}) > 1:
        raise BadValue(_("Name one file for each assignment."))
    points = arguments.whole_number(0, POINTS_MAX)(found["points"])
    settings = f"{points} {read_iso_day(found['day'], _YEARS)} {found['time'] or '23:59'}"
    return Answer(Verb.ASSIGN, file_named(found["file"], targets), settings)


def named_by(words: str, targets: Sequence[Target]) -> list[Target]:
    """`words` are numbers and ranges, or one path or name, which can have `*`. Raises BadValue."""
    parts = words.replace(",", " ").split()
    ranges = [found for part in parts if (found := _NUMBERS.fullmatch(part))]
    if ranges and len(ranges) == len(parts):
        numbered = {target.number: target for target in targets if target.number}
        numbers: set[int] = set()
        for found in ranges:
            first, last = sorted((int(found[1]), int(found[2] or found[1])))
            if first not in numbered or last not in numbered:
                raise _no_line(found[0])
            numbers.update(range(first, last + 1))
        return [numbered[number] for number in sorted(numbers)]
    pattern = words.strip('"').casefold().replace("[", "[[]")
    if named := [target for target in targets if target.matches(pattern)]:
        return named
    raise _no_line(words)


def _no_line(words: str) -> BadValue:
    return BadValue(_("The list has no line “{words}”. Use a number or a path.", words=shorten(words)))
