"""Messages between the core and the chat services, and the interface of an adapter."""

from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from enum import Enum
from typing import TYPE_CHECKING, Protocol

from bot.core.i18n import _, megabytes
from bot.core.richtext import Text, Verbatim, lines, rewritten
from documents.language.typed_text import ends_with_question_mark, has_traceback

if TYPE_CHECKING:  # the wheel's build imports this module, and has no gRPC
    from documents.large_files import Content

AMBIGUOUS = "several"
"""Reply.on_reply of a message about several items: the core then asks which one is meant."""
NOTIFICATION_MARK = "🔔"
"""The first character of every notification, and of no other message."""
GRADEBOOK = "gradebook"
"""Document.item of the table with all grades."""
ATTACHED = "attached"
"""Document.item of the reply's first file."""
UNDO = "undo"
"""The command that takes a change back. The core adds its button to results."""

ATTACHMENT_BYTES_MAX = 50 * 1024 * 1024
"""Telegram's limit for a file from a bot."""
MINI_APP_PATH = "telegram/"
"""Below the web chat's address: the same page, for Telegram's Mini App."""
ELSEWHERE = "/"
"""Between the name of another chat service and the id of its message, in a draft."""
MB = 1024 * 1024


class Role(Enum):
    """Decides which commands somebody has."""

    ANYONE = "anyone"
    """Not signed in."""
    GROUP = "group"
    """A group chat. Its members need not sign in there."""
    STUDENT = "student"
    INSTRUCTOR = "instructor"
    ASSISTANT = "assistant"
    ADMINISTRATOR = "administrator"
    # An assistant has a further role for each permission.
    MAY_ASSIGN = "assignments"
    MAY_EXTEND = "extensions"
    MAY_RELEASE = "release"
    MAY_PUBLISH = "materials"
    MAY_ANNOUNCE = "announcements"
    MAY_END_TERM = "terms"


PERMISSIONS = frozenset(role for role in Role if role.name.startswith("MAY_"))


class Mark(Enum):
    """A sign at the user's message, such as a reaction in Telegram."""

    NONE = "none"
    RECEIVED = "received"
    """The bot has the message's files, but they are not saved yet."""
    SAVED = "saved"


@dataclass(frozen=True, slots=True)
class FileRef:
    """A file that the user sent."""

    name: str
    media_type: str
    size: int
    """In bytes; 0 if unknown."""
    handle: str
    """Identifies the file for its adapter."""
    message: str = ""
    """The Incoming.message that it came with."""
    photo: bool = False
    """Sent as a photo, which has no name."""
    sha256: str = ""
    """Of a draft's file, once the nodes have it."""
    is_elsewhere: bool = False
    """Another chat has received it, so this one's adapter must not get the handle."""
    turns: int = 0
    """The student has rotated the picture by so many quarter turns, clockwise."""
    answers: tuple[tuple[str, int], ...] = ()
    """The criteria of the rubric that the student has marked in it, each with a page."""

    @property
    def is_editable(self) -> bool:
        """Its handle is a path on the user's own computer, so it may have changed since it was stored."""
        return not self.is_elsewhere and self.handle.startswith("/")

    @property
    def final_sha256(self) -> str:
        """The digest of what a hand-in takes, if the nodes are known to have that."""
        return "" if self.is_editable else self.sha256


@dataclass(frozen=True, slots=True)
class Absence:
    """A time in which the bot received nothing, in seconds since the epoch."""

    since: float
    until: float


@dataclass(frozen=True, slots=True)
class Moment:
    """How far a screen had got in the chat."""

    message: int
    """It had no message with a larger id."""
    time: float
    """It had no later edit. In seconds since the epoch."""


@dataclass(frozen=True, slots=True)
class View:
    """What the writer of a message saw."""

    sent: Moment
    began: Moment | None = None
    """When they began to write; None if the service does not say."""
    before: frozenset[str] | None = None
    """The latest request ids from the same screen before they began; None if screens cannot be told apart."""
    meanwhile: frozenset[str] = frozenset()
    """Those from the same screen while they wrote."""


