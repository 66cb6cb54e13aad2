"""The declaration of a command: its arguments, its hooks and its roles."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Final, TypeAlias, TypedDict

from bot.core.chat_state import Dialog
from bot.core.declarations.inputs import Input, Kind, Parser, Rows
from bot.core.declarations.meanings import Meaning
from bot.core.declarations.naming import People
from bot.core.declarations.running_chat import Conversation
from bot.core.declarations.understanding import Reading
from bot.core.i18n import N_, AnyText, LazyText, _
from bot.core.messages import (
    PERMISSIONS,
    Button,
    FileRef,
    Reply,
    Role,
    StreamedReply,
)
from bot.core.phrases import shorten


class BadValue(ValueError):
    """The value of an argument is invalid; the message tells the user why."""


class NotThisArgument(BadValue):
    """The word is not even a mistyped value of this argument. If a text follows, the word is part of it, as
    in `/ask What is a term?`."""


KEEPS_TEXT = ":ask=yes"
"""The end of a Reply.next_message that stores any text as work, which the user can remove again."""
KEEPS_ESSAY = f":draft=add{KEEPS_TEXT}"
"""The same, if the work can be long."""


class MayBeAnswer(BadValue):
    """A plain message fits Reply.next_message, but so would any other. The user gets this question, and a
    button with `label` that answers as a reply to `on_reply` does. Without a label it can no longer be
    used as an answer. Either way, another meaning of the message is only offered."""

    def __init__(self, question: str, label: str = "", on_reply: str = "") -> None:
        super().__init__(question)
        self.label = label
        self.on_reply = on_reply


class BadFiles(BadValue):
    """The files are invalid or missing: the bot asks for them again."""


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
class Part:
    """A question for one part of an argument that the user gives in several answers."""

    prompt: AnyText
    keep: Callable[[str], str]
    """Adds the answer to the argument's value so far, and returns the new value. Raises BadValue."""
    whole: bool = False
    """The answer completes the argument."""
    is_text: Callable[[str], bool] | None = None
    """Tells whether the words after the answer are the command's optional text, as in "18 Well done"."""


@dataclass(frozen=True, slots=True)
class Card:
    """A card to confirm, and the input that was worked out for it: `run` gets it as values[PREPARED], so that
    the press and every retry send the same request."""

    reply: Reply
    prepared: str


@dataclass(frozen=True, slots=True)
class NoCard:
    """No confirmation is needed; `run` follows at once.

    `prepared` is stored before, so that a message that is delivered again has the same effect.
    """

    prepared: str


@dataclass(frozen=True, slots=True)
class Present:
    """What a command would change, for its form."""

    words: Mapping[str, str]
    """The stored values as one would type them, by argument. The form has only these optional fields."""
    given: Mapping[str, str] = field(default_factory=dict)
    """The new values that arguments without a field have given."""
    implied: tuple[str, ...] = ()
    """The arguments without a field that the form does not send, because its fields say the same."""
    rows: Mapping[str, Rows] = field(default_factory=dict)
    """Those that depend on the course, by argument."""
    opens: bool = False
    """There is nothing to show but the form, so it is open from the start."""


FIELDS_MIN = 3
"""Fewer arguments are faster to answer one by one."""
PREPARED: Final = "basis"
"""The key is stored with open dialogs."""
AMENDMENTS: Final = "amendments"
"""The key of the value that Command.amend has returned last."""
AMEND = "amend"
SENT_AT: Final = "sent_at"
"""Among the values of a command that `collects`: when the chat service got the last part of the text and
the files, in seconds since the epoch. Missing if unknown."""
_ONLY_BUTTONS = N_("This option is for buttons. Send the command without it.")
_ALWAYS_CONFIRMS = N_("Asks for confirmation.")


def amendment_button(label: str, line: str) -> Button:
    """A button for a card, which acts like typing the line below it. The core adds the card's tag."""
    return Button(label, f"{AMEND}::{line}")


class Prepared(TypedDict, total=False):
    """A base for the arguments of a command that reads values[PREPARED]."""

    basis: str


class WithFiles(TypedDict):
    files: tuple[FileRef, ...]


