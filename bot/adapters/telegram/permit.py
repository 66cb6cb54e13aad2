"""Whether this bot may act, or another one with the same token."""

from typing import Protocol


class Permit(Protocol):
    """Asked right before each request, each update that is stored, and each that is handled: the process may
    have been paused."""

    @property
    def is_held(self) -> bool: ...

    async def until_held(self) -> bool:
        """Returns False if another bot has taken over."""
        ...


class _Always:
    is_held = True

    async def until_held(self) -> bool:
        return True


ALWAYS: Permit = _Always()