class Frontend(Enum):
    """The program in which the user has written a message, if replies depend on that."""

    OTHER = "other"
    PAGE = "page"
    """The page of the web chat. It draws the fields of blocks."""
    TERMINAL = "terminal"
    """The console at a terminal, with replies that are not JSON."""
    SCRIPT = "script"
    """The console with a pipe or with JSON, or `homeroom-bot script`."""


@dataclass(frozen=True, slots=True)
class FromGroup:
    """The group chat in which a message was written."""

    title: str = ""
    sender: str = ""
    """The id of the private chat with the person who wrote it, if the adapter knows it."""
    addressed: bool = False
    """It names the bot, as in "/ask@our_bot" or "@our_bot Why?". The latter has the text "Why?"."""
    moved_to: str = ""
    """The new id of the group, if the service has changed it. The message has no text then."""


@dataclass(frozen=True, slots=True)
class SentForm:
    """What a form showed when the user submitted it."""

    zone: str
    """The time zone that it names at its dates."""
    present: Mapping[str, str] = field(hash=False)
    """The stored values, by argument."""


@dataclass(frozen=True, slots=True)
class Delay:
    """How long a message or a field has waited in the page. Times are in seconds since the epoch."""

    typed_at: float = 0.0
    """When the user changed the field or sent the message, as the page says. It counts only if an instructor
    accepts it."""
    entered_at: float = 0.0
    """Of a field that saves by itself: when the user last changed it, as far as the bot believes that."""
    was_offline: bool = False
    """The page says that it could not send this field or sign-out at first."""
    upload_seconds: float = 0.0
    """How long a busy bot has held up the files. Incoming.sent_at is earlier by that."""


@dataclass(frozen=True, slots=True)
class ProviderResponse:
    """Comes with `/start SECRET`."""

    query: str
    """The query with which the OpenID provider has sent the browser back."""
    is_launch: bool = False
    """The provider is the university's LMS."""


@dataclass(frozen=True, slots=True)
class MiniAppLaunch:
    """Comes with `/start` when Telegram has opened the page."""

    bot_label: str
    init_data: str


@dataclass(frozen=True, slots=True)
class Incoming:
    """A message or a button press from a user. What an adapter can do is in its Capabilities."""

    adapter: str
    chat: str
    request_id: str
    """It stays the same when the adapter delivers the message again."""

    # What the user has sent.
    text: str = ""
    files: tuple[FileRef, ...] = ()
    press: str = ""
    """The data of the pressed button; text and files are empty then."""
    form: SentForm | None = None
    """The form of the message `pressed_on`, if that has written the text. It has all values and files."""
    credential: ProviderResponse | MiniAppLaunch | None = field(default=None, repr=False)
    unformatted: str = ""
    """The text without markers such as `**`, if the service shows it with formatting instead of them. They
    may not have been typed: pasted text keeps its formatting."""
    edited: bool = False
    """The user edited this earlier message. It comes whole, so in a draft it replaces text and files."""
    forwarded: bool = False
    """Somebody else may have written the text, so it runs no command, confirms no card, and answers a
    question only after a tap."""
    unreadable: bool = False
    """Has neither text nor a file: for example a sticker or a location."""
    absence: Absence | None = None
    """Instead of a message: the bot is back, and presses of buttons may be lost."""

    # What it answers.
    pressed_on: str = ""
    """The id of the message with the button, if the adapter can edit messages. With a text: the message whose
    fields have written it, as those of a search or a form do."""
    reply_to: str = ""
    """The id of the bot's message that this one replies to."""
    replied: str = ""
    """The text of that message, if the adapter knows it."""
    view: View | None = None
    """None in a chat with one screen, whose lines answer whatever is open."""
    chosen_prompt: str | None = None
    """The key of the prompt that the user has chosen for the line; empty for a new message."""
    is_addition: bool = False
    """The text is from a field that adds to the open dialog's text, so it is no request, whatever it says."""
    typed_ahead: bool = False
    """It was written before the last reply appeared, as the lines of a script are."""

    # Where and when it was sent.
    message: str = ""
    """The message's id, for deleting it."""
    parts: tuple[str, ...] = ()
    """The request ids of the messages that were joined into this one."""
    group: FromGroup | None = None
    """None in a private chat."""
    frontend: Frontend = Frontend.OTHER
    language: str = ""
    """The user's language in the chat service, as an IETF tag; may be empty."""
    sent_at: float = 0.0
    """When the chat service got the message or its edit, in seconds since the epoch; 0 if unknown. For a
    press or a vote: the earliest time that is likely."""
    delay: Delay = Delay()

    @property
    def private(self) -> bool:
        return self.group is None

    @property
    def sender(self) -> str:
        """FromGroup.sender; empty in a private chat."""
        return self.group.sender if self.group else ""

    @property
    def draws_blocks(self) -> bool:
        return self.frontend is Frontend.PAGE

    @property
    def cannot_be_asked(self) -> bool:
        """Whether a script has sent this. "In scripts" in docs/console.md lists what depends on it."""
        return self.frontend is Frontend.SCRIPT

    @property
    def first_sent_at(self) -> float:
        """When the user sent it, also if it has then waited in a page; 0 if unknown."""
        return self.delay.typed_at or self.sent_at

    @property
    def has_traceback(self) -> bool:
        return has_traceback(self.text)

    @property
    def ends_with_question_mark(self) -> bool:
        return ends_with_question_mark(self.unformatted or self.text)


