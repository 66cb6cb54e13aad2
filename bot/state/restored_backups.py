"""Lets a bot begin again when the cluster was restored from a backup, or recovered from one node.

The restored cluster gives the lost ids, user names and positions in the notifications to other things. So
nothing in the store can be trusted, and the bot continues as after the loss of its disk.
"""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from bot.client import LmsClient
from bot.core.chat_state import ChatState, Session, using_locale
from bot.core.engine import Engine
from bot.core.i18n import _
from bot.core.messages import ChatGone, Reply, Role
from bot.core.retries import send_with_retry
from bot.core.richtext import plain
from bot.core.sentences import joined
from bot.state.store import BotStore
from protos.shared.logs import Logger

log = Logger(__name__)

POLL_SECONDS = 3.0
START_SECONDS_MAX = 3.0


async def across_restores(
    client: LmsClient, store: BotStore, serve: Callable[[], Coroutine[Any, Any, None]]
) -> None:
    """Runs `serve`, and starts it again after each restore. Raises what it raises, and OSError."""
    numbers: frozenset[str] = frozenset()
    signed_in: dict[str, Session] = {}
    with suppress(TimeoutError):
        async with asyncio.timeout(START_SECONDS_MAX):
            numbers = await _restored_cluster(client, store, signed_in)
    while True:
        if numbers:
            aside = store.set_aside(signed_in.items())
            signed_in.clear()
            store.keep_cluster_numbers(numbers)
            log.warning(
                "the cluster was restored; earlier chats are kept until the next erasure", kept_in=str(aside)
            )
        serving = asyncio.create_task(serve())
        watching = asyncio.create_task(_until_restore(client, store, signed_in))
        try:
            await asyncio.wait({serving, watching}, return_when=asyncio.FIRST_COMPLETED)
        finally:
            serving.cancel()
            watching.cancel()
            await asyncio.wait({serving, watching})
        if not serving.cancelled():
            return serving.result()
        numbers = watching.result()


async def find_cluster(client: LmsClient, store: BotStore) -> tuple[frozenset[str], bool]:
    """Returns `client.origin()`. The store keeps the recoveries, so that the bot uses no old node after a
    restart either. They count only for the nodes that were configured then: a drill with a copy of the data
    must not stop the real cluster. Raises OSError."""
    for address in client.node_addresses:
        client.replaced_clusters.update(store.replaced_clusters(address))
    origin = await client.origin()
    for address in client.node_addresses:
        store.keep_replaced_clusters(address, client.replaced_clusters)
    return origin


async def report_sign_outs(store: BotStore, engine: Engine) -> None:
    """Tells the chats that a restore has signed out. Otherwise their reminders would stop unnoticed."""
    for chat in [each for each in store.chats() if store.load(each).lost_role]:
        try:
            async with engine.turn(chat):
                state = store.load(chat)
                if state.session is None:
                    with using_locale(state):
                        await send_with_retry(partial(engine.send, chat, Reply(plain(_signed_out(state)))))
                    store.save(chat, replace(store.load(chat), has_lost_draft=False))
                store.save(chat, replace(store.load(chat), lost_role=""))
        except ChatGone:
            log.info("a chat no longer receives messages", chat=chat)
        except Exception:
            log.exception("a chat was not told of the restore", chat=chat)


def _signed_out(state: ChatState) -> str:
    if state.lost_role == Role.GROUP.name:
        return _(
            "This group is no longer linked to the course. An instructor can link it again with /linkgroup."
        )
    text = _(
        "The course was restored after a failure, and everybody was signed out. Sign in again with /start, "
        "or ask your instructor for a new link. Then check that your latest work is there. If you changed "
        "your password recently, change it again."
    )
    return joined((text, _("Your draft may be lost.")), " ") if state.has_lost_draft else text


async def _until_restore(client: LmsClient, store: BotStore, signed_in: dict[str, Session]) -> frozenset[str]:
    while True:
        await asyncio.sleep(POLL_SECONDS)
        with suppress(OSError):  # the chats report a full disk
            if numbers := await _restored_cluster(client, store, signed_in):
                return numbers


async def _restored_cluster(
    client: LmsClient, store: BotStore, signed_in: dict[str, Session]
) -> frozenset[str]:
    """The cluster's numbers if it was restored since the store's last use; otherwise none. A chat can notice
    the end of its session first, so `signed_in` collects the sessions since the old cluster last answered."""
    current = dict(store.sessions())
    signed_in.update(current)
    numbers, is_restored = await find_cluster(client, store)
    known = store.cluster_numbers()
    if is_restored and known and known.isdisjoint(numbers):
        return numbers
    if numbers:
        signed_in.clear()
        signed_in.update(current)
    store.keep_cluster_numbers(numbers)
    return frozenset()
