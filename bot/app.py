"""The composition root: connects the adapters, the core, the commands, the client and the store."""

import asyncio
import gc
import shutil
import sys
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import asynccontextmanager, closing
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import partial
from io import BufferedIOBase
from pathlib import Path
from typing import cast

from bot.adapters.console.adapter import ConsoleAdapter
from bot.adapters.console.input import PipedLines, PromptLines
from bot.adapters.console.output import JsonPrinter, Output, TextPrinter
from bot.adapters.transcript_player import ScriptAdapter, Transcript
from bot.adapters.web.settings import WebSettings
from bot.client import LmsClient
from bot.commands.chat.help import menu_of
from bot.commands.registry import build_registry
from bot.config import Config, TelegramSettings
from bot.core.chat_state import ChatState, Session, using_locale
from bot.core.dates import Calendar
from bot.core.declarations.sign_in_ways import PASSWORDS_AND_LINKS, SignInWays
from bot.core.dialogs.access import may_hold_secret
from bot.core.dispatch.completion import Completer, Suggestion
from bot.core.engine import Engine
from bot.core.errors import ignoring
from bot.core.memory.shown_answers import ShownAnswers
from bot.core.messages import Adapter, Frontend, Incoming, Role
from bot.core.registry import Registry
from bot.core.turn.conversation import ChatConversation
from bot.notifications.after_absence import Absences, after_absence
from bot.notifications.alerts import Alerts
from bot.notifications.approvals import Approvals
from bot.notifications.draft_reminders import DraftReminders
from bot.notifications.notifier import Notifier
from bot.notifications.own_outages import OwnOutages
from bot.notifications.time_warnings import TimeWarnings
from bot.notifications.weekly_overview import WeeklyOverview
from bot.state.attempts import NodeAttempts
from bot.state.erased_people import ErasedPeople
from bot.state.restored_backups import across_restores, find_cluster, report_sign_outs
from bot.state.standby.keeper import RecordKeeper, position
from bot.state.standby.lease import WAIT_SECONDS, Grant, Lease
from bot.state.standby.restoring import SealedChats, recover_drafts
from bot.state.standby.seals import Seal
from bot.state.state_lock import only_one
from bot.state.store import BotStore
from protos.shared.logs import Logger
from protos.shared.text_caches import clear_after_erasures
lazy from bot.adapters.telegram import Inbox, TelegramAdapter, Webhook
lazy from bot.adapters.telegram.mini_app import MiniApp
lazy from bot.adapters.web.adapter import WebAdapter
lazy from bot.adapters.web.server import serving

log = Logger(__name__)

STORE_FILE = "bot.db"
INBOX_FILE = "inbox.db"
HISTORY_FILE = "history"
GREETING = "/start"
REPEAT_QUESTION = ""  # an empty message repeats the question of the open dialog
DEFAULT_CHAT = "you"
GARBAGE_OBJECTS = 20_000
"""New objects between two collections. A full one stops all chats for a tenth of a second or more."""


@dataclass(frozen=True, slots=True)
class Classroom:
    client: LmsClient
    registry: Registry
    shown_answers: ShownAnswers
    calendar: Calendar
    ways: SignInWays = PASSWORDS_AND_LINKS


@asynccontextmanager
async def open_classroom(config: Config) -> AsyncIterator[Classroom]:
    client = LmsClient(config.nodes, config.certificate)
    watching = asyncio.create_task(config.certificate.watch()) if config.certificate else None
    try:
        calendar = Calendar(lambda: datetime.now(UTC), config.time_zone, client.course_details.time_zone)
        shown_answers = ShownAnswers()
        registry = build_registry(client, calendar, shown_answers, config.title, config.web_url, config.ways)
        yield Classroom(client, registry, shown_answers, calendar, config.ways)
    finally:
        if watching:
            watching.cancel()
        await client.close()


