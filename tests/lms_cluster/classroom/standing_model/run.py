"""A classroom, its facts, and the checks between the steps."""

import tempfile
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from random import Random
from typing import Any, ClassVar

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model import checks, shown
from tests.lms_cluster.classroom.standing_model.facts import HOUR, Facts, Task, Term, Work
from tests.lms_cluster.classroom.standing_model.model import end_zeros
from tests.lms_cluster.classroom.standing_model.shown import Place, Shown
from tests.lms_cluster.course import START_MS, Course

STUDENTS = ("ann", "bob", "cy")


class Fault(AssertionError):
    """A check has failed."""


class Skipped(Exception):
    """The classroom has refused the step, or something that it needs does not exist."""


class Step(ABC):
    """Something that a person does. Its `repr` is the code that creates it."""

    commands: ClassVar[tuple[str, ...]]
    """The commands of the registry that it stands for."""
    weight: ClassVar[int] = 1
    """How often a run draws it. With 0 it comes near the end: it adds students, who make every check slower,
    or takes some away."""

    @classmethod
    @abstractmethod
    def draw(cls, random: Random, run: Run) -> Iterable[Step]:
        """Such a step, after those that make it possible. Each is played before the next is taken. May raise
        Skipped."""

    @abstractmethod
    def play(self, run: Run) -> None:
        """Posts the commands and records the facts. Raises Skipped."""

    def __repr__(self) -> str:
        values = [f"{k}={v!r}" for k, v in vars(self).items() if not _is_default(type(self), k, v)]
        return f"{type(self).__name__}({', '.join(values)})"


def _is_default(kind: type, name: str, value: object) -> bool:
    return hasattr(kind, name) and repr(getattr(kind, name)) == repr(value)


def time_of(hour: int) -> int:
    """Steps count hours from the start of the course."""
    return START_MS + hour * HOUR


class Run:
    def __init__(self, course: Course) -> None:
        course.add("cy", lms.ROLE_STUDENT)
        self.course = course
        term = Term(sections={student: set() for student in STUDENTS})
        self.facts = Facts(course.now_ms, [term], {student: student for student in STUDENTS})
        self.facts.note_arrivals()
        self.shown = Shown()
        self.played: list[Step] = []
        """The steps that had an effect."""
        self.succeeded: set[str] = set()
        """The commands that were accepted."""
        self.graded: set[Place] = set()
        """The grades that the current step has given or released."""
        self._posts: list[checks.Post] = []
        self._seen: dict[str, tuple[Shown, str]] = {}
        """What each student saw last, and the cursor of their events."""

    # --- playing ---

    def play(self, step: Step, check: bool = True) -> None:
        """Raises Fault."""
        self.graded, self._posts = set(), []
        self.played.append(step)
        try:
            step.play(self)
        except Skipped:
            if not self._posts:
                self.played.pop()
                return
        self.facts.note_arrivals()
        end_zeros(self.term, self.facts.now)
        if check:
            self.check()

    def check(self, thorough: bool = False) -> None:
        """Raises Fault."""
        before = self.shown
        self.look(thorough)
        faults = [
            *checks.standing_equals_the_model(self.shown, self.facts, thorough),
            *checks.previews_equal_the_responses(self._posts),
            *checks.responses_name_the_changes(self._posts, before, self.shown, self.graded, self.facts),
        ]
        posts, self._posts = self._posts, []
        for student, seen, events in self._news():
            faults += checks.student_is_notified(student, seen, self.shown, events, posts)
        if faults:
            raise Fault("\n".join(faults))

    def look(self, thorough: bool = False) -> None:
        self.shown = shown.read(self.course, self.facts, thorough)

    def catch_up(self) -> None:
        """Prepares for checks after steps without them."""
        self.look()
        self._news()

    def _news(self) -> list[tuple[str, Shown, list[lms.WatchResponse]]]:
        """For each student who can sign in: what they saw last, and their events since then."""
        news = []
        for student in sorted(self.shown.students):
            seen, cursor = self._seen.get(student, (self.shown, "0.0"))
            events = self.course.events(student, cursor)
            self._seen[student] = self.shown, events[-1].cursor if events else cursor
            news.append((student, seen, events))
        return news

    # --- for steps ---

    def post(self, author: str, **data: Any) -> lms.PostResponse:
        """Previews the command, and applies it. Raises Skipped if it is refused."""
        command = self.course.command(author, **data)
        name = command.WhichOneof("data")
        assert name
        asked = self.course.command(author, **data)
        if hasattr(getattr(asked, name), "dry_run"):
            getattr(asked, name).dry_run = True
        preview = self.course.classroom.preview(asked)
        [outcome] = self.course.apply(command)
        if "INTERNAL" in (preview.refused.reason, outcome.refused.reason):
            raise Fault(f"{name} has raised an exception")
        if preview.refused.reason != outcome.refused.reason:
            raise Fault(
                f"{name} ends with {outcome.refused.reason!r}, its preview {preview.refused.reason!r}"
            )
        if outcome.HasField("refused"):
            raise Skipped(outcome.refused)
        self.succeeded.add(name)
        self._posts.append(checks.Post(name, author, preview.accepted, outcome.accepted))
        return outcome.accepted

    @property
    def term(self) -> Term:
        return self.facts.term

    @property
    def hour(self) -> int:
        return (self.facts.now - START_MS) // HOUR

    def task(self, title: str, term: Term | None = None) -> Task:
        tasks = (term or self.term).tasks
        if title not in tasks:
            raise Skipped
        return tasks[title]

    def username(self, student: str, term: Term | None = None) -> str:
        """Raises Skipped unless the student is in the class and can sign in."""
        if student not in self.facts.students(term or self.term):
            raise Skipped
        return self.facts.usernames[student]

    def grade_of(self, work: Work, term: Term | None = None) -> tuple[str, int]:
        """The id of the submission, and the version of its grade."""
        wanted = {
            "assignment_id": self.task(work.title, term).id,
            "student": self.username(work.student, term),
        }
        for item in self.course.get("grace", lms.KIND_GRADE, filter=wanted).items:
            if item.id == work.id or (item.grade.recorded and not work.attempt):
                return item.id, item.grade.version
        return work.id, 0

    def learn_work(self, task: Task, time: int | None = None) -> list[Work]:
        """Records the new attempts at the task, and returns them. The model takes from the classroom who
        gets the work of a team, and without `time` also when it counts."""
        new = []
        wanted = {"assignment_id": task.id}
        for item in self.course.get("grace", lms.KIND_SUBMISSION, filter=wanted, page_size=100).items:
            found = item.submission
            student = self.facts.student(found.student)
            if student and not self.term.work(student, task.title, found.attempt):
                work = Work(student, task.title, found.attempt, time or found.submitted_at.ToMilliseconds())
                work.id, work.origin = item.id, found.text
                self.term.works.append(work)
                new.append(work)
        return new


@contextmanager
def new_run() -> Iterator[Run]:
    with tempfile.TemporaryDirectory() as folder:
        course = Course(Path(folder) / "classroom.db")
        try:
            yield Run(course)
        finally:
            course.classroom.close()


def play_drawn(kind: type[Step], random: Random, run: Run) -> None:
    """Raises Fault."""
    with suppress(Skipped):
        for step in kind.draw(random, run):
            run.play(step)
