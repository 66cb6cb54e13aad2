"""The bot's state in one SQLite file with mode 0600, because it contains session tokens.

Each chat is one row, with its state as a JSON document (bot.state.chat_documents). The position in the
event stream has a table of its own, because the notifier writes it. The cluster has a copy of sessions,
settings and positions (bot.state.standby).
"""

import copy
import json
import os
import sqlite3
import time
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path
from shutil import copytree, disk_usage, rmtree
from tempfile import mkdtemp
from typing import Any

from bot.core.chat_state import NEXT_MESSAGE, ChatState, Session
from bot.core.files.converted_files import ConvertedFiles
from bot.core.messages import Button, Reply, Role, Unfinished
from bot.core.richtext import Span, Style, Text
from bot.state.chat_documents import document_of, read_session, read_state
from bot.state.group_commit import GroupCommit, without_sync
from bot.state.history import History
from bot.state.kept_files import KeptFiles
from bot.state.migrations import migrate
from bot.state.private_files import make_private
from protos.lms_pb2 import Problem
from protos.shared.text_caches import clear_text_caches

REPLIES_KEPT_MAX = 200
"""For each chat."""
UNFINISHED_KEPT_MAX = 100
"""For each chat."""
TOPICS_KEPT_MAX = 1_000
"""For each group."""
LONG_BUTTONS_KEPT_MAX = 500
"""For each chat."""
LONG_BUTTON_SECONDS = 30 * 24 * 3600
FILES_KEPT_MAX = 2_000
FILES_FOLDER = "files"
PAGES_FOLDER = "pages"
"""Beside the database."""
ASIDE_PREFIX = "before-restore-"
"""Of the folders beside the database with its earlier content."""
FREE_BYTES_MIN = 1024 * 1024
"""With less free space, the disk counts as full. SQLite's errors do not always say so."""
_DISK_ERRORS = frozenset(
    {sqlite3.SQLITE_FULL, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_CANTOPEN}
)


class StoreUnreadable(Exception):
    """The file has an unknown schema, or is not a database."""


class StoreFailed(OSError):
    """The disk refuses to read or write the file. The message says what to do."""


class DiskFull(StoreFailed):
    def __init__(self, path: Path) -> None:
        super().__init__(f"{path}: the disk is full. Free some space, then start the bot again.")


class _Connection(sqlite3.Connection):
    """Raises StoreFailed instead of the errors of the disk."""

    path: Path

    def execute(self, sql: str, parameters: Any = (), /) -> sqlite3.Cursor:
        try:
            return super().execute(sql, parameters)
        except sqlite3.OperationalError as error:
            if self.in_transaction:
                super().execute("ROLLBACK")
            if error.sqlite_errorcode & 0xFF not in _DISK_ERRORS:
                raise
            if error.sqlite_errorcode == sqlite3.SQLITE_FULL:
                raise DiskFull(self.path) from error
            self.require_room()
            advice = "Check the disk and the permissions of the folder, then start the bot again."
            raise StoreFailed(f"{self.path}: {error}. {advice}") from error

    def require_room(self) -> None:
        """Raises DiskFull."""
        if disk_usage(self.path.parent).free < FREE_BYTES_MIN:
            raise DiskFull(self.path)


@dataclass(frozen=True, slots=True)
class Notified:
    """The events for which a user was notified."""

    cursor: str = ""
    """All events up to this cursor were sent. Empty before the first one."""
    ahead: frozenset[str] = frozenset()
    """The cursors of later events that were sent out of order."""


