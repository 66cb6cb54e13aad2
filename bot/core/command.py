"""Commands and their arguments, who may use them, and the registry.

The registry is the source of the help, Telegram's menus, the console's completion and docs/commands.md.
"""

from __future__ import annotations

import difflib
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from typing import TYPE_CHECKING, Any, Final, Protocol, Self, TypeAlias, TypedDict, TypeVar

from bot.core.actions import Action
from bot.core.chat_state import Account, ChatState, Dialog, Prompt, Session, Settings
from bot.core.i18n import N_, AnyText, LazyText, _, duration
from bot.core.inputs import Input, Kind, Parser, Rows
from bot.core.messages import (
    PERMISSIONS,
    Button,
    FileRef,
    Incoming,
    Reply,
    Role,
    StreamedReply,
)
from bot.core.naming import NameQuestion, People
from bot.core.overview import OverviewSource
from bot.core.phrases import shorten
from bot.core.shown_answers import ShownAnswers
from bot.core.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.understanding import Reading, Understanding
from documents.large_files import Content

if TYPE_CHECKING:
    from bot.core.dates import Calendar
    from bot.core.parser import Arguments

FIRST_SENT: ContextVar[float] = ContextVar("first_sent", default=0.0)
"""While a command runs again with the same request: when that was first sent, in seconds since the epoch.
Otherwise 0."""

SHARED_READS: ContextVar[dict[object, Any] | None] = ContextVar("shared_reads", default=None)
"""The responses to the reads for one message, until a command runs or anything is posted. The reading of a
sentence, the checks of arguments and the card often need the same items."""

MADE_AT: ContextVar[float] = ContextVar("made_at", default=0.0)
"""While a command runs: when the user made the request (Timing.made_at)."""

PAST_TERM: ContextVar[int] = ContextVar("past_term", default=0)
"""The number of the past term that lists show; 0 for the current one."""

SECTIONS: ContextVar[tuple[str, ...]] = ContextVar("sections", default=())
"""The sections to which lists of students and of their work are limited; empty for the whole class."""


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


class Client(Protocol):
    """All that the core knows of the classroom's client."""

    def as_user(self, token: str) -> Self: ...


Client_co = TypeVar("Client_co", bound=Client, covariant=True)


@dataclass(frozen=True, slots=True)
class Services:
    """What the commands of all chats share."""

    client: Client
    calendar: Calendar
    shown_answers: ShownAnswers
    course_title: str
    web_url: str = ""
    """The public address of the web chat; empty if unknown."""
    ways: SignInWays = PASSWORDS_AND_LINKS


