"""The arguments of a command: what all of them share. `arg_kinds.py` has texts, dates, people and so on.

The core calls an argument's methods. If only one command needs other behaviour, it overrides the method in a
subclass of its own.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, fields
from datetime import datetime
from typing import Any, ClassVar, Self

from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import Input, Kind, Parser
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.running_chat import AnyChat
from bot.core.i18n import AnyText, LazyText
from bot.core.messages import Button


@dataclass(frozen=True, slots=True)
class Choice:
    """A value that is offered as a button."""

    value: str
    label: str
    date: datetime | None = None
    """If there are too many choices, those whose dates are nearest to now get the buttons."""
    is_extra: bool = False
    """It always gets a button, after the others, and takes the place of none."""


@dataclass(frozen=True, slots=True)
class PartQuestion:
    """A question for one part of a value that takes several answers, such as one criterion's points."""

    prompt: AnyText
    keep: Callable[[str], str]
    """Adds the answer to the argument's value so far, and returns the new value. Raises BadValue."""
    whole: bool = False
    """The answer completes the argument."""
    is_text: Callable[[str], bool] | None = None
    """Tells whether the words after the answer are the command's optional text, as in "18 Well done"."""


type Declared = Any
"""The parsed values of a command's arguments, by name. Each handler and hook declares those that it reads in
a TypedDict, and tests/bot/commands/test_argument_types.py compares that with the arguments."""
Words = Mapping[str, str]
"""The values that the user has given so far, as text and by the argument's name."""
Parse = Callable[[str], Any]
Choices = Callable[[AnyChat, Declared], Awaitable[list[Choice]]]
Count = Callable[[AnyChat, Declared], Awaitable[int]]
Parts = Callable[[AnyChat, Declared], Awaitable[PartQuestion | None]]
Check = Callable[[AnyChat, Any], Awaitable[object]]


@dataclass(frozen=True, slots=True)
class CountedChoices:
    """Choices that can be many, such as all students. They are not read if there are too many for buttons."""

    read: Choices
    count: Count
    """Must not exceed the number of choices."""
    list_button: Callable[[], Button] | None = None
    """Leads to their list, and is shown if there are too many."""

    def __call__(self, chat: AnyChat, values: Declared) -> Awaitable[list[Choice]]:
        return self.read(chat, values)


