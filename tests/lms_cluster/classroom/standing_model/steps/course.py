"""Steps that set up the course: assignments, late days, weights, letters, terms and the clock."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from random import Random
from typing import Any

from protos import lms_pb2 as lms
from tests.lms_cluster.classroom.standing_model.facts import DAY, HOUR, Grade, Group, Penalty, Task, Term
from tests.lms_cluster.classroom.standing_model.model import quiz_points
from tests.lms_cluster.classroom.standing_model.run import Run, Skipped, Step, time_of
from tests.lms_cluster.classroom.standing_model.steps.choices import (
    a_place,
    a_student,
    a_task,
    hour_of,
    is_written,
    one_of,
)
from tests.lms_cluster.course import at

PENALTIES = (
    Penalty(10),
    Penalty(10),
    Penalty(25, minimum=40),
    Penalty(100),
    Penalty(100),
    Penalty(5, hours=12),
    None,
)
KINDS_OF_TASKS = ("essay", "lab", "quiz", "exam", "drill")


def _message(task: Task) -> lms.NewAssignment:
    new = lms.NewAssignment(
        title=task.title,
        points=task.points,
        due=at(task.due),
        attempts_max=task.attempts,
        on_paper=task.paper,
        best_attempt=task.best,
        late_days_max=task.late_days,
    )
    if task.grace_hours is not None:
        new.cutoff.CopyFrom(at(task.due + task.grace_hours * HOUR))
    if task.penalty:
        new.late.percent, new.late.minimum_percent = task.penalty.percent, task.penalty.minimum
        new.late.interval_seconds = 3_600 * task.penalty.hours
    for number, right in enumerate(task.key):
        points = task.points // len(task.key)
        new.quiz.questions.add(
            text=f"Question {number}?", points=points, choices=["Yes", "No"], right=[right]
        )
        new.quiz.practice = task.practice
    return new


@dataclass(repr=False)
class Clock(Step):
    hour: int
    ms: int = 0
    commands = ()
    weight = 5

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(run.hour + random.choice((12, 12, 24, 36)), random.choice((0, 59_999, 60_000)))

    def play(self, run: Run) -> None:
        run.course.now_ms = run.facts.now = max(run.facts.now, time_of(self.hour) + self.ms)


@dataclass(repr=False)
class ResetTime(Step):
    hour: int
    commands = ("reset_time",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(max(0, run.hour - random.choice((12, 36))))

    def play(self, run: Run) -> None:
        now = run.course.now_ms = run.facts.now = min(run.facts.now, time_of(self.hour))
        run.post("", reset_time={})
        for work in (work for term in run.facts.terms for work in term.works):
            work.time = min(work.time, now)


@dataclass(repr=False)
class Publish(Step):
    title: str
    due: int
    points: int = 10
    penalty: Penalty | None = None
    late_days: int | None = None
    best: bool = False
    paper: bool = False
    attempts: int = 0
    grace_hours: int | None = None
    key: tuple[int, ...] = ()
    practice: bool = False
    commands = ("create_assignment",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls.of_kind(random.choice(KINDS_OF_TASKS), random, run)

    @classmethod
    def of_kind(cls, kind: str, random: Random, run: Run) -> Publish:
        title = kind if kind not in run.term.tasks else f"{kind}{len(run.term.tasks)}"
        step = cls(title, run.hour + random.choice((12, 12, 24, 48)), random.choice((10, 20)))
        if kind == "exam":
            return replace(step, paper=True)
        step.penalty, step.best = random.choice(PENALTIES), random.random() < 0.4
        step.late_days = random.choice((None, None, None, 0, 1))
        if kind in ("quiz", "drill"):
            return replace(step, key=(0, 1), grace_hours=random.choice((0, 72)), practice=kind == "drill")
        return replace(step, grace_hours=random.choice((None, None, 96)), attempts=random.choice((0, 0, 2)))

    def play(self, run: Run) -> None:
        values: dict[str, Any] = {**vars(self), "due": time_of(self.due)}
        task = Task(**values)
        new = _message(task)
        new.uncounted = True  # until new weights name it
        task.id = run.post("grace", create_assignment=new).item.id
        run.term.tasks[self.title] = task


@dataclass(repr=False)
class Change(Step):
    title: str
    what: str
    value: Any
    commands = ("change_assignment",)
    weight = 4

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        _, task = a_place(random, run)
        due = ("due", hour_of(task.due) + random.choice((-48, -24, -12, 12, 24, 48)))
        changes: list[tuple[str, Any]] = [due, due, ("points", random.choice((10, 20, 30)))]
        if not task.paper:
            changes += [("best", not task.best), ("penalty", random.choice(PENALTIES))]
            changes += [("late_days", random.choice((None, 0, 1, 2)))]
        if task.key:
            changes += [("key", (1 - task.key[0], task.key[1]))] * 3
        yield cls(task.title, *random.choice(changes))

    def play(self, run: Run) -> None:
        old = run.task(self.title)
        change: dict[str, Any] = {self.what: time_of(self.value) if self.what == "due" else self.value}
        task = replace(old, version=old.version + 1, **change)
        new = {"assignment_id": old.id, "version": old.version, "assignment": _message(task)}
        run.post("grace", change_assignment=new)
        run.term.tasks[self.title] = task
        for work in run.term.works:
            if work.title == self.title and work.choices is not None and work.released:
                before, after = quiz_points(old, work.choices), quiz_points(task, work.choices)
                work.released, work.draft = (
                    Grade(after, grade.for_student) if grade and grade.points == before != after else grade
                    for grade in (work.released, work.draft)
                )


@dataclass(repr=False)
class Withdraw(Step):
    title: str
    commands = ("withdraw_assignment",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(a_task(random, run).title)
        if not any(is_written(task) and not task.withdrawn for task in run.term.tasks.values()):
            yield Publish.of_kind("essay", random, run)

    def play(self, run: Run) -> None:
        task = run.task(self.title)
        run.post("grace", withdraw_assignment={"assignment_id": task.id})
        task.withdrawn = True


@dataclass(repr=False)
class LateDays(Step):
    days: int
    per_task: int = 0
    commands = ("set_course_rules",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls(random.choice((0, 1, 2, 2, 3, 5)), random.choice((0, 0, 2)))

    def play(self, run: Run) -> None:
        run.post(
            "grace", set_course_rules={"late_days": {"days": self.days, "per_assignment": self.per_task}}
        )
        run.term.late_days, run.term.late_days_per_task = self.days, self.per_task


@dataclass(repr=False)
class ExtraDays(Step):
    student: str
    days: int
    commands = ("grant_late_days",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        if not run.term.late_days:
            yield LateDays(2)
        yield cls(a_student(random, run), random.randint(0, 3))

    def play(self, run: Run) -> None:
        run.post("grace", grant_late_days={"student": run.username(self.student), "days": self.days})
        run.term.extra_days[self.student] = self.days


@dataclass(repr=False)
class Letters(Step):
    letters: tuple[tuple[str, int], ...]
    rounded: bool = False
    commands = ("set_course_rules",)

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        scale = ("A", random.choice((80, 90))), ("B", random.choice((53, 63, 70))), ("F", 0)
        yield cls(scale, random.random() < 0.5)

    def play(self, run: Run) -> None:
        letters = [{"name": name, "from_hundredths": 100 * lowest} for name, lowest in self.letters]
        run.post("grace", set_course_rules={"letters": {"letters": letters, "rounded": self.rounded}})
        run.term.letters, run.term.rounded = self.letters, self.rounded


@dataclass(repr=False)
class Weights(Step):
    groups: tuple[Group, ...]
    commands = ("set_grade_weights",)
    weight = 2

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        titles = [title for title, task in run.term.tasks.items() if not task.withdrawn]
        random.shuffle(titles)
        groups = []
        if len(titles) > 1 and random.random() < 0.5:
            groups.append(Group(5, (titles.pop(),), extra_credit=True))
        if len(titles) > 1 and random.random() < 0.7:
            groups.append(Group(35, (titles.pop(),)))
        rest = 100 - sum(group.weight for group in groups if not group.extra_credit)
        yield cls((*groups, Group(rest, tuple(titles), drop=one_of(random, range(min(2, len(titles)))))))

    def play(self, run: Run) -> None:
        groups = [
            lms.GradeGroup(
                name=f"Group {number}",
                weight=group.weight,
                drop_lowest=group.drop,
                extra_credit=group.extra_credit,
                assignment_ids=[run.task(title).id for title in group.titles],
            )
            for number, group in enumerate(self.groups)
        ]
        others = [task.id for task in run.term.tasks.values() if not task.withdrawn]
        run.post("grace", set_grade_weights={"groups": groups, "uncounted": {"assignment_ids": others}})
        run.term.groups = self.groups


@dataclass(repr=False)
class StartTerm(Step):
    commands = ("start_term",)
    weight = 0

    @classmethod
    def draw(cls, random: Random, run: Run) -> Iterator[Step]:
        yield cls()

    def play(self, run: Run) -> None:
        old, due = run.term, time_of(run.hour + 12)
        if len(run.facts.terms) > 1:
            raise Skipped
        tasks = {
            title: replace(
                task,
                due=due,
                version=0,
                extensions={},
                section_dates={},
                teams=[],
                held_teams=[],
                unfinished={},
            )
            for title, task in old.tasks.items()
            if not task.withdrawn
        }
        new = lms.NewTerm(name="Spring", ended_name="Autumn", starts=at(run.facts.now // DAY * DAY))
        for task in tasks.values():
            cutoff = None if task.grace_hours is None else _message(task).cutoff
            new.assignments.add(assignment_id=task.id, due=at(due), cutoff=cutoff)
        run.post("grace", start_term=new)
        for item in run.course.get("grace", lms.KIND_ASSIGNMENT).items:
            tasks[item.assignment.title].id = item.id
        groups = tuple(g._replace(titles=tuple(t for t in g.titles if t in tasks)) for g in old.groups)
        term = Term(tasks=tasks, groups=groups, letters=old.letters, rounded=old.rounded)
        term.late_days, term.late_days_per_task = old.late_days, old.late_days_per_task
        old.number = 1
        run.facts.terms.append(term)
