"""How a command asks for confirmation before it runs."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from typing import Any, Final, TypedDict

from bot.core.declarations.args import (
    Declared,
)
from bot.core.declarations.running_chat import Conversation
from bot.core.messages import (
    Button,
    Reply,
)


@dataclass(frozen=True, slots=True)
class Card:
    """A card to confirm, and the input that was worked out for it: `run` gets it as values[PREPARED], so that
    the press and every retry send the same request."""

    reply: Reply
    prepared: str
    only_repeats_input: bool = False
    """It says nothing that the user has not entered, so it is left out after a form."""


@dataclass(frozen=True, slots=True)
class NoCard:
    """No confirmation is needed; `run` follows at once.

    `prepared` is stored before, so that a message that is delivered again has the same effect.
    """

    prepared: str


PREPARED: Final = "basis"
"""The key is stored with open dialogs."""
AMENDMENTS: Final = "amendments"
"""The key of the value that Command.amend has returned last."""
AMEND = "amend"


def amendment_button(label: str, line: str) -> Button:
    """A button for a card, which acts like typing the line below it. The core adds the card's tag."""
    return Button(label, f"{AMEND}::{line}")


class Prepared(TypedDict, total=False):
    """A base for the arguments of a command that reads values[PREPARED]."""

    basis: str


Confirm = Callable[[Conversation[Any], Declared], Awaitable[Reply | Card | NoCard | None]]
Amend = Callable[[Declared, str], str | None]
