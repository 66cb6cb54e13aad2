"""The chat of a rehearsal."""

from typing import Any, Self

from bot.core.call_options import Caller, CallOptions
from bot.core.previews.rehearsal import EndOfRehearsal

_READING = frozenset(
    {"lms", "client", "calendar", "registry", "incoming", "request_id", "settings", "ways", "expected"}
    | {"token", "username", "role", "roles", "signed_in", "began_plainly", "has_history"}
    | {"hides_names", "streams_files", "options"}
)


class ReadOnlyChat(Caller):
    """Lets a command read the chat. Any other use ends the rehearsal."""

    _chat: Any

    def __init__(self, chat: object) -> None:
        vars(self)["_chat"] = chat

    def with_options(self, options: CallOptions) -> Self:
        return type(self)(self._chat.with_options(options))

    def __getattr__(self, name: str) -> Any:
        if name not in _READING:
            raise EndOfRehearsal
        return getattr(self._chat, name)

    def __setattr__(self, name: str, value: object) -> None:
        raise EndOfRehearsal
