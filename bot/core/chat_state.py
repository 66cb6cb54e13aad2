"""The state of a chat: who is signed in, the open dialog, and the settings. It survives a restart of the
bot."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from dataclasses import dataclass, field, replace
from hashlib import sha256
from typing import Any, Protocol

from bot.core.files.converted_files import ConvertedFiles
from bot.core.i18n import _, set_language, set_time_zone, using_language, using_time_zone
from bot.core.messages import PERMISSIONS, FileRef, Reply, Role
from protos.rules.chat_settings import Settings as Settings  # noqa: PLC0414 -- part of the state

NEXT_MESSAGE = "next"
"""Instead of a message's id: ChatStore.on_reply returns the latest Reply.next_message."""
INVITED_REPLY = "invited"
"""Instead of a message's id: ChatStore.on_reply returns that of the last message, with LineBelow.INVITED."""
ONLY_ALLOWED = "?"
"""Precedes the call of INVITED_REPLY for LineBelow.ALLOWED."""
OUT_OF_SIGHT = 2
"""The number of the user's messages below a card after which it moves down."""
WRONG_PASSWORDS_MAX = 5
LOCK_SECONDS = 600.0


class Account(Protocol):
    """What the core knows of a user of the classroom."""

    @property
    def username(self) -> str: ...

    @property
    def former_usernames(self) -> tuple[str, ...]: ...

    @property
    def role(self) -> str: ...

    @property
    def administers(self) -> bool: ...

    @property
    def assistant(self) -> bool: ...

    @property
    def permissions(self) -> tuple[str, ...]: ...


@dataclass(frozen=True, slots=True)
class Session:
    token: str
    username: str
    role: Role
    since: str = ""
    """The cursor of the event stream at the login; it is not stored. Notifications start there, unless the
    chat has got some under this or a former user name."""
    administers: bool = False
    """An instructor who is also an administrator."""
    former_usernames: tuple[str, ...] = ()
    """Known at the login only; they are not stored."""
    assistant: bool = False
    """An assistant's `role` is INSTRUCTOR, because both get the same replies."""
    permissions: tuple[str, ...] = ()
    """What an assistant may do."""

    @classmethod
    def of(cls, account: Account, token: str, since: str) -> Session:
        session = cls(token, account.username, Role.ANYONE, since, former_usernames=account.former_usernames)
        return session.with_roles_of(account)

    @property
    def roles(self) -> frozenset[Role]:
        if self.assistant:
            return frozenset(
                {Role.ASSISTANT, *(role for role in PERMISSIONS if role.value in self.permissions)}
            )
        return frozenset({self.role, Role.ADMINISTRATOR} if self.administers else {self.role})

    def with_roles_of(self, account: Account) -> Session:
        return replace(
            self,
            role=Role(account.role),
            administers=account.administers,
            assistant=account.assistant,
            permissions=account.permissions,
        )


@dataclass(frozen=True, slots=True)
class TextPart:
    """The part of a dialog's text that came with one message."""

    message: str
    """The id of that message."""
    end: int
    """Where the part ends in the text."""


@dataclass(frozen=True, slots=True)
class NameQuestion:
    """Asks about a name that is not clear. The answer goes between `before` and `after`, which are the other
    parts of the argument's value."""

    arg: str
    text: str
    labels: dict[str, str] = field(default_factory=dict)
    """The labels of the buttons, by username or id."""
    before: str = ""
    after: str = ""

    def as_refusal(self) -> str:
        """For a command that cannot wait for the answer, which would reach another dialog."""
        return "\n".join([_("That name is not clear. Enter the whole command again."), *self.labels.values()])


@dataclass(frozen=True, slots=True)
class Shown:
    """Where and how often a dialog was shown. None of it changes what a "yes" confirms."""

    card: str = ""
    """The bot's message with the buttons of the dialog. Of a draft: the one that shows it."""
    below: int = 0
    """The number of the user's messages below the card; OUT_OF_SIGHT after one about something else."""
    pushed_at: float = 0.0
    """When the first notification below the card was sent, in seconds since the epoch; 0 if there is none."""
    waited: int = 0
    """For how many seconds the user has waited for the questions and cards of this dialog."""
    refusals: int = 0
    """The number of invalid answers in a row."""
    reminded: bool = False
    """The user was reminded of the draft."""
    resumed_card: str = ""
    """The last card that has shown the draft while it was `resumed`."""
    form: str = ""
    """The tag that the dialog had when it first showed a form."""