class Opens(Enum):
    """The chat that a button opens. The command starts there."""

    PRIVATE = "private"
    """The private chat with the bot."""
    GROUP = "group"
    """A group that the user chooses, and to which the bot is added."""
    PAGE = "page"
    """Telegram's Mini App. The button's data is its URL."""


class Weight(Enum):
    PRIMARY = "primary"
    """The step that most people take next. A reply has at most one."""
    PLAIN = "plain"
    QUIET = "quiet"
    """One of many beside the primary one. A page draws it without a frame."""
    DANGEROUS = "dangerous"
    """It deletes or withdraws something."""


class Turn(Enum):
    """What a button such as "Next" turns. A page gives such buttons a row of their own."""

    PAGE = "page"
    """The row stands below the line with the page's number."""
    STEP = "step"


@dataclass(frozen=True, slots=True)
class Subject(Verbatim):
    """What a button is about. The user's next message can refer to it, as in "give her until Friday"."""

    items: tuple[str, ...] = ()
    """Their ids."""
    people: tuple[str, ...] = ()
    """Their usernames."""
    task: str | None = None
    """Of an answer to "Which assignment?" or "Which task?": the task of the first item; empty for any."""


@dataclass(frozen=True, slots=True)
class Button:
    label: str
    data: str
    """A command line with colons, for example "grade:S17". A press may be as long as a typed line
    (parser.LINE_CHARACTERS_MAX)."""
    opens: Opens | None = None
    """None: the command starts in this chat. Services without groups ignore it."""
    weight: Weight = field(default=Weight.PLAIN, compare=False)
    for_page: bool | None = field(default=None, compare=False)
    """Whether only a page gets it, or only the other senders. None: all get it."""
    is_choice: bool = field(default=False, compare=False)
    """One of a set that is of no use in part: the answers to a question, or the rows and pages of a list. A
    channel may put other buttons behind one more, except the first few and the primary one."""
    turns: Turn | None = field(default=None, compare=False)
    subject: Subject = field(default=Subject(), compare=False)

    def turning(self, turn: Turn) -> Button:
        return replace(self, turns=turn)

    def about(self, *usernames: str) -> Button:
        """Notes the people for whom the button starts its command."""
        return replace(self, subject=replace(self.subject, people=usernames))

    @property
    def as_choice(self) -> Button:
        return replace(self, is_choice=True)

    @property
    def in_page(self) -> Button:
        return replace(self, for_page=True)

    @property
    def outside_page(self) -> Button:
        return replace(self, for_page=False)

    @property
    def primary(self) -> Button:
        return replace(self, weight=Weight.PRIMARY)

    @property
    def quiet(self) -> Button:
        return replace(self, weight=Weight.QUIET)

    @property
    def dangerous(self) -> Button:
        return replace(self, weight=Weight.DANGEROUS)