class BotStore:
    """The ChatStore of one adapter, and the state of its notifications.

    Every change is durable when its call or its `transaction` returns, unless that says otherwise. Use it
    from the thread of the event loop only.
    """

    def __init__(self, path: Path, adapter: str) -> None:
        """Raises StoreUnreadable, and OSError, which includes StoreFailed."""
        self.adapter = adapter
        self.on_change: Callable[[str, ChatState | None], None] = lambda chat, state: None
        """Called with a chat whose state or position has changed, and with the state if that has."""
        make_private(path)
        self.database = sqlite3.connect(path, isolation_level=None, factory=_Connection)
        """Adapters use it for tables of their own."""
        self.database.path = path
        self._group_commit = GroupCommit(path)
        self.history = History(self.database, adapter)
        self.files = KeptFiles(self.database, adapter, path.with_name(FILES_FOLDER))
        self.converted = ConvertedFiles(path.with_name(PAGES_FOLDER))
        try:
            self._prepare()
        except StoreFailed:
            self.database.close()
            raise
        except sqlite3.DatabaseError as error:
            self.database.close()
            raise StoreUnreadable(f"{path}: {error}") from None

    def _prepare(self) -> None:
        self.database.execute("PRAGMA journal_mode=WAL")
        self.database.execute("PRAGMA synchronous=FULL")
        self.database.execute("PRAGMA fullfsync=ON")  # macOS needs it to flush the drive's cache
        self.database.execute("PRAGMA busy_timeout=60000")  # another bot may be finishing an erasure
        migrate(self.database, self.transaction)

    def close(self) -> None:
        self._group_commit.close()
        self.database.close()

    @property
    def name(self) -> str:
        """Random, for each file."""
        return str(self.database.execute("SELECT name FROM identity").fetchone()[0])

    @contextmanager
    def transaction(self, *, syncs: bool = True) -> Iterator[None]:
        """The changes in the block are stored together or not at all, with one wait for the disk. Without
        `syncs`, they are durable only after `sync`. It can be nested, and must not await anything."""
        if self.database.in_transaction:
            yield
            return
        with nullcontext() if syncs else without_sync(self.database):
            self.database.execute("BEGIN IMMEDIATE")
            try:
                yield
            except BaseException:
                self.database.rollback()
                raise
            self.database.execute("COMMIT")

    async def sync(self) -> None:
        """Returns when all changes so far are durable. Other chats go on meanwhile. Raises OSError."""
        await self._group_commit.sync()

    # --- rows of this adapter; the names of tables and columns never come from users ---

    def _rows(self, table: str, columns: str, rest: str = "", **key: str) -> sqlite3.Cursor:
        query = f"SELECT {columns} FROM {table} WHERE {_matching(*key)} {rest}"  # noqa: S608
        return self.database.execute(query, {"adapter": self.adapter, **key})

    def _row(self, table: str, columns: str, **key: str) -> Any:
        return self._rows(table, columns, **key).fetchone()

    def _text(self, table: str, column: str, **key: str) -> str:
        """Empty if there is no such row."""
        row = self._row(table, column, **key)
        return str(row[0]) if row else ""

    def _put(self, table: str, **row: object) -> None:
        statement = f"REPLACE INTO {table} (adapter, {', '.join(row)}) VALUES (?{', ?' * len(row)})"  # noqa: S608
        self.database.execute(statement, (self.adapter, *row.values()))

    def _delete(self, table: str, **key: str) -> None:
        statement = f"DELETE FROM {table} WHERE {_matching(*key)}"  # noqa: S608
        self.database.execute(statement, {"adapter": self.adapter, **key})

    def _delete_oldest(self, table: str, kept_max: int, **key: str) -> None:
        rows = f"FROM {table} WHERE {_matching(*key)}"
        self.database.execute(
            f"DELETE {rows} AND number <= (SELECT number {rows} ORDER BY number DESC LIMIT 1 OFFSET :kept)",
            {"adapter": self.adapter, "kept": kept_max, **key},
        )

    # --- chats ---

    def load(self, chat: str) -> ChatState:
        row = self._row("chat", "token, username, role, state", chat=chat)
        return ChatState() if row is None else read_state(*row)

    def username(self, chat: str) -> str:
        """The user who is signed in; empty if nobody is."""
        return self._text("chat", "username", chat=chat)

    def save(self, chat: str, state: ChatState) -> None:
        session = state.session or Session("", "", Role.ANYONE)
        user = {"token": session.token, "username": session.username, "role": session.role.value}
        self._put("chat", chat=chat, state=document_of(state), **user)
        self.on_change(chat, state)

    def sessions(self) -> Iterator[tuple[str, Session]]:
        """All signed-in chats."""
        rows = self._rows("chat", "chat, token, username, role, state", "AND token != '' ORDER BY chat")
        for chat, *row in rows.fetchall():
            yield chat, read_session(*row)

    def unended_sessions(self) -> set[str]:
        """Returns the tokens of the sign-outs that the nodes have not confirmed."""
        return {token for (token,) in self._rows("unended_session", "token")}

    def keep_unended_session(self, token: str) -> None:
        self._put("unended_session", token=token)

    def forget_unended_session(self, token: str) -> None:
        self._delete("unended_session", token=token)

    def join_tokens(self, only: str = "") -> list[tuple[str, str, bool]]:
        """The chats that wait for approval, each with its token, and whether it is signed in by now. `only`:
        no other chat than this."""
        joining = "json_extract(state, '$.join_token')"
        key = {"chat": only} if only else {}
        table = "chat" if only else "chat INDEXED BY chat_joining"  # SQLite would parse every state
        return self._rows(table, f"chat, {joining}, token != ''", f"AND {joining} != ''", **key).fetchall()

    # --- messages ---

    def on_reply(self, chat: str, message: str) -> str:
        return self._text("on_reply", "begun", chat=chat, message=message)

    def keep_on_reply(self, chat: str, message: str, command: str) -> None:
        with self.transaction():
            self._put("on_reply", chat=chat, message=message, begun=command)
            self._delete_oldest("on_reply", REPLIES_KEPT_MAX, chat=chat)

    def unfinished(self, chat: str) -> list[tuple[tuple[str, ...], Reply]]:
        rows = self._rows("unfinished", "messages, reply", "ORDER BY number", chat=chat)
        return [(tuple(json.loads(messages)), _unfinished(json.loads(reply))) for messages, reply in rows]

    def keep_unfinished(self, chat: str, messages: Sequence[str], reply: Reply) -> None:
        if reply.unfinished is None:
            return
        document = {
            "text": _spans(reply.text),
            "buttons": [[(each.label, each.data) for each in row] for row in reply.buttons],
            "item": reply.unfinished.item,
            "part": _spans(reply.unfinished.text),
            "commands": [place for place, span in enumerate(reply.text.spans) if span.is_command],
            "is_notification": reply.is_notification,
        }
        with self.transaction():
            self.database.execute(
                "INSERT OR REPLACE INTO unfinished (adapter, chat, username, messages, reply)"
                " SELECT adapter, chat, username, ?, ? FROM chat WHERE adapter = ? AND chat = ?",
                (json.dumps(messages), json.dumps(document), self.adapter, chat),
            )
            self._delete_oldest("unfinished", UNFINISHED_KEPT_MAX, chat=chat)

    def forget_unfinished(self, chat: str, messages: Sequence[str]) -> None:
        self._delete("unfinished", chat=chat, messages=json.dumps(messages))

    def is_saved(self, chat: str, message: str) -> bool:
        return self._row("saved", "1", chat=chat, message=message) is not None

    def keep_saved(self, chat: str, messages: Sequence[str]) -> None:
        with self.transaction():
            for message in messages:
                self._put("saved", chat=chat, message=message)
            self._delete_oldest("saved", REPLIES_KEPT_MAX, chat=chat)

    def history_of(self, usernames: Sequence[str]) -> list[dict[str, object]]:
        return self.history.exported(usernames)

    def files_in_use(self, chats: Iterable[str]) -> set[str]:
        """The handles of the files that dialogs and drafts of these chats still need."""
        states = (self.load(chat) for chat in chats)
        return {file.handle for state in states for dialog in state.dialogs for file in dialog.files}

    # --- buttons whose data is too long for the chat service ---

    def long_button(self, chat: str, token: str) -> str:
        """Returns the data for which the token stands in this chat, or nothing."""
        row = self._row("long_button", "data, expires_at", chat=chat, token=token)
        if row is None:
            return ""
        data, expires_at = row
        return str(data) if time.time() < expires_at else ""

    def keep_long_buttons(self, chat: str, data_by_token: Mapping[str, str]) -> None:
        """Stores or renews the tokens, and deletes old ones. It does not wait for the disk: after a power
        cut, a button only says that it no longer works."""
        now = time.time()
        expires_at = now + LONG_BUTTON_SECONDS
        with self.transaction(syncs=False):
            for token, data in data_by_token.items():
                self._put("long_button", chat=chat, token=token, data=data, expires_at=expires_at)
            self._delete_oldest("long_button", LONG_BUTTONS_KEPT_MAX, chat=chat)
            self.database.execute("DELETE FROM long_button WHERE expires_at <= ?", (now,))

    # --- files that were sent ---

    def sent_file(self, key: str) -> str:
        """The chat service's id of a file that was sent before; empty if there is none."""
        return self._text("sent_file", "file_id", key=key)

    def keep_sent_file(self, key: str, file_id: str) -> None:
        """Only the latest files are kept."""
        with self.transaction():
            self._put("sent_file", key=key, file_id=file_id)
            self._delete_oldest("sent_file", FILES_KEPT_MAX)

    def forget_sent_file(self, key: str) -> None:
        self._delete("sent_file", key=key)

    # --- groups ---

    def topic(self, chat: str, topic_id: str) -> int | None:
        """The chat service's id of a Topic in a group; None before it is created."""
        row = self._row("topic", "thread", chat=chat, id=topic_id)
        return row[0] if row else None

    def keep_topic(self, chat: str, topic_id: str, thread: int) -> None:
        with self.transaction():
            self._put("topic", chat=chat, id=topic_id, thread=thread)
            self._delete_oldest("topic", TOPICS_KEPT_MAX, chat=chat)

    def move(self, chat: str, moved_to: str) -> None:
        self._move(("chat", "on_reply", "told", "topic", "long_button"), chat, moved_to)
        self.on_change(moved_to, None)

    def move_attachments(self, chat: str, moved_to: str) -> None:
        """Moves what belongs to the messages of a history: commands for replies, and files."""
        self._delete("on_reply", chat=chat, message=NEXT_MESSAGE)
        self._move(("on_reply", "unfinished", "kept_file"), chat, moved_to)

    def _move(self, tables: Iterable[str], chat: str, moved_to: str) -> None:
        with self.transaction():
            for table in tables:
                self.database.execute(
                    f"UPDATE OR REPLACE {table} SET chat = ? WHERE adapter = ? AND chat = ?",  # noqa: S608
                    (moved_to, self.adapter, chat),
                )

    # --- notifications ---

    def overview_sent(self, chat: str) -> str:
        """The last week whose overview was sent, as the date of its Monday; empty if none was."""
        return self._text("overview", "week", chat=chat)

    def keep_overview_sent(self, chat: str, week: str) -> None:
        self._put("overview", chat=chat, week=week)

    def alerts(self, chat: str) -> list[Problem]:
        """The problems of the cluster whose beginning was sent to the chat, and whose end was not."""
        rows = self._rows("alert", "problem", "ORDER BY rowid", chat=chat)
        return [Problem.FromString(problem) for (problem,) in rows]

    def save_alerts(self, chat: str, problems: Iterable[Problem]) -> None:
        with self.transaction():
            self._delete("alert", chat=chat)
            for problem in problems:
                self._put("alert", chat=chat, problem=problem.SerializeToString())

    def notified(self, chat: str, username: str) -> Notified:
        row = self._row("told", "cursor, ahead", chat=chat, username=username)
        return Notified(row[0], frozenset(json.loads(row[1]))) if row else Notified()

    def first_position(self, chat: str, session: Session) -> Notified:
        """Where the session's notifications begin, or go on."""
        known = (self.notified(chat, name) for name in (session.username, *session.former_usernames))
        return next((each for each in known if each.cursor), Notified(session.since))

    def save_notified(self, chat: str, username: str, notified: Notified) -> None:
        self._put(
            "told",
            chat=chat,
            username=username,
            cursor=notified.cursor,
            ahead=json.dumps(sorted(notified.ahead)),
        )
        self.on_change(chat, None)

    def forget_notified(self, chat: str, username: str) -> None:
        self._delete("told", chat=chat, username=username)

    # --- time limits ---

    def writing_chats(self) -> list[tuple[str, float]]:
        """The chats that have shown a timed attempt, each with the last time at which the bot was running."""
        return list(self._rows("writing", "chat, served_at"))

    def mark_writing_chats(self, new: Mapping[str, float], now: float) -> None:
        """`new` has further chats, each with the time until which it is kept."""
        if chats := dict(self._rows("writing", "chat, until")) | dict(new):
            with self.transaction(syncs=False):
                self._delete("writing")
                for chat, until in chats.items():
                    if now < until:
                        self._put("writing", chat=chat, until=until, served_at=now)

    # --- the lease ---

    def lease(self) -> tuple[bytes, bool]:
        """The holder that has last acted with this store, and whether it knew of another bot."""
        row = self._row("lease", "holder, knows_another")
        return (row[0], bool(row[1])) if row else (b"", False)

    def save_lease(self, holder: bytes, knows_another: bool) -> None:
        self._put("lease", holder=holder, knows_another=knows_another)

    # --- restored backups ---

    def cluster_numbers(self) -> set[str]:
        """Those of all clusters that the adapter has used."""
        return {number for (number,) in self._rows("cluster_number", "number")}

    def keep_cluster_numbers(self, numbers: Iterable[str]) -> None:
        for number in set(numbers) - self.cluster_numbers():
            self._put("cluster_number", number=number)

    def replaced_clusters(self, address: str) -> dict[str, str]:
        """The proofs of the recoveries that any adapter with this node has seen, by the replaced number."""
        query = "SELECT number, proof FROM replaced_cluster WHERE address = ?"
        return dict(self.database.execute(query, (address,)))

    def keep_replaced_clusters(self, address: str, proofs: Mapping[str, str]) -> None:
        for number in proofs.keys() - self.replaced_clusters(address).keys():
            self.database.execute(
                "INSERT INTO replaced_cluster VALUES (?, ?, ?)", (address, number, proofs[number])
            )

    def set_aside(self, earlier: Iterable[tuple[str, Session]] = ()) -> Path:
        """Moves the adapter's rows and files into a new folder, and returns that. Other adapters may be
        using the file. Browsers stay as visitors, so that they can be told. `earlier` are sessions whose end
        a chat may have noticed already. Raises OSError."""
        path = self.database.path
        aside = Path(mkdtemp(prefix=ASIDE_PREFIX, dir=path.parent))
        try:
            make_private(aside / path.name)
            self.database.execute("VACUUM INTO ?", (str(aside / path.name),))
            if self._row("kept_file", "1") and (files := path.with_name(FILES_FOLDER)).exists():
                copytree(files, aside / FILES_FOLDER, copy_function=os.link)
        except OSError:
            rmtree(aside)
            raise
        with self.transaction():
            # A browser that has noticed the end of its session has moved its drafts out of its chat.
            authors = {draft.username for chat in self.chats() for draft in self.load(chat).drafts}
            to_tell = {
                chat: _after_restore(self.load(chat), session, authors)
                for chat, session in (*earlier, *self.sessions())
            }
            for table in self._tables_with("adapter") - {"cluster_number", "browser"}:
                self._delete(table)
            self.database.execute("UPDATE browser SET username = '' WHERE adapter = ?", (self.adapter,))
            for chat, state in to_tell.items():
                self.save(chat, state)
        self.files.remove_forgotten()
        return aside

    # --- erasures ---

    def keep_download(self, chat: str, path: Path) -> None:
        """A file was saved on this machine for the user of the chat."""
        self.database.execute(
            "INSERT OR REPLACE INTO download (path, adapter, chat, username)"
            " SELECT ?, adapter, chat, username FROM chat WHERE adapter = ? AND chat = ?",
            (str(path.absolute()), self.adapter, chat),
        )

    def downloads_of(self, usernames: Container[str]) -> list[Path]:
        rows = self.database.execute("SELECT path, username FROM download")
        return [Path(path) for path, username in rows if username in usernames]

    def of_all_adapters(self) -> Iterator[BotStore]:
        """A store for each adapter that has chats. They share this store's connection."""
        for (adapter,) in self.database.execute("SELECT DISTINCT adapter FROM chat").fetchall():
            store = copy.copy(self)
            store.adapter = adapter
            if adapter != self.adapter:
                store.on_change = lambda chat, state: None
            yield store

    def chats(self) -> list[str]:
        return [chat for (chat,) in self._rows("chat", "chat")]

    def usernames_in(self, chat: str) -> set[str]:
        tables = self._tables_with("username")
        return {username for table in tables for (username,) in self._rows(table, "username", chat=chat)}

    def forget_users(self, chat: str, usernames: Iterable[str], is_about_them: Callable[[str], bool]) -> None:
        """Deletes the users' rows, except the chat's state, and the commands for replies that are about
        them."""
        for username in usernames:
            for table in self._tables_with("username") - {"chat"}:
                self._delete(table, chat=chat, username=username)
        for number, command in self._rows("on_reply", "number, begun", chat=chat).fetchall():
            if is_about_them(command):
                self.database.execute("DELETE FROM on_reply WHERE number = ?", (number,))

    def forget_chat(self, chat: str) -> None:
        with self.transaction():
            for table in self._tables_with("chat"):
                self._delete(table, chat=chat)
        self.on_change(chat, None)

    def _tables_with(self, column: str) -> set[str]:
        rows = self.database.execute(
            "SELECT tables.name FROM sqlite_master AS tables, pragma_table_info(tables.name) AS columns"
            " WHERE tables.type = 'table' AND columns.name = ?",
            (column,),
        )
        return {table for (table,) in rows}

    def last_erasure_ms(self) -> int:
        """The time of the last erasure that the bot has finished; 0 before the first."""
        row = self.database.execute("SELECT time_ms FROM erasure").fetchone()
        return int(row[0]) if row else 0

    def finish_erasure(self, time_ms: int) -> None:
        """Leaves nothing of deleted rows in the files. Sent files go too: their keys have names. So do
        the copies of the tutor's unfinished answers, which can quote a post, and long buttons, which can
        name anybody."""
        clear_text_caches()
        self.converted.clear()
        self.database.execute("DELETE FROM sent_file")
        self.database.execute("DELETE FROM unfinished")
        self.database.execute("DELETE FROM long_button")
        for aside in self.database.path.parent.glob(f"{ASIDE_PREFIX}*"):
            rmtree(aside)
        self.files.remove_forgotten()
        self.database.execute("VACUUM")
        is_busy, _, _ = self.database.execute("PRAGMA wal_checkpoint(TRUNCATE)").fetchone()
        if not is_busy:
            self.database.execute("INSERT OR REPLACE INTO erasure (one, time_ms) VALUES (1, ?)", (time_ms,))


@cache
def _matching(*columns: str) -> str:
    return " AND ".join(f"{column} = :{column}" for column in ("adapter", *columns))


def _spans(text: Text) -> list[tuple[object, ...]]:
    return [(span.text, span.style.basic.value, *span.marks) for span in text.spans]


def _span(words: str, style: str, *marks: list[int]) -> Span:
    return Span(words, Style(style), marks=tuple((start, end) for start, end in marks))


def _unfinished(document: dict[str, Any]) -> Reply:
    spans = [_span(*stored) for stored in document["text"]]
    for place in document["commands"]:
        spans[place] = replace(spans[place], is_command=True)
    part = Text(tuple(_span(*stored) for stored in document["part"]))
    buttons = tuple(tuple(Button(*each) for each in row) for row in document["buttons"])
    unfinished = Unfinished(document["item"], part)
    return Reply(
        Text(tuple(spans)), buttons, unfinished=unfinished, is_notification=document["is_notification"]
    )


def _after_restore(state: ChatState, session: Session, draft_authors: set[str]) -> ChatState:
    language = state.settings.language or state.language
    return ChatState(
        language=language, lost_role=session.role.name, has_lost_draft=session.username in draft_authors
    )