Declared: TypeAlias = Any
"""The TypedDict in which a handler or a hook declares the arguments that it gets. The core fills it from the
`Arg`s, and tests/bot/commands/test_argument_types.py compares the two."""
Parse = Callable[[str], Any]
Choices = Callable[[Conversation[Any], Declared], Awaitable[list[Choice]]]
Count = Callable[[Conversation[Any], Declared], Awaitable[int]]
Parts = Callable[[Conversation[Any], Declared], Awaitable[Part | None]]
Check = Callable[[Conversation[Any], Any], Awaitable[object]]
Confirm = Callable[[Conversation[Any], Declared], Awaitable[Reply | Card | NoCard | None]]
Amend = Callable[[Declared, str], str | None]
Run = Callable[[Conversation[Any], Declared], Awaitable[Reply | StreamedReply]]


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


RecipientName = Callable[[Mapping[str, str], str], str]
"""Gets the words so far, and the title of the first argument's item if there is one. May return nothing."""


def with_item(name: Callable[[str], str]) -> RecipientName:
    """A name that needs the title of the item."""
    return lambda _words, item: item and name(item)


@dataclass(frozen=True, slots=True)
class Subject:
    """What the lines that answer a command are about, such as a student's work."""

    args: tuple[str, ...]
    """The arguments that identify it, of which only the first is needed. Other named words of a
    Reply.next_message may change while it stays."""
    name: Callable[[Conversation[Any], Mapping[str, str]], Awaitable[str]]
    """Returns its name for a button from the words so far, or nothing if they do not name it yet."""
    is_graded: bool = False


