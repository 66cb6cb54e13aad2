"""The context of a command that is applied, and of a query."""

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any

from peewee import SQL, Expression, Model, ModelSelect, NodeList

from lms_cluster.classroom import ids
from lms_cluster.classroom.meaning import WORDS_ALONE, Meaning
from lms_cluster.classroom.permissions import Principal
from lms_cluster.classroom.rules_versions import (
    PRIVATE_AUDIT_VERSION,
    RETRACTIONS_VERSION,
    SHOWN_FIRST_VERSION,
)
from lms_cluster.classroom.section_members import members
from lms_cluster.classroom.times import instant_ms
from protos import lms_pb2 as lms
from protos.rules.topics import REPLACING_EVENTS
from storage.state.connection import CompiledSelect
from storage.state.events import Audience, Cursor, add_event, add_events_at, add_personal_events
from storage.state.models.assignments import Assignment
from storage.state.models.course import TermStudent
from storage.state.models.people import User
from storage.state.sets import values

Key = int | str
"""The key of an item: a number or a username."""

_NOT_ABOUT_ROWS = frozenset({"state_of", "without_counts"})
"""These filters change what the items say, but not which there are."""


@dataclass(slots=True)
class ApplyContext:
    """All that a command may use besides its data and the stored rows. Anything else could differ between
    nodes."""

    index: int
    term: int
    now_ms: int
    signed_in: Principal | None
    token_sha256: bytes
    version: int = 0
    """The version of the rules, from the command."""
    made_ms: int = 0
    """When the user made the request, as the client says; 0 if unknown."""
    work_arrived_ms: int = 0
    """When the client got the last part of a submission, as it says; 0 if unknown."""
    work_shown_ms: int = 0
    """When the client first asked the student to confirm that work."""
    accepted_ms: int = 0
    """When a node got the request; 0 if unknown. It is before `now_ms` if others have overtaken it."""
    agreed_dates: tuple[int, ...] = ()
    """The digests of the due dates despite which the author schedules a solution."""
    follows_solution: bool = False
    """Whether a solution of the submission's assignment has been published."""
    pressed_ms: int = 0
    """The time of the same request that was refused because its effects had changed; 0 if there is none."""
    is_last_press: bool = False
    """Whether no other work of the author for that assignment was refused in this way since."""
    is_preview: bool = False
    """One node runs the command and stores nothing, so its response may also use the rules of reads."""
    detail: str = ""
    """Details for the audit record."""
    action: str = ""
    """The command that the audit log names, if this one has done its work."""
    object: str = ""
    """The object of the audit record, if it is not the item of the response."""
    releases_drafts: bool = False
    """Whether the author has asked for the release of grades, and has the permission."""
    released_despite_held_work: tuple[tuple[str, str], ...] = ()
    """An effect's reason and a student, for each grade that is released while delayed work waits."""
    identical_work: tuple[tuple[str, ...], ...] = ()
    """The groups of students who have handed in the same as somebody whose grade is released."""
    texts_for_class: tuple[tuple[str, str], ...] = ()
    """An effect's reason and a text, for each text that the author must see before the class gets it."""
    grades_missing_work: bool = False
    """Whether the author has said that the new grades are for missing work."""
    counts_as_change: bool = False
    """Even if no row changes: the response shows a secret, or a dry run has skipped its writing."""
    takes_back: bool = False
    """Whether clients have to read again what they keep, although nobody is notified."""
    takes_back_from: tuple[str, ...] = ()
    """The users whose clients have to do so, if it does not concern the course."""
    retracted: tuple[str, ...] = ()
    """The ids of the items whose earlier copies must no longer be shown."""
    _events: int = field(default=0, init=False)

    @property
    def has_private_audit(self) -> bool:
        """Whether audit records name neither points nor the student of an extension: administrators read
        them, but may not see grades and extensions."""
        return self.version >= PRIVATE_AUDIT_VERSION

    @property
    def has_doubtful_release(self) -> bool:
        """Whether staff must see the effects of the release first, whichever command makes it."""
        return bool(self.released_despite_held_work or self.identical_work)

    @property
    def has_notified(self) -> bool:
        """Whether the entry may have events."""
        return self._events > 0

    @property
    def author(self) -> Principal:
        """The signed-in user. Commands of the cluster have none."""
        if self.signed_in is None:
            raise LookupError("a command of the cluster has no author")
        return self.signed_in

    def shows_to_class(self, reason: str, text: str) -> None:
        """The command is refused unless it has a digest of its effects, and one of them has this text."""
        if self.version >= SHOWN_FIRST_VERSION:
            self.texts_for_class += ((reason, text),)

    def take_back(self, *item_ids: str, readers: Sequence[str] | None = None) -> None:
        """Notes that the items are hidden, or that some of their content is replaced or removed. `readers`
        are the only students who could read them."""
        if self.version < RETRACTIONS_VERSION:
            return
        self.retracted += item_ids
        if readers is None:
            self.takes_back = True
        else:
            self.takes_back_from += tuple(readers)

    def notify(self, kind: lms.EventKind.ValueType, item_id: str, audience: Audience, username: str) -> None:
        """Adds an event. `username` is the recipient, or for an audience the one user who is not notified."""
        add_event(Cursor(self.index, self._events), kind, item_id, audience, username, self.now_ms)
        self._events += 1
        if kind in REPLACING_EVENTS:
            self.take_back(item_id, readers=())

    def notify_each(self, kind: lms.EventKind.ValueType, events: Sequence[tuple[str, str]]) -> None:
        """Adds an event for each (item id, recipient)."""
        add_personal_events(Cursor(self.index, self._events), kind, events, self.now_ms)
        self._events += len(events)
        if kind in REPLACING_EVENTS:
            self.take_back(*(item_id for item_id, _ in events), readers=())

    def notify_privately(self, kind: lms.EventKind.ValueType, item_id: str, usernames: Sequence[str]) -> None:
        """Adds an event for each recipient, at a place that depends only on that user. With consecutive
        places, a cursor would tell how many recipients come earlier in the alphabet, and so who they are."""
        everybody = values(User.select(User.username).order_by(User.username))
        places = {username: place for place, username in enumerate(everybody, start=self._events)}
        events = [(places[username], item_id, username) for username in usernames]
        add_events_at(self.index, kind, events, self.now_ms)
        self._events += len(everybody)

    def accepted(self, item: lms.Item | None = None, released: int = 0, **fields: Any) -> lms.PostResponse:
        """`fields` are further fields of the response."""
        return lms.PostResponse(item=item, index=self.index, term=self.term, released=released, **fields)