class Conversation(Protocol[Client_co]):
    """The chat, as a running command sees it."""

    opened_id: str
    """What the user is looking at: an assignment, a material, or the submission of a grade. A command that
    shows one sets it. It lasts until a question on another subject, or an hour without a message."""
    line_below: str
    """The offer of help for the next reply, if the message has weak signs of distress."""
    was_held: bool
    """Whether the user has pressed a button to go on with this message."""
    hides_names: bool
    """Whether the user grades without seeing the students' names. It lasts until it is changed."""
    left_pieces: tuple[str, ...]
    """The calls that open the pieces which the user has last saved or left, the newest last."""
    missed_practice: tuple[str, ...]
    """The practice questions that the user has last answered wrongly, the oldest first."""

    def choices(self, labels: Mapping[str, str], words: Mapping[str, str]) -> list[Button]:
        """Buttons of which one can be pressed. It runs this command again with these `words`, and the key of
        its label as `prepared` input. The request keeps the time of this message. A call that is appended
        to a button's data runs instead when the words are no longer kept."""
        ...

    @property
    def lms(self) -> Client_co:
        """The classroom, for calls in the user's name. Raises NotSignedIn."""
        ...

    @property
    def client(self) -> Client_co:
        """The classroom, for calls without a session or with another one."""
        ...

    @property
    def calendar(self) -> Calendar: ...

    @property
    def shown_answers(self) -> ShownAnswers: ...

    @property
    def course_title(self) -> str: ...

    @property
    def ways(self) -> SignInWays: ...

    @property
    def follows_links(self) -> bool:
        """Whether a tap on a link can send /start (Capabilities.follows_links)."""
        ...

    @property
    def streams_files(self) -> bool:
        """Whether a reply can have files of any size (Capabilities.streams_files)."""
        ...

    @property
    def has_history(self) -> bool:
        """Whether this is the web chat (Capabilities.has_history)."""
        ...

    @property
    def registry(self) -> Registry: ...

    @property
    def may_get_unseen_password(self) -> bool:
        """Whether a sign-in was begun shortly before, and the core has no password to compare with."""
        ...

    @property
    def dry_run(self) -> bool:
        """True while the card is drawn."""
        ...

    @property
    def expected(self) -> str:
        """The latest Reply.next_message."""
        ...

    @property
    def prompts(self) -> Sequence[Prompt]:
        """The latest prompts before this message, the open one last."""
        ...

    @property
    def began_plainly(self) -> bool:
        """Whether the user has not typed the running command: a plain message began it, or `instead`."""
        ...

    @property
    def incoming(self) -> Incoming: ...

    @property
    def request_id(self) -> str:
        """The id that makes the command's write idempotent: 32 hexadecimal characters.

        It stays the same when the message is delivered again, and when "Check now" repeats the command. Each
        further write of one command needs a suffix. Each dry run gets a new one, so that it is not answered
        from an earlier one."""
        ...

    @property
    def token(self) -> str:
        """Raises NotSignedIn, as `username` does."""
        ...

    @property
    def username(self) -> str: ...

    @property
    def role(self) -> Role:
        """The main role. It is INSTRUCTOR also for an assistant, and for an administrator who teaches."""
        ...

    @property
    def roles(self) -> frozenset[Role]:
        """All roles. Decides what the user may do."""
        ...

    @property
    def signed_in(self) -> bool:
        """Whether there is a session. That of a group is its link to the course."""
        ...

    @property
    def sender(self) -> Session | None:
        """In a group: the session in the private chat with the person who wrote this, if there is one."""
        ...

    @property
    def settings(self) -> Settings: ...

    @property
    def drafts(self) -> Sequence[Dialog]:
        """What this user has collected for a command (Command.collects) and not confirmed yet."""
        ...

    def change_settings(self, settings: Settings) -> None:
        """The command's own reply already uses the new settings."""
        ...

    @property
    def before_sign_in(self) -> Callable[[], Awaitable[None]]:
        """Await it before asking for a session, so that a refusal uses up no link. Raises LmsError."""
        ...

    @property
    def expire_file(self) -> Callable[[FileRef], None]:
        """Has the bot's copy of an upload deleted once no dialog needs it."""
        ...

    async def content_of(self, file: FileRef) -> Content:
        """Raises FileUnavailable."""
        ...

    async def fetch(self, file: FileRef) -> bytes:
        """Raises FileUnavailable, also if the file is too large for the memory."""
        ...

    def name_question(self, arg: Arg) -> NameQuestion | None:
        """The open dialog's question about an unclear name in this argument."""

    def again(self, label: AnyText, prepared: str) -> Button:
        """A button that runs this command again with the same arguments and other `prepared` input, as a
        new request. If that is empty, it shows the command's card again.

        It works for the chat's latest commands only."""
        ...

    def follow(self, reading: Reading) -> None:
        """For a button: after this command's reply, does what an earlier plain message means."""
        ...

    def begin(self, label: AnyText, command: str, text: str) -> Button:
        """A button that begins a command that `collects`, with more text than a button can carry. It works
        for the chat's latest commands only."""
        ...

    def instead(
        self, label: AnyText, command: str, words: Mapping[str, str], *, with_files: bool = True
    ) -> Button:
        """A button for a card or a question. It replaces the dialog by another command with these arguments,
        which saves nothing without a card."""
        ...

    def keep_files(self, item_id: str) -> None:
        """Remembers the files of this command, which the cluster has not stored, for about a day."""
        ...

    def kept_files(self) -> Mapping[str, Sequence[FileRef]]:
        """The files of the user's latest calls of `keep_files`, by item id."""
        ...

    def sign_in_links(self, code: str) -> list[str]:
        """The ways to open a chat with `/start code`: this service's link, or that command if it has no
        links, and then the web chat's link if that is known and is another one."""
        ...

    def history(self, former_usernames: Sequence[str]) -> list[dict[str, object]]:
        """The user's messages and replies that the bot has stored, in all chats."""
        ...

    async def send(self, reply: Reply | StreamedReply) -> object:
        """Send a message before the command returns its reply."""
        ...

    async def send_once(self, reply: Reply) -> None:
        """Sends one of a command's several messages. If the bot stops between them and the command runs
        again, those that were sent are left out."""
        ...

    async def send_to_sender(self, reply: Reply) -> bool:
        """In a group: send a message to the private chat with the person who wrote this. Returns False if
        they have not opened it."""
        ...

    def sign_in(self, session: Session) -> None: ...

    def change_role(self, account: Account) -> None:
        """The user is still signed in, with other permissions."""
        ...

    def sign_out(self) -> None: ...

    @property
    def join_token(self) -> str:
        """The token of the request to join that waits for approval; empty if there is none."""
        ...

    def begin_joining(self) -> str:
        """Returns the join token. A new one is stored at once, so that a message that is delivered again
        makes no second request."""
        ...

    def end_joining(self) -> None: ...

    def page_read(self, material_id: str) -> int:
        """The page that the user last saw; 1 at first."""
        ...

    def keep_page_read(self, material_id: str, page: int) -> None: ...

    def show_term(self, number: int, name: str) -> None:
        """Lists in this chat show the past term from now on. 0 is the current one."""
        ...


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
RevokeSecret = Callable[[Conversation[Any], str], Awaitable[Reply]]
"""Invalidates the password or code in a message. Returns the reply for the group."""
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
    """A text for a person. A sentence that is typed below the card is added to it."""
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
    asked_for: Callable[[Mapping[str, str]], AnyText] | None = None
    """The question for files, from the other arguments as typed. If it is empty, `unasked` files are not
    needed, and others get the `prompt`."""
    canonical: Callable[[Any], str] | None = None
    """The form to store while the dialog is open. Values such as "+7d" change their meaning over time."""
    is_date: Callable[[Mapping[str, str]], bool] | None = None
    """Whether the other arguments make this text a date. An argument for dates does not need it."""
    choices: Choices | None = None
    """The values to offer as buttons; of more than eight, only some with a date. Raises BadValue if there
    is nothing to choose from: that ends the dialog."""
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
    check: Check | None = None
    """Checks the value with the classroom as soon as it is given, before the user sends files. Raises
    BadValue."""
    check_with_others: Callable[[Declared], None] | None = None
    """Checks the value against the other arguments as soon as it is given. Raises BadValue."""
    names_item: bool = False
    """It is optional, and chooses the item whose present values the form shows."""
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
    preset: str = ""
    """The value with which its field begins."""
    none_word: str = ""
    """The word that removes a stored value. A form sends it for a field that was emptied."""
    former_value: str = ""
    """The choice that an earlier release made without asking. A script that does not answer gets it."""
    means_former: Callable[[Conversation[Any], Declared], Awaitable[bool]] | None = None
    """Whether the other values imply `former_value`."""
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
        return Kind.CHOICE if self.choices and declared is Kind.LINE else declared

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