def _new_engine(
    adapter: Adapter, classroom: Classroom, store: BotStore, clock: Callable[[], float]
) -> Engine:
    engine = Engine(adapter, classroom.registry, store, clock)
    clear_after_erasures(engine.memories)
    return engine


async def run_adapter(
    adapter: Adapter,
    classroom: Classroom,
    store: BotStore,
    *,
    active_only: bool = False,
    with_alerts: bool = False,
    absences: Absences | None = None,
    erased: ErasedPeople | None = None,
    clock: Callable[[], float] = time.time,
    with_engine: Callable[[Engine], None] = lambda engine: None,
    keeper: RecordKeeper | None = None,
    after_another: bool = False,
) -> None:
    """Run the adapter until it ends. Raises what `adapter.run` raises.

    With `active_only`, only chats that send a message get notifications: on a console, the other users who
    once signed in would never see theirs. `absences` are those of a service that loses presses of buttons.
    `with_alerts` notifies administrators of problems of the cluster.
    `with_engine` is called first.
    `keeper` saves the chats in the cluster. `after_another`: another bot has served them until now.
    """
    engine = _new_engine(adapter, classroom, store, clock)
    engine.moved_at = clock() if after_another else 0.0
    with_engine(engine)
    notifier = Notifier(classroom.client, adapter, store, classroom.shown_answers, classroom.calendar, engine)
    approvals = Approvals(classroom.client, store, engine, classroom.ways)
    active: set[str] = set()

    async def handle(incoming: Incoming) -> None:
        await approvals.check(incoming.chat)
        if active_only:
            active.add(incoming.chat)
        notifier.ensure_stream(incoming.chat)
        await engine.handle(incoming)

    client, calendar, chats = classroom.client, classroom.calendar, active if active_only else None
    work: list[Awaitable[None]] = []
    if not active_only:
        notifier.start()
        work += (
            DraftReminders(client, store, engine, calendar).run(),
            OwnOutages(client, store, engine).run(),
            WeeklyOverview(client, engine, store, calendar).run(),
        )
    resumes = not (active_only or adapter.capabilities.draws_forms)
    work += approvals.run(chats), TimeWarnings(client, store, engine).run(resumes=resumes)
    if engine.attempts:
        work.append(engine.attempts.run())
    if with_alerts:
        work.append(Alerts(client, engine, store, calendar, chats).run())
    if absences is not None:
        work.append(
            absences(
                partial(after_absence, adapter=adapter.name, store=store, engine=engine, calendar=calendar)
            )
        )
    if erased is not None:
        erased.turn, erased.on_erasure = engine.turn, notifier.restart
        work.append(erased.run())
    if keeper is not None:
        if not active_only:
            engine.save_in_cluster = keeper.save_ahead
            keeper.note_all()
            work += recover_drafts(store, engine), report_sign_outs(store, engine)
        work.append(keeper.run())
    background = [asyncio.ensure_future(each) for each in work]
    running = asyncio.create_task(adapter.run(erased.guard(handle, engine, adapter) if erased else handle))
    try:
        await asyncio.shield(running)
        if erased is not None:
            await erased.check_briefly()
    finally:
        # The adapter is still running, so a notification that is being sent can be finished.
        for task in background:
            task.cancel()
        await asyncio.wait(background)
        await notifier.stop()
        running.cancel()
        await asyncio.wait({running})
        if keeper is not None:
            await keeper.save_briefly()


async def forget_erased(classroom: Classroom, store: BotStore, state: Path) -> ErasedPeople:
    """Forgets those who were erased while the bot was down. Pass the result to `run_adapter`."""
    erased = ErasedPeople(classroom.client, store, state / HISTORY_FILE)
    await erased.check_briefly()
    return erased


@dataclass(frozen=True, slots=True)
class ConsoleOptions:
    user: str
    """The name of the first chat; may be empty."""
    password: str
    """Signs the user in at the start; may be empty."""
    strict: bool
    """Stop with status 1 at the first error."""
    plain: bool
    """Print no colours."""
    json: bool
    """One JSON object for each reply, and no prompt."""
    language: str
    """The default at a prompt: a POSIX locale or an IETF tag."""


