"""The messages of chats whose service stores none itself, as a table of the bot's database.

Each message belongs to a chat and to the user for whom it was written, or to nobody if that was a visitor.
"""

import json
import sqlite3
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from math import inf
from typing import Any

from bot.client.classmates import ANYBODY
from bot.core.richtext import Style
from bot.state.group_commit import without_sync

MESSAGES_MAX = 2_000
"""For each chat. A further message replaces the oldest."""
VISITOR_MESSAGES_MAX = 100
"""The same for a chat in which nobody is signed in."""
ALL_VISITORS_MESSAGES_MAX = 20_000
IDS_PER_SECOND = 1_000_000

Json = dict[str, Any]

_VISIBLE = "adapter = ? AND chat = ? AND username IN ('', ?)"
_AMONG = "(SELECT value FROM json_each(?))"
_SHOWING_CLASSMATES = (
    "NOT json_extract(document, '$.own') AND json_array_length(document, '$.classmates') IS NOT 0"
)


@dataclass(frozen=True, slots=True)
class Message:
    id: int
    """The time of the message in microseconds since the epoch, or a little more, so that it is unique."""
    username: str
    own: bool = False
    """The user wrote it."""
    spans: list[Json] = field(default_factory=list)
    buttons: list[list[Json]] = field(default_factory=list)
    files: list[Json] = field(default_factory=list)
    """Each has `name`, `mediaType`, `size` and `picture`, and either `stored` or the `key` of a kept file."""
    document: Json | None = None
    kind: str = ""
    mark: str = ""
    request: str = ""
    reply_to: Json | None = None
    takes_reply: bool = False
    blocks: list[Json] = field(default_factory=list)
    """The same as `spans`, with its structure; empty for a text that has none."""
    opened_by: str = ""
    """The data of the button that has asked for this list or item."""
    place: Json | None = None
    task: Json | None = None
    """Set if its request began in a place of the page, and not in the conversation."""
    classmates: list[str] = field(default_factory=lambda: [ANYBODY])
    """Those whose names or words a reply may have. Earlier releases have not noted them."""
    sources: list[Json] = field(default_factory=list)
    """What it shows of the course. Each has the `cursor` of an event or the id of an `item`, the log `index`
    at which that was read, and whether `edits` outdate the message. Earlier releases have noted none."""
    proofs: list[Json] = field(default_factory=list)
    """Each has the `receipt` of a hand-in, and the lines of its `heading`."""
    is_revised: bool = False
    """It was rewritten after something had been taken back."""

    @property
    def text(self) -> str:
        return "".join(span["text"] for span in self.spans)


