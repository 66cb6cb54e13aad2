"""The Conversation that a command gets: the chat's state, the message's files, and a way to reply."""

from __future__ import annotations

import asyncio
import logging
import secrets
import unicodedata
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from bot.core.chat_state import (
    INVITED_REPLY,
    NEXT_MESSAGE,
    ONLY_ALLOWED,
    Account,
    ChatState,
    Dialog,
    Practice,
    Prompt,
    Session,
    Settings,
    set_locale,
)
from bot.core.command import Command
from bot.core.context import MADE_AT
from bot.core.dates import Calendar
from bot.core.declarations.arg_kinds import FilesArg
from bot.core.declarations.args import Arg
from bot.core.declarations.naming import NameQuestion
from bot.core.declarations.registry import Registry
from bot.core.declarations.running_chat import Services
from bot.core.declarations.sign_in_ways import SignInWays
from bot.core.declarations.understanding import Reading, Recent
from bot.core.dialogs import dialog as steps
from bot.core.dialogs.dialog_dates import in_chat_zone
from bot.core.drafts.draft_store import Attempts
from bot.core.errors import NotSignedIn
from bot.core.files.converted_files import ConvertedFiles
from bot.core.files.file_content import collected, part_of
from bot.core.files.file_links import with_links_for_large_files
from bot.core.i18n import AnyText, _, megabytes
from bot.core.memory.known_passwords import KnownPasswords
from bot.core.memory.last_message import DISTRESS_INTENT, GO_ON, AwaitedFiles, Distress, Held, LastMessage
from bot.core.memory.recent import Memory, Sight, after_reply, recent_of
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import (
    MB,
    NOTIFICATION_MARK,
    Adapter,
    Button,
    ChatGone,
    FileRef,
    FileUnavailable,
    Incoming,
    LineBelow,
    Refused,
    Reply,
    Role,
    StoredFile,
    StreamedReply,
    file_too_large,
    web_link,
)
from bot.core.parsing.parser import Arguments, parse_arguments
from bot.core.parsing.stated_passwords import without_stated_passwords
from bot.core.previews.effects import digest_in
from bot.core.references import given_titles, resolved
from bot.core.retries import send_with_retry
from bot.core.richtext import Text, lines, plain
from documents.large_files import Content
from protos.limits import FILE_BYTES_MAX

log = logging.getLogger(__name__)


_KEPT_FOR = "kept_for"
"""The only word of an offer that holds files for `keep_files`. Its value is the item id."""
REPEATABLE_MAX = 12
"""Each answer to "What is this file for?" takes one."""
PAGES_READ_MAX = 50
TOKEN_BYTES = 32


@dataclass(slots=True)
class Outcome:
    """What the replies to one message have said."""

    last_shown: int = 0
    """The id of the last reply's first message; 0 if that reply was an edit."""
    has_saved: bool = False
    has_refused: bool = False
    is_last_refused: bool = False
    holds_line: bool = False
    """The user was asked which prompt the message is for."""
    calls: list[tuple[str, Mapping[str, str]]] = field(default_factory=list)
    """The commands that have replied without a refusal, with their words."""
    saved_by: set[str] = field(default_factory=set)
    """Those of them that have saved something."""

    def note(self, reply: Reply, new_messages: Sequence[str], running: Dialog | None) -> None:
        if running is not None and not reply.refused:
            self.calls.append((running.command, running.words))
            self.saved_by |= {running.command} if reply.saved else set()
        self.last_shown = next((int(each) for each in new_messages if each.isdecimal()), 0)
        self.is_last_refused = reply.refused
        self.has_saved |= reply.saved
        self.has_refused |= reply.refused and not reply.notice


