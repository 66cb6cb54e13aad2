"""Declares the operations of the classroom: `@command` for a write, `@collection` for a kind of item.

Post, apply, Get, Watch, the audit log and the live view look operations up here. After changing a
declaration, run `python -m lms_cluster.generate`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from types import MappingProxyType
from typing import Any, NamedTuple, TypeVar
from zoneinfo import ZoneInfo

from google.protobuf.message import Message

from lms_cluster.classroom.context import ApplyContext, Key, Search
from lms_cluster.classroom.ids import IdKind
from lms_cluster.classroom.permissions import (
    ASSISTANT,
    CLUSTER,
    EVERYONE,
    Permission,
    Principal,
    Roles,
    require_allowed,
    wrong_role,
)
from lms_cluster.classroom.rules_versions import FIRST_RULES_VERSION
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms

Handler = Callable[[Any, ApplyContext], lms.PostResponse]
Finder = Callable[[Search], list[lms.Item]]
Preparation = Callable[[Any, ZoneInfo], lms.PostResponse]
_Handler = TypeVar("_Handler", bound=Handler)
_Finder = TypeVar("_Finder", bound=Finder)
_Key = TypeVar("_Key")
_Value = TypeVar("_Value")


class AuditPolicy(Enum):
    """What the audit log records of a command."""

    NOT = "no"
    BY_NAME = "by name"
    NAMELESS = "without the name"
    """The author's name would reveal who asked a question."""
    OPERATOR = "as the operator"
    """An operator shows the cluster's secret and is not signed in."""


@dataclass(frozen=True, slots=True)
class CommandType:
    """See `command` for the attributes."""

    name: str
    handler: Handler
    posted: tuple[str, ...]
    roles: Roles | None
    assistants: Permission | None
    action: str
    label: str
    audit: AuditPolicy
    once: bool
    fingerprint: Callable[[Any], Message] | None
    prepare: Preparation | None
    since: int
    new_fields: Mapping[str, int]
    optional: tuple[str, ...]

    @property
    def is_for_staff(self) -> bool:
        """Only such a command runs in a preview. That leaves no trace, so it must tell nothing that its
        author cannot read anyway, such as who asked a question or what a quiz answer would earn."""
        roles = self.roles or frozenset()
        return lms.ROLE_INSTRUCTOR in roles and lms.ROLE_STUDENT not in roles

    def require_role(self, author: Principal) -> None:
        """Raises LmsError WRONG_ROLE, NOT_ALLOWED."""
        if self.assistants is not None and author.role in ASSISTANT:
            require_allowed(author, self.assistants, self.name)
        elif self.roles is not None and not author.roles & self.roles:
            raise wrong_role(self.roles, self.name)

    def require_in_class(self, author: Principal) -> None:
        """Students of past terms can only read, sign in and out, and change their password. Raises LmsError
        LEFT_CLASS."""
        if author.left_term and not (self.roles or EVERYONE) >= EVERYONE:
            raise lms_error("LEFT_CLASS")

    def rules_needed(self, message: Message) -> int:
        """The version of the rules that all nodes must know for this Command or PostRequest."""
        needed = self.since
        for field, value in message.ListFields():
            needed = max(needed, self.new_fields.get(f"{message.DESCRIPTOR.name}.{field.name}", 0))
            if field.message_type:
                parts = value if field.is_repeated else [value]
                needed = max([needed, *(self.rules_needed(p) for p in parts if isinstance(p, Message))])
        return needed


class ItemFiles(NamedTuple):
    current: Sequence[lms.File]
    earlier: Sequence[lms.File] = ()
    """The files of earlier versions."""
    embedded: Sequence[lms.File] = ()


@dataclass(frozen=True, slots=True)
class Collection:
    """See `collection` for the attributes."""

    kind: lms.Kind.ValueType
    find: Finder
    ids: IdKind | None
    noun: str
    see_all: Roles
    see_own: Roles
    action: str
    filters: frozenset[str]
    windows: bool
    files: Callable[[lms.Item, Search], ItemFiles] | None

    @property
    def readers(self) -> Roles:
        return self.see_all | self.see_own

    def key(self, id_: str) -> Key | None:
        return id_ if self.ids is None else self.ids.number(id_)

    def require_role(self, reader: Principal) -> None:
        """Raises LmsError WRONG_ROLE."""
        if not reader.roles & self.readers:
            raise wrong_role(self.readers, lms.Kind.Name(self.kind))

    def search(self, reader: Principal, now_ms: int) -> Search:
        """A search for the items that the widest of the reader's roles sees. Raises LmsError WRONG_ROLE."""
        self.require_role(reader)
        return Search(reader, own=not reader.roles & self.see_all, now_ms=now_ms)


