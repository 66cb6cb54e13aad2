"""The arguments that a command declares."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, TypeAlias, TypedDict

from bot.core.bad_values import BadValue
from bot.core.declarations.inputs import Input, Kind, Parser
from bot.core.declarations.meanings import Meaning
from bot.core.declarations.naming import People
from bot.core.declarations.running_chat import Conversation
from bot.core.i18n import N_, AnyText, LazyText
from bot.core.messages import (
    Button,
    FileRef,
)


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
    """A question for one part of an argument that the user gives in several answers."""

    prompt: AnyText
    keep: Callable[[str], str]
    """Adds the answer to the argument's value so far, and returns the new value. Raises BadValue."""
    whole: bool = False
    """The answer completes the argument."""
    is_text: Callable[[str], bool] | None = None
    """Tells whether the words after the answer are the command's optional text, as in "18 Well done"."""


Declared: TypeAlias = Any
"""The TypedDict in which a handler or a hook declares the arguments that it gets. The core fills it from the
`Arg`s, and tests/bot/commands/test_argument_types.py compares the two."""
Parse = Callable[[str], Any]
Choices = Callable[[Conversation[Any], Declared], Awaitable[list[Choice]]]
Count = Callable[[Conversation[Any], Declared], Awaitable[int]]
Parts = Callable[[Conversation[Any], Declared], Awaitable[PartQuestion | None]]
Check = Callable[[Conversation[Any], Any], Awaitable[object]]