@dataclass(frozen=True, slots=True)
class Command:
    name: str
    summary: LazyText
    example: str
    run: Run
    roles: frozenset[Role]
    args: tuple[Arg, ...] = ()
    confirm: Confirm | None = None
    """Returns a card, which the user confirms or cancels before `run`; None if there is nothing to
    confirm. The core adds the effects of the previews that it makes, or else of a rehearsal of `run`."""
    amend: Amend | None = None
    """Reads a line that is typed below the card, which is then shown again. Returns the new AMENDMENTS, or
    None if the line means something else. Raises BadValue."""
    amends_by_buttons: bool = False
    """Only the card's buttons amend it. They follow Confirm and Cancel, which scripts press by number."""
    confirms: LazyText = _ALWAYS_CONFIRMS
    """A sentence for the help that says when the command asks for confirmation."""
    confirm_label: LazyText | None = None
    """The label of the button that confirms. Default: "Confirm"."""
    submit_label: LazyText | None = None
    """The label of its form's button. Default: "Continue" before a card, and otherwise "Save"."""
    is_dangerous: bool = False
    """It deletes or withdraws something, which that button shows."""
    for_sender: bool = False
    """Usable in a group too, only by a person with one of the roles: Conversation.sender."""
    collects: bool = False
    """Files and texts are collected in the card until the user confirms it. The questions, the card and the
    result are one message, which is edited. What is not confirmed stays as a draft."""
    arrange: Callable[[Any, Dialog, str], Awaitable[Dialog | None]] | None = None
    """Returns the draft as a typed line or an AMEND button changes it; None if the line means something
    else. Raises BadValue."""
    with_controls: Callable[[Any, Dialog, Reply], Awaitable[Reply]] | None = None
    """Adds the means for `arrange` to the draft's card, and to the question for its first part."""
    takes_any_text: bool = False
    """Its text is an answer in a quiz, or goes to a person by name. Like collected work, it is not held if it
    shows distress."""
    subject: Subject | None = None
    sentence_card: Callable[[Any, Any], Awaitable[Reply | None]] | None = None
    """For a command without `confirm` that a plain message began. None gives the card that lists the values.
    Raises BadValue."""
    only_shows: Callable[[Any, Any], bool] | None = None
    """Whether it changes nothing with these values, so that a plain message needs no card."""
    recipient: RecipientName | None = None
    """Says who gets its text (bot.core.dispatch.recipients).
    Default: the subject, or the title and the item."""
    awaits_text: Callable[[Any, Reading], Awaitable[str]] | None = None
    """Called before a plain message is followed. If it may be for this command, returns the call that gets
    it, in the form of Reply.on_reply."""
    why_ended: Callable[[Any, Mapping[str, str]], Awaitable[str]] | None = None
    """Called with the words of a prompt, a draft or an invited reply, before that gets a plain message. If
    its item has ended, returns a sentence that says so, and the message is handled as a new one."""
    on_leave: Callable[[Any, Mapping[str, str]], Awaitable[None]] | None = None
    """Called with the words of its prompt when the user cancels that."""
    claims_line: Callable[[Any, str], Awaitable[str]] | None = None
    """Like `awaits_text`, for a line without a meaning of its own, such as a number."""
    notes_held_text: Callable[[Any, str], Awaitable[None]] | None = None
    """Called with a plain message that the core holds, for whatever reason. It must not store the words."""
    aside: bool = False
    """Never asks for input, like a command that shows something: an open dialog continues after it."""
    begun_by_question: bool = False
    """It takes questions. A reply to its result is read as any plain message."""
    lists: tuple[str, ...] = ()
    """Commands that list the ids which this one takes. They are offered after an unknown id."""
    label: LazyText | None = None
    """The label of a button that starts it."""
    title: LazyText | None = None
    """The heading of its form and its steps, such as "Letter grades". Default: the label."""
    topic: str = ""
    """Where the help lists it."""
    present: Callable[[Conversation[Any], Declared], Awaitable[Present | None]] | None = None
    """For a command that changes only what it is given. It gets the required values, and returns None if
    the user gets no form."""

    @property
    def page_title(self) -> str:
        return str(self.title or self.label or self.name.capitalize())

    @property
    def args_for_people(self) -> list[Arg]:
        return [arg for arg in self.args if not isinstance(arg, ButtonOption)]

    @property
    def fields(self) -> list[Arg]:
        return [arg for arg in self.args if arg.label and not arg.secret]

    @property
    def takes_amendments(self) -> bool:
        """Whether messages below its card can change that."""
        return self.amend is not None and not self.amends_by_buttons

    @property
    def has_form(self) -> bool:
        needed = (arg for arg in self.args if arg.required and not (arg.secret or arg.replaced_by))
        has_rows = any(arg.declared_input.rows for arg in self.fields)
        is_worth_it = len(self.fields) >= FIELDS_MIN or has_rows or self.present is not None
        return is_worth_it and all(arg.label for arg in needed) and not self.collects

    def arg(self, name: str) -> Arg | None:
        return next((arg for arg in self.args if arg.name == name), None)

    @property
    def grades(self) -> bool:
        return self.subject is not None and self.subject.is_graded

    @property
    def always_confirms(self) -> bool:
        return self.confirm is not None and self.confirms is _ALWAYS_CONFIRMS

    @property
    def works_in_groups(self) -> bool:
        """Other commands are for private chats only."""
        return self.for_sender or Role.GROUP in self.roles


GROUP = frozenset({Role.GROUP})
"""Everybody in a group that is linked to the course."""
EVERYONE = frozenset(Role) - GROUP - PERMISSIONS
SIGNED_IN = EVERYONE - {Role.ANYONE}
STUDENTS = frozenset({Role.STUDENT})
INSTRUCTORS = frozenset({Role.INSTRUCTOR})
ASSISTANTS = frozenset({Role.ASSISTANT})
STAFF = INSTRUCTORS | ASSISTANTS
MAY_ASSIGN = INSTRUCTORS | {Role.MAY_ASSIGN}
"""Instructors, and assistants with the permission. The same is true of the following."""
MAY_EXTEND = INSTRUCTORS | {Role.MAY_EXTEND}
MAY_RELEASE = INSTRUCTORS | {Role.MAY_RELEASE}
MAY_PUBLISH = INSTRUCTORS | {Role.MAY_PUBLISH}
MAY_ANNOUNCE = INSTRUCTORS | {Role.MAY_ANNOUNCE}
MAY_END_TERM = INSTRUCTORS | {Role.MAY_END_TERM}
ADMINISTRATORS = frozenset({Role.ADMINISTRATOR})
NOT_SIGNED_IN = frozenset({Role.ANYONE})


def too_many_words(surplus: str, example: str) -> str:
    return _("I did not expect “{surplus}”. Example: {example}", surplus=shorten(surplus), example=example)