@dataclass(frozen=True, slots=True)
class Timing:
    """The facts by which the nodes decide from when a request counts."""

    first_sent: float = 0.0
    """When the request was first sent, if it may have to be sent again. In seconds since the epoch."""
    made_at: float = 0.0
    """When the user made the request, less Shown.waited. It is set with `first_sent`, or by an offer."""
    pressed_at: float = 0.0
    """When the user first confirmed the draft, if they had to check it again."""
    shown_at: float = 0.0
    """When a card first showed the draft with its last part. It is outdated if a part is newer."""
    refused: str = ""
    """The request that was refused for a second look, and digests of the parts of its input."""
    sent: dict[str, float] = field(default_factory=dict)
    """Incoming.sent_at of the messages with the text and the files, by their id."""
    typed: dict[str, float] = field(default_factory=dict)
    """Delay.typed_at of those messages that have waited in a page."""

    def with_messages_of(self, other: Timing) -> Timing:
        shown_at = self.shown_at if other.sent.keys() <= self.sent.keys() else 0.0
        return replace(self, sent=self.sent | other.sent, typed=self.typed | other.typed, shown_at=shown_at)


@dataclass(frozen=True, slots=True)
class Batch:
    """Several rows of one command, which share a card (bot.core.dialogs.batches)."""

    open_rows: tuple[dict[str, str], ...]
    """The words of the dialog's own row and of the later ones, unchecked. Empty at the card."""
    differing: tuple[str, ...]
    """The arguments in which the rows differ. The first is their target."""
    checked: tuple[Dialog, ...] = ()
    left_out: tuple[str, ...] = ()
    """The targets of the rows that were refused."""

    def target(self, words: dict[str, str]) -> str:
        return words.get(self.differing[0], "")


@dataclass(frozen=True, slots=True)
class LaterRequest:
    """A further request of a message. The fields are those of its Reading."""

    username: str
    command: str
    intent: str
    rows: tuple[dict[str, str], ...]
    unused: tuple[str, ...]
    part: str
    suggested: str = ""
    only_notifies: bool = False


@dataclass(frozen=True, slots=True)
class Replaced:
    """The saved change that a correction takes the place of (bot.core.dialogs.replacements)."""

    change: Change
    rows: tuple[dict[str, str], ...]
    """The words of its request."""
    undoing: str = ""
    """What the card says about its undo. Empty if the correction overwrites it, so that it needs none."""
    effects: int = 0
    """The digest of the effects of that undo."""


@dataclass(frozen=True, slots=True)
class Dialog:
    """A command that still needs input. It never contains a secret."""

    command: str
    request_id: str
    username: str
    """The user who started it; no other user can continue it."""
    expires_at: float
    """In seconds since the epoch."""
    words: dict[str, str] = field(default_factory=dict)
    """The input so far, by argument."""
    files: tuple[FileRef, ...] = ()
    files_done: bool = False
    asking: str = ""
    """The argument that the bot asked for; empty while it waits for a confirmation."""
    confirmed: bool = False
    effects: int | None = 0
    """The digest of the effects that its card or button has shown. None if it was typed and has no card."""
    asks_about_effects: bool = False
    """The command has no card of its own, but got one because of its effects. With `asking`: the question
    includes the card."""
    texts: tuple[TextPart, ...] = ()
    """The parts of the text, in their order."""
    message: str = ""
    """The user's last message with the value of an argument."""
    origin: str = ""
    """The first request id, which identifies a draft. Empty for a command without drafts."""
    resumed: bool = False
    """The draft was opened again after an interruption, and nothing was added since."""
    last_input: str = ""
    """Identifies the last message that has added to the draft, also when it is delivered to another bot."""
    joins: str = ""
    """The origin of the draft to which the user has chosen to add this one."""
    unclear: tuple[NameQuestion, ...] = ()
    """The open questions about names. Their arguments have no value until they are answered."""
    doubtful: tuple[str, ...] = ()
    """Words that look like options, until the user has said whether they are text."""
    intent: str = ""
    """The intent of the plain message that began it. Such a command saves nothing without a card."""
    unused: tuple[str, ...] = ()
    """The parts of the user's plain messages that are in no argument. The card shows them."""
    rejected: dict[str, list[str]] = field(default_factory=dict)
    """An invalid field of a form or unfinished rows, with the reason, until the argument has a value."""
    zone: str = ""
    """The time zone of the dates in `words`. Empty if the command takes none."""
    on_yes: str = ""
    """A "yes" gives this value to `asking`. It is stored because the choices can change meanwhile."""
    shown: Shown = field(default_factory=Shown)
    timing: Timing = field(default_factory=Timing)
    batch: Batch | None = None
    remark: str = ""
    """Of a row: what it overwrites. The common card says that instead of a question."""
    periods: dict[str, str] = field(default_factory=dict)
    """By argument, the words that become its date once the item is known: "later two more days"."""
    differences: dict[str, str] = field(default_factory=dict)
    """As in Reading."""
    suggested: str = ""
    """Words of the user's plain message, which the question for the missing text offers."""
    replaces: Replaced | None = None

    @property
    def all_words(self) -> list[str]:
        """Also those of its other rows."""
        batch = self.batch or Batch((), ())
        rows = (self.words, *batch.open_rows, *(row.words for row in batch.checked))
        rows += self.replaces.rows if self.replaces else ()
        return [
            *(word for row in rows for word in row.values()),
            *batch.left_out,
            *filter(None, [self.suggested]),
        ]

    def out_of_sight(self) -> Dialog:
        """Its card is no longer the subject of the chat."""
        return self.with_shown(below=OUT_OF_SIGHT)

    def with_shown(self, **changes: Any) -> Dialog:
        return replace(self, shown=replace(self.shown, **changes))

    def with_timing(self, **changes: Any) -> Dialog:
        return replace(self, timing=replace(self.timing, **changes))

    @property
    def asks_on_card(self) -> bool:
        """Whether a choice for the open question also confirms the command (DecidingArg)."""
        return bool(self.asking) and self.asks_about_effects and self.effects is not None

    @property
    def is_offer(self) -> bool:
        """Whether this repeatable dialog is another meaning of a plain message, and has never run."""
        return bool(self.intent) and not self.timing.first_sent


