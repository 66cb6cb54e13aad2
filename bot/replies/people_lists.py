"""Lists of people that the bot has read whole: their order, their search, and their beginning on a card."""

from collections.abc import Callable, Iterable, Sequence

from bot.client import User
from bot.core import phrases
from bot.core.blocks import Listing, Row
from bot.core.i18n import _
from bot.core.richtext import Content
from documents.language.name_order import by_family_name
from documents.language.person_names import people_fitting


def in_name_order[T](
    items: Iterable[T], person: Callable[[T], tuple[str, str]], words: str | None = None
) -> list[T]:
    """`person` returns the name and the username of an item. With `words`, only those whom they fit."""
    found = sorted(items, key=lambda each: by_family_name(*person(each)))
    if not words:
        return found
    fitting = people_fitting(words, {username: name for name, username in map(person, found)})
    return [each for each in found if person(each)[1] in fitting]


def users_in_order(users: Iterable[User], words: str | None = None) -> list[User]:
    return in_name_order(users, lambda user: (user.display_name, user.username), words)


def nobody_matches(words: str) -> str:
    return _("Nobody in this list matches “{words}”.", words=phrases.shorten(words))


def first_rows(rows: Sequence[Row], count: int, heading: str = "") -> list[Content]:
    """So many rows, and a line that counts the others."""
    return [Listing(rows[:count], heading), *phrases.and_more(len(rows) - count)] if rows else []


def account_rows(users: Iterable[User]) -> list[Row]:
    return [Row(each.display_name, [each.username]) for each in users_in_order(users)]
