"""The settings of one record, for code that treats them all alike.

A handler's TypedDict names only the settings that it reads itself, so a new setting changes no command.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any

from bot import arguments
from bot.arguments.weeks import Weeks
from bot.core.blocks import FactPair
from bot.core.dates import Calendar
from bot.core.declarations.args import Arg
from bot.core.i18n import AnyText, _
from bot.settings.setting import Setting


class SettingTable:
    """Forms, cards and exports have the settings in this order."""

    def __init__(self, *settings: Setting) -> None:
        self._settings = {setting.name: setting for setting in settings}
        if len(self._settings) < len(settings):
            raise ValueError("two settings of a table have the same name")

    def __iter__(self) -> Iterator[Setting]:
        return iter(self._settings.values())

    def __getitem__(self, name: str) -> Setting:
        return self._settings[name]

    @property
    def names(self) -> tuple[str, ...]:
        return tuple(self._settings)

    @property
    def file_keys(self) -> tuple[str, ...]:
        return tuple(setting.key for setting in self)

    def without(self, *names: str) -> SettingTable:
        left_out = [self[name] for name in names]
        return SettingTable(*(setting for setting in self if setting not in left_out))

    def without_parts(self) -> SettingTable:
        """Leaves out settings within the value of another one, such as the minimum of a late penalty."""
        wholes = tuple(f"{setting.field}." for setting in self)
        return SettingTable(*(setting for setting in self if not setting.field.startswith(wholes)))

    def args(self, **own: Callable[[Calendar], Arg]) -> list[Callable[[Calendar], Arg]]:
        """The arguments for a command that calls `with_values`. `own` replaces some of them, by name."""
        return [*({setting.name: setting.arg() for setting in self} | own).values()]

    def change_options(self, **own: Callable[[Calendar], Arg]) -> list[Callable[[Calendar], Arg]]:
        """The options for a command that calls `with_words`. `own` replaces some of them, by name."""
        return [*({setting.name: setting.change_option for setting in self} | own).values()]

    def given(self, values: Mapping[str, object]) -> dict[str, Any]:
        """Those of a command's values that are settings, and are not missing."""
        return {name: values[name] for name in self.names if values.get(name) is not None}

    def with_values[Record](self, record: Record, values: Mapping[str, object]) -> Record:
        """Returns the record with the given values. The other settings stay."""
        return self.replaced(record, self.given(values))

    def with_words[Record](self, record: Record, words: Mapping[str, object], calendar: Calendar) -> Record:
        """Returns the record with the values of these words. Raises BadArgument."""
        values = {}
        for name, typed in self.given(words).items():
            with arguments.blaming(name):
                values[name] = self[name].parse(typed, calendar)
        return self.replaced(record, values)

    def words(self, record: object, calendar: Calendar) -> dict[str, str]:
        """The present values for a form."""
        return {setting.name: setting.typed(record, calendar) for setting in self}

    def facts(self, record: object, calendar: Calendar) -> list[FactPair]:
        """The lines of a card, for the settings that are set."""
        pairs = (setting.fact(record, calendar) for setting in self)
        return [(label, value) for label, value in pairs if value]

    def changes[Record](self, before: Record, after: Record, calendar: Calendar) -> list[str]:
        """A line such as "Attempts: 1 → 2" for each setting that differs."""
        return [
            change_line(setting.short_label, setting.shown(before, calendar), setting.shown(after, calendar))
            for setting in self.without_parts()
            if setting.compared(before) != setting.compared(after)
        ]

    def to_file(self, record: object, weeks: Weeks) -> dict[str, Any]:
        """The keys and values for course.toml, without defaults."""
        values = {setting.key: setting.to_file(setting.of(record), weeks) for setting in self}
        return {key: value for key, value in values.items() if value is not None}

    def merged[Record](self, old: Record, new: Record, origin_keys: Collection[str]) -> Record:
        """Returns `old` with the values that `new` has for these settings."""
        for setting in self.without_parts():
            if setting.origin_key in origin_keys:
                old = setting.put(old, setting.of(new))
        return old

    def replaced[Record](self, record: Record, values: Mapping[str, object]) -> Record:
        """Sets these values, of which None removes one. A part stays if only its whole is replaced."""
        changed = record
        for setting in self:
            changed = setting.put(changed, values.get(setting.name, setting.of(record)))
        return changed


def change_line(label: AnyText, before: str, after: str) -> str:
    """The texts are equal if they are excerpts, or if the reader may not see the values."""
    if before == after:
        return _("{field}: changed", field=label)
    return _("{field}: {before} → {after}", field=label, before=before, after=after)
