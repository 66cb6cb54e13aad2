"""Notes when the bot reads the names or words of a student's classmates.

The nodes do not say whom they have erased. So a history remembers which messages were made from such items,
and loses these after any erasure.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextvars import ContextVar

from bot.client.derived import Citation, Query, Team, Thread
from bot.client.values import FaqEntry, PeerReview, SearchHit, Submission, TeamRatings

ON_CLASSMATES: ContextVar[Callable[[], None] | None] = ContextVar("on_classmates", default=None)


def shows_classmates(item: object) -> bool:
    match item:
        case Thread():
            return item.started_for_class or item.excerpt or shows_classmates(item.query)
        case Query():
            return not item.own or any(_quotes_thread(each.citations) for each in item.answers)
        case SearchHit():
            return item.item_id.startswith("Q")
        case Submission():
            return bool(item.team)
    return isinstance(item, FaqEntry | PeerReview | Team | TeamRatings)


def note_classmates() -> None:
    if note := ON_CLASSMATES.get():
        note()


def _quotes_thread(citations: Iterable[Citation]) -> bool:
    return any(each.material_id.startswith("Q") for each in citations)