@dataclass(frozen=True, slots=True)
class OptionalFiles(Arg):
    """An argument for files that can be left out."""

    required: bool = False
    files: bool = True


RecipientName = Callable[[Mapping[str, str], str], str]
"""Gets the words so far, and the title of the first argument's item if there is one. May return nothing."""


def with_item(name: LazyText) -> RecipientName:
    """For a name that contains {item}."""
    return lambda words, item: item and _(name.message, item=item)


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
    takes_any_text: bool = False
    """Its text is an answer in a quiz, or goes to a person by name. Like collected work, it is not held if it
    shows distress."""
    subject: Subject | None = None
    recipient: RecipientName | None = None
    """Says who gets its text (bot.core.recipients). Default: the subject, or the summary and the item."""
    awaits_text: Callable[[Any, Reading], Awaitable[str]] | None = None
    """Called before a plain message is followed. If it may be for this command, returns the call that gets
    it, in the form of Reply.on_reply."""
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
    topic: str = ""
    """Where the help lists it."""
    present: Callable[[Conversation[Any], Declared], Awaitable[Present | None]] | None = None
    """For a command that changes only what it is given. It gets the required values, and returns None if
    the user gets no form."""

    @property
    def args_for_people(self) -> list[Arg]:
        return [arg for arg in self.args if not isinstance(arg, ButtonOption)]

    @property
    def fields(self) -> list[Arg]:
        return [arg for arg in self.args if arg.label and not arg.secret]

    @property
    def has_form(self) -> bool:
        needed = (arg for arg in self.args if arg.required and not (arg.secret or arg.replaced_by))
        is_worth_it = len(self.fields) >= FIELDS_MIN or self.present is not None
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


