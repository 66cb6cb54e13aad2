"""The records of chats. Saving merges a record with the stored one, so a late or repeated one undoes
nothing.

A record belongs to the chat's session, so a bot needs no account of its own.
"""

from collections.abc import Iterable, Sequence
from typing import Any

from peewee import Expression, fn

from lms_cluster.classroom.context import ApplyContext
from lms_cluster.classroom.operations import command
from lms_cluster.classroom.people.accounts import user_items
from lms_cluster.classroom.permissions import CLUSTER
from lms_cluster.classroom.rules_versions import FIRST_CHAT_VERSION
from protos import lms_pb2 as lms
from protos.command_pb2 import SaveChats, SavedChat
from protos.limits import CHATS_AT_ONCE, CURSORS_AHEAD_MAX
from storage.state.events import Audience, Cursor
from storage.state.models.chats import Chat
from storage.state.models.invitations import JoinRequest
from storage.state.models.log import Event
from storage.state.models.people import Session, User
from storage.state.sets import among, delete_rows, insert_rows, next_number, records, tuples, values

Row = dict[str, Any]
"""The values of a Chat by the names of its fields."""


@command(
    "save_chats",
    roles=CLUSTER,
    action="save chats",
    label="a bot saves its chats",
    once=False,
)
def save_chats(data: SaveChats, context: ApplyContext) -> lms.PostResponse:
    rows = changed_rows(data.chats, context.index, context.now_ms)
    new = [row for row in rows if not row["number"]]
    for number, row in enumerate(new, start=next_number(Chat)):
        row["number"] = number
    if new:
        if context.version >= FIRST_CHAT_VERSION:
            _repeat_upgrade_notices(new, context)
        _delete_ended(new)
    delete_rows([Chat.number], [[row["number"]] for row in rows])
    columns = Chat._meta.sorted_fields
    insert_rows(columns, ([row[column.name] for column in columns] for row in rows))
    return context.accepted()


def _repeat_upgrade_notices(new: Sequence[Row], context: ApplyContext) -> None:
    """A first chat begins with the events after its sign-in, so an instructor would miss what an upgrade
    has found."""
    first = (
        Session.select(Session.user, fn.MIN(Session.started_ms))
        .join(User)
        .where(
            Session.token_sha256.in_([row["token_sha256"] for row in new]),
            User.role == lms.ROLE_INSTRUCTOR,
            ~fn.EXISTS(Chat.select().where(Chat.user == Session.user)),
        )
    )
    if not (instructors := tuples(first.group_by(Session.user).order_by(Session.user))):
        return
    kinds = (
        lms.EVENT_KIND_GRADES_OUTDATED,
        lms.EVENT_KIND_TOTALS_CORRECTED,
        lms.EVENT_KIND_HIDDEN_PARTS_FOUND,
    )
    notices = Event.select(Event.kind, Event.item_id, fn.MAX(Event.time_ms)).where(
        Event.kind.in_(kinds), Event.audience != Audience.PERSON
    )
    for kind, item_id, time_ms in sorted(tuples(notices.group_by(Event.kind, Event.item_id))):
        missed = [name for name, started_ms in instructors if started_ms >= time_ms]
        context.notify_each(kind, [(item_id, name) for name in missed])


def changed_rows(chats: Sequence[SavedChat], index: int, now_ms: int) -> list[Row]:
    """The rows that the log entry `index` would write for these records. A new row has the number 0."""
    by_token = {each.token_sha256: each for each in chats}
    tokens = list(by_token)
    waiting = JoinRequest.select(JoinRequest.token_sha256).where(JoinRequest.token_sha256.in_(tokens))
    sessions = Session.select(Session.token_sha256, Session.user).where(Session.token_sha256.in_(tokens))
    owners: dict[bytes, str | None] = dict.fromkeys(values(waiting)) | dict(tuples(sessions))
    names = Chat._meta.sorted_field_names
    found = tuples(Chat.select().where(Chat.token_sha256.in_(tokens)))
    rows = (dict(zip(names, row, strict=True)) for row in found)
    stored = {row["token_sha256"]: row for row in rows}
    merged = (
        _merged(stored.get(token) or _empty(chat), chat, index, now_ms) | {"user": owners[token]}
        for token, chat in by_token.items()
        if token in owners
    )
    return [row for row in merged if row != stored.get(row["token_sha256"])]


def _empty(chat: SavedChat) -> Row:
    return {
        **dict.fromkeys(("number", "seen_index", "seen_place", "used_ms"), 0),
        **dict.fromkeys(("app_language", "browser_zone", "ahead"), ""),
        **dict.fromkeys(("key_sha256", "sealed", "telegram_sha256"), b""),
        **_settings(chat.record.settings),
        "token_sha256": chat.token_sha256,
        "service": chat.record.service,
    }


