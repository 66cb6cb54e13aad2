"""Passes a poll's events on to the open pages, so that they show it without a read and without a message."""

from collections.abc import Callable

from cachetools import TTLCache

from bot.adapters.web import drawing, limits
from bot.adapters.web.timelines import QUEUE_SECONDS, Timelines
from bot.arguments import number_of
from bot.client import LivePoll
from bot.content.polls import poll_view


class LivePolls:
    """A page that has been away for longer than it is kept reads a snapshot, and then asks for the poll."""

    def __init__(self, timelines: Timelines, clock: Callable[[], float]) -> None:
        self._timelines = timelines
        self._latest = TTLCache[str, LivePoll](limits.REQUESTS_MAX, 2 * QUEUE_SECONDS, clock)

    def show(self, chat: str, poll: LivePoll) -> None:
        before = self._latest.get(chat)
        is_earlier = before and number_of(poll.id) < number_of(before.id)
        if self._timelines.is_read(chat) and not is_earlier:
            self._latest[chat] = poll
            self._timelines.wake(chat)

    def shown_in(self, chat: str) -> object:
        poll = self._latest.get(chat)
        return poll and drawing.as_json(poll_view(poll))

    def forget(self, chat: str) -> None:
        self._latest.pop(chat, None)

    def forget_all(self) -> None:
        self._latest.clear()
