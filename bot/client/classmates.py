"""Notes when the bot reads the names or words of a student's classmates.

The nodes do not say whom they have erased. So a history remembers whose items each message was made from.
The authors of posts and reviews are hidden from the bot too, so these can be anybody's.
"""

from collections.abc import Callable, Iterable
from contextvars import ContextVar

from bot.client.derived import Citation, Team, Thread
from bot.client.values import FaqEntry, PeerReview, SearchHit, Submission, TeamRatings

ANYBODY = "*"
"""It takes the place of a user name that the bot cannot know."""
ON_CLASSMATES: ContextVar[Callable[[Iterable[str]], None] | None] = ContextVar("on_classmates", default=None)


def classmates_in(item: object) -> frozenset[str]:
    """The user names of those whose names or words the item may have."""
    match item:
        case Submission():
            return frozenset(each.username for each in item.team)
        case Team():
            return frozenset(each.username for each in item.members)
        case TeamRatings():
            return frozenset(each.username for team in item.teams for each in team.members)
    return frozenset([ANYBODY] if _has_unknown_authors(item) else [])


def note_classmates(usernames: Iterable[str]) -> None:
    if note := ON_CLASSMATES.get():
        note(usernames)


def _has_unknown_authors(item: object) -> bool:
    match item:
        case Thread(started_in_private=True):
            return not item.own or any(_quotes_thread(each.citations) for each in item.answers)
        case Thread():
            return item.started_for_class or item.excerpt
        case SearchHit():
            return item.item_id.startswith("Q")
    return isinstance(item, FaqEntry | PeerReview)


def _quotes_thread(citations: Iterable[Citation]) -> bool:
    return any(each.material_id.startswith("Q") for each in citations)