def without_index(column: Any) -> Any:
    """The column, for a condition on a page that SQLite must not look up in an index: it would find and sort
    all rows for every page, instead of reading the next ones."""
    return NodeList((SQL("+"), column), glue="")


@dataclass(frozen=True, slots=True)
class Search:
    """A query for items, in the order of their keys. With `own`, only the principal's own items."""

    principal: Principal
    own: bool
    now_ms: int
    """This node's clock, to hide what has not opened."""
    keys: tuple[Key, ...] | None = None
    """Only these items."""
    in_full: bool = False
    """With the long texts that lists leave out."""
    after: Key | None = None
    """The last key of the previous page."""
    limit: int = 1
    filter: lms.Filter = field(default_factory=lms.Filter)
    window: lms.Window | None = None
    """Selects a page by its position, instead of `after`."""
    totals: list[int] = field(default_factory=list)
    """An output: with `window`, `page` appends the number of all items."""
    meaning: Meaning = WORDS_ALONE
    """What the tutor has found for this query."""

    @property
    def since_ms(self) -> int:
        """The earliest time of interest; 0 for all."""
        return instant_ms(self.filter.since) or 0

    @property
    def past_term(self) -> int:
        """The term of the items in lists; 0 for the current one. Students who have left see their last."""
        if self.filter.assignment_id:
            number = ids.ASSIGNMENT.number(self.filter.assignment_id)
            return Assignment.select(Assignment.past_term).where(Assignment.number == number).scalar() or 0
        return self.filter.past_term or self.principal.left_term

    def since[Row: Model](self, query: ModelSelect[Row], time_ms: Any) -> ModelSelect[Row]:
        """Applies Filter.since to the column `time_ms`."""
        return query.where(time_ms >= self.since_ms) if self.since_ms else query

    def of_assignment[Row: Model](self, query: ModelSelect[Row], assignment: Any) -> ModelSelect[Row]:
        """Applies Filter.assignment_id to the column `assignment`."""
        id_ = self.filter.assignment_id
        return query.where(assignment == ids.ASSIGNMENT.number(id_)) if id_ else query

    def includes(self, id_: str) -> bool:
        """Whether the page has the only item of a collection."""
        is_beyond = isinstance(self.after, str) and self.after >= id_
        return (self.keys is None or id_ in self.keys) and not is_beyond

    def in_sections[Row: Model](
        self, query: ModelSelect[Row], person: Any, past_term: int | None = None
    ) -> ModelSelect[Row]:
        """Applies Filter.sections to the column `person`."""
        if not self.filter.sections:
            return query
        term = self.past_term if past_term is None else past_term
        return query.where(person.in_(members(self.filter.sections, term)))

    def page[Row: Model](
        self, query: ModelSelect[Row], key: Any, total: int | None = None
    ) -> ModelSelect[Row]:
        """Applies the term, `keys`, and `window` or `after` and `limit`. `key` is the column with the items'
        keys. Queries of grades and regrade requests are joined with Assignment. `total`: the number of all
        items, if it is known without counting."""
        query = self.matching(query, key)
        if self.window is not None:
            self.totals.append(query.count() if total is None else total)
            order = key.desc() if self.window.newest_first else key
            return query.order_by(order).limit(self.limit).offset(self.window.skip)
        if self.after is not None:
            query = query.where(key > self.after)
        return query.order_by(key).limit(self.limit)

    def rows[Row: Model](self, select: Callable[[Search], ModelSelect[Row]], key: Any) -> list[Row]:
        """The rows of `page(select(self), key)`, for frequent reads. The first page without a filter, and a
        read by keys, use one statement for all readers with the same rights. There `select` must read nothing
        and not use the time. It may compare a column with the username, and test whether there are keys."""
        is_plain = all(each.name in _NOT_ABOUT_ROWS for each, _ in self.filter.ListFields())
        if not is_plain or self.window is not None or self.after is not None:
            return list(self.page(select(self), key))
        rights = replace(self.principal, username="", display_name="")
        page = _compiled_page(select, key, rights, self.own, self.keys is not None)
        return list(
            page.rows_with(username=self.principal.username, keys=json.dumps(self.keys), limit=self.limit)
        )

    def matching[Row: Model](self, query: ModelSelect[Row], key: Any) -> ModelSelect[Row]:
        """Applies the term and `keys`."""
        table = key.model
        if "past_term" in table._meta.fields:
            query = query.where(self.may_read(table.past_term))
        elif self.keys is None and "assignment" in table._meta.fields:
            of_term = Assignment.select(Assignment.number).where(Assignment.past_term == self.past_term)
            query = query.where(without_index(table.assignment).in_(of_term))
        elif self.keys is None and "submission" in table._meta.fields:
            query = query.where(Assignment.past_term == self.past_term)
        if self.keys is not None:
            query = query.where(key.in_(self.keys))
        return query

    def may_read(self, past_term: Any) -> Expression:
        """A condition on the term of an item. Ids find items of all terms, for students only of their own."""
        condition: Expression = past_term == self.past_term
        if self.keys is not None and self.principal.sees_only_open:
            own = TermStudent.select(TermStudent.term).where(TermStudent.student == self.principal.username)
            condition |= past_term.in_(own)
        elif self.keys is not None:
            condition = past_term >= 0
        return condition


@lru_cache(maxsize=256)
def _compiled_page(
    select: Callable[[Search], ModelSelect[Any]], key: Any, rights: Principal, own: bool, has_keys: bool
) -> CompiledSelect[Any]:
    sql: Any = SQL
    keys = sql("(SELECT value FROM json_each(:keys))") if has_keys else None
    search = Search(replace(rights, username=sql(":username")), own, 0, keys, limit=sql(":limit"))
    return CompiledSelect(search.page(select(search), key))
