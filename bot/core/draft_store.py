"""The interface by which the core stores drafts in the nodes. `bot.state.attempts` implements it."""

from typing import Protocol

from bot.core.chat_state import (
    ChatState,
)
from bot.core.messages import (
    Incoming,
)


class Attempts(Protocol):
    """Keeps a chat's drafts in the nodes. All methods but `run` are called in the chat's turn."""

    async def run(self) -> None:
        """Repeats the calls that have failed, until it is cancelled."""
        ...

    async def before(self, incoming: Incoming) -> None:
        """Refreshes the chat's drafts, if the message can concern them."""
        ...

    async def save(self, chat: str, state: ChatState) -> tuple[ChatState, bool]:
        """Returns the new state, and whether the nodes have every part of the user's drafts."""
        ...

    async def after(self, chat: str) -> None:
        """Sends the changes that no reply had to wait for."""
        ...

    async def refresh(self, chat: str) -> None:
        """Sends the chat's changes, and gives it the drafts as the nodes have them."""
        ...

    async def with_others(self, chat: str, state: ChatState) -> ChatState:
        """Adds the user's drafts that the chat lacks, as many as leave room for a new one."""
        ...
