"""The engine's side of a chat while it handles one message: what it remembers, and how it sends replies."""

import unicodedata
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import replace
from functools import partial
from typing import Any

from bot.core.chat_state import (
    ONLY_ALLOWED,
    ChatState,
    Dialog,
)
from bot.core.command import Command
from bot.core.declarations.args import Arg
from bot.core.declarations.running_chat import Host, RunningChat, Services
from bot.core.declarations.understanding import Recent
from bot.core.files.file_links import with_links_for_large_files
from bot.core.i18n import AnyText, _
from bot.core.memory.last_message import DISTRESS_INTENT, GO_ON, AwaitedFiles, Distress, Held, LastMessage
from bot.core.messages import (
    MB,
    NOTIFICATION_MARK,
    Adapter,
    Button,
    ChatGone,
    Incoming,
    Reply,
    StreamedReply,
)
from bot.core.parsing.parser import Arguments, parse_arguments
from bot.core.previews.effects import digest_in
from bot.core.previews.write_reports import WriteReport
from bot.core.references import given_titles
from bot.core.registry import Registry
from bot.core.retries import send_with_retry
from bot.core.richtext import Text, lines, plain
from bot.core.turn import dialog_steps as steps
from bot.core.turn.dialog_dates import in_chat_zone
from bot.core.turn.outcome import Outcome
from bot.core.turn.recent import Memory, after_reply, recent_of
from bot.core.turn.undoing import as_result
from protos.shared.logs import Logger

log = Logger(__name__)