@dataclass(frozen=True, slots=True)
class StoredDraft:
    """What the nodes had of a draft when the chat last heard from them. It moves with its draft: without
    that, it means that the user has deleted it."""

    origin: str
    username: str
    index: int = 0
    """lms.v1.OwnDrafts.index."""
    item: str = ""
    entries: dict[str, str] = field(default_factory=dict)
    """A digest of each by its key, in their order."""
    card: str = ""
    """A digest of what this chat has last sent about its request."""


@dataclass(frozen=True, slots=True)
class Prompt:
    """What a line without a command has answered for some time (bot.core.dispatch.prompts).
    It has ids and digests, but no names or texts."""

    key: str = ""
    """Equal for prompts that give a line the same meaning. Empty if nothing was open."""
    call: str = ""
    """Of a Reply.next_message: the command that gets the line, in the form of Reply.on_reply."""
    dialog: str = ""
    """Of a dialog: its tag."""
    work: str = ""
    """Identifies the work that a line would grade."""
    is_card: bool = False
    content: str = ""
    """Identifies the user's input in the dialog, or the state of the work's card."""
    changed_at: float = 0.0
    """When the work's card last changed, or another Reply.next_message was shown again."""
    changed_by: str = ""
    """The request id of that change."""
    version: str = ""
    """Identifies all that a "yes" would confirm."""
    message: int = 0
    """The id of the message that first showed it; 0 if an edit did."""
    shown_at: float = 0.0
    cause: str = ""
    """The request id of the message or press that led to it."""
    must_be_seen: bool = False
    """The user could not foresee it, so it takes no line that was sent before it appeared."""
    is_renewed: bool = False
    """A card that has changed although the input has not."""
    echo: str = ""
    """Identifies the line that answered the question before."""
    rival: str = ""
    """The key of the prompt about the work before, unless a line has graded that or answered this one."""
    is_abandoned: bool = False
    """Its work was left without a grade."""


@dataclass(frozen=True, slots=True)
class Practice:
    """The user's latest round of practice."""

    topic: str = ""
    questions: tuple[str, ...] = ()
    """Their keys."""
    hints: int = 0
    """How many the open question has got."""
    asked: tuple[str, ...] = ()
    """The keys of the questions that this round and earlier ones have shown, the oldest first."""


@dataclass(frozen=True, slots=True)
class Change:
    """The writes of one command or action by staff. It has no names and no texts of users."""

    command: str
    undo_ids: tuple[str, ...]
    """Empty if it cannot be undone."""
    final: str
    """If nothing can correct it: the sentence that says so."""

    @property
    def key(self) -> str:
        """Identifies it in its button by its first id. A "+" stands for the others."""
        return "".join(self.undo_ids[:1]) + ("+" if len(self.undo_ids) > 1 else "")


