"""A part of an overview, between two reads."""

from collections.abc import Awaitable, Callable


class Kept[T]:
    def __init__(self) -> None:
        self.value: T | None = None
        self._changes = 0

    async def get(self, read: Callable[[], Awaitable[T]]) -> T:
        if self.value is not None:
            return self.value
        changes = self._changes
        value = await read()
        if changes == self._changes:  # otherwise the read may be older than the change
            self.value = value
        return value

    def change(self, changed: Callable[[T], T | None]) -> None:
        """`changed` returns None if the part has to be read again."""
        self._changes += 1
        self.value = None if self.value is None else changed(self.value)

    def forget(self) -> None:
        self.change(lambda value: None)