@dataclass(frozen=True, slots=True)
class StoredFile:
    """The arguments with which a file is downloaded from the classroom."""

    item: str
    """Empty for a file of the user's own data."""
    sha256: str = ""
    as_student: bool = False


@dataclass(frozen=True, slots=True)
class ArchiveMember:
    path: str
    changed_at: datetime
    content: bytes | StoredFile
    stored_bytes: int = 0

    @property
    def size(self) -> int:
        return len(self.content) if isinstance(self.content, bytes) else self.stored_bytes


@dataclass(frozen=True, slots=True)
class Stream:
    """Content that is read while it is sent."""

    size: int
    read: Callable[..., AsyncGenerator[bytes]]
    """Without arguments it gives all. With a `version`, it also takes a start and an end. Raises LmsError."""
    version: str = ""
    """Identifies the content. Of a stored file, it is the digest of what this user gets."""
    members: tuple[ArchiveMember, ...] = ()
    """Those of an archive that is packed while it is sent."""


@dataclass(frozen=True, slots=True)
class OutgoingFile:
    name: str
    media_type: str
    content: bytes
    picture: bool = False
    """Shown as a picture if possible. The reply's text contains the same information."""
    stored: StoredFile | None = field(default=None, compare=False)
    """Where the classroom has this content. A history then keeps no copy, and downloads it each time."""
    stream: Stream | None = field(default=None, compare=False)
    """It replaces `content`, which is then empty."""
    takes_caption: bool = True
    """Telegram may show the reply's text as its caption. Such a message cannot be edited into one without a
    file."""

    @property
    def size(self) -> int:
        return self.stream.size if self.stream else len(self.content)

    async def pieces(self) -> AsyncGenerator[bytes]:
        """Raises LmsError."""
        if self.stream is None:
            yield self.content
            return
        async for piece in self.stream.read():
            yield piece


@dataclass(frozen=True, slots=True)
class Document:
    """What a reply is about, for a service that can show it beside the chat."""

    item: str
    """The id of a material, a scheduled one, an assignment, a submission or a trial; or GRADEBOOK or
    ATTACHED."""
    version: str = ""
    """Changes with its content, so that a page which shows it reads it again."""
    student_view: bool = False
    """Its files are downloaded as students get them."""
    quotes: tuple[str, ...] = ()
    """The passages at which it opens."""
    position: float = 0.0
    """Where the first of them is, as a share of the text. A text can have the same words twice."""
    page: int = 1
    """Of a PDF."""
    at_report: bool = False
    """It opens at the report of the tests."""
    mark: str = ""
    """It opens at the first place of the mark with this id."""
    label: str = ""
    """With a label, a button opens it instead of the small link."""


@dataclass(frozen=True, slots=True)
class PlaceLink:
    """A place of the web page, with the content of its search field and its section."""

    address: str
    words: str = ""
    section: str = ""
    conditions: tuple[tuple[str, str], ...] = ()
    """For the table of students: the options of /students with their words."""


@dataclass(frozen=True, slots=True)
class Poll:
    """A question with choices. Chat services with polls show it instead of the reply's text and buttons. A
    vote is a reply to the message with the letters of the options, as in "a c"."""

    description: Text
    """Shown above the question. At most 1,024 characters."""
    question: str
    """At most 300 characters."""
    options: tuple[str, ...]
    """2 to 12, of at most 100 characters."""
    several: bool = False
    """Any number of options can be chosen."""
    right: tuple[int, ...] = ()
    """The indexes of the right options, which are shown after the vote. Empty if they are hidden."""
    explanation: str = ""
    """Shown with the right options. At most 200 characters and two line breaks."""
    buttons: tuple[tuple[Button, ...], ...] = ()
    """Those of the reply's buttons that the options do not replace."""


