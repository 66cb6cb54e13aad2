"""What people have decided and done. Nothing here is calculated.

Times are in milliseconds, points in hundredths. Assignments are named by their title, and students by their
first username.
"""

from dataclasses import dataclass, field
from typing import NamedTuple

MINUTE = 60_000
HOUR = 60 * MINUTE
DAY = 24 * HOUR


class Penalty(NamedTuple):
    percent: int
    hours: int = 24
    minimum: int = 0


@dataclass
class Task:
    """An assignment, quiz or exam."""

    title: str
    due: int
    points: int = 10
    """Whole points."""
    penalty: Penalty | None = None
    late_days: int | None = None
    best: bool = False
    paper: bool = False
    attempts: int = 0
    grace_hours: int | None = None
    """From the due date to the cut-off."""
    key: tuple[int, ...] = ()
    """The right choice for each question of a quiz. All questions have the same points."""
    practice: bool = False
    id: str = ""
    version: int = 0
    withdrawn: bool = False
    extensions: dict[str, int] = field(default_factory=dict)
    section_dates: dict[str, int] = field(default_factory=dict)
    held_teams: list[set[str]] = field(default_factory=list)
    """The students who share a held submission, which stays theirs if the team ends."""
    teams: list[set[str]] = field(default_factory=list)
    unfinished: dict[str, tuple[int, ...]] = field(default_factory=dict)
    """The choices so far in each student's unfinished attempt at a quiz."""
    held: set[str] = field(default_factory=set)
    """The students who have sent work that arrived after the cut-off."""


class Grade(NamedTuple):
    points: int | None
    """None excuses the student."""
    for_student: bool = False
    """Imported without naming an attempt."""
    time: int = 0
    """When the points were given, for work that was not handed in here."""


@dataclass
class Work:
    student: str
    title: str
    attempt: int
    """0 for work that was not handed in here."""
    time: int = 0
    id: str = ""
    """Empty for work that was not handed in here."""
    origin: str = ""
    """The same for all members of a team who have this work."""
    choices: tuple[int, ...] | None = None
    """The answers to a quiz."""
    released: Grade | None = None
    draft: Grade | None = None
    was_hidden: bool = False
    missed_due: int | None = None
    """For a zero for missing work: the student's due date when it was last known to be missing."""

    def grade(self, drafts: bool) -> Grade | None:
        return self.draft if drafts and self.draft else self.released


class Group(NamedTuple):
    weight: int
    titles: tuple[str, ...]
    drop: int = 0
    extra_credit: bool = False


@dataclass
class Term:
    number: int = 0
    """0 until the term has ended."""
    sections: dict[str, set[str]] = field(default_factory=dict)
    """The students of the term, each with their sections."""
    tasks: dict[str, Task] = field(default_factory=dict)
    published: dict[str, int] = field(default_factory=dict)
    """When each task was made, by its title."""
    joined: dict[str, int] = field(default_factory=dict)
    """When each student came into the term's class. An erasure removes that."""
    dropped: frozenset[str] = frozenset()
    """Its students who are disabled now, or were when it ended."""
    works: list[Work] = field(default_factory=list)
    late_days: int = 0
    late_days_per_task: int = 0
    extra_days: dict[str, int] = field(default_factory=dict)
    groups: tuple[Group, ...] = ()
    letters: tuple[tuple[str, int], ...] = ()
    """Each letter with the lowest percentage that gets it, the highest first."""
    rounded: bool = False

    def attempts(self, student: str, title: str) -> list[Work]:
        """The oldest first."""
        own = [work for work in self.works if (work.student, work.title) == (student, title)]
        return sorted(own, key=lambda work: work.attempt)

    def work(self, student: str, title: str, attempt: int) -> Work | None:
        return next((work for work in self.attempts(student, title) if work.attempt == attempt), None)


@dataclass
class Facts:
    now: int
    terms: list[Term]
    usernames: dict[str, str]
    """The current username of each student who is not erased."""
    disabled: set[str] = field(default_factory=set)

    @property
    def term(self) -> Term:
        """The current term."""
        return self.terms[-1]

    def students(self, term: Term) -> list[str]:
        """The students of the term who are neither disabled nor erased."""
        return [each for each in term.sections if each in self.usernames and each not in self.disabled]

    def note_arrivals(self) -> None:
        """Call it after each step."""
        for title in self.term.tasks:
            self.term.published.setdefault(title, self.now)
        for student in self.term.sections:
            self.term.joined.setdefault(student, self.now)
        self.term.dropped = frozenset(self.disabled)
        for term in self.terms:
            term.joined = {each: time for each, time in term.joined.items() if each in self.usernames}

    def student(self, username: str) -> str | None:
        return next((each for each, name in self.usernames.items() if name == username), None)
