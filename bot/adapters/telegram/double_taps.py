"""Recognizes the second half of a double tap, which lands on a button of the reply to the first half."""

import time
from math import inf

from cachetools import LRUCache

from bot.adapters.telegram.pressed_button import PressedButton
from bot.adapters.telegram.shown_messages import ShownMessages

DOUBLE_TAP_SECONDS = 0.7
"""Between the arrivals of the two presses, which Telegram can delay by different times."""
PEOPLE_MAX = 4_000


class DoubleTaps:
    def __init__(self, shown: ShownMessages) -> None:
        self._shown = shown
        self._last_press = LRUCache[tuple[int, str], float](PEOPLE_MAX)

    def ignores(self, pressed: PressedButton) -> bool:
        """Whether the button has appeared since the same person's press a moment ago. Presses that arrive
        together after an outage all count, because their buttons are older."""
        now, person = time.monotonic(), (pressed.user, pressed.chat)
        appeared = self._shown.appeared_at(pressed.chat, pressed.message, pressed.data)
        if now - DOUBLE_TAP_SECONDS < self._last_press.get(person, -inf) < appeared:
            return True
        self._last_press[person] = now
        return False
