"""The kinds of arguments besides the plain `Arg`."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import TypedDict

from bot.core.date_reader import continues_date
from bot.core.dates import Calendar
from bot.core.declarations.args import Arg, Choice, Option, Words
from bot.core.declarations.inputs import Input, Kind
from bot.core.declarations.meanings import Meaning, Sort
from bot.core.declarations.naming import People
from bot.core.declarations.running_chat import AnyChat
from bot.core.i18n import N_, AnyText, LazyText
from bot.core.messages import FileRef

_ONLY_BUTTONS = N_("This option is for buttons. Send the command without it.")
_DATE_FIELD = Input(Kind.DATE)


# Texts


@dataclass(frozen=True, kw_only=True)
class TextArg(Arg):
    """A text that takes the rest of the line."""

    rest: bool = True
    grows_on_card: bool = False
    """A sentence that is typed below the card is added to the text."""
    has_formulas: bool = False
    """A formula such as `dy=2x` is expected, so it is taken neither for an option nor for a password."""
    is_personal: bool = False
    """It goes to the instructors under the user's name, so the bot does not hold it if it shows distress."""


class NameArg(Arg):
    """A name that the bot cannot look up, such as a new title. So it cannot tell where the name begins if a
    title without quotes stands before it."""


# Dates


@dataclass(frozen=True, kw_only=True)
class DateArg(Arg):
    """A date, which can have several words. Its parser may also return a word, such as "now"."""

    calendar: Calendar
    goes_on: Callable[[str, str], bool] | None = continues_date
    input: Input | None = _DATE_FIELD
    quoted_before_text: bool = False
    """If a text follows, the date must be in quotes or in figures: "Friday is too soon" is all text."""

    def canonical(self, value: datetime | str) -> str:
        """A date such as "+7d" would change its meaning while the dialog is open."""
        return self.calendar.canonical(value) if isinstance(value, datetime) else value

    def is_date(self, words: Words) -> bool:
        return True

    def _usual_meaning(self) -> Meaning:
        return Meaning(Sort.DATE)


# People and items


@dataclass(frozen=True, kw_only=True, slots=True)  # the slot takes the place of the property Arg.people
class PeopleArg(Arg):
    """One or several people. The user types names, and the parser gets usernames."""

    people: People = field()

    @property
    def kind(self) -> Kind:
        return Kind.PERSON

    def _usual_meaning(self) -> Meaning | None:
        if self.people.after_item:
            return None
        return Meaning(Sort.PEOPLE, separator=", " if self.people.several else "")


class ItemArg(Arg):
    """The item that a form is about. If it is required and a button has given it, the form only shows it. If
    it is optional, the command's reply offers the form with that item's stored values."""


class SkippableChoice(Arg):
    """A choice that many courses do not have, such as between attendance registers. While there is only one,
    forms and cards leave it out, and `known` must return it."""

    def needs_field(self, choices: Sequence[Choice]) -> bool:
        return len(choices) != 1


class DecidingArg(Arg):
    """A question whose choices say what will be saved, as "Publish silently" does.

    If nothing else is missing, the question includes the command's card, and a choice also confirms that.
    A typed "yes" presses an only choice. The card must have no `prepared` input.
    """

    def label_on_card(self, words: Words) -> str:
        """Returns another label for an only choice below the card. The card then replaces the question."""
        return ""


class SubmitOption(Option):
    """An option with two values, for which a form has two buttons instead of a field."""

    def submit_labels(self, words: Words) -> list[tuple[str, str]]:
        """Returns the label and the word of each button, the present value first. Without a label, that
        keeps the form's own. Returns nothing if the option has no use."""
        raise NotImplementedError


# Files


@dataclass(frozen=True, kw_only=True)
class FilesArg(Arg):
    """The files that were sent, as a tuple of FileRef. The bot asks for them after all words.

    It also asks for optional files, unless the command's optional text was given. A text that is sent instead
    of a file fills that argument, so `/submit A1 essay` needs no file.
    """

    files_max: int = 10
    sent_together: bool = False
    """All files come in one message, so the bot does not wait for more."""
    unpacked: bool = False
    """The files are archives that the command does not store, so the course's size limit does not apply."""
    unasked: bool = False
    """The bot does not ask for these optional files, unless `asked_for` returns a question."""
    asked_for: Callable[[Words], AnyText] | None = None
    """Returns a question that depends on the other arguments, or an empty text."""

    is_on_line = False
    is_word = False
    absent = ()

    @property
    def kind(self) -> Kind:
        return Kind.FILES

    @property
    def takes_content(self) -> bool:
        return True

    async def question(self, chat: AnyChat, words: Words) -> AnyText:
        return (self.asked_for and self.asked_for(words)) or self.prompt

    def is_wanted(self, words: Words, *, has_substitute: bool) -> bool:
        """Whether the bot asks for a first file. A substitute is a text or an option that was given."""
        if self.required:
            return True
        if self.unasked:
            return bool(self.asked_for and self.asked_for(words))
        return not has_substitute

    @property
    def is_offered(self) -> bool:
        """Whether its command is offered for files that are sent without a command."""
        return not self.unasked

    def claims(self, file_name: str) -> bool:
        """Whether a file with this lower-case name starts its command if it is sent without words."""
        return False


@dataclass(frozen=True, kw_only=True)
class OptionalFiles(FilesArg):
    required: bool = False


class WithFiles(TypedDict):
    files: tuple[FileRef, ...]


# Secrets


class SecretArg(Arg):
    """A value that is kept only in memory, and whose message is deleted."""

    is_word = False


class PasswordArg(SecretArg):
    """The bot asks for it last, and never takes it from the command line."""

    is_on_line = False


class LinkCodeArg(SecretArg):
    """The one-time code of a sign-in link. It comes on the command line, and the bot never asks for it."""


# Options for buttons


@dataclass(frozen=True)
class ButtonOption(Option):
    """An option that only buttons, pages and the readings of sentences send. The help does not list it, and
    the bot asks for it only if it has a field."""

    prompt: LazyText = field(default=_ONLY_BUTTONS, kw_only=True)


class InPlaceOption(ButtonOption):
    """With this option, the reply replaces the message whose button was pressed, as for a next page."""


class VersionOption(ButtonOption, DecidingArg):
    """The version of the data that the user has seen. After a conflict, the bot asks whether to go on."""


CHANGE = ButtonOption("change")
"""Names an optional field, for a command that only shows something without a value. The bot asks for that
field, so a page gets the filled form at once."""