class EventItems(NamedTuple):
    kind: lms.Kind.ValueType
    """The collection whose ids and visibility apply."""
    find: Finder


COMMANDS: dict[str, CommandType] = {}
"""By the field of Command."""
POSTS: dict[str, CommandType] = {}
"""By the field of PostRequest."""
COLLECTIONS: dict[lms.Kind.ValueType, Collection] = {}
EVENTS: dict[lms.EventKind.ValueType, EventItems] = {}


def command(
    name: str,
    *,
    posted: str | tuple[str, ...] = (),
    roles: Roles | None,
    assistants: Permission | None = None,
    action: str,
    label: str,
    audit: AuditPolicy | None = None,
    once: bool = True,
    fingerprint: Callable[[Any], Message] | None = None,
    prepare: Preparation | None = None,
    since: int = FIRST_RULES_VERSION,
    new_fields: Mapping[str, int] = MappingProxyType({}),
    optional: str | tuple[str, ...] = (),
) -> Callable[[_Handler], _Handler]:
    """Declares the function that applies a command. If the command's message has a field `dry_run` and that
    is set, the function's changes are undone.

    name         The field of Command.
    posted       The fields of PostRequest by which clients request it.
    roles        Who may. CLUSTER for a command without an author.
    assistants   Assistants with this permission may as well. Those of STAFF need none.
    action       Completes "Only instructors can …", and names the command in the audit log.
    label        For the live view, which the whole class may watch. It can contain {author}, and fields of
                 the message that are named after a Kind, such as {assignment_id}.
    audit        By default BY_NAME, and NOT for commands of the cluster.
    once         Whether the outcome is stored for retries. If not, the function must be idempotent.
    fingerprint  Returns the client's request, if the node adds values to it that differ in a retry.
    prepare      Runs on the accepting node, and completes the message with what depends on the course's time
                 zone, or on rules that can change. A retry must get the same message. Returns what is added
                 to the response.
    since        The version of the rules that added the command. It is refused while a node has older ones.
    new_fields   The same for fields that were added later, as {"NewAnswer.wording": 9}.
    optional     Those new fields of the message that are left out instead. A retry is the same request with
                 or without them.
    """

    def declare(handler: _Handler) -> _Handler:
        declared = CommandType(
            name,
            handler,
            (posted,) if isinstance(posted, str) else posted,
            roles,
            assistants,
            action,
            label,
            audit or (AuditPolicy.NOT if roles is CLUSTER else AuditPolicy.BY_NAME),
            once,
            fingerprint,
            prepare,
            since,
            new_fields,
            (optional,) if isinstance(optional, str) else optional,
        )
        _register(COMMANDS, name, declared)
        for field in declared.posted:
            _register(POSTS, field, declared)
        return handler

    return declare


def collection(
    kind: lms.Kind.ValueType,
    *,
    ids: IdKind | None = None,
    noun: str = "",
    see_all: Roles = frozenset(),
    see_own: Roles = frozenset(),
    action: str = "",
    filters: Iterable[str] = (),
    windows: bool = False,
    files: Callable[[lms.Item, Search], ItemFiles] | None = None,
    events: Iterable[lms.EventKind.ValueType] = (),
) -> Callable[[_Finder], _Finder]:
    """Declares the function that finds the items of a kind.

    ids      The letter of their ids. None if the ids are names.
    noun     As in "There is no team T3."; by default that of `ids`.
    see_all  The roles that see all items.
    see_own  The roles for which `Search.own` is set: the function must return only the reader's own items.
    action   Completes "Only instructors can …". Not needed if every person may read the items.
    filters  The fields of Filter that the function applies.
    windows  Whether clients can request a part of the list by position.
    files    Returns the files of an item that the reader may download.
    events   The events that carry such an item.
    """

    def declare(find: _Finder) -> _Finder:
        name = noun or (ids.noun if ids else "")
        declared = Collection(
            kind, find, ids, name, see_all, see_own, action, frozenset(filters), windows, files
        )
        _register(COLLECTIONS, kind, declared)
        for event in events:
            event_items(event, of=kind)(find)
        return find

    return declare


def event_items(event: lms.EventKind.ValueType, *, of: lms.Kind.ValueType) -> Callable[[_Finder], _Finder]:
    """Declares the function that finds the items of an event, if it is not that of their collection."""

    def declare(find: _Finder) -> _Finder:
        _register(EVENTS, event, EventItems(of, find))
        return find

    return declare


def _register(registry: dict[_Key, _Value], key: _Key, value: _Value) -> None:
    if key in registry:
        raise ValueError(f"{key} is declared twice")
    registry[key] = value