@dataclass(frozen=True, slots=True)
class ChatState:
    session: Session | None = None
    dialog: Dialog | None = None
    waiting: Dialog | None = None
    """The dialog that was open when the session ended. It continues when the same user signs in again."""
    drafts: tuple[Dialog, ...] = ()
    """What was collected and not confirmed yet (bot.core.drafts.drafts), the newest last."""
    stored_drafts: tuple[StoredDraft, ...] = ()
    repeatable: tuple[Dialog, ...] = ()
    """Commands that a button can run again, the newest last: after an unknown outcome, without a quorum, or
    with other prepared input. Also the other meanings of plain messages."""
    later: tuple[LaterRequest, ...] = ()
    """They begin in turn when the open dialog is done, and end if it is cancelled."""
    changes: tuple[Change, ...] = ()
    """The latest ones of this session that are not undone, the newest last."""
    wrong_passwords: int = 0
    locked_until: float = 0.0
    """Nobody can sign in before this time, in seconds since the epoch."""
    secrets_until: float = 0.0
    """Before this time a plain line may be a late answer to a question for a password."""
    sign_in_until: float = 0.0
    """A sign-in or a change of the password was begun, so messages are compared with the password until this
    time. 0 afterwards."""
    language: str = ""
    """The last Incoming.language."""
    browser_zone: str = ""
    """The time zone that the chat's page has named last."""
    settings: Settings = field(default_factory=Settings)
    sent_once: dict[str, int] = field(default_factory=dict)
    """How many messages of the running command were sent (send_once), by its request id."""
    open_question: tuple[str, ...] = ()
    """The ids of the latest Reply.next_message, if it has buttons or a poll."""
    prompts: tuple[Prompt, ...] = ()
    """The latest ones, the newest last."""
    active_at: float = 0.0
    """When the user's last message or press was handled, in seconds since the epoch."""
    past_term: int = 0
    """The number of the past term that the user chose to see; 0 for the current one."""
    past_term_name: str = ""
    account_proofs: dict[str, str] = field(default_factory=dict)
    """By user name: the digest with which the bot can ask whether the author of a draft was erased."""
    pages_read: dict[str, int] = field(default_factory=dict)
    """The page that the user last saw, by material."""
    hides_names: bool = False
    """The user grades without seeing the students' names."""
    left_pieces: tuple[str, ...] = ()
    """The calls that open the pieces which the user has last saved or left, the newest last."""
    missed_practice: tuple[str, ...] = ()
    """The practice questions that the user has last answered wrongly, the oldest first."""
    practice: Practice = field(default_factory=Practice)
    looked_at: dict[str, float] = field(default_factory=dict)
    """When the web chat last showed an item or a list that can be new, by the data of its button."""
    join_token: str = ""
    """The token of a request to join that waits for approval. It then becomes the session's token."""
    ended_token: str = ""
    """The token of the session that the nodes have ended, until a sign-in or a sign-out. After the undo of a
    disabling, it signs in a student who has no password."""
    signed_out: str = ""
    """The `fingerprint` of the last session that was left here. The nodes may not have heard of that."""
    moved_at: float = 0.0
    """When this bot took the chat over, until the user's next message (bot.core.dispatch.moves)."""
    has_lost_draft: bool = False
    """The chat had a draft before a move. Unless the nodes have one, the user is still to be told."""
    lost_role: str = ""
    """The name of the Role whose session a restore has ended, until the chat is told."""
    handled: tuple[str, ...] = ()
    """The latest request ids, the newest last: a message that is delivered again is ignored."""

    @property
    def username(self) -> str:
        """The user who is signed in; empty if nobody is."""
        return self.session.username if self.session else ""

    @property
    def time_zone(self) -> str:
        """The one that the user has set, or else the browser's. Empty for the course's."""
        return self.settings.time_zone or self.browser_zone

    @property
    def local_settings(self) -> Settings:
        """The settings with the time zone in which their times of day apply."""
        return replace(self.settings, time_zone=self.time_zone)

    @property
    def token(self) -> str:
        """That of the session; empty if nobody is signed in."""
        return self.session.token if self.session else ""

    @property
    def access(self) -> str:
        """The token of the session, or else of the request to join, which becomes that of a session."""
        return self.token or self.join_token

    @property
    def own_drafts(self) -> tuple[Dialog, ...]:
        """Those of the user who is signed in."""
        return tuple(each for each in self.drafts if each.username == self.username)

    @property
    def dialogs(self) -> list[Dialog]:
        """All dialogs, open or not."""
        return [each for each in (self.dialog, self.waiting, *self.drafts, *self.repeatable) if each]

    def without_offers(self, is_obsolete: Callable[[Dialog], bool] = lambda offer: True) -> ChatState:
        """Deletes offered meanings of plain messages, because they contain the user's words."""
        kept = tuple(each for each in self.repeatable if not (each.is_offer and is_obsolete(each)))
        return replace(self, repeatable=kept)


