"""A chat's state as the JSON document in bot.db.

A field that the document lacks gets its default, and a key that names no field is ignored. Any other change
of a stored class needs a step in bot.state.migrations.
"""

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from bot.core.chat_state import (
    Batch,
    Change,
    ChatState,
    Dialog,
    LaterRequest,
    NameQuestion,
    Practice,
    Prompt,
    Replaced,
    Session,
    Settings,
    Shown,
    StoredDraft,
    TextPart,
    Timing,
)
from bot.core.messages import FileRef, Role
from protos.shared.text_caches import text_cache

NESTED: Final[Mapping[type, Mapping[str, type]]] = {
    ChatState: {
        "dialog": Dialog,
        "waiting": Dialog,
        "drafts": Dialog,
        "stored_drafts": StoredDraft,
        "repeatable": Dialog,
        "later": LaterRequest,
        "changes": Change,
        "settings": Settings,
        "practice": Practice,
        "prompts": Prompt,
    },
    Dialog: {
        "files": FileRef,
        "texts": TextPart,
        "unclear": NameQuestion,
        "shown": Shown,
        "timing": Timing,
        "batch": Batch,
        "replaces": Replaced,
    },
    Replaced: {"change": Change},
    Batch: {"checked": Dialog},
}
"""The fields that hold a dataclass, or a tuple of them."""
_OF_SESSION: Final = ("administers", "assistant", "permissions")
"""The token, the username and the role have columns of their own."""


def document_of(state: ChatState) -> str:
    document = _fields_of(state)
    if session := document.pop("session"):
        document |= {name: getattr(session, name) for name in _OF_SESSION}
    return json.dumps(document, default=_fields_of)


@text_cache(1_024)
def read_state(token: str, username: str, role: str, document: str) -> ChatState:
    """It is cached, because a chat's state is read about ten times for each change."""
    stored = json.loads(document)
    session = _session(token, username, role, stored) if token else None
    state: ChatState = _value(stored, ChatState)
    return replace(state, session=session)


@text_cache(2_048)
def read_session(token: str, username: str, role: str, document: str) -> Session:
    """It is cached, because all sessions are read every few seconds."""
    return _session(token, username, role, json.loads(document))


def _session(token: str, username: str, role: str, stored: dict[str, Any]) -> Session:
    roles = {name: _value(stored[name], None) for name in _OF_SESSION if name in stored}
    return Session(token, username, Role(role), **roles)


def _fields_of(value: Any) -> dict[str, Any]:
    """The fields of a dataclass. `asdict` copies every value, which takes several times as long."""
    return {name: getattr(value, name) for name in value.__dataclass_fields__}


def _value(stored: Any, kind: Any) -> Any:
    """Makes tuples of lists, and an instance of the dataclass `kind`, if there is one, of each object."""
    if isinstance(stored, list):
        return tuple(_value(each, kind) for each in stored)
    if kind is None or stored is None:
        return stored
    nested, names = NESTED.get(kind, {}), stored.keys() & kind.__dataclass_fields__
    return kind(**{name: _value(stored[name], nested.get(name)) for name in names})
