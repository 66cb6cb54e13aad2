"""A group of the course's settings: one command changes them, with one form and one write."""

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from bot import arguments
from bot.chat import Chat
from bot.client import LmsClient, Receipt
from bot.core.bad_values import BadValue
from bot.core.command import Present
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import CHANGE
from bot.core.declarations.args import Arg, Choice
from bot.core.declarations.inputs import Kind
from bot.core.i18n import LazyText, _
from bot.core.messages import Role
from bot.core.phrases import capitalize
from bot.settings.kinds import YES_OR_NO, ValueKind
from bot.settings.setting import Setting
from bot.settings.table import SettingTable

Parts = dict[str, Any]
"""New values for fields of a record, by name. The nodes replace each whole, and keep the others."""


@dataclass(frozen=True, slots=True)
class Source:
    """A record that the nodes store."""

    empty: Any
    """The record of a new course."""
    read: Callable[[LmsClient], Awaitable[Any]]
    write: Callable[[LmsClient, str, Parts], Awaitable[Receipt[Any]]]
    """Its second argument is the request id."""
    changed_by: frozenset[Role]
    """These roles get the form. The nodes check the permission."""
    is_per_term: bool = False


@dataclass(frozen=True, slots=True, eq=False)
class SettingGroup:
    command: str
    heading: LazyText
    source: Source
    table: SettingTable
    """The command takes the first setting without its name."""

    def args(self, **of_first: Any) -> list[Arg | Callable[[Calendar], Arg]]:
        """The command's arguments, whose values are words. `of_first` has fields of the first one's Arg."""
        first, *others = self.table
        unnamed = partial(_arg, first, named=False, **of_first)
        options: list[Arg | Callable[[Calendar], Arg]] = [*(partial(_arg, each) for each in others), CHANGE]
        return [*options, unnamed] if of_first.get("rest") else [unnamed, *options]

    def may_change(self, chat: Chat) -> bool:
        return bool(chat.roles & self.source.changed_by)

    async def current(self, chat: Chat) -> Any:
        """The record that a write changes, also while the chat shows a past term."""
        return await self.source.read(chat.lms.in_current_term())

    async def present(self, chat: Chat, values: object) -> Present | None:
        if not self.may_change(chat):
            return None
        words = self.table.words(await self.current(chat), chat.calendar)
        # Given values are never behind "More options".
        return Present(words, given=words, opens=not any(words.values()))

    async def new_parts(self, chat: Chat, words: Mapping[str, object]) -> Parts:
        """The parts that these arguments change. Raises BadValue and BadArgument."""
        changed = self.table.with_words(await self.current(chat), words, chat.calendar)
        given = [self.table[name] for name in self.table.given(words)]
        for setting in given:
            if not self.applies(setting, changed) and words.get(setting.needs) is None:
                with arguments.blaming(setting.needs):
                    raise BadValue(_("“{setting}” needs this value.", setting=setting.label))
        return {part_of(setting): getattr(changed, part_of(setting)) for setting in given}

    async def save(self, chat: Chat, words: Mapping[str, object]) -> Receipt[Any]:
        return await self.source.write(chat.lms, chat.request_id, await self.new_parts(chat, words))

    def applies(self, setting: Setting, record: object) -> bool:
        """Whether the setting that it needs is set."""
        if not setting.needs:
            return True
        needed = self.table[setting.needs]
        return bool(needed.of(record) != needed.default)


def part_of(setting: Setting) -> str:
    return setting.field.partition(".")[0]


def _arg(setting: Setting, calendar: Calendar, **differences: Any) -> Arg:
    """The question for a choice or a switch has buttons."""
    arg, kind = replace(setting.change_option(calendar), **differences), setting.kind
    if not isinstance(kind, ValueKind) or arg.kind not in {Kind.CHOICE, Kind.SWITCH}:
        return arg

    async def choices(chat: object, values: object) -> list[Choice]:
        offered = kind.input.choices or YES_OR_NO.input.choices
        return [Choice(word, capitalize(label)) for word, label in offered]

    def chosen(words: str) -> str:
        """ "/forum none" must not restore the default, which allows all posts."""
        return kind.typed(kind.parse(words))

    none_word = arg.none_word if arg.kind is Kind.SWITCH else ""
    return replace(arg, parse=chosen, choices=choices, none_word=none_word)