@dataclass(eq=False, repr=False)
class ChatConversation:
    """Handles one message. `state` is saved after it; `save` stores a state at once."""

    registry_for_people: Registry
    adapter: Adapter
    incoming: Incoming
    state: ChatState
    save: Callable[[ChatState], None] = lambda state: None
    passwords: KnownPasswords = field(default_factory=KnownPasswords)
    invited: str = ""
    """The Reply.on_reply of the message above this one, if that invites or allows a reply."""
    is_reply_likely: bool = False
    """That message invites one."""
    memory: Memory = field(default_factory=Memory)
    sight: Sight | None = None
    """What the replies to this message have shown."""
    draft_titles: dict[str, str] = field(init=False, default_factory=dict)
    """The titles on the draft's card that this message has shown, by the items' ids."""

    def __post_init__(self) -> None:
        self.sender: Session | None = None
        """In a group: the session in the private chat with the person who wrote this."""
        self.running: Dialog | None = None
        """The dialog of the current command."""
        self.to_follow: Reading | None = None
        self.expected = ""
        """The latest Reply.next_message."""
        self.prompts: tuple[Prompt, ...] = (Prompt(),)
        """The latest prompts before this message, the open one last."""
        self.outcome = Outcome()
        self.last: LastMessage | None = None
        """What is remembered of the chat's previous message."""
        self.to_remember: LastMessage | None = None
        """What to remember of this message."""
        self.opened_id = ""
        self.time_left_ms = 0
        self.has_countdown = False
        self.was_held = False
        """The message was held, and the user wants it handled as usual."""
        self.notified_at = 0.0
        """When a notification was sent meanwhile, unless a card has followed it."""
        self.line_below = ""
        """Added to the next reply."""
        self.draws_card = False
        self.on_reply: dict[str, str] = {}
        """Reply.on_reply by the id of the message that was sent, and Reply.next_message as NEXT_MESSAGE."""
        self.unfinished: dict[tuple[str, ...], Reply] = {}
        """The replies with an unfinished part, by the ids of their messages."""
        self.replaced: list[str] = []
        """The bot's messages that show something else now."""
        self.saved: list[str] = []
        """The user's messages whose content was saved."""
        self.replaces = ""
        """The message that the next reply replaces, unless that is an error: the page of a list."""
        self.adapt: Callable[[Reply], Reply] = lambda reply: reply
        """Changes each reply for the chat."""
        self.history_of: Callable[[Sequence[str]], list[dict[str, object]]] = lambda usernames: []
        """ChatStore.history_of."""
        self.converted: ConvertedFiles | None = None
        self.before_sign_in: Callable[[], Awaitable[None]] = lambda: asyncio.sleep(0)
        self._file_bytes_max: int | None = None
        self.expire_file: Callable[[FileRef], None] = lambda file: None
        self.attempts: Attempts | None = None
        self.before_reply: Callable[[], Awaitable[str]] | None = None
        """Returns a line for the reply, or nothing."""
        self._before = self.state
        self._send_once_calls = 0
        self._has_read_drafts = False
        self.changed_draft: Dialog | None = None
        self._menu: frozenset[Role] | None = None

    def note_invitation(self, stored: str) -> None:
        """Takes what the message above has stored as INVITED_REPLY."""
        self.invited = stored.removeprefix(ONLY_ALLOWED)
        self.is_reply_likely = bool(stored) and stored == self.invited

    @property
    def registry(self) -> Registry:
        return self.registry_for_people.for_sender(self.incoming)

    @property
    def recent(self) -> Recent:
        return recent_of(self)

    @property
    def previous_message_at(self) -> float:
        return self._before.active_at

    @property
    def lms(self) -> Any:
        return self.client.as_user(self.token)

    @property
    def client(self) -> Any:
        return self._services.client

    @property
    def calendar(self) -> Calendar:
        return self._services.calendar

    @property
    def shown_answers(self) -> ShownAnswers:
        return self._services.shown_answers

    @property
    def course_title(self) -> str:
        return self._services.course_title

    @property
    def web_url(self) -> str:
        return self._services.web_url

    @property
    def ways(self) -> SignInWays:
        return self._services.ways

    @property
    def shrinks_pictures(self) -> bool:
        return self.adapter.capabilities.shrinks_pictures

    @property
    def follows_links(self) -> bool:
        return self.adapter.capabilities.follows_links

    @property
    def streams_files(self) -> bool:
        return self.adapter.capabilities.streams_files

    @property
    def has_history(self) -> bool:
        return self.adapter.capabilities.has_history

    @property
    def _services(self) -> Services:
        if self.registry.services is None:
            raise ValueError("these commands have no classroom")
        return self.registry.services

    @property
    def request_id(self) -> str:
        if self.draws_card:
            return secrets.token_hex(16)
        return self.running.request_id if self.running is not None else ""

    @property
    def began_plainly(self) -> bool:
        return self.running is not None and bool(self.running.intent)

    @property
    def session(self) -> Session:
        if self.state.session is None:
            raise NotSignedIn
        return self.state.session

    @property
    def signed_in(self) -> bool:
        return self.state.session is not None

    @property
    def token(self) -> str:
        return self.session.token

    @property
    def username(self) -> str:
        return self.session.username

    @property
    def role(self) -> Role:
        if not self.incoming.private:
            return Role.GROUP
        return self.state.session.role if self.state.session else Role.ANYONE

    @property
    def roles(self) -> frozenset[Role]:
        if not self.incoming.private:
            return frozenset({Role.GROUP})
        return self.state.session.roles if self.state.session else frozenset({Role.ANYONE})

    @property
    def settings(self) -> Settings:
        return self.state.settings

    @property
    def drafts(self) -> tuple[Dialog, ...]:
        return self.state.own_drafts

    @property
    def dialog_before(self) -> Dialog | None:
        """The dialog that was open when the message came."""
        return self._before.dialog

    def change_settings(self, settings: Settings) -> None:
        if settings.language != self.settings.language:
            # The menu contains translated texts.
            self._menu = self.roles
        self.state = replace(self.state, settings=settings)
        set_locale(self.state)

    def sign_in(self, session: Session) -> None:
        self._forget_passwords()
        self.state = replace(
            self.state,
            session=session,
            wrong_passwords=0,
            left_pieces=(),
            missed_practice=(),
            practice=Practice(),
        )
        self.show_term(0, "")
        self._menu = self.roles

    def change_role(self, account: Account) -> None:
        session = self.session.with_roles_of(account)
        if session != self.session:
            self.state = replace(self.state, session=session)
            self._menu = self.roles

    def sign_out(self) -> None:
        self.state = replace(self.state, session=None, practice=Practice())
        self.forget_offers(lambda offer: True)
        self._forget_passwords()
        self._menu = self.roles

    @property
    def may_get_unseen_password(self) -> bool:
        return bool(self.state.sign_in_until) and not self.passwords.has_any(self.incoming.chat)

    def _forget_passwords(self) -> None:
        """The next user of a shared browser could test guesses with "That looks like a password"."""
        if self.has_history:
            self.passwords.forget(self.incoming.chat)

    @property
    def join_token(self) -> str:
        return self.state.join_token

    def begin_joining(self) -> str:
        if not self.join_token:
            token = secrets.token_urlsafe(TOKEN_BYTES)
            self._before = replace(self._before, join_token=token)
            self.save(self._before)
            self.state = replace(self.state, join_token=token)
        return self.join_token

    def end_joining(self) -> None:
        self.state = replace(self.state, join_token="")

    def page_read(self, material_id: str) -> int:
        return self.state.pages_read.get(material_id, 1)

    def keep_page_read(self, material_id: str, page: int) -> None:
        others = {known: at for known, at in self.state.pages_read.items() if known != material_id}
        latest = dict([*others.items(), (material_id, page)][-PAGES_READ_MAX:])
        self.state = replace(self.state, pages_read=latest)

    @property
    def hides_names(self) -> bool:
        return self.state.hides_names

    @hides_names.setter
    def hides_names(self, hides: bool) -> None:
        self.state = replace(self.state, hides_names=hides)

    @property
    def left_pieces(self) -> tuple[str, ...]:
        return self.state.left_pieces

    @left_pieces.setter
    def left_pieces(self, calls: tuple[str, ...]) -> None:
        self.state = replace(self.state, left_pieces=calls)

    @property
    def missed_practice(self) -> tuple[str, ...]:
        return self.state.missed_practice

    @missed_practice.setter
    def missed_practice(self, questions: tuple[str, ...]) -> None:
        self.state = replace(self.state, missed_practice=questions)

    @property
    def practice(self) -> Practice:
        return self.state.practice

    @practice.setter
    def practice(self, practice: Practice) -> None:
        self.state = replace(self.state, practice=practice)

    def show_term(self, number: int, name: str) -> None:
        self.state = replace(self.state, past_term=number, past_term_name=name)

    def sign_in_links(self, code: str) -> list[str]:
        in_browser = [web_link(self._services.web_url, code)] if self._services.web_url else []
        return list(dict.fromkeys([self.adapter.sign_in_link(code), *in_browser]))

    def history(self, former_usernames: Sequence[str]) -> list[dict[str, object]]:
        return self.history_of([self.username, *former_usernames])

    async def read_file_limit(self) -> None:
        """Call it before `size_problem`. No course has a limit below 1 MB."""
        session = self.state.session
        if session and self.registry.services and any(file.size > MB for file in self.incoming.files):
            self._file_bytes_max = await self.lms.file_bytes_max(session.role)

    def size_problem(self, file: FileRef, arg: FilesArg) -> str:
        """Returns why a file of this message is too large, if it is."""
        of_course = None if arg.unpacked else self._file_bytes_max
        of_service = self.adapter.capabilities.download_bytes_max
        if of_service and file.size > of_service and not (of_course and of_course <= of_service):
            why = file_too_large(file.name, of_service)
            url = self.registry.services.web_url if self.registry.services else ""
            if not url:
                return why
            if of_course and file.size > of_course:
                size = megabytes(of_course)
                return f"{why} " + _("In the browser it is {size}: {url}", size=size, url=url)
            return f"{why} " + _("Send it in the browser: {url}", url=url)
        return file_too_large(file.name, of_course) if of_course and file.size > of_course else ""

    async def fetch(self, file: FileRef) -> bytes:
        if file.size > FILE_BYTES_MAX or len(content := await self.content_of(file)) > FILE_BYTES_MAX:
            raise FileUnavailable(file_too_large(file.name, FILE_BYTES_MAX), file)
        if isinstance(content, bytes):
            return content
        return await asyncio.to_thread(part_of, content, 0, FILE_BYTES_MAX)

    async def content_of(self, file: FileRef) -> Content:
        if file.sha256:
            with suppress(FileUnavailable):
                if file.is_editable:
                    return await self.adapter.fetch(file)
                is_on_disk = self.has_history and not file.is_elsewhere
                if is_on_disk and len(content := await self.adapter.fetch(file)) == file.size:
                    return content
            return await collected(self.lms.read(StoredFile("", file.sha256)))
        if file.is_elsewhere:  # the error names no file, so the draft keeps it
            raise FileUnavailable(
                _(
                    "{name} is not stored yet. Wait a moment, hand in where you sent it, "
                    "or remove it and send it again.",
                    name=file.name,
                )
            )
        try:
            return await self.adapter.fetch(file)
        except FileUnavailable as unavailable:
            raise FileUnavailable(str(unavailable), file) from unavailable

    async def read_drafts(self) -> None:
        """A chat that had a draft or was collecting one has read them before this message."""
        opened = self._before.dialog
        if (
            self.attempts
            and self.role is Role.STUDENT
            and not (self._has_read_drafts or self.drafts or (opened and opened.origin))
        ):
            self._has_read_drafts = True
            self.state = await self.attempts.with_others(self.incoming.chat, self.state)

    def change_draft(self, draft: Dialog) -> None:
        self.changed_draft = draft

    async def store_drafts(self) -> bool:
        """Returns False if another device could not continue the drafts, although it should."""
        if self.attempts is None:
            return True
        self.state, is_stored = await self.attempts.save(self.incoming.chat, self.state)
        return is_stored

    @property
    def _running(self) -> Dialog:
        if self.running is None:
            raise ValueError("no command is running")
        return self.running

    def new_dialog(self, command: Command, now: float, intent: str = "", suffix: str = "") -> Dialog:
        """Each further dialog of one message needs a `suffix`."""
        request_id = steps.request_id_of(replace(self.incoming, request_id=self.incoming.request_id + suffix))
        dialog = Dialog(command.name, request_id, "", now + steps.LIFETIME_SECONDS, intent=intent)
        effects = digest_in(self.incoming.press) if self.incoming.press else None
        dialog = replace(in_chat_zone(self.registry, dialog), effects=effects, confirmed=bool(effects))
        if not self.incoming.private:
            return replace(dialog, files_done=True, confirmed=True)  # the bot asks nothing in a group
        return replace(dialog, username=self.state.username, origin=request_id if command.collects else "")

    def name_question(self, arg: Arg) -> NameQuestion | None:
        return steps.name_question(self.state.dialog, arg) if self.state.dialog else None

    def again(self, label: AnyText, prepared: str) -> Button:
        dialog = steps.with_prepared(self._running, prepared)
        if self.draws_card:  # the button is on a card, which it answers
            return self.instead_button(label, self._running, dialog)
        return self.repeat_button(label, dialog)

    def choices(self, labels: Mapping[str, str], words: Mapping[str, str]) -> list[Button]:
        offer = steps.instead_of(self._running, self._running.command, {**self._running.words, **words})
        self._keep_repeatable(offer.with_timing(made_at=MADE_AT.get()))
        return [Button(label, f"repeat:{steps.tag(offer)}:{key}") for key, label in labels.items()]

    def hold(self, label: AnyText) -> Button:
        tag = steps.message_tag(self.incoming)
        self.to_remember = Held(tag, replace(self.incoming, forwarded=False))
        return Button(str(label), f"{GO_ON}:{tag}")

    @property
    def holds_message(self) -> bool:
        """Whether the message waits for a button."""
        kept = self.to_remember
        return self.outcome.holds_line or (isinstance(kept, Distress | Held) and kept.held is not None)

    def follow(self, reading: Reading) -> None:
        self.to_follow = reading

    def begin(self, label: AnyText, command: str, text: str) -> Button:
        return self.repeat_button(label, steps.draft_after(self._running, command, text))

    def instead(
        self, label: AnyText, command: str, words: Mapping[str, str], *, with_files: bool = True
    ) -> Button:
        dialog = steps.instead_of(self._running, command, words)
        dialog = dialog if with_files else replace(dialog, files=(), files_done=False)
        return self.instead_button(label, self._running, dialog)

    def keep_files(self, item_id: str) -> None:
        if self.running is not None and self.running.files:
            self._keep_repeatable(steps.instead_of(self.running, self.running.command, {_KEPT_FOR: item_id}))

    def kept_files(self) -> Mapping[str, Sequence[FileRef]]:
        own = (each for each in self.state.repeatable if self.signed_in and each.username == self.username)
        return {each.words[_KEPT_FOR]: each.files for each in own if _KEPT_FOR in each.words}

    def forget_kept_file(self, file: FileRef | None) -> None:
        kept = (
            steps.without_file(each, file) if _KEPT_FOR in each.words else each
            for each in self.state.repeatable
        )
        self.state = replace(self.state, repeatable=tuple(kept))

    def instead_button(self, label: AnyText, replaced: Dialog, dialog: Dialog) -> Button:
        """A button that runs `dialog`, and ends the dialog `replaced` if that is still open."""
        self._keep_repeatable(dialog)
        return Button(str(label), f"{steps.INSTEAD}:{steps.tag(replaced)}:{dialog.request_id}")

    def repeat_button(self, label: AnyText, dialog: Dialog) -> Button:
        """A button that runs the dialog's command with the same request id."""
        self._keep_repeatable(dialog)
        return Button(str(label), f"repeat:{dialog.request_id}")

    def forget_offers(self, is_obsolete: Callable[[Dialog], bool]) -> None:
        """Deletes offered meanings of plain messages, because they contain the user's words."""
        kept = tuple(each for each in self.state.repeatable if not (each.is_offer and is_obsolete(each)))
        self.state = replace(self.state, repeatable=kept)

    def _keep_repeatable(self, dialog: Dialog) -> None:
        others = [other for other in self.state.repeatable if other.request_id != dialog.request_id]
        self.state = replace(self.state, repeatable=_with_repeatable(others, dialog))

    def save_repeatable(self, dialog: Dialog) -> None:
        """Store the dialog now, so that it is found if this message is delivered again."""
        self.save(replace(self._before, repeatable=_with_repeatable(self._before.repeatable, dialog)))

    async def send(self, reply: Reply | StreamedReply) -> tuple[str, ...]:
        """Returns the ids of the reply's messages, or nothing if they were not sent. Raises nothing if the
        chat service fails: the command itself was successful."""
        replaced, self.replaces = self.replaces, ""
        is_error = isinstance(reply, Reply) and reply.refused
        return await self.send_in_place(reply, "" if is_error else replaced)

    async def send_line_below(self) -> None:
        """Sends `line_below` alone if no reply had room for it."""
        if self.line_below:
            line, self.line_below = self.line_below, ""
            await self.send(Reply(plain(line)))

    async def send_once(self, reply: Reply) -> None:
        self._send_once_calls += 1
        if self._send_once_calls <= self._before.sent_once.get(self.request_id, 0):
            return
        await self.send(reply)
        self._before = replace(self._before, sent_once={self.request_id: self._send_once_calls})
        self.save(self._before)

    async def send_in_place(self, reply: Reply | StreamedReply, replaced: str) -> tuple[str, ...]:
        """Shows the reply in the place of the bot's message `replaced`, or as a new one if that is empty."""
        messages: tuple[str, ...] = ()
        try:
            if isinstance(reply, StreamedReply):
                reply = self._titled_stream(reply)
                messages = await self._stream(reply)
                reply = reply.final
            else:
                if self._menu is not None:
                    reply, self._menu = replace(reply, menu=self._menu), None
                reply = await self._for_chat(reply)
                messages = await self._send(_unlike_a_notification(reply), replaced)
            self.replaced += [replaced] if replaced else []
            self.outcome.note(reply, [each for each in messages[:1] if each != replaced], self.running)
            if reply.unfinished and messages:
                self.unfinished[messages] = reply
            if reply.on_reply:
                self.on_reply.update(dict.fromkeys(messages, reply.on_reply))
            if reply.line_below is LineBelow.INVITED:
                self.on_reply[INVITED_REPLY] = reply.on_reply
            elif reply.line_below is LineBelow.ALLOWED:
                self.on_reply[INVITED_REPLY] = ONLY_ALLOWED + reply.on_reply
            if reply.on_files and not self.to_remember:
                self.to_remember = AwaitedFiles(reply.on_files)
            if reply.next_message is not None:
                self.on_reply[NEXT_MESSAGE] = reply.next_message
                is_question = reply.next_message and (reply.buttons or reply.poll)
                self.state = replace(self.state, open_question=messages if is_question else ())
            if reply.saved and self.running is not None:
                self.saved += steps.content_messages(self.running)
        except ChatGone:
            self._log_gone()
        return messages

    async def send_to_sender(self, reply: Reply) -> bool:
        if not self.incoming.sender:
            return False
        reply = await self.with_titles(reply)
        try:
            return bool(await send_with_retry(lambda: self.adapter.send(self.incoming.sender, reply)))
        except ChatGone:
            return False

    async def arguments(self, command: Command, body: str) -> Arguments:
        """The words of a call. Raises BadLine."""
        titles = self.registry.titles
        return await titles.arguments(self, command, body) if titles else parse_arguments(body, command.args)

    async def with_ids(self, command: Command, arg: Arg, words: str) -> str:
        """The value with ids and usernames in the place of names. Raises UnclearName and BadValue."""
        titles = self.registry.titles
        return await titles.value(self, command, arg, words) if titles else words

    async def _for_chat(self, reply: Reply) -> Reply:
        reply = await reply.for_sender(self.incoming)
        if self.running is not None:
            for change in self.registry.reply_changes:
                reply = await change(self, self.running, reply)
        if self.before_reply and not reply.refused and (warning := await self.before_reply()):
            reply = reply.with_line(warning)
        reply = self.registry.without_forbidden(reply, self.roles).for_reader(self.state.username)
        if self.running is not None and self.running.intent == DISTRESS_INTENT:  # its card quotes the message
            reply = replace(reply, transient=True)
        if self.registry.services and not self.streams_files:
            reply = with_links_for_large_files(reply, self._services.web_url)
        if self.line_below and not (reply.notice or reply.poll):
            line, self.line_below = self.line_below, ""
            reply = reply.with_line(line)
        if self.running is not None and self.incoming.private and not reply.notice:
            self.sight = after_reply(self, self.running, reply)
        if self.running is not None and self.running.origin:
            self.draft_titles = given_titles(reply)
        return self.adapt(await self.with_titles(reply))

    async def with_titles(self, reply: Reply) -> Reply:
        return await self.registry.titles.shown(self, reply) if self.registry.titles else resolved(reply)

    def _titled_stream(self, reply: StreamedReply) -> StreamedReply:
        async def pieces() -> AsyncIterator[Text]:
            async for piece in reply.pieces:
                yield (await self.with_titles(Reply(piece))).text
            titled.final = await self._for_chat(reply.final)

        titled = StreamedReply(pieces())
        return titled

    async def _stream(self, reply: StreamedReply) -> tuple[str, ...]:
        try:
            return await self.adapter.stream(self.incoming.chat, reply)
        except ChatGone:
            raise
        except Exception:
            if not reply.final.text.plain:
                raise  # The command failed while it wrote the reply.
            log.warning("a streamed reply could not be finished", exc_info=True)
        return await self._send(reply.final)

    async def _send(self, reply: Reply, replaced: str = "") -> tuple[str, ...]:
        chat = self.incoming.chat
        show = partial(self.adapter.edit, chat, replaced) if replaced else partial(self.adapter.send, chat)
        ways = [lambda: show(reply)]
        if reply.buttons or reply.files:
            remark = _("The buttons or files of this message could not be shown.")
            text_only = replace(reply, text=lines(reply.text, remark), buttons=(), files=())
            ways.append(lambda: show(text_only))
        return await send_with_retry(*ways) or ()

    def without_passwords(self, line: str) -> str:
        return without_stated_passwords(self.passwords.masked(self.incoming.chat, line), self.state.username)

    async def hide_passwords(self, line: str) -> str:
        """Returns the line without them. The chat gets that in the place of the user's message."""
        masked = self.without_passwords(line)
        is_in_chat = not (self.was_held or self.incoming.pressed_on)
        if masked != line and self.adapter.capabilities.deletes and is_in_chat:
            await self.send(Reply(plain(masked), transient=isinstance(self.to_remember, Distress)))
            await self.delete_incoming()
        return masked

    async def delete_incoming(self) -> bool:
        """Delete the user's message. Returns False if the chat service does not allow it."""
        if not (self.adapter.capabilities.deletes and self.incoming.message):
            return True
        return await self.delete(self.incoming.message)

    async def delete_text_of(self, dialog: Dialog) -> None:
        """Delete the user's messages with the dialog's text, which can be older than the incoming one."""
        if self.adapter.capabilities.deletes:
            messages = [part.message for part in dialog.texts if part.message] or [self.incoming.message]
            for message in filter(None, messages):
                await self.delete(message)

    async def delete(self, message: str) -> bool:
        """Delete a message of the user or of the bot. Returns False if the chat service does not allow it."""

        async def delete() -> bool:
            try:
                await self.adapter.delete(self.incoming.chat, message)
            except Refused as refusal:
                log.warning("a message could not be deleted: %s", refusal)
                return False
            return True

        try:
            return await send_with_retry(delete) or False
        except ChatGone:
            self._log_gone()
            return False

    def _log_gone(self) -> None:
        log.info("chat %s of %s no longer receives messages", self.incoming.chat, self.incoming.adapter)


def _with_repeatable(kept: Sequence[Dialog], new: Dialog) -> tuple[Dialog, ...]:
    """Offers have a limit of their own. They come with every plain message, and would soon push out a request
    whose outcome is unknown, or kept files."""
    kind = new.is_offer, _KEPT_FOR in new.words
    alike = [each for each in kept if (each.is_offer, _KEPT_FOR in each.words) == kind]
    return (*(each for each in kept if each not in alike[: 1 - REPEATABLE_MAX]), new)


def with_term(reply: Reply | StreamedReply, state: ChatState) -> Reply | StreamedReply:
    """The reply of a command, with a reminder if lists show a past term."""
    if not state.past_term or isinstance(reply, StreamedReply) or reply.saved:
        return reply
    notice = _(
        "All lists show the past term {term}. /term current shows the current one.", term=state.past_term_name
    )
    return replace(reply, text=lines(reply.text, notice))


def _unlike_a_notification(reply: Reply) -> Reply:
    """Text from a user must not make a reply look like a notification."""
    seen = (character for character in reply.text.plain if unicodedata.category(character)[0] not in "CZ")
    if next(seen, "") != NOTIFICATION_MARK:
        return reply
    return replace(reply, text=plain("» ") + reply.text)
