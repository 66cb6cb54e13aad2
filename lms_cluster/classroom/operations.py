"""Declares the operations of the classroom: `@command` for a write, `@collection` for a kind of item.

Post, apply, Get, Watch, the audit log and the live view look operations up here. After changing a
declaration, run `python -m lms_cluster.generate`.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from enum import Enum
from typing import Any, NamedTuple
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
from lms_cluster.errors import lms_error
from protos import lms_pb2 as lms

Handler = Callable[[Any, ApplyContext], lms.PostResponse]
Finder = Callable[[Search], list[lms.Item]]
Preparation = Callable[[Any, ZoneInfo], lms.PostResponse]


class AuditPolicy(Enum):
    """What the audit log records of a command."""

    NOT = "no"
    BY_NAME = "by name"
    NAMELESS = "without the name"
    """The author's name would reveal who asked a question."""
    OPERATOR = "as the operator"
    """An operator shows the cluster's secret and is not signed in."""


@dataclass(eq=False, slots=True)
class CommandType:
    """`@command` declares the function that applies a command. If the command's message has a field `dry_run`
    and that is set, the function's changes are undone."""

    name: str
    """The field of Command."""
    _: KW_ONLY
    posted: str | tuple[str, ...] = ()
    """The fields of PostRequest by which clients request it. A single name becomes a tuple."""
    only_in_old_logs: bool = False
    """Clients have posted it in earlier releases, and cannot any more."""
    roles: Roles | None
    """Who may. CLUSTER for a command without an author."""
    assistants: Permission | None = None
    """Assistants with this permission may as well. Those of STAFF need none."""
    action: str
    """Completes "Only instructors can …", and names the command in the audit log."""
    label: str
    """For the live view, which the whole class may watch. It can contain {author}, and fields of the message
    that are named after a Kind, such as {assignment_id}."""
    has_effects: bool = True
    """A command that clients post needs an `@effects_of`, unless its request says all that it does."""
    correctable: bool = False
    """There is no undo, but another write sets a mistake right. A command that staff post needs this,
    `final`, or a `@reverse_of`."""
    final: str | Callable[[Any], str] = ""
    """Why nothing can take it back: a key of FINAL in protos/effects/. Or a function of the posted message
    that returns such a key, or "" for a request that is correctable."""
    audit: AuditPolicy = AuditPolicy.BY_NAME
    """For commands of the cluster, which have no author, BY_NAME means NOT."""
    once: bool = True
    """Whether the outcome is stored for retries. If not, the function must be idempotent."""
    fingerprint: Callable[[Any], Message] | None = None
    """Returns the client's request, if the node adds values to it that differ in a retry."""
    prepare: Preparation | None = None
    """Runs on the accepting node, and completes the message with what depends on the course's time zone, or
    on rules that can change. A retry must get the same message. Returns what is added to the response."""
    since: int = 0
    """For a command that the last release lacks: the version of the rules that adds it. It is refused while a
    node has older ones."""
    new_fields: Mapping[str, int] = field(default_factory=dict)
    """The same for new fields, as {"NewPieceGrade.alone": 16}."""
    optional: str | tuple[str, ...] = ()
    """Fields of the message that are left out instead while they are new. A retry is the same request with or
    without them. That is a rule of apply, so a name stays here. A single name becomes a tuple."""
    handler: Handler = field(init=False)

    def __post_init__(self) -> None:
        self.posted = (self.posted,) if isinstance(self.posted, str) else self.posted
        self.optional = (self.optional,) if isinstance(self.optional, str) else self.optional
        if self.roles is CLUSTER and self.audit is AuditPolicy.BY_NAME:
            self.audit = AuditPolicy.NOT

    def __call__[HandlerT: Handler](self, handler: HandlerT) -> HandlerT:
        self.handler = handler
        register(COMMANDS, self.name, self)
        for name in self.posted:
            register(POSTS, name, self)
        return handler

    @property
    def comes_from_clients(self) -> bool:
        return bool(self.posted) or self.only_in_old_logs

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
        for each, value in message.ListFields():
            needed = max(needed, self.new_fields.get(f"{message.DESCRIPTOR.name}.{each.name}", 0))
            if each.message_type:
                parts = value if each.is_repeated else [value]
                needed = max([needed, *(self.rules_needed(p) for p in parts if isinstance(p, Message))])
        return needed


class ItemFiles(NamedTuple):
    current: Sequence[lms.File]
    earlier: Sequence[lms.File] = ()
    """The files of earlier versions."""
    embedded: Sequence[lms.File] = ()


@dataclass(eq=False, slots=True)
class Collection:
    """`@collection` declares the function that finds the items of a kind."""

    kind: lms.Kind.ValueType
    _: KW_ONLY
    ids: IdKind | None = None
    """The letter of their ids. None if the ids are names."""
    noun: str = ""
    """As in "There is no team T3."; by default that of `ids`."""
    see_all: Roles = frozenset()
    """The roles that see all items."""
    see_own: Roles = frozenset()
    """The roles for which `Search.own` is set: the function must return only the reader's own items."""
    assistants: Permission | None = None
    """Assistants need this permission."""
    action: str = ""
    """Completes "Only instructors can …". Not needed if every person may read the items."""
    filters: Iterable[str] = ()
    """The fields of Filter that the function applies."""
    windows: bool = False
    """Whether clients can request a part of the list by position."""
    files: Callable[[lms.Item, Search], ItemFiles] | None = None
    """Returns the files of an item that the reader may download."""
    find: Finder = field(init=False)

    def __post_init__(self) -> None:
        self.noun = self.noun or (self.ids.noun if self.ids else "")
        self.filters = frozenset(self.filters)

    def __call__[FinderT: Finder](self, find: FinderT) -> FinderT:
        self.find = find
        register(COLLECTIONS, self.kind, self)
        return find

    @property
    def readers(self) -> Roles:
        return self.see_all | self.see_own

    def key(self, id_: str) -> Key | None:
        return id_ if self.ids is None else self.ids.number(id_)

    def require_role(self, reader: Principal) -> None:
        """Raises LmsError WRONG_ROLE, NOT_ALLOWED."""
        if not reader.roles & self.readers:
            raise wrong_role(self.readers, lms.Kind.Name(self.kind))
        if self.assistants is not None:
            require_allowed(reader, self.assistants, lms.Kind.Name(self.kind))

    def search(self, reader: Principal, now_ms: int) -> Search:
        """A search for the items that the widest of the reader's roles sees. Raises LmsError WRONG_ROLE."""
        self.require_role(reader)
        return Search(reader, own=not reader.roles & self.see_all, now_ms=now_ms)


COMMANDS: dict[str, CommandType] = {}
"""By the field of Command."""
POSTS: dict[str, CommandType] = {}
"""By the field of PostRequest."""
COLLECTIONS: dict[lms.Kind.ValueType, Collection] = {}

command = CommandType
collection = Collection


def register[Key, Value](registry: dict[Key, Value], key: Key, value: Value) -> None:
    """Refuses a second declaration, so that the order of imports cannot decide which one counts."""
    if key in registry:
        raise ValueError(f"{key} is declared twice")
    registry[key] = value
