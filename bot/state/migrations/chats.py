"""Converts the documents of chats for version 13.

Earlier releases rewrote a document only when its chat was used, and copied a card's prepared input unread.
So a file of any version can have the forms of all releases before it.
"""

import json
import sqlite3
from typing import Any, Final

type Json = dict[str, Any]

_PREPARED: Final = "basis"
_FEEDBACK_VALUES: Final = 5
"""Earlier cards of /importfeedback lack the last one, the assignments."""
_GROUPS: Final = {
    "shown": ("card", "below", "pushed_at", "waited", "refusals", "reminded", "resumed_card", "form"),
    "timing": ("first_sent", "made_at", "pressed_at", "refused", "sent", "typed"),
}
"""Up to 0.6.0, these were fields of the dialog itself."""


def convert_chats(database: sqlite3.Connection) -> None:
    for adapter, chat, state in database.execute("SELECT adapter, chat, state FROM chat").fetchall():
        database.execute(
            "UPDATE chat SET state = ? WHERE adapter = ? AND chat = ?",
            (json.dumps(_chat(json.loads(state))), adapter, chat),
        )


def _chat(chat: Json) -> Json:
    chat["dialog"] = chat.pop("dialogue", None)
    for name in ("dialog", "waiting"):
        chat[name] = _dialog(chat[name]) if chat.get(name) else None
    for name in ("drafts", "repeatable"):
        chat[name] = [each for each in map(_dialog, chat.get(name, ())) if each]
    return chat


def _dialog(dialog: Json) -> Json | None:
    """Returns None to close the dialog. That never happens to a draft of work."""
    for group, names in _GROUPS.items():
        dialog.setdefault(group, {name: dialog.pop(name) for name in names if name in dialog})
    if _cannot_be_confirmed(dialog):
        return None
    if prepared := dialog["words"].get(_PREPARED):
        dialog["words"][_PREPARED] = _prepared(dialog["command"], prepared)
    return dialog


def _cannot_be_confirmed(dialog: Json) -> bool:
    """Whether its card has stored too little to send the request that it showed."""
    prepared = dialog["words"].get(_PREPARED)
    if dialog["command"] == "copyassignment":
        return not (prepared or dialog["asking"])
    if dialog["command"] == "importfeedback" and prepared:
        return len(_values_in(prepared)) != _FEEDBACK_VALUES
    return False


def _prepared(command: str, prepared: str) -> str:
    if command == "submit":  # the title followed a line that nothing reads
        return prepared.partition("\n")[2]
    if command in {"approve", "importgrades"}:
        match command, _values_in(prepared):
            case "approve", [approvals, take_over]:  # without `bring_back`
                return json.dumps([approvals, take_over, False])
            case "importgrades", [str(due), [[str(), int()], *_] as columns]:  # new columns without groups
                return json.dumps([due, [[*each, ""] for each in columns]])
    return prepared


def _values_in(prepared: str) -> list[Any]:
    """Returns none if the input is no JSON array."""
    try:
        values = json.loads(prepared)
    except ValueError:
        return []
    return values if isinstance(values, list) else []
