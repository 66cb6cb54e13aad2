"""Reads a question, the students' replies and the answers of staff and tutor as one list of posts.

These have their real authors. Only `visibility` turns them into something that leaves the node.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from lms_cluster.classroom import ids
from protos import lms_pb2 as lms
from storage.state.connection import LIST_PARAMETER, CompiledSelect
from storage.state.models.questions import Answer, FollowUp, KnownAnswer, Query
from storage.state.models.threads import HiddenEntry
from storage.state.sets import grouped

SHOWN: Final = lms.POST_STATE_SHOWN
HELD: Final = lms.POST_STATE_HELD
HIDDEN: Final = lms.POST_STATE_HIDDEN
PRIVATE: Final = lms.POST_STATE_PRIVATE
REMOVED: Final = lms.POST_STATE_UNSPECIFIED
"""A deleted or erased reply, which nobody sees."""

_follow_ups = CompiledSelect(
    FollowUp.select(
        FollowUp.query,
        FollowUp.after_answers,
        FollowUp.place,
        FollowUp.author,
        FollowUp.shows_name,
        FollowUp.text,
        FollowUp.state,
        FollowUp.asked_ms,
        FollowUp.edited_ms,
    ).where(FollowUp.query.in_(LIST_PARAMETER))
)
_answers = CompiledSelect(
    Answer.select(
        Answer.query,
        Answer.place,
        Answer.author,
        Answer.text,
        Answer.state,
        Answer.answered_ms,
        Answer.edited_ms,
    ).where(Answer.query.in_(LIST_PARAMETER))
)
_endorsed = CompiledSelect(
    KnownAnswer.select().where(KnownAnswer.query.in_(LIST_PARAMETER), ~KnownAnswer.provisional)
)
_hidden = CompiledSelect(HiddenEntry.select().where(HiddenEntry.query.in_(LIST_PARAMETER)))


class Post(NamedTuple):
    number: int
    table: type[Query | FollowUp | Answer]
    place: int
    """Within its table."""
    author: str | None
    """None for the tutor."""
    shows_name: bool
    text: str
    state: lms.PostState.ValueType
    posted_ms: int
    edited_ms: int

    @property
    def is_staff_reply(self) -> bool:
        return self.table is Answer and self.author is not None

    @property
    def answer_place(self) -> int:
        """The value of KnownAnswer.answer_place for this reply."""
        return self.place if self.table is Answer else -1 - self.place

    @property
    def file_places(self) -> tuple[int | None, int | None]:
        """The values of QuestionFile.follow_up_place and answer_place for its files."""
        return self.place if self.table is FollowUp else None, self.place if self.table is Answer else None


@dataclass(frozen=True, slots=True)
class Thread:
    row: Query
    posts: Sequence[Post]
    entry: KnownAnswer | None
    """Its entry in the FAQ."""
    hidden_entry: HiddenEntry | None = None

    @property
    def id(self) -> str:
        return ids.QUERY.id(self.row.number)

    @property
    def is_public(self) -> bool:
        return self.row.for_class and self.row.state == SHOWN

    @property
    def is_locked(self) -> bool:
        """Whether the staff have closed this class thread."""
        return self.row.resolved and not self.row.closed_by_asker

    @property
    def endorsed(self) -> Post | None:
        return next(filter(self.is_endorsed, self.posts), None)

    def is_endorsed(self, post: Post) -> bool:
        """An endorsement also holds while the class cannot read the reply."""
        entry = self.entry or self.hidden_entry
        return post.number > 0 and entry is not None and entry.answer_place == post.answer_place

    def first_post_of(self, student: str | None) -> Post | None:
        return next(
            (post for post in self.posts if post.author == student and post.table is not Answer), None
        )

    def count(self, table: type[FollowUp | Answer]) -> int:
        return sum(post.table is table for post in self.posts)

    def change(self, post: Post, **columns: object) -> None:
        """Updates the post's row. This object keeps the earlier values."""
        table: Any = post.table
        if table is Query:
            Query.update(**columns).where(Query.number == self.row.number).execute()
        else:
            table.update(**columns).where(table.query == self.row.number, table.place == post.place).execute()


def load_threads(rows: Sequence[Query]) -> list[Thread]:
    numbers = [row.number for row in rows]
    follow_ups = grouped((each[0], each[1:]) for each in _follow_ups.tuples(numbers))
    answers = grouped((each[0], each[1:]) for each in _answers.tuples(numbers))
    entries = {entry.query_id: entry for entry in _endorsed.rows(numbers)}
    hidden = {entry.query_id: entry for entry in _hidden.rows(numbers)}
    return [
        Thread(
            row,
            _posts(row, follow_ups[row.number], answers[row.number]),
            entries.get(row.number),
            hidden.get(row.number),
        )
        for row in rows
    ]


def load_thread(number: int) -> Thread:
    return load_threads([Query.get_by_id(number)])[0]


def first_post(row: Query) -> Post:
    shows_name, state = row.named or row.shows_name, lms.PostState.ValueType(row.state)
    return Post(0, Query, 0, row.asker_id, shows_name, row.text, state, row.asked_ms, row.edited_ms)


def _posts(row: Query, follow_ups: Sequence[Any], answers: Sequence[Any]) -> list[Post]:
    question = first_post(row)
    asker = question.author, question.shows_name
    ordered: dict[tuple[int, ...], tuple[Any, ...]] = {(): question[1:]}
    for after_answers, place, author, shows_name, *rest in follow_ups:
        writer = asker if author is None else (author, bool(shows_name))
        ordered[after_answers, 0, place] = FollowUp, place, *writer, *rest
    for place, author, *rest in answers:
        ordered[place, 1] = Answer, place, author, True, *rest
    return [Post(number, *ordered[key]) for number, key in enumerate(sorted(ordered))]