class Titles(Protocol):
    """People read and type titles and names where the classroom has ids and usernames."""

    async def shown(self, chat: Conversation[Any], reply: Reply) -> Reply:
        """The reply with titles in the place of its references."""
        ...

    async def arguments(self, chat: Conversation[Any], command: Command, body: str) -> Arguments:
        """The words of a call, with ids for clear titles, and each name in one piece. Raises BadLine."""
        ...

    async def value(self, chat: Conversation[Any], command: Command, arg: Arg, words: str) -> str:
        """The value of one argument, with ids and usernames. Raises UnclearName and BadValue."""
        ...

    async def choices(
        self, chat: Conversation[Any], command: Command, arg: Arg, given: str
    ) -> list[Choice] | None:
        """The people or items that can follow `given` in the value; None if it takes no names."""
        ...

    def person_fit(self, typed: str, person: Choice) -> int:
        """Returns how well the words fit one of these people, as a `Fit`."""
        ...


class DistressTexts(Protocol):
    async def reply(self, chat: Conversation[Any], is_held: bool) -> Reply:
        """The reply to a message of distress."""
        ...

    async def line(self, chat: Conversation[Any]) -> str:
        """The offer of help below the answer to a message with weak signs."""
        ...


@dataclass(slots=True)
class Registry:
    commands: dict[str, Command] = field(default_factory=dict)
    first_steps: Mapping[frozenset[Role], Sequence[str]] = field(default_factory=dict)
    """Commands to offer after input that the bot does not understand."""
    items: Mapping[str, str] = field(default_factory=dict)
    """The command that opens an item, by the letter of its id: `/start A2` is `/assignments A2`."""
    understanding: Understanding | None = None
    """Reads plain messages. Without it, only commands are understood."""
    titles: Titles | None = None
    """None only if no command uses the classroom."""
    revoke_secret: RevokeSecret | None = None
    """Called when a message with a password or a sign-in code stays readable in a group."""
    distress_texts: DistressTexts | None = None
    actions: Mapping[str, Action] = field(default_factory=dict)
    """The actions and queries of the page."""
    overviews: OverviewSource | None = None
    essentials: Mapping[frozenset[Role], Sequence[str]] = field(default_factory=dict)
    """The most important commands of each role."""
    services: Services | None = None
    """None only if no command uses the classroom."""
    unlisted: frozenset[str] = frozenset()
    """Commands that are of no use in this course. They are never offered, but say why if they are typed."""

    def add(self, commands: Iterable[Command]) -> None:
        for command in commands:
            if command.name in self.commands:
                raise ValueError(f"two commands are named {command.name}")
            if command.aside and (command.confirm or any(arg.required for arg in command.args)):
                raise ValueError(f"/{command.name} asks for input, so it cannot be `aside`")
            self.commands[command.name] = command

    def for_roles(self, roles: frozenset[Role]) -> list[Command]:
        """The commands that one of the roles may use: the essential ones first, the others in the order they
        were added."""
        listed = (each for each in self.commands.values() if each.name not in self.unlisted)
        allowed = {command.name: command for command in listed if roles & command.roles}
        first = [
            allowed.pop(name) for name in self.essentials.get(roles - PERMISSIONS, ()) if name in allowed
        ]
        return [*first, *allowed.values()]

    def command_of(self, data: str) -> Command | None:
        """The command that a button with this data starts."""
        return self.commands.get(data.partition(":")[0].lower())

    def arg_names(self, data: str) -> list[str]:
        """The names of the arguments of a button's command."""
        command = self.command_of(data)
        return [arg.name for arg in command.args] if command else []

    def without_forbidden(self, reply: Reply, roles: frozenset[Role]) -> Reply:
        """An assistant gets the replies of an instructor, without the buttons that need a permission."""
        if Role.ASSISTANT not in roles:
            return reply

        def is_allowed(button: Button) -> bool:
            command = self.command_of(button.data)
            return command is None or bool(roles & command.roles)

        return reply.keeping_buttons(is_allowed)


