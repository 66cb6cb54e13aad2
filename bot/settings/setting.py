"""The declaration of one setting, and what follows from it."""

from collections.abc import Callable
from dataclasses import KW_ONLY, dataclass, replace
from typing import Any

from bot import arguments
from bot.arguments.weeks import Weeks
from bot.core.blocks import FactPair
from bot.core.date_reader import continues_date
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import DateArg
from bot.core.declarations.args import Arg, Option
from bot.core.declarations.inputs import Kind
from bot.core.i18n import LazyText, _
from bot.settings.kinds import DateKind, FileDates, ValueKind

NONE = "none"
_NONE_WORDS = arguments.NONE_WORDS | {"-"}


class _ChangeOption(Option):
    def canonical(self, value: str) -> str:
        """Its parser returns the checked words."""
        return value


@dataclass(frozen=True, slots=True, eq=False)
class Setting:
    name: str
    """The name of its option."""
    field: str
    """The path to its value in the record, such as "rules.attempts_max"."""
    kind: ValueKind[Any] | DateKind
    label: LazyText
    question: LazyText | Callable[[Calendar], LazyText]
    """The chat asks it, and the help shows it. A function can name the calendar's time zone."""
    _: KW_ONLY
    example: str
    """A value other than the default, as in course.toml. The manual shows it, and the tests set it."""
    default: Any = None
    """The value if it is not set. Cards and exports leave it out, and "none" restores it."""
    default_text: LazyText | None = None
    """What the default means, such as "no limit"."""
    hint: LazyText | None = None
    required: bool = False
    needs: str = ""
    """The name of a setting without which this one has no meaning."""
    is_prominent: bool = False
    """A form shows it even while it is empty."""
    section: LazyText | None = None
    """The heading of the form's folded section that has it."""
    is_negated: bool = False
    """The field says the opposite, as `silent` does for notify."""
    card_label: LazyText | None = None
    """Replaces the label on cards."""
    card_line: Callable[[Any, Calendar], FactPair] | None = None
    """Makes its line on a card from the record, if the label and the value do not say enough."""
    released_key: str = ""
    """Its key in course.toml, if that is not its name."""
    released_origin_key: str = ""
    """Its name in the origins of synced items, if that is not its name in the contract."""

    @property
    def key(self) -> str:
        return self.released_key or self.name

    @property
    def contract_name(self) -> str:
        return self.field.rpartition(".")[2]

    @property
    def origin_key(self) -> str:
        return self.released_origin_key or self.contract_name

    @property
    def short_label(self) -> LazyText:
        return self.card_label or self.label

    def of(self, record: object) -> Any:
        """Returns its value in the record."""
        value = record
        for name in self.field.split("."):
            if value is None:
                return self.default
            value = getattr(value, name)
        return not value if self.is_negated else value

    def put[Record](self, record: Record, value: object) -> Record:
        """Returns the record with this value. A part of something that the record lacks is dropped."""
        changed: Record = _replaced(record, self.field, not value if self.is_negated else value)
        return changed

    def arg(self, arg_class: type[Arg] | None = None, **differences: Any) -> Callable[[Calendar], Arg]:
        """The argument for a command, which gets the parsed value. `differences` are fields of its class."""

        def declared(calendar: Calendar) -> Arg:
            usual = self._arg(calendar)
            return (arg_class or type(usual)).like(usual, **differences)

        return declared

    def change_option(self, calendar: Calendar) -> Arg:
        """The option for a command that changes an item. The command gets checked words, because None cannot
        mean both "not given" and "removed"."""
        arg = self._arg(calendar)
        none_word = "" if self.required else arg.none_word or NONE

        def checked(words: str) -> str:
            if none_word and means_none(words):
                return none_word
            value = self.parse(words, calendar)
            is_picked = arg.kind in {Kind.DATE, Kind.SWITCH, Kind.CHOICE}
            return self._kind(calendar).typed(value) if is_picked else words.strip()

        option = arg if isinstance(arg, DateArg) else _ChangeOption.like(arg)
        return replace(option, required=False, named=True, parse=checked, none_word=none_word)

    def parse(self, words: str, calendar: Calendar) -> Any:
        """Reads the words of a change, so also "none" and past dates. Raises BadValue."""
        if means_none(words) and not self.required:
            return self.default
        return self._kind(calendar).parse(words)

    def typed(self, record: object, calendar: Calendar) -> str:
        """The value for its field in a form. It is empty for the default, unless that is a choice."""
        value, kind = self.of(record), self._kind(calendar)
        if value is None or (value == self.default and kind.input.kind is not Kind.CHOICE):
            return ""
        return kind.typed(value)

    def shown(self, record: object, calendar: Calendar) -> str:
        value, kind = self.of(record), self._kind(calendar)
        if value == self.default and self.default_text:
            return str(self.default_text)
        if value in (None, "", ()):
            return _("none")
        return (kind.shown or kind.typed)(value)

    def fact(self, record: object, calendar: Calendar) -> FactPair:
        """Its line on a card. That of the default has no value, so `facts` leaves it out."""
        if self.card_line:
            return self.card_line(record, calendar)
        is_set = self.of(record) not in (self.default, "")
        return str(self.short_label), self.shown(record, calendar) if is_set else None

    def from_file(self, words: str, dates: FileDates | None = None) -> Any:
        """Reads its value in course.toml, which can also name the default. Raises BadValue."""
        if isinstance(self.kind, DateKind):
            if dates is None:
                raise TypeError(f"{self.key} is a date, which needs the weeks of the term")
            return self.kind.from_file(words, dates)
        if self.default is not None and words == self.kind.typed(self.default):
            return self.default
        return (self.kind.from_file or self.kind.parse)(words)

    def to_file(self, value: Any, weeks: Weeks) -> object:
        """The value for course.toml, or None if the key is left out."""
        if isinstance(self.kind, DateKind):
            return self.kind.to_file(value, weeks)
        if value in (None, self.default):
            return None
        return (self.kind.to_file or self.kind.typed)(value)

    def compared(self, record: object) -> Any:
        """The value of which a sync stores the digest."""
        value = self.of(record)
        if isinstance(self.kind, ValueKind) and self.kind.compared and value is not None:
            return self.kind.compared(value)
        return not value if self.is_negated else value

    def _kind(self, calendar: Calendar, *, allows_past: bool = True) -> ValueKind[Any]:
        if isinstance(self.kind, DateKind):
            return self.kind.in_chat(calendar, allows_past=allows_past)
        return self.kind

    def _arg(self, calendar: Calendar) -> Arg:
        kind = self._kind(calendar, allows_past=False)
        arg = (Arg if self.required else Option)(
            self.name,
            self.question(calendar) if callable(self.question) else self.question,
            kind.parse,
            label=self.label,
            hint=self.hint,
            input=kind.input,
            is_prominent=self.is_prominent,
            section=self.section,
            none_word="no" if kind.input.kind is Kind.SWITCH else "",
        )
        if not isinstance(self.kind, DateKind):
            return arg
        return DateArg.like(arg, calendar=calendar, goes_on=continues_date)


def means_none(words: str) -> bool:
    return words.strip().lower() in _NONE_WORDS


def no_line(record: object, calendar: Calendar) -> FactPair:
    """The `card_line` of a setting that cards show in another way."""
    return "", None


def _replaced(owner: Any, path: str, value: object) -> Any:
    if owner is None:
        return None
    name, _dot, rest = path.partition(".")
    return replace(owner, **{name: _replaced(getattr(owner, name), rest, value) if rest else value})