@dataclass(frozen=True)
class Arg:
    """A short value, such as a number, an id or one of several words."""

    name: str
    prompt: LazyText
    """The question that the bot asks if the value is missing."""
    parse: Parse = str
    """Converts the typed word. Raises BadValue. A `Parser` also decides the kind of the form's field."""
    _: KW_ONLY
    required: bool = True
    replaced_by: tuple[str, ...] = ()
    """Options that can be given instead. With one of them this argument is not required. After this
    argument, their `name=value` is ordinary text."""

    # On the command line
    named: bool = False
    """It is given only as `name=value`, and not by its position."""
    rest: bool = False
    """It takes the rest of the line."""
    goes_on: Callable[[str, str], bool] | None = None
    """For a value of several words without quotes. Gets the value so far and the next words, and returns
    whether they belong to it."""

    # In a dialog
    choices: Choices | None = None
    """Returns the values to offer as buttons. Of more than eight, only some with a date get one. Raises
    BadValue if there is nothing to choose from, which ends the dialog."""
    other_ways: Callable[[AnyChat, Declared], Sequence[Button]] | None = None
    """Returns further buttons for the question, for a user who has no such value."""
    known: Callable[[AnyChat, Declared], Awaitable[str | None]] | None = None
    """Returns the value if the bot need not ask for it, else None."""
    parts: Parts | None = None
    """Returns the question for the next part of the value, or None if nothing is missing."""
    check: Check | None = None
    """Checks the parsed value with the classroom as soon as it is given. Raises BadValue."""

    # In a form
    label: LazyText | None = None
    """The label of its field. An argument without a label has no field."""
    hint: LazyText | None = None
    """The text below the label. Default for typed values: what follows the question in the prompt."""
    input: Input | None = None
    """The kind of its field, if that does not follow from the parser or from the kind of argument."""
    none_word: str = ""
    """The word that removes a stored value. A form sends it for a field that was emptied."""
    is_prominent: bool = False
    """A form shows this option even while it is empty. Other options are then folded under "More options"."""
    section: LazyText | None = None
    """The heading of the folded section that has its field, such as "Late work"."""

    # In a sentence
    meaning: Meaning | None = None
    """How a sentence gives the value, if that does not follow from the field or from the parser."""

    is_on_line: ClassVar[bool] = True
    """Whether the value can be typed after the command."""
    is_word: ClassVar[bool] = True
    """Whether a dialog stores the value among its `Words`."""
    absent: ClassVar[object] = None
    """What the command gets if the value was not given."""
    preset: ClassVar[str] = ""
    """The value with which its field begins."""

    @classmethod
    def like(cls, other: Arg, **changes: Any) -> Self:
        """Returns an argument of this class with the fields of `other`, except for the changes."""
        return cls(**{each.name: getattr(other, each.name) for each in fields(other)} | changes)

    # Parsing

    def takes(self, word: str) -> bool:
        try:
            self.parse(word)
        except BadValue:
            return False
        return True

    def takes_all(self, rest_of_line: str) -> bool:
        """Whether these words are one value, and must not be divided into a value and a text."""
        return False

    def canonical(self, value: Any) -> str | None:
        """Returns the spelling in which a dialog stores the parsed value, or None to store it as typed."""
        return None

    def is_date(self, words: Words) -> bool:
        """Whether its value is a date, given the other arguments."""
        return False

    @property
    def takes_content(self) -> bool:
        """Whether it takes a text or files, and not only a short value."""
        return self.rest

    @property
    def people(self) -> People | None:
        """Whose names it takes, if any."""
        return None

    # Asking

    async def question(self, chat: AnyChat, words: Words) -> AnyText:
        return self.prompt

    @property
    def is_asked_last(self) -> bool:
        """Whether `parts` may ask for this optional value, once all files and required values are there."""
        return self.parts is not None and not self.required

    async def validate(self, chat: AnyChat, values: Callable[[], Declared]) -> None:
        """Is called as soon as the value is given. `values` parses all values so far. Raises BadValue."""
        if self.check is not None:
            await self.check(chat, values()[self.name])

    async def replaced(self, chat: AnyChat, words: Words) -> str:
        """Returns the stored value that the card of a sentence shows before the new one."""
        return ""

    # Its field

    @property
    def declared_input(self) -> Input:
        default = Input(Kind.TEXT if self.rest else Kind.LINE)
        return self.input or (self.parse.input if isinstance(self.parse, Parser) else default)

    @property
    def kind(self) -> Kind:
        declared = self.declared_input.kind
        return Kind.CHOICE if self.choices and declared is Kind.LINE else declared

    async def inherited(self, chat: AnyChat) -> str:
        """Returns the value that a new item gets without this option. The field treats it as stored."""
        return ""

    async def is_unused(self, chat: AnyChat, value: str) -> bool:
        """Whether the course has no use yet for the field. It is then under "More options"."""
        return False

    # Reading from a sentence

    @property
    def declared_meaning(self) -> Meaning | None:
        """None if only the parser can tell whether it takes an id, a word or a text."""
        return self.meaning or self.declared_input.meaning or self._usual_meaning()

    def _usual_meaning(self) -> Meaning | None:
        return Meaning(Sort.NUMBER) if self.declared_input.kind in {Kind.NUMBER, Kind.DECIMAL} else None


@dataclass(frozen=True, kw_only=True)
class Option(Arg):
    """An argument that can be left out, and is given as `name=value`."""

    required: bool = False
    named: bool = True