_ROLES = {
    Role.STUDENT: N_("students"),
    Role.INSTRUCTOR: N_("instructors"),
    Role.ADMINISTRATOR: N_("administrators"),
}


def permission_error(command: Command, state: ChatState, incoming: Incoming, now: float) -> str:
    """Why the command cannot be used here and now; empty if it can."""
    if not incoming.private:
        if command.works_in_groups:
            return ""
        return _("{command} only works in a private chat with me.", command=f"/{command.name}")
    roles = state.session.roles if state.session else NOT_SIGNED_IN
    withdraws_request = command.name == "logout" and bool(state.join_token)
    if not (roles & command.roles or withdraws_request):
        if state.join_token and not state.session:
            return _("You can use {command} as soon as your request is approved.", command=f"/{command.name}")
        return wrong_role(command, roles) if state.session else sign_in_first(command)
    if signs_in(command) and now < state.locked_until:
        return _(
            "Too many wrong attempts. You can sign in again in {span}.",
            span=duration(state.locked_until - now),
        )
    return ""


def sign_in_first(command: Command) -> str:
    return _("Please /login first, then {command}.", command=f"/{command.name}")


def wrong_role(command: Command, roles: frozenset[Role]) -> str:
    if command.roles == NOT_SIGNED_IN:
        signed_in = _("You are already signed in here. /whoami shows as whom.")
        to_return = _(
            "If your term has ended and you take the course again, /logout and open the invitation."
        )
        return f"{signed_in} {to_return}" if Role.STUDENT in roles else signed_in
    if Role.ASSISTANT in roles and (needed := command.roles & PERMISSIONS):
        return _(
            "For {command} you need the permission “{permission}”. An instructor can give it with "
            "/assistants.",
            command=f"/{command.name}",
            permission=min(each.value for each in needed),
        )
    people = [str(name) for role, name in _ROLES.items() if role in command.roles]
    refusal = _(
        "Only {people} can use {command}.", people=_(" and ").join(people), command=f"/{command.name}"
    )
    if needs_teaching(command, roles):
        return f"{refusal} " + _("To become an instructor as well, type /teach.")
    return refusal


def needs_teaching(command: Command, roles: frozenset[Role]) -> bool:
    """Whether an administrator can use the command only after /teach."""
    return roles == ADMINISTRATORS and Role.INSTRUCTOR in command.roles and not roles & command.roles


def too_many_words(surplus: str, example: str) -> str:
    return _("I did not expect “{surplus}”. Example: {example}", surplus=shorten(surplus), example=example)


def signs_in(command: Command) -> bool:
    """Whether it asks for a password before the user is signed in."""
    return Role.ANYONE in command.roles and asks_secret(command)


def asks_secret(command: Command) -> bool:
    return any(arg.secret and not arg.inline for arg in command.args)


def may_hold_secret(registry: Registry, line: str) -> bool:
    """Whether the line may contain a password or a one-time code, even after a misspelt command."""
    names = {
        command.name for command in registry.commands.values() if any(arg.secret for arg in command.args)
    }
    harmless = registry.commands.keys() - names
    called = {word[1:41].partition("@")[0].lower() for word in line.split() if word.startswith("/")}
    return any(difflib.get_close_matches(name, names, n=1, cutoff=0.75) for name in called - harmless)