def _merged(stored: Row, chat: SavedChat, index: int, now_ms: int) -> Row:
    record, row = chat.record, dict(stored)
    if record.sealed:
        row |= {"key_sha256": chat.key_sha256, "sealed": record.sealed}
        row["telegram_sha256"] = chat.telegram_sha256
    if record.settings.changed_ms > stored["changed_ms"]:
        row |= _settings(record.settings)
    seen = max([Cursor(stored["seen_index"], stored["seen_place"]), *_cursors([record.cursor], index)])
    ahead = {each for each in _cursors([*stored["ahead"].split(), *record.ahead], index) if each > seen}
    return row | {
        "app_language": record.app_language or stored["app_language"],
        "browser_zone": record.browser_zone or stored["browser_zone"],
        "seen_index": seen.log_index,
        "seen_place": seen.place,
        "ahead": " ".join(map(str, sorted(ahead)[:CURSORS_AHEAD_MAX])),
        "used_ms": max(stored["used_ms"], min(record.used_ms, now_ms)),
    }


def _cursors(texts: Iterable[str], index: int) -> list[Cursor]:
    """Leaves out what is no cursor of this log, as after the restore of an older backup."""
    found = []
    for text in texts:
        try:
            found.append(Cursor.parse(text))
        except ValueError:
            continue
    return [each for each in found if each.log_index <= index]


def _settings(settings: lms.ChatSettings) -> Row:
    return {
        "language": settings.language,
        "time_zone": settings.time_zone,
        "muted": " ".join(settings.muted),
        "quiet_from": settings.quiet_from,
        "quiet_until": settings.quiet_until,
        "digest": settings.digest_at,
        "weekly": settings.weekly,
        "changed_ms": settings.changed_ms,
    }


def _delete_ended(new: Sequence[Row]) -> None:
    """Deletes the ended chats that the new ones replace, and those of requests that were not approved."""
    replaced = {(row["user"], row["service"]) for row in new}
    of_users = among(Chat.user, [row["user"] for row in new if row["user"]]) | Chat.user.is_null()
    ended = Chat.select(Chat.number, Chat.user, Chat.service).where(of_users, _has_ended())
    numbers = [[number] for number, user, service in tuples(ended) if not user or (user, service) in replaced]
    delete_rows([Chat.number], numbers)


def _has_ended() -> Expression:
    condition: Expression = Chat.token_sha256.not_in(Session.select(Session.token_sha256))
    waiting = JoinRequest.select(JoinRequest.token_sha256).where(~JoinRequest.rejected)
    return condition & Chat.token_sha256.not_in(waiting)


def chats_with_key(key_sha256: bytes, after: int) -> lms.FindChatsResponse:
    return _found(Chat.key_sha256 == key_sha256, after)


def ended_chats(username: str, service: str, after: int) -> lms.FindChatsResponse:
    """Without what is sealed."""
    response = _found((Chat.user == username) & (Chat.service == service) & _has_ended(), after)
    for each in response.chats:
        each.record.ClearField("sealed")
    return response


def _found(condition: Expression, after: int) -> lms.FindChatsResponse:
    rows = records(
        Chat.select().where(condition, Chat.number > after).order_by(Chat.number).limit(CHATS_AT_ONCE)
    )
    ended = set(
        values(Chat.select(Chat.number).where(among(Chat.number, [r.number for r in rows]), _has_ended()))
    )
    people = records(User.select().where(among(User.username, [row.user_id for row in rows if row.user_id])))
    users = {item.id: item.user for item in user_items(people)}
    return lms.FindChatsResponse(
        chats=[
            lms.FoundChat(
                record=record_of(row), user=users.get(row.user_id or ""), has_ended=row.number in ended
            )
            for row in rows
        ],
        next_page_token=str(rows[-1].number) if len(rows) == CHATS_AT_ONCE else "",
    )


def record_of(row: Chat) -> lms.ChatRecord:
    return lms.ChatRecord(
        service=row.service,
        sealed=row.sealed,
        settings=lms.ChatSettings(
            language=row.language,
            time_zone=row.time_zone,
            muted=row.muted.split(),
            quiet_from=row.quiet_from,
            quiet_until=row.quiet_until,
            digest_at=row.digest,
            weekly=bool(row.weekly),
            changed_ms=row.changed_ms,
        ),
        app_language=row.app_language,
        browser_zone=row.browser_zone,
        cursor=str(Cursor(row.seen_index, row.seen_place)) if row.seen_index else "",
        ahead=row.ahead.split(),
        used_ms=row.used_ms,
    )