class History:
    """Reading methods take the user who is signed in, and return only their messages and those for
    visitors."""

    def __init__(self, database: sqlite3.Connection, adapter: str) -> None:
        self._database = database
        self._adapter = adapter

    def last_id(self) -> int:
        return int(self._database.execute("SELECT coalesce(max(id), 0) FROM message").fetchone()[0])

    def put(self, chat: str, message: Message) -> None:
        """Adds or replaces the message. It does not wait for the disk: a reply becomes durable together
        with the chat's state, and a lost notification is sent again."""
        document = {name: getattr(message, name) for name in Message.__slots__[2:]}
        kept = MESSAGES_MAX if message.username else VISITOR_MESSAGES_MAX
        rows = "FROM message WHERE adapter = :adapter AND chat = :chat AND username = :username"
        row = {"id": message.id, "adapter": self._adapter, "chat": chat, "username": message.username}
        with without_sync(self._database):
            self._database.execute(
                "REPLACE INTO message VALUES (:id, :adapter, :chat, :username, :document)",
                {**row, "document": json.dumps(document, separators=(",", ":"))},
            )
            self._database.execute(
                f"DELETE {rows} AND id <= (SELECT id {rows} ORDER BY id DESC LIMIT 1 OFFSET :kept)",
                {**row, "kept": kept},
            )

    def get(self, chat: str, username: str, message_id: int) -> Message | None:
        found = self._select(f"{_VISIBLE} AND id = ?", self._adapter, chat, username, message_id)
        return found[0] if found else None

    def get_all(self, chat: str, username: str, message_ids: Sequence[int]) -> list[Message]:
        among = f"+adapter = ? AND chat = ? AND username IN ('', ?) AND id IN {_AMONG}"
        return self._select(among, self._adapter, chat, username, json.dumps(message_ids))

    def quoting(self, chat: str, quoted: Message) -> list[Message]:
        """Returns the user's messages that answer this one."""
        answers = f"{_VISIBLE} AND id > ? AND json_extract(document, '$.reply_to.id') = ?"
        return self._select(answers, self._adapter, chat, quoted.username, quoted.id, quoted.id)

    def before(self, chat: str, username: str, message_id: int, count: int) -> list[Message]:
        """The latest messages before this one, the oldest first."""
        latest = f"{_VISIBLE} AND id < ? ORDER BY id DESC LIMIT ?"
        return self._select(latest, self._adapter, chat, username, message_id, count)[::-1]

    def exported(self, usernames: Sequence[str]) -> list[dict[str, object]]:
        """A message with sources has no text, because they may have been taken back since its last check."""
        return [
            {
                "time": datetime.fromtimestamp(each.id // IDS_PER_SECOND, UTC).isoformat(),
                "from": "you" if each.own else "bot",
                "text": "" if each.sources else each.text,
                "files": [] if each.sources else [file["name"] for file in each.files],
            }
            for each in self._select(f"username IN {_AMONG} ORDER BY id", json.dumps(usernames))
        ]

    def move(self, usernames: Sequence[str], chat: str, moved_to: str, username: str) -> None:
        """Gives the messages that these users have in `chat` to the user in the chat `moved_to`. A
        notification that is there already is dropped."""
        if chat != moved_to:
            self._database.execute(
                f"DELETE FROM message WHERE adapter = ? AND chat = ? AND username IN {_AMONG}"  # noqa: S608
                " AND json_extract(document, '$.kind') = 'notification'"
                " AND document IN (SELECT document FROM message WHERE adapter = ? AND chat = ?)",
                (self._adapter, chat, json.dumps(usernames), self._adapter, moved_to),
            )
        self._database.execute(
            f"UPDATE message SET chat = ?, username = ? WHERE adapter = ? AND chat = ? AND username IN {_AMONG}",  # noqa: E501, S608
            (moved_to, username, self._adapter, chat, json.dumps(usernames)),
        )

    def chats_of(self, usernames: Sequence[str]) -> list[str]:
        query = f"SELECT DISTINCT chat FROM message WHERE username IN {_AMONG} AND +adapter = ?"  # noqa: S608
        return [chat for (chat,) in self._database.execute(query, (json.dumps(usernames), self._adapter))]

    def delete(self, message_id: int) -> None:
        """Like `put`, it does not wait for the disk."""
        with without_sync(self._database):
            self._database.execute("DELETE FROM message WHERE id = ?", (message_id,))

    def forget_visitor(self, chat: str, before_id: int) -> None:
        statement = f"DELETE FROM message WHERE {_VISIBLE} AND id < ?"  # noqa: S608
        self._database.execute(statement, (self._adapter, chat, "", before_id))

    def forget_before(self, seconds: float) -> None:
        """Deletes the messages from before this time since the epoch."""
        self._database.execute("DELETE FROM message WHERE id < ?", (int(seconds * IDS_PER_SECOND),))

    def forget_surplus_of_visitors(self) -> None:
        rows = "FROM message WHERE username = ''"
        oldest_kept = f"SELECT id {rows} ORDER BY id DESC LIMIT 1 OFFSET ?"
        self._database.execute(f"DELETE {rows} AND id <= ({oldest_kept})", (ALL_VISITORS_MESSAGES_MAX,))

    def keep_only(self, usernames: Collection[str], before_seconds: float) -> None:
        """Deletes the messages of everybody else from before this time, of all adapters."""
        statement = f"DELETE FROM message WHERE id < ? AND username NOT IN {_AMONG}"  # noqa: S608
        self._database.execute(statement, (int(before_seconds * IDS_PER_SECOND), json.dumps(list(usernames))))

    def classmates(self) -> set[str]:
        """The user names that messages have noted, of all adapters."""
        query = "SELECT DISTINCT value FROM message, json_each(document, '$.classmates')"
        return {name for (name,) in self._database.execute(query)} - {ANYBODY}

    def forget_classmates(self, remaining: Mapping[str, float], before_seconds: float) -> set[str]:
        """Deletes the replies from before this time that may show somebody who does not remain, and their
        quotes in other messages, of all adapters. Only the receipt of a hand-in is left. `remaining` says
        since when each user name has had its owner. Returns the keys of the deleted kept files."""
        query = f"SELECT id, username, document FROM message WHERE id < ? AND {_SHOWING_CLASSMATES}"  # noqa: S608
        keys: set[str] = set()
        receipts: dict[int, Json | None] = {}
        for number, username, document in self._database.execute(query, (before_seconds * IDS_PER_SECOND,)):
            message = Message(number, username, **json.loads(document))
            if any(remaining.get(name, inf) * IDS_PER_SECOND > number for name in message.classmates):
                keys.update(file["key"] for file in message.files if file.get("key"))
                text = _text_of(message.proofs)
                spans = [{"text": text, "style": Style.PLAIN.value, "detail": ""}]
                left = {"own": False, "spans": spans, "kind": message.kind, "classmates": []}
                receipts[number] = left if text else None
        self._database.execute(
            "UPDATE message SET document = json_set(document, '$.reply_to', NULL)"  # noqa: S608
            f" WHERE json_extract(document, '$.reply_to.id') IN {_AMONG}",
            (json.dumps(list(receipts)),),
        )
        for number, receipt in receipts.items():
            if receipt:
                self._database.execute(
                    "UPDATE message SET document = ? WHERE id = ?", (json.dumps(receipt), number)
                )
            else:
                self._database.execute("DELETE FROM message WHERE id = ?", (number,))
        return keys

    def _select(self, condition: str, *values: object) -> list[Message]:
        rows = self._database.execute(f"SELECT id, username, document FROM message WHERE {condition}", values)  # noqa: S608
        return [Message(number, username, **json.loads(document)) for number, username, document in rows]


def _text_of(proofs: Sequence[Json]) -> str:
    lines: list[str] = []
    for proof in proofs:
        lines += [*proof["heading"], proof["receipt"]]
    return "\n".join(lines)
