"""How a command asks for confirmation before it runs."""

from collections.abc import Awaitable, Callable
from dataclasses import KW_ONLY, dataclass
from typing import Final, TypedDict

from bot.core.declarations.args import Declared
from bot.core.declarations.running_chat import AnyChat
from bot.core.i18n import N_, LazyText
from bot.core.messages import Button, Reply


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
"""The key of the value that AmendableConfirmation.amend has returned last."""
AMEND = "amend"


def amendment_button(label: str, line: str) -> Button:
    """A button for a card, which acts like typing the line below it. The core adds the card's tag."""
    return Button(label, f"{AMEND}::{line}")


class Prepared(TypedDict, total=False):
    """A base for the arguments of a command that reads values[PREPARED]."""

    basis: str


Confirm = Callable[[AnyChat, Declared], Awaitable[Reply | Card | NoCard | None]]
ALWAYS = N_("Asks for confirmation.")


@dataclass(frozen=True)
class Confirmation:
    """The command shows a card, and runs only when the user confirms that."""

    card: Confirm
    """Returns the card, or None if there is nothing to confirm. The core adds the effects of the previews
    that it makes, or else those of a rehearsal of the command."""
    _: KW_ONLY
    when: LazyText = ALWAYS
    """A sentence for the help, if the command asks only in some cases."""
    label: LazyText | None = None
    """The label of the button that confirms. Default: "Confirm"."""
    is_dangerous: bool = False
    """The command deletes or withdraws something, so that button looks like a warning."""


@dataclass(frozen=True, kw_only=True)
class AmendableConfirmation(Confirmation):
    """The user can change the card before confirming it."""

    amend: Callable[[Declared, str], str | None]
    """Reads a line that is typed below the card, or that of an `amendment_button`. Returns the new value of
    AMENDMENTS, with which the card is made again, or None if the line means something else. Raises
    BadValue."""
    by_buttons: bool = False
    """Only the card's buttons amend it. They follow Confirm and Cancel."""
