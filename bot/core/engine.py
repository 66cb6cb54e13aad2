"""Handles the messages of all chats: one at a time in each chat, and each message once.

After a message, the new state of the chat is saved together with the message's request id. If the bot stops
before that, the message is delivered again and handled from the same state. Its command has the same request
id, so the classroom returns the first result. If the bot stops later, the message is ignored as a duplicate.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from bot.core.call_options import sharing_reads
from bot.core.chat_state import (
    INVITED_REPLY,
    NEXT_MESSAGE,
    Account,
    ChatState,
    ChatStore,
    Dialog,
    Session,
    fingerprint,
    using_locale,
    with_notification,
    with_username,
)
from bot.core.context import using
from bot.core.declarations.running_chat import Host
from bot.core.dialogs.dialog_runner import DialogRunner
from bot.core.dispatch import distress, prompts
from bot.core.dispatch.action_runner import ActionCall, ActionConversation, ActionOutcome, run_action
from bot.core.dispatch.dispatcher import Dispatcher
from bot.core.dispatch.group_dispatcher import GroupDispatcher
from bot.core.dispatch.held_lines import HeldLines
from bot.core.dispatch.lost_presses import ask_again
from bot.core.dispatch.moves import of_visitor
from bot.core.dispatch.progress import show_progress, works_once
from bot.core.draft_store import Attempts
from bot.core.drafts.drafts import draft_with, recent_draft
from bot.core.i18n import _
from bot.core.memory.known_passwords import KnownPasswords
from bot.core.memory.last_message import LastMessage, RecentValues, message_to_go_on_with
from bot.core.memory.listed_people import LISTED
from bot.core.messages import Adapter, ChatGone, FileRef, Incoming, LineBelow, Reply
from bot.core.previews.write_reports import collecting_writes
from bot.core.registry import Registry
from bot.core.richtext import plain
from bot.core.turn.conversation import ChatConversation
from bot.core.turn.dialog_dates import with_open_dialog_in_chat_zone
from bot.core.turn.dialog_steps import input_id, is_on_card
from bot.core.turn.recent import Memories, sight_of
from bot.core.turn.undoing import note_change
from protos.shared.logs import Logger

log = Logger(__name__)

QUEUE_MAX = 32
GROUP_PRESSES_MAX = 500
"""A whole class votes in its group at once."""
HANDLED_MAX = 64

SessionListener = Callable[[str, Session | None], None]
"""Called with the chat and its new session, also after a change of the chat's settings."""


@dataclass(slots=True)
class _Queue:
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    length: int = 0