class ChatStore(Protocol):
    """Durable storage by chat id."""

    converted: ConvertedFiles

    def transaction(self, *, syncs: bool = True) -> AbstractContextManager[None]:
        """The changes in the block are stored together. Without `syncs`, it does not wait for the disk."""
        ...

    def load(self, chat: str) -> ChatState: ...

    def save(self, chat: str, state: ChatState) -> None: ...

    def move(self, chat: str, moved_to: str) -> None:
        """The chat has another id now."""
        ...

    def on_reply(self, chat: str, message: str) -> str:
        """The Reply.on_reply of the bot's message; empty if unknown."""
        ...

    def keep_on_reply(self, chat: str, message: str, command: str) -> None:
        """Only the latest messages of a chat are kept."""
        ...

    def unfinished(self, chat: str) -> list[tuple[tuple[str, ...], Reply]]:
        """The replies of `keep_unfinished`, each with the ids of its messages."""
        ...

    def keep_unfinished(self, chat: str, messages: Sequence[str], reply: Reply) -> None:
        """Keeps the text, the buttons and the unfinished part of a chat's latest replies that have one."""
        ...

    def forget_unfinished(self, chat: str, messages: Sequence[str]) -> None: ...

    def is_saved(self, chat: str, message: str) -> bool:
        """Whether the content of the user's message was saved, as in `keep_saved`."""
        ...

    def keep_saved(self, chat: str, messages: Sequence[str]) -> None:
        """Notes that the content of these messages was saved. Only a chat's latest ones are kept."""
        ...

    def history_of(self, usernames: Sequence[str]) -> list[dict[str, object]]:
        """The messages that are stored under these user names, in all chats, for an export."""
        ...


def fingerprint(token: str) -> str:
    return sha256(token.encode()).hexdigest()


def with_username(state: ChatState, username: str) -> ChatState:
    """The state after the user was renamed. Open dialogs and buttons still belong to them, and those of the
    chat's earlier users do not. Without a session, all are theirs."""

    def renamed[Owned: (Dialog, StoredDraft)](dialog: Owned) -> Owned:
        return replace(dialog, username=username) if state.username in {"", dialog.username} else dialog

    return replace(
        state,
        session=state.session and replace(state.session, username=username),
        dialog=state.dialog and renamed(state.dialog),
        waiting=state.waiting and renamed(state.waiting),
        drafts=tuple(map(renamed, state.drafts)),
        stored_drafts=tuple(map(renamed, state.stored_drafts)),
        repeatable=tuple(map(renamed, state.repeatable)),
    )


def with_notification(state: ChatState, sent_at: float) -> ChatState:
    """The state after a notification has pushed the open card away."""
    if state.dialog is None or state.dialog.shown.pushed_at:
        return state
    return replace(state, dialog=state.dialog.with_shown(pushed_at=sent_at))


def count_wrong_password(state: ChatState, now: float) -> ChatState:
    """Locks the sign-in after too many wrong passwords."""
    count = state.wrong_passwords + 1
    if count < WRONG_PASSWORDS_MAX:
        return replace(state, wrong_passwords=count)
    return replace(state, wrong_passwords=0, locked_until=now + LOCK_SECONDS)


@contextmanager
def using_locale(state: ChatState) -> Iterator[None]:
    """Use the chat's language and time zone until the block ends, also in tasks that are started in it."""
    with (
        using_language(state.settings.language, state.language),
        using_time_zone(state.time_zone, knows_browser=bool(state.browser_zone)),
    ):
        yield


def set_locale(state: ChatState) -> None:
    """Switch to changed settings within `using_locale`."""
    set_language(state.settings.language, state.language)
    set_time_zone(state.time_zone, knows_browser=bool(state.browser_zone))