async def run_console(config: Config, state: Path, options: ConsoleOptions) -> int:
    """Returns the exit status: 1 after an error with `strict`, or if the output was closed.

    Raises LmsError if the user cannot be signed in, and StoreUnreadable.
    """
    chat = options.user or DEFAULT_CHAT
    at_terminal = sys.stdin.isatty() and not options.json
    interactive = at_terminal and sys.stdout.isatty()
    styled = interactive and not options.plain
    language = options.language if interactive else ""
    output = Output(None)
    with closing(BotStore(state / STORE_FILE, ConsoleAdapter.name)) as store:
        async with open_classroom(config) as classroom:
            await find_cluster(classroom.client, store)
            erased = await forget_erased(classroom, store, state)
            if options.user and options.password:
                await sign_in(classroom.client, store, chat, options.user, options.password)
            completer = Completer(classroom.registry, time.monotonic)

            async def completions(chat: str, line: str) -> Sequence[Suggestion]:
                state = store.load(chat)
                conversation = ChatConversation(
                    classroom.registry, adapter, Incoming(adapter.name, chat, ""), state
                )
                with using_locale(state):
                    return await completer.suggestions(conversation, line)

            def languages(chat: str) -> Sequence[str]:
                state = store.load(chat)
                return state.settings.language, state.language

            adapter = ConsoleAdapter(
                chat,
                PromptLines(state / HISTORY_FILE, partial(may_hold_secret, classroom.registry), styled)
                if interactive
                else PipedLines(cast("BufferedIOBase", sys.stdin.buffer)),
                JsonPrinter(output)
                if options.json
                else TextPrinter(output, styled, terminal_columns if interactive else None),
                state / "downloads",
                strict=options.strict,
                opening=opening(store.load(chat)),
                completions=completions,
                language=language,
                languages=languages,
                at_terminal=at_terminal,
            )
            adapter.on_saved = store.keep_download
            attempts = NodeAttempts(classroom.client, store, classroom.registry, adapter, time.time)
            await run_adapter(
                adapter,
                classroom,
                store,
                erased=erased,
                active_only=True,
                # A script expects no question about a draft from another device.
                with_engine=attempts.attach if at_terminal else lambda engine: None,
                with_alerts=True,
                keeper=RecordKeeper(
                    classroom.client,
                    store,
                    lambda chat, state: position(store.notified(chat, state.username)),
                ),
            )
            return 1 if output.gone or (options.strict and adapter.refused) else 0


def terminal_columns() -> int:
    return shutil.get_terminal_size().columns


def opening(state: ChatState) -> str:
    """The first message at a prompt. It continues the open dialog of an earlier run."""
    return GREETING if state.dialog is None else REPEAT_QUESTION


async def run_script(config: Config, state: Path, transcripts: Sequence[Transcript]) -> None:
    """Raises TranscriptFailed, TranscriptError, StoreUnreadable."""
    with closing(BotStore(state / STORE_FILE, ScriptAdapter.name)) as store:
        async with open_classroom(config) as classroom:
            adapter = ScriptAdapter(
                transcripts, state / "downloads", partial(print, flush=True), frontend=Frontend.SCRIPT
            )
            await run_adapter(adapter, classroom, store)