@dataclass(frozen=True, slots=True)
class Topic:
    """A part of a group with its own messages."""

    id: str
    title: str = ""
    """Without a title no topic is created: the reply goes where one with the same id was shown before."""


@dataclass(frozen=True, slots=True)
class Unfinished:
    """A part of a reply's text that is replaced when an item of the classroom is complete."""

    item: str
    text: Text


@dataclass(frozen=True, slots=True)
class Proof:
    """The lines of a reply that prove a hand-in. They are the student's evidence, so a history keeps them
    when it deletes the rest. They must name nobody."""

    receipt: str
    heading: tuple[str, ...] = ()
    """What was handed in, and when. It stays after an erasure, but not after its item is taken back."""


class Awaited(Enum):
    """The kind of answer that a reply asks for."""

    ANYTHING = "anything"
    TEXT = "text"
    """Any text, so the console does not read a number as that of a button."""
    FILES = "files"
    """The console sends a typed path as a file at once."""
    SECRET = "secret"  # noqa: S105
    """A password: the console hides it, Telegram deletes it."""


class LineBelow(Enum):
    """Whether a plain line right below a message is offered to its Reply.on_reply."""

    UNRELATED = "unrelated"
    INVITED = "invited"
    """The message is a person's answer to the user."""
    ALLOWED = "allowed"
    """The message is a thread that the user may only want to read. A question below it is for the tutor."""


@dataclass(frozen=True, slots=True)
class InGroup:
    """How a group chat shows a reply."""

    topic: Topic | None = None
    """Where to show it, if the group has topics. The topic is created if it does not exist."""
    pinned: bool = False
    """Pin it if the bot has the right to."""
    introduces_bot: bool = False
    """The adapter adds how to address the bot, if plain commands may not reach it there, and which rights
    the bot needs, if it could not pin the message."""


@dataclass(frozen=True, slots=True)
class Delivery:
    """What the engine and the notifier tell the adapter about a reply. Commands set none of it."""

    reader: str | None = None
    """The user for whom it was written; empty for a visitor. None: whoever is signed in."""
    classmates: frozenset[str] = frozenset()
    """Of a notification: whose names or words it may have. See bot.client.classmates."""
    events: tuple[str, ...] = ()
    """Of a notification: the cursors of its events."""
    finishes: bool = False
    """It replaces an unfinished reply. Nobody waits for it, and nothing is sent if that message is gone."""


