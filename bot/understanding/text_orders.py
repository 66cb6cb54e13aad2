"""How the examples lead to a text, as in "tell everybody that", and how their texts begin."""

import re
from dataclasses import dataclass
from functools import cache
from itertools import pairwise

from bot.understanding.intents import intents
from bot.understanding.wording import WORD, trained_wording, wording_of
from documents.language.words import NEGATIONS, folded

_LINKED = re.compile(r"\W*(?:and|und) ([\w'’]+)", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Orders:
    """The orders of one command, from their last value to the text."""

    pairs: frozenset[tuple[str, ...]]
    """The words that are neighbours."""
    verbs: frozenset[str]
    """The first words that begin no texts: "tell", "announce"."""
    endings: frozenset[tuple[str, ...]]
    """The last two words of each order, or its only one."""
    words: frozenset[str]
    """Also those of the command's other examples, and of the orders of other commands."""


def words_in(text: str) -> tuple[str, ...]:
    """Without the "that" which may follow any order."""
    return tuple(word for word in WORD.findall(folded(text)) if word not in {"that", "dass"})


@cache
def orders_of(command: str) -> Orders:
    orders = trained_wording().orders
    own = {words_in(order) for name, order in orders if name == command}
    first = (words_in(order) for name, order in orders if name == command and order[:1].isalpha())
    names = (
        name for name, each in intents().items() if each.templates and each.templates[0].command == command
    )
    return Orders(
        frozenset(pair for words in own for pair in pairwise(words)),
        frozenset(words[0] for words in first if words and not begins_text(words[0])),
        frozenset(words[-2:] for words in own if words),
        _order_words().union(*(words for name in names for words in wording_of(name))),
    )


def begins_text(word: str) -> bool:
    return word in text_openings() or word in NEGATIONS or word.isdecimal()


def goes_on_with_text(words: str) -> bool:
    """Whether they begin with "and", and then like a text: ", and I am away"."""
    linked = _LINKED.match(words)
    return linked is not None and begins_text(folded(linked[1]))


@cache
def text_openings() -> frozenset[str]:
    return frozenset(trained_wording().text_openings)


@cache
def last_order_words() -> frozenset[str]:
    return frozenset(word for _command, order in trained_wording().orders for word in words_in(order)[-1:])


@cache
def _order_words() -> frozenset[str]:
    return frozenset(word for _command, order in trained_wording().orders for word in words_in(order))