class ChatConversation(RunningChat[Any, Registry]):
    """Adds the engine's own state to what commands see."""

    def __init__(
        self,
        registry: Registry,
        adapter: Adapter,
        incoming: Incoming,
        state: ChatState,
        host: Host | None = None,
    ) -> None:
        super().__init__(adapter, incoming, state, host)
        self._registry = registry
        self.outcome = Outcome()
        self.writes: list[WriteReport] = []
        """Those that staff have saved, until a reply reports them."""

        # What earlier messages have left.
        self.memory = Memory()
        self.last: LastMessage | None = None
        """What is remembered of the chat's previous message."""
        self.to_remember: LastMessage | None = None
        """What to remember of this message."""
        self.invited = ""
        """The Reply.on_reply of the message above this one, if that invites or allows a reply."""
        self.is_reply_likely = False
        """That message invites one."""
        self.notified_at = 0.0
        """When a notification was sent meanwhile, unless a card has followed it."""
        self.file_bytes_max: int | None = None
        """The course's limit; None if no file of this message can exceed it."""

        # How replies are sent.
        self.replaces = ""
        """The message that the next reply replaces, unless that is an error: the page of a list."""
        self.adapt: Callable[[Reply], Reply] = lambda reply: reply
        """Changes each reply for the chat."""
        self.before_reply: Callable[[], Awaitable[str]] | None = None
        """Returns a line for the reply, or nothing."""

    @property
    def registry(self) -> Registry:
        return self._registry

    @property
    def services(self) -> Services[Any]:
        if self.registry.services is None:
            raise ValueError("these commands have no classroom")
        return self.registry.services

    @property
    def recent(self) -> Recent:
        return recent_of(self, self.memory)

    def note_invitation(self, stored: str) -> None:
        """Takes what the message above has stored as INVITED_REPLY."""
        self.invited = stored.removeprefix(ONLY_ALLOWED)
        self.is_reply_likely = bool(stored) and stored == self.invited

    async def read_file_limit(self) -> None:
        """Sets `file_bytes_max`, if a file may exceed it. No course has a limit below 1 MB."""
        session = self.state.session
        if session and self.registry.services and any(file.size > MB for file in self.incoming.files):
            self.file_bytes_max = await self.lms.file_bytes_max(session.role)

    async def store_drafts(self) -> bool:
        """Returns False if another device could not continue the drafts, although it should."""
        if self.host.attempts is None:
            return True
        self.state, is_stored = await self.host.attempts.save(self.incoming.chat, self.state)
        return is_stored

    def new_dialog(self, command: Command, now: float, intent: str = "", suffix: str = "") -> Dialog:
        """Each further dialog of one message needs a `suffix`."""
        request_id = steps.request_id_of(replace(self.incoming, request_id=self.incoming.request_id + suffix))
        dialog = Dialog(command.name, request_id, "", now + steps.LIFETIME_SECONDS, intent=intent)
        effects = digest_in(self.incoming.press) if self.incoming.press else None
        dialog = replace(in_chat_zone(self.registry, dialog), effects=effects, confirmed=bool(effects))
        if not self.incoming.private:
            return replace(dialog, files_done=True, confirmed=True)  # the bot asks nothing in a group
        return replace(dialog, username=self.state.username, origin=request_id if command.collects else "")

    def hold(self, label: AnyText) -> Button:
        tag = steps.message_tag(self.incoming)
        self.to_remember = Held(tag, replace(self.incoming, forwarded=False))
        return Button(str(label), f"{GO_ON}:{tag}")

    @property
    def holds_message(self) -> bool:
        """Whether the message waits for a button."""
        kept = self.to_remember
        return self.outcome.holds_line or (isinstance(kept, Distress | Held) and kept.held is not None)

    async def arguments(self, command: Command, body: str) -> Arguments:
        """The words of a call. Raises BadLine."""
        titles = self.registry.titles
        return await titles.arguments(self, command, body) if titles else parse_arguments(body, command.args)

    async def with_ids(self, command: Command, arg: Arg, words: str) -> str:
        """The value with ids and usernames in the place of names. Raises UnclearName and BadValue."""
        titles = self.registry.titles
        return await titles.value(self, command, arg, words) if titles else words

    async def send(self, reply: Reply | StreamedReply) -> tuple[str, ...]:
        replaced, self.replaces = self.replaces, ""
        is_error = isinstance(reply, Reply) and reply.refused
        return await self.send_in_place(reply, "" if is_error else replaced)

    async def send_line_below(self) -> None:
        """Sends `line_below` alone if no reply had room for it."""
        if self.line_below:
            line, self.line_below = self.line_below, ""
            await self.send(Reply(plain(line)))

    async def send_in_place(self, reply: Reply | StreamedReply, replaced: str) -> tuple[str, ...]:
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
            if self.incoming.pressed_on in messages:  # the adapter has replaced a step
                replaced = self.incoming.pressed_on
            self.outcome.note(reply, messages, replaced, self.running)
            if reply.on_files and not self.to_remember:
                self.to_remember = AwaitedFiles(reply.on_files)
            if reply.next_message is not None:
                is_question = reply.next_message and (reply.buttons or reply.poll)
                self.state = replace(self.state, open_question=messages if is_question else ())
        except ChatGone:
            log_gone(self.incoming)
        return messages

    async def _for_chat(self, reply: Reply) -> Reply:
        reply = await reply.for_sender(self.incoming)
        if reply.saved:
            reply = as_result(self, reply, self.writes)
            self.writes.clear()
        if self.before_reply and not reply.refused and (warning := await self.before_reply()):
            reply = reply.with_line(warning)
        reply = self.registry.without_forbidden(reply, self.roles).for_reader(self.state.username)
        if self.running is not None and self.running.intent == DISTRESS_INTENT:  # its card quotes the message
            reply = replace(reply, transient=True)
        if self.registry.services and not self.streams_files:
            reply = with_links_for_large_files(reply, self.services.web_url)
        if self.line_below and not (reply.notice or reply.poll):
            line, self.line_below = self.line_below, ""
            reply = replace(reply.with_line(line), is_step=False)  # it can name a helpline, which must stay
        if self.running is not None and self.incoming.private and not reply.notice:
            self.outcome.sight = after_reply(self, self.running, reply, self.outcome.sight)
        if self.running is not None and self.running.origin:
            self.outcome.draft_titles = given_titles(reply)
        return self.adapt(await self.registry.with_titles(self, reply))

    def _titled_stream(self, reply: StreamedReply) -> StreamedReply:
        async def pieces() -> AsyncIterator[Text]:
            async for piece in reply.pieces:
                yield (await self.registry.with_titles(self, Reply(piece))).text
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


def log_gone(incoming: Incoming) -> None:
    log.info("a chat no longer receives messages", chat=incoming.chat, adapter=incoming.adapter)


def with_term(reply: Reply | StreamedReply, state: ChatState) -> Reply | StreamedReply:
    """The reply of a command, with a reminder if lists show a past term."""
    if not state.past_term or isinstance(reply, StreamedReply) or reply.saved:
        return reply
    return replace(reply, text=lines(reply.text, past_term_reminder(state)))


def past_term_reminder(state: ChatState) -> str:
    """Says that lists show a past term. Empty if they show the current one."""
    if not state.past_term:
        return ""
    return _(
        "All lists show the past term {term}. /term current shows the current one.", term=state.past_term_name
    )


def _unlike_a_notification(reply: Reply) -> Reply:
    """Text from a user must not make a reply look like a notification."""
    seen = (character for character in reply.text.plain if unicodedata.category(character)[0] not in "CZ")
    if next(seen, "") != NOTIFICATION_MARK:
        return reply
    return replace(reply, text=plain("» ") + reply.text)