@dataclass(frozen=True, slots=True)
class Arg:
    name: str
    prompt: LazyText
    """The question if it is missing."""
    parse: Parse = str
    """Raises BadValue."""
    required: bool = True
    rest: bool = False
    """Takes the rest of the line."""
    grows_on_card: bool = False
    """A sentence that is typed below the card is added to this text."""
    takes_all: Callable[[str], object] | None = None
    """Whether the rest of a line must not be divided into this value and a text, as "3 off for style"."""
    goes_on: Callable[[str, str], bool] | None = None
    """Whether the second text continues the first, as in the dates `fri 18:00` and `fri at 6 pm`."""
    quoted_before_text: bool = False
    """A text follows the value only if that is in quotes or in figures: "Friday is too soon" is no date."""
    named: bool = False
    """Given as `name=value` only, before or after the rest of the line."""
    replaces_message: bool = False
    """The reply replaces the message whose button was pressed, as for the next page of a list."""
    has_formulas: bool = False
    """A formula such as `dy=2x` is expected, so it is taken neither for an option nor for a password."""
    hides_passwords: bool = False
    """A password within the text is masked before the command gets it, also in the chat."""
    secret: bool = False
    """A password: it is not accepted on the command line and not stored, and its message is deleted."""
    inline: bool = False
    """A secret on the command line, as the one-time code of a sign-in link. The bot never asks for it."""
    files: bool = False
    """The files that were sent, as a tuple of FileRef.

    The bot also asks for optional files, unless an optional text was given. A text that is sent instead of a
    file fills that argument, so `/submit A1 essay` needs no file.
    """
    files_max: int = 10
    unpacked: bool = False
    """The files are archives that the command does not store, so the nodes' limit is not theirs."""
    sent_together: bool = False
    """All files come in one message, so the bot does not wait for more."""
    own_endings: tuple[str, ...] = ()
    """A file with such an ending starts this command if it is sent without words."""
    unasked: bool = False
    """Optional files that the bot does not ask for."""
    offered: bool = False
    """Although they are `unasked`, the command is offered for files that come without one."""
    asked_for: Callable[[Mapping[str, str]], AnyText] | None = None
    """The question for files, from the other arguments as typed. If it is empty, `unasked` files are not
    needed, and others get the `prompt`."""
    other_prompt: Callable[[Conversation[Any]], Awaitable[AnyText]] | None = None
    """Replaces the `prompt` where that does not fit the classroom; otherwise it is empty."""
    canonical: Callable[[Any], str] | None = None
    """The form to store while the dialog is open. Values such as "+7d" change their meaning over time."""
    is_date: Callable[[Mapping[str, str]], bool] | None = None
    """Whether the other arguments make this text a date. An argument for dates does not need it."""
    choices: Choices | None = None
    """The values to offer as buttons; of more than eight, only some with a date. Raises BadValue if there
    is nothing to choose from: that ends the dialog."""
    takes_others: bool = False
    """The choices are only suggestions, so its field also takes a typed value."""
    count_choices: Count | None = None
    """Counts the choices, so that a long list is not read for buttons. Must not exceed their number."""
    list_button: Callable[[], Button] | None = None
    """Leads to the list of the choices, if `count_choices` finds too many for buttons."""
    other_ways: Callable[[Conversation[Any], Declared], Sequence[Button]] | None = None
    """Buttons below the question, for a user who has no such value."""
    parts: Parts | None = None
    """The question for the next part of the value; None if it is complete, or not asked for in parts."""
    after_files: bool = False
    """Optional, but `parts` may ask for it when all files and required values are there."""
    known: Callable[[Conversation[Any], Declared], Awaitable[str | None]] | None = None
    """Returns the value if the bot need not ask for it, else None."""
    named_in: Callable[[Conversation[Any], str, Sequence[str]], Awaitable[str]] | None = None
    """Returns the value that a caption or the names of its files give; empty if there is none."""
    check: Check | None = None
    """Checks the value with the classroom as soon as it is given, before the user sends files. Raises
    BadValue."""
    check_with_others: Callable[[Declared], None] | None = None
    """Checks the value against the other arguments as soon as it is given. Raises BadValue."""
    names_item: bool = False
    """It is optional, and chooses the item whose present values the form shows."""
    is_fixed_by_button: bool = False
    """If a button has given the value, the form shows it and does not ask again."""
    needs_choice: bool = False
    """Forms and cards leave it out while there is only one choice, which `known` must return."""
    is_name: bool = False
    """The value is a name that the bot cannot look up, so it cannot tell where that begins."""
    people: People | None = None
    """Whose names it takes. The core replaces them by usernames, or asks."""
    replaced_by: tuple[str, ...] = ()
    """Options that say the same in another way. With one of them this argument is not required, and after
    this argument they are text."""
    label: LazyText | None = None
    """Of its field in the command's form. Without one, it has no field."""
    hint: LazyText | None = None
    """Below the label. Default for typed values: the prompt after its question."""
    input: Input | None = None
    """Only if the kind of its field follows neither from `parse` nor from the fields above."""
    meaning: Meaning | None = None
    """How a sentence gives its value, if that follows neither from its field nor from `parse`."""
    is_prominent: bool = False
    """The form for a new item shows this option without "More options"."""
    is_unused: Callable[[Conversation[Any], str], Awaitable[bool]] | None = None
    """Whether the course has no use yet for the field with this value. Then it is under "More options"."""
    preset: str = ""
    """The value with which its field begins."""
    inherited: Callable[[Conversation[Any]], Awaitable[str]] | None = None
    """Returns the value that a new item gets without this option. Its field treats that as stored."""
    none_word: str = ""
    """The word that removes a stored value. A form sends it for a field that was emptied."""
    submit_label: LazyText | None = None
    """If this argument is given, it replaces Command.submit_label."""
    label_on_card: Callable[[Mapping[str, str]], str] | None = None
    """With `decides`: returns the label of an only choice below the card, from the dialog's words."""
    decides: bool = False
    """Each choice says what will be saved, as "Publish silently" does. If nothing else is missing, its
    question includes the card, and a choice confirms that. A typed "yes" presses an only choice.
    The command's card must have no `prepared` input."""

    @property
    def declared_input(self) -> Input:
        default = Input(Kind.TEXT if self.rest else Kind.LINE)
        return self.input or (self.parse.input if isinstance(self.parse, Parser) else default)

    @property
    def kind(self) -> Kind:
        if self.files:
            return Kind.FILES
        if self.people:
            return Kind.PERSON
        declared = self.declared_input.kind
        return Kind.CHOICE if self.choices and declared is Kind.LINE and not self.takes_others else declared

    def takes(self, word: str) -> bool:
        try:
            self.parse(word)
        except BadValue:
            return False
        return True


@dataclass(frozen=True, slots=True)
class Option(Arg):
    """An argument that can be left out, and is given as `name=value`."""

    required: bool = False
    named: bool = True


_ONLY_BUTTONS = N_("This option is for buttons. Send the command without it.")


@dataclass(frozen=True, slots=True)
class ButtonOption(Option):
    """An option that only buttons, pages and the readings of sentences send. It is never offered to people,
    and the bot asks for it only if it `decides` or has a field."""

    prompt: LazyText = field(default=_ONLY_BUTTONS, kw_only=True)


CHANGE = ButtonOption("change")
"""Names an optional field, for a command that only shows something without a value. The bot asks for that
field, so a page gets the filled form at once."""


@dataclass(frozen=True, slots=True)
class OptionalFiles(Arg):
    """An argument for files that can be left out."""

    required: bool = False
    files: bool = True


class WithFiles(TypedDict):
    files: tuple[FileRef, ...]
