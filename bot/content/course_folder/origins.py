"""Entries of a folder and items of the course in a common form, and which side has changed a setting.

The origin of an item has the settings that the folder had at the last sync. If the folder still has the same,
a different value in the course comes from the chat, and stays.
"""

import hashlib
import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, is_dataclass
from datetime import datetime
from functools import cached_property

from bot.client import Origin
from bot.settings.kinds import DateKind
from bot.settings.table import SettingTable

Settings = Mapping[str, str]
"""The value of each setting by its name, as a result of `digest` or `opening`."""
CHOSEN_PREFIX = "chosen:"
"""Begins the id of an assignment that an answer has made of a file."""
PUBLISHED = "published"
"""A key of course.toml. Only an entry that has it has this setting, and no item has. See `plan_states`."""
REMOVED = "removed"
"""In the origin of an item that a sync has withdrawn: whether it was published."""
_OPEN = "open"


@dataclass(frozen=True, eq=False, kw_only=True)
class Described[T]:
    value: T
    kind: str = ""
    """An entry belongs only to an item of its kind: a quiz never becomes an essay."""
    title: str
    content: str
    """A digest that survives a new title, path or date. Empty if there is no content."""
    settings: Settings
    text: tuple[str, ...] = ()
    """The words and file digests of a task, to measure how much of it has changed."""
    hint: str = ""
    """Besides the title, what suggests that an entry and an item belong together."""

    @cached_property
    def words(self) -> frozenset[str]:
        return frozenset(self.text)


@dataclass(frozen=True, eq=False, kw_only=True)
class Entry[T](Described[T]):
    key: str
    """Names the entry in answers."""
    path: str
    entry_id: str = ""
    document: str = ""
    """The SHA-256 of the file with the task, if its words cannot be read."""
    week: int | None = None
    week_start: datetime | None = None

    @property
    def published(self) -> bool | None:
        return self.settings[PUBLISHED] == "yes" if PUBLISHED in self.settings else None

    def origin(self, item_id: str) -> Origin:
        return Origin(
            item_id=item_id,
            path=self.path,
            entry_id=self.entry_id,
            content=self.content,
            settings=encoded(self.settings),
            week=self.week,
            week_start=self.week_start,
        )


@dataclass(frozen=True, eq=False, kw_only=True)
class Item[T](Described[T]):
    id: str
    origin: Origin | None
    name: str
    """The name that the list shows."""
    withdrawn: bool = False
    protected: bool = False
    """A wrong guess would give students' work to another task, or keep a new task from them."""
    work: str = ""
    """Its submissions and grades, in words."""
    files: frozenset[str] = frozenset()
    """The SHA-256 of each of its files."""


@dataclass(frozen=True, slots=True)
class Differences:
    """The names of the settings in which the folder and the course differ."""

    from_folder: list[str]
    from_chat: list[str]
    """The folder has not changed these, so they stay."""
    from_both: list[str]
    """Those of `from_folder` that replace a change in the chat."""


def compare(folder: Settings, course: Settings, origin: Origin | None, now: datetime) -> Differences:
    """Finds which side has changed each setting. A setting that the origin lacks follows the folder."""
    folder, course, before = (effective(each, now) for each in (folder, course, remembered(origin)))
    differing = [name for name in folder if folder[name] != course.get(name)]
    changed = [name for name in differing if folder[name] != before.get(name)]
    return Differences(
        from_folder=changed,
        from_chat=[name for name in differing if name not in changed],
        from_both=[name for name in changed if name in before and course.get(name) != before[name]],
    )


def digests(declared: SettingTable, record: object) -> dict[str, str]:
    """The record's settings in the form that an origin stores."""
    found = {}
    for setting in declared.without_parts():
        is_opening = isinstance(setting.kind, DateKind) and setting.kind.is_opening
        value = setting.compared(record)
        found[setting.origin_key] = opening(value) if is_opening else digest(value)
    return found


def digest(value: object) -> str:
    """A short hash of a setting. The course stores it, so later releases must calculate the same."""
    return hashlib.sha256(json.dumps(value, default=_plain, sort_keys=True).encode()).hexdigest()[:16]


def _plain(value: object) -> object:
    if isinstance(value, datetime):
        return _minute(value)
    if is_dataclass(value) and not isinstance(value, type):
        # Without empty fields, so that a new field changes no digest.
        return {name: each for name, each in asdict(value).items() if each}
    return str(value)


def opening(moment: datetime | None) -> str:
    """A setting for the time at which something opens. It stays readable, because all past times mean the
    same."""
    return _OPEN if moment is None else f"@{_minute(moment)}"


def state_setting(published: bool | None) -> Settings:
    return {} if published is None else {PUBLISHED: "yes" if published else "no"}


def effective(settings: Settings, now: datetime) -> Settings:
    """Gives all openings that have passed the same value, and leaves out the state."""

    def has_passed(value: str) -> bool:
        return value.startswith("@") and value[1:].isdecimal() and int(value[1:]) <= _minute(now)

    return {
        name: _OPEN if has_passed(value) else value for name, value in settings.items() if name != PUBLISHED
    }


def _minute(moment: datetime) -> int:
    """Dates in a course file have no seconds."""
    return int(moment.timestamp() // 60)


def encoded(settings: Settings) -> str:
    return " ".join(f"{name}={value}" for name, value in sorted(settings.items()))


def remembered(origin: Origin | None) -> Settings:
    parts = [each.partition("=") for each in origin.settings.split()] if origin else []
    return {name: value for name, _equals, value in parts}
