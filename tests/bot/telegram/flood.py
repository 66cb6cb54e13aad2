"""Telegram's limits on how fast a bot speaks.

The rates, and that short bursts may be allowed in one chat, are from Telegram's FAQ for bots, as quoted by
others. The rest is assumed: the size of a burst; that any second counts; that replies and edited texts count
as messages; and that "typing", reactions, menus, removed buttons and answers to presses do not.
"""

import time
from collections import defaultdict, deque
from math import ceil

from tests.bot.telegram.protocol import flood

EVERYWHERE_MAX = 30
EVERYWHERE_SECONDS = 1.0
CHAT_AT_ONCE = 20
GROUP_MAX = 20
GROUP_SECONDS = 60.0


class FloodControl:
    """No more than thirty messages in any second; in one chat a few at once, then one a second; in a group
    twenty in any minute."""

    def __init__(self) -> None:
        self.violations = 0
        self.most_in_a_second = 0
        self._said: deque[float] = deque()
        self._levels: dict[int, tuple[float, float]] = defaultdict(lambda: (0.0, 0.0))
        """How full each private chat's bucket was, and when."""
        self._groups: dict[int, deque[float]] = defaultdict(deque)

    def admit(self, chat: int, messages: int) -> None:
        """Raises Refusal."""
        now = time.monotonic()
        while self._said and self._said[0] <= now - EVERYWHERE_SECONDS:
            self._said.popleft()
        if len(self._said) + messages > EVERYWHERE_MAX:
            self._refuse(1)
        if chat > 0:
            self._admit_in_private(chat, messages, now)
        else:
            self._admit_in_group(chat, messages, now)
        self._said.extend([now] * messages)
        self.most_in_a_second = max(self.most_in_a_second, len(self._said))

    def _admit_in_private(self, chat: int, messages: int, now: float) -> None:
        level, at = self._levels[chat]
        level = max(0.0, level - (now - at))
        # Half a message of grace, for two clocks that do not tick together.
        if level + messages > CHAT_AT_ONCE + 0.5:
            self._refuse(ceil(level + messages - CHAT_AT_ONCE))
        self._levels[chat] = (level + messages, now)

    def _admit_in_group(self, chat: int, messages: int, now: float) -> None:
        said = self._groups[chat]
        while said and said[0] <= now - GROUP_SECONDS:
            said.popleft()
        if len(said) + messages > GROUP_MAX:
            self._refuse(ceil(said[0] + GROUP_SECONDS - now))
        said.extend([now] * messages)

    def _refuse(self, seconds: int) -> None:
        self.violations += 1
        raise flood(seconds)