async def run_telegram(config: Config, state: Path, settings: TelegramSettings) -> None:
    """Acts or stands by, until it is cancelled. Raises bot.adapters.telegram.CannotStart, StoreUnreadable,
    ConfigError."""
    name, seal = TelegramAdapter.name, Seal(settings.token)
    mini_app = MiniApp.at(config.web_url, settings.token, seal.key)
    with only_one(state, name, "Telegram bot") as place, closing(BotStore(state / STORE_FILE, name)) as store:
        async with open_classroom(config) as classroom:
            client, commands = classroom.client, menus(classroom.registry)
            chats = SealedChats(
                client, store, seal, classroom.registry.commands, mini_app.bot_id if mini_app else 0
            )
            _collect_less_garbage()

            async def act(erased: ErasedPeople, lease: Lease, grant: Grant) -> None:
                inbox = Inbox(state / INBOX_FILE, permit=lease)
                if grant.after_another:
                    inbox.begin_anew(time.time() - 2 * WAIT_SECONDS)
                if grant.is_confirmed:
                    await chats.restore(after_another=grant.after_another)
                    lease.note_store_is_current()
                webhook = Webhook(settings.webhook_url, settings.listen_host, settings.listen_port)
                adapter = TelegramAdapter(
                    settings.token,
                    settings.base_url or None,
                    commands,
                    store,
                    inbox,
                    webhook if settings.webhook_url else None,
                    settings.file_bytes_max,
                    partial(_report_name, lease, config.ways.telegram_bot),
                    mini_app,
                )
                await run_adapter(
                    adapter,
                    classroom,
                    store,
                    erased=erased,
                    with_alerts=True,
                    absences=adapter.absences.report,
                    with_engine=NodeAttempts(client, store, classroom.registry, adapter, time.time).attach,
                    keeper=RecordKeeper(client, store, chats.describe),
                    after_another=grant.after_another,
                )

            async def serve() -> None:
                erased = await forget_erased(classroom, store, state)
                while True:
                    lease = Lease(client, store, seal.key, place, is_standby=settings.is_standby)
                    await lease.run(partial(act, erased, lease), meanwhile=erased.run)

            await across_restores(client, store, serve)


def _report_name(lease: Lease, configured: str, name: str) -> None:
    lease.report_name(name)
    if configured and configured.lower() != name.lower():
        # It goes on, because a course can have a second bot.
        log.error(
            f"This bot is @{name}, but telegram_bot in cluster.toml is @{configured}. Unless you also run "
            "that bot, “Link Telegram” does not work: correct the name, and restart the web chat."
        )


async def run_web(config: Config, state: Path, settings: WebSettings) -> None:
    """Runs until it is cancelled. Raises StoreUnreadable, ConfigError, and OSError if it cannot listen."""
    name = WebAdapter.name
    with only_one(state, name, "web chat"), closing(BotStore(state / STORE_FILE, name)) as store:
        async with open_classroom(replace(config, web_url=settings.url)) as classroom:

            async def serve() -> None:
                erased = await forget_erased(classroom, store, state)
                adapter = WebAdapter(store, classroom.registry, classroom.client, settings, serving)
                _collect_less_garbage()
                await run_adapter(
                    adapter,
                    classroom,
                    store,
                    erased=erased,
                    with_alerts=True,
                    with_engine=adapter.attach,
                    keeper=adapter.records.keeper,
                )

            await across_restores(classroom.client, store, serve)


def _collect_less_garbage() -> None:
    gc.freeze()  # no collection has to look at the modules again
    gc.set_threshold(GARBAGE_OBJECTS)


async def sign_in(client: LmsClient, store: BotStore, chat: str, username: str, password: str) -> None:
    """Sign in, or reuse the stored session if it is still valid. Raises LmsError."""
    state = store.load(chat)
    if state.session is not None and state.session.username == username:
        with ignoring("UNAUTHENTICATED"):
            user = await client.as_user(state.session.token).account()
            # The user may have got another role in another chat.
            store.save(chat, replace(state, session=state.session.with_roles_of(user)))
            return
    session = await client.login(username, password, chat)
    signed_in = Session.of(session.user, session.token, session.cursor)
    store.save(chat, replace(state, session=signed_in, changes=()))


def menus(registry: Registry) -> Callable[[frozenset[Role]], list[tuple[str, str]]]:
    """Telegram's menu for these roles, with summaries in the language of the call."""
    return lambda roles: [(command.name, str(command.summary)) for command in menu_of(registry, roles)]
