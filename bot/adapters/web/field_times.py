"""Decides from when the content of a field counts. It waits while the user types, behind other fields, and
for nodes that do not answer."""

from collections.abc import Callable
from dataclasses import replace

from bot.adapters.web.responses import field_of
from bot.core.memory.last_message import RecentValues
from bot.core.messages import Delay, Incoming
from bot.state.history import Json

WAIT_SECONDS = 15.0
"""For so long, a page is believed that the content of a field has waited to be sent."""
RETRY_SECONDS = 15.0
"""Within this time, a page repeats a field that the nodes did not answer."""


class FieldTimes:
    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock = clock
        self._outages = RecentValues[tuple[float, float]](clock)
        """By chat: from when until when its fields last got no answer."""

    def dated(self, incoming: Incoming, body: Json) -> Incoming:
        """Raises Refusal."""
        claimed = typed_at(body, incoming.sent_at)
        believed = max(claimed, self._unsaved_since(incoming.chat, incoming.sent_at) - WAIT_SECONDS)
        delay = Delay(typed_at=claimed, entered_at=believed, was_offline=field_of(body, "wasOffline", False))
        return replace(incoming, delay=delay)

    def note_outage(self, chat: str, sent_at: float) -> None:
        self._outages[chat] = (self._unsaved_since(chat, sent_at), self._clock())

    def _unsaved_since(self, chat: str, sent_at: float) -> float:
        """An outage that is over gives later answers no time."""
        began, ended = self._outages.get(chat, (sent_at, sent_at))
        return min(began, sent_at) if sent_at <= ended + RETRY_SECONDS else sent_at


def typed_at(body: Json, sent_at: float) -> float:
    """Returns when the page says that the user has written this."""
    return sent_at - max(0, min(field_of(body, "waitedMs", 0), 1000 * sent_at)) / 1000