@dataclass(frozen=True, slots=True)
class Reply:
    """A message from the bot. Most commands get theirs from `bot.replies.card` or `saved_card`."""

    # What it says.
    text: Text
    buttons: tuple[tuple[Button, ...], ...] = ()
    """Rows of buttons, also those that blocks of the text have. A page offers no others."""
    files: tuple[OutgoingFile, ...] = ()
    chart: Callable[[], Awaitable[tuple[OutgoingFile, ...]]] | None = field(default=None, compare=False)
    """Draws the numbers of the text as a picture. A page gets none, because it draws the blocks."""
    unfinished: Unfinished | None = None
    menu: frozenset[Role] | None = None
    """Show the command menu of these roles from now on."""

    # What kind of message it is.
    refused: bool = False
    """The user's message was rejected. The console's `--strict` stops then."""
    saved: bool = False
    """The user's input is stored on a majority of the nodes."""
    entry: int = 0
    """The index of that write in the replicated log, for programs. People do not see it."""
    proofs: tuple[Proof, ...] = ()
    """One for each hand-in whose receipt the text has."""
    is_receipt: bool = True
    """With `saved`, a page ticks the first line. Above an answer, the tick would say that it is right."""
    is_notification: bool = False
    """The user has not asked for it. `bot.replies.notices.notification_card` makes these."""
    notice: bool = False
    """A short answer to a button press. Telegram shows it at the button, not as a message."""
    is_summary: bool = False
    """Many fields can cause this message. The web chat does not repeat it while it is one of the last."""
    is_about_earlier: bool = False
    """It says what became of an earlier request, so a page shows it apart from the answer to this one."""
    transient: bool = False
    """No history may store it, or the message that it answers."""
    is_dangerous: bool = False
    """Of a card whose command deletes something only with these values. See Confirmation.is_dangerous."""
    has_other_ways_to_confirm: bool = False
    """Of a card whose own buttons confirm it too. They stand after the usual one."""
    is_step: bool = field(default=False, compare=False)
    """A question or the card of a dialog. An adapter may show the reply to its buttons in its place."""

    # Who gets the user's next message.
    awaits: Awaited = Awaited.ANYTHING
    on_reply: str = ""
    """The command that a reply to this message starts, as button data. The reply's text is its last
    argument."""
    line_below: LineBelow = LineBelow.UNRELATED
    next_message: str | None = None
    """The call of the chat's lasting question, in the form of `on_reply`. "" ends that question, and None
    keeps it. Commands set it with `answered_by` and `ending_question`."""
    items: tuple[str, ...] = ()
    """The ids of what it is about, if neither its text nor its buttons name them. "It" can mean these."""
    on_files: str = ""
    """The command that gets the files of a person's next message, as button data."""

    # The same content in a form that suits one channel better.
    brief: Text | None = None
    """A shorter text, for services that cannot edit messages, when this reply replaces an earlier one."""
    poll: Poll | None = None
    """A poll that asks the same as the text and the buttons."""
    document: Document | None = None
    place: PlaceLink | None = field(default=None, compare=False)
    """The place that has the same facts. The page opens it, and shows only a link in the chat."""
    hands_in: str = field(default="", compare=False)
    """Of a draft's card: the id of its assignment, whose hand-in sheet Telegram's Mini App can open."""
    result: object = None
    """The dataclass that an action returns to the page."""

    # For adapters.
    in_group: InGroup = InGroup()
    delivery: Delivery = field(default=Delivery(), compare=False)

    async def for_sender(self, incoming: Incoming) -> Reply:
        """Keeps the buttons that are meant for this sender, and draws the chart if it needs one."""
        reply, is_page = self, incoming.draws_blocks
        if any(each.for_page is not None for row in self.buttons for each in row):
            reply = self.keeping_buttons(lambda each: each.for_page in {None, is_page})
        if self.chart:
            reply = replace(reply, files=self.files + (() if is_page else await self.chart()), chart=None)
        return reply

    def with_line(self, line: str) -> Reply:
        """No place has the line, so a page shows the whole reply."""
        brief = self.brief and lines(self.brief, line)
        return replace(self, text=lines(self.text, line), brief=brief, place=None)

    def answered_by(self, call: str, *, on_reply: str = "", awaits: Awaited = Awaited.TEXT) -> Reply:
        """Makes this the chat's lasting question, which ends an open dialog. A plain line becomes the last
        argument of `call`. So does a reply to this message, unless `on_reply` is another call."""
        return replace(self, next_message=call, on_reply=on_reply or call, awaits=awaits)

    def on_items(self, *item_ids: str) -> Reply:
        return replace(self, items=item_ids)

    def ending_question(self) -> Reply:
        """Ends the chat's lasting question, so that the next line is a new message."""
        return replace(self, next_message="")

    def for_reader(self, username: str) -> Reply:
        return replace(self, delivery=replace(self.delivery, reader=username))

    def at(self, place: str, item: str = "", words: str | None = None) -> Reply:
        return replace(self, place=PlaceLink(f"{place}/{item}" if item else place, words or ""))

    @property
    def dangerous(self) -> Reply:
        return replace(self, is_dangerous=True)

    def keeping_buttons(self, is_kept: Callable[[Button], bool]) -> Reply:
        return self.changing_buttons(lambda button: button if is_kept(button) else None)

    def changing_buttons(self, change: Callable[[Button], Button | None]) -> Reply:
        """Changes them in the blocks of the text and in the result too. None removes a button."""
        text, rows = rewritten((self.text, self.buttons), {Button: change})
        result = rewritten(self.result, {Button: change})
        return replace(self, text=text, result=result, buttons=tuple(filter(None, rows)))


