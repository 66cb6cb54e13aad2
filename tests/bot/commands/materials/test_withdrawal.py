"""/withdrawmaterial while nodes are upgraded. A transcript has the rest."""

from collections.abc import Awaitable, Callable

import pytest

from tests.bot.commands.chatting import Chat

pytestmark = pytest.mark.slow

Chats = Callable[[str], Awaitable[Chat]]
