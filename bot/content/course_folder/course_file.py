"""Reads course.toml into tables that know their lines, and collects all problems of a folder."""

import re
import tomllib
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from difflib import get_close_matches
from functools import partial
from typing import Any

from bot.content.course_folder.folder import COURSE_FILE, FolderFile
from bot.core import phrases
from bot.core.bad_values import BadFiles, BadValue
from bot.core.i18n import _
from bot.core.messages import file_too_large
from bot.settings.kinds import FileDates
from bot.settings.table import SettingTable
from documents import text_files

TEXT_BYTES_MAX = 1024 * 1024
PROBLEMS_SHOWN = 15
DIGITS_MAX = 100
ENTRIES_MAX = {
    "material": 5_000,
    "announcement": 2_000,
    "assignment": 500,
    "quiz": 500,
    "group": 100,
    "week": 100,
}

_LONG_STRING = r'""".*?"""|\'\'\'.*?\'\'\''
_SHORT_STRING = r""""(?>(?:[^"\\\n]|\\.)*)"|'[^'\n]*+'"""
_STRING_OR_COMMENT = re.compile(rf"(?P<long>{_LONG_STRING})|{_SHORT_STRING}|#[^\n]*", re.DOTALL)
_OTHER_SPACE = re.compile("[\xa0\u1680\u2000-\u200a\u202f\u205f\u3000]")
"""Such as the no-break space, which comes along with text from a web page or a word processor."""
_TEXT_OR_SPACE = re.compile(rf"(?P<space>{_OTHER_SPACE.pattern})|{_STRING_OR_COMMENT.pattern}", re.DOTALL)
_HEADER = re.compile(r"\s*\[\[?\s*([\w.-]+)\s*\]")
_KEY = re.compile(r"""\s*(?:([\w-]+)|"([^"]*)"|'([^']*)')\s*=""")
_KEY_PART = rf"[ \t]*+(?:[\w-]++|{_SHORT_STRING})[ \t]*+"
_DEEP_KEY = re.compile(rf"(?:^|[\[{{,])(?:{_KEY_PART}\.){{100}}", re.MULTILINE)
"""The time and memory that `tomllib` needs grow with the square of a key's parts."""
_AT_LINE = re.compile(r" \(at (?:line (\d+), column \d+|end of document)\)")

Lines = Mapping[tuple[str, int], Mapping[str, int]]
"""The `Table.lines` of each table, by its name and its index among the tables of that name."""


class Problems:
    """Collects the errors in a folder. Each is reported once, also if its entry matches many files."""

    def __init__(self) -> None:
        self._found: dict[str, None] = {}

    def add(self, place: object, why: object) -> None:
        self._found[f"{place}: {why}"] = None

    @contextmanager
    def at(self, place: object) -> Iterator[None]:
        """Records a BadValue, and goes on after the block."""
        try:
            yield
        except BadValue as bad:
            self.add(place, bad)

    def done(self) -> None:
        """Raises BadFiles if a problem was recorded."""
        if self._found:
            raise BadFiles("\n".join(phrases.first_lines(self._found, PROBLEMS_SHOWN)))


@dataclass(frozen=True, slots=True)
class Table:
    """A table of course.toml. Its methods record a wrong value as a problem, and treat it as missing."""

    values: Mapping[str, Any]
    lines: Mapping[str, int]
    """The line number of each key. The empty key has the line of the table's header."""
    problems: Problems
    number: int = 0
    """Tells apart the entries of an inline list, whose lines are unknown. Otherwise 0."""
    files: Mapping[str, str] = field(default_factory=dict)
    """For joined entries: the `file` of the entry that has set each key."""

    def __or__(self, later: Table) -> Table:
        files = {key: table.file_for(key) for table in (self, later) for key in table.values}
        return Table(
            {**self.values, **later.values}, {**self.lines, **later.lines}, self.problems, files=files
        )

    def file_for(self, key: str) -> str:
        """The `file` of the entry that has set this key."""
        return self.files.get(key) or self.get("file", str) or ""

    def place(self, key: str = "") -> str:
        line = self.lines.get(key) or self.lines[""]
        key = phrases.shorten(key, 100)
        place = _("{file}, line {line}", file=COURSE_FILE, line=line)
        return place + (f" ({self.number})" if self.number else "") + (f", {key}" if key else "")

    def wrong(self, key: str, why: str) -> None:
        self.problems.add(self.place(key), why)

    def get[T](self, key: str, parse: Callable[[str], T]) -> T | None:
        """Numbers, dates and true or false are parsed as their text, so quotes make no difference."""
        value = self.values.get(key)
        with self.problems.at(self.place(key)):
            return None if value is None else _parsed(value, parse)
        return None

    def all[T](self, key: str, parse: Callable[[str], T]) -> list[T]:
        """Parses each value of a list. A single value counts as a list of one."""
        value = self.values.get(key, [])
        with self.problems.at(self.place(key)):
            return [_parsed(each, parse) for each in (value if isinstance(value, list) else [value])]
        return []

    def settings(self, declared: SettingTable, dates: FileDates | None = None) -> dict[str, Any]:
        """The values that the table has for these settings, by their names."""
        values = {}
        for setting in declared:
            values[setting.name] = self.get(setting.key, partial(setting.from_file, dates=dates))
            if setting.needs and setting.key in self.values:
                self.require(declared[setting.needs].key)
        return declared.given(values)

    def require(self, *keys: str) -> None:
        for key in keys:
            if key not in self.values:
                self.wrong("", _("{key} is missing.", key=key))

    def allow(self, keys: Collection[str]) -> None:
        for key in self.values:
            if key not in keys:
                meant = get_close_matches(key[:100].lower(), keys, 1)
                hint = _("Did you mean {key}?", key=meant[0]) if meant else ", ".join(keys)
                self.wrong(key, _("There is no such setting here. {hint}", hint=hint))