class Engine:
    """`clock` returns seconds since the epoch."""

    def __init__(
        self, adapter: Adapter, registry: Registry, chats: ChatStore, clock: Callable[[], float]
    ) -> None:
        self._adapter = adapter
        self._registry = registry
        self._chats = chats
        self._clock = clock
        self.on_session: SessionListener = lambda chat, session: None
        self.on_reader: SessionListener = lambda chat, session: None
        """Called in the chat's turn, before `on_session`, when another user or nobody may read the chat."""
        self.on_handled: Callable[[ChatConversation, ChatState], None] = lambda conversation, before: None
        """Called after the replies to a message. It can still change the state."""
        self.on_event: Callable[[str, Any], None] = lambda chat, event: None
        """Called with each event of a chat's stream, also if it is muted or its notification waits."""
        self.on_writing: Callable[[str, int], None] = lambda chat, left_ms: None
        self.on_time_limit: Callable[[str, int], None] = lambda chat, left_ms: None
        self.save_in_cluster: Callable[[str, ChatState], Awaitable[bool]] | None = None
        """Called before a reply confirms a new session or setting. Returns False if it has failed."""
        self.attempts: Attempts | None = None
        self.before_sign_in: Callable[[], Awaitable[None]] = partial(asyncio.sleep, 0)
        """Raises LmsError while no chat may get a session."""
        self.expire_file: Callable[[FileRef], None] = lambda file: None
        self.moved_at = 0.0
        """When this bot took over the chats of another one."""
        self._queues: dict[str, _Queue] = {}
        self._answering: dict[str, ChatConversation] = {}
        self._secrets: dict[str, dict[str, str]] = {}
        self._last_messages = RecentValues[LastMessage](clock)
        self._opened_ids = RecentValues[str](clock)
        self.memories = Memories(clock)
        self.held_lines = HeldLines(clock)
        self.passwords = KnownPasswords()

    async def handle(self, incoming: Incoming) -> None:
        """Returns when the message is answered. The messages of one chat are handled in the order of the
        calls."""
        if incoming.group and incoming.group.moved_to:
            await self._move(incoming.chat, incoming.group.moved_to)
            return
        queue = self._queues.get(incoming.chat)
        length_max = GROUP_PRESSES_MAX if incoming.press and not incoming.private else QUEUE_MAX
        if queue is not None and queue.length >= length_max:
            await self._reject(incoming)
            return
        async with self.turn(incoming.chat):
            if self.attempts:
                await self.attempts.before(incoming)
            await self._handle(incoming)

    async def act(self, incoming: Incoming, call: ActionCall) -> ActionOutcome:
        """Runs an action in the chat's turn. A repetition runs again, and gets the nodes' stored outcome.
        Raises LmsError."""
        chat = incoming.chat
        async with self.turn(chat):
            before = self._chats.load(chat)
            state = replace(before, language=incoming.language or before.language)
            conversation = ActionConversation(self._registry, self._adapter, incoming, state)
            self._answering[chat] = conversation
            try:
                outcome = await run_action(conversation, call)
            finally:
                del self._answering[chat]
                self.on_handled(conversation, before)
                if conversation.opened_id:
                    self._opened_ids[chat] = conversation.opened_id
                if conversation.opened_id or INVITED_REPLY in conversation.outcome.on_reply:
                    self._invite(chat, "")
                after = self._dated(before, conversation.state)
                if conversation.notified_at:
                    after = with_notification(after, conversation.notified_at)
                if after != before:
                    with self._chats.transaction(syncs=not self._adapter.capabilities.syncs_store):
                        self._chats.save(chat, after)
                if after.settings != before.settings:
                    self.on_session(chat, after.session)
            if conversation.time_left_ms:
                self.on_writing(chat, conversation.time_left_ms)
            if draft := conversation.changed_draft:
                await self._show_draft(replace(incoming, pressed_on=draft.shown.card, sent_at=0.0), draft)
                if self.attempts:
                    await self.attempts.refresh(chat)
            return outcome

    async def save_field(self, incoming: Incoming, state: ChatState, call: ActionCall) -> ActionOutcome:
        """Runs an action with `is_field`. Raises LmsError."""
        if incoming.sent_at >= state.sign_in_until:
            self.passwords.forget(incoming.chat)
        conversation = ActionConversation(
            self._registry, self._adapter, incoming, state, Host(passwords=self.passwords)
        )
        return await run_action(conversation, call)

    async def send(self, chat: str, reply: Reply) -> tuple[str, ...]:
        """Sends a notification. A "yes" below it may be meant for it, so it no longer confirms the open card.
        Does not wait for the chat's turn."""
        self._invite(chat, reply.on_reply if reply.line_below is LineBelow.INVITED else "")
        with using_locale(self._chats.load(chat)):  # an adapter can add buttons
            messages = await self._adapter.send(chat, reply)
        state = self._chats.load(chat)
        if state.session and reply.delivery.reader in {None, state.username}:
            self.memories.note_unasked(chat, state.token, sight_of(reply))
        if conversation := self._answering.get(chat):
            conversation.notified_at = conversation.notified_at or self._clock()
        elif (pushed := with_notification(state, self._clock())) is not state:
            self._chats.save(chat, pushed)
        return messages

    def _invite(self, chat: str, call: str) -> str:
        """Notes the call to which the next line is offered, and returns the one before."""
        if (before := self._chats.on_reply(chat, INVITED_REPLY)) != call:
            with self._chats.transaction(syncs=False):
                self._chats.keep_on_reply(chat, INVITED_REPLY, call)
        return before

    async def _handle(self, incoming: Incoming) -> None:
        chat = incoming.chat
        before = self._chats.load(chat)
        request_ids = incoming.parts or (incoming.request_id,)
        if all(request_id in before.handled for request_id in request_ids):
            log.info("a request is a duplicate", request=incoming.request_id, chat=chat)
            return
        if incoming.edited and not (
            self._chats.is_saved(chat, incoming.message)
            or draft_with(before, incoming.message)
            or is_on_card(before.dialog, incoming.message)
        ):
            return
        before = of_visitor(before, incoming, self.moved_at)
        before = replace(before, language=incoming.language or before.language)
        if (incoming.sent_at or self._clock()) >= before.sign_in_until:
            before = replace(before, sign_in_until=0.0)
            self.passwords.forget(chat)
        self._last_messages.expire()
        last = self._last_messages.pop(chat, None)
        held = message_to_go_on_with(last, incoming) or self.held_lines.take(incoming, before.token)
        incoming = held or incoming
        conversation = ChatConversation(self._registry, self._adapter, incoming, before, self._host(chat))
        on_reply = self._chats.on_reply(chat, incoming.reply_to) if incoming.reply_to else ""
        next_message = self._chats.on_reply(chat, NEXT_MESSAGE)
        expected = "" if incoming.reply_to else next_message
        conversation.prompts = prompts.prompts_of(self._registry, before, next_message)
        conversation.expected, conversation.last, conversation.was_held = expected, last, held is not None
        conversation.note_invitation(self._invite(chat, ""))
        conversation.opened_id = self._opened_ids.pop(chat, "")
        conversation.before_reply = self._saving_changes(conversation)
        await conversation.read_file_limit()
        await self._dispatch_with_memory(conversation, on_reply)
        self.on_handled(conversation, before)
        self._note_prompt(conversation, before, next_message, request_ids[0])
        after = conversation.state = self._dated(before, conversation.state)
        is_press_of_same_user = bool(incoming.press) and after.session == before.session
        earlier_distress = distress.after_press(last) if is_press_of_same_user else None
        if kept := earlier_distress or conversation.to_remember:
            self._last_messages[chat] = kept
        if conversation.opened_id and incoming.private and after.session == before.session:
            self._opened_ids[chat] = conversation.opened_id
        self._save(conversation, request_ids)
        if after.token != before.token:
            self.on_reader(chat, after.session)
        if after.session != before.session or after.settings != before.settings:
            self.on_session(chat, after.session)
        if conversation.time_left_ms:
            self.on_writing(chat, conversation.time_left_ms)
        if conversation.time_left_ms and not conversation.has_countdown:
            self.on_time_limit(chat, conversation.time_left_ms)
        show_progress(self._adapter, incoming, before, after, conversation.outcome.saved_messages)
        await self._follow_drafts(incoming, before, after)

    def _host(self, chat: str) -> Host:
        return Host(
            save=partial(self._chats.save, chat),
            passwords=self.passwords,
            attempts=self.attempts,
            converted=self._chats.converted,
            history_of=self._chats.history_of,
            before_sign_in=self.before_sign_in,
            expire_file=self.expire_file,
        )

    async def _follow_drafts(self, incoming: Incoming, before: ChatState, after: ChatState) -> None:
        """Sends their changes. After a sign-in, opens the draft on which the user was working."""
        chat = incoming.chat
        if self.attempts:
            await self.attempts.after(chat)
        if after.token not in {"", before.token} and incoming.private:
            if self.attempts:
                await self.attempts.refresh(chat)
            if draft := recent_draft(self._chats.load(chat), self._clock()):
                await self.resume(chat, draft)

    async def resume(self, chat: str, draft: Dialog) -> None:
        """Opens the draft again, unless something else is open. Call it in the chat's turn."""
        if self._chats.load(chat).dialog is None:
            await self._show_draft(
                Incoming(self._adapter.name, chat, ""), replace(draft, resumed=True).out_of_sight()
            )

    async def _show_draft(self, incoming: Incoming, draft: Dialog) -> None:
        """Another dialog stays the open one."""
        state = self._chats.load(incoming.chat)
        conversation = ChatConversation(
            self._registry, self._adapter, incoming, state, Host(attempts=self.attempts)
        )
        with using_locale(state), sharing_reads(conversation) as conversation:
            await DialogRunner(conversation, {}, self._clock()).advance(draft)
        after = conversation.state
        if state.dialog and state.dialog.origin != draft.origin:
            after = replace(after, dialog=state.dialog)
        if after.session == state.session:  # the next command reports an ended session
            with self._chats.transaction(syncs=not self._adapter.capabilities.syncs_store):
                self._chats.save(incoming.chat, after)

    def _note_prompt(
        self, conversation: ChatConversation, before: ChatState, next_message: str, request_id: str
    ) -> None:
        """Notes what the next line would answer. `next_message` is that before the message."""
        if next_message and conversation.state.session != before.session:
            conversation.outcome.on_reply[NEXT_MESSAGE] = ""
        expected = conversation.outcome.on_reply.get(NEXT_MESSAGE, next_message)
        known = prompts.after_message(conversation, before, expected, request_id, self._clock())
        conversation.state = replace(conversation.state, prompts=known if known != (prompts.NOTHING,) else ())
        if conversation.outcome.holds_line:
            self.held_lines.keep(conversation.incoming, before.token)

    def _saving_changes(self, conversation: ChatConversation) -> Callable[[], Awaitable[str]]:
        known = conversation.state

        async def save() -> str:
            nonlocal known
            state = conversation.state
            if not self.save_in_cluster or (state.access, state.settings) == (known.access, known.settings):
                return ""
            known = conversation.state = self._dated(known, state)
            if await self.save_in_cluster(conversation.incoming.chat, known):
                return ""
            return _(
                "The course servers did not answer. Until they do, this change is lost if I have to move to "
                "another server."
            )

        return save

    def _dated(self, before: ChatState, after: ChatState) -> ChatState:
        """Notes what an older copy of the state must not undo."""
        if after.token != before.token:
            return replace(after, signed_out=fingerprint(before.token)) if before.token else after
        if after.settings == before.settings or after.settings.changed_ms > before.settings.changed_ms:
            return after
        # Also later than a change by a bot whose clock is ahead.
        changed_ms = max(int(1000 * self._clock()), before.settings.changed_ms + 1)
        return replace(after, settings=replace(after.settings, changed_ms=changed_ms))

    async def _dispatch_with_memory(self, conversation: ChatConversation, on_reply: str) -> None:
        chat, token = conversation.incoming.chat, conversation.state.token
        conversation.memory = self.memories.of(chat, token)
        with using(LISTED, []), collecting_writes() as conversation.writes:
            await self._dispatch(conversation, on_reply)
        if conversation.running:  # it may have failed halfway, or have had no result of its own
            note_change(conversation, conversation.running.command, conversation.writes)
        if conversation.state.token != token:
            self.memories.forget(chat)
        elif conversation.outcome.sight and token:
            self.memories.note_reply(chat, token, conversation.outcome.sight)

    async def _dispatch(self, conversation: ChatConversation, on_reply: str) -> None:
        incoming, before = conversation.incoming, conversation.state
        conversation = conversation.in_term(before.past_term)
        chat = incoming.chat
        secrets = self._secrets.setdefault(chat, {})
        self._answering[chat] = conversation
        holder = next((each for each in conversation.drafts if each.last_input == input_id(incoming)), None)
        try:
            with using_locale(before), sharing_reads(conversation) as conversation:
                if incoming.absence is not None:
                    await ask_again(conversation, incoming.absence, self._clock())
                elif holder:  # a bot has died between storing this message and its reply
                    conversation.state = replace(before, active_at=self._clock(), moved_at=0.0)
                    await DialogRunner(conversation, {}, self._clock()).advance(holder)
                elif incoming.private:
                    active = replace(before, active_at=self._clock())
                    conversation.state = with_open_dialog_in_chat_zone(self._registry, active)
                    await Dispatcher(conversation, secrets, self._clock(), on_reply).dispatch()
                else:
                    sender = self._chats.load(incoming.sender).session if incoming.sender else None
                    conversation.sender = sender
                    await GroupDispatcher(conversation, self._clock(), on_reply).dispatch()
                await conversation.send_line_below()
        except Exception:
            # A bug outside of the commands. The results so far are kept.
            log.exception("could not answer a request", request=incoming.request_id, chat=chat)
        finally:
            del self._answering[chat]
            if conversation.state.dialog is None:
                self._secrets.pop(chat, None)
        if conversation.notified_at:
            conversation.state = with_notification(conversation.state, conversation.notified_at)

    def _save(self, conversation: ChatConversation, request_ids: Sequence[str]) -> None:
        chat, after = conversation.incoming.chat, conversation.state
        with self._chats.transaction(syncs=not self._adapter.capabilities.syncs_store):
            for message, command in conversation.outcome.on_reply.items():
                self._chats.keep_on_reply(chat, message, command)
            self._keep_unfinished(conversation)
            if conversation.outcome.saved_messages and conversation.incoming.private:
                self._chats.keep_saved(chat, conversation.outcome.saved_messages)
            self._chats.save(chat, replace(after, handled=(*after.handled, *request_ids)[-HANDLED_MAX:]))

    def _keep_unfinished(self, conversation: ChatConversation) -> None:
        """Keeps the store in step with what unfinished messages show, so that finishing one undoes
        nothing."""
        incoming = conversation.incoming
        changed = {
            *conversation.outcome.replaced,
            *([incoming.pressed_on] if works_once(incoming.press) else []),
        }
        for messages, reply in self._chats.unfinished(incoming.chat) if changed else ():
            if not set(messages).isdisjoint(conversation.outcome.replaced):
                self._chats.forget_unfinished(incoming.chat, messages)
            elif not changed.isdisjoint(messages):
                left = reply.keeping_buttons(lambda button: not works_once(button.data))
                self._chats.keep_unfinished(incoming.chat, messages, left)
        for messages, reply in conversation.outcome.unfinished.items():
            self._chats.keep_unfinished(incoming.chat, messages, reply)

    async def _move(self, chat: str, moved_to: str) -> None:
        """Idempotent: the message can be delivered again."""
        async with self.turn(chat), self.turn(moved_to):
            self.on_session(chat, None)
            self._chats.move(chat, moved_to)
            self.on_session(moved_to, self._chats.load(moved_to).session)

    async def rename_user(self, chat: str, username: str) -> None:
        """The user who is signed in here has another user name now."""
        async with self.turn(chat):
            state = self._chats.load(chat)
            if state.session is not None:
                self._chats.save(chat, with_username(state, username))
                renamed = replace(state.session, username=username, former_usernames=(state.username,))
                self.on_reader(chat, renamed)

    async def report_ended(self, chat: str, token: str) -> None:
        """The classroom has ended the session. The chat keeps it, so that the next command says so and waits
        for a sign-in."""
        async with self.turn(chat):
            if self._chats.load(chat).token == token:
                self._last_messages.pop(chat, None)
                self.memories.forget(chat)
                if self._adapter.capabilities.has_history:
                    self.passwords.forget(chat)
                self.on_reader(chat, None)

    async def change_roles(self, chat: str, account: Account) -> None:
        """Somebody else has changed the roles of the user who is signed in here."""
        async with self.turn(chat):
            state = self._chats.load(chat)
            if state.session is not None:
                self._chats.save(chat, replace(state, session=state.session.with_roles_of(account)))

    async def end_session(self, chat: str, token: str) -> bool:
        """Forget a session that has ended. Returns False if it was forgotten before, as after a sign-out."""
        async with self.turn(chat):
            state = self._chats.load(chat)
            if state.session is None or state.session.token != token:
                return False
            self._chats.save(chat, replace(state, session=None))
            return True

    async def until_answered(self, chat: str) -> None:
        """Returns when the messages that the chat has sent so far are answered."""
        async with self.turn(chat):
            pass

    @asynccontextmanager
    async def turn(self, chat: str) -> AsyncIterator[None]:
        """Waits for earlier messages of the chat."""
        queue = self._queues.setdefault(chat, _Queue())
        queue.length += 1
        try:
            async with queue.lock:
                yield
        finally:
            queue.length -= 1
            if queue.length == 0:
                del self._queues[chat]

    async def _reject(self, incoming: Incoming) -> None:
        log.warning("too many messages wait in a chat", limit=QUEUE_MAX, chat=incoming.chat)
        try:
            with using_locale(self._chats.load(incoming.chat)):
                text = _(
                    "Too many messages at once: I did not read the last one. "
                    "Please send it again in a moment."
                )
                await self.send(incoming.chat, Reply(plain(text), refused=True))
        except ChatGone:
            log.info("a chat no longer receives messages", chat=incoming.chat)
