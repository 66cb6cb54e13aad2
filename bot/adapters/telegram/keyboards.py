"""The buttons below a message. Of many actions, only the first are shown until the user presses *More*."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from telegram import InlineKeyboardButton, InlineKeyboardMarkup, WebAppInfo
from telegram.helpers import create_deep_linked_url

from bot.adapters.folding import action_rows, data_of, folded
from bot.adapters.telegram.api_calls import sendable
from bot.adapters.telegram.button_tokens import ButtonTokens, shortened
from bot.core.i18n import _
from bot.core.messages import Button, Opens, Reply, Weight
from bot.core.parsing.parser import start_code
from protos.shared.logs import Logger

log = Logger(__name__)

MORE = "unfold:"
"""The data of *More*. It is no command, so the core says that the button no longer works if it gets it."""
_STYLES = {Weight.PRIMARY: "primary", Weight.DANGEROUS: "danger"}
_RIGHTS = "&admin=delete_messages+pin_messages+manage_topics"
"""What the bot asks for when somebody adds it to a group."""

Rows = tuple[tuple[InlineKeyboardButton, ...], ...]


@dataclass(frozen=True, slots=True)
class Keyboard:
    rows: Rows = ()
    """All buttons, also the hidden ones. They have their whole data; only `markup` has tokens."""
    actions: frozenset[str] = frozenset()
    """The data of the buttons that only offer something to do next."""
    hidden: frozenset[str] = frozenset()
    """Those of the actions that are behind *More*."""
    more_label: str = ""

    @classmethod
    def showing(cls, markup: InlineKeyboardMarkup | None, chat: str, tokens: ButtonTokens) -> Keyboard:
        """Reads the buttons that Telegram reports for a message."""
        if markup is None:
            return cls()
        return cls(_with_data(markup.inline_keyboard, lambda sent: tokens.expanded(chat, sent)))

    @classmethod
    def of_buttons(
        cls, rows: Sequence[Sequence[Button]], chat: str, bot: str, tokens: ButtonTokens
    ) -> Keyboard:
        """Converts the buttons, and stores their tokens. Omits those with invalid data, for which Telegram
        would reject the message. `bot` is a user name."""
        shown = []
        for row in rows:
            valid = [button for button in row if button.data and button.data == sendable(button.data)]
            if len(valid) < len(row):
                log.error("a button was omitted: its data is empty or no text")
            if valid:
                shown.append(tuple(_inline_button(button, bot) for button in valid))
        keyboard = cls(tuple(shown))
        tokens.keep(chat, keyboard.visible)
        return keyboard

    @classmethod
    def of(cls, reply: Reply, chat: str, bot: str, tokens: ButtonTokens) -> Keyboard:
        """Converts the buttons of a reply. Only a reply in a private chat has actions."""
        shown = cls.of_buttons(reply.buttons, chat, bot, tokens)
        rows = action_rows(reply) if int(chat) >= 0 else []
        return cls(shown.rows, data_of(rows), folded(rows), _("More…")) if rows else shown

    @property
    def markup(self) -> InlineKeyboardMarkup | None:
        rows = _without(self.rows, self.hidden.__contains__)
        if self.hidden:
            rows += ((InlineKeyboardButton(self.more_label, callback_data=MORE),),)
        return InlineKeyboardMarkup(_with_data(rows, shortened)) if rows else None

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


def _inline_button(button: Button, bot: str) -> InlineKeyboardButton:
    label = sendable(button.label).strip() or "…"
    if button.opens is Opens.PAGE:
        return InlineKeyboardButton(label, web_app=WebAppInfo(button.data))
    if button.opens is not None:
        url = create_deep_linked_url(bot, start_code(button.data), group=button.opens is Opens.GROUP)
        return InlineKeyboardButton(label, url=f"{url}{_RIGHTS if button.opens is Opens.GROUP else ''}")
    return InlineKeyboardButton(label, callback_data=button.data, style=_STYLES.get(button.weight))


def _with_data(rows: Rows, convert: Callable[[str], str]) -> Rows:
    """Converts the data of each button. Links have none."""

    def converted(button: InlineKeyboardButton) -> InlineKeyboardButton:
        if not button.callback_data:
            return button
        data = convert(str(button.callback_data))
        if data == button.callback_data:
            return button
        return InlineKeyboardButton(button.text, callback_data=data, style=button.style)

    return tuple(tuple(map(converted, row)) for row in rows)


def _without(rows: Rows, is_removed: Callable[[str], bool]) -> Rows:
    kept = (tuple(each for each in row if not is_removed(str(each.callback_data or ""))) for row in rows)
    return tuple(filter(None, kept))