@dataclass(slots=True)
class StreamedReply:
    """A reply that is shown while it is written."""

    pieces: AsyncIterator[Text]
    """Each piece is the whole text so far."""
    final: Reply = field(default_factory=lambda: Reply(Text()))
    """Set by the iterator before it ends."""


Handler = Callable[[Incoming], Awaitable[None]]


@dataclass(frozen=True, slots=True)
class Capabilities:
    deletes: bool
    """Whether it can delete the user's messages."""
    download_bytes_max: int | None = None
    """The service's own limit for files from users."""
    edits: bool = False
    """Whether it can edit and delete the bot's messages. Otherwise `edit` sends a new one."""
    has_history: bool = False
    """Whether its messages are stored in the bot's own database."""
    follows_links: bool = False
    """Whether a tap on a link sends /start with its code, and the app does not ask first."""
    shrinks_pictures: bool = False
    """Whether a file that is sent as a picture loses quality."""
    shows_pictures: bool = False
    """Whether a picture appears among the messages, instead of being saved or drawn by a page."""
    draws_forms: bool = False
    """Otherwise none are made, which saves reading their choices."""
    syncs_store: bool = False
    """Whether it waits for the store's disk before it acknowledges a message, so that the engine need not."""
    streams_files: bool = False
    """Whether it sends files of any size. Otherwise the limit is ATTACHMENT_BYTES_MAX."""


class Notifications(Protocol):
    """Sends messages that the user has not asked for. The Engine implements it."""

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        """Returns and raises what Adapter.send does."""
        ...


class Adapter(Protocol):
    """The connection to a chat service.

    `send`, `edit`, `stream` and `delete` raise ChatGone if the chat no longer receives messages, and Refused
    if the service rejects this message for good. After any other exception a retry may succeed.
    """

    name: str
    capabilities: Capabilities

    async def run(self, handle: Handler) -> None:
        """Pass all messages to `handle` until the input ends or the task is cancelled."""
        ...

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        """Returns the ids of the messages with the text, which is split if it is too long, and that of the
        poll."""
        ...

    async def edit(self, chat: str, message: str, reply: Reply) -> tuple[str, ...]:
        """Replace the bot's message. Returns ids as `send` does."""
        ...

    async def stream(self, chat: str, reply: StreamedReply) -> tuple[str, ...]:
        """Show the reply as it grows, or only its final form if the service cannot do that."""
        ...

    async def delete(self, chat: str, message: str) -> None: ...

    def mark(self, chat: str, messages: Sequence[str], mark: Mark) -> None:
        """Mark messages of the user, if the service can do that. Raises nothing, as `remove_buttons`."""
        ...

    def remove_buttons(self, chat: str, message: str, data: Sequence[str]) -> None:
        """Remove the buttons of the bot's message whose data starts with one of `data`, if the service still
        shows them."""
        ...

    def close_question(self, chat: str, messages: Sequence[str]) -> None:
        """Remove all buttons of a reply, or close its poll. `messages` are the ids that `send` returned."""
        ...

    async def fetch(self, file: FileRef) -> Content:
        """Raises FileUnavailable."""
        ...

    def sign_in_link(self, code: str) -> str:
        """A link that opens a chat with `/start code`, or that command if the service has no links."""
        ...


class ChatGone(Exception):
    """The chat no longer receives messages from the bot."""


class Refused(Exception):
    """The chat service rejects this message; a retry does not help."""


class TakenBack(Exception):
    """What a notification shows was hidden or edited while it waited for its turn."""


class FileUnavailable(Exception):
    """The message tells the user why, and what to do."""

    def __init__(self, why: str, file: FileRef | None = None) -> None:
        super().__init__(why)
        self.file = file


def web_link(url: str, code: str) -> str:
    """A link that opens the web chat with `/start code`. Browsers do not send the part after "#", so the code
    reaches no log, and no preview of the link can use it up."""
    return f"{url}#start={code}"


def file_too_large(name: str, bytes_max: int) -> str:
    return _("{name} is too large: the limit is {size}.", name=name, size=megabytes(bytes_max))
