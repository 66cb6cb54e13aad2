"""The buttons below a message. Of many actions, only the first are shown until the user presses *More*."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from telegram import InlineKeyboardButton, InlineKeyboardMarkup

from bot.adapters.local import is_notification
from bot.adapters.telegram.api_calls import keyboard
from bot.core.dispatch.progress import works_once
from bot.core.i18n import _
from bot.core.messages import UNDO, Button, Reply, Weight

MORE = "unfold:"
"""The data of *More*. It is no command, so the core says that the button no longer works if it gets it."""
ACTION_ROWS = 3

Rows = tuple[tuple[InlineKeyboardButton, ...], ...]


@dataclass(frozen=True, slots=True)
class Keyboard:
    rows: Rows = ()
    """All buttons, also the hidden ones."""
    actions: frozenset[str] = frozenset()
    """The data of the buttons that only offer something to do next. See `_is_action`."""
    hidden: frozenset[str] = frozenset()
    """Those of the actions that are behind *More*."""
    more_label: str = ""

    @classmethod
    def showing(cls, markup: InlineKeyboardMarkup | None) -> Keyboard:
        return cls(markup.inline_keyboard if markup else ())

    @classmethod
    def of(cls, reply: Reply, chat: str, bot: str) -> Keyboard:
        """Only a reply in a private chat has actions. A notification may be read after a restart, when
        hidden buttons are lost, and the buttons of a lasting question are its answers."""
        shown = cls.showing(keyboard(reply.buttons, bot))
        if int(chat) < 0 or is_notification(reply) or reply.next_message:
            return shown
        rows = [actions for row in reply.buttons if (actions := list(filter(_is_action, row)))]
        rows.sort(key=lambda row: all(each.weight is not Weight.PRIMARY for each in row))
        # A single row takes no more room than the button that would hide it.
        hidden = rows[ACTION_ROWS:] if len(rows) > ACTION_ROWS + 1 else []
        return cls(shown.rows, _data(rows), _data(hidden) - _data(rows[:ACTION_ROWS]), _("More…"))

    @property
    def markup(self) -> InlineKeyboardMarkup | None:
        rows = _without(self.rows, self.hidden.__contains__)
        if self.hidden:
            rows += ((InlineKeyboardButton(self.more_label, callback_data=MORE),),)
        return InlineKeyboardMarkup(rows) if rows else None

    def has(self, data: str) -> bool:
        return any(each.callback_data == data for row in self.rows for each in row)

    def unfolded(self) -> Keyboard:
        return replace(self, hidden=frozenset())

    def without(self, is_removed: Callable[[str], bool]) -> Keyboard:
        """`is_removed` gets the data of each button; that of a link is empty."""
        actions = frozenset(each for each in self.actions if not is_removed(each))
        return Keyboard(_without(self.rows, is_removed), actions, self.hidden & actions, self.more_label)


NO_BUTTONS = Keyboard()


def _is_action(button: Button) -> bool:
    """All other buttons are always shown: choices, those of a dialog, *Undo*, and the Mini App's."""
    is_answer = button.is_choice or works_once(button.data) or button.data.startswith(f"{UNDO}:")
    return not is_answer and button.opens is None


def _data(rows: Sequence[Sequence[Button]]) -> frozenset[str]:
    return frozenset(each.data for row in rows for each in row)


def _without(rows: Rows, is_removed: Callable[[str], bool]) -> Rows:
    kept = (tuple(each for each in row if not is_removed(str(each.callback_data or ""))) for row in rows)
    return tuple(filter(None, kept))
