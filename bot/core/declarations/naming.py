"""How an argument says that it takes people, and the error for a name that is not clear."""

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any, Literal

from bot.core.chat_state import NameQuestion


@dataclass(frozen=True, slots=True)
class People:
    """The user types names, and the argument's parser gets usernames."""

    among: Literal["students", "staff", "everybody"]
    all_terms: bool = False
    several: bool = False
    with_commas: bool = False
    """The value is one name, or several with commas, or the key of a list that a button has sent."""
    after_item: bool = False
    """The value is an assignment and a person: "A1 ada"."""
    or_section: bool = False
    harmless: bool = False
    """The command saves nothing for the person without a card, so a loose fit needs no question."""
    in_full: bool = False
    """A wrong guess gives an account away, so only a username or a full name needs no question."""
    unless: Callable[[Any, str], Awaitable[bool]] | None = None
    """Gets the chat and the value. Returns whether that means something else, as "newcomers" does."""


class UnclearName(Exception):
    """A name fits several people or items, or one only loosely."""

    def __init__(self, question: NameQuestion) -> None:
        super().__init__(question.arg)
        self.question = question
