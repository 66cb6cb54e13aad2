"""The buttons below a message. Of many actions, only the first are shown until the user presses *More*."""

from collections.abc import Callable
from dataclasses import dataclass, replace

from telegram import InlineKeyboardButton, InlineKeyboardMarkup

from bot.adapters.folding import action_rows, data_of, folded
from bot.adapters.telegram.api_calls import keyboard
from bot.core.i18n import _
from bot.core.messages import Reply

MORE = "unfold:"
"""The data of *More*. It is no command, so the core says that the button no longer works if it gets it."""

Rows = tuple[tuple[InlineKeyboardButton, ...], ...]


@dataclass(frozen=True, slots=True)
class Keyboard:
    rows: Rows = ()
    """All buttons, also the hidden ones."""
    actions: frozenset[str] = frozenset()
    """The data of the buttons that only offer something to do next."""
    hidden: frozenset[str] = frozenset()
    """Those of the actions that are behind *More*."""
    more_label: str = ""

    @classmethod
    def showing(cls, markup: InlineKeyboardMarkup | None) -> Keyboard:
        return cls(markup.inline_keyboard if markup else ())

    @classmethod
    def of(cls, reply: Reply, chat: str, bot: str) -> Keyboard:
        """Only a reply in a private chat has actions."""
        shown = cls.showing(keyboard(reply.buttons, bot))
        rows = action_rows(reply) if int(chat) >= 0 else []
        return cls(shown.rows, data_of(rows), folded(rows), _("More…")) if rows else shown

    @property
    def markup(self) -> InlineKeyboardMarkup | None:
        rows = _without(self.rows, self.hidden.__contains__)
        if self.hidden:
            rows += ((InlineKeyboardButton(self.more_label, callback_data=MORE),),)
        return InlineKeyboardMarkup(rows) if rows else None

    @property
    def visible(self) -> frozenset[str]:
        """The data of the buttons that are shown."""
        data = frozenset(str(each.callback_data) for row in self.rows for each in row if each.callback_data)
        return data - self.hidden | {MORE} if self.hidden else data

    def has(self, data: str) -> bool:
        return any(each.callback_data == data for row in self.rows for each in row)

    def unfolded(self) -> Keyboard:
        return replace(self, hidden=frozenset())

    def without(self, is_removed: Callable[[str], bool]) -> Keyboard:
        """`is_removed` gets the data of each button; that of a link is empty."""
        actions = frozenset(each for each in self.actions if not is_removed(each))
        return Keyboard(_without(self.rows, is_removed), actions, self.hidden & actions, self.more_label)


NO_BUTTONS = Keyboard()


def _without(rows: Rows, is_removed: Callable[[str], bool]) -> Rows:
    kept = (tuple(each for each in row if not is_removed(str(each.callback_data or ""))) for row in rows)
    return tuple(filter(None, kept))
