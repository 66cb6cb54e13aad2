"""Who may read what, as the manual says. Nothing here uses the rules of the nodes."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from protos import lms_pb2 as lms


@dataclass(eq=False)
class Person:
    username: str
    role: int
    term: int = 0
    """Of a student or a group, counted from 0."""
    section: str = ""
    may_extend: bool = False
    erased: bool = False
    has_signed_post: bool = False
    """Has written to the class under their name."""


Rule = Callable[[Person], object]
"""Its result is true if the person may read a text now."""


def anybody(_: Person) -> bool:
    return True


def is_staff(reader: Person) -> bool:
    return reader.role in (lms.ROLE_INSTRUCTOR, lms.ROLE_ASSISTANT)


def is_administrator(reader: Person) -> bool:
    return reader.role == lms.ROLE_ADMINISTRATOR


def runs_course(reader: Person) -> bool:
    return is_staff(reader) or is_administrator(reader)


def learns_in(reader: Person, term: int) -> bool:
    return not runs_course(reader) and reader.term == term


def inherits_from(reader: Person, term: int) -> bool:
    """Materials and the FAQ stay for later classes, but earlier ones do not get them."""
    return runs_course(reader) or reader.term >= term


@dataclass
class Marker:
    """A word that is in one text only."""

    rules: list[Rule]
    is_erased: Callable[[], bool] = lambda: False
    is_reworded: Callable[[], bool] = lambda: False
    quoted_to: list[Rule] = field(default_factory=list)
    """People keep an answer of the tutor, also when its source is withdrawn."""
    origin: str = ""

    def allows(self, reader: Person) -> bool:
        rules = self.rules if self.is_reworded() else self.rules + self.quoted_to
        return not self.is_erased() and any(rule(reader) for rule in rules)


@dataclass(eq=False)
class Content:
    """One version of an assignment. The copy in the next term has the same."""

    is_quiz: bool
    criterion: str = ""
    listed_in: set[int] = field(default_factory=set)
    opened_in: set[int] = field(default_factory=set)
    """Terms. Students keep what they have seen of a rubric or a quiz in their grades."""


@dataclass(eq=False)
class Task:
    id: str
    term: int
    content: Content
    opens_ms: int
    closes_ms: int
    version: int = 0
    is_running: bool = True
    """False after its withdrawal or the end of its term. From then on, nothing more opens."""
    awaited_week: str = ""
    """Until this week is published, not even the title is listed."""
    is_open: bool = False
    is_closed: bool = False
    partners: set[Person] = field(default_factory=set)
    """Those who were ever in a team for it, or invited to one."""
    named_teams: list[set[Person]] = field(default_factory=list)
    """Everybody who was ever in each. A team keeps its name when a member changes."""

    def advance_to(self, now_ms: int) -> None:
        if self.is_running and not self.awaited_week:
            self.is_open, self.is_closed = self.opens_ms <= now_ms, self.closes_ms < now_ms
            self.content.listed_in.add(self.term)
            if self.is_open:
                self.content.opened_in.add(self.term)


@dataclass(eq=False)
class Work:
    task: Task
    student: Person
    id: str = ""
    is_handed_in: bool = False
    grades: int = 0
    released: set[int] = field(default_factory=set)
    """Versions of its grade, from 1."""
    was_released: bool = False
    """Staff have hidden a released version."""

    @property
    def is_hidden(self) -> bool:
        return self.was_released and not self.released

    def is_of(self, reader: Person) -> bool:
        return reader is self.student or {reader, self.student} <= self.task.partners

    def is_erased(self) -> bool:
        return self.student.erased and self.student not in self.task.partners


@dataclass(eq=False)
class Publication:
    """One version of a material or an announcement."""

    term: int
    id: str = ""
    """Empty until it is published."""
    is_current: bool = False
    is_solution: bool = False
    sha256: str = ""
    page: dict[str, str] = field(default_factory=dict)
    section: str = ""
    recipients: frozenset[Person] | None = None
    """Of a message to those who had not handed in."""
    edits: int = 0

    def shows_title(self, reader: Person) -> bool:
        """The notification of a withdrawal names the material."""
        return bool(self.id) and inherits_from(reader, self.term)

    def shows_material(self, reader: Person) -> bool:
        is_for_other_class = self.is_solution and not runs_course(reader) and reader.term != self.term
        return self.is_current and self.shows_title(reader) and not is_for_other_class

    def shows_announcement(self, reader: Person) -> bool:
        """The audit log shows administrators what was corrected."""
        if is_administrator(reader):
            return bool(self.id)
        is_meant = (
            self.section in ("", reader.section) if self.recipients is None else reader in self.recipients
        )
        return self.is_current and learns_in(reader, self.term) and is_meant


@dataclass(eq=False)
class Question:
    asker: Person
    staff: Rule | None
    """Who reads the thread besides the asker. None while it waits for the tutor or is a later turn."""
    private: bool = False
    id: str = ""
    text: str = ""
    wordings: int = 0
    erased_wordings: int = 0
    """An erasure removes the asker's own, and all of staff except the newest."""
    quoted_to: list[Rule] = field(default_factory=list)
    """An answer that cites its entry of the FAQ shows the newest wording."""
    answers: list[Answer] = field(default_factory=list)
    in_faq: Answer | None = None
    earlier: list[Question] = field(default_factory=list)
    for_tutor: bool = False
    is_personal: bool = False
    is_about_feedback: bool = False
    """The tutor has answered from the asker's feedback, so staff never read the thread."""
    reply: dict[str, Any] | None = None
    """The tutor's answer while it is on its way."""
    short_answer: str = ""

    def shows_thread(self, reader: Person) -> bool:
        return reader is self.asker or bool(self.staff and self.staff(reader) and not self.is_about_feedback)

    def shows_entry(self, reader: Person) -> bool:
        is_deleted = self.asker.erased and not self.wordings
        return self.in_faq is not None and not is_deleted and inherits_from(reader, self.asker.term)

    def pass_on(self) -> None:
        for turn in (*self.earlier, self):
            turn.staff = turn.staff or is_staff


@dataclass(eq=False)
class Answer:
    question: Question
    by_tutor: bool = False
    edits: int = 0

    def is_shown(self, reader: Person) -> bool:
        question = self.question
        return question.shows_thread(reader) or (question.in_faq is self and question.shows_entry(reader))


@dataclass(eq=False)
class Thread:
    """It was started for the class."""

    term: int
    id: str = ""
    posts: list[Post] = field(default_factory=list)
    endorsed: Post | None = None


@dataclass(eq=False)
class Post:
    thread: Thread
    author: Person
    state: str
    """Shown, held, hidden, or private if it was written while the question was hidden."""
    edits: int = 0
    is_deleted: bool = False

    @property
    def is_public(self) -> bool:
        return self.state == self.thread.posts[0].state == "shown"

    @property
    def is_quotable(self) -> bool:
        """The question is the heading of a quote."""
        return is_staff(self.author) or self in (self.thread.posts[0], self.thread.endorsed)

    def is_shown(self, reader: Person) -> bool:
        if self.is_deleted:
            return False
        if is_staff(reader) or reader is self.author:
            return True
        if reader is self.thread.posts[0].author:
            return self.state in ("shown", "private")
        return self.is_public and reader.role == lms.ROLE_STUDENT and reader.term == self.thread.term

    def is_in_entry(self, reader: Person) -> bool:
        thread = self.thread
        has_entry = thread.endorsed is not None and thread.endorsed.is_public
        is_part = has_entry and self in (thread.posts[0], thread.endorsed)
        return is_part and inherits_from(reader, thread.term)