class CourseFile:
    def __init__(self, file: FolderFile | None, problems: Problems) -> None:
        """Raises BadFiles if it is not TOML."""
        text, values = "", {}
        with problems.at(COURSE_FILE):
            text = text_of(file) if file else ""
        text = _TEXT_OR_SPACE.sub(lambda found: " " if found["space"] else found[0], text)
        if _DEEP_KEY.search(text):
            problems.add(COURSE_FILE, _("The name of a setting has too many dots."))
            problems.done()
        try:
            values = tomllib.loads(text)
        except (tomllib.TOMLDecodeError, RecursionError) as error:
            at = _AT_LINE.search(str(error))
            line = int(at[1]) if at and at[1] else text.count("\n") + 1
            hint = _(
                'Texts need straight quotes, as in due = "fri 18:00", and each entry a line like [[quiz]].'
            )
            Table({}, {"": line}, problems).wrong("", f"{_AT_LINE.sub('', str(error))}. {hint}")
        except ValueError:
            # Python refuses to read a number with thousands of digits.
            problems.add(COURSE_FILE, _too_many_digits())
        problems.done()
        self._lines = _lines(text)
        self.top = self._table("", 0, values, problems)

    def entries(self, name: str) -> list[Table]:
        """The tables with the header [[name]]."""
        entries = self.top.values.get(name, [])
        entries = entries if isinstance(entries, list) else [entries]
        if not all(isinstance(each, dict) for each in entries):
            self.top.wrong(name, _("Begin each entry with a line [[{name}]].", name=name))
            return []
        if len(entries) > ENTRIES_MAX[name]:
            self.top.wrong(name, too_many_entries(len(entries), ENTRIES_MAX[name]))
            return []
        return [self._table(name, place, each, self.top.problems) for place, each in enumerate(entries)]

    def _table(self, name: str, place: int, values: Mapping[str, Any], problems: Problems) -> Table:
        first_line = self._lines.get(("", 0), {}).get(name, 1)
        lines = self._lines.get((name, place), {})
        return Table(values, {"": first_line, **lines}, problems, place + 1 if name and not lines else 0)


def text_of(file: FolderFile) -> str:
    """The decoded text, with line feeds as line ends. Raises BadValue."""
    if file.size > TEXT_BYTES_MAX:
        raise BadValue(file_too_large(file.path.name, TEXT_BYTES_MAX))
    try:
        return text_files.decode(file.read()).text.replace("\r\n", "\n").replace("\r", "\n")
    except UnicodeDecodeError:
        raise BadValue(_("Please save it as UTF-8.")) from None


def too_many_entries(count: int, limit: int) -> str:
    return _("There are {count} entries; the limit is {limit}.", count=count, limit=limit)


def _too_many_digits() -> str:
    return _("A number has more than {count} digits.", count=DIGITS_MAX)


def _parsed[T](value: object, parse: Callable[[str], T]) -> T:
    """A text stays as typed. In a date or a number, any space counts as a usual one. Raises BadValue."""
    typed = _as_text(value)
    if _OTHER_SPACE.search(typed):
        with suppress(BadValue):
            return parse(typed)
        typed = _OTHER_SPACE.sub(" ", typed).strip()
    return parse(typed)


def _as_text(value: object) -> str:
    """Raises BadValue."""
    if isinstance(value, list | dict):
        raise BadValue(_("Enter one value, not a list."))
    if isinstance(value, int) and abs(value) >= 10**DIGITS_MAX:
        raise BadValue(_too_many_digits())
    return ("yes" if value else "no") if isinstance(value, bool) else str(value)


def _lines(text: str) -> Lines:
    """Finds the line of each key, which `tomllib` does not report. Keys in inline tables are left out."""
    lines: dict[tuple[str, int], dict[str, int]] = defaultdict(dict)
    seen: Counter[str] = Counter()
    table = "", 0
    short = _STRING_OR_COMMENT.sub(
        lambda found: "\n" * found[0].count("\n") if found["long"] else found[0], text
    )
    for number, line in enumerate(short.split("\n"), start=1):
        if header := _HEADER.match(line):
            table = header[1], seen[header[1]]
            seen[header[1]] += 1
            lines["", 0].setdefault(header[1], number)
            lines[table][""] = number
        elif key := _KEY.match(line):
            lines[table][key[key.lastindex or 1]] = number
    return lines
